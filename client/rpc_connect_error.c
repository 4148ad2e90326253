/* SPDX-License-Identifier: Apache-2.0 */
/* Explains why there is no connection. The library gives the reason only to calls that don't wait
 * for a connection. This file converts it to the wording of etcd's client, which people and scripts
 * look for. */
#include <grpc/grpc.h>
#include <grpc/support/time.h>
#include <string.h>

#include "client/rpc_internal.h"
#include "client/tls_diagnose.h"
#include "client/tls_verifier.h"

enum { RPC_PROBE_TIMEOUT_MS = 20 }; /* a channel that is still connecting has no reason yet */

#define RPC_EXPLAIN_INTERVAL_NS INT64_C(1000000000) /* ns between probes of a failing server */

/* rpc_lower is text with a small first letter, unless it is an abbreviation. */
static const char *rpc_lower(struct pool *p, const char *text)
{
	char *copy = pool_strndup(p, text, strlen(text));

	if (*copy >= 'A' && *copy <= 'Z' && !(copy[1] >= 'A' && copy[1] <= 'Z'))
		*copy = (char)(*copy - 'A' + 'a');
	return copy;
}

/* rpc_last returns the text after the last separator, or all of it if there is none. */
static const char *rpc_last(const char *text, const char *separator)
{
	const char *last = text;

	for (const char *at = text; (at = strstr(at, separator));)
		last = at += strlen(separator);
	return last;
}

/* rpc_failed_address returns the address that could not be connected to, and the reason; NULL: there
 * was no address. */
static const char *rpc_failed_address(struct pool *p, const char *text, const char **reason)
{
	static const char mark[] = "last error: ";
	const char *address = strstr(text, mark);

	if (address) /* skip the status code */
		address = strstr(address + strlen(mark), ": ");
	*reason = address ? strstr(address + 2, ": ") : NULL;
	if (!*reason)
		return NULL;
	*reason += 2;
	return pool_strndup(p, address + 2, (size_t)(*reason - address - 4));
}

const char *rpc_connect_error_text(struct pool *p, const char *text)
{
	const char *reason, *address = rpc_failed_address(p, text, &reason), *network = "tcp";

	if (strstr(text, TLS_VERIFIER_REFUSAL))
		return "transport: authentication handshake failed: " TLS_VERIFIER_REFUSAL;
	if (!address)
		return pool_printf(p, "transport: Error while dialing: dial tcp: lookup: %s",
			rpc_lower(p, rpc_last(text, ": ")));
	if (strstr(reason, "SSL")) {
		reason = rpc_last(rpc_last(reason, ": "), "::");
		return pool_printf(
			p, "transport: authentication handshake failed: tls: %s", reason);
	}
	if (strncmp(address, "unix", 4) == 0)
		network = "unix";
	if (strchr(address, ':')) /* ipv4, ipv6, unix */
		address = strchr(address, ':') + 1;
	return pool_printf(p, "transport: Error while dialing: dial %s %s: connect: %s", network,
		address, rpc_lower(p, rpc_last(reason, ": ")));
}

/* rpc_probe_channel makes a call without wait-for-ready, which fails at once if there is no
 * connection. Returns: gRPC's error text, or NULL. */
static const char *rpc_probe_channel(struct rpc *r, grpc_channel *channel)
{
	grpc_completion_queue *queue = grpc_completion_queue_create_for_pluck(NULL);
	grpc_call *call = grpc_channel_create_call(channel, NULL, GRPC_PROPAGATE_DEFAULTS, queue,
		grpc_slice_from_static_string("/grpc.health.v1.Health/Check"), NULL,
		rpc_deadline(RPC_PROBE_TIMEOUT_MS * INT64_C(1000000)), NULL);
	grpc_slice details = grpc_empty_slice();
	grpc_status_code code = GRPC_STATUS_OK;
	grpc_op ops[2] = {0};
	grpc_metadata_array trailing;
	const char *text = NULL;

	grpc_metadata_array_init(&trailing);
	ops[0].op = GRPC_OP_SEND_INITIAL_METADATA;
	ops[1].op = GRPC_OP_RECV_STATUS_ON_CLIENT;
	ops[1].data.recv_status_on_client.trailing_metadata = &trailing;
	ops[1].data.recv_status_on_client.status = &code;
	ops[1].data.recv_status_on_client.status_details = &details;
	grpc_call_start_batch(call, ops, ARRAY_SIZE(ops), call, NULL);
	grpc_completion_queue_pluck(queue, call, gpr_inf_future(GPR_CLOCK_MONOTONIC), NULL);
	if (code == GRPC_STATUS_UNAVAILABLE)
		text = pool_strndup(r->pool, (const char *)GRPC_SLICE_START_PTR(details),
			GRPC_SLICE_LENGTH(details));
	grpc_metadata_array_destroy(&trailing);
	grpc_slice_unref(details);
	grpc_call_unref(call);
	grpc_completion_queue_shutdown(queue);
	grpc_completion_queue_pluck(queue, NULL, gpr_inf_future(GPR_CLOCK_MONOTONIC), NULL);
	grpc_completion_queue_destroy(queue);
	return text;
}

const char *rpc_connect_error(struct rpc *r)
{
	for (size_t i = 0; i < r->n; i++) {
		const char *text = rpc_probe_channel(r, r->endpoints[i].channel);

		if (text)
			return pool_printf(r->pool,
				"latest balancer error: connection error: desc = \"%s\"",
				rpc_connect_error_text(r->pool, text));
	}
	return NULL;
}

enum advice rpc_connect_advice(struct rpc *r)
{
	enum advice advice = ADVICE_NO_LISTENER;

	for (size_t i = 0; i < r->n; i++) {
		const struct rpc_endpoint *e = &r->endpoints[i];
		if (e->explained || e->proxy)
			return ADVICE_NONE;
		const char *text = rpc_probe_channel(r, e->channel);
		if (!text || strstr(text, "timed out"))
			advice = ADVICE_NOT_SENT;
		else if (!strstr(text, "Connection refused") && !strstr(text, "No such file"))
			return ADVICE_NONE;
	}
	return advice;
}

/* rpc_warn_once writes a line, unless this process has already written it. */
static void rpc_warn_once(struct rpc *r, const char *line)
{
	static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER;
	static struct strbuf told;

	pthread_mutex_lock(&lock);
	if (!told.len || !strstr(told.data, line)) {
		strbuf_puts(&told, line);
		fputs(line, r->log);
	}
	pthread_mutex_unlock(&lock);
}

/* rpc_explain_one probes a server, unless the error already shows that it is unreachable. */
static void rpc_explain_one(struct rpc *r, struct rpc_endpoint *e)
{
	const char *text = rpc_probe_channel(r, e->channel), *reason;
	const char *address = text ? rpc_failed_address(r->pool, text, &reason) : NULL;
	const struct tls_attempt attempt = {
		.endpoint = e->name,
		.address = address ? address : e->target,
		.server = e->server,
		.proxy = e->proxy,
		.tls = &r->tls,
		.secure = r->secure,
	};

	if (text && !e->proxy && (!address || strstr(reason, "Failed to connect")))
		return;
	reason = tls_diagnose(r->pool, &attempt);
	e->explained = reason != NULL;
	if (reason)
		rpc_warn_once(r, pool_printf(r->pool, "Warning: cannot connect to %s: %s\n",
					 e->name, reason));
}

void rpc_explain(struct rpc *r, bool late)
{
	struct rpc_endpoint *next = NULL;

	for (size_t i = 0; i < r->n; i++) {
		struct rpc_endpoint *e = &r->endpoints[i];

		if (!late && grpc_channel_check_connectivity_state(e->channel, 0) !=
				     GRPC_CHANNEL_TRANSIENT_FAILURE)
			return;
		if (!e->explained && now_ns() >= e->explain &&
			(!next || e->explain < next->explain))
			next = e;
	}
	if (!next)
		return;
	rpc_explain_one(r, next);
	next->explain = now_ns() + RPC_EXPLAIN_INTERVAL_NS;
}
