/* SPDX-License-Identifier: Apache-2.0 */
#include "event_lines.h"

#include "lab/labkit/language.h"
#include "lab/tester/binding.h"
#include "lab/tester/transcript.h"

#define TEXT_BYTES 200

/* The author of an application does not debug Raft's messages. */
static bool is_wanted(void)
{
	return prints_are_captured && transcript_wants_events() && !running.cluster->is.application;
}

/* These two return a text that is valid until their next call. */
static const char *args_text(const struct call *call)
{
	static char text[TEXT_BYTES];
	const struct request_vote_args *vote = &call->args.request_vote;
	const struct append_entries_args *append = &call->args.append_entries;
	const struct install_snapshot_args *install = &call->args.install_snapshot;

	if (call->kind == REQUEST_VOTE)
		snprintf(text, sizeof(text),
			"term %d, candidate_id %d, last_log_index %d, last_log_term %d", vote->term,
			vote->candidate_id, vote->last_log_index, vote->last_log_term);
	else if (call->kind == APPEND_ENTRIES)
		snprintf(text, sizeof(text),
			"term %d, leader_id %d, prev_log_index %d, prev_log_term %d, n_entries %d, "
			"leader_commit %d",
			append->term, append->leader_id, append->prev_log_index,
			append->prev_log_term, append->n_entries, append->leader_commit);
	else
		snprintf(text, sizeof(text),
			"term %d, leader_id %d, last_included_index %d, last_included_term %d",
			install->term, install->leader_id, install->last_included_index,
			install->last_included_term);
	return text;
}

static const char *reply_text(const struct call *call)
{
	static char text[TEXT_BYTES];
	const struct append_entries_reply *append = &call->reply.append_entries;
	int term = call->reply.any.term;

	if (call->kind == REQUEST_VOTE)
		snprintf(text, sizeof(text), "term %d, vote_granted %s", term,
			call->reply.request_vote.vote_granted ? "true" : "false");
	else if (call->kind == INSTALL_SNAPSHOT)
		snprintf(text, sizeof(text), "term %d", term);
	else if (append->success)
		snprintf(text, sizeof(text), "term %d, success true", term);
	else
		snprintf(text, sizeof(text), "term %d, success false, xterm %d, xindex %d, xlen %d",
			term, append->xterm, append->xindex, append->xlen);
	return text;
}

void event_lines_effect(const char *en, const char *zh, ...)
{
	char text[VERDICT_TEXT_BYTES];
	va_list ap;

	if (!is_wanted())
		return;
	va_start(ap, zh);
	vsnprintf(text, sizeof(text), WORDS(en, zh), ap);
	va_end(ap);
	binding_translate(text, sizeof(text));
	transcript_effect(text);
}

void event_lines_call(const struct call *call)
{
	if (is_wanted())
		transcript_arguments("%s", args_text(call));
}

void event_lines_answer(const struct call *call)
{
	if (is_wanted())
		transcript_arguments("peer %d; args: %s; reply: %s", call->to->id, args_text(call),
			reply_text(call));
}

void event_lines_send(const struct call *call)
{
	static const char *const names[] = {"RequestVote", "AppendEntries", "InstallSnapshot"};

	if (is_wanted())
		event_lines_effect("sends %s to server %d: %s", "发送 %s 给服务器 %d：%s",
			names[call->kind], call->to->id, args_text(call));
}

void event_lines_reply(const struct call *call)
{
	if (is_wanted())
		event_lines_effect("replies: %s", "应答：%s", reply_text(call));
}

void event_lines_save(const struct persistent_state *state)
{
	if (is_wanted())
		event_lines_effect(
			"saves: term %d, votedFor %d, log of length %d after index %d of term %d%s",
			"保存：任期 %d，votedFor %d，长度为 %d 的日志（在索引 %d、任期 %d 之后）%s",
			state->current_term, state->voted_for, state->log_length,
			state->last_included_index, state->last_included_term,
			state->snapshot ? WORDS(", a snapshot", "，快照") : "");
}
