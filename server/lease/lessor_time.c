/* SPDX-License-Identifier: Apache-2.0 */
/* The leader's part: leases run out, and are renewed. */
#include <assert.h>
#include <stdlib.h>

#include "server/lease/lessor_internal.h"
#include "server/metrics/metrics.h"
#include "server/base/util.h"

void lessor_refresh(struct lessor *le, struct lease *l, uint64_t now_ns, uint64_t extend_ns)
{
	int64_t seconds = l->remaining_ttl ? l->remaining_ttl : l->ttl;

	assert(le->primary); /* elsewhere no lease runs out */

	l->expiry_ns = now_ns + extend_ns + (uint64_t)seconds * SECOND_NS;
	due_heap_set(&le->heap, &l->due, l->expiry_ns);
}

void lessor_set_delay(struct lessor *le, uint64_t delay_ns)
{
	le->delay_ns = delay_ns;
}

/* Leases that end by this time have expired. A delay revives no lease that may be revoked. */
static uint64_t expiry_time(const struct lessor *le, uint64_t now_ns)
{
	uint64_t delayed_ns = now_ns > le->delay_ns ? now_ns - le->delay_ns : 0;

	return delayed_ns > le->expired_by_ns ? delayed_ns : le->expired_by_ns;
}

/* --- leading -------------------------------------------------------------------------- */

/* No more than three quarters of what can be revoked shall run out in any second:
 * those that come too early are put off, so that new leases, too, are revoked in
 * time. le->leases.n leases, in the order of their expiry. */
static void spread(struct lessor *le, uint64_t now_ns, uint64_t extend_ns)
{
	const uint64_t per_second = LESSOR_REVOKE_RATE * 3 / 4;
	struct lease **all = lessor_all(le);
	uint64_t window_ns = all[0]->expiry_ns, end_ns = window_ns + SECOND_NS, in_window = 0;

	for (size_t i = 0; i < le->leases.n; i++) {
		struct lease *l = all[i];
		if (l->expiry_ns > end_ns) {
			window_ns = l->expiry_ns;
			end_ns = window_ns + SECOND_NS;
			in_window = 1;
			continue;
		}
		if (++in_window <= per_second)
			continue;
		/* Its place in the window is where so many before it are gone. */
		uint64_t at_ns = in_window * SECOND_NS / per_second;
		uint64_t behind_ns = l->expiry_ns - window_ns;
		uint64_t delay_ns = at_ns > behind_ns ? at_ns - behind_ns : 0;
		end_ns = window_ns + at_ns;
		lessor_refresh(le, l, now_ns, extend_ns + delay_ns);
	}
	free(all);
}

void lessor_promote(struct lessor *le, uint64_t now_ns, uint64_t extend_ns)
{
	le->primary = true;
	for (struct lease *l = lessor_next(le, NULL); l; l = lessor_next(le, l))
		lessor_refresh(le, l, now_ns, extend_ns);
	if (le->leases.n >= LESSOR_REVOKE_RATE)
		spread(le, now_ns, extend_ns);
}

void lessor_demote(struct lessor *le)
{
	le->primary = false;
	due_heap_clear(&le->heap);
	for (struct lease *l = lessor_next(le, NULL); l; l = lessor_next(le, l))
		l->expiry_ns = UINT64_MAX;
	lessor_dismiss(le);
}

bool lessor_is_primary(const struct lessor *le)
{
	return le->primary;
}

/* --- renewing -------------------------------------------------------------------------- */

enum lessor_error lessor_renew(struct lessor *le, int64_t id, uint64_t now_ns, int64_t *ttl)
{
	struct lease *l = lessor_find(le, id);

	if (!le->primary)
		return LESSOR_NOT_PRIMARY;
	if (!l)
		return LESSOR_NOT_FOUND;
	if (l->expiry_ns <= expiry_time(le, now_ns))
		return LESSOR_EXPIRED;
	l->remaining_ttl = 0;
	lessor_refresh(le, l, now_ns, 0);
	*ttl = l->ttl;
	metrics_inc(METRICS_LEASE_RENEWED);
	return LESSOR_OK;
}

void lessor_wait(struct lessor *le, int64_t id, struct lessor_waiter *w)
{
	struct lease *l = lessor_find(le, id);

	assert(l);
	w->next = l->waiters;
	l->waiters = w;
}

void lessor_dismiss_waiters(struct lease *l, bool gone)
{
	struct lessor_waiter *w = l->waiters, *next;

	l->waiters = NULL;
	for (; w; w = next) {
		next = w->next;
		w->done(w, gone);
	}
}

void lessor_dismiss(struct lessor *le)
{
	for (struct lease *l = lessor_next(le, NULL); l; l = lessor_next(le, l))
		lessor_dismiss_waiters(l, false);
}

/* --- running out ------------------------------------------------------------------------- */

size_t lessor_expired(
	struct lessor *le, uint64_t now_ns, uint64_t retry_ns, int64_t *ids, size_t max)
{
	struct due *d;
	size_t n = 0;

	le->expired_by_ns = expiry_time(le, now_ns);
	while (n < max && (d = due_heap_first(&le->heap)) && d->ns <= le->expired_by_ns) {
		ids[n++] = container_of(d, struct lease, due)->id;
		due_heap_set(&le->heap, d, now_ns + retry_ns);
	}
	return n;
}

uint64_t lessor_due_ns(const struct lessor *le)
{
	const struct due *d = due_heap_first(&le->heap);

	return d ? d->ns : UINT64_MAX;
}
