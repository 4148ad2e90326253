/* SPDX-License-Identifier: Apache-2.0 */
#include "clients.h"

#include "unit.h"
#include "faults.h"
#include "history.h"
#include "lab/labkit/language.h"
#include "pending_reply.h"
#include "requests.h"
#include "shard_history.h"
#include "specification.h"
#include "raft/memory.h"
#include "model.h"
#include "service.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

/* ---- Clients ---- */

static int last_id, last_stopped_id;

void client_tick(struct client *client)
{
	struct invocation last = client->last;

	if (client->clerk)
		CALL(client, clerk_tick, client->clerk);
	if (client->lock)
		CALL(client, lock_tick, client->lock);
	if (client->shard_clerk)
		CALL(client, shard_tick, client->shard_clerk);
	client->last = last;
}

static void tick(void *what)
{
	struct client *client = what;

	if (client->is_gone || client->id <= last_stopped_id)
		return;
	clock_plan(TICK, tick, client);
	client_tick(client);
}

void clients_stop(void)
{
	last_stopped_id = last_id;
}

struct client *client_without_clerk(void)
{
	struct client *client = raft_calloc(1, sizeof(*client));

	client->id = ++last_id;
	client->cluster = cluster;
	for (int id = 1; id <= MAX_SERVERS; id++)
		client->reaches[id] = true;
	clock_plan(TICK - clock_now() % TICK, tick, client);
	return client;
}

struct client *client_new(struct cluster *c)
{
	struct client *client = client_without_clerk();

	client->cluster = c;
	client->servers = c->count;
	client_enter(c, client->id, "clerk_make");
	client->clerk = clerk_make(client, c->count);
	running_leave();
	return client;
}

void client_wants_lock(struct client *client, const char *key)
{
	client_enter(client->cluster, client->id, "lock_make");
	client->lock = lock_make(client, client->id, key);
	running_leave();
}

/* ---- Requests ---- */

void client_begins(struct client *client, const struct request *request)
{
	struct client_op op = {
		client->id, request->op == GET, request->key, strtol(request->value, NULL, 10)};

	if (client->waits)
		fail("client %d makes a new request before its previous request has a reply",
			"客户端 %d 在得到应答之前又提出了请求", client->id);
	client->request = *request;
	client->waits = true;
	client->since = clock_now();
	client->n_ops++;
	client->earlier_calls = client->calls;
	client->recorded = record_client_op(client->cluster, &op);
}

void client_ask(struct client *client, const struct request *request)
{
	client_begins(client, request);
	if (log_is_wanted())
		log_arguments("%s", full_request_text(request, client->shard_clerk));
	if (client->shard_clerk)
		CALL(client, shard_ask, client->shard_clerk, &client->request);
	else
		CALL(client, clerk_ask, client->clerk, &client->request);
}

const struct reply *client_wait(struct client *client)
{
	while (client->waits && time_waited(client->since) < LONGEST_WAIT)
		pass_time(MS);
	requests_focus(client);
	if (client->waits)
		client_fail_if_pending(client);
	if (client->waits && client->shard_clerk)
		shard_history_focus(&client->request);
	if (client->waits) {
		verdict->topic = "no reply";
		stall_fail(NULL, "client %d has no reply to %s %s after one minute",
			"客户端 %d 等待 %s %s，一分钟后仍没有应答", client->id,
			client->request.op == GET ? "GET" : "PUT", client->request.key);
	}
	return &client->reply;
}

const struct reply *client_get(struct client *client, const char *key)
{
	struct request request = get_of(key);

	client_ask(client, &request);
	return client_wait(client);
}

const struct reply *client_put(
	struct client *client, const char *key, const char *value, int version)
{
	struct request request = put_of(key, value, version);

	client_ask(client, &request);
	return client_wait(client);
}

void key_of(char prefix, int n, char key[KEY_ROOM])
{
	snprintf(key, KEY_ROOM, "%c%0*d", prefix, HAS_LONG_TEXTS ? KEY_ROOM - 2 : 1, n);
}

void longest_value_of(int n, char value[VALUE_ROOM])
{
	memset(value, '.', VALUE_ROOM);
	value[snprintf(value, VALUE_ROOM, "%d", n)] = ' ';
	strcpy(value + VALUE_ROOM - sizeof("end"), "end");
}

void value_of(int n, char value[VALUE_ROOM])
{
	if (HAS_LONG_TEXTS)
		longest_value_of(n, value);
	else
		snprintf(value, VALUE_ROOM, "%d", n);
}

void client_goes_on(struct client *client, const char *key)
{
	bool has_read = client->request.op == GET;
	char value[VALUE_ROOM];
	struct request request;

	if (has_read) {
		value_of(1 + any(9999), value);
		request = put_of(client->request.key, value,
			client->reply.error == OK ? client->reply.version : 0);
	} else {
		request = get_of(key);
	}
	client_ask(client, &request);
}

/* ---- The clerk's calls ---- */

static struct caller *latest; /* the most recent call of any client */

const struct caller *latest_call(void)
{
	return latest;
}

void check_may_send(void)
{
	const char *function = running.function;

	if (function && (strstr(function, "_make") || strstr(function, "_free")))
		violates(DONE_2, "%s() sends a request", "%s() 发出了请求", function);
}

/* Returns: whether the client's request is a step of a transaction, on its way to a group. */
static bool carries_step(const struct client *client)
{
	return client->request.op == GET && client->request.data &&
	       (client->shard_clerk || client->cluster->is.application == &participant_on_rsm);
}

static const char *clerk_name(const struct client *client, bool is_chinese)
{
	if (client->shard_clerk)
		return is_chinese ? "分片 clerk" : "the shard clerk";
	return is_chinese ? "第 2 部分的 clerk" : "the clerk of part 2";
}

void check_keeps_data(const struct client *client, const struct request *sent)
{
	if (carries_step(client) && !sent->data)
		violates(CLERK_4, "%s%.0s sends %s without the request's `data`",
			"%.0s%s 发出 %s 时丢掉了请求的 `data`", clerk_name(client, false),
			clerk_name(client, true), request_text(sent));
}

int call_server(struct client *client, int server, const struct request *request)
{
	struct cluster *c = client->cluster;
	struct caller *caller;
	int named = server;

	if (server < 1 || server > client->servers)
		fail("client %d calls server %d, but the servers are numbered 1 to %d",
			"客户端 %d 调用服务器 %d：服务器的编号为 1 到 %d", client->id, server,
			client->servers);
	check_may_send();
	if (!client->waits) {
		verdict_blame(
			NULL); /* the function that has ended the task may not have noted that */
		unmet(DONE_1, "the clerk sends %s, but its client has no request",
			"clerk 发出了 %s，但客户端并没有请求", request_text(request));
	}
	if (client->mock)
		return mock_sends(client, server, request);
	requests_note(client, named, client->calls + 1, request, NULL);
	check_keeps_data(client, request);
	server = (server - 1 + client->turn) % c->count + 1;
	client->calls++;
	if (!client->reaches[server])
		return client->calls;
	caller = call_new(client, client->calls, &c->server[server], request);
	caller->named = named;
	caller->op = client->n_ops;
	caller->next = latest;
	latest = caller;
	return client->calls;
}

void client_hears(struct caller *caller, const struct reply *reply)
{
	struct client *client = caller->client;

	if (!client->reaches[caller->server->id] || client->is_gone || client->loses_replies)
		return;
	client->answered = caller->server->id;
	requests_note(client, caller->named, caller->number, caller->request.at, reply);
	CALL(client, clerk_answered, client->clerk, caller->number, reply);
}

/* ---- Replies ---- */

/* next_call iterates over the calls for a client's current request, newest first. */
static const struct caller *next_call(const struct client *client, const struct caller *from)
{
	const struct caller *c = from ? from->next : latest;

	for (; c && c->since >= client->since; c = c->next) {
		const struct request *request = c->request.at;

		if (c->client == client && c->op == client->n_ops)
			return c;
		if (c->client->owner == client && request->op == client->request.op &&
			strcmp(request->key, client->request.key) == 0)
			return c;
	}
	return NULL;
}

static bool took_place(const struct client *client)
{
	for (const struct caller *c = NULL; (c = next_call(client, c)) != NULL;)
		if (c->done > 0 && ((const struct reply *)c->outcome.at)->error == OK)
			return true;
	return false;
}

static bool was_answered(const struct client *client, const struct reply *reply)
{
	for (const struct caller *c = NULL; (c = next_call(client, c)) != NULL;)
		if (c->end == ANSWERED && same_reply(&client->request, c->outcome.at, reply))
			return true;
	return false;
}

static bool called_once(const struct client *client)
{
	const struct caller *first = next_call(client, NULL);

	/* Calls to servers that the client cannot reach are only counted. */
	return first && !next_call(client, first) && client->calls - client->earlier_calls <= 1;
}

/* The tests of one server with plain clients are about the clerk. The others only use it. */
static bool is_about_clerk(const struct client *client)
{
	return client->clerk && client->cluster->is.without_raft && !client->lock &&
	       !client->owner && !client->is_aside;
}

static void judge_reply_to(const struct client *client, const struct reply *reply)
{
	const struct request *request = &client->request;
	bool is_put = request->op == PUT, is_maybe = is_put && reply->error == MAYBE;

	if (!client->waits)
		violates(CLERK_2, "client %d receives %s, but has made no request",
			"客户端 %d 收到 %s，但它没有发出请求", client->id,
			reply_text(request, reply));
	if (is_put && reply->error == WRONG_VERSION && took_place(client))
		violates_safety(CLERK_1,
			"client %d receives WRONG_VERSION, but its PUT %s=%s has taken place",
			"客户端 %d 收到 WRONG_VERSION，但它的 PUT %s=%s 已经生效", client->id,
			request->key, request->value);
	if (is_maybe && is_about_clerk(client) && called_once(client) && took_place(client))
		violates(CLERK_1,
			"client %d receives MAYBE, but its clerk made only one call, and the reply to that is OK",
			"客户端 %d 收到 MAYBE，但它的 clerk 只调用了一次，而该调用的应答是 OK",
			client->id);
	if (is_maybe && called_once(client))
		departs(CLERK_1,
			"client %d receives MAYBE, but its clerk made only one call, so the result is certain",
			"客户端 %d 收到 MAYBE，但它的 clerk 只调用了一次，结果是确定的",
			client->id);
	if (!is_maybe && !was_answered(client, reply))
		violates_safety(CLERK_2,
			"client %d receives %s for its %s %s, but no server sent that reply to this request",
			"客户端 %1$d 的 %3$s %4$s 收到 %2$s，但没有服务器对这个请求给出过这样的应答",
			client->id, reply_text(request, reply), is_put ? "PUT" : "GET",
			request->key);
	if (carries_step(client) && reply->error == OK && !reply->data)
		violates(CLERK_4, "%s%.0s passes on the reply to %s without the reply's `data`",
			"%.0s%s 转交 %s 的应答时丢掉了应答的 `data`", clerk_name(client, false),
			clerk_name(client, true), request_text(request));
}

static void goes_on(void *what)
{
	struct client *client = what;

	if (client->lock || client->owner)
		requests_note(client->lock ? client : client->owner, client->cluster->is.number, 0,
			&client->request, &client->reply);
	if (client->lock)
		CALL(client, lock_answered, client->lock, &client->reply);
	else if (client->owner)
		owner_hears(client->owner, client->cluster->is.number, &client->reply);
	else if (client->then)
		client->then(client);
}

void client_ends(struct client *client, const struct reply *reply)
{
	if (log_is_wanted())
		log_effect(
			WORDS("returns %s", "返回 %s"), full_reply_text(&client->request, reply));
	judge_reply_to(client, reply);
	client->reply = *reply;
	client->waits = false;
	if (!client->is_aside)
		history_add(client);
	record_client_answer(client->cluster, client->recorded,
		client->answered ? client->answered : 1,
		client->request.op == GET ? strtol(reply->value, NULL, 10)
					  : strtol(client->request.value, NULL, 10));
	clock_plan(0, goes_on, client);
}

void clerk_done(struct client *client, const struct reply *reply)
{
	if (client->mock)
		mock_ends(client, "clerk_done", reply);
	else
		client_ends(client, reply);
}

void ask_clerk(struct client *client, const struct request *request)
{
	check_may_send();
	requests_note(client, 0, 0, request, NULL);
	if (client->mock)
		mock_sends(client, 0, request);
	else
		WITHIN(running, client_ask(client, request));
}
