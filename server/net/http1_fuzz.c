/* SPDX-License-Identifier: Apache-2.0 */
/* Fuzz target: any bytes as HTTP/1.1 from a client or a server, and as websocket frames. The result
 * must be the same whether the bytes arrive at once or one by one. */
#include <stdlib.h>
#include <string.h>

#include "server/net/http1_parse.h"
#include "server/net/websocket.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

/* Reads a body in steps. Returns: its end; SIZE_MAX if it is malformed. */
static size_t read_body(
	struct http1_body b, const char *text, size_t len, size_t step, struct strbuf *body)
{
	size_t at = 0, piece;

	while (at < len && b.state != HTTP1_END) {
		size_t have = len - at < step ? len - at : step;
		size_t n = http1_body_read(&b, text + at, have, &piece);
		if (!n)
			return SIZE_MAX;
		if (n > have || piece > n)
			abort();
		at += n;
		strbuf_append(body, text + at - piece, piece);
	}
	return at;
}

static void compare(struct http1_body b, const char *text, size_t len)
{
	struct strbuf whole = {0}, pieces = {0};
	size_t end = read_body(b, text, len, SIZE_MAX, &whole);

	if (read_body(b, text, len, 1, &pieces) != end)
		abort();
	if (end != SIZE_MAX &&
		(whole.len != pieces.len ||
			(whole.len && memcmp(whole.data, pieces.data, whole.len) != 0)))
		abort();
	strbuf_free(&whole);
	strbuf_free(&pieces);
}

static void read_messages(char *text, size_t len)
{
	struct websocket_frame f;
	size_t n;

	for (; (n = websocket_read(text, len, &f)) && n != SIZE_MAX; text += n, len -= n)
		if (n > len || f.data < text || f.data + f.len != text + n)
			abort();
}

static struct http_server server;
static const struct http_port port = {.server = &server};

static void read_answer(char *text, size_t head, size_t len, const char *method)
{
	struct http_exchange x = {.port = &port};
	struct http1_fault fault = {0};
	struct http1_body b;

	if (http1_read_answer(&x, text, head, &fault)) {
		if (strlen(http_field(&x, ":status")) != 3)
			abort();
		http1_keeps_alive(&x);
		if (http1_answer_body_begin(&b, &x, method, &fault))
			compare(b, text + head, len - head);
	}
	http_count_head(&server, &x.counted, 0);
	strbuf_free(&x.fields);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	struct http_exchange x = {.port = &port};
	struct http1_fault fault = {0};
	struct http1_body b;
	char *text = xmemdup(data, size);
	size_t head = http1_head_end(text, size, 0);
	bool may = true;

	for (size_t searched = 0; searched < head; searched++) {
		if (http1_head_end(text, size, searched) != head)
			abort();
		may = may && http1_may_begin(text, searched + 1, searched);
	}
	if (head) {
		read_answer(text, head, size, "GET");
		read_answer(text, head, size, "HEAD");
	}
	if (head && http1_read_request(&x, text, head, &fault)) {
		if (!may || !http_field(&x, ":method") || !http_field(&x, ":path"))
			abort();
		if (http1_body_begin(&b, &x, &fault))
			compare(b, text + head, size - head);
	}
	http_count_head(&server, &x.counted, 0);
	strbuf_free(&x.fields);
	free(text);
	text = xmemdup(data, size);
	read_messages(text, size);
	free(text);
	return 0;
}
