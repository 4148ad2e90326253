/* SPDX-License-Identifier: Apache-2.0 */
#include "server/membership/membership_internal.h"

#include <stdlib.h>
#include <string.h>

#include "raft/test/runner.h"
#include "server/test/testdb.h"

TEST(sha1_of_fips_180)
{
	char million[1000];

	EXPECT_EQ(0xa9993e364706816aull, membership_sha1("abc", 3));
	EXPECT_EQ(0xda39a3ee5e6b4b0dull, membership_sha1("", 0));
	EXPECT_EQ(0x84983e441c3bd26eull,
		membership_sha1("abcdbcdecdefdefgefghfghighijhijkijkljklmklmnlmnomnopnopq", 56));
	memset(million, 'a', sizeof million);
	EXPECT_EQ(0x291e9a6c66994949ull, membership_sha1(million, 1000));
}

/* The ids of real members. */
TEST(membership_ids_are_etcds)
{
	struct config_urls urls;
	uint64_t ids[3];
	static const char *const peers[] = {
		"http://127.0.0.1:21380", "http://127.0.0.1:22380", "http://127.0.0.1:23380"};

	for (int i = 0; i < 3; i++) {
		config_urls_parse(&urls, peers[i]);
		ids[i] = membership_member_id(&urls, "mixed-tok");
		config_urls_free(&urls);
	}
	EXPECT_EQ(0x6a2520e06b9fd213ull, ids[0]);
	EXPECT_EQ(0xf53d24d15ae39390ull, ids[1]);
	EXPECT_EQ(0x3fe94b6b3f52d906ull, ids[2]);
	EXPECT_EQ(0x5ad161f078c6499dull, membership_first_cluster_id(ids, 3));
}

/* RPC_MALFORMED: its context makes no sense. */
static enum rpc_error change(
	struct membership *m, struct backend *b, int type, uint64_t id, const char *json)
{
	struct raft_conf_change cc = {
		.type = (enum raft_conf_change_type)type,
		.node_id = id,
		.context = json,
		.context_len = strlen(json),
	};
	bool known, promoted;
	enum rpc_error err = membership_apply(m, b, &cc, &known, &promoted);

	return known ? err : RPC_MALFORMED;
}

TEST(membership_is_kept_in_the_backend)
{
	struct testdb db = testdb_make(0);
	struct backend *b = db.b;
	char version[16];
	struct membership m;
	struct config_urls urls;
	uint64_t id = 0xf53d24d15ae39390ull;

	membership_init(&m);
	config_urls_parse(&urls, "http://127.0.0.1:1,http://127.0.0.1:2");
	char *json = membership_member_json(id, urls.texts, "na\"me", false);
	EXPECT_STR_EQ("{\"id\":17671320994463323024,\"peerURLs\":[\"http://127.0.0.1:1\",\"http://"
		      "127.0.0.1:2\"],"
		      "\"name\":\"na\\\"me\"}",
		json);
	EXPECT_EQ(RPC_MALFORMED, change(&m, b, RAFT_CONF_CHANGE_ADD_NODE, id, "[]"));
	EXPECT_EQ(RPC_OK, change(&m, b, RAFT_CONF_CHANGE_ADD_NODE, id, json));
	EXPECT_EQ(RPC_MEMBER_EXIST, change(&m, b, RAFT_CONF_CHANGE_ADD_NODE, id, json));
	EXPECT_EQ(1, membership_size(&m));
	EXPECT_EQ(RPC_OK, membership_set_attributes(&m, b, id,
				  "{\"name\":\"new\",\"clientURLs\":[\"http://127.0.0.1:3\"]}"));
	EXPECT_EQ(RPC_MEMBER_NOT_FOUND, membership_set_attributes(&m, b, 5, "{}"));
	EXPECT_EQ(RPC_MALFORMED, membership_set_attributes(&m, b, id, "nonsense"));
	membership_set_version(&m, b, "3.4.0");
	membership_free(&m);

	membership_init(&m);
	membership_load(&m, b);
	EXPECT(membership_has(&m, id));
	EXPECT(!membership_has(&m, 5));
	membership_version(&m, version);
	EXPECT_STR_EQ("3.4.0", version);
	struct arena arena;
	arena_init(&arena);
	Etcdserverpb__MemberListResponse resp = ETCDSERVERPB__MEMBER_LIST_RESPONSE__INIT;
	membership_list(&m, &arena, &resp);
	EXPECT_EQ(1, resp.n_members);
	EXPECT_EQ(id, resp.members[0]->id);
	EXPECT_STR_EQ("new", resp.members[0]->name);
	EXPECT_EQ(2, resp.members[0]->n_peerurls);
	EXPECT_STR_EQ("http://127.0.0.1:3", resp.members[0]->clienturls[0]);
	struct raft_conf_state cs;
	membership_conf_state(&m, &cs);
	EXPECT_EQ(1, cs.voters.len);
	EXPECT_EQ(id, cs.voters.id[0]);
	arena_free(&arena);
	membership_free(&m);
	config_urls_free(&urls);
	free(json);
	testdb_free(&db);
}

enum {
	ADD = RAFT_CONF_CHANGE_ADD_NODE,
	REMOVE = RAFT_CONF_CHANGE_REMOVE_NODE,
	UPDATE = RAFT_CONF_CHANGE_UPDATE_NODE,
	ADD_LEARNER = RAFT_CONF_CHANGE_ADD_LEARNER_NODE
};

static uint64_t nobody(void *arg, uint64_t id)
{
	(void)arg;
	(void)id;
	return 0;
}

static const struct membership_contacts alone = {1, nobody, NULL};

TEST(membership_changes)
{
	struct testdb db = testdb_make(0);
	struct backend *b = db.b;
	struct membership m, saved;
	struct raft_conf_state cs;

	membership_init(&m);
	EXPECT_EQ(RPC_OK, change(&m, b, ADD, 1, "{\"peerURLs\":[\"u1\"],\"name\":\"a\"}"));
	EXPECT_EQ(RPC_OK, membership_may_add(&m, &alone, false));
	EXPECT_EQ(RPC_MEMBER_NOT_ENOUGH_STARTED, membership_may_remove(&m, &alone, 1));
	EXPECT_EQ(RPC_OK, membership_may_remove(&m, &alone, 99));
	EXPECT_EQ(RPC_MEMBER_NOT_ENOUGH_STARTED, change(&m, b, REMOVE, 1, ""));
	EXPECT_EQ(RPC_MEMBER_NOT_FOUND, change(&m, b, REMOVE, 2, ""));
	EXPECT_EQ(RPC_PEER_URL_EXIST, change(&m, b, ADD, 2, "{\"peerURLs\":[\"u2\",\"u1\"]}"));
	EXPECT_EQ(RPC_OK, change(&m, b, ADD_LEARNER, 2, "{\"peerURLs\":[\"u2\"]}"));
	EXPECT_EQ(RPC_TOO_MANY_LEARNERS, change(&m, b, ADD_LEARNER, 3, "{\"peerURLs\":[\"u3\"]}"));
	EXPECT_EQ(RPC_PEER_URL_EXIST, change(&m, b, UPDATE, 2, "{\"peerURLs\":[\"u1\"]}"));
	EXPECT_EQ(RPC_OK, change(&m, b, UPDATE, 2, "{\"peerURLs\":[\"u2\",\"u22\"]}"));
	EXPECT_EQ(RPC_MEMBER_NOT_FOUND, change(&m, b, UPDATE, 9, "{\"peerURLs\":[]}"));
	membership_conf_state(&m, &cs);
	EXPECT_EQ(1, cs.voters.len);
	EXPECT_EQ(1, cs.learners.len);
	EXPECT_EQ(2, cs.learners.id[0]);
	EXPECT_EQ(1, membership_voters(&m));
	EXPECT(membership_is_learner(&m, 2));
	char *json = membership_promote_json(2);
	EXPECT_EQ(RPC_OK, change(&m, b, ADD, 2, json));
	EXPECT_EQ(RPC_MEMBER_NOT_LEARNER, change(&m, b, ADD, 2, json));
	free(json);
	membership_init(&saved);
	membership_load(&saved, b);
	EXPECT(membership_has(&saved, 2) && !membership_is_learner(&saved, 2));
	membership_free(&saved);
	EXPECT_EQ(RPC_MEMBER_NOT_ENOUGH_STARTED, membership_may_add(&m, &alone, false));
	EXPECT_EQ(RPC_UNHEALTHY, membership_may_add(&m, &alone, true));
	EXPECT_EQ(RPC_OK, change(&m, b, REMOVE, 2, ""));
	/* who has been removed does not come back, */
	EXPECT_EQ(RPC_MEMBER_NOT_FOUND, change(&m, b, ADD, 2, "{\"peerURLs\":[\"u2\"]}"));
	membership_free(&m);
	membership_init(&m);
	membership_load(&m, b);
	/* not even after a restart */
	EXPECT_EQ(RPC_MEMBER_NOT_FOUND, change(&m, b, ADD, 2, "{\"peerURLs\":[\"u2\"]}"));
	EXPECT_EQ(1, membership_size(&m));
	membership_free(&m);
	testdb_free(&db);
}

/* Member 1 asks. Of the others, these bits are connected, for so long. */
struct others {
	unsigned connected;
	uint64_t since_ns;
};

static uint64_t since(void *arg, uint64_t id)
{
	const struct others *o = arg;

	return o->connected >> id & 1 ? o->since_ns : 0;
}

/* etcd's rule since 3.5.30: enough are connected for the majority that there is afterwards. */
TEST(membership_changes_with_some_down)
{
	/* The last `down` of the voters are; there is a learner behind them. */
	static const struct {
		unsigned voters, down;
		enum rpc_error add, remove_second, promote_connected, promote_lost;
	} cases[] = {
		{1, 0, RPC_OK, RPC_OK, RPC_OK, RPC_UNHEALTHY},
		{2, 0, RPC_OK, RPC_OK, RPC_OK, RPC_OK},
		{2, 1, RPC_UNHEALTHY, RPC_OK, RPC_OK, RPC_UNHEALTHY},
		{3, 0, RPC_OK, RPC_OK, RPC_OK, RPC_OK},
		{3, 1, RPC_UNHEALTHY, RPC_UNHEALTHY, RPC_OK, RPC_UNHEALTHY},
		{4, 1, RPC_OK, RPC_OK, RPC_OK, RPC_OK},
		{4, 2, RPC_UNHEALTHY, RPC_UNHEALTHY, RPC_OK, RPC_UNHEALTHY},
		{5, 1, RPC_OK, RPC_OK, RPC_OK, RPC_OK},
		{5, 2, RPC_UNHEALTHY, RPC_UNHEALTHY, RPC_OK, RPC_UNHEALTHY},
		{7, 2, RPC_OK, RPC_OK, RPC_OK, RPC_OK},
	};

	for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
		struct testdb db = testdb_make(0);
		struct backend *b = db.b;
		unsigned voters = cases[i].voters, learner = voters + 1;
		struct others o = {(2u << (voters - cases[i].down)) - 1, 6000000000};
		const struct membership_contacts c = {1, since, &o};
		struct membership m;

		membership_init(&m);
		for (unsigned id = 1; id <= learner; id++) {
			char *json = xasprintf("{\"peerURLs\":[\"u%u\"],\"name\":\"m\"}", id);
			EXPECT_EQ(
				RPC_OK, change(&m, b, id < learner ? ADD : ADD_LEARNER, id, json));
			free(json);
		}
		EXPECT_EQ(cases[i].add, membership_may_add(&m, &c, false));
		EXPECT_EQ(cases[i].add, membership_may_add(&m, &c, true));
		EXPECT_EQ(cases[i].remove_second, membership_may_remove(&m, &c, 2));
		EXPECT_EQ(RPC_OK, membership_may_remove(&m, &c, learner));
		EXPECT_EQ(cases[i].promote_lost, membership_may_promote(&m, &c, learner));
		o.connected |= 1u << learner;
		EXPECT_EQ(cases[i].promote_connected, membership_may_promote(&m, &c, learner));
		o.since_ns =
			1000; /* they have just come: it is enough for who has the log already */
		EXPECT_EQ(voters == 1 ? RPC_OK : RPC_UNHEALTHY, membership_may_add(&m, &c, true));
		EXPECT_EQ(cases[i].promote_connected, membership_may_promote(&m, &c, learner));
		membership_free(&m);
		testdb_free(&db);
	}
}

TEST(membership_id_of_an_added_member_is_etcds)
{
	struct config_urls urls;

	/* sha1 of "http://127.0.0.1:5" and "1700000000" */
	config_urls_parse(&urls, "http://127.0.0.1:5");
	EXPECT_EQ(membership_sha1("http://127.0.0.1:51700000000", 28),
		membership_added_id(&urls, 1700000000));
	config_urls_free(&urls);
}
