/* SPDX-License-Identifier: Apache-2.0 */
#include "server/etcdserver/trace_entry.h"

#include <stdlib.h>
#include <string.h>

#include "raft/raftpb/pb_wire.h"
#include "raft/test/runner.h"
#include "server/api/raft_request.h"
#include "server/etcdserver/entry_payload.h"

#define SECRET "swordfish"

static void expect_told(const char *text, const struct raft_entry *e)
{
	struct strbuf t = {0};

	trace_entry_describe(&t, e);
	EXPECT_STR_EQ(text, t.data);
	strbuf_free(&t);
}

/* A request whose first two fields are these, in the log. */
static void expect_request(
	const char *text, unsigned field, const char *key, const char *value, size_t len)
{
	const struct auth_info who = {.user = SECRET};
	unsigned char *request = malloc(strlen(key) + len + 32), *p;

	p = pb_put_bytes(request, 1, key, strlen(key));
	p = pb_put_bytes(p, 2, value, len);
	struct raft_buf *buf = entry_payload(field, request, (size_t)(p - request), 7, &who);
	expect_told(text, &(struct raft_entry){.data = buf->data, .len = (uint32_t)buf->len});
	raft_buf_unref(buf);
	free(request);
}

static void expect_value(const char *text, const char *value, size_t len)
{
	char whole[200];

	snprintf(whole, sizeof whole, "\"does\":\"put\",\"key\":\"k\",\"value\":%s", text);
	expect_request(whole, RAFT_REQUEST_PUT, "k", value, len);
}

TEST(trace_entry_describes_keys_and_values)
{
	expect_value("\"hello, raft\"", "hello, raft", 11);
	expect_value("\"\"", "", 0);
	expect_value("\"张三\\n\"", "张三\n", 7);
	expect_value("3", "\x01\x02\xff", 3);
	expect_value("2", "a", 2); /* with its NUL */
	expect_request("\"does\":\"delete\",\"key\":\"k\"", RAFT_REQUEST_DELETE_RANGE, "k", "", 0);
	expect_request(
		"\"does\":\"delete-from\",\"key\":\"k\"", RAFT_REQUEST_DELETE_RANGE, "k", "l", 1);
}

/* At a character: "é" has two bytes. */
TEST(trace_entry_shortens_long_values)
{
	enum { LEN = 1 << 20 };
	char *value = malloc(LEN);

	for (size_t i = 0; i < LEN; i++)
		value[i] = i % 2 ? '\xa9' : '\xc3';
	value[0] = 'x';
	value[1] = 'y';
	value[LEN - 1] = '\xff'; /* beyond the bytes that are read */
	expect_value("\"xyééééééééééééééééééééééééééééé…\"", value, LEN);
	free(value);
}

/* Requests with names, passwords or tokens are described by one word only. */
TEST(trace_entry_describes_no_more_than_a_word_of_others)
{
	static const unsigned fields[] = {
#define X(name, field, number) number,
		RAFT_REQUEST_FIELDS(X)
#undef X
	};

	for (size_t i = 0; i < sizeof fields / sizeof *fields; i++) {
		const struct auth_info who = {.user = SECRET};
		struct strbuf t = {0};
		if (fields[i] == RAFT_REQUEST_PUT || fields[i] == RAFT_REQUEST_DELETE_RANGE)
			continue;
		struct raft_buf *buf =
			entry_payload(fields[i], (const uint8_t *)"\x0a\x09" SECRET, 11, 7, &who);
		trace_entry_describe(
			&t, &(struct raft_entry){.data = buf->data, .len = (uint32_t)buf->len});
		EXPECT(strncmp(t.data, "\"does\":\"", 8) == 0);
		EXPECT(!strstr(t.data, SECRET) && !strchr(t.data, ','));
		strbuf_free(&t);
		raft_buf_unref(buf);
	}
	expect_request("\"does\":\"users\"", RAFT_REQUEST_AUTHENTICATE, "root", SECRET, 9);
	expect_request("\"does\":\"txn\"", RAFT_REQUEST_TXN, "k", "v", 1);
	expect_request("\"does\":\"lease\"", RAFT_REQUEST_LEASE_GRANT, "k", "v", 1);
	expect_told("\"does\":\"leads\"", &(struct raft_entry){.index = 1});
	expect_told("\"does\":\"member\"", &(struct raft_entry){.type = RAFT_ENTRY_CONF_CHANGE_V2});
}
