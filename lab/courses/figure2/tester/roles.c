/* SPDX-License-Identifier: Apache-2.0 */
#include "roles.h"

#include "cause.h"
#include "lab/labkit/language.h"
#include "lab/tester/tester.h"
#include "safety.h"

#include <string.h>

/* raft_get_state() does not tell a candidate from a follower. So DEFEATED is a candidate that
 * should be a follower by now. */
enum role_kind { STARTED, CAMPAIGNS, LEADS, DEFEATED, DEPOSED };

struct role_change {
	enum role_kind kind;
	int term;
	struct past_event event;
	int led_in, campaigned_in; /* the last such terms before this change; 0: none */
};

/* By server, since its last start. With an application, no roles are described. */
static struct roles {
	struct role_change now;
	struct role_change before; /* the event of `now` */
	int term;                  /* from the last raft_get_state() */
	bool has_restarted;
	long started_at;
} roles[MAX_SERVERS + 1];

/* ---- During the run ---- */

static void take(const struct server *s, enum role_kind kind, int term)
{
	struct roles *r = &roles[s->id];
	const struct past_event *event = cause_current_event(s);

	if (r->now.kind == kind && r->now.term == term)
		return;
	if (r->now.event.number != event->number)
		r->before = r->now;
	if (r->now.kind == LEADS)
		r->now.led_in = r->now.term;
	if (r->now.kind == CAMPAIGNS)
		r->now.campaigned_in = r->now.term;
	r->now.kind = kind;
	r->now.term = term;
	r->now.event = *event;
}

void roles_note_start(const struct server *s)
{
	struct role_change start = {STARTED, .event = *cause_current_event(s)};
	bool has_restarted = s->host->incarnation > 1;

	if (s->cluster->is.by_hand) /* each case begins with an empty disk */
		has_restarted = s->disk.state.current_term > 0;
	roles[s->id] = (struct roles){start, start, 0, has_restarted, clock_now()};
}

void roles_note_state(const struct server *s, bool leads, int term)
{
	struct roles *r = &roles[s->id];
	const struct past_event *event = cause_current_event(s);
	bool is_tick = strcmp(event->function, "raft_tick") == 0;
	bool is_from_leader =
		event->is_call && event->kind != REQUEST_VOTE && event->args.any.term >= term;
	bool has_lost = is_from_leader || (term > r->now.term && !is_tick);

	if (leads)
		take(s, LEADS, term);
	else if (is_tick && term > r->term && !threads) /* a thread may be reading an answer */
		take(s, CAMPAIGNS, term);
	else if (r->now.kind == LEADS)
		take(s, DEPOSED, term);
	else if (r->now.kind == CAMPAIGNS && has_lost)
		take(s, DEFEATED, term);
	r->term = term;
}

/* A request may leave after its election is over. */
void roles_note_call(const struct call *call)
{
	const struct roles *r = &roles[call->from->id];
	int term = call->args.any.term;

	if (call->kind == REQUEST_VOTE && term > r->now.term && term >= r->term)
		take(call->from, CAMPAIGNS, term);
}

/* ---- After a failure ---- */

bool roles_has_led_before(const struct server *s)
{
	return roles[s->id].now.led_in > 0;
}

static bool is_wanted(const struct cluster *c)
{
	return wants_timeline && !c->is.application && !verdict->history[0];
}

/* The tests of one server have no clock. */
static void say_time(long at)
{
	if (at > 0)
		verdict_add_history(WORDS(" at %.3f s", "（%.3f 秒）"), (double)at / SECOND);
}

static void say_role(const struct server *s, const struct role_change *role)
{
	static const char *const became[][2] = {
		[CAMPAIGNS] = {"became a candidate in term", "成为候选人，任期为"},
		[LEADS] = {"became the leader of term", "成为领导者，任期为"},
		[DEFEATED] = {"had to turn from candidate to follower in term",
			"应当已从候选人变为跟随者，任期为"},
		[DEPOSED] = {"turned from leader to follower in term",
			"从领导者变为跟随者，任期为"},
	};

	verdict_add_history(WORDS("Server %d ", "服务器 %d "), s->id);
	if (role->kind != STARTED)
		verdict_add_history("%s %d", became[role->kind][lab_chinese()], role->term);
	else if (roles[s->id].has_restarted && role->event.number == cause_current_event(s)->number)
		verdict_add_history(
			WORDS("has just restarted in raft_make()", "刚刚在 raft_make() 中重启"));
	else if (roles[s->id].has_restarted)
		verdict_add_history(WORDS("has been a follower since its restart in raft_make()",
			"在 raft_make() 中重启后一直是跟随者"));
	else
		verdict_add_history(
			WORDS("has been a follower since its start", "启动后一直是跟随者"));
	say_time(role->event.at);
}

static void say_restart(const struct server *s, const struct role_change *role)
{
	if (role->kind == STARTED || !roles[s->id].has_restarted)
		return;
	verdict_add_history(WORDS(", after a restart", "，此前重启过"));
	say_time(roles[s->id].started_at);
}

/* Variables of an earlier term may still have their values. */
static void say_earlier_term(const struct server *s, const struct role_change *role)
{
	bool has_won =
		role->kind == CAMPAIGNS && 2 * safety_votes(s, role->term) > s->cluster->count;

	/* Late threads that continue together can pass a whole term within the current event. */
	if (has_won && !s->cluster->is.late_threads)
		verdict_add_history(WORDS(" Now it has a majority.", "现在它获得了过半数选票。"));
	if ((role->kind == LEADS || has_won) && role->led_in > 0)
		verdict_add_history(
			WORDS(" It had also led term %d.", "它也曾是任期 %d 的领导者。"),
			role->led_in);
	else if (role->kind == CAMPAIGNS && role->campaigned_in > 0)
		verdict_add_history(WORDS(" It had also been a candidate in term %d.",
					    "它也曾是任期 %d 的候选人。"),
			role->campaigned_in);
}

void roles_describe(const struct server *s)
{
	const struct roles *r = &roles[s->id];
	bool is_new = r->now.event.number == cause_current_event(s)->number;
	const struct role_change *role = is_new ? &r->before : &r->now;
	char event[EVENT_BYTES];

	if (!is_wanted(s->cluster))
		return;
	say_role(s, role);
	cause_name_event(event, &role->event);
	if (role->kind != STARTED)
		verdict_add_history(WORDS(", in %s", "，该事件是 %s"), event);
	say_restart(s, role);
	verdict_add_history(WORDS(".", "。"));
	say_earlier_term(s, role);
	if (is_new && r->now.kind == CAMPAIGNS)
		verdict_add_history(WORDS(" Now it starts an election.", "现在它发起选举。"));
	verdict_add_history("\n");
}

void roles_describe_all(const struct cluster *c)
{
	if (!is_wanted(c))
		return;
	for (int id = 1; id <= c->count; id++) {
		const struct server *s = &c->server[id];

		if (!server_takes_part(s))
			continue;
		say_role(s, &roles[id].now);
		say_restart(s, &roles[id].now);
		verdict_add_history(WORDS(".\n", "。\n"));
	}
}
