/* SPDX-License-Identifier: Apache-2.0 */
#include "server/takeover/etcd_request.h"

#include <stdlib.h>
#include <string.h>

#include "raft/test/runner.h"
#include "server/auth/password.h"
#include "server/api/etcdserverpb/raft_internal.pb-c.h"
#include "server/base/util.h"

enum { COST = 4 };

static struct raft_entry entry(const char *bytes, size_t len)
{
	struct raft_entry e = {.len = (uint32_t)len, .buf = raft_buf_new(len)};

	memcpy(e.buf->data, bytes, len);
	e.data = e.buf->data;
	return e;
}

#define ENTRY(bytes) entry(bytes, sizeof(bytes) - 1)
/* Field 100, the header {1: 7}. */
#define HEADER "\xa2\x06\x02\x08\x07"

static void expect_same(struct raft_entry e)
{
	char *before = xmemdup(e.data, e.len);
	uint32_t len = e.len;

	EXPECT_EQ(ETCD_REQUEST_TAKEN, etcd_request_translate(&e, COST));
	EXPECT_EQ(len, e.len);
	EXPECT(memcmp(before, e.data, len) == 0);
	free(before);
	raft_buf_unref(e.buf);
}

static void expect_empty(enum etcd_request want, struct raft_entry e)
{
	EXPECT_EQ(want, etcd_request_translate(&e, COST));
	EXPECT_EQ(0, e.len);
	EXPECT(e.data == NULL && e.buf == NULL);
}

TEST(etcd_request_put)
{
	/* recorded from 3.4.23 */
	expect_same(ENTRY("\x22\x08\x0a\x02k1\x12\x02v1" HEADER));
	expect_same(ENTRY("\x3a\x02\x08\x14" HEADER));
}

TEST(etcd_request_that_only_etcd_needs)
{
	/* v2: {1: id, 2: PUT, 3: /0/version, 4: 3.4.0}, SYNC; QGET /1/x */
	expect_empty(ETCD_REQUEST_TAKEN, ENTRY("\x08\x07\x12\x03PUT\x1a\x0a/0/version\x22\x05"
					       "3.4.0\x28\x00"));
	expect_empty(ETCD_REQUEST_TAKEN, ENTRY("\x08\x07\x12\x04SYNC\x1a\x00\x22\x00"));
	expect_empty(ETCD_REQUEST_TAKEN, ENTRY("\x08\x07\x12\x04QGET\x1a\x04/1/x\x22\x00"));
	expect_empty(ETCD_REQUEST_TAKEN, ENTRY("\x08\x07\x12\x03PUT\x1a\x04/1/x\x22\x01y"));
	/* auth_status 1013; cluster_version_set 1300, cluster_member_attr_set 1301 */
	expect_empty(ETCD_REQUEST_TAKEN, ENTRY("\xaa\x3f\x00" HEADER));
	expect_empty(ETCD_REQUEST_TAKEN, ENTRY("\xa2\x51\x07\x0a\x05"
					       "3.6.0" HEADER));
	expect_empty(ETCD_REQUEST_TAKEN, ENTRY("\xaa\x51\x02\x08\x07" HEADER));
}

static bool writes_v2_key(struct raft_entry e)
{
	bool writes = etcd_request_writes_v2_key(&e);

	raft_buf_unref(e.buf);
	return writes;
}

TEST(etcd_request_writes_a_v2_key)
{
	EXPECT(writes_v2_key(ENTRY("\x08\x07\x12\x03PUT\x1a\x04/1/x\x22\x01y")));
	EXPECT(writes_v2_key(ENTRY("\x08\x07\x12\x04POST\x1a\x04/1/x\x22\x01y")));
	EXPECT(!writes_v2_key(ENTRY("\x08\x07\x12\x04QGET\x1a\x04/1/x\x22\x00")));
	EXPECT(!writes_v2_key(ENTRY("\x08\x07\x12\x03PUT\x1a\x04/0/x\x22\x01y")));
	EXPECT(!writes_v2_key(ENTRY("\x22\x08\x0a\x02k1\x12\x02v1" HEADER)));
}

TEST(etcd_request_sets_a_version)
{
	struct raft_entry put = ENTRY("\x22\x08\x0a\x02k1\x12\x02v1" HEADER);
	struct raft_entry set = ENTRY("\xa2\x51\x07\x0a\x05"
				      "3.8.0" HEADER);
	char *version = etcd_request_version(&set);

	EXPECT_STR_EQ("3.8.0", version);
	EXPECT(!etcd_request_version(&put));
	free(version);
	raft_buf_unref(set.buf);
	raft_buf_unref(put.buf);
}

TEST(etcd_request_unknown)
{
	struct raft_entry e = ENTRY("\xf2\x51\x02\x08\x07" HEADER); /* 1310 */

	EXPECT_EQ(ETCD_REQUEST_UNKNOWN, etcd_request_translate(&e, COST));
	raft_buf_unref(e.buf);
}

/* Returns the password field of the translated entry. The caller frees it. */
static char *password_after(struct raft_entry e, const char *name)
{
	EXPECT_EQ(ETCD_REQUEST_TAKEN, etcd_request_translate(&e, COST));
	Etcdserverpb__InternalRaftRequest *r =
		etcdserverpb__internal_raft_request__unpack(NULL, e.len, e.data);
	EXPECT(r && r->header && r->header->id == 7);
	const char *password = r->auth_user_add ? r->auth_user_add->password
						: r->auth_user_change_password->password;
	EXPECT_STR_EQ(name,
		r->auth_user_add ? r->auth_user_add->name : r->auth_user_change_password->name);
	char *copy = xstrdup(password);
	etcdserverpb__internal_raft_request__free_unpacked(r, NULL);
	raft_buf_unref(e.buf);
	return copy;
}

TEST(etcd_request_passwords)
{
	/* 3.4: auth_user_add 1100 {1: root, 2: rp, 3: {}}, recorded; 1103 {1: root, 2: rp} */
	char *hash =
		password_after(ENTRY(HEADER "\xe2\x44\x0c\x0a\x04root\x12\x02rp\x1a\x00"), "root");
	EXPECT(password_matches(hash, "rp"));
	free(hash);
	hash = password_after(ENTRY("\xfa\x44\x0a\x0a\x04root\x12\x02rp" HEADER), "root");
	EXPECT(password_matches(hash, "rp"));
	free(hash);

	/* 3.5 logs the hash in base64 (here of "$2a$") */
	hash = password_after(
		ENTRY("\xe2\x44\x12\x0a\x04root\x1a\x00\x22\x08JDJhJA==" HEADER), "root");
	EXPECT_STR_EQ("$2a$", hash);
	free(hash);
	hash = password_after(ENTRY("\xfa\x44\x10\x0a\x04root\x1a\x08JDJhJA==" HEADER), "root");
	EXPECT_STR_EQ("$2a$", hash);
	free(hash);

	/* without a password */
	hash = password_after(ENTRY("\xe2\x44\x0a\x0a\x04root\x1a\x02\x08\x01" HEADER), "root");
	EXPECT_STR_EQ("", hash);
	free(hash);
}
