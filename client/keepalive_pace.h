/* SPDX-License-Identifier: Apache-2.0 */
/* When to renew a lease: the schedule of etcd's client. The caller supplies the time. */
#ifndef CLIENT_KEEPALIVE_PACE_H
#define CLIENT_KEEPALIVE_PACE_H

#include <stdint.h>

#define KEEPALIVE_SECOND INT64_C(1000000000)
#define KEEPALIVE_PAUSE_NS (KEEPALIVE_SECOND / 2) /* between retries */

/* All times are nanoseconds of one clock. */
struct keepalive_pace {
	int64_t start;    /* of the stream */
	int64_t next;     /* when to renew */
	int64_t deadline; /* when the lease may have expired */
};

/* keepalive_pace_stream: a stream begins now, and the lease is renewed at once. */
void keepalive_pace_stream(struct keepalive_pace *k, int64_t now);

/* keepalive_pace_asked: a request has been sent. */
void keepalive_pace_asked(struct keepalive_pace *k, int64_t now);

/* keepalive_pace_answered: the lease lives for ttl (> 0) seconds from now on; the
 * next request is due after a third of them. */
void keepalive_pace_answered(struct keepalive_pace *k, int64_t now, int64_t ttl);

/* keepalive_pace_until returns the time of the next renewal, or the deadline if that is earlier. */
int64_t keepalive_pace_until(const struct keepalive_pace *k);

#endif
