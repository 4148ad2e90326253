/* SPDX-License-Identifier: Apache-2.0 */
/* net: the one thread that serves all connections. It sleeps until a connection is ready, a task is
 * posted, or a timer is due. Then it runs one turn, in this order:
 *
 *   connections   input from clients is read, and becomes requests         (conn.h)
 *   the round     these requests are handed over together                  (net_new)
 *   tasks         answers, posted by any thread                            (net_post)
 *   output        each connection with output is written to, once
 *
 * So under any load, a turn wakes the other threads once and writes once to each connection. Code
 * in this thread must never block.
 *
 * It waits by epoll. io_uring passes many calls to the kernel at once, but with 64 connections that
 * saved no kernel time (8 to 9 us per answer with either; Linux 6.18). Most of that time is spent
 * in TCP. */
#ifndef SERVER_NET_NET_H
#define SERVER_NET_NET_H

#include <stddef.h>
#include <stdint.h>

#include "server/base/due_heap.h"
#include "server/base/mailbox.h"
#include "server/base/util.h"

struct net;

#define NET_SECOND_NS SECOND_NS

/* net_new makes a net that does not run yet. round(arg), which may be NULL, is called between the
 * connections' input and the tasks, and again at the end of the turn. */
struct net *net_new(void (*round)(void *arg), void *arg);

/* net_start starts the thread, and net_stop ends it. Close all connections before net_free. */
void net_start(struct net *n);
void net_stop(struct net *n);
void net_free(struct net *n);

/* --- tasks ------------------------------------------------------------------------- */

/* Embed a task in the struct that it works on. Don't post it again before it has run. */
struct net_task {
	struct mail mail;
	bool posted; /* net.c sets it: it has not run yet */
	void (*run)(struct net_task *t);
};

/* net_post schedules t->run(t) in net's thread. Any thread; never fails. */
void net_post(struct net *n, struct net_task *t);

/* net_do runs run(arg) in net's thread, and waits for it. Any other thread. */
void net_do(struct net *n, void (*run)(void *arg), void *arg);

/* --- in net's thread only ------------------------------------------------------------ */

struct net_timer {
	struct due due; /* due.at is 0: it is not set */
	void (*run)(struct net_timer *t);
};

/* net_timer_set schedules t->run(t) for due_ns (of net_now). This replaces an earlier setting. */
void net_timer_set(struct net *n, struct net_timer *t, uint64_t due_ns);
void net_timer_clear(struct net *n, struct net_timer *t);

/* net_now is the time at which this turn has begun. */
uint64_t net_now(const struct net *n);

/* A file descriptor that epoll watches. */
struct net_watch {
	void (*ready)(struct net_watch *w, uint32_t events);
};

/* net_watch registers fd for these epoll events. Returns: false if epoll_ctl() fails. */
bool net_watch(struct net *n, int fd, uint32_t events, struct net_watch *w);

/* net_unwatch stops watching an fd that stays open. Events that have already arrived are still
 * delivered in this turn. */
void net_unwatch(struct net *n, int fd);

/* net_later schedules t->run(t) for the end of this turn. By then no event refers to anything that
 * was closed during the turn. */
void net_later(struct net *n, struct net_task *t);

/* net_buffer holds the input of a connection until the next connection is read. */
enum { NET_BUFFER = 64 * 1024 };
uint8_t *net_buffer(struct net *n);

/* net_scratch returns an empty text for use during one call. */
struct strbuf *net_scratch(struct net *n);

/* net_again starts the next turn without sleeping, because work is left. */
void net_again(struct net *n);

/* A connection that has output. */
struct net_output {
	struct net_output *next;
	bool queued;
	void (*flush)(struct net_output *o);
};

/* net_flush_soon schedules o->flush(o) for the end of this turn. */
void net_flush_soon(struct net *n, struct net_output *o);

#endif
