/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Tells a fault of figure2.c from a fault of the service on top of it.
 *
 * A test of the service also fails if Raft stalls, and no function of Raft is running then. So this
 * file watches whether each server that reaches a majority has a leader, and applies its entries.
 * It also checks what figure2.h promises for raft_start() and raft_snapshot().
 */
#include "tester_host.h"

#include "../tester/disk_log.h"
#include "lab/tester/tester.h"
#include "lab/tester/verdict.h"

#include <string.h>

#define WATCH_US (100 * MS)
#define RELIABLE_STALL_US (900 * MS) /* the service's shortest deadline is one second */
#define UNRELIABLE_STALL_US (5 * SECOND)
#define ELECTION_US (5 * SECOND)
#define SNAPSHOT_MS 100 /* by figure2.h */

static struct watch {
	const struct server *server;
	long at;
	enum { NOTHING, LEADER, ENTRY } awaits;
	long since;
	int applied; /* since then */
} watches[MAX_NODES];

/* A server's calls since its last restart. */
static struct promises {
	const struct server *server;
	unsigned incarnation;
	int checked;        /* the last applied entry that was compared with its raft_start() */
	int snapshot_index; /* of the first raft_snapshot() that the disk may still lack */
	long snapshot_ms;   /* the node's time at that call */
} promises[MAX_NODES];

static bool has_wrong_argument;

static bool are_linked(const struct server *a, const struct server *b)
{
	const struct cluster *c = a->cluster;

	if (a == b)
		return true;
	return raft_network_route(&c->net, a->id, b->id) == RAFT_ROUTE_OPEN &&
	       raft_network_route(&c->net, b->id, a->id) == RAFT_ROUTE_OPEN &&
	       !c->dropped[a->id][b->id] && !c->dropped[b->id][a->id];
}

static bool reaches_majority(const struct server *s)
{
	int servers = 0;

	for (int id = 1; id <= s->cluster->count; id++)
		servers += are_linked(s, &s->cluster->server[id]);
	return 2 * servers > s->cluster->count;
}

/* Returns: the leader with the highest term, which may be out of reach; or NULL. */
static struct server *last_leader(const struct cluster *c, int *its_term)
{
	struct server *leader = NULL;
	int term;

	*its_term = 0;
	for (struct server *s = c->server + 1; s <= c->server + c->count; s++) {
		if (s->raft && server_get_state(s, &term) && term > *its_term) {
			leader = s;
			*its_term = term;
		}
	}
	return leader;
}

/* A leader commits entries of earlier terms only together with one of its own. */
static int awaited_by(const struct server *s)
{
	int term;
	const struct server *leader = last_leader(s->cluster, &term);

	if (!reaches_majority(s))
		return NOTHING;
	if (!leader)
		return LEADER;
	if (!are_linked(s, leader) || !reaches_majority(leader))
		return NOTHING;
	const struct persistent_state *disk = &leader->disk.state;
	int last = disk_log_last(disk);
	int due = disk_log_term(disk, last) == term ? last : leader->service.last_applied;

	return s->service.last_applied < due ? ENTRY : NOTHING;
}

static void watch(const struct server *s)
{
	struct watch *w = &watches[slot_of(s)];
	long now = clock_now();

	if (now - w->at < WATCH_US)
		return;
	struct watch next = {s, now, awaited_by(s), now, s->service.last_applied};
	bool was_down = now - w->at > 2 * WATCH_US;

	if (next.awaits == w->awaits && next.applied == w->applied && !was_down)
		next.since = w->since;
	*w = next;
}

static struct promises *promises_of(const struct server *s)
{
	struct promises *p = &promises[slot_of(s)];

	if (p->server != s || p->incarnation != s->host->incarnation)
		*p = (struct promises){.server = s, .incarnation = s->host->incarnation};
	return p;
}

static void note_start(const struct request_io *request)
{
	struct command *command = (struct command *)request->args;

	has_wrong_argument |= !command_exists(command);
	if (has_wrong_argument || !request->leads)
		return;
	command->starts++;
	command->index = request->index;
	command->term = request->term;
}

/* Raft may append a command after raft_start() has returned. So this waits until it is applied. */
static void check_start(const struct server *s, int index)
{
	const struct entry *entry = disk_log_entry(&s->disk.state, index);
	const struct command *command = entry ? entry->command : NULL;

	/* A service that starts a command twice gets two entries. */
	if (!command || command->starts != 1)
		return;
	if (command->index == index && command->term == entry->term)
		return;
	if (!blame_raft())
		return;
	running_judged = "raft_start";
	fail("raft_start() returned index %d and term %d for a command, but server %d has committed it at index %d, with term %d",
		"raft_start() 为一条命令返回了索引 %d 和任期 %d，但服务器 %d 把它提交在索引 %d，任期为 %d",
		command->index, command->term, s->id, index, entry->term);
}

static bool lacks_snapshot(const struct server *s)
{
	return s->disk.state.last_included_index < promises_of(s)->snapshot_index;
}

static void note_snapshot(const struct server *s, const struct request_io *request)
{
	const struct snapshot *snapshot = request->args;

	has_wrong_argument |= !snapshot || snapshot->index != request->index;
	if (lacks_snapshot(s))
		return;
	promises_of(s)->snapshot_index = request->index;
	promises_of(s)->snapshot_ms = nodes[slot_of(s)]->now;
}

void blame_check_snapshot(const struct server *s)
{
	if (!s->raft || !lacks_snapshot(s))
		return;
	const struct promises *p = promises_of(s);
	long ms = nodes[slot_of(s)]->now - p->snapshot_ms;

	if (ms <= SNAPSHOT_MS || !blame_raft())
		return;
	running_judged = "raft_snapshot";
	fail("the log of server %d is too long: raft_snapshot() was called for index %d, but %ld ms later the disk still lacks that snapshot. The limit is %d ms",
		"服务器 %d 的日志过长：已为索引 %d 调用 raft_snapshot()，但 %ld 毫秒后磁盘上仍没有该快照。时限是 %d 毫秒",
		s->id, p->snapshot_index, ms, SNAPSHOT_MS);
}

void blame_note_event(const struct request_io *request)
{
	const struct server *s = running.server;
	struct promises *p = promises_of(s);

	if (!request)
		watch(s);
	else if (request->kind == START)
		note_start(request);
	else if (request->kind == COMPACT)
		note_snapshot(s, request);
	while (p->checked < s->service.last_applied)
		check_start(s, ++p->checked);
}

bool blame_raft(void)
{
	if (has_wrong_argument)
		return false;
	verdict->is_about_file_below = true;
	return true;
}

static bool has_stalled(const struct watch *w)
{
	if (!w->server || !w->server->raft || w->awaits == NOTHING)
		return false;
	long limit = w->server->cluster->is.unreliable ? UNRELIABLE_STALL_US : RELIABLE_STALL_US;

	return w->at - w->since >= (w->awaits == LEADER ? ELECTION_US : limit);
}

static void describe_stall(const struct watch *w)
{
	const struct server *s = w->server;
	double seconds = (double)(w->at - w->since) / SECOND;

	if (s->cluster->is.number > 0) {
		ADD(verdict->text[0], ". In group %d", s->cluster->is.number);
		ADD(verdict->text[1], "。在组 %d 中，", s->cluster->is.number);
	} else {
		ADD(verdict->text[0], ". At that time");
		ADD(verdict->text[1], "。此时，");
	}
	if (w->awaits == LEADER) {
		ADD(verdict->text[0], ", a connected majority has had no leader for %.1f s",
			seconds);
		ADD(verdict->text[1], "连通的多数服务器已有 %.1f 秒没有领导者", seconds);
		return;
	}
	ADD(verdict->text[0],
		", Raft has not applied entry %d at server %d for %.1f s, although a connected leader has it",
		w->applied + 1, s->id, seconds);
	ADD(verdict->text[1], "连通的领导者已有条目 %d，但 Raft 在服务器 %d 上 %.1f 秒都没有应用它",
		w->applied + 1, s->id, seconds);
}

const struct server *blame_stall(void)
{
	bool has_waited = verdict->ending == FAILED && !verdict->is_unsafe && !running.function;

	if (!has_waited || (verdict->rule && !verdict->is_harmless && !verdict->is_stall))
		return NULL;
	for (const struct watch *w = watches; w < watches + MAX_NODES; w++) {
		if (!has_stalled(w) || !blame_raft())
			continue;
		describe_stall(w);
		verdict->rule = NULL;
		return w->server;
	}
	return NULL;
}
