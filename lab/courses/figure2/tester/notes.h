/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Facts that go with a failure: a server's snapshots, and the calls that the test has made up.
 */
#ifndef FIGURE2_NOTES_H
#define FIGURE2_NOTES_H

#include "network.h"

/* The network reports each InstallSnapshot that leaves, and each one that arrives. */
void notes_sent(const struct call *call);
void notes_received(const struct call *call);

/* notes_on_snapshots says which snapshots a server has loaded, made, received, applied, sent and
 * saved, and where its log begins. It does nothing if the server has had no snapshot. */
void notes_on_snapshots(const struct server *s);

/* notes_on_made_up says that the test has made up a call, and why a right server could send it.
 * `term` is the receiver's term before the call. */
void notes_on_made_up(enum call_kind kind, const union call_args *args, int term);

/* notes_is_short reports whether leaderCommit is past the last entry of a call. */
bool notes_is_short(const struct append_entries_args *args);

#endif
