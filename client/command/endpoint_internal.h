/* SPDX-License-Identifier: Apache-2.0 */
/* Shared by the commands that query each endpoint in turn. */
#ifndef CLIENT_COMMAND_ENDPOINT_INTERNAL_H
#define CLIENT_COMMAND_ENDPOINT_INTERNAL_H

#include "client/command.h"
#include "client/rpc.h"

/* endpoint_run opens a session and calls ask_all. With --cluster, it first replaces the endpoints
 * by those of all members. Returns: the exit code. */
int endpoint_run(struct ctl *ctl, int (*ask_all)(struct ctl *ctl));

#endif
