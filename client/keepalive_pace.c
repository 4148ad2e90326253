/* SPDX-License-Identifier: Apache-2.0 */
#include "client/keepalive_pace.h"

/* keepalive_pace_tick rounds a time up to the next half second since the stream began. etcd's
 * client polls for due renewals at this interval. */
static int64_t keepalive_pace_tick(const struct keepalive_pace *k, int64_t time)
{
	return k->start +
	       (time - k->start + KEEPALIVE_PAUSE_NS - 1) / KEEPALIVE_PAUSE_NS * KEEPALIVE_PAUSE_NS;
}

void keepalive_pace_stream(struct keepalive_pace *k, int64_t now)
{
	k->start = k->next = now;
}

void keepalive_pace_asked(struct keepalive_pace *k, int64_t now)
{
	k->next = now + KEEPALIVE_PAUSE_NS;
}

void keepalive_pace_answered(struct keepalive_pace *k, int64_t now, int64_t ttl)
{
	int64_t ttl_max = (INT64_MAX - now) / KEEPALIVE_SECOND / 2;

	if (ttl > ttl_max) /* avoids an overflow */
		ttl = ttl_max;
	k->next = keepalive_pace_tick(k, now + ttl * KEEPALIVE_SECOND / 3);
	k->deadline = now + ttl * KEEPALIVE_SECOND;
}

int64_t keepalive_pace_until(const struct keepalive_pace *k)
{
	return k->next < k->deadline ? k->next : k->deadline;
}
