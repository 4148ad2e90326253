/* SPDX-License-Identifier: Apache-2.0 */
/* old_release: detects etcd members in the cluster whose release is too old to run with auth.
 *
 * Each member decides for itself whether to refuse a request when it applies it, and later releases
 * refuse more. They also refuse a key without permission in a nested transaction or on the same
 * lease, and a permission with no key. If an old member lets such a request into the log, only some
 * members apply it, and their data differs forever.
 *
 * This member refuses such requests from its own clients before it proposes them. About the others
 * it can only warn. It can't imitate the oldest release and be sure that all other members do the
 * same: the log records neither which member accepted a request, nor the release of each member. */
#ifndef SERVER_ETCDSERVER_OLD_RELEASE_H
#define SERVER_ETCDSERVER_OLD_RELEASE_H

#include <stdatomic.h>
#include <stdint.h>

struct etcdserver;

struct old_release {
	_Atomic uint64_t member; /* the member that is too old; 0: none is known */
	atomic_uint release;     /* its release, such as 3004023 */
	_Atomic uint64_t warned; /* the member named in the last warning */
};

/* old_release_number converts "3.4.23" to 3004023. Returns: 0 if text is not a release. */
unsigned old_release_number(const char *text);

/* old_release_successor returns the first release of the same minor version that refuses the same
 * requests as this server, or 0 if `release` does so already. */
unsigned old_release_successor(unsigned release);

/* old_release_record records the release that a member reports. Any thread. */
void old_release_record(struct etcdserver *s, uint64_t member, const char *release);

/* old_release_warn logs once that a member is too old; as a warning if auth is on. If auth was just
 * enabled (switched_on), it logs the message again. Any thread. */
void old_release_warn(struct etcdserver *s, bool switched_on);

#endif
