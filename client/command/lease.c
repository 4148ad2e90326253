/* SPDX-License-Identifier: Apache-2.0 */
#include "client/command/commands.h"
#include "client/go_text.h"
#include "client/keepalive.h"
#include "client/print/printer.h"
#include "client/session.h"
#include "server/api/etcdserverpb/rpc.pb-c.h"

/* lease_id reads the one argument. */
static int lease_id(struct ctl *ctl, const char *usage, int64_t *id)
{
	const char *bad;

	if (ctl->flags.n_args != 1)
		return ctl_fail(ctl, CTL_BAD_ARGS, "%s", usage);
	bad = go_parse_int(ctl->flags.args[0], 16, id);
	if (bad)
		return ctl_fail(ctl, CTL_BAD_ARGS, "bad lease ID arg (%s), expecting ID in Hex",
			go_strconv_error(ctl->pool, "ParseInt", ctl->flags.args[0], bad));
	ctl->subject.id = (uint64_t)*id;
	return CTL_OK;
}

/* lease_call makes a call and prints the reply. After an error it returns code, and prints "failed
 * to <what> lease" unless what is NULL. */
static int lease_call(struct ctl *ctl, const struct rpc_method *m, const ProtobufCMessage *request,
	const char *what, int code)
{
	ProtobufCMessage *reply;
	const char *error;
	struct rpc *rpc;
	int bad = session_connect(ctl, &rpc);

	if (bad)
		return bad;
	error = rpc_call(rpc, m, request, session_timeout(ctl), &reply);
	session_close(rpc);
	if (error && what)
		return ctl_fail(ctl, code, "failed to %s lease (%s)", what, error);
	return error ? ctl_fail(ctl, code, "%s", error) : printer_reply(ctl, reply);
}

/* --- grant, revoke, timetolive, list --------------------------------------------- */

static int lease_grant_run(struct ctl *ctl)
{
	Etcdserverpb__LeaseGrantRequest request = ETCDSERVERPB__LEASE_GRANT_REQUEST__INIT;
	const char *bad;

	if (ctl->flags.n_args != 1)
		return ctl_fail(ctl, CTL_BAD_ARGS, "lease grant command needs TTL argument");
	bad = go_parse_int(ctl->flags.args[0], 10, &request.ttl);
	if (bad)
		return ctl_fail(ctl, CTL_BAD_ARGS, "bad TTL (%s)",
			go_strconv_error(ctl->pool, "ParseInt", ctl->flags.args[0], bad));
	return lease_call(ctl, &rpc_lease_grant, &request.base, "grant", CTL_ERROR);
}

static int lease_revoke_run(struct ctl *ctl)
{
	Etcdserverpb__LeaseRevokeRequest request = ETCDSERVERPB__LEASE_REVOKE_REQUEST__INIT;
	int code = lease_id(ctl, "lease revoke command needs 1 argument", &request.id);

	return code ? code : lease_call(ctl, &rpc_lease_revoke, &request.base, "revoke", CTL_ERROR);
}

static int lease_time_to_live_run(struct ctl *ctl)
{
	Etcdserverpb__LeaseTimeToLiveRequest request =
		ETCDSERVERPB__LEASE_TIME_TO_LIVE_REQUEST__INIT;
	int code =
		lease_id(ctl, "lease timetolive command needs lease ID as argument", &request.id);

	if (code)
		return code;
	request.keys = ctl->subject.keys = flag_bool(&ctl->flags, "keys");
	return lease_call(ctl, &rpc_lease_time_to_live, &request.base, NULL, CTL_BAD_CONNECTION);
}

static int lease_list_run(struct ctl *ctl)
{
	Etcdserverpb__LeaseLeasesRequest request = ETCDSERVERPB__LEASE_LEASES_REQUEST__INIT;

	return lease_call(ctl, &rpc_lease_leases, &request.base, NULL, CTL_BAD_CONNECTION);
}

/* --- keep-alive ------------------------------------------------------------------ */

static int lease_keep_alive_once(struct ctl *ctl, struct rpc *rpc, int64_t id)
{
	ProtobufCMessage *reply;
	const char *error = keepalive_once(rpc, id, session_timeout(ctl), &reply);

	return error ? ctl_fail(ctl, CTL_BAD_CONNECTION, "%s", error) : printer_reply(ctl, reply);
}

/* lease_keep_alive_print prints one reply. It uses a temporary pool, so memory does not grow. */
static void lease_keep_alive_print(void *arg, const ProtobufCMessage *reply)
{
	struct ctl *ctl = arg;
	struct pool *kept = ctl->pool, p;

	pool_init(&p);
	ctl->pool = &p;
	printer_reply(ctl, reply);
	fflush(ctl->out);
	ctl->pool = kept;
	pool_free(&p);
}

static int lease_keep_alive_run(struct ctl *ctl)
{
	struct rpc *rpc;
	int64_t id;
	int code = lease_id(ctl, "lease keep-alive command needs lease ID as argument", &id);

	if (!code)
		code = session_connect(ctl, &rpc);
	if (code)
		return code;
	if (flag_bool(&ctl->flags, "once")) {
		code = lease_keep_alive_once(ctl, rpc, id);
	} else if (ctl->printer == &printer_table) {
		code = ctl_fail(ctl, CTL_BAD_FEATURE, "table not supported as output format");
	} else {
		keepalive_run(rpc, id, lease_keep_alive_print, ctl);
		if (ctl->printer == &printer_simple)
			fprintf(ctl->out, "lease %016llx expired or revoked.\n",
				(unsigned long long)id);
	}
	session_close(rpc);
	return code;
}

/* --- the commands ---------------------------------------------------------------- */

const struct command command_lease = {
	.name = "lease",
	.arguments = "<subcommand>",
	.summary = "Lease related commands",
	.children = COMMANDS(COMMAND(.name = "grant", .arguments = "<ttl>",
				     .summary = "Creates leases", .run = lease_grant_run),
		COMMAND(.name = "revoke", .arguments = "<leaseID>", .summary = "Revokes leases",
			.run = lease_revoke_run),
		COMMAND(.name = "timetolive", .arguments = "<leaseID> [options]",
			.summary = "Get lease information",
			.flags = FLAGS(
				{"keys", 0, FLAG_BOOL, "false", "Get keys attached to this lease"}),
			.run = lease_time_to_live_run, .no_timeout = true),
		COMMAND(.name = "list", .summary = "List all active leases", .run = lease_list_run,
			.no_timeout = true),
		COMMAND(.name = "keep-alive", .arguments = "[options] <leaseID>",
			.summary = "Keeps leases alive (renew)",
			.flags = FLAGS({"once", 0, FLAG_BOOL, "false",
				"Resets the keep-alive time to its original value and exits "
				"immediately"}),
			.run = lease_keep_alive_run, .no_timeout = true)),
};
