/* SPDX-License-Identifier: Apache-2.0 */
/* thread_role: which of the server's threads is running. Most state has no lock, because one thread
 * owns it (etcdserver.h). Functions that use such state, or that block, assert their thread. A test
 * that stands in for a thread sets the role itself. */
#ifndef SERVER_ETCDSERVER_THREAD_ROLE_H
#define SERVER_ETCDSERVER_THREAD_ROLE_H

enum thread_role {
	THREAD_OTHER, /* main, net, a worker of a pool, or the backend's thread */
	THREAD_RAFT,
	THREAD_WAL,
	THREAD_APPLY,
	THREAD_JOB,
};

/* Each thread sets it when it starts, and while it runs the turn of another (dispatch.c). */
extern thread_local enum thread_role this_thread;

#endif
