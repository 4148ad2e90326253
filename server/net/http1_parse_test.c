/* SPDX-License-Identifier: Apache-2.0 */
#include "server/net/http1_parse.h"

#include <stdlib.h>
#include <string.h>

#include "raft/test/runner.h"

static struct http_server server;
static const struct http_port port = {.server = &server};
static struct http_exchange x;

/* Returns: 0, or the status that refuses it. */
static int read_head(const char *text)
{
	struct http1_fault fault = {0};
	char *copy = xstrdup(text);

	strbuf_free(&x.fields);
	x = (struct http_exchange){.port = &port};
	EXPECT_EQ(strlen(text), http1_head_end(text, strlen(text), 0));
	bool good = http1_read_request(&x, copy, strlen(text), &fault);
	free(copy);
	EXPECT_EQ(good, fault.status == 0);
	return fault.status;
}

TEST(http1_heads)
{
	EXPECT_EQ(0, read_head("GET /a?b HTTP/1.1\r\nHost: x\r\nX-Y:\t 1 2 \r\n\r\n"));
	EXPECT_STR_EQ("GET", http_field(&x, ":method"));
	EXPECT_STR_EQ("/a?b", http_field(&x, ":path"));
	EXPECT_STR_EQ("x", http_field(&x, ":authority"));
	EXPECT_STR_EQ("1 2", http_field(&x, "x-y"));
	EXPECT_EQ(11, x.version);
	EXPECT_EQ(0, read_head("PUT * HTTP/1.0\n\n"));
	EXPECT_EQ(10, x.version);
	EXPECT_EQ(0, read_head("GET / HTTP/1.1\nHost:\n\n"));
	EXPECT_STR_EQ("", http_field(&x, ":authority"));
	strbuf_free(&x.fields);
}

/* Each line has blanks that the limit for the fields does not count. */
static int read_head_of(size_t bytes)
{
	struct strbuf head = {0};

	strbuf_puts(&head, "GET / HTTP/1.1\r\nHost: x\r\n");
	while (head.len < bytes)
		strbuf_printf(&head, "A:%1000s\r\n", "b");
	strbuf_puts(&head, "\r\n");
	int status = read_head(head.data);
	strbuf_free(&head);
	strbuf_free(&x.fields);
	return status;
}

TEST(http1_heads_beyond_a_megabyte)
{
	EXPECT_EQ(0, read_head_of(1 << 20));
	EXPECT_EQ(431, read_head_of(HTTP1_FIELDS_MAX));
}

TEST(http1_heads_that_are_none)
{
	static const struct {
		int status;
		const char *text;
	} cases[] = {
		{400, "\x16\x03\x01 / HTTP/1.1\r\n\r\n"},
		{400, "GET /\r\n\r\n"},
		{400, "GET  HTTP/1.1\r\n\r\n"},
		{400, "GET / x HTTP/1.1\r\n\r\n"},
		{400, "GET / HTTX/1.1\r\n\r\n"},
		{505, "GET / HTTP/2.0\r\n\r\n"},
		{400, "GET / HTTP/1.1\r\n\r\n"},
		{400, "GET / HTTP/1.1\r\nHost: x\r\nHost: x\r\n\r\n"},
		{400, "GET / HTTP/1.1\r\nHost : x\r\n\r\n"},
		{400, "GET / HTTP/1.1\r\nHost: x\r\n folded\r\n\r\n"},
		{400, "GET / HTTP/1.1\r\nHost: x\r\nno colon\r\n\r\n"},
		{400, "GET / HTTP/1.1\r\nHost: x\r\nA: b\rc\r\n\r\n"},
		{400, "GET / HTTP/1.1\r\nHost: x\r\n: b\r\n\r\n"},
	};

	for (size_t i = 0; i < sizeof cases / sizeof *cases; i++)
		EXPECT_EQ(cases[i].status, read_head(cases[i].text));
	strbuf_free(&x.fields);
}

/* Returns: the status of the answer with this head; 0 if the head is malformed. */
static int read_answer(const char *text)
{
	struct http1_fault fault = {0};
	char *copy = xstrdup(text);

	strbuf_free(&x.fields);
	x = (struct http_exchange){.port = &port};
	bool good = http1_read_answer(&x, copy, strlen(text), &fault);
	free(copy);
	EXPECT_EQ(good, fault.status == 0);
	return good ? atoi(http_field(&x, ":status")) : 0;
}

TEST(http1_answers)
{
	EXPECT_EQ(200, read_answer("HTTP/1.1 200 OK\r\nX-Etcd-Cluster-ID: 1f\r\n\r\n"));
	EXPECT_STR_EQ("1f", http_field(&x, "x-etcd-cluster-id"));
	EXPECT(http1_keeps_alive(&x));
	EXPECT_EQ(412, read_answer("HTTP/1.1 412\nConnection: close\n\n"));
	EXPECT(!http1_keeps_alive(&x));
	EXPECT_EQ(599, read_answer("HTTP/1.0 599  Two  words\r\n\r\n"));
	EXPECT(!http1_keeps_alive(&x));
	EXPECT_EQ(0, read_answer("HTTP/1.1 099 X\r\n\r\n"));
	EXPECT_EQ(0, read_answer("HTTP/1.1 2000\r\n\r\n"));
	EXPECT_EQ(0, read_answer("HTTP/1.1 20\r\n\r\n"));
	EXPECT_EQ(0, read_answer("HTTP/1.2 200 OK\r\n\r\n"));
	EXPECT_EQ(0, read_answer("http/1.1 200 OK\r\n\r\n"));
	EXPECT_EQ(0, read_answer("\r\n"));
	strbuf_free(&x.fields);
}

TEST(http1_head_that_comes_in_pieces)
{
	static const char text[] = "GET / HTTP/1.1\r\nHost: x\r\n\r\nrest";

	for (size_t searched = 0; searched < 27; searched++)
		EXPECT_EQ(0, http1_head_end(text, searched, searched ? searched - 1 : 0));
	for (size_t searched = 0; searched < 27; searched++)
		EXPECT_EQ(27, http1_head_end(text, sizeof text - 1, searched));
}

/* Reads a body in pieces of `step` bytes. Returns: its content; NULL if it is malformed. */
static const char *read_body(const char *fields, const char *text, size_t step)
{
	static char body[256];
	char *head = xasprintf("POST / HTTP/1.1\r\nHost: x\r\n%s\r\n", fields);
	struct http1_fault fault;
	struct http1_body b;
	size_t len = 0, piece;

	EXPECT_EQ(0, read_head(head));
	free(head);
	if (!http1_body_begin(&b, &x, &fault))
		return NULL;
	for (const char *end = text + strlen(text); text < end && b.state != HTTP1_END;) {
		size_t have = (size_t)(end - text) < step ? (size_t)(end - text) : step;
		size_t n = http1_body_read(&b, text, have, &piece);
		if (!n)
			return NULL;
		EXPECT(n <= have && piece <= n);
		memcpy(body + len, text + n - piece, piece);
		len += piece;
		text += n;
	}
	body[len] = 0;
	return b.state == HTTP1_END && !*text ? body : "more";
}

#define CHUNKED "Transfer-Encoding: chunked\r\n"

/* Returns: the number of bytes after which text is refused; 0 if it may be a request. */
static size_t known_after(const char *text)
{
	size_t len = strlen(text);

	for (size_t n = 1; n <= len; n++)
		if (!http1_may_begin(text, n, n - 1)) {
			EXPECT(!http1_may_begin(text, len, 0)); /* also if it arrives at once */
			return n;
		}
	EXPECT(http1_may_begin(text, len, 0));
	return 0;
}

TEST(http1_knows_early_what_is_no_request)
{
	EXPECT_EQ(1, known_after("\x16\x03\x01")); /* a client with TLS */
	EXPECT_EQ(11, known_after("SSH-2.0-x\r\nmore"));
	EXPECT_EQ(7, known_after("GET /\r\n"));
	EXPECT_EQ(16, known_after("GET / HTTP/2.0\r\n"));
	EXPECT_EQ(0, known_after("GET / HTTP/1.1\r\nHost: x\r\n"));
	EXPECT_EQ(0, known_after("GET / HTTP/1.0\nno field\n"));
	EXPECT_EQ(0, known_after("SSH-2.0"));
}

TEST(http1_bodies)
{
	for (size_t step = 1; step < 40; step++) {
		EXPECT_STR_EQ("", read_body("", "", step));
		EXPECT_STR_EQ("abc", read_body("Content-Length: 3\r\n", "abc", step));
		EXPECT_STR_EQ("more", read_body("Content-Length: 4\r\n", "abc", step));
		EXPECT_STR_EQ("0123456789abcdefx",
			read_body(CHUNKED, "10;a=b\r\n0123456789abcdef\r\n1 \r\nx\r\n0\r\n\r\n",
				step));
		EXPECT_STR_EQ("ab", read_body(CHUNKED, "2\nab\n0\nTrailer: x\n\n", step));
		EXPECT(!read_body(CHUNKED, "\r\n", step));
		EXPECT(!read_body(CHUNKED, "x\r\n", step));
		EXPECT(!read_body(CHUNKED, "-1\r\n", step));
		EXPECT(!read_body(CHUNKED, "1\r\nab\r\n", step));
		EXPECT(!read_body(CHUNKED, "1\rx\r\na\r\n", step));
		EXPECT(!read_body(CHUNKED, "1234567890123456\r\n", step));
	}
	/* ambiguous framing */
	EXPECT(!read_body("Content-Length: 3\r\nContent-Length: 4\r\n", "abc", 9));
	EXPECT_STR_EQ("abc", read_body("Content-Length: 3\r\nContent-Length: 3\r\n", "abc", 9));
	EXPECT(!read_body("Content-Length: 3\r\n" CHUNKED, "abc", 9));
	EXPECT(!read_body("Content-Length: +3\r\n", "abc", 9));
	EXPECT(!read_body("Content-Length: 18446744073709551616\r\n", "abc", 9));
	EXPECT(!read_body("Transfer-Encoding: gzip, chunked\r\n", "abc", 9));
	strbuf_free(&x.fields);
}
