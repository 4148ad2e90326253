/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Hard states and configurations as bytes.
 */
#include "raft/raftpb/pb_internal.h"

/* ---- HardState ------------------------------------------------------------ */

enum { HARD_STATE_TERM = 1, HARD_STATE_VOTE, HARD_STATE_COMMIT };

size_t raftpb_hard_state_size(const struct raft_hard_state *hs)
{
	return pb_uint_size(hs->term) + pb_uint_size(hs->vote) + pb_uint_size(hs->commit);
}

size_t raftpb_hard_state_encode(const struct raft_hard_state *hs, void *out)
{
	unsigned char *p = out;
	p = pb_put_uint(p, HARD_STATE_TERM, hs->term);
	p = pb_put_uint(p, HARD_STATE_VOTE, hs->vote);
	p = pb_put_uint(p, HARD_STATE_COMMIT, hs->commit);
	return (size_t)(p - (unsigned char *)out);
}

static bool hard_state_read(struct pb_reader r, struct raft_hard_state *hs)
{
	while (r.p < r.end) {
		struct pb_field f;
		if (!pb_read_field(&r, &f))
			return false;
		switch (f.tag) {
		case PB_VARINT(HARD_STATE_TERM):
			hs->term = f.v;
			break;
		case PB_VARINT(HARD_STATE_VOTE):
			hs->vote = f.v;
			break;
		case PB_VARINT(HARD_STATE_COMMIT):
			hs->commit = f.v;
			break;
		default:
			if (!pb_is_unknown(&f, HARD_STATE_COMMIT))
				return false;
		}
	}
	return true;
}

enum raft_error raftpb_hard_state_decode(const void *data, size_t len, struct raft_hard_state *hs)
{
	*hs = (struct raft_hard_state){0};
	if (hard_state_read(pb_read_from(data, len), hs))
		return RAFT_OK;
	*hs = (struct raft_hard_state){0};
	return RAFT_ERR_MALFORMED;
}

/* ---- ConfState ------------------------------------------------------------- */

enum {
	CONF_STATE_VOTERS = 1,
	CONF_STATE_LEARNERS,
	CONF_STATE_VOTERS_OUTGOING,
	CONF_STATE_LEARNERS_NEXT,
	CONF_STATE_AUTO_LEAVE,
};

static size_t ids_size(const struct raft_ids *ids)
{
	size_t size = 0;
	for (uint32_t i = 0; i < ids->len; i++)
		size += pb_uint_size(ids->id[i]);
	return size;
}

static unsigned char *put_ids(unsigned char *p, unsigned number, const struct raft_ids *ids)
{
	for (uint32_t i = 0; i < ids->len; i++)
		p = pb_put_uint(p, number, ids->id[i]);
	return p;
}

size_t raftpb_conf_state_size(const struct raft_conf_state *cs)
{
	return ids_size(&cs->voters) + ids_size(&cs->learners) + ids_size(&cs->voters_outgoing) +
	       ids_size(&cs->learners_next) + pb_uint_size(cs->auto_leave);
}

size_t raftpb_conf_state_encode(const struct raft_conf_state *cs, void *out)
{
	unsigned char *p = out;
	p = put_ids(p, CONF_STATE_VOTERS, &cs->voters);
	p = put_ids(p, CONF_STATE_LEARNERS, &cs->learners);
	p = put_ids(p, CONF_STATE_VOTERS_OUTGOING, &cs->voters_outgoing);
	p = put_ids(p, CONF_STATE_LEARNERS_NEXT, &cs->learners_next);
	p = pb_put_uint(p, CONF_STATE_AUTO_LEAVE, cs->auto_leave);
	return (size_t)(p - (unsigned char *)out);
}

static enum raft_error ids_add(struct raft_ids *ids, raft_id id)
{
	if (ids->len == RAFT_MAX_MEMBERS)
		return RAFT_ERR_TOO_MANY_MEMBERS;
	ids->id[ids->len++] = id;
	return RAFT_OK;
}

/* ids_read appends the ids in field f: a single id, as we write it, or a packed list, as other
 * writers may. */
static enum raft_error ids_read(const struct pb_field *f, struct raft_ids *ids)
{
	unsigned number = f->tag >> 3;
	if (f->tag == PB_VARINT(number))
		return ids_add(ids, f->v);
	if (f->tag != PB_BYTES(number))
		return RAFT_ERR_MALFORMED;

	struct pb_reader r = pb_read_sub(f);
	enum raft_error err = RAFT_OK;
	while (!err && r.p < r.end) {
		uint64_t id;
		err = pb_read_varint(&r, &id) ? ids_add(ids, id) : RAFT_ERR_MALFORMED;
	}
	return err;
}

enum raft_error pb_conf_state_merge(struct pb_reader r, struct raft_conf_state *cs)
{
	while (r.p < r.end) {
		struct pb_field f;
		enum raft_error err = RAFT_OK;
		if (!pb_read_field(&r, &f))
			return RAFT_ERR_MALFORMED;
		switch (f.tag >> 3) {
		case CONF_STATE_VOTERS:
			err = ids_read(&f, &cs->voters);
			break;
		case CONF_STATE_LEARNERS:
			err = ids_read(&f, &cs->learners);
			break;
		case CONF_STATE_VOTERS_OUTGOING:
			err = ids_read(&f, &cs->voters_outgoing);
			break;
		case CONF_STATE_LEARNERS_NEXT:
			err = ids_read(&f, &cs->learners_next);
			break;
		case CONF_STATE_AUTO_LEAVE:
			if (f.tag != PB_VARINT(CONF_STATE_AUTO_LEAVE))
				return RAFT_ERR_MALFORMED;
			cs->auto_leave = f.v != 0;
			break;
		default:
			break; /* unknown */
		}
		if (err)
			return err;
	}
	return RAFT_OK;
}

enum raft_error raftpb_conf_state_decode(const void *data, size_t len, struct raft_conf_state *cs)
{
	*cs = (struct raft_conf_state){0};
	enum raft_error err = pb_conf_state_merge(pb_read_from(data, len), cs);
	if (err)
		*cs = (struct raft_conf_state){0};
	return err;
}
