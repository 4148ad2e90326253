/* SPDX-License-Identifier: Apache-2.0 */
#include "origins.h"

#include "disk_log.h"
#include "lab/tester/tester.h"
#include "raft/memory.h"
#include "safety.h"
#include "specification.h"

#include <string.h>

#define MAX_INDEX (1 << 20) /* no test has so many entries */

struct received {
	struct entry entry; /* without a command, it is the last entry of a snapshot */
	struct received *older;
};

/* The entries that a server has received. It may save them in a later event. */
struct origins {
	long length;
	struct received *by_index[];
};

static bool is_checked(void)
{
	return !run_has_passed && (!verdict->rule || verdict->is_harmless);
}

static const struct received *received_at(const struct server *s, long index)
{
	if (!s->origins || index < 0 || index >= s->origins->length)
		return NULL;
	return s->origins->by_index[index];
}

static bool has_received(const struct server *s, long index, struct entry entry)
{
	for (const struct received *r = received_at(s, index); r; r = r->older)
		if (r->entry.term == entry.term && r->entry.command == entry.command)
			return true;
	return false;
}

static void reserve(struct server *s, long index)
{
	long old = s->origins ? s->origins->length : 0;
	long length = 2 * index + 1;
	size_t item_bytes = sizeof(struct received *);

	if (index < old)
		return;
	s->origins = raft_realloc(s->origins, sizeof(*s->origins) + (size_t)length * item_bytes);
	s->origins->length = length;
	memset(s->origins->by_index + old, 0, (size_t)(length - old) * item_bytes);
}

static void note_entry(struct server *s, long index, struct entry entry)
{
	struct received *received;

	if (index < 0 || index > MAX_INDEX || has_received(s, index, entry))
		return;
	reserve(s, index);
	received = raft_malloc(sizeof(*received));
	*received = (struct received){entry, s->origins->by_index[index]};
	s->origins->by_index[index] = received;
}

void origins_note(const struct call *call)
{
	const struct append_entries_args *append = &call->args.append_entries;
	const struct install_snapshot_args *install = &call->args.install_snapshot;

	if (!is_checked())
		return;
	if (call->kind == INSTALL_SNAPSHOT)
		note_entry(call->to, install->last_included_index,
			(struct entry){.term = install->last_included_term});
	for (long i = 0; call->kind == APPEND_ENTRIES && i < append->n_entries; i++)
		note_entry(call->to, i + 1 + append->prev_log_index, append->entries[i]);
}

static void judge_snapshot_term(const struct server *s)
{
	int index = s->disk.state.last_included_index;
	int saved = s->disk.state.last_included_term;
	int term = disk_log_term(&s->before.state, index);

	if (index <= 0 || saved == term)
		return;
	for (const struct received *r = received_at(s, index); r; r = r->older) {
		if (r->entry.term == saved)
			return;
		if (!r->entry.command)
			term = r->entry.term;
	}
	if (term > 0)
		breaks(SNAPSHOTS,
			"Server %d saves last_included_term %d, but entry %d has term %d.",
			"服务器 %d 保存的 last_included_term 是 %d，但条目 %d 的任期是 %d。", s->id,
			saved, index, term);
}

static bool has_origin(const struct server *s, int index, struct entry entry)
{
	const struct entry *old = disk_log_entry(&s->before.state, index);

	if (has_received(s, index, entry))
		return true;
	if (old && old->term == entry.term)
		return old->command == entry.command;
	/* It may have won the election in this event. */
	return safety_has_led(s, entry.term) || 2 * safety_votes(s, entry.term) > s->cluster->count;
}

void origins_judge(const struct server *s)
{
	const struct persistent_state *disk = &s->disk.state;

	if (!s->disk.changed || !is_checked())
		return;
	judge_snapshot_term(s);
	for (int i = disk_log_change(&s->before.state, disk); i <= disk_log_last(disk); i++) {
		const struct entry *entry = disk_log_entry(disk, i);

		if (entry && !has_origin(s, i, *entry))
			breaks(SAME_ENTRY,
				"Server %d saves entry %d with term %d, but no leader has put this term and command at that index.",
				"服务器 %d 保存了条目 %d（任期 %d），但没有领导者把这个任期和命令放在该索引处。",
				s->id, i, entry->term);
	}
}
