/* SPDX-License-Identifier: Apache-2.0 */
/*
 * What tests are made of: asking the cluster what it thinks, having it agree on commands, letting
 * time pass. A check that is not met ends the test.
 */
#ifndef FIGURE2_CHECKS_H
#define FIGURE2_CHECKS_H

#include "cluster.h"
#include "lab/tester/tester.h"
#include "network.h"
#include "record.h"
#include "safety.h"

/* The tests allow elections a second, which is much more than the paper's timeouts take. */
#define ELECTION_TIMEOUT SECOND

/* The cluster that the test is about: all below that names a server, an entry or a number of
 * servers means this one's. A test finds it running. One that has more of them turns to another by
 * setting it. */
extern struct cluster *cluster;

/* What the tests of parts 3A to 3D, and of courses that stand on them, are about. */
extern const struct world clusters_world;

/* story tells what the test does and finds; it stands in the timeline. */
#define story(...) record_story(cluster, __VA_ARGS__)

/* ---- What happens to servers ---- */

void cluster_connect(int id);
void cluster_disconnect(int id);
void cluster_crash(int id);
void cluster_restart(int id);
void cluster_restart_all(void); /* none of them lives on meanwhile */

/* ---- Who leads ---- */

/* check_one_leader waits up to five seconds for one among the connected servers.
 * Returns: the leader of the highest term. */
int check_one_leader(void);

/* check_no_leader: none of the connected servers believes that it leads. */
void check_no_leader(void);

/* check_terms: all connected servers are in the same term.
 * Returns: that. */
int check_terms(void);

/* ---- What is agreed on ---- */

/* committed_by counts the servers that have applied an entry. */
int committed_by(int index);

void check_not_committed(int index);

/* agreed_at gives what was applied at an index. See safety_agreed(). */
const struct command *agreed_at(int index);

/* agree gives the command to a leader and waits until so many servers have applied it. If that
 * takes more than two seconds, it looks for another leader; but with once, it gives up at once.
 * After ten seconds it gives up, too, which fails the test. Returns: the command's index. */
int agree(const struct command *command, int servers);
int agree_once(const struct command *command, int servers);

/* The same in the background: agreement_begin goes on while time passes, agreement_end waits for
 * it. */
struct agreement *agreement_begin(const struct command *command, int servers);
int agreement_end(struct agreement *a);

/* wait_committed waits until so many servers have applied an entry, half a minute at most.
 * Returns: its command; NULL if a server has got beyond `term` meanwhile (0: any may). */
const struct command *wait_committed(int index, int servers, int term);

/* start gives a command to a server that is up. See raft_start(). */
bool start(int id, const struct command *command, int *index, int *term);

/* command makes one that is `value`; any_command one that is no other. */
const struct command *command(long value);
const struct command *any_command(void);

/* any gives a number from 0 to n - 1. */
int any(int n);

/* after counts servers in a ring: after(id, 1) is the next. */
int after(int id, int n);

#endif
