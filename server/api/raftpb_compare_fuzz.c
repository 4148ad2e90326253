/* SPDX-License-Identifier: Apache-2.0 */
/* Fuzz target: libraft has its own codec for raft's messages (raft/raftpb/). This target also
 * decodes the same bytes with protobuf-c and raft.proto, and the results must agree. The first byte
 * selects the message type. */
#include "raft/raftpb/raft.pb-c.h"
#include "raft/test/raftpb_testing.h"

#include <string.h>

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

static const struct kind {
	raftpb_recode recode;
	const ProtobufCMessageDescriptor *type;
	bool strict; /* libraft accepts all that protobuf-c accepts */
} kinds[] = {
	{recode_hard_state, &raftpb__hard_state__descriptor, true},
	{recode_conf_state, &raftpb__conf_state__descriptor, true},
	{recode_conf_change, &raftpb__conf_change__descriptor, true},
	{recode_conf_change_v2, &raftpb__conf_change_v2__descriptor, true},
	/* protobuf-c merges repeated sub-messages, which hides fields that we check. */
	{recode_snapshot, &raftpb__snapshot__descriptor, false},
	/* libraft refuses enums of more than 32 bits, and deeply nested responses. */
	{recode_entry, &raftpb__entry__descriptor, false},
	{recode_message, &raftpb__message__descriptor, false},
};

/* --- libraft's rules beyond raft.proto -------------------------------------- */

static void *member(ProtobufCMessage *msg, unsigned offset)
{
	return (char *)msg + offset;
}

static bool message_is_good(ProtobufCMessage *msg);

/* field_is_good checks, recursively, that enums have known values and that lists are within
 * libraft's limits. */
static bool field_is_good(ProtobufCMessage *msg, const ProtobufCFieldDescriptor *f)
{
	void *value = member(msg, f->offset);
	if (f->type == PROTOBUF_C_TYPE_ENUM)
		return protobuf_c_enum_descriptor_get_value(f->descriptor, *(int *)value) != NULL;
	if (f->label != PROTOBUF_C_LABEL_REPEATED)
		return f->type != PROTOBUF_C_TYPE_MESSAGE || !*(void **)value ||
		       message_is_good(*(ProtobufCMessage **)value);

	size_t n = *(size_t *)member(msg, f->quantifier_offset);
	if (f->type == PROTOBUF_C_TYPE_UINT64)
		return n <= RAFT_MAX_MEMBERS;
	for (size_t i = 0; i < n; i++)
		if (!message_is_good((*(ProtobufCMessage ***)value)[i]))
			return false;
	return true;
}

/* message_is_good reports whether libraft must accept a message that protobuf-c has accepted.
 * protobuf-c also accepts invalid field numbers: 0, and those of 30 bits or more. */
static bool message_is_good(ProtobufCMessage *msg)
{
	for (unsigned i = 0; i < msg->n_unknown_fields; i++)
		if (msg->unknown_fields[i].tag == 0 || msg->unknown_fields[i].tag >> 29)
			return false;
	for (unsigned i = 0; i < msg->descriptor->n_fields; i++)
		if (!field_is_good(msg, &msg->descriptor->fields[i]))
			return false;
	return true;
}

/* --- libraft's encoding ----------------------------------------------------- */

static void normalize(ProtobufCMessage *msg);

/* normalize_field marks a field as present if libraft always writes it. */
static void normalize_field(ProtobufCMessage *msg, const ProtobufCFieldDescriptor *f)
{
	void *value = member(msg, f->offset);
	if (f->label == PROTOBUF_C_LABEL_REPEATED) {
		size_t n = *(size_t *)member(msg, f->quantifier_offset);
		for (size_t i = 0; f->type == PROTOBUF_C_TYPE_MESSAGE && i < n; i++)
			normalize((*(ProtobufCMessage ***)value)[i]);
	} else if (f->type == PROTOBUF_C_TYPE_MESSAGE) {
		ProtobufCMessage **sub = value;
		const ProtobufCMessageDescriptor *type = f->descriptor;
		if (!*sub && msg->descriptor != &raftpb__message__descriptor) {
			*sub = malloc(type->sizeof_message);
			protobuf_c_message_init(type, *sub);
		}
		if (*sub)
			normalize(*sub);
	} else if (f->type != PROTOBUF_C_TYPE_BYTES) {
		*(protobuf_c_boolean *)member(msg, f->quantifier_offset) = true;
	} else if (msg->descriptor == &raftpb__message__descriptor) {
		/* libraft omits an empty context. */
		if (((ProtobufCBinaryData *)value)->len == 0)
			*(protobuf_c_boolean *)member(msg, f->quantifier_offset) = false;
	}
}

static void normalize(ProtobufCMessage *msg)
{
	for (unsigned i = 0; i < msg->n_unknown_fields; i++)
		free(msg->unknown_fields[i].data);
	free(msg->unknown_fields);
	msg->unknown_fields = NULL;
	msg->n_unknown_fields = 0;
	for (unsigned i = 0; i < msg->descriptor->n_fields; i++)
		normalize_field(msg, &msg->descriptor->fields[i]);
}

/* same reports whether protobuf-c encodes msg to the same bytes as libraft. */
static bool same(ProtobufCMessage *msg, const unsigned char *ours, size_t len)
{
	normalize(msg);
	size_t size = protobuf_c_message_get_packed_size(msg);
	uint8_t *theirs = malloc(size + 1);
	protobuf_c_message_pack(msg, theirs);
	bool equal = size == len && memcmp(theirs, ours, len) == 0;
	free(theirs);
	return equal;
}

/* ---- The target ------------------------------------------------------------ */

/* may_be_refused: protobuf-c reads a bool from a field of any wire type. */
static bool may_be_refused(ProtobufCMessage *msg)
{
	return msg->descriptor == &raftpb__conf_state__descriptor &&
	       ((Raftpb__ConfState *)msg)->has_auto_leave;
}

/* has_long_varint: decoders truncate a varint of more than 64 bits differently. For example,
 * protobuf-c's bool is true if any bit was set. */
static bool has_long_varint(const uint8_t *data, size_t size)
{
	size_t run = 0;
	for (size_t i = 0; i < size; i++) {
		if (run >= 9 && data[i] > 1)
			return true;
		run = data[i] & 0x80 ? run + 1 : 0;
	}
	return false;
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	if (size == 0 || has_long_varint(data + 1, size - 1))
		return 0;
	const struct kind *kind = &kinds[data[0] % (sizeof(kinds) / sizeof(kinds[0]))];
	struct raft_buf *block = raft_buf_new(size - 1);
	memcpy(block->data, data + 1, size - 1);

	unsigned char *ours = NULL;
	size_t len = 0;
	ProtobufCMessage *theirs =
		protobuf_c_message_unpack(kind->type, NULL, size - 1, block->data);
	if (kind->recode(block, &ours, &len) == RAFT_OK) {
		if (!theirs || !message_is_good(theirs) || !same(theirs, ours, len))
			abort();
	} else if (kind->strict && theirs && message_is_good(theirs) && !may_be_refused(theirs)) {
		abort();
	}
	if (theirs)
		protobuf_c_message_free_unpacked(theirs, NULL);
	free(ours);
	raft_buf_unref(block);
	return 0;
}
