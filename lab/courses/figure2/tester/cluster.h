/* SPDX-License-Identifier: Apache-2.0 */
/*
 * A cluster: servers with their disks, each with a student's raft in it and a service on top, which
 * applies what is committed and checks that all apply the same.
 *
 * A process may have several. They live in one logical time, draw from the same chance (clock.h),
 * and have nothing else in common.
 *
 * Lives and links are those of raft/simulation/network.h. Its letters are calls here, each of which
 * has an answer that comes later, or never (network.h).
 */
#ifndef FIGURE2_CLUSTER_H
#define FIGURE2_CLUSTER_H

#include "../figure2.h"
#include "lab/tester/clock.h"
#include "lab/tester/running.h"
#include "raft/simulation/network.h"

#define MOST_SERVERS 7

struct command {
	long value;
	int size; /* in bytes, as far as calls and logs are measured */

	/* Of an application's command: */
	const void *bytes;
	char label[24]; /* as it stands in the timeline's logs */
	void *from;     /* whose it is */
};

struct snapshot {
	int index; /* it is the service's state after this entry */

	/* Of an application's snapshot: */
	const void *bytes;
	int size;
};

struct persister {
	struct persistent_state state;
	struct entry *log; /* what state.log points to */
	int log_room;
	bool changed; /* since record.c looked last */
};

struct apply_ch {
	int last_applied;
	int last_snapshot; /* raft_snapshot() has been called for this index */
};

struct server;

/* What stands on Raft, if that is more than the checks: another course's. Its functions are called
 * where the servers' are; apply and restore within one of a student's raft, so they only take note.
 */
struct application {
	void (*start)(struct server *s);
	void (*stop)(struct server *s);
	void (*tick)(struct server *s);
	void (*apply)(struct server *s, int index, const struct command *command);
	void (*restore)(struct server *s, const struct snapshot *snapshot);
};

struct server {
	struct peers peers; /* the first member: who has this has the server */
	int id;
	struct cluster *cluster;
	struct raft_host *host; /* in the cluster's net */
	struct raft *raft;      /* NULL: it is down */
	struct persister disk;
	struct apply_ch service;
	struct replica *replica; /* an application's */

	/* What is known of it while the run is recorded. */
	struct persister before; /* its disk, before the function that runs now */
	struct conduct *conduct; /* referee.c */
	struct commits *commits; /* commits.c */
};

/* What kind of cluster it is: that of a test, for instance. */
struct setting {
	int servers; /* MOST_SERVERS at most */
	bool unreliable;
	bool saves;        /* servers have to save what they know: from 3C on */
	bool snapshots;    /* services make one every SNAPSHOT_INTERVAL entries */
	bool without_raft; /* the application is all that its servers have */
	const struct application *application; /* NULL: none */
	int most_log_bytes;                    /* for that; 0: make no snapshots */
	int number;                            /* the application's for the cluster */
};

/* As struct test wants it: SERVERS(3, .saves = true). */
#define SERVERS(...)                                                                               \
	&(const struct setting)                                                                    \
	{                                                                                          \
		.servers = __VA_ARGS__                                                             \
	}

struct cluster {
	struct setting is;
	int count;
	struct server *server; /* [1..count] */
	bool shaky;            /* see cluster_has_spoken */
	int max_applied;

	/* Its network: network.h. */
	struct raft_network net;
	bool long_reordering;
	long calls; /* so far */
	long bytes; /* in calls and answers */

	struct safety *safety; /* what is known of it: safety.c */
	struct record *record; /* NULL: the run is not recorded */
	struct cluster *next;
};

/* All of this process, the latest first. */
extern struct cluster *clusters;

#define TICK (10 * MS)
#define SNAPSHOT_INTERVAL 10

/* cluster_new starts a cluster, whose servers are all connected. */
struct cluster *cluster_new(const struct setting *setting);

/* cluster_divide: server id is on side[id] now, and reaches only those on the same. */
void cluster_divide(struct cluster *c, const int side[]);

void server_connect(struct server *s, bool connected);
bool server_is_connected(const struct server *s);
bool server_takes_part(const struct server *s); /* it is up and connected */
void server_crash(struct server *s);
void server_restart(struct server *s);

/* cluster_has_spoken: a server has given a vote, or won an election. In a shaky cluster it may
 * crash right after that, and come back at once: what it has said must hold all the same. */
void cluster_has_spoken(struct server *s);

/* command_new makes a command, which lives as long as the test. */
const struct command *command_new(long value, int size);

/* ---- The student's functions ---- */

/* These stand around each call of a function of the student's. */
void server_enter(struct server *s, const char *function);
void server_leave(struct server *s);
void client_enter(struct cluster *c, int client, const char *function);

/* A function of a server's, for WITHIN(). */
struct running function_of(struct server *s, const char *function);

bool server_get_state(struct server *s, int *term);
bool server_start(struct server *s, const struct command *command, int *index, int *term);

#endif
