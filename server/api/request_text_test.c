/* SPDX-License-Identifier: Apache-2.0 */
/* The texts are those of etcd 3.5.30, but for spaces at their ends. */
#include "server/api/request_text.h"

#include <stdlib.h>
#include <string.h>

#include "raft/test/runner.h"
#include "server/api/etcdserverpb/raft_internal.pb-c.h"
#include "server/gateway/json_pb.h"
#include "server/test/testjson.h"

static void check(const char *want, const ProtobufCMessageDescriptor *type, const char *request)
{
	char error[256], *json = expand(request);
	struct strbuf text = {0};
	ProtobufCMessage *m;
	struct arena arena;

	arena_init(&arena);
	if (!json_pb_decode(type, json, strlen(json), &arena, &m, error, sizeof error))
		FAIL("%s: %s", json, error);
	request_text(&text, m);
	strbuf_puts(&text, "");
	EXPECT_STR_EQ(want, text.data);
	strbuf_free(&text);
	arena_free(&arena);
	free(json);
}

TEST(request_text_hides_passwords_and_their_hashes)
{
	check("name:\"u\" ", &etcdserverpb__auth_user_add_request__descriptor,
		"{`name`:`u`,`password`:`p`,`hashedPassword`:`h`}");
}

TEST(request_text_is_that_of_etcd)
{
	check("key:\"foo\" range_end:\"fop\" limit:5 revision:2 sort_order:DESCEND keys_only:true ",
		&etcdserverpb__range_request__descriptor,
		"{`key`:'foo',`range_end`:'fop',`limit`:5,`revision`:2,`sort_order`:`DESCEND`,"
		"`keys_only`:true}");
	check("key:\"a\\001\\\"\\303\\251\\\\\" value_size:3 ",
		&etcdserverpb__put_request__descriptor,
		"{`key`:`YQEiw6lc`,`value`:'bar',`lease`:0}");
	check("compare:<target:VALUE key:\"foo\" value_size:3 > "
	      "compare:<result:GREATER target:MOD key:\"foo\" mod_revision:1 > "
	      "success:<request_put:<key:\"k9\" value_size:1 > > "
	      "success:<request_range:<key:\"k1\" > > failure:<request_range:<key:\"k2\" > > ",
		&etcdserverpb__txn_request__descriptor,
		"{`compare`:[{`key`:'foo',`target`:`VALUE`,`value`:'bar'},"
		"{`key`:'foo',`target`:`MOD`,`result`:`GREATER`,`mod_revision`:1}],"
		"`success`:[{`request_put`:{`key`:'k9',`value`:'1'}},"
		"{`request_range`:{`key`:'k1'}}],`failure`:[{`request_range`:{`key`:'k2'}}]}");
}

TEST(request_text_omits_secrets)
{
	check("name:\"u\" ", &etcdserverpb__authenticate_request__descriptor,
		"{`name`:`u`,`password`:`secret`}");
}

TEST(request_text_has_an_end)
{
	Etcdserverpb__PutRequest put = ETCDSERVERPB__PUT_REQUEST__INIT;
	uint8_t *key = xcalloc(1, 1 << 20);
	struct strbuf text = {0};

	put.key = (ProtobufCBinaryData){1 << 20, key};
	request_text(&text, &put.base);
	EXPECT(text.len == REQUEST_TEXT_MAX + 3);
	EXPECT_STR_EQ("...", text.data + REQUEST_TEXT_MAX);
	strbuf_free(&text);
	free(key);
}
