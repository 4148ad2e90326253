/* SPDX-License-Identifier: Apache-2.0 */
/* frames: the wire format of the streams between members (etcd's message and msgappv2 codecs).
 * There are two streams, so that a long MsgApp does not delay heartbeats:
 *
 *   message   any message: its length in 8 bytes, and the message
 *   msgapp    only MsgApp. Most continue where the last one ended, in the same term. For
 *             these, only the entries and the commit index are sent.
 *
 * Numbers are big-endian. */
#ifndef SERVER_RAFTHTTP_FRAMES_H
#define SERVER_RAFTHTTP_FRAMES_H

#include "raft/raft.h"
#include "server/base/util.h"

enum frames_kind { FRAMES_MESSAGE, FRAMES_MSGAPP };

/* Remembered at both ends of a msgapp stream: where its last message ended. */
struct frames_position {
	raft_term term;
	raft_index index;
};

struct frames_writer {
	enum frames_kind kind;
	struct frames_position position;
};

/* frames_write appends m to out. m stays the caller's. */
void frames_write(struct frames_writer *w, const struct raft_message *m, struct strbuf *out);

/* frames_write_alive appends a keep-alive frame. */
void frames_write_alive(const struct frames_writer *w, struct strbuf *out);

/* Zero it, and set the first three fields. */
struct frames_reader {
	enum frames_kind kind;
	raft_id from, to;

	struct frames_position position;
	struct strbuf in; /* the bytes of the next part received so far */
	enum {
		FRAMES_TYPE,
		FRAMES_LENGTH,
		FRAMES_WHOLE,
		FRAMES_COUNT,
		FRAMES_ENTRIES,
		FRAMES_COMMIT
	} part;
	uint64_t len;          /* of that part, where it varies */
	uint64_t entries_left; /* still to be read into m; not 0 in FRAMES_ENTRIES */
	struct raft_message m;
};

/* frames_read consumes len bytes, and calls got for each complete message.
 * Ownership: got takes over m. Returns: false if the bytes are invalid; then end the stream. */
bool frames_read(struct frames_reader *r, const uint8_t *data, size_t len,
	void (*got)(void *arg, struct raft_message *m), void *arg);

void frames_reader_free(struct frames_reader *r);

#endif
