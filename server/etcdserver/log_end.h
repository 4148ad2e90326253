/* SPDX-License-Identifier: Apache-2.0 */
/* log_end: the last index of raft's log, and its last change of members. The entries may be neither
 * saved nor applied, so the storage and the membership don't know them yet. Raft thread only. */
#ifndef SERVER_ETCDSERVER_LOG_END_H
#define SERVER_ETCDSERVER_LOG_END_H

#include "raft/raft.h"

struct log_end {
	raft_index last_index;
	raft_index change_index; /* at most last_index; 0: no change is known */
	enum raft_conf_change_type change_type;
	raft_id change_member;
	char *change_urls; /* of that member, as from membership_change_urls */
};

/* log_end_append notes entries that replace the log from their first index on. */
void log_end_append(struct log_end *l, const struct raft_entries *ents);

void log_end_free(struct log_end *l);

#endif
