/* SPDX-License-Identifier: Apache-2.0 */
/* Shared by lessor.c (changes from the log) and lessor_time.c (expiry). */
#ifndef SERVER_LEASE_LESSOR_INTERNAL_H
#define SERVER_LEASE_LESSOR_INTERNAL_H

#include <sys/queue.h>

#include "server/base/due_heap.h"
#include "server/lease/lessor.h"
#include "server/base/hash_table.h"
#include "server/mvcc/index.h"

/* A key that is attached to a lease. */
struct lease_item {
	struct hash_entry entry;
	struct lease *lease;
	LIST_ENTRY(lease_item) peer; /* of the same lease */
};

struct lease {
	struct hash_entry entry;
	struct due due; /* when to look at it next; see lessor_expired */
	int64_t id;
	int64_t ttl;           /* seconds */
	int64_t remaining_ttl; /* of the last checkpoint; 0: none */
	uint64_t expiry_ns;    /* UINT64_MAX: never */
	LIST_HEAD(, lease_item) items;
	size_t n_items;
	/* The keys in order, without histories. Only lessor_seek_key starts this index, so other
	 * leases don't pay for it. Invariant: it is empty, or holds exactly the keys of items. */
	struct index ordered;
	struct lessor_waiter *waiters;
};

struct lessor {
	struct backend *b;
	int64_t min_ttl;
	bool primary;
	uint64_t delay_ns;      /* see lessor_set_delay */
	uint64_t expired_by_ns; /* lessor_expired has reported the leases that end by this time */
	struct due_heap heap;
	struct hash_table leases; /* by id */
	struct hash_table items;  /* by key */
};

/* lessor_next returns the lease after l, as hash_table_next does. */
static inline struct lease *lessor_next(const struct lessor *le, const struct lease *l)
{
	return hash_table_next(&le->leases, l);
}

/* lessor_find returns the lease with this id, or NULL. */
struct lease *lessor_find(const struct lessor *le, int64_t id);

/* lessor_refresh restarts the time of a lease at now_ns. */
void lessor_refresh(struct lessor *le, struct lease *l, uint64_t now_ns, uint64_t extend_ns);

/* lessor_dismiss_waiters releases the waiters of one lease. */
void lessor_dismiss_waiters(struct lease *l, bool gone);

/* lessor_all returns all leases, in order of expiry. The caller frees the array. */
struct lease **lessor_all(const struct lessor *le);

#endif
