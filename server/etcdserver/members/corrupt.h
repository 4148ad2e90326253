/* SPDX-License-Identifier: Apache-2.0 */
/* corrupt: checks that all members hold the same data. As in etcd, members compare hashes of their
 * keys (hash_kv.h) through GET /members/hashkv on the peer port. A member with wrong data gets the
 * alarm CORRUPT, which stops all writes until an operator has dealt with it. There are three
 * checks:
 *
 * - At startup, a member that has data compares it with the others' before it serves clients. It
 *   does not start if the data differs (--feature-gates=InitialCorruptCheck=true).
 * - Periodically, the leader compares the data of all members (--corrupt-check-time).
 * - After compactions, the leader compares the hashes that they computed. The majority decides
 *   which member is wrong (--feature-gates=CompactHashCheck=true, --compact-hash-check-time).
 *
 * corrupt_compare.h has the rules. */
#ifndef SERVER_ETCDSERVER_CORRUPT_H
#define SERVER_ETCDSERVER_CORRUPT_H

#include <stdatomic.h>

#include "server/etcdserver/members/corrupt_compare.h"
#include "server/net/net.h"

struct etcdserver;
struct peers;

struct corrupt {
	struct net_timer periodic, compactions;
	atomic_bool in_progress; /* a job runs a check; there is at most one */
	int64_t checked;         /* owned by that check: the last compaction that all agree on */
};

/* corrupt_check_first is the check at startup. Call it after etcdserver_connect and before
 * etcdserver_start. Returns: false if this member must not start. */
bool corrupt_check_first(struct etcdserver *s);

/* Start and stop the other two checks, in net's thread. */
void corrupt_begin(struct peers *p);
void corrupt_end(struct peers *p);

#endif
