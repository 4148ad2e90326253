/* SPDX-License-Identifier: Apache-2.0 */
/* The state of the whole server, for the files that start it, stop it, and run its threads. Other
 * files include only the header of the part that they need. */
#ifndef SERVER_ETCDSERVER_INTERNAL_H
#define SERVER_ETCDSERVER_INTERNAL_H

#include "server/auth/auth.h"
#include "server/etcdserver/admission.h"
#include "server/etcdserver/apply/alarm.h"
#include "server/etcdserver/apply/apply_thread.h"
#include "server/etcdserver/auth_calls.h"
#include "server/etcdserver/entry_payload.h"
#include "server/etcdserver/etcdserver.h"
#include "server/etcdserver/jobs.h"
#include "server/etcdserver/members/peers.h"
#include "server/etcdserver/raft_thread.h"
#include "server/etcdserver/thread_role.h"
#include "server/etcdserver/trace.h"
#include "server/etcdserver/wal_thread.h"
#include "server/lease/lessor.h"
#include "server/mvcc/kvstore.h"
#include "server/mvcc/watch_hub.h"

struct etcdserver {
	/* Constant once etcdserver_open has returned, unless they are atomic. */
	const struct config *cfg;
	uint64_t member_id;
	uint64_t request_timeout_ns;
	int lock_fd;      /* of the data directory */
	bool joins;       /* this start joins an existing cluster */
	char *discovered; /* the members found in DNS, in the form of --initial-cluster; or NULL */
	atomic_bool expelled; /* it has been removed from its cluster */

	struct backend *backend;
	struct kvstore *kv;
	struct lessor *lessor;
	struct auth_store *auth;
	struct alarms alarms;
	struct membership members;
	struct watch_hub *watch;

	struct raft_thread raft;
	struct wal_thread wal;
	struct apply_thread apply;
	struct peers peers;
	struct admission admission;
	struct wait wait;            /* the calls whose proposals are under way */
	_Atomic uint64_t removal_id; /* of the last call that asked to remove this member */
	struct auth_calls auth_calls;
	struct jobs jobs;
	struct work_pool readers; /* for long answers */
	struct trace *trace;      /* for --lab-page */

	/* As in etcd's idutil: two bytes of the member's id, then a counter. Ours starts at a
	 * random value. */
	uint64_t id_prefix;
	_Atomic uint64_t id_suffix;

	/* Any thread may read these. The raft thread writes term, leader and committed. The apply
	 * thread writes applied and revision. `stopped` is never cleared. */
	_Atomic uint64_t term, leader, committed, applied;
	_Atomic int64_t revision;
	atomic_bool stopped;       /* no more calls are accepted */
	atomic_bool database_full; /* the changes that wait for the database are at their limit */
	struct mail wake, wake_apply, stop_raft, stop_wal, stop_apply;

	/* startup.c */
	uint64_t publish_id;       /* of the entry by which this start publishes the member */
	atomic_bool published;     /* that entry is applied, and so are all earlier ones */
	sem_t recovered;           /* ends etcdserver_recover */
	raft_index recovery_index; /* the last entry at the start; 0 if the database had it */
	uint64_t progress_ns;      /* main thread only: when it last saw an entry applied */
	atomic_bool open;          /* to clients */
	atomic_bool logged_ready;
};

/* etcdserver_release closes everything that is open, and frees s. Requires: no thread of s runs. */
bool etcdserver_release(struct etcdserver *s);

/* etcdserver_install replaces all state that was built from the log with the leader's snapshot at
 * m->at, and sets m->error. Apply thread. */
void etcdserver_install(struct etcdserver *s, struct install_msg *m);

/* The threads' main functions; the argument is the struct etcdserver. */
void *etcdserver_raft_main(void *s);
void *etcdserver_apply_main(void *s);

/* startup_campaign lets a lone voter campaign without waiting for a timeout. As soon as the voter
 * has applied its committed entries, its clock is advanced tick by tick, so the election starts in
 * the normal way. startup_publish sends this member's name and client URLs to the others through
 * the log. Raft thread. */
void startup_campaign(struct etcdserver *s);
void startup_publish(struct etcdserver *s, uint64_t now_ns);

/* startup_published is called when the entry with this id has published this member's attributes.
 * Earlier starts have left such entries too. The entry of this start follows all entries that were
 * committed before the start, so those are applied by then. Apply thread. */
void startup_published(struct etcdserver *s, uint64_t id, const char *attributes);

#endif
