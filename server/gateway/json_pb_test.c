/* SPDX-License-Identifier: Apache-2.0 */
#include "server/gateway/json_pb.h"

#include <string.h>

#include "raft/test/runner.h"
#include "server/api/etcdserverpb/rpc.pb-c.h"
#include "server/v3rpc/service.h"

#define RANGE &etcdserverpb__range_request__descriptor
#define TXN &etcdserverpb__txn_request__descriptor

static struct arena arena;
static char error[256];

static void *decode(const ProtobufCMessageDescriptor *desc, const char *json)
{
	ProtobufCMessage *msg;

	if (!arena.protobuf.alloc)
		arena_init(&arena);
	*error = 0;
	return json_pb_decode(desc, json, strlen(json), &arena, &msg, error, sizeof error) ? msg
											   : NULL;
}

#define EXPECT_ERROR(want, desc, json)                                                             \
	do {                                                                                       \
		EXPECT(!decode(desc, json));                                                       \
		EXPECT_STR_EQ(want, error);                                                        \
	} while (0)

/* Decoding and encoding again gives the text `want`. */
#define EXPECT_JSON(want, desc, json)                                                              \
	do {                                                                                       \
		ProtobufCMessage *msg_ = decode(desc, json);                                       \
		EXPECT_STR_EQ("", error);                                                          \
		struct strbuf t_ = {0};                                                              \
		json_pb_encode(msg_, &t_);                                                         \
		EXPECT_STR_EQ(want, t_.data);                                                      \
		strbuf_free(&t_);                                                                    \
		arena_reset(&arena);                                                               \
	} while (0)

TEST(json_pb_round_trips)
{
	EXPECT_JSON("{}", RANGE, "");
	EXPECT_JSON("{}", RANGE, "  {}");
	EXPECT_JSON("{}", RANGE, "{\"key\":null,\"limit\":0,\"nosuch\":[1,{}]}");
	EXPECT_JSON("{\"key\":\"YQ==\"}", RANGE, "{\"key\":\"YQ==\"} trailing");
	EXPECT_JSON("{\"key\":\"YQ==\",\"range_end\":\"AA==\",\"limit\":\"5\",\"sort_order\":"
		    "\"DESCEND\","
		    "\"sort_target\":\"VALUE\",\"serializable\":true}",
		RANGE,
		"{\"key\":\"YQ==\",\"rangeEnd\":\"AA==\",\"limit\":5,\"sortOrder\":2,\"sort_"
		"target\":\"VALUE\","
		"\"serializable\":true,\"keys_only\":false}");
	EXPECT_JSON("{\"sort_order\":77,\"min_mod_revision\":\"-9223372036854775808\"}", RANGE,
		"{\"sort_order\":77,\"minModRevision\":\"-9223372036854775808\"}");
	/* camelCase wins */
	EXPECT_JSON("{\"range_end\":\"Yg==\"}", RANGE,
		"{\"range_end\":\"YQ==\",\"rangeEnd\":\"Yg==\"}");
	EXPECT_JSON("{\"compare\":[{\"result\":\"LESS\",\"key\":\"YQ==\",\"version\":\"0\"}],"
		    "\"success\":[{\"request_put\":{}},"
		    "{\"request_txn\":{\"failure\":[{}]}}]}",
		TXN,
		"{\"compare\":[{\"key\":\"YQ==\",\"result\":\"LESS\",\"version\":0}],\"success\":[{"
		"\"requestPut\":{}},"
		"{\"request_txn\":{\"failure\":[{}]}}]}");
	EXPECT_JSON("{\"members\":[{\"ID\":\"18446744073709551615\",\"name\":\"\xef\xbf\xbd\","
		    "\"peerURLs\":[\"x\",\"\"]}]}",
		&etcdserverpb__member_list_response__descriptor,
		"{\"members\":[{\"ID\":\"18446744073709551615\",\"name\":\"\xef\xbf\xbd\","
		"\"peerURLs\":[\"x\",\"\"]}]}");
}

TEST(json_pb_base64)
{
	EXPECT_JSON("{\"key\":\"YWI=\"}", RANGE, "{\"key\":\"YW\\nI=\"}");
	EXPECT_JSON("{}", RANGE, "{\"key\":\"\"}");
	EXPECT_ERROR("illegal base64 data at input byte 0", RANGE, "{\"key\":\"!!\"}");
	EXPECT_ERROR("illegal base64 data at input byte 0", RANGE, "{\"key\":\"Y\"}");
	EXPECT_ERROR("illegal base64 data at input byte 3", RANGE, "{\"key\":\"YW=\"}");
	EXPECT_ERROR("illegal base64 data at input byte 4", RANGE, "{\"key\":\"YWI=A\"}");
	EXPECT_ERROR("illegal base64 data at input byte 0", RANGE, "{\"key\":\"====\"}");
	EXPECT_ERROR("illegal base64 data at input byte 1", RANGE, "{\"key\":\"Y*==\"}");
}

/* Which etcd reads since 3.6, and earlier ones do not. */
TEST(json_pb_later_spellings)
{
	EXPECT_JSON("{\"key\":\"YWI=\"}", RANGE, "{\"key\":\"YWI\"}");
	EXPECT_JSON("{\"key\":\"+/8=\"}", RANGE, "{\"key\":\"-_8=\"}");
	EXPECT_JSON("{\"key\":\"+/8=\"}", RANGE, "{\"key\":\"-_8\"}");
	EXPECT_JSON("{\"limit\":\"5\"}", RANGE, "{\"limit\":5.0}");
	EXPECT_JSON("{\"limit\":\"-1200\"}", RANGE, "{\"limit\":\"-1.2e3\"}");
	EXPECT_JSON("{\"ID\":\"100\"}", &etcdserverpb__member_remove_request__descriptor,
		"{\"ID\":1e2}");
	EXPECT_ERROR("json: cannot unmarshal number 1.5 into Go value of type int64", RANGE,
		"{\"limit\":1.5}");
	EXPECT_ERROR("json: cannot unmarshal number 1e30 into Go value of type int64", RANGE,
		"{\"limit\":1e30}");
	EXPECT_ERROR("json: cannot unmarshal number -1e2 into Go value of type uint64",
		&etcdserverpb__member_remove_request__descriptor, "{\"ID\":-1e2}");
}

TEST(json_pb_type_errors)
{
	EXPECT_ERROR("json: cannot unmarshal number into Go value of type []uint8", RANGE,
		"{\"key\":5}");
	EXPECT_ERROR("json: cannot unmarshal string into Go value of type bool", RANGE,
		"{\"keysOnly\":\"true\"}");
	EXPECT_ERROR(
		"json: cannot unmarshal array into Go value of type map[string]json.RawMessage",
		RANGE, "[]");
	EXPECT_ERROR(
		"json: cannot unmarshal number into Go value of type map[string]json.RawMessage",
		RANGE, "5");
	EXPECT_ERROR("json: cannot unmarshal object into Go value of type []json.RawMessage", TXN,
		"{\"compare\":{}}");
	EXPECT_ERROR("json: cannot unmarshal bool into Go value of type int64", RANGE,
		"{\"limit\":true}");
	EXPECT_ERROR(
		"json: cannot unmarshal number 9223372036854775808 into Go value of type int64",
		RANGE, "{\"limit\":\"9223372036854775808\"}");
	EXPECT_ERROR(
		"invalid character 'x' looking for beginning of value", RANGE, "{\"limit\":\"x\"}");
	EXPECT_ERROR("unknown value \"BAD\" for enum etcdserverpb.RangeRequest_SortOrder", RANGE,
		"{\"sort_order\":\"BAD\"}");
}

TEST(json_pb_syntax_errors)
{
	EXPECT_ERROR(
		"invalid character 'b' looking for beginning of object key string", RANGE, "{bad");
	EXPECT_ERROR("invalid character 'b' looking for beginning of value", RANGE, "bad");
	EXPECT_ERROR("invalid character '5' after object key", RANGE, "{\"key\" 5}");
	EXPECT_ERROR("invalid character '\"' after object key:value pair", RANGE,
		"{\"key\":\"YQ==\" \"x\":1}");
	EXPECT_ERROR("unexpected EOF", RANGE, "{\"key\":");
	EXPECT_ERROR("unexpected EOF", RANGE, "{\"key\":\"YQ==\"");
}

TEST(json_pb_deep_nesting_is_refused)
{
	struct strbuf t = {0};

	for (int i = 0; i < 900; i++)
		strbuf_puts(&t, "{\"success\":[{\"request_txn\":");
	strbuf_puts(&t, "{}");
	for (int i = 0; i < 900; i++)
		strbuf_puts(&t, "}]}");
	EXPECT_ERROR("invalid character '{' exceeded max depth", TXN, t.data);
	strbuf_free(&t);

	memset(&t, 0, sizeof t);
	for (int i = 0; i < 100000; i++)
		strbuf_putc(&t, '[');
	EXPECT_ERROR("invalid character '[' exceeded max depth", TXN, t.data);
	strbuf_free(&t);
}

/* A txn holds txns, so the walk has a limit; no other message is nested as deeply. */
static void expect_known_types(const ProtobufCMessageDescriptor *desc, int depth)
{
	for (unsigned i = 0; depth > 0 && i < desc->n_fields; i++) {
		ProtobufCType type = desc->fields[i].type;
		if (type == PROTOBUF_C_TYPE_MESSAGE)
			expect_known_types(desc->fields[i].descriptor, depth - 1);
		else
			EXPECT(type == PROTOBUF_C_TYPE_INT64 || type == PROTOBUF_C_TYPE_UINT64 ||
				type == PROTOBUF_C_TYPE_UINT32 || type == PROTOBUF_C_TYPE_BOOL ||
				type == PROTOBUF_C_TYPE_ENUM || type == PROTOBUF_C_TYPE_STRING ||
				type == PROTOBUF_C_TYPE_BYTES);
	}
}

TEST(json_pb_knows_the_types_of_all_methods)
{
	const struct rpc_method *m;

	for (size_t i = 0; (m = rpc_method_at(i, NULL)); i++) {
		expect_known_types(m->request, 8);
		expect_known_types(m->response, 8);
	}
}
