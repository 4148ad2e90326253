/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The requests of get, put and del, built from flags and arguments. These commands and the lines of
 * a txn have the same syntax.
 *
 * Each kv_request_ function returns CTL_OK and the request in *out (allocated from ctl->pool), or
 * prints the error and returns the exit code.
 */
#ifndef CLIENT_KV_REQUEST_H
#define CLIENT_KV_REQUEST_H

#include "client/command.h"
#include "server/api/etcdserverpb/rpc.pb-c.h"

/* kv_request_prefix_end returns the first key after all keys that begin with `key`. It increments
 * the last byte that is below 0xff and cuts off the rest. A single NUL means that there is no
 * end. */
ProtobufCBinaryData kv_request_prefix_end(struct pool *p, ProtobufCBinaryData key);

/* kv_request_prefix makes the range of all keys that begin with *key, which may be empty. */
void kv_request_prefix(struct pool *p, ProtobufCBinaryData *key, ProtobufCBinaryData *end);

/* Where put may look for its value when it is not among the arguments. */
enum kv_request_stdin {
	KV_REQUEST_ARGUMENTS_ONLY,
	KV_REQUEST_ELSE_STDIN, /* ctl->in, up to its end */
};

int kv_request_get(struct ctl *ctl, const struct flagset *fs, Etcdserverpb__RangeRequest **out);
int kv_request_put(struct ctl *ctl, const struct flagset *fs, enum kv_request_stdin in,
	Etcdserverpb__PutRequest **out);
int kv_request_del(
	struct ctl *ctl, const struct flagset *fs, Etcdserverpb__DeleteRangeRequest **out);

#endif
