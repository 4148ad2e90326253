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

/* These say that the test has made up a call, and why a right server could send it. Use them only
 * if that property of the call leads to the failure. */
void notes_on_short_call(void);
void notes_on_late_call(void);

/* notes_is_short reports whether leaderCommit is past the last entry of a call. */
bool notes_is_short(const struct append_entries_args *args);

#endif
