/* SPDX-License-Identifier: Apache-2.0 */
/* http1_parse: the wire format of HTTP/1.1 (RFC 9112). Debian 12 and 13 have no parser in common,
 * so this one is ours. It is as strict as Go's wherever two parsers could read one request
 * differently. It reads both incoming requests and the answers to our own. */
#ifndef SERVER_NET_HTTP1_PARSE_H
#define SERVER_NET_HTTP1_PARSE_H

#include "server/net/http.h"

/* http1_head_end finds the end of a head, after its empty line, in text[0..len). The first `seen`
 * bytes have been searched before. Returns: 0 if the head is incomplete. */
size_t http1_head_end(const char *text, size_t len, size_t searched);

/* http1_may_begin reports whether an incomplete head can be the start of a request. Clients of
 * other protocols, such as TLS, may wait for an answer before they send more. `seen` is as above.
 * Requires: len > 0. */
bool http1_may_begin(const char *text, size_t len, size_t searched);

struct http1_fault {
	int status;
	const char *text; /* details, or NULL */
};

/* http1_read_request parses a head, with its empty line, into the fields and the version of x. It
 * modifies text. Returns: false, with *fault, if the head is invalid. */
bool http1_read_request(struct http_exchange *x, char *text, size_t len, struct http1_fault *fault);

/* http1_read_answer does so with the head of an answer, whose status is the field ":status",
 * of three digits. */
bool http1_read_answer(struct http_exchange *x, char *text, size_t len, struct http1_fault *fault);

/* http1_keeps_alive reports whether the other side keeps the connection for the next request. */
bool http1_keeps_alive(const struct http_exchange *x);

/* The framing of a body: one piece, or chunks that each follow a line with their size. */
struct http1_body {
	enum {
		HTTP1_DATA,
		HTTP1_CHUNK_SIZE,
		HTTP1_CHUNK_END, /* the line end after a chunk */
		HTTP1_TRAILERS,
		HTTP1_END
	} state;
	bool chunked, endless; /* endless: up to the end of the connection */
	uint64_t left;         /* bytes of the body, or of this chunk */
	unsigned line, digits; /* bytes of this line, and those of its number */
	bool extension, cr;    /* in the text after the number; the last byte was \r */
};

/* http1_body_begin determines the framing of a request's body from its fields.
 * Returns: false, with *fault, if the framing is invalid or ambiguous. */
bool http1_body_begin(
	struct http1_body *b, const struct http_exchange *x, struct http1_fault *fault);

/* http1_answer_body_begin does so for an answer to a request with this method. */
bool http1_answer_body_begin(struct http1_body *b, const struct http_exchange *x,
	const char *method, struct http1_fault *fault);

/* http1_body_read consumes data[0..len) up to the end of the next piece of the body. The piece is
 * the last *piece_len of the consumed bytes, and may be empty.
 * Returns: the number of bytes consumed; 0 if they are invalid.
 * Requires: len > 0 and b->state != HTTP1_END. */
size_t http1_body_read(struct http1_body *b, const char *data, size_t len, size_t *piece_len);

/* http1_is_field reports whether name and value are valid in a head: no line breaks, for
 * example. */
bool http1_is_field(const char *name, const char *value);

/* http1_put_body appends what x has to send, up to about CONN_PIECE bytes. If `chunked`, each
 * http_write() becomes one chunk, however long it is: some clients parse a chunk as a message. */
void http1_put_body(struct http_exchange *x, bool chunked, struct strbuf *out);

#endif
