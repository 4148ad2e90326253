/* SPDX-License-Identifier: Apache-2.0 */
/*
 * A drill plays the actions of a schedule from drills.txt in order. At random, it inserts other
 * actions between them, or replaces some of them.
 */
#include "lab/sim/schedule/drill.h"
#include "lab/sim/chaos/chaos.h"

#include <assert.h>
#include <string.h>

/* ---- How they begin ------------------------------------------------------------------------ */

/* All files in a row, each after a line "= NAME". Comments other than titles are removed. */
static const unsigned char drill_texts[] = {
#embed "drills.txt" suffix(, )
	0};

#define BEGINNINGS 64

static struct beginning {
	const char *text;
	struct sim_schedule schedule;
} beginnings[BEGINNINGS];
static size_t beginnings_len;

static void read_beginnings(void)
{
	const char *text = (const char *)drill_texts, *next;

	for (; *text; text = next) {
		struct beginning *b = &beginnings[beginnings_len++];
		char error[256];
		FILE *in;

		assert(beginnings_len <= BEGINNINGS);
		b->text = strchr(text, '\n') + 1;
		next = strstr(b->text, "\n= ");
		next = next ? next + 1 : strchr(text, '\0');
		in = fmemopen((char *)b->text, (size_t)(next - b->text), "r");
		if (!in || !sim_schedule_read(in, "drill", &b->schedule, error, sizeof(error)))
			beginnings_len--; /* lab/sim/test/drill_test.py reads them all */
		if (in)
			fclose(in);
	}
}

static const struct beginning *beginning_of(uint64_t number)
{
	if (beginnings_len == 0)
		read_beginnings();
	return &beginnings[(number - 1) % beginnings_len];
}

void drill_title(uint64_t number, bool zh, char *buf, size_t size)
{
	const char *mark = zh ? "# title zh: " : "# title en: ";
	const char *title = strstr(beginning_of(number)->text, mark);

	title = title ? title + strlen(mark) : "";
	snprintf(buf, size, "%.*s", (int)strcspn(title, "\n"), title);
}

/* ---- Variations ------------------------------------------------------------------------------ */

/* other_message delivers, copies or drops a message in flight. */
static bool other_message(struct drill *d, const struct sim *sim, struct sim_action *a)
{
	static const enum sim_action_kind kinds[] = {
		SIM_DELIVER, SIM_DELIVER, SIM_DELIVER, SIM_COPY, SIM_DROP};
	enum sim_action_kind kind = kinds[rng_below(&d->rng, 5)];
	unsigned links = sim->nodes * sim->nodes, first = rng_below(&d->rng, links);
	bool newest = rng_chance(&d->rng, 300);

	for (unsigned i = first; i < first + links; i++) {
		raft_id from = 1 + i % links / sim->nodes, to = 1 + i % links % sim->nodes;
		const struct sim_link *l = &sim->link[from][to];

		if (l->len > 0)
			return sim_packet_action(
				sim, from, to, l->v[newest ? l->len - 1 : 0].id, kind, a);
	}
	return false;
}

/* other_action chooses an action that may happen at any time. */
static struct sim_action other_action(struct drill *d, const struct sim *sim)
{
	static const enum sim_action_kind kinds[] = {SIM_CRASH, SIM_CRASH, SIM_CAMPAIGN,
		SIM_CAMPAIGN, SIM_BEAT, SIM_COMPACT, SIM_PUT, SIM_GET};
	struct sim_action a = {.node = 1 + rng_below(&d->rng, sim->nodes)};
	unsigned kind = rng_below(&d->rng, 16);

	if (kind >= 8 && other_message(d, sim, &a))
		return a;
	a.kind = kinds[kind % 8];
	if (sim->options.async && rng_chance(&d->rng, 500))
		a.kind = rng_chance(&d->rng, 700) ? SIM_APPEND : SIM_APPLY;
	if (a.kind == SIM_CRASH)
		d->down = a.node;
	if (a.kind == SIM_PUT || a.kind == SIM_GET) {
		a.client = 1 + rng_below(&d->rng, SIM_CLIENTS);
		a.key = 1;
	}
	if (a.kind == SIM_PUT)
		a.value = 100 + ++d->written;
	return a;
}

bool drill_next(struct drill *d, const struct sim *sim, struct sim_action *a)
{
	if (d->down && rng_chance(&d->rng, 800)) {
		*a = SIM_ACTION(SIM_RESTART, .node = d->down);
		d->down = RAFT_NONE;
	} else if (rng_chance(&d->rng, d->other)) {
		*a = other_action(d, sim);
	} else if (d->at < d->schedule->actions.len) {
		*a = d->schedule->actions.v[d->at++];
		if (a->kind == SIM_DELIVER && rng_chance(&d->rng, d->other))
			a->kind = rng_chance(&d->rng, 500) ? SIM_COPY : SIM_DROP;
	} else if (d->more > 0) {
		d->more--;
		*a = other_action(d, sim);
	} else if (d->calm) {
		d->calm = false;
		*a = sim_chaos_calm(&sim->options);
	} else {
		return false;
	}
	a->at = RAFT_MAX(a->at, sim->now + SIM_TICK / 10);
	return true;
}

struct drill drill_begin(uint64_t number)
{
	static const unsigned others[] = {30, 80, 200};
	struct drill d = {.schedule = &beginning_of(number)->schedule, .rng = {number}};

	if (number > beginnings_len) {
		d.other = others[rng_below(&d.rng, 3)];
		d.more = rng_below(&d.rng, 40);
		d.calm = rng_chance(&d.rng, 250);
	}
	return d;
}
