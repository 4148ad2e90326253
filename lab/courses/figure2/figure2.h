/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Raft from an empty file: the interface.
 *
 * You write figure2.c: one server of a Raft cluster. Figure 2 of the paper ("In Search of an
 * Understandable Consensus Algorithm", extended version) describes it, and Figure 13 adds
 * snapshots. This header is the only other file that you need to read. It has two halves: the
 * functions that you write, and the functions that you can call.
 *
 * Events, not threads
 *
 * In MIT's lab, a server is a few goroutines that share a lock. Here it is a struct that receives
 * events: a call arrives, an answer arrives, time passes, a client sends a command. You write one
 * function for each kind of event. The function changes the struct, may call other servers, and
 * returns. Nothing else runs at the same time, so you need no lock and never wait. A call never
 * blocks. Its answer arrives later as a separate event, or it never arrives.
 *
 * So you won't meet data races. A run depends only on your code and on one number, the seed. A test
 * that takes a minute of the cluster's time takes milliseconds of real time. A run that fails will
 * fail again at the same moment, as often as you repeat it, also in gdb. The hard parts of Raft
 * remain: answers to old calls, two leaders at the same time, and logs that disagree.
 *
 *	in MIT's lab                           here
 *	Make(peers, me, persister, applyCh)    raft_make(), with the same four arguments
 *	Start, GetState, Snapshot, Kill        raft_start(), raft_get_state(), ...
 *	peers[i].Call("Raft.RequestVote", ..)  call_request_vote(): returns at once
 *	Call() returns true                    raft_request_vote_answered()
 *	Call() returns false, after a while    nothing happens
 *	the handler RequestVote(args, reply)   raft_request_vote()
 *	ticker(), time.Sleep(), time.Now()     raft_tick(), every 10 ms
 *	applyCh <- ApplyMsg{...}               apply_command(), apply_snapshot()
 *	labgob, persister.Save()               persister_save(): no encoding needed
 *	the lock, -race, killed()              not needed
 *	rand                                   random_between()
 *	tester.Annotate()                      annotate()
 *
 * Servers and log entries are numbered from 1, so you can use 0 for "none".
 *
 * Memory: pointers in the arguments of your function are valid until it returns. Copy the data that
 * you want to keep. The given functions copy the data that you pass to them. Commands and snapshots
 * are the exception: they stay valid until the test ends, and they never change. Keep the pointer,
 * and never free it.
 *
 * Static and global variables: each server has its own copy, and a crash resets it, as in a real
 * program. If they take more than 4 KB, the servers share them in most runs, to save time. So keep
 * a server's state in its struct.
 */
#ifndef FIGURE2_H
#define FIGURE2_H

#include <stdbool.h>

/* ==== Entries, calls and replies =========================================================== */

struct command;  /* a client's request; only the tester looks inside */
struct snapshot; /* the service's state after some entry; only the tester looks inside */

/* Every entry holds a command that a client has passed to raft_start(). A new leader must not append
 * the no-op entry of section 8: as in MIT's lab, the tests expect a client's command at every index.
 * The paper needs the no-op for reads that bypass the log, and there are none here. */
struct entry {
	int term; /* the term in which a leader received the command */
	const struct command *command;
};

struct request_vote_args {
	int term;
	int candidate_id;
	int last_log_index;
	int last_log_term;
};

struct request_vote_reply {
	int term;
	bool vote_granted;
};

struct append_entries_args {
	int term;
	int leader_id;
	int prev_log_index;
	int prev_log_term;
	const struct entry *entries; /* the entries after prev_log_index; none in a heartbeat */
	int n_entries;
	int leader_commit;
};

struct append_entries_reply {
	int term;
	bool success;
	/* Not in the figure. A follower that refuses a call can put hints here (end of section
	 * 5.3), so that nextIndex can go back by more than one entry per call. You decide what
	 * these fields mean. */
	int xterm, xindex, xlen;
};

/* As in Figure 13, but a snapshot is sent in one piece: `offset` and `done` are not needed. */
struct install_snapshot_args {
	int term;
	int leader_id;
	int last_included_index;
	int last_included_term;
	const struct snapshot *snapshot;
};

struct install_snapshot_reply {
	int term;
};

/* ==== The functions that you write ========================================================= */

struct raft; /* a server; you choose its fields */

struct peers;
struct persister;
struct apply_ch;

/* raft_make starts server number `me` of a cluster of peers->count servers. If this is a restart,
 * persister_read() returns the state that the server saved last.
 * Returns: the server. The three pointers stay valid until raft_kill(). */
struct raft *raft_make(
	struct peers *peers, int me, struct persister *persister, struct apply_ch *apply_ch);

/* raft_kill frees the server, because it has crashed or the test is over. No event follows. */
void raft_kill(struct raft *r);

/* raft_tick is called every 10 ms. It is your only clock. */
void raft_tick(struct raft *r);

/* raft_get_state stores the server's current term in *term. The tester and the service call it.
 * Returns: whether the server believes that it is the leader. */
bool raft_get_state(struct raft *r, int *term);

/* raft_start asks the server to append a client's command to the log. It does not wait for
 * agreement, and the command may never be committed.
 * Returns: false if the server is not the leader; then it does nothing. Otherwise true; then *index
 *          is the index that the command will have if it is ever committed, and *term is the
 *          current term. */
bool raft_start(struct raft *r, const struct command *command, int *index, int *term);

/* raft_snapshot reports that the service has made a snapshot of all entries up to and including
 * index. Drop those entries and save the snapshot, at once or within 100 ms. You need this function
 * from part 3D on. It is never called while another of your Raft functions is running. */
void raft_snapshot(struct raft *r, int index, const struct snapshot *snapshot);

/* These functions handle a call from another server. Fill in the reply. All of its fields start as
 * 0 or false. */
void raft_request_vote(
	struct raft *r, const struct request_vote_args *args, struct request_vote_reply *reply);
void raft_append_entries(
	struct raft *r, const struct append_entries_args *args, struct append_entries_reply *reply);
void raft_install_snapshot(struct raft *r, const struct install_snapshot_args *args,
	struct install_snapshot_reply *reply);

/* These functions handle the answer of server `peer` to one of your calls. `args` is a copy of the
 * arguments that you sent. Each call is answered at most once. You may have made other calls since
 * then, and their answers may have arrived first. */
void raft_request_vote_answered(struct raft *r, int peer, const struct request_vote_args *args,
	const struct request_vote_reply *reply);
void raft_append_entries_answered(struct raft *r, int peer, const struct append_entries_args *args,
	const struct append_entries_reply *reply);
void raft_install_snapshot_answered(struct raft *r, int peer,
	const struct install_snapshot_args *args, const struct install_snapshot_reply *reply);

/* ==== The functions that you can call ====================================================== */

/* ---- The other servers ---- */

struct peers {
	int count; /* the number of servers, including this one; their ids are 1 to count */
};

/* These functions call another server. The network may lose, delay or reorder calls and answers. */
void call_request_vote(struct peers *peers, int peer, const struct request_vote_args *args);
void call_append_entries(struct peers *peers, int peer, const struct append_entries_args *args);
void call_install_snapshot(struct peers *peers, int peer, const struct install_snapshot_args *args);

/* ---- The disk ---- */

/* The state that survives a crash. If a server has never saved anything, all fields are 0. */
struct persistent_state {
	int current_term;
	int voted_for; /* 0: nobody */

	/* The snapshot, and the last entry that it replaces. 0 and NULL if there is no snapshot. */
	int last_included_index;
	int last_included_term;
	const struct snapshot *snapshot;

	const struct entry *log; /* the entries from last_included_index + 1 on */
	int log_length;
};

/* persister_save writes the state to the disk. It replaces everything that was saved before.
 * Each state that you save must be safe to restart from, even if you save again at once. */
void persister_save(struct persister *persister, const struct persistent_state *state);

/* Returns: the state that was saved last. It is valid until the next persister_save(). */
const struct persistent_state *persister_read(struct persister *persister);

/* ---- The service that runs on Raft ---- */

/* apply_command passes a committed entry to the service. Apply each index once, in order. After a
 * restart, begin again at index 1, or at the first index after the snapshot if there is one. */
void apply_command(struct apply_ch *apply_ch, int index, const struct command *command);

/* apply_snapshot replaces the service's state with a snapshot from another server. The next command
 * to apply is at index + 1. After a restart, the service loads the saved snapshot itself. */
void apply_snapshot(
	struct apply_ch *apply_ch, int index, int term, const struct snapshot *snapshot);

/* ---- Random numbers and notes ---- */

/* random_between returns a random number from low to high, both included. The seed decides the
 * numbers, so you can repeat a run. Don't read a clock or /dev/urandom. */
int random_between(int low, int high);

/* annotate adds your own text to the timeline, at the current server and time:
 *
 *	annotate("voting for %d in term %d", args->candidate_id, args->term);
 */
#define annotate(...) annotate_at(__LINE__, __VA_ARGS__)
void annotate_at(int line, const char *format, ...) __attribute__((format(printf, 2, 3)));

#endif
