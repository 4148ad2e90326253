/* SPDX-License-Identifier: Apache-2.0 */
/* Shared by the files of gRPC:
 *
 *   grpc.c           the head of a request, and the end of an answer
 *   grpc_message.c   splits the input into messages
 *   grpc_call.c      calls with one answer
 *   grpc_stream.c    streams
 *   peer_port.c      calls that arrive at the peer port */
#ifndef SERVER_V3RPC_GRPC_INTERNAL_H
#define SERVER_V3RPC_GRPC_INTERNAL_H

#include "server/v3rpc/frontend.h"

enum { GRPC_HEAD = 5 }; /* before each message: is it compressed, and how long is it */

/* The caller and the options of a call, from the head of its request. */
struct grpc_asker {
	bool require_leader;
	int compression;         /* that messages may have; 0: none */
	uint64_t deadline_ns;    /* 0: none */
	char *token, *cert_user; /* malloc'd, or NULL */
	const char *version;     /* the client's API version, or NULL */
};

/* --- grpc.c ------------------------------------------------------------------------------ */

/* The status of a call, as trailer fields. */
struct grpc_status {
	struct http_field fields[2];
	size_t n;
	char code[4];
	char *text; /* malloc'd */
};

/* grpc_finish ends x, a call of m, after the data written so far. *st must stay valid until x is
 * closed; the caller then frees st->text. */
void grpc_finish(struct http_exchange *x, const struct rpc_method *m, struct grpc_status *st,
	enum rpc_code code, const char *text);

/* grpc_refuse answers with an error, before a call has begun. */
__attribute__((format(printf, 3, 4))) void grpc_refuse(
	struct http_exchange *x, enum rpc_code code, const char *format, ...);

/* grpc_respond begins an answer, if grpc_finish has not. */
void grpc_respond(struct http_exchange *x);

/* grpc_write adds a message. Ownership: data is malloc'd, and x's from now on. */
void grpc_write(struct http_exchange *x, uint8_t *data, size_t len);

/* --- grpc_message.c ----------------------------------------------------------------------- */

struct grpc_inflow {
	struct strbuf raw; /* the received bytes */
	size_t at;         /* how many of them have been read */
	size_t counted;    /* how many of them frontend_buffer() has counted */
	uint8_t *plain;    /* the last message, if it was compressed */
};

struct grpc_fault {
	enum rpc_code code;
	char text[128];
};

/* grpc_compression parses the field grpc-encoding. */
bool grpc_compression(const char *encoding, int *compression);

/* grpc_inflow_add buffers a piece of a request's body. Returns: false at the memory limit. */
bool grpc_inflow_add(
	struct rpc_frontend *f, struct grpc_inflow *in, const uint8_t *data, size_t len);

/* grpc_inflow_next gets the next message, which is valid until the next call.
 * Returns: 1; 0 if it is incomplete; -1, with *fault, if it is refused. */
int grpc_inflow_next(struct rpc_frontend *f, struct grpc_inflow *in, int compression,
	const uint8_t **data, size_t *len, struct grpc_fault *fault);

void grpc_inflow_free(struct rpc_frontend *f, struct grpc_inflow *in);

/* --- grpc_call.c, grpc_stream.c ------------------------------------------------------------ */

/* These take over the contents of a. */
void grpc_call_begin(struct rpc_frontend *f, struct http_exchange *x, const struct rpc_method *m,
	const struct grpc_asker *a);
void grpc_stream_begin(struct rpc_frontend *f, struct http_exchange *x, const struct rpc_method *m,
	const struct grpc_asker *a);

#endif
