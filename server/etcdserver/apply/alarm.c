/* SPDX-License-Identifier: Apache-2.0 */
#include "server/etcdserver/apply/alarm.h"

#include <assert.h>
#include <stdlib.h>
#include <string.h>

#include "server/api/etcdserverpb/rpc.pb-c.h"
#include "server/base/log.h"
#include "server/base/util.h"

enum { KEY_MAX = 32 };

void alarms_init(struct alarms *a)
{
	*a = (struct alarms){0};
	pthread_mutex_init(&a->lock, NULL);
}

void alarms_free(struct alarms *a)
{
	free(a->v);
	pthread_mutex_destroy(&a->lock);
}

static int alarm_compare(struct alarm a, struct alarm b)
{
	if (a.kind != b.kind)
		return a.kind < b.kind ? -1 : 1;
	return (a.member > b.member) - (a.member < b.member);
}

/* Finds alarm, or the place where it would be. */
static bool find_alarm(const struct alarms *a, struct alarm alarm, size_t *at)
{
	int order = -1;

	for (*at = 0; *at < a->n; ++*at)
		if ((order = alarm_compare(a->v[*at], alarm)) >= 0)
			break;
	return order == 0;
}

/* Returns: false if the alarm is in the list already. */
static bool add(struct alarms *a, struct alarm alarm)
{
	size_t at;

	if (find_alarm(a, alarm, &at))
		return false;
	a->v = xreallocarray(a->v, a->n + 1, sizeof *a->v);
	memmove(&a->v[at + 1], &a->v[at], (a->n++ - at) * sizeof *a->v);
	a->v[at] = alarm;
	return true;
}

static void summarize(struct alarms *a)
{
	bool nospace = false, corrupt = false;

	for (size_t i = 0; i < a->n; i++) {
		assert(i == 0 || alarm_compare(a->v[i - 1], a->v[i]) < 0);
		nospace |= a->v[i].kind == ETCDSERVERPB__ALARM_TYPE__NOSPACE;
		corrupt |= a->v[i].kind == ETCDSERVERPB__ALARM_TYPE__CORRUPT;
	}
	atomic_store(&a->nospace, nospace);
	atomic_store(&a->corrupt, corrupt);
}

/* --- the bucket ------------------------------------------------------------------- */

static size_t encode(struct alarm alarm, uint8_t key[KEY_MAX])
{
	Etcdserverpb__AlarmMember m = ETCDSERVERPB__ALARM_MEMBER__INIT;

	m.memberid = alarm.member;
	m.alarm = (Etcdserverpb__AlarmType)alarm.kind;
	return etcdserverpb__alarm_member__pack(&m, key);
}

static bool load_one(void *arg, struct backend_value key, struct backend_value value)
{
	struct alarms *a = arg;
	Etcdserverpb__AlarmMember *m =
		etcdserverpb__alarm_member__unpack(NULL, key.len, (const uint8_t *)key.data);

	(void)value;
	if (!m) {
		log_warn("the database holds an alarm that cannot be read; it is left out");
		return true;
	}
	struct alarm alarm = {m->memberid, (uint32_t)m->alarm};
	add(a, alarm);
	etcdserverpb__alarm_member__free_unpacked(m, NULL);
	return true;
}

void alarms_load(struct alarms *a, struct backend *b)
{
	pthread_mutex_lock(&a->lock);
	a->n = 0;
	backend_for_each(b, BACKEND_ALARM, load_one, a);
	summarize(a);
	pthread_mutex_unlock(&a->lock);
}

/* --- changes and queries --------------------------------------------------------------------- */

bool alarms_raise(struct alarms *a, struct backend *b, struct alarm alarm)
{
	uint8_t key[KEY_MAX];

	/* Member 0 with kind 0 encodes to an empty key, which LMDB refuses. Members would disagree
	 * about such an alarm after a restart or a snapshot, so it is never raised. */
	size_t len = encode(alarm, key);
	if (len == 0)
		return false;
	pthread_mutex_lock(&a->lock);
	bool is_new = add(a, alarm);
	if (is_new) {
		summarize(a);
		backend_put(b, BACKEND_ALARM, key, len, "", 0);
	}
	pthread_mutex_unlock(&a->lock);
	return is_new;
}

bool alarms_clear(struct alarms *a, struct backend *b, struct alarm alarm)
{
	uint8_t key[KEY_MAX];

	pthread_mutex_lock(&a->lock);
	size_t at, len = encode(alarm, key);
	bool was = find_alarm(a, alarm, &at);
	if (was) {
		memmove(&a->v[at], &a->v[at + 1], (a->n - at - 1) * sizeof *a->v);
		a->n--;
		summarize(a);
		backend_delete(b, BACKEND_ALARM, key, len);
	}
	pthread_mutex_unlock(&a->lock);
	return was;
}

size_t alarms_list(struct alarms *a, uint32_t kind, struct alarm **list)
{
	size_t n = 0;

	pthread_mutex_lock(&a->lock);
	*list = xreallocarray(NULL, a->n + 1, sizeof **list);
	for (size_t i = 0; i < a->n; i++)
		if (kind == 0 || a->v[i].kind == kind)
			(*list)[n++] = a->v[i];
	pthread_mutex_unlock(&a->lock);
	return n;
}
