/* SPDX-License-Identifier: Apache-2.0 */
/* Asks a server of etcd's API for the same kind of thing again and again, and says how
 * fast the answers came. See load.h, and `load --help`. */
#include <arpa/inet.h>
#include <getopt.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "server/base/util.h"
#include "server/test/bench/load.h"

static const char *const ops[] = {
	[LOAD_PUT] = "put",
	[LOAD_RANGE] = "range",
	[LOAD_RANGE_SERIALIZABLE] = "range-serializable",
	[LOAD_FILL] = "fill",
	[LOAD_JSON_PUT] = "json-put",
	[LOAD_CREATE] = "create",
	[LOAD_SPREAD] = "spread",
	[LOAD_REPLAY] = "replay",
	[LOAD_UPDATE] = "update",
};

static const char usage[] =
	"usage: load [OPTION...] OP HOST:PORT\n"
	"OP: put, range, range-serializable (of keys that were filled in), fill (txns of\n"
	"    puts, each key once), json-put (JSON gateway, HTTP/1.1), create (a txn for each\n"
	"    key, which must not be there), spread (puts to the\n"
	"    numbers 00000000 to 99999999, in as many steps as there are keys; asked again\n"
	"    while there is no leader), replay (the gRPC messages on standard input),\n"
	"    update (one client's txns that compare a key's revision and put, or else get;\n"
	"    the keys must not be there at the start)\n"
	"  --path PATH       the method for replay, such as /etcdserverpb.KV/Put\n"
	"  --token TOKEN     to send with each gRPC call\n"
	"  --clients N       who ask, each one thing at a time (1)\n"
	"  --connections N   they share (as many as clients)\n"
	"  --requests N      to be measured (10000); --warmup N more before that (0)\n"
	"  --first N         continue with the keys after those of N earlier requests (0)\n"
	"  --seconds S       stop after so long\n"
	"  --rate R          open loop: R a second, whatever comes back; latency from when\n"
	"                    each was due\n"
	"  --keys N          different keys (100000)   --value BYTES (256)\n"
	"  --batch N         puts in a txn of fill (100)\n"
	"One line of JSON tells the result; times in microseconds. Status 1 if any answer\n"
	"was wrong.\n";

static void fail(const char *what, const char *arg)
{
	fprintf(stderr, "load: %s: %s (load --help lists what there is)\n", what, arg);
	exit(2);
}

static double number(const char *text, double least, double most)
{
	char *end;
	double v = strtod(text, &end);

	if (end == text || *end || !(v >= least && v <= most))
		fail("not a number that can be used here", text);
	return v;
}

static enum load_op op_named(const char *name)
{
	for (size_t i = 0; i < sizeof ops / sizeof *ops; i++)
		if (strcmp(ops[i], name) == 0)
			return (enum load_op)i;
	fail("no such operation", name);
	return LOAD_PUT;
}

static void read_flags(struct load_options *o, int argc, char **argv)
{
	static const struct option flags[] = {{"clients", 1, NULL, 'c'},
		{"connections", 1, NULL, 'C'}, {"requests", 1, NULL, 'n'}, {"warmup", 1, NULL, 'w'},
		{"seconds", 1, NULL, 's'}, {"rate", 1, NULL, 'r'}, {"keys", 1, NULL, 'k'},
		{"value", 1, NULL, 'v'}, {"batch", 1, NULL, 'b'}, {"help", 0, NULL, 'h'},
		{"path", 1, NULL, 'p'}, {"token", 1, NULL, 't'}, {"first", 1, NULL, 'f'},
		{NULL, 0, NULL, 0}};

	for (int c; (c = getopt_long(argc, argv, "", flags, NULL)) != -1;) {
		switch (c) {
		case 'c':
			o->clients = (unsigned)number(optarg, 1, 100000);
			break;
		case 'C':
			o->connections = (unsigned)number(optarg, 1, 50000);
			break;
		case 'n':
			o->requests = (uint64_t)number(optarg, 1, 1e9);
			break;
		case 'w':
			o->warmup = (uint64_t)number(optarg, 0, 1e9);
			break;
		case 'f':
			o->first = (uint64_t)number(optarg, 0, 1e12);
			break;
		case 's':
			o->seconds = number(optarg, 0, 1e6);
			break;
		case 'r':
			o->rate = number(optarg, 0, 1e7);
			break;
		case 'k':
			o->keys = (uint64_t)number(optarg, 1, 1e12);
			break;
		case 'v':
			o->value_size = (unsigned)number(optarg, 0, LOAD_MAX_REQUEST);
			break;
		case 'b':
			o->batch = (unsigned)number(optarg, 1, 10000);
			break;
		case 'p':
			o->path = optarg;
			break;
		case 't':
			o->token = optarg;
			break;
		case 'h':
			fputs(usage, stdout);
			exit(0);
		default:
			exit(2);
		}
	}
}

/* A gRPC message has a zero byte and a length of four bytes before its data. */
static void read_messages(struct load_options *o)
{
	size_t cap = 0;

	if (!o->path || o->warmup)
		fail("replay", "it needs --path, and takes no --warmup");
	o->requests = 0;
	for (int flag = getchar(); flag != EOF; flag = getchar()) {
		uint32_t len = 0;

		if (flag != 0 || fread(&len, sizeof len, 1, stdin) != 1 ||
			ntohl(len) > LOAD_MAX_REQUEST)
			fail("replay", "the input must be gRPC messages of at most 1 MiB");
		len = ntohl(len);
		struct load_message m = {xmalloc(len + 1), len};
		if (fread(m.data, 1, len, stdin) != len)
			fail("replay", "the last message is incomplete");
		o->messages = xgrow(o->messages, o->requests, &cap, sizeof m);
		o->messages[o->requests++] = m;
		if (len > o->value_size)
			o->value_size = len;
	}
}

static void print(const struct load_options *o, const struct load_result *r)
{
	printf("{\"op\": \"%s\", \"clients\": %u, \"rate\": %.0f, \"requests\": %llu, "
	       "\"errors\": %llu, \"seconds\": %.3f, \"ops\": %.1f, \"mean\": %.1f, "
	       "\"p50\": %.1f, \"p99\": %.1f, \"p999\": %.1f, \"max\": %.1f, "
	       "\"client_cpu\": %.2f}\n",
		ops[o->op], o->clients, o->rate, (unsigned long long)r->requests,
		(unsigned long long)r->errors, r->seconds, r->ops, r->mean, r->p50, r->p99, r->p999,
		r->max, r->cpu);
	if (r->errors)
		fprintf(stderr, "load: %llu of %llu answers were wrong: %s\n",
			(unsigned long long)r->errors, (unsigned long long)r->requests, r->error);
}

int main(int argc, char **argv)
{
	static char host[256];
	struct load_options o = {
		.clients = 1, .requests = 10000, .keys = 100000, .value_size = 256, .batch = 100};

	read_flags(&o, argc, argv);
	if (argc - optind != 2) {
		fputs(usage, stderr);
		return 2;
	}
	o.op = op_named(argv[optind]);
	snprintf(host, sizeof host, "%s", argv[optind + 1]);
	char *colon = strrchr(host, ':');
	if (!colon)
		fail("not HOST:PORT", host);
	*colon = 0;
	o.host = host;
	o.port = colon + 1;
	if (!o.connections)
		o.connections = o.clients;
	if (o.op == LOAD_REPLAY)
		read_messages(&o);
	if (o.op == LOAD_UPDATE) {
		if (o.clients > 1 || o.rate > 0 || o.keys > 100000000)
			fail("update", "it takes one client, no --rate, and at most 1e8 keys");
		o.mod_revisions = xcalloc(o.keys, sizeof *o.mod_revisions);
	}
	struct load_result r = load_run(&o);
	free(o.mod_revisions);
	print(&o, &r);
	return r.errors ? 1 : 0;
}
