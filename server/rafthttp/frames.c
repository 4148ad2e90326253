/* SPDX-License-Identifier: Apache-2.0 */
#include "server/rafthttp/frames.h"

#include <assert.h>
#include <endian.h>
#include <string.h>

#include "raft/raftpb/raftpb.h"

enum {
	NUMBER = 8,
	/* The approximate size of an encoded entry without its payload. */
	ENTRY_OVERHEAD_BYTES = 40,
	/* The first byte of a frame on a msgapp stream. */
	ALIVE = 0,
	ENTRIES = 1,
	WHOLE = 2,
};

/* etcd's limit. Our own messages are always smaller. */
#define MESSAGE_MAX_BYTES (512ull << 20)

/* --- writing ------------------------------------------------------------------------------- */

static void put_number(struct strbuf *out, uint64_t n)
{
	n = htobe64(n);
	strbuf_append(out, &n, NUMBER);
}

static void put_message(struct strbuf *out, const struct raft_message *m)
{
	size_t len = raftpb_message_size(m);

	put_number(out, len);
	out->len += raftpb_message_encode(m, strbuf_reserve(out, len));
}

static void put_entries(struct strbuf *out, const struct raft_message *m)
{
	size_t bytes = 2 * NUMBER;

	for (uint32_t i = 0; i < m->entries.len; i++)
		bytes += ENTRY_OVERHEAD_BYTES + m->entries.v[i].len;
	strbuf_reserve(out, bytes);
	put_number(out, m->entries.len);
	for (uint32_t i = 0; i < m->entries.len; i++) {
		size_t len = raftpb_entry_size(&m->entries.v[i]);
		put_number(out, len);
		out->len += raftpb_entry_encode(&m->entries.v[i], strbuf_reserve(out, len));
	}
	put_number(out, m->commit);
}

static struct frames_position position_after(const struct raft_message *m)
{
	uint32_t n = m->entries.len;

	return (struct frames_position){m->term, n ? m->entries.v[n - 1].index : m->index};
}

void frames_write(struct frames_writer *w, const struct raft_message *m, struct strbuf *out)
{
	if (w->kind == FRAMES_MESSAGE) {
		put_message(out, m);
		return;
	}
	assert(m->type == MSG_APP);
	if (w->position.index == m->index && w->position.term == m->log_term &&
		m->log_term == m->term) {
		strbuf_putc(out, ENTRIES);
		put_entries(out, m);
	} else {
		strbuf_putc(out, WHOLE);
		put_message(out, m);
	}
	w->position = position_after(m);
}

void frames_write_alive(const struct frames_writer *w, struct strbuf *out)
{
	const struct raft_message link_heartbeat = {.type = MSG_HEARTBEAT};

	if (w->kind == FRAMES_MESSAGE)
		put_message(out, &link_heartbeat);
	else
		strbuf_putc(out, ALIVE);
}

/* --- reading ------------------------------------------------------------------------------- */

static uint64_t number_at(const char *s)
{
	uint64_t n;

	memcpy(&n, s, NUMBER);
	return be64toh(n);
}

/* Copies data into a counted buffer, which the decoded entries point into. */
static struct raft_buf *block_of(const char *data, uint64_t len)
{
	struct raft_buf *block = raft_buf_new(len);

	if (len)
		memcpy(block->data, data, len);
	return block;
}

static bool read_whole(struct frames_reader *r, const char *data, struct raft_message *m)
{
	struct raft_buf *block = block_of(data, r->len);
	enum raft_error err = raftpb_message_decode(block, 0, r->len, m);

	raft_buf_unref(block);
	if (err != RAFT_OK || (r->kind == FRAMES_MSGAPP && m->type != MSG_APP)) {
		raft_message_free(m);
		return false;
	}
	r->position = position_after(m);
	return true;
}

/* Returns the length of the complete entries in data, with their length prefixes. If none is
 * complete, returns the length that the first one needs. */
static uint64_t length_of_entries(const struct frames_reader *r, const char *data, size_t have)
{
	size_t whole = 0;

	assert(r->kind == FRAMES_MSGAPP && r->entries_left > 0);
	for (uint64_t i = 0; i < r->entries_left; i++) {
		size_t left = have - whole;
		uint64_t len = left < NUMBER ? 0 : number_at(data + whole);
		if (len > MESSAGE_MAX_BYTES)
			return whole ? whole : NUMBER; /* read_entries() refuses it */
		if (left < NUMBER + len)
			return whole ? whole : NUMBER + len;
		whole += NUMBER + len;
	}
	return whole;
}

/* The entries share one buffer, because they stay in the log for about the same time. */
static bool read_entries(struct frames_reader *r, const char *data)
{
	struct raft_buf *block = block_of(data, r->len);
	bool ok = true;

	for (uint64_t at = 0, len; ok && at < r->len; at += len) {
		struct raft_entry e = {0};
		assert(r->entries_left > 0 && at + NUMBER <= r->len); /* by length_of_entries */
		len = number_at(data + at);
		at += NUMBER;
		ok = len <= r->len - at && raftpb_entry_decode(block, at, len, &e) == RAFT_OK;
		if (ok)
			raft_entries_push(&r->m.entries, &e);
		raft_buf_unref(e.buf);
		r->entries_left--;
		r->position.index++;
	}
	raft_buf_unref(block);
	r->part = r->entries_left ? FRAMES_ENTRIES : FRAMES_COMMIT;
	return ok;
}

static void begin_entries(struct frames_reader *r, uint64_t count)
{
	r->m = (struct raft_message){.type = MSG_APP,
		.from = r->from,
		.to = r->to,
		.term = r->position.term,
		.log_term = r->position.term,
		.index = r->position.index};
	r->entries_left = count;
	r->part = count ? FRAMES_ENTRIES : FRAMES_COMMIT;
}

static uint64_t length_of_part(const struct frames_reader *r)
{
	switch (r->part) {
	case FRAMES_TYPE:
		return 1;
	case FRAMES_WHOLE:
	case FRAMES_ENTRIES:
		return r->len;
	default:
		return NUMBER;
	}
}

/* Decodes one complete part. If it ends a message, sets *done and *m. Returns: false if the part is
 * invalid. */
static bool read_part(struct frames_reader *r, const char *data, struct raft_message *m, bool *done)
{
	*done = false;
	switch (r->part) {
	case FRAMES_TYPE:
		r->part = *data == ENTRIES ? FRAMES_COUNT
			  : *data == WHOLE ? FRAMES_LENGTH
					   : r->part;
		return *data == ALIVE || *data == ENTRIES || *data == WHOLE;
	case FRAMES_LENGTH:
		r->len = number_at(data);
		r->part = FRAMES_WHOLE;
		return r->len <= MESSAGE_MAX_BYTES;
	case FRAMES_WHOLE:
		r->part = r->kind == FRAMES_MSGAPP ? FRAMES_TYPE : FRAMES_LENGTH;
		if (!read_whole(r, data, m))
			return false;
		*done = r->kind == FRAMES_MSGAPP || m->from || m->to; /* else a keep-alive */
		return true;
	case FRAMES_COUNT:
		begin_entries(r, number_at(data));
		return true;
	case FRAMES_ENTRIES:
		return read_entries(r, data);
	case FRAMES_COMMIT:
		assert(r->entries_left == 0);
		r->m.commit = number_at(data);
		r->part = FRAMES_TYPE;
		*m = raft_message_move(&r->m);
		*done = true;
		return true;
	}
	return false;
}

bool frames_read(struct frames_reader *r, const uint8_t *data, size_t len,
	void (*got)(void *arg, struct raft_message *m), void *arg)
{
	size_t at = 0;
	bool ok = true, done;

	if (r->kind == FRAMES_MESSAGE && r->part == FRAMES_TYPE)
		r->part = FRAMES_LENGTH;
	strbuf_append(&r->in, data, len);
	while (ok) {
		if (r->part == FRAMES_ENTRIES)
			r->len = length_of_entries(r, r->in.data + at, r->in.len - at);
		uint64_t need = length_of_part(r);
		if (r->in.len - at < need)
			break;
		struct raft_message m = {0};
		ok = read_part(r, r->in.data + at, &m, &done);
		at += need;
		if (ok && done)
			got(arg, &m);
		else
			raft_message_free(&m);
	}
	assert(at <= r->in.len);
	if (at)
		memmove(r->in.data, r->in.data + at, r->in.len - at);
	r->in.len -= at;
	return ok;
}

void frames_reader_free(struct frames_reader *r)
{
	raft_message_free(&r->m);
	strbuf_free(&r->in);
}
