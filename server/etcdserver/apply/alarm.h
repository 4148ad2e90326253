/* SPDX-License-Identifier: Apache-2.0 */
/* alarm: which member has raised which alarm (etcd's api/v3alarm). Alarms are raised and cleared
 * through the log. The apply thread changes them, and any thread may read them. They are stored in
 * the backend's bucket `alarm`: each key is an encoded AlarmMember. */
#ifndef SERVER_ETCDSERVER_ALARM_H
#define SERVER_ETCDSERVER_ALARM_H

#include <pthread.h>
#include <stdatomic.h>
#include <stddef.h>
#include <stdint.h>

#include "server/mvcc/backend.h"

/* The kinds are those of etcdserverpb.AlarmType. Other kinds can be raised, but have no effect. */
struct alarm {
	uint64_t member;
	uint32_t kind;
};

struct alarms {
	pthread_mutex_t lock;
	struct alarm *v; /* sorted by kind and member, without duplicates */
	size_t n;
	atomic_bool nospace, corrupt; /* whether any member has raised it */
};

void alarms_init(struct alarms *a);
void alarms_free(struct alarms *a);

/* alarms_load replaces the alarms in memory with those stored in b. */
void alarms_load(struct alarms *a, struct backend *b);

/* alarms_raise adds an alarm and writes it to b. Returns: false if it was raised already. */
bool alarms_raise(struct alarms *a, struct backend *b, struct alarm alarm);
/* alarms_clear removes an alarm. Returns: false if it was not raised. */
bool alarms_clear(struct alarms *a, struct backend *b, struct alarm alarm);

/* alarms_list copies the alarms of this kind, or all if kind is 0. The list has room for one more.
 * Ownership: the caller frees *list. Returns: the number of alarms. */
size_t alarms_list(struct alarms *a, uint32_t kind, struct alarm **list);

#endif
