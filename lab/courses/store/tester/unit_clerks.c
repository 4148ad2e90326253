/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Unit tests of the clerk and of the clerk for shards. The test plays the servers or the groups.
 */
#include "unit.h"
#include "groups.h"
#include "model.h"
#include "specification.h"

#include <string.h>

#define NOBODY (-1)

static const struct reply ok = {.error = OK}, no_key = {.error = NO_KEY},
			  wrong_version = {.error = WRONG_VERSION}, maybe = {.error = MAYBE},
			  found = {.value = LONGEST_VALUE, .version = 100007},
			  outdated = {.value = "outdated", .version = 6};

/* One server or group replies with `reply`. The others refuse, or are silent if `refusal` is OK. */
static struct {
	int in_charge;
	struct reply reply;
	enum error refusal;
	struct config config; /* in group 0; num 0: none */
	int asked;            /* how often the client's request has been sent */
} fixture;

static bool replies(struct client *client, const struct sent *sent, struct reply *reply)
{
	const struct request *got = &sent->request, *want = &client->request;

	if (client->shard_clerk && sent->to == 0) {
		if (fixture.config.num == 0 || strcmp(got->key, CONFIG_KEY) != 0)
			reply->error = NO_KEY;
		else
			config_write(&fixture.config, reply->value);
		reply->version = reply->error == OK ? fixture.config.num : 0;
		return true;
	}
	/* Only clerk_ask() and shard_ask() are given the request. The others send their copy. */
	if (running_judged && !strstr(running_judged, "_ask"))
		running_judged = NULL;
	if (got->op == INSTALL && got->data != want->data)
		unmet(CLERK_4, "the clerk sends %s without the request's `data`",
			"clerk 发出 %s 时丢掉了请求的 `data`", request_text(got));
	if (got->op != want->op ||
		(got->op >= FREEZE && (got->shard != want->shard || got->num != want->num)) ||
		strncmp(got->key, want->key, KEY_ROOM) != 0 ||
		(got->op == PUT && (got->version != want->version ||
					   strncmp(got->value, want->value, VALUE_ROOM) != 0)))
		unmet_safety(CLERK_2, "the clerk sends %s, but its client has asked for %s",
			"clerk 发出了 %s，但客户端的请求是 %s", request_text(got),
			request_text(want));
	fixture.asked++;
	*reply = sent->to == fixture.in_charge ? fixture.reply
					       : (struct reply){.error = fixture.refusal};
	return sent->to == fixture.in_charge || fixture.refusal != OK;
}

/* drop_requests ignores what the clerk has sent for a request that is done. But a read of the
 * configuration gets its reply, because the clerk below it never gives up. */
static void drop_requests(struct client *client)
{
	struct mock *mock = client->mock;
	int count = mock->count;

	while (mock->next < count) {
		if (client->shard_clerk && mock->sent[mock->next].to == 0)
			mock_step(client, replies);
		else
			mock->next++;
	}
}

static void ask(struct client *client, struct request request)
{
	static struct request lent;

	drop_requests(client);
	client->request = lent = request;
	client->mock->next = client->mock->count;
	fixture.asked = 0;
	mock_begin(client);
	if (log_is_wanted())
		log_arguments("%s", full_request_text(&lent, !client->clerk));
	if (client->clerk)
		CALL(client, clerk_ask, client->clerk, &lent);
	else
		CALL(client, shard_ask, client->shard_clerk, &lent);
	lent = put_of(STALE, STALE, 0);
}

static const struct rule *rule_of_retries(const struct client *client)
{
	return client->shard_clerk ? CLERK_5 : CLERK_3;
}

/* No server has executed the request yet. So any result is outdated, or made up. */
static void still_waits(const struct client *client, const struct rule *rule)
{
	enum error error = client->reply.error;

	if (client->waits)
		return;
	verdict->is_unsafe = error == OK || error == NO_KEY || error == WRONG_VERSION;
	unmet(rule, "the client receives %s for its %s, but should still wait",
		"客户端收到 %s（请求为 %s），但它应当继续等待",
		reply_text(&client->request, &client->reply), request_text(&client->request));
}

/* in_vain lets nobody be in charge, until the request has been sent and this time has passed. */
static void in_vain(struct client *client, long time)
{
	fixture.in_charge = NOBODY;
	for (long t = 0; t < LONGEST_WAIT && client->waits && fixture.asked == 0; t += TICK)
		mock_for(client, replies, TICK);
	mock_for(client, replies, time);
	still_waits(client, rule_of_retries(client));
}

static void finish(struct client *client, int in_charge, struct reply reply)
{
	fixture.in_charge = in_charge;
	fixture.reply = reply;
	mock_to_end(client, replies, rule_of_retries(client));
}

static void receives(const struct client *client, struct reply want)
{
	const struct request *request = &client->request;
	bool is_about_maybe = want.error == MAYBE || client->reply.error == MAYBE;

	if (same_reply(request, &want, &client->reply))
		return;
	verdict_set_values(
		"reply", reply_text(request, &want), reply_text(request, &client->reply));
	if (request->op == PUT && client->reply.error == MAYBE) { /* MAYBE is never false */
		unmet_harmlessly(CLERK_1,
			"the client receives MAYBE for its %s, but could receive %s",
			"客户端收到 MAYBE（请求为 %s），但本可以收到 %s", request_text(request),
			reply_text(request, &want));
		return;
	}
	unmet_safety(is_about_maybe ? CLERK_1 : CLERK_2,
		"the client receives %s for its %s, but should receive %s",
		"客户端收到 %s（请求为 %s），应收到 %s", reply_text(request, &client->reply),
		request_text(request), reply_text(request, &want));
}

static void passes_on(
	struct client *client, struct request request, int in_charge, struct reply reply)
{
	ask(client, request);
	finish(client, in_charge, reply);
	receives(client, reply);
}

#define UNCONFIRMED_PUTS 100 /* enough for a clerk that chooses its servers at random */

/* A needless MAYBE is only a warning. But when the faults have ended, some PUT must get its OK. */
static void confirms(struct client *client, int in_charge)
{
	for (int i = 0; i < UNCONFIRMED_PUTS; i++) {
		ask(client, put_of("k", "v", 3));
		finish(client, in_charge, ok);
		if (client->reply.error != MAYBE)
			return;
	}
	unmet(CLERK_1,
		"the client receives MAYBE for %d PUTs in a row, although no message is lost",
		"没有消息丢失，客户端却连续 %d 次 PUT 都收到 MAYBE", UNCONFIRMED_PUTS);
}

static void is_certain(struct client *client, const char *key, int in_charge)
{
	ask(client, put_of(key, "v", 3));
	finish(client, in_charge, wrong_version);
	/* A clerk may have sent the PUT more than once already. */
	if (fixture.asked + client->mock->count - client->mock->next == 1)
		receives(client, wrong_version);
}

/* is_quiet_since checks that the clerk only reads configurations after its first requests. */
static void is_quiet_since(struct client *client, int requests)
{
	if (!client->mock->has_own_time)
		pass_time(5 * SECOND);
	for (int i = requests; i < client->mock->count; i++)
		if (client->mock->sent[i].to != 0)
			unmet_harmlessly(DONE_1,
				"the clerk sends %s, but its client has no request",
				"clerk 发出了 %s，但客户端并没有请求",
				request_text(&client->mock->sent[i].request));
}

static void rests(struct client *client)
{
	is_quiet_since(client, client->mock->count);
}

/* reply_late replies to the open requests from `first` to `end` - 1, except those to group 0. */
static void reply_late(struct client *client, int first, int end, struct reply reply)
{
	for (int i = first; i < end; i++)
		if (client->mock->sent[i].to != 0)
			mock_reply(client, i, reply);
}

static struct client *with_clerk(int servers)
{
	struct client *client = mock_new();

	client->servers = servers;
	client_enter(cluster, client->id, "clerk_make");
	client->clerk = clerk_make(client, servers);
	running_leave();
	return client;
}

static struct client *with_shard_clerk(void)
{
	struct client *client = mock_new();

	client_enter(cluster, client->id, "shard_clerk_make");
	client->shard_clerk = shard_clerk_make(client);
	running_leave();
	return client;
}

static void give_all_to(int g)
{
	fixture.config.num++;
	for (int shard = 0; shard < SHARDS; shard++)
		fixture.config.group[shard] = g;
}

/* ---- Every row of three events during a PUT, for both clerks ---- */

#define OF_SHARDS 0 /* in place of a number of servers */
#define ROW 3

/* With one server, only the events before REFUSAL can happen. */
enum incident { NOTHING, SILENCE, OLD_REPLY, REFUSAL, OLD_REFUSAL, CHANGE, INCIDENTS };

static const char *const incident_text[INCIDENTS][2] = {
	[NOTHING] = {"", ""},
	[SILENCE] = {"silence, ", "没有应答、"},
	[OLD_REPLY] = {"the reply to an earlier request, ", "之前请求的应答、"},
	[REFUSAL] = {"a refusal, ", "拒绝、"},
	[OLD_REFUSAL] = {"the refusal of an earlier request, ", "对之前请求的拒绝、"},
	[CHANGE] = {"a new leader or group, ", "新的领导者或组、"},
};

static int target; /* the server or group that will reply in the end */

/* open_tries counts the tries of the client's request that may have taken place. After WRONG_GROUP,
 * that depends on the clerk of the group: see both_clerks(). */
static int open_tries(const struct client *client)
{
	const struct mock *mock = client->mock;
	int tries = 0;

	for (int i = mock->first; i < mock->count; i++)
		tries += mock->sent[i].to != 0 && mock->sent[i].error != WRONG_GROUP;
	return tries;
}

/* stay_silent waits for the clerk's next try, or for four seconds. */
static void stay_silent(struct client *client)
{
	int asked = fixture.asked;

	for (long t = 0; t < 4 * SECOND && fixture.asked == asked; t += TICK)
		in_vain(client, TICK);
}

static void play_incident(struct client *client, enum incident incident)
{
	const struct mock *mock = client->mock;
	struct reply refusal = {.error = client->clerk ? WRONG_LEADER : WRONG_GROUP};

	if (incident == SILENCE) {
		stay_silent(client);
	} else if (incident == OLD_REPLY) {
		reply_late(client, 0, mock->first, outdated);
	} else if (incident == OLD_REFUSAL) {
		reply_late(client, 0, mock->first, refusal);
	} else if (incident == REFUSAL) {
		fixture.config.num++;
		reply_late(client, mock->first, mock->count, refusal);
	} else if (incident == CHANGE) {
		target = 1 + target % (client->clerk ? client->servers : MAX_GROUPS);
		give_all_to(target);
	}
	still_waits(client, CLERK_2);
}

/* after_a_retry makes a clerk whose first request is done, but has tries without a reply. */
static struct client *after_a_retry(int servers)
{
	struct client *client = servers == OF_SHARDS ? with_shard_clerk() : with_clerk(servers);

	fixture.refusal = OK;
	give_all_to(1);
	ask(client, get_of("k"));
	in_vain(client, 0);
	target = servers == OF_SHARDS ? 2 : servers;
	give_all_to(target);
	finish(client, target, found);
	return client;
}

static void play_row(int servers, const enum incident row[ROW], struct reply last)
{
	struct request put = any_put();
	struct client *client;

	scene("a PUT meets %s%.0s%s%.0s%s%.0sthe reply %s, and late replies",
		"PUT 依次遇到：%.0s%s%.0s%s%.0s%s应答 %s，以及迟到的应答", incident_text[row[0]][0],
		incident_text[row[0]][1], incident_text[row[1]][0], incident_text[row[1]][1],
		incident_text[row[2]][0], incident_text[row[2]][1], reply_text(&put, &last));
	client = after_a_retry(servers);
	ask(client, put);
	in_vain(client, 0);
	for (int i = 0; i < ROW; i++)
		play_incident(client, row[i]);
	if (servers == OF_SHARDS) /* the clerk of a group retries, so no request is lost */
		client->mock->next = client->mock->first;
	finish(client, target, last);
	if (last.error == WRONG_VERSION && (open_tries(client) > 1 || client->reply.error == MAYBE))
		last = maybe;
	receives(client, last);
	reply_late(client, 0, client->mock->count, last);
	rests(client);
	mock_free(client);
}

static void every_row(int servers)
{
	int n = servers == 1 ? REFUSAL : INCIDENTS;

	for (int i = 0; i < n * n * n; i++) {
		const enum incident row[ROW] = {i % n, i / n % n, i / n / n};

		if (!IS_SHARE_OF_SEED(i))
			continue;
		play_row(servers, row, ok);
		play_row(servers, row, no_key);
		play_row(servers, row, wrong_version);
	}
}

/* ---- Any requests, counts and durations, for both clerks ---- */

static struct client *with_own_time(int servers)
{
	struct client *client = servers == OF_SHARDS ? with_shard_clerk() : with_clerk(servers);

	client->mock->has_own_time = true;
	return client;
}

/* refusal_for returns the reply of those that are not in charge. A single server is only silent. */
static enum error refusal_for(const struct client *client)
{
	if (client->shard_clerk)
		return WRONG_GROUP;
	return client->servers > 1 ? WRONG_LEADER : OK;
}

/* any_target puts any server or group in charge. */
static void any_target(const struct client *client)
{
	target = client->clerk ? 1 + any(client->servers) : any_size(MAX_GROUP_NUMBER);
	fixture.refusal = refusal_for(client);
	give_all_to(target);
}

static struct reply any_found(void)
{
	struct reply reply = {.version = any_number()};

	any_value(reply.value);
	return reply;
}

static void any_requests(int servers)
{
	struct client *client = with_own_time(servers);

	scene("requests and replies have any bytes and any numbers",
		"请求和应答带有任意的字节和数字");
	fixture.config.num = 0;
	for (int i = 0; i < SIMILAR_KINDS; i++) {
		struct request put = any_put();
		char other[KEY_ROOM];

		similar_keys(i, put.key, other);
		fixture.config.num = any_number_after(fixture.config.num) - 1;
		any_target(client);
		passes_on(client, put, target, ok);
		passes_on(client, get_of(put.key), target, any_found());
		passes_on(client, get_of(other), target, any_found());
		ask(client, put);
		in_vain(client, 0);
		finish(client, target, no_key);
		receives(client, no_key);
	}
	mock_free(client);
	fixture.config.num = 0;
}

/* ends_in_doubt replies WRONG_VERSION to a PUT that has had earlier tries. */
static void ends_in_doubt(struct client *client)
{
	still_waits(client, rule_of_retries(client));
	if (client->shard_clerk) /* the clerk of a group retries, so no request is lost */
		client->mock->next = client->mock->first;
	finish(client, target, wrong_version);
	receives(client,
		open_tries(client) > 1 || client->reply.error == MAYBE ? maybe : wrong_version);
}

static void long_rest(struct client *client, long time)
{
	int count = client->mock->count;

	scene("the client makes no request for %ld s", "客户端 %ld 秒没有发出请求", time / SECOND);
	drop_requests(client);
	mock_long_wait(client, replies, time);
	is_quiet_since(client, count);
	is_certain(client, "k", target);
}

enum outage { SILENT, REFUSING, DELAYED, OUTAGES };

static void long_outage(struct client *client, enum outage outage, long time, bool is_put)
{
	static const char *const texts[OUTAGES][2] = {{"gets no reply", "没有得到应答"},
		{"is refused", "一直被拒绝"}, {"is delayed", "被延迟"}};

	scene("a request %s%.0s for %ld s, and then the fault ends", "请求%.0s%s，%ld 秒后故障结束",
		texts[outage][0], texts[outage][1], time / SECOND);
	ask(client, is_put ? put_of("k", "v", 3) : get_of("k"));
	fixture.refusal = OK;
	in_vain(client, 0);
	any_target(client);
	if (outage != REFUSING)
		fixture.refusal = OK;
	mock_long_wait(client, outage == DELAYED ? NULL : replies, time);
	any_target(client);
	if (is_put) {
		ends_in_doubt(client);
		return;
	}
	still_waits(client, rule_of_retries(client));
	if (client->shard_clerk)
		client->mock->next = client->mock->first;
	finish(client, target, found);
	receives(client, found);
}

static void long_waits(int servers)
{
	for (int i = 0; i < 2 * OUTAGES; i++) {
		struct client *client = with_own_time(servers);
		enum outage outage = i / 2;
		long time = any_wait();

		any_target(client);
		if (i == 0)
			long_rest(client, time);
		if (outage != REFUSING || servers != 1)
			long_outage(client, outage, time, i % 2);
		long_rest(client, i < 2 ? time : SECOND);
		mock_free(client);
	}
}

/* try_in_vain waits until the clerk has sent its request so many times, or has stopped trying. */
static void try_in_vain(struct client *client, int tries)
{
	for (long t = 0; t < LONGEST_WAIT && fixture.asked < tries; t += TICK) {
		int asked = fixture.asked;

		in_vain(client, TICK);
		if (fixture.asked > asked)
			t = 0;
	}
}

/* A count of tries that is too narrow is 0 or 1 again at a round number. */
static void many_tries(int servers, int most)
{
	for (int round = 2; round <= most; round = round_after(round))
		for (int tries = round - 1; tries <= round; tries++) {
			struct client *client = with_own_time(servers);

			scene("a PUT has no reply to %d tries, and then gets WRONG_VERSION",
				"PUT 的 %d 次尝试都没有应答，随后得到 WRONG_VERSION", tries);
			any_target(client);
			fixture.refusal = OK;
			ask(client, put_of("k", "v", 3));
			try_in_vain(client, tries);
			fixture.refusal = refusal_for(client);
			ends_in_doubt(client);
			mock_free(client);
		}
}

#define OLD_CALLS 24 /* one for each round number up to LONG_ROW */

/* The replies to a first request arrive after a round number of calls, or of requests. */
static void many_requests(int servers, int requests)
{
	struct client *client = with_own_time(servers);
	int by_call = 0, calls_later = 2 * OLD_CALLS, by_request = OLD_CALLS, old;

	scene("a client makes %d requests, and replies to the first one arrive much later",
		"客户端发出 %d 个请求，第一个请求的应答很久之后才到达", requests);
	any_target(client);
	fixture.refusal = OK;
	ask(client, get_of("k"));
	if (client->clerk)
		try_in_vain(client, 2 * OLD_CALLS);
	old = client->clerk ? client->mock->count : 0;
	fixture.refusal = refusal_for(client);
	finish(client, target, outdated);
	for (int i = 1; i <= requests; i++) {
		ask(client, get_of("k"));
		if (by_call < old && client->mock->count > by_call + calls_later) {
			mock_reply(client, by_call++, outdated);
			calls_later = round_after(calls_later);
		}
		if (by_request < old && i == round_after(i - 1))
			mock_reply(client, by_request++, outdated);
		still_waits(client, CLERK_2);
		finish(client, target, found);
		receives(client, found);
		if (servers != 1 && i % 2)
			any_target(client);
	}
	is_certain(client, "k", target);
	long_outage(client, SILENT, SECOND, true);
	mock_free(client);
}

static void any_scale(int servers)
{
	int most = servers == 1 ? LONG_ROW : MANY;

	any_requests(servers);
	long_waits(servers);
	many_tries(servers, any_count(100, servers == OF_SHARDS ? 300 : MANY));
	many_requests(servers, any_count(1000, most));
}

#define MANY_SERVERS 70

static void many_servers(int servers)
{
	struct client *client = with_own_time(servers);

	fixture.refusal = WRONG_LEADER;
	fixture.reply = found;
	for (int leader = servers; leader >= 1; leader /= 2) {
		scene("server %d of %d is the leader, and the others reply WRONG_LEADER",
			"服务器 %d（共 %d 个）是领导者，其余的应答 WRONG_LEADER", leader, servers);
		fixture.in_charge = leader;
		ask(client, get_of("k"));
		/* A clerk may try one random server a second. */
		mock_for(client, replies, 20 * SECOND * servers);
		finish(client, leader, found);
		receives(client, found);
	}
	mock_free(client);
}

/* ---- The clerk ---- */

static void retried(struct client *client, struct request request, struct reply reply)
{
	ask(client, request);
	in_vain(client, 0);
	finish(client, 1, reply);
}

static void late_replies(struct client *client)
{
	const struct mock *mock = client->mock;
	int first, end;

	scene("the reply to a first call arrives after the client has its reply",
		"客户端得到应答之后，第一次调用的应答才到达");
	retried(client, get_of("k"), found);
	reply_late(client, mock->first, mock->count, outdated);
	scene("the reply to an earlier request arrives during the next request",
		"上一个请求的应答在下一个请求期间到达");
	retried(client, get_of("k"), outdated);
	first = mock->first;
	end = mock->count;
	ask(client, get_of("k"));
	in_vain(client, 0);
	reply_late(client, first, end, outdated);
	still_waits(client, CLERK_2);
	finish(client, 1, found);
	receives(client, found);

	scene("the second call of a PUT overtakes the first and succeeds, so the first gets WRONG_VERSION",
		"PUT 的第二次调用先到并且成功，因此第一次调用得到 WRONG_VERSION");
	ask(client, put_of("k", "v", 3));
	for (long t = 0; t < LONGEST_WAIT && mock->count - mock->first < 2; t += TICK)
		in_vain(client, TICK);
	reply_late(client, mock->first, mock->first + 1, wrong_version);
	if (client->waits && mock->count - mock->first > 1)
		mock_reply(client, mock->first + 1, ok);
	finish(client, 1, wrong_version);
	if (client->reply.error != OK)
		receives(client, maybe);
}

void unit_clerk(void)
{
	struct client *client = with_clerk(1), *other = with_clerk(1);

	scene("the clerk is new", "clerk 刚刚创建");
	rests(client);
	scene("the server replies to the first call", "服务器应答了第一次调用");
	passes_on(client, get_of("k"), 1, no_key);
	passes_on(client, put_of("k", "v", 0), 1, ok);
	passes_on(client, get_of("k"), 1, found);
	is_certain(client, "k", 1);
	scene("a key and a value are as long as they can be, and the first call has no reply",
		"键和值都达到最大长度，且第一次调用没有应答");
	retried(client, put_of(LONGEST_KEY, LONGEST_VALUE, 100000), ok);
	scene("the first call has no reply, and a later one gets WRONG_VERSION",
		"第一次调用没有应答，之后的调用得到 WRONG_VERSION");
	for (int version = 0; version < 2; version++) {
		retried(client, put_of("k", "v", version), wrong_version);
		receives(client, maybe);
	}
	scene("the only call of a PUT gets WRONG_VERSION; the request before it needed retries",
		"PUT 唯一的一次调用得到 WRONG_VERSION；它之前的请求重试过");
	is_certain(client, "k", 1);
	scene("the first call has no reply, and a later one gets OK",
		"第一次调用没有应答，之后的调用得到 OK");
	retried(client, put_of("k", "v", 3), ok);
	receives(client, ok);
	scene("the first call has no reply, and a later one gets NO_KEY",
		"第一次调用没有应答，之后的调用得到 NO_KEY");
	retried(client, put_of("none", "v", 3), no_key);
	receives(client, no_key);
	late_replies(client);
	scene("the server is silent for 20 seconds, while another clerk has a request",
		"服务器沉默 20 秒，其间另一个 clerk 也有请求");
	ask(client, put_of("k", "v", 3));
	passes_on(other, get_of("other"), 1, found);
	in_vain(client, 20 * SECOND);
	finish(client, 1, ok);
	receives(client, ok);
	scene("the client has its reply", "客户端已得到应答");
	rests(client);
	scene("after earlier retries, the server replies OK to each call",
		"经过之前的重试，服务器对每次调用都应答 OK");
	confirms(client, 1);
	mock_free(client);
	every_row(1);
	any_scale(1);
}

void unit_clerk_of_many(void)
{
	for (int servers = 2; servers <= MAX_SERVERS; servers++) {
		struct client *client = with_clerk(servers);

		fixture.refusal = WRONG_LEADER;
		for (int leader = servers; leader >= 1; leader--) {
			scene("server %d of %d is the leader, and the others reply WRONG_LEADER",
				"服务器 %d（共 %d 个）是领导者，其余的应答 WRONG_LEADER", leader,
				servers);
			passes_on(client, get_of("k"), leader, found);
			passes_on(client, put_of("k", "v", 3), leader, ok);
		}
		scene("a PUT gets WRONG_LEADER, but its entry may be committed; then it gets WRONG_VERSION",
			"PUT 得到 WRONG_LEADER，但其日志条目仍可能提交；随后它得到 WRONG_VERSION");
		ask(client, put_of("k", "v", 3));
		in_vain(client, 0);
		finish(client, 2, wrong_version);
		receives(client, maybe);
		scene("all servers reply WRONG_LEADER for five seconds",
			"所有服务器在五秒内都应答 WRONG_LEADER");
		ask(client, get_of("k"));
		in_vain(client, 5 * SECOND);
		finish(client, 1, found);
		receives(client, found);
		scene("server 2 of %d stays the leader, and replies OK to each call",
			"服务器 2（共 %d 个）一直是领导者，对每次调用都应答 OK", servers);
		if (servers <= 3)
			confirms(client, 2);
		mock_free(client);
	}
	fixture.refusal = OK;
	for (int leader = 1; leader <= 3; leader++) {
		struct client *client = with_clerk(3);

		scene("server %d of 3 is the leader, and the others are silent",
			"服务器 %d（共 3 个）是领导者，其余的没有应答", leader);
		passes_on(client, get_of("k"), leader, found);
		mock_free(client);
	}
	every_row(3);
	any_scale(3);
	many_servers(any_count(MANY_SERVERS, MANY_SERVERS));
}

/* ---- The clerk for shards ---- */

static void silent_groups(struct client *client)
{
	int first, end;

	fixture.refusal = OK;
	scene("group 2 never replies to a PUT; the shard moves to group 3, which replies WRONG_VERSION",
		"组 2 始终不应答 PUT；分片迁移到组 3，组 3 应答 WRONG_VERSION");
	ask(client, put_of("k", "v", 3));
	in_vain(client, 0);
	give_all_to(3);
	finish(client, 3, wrong_version);
	receives(client, maybe);
	scene("the only try of a PUT gets WRONG_VERSION; the request before it needed retries",
		"PUT 唯一的一次尝试得到 WRONG_VERSION；它之前的请求重试过");
	is_certain(client, "k", 3);

	scene("group 3 is silent, and the shard moves to group 1", "组 3 没有应答，分片迁移到组 1");
	ask(client, get_of("k"));
	in_vain(client, 0);
	give_all_to(1);
	finish(client, 1, outdated);
	first = client->mock->first;
	end = client->mock->count;
	scene("group 3 replies to an earlier request while the clerk waits for group 1",
		"clerk 等待组 1 时，组 3 应答了之前的请求");
	ask(client, get_of("k"));
	reply_late(client, first, end, outdated);
	still_waits(client, CLERK_2);
	finish(client, 1, found);
	receives(client, found);
}

/* The clerk for shards sees only what the clerk of a group reports, so the two have to agree. */
static void both_clerks(struct client *client)
{
	struct client *inner = with_clerk(1);
	const struct data *data = data_of((struct bytes){"data", 4});

	fixture.refusal = OK;
	scene("the clerk of a group passes on the requests of a move", "组的 clerk 转交迁移的请求");
	passes_on(inner,
		(struct request){.op = INSTALL, .shard = 11, .num = any_number(), .data = data}, 1,
		(struct reply){.error = LATE});
	retried(inner, (struct request){.op = FREEZE, .shard = 3, .num = 2},
		(struct reply){.data = data});
	receives(inner, ok);
	if (inner->reply.data != data)
		unmet(CLERK_4, "the clerk passes on the reply to FREEZE without the reply's `data`",
			"clerk 转交 FREEZE 的应答时丢掉了应答的 `data`");

	scene("a PUT succeeds in group 1, but the reply is lost; its retry gets WRONG_GROUP, and group 2 replies WRONG_VERSION",
		"PUT 在组 1 生效，但应答丢失；重试得到 WRONG_GROUP，随后组 2 应答 WRONG_VERSION");
	retried(inner, put_of("k", "v", 3), (struct reply){.error = WRONG_GROUP});
	ask(client, put_of("k", "v", 3));
	fixture.reply = inner->reply;
	for (long t = 0; t < LONGEST_WAIT && client->waits && fixture.asked == 0; t += TICK)
		mock_for(client, replies, TICK);
	give_all_to(2);
	fixture.refusal = WRONG_GROUP;
	finish(client, 2, wrong_version);
	receives(client, maybe);

	scene("the shard has moved to group 3, which replies OK; group 2 replies WRONG_GROUP to its clerk",
		"分片已迁移到应答 OK 的组 3；组 2 对它的 clerk 应答 WRONG_GROUP");
	ask(inner, put_of("k", "v", 3));
	finish(inner, 1, (struct reply){.error = WRONG_GROUP});
	fixture.refusal = inner->reply.error;
	give_all_to(3);
	confirms(client, 3);
	fixture.refusal = WRONG_GROUP;
}

/* A group replies at last, while the clerk reads the configuration again. */
static void late_configuration(void)
{
	struct client *client;
	int count;

	scene("a slow group replies, and then group 0", "缓慢的组先应答，随后组 0 应答");
	client = after_a_retry(OF_SHARDS);
	ask(client, get_of("k"));
	in_vain(client, 0);
	count = client->mock->count;
	for (long t = 0; t < LONGEST_WAIT && client->mock->count == count; t += TICK)
		pass_time(TICK);
	reply_late(client, client->mock->first, count, found);
	finish(client, target, found);
	receives(client, found);
	count = client->mock->count;
	mock_step(client, replies);
	is_quiet_since(client, count);
	mock_free(client);
}

void unit_shard_clerk(void)
{
	struct client *client = with_shard_clerk();

	fixture.refusal = WRONG_GROUP;
	scene("configuration 1 is posted a second after the request", "请求发出一秒后才发布配置 1");
	fixture.in_charge = 1;
	fixture.reply = found;
	ask(client, get_of("k"));
	mock_for(client, replies, SECOND);
	give_all_to(1);
	finish(client, 1, found);
	receives(client, found);

	fixture.config.num++;
	for (int shard = 0; shard < SHARDS; shard++)
		fixture.config.group[shard] = 1 + (shard + 1) % MAX_GROUPS;
	for (int shard = 0; shard < SHARDS; shard++) {
		int g = fixture.config.group[shard];

		scene("configuration 2 gives shard %d to group %d; other groups reply WRONG_GROUP",
			"配置 2 把分片 %d 分给组 %d；其他组应答 WRONG_GROUP", shard, g);
		passes_on(client, put_of(key_in(shard, 1), LONGEST_VALUE, 100000), g, ok);
		passes_on(client, get_of(key_in(shard, 0)), g, found);
		passes_on(client, get_of(key_in(shard, 1)), g, no_key);
	}
	scene("a shard moves for five seconds, so all groups reply WRONG_GROUP",
		"分片迁移了五秒，其间所有组都应答 WRONG_GROUP");
	ask(client, put_of(LONGEST_KEY, LONGEST_VALUE, 100000));
	in_vain(client, 5 * SECOND);
	fixture.config.num = BEYOND_16_BITS;
	give_all_to(2);
	finish(client, 2, ok);
	receives(client, ok);
	scene("the clerk of the group reports MAYBE", "该组的 clerk 返回 MAYBE");
	passes_on(client, put_of("k", "v", 3), 2, maybe);
	silent_groups(client);
	both_clerks(client);
	scene("the client has its reply", "客户端已得到应答");
	rests(client);
	mock_free(client);
	late_configuration();
	every_row(OF_SHARDS);
	any_scale(OF_SHARDS);
}
