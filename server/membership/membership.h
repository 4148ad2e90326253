/* SPDX-License-Identifier: Apache-2.0 */
/* membership: who belongs to the cluster, as the log says (etcd's
 * api/membership). The apply thread changes it; any thread may ask. It is kept
 * in the backend's bucket `members`, one JSON object per member, as etcd's. */
#ifndef SERVER_MEMBERSHIP_MEMBERSHIP_H
#define SERVER_MEMBERSHIP_MEMBERSHIP_H

#include <pthread.h>
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "raft/raft.h"
#include "server/base/arena.h"
#include "server/base/urls.h"
#include "server/api/etcdserverpb/rpc.pb-c.h"
#include "server/mvcc/backend.h"
#include "server/api/rpctypes.h"

struct member {
	uint64_t id;
	char *name;                      /* "" until the member has published it */
	char **peer_urls, **client_urls; /* lists that end in NULL; may be NULL */
	bool learner;                    /* it does not vote */
};

struct membership {
	pthread_mutex_t lock;
	uint64_t cluster_id;
	size_t max_learners;
	struct member *members; /* sorted by id; no two have the same */
	size_t n;
	uint64_t *removed; /* ids that must not come back */
	size_t n_removed;
	char version[16];   /* of the cluster, "3.6.0"; "" until decided */
	char downgrade[16]; /* to which version it is being downgraded; "": to none */
};

void membership_init(struct membership *m);
void membership_free(struct membership *m);

/* membership_member_id is the id of a first member: SHA-1 of its peer URLs,
 * sorted, and the token. membership_first_cluster_id is that of the cluster. */
uint64_t membership_member_id(const struct config_urls *peer_urls, const char *token);
uint64_t membership_first_cluster_id(const uint64_t *ids, size_t n);

/* membership_added_id is the id of one that is added at this time (seconds since
 * 1970). Drawn before it is proposed: applying must not look at a clock. */
uint64_t membership_added_id(const struct config_urls *peer_urls, uint64_t now_s);

/* membership_member_json makes the context of a ConfChange that adds a member or
 * changes its URLs, a list that ends in NULL or is NULL; membership_promote_json
 * that of one which makes a learner vote.
 * Ownership: the caller frees the text. */
char *membership_member_json(uint64_t id, char *const *peer_urls, const char *name, bool learner);
char *membership_promote_json(uint64_t id);

/* membership_attributes_json is what a member says of itself: its name, and how clients reach it.
 * Ownership: as above. */
char *membership_attributes_json(const char *name, char *const *client_urls, size_t n);

/* membership_json lists all members, as GET /members does. Ownership: as above. */
char *membership_json(struct membership *m);

/* membership_push_change appends the entry of a ConfChange that no raft has proposed. */
void membership_push_change(struct raft_entries *ents, raft_index index, raft_term term,
	const struct raft_conf_change *cc);

/* membership_id_of is the id in a key of the bucket `members` or `members_removed`. */
uint64_t membership_id_of(struct backend_value key);

/* membership_load reads what b has, and forgets what was known before. */
void membership_load(struct membership *m, struct backend *b);

/* membership_apply makes a committed ConfChange, and writes it to b.
 *
 * Returns:    RPC_OK; or why it is refused (etcd's ValidateConfigurationChange):
 *             nothing has changed then. *known is false if its context makes no
 *             sense. *promoted: it made a learner vote. */
enum rpc_error membership_apply(struct membership *m, struct backend *b,
	const struct raft_conf_change *cc, bool *known, bool *promoted);

/* What a member knows of its connections: for how many nanoseconds it has had one to another; 0:
 * there is none. */
struct membership_contacts {
	uint64_t self;
	uint64_t (*active)(void *arg, uint64_t id);
	void *arg;
};

/* What --strict-reconfig-check asks: will there be a majority of voters that have started, and are
 * connected? Who is added counts as down, since it is not there yet; etcd wants those that are
 * there to have been so for five seconds. The log says why a change is refused. Returns: RPC_OK, or
 * what it is refused with. */
enum rpc_error membership_may_add(
	struct membership *m, const struct membership_contacts *c, bool learner);
enum rpc_error membership_may_promote(
	struct membership *m, const struct membership_contacts *c, uint64_t id);
enum rpc_error membership_may_remove(
	struct membership *m, const struct membership_contacts *c, uint64_t id);

/* membership_apply_v2 applies what a member published of itself, or the version
 * of the cluster: the path and value of an etcdserverpb.Request.
 * Returns: false if they make no sense; nothing is changed then. */
bool membership_apply_v2(
	struct membership *m, struct backend *b, const char *path, const char *val);

/* membership_conf_state gives the configuration that raft begins with when the
 * log no longer tells it. */
void membership_conf_state(struct membership *m, struct raft_conf_state *cs);

/* membership_size is the number of members, membership_voters that of those who
 * vote; membership_has tells if id is one, membership_is_learner if it is one that
 * does not vote. */
size_t membership_size(struct membership *m);
size_t membership_voters(struct membership *m);
bool membership_has(struct membership *m, uint64_t id);
bool membership_is_learner(struct membership *m, uint64_t id);

/* membership_removed gives the ids of those who have left for good. Ownership: free() them. */
uint64_t *membership_removed(struct membership *m, size_t *n);
bool membership_was_removed(struct membership *m, uint64_t id);

/* membership_version copies the cluster's version; "" if undecided. */
void membership_version(struct membership *m, char version[16]);

/* membership_set_downgrade begins a downgrade of the cluster, or ends it with "": its
 * version is `version` from now on. membership_downgrade copies to which one; "" if there
 * is none under way. */
void membership_set_downgrade(
	struct membership *m, struct backend *b, const char *target, const char *version);
void membership_downgrade(struct membership *m, char target[16]);

/* membership_list fills in resp->members; everything is copied into arena. */
void membership_list(
	struct membership *m, struct arena *arena, Etcdserverpb__MemberListResponse *resp);

#endif
