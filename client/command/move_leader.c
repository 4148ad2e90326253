/* SPDX-License-Identifier: Apache-2.0 */
#include "client/command/commands.h"
#include "client/go_text.h"
#include "client/print/printer.h"
#include "client/session.h"

/* move_leader_ask transfers the leadership if the endpoint's member is the leader. Returns: NULL or
 * an error; *reply is NULL if the member is not the leader. */
static const char *move_leader_ask(
	struct ctl *ctl, struct rpc *rpc, uint64_t target, ProtobufCMessage **reply)
{
	Etcdserverpb__StatusRequest status = ETCDSERVERPB__STATUS_REQUEST__INIT;
	Etcdserverpb__MoveLeaderRequest move = ETCDSERVERPB__MOVE_LEADER_REQUEST__INIT;
	const char *error = rpc_call(rpc, &rpc_status, &status.base, session_timeout(ctl), reply);
	const Etcdserverpb__StatusResponse *r = (const void *)*reply;

	*reply = NULL;
	if (error || printer_header(r->header)->member_id != r->leader)
		return error;
	ctl->subject.from = r->leader;
	move.targetid = target;
	return rpc_call(rpc, &rpc_move_leader, &move.base, session_timeout(ctl), reply);
}

static int move_leader_run(struct ctl *ctl)
{
	const char **all;
	const char *bad;
	size_t n;
	int code;

	if (ctl->flags.n_args != 1)
		return ctl_fail(ctl, CTL_BAD_ARGS, "move-leader command needs 1 argument");
	bad = go_parse_hex(ctl->flags.args[0], &ctl->subject.id);
	if (bad)
		return ctl_fail(ctl, CTL_BAD_ARGS, "%s",
			go_strconv_error(ctl->pool, "ParseUint", ctl->flags.args[0], bad));
	code = session_open(ctl);
	if (code)
		return code;
	all = ctl->endpoints;
	n = ctl->n_endpoints;
	for (size_t i = 0; i < n; i++) {
		ProtobufCMessage *reply = NULL;
		struct rpc *rpc;

		ctl->endpoints = all + i;
		ctl->n_endpoints = 1;
		code = session_connect(ctl, &rpc);
		if (code)
			return code;
		bad = move_leader_ask(ctl, rpc, ctl->subject.id, &reply);
		session_close(rpc);
		if (bad)
			return ctl_fail(ctl, CTL_ERROR, "%s", bad);
		if (reply)
			return printer_reply(ctl, reply);
	}
	return ctl_fail(ctl, CTL_BAD_ARGS, "no leader endpoint given at [%s]",
		printer_join(ctl->pool, (char *const *)all, n, " "));
}

const struct command command_move_leader = {
	.name = "move-leader",
	.arguments = "<transferee-member-id>",
	.summary = "Transfers leadership to another etcd cluster member.",
	.run = move_leader_run,
};
