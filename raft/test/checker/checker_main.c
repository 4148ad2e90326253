/* SPDX-License-Identifier: Apache-2.0 */
/* build/raft_checker: see README.md. */
#include "raft/test/checker/checker.h"

#include <limits.h>
#include <stdio.h>
#include <stdlib.h>

enum { NODES, FAULTS, SAMPLE, WALKS, SEED, COMMIT_IN_VOTES, OPTIONS };

static struct option {
	const char *prefix;
	unsigned value, min, max;
	const char *help;
} options[OPTIONS] = {
	[NODES] = {"--nodes=", 3, 2, NODES_MAX, "the size of the largest cluster"},
	[FAULTS] = {"--faults=", 1, 0, FAULTS_MAX, "enumerate all runs with so many faults"},
	[SAMPLE] = {"--sample=", 1, 1, 1000, "enumerate only one of so many applications"},
	[WALKS] = {"--walks=", 0, 0, INT_MAX, "make so many random runs instead"},
	[SEED] = {"--seed=", 1, 0, INT_MAX, "of the random runs"},
	[COMMIT_IN_VOTES] = {"--commit-in-votes=", 1, 0, 1, "0 shows how etcd's raft gets stuck"},
};

static bool read_option(const char *arg)
{
	for (struct option *o = options; o < options + OPTIONS; o++) {
		size_t len = strlen(o->prefix);
		char *end;

		if (strncmp(arg, o->prefix, len) != 0)
			continue;
		unsigned long long value = strtoull(arg + len, &end, 10);
		bool is_number = end > arg + len && *end == '\0';
		if (!is_number || value < o->min || value > o->max)
			return false;
		o->value = (unsigned)value;
		return true;
	}
	return false;
}

static void print_usage(FILE *out)
{
	fprintf(out, "usage: raft_checker [OPTION...]\n");
	for (const struct option *o = options; o < options + OPTIONS; o++)
		fprintf(out, "  %s%u\n\t%s (%u to %u)\n", o->prefix, o->value, o->help, o->min,
			o->max);
}

static void run_search(void)
{
	uint64_t first_seed = (uint64_t)options[SEED].value << 32;
	struct search search = {
		.nodes_max = options[NODES].value,
		.commit_in_votes = options[COMMIT_IN_VOTES].value,
	};

	if (options[WALKS].value == 0)
		enumerate_runs(search, options[FAULTS].value, options[SAMPLE].value);
	for (unsigned i = 0; i < options[WALKS].value; i++)
		walk_run(search, first_seed + i);
}

int main(int argc, char **argv)
{
	for (int i = 1; i < argc; i++) {
		if (strcmp(argv[i], "--help") == 0) {
			print_usage(stdout);
			return 0;
		}
		if (!read_option(argv[i])) {
			fprintf(stderr, "raft_checker: invalid option %s\n", argv[i]);
			print_usage(stderr);
			return 2;
		}
	}
	run_catch_crashes();
	run_search();
	printf("%lu cases, %lu states, %lu recoveries, %lu reads\n", counts.cases, counts.states,
		counts.recoveries, counts.reads);

	unsigned failed = findings_report();
	printf("%d passed, %u failed\n", failed == 0, failed);
	return failed > 0;
}
