/* SPDX-License-Identifier: Apache-2.0 */
#include "checks.h"
#include "disk_log.h"
#include "lab/labkit/language.h"
#include "lab/tester/play.h"
#include "record_internal.h"
#include "referee.h"

#include <stdarg.h>
#include <stdlib.h>
#include <string.h>

/* A browser must still be able to draw the timeline. */
#define MAX_PRINTS_OF_EVENT 100
#define MAX_PRINTS_MB 8
#define EVENT_JSON_BYTES 80 /* a print may add a tick to the timeline */

/* The message and the command that the current or next function handles; -1: none. */
static int arriving = -1, submitting = -1;

/* The cluster and the event that first broke a rule; NULL: none yet. */
static const struct cluster *broken_at;
static int broken_in;

int record_now(const struct record *record)
{
	return record->n_events - !record->now.server;
}

/* ---- Servers ---- */

static struct seen *seen(const struct server *s)
{
	return &s->cluster->record->seen[s->id];
}

static struct view view_of(struct server *s)
{
	const struct persistent_state *disk = &s->disk.state;
	const struct seen *before = seen(s);
	struct view view = {
		.role = '-',
		.term = disk->current_term,
		.vote = disk->voted_for,
		.applied = s->service.last_applied,
		.first = disk->last_included_index + 1,
		.last = disk_log_last(disk),
	};

	if (s->cluster->is.without_raft)
		view.role = 'L';
	if (!s->raft)
		return view;
	view.role = server_get_state(s, &view.term) ? 'L' : 'F';
	if (view.term != disk->current_term)
		view.vote = 0;
	if (view.role == 'L')
		view.lead = s->id;
	else if (before->heard_in == view.term)
		view.lead = before->heard_from;
	else if (before->asked_in == view.term && view.term > 0)
		view.role = 'C';
	return view;
}

/* ---- Events ---- */

static struct event *begin(const struct server *s, const char *kind)
{
	struct record *record = s->cluster->record;

	record->now = (struct event){
		.server = s, .kind = kind, .message = -1, .op = -1, .view = seen(s)->view};
	record->notes.len = 0;
	return &record->now;
}

static void end(struct record *record)
{
	if (wants_timeline)
		timeline_event(record);
	record->seen[record->now.server->id].view = record->now.view;
	record->n_events++;
	record->now.server = NULL;
}

static const char *kind_of(const struct server *s)
{
	static const struct {
		const char *function, *kind;
	} known[] = {
		{"raft_tick", "tick"},
		{"raft_start", "put"},
		{"raft_snapshot", "compact"},
		{"rsm_submit", "put"},
		{"rsm_tick", "tick"},
		{"rsm_apply", "apply"},
		{"rsm_restore", "apply"},
	};

	if (strcmp(running.function, "raft_make") == 0 ||
		strcmp(running.function, "store_make") == 0)
		return s->host->incarnation == 1 ? "start" : "restart";
	for (size_t i = 0; i < sizeof(known) / sizeof(*known); i++)
		if (strcmp(running.function, known[i].function) == 0)
			return known[i].kind;
	return "deliver";
}

static void open_stream(struct stream *stream)
{
	stream->json = json_to_file(open_memstream(&stream->text, &stream->len));
	if (!stream->json.sink)
		abort();
}

void record_begin(struct cluster *c)
{
	if (!recording)
		return;
	c->record = raft_calloc(1, sizeof(*c->record));
	open_stream(&c->record->events);
	open_stream(&c->record->narration[0]);
	open_stream(&c->record->narration[1]);
	for (int id = 1; id <= c->count; id++)
		c->record->seen[id].view = (struct view){.role = 'F', .first = 1};
}

void record_enter(struct server *s)
{
	struct record *record = s->cluster->record;
	struct event *e;

	if (!recording)
		return;
	e = begin(s, kind_of(s));
	e->function = running.function;
	e->message = arriving;
	if (arriving >= 0)
		record->messages.v[arriving].arrived_in = record_now(record);
	arriving = -1;
	if (s->before.saves != s->disk.saves) {
		persister_save(&s->before, &s->disk.state);
		s->before.saves = s->disk.saves;
	}
	referee_enter(s);
}

/* has_happened reports whether an event is worth recording. A tick or a refused command often has
 * no visible effect. */
static bool has_happened(const struct record *record)
{
	const struct event *e = &record->now;
	uint32_t sent = record->messages.len;
	bool is_dull = strcmp(e->kind, "tick") == 0 || strcmp(e->kind, "put") == 0 ||
		       strcmp(e->kind, "apply") == 0;

	return !is_dull || e->op >= 0 || record->notes.len > 0 || e->log_from > 0 ||
	       (sent > 0 && record->messages.v[sent - 1].sent_in == record_now(record)) ||
	       memcmp(&e->view, &seen(e->server)->view, sizeof(e->view)) != 0;
}

/* note_applied completes the requests whose commands were applied after index `before`. */
static void note_applied(const struct cluster *c, int before)
{
	const struct record *record = c->record;

	for (uint32_t i = record->ops.len; i-- > 0 && record->now.view.applied > before;)
		if (record->ops.v[i].applied_in < 0 && record->ops.v[i].command)
			for (int index = before + 1; index <= record->now.view.applied; index++)
				if (safety_agreed(c, index) == record->ops.v[i].command)
					record->ops.v[i].applied_in = record_now(record);
}

void record_leave(struct server *s)
{
	struct record *record = s->cluster->record;

	if (!recording)
		return;
	if (prints_are_captured)
		prints_flush();
	referee_leave(s);
	record->now.op = submitting;
	submitting = -1;
	record->now.view = view_of(s);
	if (s->disk.changed)
		record->now.log_from = disk_log_change(&s->before.state, &s->disk.state);
	s->disk.changed = false;
	note_applied(s->cluster, seen(s)->view.applied);
	if (verdict->rule && !broken_at) {
		broken_at = s->cluster;
		broken_in = record_now(record);
	} else if (!has_happened(record)) {
		record->now.server = NULL;
		return;
	}
	end(record);
}

void record_apply(struct server *s, int index, const struct command *command)
{
	if (recording)
		referee_apply(s, index, command);
}

/* Returns: the start of a line of the transcript about this cluster, until the next call. */
static const char *group_text(const struct cluster *c)
{
	static char text[32];

	if (c->is.number == 0)
		return "";
	snprintf(text, sizeof(text), WORDS("group %d: ", "组 %d："), c->is.number);
	return text;
}

void record_crash(struct server *s)
{
	if (!recording)
		return;
	transcript_action(
		WORDS("%sserver %d crashes", "%s服务器 %d 崩溃"), group_text(s->cluster), s->id);
	seen(s)->asked_in = seen(s)->heard_in = 0;
	begin(s, "crash")->view = view_of(s);
	end(s->cluster->record);
}

void record_link(struct server *s, struct server *other, bool is_whole)
{
	const char *kind = is_whole ? "heal" : "cut";

	if (!recording)
		return;
	transcript_action(
		WORDS("%sthe link between servers %d and %d %s", "%s服务器 %d 和 %d 之间的连接%s"),
		group_text(s->cluster), s->id, other->id,
		is_whole ? WORDS("works again", "已恢复") : WORDS("is cut", "被切断"));
	begin(other, kind)->peer = s->id;
	end(s->cluster->record);
	begin(s, kind)->peer = other->id;
	end(s->cluster->record);
}

void record_command(struct server *s, const struct command *command, bool taken)
{
	struct record *record = s->cluster->record;

	if (!recording || !taken)
		return;
	LIST_ADD(record->ops, (struct op){command, s->id, record_now(record), -1,
				      {1, false, "x", command->value}});
	submitting = (int)record->ops.len - 1;
}

int record_client_op(struct cluster *c, const struct client_op *op)
{
	struct op wanted = {NULL, 1, 0, -1, *op};

	if (!recording)
		return -1;
	wanted.asked_in = record_now(c->record);
	wanted.of.key = strdup(op->key);
	if (!wanted.of.key)
		abort();
	LIST_ADD(c->record->ops, wanted);
	return (int)c->record->ops.len - 1;
}

void record_client_answer(struct cluster *c, int number, int server, long value)
{
	struct op *op;

	if (!recording)
		return;
	op = &c->record->ops.v[number];
	op->server = server;
	op->applied_in = record_now(c->record);
	op->of.value = value;
}

/* ---- Messages ---- */

static int add(const struct call *call, struct message m)
{
	struct record *record = call->from->cluster->record;

	m.kind = call->kind;
	m.sent = clock_now();
	m.arrived = m.arrived_in = -1;
	m.sent_in = record_now(record);
	LIST_ADD(record->messages, m);
	return (int)record->messages.len - 1;
}

int record_call(const struct call *call)
{
	struct message m = {
		.from = call->from->id, .to = call->to->id, .term = call->args.any.term};

	if (!recording)
		return -1;
	if (!call->is_given)
		referee_call(call);
	switch (call->kind) {
	case REQUEST_VOTE:
		m.index = call->args.request_vote.last_log_index;
		m.log_term = call->args.request_vote.last_log_term;
		if (!call->is_given)
			seen(call->from)->asked_in = m.term;
		break;
	case APPEND_ENTRIES:
		m.index = call->args.append_entries.prev_log_index;
		m.log_term = call->args.append_entries.prev_log_term;
		m.commit = call->args.append_entries.leader_commit;
		m.entries = call->args.append_entries.n_entries;
		break;
	case INSTALL_SNAPSHOT:
		m.index = call->args.install_snapshot.last_included_index;
		m.log_term = call->args.install_snapshot.last_included_term;
		break;
	}
	return add(call, m);
}

int record_answer(const struct call *call)
{
	struct message m = {.from = call->to->id,
		.to = call->from->id,
		.is_answer = true,
		.term = call->reply.any.term};

	if (!recording)
		return -1;
	switch (call->kind) {
	case REQUEST_VOTE:
		m.refused = !call->reply.request_vote.vote_granted;
		break;
	case APPEND_ENTRIES:
		m.refused = !call->reply.append_entries.success;
		m.index = call->args.append_entries.prev_log_index +
			  (m.refused ? 0 : call->args.append_entries.n_entries);
		m.hint = call->reply.append_entries.xindex;
		break;
	case INSTALL_SNAPSHOT:
		m.index = call->args.install_snapshot.last_included_index;
		break;
	}
	return add(call, m);
}

void record_arrival(const struct call *call, int message)
{
	int term = call->args.any.term;

	if (!recording)
		return;
	referee_arrival(call, message == call->answer);
	call->from->cluster->record->messages.v[message].arrived = clock_now();
	arriving = message;
	if (message == call->message && call->kind != REQUEST_VOTE &&
		term >= seen(call->to)->view.term) {
		seen(call->to)->heard_in = term;
		seen(call->to)->heard_from = call->from->id;
	}
}

void record_loss(const struct call *call, int message, const char *reason)
{
	struct message *m;

	if (!recording)
		return;
	m = &call->from->cluster->record->messages.v[message];
	m->arrived = clock_now();
	m->lost = reason;
}

/* ---- Notes ---- */

static char *make_text(const char *format, va_list ap)
{
	char *text;

	if (vasprintf(&text, format, ap) < 0)
		abort();
	return text;
}

void annotate_at(int line, const char *format, ...)
{
	va_list ap;
	char *text;

	if (!recording)
		return;
	va_start(ap, format);
	text = make_text(format, ap);
	va_end(ap);
	if (!running.server) {
		record_narration(
			running.cluster, "client %d: %s", "客户端 %d：%s", running.id, text);
		return;
	}
	transcript_effect(text);
	LIST_ADD(running.cluster->record->notes, (struct note){line, text, false});
}

__attribute__((format(printf, 1, 2))) static void add_print(const char *format, ...)
{
	struct record *record = running.cluster->record;
	va_list ap;
	char *text;

	va_start(ap, format);
	text = make_text(format, ap);
	va_end(ap);
	if (running.server && record->now.server == running.server) {
		LIST_ADD(record->notes, (struct note){.text = text, .is_print = true});
		return;
	}
	record_narration(running.cluster, "%s: %s", "%s：%s", prints_author(), text);
	free(text);
}

void record_print(const char *line)
{
	static unsigned long call, prints_of_call;
	static size_t bytes;

	if (!recording || !running.cluster || bytes >> 20 >= MAX_PRINTS_MB)
		return;
	if (call != running.number)
		prints_of_call = 0;
	call = running.number;
	prints_of_call++;
	if (prints_of_call == MAX_PRINTS_OF_EVENT + 1)
		add_print(WORDS("(the timeline shows only %d prints of an event)",
				  "（时间线只显示一个事件的 %d 行输出）"),
			MAX_PRINTS_OF_EVENT);
	if (prints_of_call > MAX_PRINTS_OF_EVENT)
		return;

	add_print("%s", line);
	bytes += strlen(line) + EVENT_JSON_BYTES;
	if (bytes >> 20 >= MAX_PRINTS_MB)
		record_narration(running.cluster,
			"the prints have reached the timeline's limit of %d MB, so later ones are left out",
			"输出已达到时间线 %d MB 的上限，因此省略了之后的输出", MAX_PRINTS_MB);
}

void record_narration(struct cluster *c, const char *en, const char *zh, ...)
{
	const char *const format[] = {en, zh};

	if (transcript_wants_events()) {
		char text[VERDICT_TEXT_BYTES];
		va_list ap;

		va_start(ap, zh);
		vsnprintf(text, sizeof(text), format[lab_chinese()], ap);
		va_end(ap);
		transcript_action("%s", text);
	}
	for (int language = 0; wants_timeline && language < 2; language++) {
		va_list ap;
		char *text;

		va_start(ap, zh);
		text = make_text(format[language], ap);
		va_end(ap);
		timeline_narration(c->record, language, text);
		free(text);
	}
}

bool record_show(const struct timeline *page, FILE *out)
{
	const struct cluster *c = running.function ? running.cluster : cluster;

	if (!recording)
		return false;
	if (verdict->rule && broken_at)
		c = broken_at;
	else if (verdict->rule)
		broken_in = record_now(c->record);
	if (c->record->now.server)
		end(c->record); /* the function has not returned */
	return timeline_run(page, c, broken_in, out);
}
