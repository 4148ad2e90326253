/* SPDX-License-Identifier: Apache-2.0 */
#include "shard_history.h"

#include "lab/labkit/language.h"
#include "log_lines.h"
#include "participants.h"
#include "texts.h"

#include <stdio.h>
#include <string.h>

#define KEPT 256 /* for each shard */
#define SHOWN_MOVES 4
#define SHOWN_WRITES 2
#define TEXT_BYTES 120

struct execution {
	unsigned long number; /* counts the executions of its shard */
	int group, client;
	char key[KEY_ROOM];    /* "": a FREEZE, INSTALL or DELETE */
	char text[TEXT_BYTES]; /* the request and its reply */
	int repeats;
	int holder; /* a new move began at the wrong group, and this one had the shard; or 0 */
};

/* These are not on the heap, because a test measures that. */
static struct shard_log {
	unsigned long count;
	struct execution ring[KEPT];
	struct execution stray; /* the first with a holder. The ring may have dropped it. */
	int num, holder;        /* of the newest move; holder 0: the shard has never moved */
} logs[SHARDS];

static struct {
	bool is_set;
	int shard;
	char key[KEY_ROOM];
} focus;

static bool is_move(const struct request *request)
{
	return request->op == FREEZE || request->op == INSTALL || request->op == DELETE;
}

/* Returns: the request's shard, and its key or ""; -1 if a student has sent a wrong shard. */
static int place_of(const struct request *request, char key[KEY_ROOM])
{
	snprintf(key, KEY_ROOM, "%.*s", is_move(request) ? 0 : KEY_ROOM - 1, request->key);
	if (!is_move(request))
		return shard_of(key);
	return request->shard >= 0 && request->shard < SHARDS ? request->shard : -1;
}

/* ---- During the run ---- */

void shard_history_forget(void)
{
	for (struct shard_log *log = logs; log < logs + SHARDS && wants_timeline; log++) {
		log->count = 0;
		log->stray.holder = 0;
		log->num = log->holder = 0;
	}
}

void shard_history_focus(const struct request *request)
{
	if (!wants_timeline)
		return;
	if (request)
		focus.shard = place_of(request, focus.key);
	if (!verdict_list_events)
		verdict_list_events = shard_history_show;
	focus.is_set = request && focus.shard >= 0;
}

/* Returns: the group that has the shard, if this FREEZE begins a new move at another; or 0. */
static int follow_move(struct shard_log *log, int group, const struct request *move)
{
	int holder = log->holder ? log->holder : 1;
	bool is_new = move->num > log->num;

	if (move->op == FREEZE && is_new && group != holder)
		return holder;
	if (move->op == INSTALL && is_new) {
		log->num = move->num;
		log->holder = group;
	}
	return 0;
}

void shard_history_note(
	int group, int client, const struct request *request, const struct reply *reply)
{
	if (!wants_timeline)
		return;
	bool is_write = request->op == PUT || step_in(request);

	if (!is_move(request) && !(is_write && reply->error == OK))
		return;
	struct execution e = {.group = group, .client = client};
	int shard = place_of(request, e.key);

	if (shard < 0)
		return;
	struct shard_log *log = &logs[shard];
	struct execution *last = &log->ring[log->count % KEPT];

	snprintf(e.text, sizeof(e.text), "%.70s -> %.40s", full_request_text(request, false),
		full_reply_text(request, reply));
	if (log->count > 0 && last->group == group && last->client == client &&
		strcmp(last->text, e.text) == 0) {
		last->repeats++;
		return;
	}
	if (is_move(request) && client != 0)
		e.holder = follow_move(log, group, request);
	e.number = ++log->count;
	log->ring[e.number % KEPT] = e;
	if (e.holder && !log->stray.holder)
		log->stray = e;
}

/* ---- After a failure ---- */

static void show(const struct execution *e)
{
	char times[32] = "";

	if (e->repeats > 0)
		snprintf(times, sizeof(times), "%d x ", e->repeats + 1);
	verdict_add_history("  ");
	if (e->client != 0)
		verdict_add_history(WORDS("client %d at ", "客户端 %d，"), e->client);
	verdict_add_history(WORDS("group %d: %s%s\n", "组 %d：%s%s\n"), e->group, times, e->text);
	if (e->holder)
		verdict_add_history(
			WORDS("    but the shard was in group %d\n", "    但该分片当时在组 %d\n"),
			e->holder);
}

void shard_history_show(void)
{
	const struct shard_log *log = &logs[focus.is_set ? focus.shard : 0];
	const struct execution *shown[SHOWN_MOVES + SHOWN_WRITES];
	int moves = 0;
	int writes = 0;

	if (!focus.is_set || verdict->history[0])
		return;
	for (unsigned long n = log->count; n > 0 && log->count - n < KEPT; n--) {
		const struct execution *e = &log->ring[n % KEPT];

		if (!e->key[0] && moves < SHOWN_MOVES)
			shown[writes + moves++] = e;
		else if (e->key[0] && strcmp(e->key, focus.key) == 0 && writes < SHOWN_WRITES)
			shown[moves + writes++] = e;
	}
	if (moves + writes == 0)
		return;
	if (writes == 0)
		verdict_add_history(
			WORDS("The last moves of shard %d:\n", "分片 %d 最近的迁移：\n"),
			focus.shard);
	else
		verdict_add_history(
			WORDS("The last changes of key %s, and moves of its shard %d:\n",
				"键 %s 最近的改动，以及它所在分片 %d 最近的迁移：\n"),
			key_text(focus.key), focus.shard);
	if (log->stray.holder && log->stray.number < shown[moves + writes - 1]->number) {
		show(&log->stray);
		verdict_add_history("  ...\n");
	}
	for (int i = moves + writes - 1; i >= 0; i--)
		show(shown[i]);
}
