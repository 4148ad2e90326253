/* SPDX-License-Identifier: Apache-2.0 */
/* Entries whose member, lease, user or role is gone when they are applied. The tests write them
 * into the log directly, without the checks of the services. No such entry may end the server. */
#include "server/api/etcdserverpb/etcdserver.pb-c.h"
#include "server/api/raft_request.h"
#include "server/etcdserver/apply/v2_apply.h"
#include "server/test/testclient.h"

/* Member 7, lease 7, and the user, role and key "gone" don't exist. */
static const struct late_entry {
	const char *field; /* of InternalRaftRequest */
	const char *request;
	enum rpc_error error; /* for root */
} entries[] = {
	{"range", "{`key`:'gone',`revision`:99}", RPC_FUTURE_REV},
	{"put", "{`key`:'k',`lease`:7}", RPC_LEASE_NOT_FOUND},
	{"put", "{`key`:'gone',`ignore_lease`:true}", RPC_KEY_NOT_FOUND},
	{"delete_range", "{`key`:'gone',`prev_kv`:true}", RPC_OK},
	{"txn", "{`success`:[{`request_txn`:{`success`:[{`request_put`:{`key`:'k',`lease`:7}}]}}]}",
		RPC_LEASE_NOT_FOUND},
	{"txn", "{`success`:[{`request_put`:{`key`:'gone',`ignore_value`:true}}]}",
		RPC_KEY_NOT_FOUND},
	{"compaction", "{`revision`:99}", RPC_FUTURE_REV},
	{"lease_grant", "{`ID`:0}", RPC_LEASE_NOT_FOUND},
	{"lease_revoke", "{`ID`:7}", RPC_LEASE_NOT_FOUND},
	{"lease_checkpoint", "{`checkpoints`:[{`ID`:7,`remaining_TTL`:1}]}", RPC_OK},
	{"alarm", "{`action`:`ACTIVATE`,`memberID`:7,`alarm`:`NOSPACE`}", RPC_OK},
	{"alarm", "{`action`:`DEACTIVATE`,`memberID`:7,`alarm`:`NOSPACE`}", RPC_OK},
	{"alarm", "{`action`:`DEACTIVATE`,`memberID`:7,`alarm`:`CORRUPT`}", RPC_OK},
	{"authenticate", "{`name`:`gone`}", RPC_AUTH_FAILED},
	{"auth_status", "{}", RPC_OK},
	{"auth_user_add", "{`name`:`u`}", RPC_USER_ALREADY_EXIST},
	{"auth_user_delete", "{`name`:`gone`}", RPC_USER_NOT_FOUND},
	{"auth_user_get", "{`name`:`gone`}", RPC_USER_NOT_FOUND},
	{"auth_user_change_password", "{`name`:`gone`}", RPC_USER_NOT_FOUND},
	{"auth_user_grant_role", "{`user`:`gone`,`role`:`some`}", RPC_USER_NOT_FOUND},
	{"auth_user_grant_role", "{`user`:`u`,`role`:`gone`}", RPC_ROLE_NOT_FOUND},
	{"auth_user_revoke_role", "{`name`:`gone`,`role`:`some`}", RPC_USER_NOT_FOUND},
	{"auth_user_revoke_role", "{`name`:`u`,`role`:`gone`}", RPC_ROLE_NOT_GRANTED},
	{"auth_user_list", "{}", RPC_OK},
	{"auth_role_list", "{}", RPC_OK},
	{"auth_role_add", "{`name`:`some`}", RPC_ROLE_ALREADY_EXIST},
	{"auth_role_delete", "{`role`:`gone`}", RPC_ROLE_NOT_FOUND},
	{"auth_role_get", "{`role`:`gone`}", RPC_ROLE_NOT_FOUND},
	{"auth_role_grant_permission", "{`name`:`gone`,`perm`:{`key`:'k'}}", RPC_ROLE_NOT_FOUND},
	{"auth_role_revoke_permission", "{`role`:`gone`,`key`:'k'}", RPC_ROLE_NOT_FOUND},
	{"cluster_version_set", "{`ver`:`3.6.0`}", RPC_OK},
	{"cluster_member_attr_set", "{`member_ID`:7,`member_attributes`:{`name`:`n`}}", RPC_OK},
	{"downgrade_info_set", "{`enabled`:false}", RPC_OK},
	{"downgrade_version_test", "{`ver`:`3.6.0`}", RPC_OK},
	{"auth_enable", "{}", RPC_OK},
	{"auth_disable", "{}", RPC_OK},
};

enum { ENTRIES = sizeof entries / sizeof *entries };

static const ProtobufCMessageDescriptor *const kinds =
	&etcdserverpb__internal_raft_request__descriptor;

static enum rpc_error propose(const struct late_entry *e, const char *user)
{
	const ProtobufCFieldDescriptor *field =
		protobuf_c_message_descriptor_get_field_by_name(kinds, e->field);
	const struct rpc_method m = {.request = field->descriptor};
	struct test_call c = {.call = {.done = on_done, .cert_user = user}};

	sem_init(&c.done, 0, 0);
	c.call.rewritten = encode(&m, e->request, &c.call.request_len);
	c.call.request = c.call.rewritten;
	etcdserver_propose(server, &c.call, field->id);
	return end(&c);
}

static bool has_entry(const char *field)
{
	for (size_t i = 0; i < ENTRIES; i++)
		if (strcmp(entries[i].field, field) == 0)
			return true;
	return false;
}

TEST(late_entries_cover_each_kind)
{
	for (unsigned i = 0; i < kinds->n_fields; i++) {
		const ProtobufCFieldDescriptor *field = &kinds->fields[i];
		bool is_request = field->descriptor && field->id != RAFT_REQUEST_HEADER;
		if (is_request && !has_entry(field->name))
			FAIL("the table has no entry of the kind %s", field->name);
	}
}

TEST(late_entries_get_an_answer)
{
	setup(NULL);
	make_users();
	for (size_t i = 0; i < ENTRIES; i++) {
		enum rpc_error err = propose(&entries[i], "root");
		if (err != entries[i].error)
			FAIL("%s %s: %s", entries[i].field, entries[i].request,
				rpc_error_text(err));
	}
	ASK("{}", "Put", "{`key`:'k'}");
	teardown();
}

TEST(late_entries_of_a_deleted_user_change_nothing)
{
	setup(NULL);
	make_users();
	uint64_t revision = auth_revision(server->auth);
	for (size_t i = 0; i < ENTRIES; i++)
		propose(&entries[i], "gone");
	EXPECT_EQ(revision, auth_revision(server->auth));
	login("root");
	ASK("{}", "Range", "{`key`:'k'}");
	teardown();
}

static enum rpc_error change_member_7(enum raft_conf_change_type type, const char *context)
{
	struct raft_conf_change cc = {
		.type = type, .node_id = 7, .context = context, .context_len = strlen(context)};
	struct test_call c = {.call.done = on_done};

	sem_init(&c.done, 0, 0);
	etcdserver_propose_conf_change(server, &c.call, &cc);
	return end(&c);
}

TEST(late_entries_change_no_removed_member)
{
	const char *urls = "{\"peerURLs\":[\"http://127.0.0.1:1\"]}";
	const char *promotion = "{\"isPromote\":true}";

	setup(NULL);
	ASK("{}", "Put", "{`key`:'k'}");
	EXPECT_EQ(RPC_OK, change_member_7(RAFT_CONF_CHANGE_ADD_LEARNER_NODE, urls));
	EXPECT_EQ(RPC_OK, change_member_7(RAFT_CONF_CHANGE_REMOVE_NODE, ""));
	EXPECT_EQ(RPC_MEMBER_NOT_FOUND, change_member_7(RAFT_CONF_CHANGE_REMOVE_NODE, ""));
	EXPECT_EQ(RPC_MEMBER_NOT_FOUND, change_member_7(RAFT_CONF_CHANGE_UPDATE_NODE, urls));
	EXPECT_EQ(RPC_MEMBER_NOT_FOUND, change_member_7(RAFT_CONF_CHANGE_ADD_NODE, promotion));
	EXPECT_EQ(RPC_MEMBER_NOT_FOUND, change_member_7(RAFT_CONF_CHANGE_ADD_NODE, urls));
	ASK("{}", "Put", "{`key`:'k'}");
	teardown();
}

/* Applies a v2 request to a cluster without members. */
static bool is_understood(char *method, char *path, char *val)
{
	const Etcdserverpb__Request r = {.method = method, .path = path, .val = val};
	struct membership members;
	struct applier a = {.members = &members};

	membership_init(&members);
	bool understood = v2_apply(&a, &r);
	membership_free(&members);
	return understood;
}

TEST(late_entries_of_the_v2_api)
{
	log_threshold = LOG_FATAL;
	EXPECT(is_understood("PUT", "/0/members/7/attributes", "{}"));
	EXPECT(is_understood("PUT", "/1/key", "value"));
	EXPECT(is_understood("POST", "/1/queue", "value"));
	EXPECT(is_understood("DELETE", "/2/users/u", ""));
	EXPECT(is_understood("QGET", "", ""));
	EXPECT(is_understood("SYNC", "", ""));
	EXPECT(!is_understood("PUT", "/0/members/7/attributes", "no JSON"));
	EXPECT(!is_understood("", "", ""));
}
