/* SPDX-License-Identifier: Apache-2.0 */
#include "unit.h"

#include "model.h"
#include "requests.h"
#include "specification.h"
#include "lab/labkit/language.h"
#include "raft/memory.h"

#include <assert.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

/* ---- Scenes ---- */

static char scene_text[2][VERDICT_TEXT_BYTES];
static const char *note[2] = {"", ""};

static void format(char text[2][VERDICT_TEXT_BYTES], const char *en, const char *zh, va_list ap)
{
	va_list again;

	va_copy(again, ap);
	vsnprintf(text[0], VERDICT_TEXT_BYTES, en, ap);
	vsnprintf(text[1], VERDICT_TEXT_BYTES, zh, again);
	va_end(again);
}

void scene(const char *en, const char *zh, ...)
{
	va_list ap;

	va_start(ap, zh);
	format(scene_text, en, zh, ap);
	va_end(ap);
	requests_focus(NULL);
	requests_show_on_failure();
	running_judged = NULL;
	narrate("%s%.0s", "%.0s%s", scene_text[0], scene_text[1]);
}

void scene_note(const char *en, const char *zh)
{
	note[0] = en;
	note[1] = zh;
}

void scene_show(void)
{
	if (scene_text[0][0])
		verdict_add_note("The situation: %s%s.%.0s%.0s", "当时的情形：%.0s%.0s%s%s。",
			scene_text[0], note[0], scene_text[1], note[1]);
}

/* in_scene makes a message of a finding and its scene. The scene may be long, so it comes last. */
static void in_scene(char text[2][VERDICT_TEXT_BYTES], const char *en, const char *zh, va_list ap)
{
	format(text, en, zh, ap);
	if (!scene_text[0][0])
		return;
	verdict_set_part(VERDICT_SITUATION, "%s%s", scene_text[lab_chinese()], note[lab_chinese()]);
	verdict_set_part(VERDICT_FINDING, "%s", text[lab_chinese()]);
	for (int i = 0; i < 2; i++) {
		size_t used = strlen(text[i]);

		snprintf(text[i] + used, VERDICT_TEXT_BYTES - used, "%s%.400s%s",
			i ? "。当时的情形：" : ". The situation: ", scene_text[i], note[i]);
	}
}

_Noreturn void unmet(const struct rule *rule, const char *en, const char *zh, ...)
{
	char text[2][VERDICT_TEXT_BYTES];
	va_list ap;

	va_start(ap, zh);
	in_scene(text, en, zh, ap);
	va_end(ap);
	violates(rule, "%s%.0s", "%.0s%s", text[0], text[1]);
}

_Noreturn void unmet_safety(const struct rule *rule, const char *en, const char *zh, ...)
{
	char text[2][VERDICT_TEXT_BYTES];
	va_list ap;

	va_start(ap, zh);
	in_scene(text, en, zh, ap);
	va_end(ap);
	violates_safety(rule, "%s%.0s", "%.0s%s", text[0], text[1]);
}

_Noreturn void unmet_in_time(const struct rule *rule, const char *en, const char *zh, ...)
{
	char text[2][VERDICT_TEXT_BYTES];
	va_list ap;

	va_start(ap, zh);
	in_scene(text, en, zh, ap);
	va_end(ap);
	stall_fail(rule, "%s%.0s", "%.0s%s", text[0], text[1]);
}

void unmet_harmlessly(const struct rule *rule, const char *en, const char *zh, ...)
{
	char text[2][VERDICT_TEXT_BYTES];
	va_list ap;

	va_start(ap, zh);
	in_scene(text, en, zh, ap);
	va_end(ap);
	departs(rule, "%s%.0s", "%.0s%s", text[0], text[1]);
}

void check_no_draws(unsigned long before)
{
	if (chance_draws[CHANCE_RAFT] != before)
		departs(STORE_3,
			"%s() calls random_between(), but all servers must compute the same results",
			"%s() 调用了 random_between()，但所有服务器必须算出相同的结果",
			running.function);
}

struct request put_of(const char *key, const char *value, int version)
{
	struct request request = {.op = PUT, .version = version};

	memcpy(request.key, key, strnlen(key, KEY_ROOM - 1));
	memcpy(request.value, value, strnlen(value, VALUE_ROOM - 1));
	return request;
}

struct request get_of(const char *key)
{
	struct request request = put_of(key, "", 0);

	request.op = GET;
	return request;
}

const char *key_in(int shard, int n)
{
	static char key[KEY_ROOM];
	static struct {
		int n, i; /* key n was candidate i - 1 */
	} last[SHARDS];
	int i = 0, found = 0;

	if (n == 0) {
		do
			snprintf(key, sizeof(key), "k%d", i++);
		while (shard_of(key) != shard);
		return key;
	}
	if (last[shard].n < n) {
		found = last[shard].n;
		i = last[shard].i;
	}
	for (; found < n; i++) {
		snprintf(key, sizeof(key), "long-key-%05u%c", (unsigned)i / 26 % 100000,
			'a' + i % 26);
		found += shard_of(key) == shard;
	}
	last[shard].n = n;
	last[shard].i = i;
	return key;
}

/* ---- Mocks ---- */

#define MAX_SENT 200000 /* in one task */
#define ENDLESS 100     /* so many requests in an unfinished task are a loop */

struct client *mock_new(void)
{
	struct client *client = client_without_clerk();

	client->mock = raft_calloc(1, sizeof(*client->mock));
	return client;
}

void mock_free(struct client *client)
{
	client->is_gone = true;
	if (client->clerk)
		CALL(client, clerk_free, client->clerk);
	if (client->lock)
		CALL(client, lock_free, client->lock);
	if (client->shard_clerk)
		CALL(client, shard_clerk_free, client->shard_clerk);
	if (client->controller)
		CALL(client, controller_free, client->controller);
	free(client->mock->sent);
	*client->mock = (struct mock){0};
}

void mock_begin(struct client *client)
{
	client->waits = true;
	client->mock->first = client->mock->count;
}

int mock_sends(struct client *client, int to, const struct request *request)
{
	struct mock *mock = client->mock;

	if (client->clerk)
		requests_note(client, to, mock->count + 1, request, NULL);
	if (mock->count - mock->first == MAX_SENT)
		unmet_in_time(NULL, "your code has sent %d requests, and does not stop",
			"你的代码已发出 %d 个请求，仍未停止", MAX_SENT);
	if (client->lock && mock->count > 0 && !mock->sent[mock->count - 1].is_over)
		unmet(LOCK_3, "the lock sends %s before its previous request has a reply",
			"锁在上一个请求得到应答之前又发出了 %s", request_text(request));
	for (int i = mock->count - 1; !client->clerk && i >= 0; i--)
		if (mock->sent[i].to == to) {
			mock->sent[i].is_over = true; /* as ask_group() cancels it */
			break;
		}
	if (mock->count == mock->cap) {
		mock->cap = 2 * mock->cap + 16;
		mock->sent = raft_realloc(mock->sent, (size_t)mock->cap * sizeof(*mock->sent));
	}
	mock->sent[mock->count] =
		(struct sent){.to = to, .request = *request, .sender = running.function};
	return ++mock->count;
}

void mock_ends(struct client *client, const char *function, const struct reply *reply)
{
	if (!client->waits)
		unmet(DONE_1, "%s() is called, but the client does not wait for it",
			"调用了 %s()，但客户端并没有在等待它", function);
	client->waits = false;
	running_judged = running.function;
	if (reply)
		client->reply = *reply;
}

void mock_reply(struct client *client, int i, struct reply reply)
{
	static struct reply lent;
	int from = client->mock->sent[i].to;

	if (client->mock->sent[i].is_over)
		return;
	client->mock->sent[i].is_over = true;
	client->mock->sent[i].error = reply.error;
	requests_note(
		client, from, client->clerk ? i + 1 : 0, &client->mock->sent[i].request, &reply);
	lent = reply;
	if (client->clerk)
		CALL(client, clerk_answered, client->clerk, i + 1, &lent);
	else if (client->lock)
		CALL(client, lock_answered, client->lock, &lent);
	else
		owner_hears(client, from, &lent);
	lent = (struct reply){.value = STALE};
}

bool mock_step(struct client *client, other_side *other)
{
	struct mock *mock = client->mock;
	const char *judged = running_judged;
	struct reply reply = {0};
	int i = mock->next;
	bool has_reply;

	if (i == mock->count)
		return false;
	mock->next++;
	requests_focus(client);
	if (mock->sent[i].is_over)
		return true;
	running_judged = mock->sent[i].sender;
	has_reply = other(client, &mock->sent[i], &reply);
	running_judged = judged;
	if (has_reply)
		mock_reply(client, i, reply);
	return true;
}

void mock_for(struct client *client, other_side *other, long time)
{
	for (long t = 0; client->waits && t < time; t += TICK) {
		/* A reply often causes a new request, which has to wait for the next round. */
		for (int n = client->mock->count - client->mock->next; n > 0 && client->waits; n--)
			mock_step(client, other);
		if (client->waits && client->mock->has_own_time)
			client_tick(client);
		else if (client->waits)
			pass_time(TICK);
	}
	requests_focus(client);
}

void mock_long_wait(struct client *client, other_side *other, long time)
{
	const struct mock *mock = client->mock;
	int most = mock->count + LONG_ROW;

	assert(mock->has_own_time);
	for (long t = 0; t < time && mock->count < most; t += TICK) {
		for (int n = mock->count - mock->next; other && n > 0; n--)
			mock_step(client, other);
		client_tick(client);
	}
}

void mock_forget(struct client *client)
{
	struct mock *mock = client->mock;

	assert(!client->clerk); /* its calls have numbers */
	if (mock->next == mock->count)
		mock->count = mock->first = mock->next = 0;
}

/* Returns: the function that keeps a task from ending, if only one can; or NULL. */
static const char *stalling_function(const struct client *client)
{
	const struct mock *mock = client->mock;
	int sent = mock->count - mock->first;

	if (sent >= ENDLESS) {
		const char *sender = mock->sent[mock->count - 1].sender;

		/* A tick retries because of another function, and a lock waits for another client. */
		return strstr(sender, "_tick") || client->wants_lock ? NULL : sender;
	}
	if (client->controller) /* it has no ticks */
		return client->last.function;
	if (sent == 0 || mock->sent[mock->count - 1].is_over || client->lock)
		return NULL; /* its last function may have left the next step to a tick */
	return client->clerk ? "clerk_tick" : "shard_tick";
}

void mock_to_end(struct client *client, other_side *other, const struct rule *rule)
{
	const struct mock *mock = client->mock;
	const struct sent *last;
	long ticks = LONGEST_WAIT / TICK; /* the test's clock may stand still meanwhile */

	mock_for(client, other, LONGEST_WAIT);
	if (!client->waits)
		return;
	debug_in(client->last);
	running_judged = stalling_function(client);
	if (mock->count == mock->first)
		unmet_in_time(rule, "your code sends no request, and is not done within %ld ticks",
			"你的代码没有发出请求，在 %ld 个 tick 内也没有结束", ticks);
	last = &mock->sent[mock->count - 1];
	if (last->is_over && mock->count - mock->first < ENDLESS)
		unmet_in_time(rule,
			"%s() has received %s for %s, and your code is not done within %ld ticks",
			"%s() 收到了 %s（请求为 %s），你的代码在 %ld 个 tick 内没有结束",
			client->last.function,
			reply_text(&(struct request){.op = PUT},
				&(struct reply){.error = last->error}),
			request_text(&last->request), ticks);
	unmet_in_time(rule,
		"your code is not done within %ld ticks. Requests sent: %d, the last one: %s",
		"你的代码在 %ld 个 tick 内没有结束。已发出 %d 个请求，最后一个是 %s", ticks,
		mock->count - mock->first, request_text(&last->request));
}
