/* SPDX-License-Identifier: Apache-2.0 */
#include "pending_reply.h"

#include "replica.h"
#include "requests.h"
#include "specification.h"

static double seconds(long time)
{
	return (double)time / SECOND;
}

_Noreturn void caller_fail_pending(const struct caller *caller)
{
	struct server *s = caller->server;
	double at = seconds(caller->submitted.at);
	int term;
	bool leads = server_get_state(s, &term);

	requests_focus(NULL); /* the mistake is the server's */
	if (caller->done_here) {
		debug_in(caller->executed);
		running_judged = NULL; /* rsm_submit() may have failed to note the caller */
		stall_fail(RSM_4,
			"rsm_apply() of server %d executed a request at %.3f s, but its caller still waits for answer()",
			"服务器 %d 的 rsm_apply() 在 %.3f 秒时执行了请求，但调用者仍在等待 answer()",
			s->id, seconds(caller->executed.at));
	}
	if (caller->term != 0 && (!leads || term != caller->term)) {
		debug_in(s->replica->ticked);
		stall_fail(RSM_5,
			"server %d took a request at %.3f s as the leader of term %d, which is over, but neither rsm_apply() nor rsm_tick() has refused the caller",
			"服务器 %d 在 %.3f 秒时作为任期 %d 的领导者接受了请求；该任期已结束，但 rsm_apply() 和 rsm_tick() 都没有拒绝调用者",
			s->id, at, caller->term);
	}
	debug_in(caller->submitted);
	running_judged = caller->term == 0 ? "rsm_submit" : NULL;
	if (caller->term == 0)
		stall_fail(RSM_4,
			"rsm_submit() of server %d got a request at %.3f s; the server was not the leader, but the caller still waits for refuse()",
			"服务器 %d 的 rsm_submit() 在 %.3f 秒时收到请求；它不是领导者，但调用者仍在等待 refuse()",
			s->id, at);
	verdict->topic = "not executed";
	stall_fail(NULL,
		"rsm_submit() of server %d got a request at %.3f s; the server is the leader, but has not executed the request, and its caller still waits",
		"服务器 %d 的 rsm_submit() 在 %.3f 秒时收到请求；它是领导者，但没有执行该请求，调用者仍在等待",
		s->id, at);
}

/* Returns: whether a running server has kept this caller waiting for ten seconds. */
static bool is_forgotten(const struct caller *caller)
{
	return caller->end == WAITS && caller->server->raft &&
	       caller->incarnation == caller->server->host->incarnation &&
	       clock_now() - caller->submitted.at > 10 * SECOND;
}

/* Returns: whether the client has a request to a group in progress. */
static bool has_asked(const struct client *client)
{
	for (int g = 0; g <= MAX_GROUPS; g++)
		if (client->of_group[g] && client->of_group[g]->waits)
			return true;
	return false;
}

void client_fail_if_pending(const struct client *client)
{
	for (const struct caller *c = latest_call(); c && c->since >= client->since; c = c->next)
		if ((c->client == client || c->client->owner == client) && is_forgotten(c))
			caller_fail_pending(c);
	if (!client->last.function)
		return;
	debug_in(client->last);
	if (!client->controller || has_asked(client))
		return;
	running_judged = client->last.function;
	stall_fail(DONE_1,
		"%s() of client %d returned at %.3f s without a new request and without controller_done(), so nothing happens any more",
		"客户端 %2$d 的 %1$s() 在 %3$.3f 秒时返回，既没有发出新请求，也没有调用 controller_done()，因此不会再有任何进展",
		client->last.function, client->id, seconds(client->last.at));
}
