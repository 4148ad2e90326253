/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Membership changes as bytes: the payload of an entry of type ConfChange or
 * ConfChangeV2.
 */
#include "raft/raftpb/pb_internal.h"

#include <stdlib.h>

/* An enum is validated after the whole message is read, because the last occurrence of a field
 * wins. As in other protobuf readers, its varint is truncated to 32 bits. */
static bool type_valid(enum raft_conf_change_type type)
{
	return (uint32_t)type <= RAFT_CONF_CHANGE_ADD_LEARNER_NODE;
}

/* ---- ConfChange ------------------------------------------------------------ */

enum { CONF_CHANGE_ID = 1, CONF_CHANGE_TYPE, CONF_CHANGE_NODE_ID, CONF_CHANGE_CONTEXT };

size_t raftpb_conf_change_size(const struct raft_conf_change *cc)
{
	return pb_uint_size(cc->id) + pb_uint_size(cc->type) + pb_uint_size(cc->node_id) +
	       (cc->context ? pb_bytes_size(cc->context_len) : 0);
}

size_t raftpb_conf_change_encode(const struct raft_conf_change *cc, void *out)
{
	unsigned char *p = out;
	p = pb_put_uint(p, CONF_CHANGE_ID, cc->id);
	p = pb_put_uint(p, CONF_CHANGE_TYPE, cc->type);
	p = pb_put_uint(p, CONF_CHANGE_NODE_ID, cc->node_id);
	if (cc->context)
		p = pb_put_bytes(p, CONF_CHANGE_CONTEXT, cc->context, cc->context_len);
	return (size_t)(p - (unsigned char *)out);
}

static bool conf_change_read(struct pb_reader r, struct raft_conf_change *cc)
{
	while (r.p < r.end) {
		struct pb_field f;
		if (!pb_read_field(&r, &f))
			return false;
		switch (f.tag) {
		case PB_VARINT(CONF_CHANGE_ID):
			cc->id = f.v;
			break;
		case PB_VARINT(CONF_CHANGE_TYPE):
			cc->type = (enum raft_conf_change_type)(uint32_t)f.v;
			break;
		case PB_VARINT(CONF_CHANGE_NODE_ID):
			cc->node_id = f.v;
			break;
		case PB_BYTES(CONF_CHANGE_CONTEXT):
			cc->context = f.data;
			cc->context_len = f.v;
			break;
		default:
			if (!pb_is_unknown(&f, CONF_CHANGE_CONTEXT))
				return false;
		}
	}
	return type_valid(cc->type);
}

enum raft_error raftpb_conf_change_decode(const void *data, size_t len, struct raft_conf_change *cc)
{
	*cc = (struct raft_conf_change){0};
	if (conf_change_read(pb_read_from(data, len), cc))
		return RAFT_OK;
	*cc = (struct raft_conf_change){0};
	return RAFT_ERR_MALFORMED;
}

/* ---- ConfChangeV2 ----------------------------------------------------------- */

enum { SINGLE_TYPE = 1, SINGLE_NODE_ID };
enum { CONF_CHANGE_V2_TRANSITION = 1, CONF_CHANGE_V2_CHANGES, CONF_CHANGE_V2_CONTEXT };

static size_t single_size(const struct raft_conf_change_single *c)
{
	return pb_uint_size(c->type) + pb_uint_size(c->node_id);
}

size_t raftpb_conf_change_v2_size(const struct raft_conf_change_v2 *cc)
{
	size_t size = pb_uint_size(cc->transition);
	for (size_t i = 0; i < cc->changes_len; i++)
		size += pb_bytes_size(single_size(&cc->changes[i]));
	return size + (cc->context ? pb_bytes_size(cc->context_len) : 0);
}

size_t raftpb_conf_change_v2_encode(const struct raft_conf_change_v2 *cc, void *out)
{
	unsigned char *p = out;
	p = pb_put_uint(p, CONF_CHANGE_V2_TRANSITION, cc->transition);
	for (size_t i = 0; i < cc->changes_len; i++) {
		const struct raft_conf_change_single *c = &cc->changes[i];
		p = pb_put_header(p, CONF_CHANGE_V2_CHANGES, single_size(c));
		p = pb_put_uint(p, SINGLE_TYPE, c->type);
		p = pb_put_uint(p, SINGLE_NODE_ID, c->node_id);
	}
	if (cc->context)
		p = pb_put_bytes(p, CONF_CHANGE_V2_CONTEXT, cc->context, cc->context_len);
	return (size_t)(p - (unsigned char *)out);
}

static bool single_read(struct pb_reader r, struct raft_conf_change_single *c)
{
	*c = (struct raft_conf_change_single){0};
	while (r.p < r.end) {
		struct pb_field f;
		if (!pb_read_field(&r, &f))
			return false;
		switch (f.tag) {
		case PB_VARINT(SINGLE_TYPE):
			c->type = (enum raft_conf_change_type)(uint32_t)f.v;
			break;
		case PB_VARINT(SINGLE_NODE_ID):
			c->node_id = f.v;
			break;
		default:
			if (!pb_is_unknown(&f, SINGLE_NODE_ID))
				return false;
		}
	}
	return type_valid(c->type);
}

/* The caller of conf_change_v2_read frees cc->changes, also after an error. */
static bool conf_change_v2_read(struct pb_reader r, struct raft_conf_change_v2 *cc)
{
	struct raft_conf_change_single *changes = NULL;
	uint32_t cap = 0;
	while (r.p < r.end) {
		struct pb_field f;
		if (!pb_read_field(&r, &f))
			return false;
		switch (f.tag) {
		case PB_VARINT(CONF_CHANGE_V2_TRANSITION):
			cc->transition = (enum raft_conf_change_transition)(uint32_t)f.v;
			break;
		case PB_BYTES(CONF_CHANGE_V2_CHANGES):
			changes = raft_grow(changes, &cap, cc->changes_len + 1, sizeof(*changes));
			cc->changes = changes;
			if (!single_read(pb_read_sub(&f), &changes[cc->changes_len++]))
				return false;
			break;
		case PB_BYTES(CONF_CHANGE_V2_CONTEXT):
			cc->context = f.data;
			cc->context_len = f.v;
			break;
		default:
			if (!pb_is_unknown(&f, CONF_CHANGE_V2_CONTEXT))
				return false;
		}
	}
	return (uint32_t)cc->transition <= RAFT_CONF_CHANGE_TRANSITION_JOINT_EXPLICIT;
}

enum raft_error raftpb_conf_change_v2_decode(
	const void *data, size_t len, struct raft_conf_change_v2 *cc)
{
	*cc = (struct raft_conf_change_v2){0};
	if (conf_change_v2_read(pb_read_from(data, len), cc))
		return RAFT_OK;
	raftpb_conf_change_v2_free(cc);
	return RAFT_ERR_MALFORMED;
}

void raftpb_conf_change_v2_free(struct raft_conf_change_v2 *cc)
{
	free((void *)cc->changes);
	*cc = (struct raft_conf_change_v2){0};
}

/* ---- Entries of either type ------------------------------------------------- */

enum raft_error raftpb_entry_conf_change_decode(
	const struct raft_entry *e, struct raft_conf_change_v2 *cc)
{
	if (e->type == RAFT_ENTRY_CONF_CHANGE_V2)
		return raftpb_conf_change_v2_decode(e->data, e->len, cc);

	struct raft_conf_change v1;
	enum raft_error err = raftpb_conf_change_decode(e->data, e->len, &v1);
	*cc = (struct raft_conf_change_v2){0};
	if (err)
		return err;
	struct raft_conf_change_single *single = raft_malloc(sizeof(*single));
	raft_conf_change_as_v2(&v1, single, cc);
	return RAFT_OK;
}
