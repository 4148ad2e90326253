/* SPDX-License-Identifier: Apache-2.0 */
/* Feeds arbitrary bytes to a stream reader, at once and byte by byte. Both must give the same
 * messages. The first byte chooses the kind of stream. */
#include <stdlib.h>
#include <string.h>

#include "raft/raftpb/raftpb.h"
#include "server/rafthttp/frames.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

static void write_again(void *arg, struct raft_message *m)
{
	struct strbuf *out = arg;
	size_t len = raftpb_message_size(m);

	out->len += raftpb_message_encode(m, strbuf_reserve(out, len));
	raft_message_free(m);
}

static bool read_in_steps(
	enum frames_kind kind, const uint8_t *data, size_t size, size_t step, struct strbuf *out)
{
	struct frames_reader r = {.kind = kind, .from = 1, .to = 2};
	bool ok = true;

	for (size_t at = 0; ok && at < size; at += step)
		ok = frames_read(
			&r, data + at, size - at < step ? size - at : step, write_again, out);
	frames_reader_free(&r);
	return ok;
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	struct strbuf whole = {0}, pieces = {0};

	if (!size)
		return 0;
	enum frames_kind kind = *data & 1 ? FRAMES_MSGAPP : FRAMES_MESSAGE;
	bool ok = read_in_steps(kind, data + 1, size - 1, size, &whole);
	if (ok != read_in_steps(kind, data + 1, size - 1, 1, &pieces) || whole.len != pieces.len ||
		(whole.len && memcmp(whole.data, pieces.data, whole.len) != 0))
		abort();
	strbuf_free(&whole);
	strbuf_free(&pieces);
	return 0;
}
