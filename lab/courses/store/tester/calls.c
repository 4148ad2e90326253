/* SPDX-License-Identifier: Apache-2.0 */
#include "calls.h"

#include "raft/memory.h"

#include <stdlib.h>
#include <string.h>

struct invocation invocation_now(void)
{
	return (struct invocation){running.number, clock_now(), running.function};
}

void debug_in(struct invocation invocation)
{
	running.number = invocation.number;
	running.last = invocation.function;
}

struct bytes keep(struct bytes bytes)
{
	void *copy = raft_calloc(1, (size_t)bytes.size + 1);

	if (bytes.size > 0)
		memcpy(copy, bytes.at, (size_t)bytes.size);
	return (struct bytes){copy, bytes.size};
}

static struct caller *caller_new(struct server *to, struct bytes request)
{
	struct caller *caller = raft_calloc(1, sizeof(*caller));

	caller->server = to;
	caller->incarnation = to->host->incarnation;
	caller->request = keep(request);
	caller->since = clock_now();
	return caller;
}

struct caller *submit(int server, struct bytes request)
{
	struct caller *caller = caller_new(&cluster->server[server], request);

	call_arrives(caller, !caller->server->host->up);
	return caller;
}

/* ---- Calls of clients ---- */

struct caller *call_new(
	struct client *client, int number, struct server *to, const struct request *request)
{
	struct caller *caller = caller_new(to, (struct bytes){request, sizeof(*request)});

	caller->client = client;
	caller->number = number;
	if (network_loses(to->cluster))
		caller->end = LOST;
	else
		raft_network_send(
			&to->cluster->net, to->id, network_way(to->cluster), call_arrives, caller);
	return caller;
}

struct reply_on_its_way {
	struct caller *caller;
	struct reply reply;
};

static void is_heard(void *what)
{
	struct reply_on_its_way *post = what;

	client_hears(post->caller, &post->reply);
	free(post);
}

void call_answered(struct caller *caller, const struct reply *reply)
{
	struct reply_on_its_way *post;

	if (network_loses(caller->server->cluster))
		return;
	post = raft_calloc(1, sizeof(*post));
	*post = (struct reply_on_its_way){caller, *reply};
	clock_plan(network_way(caller->server->cluster), is_heard, post);
}
