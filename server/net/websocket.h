/* SPDX-License-Identifier: Apache-2.0 */
/* websocket: the frames in which messages travel both ways on a connection that began as
 * HTTP/1.1 (RFC 6455). http1.c has the connection. */
#ifndef SERVER_NET_WEBSOCKET_H
#define SERVER_NET_WEBSOCKET_H

#include "server/base/util.h"

enum websocket_opcode {
	WEBSOCKET_CONTINUED = 0,
	WEBSOCKET_TEXT = 1,
	WEBSOCKET_BINARY = 2,
	WEBSOCKET_CLOSE = 8,
	WEBSOCKET_PING = 9,
	WEBSOCKET_PONG = 10,
};

/* A frame of the client. */
struct websocket_frame {
	enum websocket_opcode opcode;
	bool last; /* of its message */
	char *data;
	size_t len;
};

/* websocket_answer_key computes the answer to a client's Sec-WebSocket-Key. */
void websocket_answer_key(const char *key, char answer[32]);

/* websocket_read reads the frame at the start of data[0..len), and unmasks it in place.
 * Returns: its length; 0 if it is incomplete; SIZE_MAX if it is refused. */
size_t websocket_read(char *data, size_t len, struct websocket_frame *frame);

/* websocket_put_head appends the frame header for a whole message of len bytes. */
void websocket_put_head(struct strbuf *out, enum websocket_opcode opcode, size_t len);

#endif
