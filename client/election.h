/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The queue behind lock and elect (clientv3/concurrency). Each waiting client writes a key under a
 * common prefix, with a lease that expires if the client dies. The oldest key is first in line.
 */
#ifndef CLIENT_ELECTION_H
#define CLIENT_ELECTION_H

#include "client/command.h"
#include "client/rpc.h"
#include "server/api/etcdserverpb/rpc.pb-c.h"

/* A place in the queue, and the lease that keeps it. */
struct election;

/* election_open connects, gets a lease of ttl seconds, keeps it alive, and takes over the signals
 * of job_signals(). Before that, these signals end the program. A second signal always does, unless
 * it is for a job, or a program has only repeated the first one within a second.
 * Requires:  session_open(). No other thread runs.
 * Ownership: the caller ends *out with election_close().
 * Returns:   CTL_OK; or the exit code, after printing the error. */
int election_open(struct ctl *ctl, int64_t ttl, struct election **out);

/* election_close frees e, and revokes the lease if that is possible quickly. NULL is allowed. */
void election_close(struct election *e);

/* election_rpc is the connection; a signal interrupts it. */
struct rpc *election_rpc(struct election *e);

/* election_enter writes the key under name/ with value, and waits to be first. If that fails, it
 * deletes the key.
 * Returns: NULL; `expired` if the key was deleted meanwhile, with its lease or by a client; or
 *          another error. */
const char *election_enter(
	struct election *e, const char *name, const char *value, const char *expired);

/* election_key is the key that was written, election_revision the store's
 * revision when it was found to be the first. */
const char *election_key(const struct election *e);
int64_t election_revision(const struct election *e);

/* election_get reads that key. Returns: NULL and the answer, or the error. */
const char *election_get(struct election *e, const Etcdserverpb__RangeResponse **r);

/* election_hold keeps the first place until a signal arrives, and then leaves.
 * Returns: NULL; `lost` as soon as the key is deleted or its lease may have expired; or another
 *          error. */
const char *election_hold(struct election *e, const char *lost);

/* election_guard arranges for another thread to call on_loss, once, if the key is deleted or its
 * lease may have expired. After success, the next call for e must be election_end_guard().
 * Returns: NULL; `lost` if that has already happened; or another error. */
const char *election_guard(struct election *e, void (*on_loss)(struct ctl *ctl), const char *lost);

/* election_end_guard asks the server whether the key has existed all the time.
 * Returns: NULL if it has; `lost`; or another error. */
const char *election_end_guard(struct election *e, const char *lost);

/* election_signalled reports whether a signal has arrived. */
bool election_signalled(struct election *e);

/* election_leave revokes the lease, which deletes the key. Returns: NULL, or the error. */
const char *election_leave(struct election *e);

#endif
