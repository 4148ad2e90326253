/* SPDX-License-Identifier: Apache-2.0 */
#include "client/command/check.h"

#include <inttypes.h>
#include <string.h>

#include "client/command/commands.h"
#include "client/go_text.h"
#include "client/interrupt.h"
#include "client/benchmark.h"
#include "client/kv_request.h"
#include "client/session.h"
#include "server/api/etcdserverpb/rpc.pb-c.h"

#define CHECK_TIMEOUT_NS (INT64_C(30) * 1000000000) /* of each cleanup call */

enum { CHECK_SECONDS = 60 };

/* A workload size, with its short and its long name. */
struct check_size {
	const char *name;
	const char *longer;
	int64_t rate; /* of perf, in puts per second */
	int64_t keys; /* of datascale */
	size_t clients;
};

static const struct check_size *check_size(struct ctl *ctl)
{
	static const struct check_size sizes[] = {
		{"s", "small", 150, 10000, 50},
		{"m", "medium", 1000, 100000, 200},
		{"l", "large", 8000, 1000000, 500},
		{"xl", "xLarge", 15000, 3000000, 1000},
	};
	const char *name = flag_string(&ctl->flags, "load");

	for (size_t i = 0; i < ARRAY_SIZE(sizes); i++)
		if (strcmp(sizes[i].name, name) == 0 || strcmp(sizes[i].longer, name) == 0)
			return &sizes[i];
	ctl_fail(ctl, CTL_BAD_FEATURE, "unknown load option %s", name);
	return NULL;
}

/* --- setup and cleanup ------------------------------------------------------------- */

/* check_empty fails if the prefix already has keys, because the cleanup would delete them. */
static int check_empty(struct ctl *ctl, struct rpc *rpc, const char *prefix)
{
	Etcdserverpb__RangeRequest request = ETCDSERVERPB__RANGE_REQUEST__INIT;
	ProtobufCMessage *reply;
	const char *error;

	request.key = pool_bytes(prefix);
	request.range_end = kv_request_prefix_end(ctl->pool, request.key);
	request.limit = 1;
	error = rpc_call(rpc, &rpc_range, &request.base, 2 * CHECK_TIMEOUT_NS, &reply);
	if (error)
		return ctl_fail(ctl, CTL_ERROR, "%s", error);
	if (((Etcdserverpb__RangeResponse *)reply)->n_kvs)
		return ctl_fail(ctl, CTL_INVALID_INPUT,
			"prefix %s has keys. Delete with etcdctl del --prefix %s first",
			go_quoted(ctl->pool, prefix), prefix);
	return CTL_OK;
}

static const char *check_compact(struct ctl *ctl, struct rpc *rpc, int64_t revision)
{
	Etcdserverpb__CompactionRequest request = ETCDSERVERPB__COMPACTION_REQUEST__INIT;
	ProtobufCMessage *reply;
	const char *error;

	fprintf(ctl->out, "Compacting with revision %" PRId64 "\n", revision);
	request.revision = revision;
	request.physical = true;
	error = rpc_call(rpc, &rpc_compact, &request.base, CHECK_TIMEOUT_NS, &reply);
	if (!error)
		fprintf(ctl->out, "Compacted with revision %" PRId64 "\n", revision);
	return error;
}

static const char *check_defrag(struct ctl *ctl, const char *endpoint)
{
	Etcdserverpb__DefragmentRequest request = ETCDSERVERPB__DEFRAGMENT_REQUEST__INIT;
	ProtobufCMessage *reply;
	const char *error;

	fprintf(ctl->out, "Defragmenting %s\n", go_quoted(ctl->pool, endpoint));
	error = session_ask(
		ctl, &endpoint, 1, &rpc_defragment, &request.base, CHECK_TIMEOUT_NS, &reply);
	if (!error)
		fprintf(ctl->out, "Defragmented %s\n", go_quoted(ctl->pool, endpoint));
	return error;
}

/* check_delete deletes the keys under the prefix. Returns: NULL and the revision, or the error. */
static const char *check_delete(
	struct ctl *ctl, struct rpc *rpc, const char *prefix, int64_t timeout, int64_t *revision)
{
	Etcdserverpb__DeleteRangeRequest request = ETCDSERVERPB__DELETE_RANGE_REQUEST__INIT;
	const Etcdserverpb__DeleteRangeResponse *r;
	ProtobufCMessage *reply;
	const char *error;

	request.key = pool_bytes(prefix);
	request.range_end = kv_request_prefix_end(ctl->pool, request.key);
	error = rpc_call(rpc, &rpc_delete_range, &request.base, timeout, &reply);
	r = (const void *)reply;
	*revision = !error && r->header ? r->header->revision : 0;
	return error;
}

/* check_load puts the keys. After a signal, it deletes them and ends the program. */
static int check_load(struct ctl *ctl, struct rpc *rpc, const struct benchmark_config *load,
	struct benchmark_result *result)
{
	const char *error = NULL;
	int64_t revision;
	int code;

	interrupt_catch();
	code = benchmark_run(ctl, load, result);
	if (interrupt_noted())
		error = check_delete(ctl, rpc, load->prefix, rpc_dial_timeout(rpc), &revision);
	if (error)
		ctl_fail(ctl, CTL_INTERRUPTED, "the keys under %s were not deleted (%s)",
			load->prefix, error);
	interrupt_release();
	return code;
}

/* check_clean deletes the keys, then compacts and defragments if the flags ask for it. */
static int check_clean(struct ctl *ctl, struct rpc *rpc, const char *prefix)
{
	int64_t revision;
	const char *error = check_delete(ctl, rpc, prefix, CHECK_TIMEOUT_NS, &revision);

	if (!error && flag_bool(&ctl->flags, "auto-compact"))
		error = check_compact(ctl, rpc, revision);
	if (flag_bool(&ctl->flags, "auto-defrag"))
		for (size_t i = 0; !error && i < ctl->n_endpoints; i++)
			error = check_defrag(ctl, ctl->endpoints[i]);
	return error ? ctl_fail(ctl, CTL_ERROR, "%s", error) : CTL_OK;
}

static bool check_errors(struct ctl *ctl, const struct benchmark_result *r)
{
	if (!r->stats.errors)
		return true;
	fputs("FAIL: too many errors\n", ctl->out);
	for (const struct benchmark_error *e = r->stats.errors; e; e = e->next)
		fprintf(ctl->out, "FAIL: ERROR(%s) -> %zu\n", e->text, e->n);
	return false;
}

/* check_run calls check with the workload of --load. If load has a duration, the workload sets the
 * rate; otherwise it sets the number of keys. */
static int check_run(struct ctl *ctl, struct benchmark_config *load,
	int (*check)(struct ctl *ctl, struct rpc *rpc, const struct benchmark_config *load))
{
	const struct check_size *size = check_size(ctl);
	struct rpc *rpc;
	int code;

	if (!size)
		return CTL_BAD_FEATURE;
	load->prefix = flag_string(&ctl->flags, "prefix");
	load->clients = size->clients;
	if (load->seconds)
		load->rate = size->rate;
	else
		load->count = size->keys;
	code = session_connect(ctl, &rpc);
	if (code)
		return code;
	code = check(ctl, rpc, load);
	session_close(rpc);
	return code;
}

/* --- perf -------------------------------------------------------------------------- */

/* check_perf_verdict prints PASS or FAIL for throughput, latency and its deviation. */
static int check_perf_verdict(struct ctl *ctl, const struct benchmark_result *r, int64_t rate)
{
	double deviation = benchmark_stats_deviation(&r->stats);
	bool good = check_errors(ctl, r);

	if (r->rate / (double)rate <= 0.9) {
		fprintf(ctl->out, "FAIL: Throughput too low: %d writes/s\n", (int)r->rate + 1);
		good = false;
	} else {
		fprintf(ctl->out, "PASS: Throughput is %d writes/s\n", (int)r->rate + 1);
	}
	if (r->stats.slowest > 0.5) {
		fprintf(ctl->out, "Slowest request took too long: %fs\n", r->stats.slowest);
		good = false;
	} else {
		fprintf(ctl->out, "PASS: Slowest request took %fs\n", r->stats.slowest);
	}
	if (deviation > 0.1) {
		fprintf(ctl->out, "Stddev too high: %fs\n", deviation);
		good = false;
	} else {
		fprintf(ctl->out, "PASS: Stddev is %fs\n", deviation);
	}
	fputs(good ? "PASS\n" : "FAIL\n", ctl->out);
	return good ? CTL_OK : CTL_ERROR;
}

static int check_perf(struct ctl *ctl, struct rpc *rpc, const struct benchmark_config *load)
{
	struct benchmark_result result;
	int code = check_empty(ctl, rpc, load->prefix);

	if (!code)
		code = check_load(ctl, rpc, load, &result);
	if (!code)
		code = check_clean(ctl, rpc, load->prefix);
	return code ? code : check_perf_verdict(ctl, &result, load->rate);
}

static int check_perf_run(struct ctl *ctl)
{
	struct benchmark_config load = {
		.key_size = 256, .value_size = 1024, .seconds = CHECK_SECONDS};

	return check_run(ctl, &load, check_perf);
}

/* --- datascale ---------------------------------------------------------------------- */

static int check_datascale(struct ctl *ctl, struct rpc *rpc, const struct benchmark_config *load)
{
	struct benchmark_result result;
	double before, after;
	int code = check_empty(ctl, rpc, load->prefix);

	if (code)
		return code;
	before = check_memory(ctl, ctl->endpoints[0]);
	if (before <= 0) {
		fputs("FAIL: Could not read process_resident_memory_bytes before the put "
		      "operations.\n",
			ctl->out);
		return CTL_ERROR;
	}
	fprintf(ctl->out,
		"Start data scale check for work load [%" PRId64
		" key-value pairs, 1024 bytes per key-value, %zu concurrent clients].\n",
		load->count, load->clients);
	fflush(ctl->out);
	code = check_load(ctl, rpc, load, &result);
	if (code)
		return code;
	after = check_memory(ctl, ctl->endpoints[0]);
	if (after <= 0) {
		fputs("FAIL: Could not read process_resident_memory_bytes after the put "
		      "operations.\n",
			ctl->out);
		return CTL_ERROR;
	}
	code = check_clean(ctl, rpc, load->prefix);
	if (code || !check_errors(ctl, &result))
		return code ? code : CTL_ERROR;
	fprintf(ctl->out, "PASS: Approximate system memory used : %.2f MB.\n",
		(after - before) / (1024 * 1024));
	return CTL_OK;
}

static int check_datascale_run(struct ctl *ctl)
{
	struct benchmark_config load = {.key_size = 512, .value_size = 512};

	return check_run(ctl, &load, check_datascale);
}

/* --- the commands ------------------------------------------------------------------- */

#define CHECK_FLAGS(what_, prefix_)                                                                \
	FLAGS({"auto-compact", 0, FLAG_BOOL, "false",                                              \
		      "Compact storage with last revision after test is finished."},               \
		{"auto-defrag", 0, FLAG_BOOL, "false",                                             \
			"Defragment storage after test is finished."},                             \
		{"load", 0, FLAG_STRING, "s",                                                      \
			"The " what_ " check's workload model. Accepted workloads: s(small), "     \
			"m(medium), l(large), xl(xLarge)"},                                        \
		{"prefix", 0, FLAG_STRING, prefix_,                                                \
			"The prefix for writing the " what_ " check's keys."})

static const struct command check_perf_command = {
	.name = "perf",
	.arguments = "[options]",
	.summary = "Check the performance of the etcd cluster",
	.flags = CHECK_FLAGS("performance", "/etcdctl-check-perf/"),
	.run = check_perf_run,
};

static const struct command check_datascale_command = {
	.name = "datascale",
	.arguments = "[options]",
	.summary = "Check the memory usage of holding data for different workloads on a given "
		   "server endpoint.",
	.description = "If no endpoint is provided, localhost will be used. If multiple endpoints "
		       "are provided, first endpoint will be used.",
	.flags = CHECK_FLAGS("datascale", "/etcdctl-check-datascale/"),
	.run = check_datascale_run,
};

const struct command command_check = {
	.name = "check",
	.arguments = "<subcommand>",
	.summary = "commands for checking properties of the etcd cluster",
	.children = COMMANDS(&check_perf_command, &check_datascale_command),
};
