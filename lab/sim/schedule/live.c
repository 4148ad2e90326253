/* SPDX-License-Identifier: Apache-2.0 */
/*
 * A cluster that runs by itself, and the user's interventions.
 */
#include "lab/sim/schedule/live.h"
#include "lab/sim/chaos/chaos_internal.h"

#include <stdlib.h>
#include <string.h>

/* A delay or copies of a message that is on its way. They take effect when it would arrive. */
struct override {
	uint64_t packet;
	uint64_t delay;
	unsigned copies;
};

struct sim_live {
	struct sim *sim;
	struct sim_chaos *chaos;
	uint64_t last;   /* when something has happened last */
	size_t messages; /* of the trace that were looked at */
	SIM_LIST(struct override, overrides);
	bool paused[SIM_MAX_NODES + 1];
	SIM_LIST(struct due, waiting); /* what was due at paused nodes, in that order */
	void (*watch)(void *arg, const struct sim_action *a);
	void *watch_arg;
};

/* ---- Reading ---------------------------------------------------------------------- */

static const struct {
	const char *word, *form;
} words[] = {
#define X(name, word, form) {word, form},
	SIM_INTERVENTIONS(X)
#undef X
};

/* with_client turns "put 2 a=5" into "put 2 c1 a=5", because an action needs a client. The real
 * client is chosen when the action happens. */
static bool with_client(const char *line, char *buf, size_t size)
{
	char word[8], client[2];
	int rest = 0;

	if (sscanf(line, "%7s %*d %n", word, &rest) != 1 || rest == 0)
		return false;
	if (sscanf(line + rest, "c%1[0-9]", client) == 1)
		return false;
	if (strcmp(word, "put") != 0 && strcmp(word, "get") != 0)
		return false;
	return (size_t)snprintf(buf, size, "%.*s c1 %s", rest, line, line + rest) < size;
}

static const char *parse_action(const char *line, struct sim_intervention *i)
{
	char buf[SIM_ACTION_TEXT];
	bool anybody = with_client(line, buf, sizeof(buf));
	const char *error = sim_action_parse(anybody ? buf : line, &i->action);

	if (anybody)
		i->action.client = 0;
	return error;
}

/* parse_rest reads the arguments after the word. */
static bool parse_rest(const char *s, struct sim_intervention *i)
{
	unsigned long long n;
	int len = 0;

	if (sscanf(s, "%llu %n", &n, &len) != 1)
		return false;
	s += len;
	if (i->kind == SIM_PAUSE || i->kind == SIM_RESUME) {
		i->action.node = n;
		return *s == '\0' && n >= 1 && n <= SIM_MAX_NODES;
	}
	i->message = n;
	if (i->kind == SIM_DELAY && !sim_time_parse(&s, &i->delay))
		return false;
	return *s == '\0';
}

const char *sim_intervention_parse(const char *line, struct sim_intervention *i)
{
	static char error[160];
	size_t len;

	*i = (struct sim_intervention){.kind = SIM_ACT};
	line += strspn(line, " \t");
	len = strcspn(line, " \t");
	for (int k = SIM_PAUSE; k <= SIM_NOW; k++) {
		if (strncmp(line, words[k].word, len) != 0 || words[k].word[len] != '\0')
			continue;
		i->kind = (enum sim_intervention_kind)k;
		if (parse_rest(line + len, i))
			return NULL;
		snprintf(error, sizeof(error), "it should read: %s %s", words[k].word,
			words[k].form);
		return error;
	}
	return parse_action(line, i);
}

const char *sim_timed_line_parse(const char *line, struct sim_timed_line *m)
{
	static char error[64];
	uint64_t before = m->at;

	if (!sim_time_parse(&line, &m->at))
		return "a time is missing, such as 14.250";
	if (m->at < before)
		return "its time is before that of the line before";
	if (m->at > (uint64_t)SIM_LIVE_TICKS_MAX * SIM_TICK) {
		snprintf(error, sizeof(error), "a run lasts at most %d ticks", SIM_LIVE_TICKS_MAX);
		return error;
	}
	line += strspn(line, " \t");
	m->stop = strcmp(line, "stop") == 0;
	return m->stop ? NULL : sim_intervention_parse(line, &m->what);
}

/* ---- Beginning and end ------------------------------------------------------------ */

struct sim_live *sim_live_new(struct sim *sim)
{
	struct sim_fault_profile fault_free = SIM_NO_FAULTS;
	struct sim_live *l = raft_calloc(1, sizeof(*l));

	l->sim = sim;
	l->last = sim->now;
	l->chaos = sim_chaos_new(sim, &fault_free, sim->options.seed);
	l->chaos->slow_from = l->chaos->slow_to = 0;
	return l;
}

void sim_live_free(struct sim_live *l)
{
	sim_chaos_free(l->chaos);
	free(l->overrides);
	free(l->waiting);
	free(l);
}

void sim_live_watch(
	struct sim_live *l, void (*fn)(void *arg, const struct sim_action *a), void *arg)
{
	l->watch = fn;
	l->watch_arg = arg;
}

/* report_cut_off tells the sender of a snapshot that its link is cut, or it would wait for ever. */
static void report_cut_off(struct sim_live *l)
{
	const struct sim_trace *t = l->sim->trace;

	for (; l->messages < t->messages_len; l->messages++) {
		const struct sim_trace_message *m = &t->messages[l->messages];

		if (m->type == MSG_SNAP && m->fate == SIM_LOST_BY_CUT)
			chaos_report(l->chaos, &SIM_ACTION(SIM_DROP, .type = m->type,
						       .peer = m->from, .node = m->to));
	}
}

static void act(struct sim_live *l, struct sim_action *a, uint64_t at)
{
	a->at = l->last = at;
	if (l->watch)
		l->watch(l->watch_arg, a);
	sim_do(l->sim, a);
	report_cut_off(l);
}

/* ---- By itself -------------------------------------------------------------------- */

static void again(struct sim_live *l, struct due d, uint64_t later)
{
	d.at += later;
	chaos_plan(l->chaos, &d);
}

static struct override *find_override(const struct sim_live *l, uint64_t packet)
{
	for (uint32_t i = 0; i < l->overrides_len; i++)
		if (l->overrides[i].packet == packet)
			return &l->overrides[i];
	return NULL;
}

/* How much later the next copy of a message arrives. */
#define COPY_DELAY (SIM_TICK / 4)

/* apply_override delays or copies a message that would arrive now.
 * Returns: false if it does not arrive now. */
static bool apply_override(struct sim_live *l, struct due *d)
{
	struct override *w = d->kind == DUE_PACKET ? find_override(l, d->packet) : NULL;

	if (!w)
		return true;
	if (w->delay > 0) {
		again(l, *d, w->delay);
		w->delay = 0;
		return false;
	}
	if (w->copies > 0) {
		w->copies--;
		again(l, *d, COPY_DELAY);
		d->action.kind = SIM_COPY;
		return true;
	}
	*w = l->overrides[--l->overrides_len];
	return true;
}

bool sim_live_step(struct sim_live *l, uint64_t until)
{
	struct sim_action a;
	struct due d;

	if (l->sim->failure.property)
		return false;
	chaos_plan_work(l->chaos);
	while (l->last < until && chaos_due(l->chaos, until, &d)) {
		d.at = RAFT_MAX(d.at, l->last + 1);
		if (l->paused[d.action.node]) {
			*SIM_PUSH(l, waiting) = d;
			continue;
		}
		l->sim->now = d.at;
		if (apply_override(l, &d) && chaos_take(l->chaos, &d, &a) && sim_can(l->sim, &a)) {
			act(l, &a, d.at);
			return true;
		}
	}
	return false;
}

uint64_t sim_live_arrival(const struct sim_live *l, const struct sim_trace_message *m)
{
	const struct raft_event_queue *g = &l->chaos->events;
	const struct override *w = find_override(l, m->packet);

	for (uint32_t i = 0; i < g->len; i++) {
		const struct due *d = g->v[i].arg;

		if (d->kind == DUE_PACKET && d->packet == m->packet)
			return d->at + (w ? w->delay : 0);
	}
	return 0;
}

/* ---- Interventions ---------------------------------------------------------------- */

bool sim_live_paused(const struct sim_live *l, raft_id id)
{
	return l->paused[id];
}

static void resume(struct sim_live *l, raft_id id)
{
	uint32_t kept = 0;

	l->paused[id] = false;
	for (uint32_t i = 0; i < l->waiting_len; i++)
		if (l->waiting[i].action.node == id)
			chaos_plan(l->chaos, &l->waiting[i]);
		else
			l->waiting[kept++] = l->waiting[i];
	l->waiting_len = kept;
}

static const char *pause_or_resume(struct sim_live *l, const struct sim_intervention *i)
{
	raft_id id = i->action.node;

	if (id > l->sim->nodes)
		return "there is no such node";
	if (!sim_raft(l->sim, id))
		return "the node is down";
	if (l->paused[id] == (i->kind == SIM_PAUSE))
		return l->paused[id] ? "the node is paused already" : "the node is not paused";
	if (i->kind == SIM_PAUSE)
		l->paused[id] = true;
	else
		resume(l, id);
	return NULL;
}

static void add_override(struct sim_live *l, uint64_t packet, uint64_t delay)
{
	struct override *w = find_override(l, packet);

	if (!w) {
		w = SIM_PUSH(l, overrides);
		*w = (struct override){.packet = packet};
	}
	w->delay += delay;
	w->copies += delay == 0;
}

static const char *with_message(struct sim_live *l, uint64_t at, const struct sim_intervention *i)
{
	const struct sim_trace *t = l->sim->trace;
	const struct sim_trace_message *m;
	struct sim_action a;

	if (i->message >= t->messages_len)
		return "there is no such message";
	m = &t->messages[i->message];
	if (!sim_packet_action(l->sim, m->from, m->to, m->packet,
		    i->kind == SIM_LOSE ? SIM_DROP : SIM_DELIVER, &a))
		return "the message is not on its way any more";
	if (i->kind == SIM_NOW && l->paused[m->to])
		return "the receiver is paused";
	if (i->kind == SIM_DELAY || i->kind == SIM_AGAIN) {
		add_override(l, m->packet, i->delay);
		return NULL;
	}
	chaos_report(l->chaos, &a);
	act(l, &a, at);
	return NULL;
}

/* anybody returns the next client, so that each request has its own client. */
static unsigned anybody(const struct sim *sim)
{
	return (unsigned)(sim->ops_len % SIM_CLIENTS) + 1;
}

static const char *do_action(struct sim_live *l, uint64_t at, const struct sim_intervention *i)
{
	struct sim_action a = i->action;

	if (a.node > l->sim->nodes || a.peer > l->sim->nodes)
		return "there is no such node";
	if (a.kind == SIM_CALM)
		return "the cluster lives by itself here";
	if ((a.kind == SIM_PUT || a.kind == SIM_GET) && a.client == 0)
		a.client = anybody(l->sim);
	if (l->paused[a.node] && a.kind != SIM_CRASH && a.kind != SIM_CUT && a.kind != SIM_HEAL)
		return "the node is paused";
	if (!sim_can(l->sim, &a))
		return "that cannot happen now";
	if (l->paused[a.node] && a.kind == SIM_CRASH)
		resume(l, a.node);
	act(l, &a, at);
	return NULL;
}

const char *sim_live_intervene(struct sim_live *l, uint64_t at, const struct sim_intervention *i)
{
	if (l->sim->failure.property)
		return "the run has ended: a rule is broken";
	/* Events that the intervention sets free, such as those of a paused node, come after it. */
	l->sim->now = l->last = at = RAFT_MAX(at, l->last);
	switch (i->kind) {
	case SIM_ACT:
		return do_action(l, at, i);
	case SIM_PAUSE:
	case SIM_RESUME:
		return pause_or_resume(l, i);
	default:
		return with_message(l, at, i);
	}
}
