/* SPDX-License-Identifier: Apache-2.0 */
#include "server/etcdserver/trace_entry.h"

#include <string.h>

#include "raft/raftpb/pb_wire.h"
#include "server/api/raft_request.h"
#include "raft/json.h"
#include "server/base/json_text.h"

enum { TEXT_MAX_BYTES = 60 };

static const char cut[] = "…";

/* Returns the length of the UTF-8 character at s, or 0 if it is invalid or a control character.
 * Requires: len > 0. */
static size_t character(const char *s, size_t len)
{
	bool control = ((unsigned char)*s < ' ' && !strchr("\t\n\r", *s)) || *s == '\x7f';

	return *s && !control ? json_utf8_len(s, len) : 0;
}

static void put_text(struct strbuf *t, const char *name, const struct pb_field *f)
{
	const char *s = (const char *)f->data;
	char text[TEXT_MAX_BYTES + 4 + sizeof cut];
	size_t n = 0, more = 1;

	while (n < f->v && n < TEXT_MAX_BYTES && more)
		n += more = character(s + n, f->v - n);
	strbuf_printf(t, ",\"%s\":", name);
	if (!more) {
		strbuf_printf(t, "%llu", (unsigned long long)f->v);
		return;
	}
	if (n)
		memcpy(text, s, n);
	if (n < f->v) {
		memcpy(text + n, cut, sizeof cut - 1);
		n += sizeof cut - 1;
	}
	json_text_string(t, text, n);
}

/* PutRequest and DeleteRangeRequest both begin with a key, and the value or the end of the range.
 */
static void put_key(struct strbuf *t, const struct pb_field *request, bool deletes)
{
	struct pb_reader r = pb_read_sub(request);
	struct pb_field f, key = {0}, second = {0};

	while (pb_read_next(&r, &f)) {
		if (f.tag == PB_BYTES(1))
			key = f;
		else if (f.tag == PB_BYTES(2))
			second = f;
	}
	if (deletes && second.v && key.v == 1 && !*key.data) /* "\0" means: from the first key */
		key.v = 0;
	strbuf_puts(t, !deletes ? "\"put\"" : second.v ? "\"delete-from\"" : "\"delete\"");
	put_text(t, "key", &key);
	if (!deletes)
		put_text(t, "value", &second);
}

static const char *word_for(uint64_t field)
{
	switch (field) {
	case RAFT_REQUEST_TXN:
		return "txn";
	case RAFT_REQUEST_COMPACTION:
		return "compact";
	case RAFT_REQUEST_LEASE_GRANT:
	case RAFT_REQUEST_LEASE_REVOKE:
		return "lease";
	case RAFT_REQUEST_ALARM:
		return "alarm";
	default:
		return field < RAFT_REQUEST_AUTH_ENABLE || field >= RAFT_REQUEST_CLUSTER_VERSION_SET
			       ? "cluster"
			       : "users";
	}
}

/* Returns: false if the request has no header, so it is the cluster's own. */
static bool find_request(const struct raft_entry *e, struct pb_field *request)
{
	struct pb_reader r = pb_read_from(e->data, e->len);
	struct pb_field f;
	bool has_header = false;

	while (pb_read_next(&r, &f)) {
		if (pb_number(&f) == RAFT_REQUEST_HEADER)
			has_header = true;
		else if (f.data)
			*request = f;
	}
	return has_header;
}

static void put_request(struct strbuf *t, const struct raft_entry *e)
{
	struct pb_field request = {0};
	bool has_header = find_request(e, &request);
	uint64_t field = pb_number(&request);
	if (!has_header) /* a request for etcd's v2 store: member attributes or version */
		strbuf_puts(t, "\"cluster\"");
	else if (field == RAFT_REQUEST_PUT || field == RAFT_REQUEST_DELETE_RANGE)
		put_key(t, &request, field == RAFT_REQUEST_DELETE_RANGE);
	else
		strbuf_printf(t, "\"%s\"", word_for(field));
}

void trace_entry_describe(struct strbuf *t, const struct raft_entry *e)
{
	strbuf_puts(t, "\"does\":");
	if (e->type != RAFT_ENTRY_NORMAL)
		strbuf_puts(t, "\"member\"");
	else if (!e->len)
		strbuf_puts(t, "\"leads\"");
	else
		put_request(t, e);
}

static void put_short_key(struct strbuf *t, const struct pb_field *key)
{
	const char *s = (const char *)key->data;
	size_t n = 0;

	while (n < key->v && n < TEXT_MAX_BYTES) {
		size_t more = json_utf8_len(s + n, key->v - n);
		n += more ? more : 1;
	}
	strbuf_append(t, s, n);
	if (n < key->v)
		strbuf_puts(t, cut);
}

bool trace_entry_name(struct strbuf *t, const struct raft_entry *e)
{
	struct pb_field f, request = {0};

	if (e->type != RAFT_ENTRY_NORMAL || !e->len || !find_request(e, &request))
		return false;
	uint64_t field = pb_number(&request);
	if (field != RAFT_REQUEST_PUT && field != RAFT_REQUEST_DELETE_RANGE) {
		if (strcmp(word_for(field), "cluster") == 0)
			return false;
		strbuf_puts(t, word_for(field));
		return true;
	}
	strbuf_puts(t, field == RAFT_REQUEST_PUT ? "put " : "del ");
	struct pb_reader r = pb_read_sub(&request);
	while (pb_read_next(&r, &f))
		if (f.tag == PB_BYTES(1))
			put_short_key(t, &f);
	return true;
}
