/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Tells a fault of figure2.c from a fault of the service on top of it.
 *
 * A test of the service also fails if Raft stalls, and no function of Raft is running then. So this
 * file watches whether each server that reaches a majority has a leader, and applies its entries.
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

static struct watch {
	const struct server *server;
	long at;
	enum { NOTHING, LEADER, ENTRY } awaits;
	long since;
	int applied; /* since then */
} watches[MAX_NODES];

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

void blame_note_event(const struct request_io *request)
{
	const struct snapshot *snapshot = request ? request->args : NULL;

	if (!request)
		watch(running.server);
	else if (request->kind == START)
		has_wrong_argument |= !command_exists(request->args);
	else if (request->kind == COMPACT)
		has_wrong_argument |= !snapshot || snapshot->index != request->index;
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
