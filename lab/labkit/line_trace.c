/* SPDX-License-Identifier: Apache-2.0 */
#include "lab/labkit/line_trace.h"

#include "lab/labkit/departure.h"
#include "lab/labkit/event.h"
#include "lab/labkit/frame.h"
#include "lab/labkit/mask.h"
#include "lab/labkit/values.h"

#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define MOST_STATEMENTS 200
#define MOST_VARIABLES 16
#define MOST_MESSAGES 12 /* of each queue */
#define MOST_HASHES 4096
#define LAST_LINES 32
#define MOST_FOLLOWERS 5
#define SLOTS (30 + 7 * MOST_FOLLOWERS + 2 * MOST_MESSAGES + MOST_VARIABLES)
/* The trace is cut at these lengths, in bytes without JSON. The rest of the notes is for the JSON
 * and for the event's end. */
#define REFERENCE_BYTES 4000
#define STUDENT_BYTES 12000
#define HIDDEN_BYTES 3000 /* more in each phase, for the values of put_hidden() */

/* The grader defines this if students write whole functions. */
bool lab_lines_of_functions __attribute__((weak)) = false;

static long wanted = -1; /* RAFTLAB_LINES */
static unsigned long long students;
static long events;

/* The numbers of events in which a blank of the student's has run; 0: none. */
static struct {
	long departed;  /* the departure from the reference */
	long differed;  /* the first that ends with other values than the reference's */
	long latest;    /* up to the departure */
	long departure; /* also if no blank has run in it */
} found;
static uint64_t hashes[MOST_HASHES]; /* of the reference's values after such events */
static size_t hashed;

static struct {
	const struct raft *r; /* NULL between events */
	bool entered, cut;
	int depth, given, in_scope, timeout;
	unsigned long statements;
	uint32_t msgs, msgs_after_append; /* in the outbox before */
	uint64_t rand_state;
	int last[LAST_LINES];
	struct variable {
		const char *name;
		const volatile void *at;
		size_t size;
		enum lab_lines_type type;
	} variables[MOST_VARIABLES];
} now;

static char trace[48000], slots[SLOTS][208];
static size_t trace_len, json_len;
static struct lab_text json; /* the parts of the next value, if it has any */
static int slot;

/* A function such as raft_new runs before its node has events. It counts for the next event. */
static bool has_run_outside;

static bool has_functions(void)
{
	return lab_lines_of_functions;
}

static bool is_recorded(void)
{
	return now.r && events == wanted;
}

__attribute__((format(printf, 1, 2))) static void record(const char *fmt, ...)
{
	size_t left = sizeof(trace) - trace_len;
	va_list ap;
	int n;

	va_start(ap, fmt);
	n = vsnprintf(trace + trace_len, left, fmt, ap);
	va_end(ap);
	if (n > 0 && (size_t)n < left)
		trace_len += (size_t)n;
}

/* --- values ----------------------------------------------------------------------------- */

static void record_json(void)
{
	size_t before = trace_len;

	if (json.len > 0)
		record("json %s\n", json.s);
	json_len += trace_len - before;
	json.len = 0;
}

/* Fills the next slot, and records it if it has changed. */
static void put(const char *name, const char *value)
{
	char text[sizeof(slots[0])] = "";

	if (name)
		snprintf(text, sizeof(text), "%.52s\t%.150s", name, value);
	if (is_recorded() && strcmp(text, slots[slot]) != 0) {
		record("= %d %s\n", slot, text);
		record_json();
	}
	json.len = 0;
	memcpy(slots[slot++], text, sizeof(text));
}

static void put_number(const char *name, unsigned long long value, bool is_signed)
{
	char text[24];

	snprintf(text, sizeof(text), is_signed ? "%lld" : "%llu", value);
	put(name, text);
}

static void put_text(const char *name, struct lab_text *t)
{
	put(name, t->len ? t->s : "");
	t->len = 0;
}

static void put_messages(const struct raft_messages *ms, uint32_t before, const char *name)
{
	struct lab_text t = {0};
	struct lab_seen_message m;

	for (uint32_t i = before; i < before + MOST_MESSAGES; i++) {
		if (i < ms->len) {
			lab_see_message(&ms->v[i], &m);
			lab_text_message(&t, &m);
			if (m.context_len)
				lab_text_add(&t, " context.len %u", m.context_len);
			lab_values_message(&json, &m);
		}
		put_text(i < ms->len ? name : NULL, &t);
	}
	put(ms->len > before + MOST_MESSAGES ? "more" : NULL, "");
}

/* The compiler fills a variable with a pattern until the code sets it. */
static bool is_unset(const volatile void *at, size_t size, bool is_signed)
{
	const volatile unsigned char *p = at;

	for (size_t i = 0; i < size; i++)
		if (p[i] != p[0])
			return false;
	/* With 32-bit pointers, as in WebAssembly, clang fills with 0xff. */
	if (sizeof(void *) == 4 && p[0] == 0xff)
		return !is_signed; /* -1 is a common value */
	return p[0] == 0xfe || p[0] == 0xaa;
}

static void text_field(struct lab_text *t, const char *name, unsigned long long value)
{
	if (is_unset(&value, sizeof(value), false)) {
		lab_text_add(t, " %s ?", name);
		lab_text_add(&json, ",\"%s\":\"?\"", name);
	} else {
		lab_text_add(t, " %s %llu", name, value);
		lab_text_add(&json, ",\"%s\":%llu", name, value);
	}
}

/* A message in a variable may be half filled, so its pointers are not followed. */
static void text_message(struct lab_text *t, const volatile struct raft_message *m)
{
	lab_text_add(t, "%s", raft_message_type_name(m->type));
	lab_text_add(&json, "{\"type\":\"%s\"", raft_message_type_name(m->type));
	text_field(t, "from", m->from);
	text_field(t, "to", m->to);
	text_field(t, "term", m->term);
	if (is_unset(&m->reject, sizeof(m->reject), false)) {
		lab_text_add(t, " reject ?");
		lab_text_add(&json, ",\"reject\":\"?\"");
	} else if (m->reject) {
		lab_text_add(t, " reject");
		lab_text_add(&json, ",\"reject\":true");
	}
	lab_text_add(&json, "}");
}

static const char *error_name(unsigned long long error)
{
	switch (error) {
#define X(name, text)                                                                              \
	case name:                                                                                 \
		return #name;
		RAFT_ERRORS(X)
#undef X
	default:
		return "?";
	}
}

static void text_variable(struct lab_text *t, struct variable *v)
{
	unsigned long long n = v->size == 8   ? *(const volatile uint64_t *)v->at
			       : v->size == 1 ? *(const volatile uint8_t *)v->at
					      : *(const volatile uint32_t *)v->at;

	if (v->type == LAB_LINES_SIGNED_UNSET && !is_unset(v->at, v->size, false))
		v->type = LAB_LINES_SIGNED;

	if (is_unset(v->at, v->size < 8 ? v->size : 4, v->type == LAB_LINES_SIGNED))
		lab_text_add(t, "?");
	else if (v->type == LAB_LINES_MESSAGE)
		text_message(t, v->at);
	else if (v->type == LAB_LINES_MESSAGE_TYPE)
		lab_text_add(t, "%s", raft_message_type_name((enum raft_message_type)n));
	else if (v->type == LAB_LINES_ERROR)
		lab_text_add(t, "%s", error_name(n));
	else if (v->type == LAB_LINES_POINTER)
		lab_text_add(t, "%s", n ? WORDS("a text", "一段文字") : "NULL");
	else if (v->type == LAB_LINES_BOOL)
		lab_text_add(t, "%s", n ? "true" : "false");
	else if (v->type == LAB_LINES_SIGNED)
		lab_text_add(t, "%lld", v->size == 8 ? (long long)n : (int)n);
	else
		lab_text_add(t, "%llu", n);
}

static void put_votes(const struct progress_tracker *trk)
{
	struct lab_text t = {0};

	lab_text_add(&json, "[");
	for (uint32_t i = 0; i < trk->votes.len && i < RAFT_MAX_MEMBERS; i++) {
		raft_id id = trk->votes.v[i].id;
		bool granted = trk->votes.v[i].granted;

		lab_text_add(&t, "%s%llu: %s", i ? ", " : "", id,
			granted ? WORDS("yes", "赞成") : WORDS("no", "反对"));
		lab_text_add(&json, "%s[%llu,%d]", i ? "," : "", id, granted);
	}
	lab_text_add(&json, "]");
	put_text("votes", &t);
}

static void put_progress(const struct progress_tracker *trk)
{
	struct lab_text t = {0};

	lab_text_add(&json, "[");
	for (uint32_t i = 0; i < trk->progress.len && i < RAFT_MAX_MEMBERS; i++) {
		const struct progress *pr = &trk->progress.v[i];

		lab_text_add(&t, "%s%llu: %llu/%llu", i ? ", " : "", pr->id, pr->match, pr->next);
		lab_text_add(
			&json, "%s[%llu,%llu,%llu]", i ? "," : "", pr->id, pr->match, pr->next);
	}
	lab_text_add(&json, "]");
	put_text("match/next", &t);
}

static void put_ids(const char *name, const struct raft_ids *ids)
{
	struct lab_text t = {0};

	for (uint32_t i = 0; i < ids->len && i < RAFT_MAX_MEMBERS; i++)
		lab_text_add(&t, "%s%llu", i ? " " : "", ids->id[i]);
	put_text(name, &t);
}

/* Only a leader uses the progress of a member, so other nodes have no values. */
static void put_of_member(const struct progress *pr, const char *field, const char *value)
{
	char name[64];

	snprintf(name, sizeof(name), "progress[%llu].%s", pr->id, field);
	put(pr->id ? name : NULL, now.r->state == RAFT_STATE_LEADER ? value : "");
}

static void put_number_of_member(
	const struct progress *pr, const char *field, unsigned long long value)
{
	char text[24];

	snprintf(text, sizeof(text), "%llu", value);
	put_of_member(pr, field, text);
}

static void put_member(const struct progress *pr)
{
	put_of_member(pr, "state", raft_progress_state_name(pr->state));
	put_number_of_member(pr, "match", pr->match);
	put_number_of_member(pr, "next", pr->next);
	put_of_member(pr, "msg_app_flow_paused", pr->msg_app_flow_paused ? "true" : "false");
	put_of_member(pr, "recent_active", pr->recent_active ? "true" : "false");
	put_number_of_member(pr, "inflights.count", (unsigned long long)pr->inflights.count);
	put_number_of_member(pr, "inflights.bytes", pr->inflights.bytes);
}

/* The fields that whole functions set, and that have their effect only in a later event. */
static void put_hidden(const struct raft *r)
{
	static const struct progress nobody;
	const struct progress_map *members = &r->trk.progress;

	put_ids("voters", &r->trk.config.voters.v[0]);
	put_ids("voters_outgoing", &r->trk.config.voters.v[1]);
	put_ids("learners", &r->trk.config.learners);
	put_number("lead_transferee", r->lead_transferee, false);
	put_number("uncommitted_size", r->uncommitted_size, false);
	put_number("applying", r->raft_log.applying, false);
	put_number("applying_ents_size", r->raft_log.applying_ents_size, false);
	put_number("unstable.offset", r->raft_log.unstable.offset, false);
	put_number("unstable.offset_in_progress", r->raft_log.unstable.offset_in_progress, false);
	for (uint32_t i = 0; i < MOST_FOLLOWERS; i++)
		put_member(i < members->len ? &members->v[i] : &nobody);
}

static void put_values(void)
{
	static const char *const steps[] = {
		"?", "raft_step_follower", "raft_step_candidate", "raft_step_leader"};
	static const char *const ticks[] = {"?", "raft_tick_election", "raft_tick_heartbeat"};
	const struct raft *r = now.r;
	struct lab_text t = {0};
	struct lab_seen s;

	lab_see_node(r, &s);
	slot = 0;
	put_number("state", (unsigned long long)s.state, true);
	put_number("term", s.term, false);
	put_number("vote", s.vote, false);
	put_number("lead", s.lead, false);
	put_number("election_elapsed", (unsigned long long)s.clock, true);
	put("step", r->step ? steps[s.step] : "NULL");
	put("tick", r->tick ? ticks[s.tick] : "NULL");
	lab_text_log(&t, &s);
	lab_values_log(&json, &s);
	put_text("log", &t);
	put_number("committed", s.commit, false);
	put_number("applied", r->raft_log.applied, false);
	put_number("heartbeat_elapsed", (unsigned long long)r->heartbeat_elapsed, true);
	put_number("election_timeout", (unsigned long long)r->election_timeout, true);
	/* The kit replaces a timeout that was drawn, so only an assignment counts. */
	if (r->rand_state == now.rand_state)
		now.timeout = r->randomized_election_timeout;
	put_number("randomized_election_timeout", (unsigned long long)now.timeout, true);
	put_number("pending_conf_index", r->pending_conf_index, false);
	put_votes(&r->trk);
	if (has_functions())
		put_hidden(r);
	else
		put_progress(&r->trk);
	put_messages(&r->msgs, now.msgs, "msgs");
	put_messages(&r->msgs_after_append, now.msgs_after_append, "msgs_after_append");
	for (int i = 0; i < MOST_VARIABLES; i++) {
		struct variable *v = &now.variables[i];
		bool is_there = i < now.in_scope && v->at;

		if (is_there)
			text_variable(&t, v);
		put_text(is_there ? v->name : NULL, &t);
	}
}

/* Records the values, unless the trace is full or this event is not recorded. */
static bool record_values(void)
{
	if (!is_recorded() || now.cut)
		return false;
	put_values();
	size_t more = has_functions() ? HIDDEN_BYTES : 0;
	size_t most =
		lab_phase() == LAB_REFERENCE ? REFERENCE_BYTES + more : STUDENT_BYTES + 2 * more;
	now.cut = now.statements > MOST_STATEMENTS || trace_len - json_len > most;
	if (now.cut)
		record("cut\n");
	return !now.cut;
}

/* --- blanks ----------------------------------------------------------------------------- */

bool lab_lines_is_traced(int bit)
{
	return students >> bit & 1;
}

bool lab_lines_enter(void)
{
	now.entered = true;
	has_run_outside = has_functions() && !now.r;
	if (now.depth++ == 0)
		memset(now.variables, 0, sizeof(now.variables));
	return false;
}

void lab_lines_variable(
	int n, const char *name, const volatile void *at, size_t size, enum lab_lines_type type)
{
	if (now.depth == 1 && n < MOST_VARIABLES)
		now.variables[n] = (struct variable){name, at, size, type};
}

void lab_lines_start(int given)
{
	if (now.depth == 1)
		now.in_scope = now.given = given;
	if (record_values())
		record("enter\n");
}

void lab_lines_leave(const bool *is_complete)
{
	if (now.depth == 1)
		now.in_scope = now.given;
	if (record_values())
		record("leave %d\n", *is_complete);
	if (--now.depth == 0)
		now.in_scope = 0;
}

void lab_lines_at(int line, int variables)
{
	if (now.depth == 1)
		now.in_scope = variables;
	if (line)
		now.last[now.statements++ % LAST_LINES] = line;
	if (record_values())
		record("line %d\n", line);
}

bool lab_lines_branch(bool taken)
{
	if (is_recorded() && !now.cut)
		record("branch %d\n", taken);
	return taken;
}

/* --- events ----------------------------------------------------------------------------- */

void lab_lines_phase(void)
{
	const char *value = getenv("RAFTLAB_LINES");

	wanted = value ? atol(value) : -1;
	if (value)
		lab_mask_students(&students);
	events = 0;
	hashed = 0;
	has_run_outside = false;
	now.r = NULL;
}

void lab_lines_begin(const struct raft *r, void (*event)(struct lab_text *text))
{
	static struct lab_text text;

	if (wanted < 0)
		return;
	memset(&now, 0, sizeof(now));
	now.r = r;
	now.entered = has_run_outside;
	has_run_outside = false;
	now.msgs = r->msgs.len;
	now.msgs_after_append = r->msgs_after_append.len;
	now.rand_state = r->rand_state;
	if (++events != wanted)
		return;
	memset(slots, 0, sizeof(slots));
	text.len = 0;
	event(&text);
	put_values();
	record("begin %.300s\n", text.s);
	lab_event_values(&json);
	record_json();
}

static void compare_values(void)
{
	uint64_t hash = 0xcbf29ce484222325;

	put_values();
	for (int i = 0; i < slot; i++)
		for (const char *p = slots[i]; *p; p++)
			hash = (hash ^ (unsigned char)*p) * 0x100000001b3;
	if (lab_phase() == LAB_REFERENCE)
		hashes[hashed] = hash;
	else if (hashes[hashed] != hash)
		found.differed = events;
	hashed++;
}

void lab_lines_end(void)
{
	if (!now.r)
		return;
	now.in_scope = 0;
	if (is_recorded()) {
		put_values();
		record("end\n");
	} else if (wanted == 0 && !found.departure) {
		if (now.entered && !found.differed && hashed < MOST_HASHES)
			compare_values();
		if (now.entered && lab_phase() == LAB_STUDENT)
			found.latest = events;
		if (lab_departure()) {
			found.departure = events;
			found.departed = now.entered ? events : 0;
		}
	}
	now.r = NULL;
}

/* A test that was stopped in a blank, or in a loop around one, shows that event. */
static long chosen_event(void)
{
	if (now.r && now.entered &&
		(now.depth > 0 || now.statements > MOST_STATEMENTS || !found.departure))
		return events;
	return found.departed ? found.departed : found.differed ? found.differed : found.latest;
}

bool lab_lines_notes(char *notes, size_t size)
{
	size_t len = trace_len;
	long chosen = chosen_event();

	if (wanted < 0)
		return false;
	if (wanted == 0) {
		snprintf(notes, size, "%ld %d %ld", chosen,
			!found.departure || chosen <= found.departure, found.differed);
		return true;
	}
	if (is_recorded()) {
		record("last");
		for (int i = 0; i < LAST_LINES && now.last[i]; i++)
			record(" %d", now.last[i]);
	}
	snprintf(notes, size, "%.*s", (int)trace_len, trace);
	trace_len = len;
	return true;
}
