/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The building blocks of the tests of one server. They put server 1 into a situation, call its
 * functions, and check the results. The test plays the other servers. There are four servers, so a
 * majority is three.
 *
 * A log is written as the terms of its entries: "223" has two entries of term 2 and one of term 3.
 */
#ifndef FIGURE2_TESTS_ONE_H
#define FIGURE2_TESTS_ONE_H

#include "checks.h"
#include "rules.h"

#define OTHER_LEADER 4
#define LONGEST_LOG 10
#define ELECTION_TICKS_MAX 500 /* the five seconds that an election may take */
#define SOON 15 /* ticks: enough to apply entries, and less than any election timeout */

#define ONE (&cluster->server[1])

/* The arguments of a call to raft_append_entries. */
struct append {
	int term, prev_index, prev_term;
	const char *entries;
	int commit;
};

/* A candidate's requests for votes, by peer. */
struct requests {
	struct call *to[MAX_SERVERS + 1];
};

/* ---- Questions and their results ---- */

/* one_given describes server 1 for the message of a failure. The texts are formats as in fail(). */
__attribute__((format(printf, 1, 3), format(printf, 2, 3))) void one_given(
	const char *en, const char *zh, ...);

/* one_asked names the last call to server 1 for the message of a failure. */
__attribute__((format(printf, 1, 2))) void one_asked(const char *format, ...);

/* one_complain fails the test. The texts say what went wrong after the last call. */
_Noreturn void one_complain(const struct rule *rule, const char *en, const char *zh);

void expect_text(const struct rule *rule, const char *what, const char *want, const char *got);

void expect_int(const struct rule *rule, const char *what, int want, int got);

void expect_that(const struct rule *rule, const char *what, bool want, bool got);

int one_term_now(void);

void expect_state(const struct rule *rule, int term, bool leads);

/* ---- Time ---- */

/* The cluster's clock stands still, because thousands of cases would exceed a test's time. */
void one_tick(void);

/* A server may apply entries with a later tick. */
void expect_applied(const struct rule *rule, int index);

/* one_next_call ticks server 1 until it calls a peer. It skips the calls up to `since`.
 * Returns: the newest such call. */
struct call *one_next_call(const struct call *since, int peer, enum call_kind kind);

/* ---- Calls to a server ---- */

/* As in a real log, the index and the term of an entry decide its command. */
const struct command *one_command_at(int index, int term);

struct request_vote_reply one_request_vote(int term, int candidate, int index, int log_term);

struct append_entries_reply one_append_at(struct server *s, struct append a);

/* one_spelled returns a log for people: "[2 2 3]". The text is valid until the second call after. */
const char *one_spelled(const char *log);

struct append_entries_reply one_append(struct append a);

struct append_entries_reply one_heartbeat(int term);

struct install_snapshot_reply one_install(int term, int index, int index_term);

void one_take_snapshot(int index);

/* one_submit passes a command to server 1, which should accept it for this index. */
void one_submit(int index);

void one_restart(void);

/* ---- Answers to server 1 ---- */

void one_answer_vote(struct call *call, int term, bool granted);

/* one_answer passes on the reply that network_give() has stored. The student's own code writes the
 * replies to a leader, because the student decides what their hints mean. */
void one_answer(struct call *call);

/* one_bring delivers the leader's calls to a peer until that peer has the entries up to index.
 * Returns: the last call. Its answer has not arrived. */
struct call *one_bring(int peer, int index);

/* ---- Situations ---- */

/* one_begin replaces the first servers with new ones that have empty disks. */
void one_begin(int servers);

/* one_follow begins a situation in which all servers follow a leader, and have this log. */
void one_follow(int term, const char *log, int commit);

/* one_campaign waits until server 1 starts an election. Some servers ignore candidates while they have
 * a leader (section 6 of the paper), so the tests also call it before they ask for a vote. */
struct requests one_campaign(void);

/* one_lead lets server 1 win the next election. Returns: its requests; server 4 has not answered. */
struct requests one_lead(void);

/* expect_log finds the log of a follower with heartbeats, because 3B needs no disk. It asks for the
 * last entry of `log`, and for the next index in each term. */
void expect_log(const struct rule *rule, const char *log);

/* expect_saved checks the log on the disk: the snapshot's last entry, and the entries after it. */
void expect_saved(const struct rule *rule, int index, int term, const char *log);

void expect_vote(const struct rule *rule, bool granted, struct request_vote_reply reply);

#endif
