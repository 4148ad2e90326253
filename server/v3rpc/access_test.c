/* SPDX-License-Identifier: Apache-2.0 */
/* Permissions: each method of each service is called anonymously, by a user, and by root. */
#include "server/v3rpc/service.h"

#include "server/api/healthpb/health.pb-c.h"
#include "server/test/testclient.h"
#include "server/api/v3electionpb/v3election.pb-c.h"
#include "server/api/v3lockpb/v3lock.pb-c.h"

#define EMPTY "etcdserver: user name is empty"
#define DENIED "etcdserver: permission denied"

/* --- the table ------------------------------------------------------------------------ */

static const ProtobufCServiceDescriptor *const protos[] = {
	&etcdserverpb__kv__descriptor,
	&etcdserverpb__watch__descriptor,
	&etcdserverpb__lease__descriptor,
	&etcdserverpb__cluster__descriptor,
	&etcdserverpb__maintenance__descriptor,
	&etcdserverpb__auth__descriptor,
	&v3lockpb__lock__descriptor,
	&v3electionpb__election__descriptor,
	&grpc__health__v1__health__descriptor,
};

/* Each method of the .proto files is served, and has an access level in its table. */
TEST(access_of_every_method)
{
	for (size_t i = 0; i < sizeof protos / sizeof *protos; i++)
		for (unsigned n = 0; n < protos[i]->n_methods; n++)
			if (!rpc_method_named(protos[i]->name, protos[i]->methods[n].name))
				FAIL("nobody has said who may call %s/%s", protos[i]->name,
					protos[i]->methods[n].name);
	EXPECT(!rpc_method_named("etcdserverpb.KV", "New"));
	EXPECT_EQ(ACCESS_ROOT, (struct rpc_method){.name = "New"}.access);
}

/* A grant replaces only the first permission that begins at its key. */
TEST(access_after_a_permission_is_lowered)
{
	setup(NULL);
	make_users();
	login("root");
	ASK("{}", "RoleGrantPermission",
		"{`name`:`some`,`perm`:{`permType`:`READWRITE`,`key`:'r',`range_end`:'s'}}");
	login("u");
	ASK("{}", "Put", "{`key`:'r1'}");
	for (int i = 0; i < 2; i++) {
		login("root");
		ASK("{}", "RoleGrantPermission",
			i ? "{`name`:`some`,`perm`:{`permType`:`WRITE`,`key`:'r',`range_end`:'s'}}"
			  : "{`name`:`some`,`perm`:{`permType`:`READ`,`key`:'r',`range_end`:'s'}}");
		login("u");
		ASK(i ? "{}" : DENIED, "Put", "{`key`:'r1'}");
		ASK(i ? DENIED : "{}", "Range", "{`key`:'r2'}");
		ASK("{}", "Range", "{`key`:'r'}");
	}
	teardown();
}

/* --- calls ---------------------------------------------------------------------------- */

/* Returns the answer to an empty request. */
static const char *told(const struct rpc_service *service, const struct rpc_method *m)
{
	if (!m->stream)
		return ask_bytes(m->name, "", 0);
	static char text[sizeof((struct client *)0)->end];
	struct client *c = client_open(service->name, m->name);
	client_write(c, "{}");
	strcpy(text, client_read(c));
	client_close(c);
	return text;
}

/* Watches, locks and elections are tested below. */
static bool is_asked(const struct rpc_method *m)
{
	return m->access != ACCESS_ANYBODY && !(m->access == ACCESS_KEYS && m->stream);
}

static void expect_told(const char *who, enum access least, const char *want)
{
	const struct rpc_service *service;
	const struct rpc_method *m;
	int asked = 0;

	for (size_t i = 0; (m = rpc_method_at(i, &service)); i++) {
		if (!is_asked(m) || m->access > least)
			continue;
		const char *got = told(service, m);
		if (strcmp(got, want) != 0)
			FAIL("%s calls %s: %s", who, m->name, got);
		asked++;
	}
	EXPECT(asked > 20);
}

TEST(access_without_a_token)
{
	setup(NULL);
	make_users();
	*token = 0;
	expect_told("nobody", ACCESS_ANYBODY, EMPTY);
	strcpy(token, "abcdefghijklmnop.7");
	expect_told("who has a wrong token", ACCESS_ANYBODY, "etcdserver: invalid auth token");
	EXPECT(strstr(ask("AuthStatus", "{}"), "\"enabled\":true"));
	/* Authenticate must work with an outdated token */
	EXPECT(strstr(ask("Authenticate", "{`name`:`u`,`password`:`p`}"), "token"));
	teardown();
}

TEST(access_of_a_user)
{
	setup(NULL);
	make_users();
	login("u");
	expect_told("a user", ACCESS_ROOT, DENIED);
	EXPECT(strstr(ask("MemberList", "{}"), "peerURLs"));
	EXPECT(strstr(ask("Status", "{}"), "version"));
	ASK("{}", "Alarm", "{}");
	ASK(DENIED, "Alarm", "{`action`:`ACTIVATE`,`memberID`:`1`,`alarm`:`NOSPACE`}");
	ASK(DENIED, "Alarm", "{`action`:`DEACTIVATE`,`memberID`:`1`,`alarm`:`NOSPACE`}");
	ASK("{`ID`:`7`,`TTL`:`1000`}", "LeaseGrant", "{`ID`:`7`,`TTL`:`1000`}");
	ASK("{`leases`:[{`ID`:`7`}]}", "LeaseLeases", "{}");
	ASK("{`roles`:[`some`]}", "UserGet", "{`name`:`u`}");
	ASK(DENIED, "UserGet", "{`name`:`root`}");
	ASK(DENIED, "RoleGet", "{`role`:`root`}");
	teardown();
}

TEST(access_of_root)
{
	setup(NULL);
	make_users();
	login("root");
	ASK("{}", "Put", "{`key`:'a'}");
	ASK("{}", "Compact", "{`revision`:`2`}");
	ASK("{}", "Defragment", "{}");
	ASK("{`users`:[`root`,`u`]}", "UserList", "{}");
	char *lead =
		xasprintf("{`targetID`:`%llu`}", (unsigned long long)etcdserver_member_id(server));
	ASK("{}", "MoveLeader", lead);
	free(lead);
	struct client *c = client_open("etcdserverpb.Maintenance", "Snapshot");
	client_write(c, "{}");
	EXPECT(strstr(client_read(c), "blob"));
	client_close(c);
	teardown();
}

/* --- watches, locks, elections --------------------------------------------------------- */

static void expect_refused(
	const char *service, const char *name, const char *request, const char *want)
{
	struct client *c = client_open(service, name);

	client_write(c, request);
	const char *got = client_read(c);
	if (!strstr(got, want))
		FAIL("%s %s: %s", name, request, got);
	client_close(c);
}

TEST(access_to_locks_and_elections)
{
	static const char *const rows[][3] = {
		{"etcdserverpb.Watch", "Watch", "{`create_request`:{`key`:'n'}}"},
		{"v3lockpb.Lock", "Lock", "{`name`:'n'}"},
		{"v3lockpb.Lock", "Lock", "{`name`:'n',`lease`:`7`}"},
		{"v3lockpb.Lock", "Unlock", "{`key`:'n'}"},
		{"v3electionpb.Election", "Campaign", "{`name`:'n',`lease`:`7`}"},
		{"v3electionpb.Election", "Leader", "{`name`:'n'}"},
		{"v3electionpb.Election", "Proclaim",
			"{`leader`:{`name`:'n',`key`:'n',`rev`:`1`,`lease`:`7`}}"},
		{"v3electionpb.Election", "Resign",
			"{`leader`:{`name`:'n',`key`:'n',`rev`:`1`,`lease`:`7`}}"},
	};

	setup(NULL);
	make_users();
	login("root");
	ASK("{`ID`:`7`,`TTL`:`1000`}", "LeaseGrant", "{`ID`:`7`,`TTL`:`1000`}");
	for (size_t i = 0; i < sizeof rows / sizeof *rows; i++) {
		*token = 0;
		expect_refused(rows[i][0], rows[i][1], rows[i][2], "user name is empty");
		login("u");
		expect_refused(rows[i][0], rows[i][1], rows[i][2], "permission denied");
	}
	teardown();
}

/* --- open streams -------------------------------------------------------------------------- */

static void ask_as_root(const char *name, const char *request)
{
	char before[sizeof token];

	strcpy(before, token);
	login("root");
	if (strstr(ask(name, request), "etcdserver:"))
		FAIL("%s %s", name, request);
	strcpy(token, before);
}

/* An open watch is canceled when its user loses the permission. The stream's other watches
 * continue. */
TEST(access_that_a_watch_loses)
{
	setup(NULL);
	make_users();
	login("u");
	struct client *c = client_open("etcdserverpb.Watch", "Watch");
	client_write(c, "{`create_request`:{`key`:'r'}}");
	EXPECT_READ("{`created`:true}", c);
	client_write(c, "{`create_request`:{`key`:'b'}}");
	EXPECT_READ("{`watch_id`:`1`,`created`:true}", c);
	ask_as_root("Put", "{`key`:'r'}");
	EXPECT(strstr(client_read(c), "events"));
	ask_as_root("RoleRevokePermission", "{`role`:`some`,`key`:'r'}");
	ask_as_root("Put", "{`key`:'r',`value`:'1'}");
	EXPECT_READ("{`canceled`:true,`cancel_reason`:`rpc error: code = PermissionDenied desc = "
		    "etcdserver: permission denied`}",
		c);
	ask_as_root("Put", "{`key`:'r',`value`:'2'}");
	ask_as_root("Put", "{`key`:'b'}");
	EXPECT(strstr(client_read(c), "\"watch_id\":\"1\",\"events\""));
	/* the remaining watches still get progress */
	client_write(c, "{`progress_request`:{}}");
	EXPECT_READ("{`watch_id`:`-1`}", c);
	ask_as_root("UserDelete", "{`name`:`u`}");
	ask_as_root("Put", "{`key`:'b'}");
	EXPECT(strstr(client_read(c), "permission denied"));
	client_close(c);
	teardown();
}

/* A new password makes new tokens necessary, but ends no watch. */
TEST(access_that_a_watch_keeps)
{
	setup(NULL);
	make_users();
	login("u");
	struct client *c = client_open("etcdserverpb.Watch", "Watch");
	client_write(c, "{`create_request`:{`key`:'r'}}");
	EXPECT_READ("{`created`:true}", c);
	ask_as_root("UserAdd", "{`name`:`other`,`password`:`p`}");
	ask_as_root("UserChangePassword", "{`name`:`other`,`password`:`q`}");
	ask_as_root("Put", "{`key`:'r'}");
	EXPECT(strstr(client_read(c), "events"));
	client_close(c);
	teardown();
}

TEST(access_of_streams_ends_with_their_password)
{
	setup(NULL);
	make_users();
	ask_as_root("RoleGrantPermission",
		"{`name`:`some`,`perm`:{`permType`:`READWRITE`,`key`:'n',`range_end`:'o'}}");
	ask_as_root("LeaseGrant", "{`ID`:`7`,`TTL`:`1000`}");
	ask_as_root("Put", "{`key`:'n/1'}");
	login("u");
	struct client *watch = client_open("etcdserverpb.Watch", "Watch");
	client_write(watch, "{`create_request`:{`key`:'n/1'}}");
	EXPECT_READ("{`created`:true}", watch);
	struct client *observer = client_open("v3electionpb.Election", "Observe");
	client_write(observer, "{`name`:'n'}");
	EXPECT(strstr(client_read(observer), "kv"));
	struct client *renewer = client_open("etcdserverpb.Lease", "LeaseKeepAlive");
	client_write(renewer, "{`ID`:`7`}");
	EXPECT_READ("{`ID`:`7`,`TTL`:`1000`}", renewer);

	ask_as_root("UserChangePassword", "{`name`:`u`,`password`:`q`}");
	ask_as_root("Put", "{`key`:'n/1',`value`:'secret'}");
	EXPECT(strstr(client_read(watch), "invalid auth token"));
	EXPECT(watch->ended);
	EXPECT_STR_EQ("", client_read(observer));
	client_write(renewer, "{`ID`:`7`}");
	EXPECT_READ("etcdserver: invalid auth token", renewer);
	client_close(watch);
	client_close(observer);
	client_close(renewer);
	teardown();
}

/* Enabling auth ends the streams that were opened without a token, before their next event. */
TEST(access_of_a_watch_without_a_token)
{
	setup(NULL);
	struct client *c = client_open("etcdserverpb.Watch", "Watch");
	client_write(c, "{`create_request`:{`key`:'r'}}");
	EXPECT_READ("{`created`:true}", c);
	make_users();
	ask_as_root("Put", "{`key`:'r'}");
	EXPECT(strstr(client_read(c), "user name is empty"));
	EXPECT(c->ended);
	client_close(c);
	teardown();
}

TEST(access_that_an_observer_loses)
{
	setup(NULL);
	make_users();
	ask_as_root("RoleGrantPermission",
		"{`name`:`some`,`perm`:{`permType`:`READWRITE`,`key`:'n',`range_end`:'o'}}");
	login("u");
	struct client *c = client_open("v3electionpb.Election", "Observe");
	client_write(c, "{`name`:'n'}");
	struct client *leader = client_open("v3electionpb.Election", "Campaign");
	client_write(leader, "{`name`:'n',`value`:'1'}");
	EXPECT(strstr(client_read(leader), "leader"));
	EXPECT(strstr(client_read(c), "kv"));
	ask_as_root("UserRevokeRole", "{`name`:`u`,`role`:`some`}");
	ask_as_root("DeleteRange", "{`key`:'n',`range_end`:'o'}");
	EXPECT_STR_EQ("", client_read(c)); /* it ends without an error, as in etcd */
	client_close(leader);
	client_close(c);
	teardown();
}

TEST(access_to_keep_a_lease_alive)
{
	setup(NULL);
	make_users();
	ask_as_root("LeaseGrant", "{`ID`:`7`,`TTL`:`1000`}");
	login("u");
	struct client *c = client_open("etcdserverpb.Lease", "LeaseKeepAlive");
	client_write(c, "{`ID`:`7`}");
	EXPECT_READ("{`ID`:`7`,`TTL`:`1000`}", c);
	ASK("{}", "Put", "{`key`:'b',`lease`:`7`}");
	client_write(c, "{`ID`:`7`}");
	EXPECT_READ("{`ID`:`7`,`TTL`:`1000`}", c);
	ask_as_root("RoleRevokePermission", "{`role`:`some`,`key`:'b'}");
	client_write(c, "{`ID`:`7`}");
	EXPECT_READ(DENIED, c);
	client_close(c);
	teardown();
}

/* --- leases -------------------------------------------------------------------------------- */

/* A lease does not reveal the names of keys that the user may not read. */
TEST(access_to_the_keys_of_a_lease)
{
	setup(NULL);
	make_users();
	login("root");
	ASK("{`ID`:`7`,`TTL`:`1000`}", "LeaseGrant", "{`ID`:`7`,`TTL`:`1000`}");
	ASK("{}", "Put", "{`key`:'r',`lease`:`7`}");
	login("u");
	EXPECT(strstr(ask("LeaseTimeToLive", "{`ID`:`7`,`keys`:true}"), "\"keys\":[\"cg==\"]"));
	ASK("{`leases`:[{`ID`:`7`}]}", "LeaseLeases", "{}");
	ask_as_root("Put", "{`key`:'w',`lease`:`7`}");
	ASK(DENIED, "LeaseTimeToLive", "{`ID`:`7`,`keys`:true}");
	EXPECT(strstr(ask("LeaseTimeToLive", "{`ID`:`7`}"), "\"grantedTTL\":\"1000\"}"));
	ASK(DENIED, "LeaseLeases", "{}");
	ASK(DENIED, "LeaseRevoke", "{`ID`:`7`}");
	teardown();
}

/* A put in a txn, at any depth, needs the same permissions as a plain put. */
TEST(access_of_puts_in_a_txn)
{
	static const char *const puts[] = {
		"{`request_put`:{`key`:'w',`prev_kv`:true}}",
		"{`request_put`:{`key`:'w',`lease`:`7`}}",
		"{`request_put`:{`key`:'r'}}",
	};

	setup(NULL);
	make_users();
	ask_as_root("LeaseGrant", "{`ID`:`7`,`TTL`:`1000`}");
	ask_as_root("Put", "{`key`:'r',`value`:'1',`lease`:`7`}");
	login("u");
	ASK("{}", "Put", "{`key`:'w'}");
	for (size_t i = 0; i < sizeof puts / sizeof *puts; i++) {
		char *flat = xasprintf("{`success`:[%s]}", puts[i]);
		char *deep = xasprintf("{`failure`:[{`request_txn`:{`success`:["
				       "{`request_txn`:{`failure`:[%s]}}]}}]}",
			puts[i]);

		ASK(DENIED, "Txn", flat);
		ASK(DENIED, "Txn", deep);
		free(flat);
		free(deep);
	}
	teardown();
}

/* A user without write permission can't raise the NOSPACE alarm, which would block all writers. */
TEST(access_is_checked_before_the_quota)
{
	setup(NULL);
	make_users();
	config.quota_backend_bytes = 1;
	ASK(EMPTY, "Put", "{`key`:'b'}");
	login("u");
	ASK(DENIED, "Put", "{`key`:'r'}");
	ASK(DENIED, "Txn", "{`success`:[{`request_put`:{`key`:'r'}}]}");
	ASK("{}", "Alarm", "{}");
	ASK("etcdserver: mvcc: database space exceeded", "Put", "{`key`:'b'}");
	EXPECT(strstr(ask("Alarm", "{}"), "NOSPACE"));
	teardown();
}
