/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Functions that read and compare the logs on the servers' disks.
 */
#ifndef FIGURE2_DISK_LOG_H
#define FIGURE2_DISK_LOG_H

#include "cluster.h"

/* Returns: the index of the last entry. */
int disk_log_last(const struct persistent_state *disk);

/* Returns: the entry at index; NULL if it is not in the log. */
const struct entry *disk_log_entry(const struct persistent_state *disk, int index);

/* Returns: the term of an entry in the log, or of the last entry in the snapshot; else -1. */
int disk_log_term(const struct persistent_state *disk, int index);

/* disk_log_has reports whether the log has an entry. Entries in a snapshot always match, because
 * they are committed. */
bool disk_log_has(const struct persistent_state *disk, int index, int term);

/* disk_log_is_ahead reports whether the log is more up to date than one that ends with this entry
 * (section 5.4.1 of the paper). */
bool disk_log_is_ahead(const struct persistent_state *disk, int last_index, int last_term);

/* Returns: the first index after both snapshots at which the two logs differ, or one log ends. */
int disk_log_change(const struct persistent_state *disk, const struct persistent_state *later);

/* Returns: the index of the first entry of `disk` that `later` lacks; 0 if there is none. */
int disk_log_lost(const struct persistent_state *disk, const struct persistent_state *later);

/* Returns: the index of a command; 0 if it is not in the log. */
int disk_log_find(const struct persistent_state *disk, const struct command *command);

/* disk_log_anywhere reports whether any server has an entry. If so, a leader created it. */
bool disk_log_anywhere(const struct cluster *c, int index, int term);

#endif
