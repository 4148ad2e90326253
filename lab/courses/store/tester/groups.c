/* SPDX-License-Identifier: Apache-2.0 */
#include "groups.h"

#include "unit.h"
#include "faults.h"
#include "pending_reply.h"
#include "replica.h"
#include "requests.h"
#include "specification.h"
#include "raft/memory.h"
#include "service.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

struct cluster *group[MAX_GROUPS + 1];

/* ---- Groups ---- */

void groups_new(int n)
{
	group[0] = cluster;
	for (int g = 1; g <= n; g++)
		group[g] = cluster_new(SERVERS(SERVERS_IN_GROUP, .number = g,
			.unreliable = cluster->is.unreliable, .saves = true,
			.application = &group_on_rsm, .most_log_bytes = 1000));
}

void group_stop(int g)
{
	for (int id = 1; id <= group[g]->count; id++)
		server_crash(&group[g]->server[id]);
}

void group_restart(int g)
{
	group_stop(g);
	for (int id = 1; id <= group[g]->count; id++)
		server_restart(&group[g]->server[id]);
}

void group_ask_once(int g, struct request request)
{
	struct client *client = client_new(group[g]);

	client->is_aside = true;
	client_ask(client, &request);
	client_wait(client);
	client->is_gone = true;
}

static bool has_snapshots_up_to(int g, int index)
{
	for (int id = 1; id <= group[g]->count; id++)
		if (group[g]->server[id].disk.state.last_included_index < index)
			return false;
	return true;
}

void group_restart_from_snapshots(int g)
{
	struct client *client = client_new(group[g]);
	int index = group[g]->max_applied;

	client->is_aside = true;
	for (int i = 0; i < 60 && !has_snapshots_up_to(g, index); i++)
		client_get(client, "z");
	client->is_gone = true;
	record_narration(group[g], "All servers of group %d restart from their snapshots",
		"组 %d 的所有服务器从快照重启", g);
	group_restart(g);
}

/* ---- Their clients ---- */

/* A new clerk that reads the configuration at once does no harm: the reply comes later. */
static bool is_early_read(int g, const struct request *request)
{
	bool is_new = running.function && strcmp(running.function, "shard_clerk_make") == 0;

	return is_new && g == 0 && request->op == GET;
}

void ask_group(struct client *client, int g, const struct request *request)
{
	int turn = 0;

	if (is_early_read(g, request))
		departs(DONE_2, "%s() sends a request", "%s() 发出了请求", running.function);
	else
		check_may_send();
	requests_note(client, g, 0, request, NULL);
	if (client->mock) {
		mock_sends(client, g, request);
		return;
	}
	if (g < 0 || g > MAX_GROUPS || !group[g])
		fail("client %d asks group %d, which does not exist",
			"客户端 %d 询问组 %d：没有这个组", client->id, g);
	if (client->of_group[g] && client->of_group[g]->waits) {
		/* The new clerk begins with another server. Otherwise a patient clerk that is
		 * cancelled again and again would never get past a server that is down. */
		turn = client->of_group[g]->turn + 1;
		client->of_group[g]->is_gone = true;
		client->of_group[g] = NULL;
	}
	if (!client->of_group[g]) {
		client->of_group[g] = client_new(group[g]);
		client->of_group[g]->owner = client;
		client->of_group[g]->turn = turn;
		client->of_group[g]->is_aside = true;
		memcpy(client->of_group[g]->reaches, client->reaches, sizeof(client->reaches));
	}
	if (g != 0)
		check_keeps_data(client, request);
	if (g != 0 && client->is_held)
		client_cut(client->of_group[g], true);
	WITHIN(running, client_ask(client->of_group[g], request));
}

void owner_hears(struct client *owner, int g, const struct reply *reply)
{
	if (owner->controller)
		CALL(owner, controller_answered, owner->controller, g, reply);
	else
		CALL(owner, shard_answered, owner->shard_clerk, g, reply);
}

struct client *shard_client_new(void)
{
	struct client *client = client_without_clerk();

	client_enter(cluster, client->id, "shard_clerk_make");
	client->shard_clerk = shard_clerk_make(client);
	running_leave();
	return client;
}

void shard_done(struct client *client, const struct reply *reply)
{
	if (client->mock)
		mock_ends(client, "shard_done", reply);
	else if (reply->error == WRONG_GROUP)
		violates(CLERK_5, "the shard clerk passes WRONG_GROUP on to client %d",
			"分片 clerk 把 WRONG_GROUP 转交给了客户端 %d", client->id);
	else
		client_ends(client, reply);
}

void client_cut(struct client *client, bool is_cut)
{
	for (int id = 1; id <= MAX_SERVERS; id++)
		client->reaches[id] = !is_cut;
	for (int g = 0; g <= MAX_GROUPS; g++)
		if (client->of_group[g])
			memcpy(client->of_group[g]->reaches, client->reaches,
				sizeof(client->reaches));
}

/* ---- Given functions ---- */

struct data {
	struct bytes bytes;
	const struct data *older;
};

static const struct data *newest_data;

const struct data *data_of(struct bytes bytes)
{
	struct data *data = raft_calloc(1, sizeof(*data));

	*data = (struct data){keep(bytes), newest_data};
	newest_data = data;
	return data;
}

int data_size(const struct data *data)
{
	for (const struct data *known = newest_data; data && known; known = known->older)
		if (known == data)
			return data->bytes.size;
	return -1;
}

struct bytes data_bytes(const struct data *data)
{
	if (!data)
		fail("data_bytes() is given NULL", "传给 data_bytes() 的是 NULL");
	return data->bytes;
}

void config_refuse(const char *value)
{
	fail("config_read() is given \"%s\", which is not a configuration",
		"传给 config_read() 的是 \"%s\"，它不是配置", value_text(value));
}

/* ---- Configurations ---- */

struct config config_now(void)
{
	static struct client *reader;
	struct config none = {0};

	if (!reader) {
		reader = client_new(cluster);
		reader->is_aside = true;
	}
	return client_get(reader, CONFIG_KEY)->error == OK ? config_read(reader->reply.value)
							   : none;
}

const char *config_text(const struct config *config)
{
	static char texts[2][VALUE_ROOM + 2];
	static int next;
	char value[VALUE_ROOM], *text = texts[next++ % 2];

	if (config->num == 0)
		return "NO_KEY";
	config_write(config, value);
	snprintf(text, sizeof(texts[0]), "\"%s\"", value);
	return text;
}

/* ---- Controllers ---- */

struct client *controller_new(void)
{
	struct client *client = client_without_clerk();

	client_enter(cluster, client->id, "controller_make");
	client->controller = controller_make(client);
	running_leave();
	client->waits = true;
	client->since = clock_now();
	CALL(client, controller_begin, client->controller);
	return client;
}

void controller_starts(struct client *client, struct config next)
{
	client->waits = true;
	client->since = clock_now();
	log_arguments("%s", config_text(&next));
	CALL(client, controller_change, client->controller, &next);
}

static void judge_posted(const struct config *want)
{
	struct request get = get_of(CONFIG_KEY);
	struct reply reply = replica_peek(group[0]->server[1].replica, &get);
	struct config now = reply.error == OK ? config_read(reply.value) : (struct config){0};

	if (memcmp(&now, want, sizeof(now)) != 0)
		violates(CONTROLLER_1,
			"controller_done() is called, and the configuration is %s, but should be %s",
			"调用了 controller_done()，此时配置为 %s，应为 %s", config_text(&now),
			config_text(want));
}

void controller_done(struct client *client)
{
	if (client->mock) {
		mock_ends(client, "controller_done", NULL);
		return;
	}
	if (client->must_post)
		judge_posted(client->must_post);
	if (!client->waits)
		violates(CONTROLLER_1,
			"controller_done() is called by client %d, which has no change in progress",
			"客户端 %d 调用了 controller_done()，但它没有正在进行的变更", client->id);
	client->waits = false;
}

void controller_wait(struct client *client)
{
	while (client->waits && time_waited(client->since) < LONGEST_CHANGE)
		pass_time(MS);
	requests_focus(client);
	if (client->waits)
		client_fail_if_pending(client);
	if (client->waits) {
		verdict->topic = "unfinished change";
		stall_fail(NULL,
			"client %d has not finished its change within the limit of %ld seconds",
			"客户端 %d 没有在 %ld 秒的时限内完成变更", client->id,
			LONGEST_CHANGE / SECOND);
	}
}

/* restart_at_each_request holds each request that the controller sends to a group. */
static void restart_at_each_request(struct client *controller)
{
	while (controller->waits && clock_now() - controller->since < LONGEST_CHANGE) {
		for (int g = 1; g <= MAX_GROUPS; g++) {
			struct client *helper = controller->of_group[g];
			long begun = clock_now();

			if (!helper || !helper->waits || helper->reaches[1])
				continue;
			group_ask_once(g, helper->request);
			group_restart_from_snapshots(g);
			client_cut(helper, false);
			controller->since += clock_now() - begun;
		}
		pass_time(MS);
	}
}

static void change(struct config next, bool has_restarts)
{
	struct client *client = controller_new();

	controller_wait(client);
	client->must_post = &next;
	client->is_held = has_restarts;
	controller_starts(client, next);
	if (has_restarts)
		restart_at_each_request(client);
	controller_wait(client);
	client->must_post = NULL;
}

void change_to(struct config next)
{
	change(next, false);
}

void change_with_restarts(struct config next)
{
	change(next, true);
}
