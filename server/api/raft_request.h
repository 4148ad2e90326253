/* SPDX-License-Identifier: Apache-2.0 */
/* raft_request: the field numbers of InternalRaftRequest, the payload of a log entry
 * (raft_internal.proto). The number identifies the kind of request. The generated code has no names
 * for these numbers. */
#ifndef SERVER_API_RAFT_REQUEST_H
#define SERVER_API_RAFT_REQUEST_H

#define RAFT_REQUEST_FIELDS(X)                                                                     \
	X(HEADER, header, 100)                                                                     \
	X(RANGE, range, 3)                                                                         \
	X(PUT, put, 4)                                                                             \
	X(DELETE_RANGE, delete_range, 5)                                                           \
	X(TXN, txn, 6)                                                                             \
	X(COMPACTION, compaction, 7)                                                               \
	X(LEASE_GRANT, lease_grant, 8)                                                             \
	X(LEASE_REVOKE, lease_revoke, 9)                                                           \
	X(ALARM, alarm, 10)                                                                        \
	X(AUTH_ENABLE, auth_enable, 1000)                                                          \
	X(AUTH_DISABLE, auth_disable, 1011)                                                        \
	X(AUTHENTICATE, authenticate, 1012)                                                        \
	X(AUTH_USER_ADD, auth_user_add, 1100)                                                      \
	X(AUTH_USER_DELETE, auth_user_delete, 1101)                                                \
	X(AUTH_USER_GET, auth_user_get, 1102)                                                      \
	X(AUTH_USER_CHANGE_PASSWORD, auth_user_change_password, 1103)                              \
	X(AUTH_USER_GRANT_ROLE, auth_user_grant_role, 1104)                                        \
	X(AUTH_USER_REVOKE_ROLE, auth_user_revoke_role, 1105)                                      \
	X(AUTH_USER_LIST, auth_user_list, 1106)                                                    \
	X(AUTH_ROLE_LIST, auth_role_list, 1107)                                                    \
	X(AUTH_ROLE_ADD, auth_role_add, 1200)                                                      \
	X(AUTH_ROLE_DELETE, auth_role_delete, 1201)                                                \
	X(AUTH_ROLE_GET, auth_role_get, 1202)                                                      \
	X(AUTH_ROLE_GRANT_PERMISSION, auth_role_grant_permission, 1203)                            \
	X(AUTH_ROLE_REVOKE_PERMISSION, auth_role_revoke_permission, 1204)                          \
	X(DOWNGRADE_INFO_SET, downgrade_info_set, 1302)                                            \
	/* only etcd writes these, since 3.5 */                                                    \
	X(AUTH_STATUS, auth_status, 1013)                                                          \
	X(CLUSTER_VERSION_SET, cluster_version_set, 1300)                                          \
	X(CLUSTER_MEMBER_ATTR_SET, cluster_member_attr_set, 1301)                                  \
	X(DOWNGRADE_VERSION_TEST, downgrade_version_test, 9900)

enum raft_request_field {
#define X(name, field, number) RAFT_REQUEST_##name = number,
	RAFT_REQUEST_FIELDS(X)
#undef X
};

#endif
