/* SPDX-License-Identifier: Apache-2.0 */
/* The methods that give one answer, as clients call them. */
#include <inttypes.h>

#include "server/metrics/metrics.h"
#include "server/test/testclient.h"

#define DENIED "etcdserver: permission denied"

/* --- users --------------------------------------------------------------------------- */

TEST(methods_ask_what_a_user_may)
{
	setup(NULL);
	make_users();
	login("u");
	ASK("{}", "Put", "{`key`:'w',`value`:'1'}");
	ASK("{}", "Put", "{`key`:'b',`value`:'1'}");
	ASK(DENIED, "Put", "{`key`:'r',`value`:'1'}");
	ASK(DENIED, "Range", "{`key`:'w'}");
	/* prevKv needs read permission */
	ASK(DENIED, "Put", "{`key`:'w',`value`:'2',`prevKv`:true}");
	ASK(DENIED, "DeleteRange", "{`key`:'w',`prevKv`:true}");
	ASK("{`deleted`:`1`}", "DeleteRange", "{`key`:'w'}");
	/* and so does a comparison */
	ASK(DENIED, "Txn", "{`compare`:[{`key`:'w',`target`:`VERSION`,`version`:`0`}]}");
	ASK(DENIED, "Txn", "{`success`:[{`requestPut`:{`key`:'r',`value`:'1'}}]}");
	ASK(DENIED, "Txn",
		"{`success`:[{`requestTxn`:{`success`:[{`requestPut`:{`key`:'r',`value`:'1'}}]}}]}");
	teardown();
}

/* Revoking a lease deletes all that is attached to it. */
TEST(methods_ask_whose_lease_it_is)
{
	setup(NULL);
	make_users();
	login("root");
	ASK("{`ID`:`7`,`TTL`:`1000`}", "LeaseGrant", "{`ID`:`7`,`TTL`:`1000`}");
	ASK("{}", "Put", "{`key`:'r',`value`:'1',`lease`:`7`}");
	login("u");
	ASK(DENIED, "Put", "{`key`:'w',`value`:'1',`lease`:`7`}");
	ASK(DENIED, "LeaseRevoke", "{`ID`:`7`}");
	teardown();
}

TEST(methods_ask_for_each_key_of_a_lease)
{
	setup(NULL);
	make_users();
	login("u");
	ASK("{`ID`:`7`,`TTL`:`1000`}", "LeaseGrant", "{`ID`:`7`,`TTL`:`1000`}");
	ASK("{}", "Put", "{`key`:'w',`lease`:`7`}");
	login("root");
	ASK("{}", "Put", "{`key`:'zz',`lease`:`7`}");
	login("u");
	ASK(DENIED, "Put", "{`key`:'w',`lease`:`7`}");
	login("root");
	ASK("{}", "Put", "{`key`:'zz'}");
	login("u");
	ASK("{}", "Put", "{`key`:'w',`lease`:`7`}");
	teardown();
}

TEST(methods_only_for_root)
{
	static const struct {
		const char *name, *request;
	} rows[] = {
		{"Hash", "{}"},
		{"HashKV", "{}"},
		{"Defragment", "{}"},
		{"MemberAdd", "{`peerURLs`:[`http://127.0.0.1:1`]}"},
		{"MemberRemove", "{`ID`:`1`}"},
		{"MemberUpdate", "{`ID`:`1`,`peerURLs`:[`http://127.0.0.1:1`]}"},
		{"MemberPromote", "{`ID`:`1`}"},
		{"UserList", "{}"},
		{"UserAdd", "{`name`:`v`,`password`:`p`}"},
		{"RoleGet", "{`role`:`root`}"},
	};

	setup(NULL);
	make_users();
	login("u");
	for (size_t i = 0; i < sizeof rows / sizeof *rows; i++)
		if (!strstr(ask(rows[i].name, rows[i].request), "permission denied"))
			FAIL("%s is allowed", rows[i].name);
	teardown();
}

TEST(methods_role_of_root)
{
	setup(NULL);
	ask("RoleAdd", "{`name`:`root`}");
	EXPECT(strstr(ask("RoleGet", "{`role`:`root`}"),
		"\"perm\":[{\"permType\":\"READWRITE\",\"range_end\":\"AA==\"}]"));
	teardown();
}

TEST(methods_with_tokens_after_a_restart)
{
	setup(NULL);
	make_users();
	login("u");
	stop();
	start();
	ASK("etcdserver: invalid auth token", "Put", "{`key`:'b',`value`:'1'}");
	login("u");
	ASK("{}", "Put", "{`key`:'b',`value`:'1'}");
	teardown();
}

/* A JWT is valid only at the auth revision at which it was issued. An outdated one is refused, even
 * by an empty txn. */
TEST(methods_with_an_old_token)
{
	char *dir_of_key = testdir_make(), *key = xasprintf("%s/key", dir_of_key),
	     old[sizeof token];
	char *option = xasprintf("--auth-token=jwt,sign-method=HS256,priv-key=%s", key);

	testdir_write(key, "some secret", 11);
	setup(option);
	make_users();
	login("u");
	strcpy(old, token);
	login("root");
	ASK("{}", "RoleAdd", "{`name`:`another`}");
	strcpy(token, old);
	ASK("etcdserver: revision of auth store is old", "Range", "{`key`:'r'}");
	ASK("etcdserver: revision of auth store is old", "Txn", "{}");
	teardown();
	free(option);
	free(key);
	testdir_remove(dir_of_key);
}

/* --- space --------------------------------------------------------------------------- */

#define NO_SPACE "etcdserver: mvcc: database space exceeded"

#define THEN(op) "{`success`:[" op "]}"
#define THEN_TXN(op) "{`request_txn`:" THEN(op) "}"
#define ELSE_TXN(op) "{`request_txn`:{`failure`:[" op "]}}"

/* Deletes still work without space, and the alarm names the member. */
TEST(methods_without_space)
{
	setup(NULL);
	ASK("{}", "Put", "{`key`:'a',`value`:'1'}");
	config.quota_backend_bytes = 1;
	ASK(NO_SPACE, "Txn", THEN(THEN_TXN("{`request_put`:{`key`:'b',`value`:'1'}}")));
	char *alarm = xasprintf("{`alarms`:[{`memberID`:`%" PRIu64 "`,`alarm`:`NOSPACE`}]}",
		etcdserver_member_id(server));
	ASK(alarm, "Alarm", "{}");
	free(alarm);
	ASK(NO_SPACE, "Txn", "{`success`:[{`requestPut`:{`key`:'b',`value`:'1'}}]}");
	ASK("{`succeeded`:true,`responses`:[{`response_delete_range`:{`header`:{`revision`:`3`},"
	    "`deleted`:`1`}}]}",
		"Txn", "{`success`:[{`requestDeleteRange`:{`key`:'a'}}]}");
	teardown();
}

/* While the alarm is raised, puts are refused at any depth of a txn. Other requests work. */
TEST(methods_with_the_alarm_up)
{
	static const struct {
		const char *name, *request, *says;
	} rows[] = {
		{"Put", "{`key`:'b'}", NO_SPACE},
		{"Txn", THEN(THEN_TXN("{`request_put`:{`key`:'b'}}")), NO_SPACE},
		{"Txn", THEN(ELSE_TXN("{`request_put`:{`key`:'b'}}")), NO_SPACE},
		{"Txn", THEN(THEN_TXN(ELSE_TXN(THEN_TXN("{`request_put`:{`key`:'b'}}")))),
			NO_SPACE},
		{"LeaseGrant", "{`TTL`:`1000`}", NO_SPACE},
		{"Range", "{`key`:'b'}", "{}"},
		{"Txn",
			THEN(THEN_TXN("{`request_delete_range`:{`key`:'b'}},"
				      "{`request_range`:{`key`:'b'}}")),
			"`succeeded`:true"},
		{"DeleteRange", "{`key`:'a'}", "`deleted`:`1`"},
		{"LeaseRevoke", "{`ID`:`7`}", "{}"},
		{"Compact", "{`revision`:`3`}", "{}"},
	};

	setup(NULL);
	ASK("{`ID`:`7`,`TTL`:`1000`}", "LeaseGrant", "{`ID`:`7`,`TTL`:`1000`}");
	ASK("{}", "Put", "{`key`:'a',`value`:'1'}");
	ask("Alarm", "{`action`:`ACTIVATE`,`memberID`:`1`,`alarm`:`NOSPACE`}");
	for (size_t i = 0; i < sizeof rows / sizeof *rows; i++) {
		const char *answer = ask(rows[i].name, rows[i].request);
		char *says = expand(rows[i].says);

		if (!strstr(answer, says))
			FAIL("%s %s: %s", rows[i].name, rows[i].request, answer);
		free(says);
	}
	teardown();
}

/* --- keys and leases ----------------------------------------------------------------- */

TEST(methods_prev_kv_if_it_is_asked_for)
{
	setup(NULL);
	ASK("{}", "Put", "{`key`:'a',`value`:'1'}");
	ASK("{}", "Put", "{`key`:'a',`ignore_value`:true}");
	ASK("{`prev_kv`:{`key`:'a',`create_revision`:`2`,`mod_revision`:`3`,`version`:`2`,"
	    "`value`:'1'}}",
		"Put", "{`key`:'a',`prev_kv`:true}");
	teardown();
}

TEST(methods_filters_keep_their_bounds)
{
	static const char *const filters[] = {"min_mod_revision", "max_mod_revision",
		"min_create_revision", "max_create_revision"};

	setup(NULL);
	ASK("{}", "Put", "{`key`:'a'}");
	for (size_t i = 0; i < sizeof filters / sizeof *filters; i++) {
		char *request = xasprintf("{`key`:'a',`%s`:`2`}", filters[i]);

		if (!strstr(ask("Range", request), "kvs"))
			FAIL("%s", filters[i]);
		free(request);
	}
	teardown();
}

TEST(methods_txn_that_cannot_be_done)
{
	setup(NULL);
	ASK("etcdserver: requested lease not found", "Txn",
		"{`success`:[{`requestPut`:{`key`:'a'}},{`requestPut`:{`key`:'b',`lease`:`9`}}]}");
	ASK("{}", "Range", "{`key`:'a'}");
	ASK("{}", "Put", "{`key`:'a',`value`:'1'}");
	ASK("{}", "Put", "{`key`:'a',`value`:'2'}");
	ASK("{}", "Compact", "{`revision`:`3`}");
	ASK("etcdserver: mvcc: required revision has been compacted", "Txn",
		"{`success`:[{`requestRange`:{`key`:'a',`revision`:`2`}}]}");
	ASK("etcdserver: key not found", "Txn", "{`success`:[{}]}");
	teardown();
}

/* protobuf's own libraries leave an empty range_end out; a client that sends one means all
 * keys that follow, in a txn too. */
TEST(methods_with_an_empty_range_end)
{
	static const char range[] = "\x0a\x01"
				    "a\x12\0";
	static const char txn[] = "\x12\x07\x0a\x05\x0a\x01"
				  "a\x12\0";
	/* the version is 1 */
	static const char compare[] = "\x0a\x08\x1a\x01"
				      "a\x20\x01\x82\x04\0";

	setup(NULL);
	ASK("{}", "Put", "{`key`:'a'}");
	ASK("{}", "Put", "{`key`:'b'}");
	EXPECT(strstr(ask_bytes("Range", range, sizeof range - 1), "\"count\":\"2\""));
	EXPECT(strstr(ask_bytes("Txn", txn, sizeof txn - 1), "\"count\":\"2\""));
	EXPECT_JSON("{`succeeded`:true}", ask_bytes("Txn", compare, sizeof compare - 1));
	ASK("{}", "Put", "{`key`:'b'}");
	EXPECT_JSON("{}", ask_bytes("Txn", compare, sizeof compare - 1));
	teardown();
}

TEST(methods_lease_of_a_key_that_has_left_it)
{
	setup(NULL);
	ASK("{`ID`:`7`,`TTL`:`1000`}", "LeaseGrant", "{`ID`:`7`,`TTL`:`1000`}");
	ASK("{}", "Put", "{`key`:'a',`lease`:`7`}");
	ASK("{}", "Put", "{`key`:'b',`lease`:`7`}");
	ASK("{}", "Put", "{`key`:'a'}");
	ASK("{}", "LeaseRevoke", "{`ID`:`7`}");
	ASK("{`kvs`:[{`key`:'a',`create_revision`:`2`,`mod_revision`:`4`,`version`:`2`}],"
	    "`count`:`1`}",
		"Range", "{`key`:'a',`range_end`:'z'}");
	teardown();
}

TEST(methods_lease_that_runs_out)
{
	setup("--heartbeat-interval=10");
	ASK("{`ID`:`7`,`TTL`:`2`}", "LeaseGrant", "{`ID`:`7`,`TTL`:`1`}");
	while (strcmp(ask("LeaseLeases", "{}"), "{}") != 0)
		usleep(10000);
	EXPECT_EQ(1, metrics_counters[METRICS_LEASE_EXPIRED]);
	teardown();
}

/* --- members ------------------------------------------------------------------------- */

static size_t count(const char *what, const char *text)
{
	size_t n = 0;

	for (const char *s = text; (s = strstr(s, what)); s++)
		n++;
	return n;
}

/* etcd's releases apply these differently, or exit on them, so they must not reach the log. */
TEST(methods_refused_before_the_log)
{
	static const struct {
		const char *method, *request, *error;
	} cases[] = {
		{"UserAdd", "{`password`:`p`}", "user name is empty"},
		{"RoleAdd", "{}", "role name is empty"},
		{"RoleGrantPermission", "{`name`:`r`}", "permission not given"},
		{"RoleGrantPermission", "{`name`:`r`,`perm`:{`key`:'b',`range_end`:'a'}}",
			"invalid auth management"},
		{"RoleGrantPermission", "{`name`:`r`,`perm`:{`range_end`:'a'}}",
			"invalid auth management"},
		{"Alarm", "{`action`:9,`alarm`:`NOSPACE`}", "unknown alarm or alarm action"},
		{"Alarm", "{`action`:`ACTIVATE`,`alarm`:7}", "unknown alarm or alarm action"},
		{"Alarm", "{`action`:`ACTIVATE`,`memberID`:`6`}", "{}"},
		{"MemberUpdate", "{`ID`:`1`,`peerURLs`:[`nonsense`]}", "member URLs are invalid"},
		{"MemberUpdate", "{`ID`:`1`}", "member URLs are invalid"},
	};
	struct etcdserver_status before, after;

	setup(NULL);
	wait_until_published();
	ask("RoleAdd", "{`name`:`r`}");
	etcdserver_status(server, &before);
	for (size_t i = 0; i < sizeof(cases) / sizeof(*cases); i++) {
		const char *answer = ask(cases[i].method, cases[i].request);
		if (!strstr(answer, cases[i].error))
			FAIL("%s %s: %s", cases[i].method, cases[i].request, answer);
	}
	etcdserver_status(server, &after);
	EXPECT_EQ(before.committed, after.committed);
	teardown();
}

/* A learner stays one until it is promoted, and goes when a new cluster is forced. */
TEST(methods_with_a_learner)
{
	unsigned long long id;

	setup(NULL);
	wait_until_published(); /* MemberAdd needs all members to have started */
	const char *answer =
		ask("MemberAdd", "{`peerURLs`:[`http://127.0.0.1:1`],`isLearner`:true}");
	EXPECT_EQ(1, sscanf(answer, "{\"member\":{\"ID\":\"%llu\"", &id));
	char *update = xasprintf("{`ID`:`%llu`,`peerURLs`:[`http://127.0.0.1:2`]}", id);
	answer = ask("MemberUpdate", update);
	EXPECT(strstr(answer, "http://127.0.0.1:2"));
	EXPECT(strstr(answer, "\"isLearner\":true"));
	free(update);
	stop();
	config.force_new_cluster = true;
	start();
	while (count("\"ID\"", ask("MemberList", "{}")) != 1 && !server->published)
		usleep(1000);
	EXPECT_EQ(1, count("\"ID\"", ask("MemberList", "{}")));
	teardown();
}

/* --- hashes and metrics ---------------------------------------------------------------- */

TEST(methods_hash_of_each_revision)
{
	char *first;

	setup(NULL);
	ASK("{}", "Put", "{`key`:'a',`value`:'1'}");
	first = xstrdup(ask("HashKV", "{`revision`:`1`}"));
	EXPECT(strcmp(first, ask("HashKV", "{`revision`:`2`}")) != 0);
	EXPECT_STR_EQ(first, ask("HashKV", "{`revision`:`1`}"));
	free(first);
	teardown();
}

TEST(methods_metrics)
{
	struct strbuf text = {0};

	setup(NULL);
	ASK("{}", "Put", "{`key`:'a',`value`:'1'}");
	metrics_write(&text, server);
	EXPECT(strstr(text.data, "\netcd_server_quota_backend_bytes 2.147483648e+09\n"));
	/* each bucket of a histogram counts those before it, too */
	EXPECT(strstr(text.data, "\netcd_disk_wal_fsync_duration_seconds_count "));
	EXPECT(!strstr(text.data, "\netcd_disk_wal_fsync_duration_seconds_count 0\n"));
	strbuf_free(&text);
	teardown();
}
