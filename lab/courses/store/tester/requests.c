/* SPDX-License-Identifier: Apache-2.0 */
#include "requests.h"

#include "lab/labkit/language.h"
#include "participants.h"
#include "shard_history.h"
#include "unit.h"

#include <string.h>

#define SHOWN 3
#define KEPT 8     /* more than SHOWN, because lines can merge */
#define CLIENTS 61 /* a client may replace an earlier one */
#define TEXT_BYTES 128
#define LINE_BYTES (2 * TEXT_BYTES + 100)
#define NOBODY (-1) /* as a receiver: the tester chooses it */

struct exchange {
	int to, call;
	char request[TEXT_BYTES];
	char reply[TEXT_BYTES]; /* "": none yet */
	int repeats;
};

/* A request moves to the end when its reply arrives. So a late reply is shown, too. These are not
 * on the heap, because a test measures that. */
static struct recent {
	const struct client *client;
	struct exchange exchanges[KEPT];
	int count;
} of_clerks[CLIENTS], of_others[CLIENTS];

static const struct client *focus;
static long focused_at;
static const struct client *last_writer; /* among the locks */

/* ---- After a failure ---- */

static void write_line(char line[LINE_BYTES], const struct exchange *e, bool zh)
{
	const char *no_reply = zh ? "尚无应答" : "no reply yet";
	char receiver[64] = "";
	char times[32] = "";

	if (e->call > 0)
		snprintf(receiver, sizeof(receiver),
			zh ? "，发给服务器 %d（调用 %d）" : " to server %d (call %d)", e->to,
			e->call);
	else if (e->to != NOBODY)
		snprintf(receiver, sizeof(receiver), zh ? "，发给组 %d" : " to group %d", e->to);
	if (e->repeats > 0)
		snprintf(times, sizeof(times), "%d x ", e->repeats + 1);
	snprintf(line, LINE_BYTES, "%s%s%s -> %s", times, e->request, receiver,
		e->reply[0] ? e->reply : no_reply);
}

/* en and zh name the client. */
static void show(const struct recent *recent, const char *en, const char *zh)
{
	int first = recent->count > SHOWN ? recent->count - SHOWN : 0;

	verdict_add_history(WORDS("The last requests of %s, and their replies:\n",
				    "最近的请求及其应答（%s）：\n"),
		WORDS(en, zh));
	for (int i = first; i < recent->count; i++) {
		char lines[2][LINE_BYTES];

		write_line(lines[0], &recent->exchanges[i], false);
		write_line(lines[1], &recent->exchanges[i], true);
		verdict_add_history("  %s\n", lines[lab_chinese()]);
		narrate_all("Sent by %s%.0s: %s%.0s", "请求（%.0s%s）：%.0s%s", en, zh, lines[0],
			lines[1]);
	}
}

/* A lock may wait because another one has failed to release the key. */
static void show_last_writer(const struct client *client)
{
	const struct recent *recent;

	if (!client->lock || !last_writer || last_writer == client || last_writer->is_gone)
		return;
	recent = &of_others[last_writer->id % CLIENTS];
	if (recent->client == last_writer &&
		strcmp(client->request.key, last_writer->request.key) == 0)
		show(recent, "the lock that sent the last PUT", "最后发出 PUT 的锁");
}

static void show_of(int id, bool is_clerk)
{
	const struct recent *recent = &(is_clerk ? of_clerks : of_others)[id % CLIENTS];
	char en[32] = "this client";
	char zh[32] = "该客户端";

	if (verdict->history[0] || !recent->client || recent->client->id != id)
		return;
	if (!recent->client->mock) { /* a scene has its own numbers for clients */
		snprintf(en, sizeof(en), "client %d", id);
		snprintf(zh, sizeof(zh), "客户端 %d", id);
	}
	show(recent, en, zh);
	if (!is_clerk)
		show_last_writer(recent->client);
}

void requests_show(const struct client *client)
{
	show_of(client->id, client->clerk && !client->lock);
}

static void on_failure(void)
{
	bool has_earlier_rule =
		verdict->rule && !verdict->is_harmless && verdict->broke.number != running.number;
	bool is_in_server = running.function && running.server;
	bool is_about_client = !has_earlier_rule && !is_in_server;
	bool has_focus = focus && (focus->mock || focused_at == clock_now());

	if (verdict->ending == CRASHED || verdict->ending == HANGS)
		scene_show();
	if (!has_earlier_rule)
		shard_history_show();
	if (is_about_client && running.function)
		show_of(running.id, strstr(running.function, "clerk_") == running.function);
	else if (has_focus && (is_about_client || focus->mock))
		requests_show(focus);
	if (verdict->history[0]) /* the viewer takes the last line for the failure */
		narrate_all("%s%.0s", "%.0s%s", verdict->text[0], verdict->text[1]);
}

/* ---- During the run ---- */

void requests_show_on_failure(void)
{
	verdict_list_events = on_failure;
}

void requests_focus(const struct client *client)
{
	focus = client;
	focused_at = clock_now();
}

static bool is_same(const struct exchange *a, const struct exchange *b, const char *reply)
{
	bool is_same_call = a->to == b->to && a->call == b->call;

	return is_same_call && strcmp(a->request, b->request) == 0 && strcmp(a->reply, reply) == 0;
}

static void drop(struct recent *recent, int i)
{
	struct exchange *e = &recent->exchanges[i];

	recent->count--;
	memmove(e, e + 1, (size_t)(recent->count - i) * sizeof(*e));
}

static void drop_request_of(struct recent *recent, const struct exchange *answered)
{
	for (int i = recent->count - 1; i >= 0; i--) {
		if (!is_same(&recent->exchanges[i], answered, ""))
			continue;
		if (recent->exchanges[i].repeats > 0)
			recent->exchanges[i].repeats--;
		else
			drop(recent, i);
		return;
	}
}

/* Repetitions share a line, so that a loop does not hide the reply that has started it. */
static void add(const struct client *client, const struct exchange *e)
{
	struct recent *recent = &(e->call > 0 ? of_clerks : of_others)[client->id % CLIENTS];

	if (!wants_timeline)
		return;
	requests_show_on_failure();
	requests_focus(client->mock ? client : NULL);
	if (recent->client != client)
		recent->count = 0;
	recent->client = client;
	if (e->reply[0])
		drop_request_of(recent, e);
	if (recent->count > 0 && is_same(&recent->exchanges[recent->count - 1], e, e->reply)) {
		recent->exchanges[recent->count - 1].repeats++;
		return;
	}
	if (recent->count == KEPT)
		drop(recent, 0);
	recent->exchanges[recent->count++] = *e;
}

static void copy(char to[TEXT_BYTES], const char *text)
{
	if (snprintf(to, TEXT_BYTES, "%s", text) >= TEXT_BYTES)
		strcpy(to + TEXT_BYTES - sizeof("..."), "...");
}

static void log_exchange(const struct exchange *e, const char *request, const char *reply)
{
	char peer[64] = "";

	if (e->call > 0)
		snprintf(peer, sizeof(peer), WORDS("server %d, call %d: ", "服务器 %d，调用 %d："),
			e->to, e->call);
	else if (e->to != NOBODY)
		snprintf(peer, sizeof(peer), WORDS("group %d: ", "组 %d："), e->to);
	if (reply)
		log_arguments("%s%s -> %s", peer, request, reply);
	else
		log_effect(peer[0] ? WORDS("sends to %s%s", "发给%s%s")
				   : WORDS("sends %s%s", "发出 %s%s"),
			peer, request);
}

void requests_note(const struct client *client, int to, int call, const struct request *request,
	const struct reply *reply)
{
	struct exchange e;

	if (!wants_timeline && !log_is_wanted())
		return;
	e = (struct exchange){.to = client->lock && call == 0 ? NOBODY : to, .call = call};
	if (client->lock && call == 0 && request->op == PUT && !reply)
		last_writer = client;
	copy(e.request, request_text(request));
	if (reply)
		copy(e.reply, reply_text(request, reply));
	log_exchange(&e, full_request_text(request, call == 0 && e.to > 0),
		reply ? full_reply_text(request, reply) : NULL);
	add(client, &e);
}

void requests_note_step(
	const struct client *client, const struct txn_request *step, const struct txn_reply *reply)
{
	struct exchange e;

	if (!wants_timeline && !log_is_wanted())
		return;
	e = (struct exchange){.to = NOBODY};
	copy(e.request, step_text(step));
	if (reply)
		copy(e.reply, status_text(reply->status));
	log_exchange(&e, e.request, reply ? e.reply : NULL);
	add(client, &e);
}
