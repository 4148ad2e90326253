/* SPDX-License-Identifier: Apache-2.0 */
#include "client/command/commands.h"
#include "client/kv_request.h"
#include "client/session.h"

static int del_run(struct ctl *ctl)
{
	Etcdserverpb__DeleteRangeRequest *request;
	int code = kv_request_del(ctl, &ctl->flags, &request);

	return code ? code : session_print(ctl, &rpc_delete_range, &request->base);
}

const struct command command_del = {
	.name = "del",
	.arguments = "[options] <key> [range_end]",
	.summary = "Removes the specified key or range of keys [key, range_end)",
	.flags = FLAGS(
		{"from-key", 0, FLAG_BOOL, "false",
			"delete keys that are greater than or equal to the given key using byte compare"},
		{"prefix", 0, FLAG_BOOL, "false", "delete keys with matching prefix"},
		{"prev-kv", 0, FLAG_BOOL, "false", "return deleted key-value pairs"},
		/* Without this flag, newer releases of etcdctl wait two seconds before they delete
		 * a range. We never wait. */
		{"range", 0, FLAG_BOOL, "false", "delete range of keys"}),
	.run = del_run,
};
