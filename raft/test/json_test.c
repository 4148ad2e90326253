/* SPDX-License-Identifier: Apache-2.0 */
#include "raft/json.h"

#include "raft/test/raft_testing.h"

static void append(void *sink, const void *data, size_t len)
{
	strbuf_printf(sink, "%.*s", (int)len, (const char *)data);
}

static const char *object_with(enum json_escapes escapes)
{
	struct strbuf b = {0};
	struct json j = {.write = append, .sink = &b, .escapes = escapes};

	json_begin(&j, '{');
	json_number_at(&j, "n", 1);
	json_text_at(&j, "s", "<&\"");
	json_end(&j, '}');
	return raft_testing_text(&b);
}

TEST(json_escapes_markup_as_asked)
{
	EXPECT_STR_EQ("{\"n\":1,\"s\":\"<&\\\"\"}", object_with(JSON_MINIMAL));
	EXPECT_STR_EQ("{\"n\":1,\"s\":\"\\u003c&\\\"\"}", object_with(JSON_FOR_SCRIPT));
	EXPECT_STR_EQ("{\"n\":1,\"s\":\"\\u003c\\u0026\\\"\"}", object_with(JSON_FOR_HTML));
}
