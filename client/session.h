/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Everything that a command needs before it talks to a server: the flags that all share,
 * ETCDCTL_* from the environment, the printer, a connection.
 */
#ifndef CLIENT_SESSION_H
#define CLIENT_SESSION_H

#include "client/command.h"
#include "client/rpc.h"

/* The TLS settings and the user, from the flags. */
struct session {
	struct rpc_tls tls;
	const char *user; /* NULL: no user */
	const char *password;
};

/* session_open applies the environment, looks up endpoints in DNS if requested, reads the TLS
 * files, and prompts for a missing password. It sets ctl->printer, ctl->session and ctl->endpoints,
 * but does not connect.
 * Returns: CTL_OK; or the exit code, after printing the error. */
int session_open(struct ctl *ctl);

/* session_config is the configuration for calls to n endpoints. */
struct rpc_config session_config(struct ctl *ctl, const char *const *endpoints, size_t n);

/* session_timeout is how long a call may take, in nanoseconds; RPC_FOREVER for
 * the commands for which etcdctl sets no limit. */
int64_t session_timeout(const struct ctl *ctl);

/* session_connect starts connecting to ctl->endpoints, and logs in. This function and those below
 * open the session if it is not open yet.
 * Ownership: the caller ends *out with session_close().
 * Returns:   CTL_OK; or the exit code, after printing the error. */
int session_connect(struct ctl *ctl, struct rpc **out);

/* session_close closes the connections. NULL is allowed. */
void session_close(struct rpc *r);

/* session_call makes one call to ctl->endpoints.
 * Returns: CTL_OK and the reply; or the exit code, after printing the error. */
int session_call(struct ctl *ctl, const struct rpc_method *m, const ProtobufCMessage *request,
	ProtobufCMessage **reply);

/* session_print makes one call, and prints the answer. Returns: the exit code. */
int session_print(struct ctl *ctl, const struct rpc_method *m, const ProtobufCMessage *request);

/* session_run runs a command that is one call of ctl->command->method. The arguments fill the
 * string fields of the request, in order. Returns: the exit code. */
int session_run(struct ctl *ctl);

/* session_ask makes one call to n endpoints, over a connection of its own.
 * Requires: session_open(), rpc_init().
 * Returns:  NULL and the reply; or the error's text. */
const char *session_ask(struct ctl *ctl, const char *const *endpoints, size_t n,
	const struct rpc_method *m, const ProtobufCMessage *request, int64_t timeout,
	ProtobufCMessage **reply);

/* session_secure reads the flags about TLS and the user into *s.
 * Returns: CTL_OK; or the exit code, after printing the error. */
int session_secure(struct ctl *ctl, struct session *s);

/* session_discover adds the endpoints from DNS to ctl, if --discovery-srv names a domain.
 * Returns: CTL_OK; or the exit code, after printing the error. */
int session_discover(struct ctl *ctl);

/* session_user splits name[:password], unless the password is given separately. If there is no
 * password, it prompts for one. Without a user, both results are NULL. */
void session_user(struct ctl *ctl, const char *user, const char *given, const char *prompt,
	const char **name, const char **password);

/* session_tls reads the TLS files into *tls. An empty name means no file.
 * Returns: CTL_OK; or the exit code, after printing the error. */
int session_tls(
	struct ctl *ctl, const char *cert, const char *key, const char *root, struct rpc_tls *tls);

#endif
