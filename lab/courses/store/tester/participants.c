/* SPDX-License-Identifier: Apache-2.0 */
#include "participants.h"

#include "groups.h"
#include "raft/memory.h"
#include "shard_history.h"
#include "specification.h"
#include "unit.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

const struct rule TRANSACTION_1[] = {
	{"Transaction 1", {"All of a transaction takes place, or none of it.",
				  "事务要么全部生效，要么完全不生效。"}}};

const struct rule PARTICIPANT_1[] = {{"Participant 1",
	{"A key is locked from a TXN_YES until the FINISH of the same transaction, and only then, also across restarts and moves. TXN_LOCKED names that transaction and its home.",
		"从投出 TXN_YES 到同一事务的 FINISH，键一直被锁定，且仅在此期间被锁定，重启和迁移之后也是如此。TXN_LOCKED 给出该事务及其 home。"}}};

const struct rule PARTICIPANT_2[] = {{"Participant 2",
	{"A PREPARE gets TXN_YES if the key is free and the access can take place. A GET then returns the key's value.",
		"如果键未被锁定且该访问可以生效，PREPARE 就得到 TXN_YES；GET 同时返回键的值。"}}};

const struct rule PARTICIPANT_3[] = {{"Participant 3",
	{"The first proposal for a transaction is its decision for ever, also across restarts and moves.",
		"事务的第一个提议就是它的决定，永不改变，重启和迁移之后也是如此。"}}};

const struct rule PARTICIPANT_4[] = {
	{"Participant 4", {"A prepared PUT takes place at its FINISH with commit, and only then.",
				  "已准备的 PUT 在且仅在表示提交的 FINISH 到达时生效。"}}};

const struct rule PARTICIPANT_5[] = {
	{"Participant 5", {"A DELETE removes the shard's locks, together with its keys.",
				  "DELETE 在删除分片的键的同时，也删除它的锁。"}}};

/* ---- Steps on their way ---- */

/* The `data` of a GET that carries a step. */
struct wrapped {
	struct txn_request step;
	int *executions; /* by groups that served its shard */
};

static const char *address_of(const struct txn_request *step)
{
	return step->step == TXN_DECIDE ? step->home : step->access.key;
}

static const struct wrapped *wrapped_in(const struct request *request)
{
	return request->op == GET && request->data ? data_bytes(request->data).at : NULL;
}

const struct txn_request *step_in(const struct request *request)
{
	bool may_be_step = request->op == GET && data_size(request->data) == sizeof(struct wrapped);

	return may_be_step ? &wrapped_in(request)->step : NULL;
}

const char *step_text(const struct txn_request *step)
{
	static char text[ESCAPED_BYTES + 40];
	const char *outcome = step->commit ? "commit" : "abort";

	if (step->step == TXN_PREPARE)
		snprintf(text, sizeof(text), "PREPARE %d %s %s", step->id,
			step->access.op == GET ? "GET" : "PUT", key_text(step->access.key));
	else if (step->step == TXN_DECIDE)
		snprintf(text, sizeof(text), "DECIDE %d %s", step->id, outcome);
	else
		snprintf(text, sizeof(text), "FINISH %d %s %s", step->id,
			key_text(step->access.key), outcome);
	return text;
}

const char *status_text(enum txn_status status)
{
	static const char *const name[] = {"TXN_YES", "TXN_NO", "TXN_LOCKED", "TXN_WRONG_GROUP"};

	return (unsigned)status <= TXN_WRONG_GROUP ? name[status] : "?";
}

struct request step_wrap(const struct txn_request *step)
{
	struct wrapped wrapped = {*step, raft_calloc(1, sizeof(int))};
	struct request request = {
		.op = GET, .data = data_of((struct bytes){&wrapped, sizeof(wrapped)})};

	snprintf(request.key, sizeof(request.key), "%s", address_of(step));
	snprintf(request.value, sizeof(request.value), "%.*s", VALUE_ROOM - 1, step_text(step));
	return request;
}

struct txn_reply step_unwrap(const struct reply *reply)
{
	return *(const struct txn_reply *)data_bytes(reply->data).at;
}

void participants_execute(struct replica *r, const struct request *request, struct reply *reply)
{
	const struct wrapped *wrapped = wrapped_in(request);
	static struct txn_request lent;
	struct txn_reply step_reply = {0};

	if (!wrapped) {
		WITHIN(function_of(r->server, "participant_do"),
			participant_do(r->participant, request, reply));
		return;
	}
	lent = wrapped->step;
	WITHIN(function_of(r->server, "participant_step"),
		participant_step(r->participant, &lent, &step_reply));
	lent = (struct txn_request){.home = STALE, .access = {.key = STALE, .value = STALE}};
	reply->error = step_reply.status == TXN_WRONG_GROUP ? WRONG_GROUP : OK;
	reply->data = data_of((struct bytes){&step_reply, sizeof(step_reply)});
	/* replica.c compares the values that the servers of a group return. */
	snprintf(reply->value, sizeof(reply->value), "%s", status_text(step_reply.status));
}

/* ---- Facts ---- */

#define BUCKETS 4093

static struct facts {
	int id;
	enum outcome decision;
	enum outcome shown;      /* see facts_outcome_shown() */
	char shown_at[KEY_ROOM]; /* "": to the client */
	bool is_ending;          /* a DECIDE or a FINISH has been executed */
	struct facts *next;
} *all_facts[BUCKETS]; /* by id */

static struct held {
	struct txn_request prepare;
	bool is_repeated;
	struct held *next;
} *all_held;

/* The latest move of each shard, and the group that serves it. 0: it is on its way. */
static struct place {
	int num, group;
} places[SHARDS];

static struct move {
	int group;
	struct request request;
	struct move *next;
} *all_moves;

void facts_forget(void)
{
	memset(all_facts, 0, sizeof(all_facts));
	memset(places, 0, sizeof(places));
	all_held = NULL;
	all_moves = NULL;
}

static struct facts *facts_of(int id)
{
	struct facts **first = &all_facts[id % BUCKETS], *facts = *first;

	while (facts && facts->id != id)
		facts = facts->next;
	if (!facts) {
		facts = raft_calloc(1, sizeof(*facts));
		*facts = (struct facts){.id = id, .next = *first};
		*first = facts;
	}
	return facts;
}

enum outcome decision_of(int id)
{
	return facts_of(id)->decision;
}

void facts_outcome_shown(int id, bool commit, const char *key)
{
	struct facts *facts = facts_of(id);
	const char *here = key ? key : "", *there = facts->shown_at;

	if (facts->shown == UNDECIDED) {
		facts->shown = commit ? COMMITS : ABORTS;
		snprintf(facts->shown_at, KEY_ROOM, "%s", here);
	}
	if (facts->shown == (commit ? COMMITS : ABORTS))
		return;
	here = key_text(here);
	there = key_text(there);
	if (*here && *there)
		violates_safety(TRANSACTION_1,
			"half of transaction %d takes place: its PUT of %s is executed, and its PUT of %s is dropped",
			"事务 %d 只生效了一半：它对 %s 的 PUT 已执行，对 %s 的 PUT 却被丢弃", id,
			commit ? here : there, commit ? there : here);
	if (commit == (key != NULL))
		violates_safety(TRANSACTION_1,
			"the client is told that transaction %d has aborted, but its PUT of %s is executed",
			"客户端得知事务 %d 已中止，但它对 %s 的 PUT 已执行", id,
			key ? here : there);
	violates_safety(TRANSACTION_1,
		"the client is told that transaction %d has committed, but its PUT of %s is dropped",
		"客户端得知事务 %d 已提交，但它对 %s 的 PUT 被丢弃", id, key ? here : there);
}

/* link_to returns the link to a transaction's lock on a key. *link is NULL if there is none. */
static struct held **link_to(int id, const char *key)
{
	struct held **link = &all_held;

	while (*link &&
		((*link)->prepare.id != id || strcmp((*link)->prepare.access.key, key) != 0))
		link = &(*link)->next;
	return link;
}

/* blocker returns a transaction other than `id` whose lock forbids this access; 0: none. */
static int blocker(const struct request *access, int id)
{
	for (const struct held *h = all_held; h; h = h->next)
		if (h->prepare.id != id && strcmp(h->prepare.access.key, access->key) == 0 &&
			(access->op == PUT || h->prepare.access.op == PUT))
			return h->prepare.id;
	return 0;
}

static struct request access_to(enum op op, const char *key)
{
	struct request request = {.op = op};

	snprintf(request.key, sizeof(request.key), "%s", key);
	return request;
}

const char *key_locked_by(int id)
{
	for (const struct held *h = all_held; h; h = h->next)
		if (h->prepare.id == id && !h->is_repeated)
			return h->prepare.access.key;
	return NULL;
}

static int group_of(const char *key)
{
	const struct place *place = &places[shard_of(key)];

	return place->num == 0 ? 1 : place->group;
}

/* ---- GET, PUT and moves ---- */

/* judge_plain checks the reply to a GET or PUT outside a transaction. `after` is the request that
 * the group has executed just before, or "". */
static void judge_plain(int g, struct model *values, const struct request *request,
	const struct reply *reply, const char *after)
{
	struct request put = access_to(PUT, request->key);
	int holder = blocker(request, 0);
	struct reply want;
	char what[2 * ESCAPED_BYTES];

	if (reply->error == WRONG_GROUP && (group_of(request->key) != g || blocker(&put, 0)))
		return;
	snprintf(what, sizeof(what), "%s%s%s %s", after, *after ? ", " : "",
		request->op == GET ? "GET" : "PUT", key_text(request->key));
	if (group_of(request->key) != g)
		unmet_safety(SHARD_1,
			"%s: group %d replies %s, but the shard is frozen or in another group, so the reply should be WRONG_GROUP",
			"%s：组 %d 的应答为 %s，但该分片已冻结或在其他组中，应答应为 WRONG_GROUP",
			what, g, reply_text(request, reply));
	/* Either the step has not locked the key, or participant_do() ignores the lock. */
	if (holder && strcmp(running.function, "participant_step") == 0)
		verdict_blame(NULL);
	if (holder)
		unmet_safety(PARTICIPANT_1,
			"%s: group %d replies %s, but transaction %d has locked the key, so the reply should be WRONG_GROUP",
			"%s：组 %d 的应答为 %s，但事务 %d 已锁定该键，应答应为 WRONG_GROUP", what,
			g, reply_text(request, reply), holder);
	if (reply->error == WRONG_GROUP)
		unmet(PARTICIPANT_1,
			"%s: group %d replies WRONG_GROUP, but it serves the shard, and the key should not be locked",
			"%s：组 %d 的应答为 WRONG_GROUP，但它服务该分片，且该键不应被锁定", what,
			g);
	want = model_do(values, request);
	if (!same_reply(request, &want, reply))
		unmet_safety(PARTICIPANT_4, "%s: group %d replies %s, but the reply should be %s",
			"%s：组 %d 的应答为 %s，应为 %s", what, g, reply_text(request, reply),
			reply_text(request, &want));
}

/* look_at checks a key with a GET, so that a mistake shows in the request that makes it. */
static void look_at(struct replica *r, struct model *values, const char *key, const char *after)
{
	struct request get = access_to(GET, key);
	struct reply reply = {0};

	if (group_of(key) != r->number)
		return;
	participants_execute(r, &get, &reply);
	judge_plain(r->number, values, &get, &reply, after);
}

static void judge_move(struct replica *r, struct model *values, const struct request *request)
{
	static const char *const name[] = {
		[FREEZE] = "FREEZE", [INSTALL] = "INSTALL", [DELETE] = "DELETE"};
	struct move *move = raft_calloc(1, sizeof(*move));
	struct place *place = &places[request->shard];
	const char *key;

	*move = (struct move){r->number, *request, all_moves};
	all_moves = move;
	if (request->op == FREEZE && request->num > place->num)
		*place = (struct place){request->num, 0};
	if (request->op == INSTALL && request->num == place->num && place->group == 0)
		place->group = move->group;
	for (int i = 0; (key = model_key(values, i)) != NULL; i++)
		if (shard_of(key) == request->shard)
			look_at(r, values, key, name[request->op]);
}

void moves_repeat(void)
{
	struct client *of_group[MAX_GROUPS + 1] = {0};

	for (const struct move *move = all_moves; move; move = move->next) {
		struct client **client = &of_group[move->group];

		if (!*client)
			*client = client_new(group[move->group]);
		(*client)->is_aside = true;
		client_ask(*client, &move->request);
		client_wait(*client);
	}
}

/* ---- Steps ---- */

static void judge_locked(const struct txn_request *step, const struct txn_reply *reply)
{
	const struct held *held = *link_to(reply->holder, step->access.key);

	if (*link_to(step->id, step->access.key))
		unmet(PARTICIPANT_2,
			"%s gets TXN_LOCKED, but this transaction has a lock on the key",
			"%s 得到 TXN_LOCKED，但该事务已持有这个键的锁", step_text(step));
	if (!held)
		unmet(PARTICIPANT_1,
			"%s gets TXN_LOCKED with the holder %d, which has no lock on this key",
			"%s 得到 TXN_LOCKED，持有者为 %d，但该事务并未锁定这个键", step_text(step),
			reply->holder);
	if (strncmp(reply->home, held->prepare.home, KEY_ROOM) != 0)
		unmet(PARTICIPANT_1,
			"%s gets TXN_LOCKED with the home \"%s\", but the holder's home is \"%s\"",
			"%s 得到 TXN_LOCKED，其中 home 为 \"%s\"，但持有者的 home 是 \"%s\"",
			step_text(step), key_text(reply->home), key_text(held->prepare.home));
}

static void judge_prepare(
	struct model *values, const struct wrapped *wrapped, const struct txn_reply *reply)
{
	const struct txn_request *step = &wrapped->step;
	struct request get = access_to(GET, step->access.key);
	struct reply now = model_do(values, &get);
	struct held **link = link_to(step->id, get.key);
	bool can = step->access.op == GET || step->access.version == now.version;
	int holder = blocker(&step->access, step->id);

	if (reply->status == TXN_LOCKED) {
		judge_locked(step, reply);
		return;
	}
	if (reply->status == TXN_NO && (!can || (!*link && facts_of(step->id)->is_ending)))
		return;
	if (holder)
		unmet_safety(PARTICIPANT_1, "%s gets %s, but transaction %d has locked the key",
			"%s 得到 %s，但事务 %d 已锁定该键", step_text(step),
			status_text(reply->status), holder);
	if (!can && now.error == NO_KEY)
		unmet_safety(PARTICIPANT_2,
			"%s gets %s, but the PUT has version %d, and a missing key has version 0",
			"%s 得到 %s，但 PUT 的版本为 %d，而不存在的键的版本为 0", step_text(step),
			status_text(reply->status), step->access.version);
	if (!can)
		unmet_safety(PARTICIPANT_2,
			"%s gets %s, but the PUT has version %d, and the key has %d",
			"%s 得到 %s，但 PUT 的版本为 %d，而键的版本为 %d", step_text(step),
			status_text(reply->status), step->access.version, now.version);
	if (reply->status != TXN_YES)
		unmet(PARTICIPANT_2, "%s gets %s, but the access can take place",
			"%s 得到 %s，但该访问可以生效", step_text(step),
			status_text(reply->status));
	if (step->access.op == GET && !same_reply(&get, &now, &reply->read))
		unmet_safety(PARTICIPANT_2, "%s reads %s, but should read %s",
			"%s 读到 %s，应为 %s", step_text(step), reply_text(&get, &reply->read),
			reply_text(&get, &now));
	if (!*link) {
		*link = raft_calloc(1, sizeof(**link));
		**link = (struct held){*step, *wrapped->executions > 0, NULL};
	}
}

static void judge_decide(const struct txn_request *step, const struct txn_reply *reply)
{
	struct facts *facts = facts_of(step->id);
	enum txn_status want;

	facts->is_ending = true;
	if (facts->decision == UNDECIDED)
		facts->decision = step->commit ? COMMITS : ABORTS;
	want = facts->decision == COMMITS ? TXN_YES : TXN_NO;
	if (reply->status != want)
		unmet_safety(PARTICIPANT_3,
			"%s gets %s, but after the first proposal for this transaction the reply should be %s",
			"%s 得到 %s，但根据该事务的第一个提议，应答应为 %s", step_text(step),
			status_text(reply->status), status_text(want));
}

static void judge_finish(
	struct model *values, const struct txn_request *step, const struct txn_reply *reply)
{
	struct held **link = link_to(step->id, step->access.key), *held = *link;

	facts_of(step->id)->is_ending = true;
	if (reply->status != TXN_YES)
		unmet(PARTICIPANT_4, "%s gets %s, but the reply to a FINISH is TXN_YES",
			"%s 得到 %s，但 FINISH 的应答应为 TXN_YES", step_text(step),
			status_text(reply->status));
	if (!held)
		return;
	if (held->prepare.access.op == PUT)
		facts_outcome_shown(step->id, step->commit, step->access.key);
	if (step->commit)
		model_do(values, &held->prepare.access);
	*link = held->next;
	free(held);
}

static void judge_step(struct replica *r, struct model *values, const struct wrapped *wrapped)
{
	const struct txn_request *step = &wrapped->step;
	struct txn_reply reply = step_unwrap(&r->reply);
	int g = r->number;
	bool serves = group_of(address_of(step)) == g;

	if (serves && reply.status == TXN_WRONG_GROUP)
		unmet(SHARD_2, "%s gets TXN_WRONG_GROUP, but group %d serves the shard of %s",
			"%s 得到 TXN_WRONG_GROUP，但组 %d 服务 %s 所在的分片", step_text(step), g,
			key_text(address_of(step)));
	if (!serves && reply.status != TXN_WRONG_GROUP)
		unmet_safety(SHARD_1, "%s gets %s, but group %d does not serve the shard of %s",
			"%s 得到 %s，但组 %d 并不服务 %s 所在的分片", step_text(step),
			status_text(reply.status), g, key_text(address_of(step)));
	if (!serves)
		return;
	narrate_all("Group %d executes %s: %s", "组 %d 执行 %s：%s", g, step_text(step),
		status_text(reply.status));
	if (step->step == TXN_PREPARE)
		judge_prepare(values, wrapped, &reply);
	else if (step->step == TXN_DECIDE)
		judge_decide(step, &reply);
	else
		judge_finish(values, step, &reply);
	++*wrapped->executions;
	look_at(r, values, address_of(step), step_text(step));
}

static bool judges_copied_state;

bool participants_judge_copied_state(void)
{
	return judges_copied_state;
}

/* After a move, judge_move() has checked the keys, but not the decisions and the prepared PUTs. */
static bool needs_moved_records(const struct txn_request *step)
{
	return step->step != TXN_PREPARE && places[shard_of(address_of(step))].num > 0;
}

void participants_judge(struct replica *r, struct model *values, const struct request *request)
{
	const struct wrapped *wrapped = wrapped_in(request);
	struct running student = function_of(r->server, "participant_do");

	judges_copied_state = r->restores > 0 || (wrapped && needs_moved_records(&wrapped->step));
	shard_history_focus(request);
	/* gdb stops in the function that is running when a rule is broken. */
	if (wrapped)
		WITHIN(function_of(r->server, "participant_step"), judge_step(r, values, wrapped));
	else if (request->op == GET || request->op == PUT)
		WITHIN(student, judge_plain(r->number, values, request, &r->reply, ""));
	else
		WITHIN(student, judge_move(r, values, request));
	shard_history_focus(NULL);
	judges_copied_state = false;
}
