/* SPDX-License-Identifier: Apache-2.0 */
#include "unit.h"

#include "model.h"
#include "rules.h"
#include "raft/memory.h"

#include <stdio.h>
#include <string.h>

/* ---- Scenes ---- */

static char scene_text[2][TEXT_ROOM];

static void format(char text[2][TEXT_ROOM], const char *en, const char *zh, va_list ap)
{
	va_list again;

	va_copy(again, ap);
	vsnprintf(text[0], TEXT_ROOM, en, ap);
	vsnprintf(text[1], TEXT_ROOM, zh, again);
	va_end(again);
}

void scene(const char *en, const char *zh, ...)
{
	va_list ap;

	va_start(ap, zh);
	format(scene_text, en, zh, ap);
	va_end(ap);
	story("%s%.0s", "%.0s%s", scene_text[0], scene_text[1]);
}

_Noreturn void unmet(const struct rule *rule, const char *en, const char *zh, ...)
{
	char text[2][TEXT_ROOM];
	va_list ap;

	va_start(ap, zh);
	format(text, en, zh, ap);
	va_end(ap);
	violates(rule, "%s%.0s: %s%.0s", "%.0s%s：%.0s%s", scene_text[0], scene_text[1], text[0],
		text[1]);
}

struct request put_of(const char *key, const char *value, int version)
{
	struct request request = {.op = PUT, .version = version};

	snprintf(request.key, sizeof(request.key), "%s", key);
	snprintf(request.value, sizeof(request.value), "%s", value);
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

	for (int i = 0; n >= 0; i++) {
		snprintf(key, sizeof(key), "k%d", i);
		n -= shard_of(key) == shard;
	}
	return key;
}

/* ---- Talks ---- */

#define MOST_SENT 200000

struct client *talk_new(void)
{
	struct client *client = client_without_clerk();

	client->talk = raft_calloc(1, sizeof(*client->talk));
	return client;
}

void talk_free(struct client *client)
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
}

void talk_begin(struct client *client)
{
	client->waits = true;
	client->talk->first = client->talk->count;
}

int talk_sends(struct client *client, int to, const struct request *request)
{
	struct talk *talk = client->talk;

	if (talk->count == MOST_SENT)
		unmet(CLERK_3, "your code has sent %d requests, and does not stop",
			"你的代码已发出 %d 个请求，仍未停止", MOST_SENT);
	if (client->lock && talk->count > 0 && !talk->sent[talk->count - 1].is_over)
		unmet(LOCK_3, "the lock sends %s before its previous request has a reply",
			"锁在上一个请求得到应答之前又发出了 %s", request_text(request));
	for (int i = talk->count - 1; !client->clerk && i >= 0; i--)
		if (talk->sent[i].to == to) {
			talk->sent[i].is_over = true; /* as ask_group() cancels it */
			break;
		}
	if (talk->count % 64 == 0)
		talk->sent =
			raft_realloc(talk->sent, (size_t)(talk->count + 64) * sizeof(*talk->sent));
	talk->sent[talk->count] = (struct sent){.to = to, .request = *request};
	return ++talk->count;
}

void talk_ends(struct client *client, const char *function, const struct reply *reply)
{
	if (!client->waits)
		unmet(DONE_1, "%s() is called, but the client does not wait for it",
			"调用了 %s()，但客户端并没有在等待它", function);
	client->waits = false;
	if (reply)
		client->reply = *reply;
}

void talk_reply(struct client *client, int i, struct reply reply)
{
	static struct reply lent;
	int from = client->talk->sent[i].to;

	if (client->talk->sent[i].is_over)
		return;
	client->talk->sent[i].is_over = true;
	client->talk->sent[i].error = reply.error;
	lent = reply;
	if (client->clerk)
		CALL(client, clerk_answered, client->clerk, i + 1, &lent);
	else if (client->lock)
		CALL(client, lock_answered, client->lock, &lent);
	else
		owner_hears(client, from, &lent);
	lent = (struct reply){.value = STALE};
}

bool talk_step(struct client *client, other_side *other)
{
	struct talk *talk = client->talk;
	struct reply reply = {0};
	int i = talk->next;

	if (i == talk->count)
		return false;
	talk->next++;
	if (!talk->sent[i].is_over && other(client, &talk->sent[i], &reply))
		talk_reply(client, i, reply);
	return true;
}

void talk_for(struct client *client, other_side *other, long time)
{
	for (long until = clock_now() + time; client->waits && clock_now() < until;) {
		/* A reply often causes a new request, which has to wait for the next round. */
		for (int n = client->talk->count - client->talk->next; n > 0 && client->waits; n--)
			talk_step(client, other);
		if (client->waits)
			pass_time(TICK);
	}
}

void talk_to_end(struct client *client, other_side *other, const struct rule *rule)
{
	const struct talk *talk = client->talk;
	const struct sent *last;

	talk_for(client, other, LONGEST_WAIT);
	if (!client->waits)
		return;
	debug_in(client->last);
	if (talk->count == talk->first)
		unmet(rule, "after a minute your code has sent no request, and is not done",
			"一分钟后，你的代码没有发出请求，也没有结束");
	last = &talk->sent[talk->count - 1];
	if (last->is_over && talk->count - talk->first < 100)
		unmet(rule, "%s() has received %s for %s, and a minute later your code is not done",
			"%s() 收到了 %s（请求为 %s），一分钟后你的代码仍未结束",
			client->last.function,
			reply_text(&(struct request){.op = PUT},
				&(struct reply){.error = last->error}),
			request_text(&last->request));
	unmet(rule, "after a minute your code is not done. Requests sent: %d, the last one: %s",
		"一分钟后你的代码仍未结束。已发出 %d 个请求，最后一个是 %s",
		talk->count - talk->first, request_text(&last->request));
}
