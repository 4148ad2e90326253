/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The service on each server: the student's rsm with a state machine on Raft, or in part 2 the
 * student's store alone.
 */
#ifndef STORE_SERVICE_H
#define STORE_SERVICE_H

#include "calls.h"

/* Kinds of servers: for struct test. */
extern const struct application unreplicated_store; /* a student's store, without Raft */
extern const struct application counter_on_rsm;
extern const struct application store_on_rsm;
extern const struct application group_on_rsm;
extern const struct application participant_on_rsm;

/* Returns: the sum in a server's counter. */
int counted_by(int server);

/* Returns: the time so far in which no request has waited for a Raft with threads. Such a Raft may
 * send its entries only with its heartbeats, and a test of speed is about store.c. */
long clock_of_service(void);

/* The sizes of the log and of the snapshot on a server's disk, in bytes (0: no snapshot). */
int persister_size(const struct server *s);
int snapshot_bytes(const struct server *s);

/* Returns: the part of persister_size() that the server has applied, so a snapshot can replace
 * it. */
int applied_bytes(const struct server *s);

/* check_raft_compacts fails if a Raft with threads has not saved the service's snapshot in time.
 * Call it before you blame store.c for a long log. */
void check_raft_compacts(const struct server *s);

#endif
