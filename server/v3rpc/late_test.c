/* SPDX-License-Identifier: Apache-2.0 */
/* Calls whose deadline expires, for every method. */
#include <unistd.h>

#include "server/test/testclient.h"
#include "server/test/testdisk.h"

/* The methods that clients may retry. All others can change state. */
static const char *const reads[] = {"Range", "MemberList", "Status", "Hash", "HashKV",
	"LeaseTimeToLive", "LeaseLeases", "AuthStatus", "UserGet", "UserList", "RoleGet",
	"RoleList", "Check", "Leader"};

/* A change by each method whose request goes into the log. */
static const struct change {
	const char *method, *request;
} changes[] = {
	{"Put", "{`key`:'late',`value`:'1'}"},
	{"DeleteRange", "{`key`:'k'}"},
	{"Txn", "{`success`:[{`requestPut`:{`key`:'late',`value`:'1'}}]}"},
	{"Compact", "{`revision`:`2`}"},
	{"LeaseGrant", "{`ID`:`8`,`TTL`:`1000`}"},
	{"LeaseRevoke", "{`ID`:`7`}"},
	{"MemberAdd", "{`peerURLs`:[`http://127.0.0.1:1`],`isLearner`:true}"},
	{"MemberRemove", "{`ID`:`%llu`}"},
	{"MemberUpdate", "{`ID`:`%llu`,`peerURLs`:[`http://127.0.0.1:1`]}"},
	{"Alarm", "{`action`:`ACTIVATE`,`memberID`:`%llu`,`alarm`:`CORRUPT`}"},
	{"Downgrade", "{`action`:`ENABLE`,`version`:`3.5.0`}"},
	{"AuthEnable", "{}"},
	{"AuthDisable", "{}"},
	{"Authenticate", "{`name`:`root`,`password`:`p`}"},
	{"UserAdd", "{`name`:`late`,`password`:`p`}"},
	{"UserDelete", "{`name`:`u`}"},
	{"UserChangePassword", "{`name`:`u`,`password`:`late`}"},
	{"UserGrantRole", "{`user`:`u`,`role`:`root`}"},
	{"UserRevokeRole", "{`user`:`u`,`role`:`some`}"},
	{"RoleAdd", "{`name`:`late`}"},
	{"RoleDelete", "{`role`:`some`}"},
	{"RoleGrantPermission", "{`name`:`some`,`perm`:{`permType`:`READWRITE`,`key`:'late'}}"},
	{"RoleRevokePermission", "{`role`:`some`,`key`:'b'}"},
};
enum { CHANGES = sizeof changes / sizeof *changes };

/* These change something as well, but not by a request of their own in the log. */
static const char *const others[] = {"MemberPromote", "MoveLeader", "Defragment", "Lock", "Unlock",
	"Campaign", "Proclaim", "Resign"};

static bool is_change(const char *name)
{
	for (size_t i = 0; i < CHANGES; i++)
		if (strcmp(changes[i].method, name) == 0)
			return true;
	return false;
}

#define LISTS(list, name) lists(list, sizeof list / sizeof *list, name)

static bool lists(const char *const *list, size_t n, const char *name)
{
	for (size_t i = 0; i < n; i++)
		if (strcmp(list[i], name) == 0)
			return true;
	return false;
}

/* If this fails for a new method: does it only read? Then it belongs to `reads`, and is marked so
 * in its service's table. If not, add a request to `changes`, so that it is tried below. */
TEST(late_answers_of_all_methods)
{
	const struct rpc_method *m;

	for (size_t i = 0; (m = rpc_method_at(i, NULL)); i++) {
		if (m->stream && !m->stream->one_answer)
			continue;
		bool reading = LISTS(reads, m->name);
		if (reading + is_change(m->name) + LISTS(others, m->name) != 1)
			FAIL("%s is in none of the lists", m->name);
		if (rpc_repeatable(m) != reading)
			FAIL("%s: what does it do?", m->name);
		bool waits = strcmp(m->name, "Lock") == 0 || strcmp(m->name, "Campaign") == 0;
		EXPECT_EQ(reading || waits ? RPC_EXPIRED : RPC_TIMEOUT, rpc_late(m));
	}
}

static void add(struct strbuf *t, const char *name, const char *request)
{
	strbuf_printf(t, "%s: %s\n", name, ask(name, request));
}

/* Dumps all state that the changes could affect. */
static char *state(void)
{
	struct strbuf t = {0};

	add(&t, "Range", "{`key`:'NUL',`range_end`:'NUL'}");
	add(&t, "LeaseLeases", "{}");
	add(&t, "MemberList", "{}");
	add(&t, "Alarm", "{}");
	add(&t, "AuthStatus", "{}");
	add(&t, "UserList", "{}");
	add(&t, "UserGet", "{`name`:`u`}");
	add(&t, "RoleGet", "{`role`:`some`}");
	add(&t, "RoleGet", "{`role`:`late`}");
	return t.data;
}

static void begin_all(struct test_call *calls, uint8_t **requests, uint64_t timeout_ns)
{
	for (size_t i = 0; i < CHANGES; i++) {
		char *request = xasprintf(
			changes[i].request, (unsigned long long)etcdserver_member_id(server));
		size_t len;
		requests[i] = encode(method(changes[i].method), request, &len);
		begin_within(&calls[i], timeout_ns, changes[i].method, requests[i], len);
		free(request);
	}
}

/* A call that has not started by its deadline never starts. */
TEST(late_changes_are_not_made)
{
	static struct test_call calls[CHANGES];
	uint8_t *requests[CHANGES];

	setup("--strict-reconfig-check=false");
	make_users();
	login("root");
	ASK("{}", "AuthDisable", "{}");
	*token = 0;
	ASK("{}", "Put", "{`key`:'k',`value`:'1'}");
	ASK("{`ID`:`7`,`TTL`:`1000`}", "LeaseGrant", "{`ID`:`7`,`TTL`:`1000`}");
	char *before = state();
	stop();
	/* there is no leader until the threads run */
	EXPECT(!etcdserver_open(&config, &server));
	begin_all(calls, requests, 1000000);
	usleep(2000);
	etcdserver_start(server);
	for (size_t i = 0; i < CHANGES; i++) {
		enum rpc_error err = end(&calls[i]);
		if (err != RPC_TIMEOUT)
			FAIL("%s: %s", changes[i].method, rpc_error_text(err));
		free(requests[i]);
	}
	char *after = state();
	EXPECT_STR_EQ(before, after);
	free(before);
	free(after);
	teardown();
}

TEST(late_txn_that_only_reads)
{
	struct test_call txn;
	size_t len;

	setup(NULL);
	uint8_t *request =
		encode(method("Txn"), "{`success`:[{`requestRange`:{`key`:'k'}}]}", &len);
	stop();
	EXPECT(!etcdserver_open(&config, &server));
	begin_within(&txn, 1000000, "Txn", request, len);
	usleep(2000);
	etcdserver_start(server);
	EXPECT_EQ(RPC_EXPIRED, end(&txn));
	free(request);
	teardown();
}

/* The server's timeout expires before the client's, and the client retries by the status code.
 * Without a leader the call has had no effect, so a retry is safe. With a leader, the call may be
 * in the log. */
TEST(late_by_the_servers_clock)
{
	struct test_call put, patient;
	size_t len;

	setup(NULL);
	uint8_t *request = encode(method("Put"), "{`key`:'k'}", &len);
	stop();
	EXPECT(!etcdserver_open(&config, &server));
	server->request_timeout_ns = 1000000;
	begin(&put, "Put", request, len);
	usleep(2000);
	etcdserver_start(server);
	EXPECT_EQ(RPC_EXPIRED, end(&put));
	server->request_timeout_ns = 300000000000;
	ASK("{}", "Range", "{`key`:'k'}");

	testdisk_hold(1);
	begin(&patient, "Put", request, len);
	testdisk_held();
	server->request_timeout_ns = 1000000;
	begin(&put, "Put", request, len);
	EXPECT_EQ(RPC_TIMEOUT, end(&put));
	testdisk_go();
	EXPECT_EQ(RPC_OK, end(&patient));
	free(request);
	teardown();
}
