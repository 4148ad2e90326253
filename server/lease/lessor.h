/* SPDX-License-Identifier: Apache-2.0 */
/* lessor: the leases and their keys (etcd's lease/lessor.go).
 *
 * Grants, revocations and attached keys come from the log, so all members agree on them. Only the
 * leader tracks when a lease expires, and that time is not stored on disk. A new leader resets
 * every lease to its full TTL (lessor_promote). Clients renew leases without the log. When a lease
 * expires, the leader revokes it through the log.
 *
 * A lease is persisted in the bucket "lease", as a leasepb.Lease under its id in eight bytes. It is
 * written in the same batch as the other effects of its entry. Its keys are not stored with it:
 * each pair names its lease, and restoring the store attaches the keys again.
 *
 * Only the apply thread may call these functions. Times are nanoseconds of the monotonic clock. The
 * caller passes them in; no function here reads a clock. */
#ifndef SERVER_LEASE_LESSOR_H
#define SERVER_LEASE_LESSOR_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "server/mvcc/backend.h"

struct lessor;

enum lessor_error {
	LESSOR_OK,
	LESSOR_NOT_FOUND,
	LESSOR_EXISTS,
	LESSOR_TTL_TOO_LARGE,
	/* The lease has expired, but is not revoked yet. */
	LESSOR_EXPIRED,
	/* Another member leads. */
	LESSOR_NOT_PRIMARY,
};

/* In seconds; etcd's MaxLeaseTTL. */
#define LESSOR_TTL_MAX 9000000000

enum {
	/* etcd's leaseRevokeRate: leases that may be revoked each second. */
	LESSOR_REVOKE_RATE = 1000,
};

/* lessor_open loads the leases of b. A TTL below min_ttl seconds is raised to min_ttl.
 *
 * Requires:   all pending writes of b may be committed.
 * Ownership:  b must outlive the lessor. Free *le with lessor_close. The caller frees *error.
 * Returns:    true, or false and *error if the bucket is malformed.
 * Source:     NewLessor, initAndRecover. */
bool lessor_open(struct backend *b, int64_t min_ttl, struct lessor **le, char **error);
void lessor_close(struct lessor *le);

/* lessor_reload loads the leases again after the backend's file was replaced. Afterwards the leases
 * have no keys, and the lessor is not primary. Returns: the same as lessor_open. */
bool lessor_reload(struct lessor *le, char **error);

/* lessor_min_ttl returns the minimum TTL for these settings, in seconds: one and a half election
 * timeouts. Source: etcdserver.NewServer. */
int64_t lessor_min_ttl(unsigned heartbeat_ms, unsigned election_ms);

/* --- changes from the log ------------------------------------------------------ */

/* lessor_grant makes a lease; *granted is its TTL, in seconds. */
enum lessor_error lessor_grant(
	struct lessor *le, int64_t id, int64_t ttl, uint64_t now_ns, int64_t *granted);

/* lessor_remove removes a lease, which must exist, and detaches its remaining keys. The caller must
 * delete the keys first. */
void lessor_remove(struct lessor *le, int64_t id);

/* lessor_checkpoint records the remaining time of a lease for the next leader. With `persist`, that
 * time also survives a restart. */
void lessor_checkpoint(struct lessor *le, int64_t id, int64_t remaining_ttl, bool persist);

/* lessor_key_put attaches a key to a lease. If the lease is 0 or does not exist, the key is
 * detached. Pass this function to kvstore_open_leased; le is a struct lessor. */
void lessor_key_put(void *le, const void *key, size_t key_len, int64_t lease);

/* --- queries --------------------------------------------------------------------- */

bool lessor_has(const struct lessor *le, int64_t id);
size_t lessor_count(const struct lessor *le);

/* lessor_lease_of is the lease that key is attached to; 0: none. */
int64_t lessor_lease_of(const struct lessor *le, const void *key, size_t key_len);

struct lessor_lease {
	int64_t id;
	int64_t granted_ttl; /* seconds */
	/* Seconds, rounded towards 0; less than 0 if it should be revoked by now. */
	int64_t remaining_ttl;
	size_t n_keys;
};

/* lessor_lookup describes one lease in *out. Returns: false if it does not exist. */
bool lessor_lookup(const struct lessor *le, int64_t id, uint64_t now_ns, struct lessor_lease *out);

/* lessor_list returns the ids of all leases, in order of expiry.
 * Ownership: the caller frees the array. */
int64_t *lessor_list(const struct lessor *le, size_t *n);

struct lessor_key {
	const unsigned char *data;
	size_t len;
};

/* lessor_keys gives the keys of a lease, in order.
 * Ownership: the caller frees the array; the keys live until the next change.
 * Returns:   NULL if there are none. */
struct lessor_key *lessor_keys(const struct lessor *le, int64_t id, size_t *n);

/* lessor_seek_key returns the first key >= from of a lease; its data is NULL if there is none.
 * The first call for a lease sorts its keys. Later calls take logarithmic time.
 * Ownership: the key lives until the next change. */
struct lessor_key lessor_seek_key(struct lessor *le, int64_t id, struct lessor_key from);

/* --- time: only at the leader ---------------------------------------------------- */

/* lessor_promote starts the clocks: every lease gets its full TTL, or the remaining time of its
 * checkpoint, plus extend_ns. If leases would expire faster than they can be revoked, their expiry
 * times are spread out. */
void lessor_promote(struct lessor *le, uint64_t now_ns, uint64_t extend_ns);

/* lessor_demote stops the clocks: no lease expires any more. */
void lessor_demote(struct lessor *le);

bool lessor_is_primary(const struct lessor *le);

/* lessor_set_delay tells how long a renewal may have waited in this member. A lease expires that
 * much later, so a slow leader does not end the lease of a client that has renewed it in time. */
void lessor_set_delay(struct lessor *le, uint64_t delay_ns);

/* lessor_renew resets a lease to its full TTL, and stores that in *ttl, in seconds.
 * Returns: LESSOR_OK, _NOT_FOUND, _NOT_PRIMARY, or _EXPIRED. An expired lease must not be renewed.
 *          Its client is answered when the lease is revoked; see lessor_wait. */
enum lessor_error lessor_renew(struct lessor *le, int64_t id, uint64_t now_ns, int64_t *ttl);

/* A caller that waits for an expired lease to be revoked. */
struct lessor_waiter {
	struct lessor_waiter *next;
	/* gone is true if the lease is revoked, and false if this leader will never revoke it. */
	void (*done)(struct lessor_waiter *w, bool gone);
};

/* lessor_wait calls w->done once, when the lease is removed, or when the lessor is demoted or
 * closed. Requires: the lease exists. */
void lessor_wait(struct lessor *le, int64_t id, struct lessor_waiter *w);

/* lessor_dismiss releases all waiters, as a demotion would. */
void lessor_dismiss(struct lessor *le);

/* lessor_expired stores the ids of up to max expired leases in ids. A lease that still exists after
 * retry_ns is reported again.
 * Returns: the number of ids. Source: findExpiredLeases. */
size_t lessor_expired(
	struct lessor *le, uint64_t now_ns, uint64_t retry_ns, int64_t *ids, size_t max);

/* lessor_due_ns returns when lessor_expired will next find a lease; UINT64_MAX: never. */
uint64_t lessor_due_ns(const struct lessor *le);

#endif
