/* SPDX-License-Identifier: Apache-2.0 */
#include "tests_trace.h"

#include "cause.h"
#include "disk_log.h"
#include "lab/labkit/language.h"
#include "lab/tester/mark.h"
#include "notes.h"
#include "roles.h"

#include <stdlib.h>
#include <string.h>

#define REMEMBERED 32 /* events of each server */
#define LISTED_RUN 4  /* more entries of one term are only counted */

/* An event, with a copy of its call. */
struct note {
	struct event event;
	enum call_kind kind;
	int peer;
	bool is_made_up;
	union call_args args;
	union call_reply reply;
	struct log entries;
};

static struct note notes[MODEL_SERVERS + 1][REMEMBERED];
static int counts[MODEL_SERVERS + 1];

static struct point {
	int server; /* 0: none */
	int count;  /* of its events so far */
	struct model before;
	int saved_last; /* the last index on its disk before the event */
} current, focus;
static struct note *current_note;
static struct note focus_note;
static const struct rule *blamed;
static bool saves_entries; /* before 3C, the code may save nothing */

/* ---- Texts ---- */

struct text {
	char bytes[VERDICT_EVENTS_BYTES];
};

__attribute__((format(printf, 2, 3))) static void add(struct text *text, const char *format, ...)
{
	size_t used = strlen(text->bytes);
	va_list ap;

	va_start(ap, format);
	vsnprintf(text->bytes + used, sizeof(text->bytes) - used, format, ap);
	va_end(ap);
}

static void add_terms(struct text *text, const struct log *log, int first)
{
	add(text, "[");
	for (int index = first; index <= log->length; index++) {
		int term = term_at(log, index);
		int last = index;

		while (last < log->length && term_at(log, last + 1) == term)
			last++;
		add(text, index > first ? " %d" : "%d", term);
		if (last - index >= LISTED_RUN) {
			add(text, " (x%d)", last - index + 1);
			index = last;
		}
	}
	add(text, "]");
}

static void add_call(struct text *text, const struct note *n)
{
	const struct request_vote_args *vote = &n->args.request_vote;
	const struct append_entries_args *append = &n->args.append_entries;
	const struct install_snapshot_args *install = &n->args.install_snapshot;

	switch (n->kind) {
	case REQUEST_VOTE:
		add(text,
			"raft_request_vote(term %d, candidate_id %d, last_log_index %d, "
			"last_log_term %d)",
			vote->term, vote->candidate_id, vote->last_log_index, vote->last_log_term);
		break;
	case APPEND_ENTRIES:
		add(text,
			"raft_append_entries(term %d, prev_log_index %d, prev_log_term %d, entries ",
			append->term, append->prev_log_index, append->prev_log_term);
		add_terms(text, &n->entries, 1);
		add(text, ", leader_commit %d)", append->leader_commit);
		break;
	case INSTALL_SNAPSHOT:
		add(text,
			"raft_install_snapshot(term %d, last_included_index %d, "
			"last_included_term %d)",
			install->term, install->last_included_index, install->last_included_term);
		break;
	}
}

static void add_answer(struct text *text, const struct note *n)
{
	static const char *const name[] = {"request_vote", "append_entries", "install_snapshot"};
	const struct append_entries_args *append = &n->args.append_entries;

	add(text, "raft_%s_answered(peer %d, args->term %d", name[n->kind], n->peer,
		n->args.any.term);
	if (n->kind == APPEND_ENTRIES)
		add(text, ", prev_log_index %d, n_entries %d", append->prev_log_index,
			append->n_entries);
	if (n->kind == INSTALL_SNAPSHOT)
		add(text, ", last_included_index %d", n->args.install_snapshot.last_included_index);
	add(text, ", reply->term %d", n->reply.any.term);
	if (n->kind == REQUEST_VOTE)
		add(text, ", vote_granted %s",
			n->reply.request_vote.vote_granted ? "true" : "false");
	if (n->kind == APPEND_ENTRIES)
		add(text, ", success %s", n->reply.append_entries.success ? "true" : "false");
	add(text, ")");
}

static void add_event(struct text *text, const struct note *n)
{
	switch (n->event.kind) {
	case EVENT_MAKE:
		add(text, "raft_make()");
		break;
	case EVENT_TICKS:
		add(text, "%d x raft_tick()", n->event.number);
		break;
	case EVENT_CALL:
		add_call(text, n);
		break;
	case EVENT_ANSWER:
		add_answer(text, n);
		break;
	case EVENT_START:
		add(text, "raft_start()");
		break;
	case EVENT_SNAPSHOT:
		add(text, "raft_snapshot(index %d)", n->event.number);
		break;
	}
}

static void add_role(struct text *text, const struct model *m, bool zh)
{
	if (m->now.role == LEADER && m->led_in > 0)
		add(text,
			zh ? "是任期 %d 的领导者，也曾是任期 %d 的领导者"
			   : "led term %d, and had also led term %d",
			m->term, m->led_in);
	else if (m->now.role == LEADER)
		add(text, zh ? "是任期 %d 的领导者" : "led term %d", m->term);
	else if (m->now.has_campaigned && m->now.leader)
		add(text, zh ? "已在任期 %d 的选举中落败" : "had lost its election in term %d",
			m->term);
	else if (m->now.has_campaigned)
		add(text, zh ? "已在任期 %d 发起选举" : "had started an election in term %d",
			m->term);
	else if (m->vote != 0)
		add(text,
			zh ? "处于任期 %d，已投票给服务器 %d"
			   : "was in term %d, and had voted for server %d",
			m->term, m->vote);
	else
		add(text,
			zh ? "处于任期 %d，在该任期尚未投票"
			   : "was in term %d, and had granted no vote in it",
			m->term);
}

/* add_state says only what the server itself has answered, saved and applied. Its variables are
 * hidden, and may differ from the model's. */
static void add_state(struct text *text, const struct point *point, bool zh)
{
	const struct model *m = &point->before;

	add(text, zh ? "服务器 %d 当时" : "Server %d ", point->server);
	add_role(text, m, zh);
	add(text, zh ? "。" : ". ");
	if (features == WITH_TERMS)
		return;
	add(text, zh ? "它得到过" : "It had been given ");
	if (m->snapshot_min > 0)
		add(text,
			zh ? "止于条目 %d（任期 %d）的快照，以及其后"
			   : "a snapshot up to entry %d of term %d, then ",
			m->snapshot_min, term_at(&m->log, m->snapshot_min));
	add(text, zh ? "任期为 " : "entries of the terms ");
	add_terms(text, &m->log, m->snapshot_min + 1);
	add(text, zh ? " 的条目，已应用到索引 %d。" : ", and applied up to index %d. ", m->applied);
	if (saves_entries && point->saved_last != m->log.length)
		add(text,
			zh ? "但它保存的日志止于索引 %d。"
			   : "But its saved log ended at index %d. ",
			point->saved_last);
}

static void set_part(enum verdict_part part, const char *text, bool zh)
{
	if (zh == lab_chinese())
		verdict_set_part(part, "%s", text);
}

static bool has_focus(void)
{
	return focus.server == current.server && focus.count < current.count;
}

static void add_situation(struct text *text, bool zh)
{
	const char *state = strchr(text->bytes, '\0');
	const char *events;

	add_state(text, has_focus() ? &focus : &current, zh);
	set_part(VERDICT_SITUATION, state, zh);
	add(text, zh ? "随后是 " : "Then came ");
	events = strchr(text->bytes, '\0');
	if (has_focus()) {
		add_event(text, &focus_note);
		if (focus.count + 1 < current.count)
			add(text, zh ? "、其他事件" : ", other events");
		add(text, zh ? " 和 " : " and ");
	}
	add_event(text, current_note);
	set_part(VERDICT_EVENT, events, zh);
}

/* is_late reports whether a call has an old term, or is about entries that a snapshot covers. */
static bool is_late(const struct note *n, const struct model *before)
{
	if (n->args.any.term < before->term)
		return true;
	if (n->kind == INSTALL_SNAPSHOT)
		return n->args.install_snapshot.last_included_index <= before->applied;
	return n->kind == APPEND_ENTRIES &&
	       n->args.append_entries.prev_log_index < before->snapshot_min;
}

/* Returns: the current call, if the server's vote or log should have led to another answer. */
static const struct call *wrong_answer(void)
{
	const char *compared = verdict->parts[VERDICT_COMPARED];
	bool is_answer = strcmp(compared, "reply->success") == 0 ||
			 strcmp(compared, "reply->vote_granted") == 0;

	if (!verdict->rule || !is_answer || current_note->args.any.term < current.before.term)
		return NULL;
	return current_note->event.call;
}

static bool has_lost_entries(void)
{
	return has_focus() && current.saved_last < min(focus.saved_last, current.before.kept);
}

/* After the event in focus, a function may only show what that event has left. */
static void unmark_witness(struct run_point *point)
{
	if (has_focus() && running.last && strcmp(point->marked_function, running.last) == 0)
		mark_function(point, NULL);
}

/* The message describes the server before the event in focus. A wrong answer may be right for the
 * log that is left after that event, and a long run is not bisected. */
static void note_lost_entries(void)
{
	if (wrong_answer() && has_lost_entries())
		verdict_add_note("Before that last call, its saved log had already lost entry %d.",
			"在最后这次调用之前，它保存的日志已经丢失了条目 %d。",
			current.saved_last + 1);
}

static void add_notes(void)
{
	const struct server *s = &cluster->server[current.server];
	const struct note *n = current_note;
	bool is_made_up = n->event.kind == EVENT_CALL && n->is_made_up;
	bool is_short =
		is_made_up && n->kind == APPEND_ENTRIES && notes_is_short(&n->args.append_entries);
	bool applies_too_much = s->service.last_applied > current.before.applied &&
				verdict->rule == APPEND_ENTRIES_5;

	cause_describe(s, wrong_answer(), current.before.vote != 0 ? current.before.term : 0);
	if (verdict->ending == FAILED)
		unmark_witness(verdict->rule ? &verdict->broke : &verdict->end);
	roles_describe(s);
	note_lost_entries();
	if (is_made_up && is_late(n, &current.before))
		notes_on_late_call();
	else if ((is_short && !verdict->rule) || (s->has_short_call && applies_too_much))
		notes_on_short_call();
	notes_on_snapshots(s);
}

/* list_events runs after any failure, also after a crash. */
static void list_events(void)
{
	struct text text = {""};

	if (!current_note)
		return; /* raft_kill() has failed, before the first case */
	if (verdict->is_harmless)
		verdict->rule = NULL; /* it probably belongs to another case */
	add_notes();
	if (current.count > REMEMBERED)
		add(&text, "...\n");
	for (int i = max(0, current.count - REMEMBERED); i < current.count; i++) {
		add_event(&text, &notes[current.server][i % REMEMBERED]);
		add(&text, "\n");
	}
	memcpy(verdict->events, text.bytes, sizeof(verdict->events));
}

/* ---- Departures ---- */

/* A run keeps only its first warning, and may meet the same departure a million times. */
static bool is_known(enum harm harm)
{
	return harm == HARMLESS && verdict->rule && !verdict_is_strict;
}

/* The message begins with the finding, because the situation is long. */
static void describe(struct text texts[2], const char *en, const char *zh, va_list ap)
{
	for (int i = 0; i < 2; i++) {
		va_list copy;

		va_copy(copy, ap);
		vsnprintf(texts[i].bytes, VERDICT_TEXT_BYTES, i ? zh : en, copy);
		va_end(copy);
		set_part(VERDICT_FINDING, texts[i].bytes, i);
		add(&texts[i], i ? "。" : ". ");
		add_situation(&texts[i], i);
	}
}

static void report(
	enum harm harm, const struct rule *rule, const char *en, const char *zh, va_list ap)
{
	struct text texts[2] = {{""}, {""}};

	describe(texts, en, zh, ap);
	if (blamed && rule == APPEND_ENTRIES_2)
		rule = blamed;
	if (is_about_answer(rule) && has_lost_entries())
		rule = SAME_ENTRY;
	if (harm == HARMLESS) {
		departs(rule, "%s%.0s", "%.0s%s", texts[0].bytes, texts[1].bytes);
		unmark_witness(&verdict->broke);
		if (is_about_answer(rule)) /* only a failure is bisected */
			mark_function(&verdict->broke, NULL);
		return;
	}
	verdict->is_unsafe = harm == UNSAFE;
	if (!rule)
		fail("%s%.0s", "%.0s%s", texts[0].bytes, texts[1].bytes);
	violates(rule, "%s%.0s", "%.0s%s", texts[0].bytes, texts[1].bytes);
}

void trace_report(enum harm harm, const struct rule *rule, const char *en, const char *zh, ...)
{
	va_list ap;

	if (is_known(harm))
		return;
	va_start(ap, zh);
	report(harm, rule, en, zh, ap);
	va_end(ap);
}

_Noreturn void trace_fail(const struct rule *rule, const char *en, const char *zh, ...)
{
	va_list ap;

	va_start(ap, zh);
	report(BLOCKS, rule, en, zh, ap);
	va_end(ap);
	abort(); /* the report has ended the test */
}

_Noreturn void trace_stall(const struct rule *rule, const char *en, const char *zh, ...)
{
	struct text texts[2] = {{""}, {""}};
	va_list ap;

	va_start(ap, zh);
	describe(texts, en, zh, ap);
	va_end(ap);
	stall_fail(rule, "%s%.0s", "%.0s%s", texts[0].bytes, texts[1].bytes);
}

void trace_report_int(enum harm harm, const struct rule *rule, const char *what, int want, int got)
{
	if (is_known(harm))
		return;
	verdict_set_part(VERDICT_COMPARED, "%s", what);
	verdict_set_part(VERDICT_EXPECTED, "%d", want);
	verdict_set_part(VERDICT_SEEN, "%d", got);
	trace_report(
		harm, rule, "%s should be %d, but is %d", "%s 应为 %d，实为 %d", what, want, got);
}

void trace_report_bool(enum harm harm, const struct rule *rule, const char *what, bool got)
{
	const char *expected = got ? "false" : "true";
	const char *seen = got ? "true" : "false";

	if (is_known(harm))
		return;
	verdict_set_values(what, expected, seen);
	trace_report(harm, rule, "%s should be %s, but is %s", "%s 应为 %s，实为 %s", what,
		expected, seen);
}

/* ---- Events ---- */

void trace_begin(void)
{
	memset(counts, 0, sizeof(counts));
	focus.server = 0;
	verdict_list_events = list_events;
}

static void copy_call(struct note *n, const struct call *call)
{
	const struct append_entries_args *args = &call->args.append_entries;

	n->kind = call->kind;
	n->peer = call->to->id;
	n->is_made_up = call->is_made_up;
	n->args = call->args;
	n->reply = call->reply;
	n->entries.length = 0;
	for (int i = 0; call->kind == APPEND_ENTRIES && i < args->n_entries; i++)
		if (features >= WITH_LOGS) /* then the entries fit the sender's model */
			log_append(&n->entries, args->entries[i].term, 1);
}

void trace_event(const struct server *s, const struct model *m, struct event event)
{
	int *count = &counts[s->id];

	current_note = &notes[s->id][max(0, *count - 1) % REMEMBERED];
	if (event.kind != EVENT_TICKS || current_note->event.kind != EVENT_TICKS) {
		current_note = &notes[s->id][*count % REMEMBERED];
		current_note->event = event;
		(*count)++;
	}
	if (event.call)
		copy_call(current_note, event.call);
	current.server = s->id;
	current.count = *count;
	current.before = *m;
	current.saved_last = disk_log_last(&s->disk.state);
	if (current.saved_last > 0)
		saves_entries = true;
}

void trace_count_tick(void)
{
	current_note->event.number++;
}

const struct model *trace_before(void)
{
	return &current.before;
}

void trace_focus(void)
{
	focus = current;
	focus_note = *current_note;
}

void trace_blame(const struct rule *rule)
{
	blamed = rule;
}
