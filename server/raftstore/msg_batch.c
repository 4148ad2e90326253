/* SPDX-License-Identifier: Apache-2.0 */
#include "server/raftstore/msg_batch.h"

#include <string.h>

#include "raft/raftpb/raftpb.h"

/* Ownership: the reference to buf goes to items. */
static void add(
	struct raft_entries *items, uint64_t range, enum item_kind kind, struct raft_buf *buf)
{
	raft_entries_push(items, &(struct raft_entry){.index = range,
					 .term = (raft_term)kind,
					 .data = buf->data,
					 .len = buf->len,
					 .buf = buf});
	raft_buf_unref(buf);
}

void msg_batch_add_raft(struct raft_entries *items, uint64_t range, enum item_kind kind,
	const struct raft_message *m)
{
	struct raft_buf *buf = raft_buf_new(raftpb_message_size(m));

	raftpb_message_encode(m, buf->data);
	add(items, range, kind, buf);
}

void msg_batch_add(struct raft_entries *items, enum item_kind kind, const ProtobufCMessage *m)
{
	struct raft_buf *buf = raft_buf_new(protobuf_c_message_get_packed_size(m));

	protobuf_c_message_pack(m, buf->data);
	add(items, 0, kind, buf);
}

void msg_batch_add_bytes(
	struct raft_entries *items, enum item_kind kind, const struct strbuf *bytes)
{
	struct raft_buf *buf = raft_buf_new(bytes->len);

	memcpy(buf->data, bytes->data, bytes->len);
	add(items, 0, kind, buf);
}

void pb_append(struct strbuf *out, const ProtobufCMessage *m)
{
	size_t len = protobuf_c_message_get_packed_size(m);

	out->len += protobuf_c_message_pack(m, (uint8_t *)strbuf_reserve(out, len));
}

bool item_decode_raft(const struct raft_entry *item, struct raft_message *m)
{
	if (!item->buf)
		return false;
	size_t offset = (size_t)((const unsigned char *)item->data - item->buf->data);
	return raftpb_message_decode(item->buf, offset, item->len, m) == RAFT_OK;
}
