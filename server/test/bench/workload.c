/* SPDX-License-Identifier: Apache-2.0 */
#include <jansson.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "raft/simulation/rng.h"
#include "server/base/arena.h"
#include "server/test/bench/load.h"
#include "server/api/etcdserverpb/rpc.pb-c.h"
#include "server/base/json_text.h"

/* --- keys and values --------------------------------------------------------------- */

enum { NUMBERS = 100000000 };

/* Keys are scattered, and none comes twice: splitmix_spread is a bijection. */
static void key_of(const struct load_options *o, uint64_t seq, uint8_t key[LOAD_KEY])
{
	if (o->op == LOAD_UPDATE)
		seq %= o->keys;
	seq += o->op == LOAD_FILL ? o->first * o->batch : o->first;

	/* asked for in another order than they were filled in */
	bool once = o->op == LOAD_FILL || o->op == LOAD_CREATE || o->op == LOAD_UPDATE;
	uint64_t n = once ? seq : splitmix_spread(seq + 12345) % o->keys;
	uint64_t v = splitmix_spread(n + 1);
	char text[LOAD_KEY + 1];

	if (o->op == LOAD_SPREAD) {
		snprintf(text, sizeof text, "%08llu",
			(unsigned long long)(seq % o->keys * NUMBERS / o->keys % NUMBERS));
		memcpy(key, text, LOAD_KEY);
		return;
	}
	memcpy(key, &v, LOAD_KEY);
}

/* The value says whose it is, all over. */
static void value_of(const struct load_options *o, const uint8_t key[LOAD_KEY], uint8_t *value)
{
	for (unsigned i = 0; i < o->value_size; i++)
		value[i] = (uint8_t)(key[i % LOAD_KEY] + i / LOAD_KEY);
}

/* --- requests ------------------------------------------------------------------------ */

static size_t put(const struct load_options *o, uint64_t seq, uint8_t *buf)
{
	Etcdserverpb__PutRequest r = ETCDSERVERPB__PUT_REQUEST__INIT;
	uint8_t key[LOAD_KEY], value[o->value_size + 1];

	key_of(o, seq, key);
	value_of(o, key, value);
	r.key = (ProtobufCBinaryData){LOAD_KEY, key};
	r.value = (ProtobufCBinaryData){o->value_size, value};
	return etcdserverpb__put_request__pack(&r, buf);
}

static size_t range(const struct load_options *o, uint64_t seq, uint8_t *buf)
{
	Etcdserverpb__RangeRequest r = ETCDSERVERPB__RANGE_REQUEST__INIT;
	uint8_t key[LOAD_KEY];

	key_of(o, seq, key);
	r.key = (ProtobufCBinaryData){LOAD_KEY, key};
	r.serializable = o->op == LOAD_RANGE_SERIALIZABLE;
	return etcdserverpb__range_request__pack(&r, buf);
}

static size_t fill(const struct load_options *o, uint64_t seq, uint8_t *buf)
{
	Etcdserverpb__TxnRequest txn = ETCDSERVERPB__TXN_REQUEST__INIT;
	unsigned n = o->batch;
	Etcdserverpb__RequestOp *ops = calloc(n, sizeof *ops), **list = calloc(n, sizeof *list);
	Etcdserverpb__PutRequest *puts = calloc(n, sizeof *puts);
	uint8_t *bytes = malloc(n * (LOAD_KEY + (size_t)o->value_size) + 1);

	for (unsigned i = 0; i < n; i++) {
		uint8_t *key = bytes + i * (LOAD_KEY + (size_t)o->value_size);
		key_of(o, seq * n + i, key);
		value_of(o, key, key + LOAD_KEY);
		etcdserverpb__put_request__init(&puts[i]);
		puts[i].key = (ProtobufCBinaryData){LOAD_KEY, key};
		puts[i].value = (ProtobufCBinaryData){o->value_size, key + LOAD_KEY};
		etcdserverpb__request_op__init(&ops[i]);
		ops[i].request_case = ETCDSERVERPB__REQUEST_OP__REQUEST_REQUEST_PUT;
		ops[i].request_put = &puts[i];
		list[i] = &ops[i];
	}
	txn.n_success = n;
	txn.success = list;
	size_t len = etcdserverpb__txn_request__pack(&txn, buf);
	free(bytes);
	free(puts);
	free(list);
	free(ops);
	return len;
}

static size_t json_put(const struct load_options *o, uint64_t seq, uint8_t *buf)
{
	uint8_t key[LOAD_KEY], value[o->value_size + 1];
	struct strbuf t = {0};

	key_of(o, seq, key);
	value_of(o, key, value);
	strbuf_puts(&t, "{\"key\":");
	json_text_base64(&t, key, LOAD_KEY);
	strbuf_puts(&t, ",\"value\":");
	json_text_base64(&t, value, o->value_size);
	strbuf_putc(&t, '}');
	size_t len = t.len;
	memcpy(buf, t.data, len);
	strbuf_free(&t);
	return len;
}

/* As an API server makes an object: only if there is none. Or as it updates one: only if nobody
 * else has, and otherwise it reads the object. */
static size_t guarded_put(const struct load_options *o, uint64_t seq, uint8_t *buf)
{
	Etcdserverpb__TxnRequest r = ETCDSERVERPB__TXN_REQUEST__INIT;
	Etcdserverpb__PutRequest put = ETCDSERVERPB__PUT_REQUEST__INIT;
	Etcdserverpb__RequestOp op = ETCDSERVERPB__REQUEST_OP__INIT, *ops = &op;
	Etcdserverpb__Compare cmp = ETCDSERVERPB__COMPARE__INIT, *cmps = &cmp;
	Etcdserverpb__RangeRequest get = ETCDSERVERPB__RANGE_REQUEST__INIT;
	Etcdserverpb__RequestOp failure = ETCDSERVERPB__REQUEST_OP__INIT, *failures = &failure;
	uint8_t key[LOAD_KEY], value[o->value_size + 1];

	key_of(o, seq, key);
	value_of(o, key, value);
	put.key = cmp.key = (ProtobufCBinaryData){LOAD_KEY, key};
	put.value = (ProtobufCBinaryData){o->value_size, value};
	cmp.target = ETCDSERVERPB__COMPARE__COMPARE_TARGET__MOD;
	cmp.target_union_case = ETCDSERVERPB__COMPARE__TARGET_UNION_MOD_REVISION;
	op.request_case = ETCDSERVERPB__REQUEST_OP__REQUEST_REQUEST_PUT;
	op.request_put = &put;
	r.compare = &cmps;
	r.success = &ops;
	r.n_compare = r.n_success = 1;
	if (o->op == LOAD_UPDATE) {
		cmp.mod_revision = o->mod_revisions[seq % o->keys];
		get.key = put.key;
		failure.request_case = ETCDSERVERPB__REQUEST_OP__REQUEST_REQUEST_RANGE;
		failure.request_range = &get;
		r.failure = &failures;
		r.n_failure = 1;
	}
	return etcdserverpb__txn_request__pack(&r, buf);
}

size_t workload_request(const struct load_options *o, uint64_t seq, uint8_t *buf)
{
	switch (o->op) {
	case LOAD_PUT:
	case LOAD_SPREAD:
		return put(o, seq, buf);
	case LOAD_FILL:
		return fill(o, seq, buf);
	case LOAD_CREATE:
	case LOAD_UPDATE:
		return guarded_put(o, seq, buf);
	case LOAD_REPLAY:
		memcpy(buf, o->messages[seq].data, o->messages[seq].len);
		return o->messages[seq].len;
	case LOAD_JSON_PUT:
		return json_put(o, seq, buf);
	default:
		return range(o, seq, buf);
	}
}

/* --- answers --------------------------------------------------------------------------- */

static const char *check_range(
	const struct load_options *o, uint64_t seq, const Etcdserverpb__RangeResponse *r)
{
	uint8_t key[LOAD_KEY], value[o->value_size + 1];

	key_of(o, seq, key);
	value_of(o, key, value);
	if (r->count != 1 || r->n_kvs != 1)
		return "a key is missing";
	if (r->kvs[0]->key.len != LOAD_KEY || memcmp(r->kvs[0]->key.data, key, LOAD_KEY) != 0)
		return "another key";
	if (r->kvs[0]->value.len != o->value_size ||
		memcmp(r->kvs[0]->value.data, value, o->value_size) != 0)
		return "another value";
	return NULL;
}

static const char *check_json(const uint8_t *data, size_t len, int64_t *revision)
{
	json_t *root = json_loadb((const char *)data, len, 0, NULL);
	const char *rev =
		json_string_value(json_object_get(json_object_get(root, "header"), "revision"));

	*revision = rev ? strtoll(rev, NULL, 10) : 0;
	json_decref(root);
	return *revision > 1 ? NULL : "no revision";
}

static const char *check_write(const struct load_options *o, const ProtobufCMessage *msg,
	const Etcdserverpb__ResponseHeader *header, int64_t *revision)
{
	bool own = o->op == LOAD_SPREAD; /* each range has its own revisions, from 1 */

	if (!msg || !header || header->revision <= !own)
		return "no revision";
	*revision = own ? 0 : header->revision;
	return NULL;
}

const char *workload_check(const struct load_options *o, uint64_t seq, const uint8_t *data,
	size_t len, int64_t *revision)
{
	static struct arena arena;
	const char *wrong = "cannot be decoded";

	if (o->op == LOAD_REPLAY)
		return NULL;
	if (o->op == LOAD_JSON_PUT)
		return check_json(data, len, revision);
	if (!arena.blocks)
		arena_init(&arena);
	if (o->op == LOAD_PUT || o->op == LOAD_SPREAD) {
		Etcdserverpb__PutResponse *r =
			etcdserverpb__put_response__unpack(&arena.protobuf, len, data);
		wrong = check_write(o, &r->base, r ? r->header : NULL, revision);
	} else if (o->op == LOAD_FILL || o->op == LOAD_CREATE || o->op == LOAD_UPDATE) {
		Etcdserverpb__TxnResponse *r =
			etcdserverpb__txn_response__unpack(&arena.protobuf, len, data);
		wrong = check_write(o, &r->base, r ? r->header : NULL, revision);
		if (!wrong && (!r->succeeded || r->n_responses != (o->op == LOAD_FILL ? o->batch : 1)))
			wrong = "not all of a txn was done";
		if (!wrong && o->op == LOAD_UPDATE)
			o->mod_revisions[seq % o->keys] = *revision;
	} else {
		Etcdserverpb__RangeResponse *r =
			etcdserverpb__range_response__unpack(&arena.protobuf, len, data);
		if (r)
			wrong = check_range(o, seq, r);
	}
	arena_reset(&arena);
	return wrong;
}

const char *workload_path(const struct load_options *o)
{
	switch (o->op) {
	case LOAD_PUT:
	case LOAD_SPREAD:
		return "/etcdserverpb.KV/Put";
	case LOAD_FILL:
	case LOAD_CREATE:
	case LOAD_UPDATE:
		return "/etcdserverpb.KV/Txn";
	case LOAD_REPLAY:
		return o->path;
	case LOAD_JSON_PUT:
		return "/v3/kv/put";
	default:
		return "/etcdserverpb.KV/Range";
	}
}
