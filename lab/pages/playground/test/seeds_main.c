/* SPDX-License-Identifier: Apache-2.0 */
/* seeds FIRST LAST prints two digests for each seed: of a random run as build/sim plays it, and of
 * a run in the playground with interventions. The program is compiled natively and for WebAssembly,
 * and both must print the same. */
#include "lab/pages/playground/playground.h"
#include "lab/sim/chaos/chaos.h"
#include "lab/sim/schedule/schedule.h"

#include <stdlib.h>
#include <string.h>

/* digest skips the first number of each array. These include the line numbers of raft's log calls,
 * and compilers disagree on the line number of a call that spans two lines. */
static uint64_t digest(uint64_t h, const char *s)
{
	for (; *s; s++) {
		h = splitmix_spread(h + (unsigned char)*s);
		if (*s == '[')
			s += strspn(s + 1, "0123456789");
	}
	return h;
}

static uint64_t by_chance(uint64_t seed)
{
	struct sim_schedule s = {0};
	char action[SIM_ACTION_TEXT];
	uint64_t h = (uint64_t)sim_schedule_of_seed(seed, &s).property;

	for (size_t i = 0; i < s.actions.len; i++)
		h = digest(h + s.actions.v[i].at, sim_action_format(&s.actions.v[i], action));
	sim_schedule_free(&s);
	return h;
}

/* ---- In the playground ---------------------------------------------------------------------- */

#define INTERVENTIONS 40

static void meddle(struct playground *pg, struct rng *rng, unsigned nodes)
{
	static const char *const interventions[] = {"crash %u", "restart %u", "pause %u",
		"resume %u", "campaign %u", "put %u a=%u", "get %u a", "cut %u->%u", "heal %u->%u",
		"compact %u", "transfer %u %u", "change %u -%u", "change %u +%u", "lose %u",
		"again %u", "now %u", "delay %u 2.5"};
	uint32_t intervention = rng_below(rng, sizeof(interventions) / sizeof(*interventions));
	bool message = interventions[intervention][0] == 'l' ||
		       interventions[intervention][0] == 'n' || intervention == 14 ||
		       intervention == 16;
	uint32_t first = message ? rng_below(rng, 2000) : 1 + rng_below(rng, nodes);
	uint32_t second = 1 + rng_below(rng, nodes);
	char line[64];

#pragma GCC diagnostic push
#pragma GCC diagnostic ignored "-Wformat-nonliteral"
#pragma GCC diagnostic ignored "-Wformat-extra-args"
	snprintf(line, sizeof(line), interventions[intervention], first, second);
#pragma GCC diagnostic pop
	playground_intervene(pg, line); /* some lines are impossible */
}

static uint64_t hash_updates(struct playground *pg, uint64_t h)
{
	char *text;
	size_t len;
	FILE *f = open_memstream(&text, &len);

	playground_updates(pg, f);
	fclose(f);
	h = digest(h, text);
	free(text);
	return h;
}

static uint64_t by_hand(uint64_t seed)
{
	struct sim_schedule s = {.options = sim_options_draw(seed)};
	struct rng rng = {seed};
	struct playground *pg = playground_new();
	char *text;
	size_t len;
	FILE *f = open_memstream(&text, &len);
	uint64_t h = 0;

	sim_schedule_write(f, &s);
	fclose(f);
	if (playground_begin(pg, text))
		abort();
	for (unsigned i = 1; i <= INTERVENTIONS; i++) {
		playground_advance(pg, i * 2 * SIM_TICK);
		meddle(pg, &rng, sim_options_nodes(&s.options));
		h = hash_updates(pg, h);
	}
	h = digest(h, playground_text(pg));
	playground_free(pg);
	free(text);
	return h;
}

int main(int argc, char **argv)
{
	uint64_t first = argc > 1 ? strtoull(argv[1], NULL, 10) : 1;
	uint64_t last = argc > 2 ? strtoull(argv[2], NULL, 10) : first;

	for (uint64_t seed = first; seed <= last; seed++)
		printf("%llu %016llx %016llx\n", (unsigned long long)seed,
			(unsigned long long)by_chance(seed), (unsigned long long)by_hand(seed));
	puts("done");
	return 0;
}
