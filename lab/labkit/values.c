/* SPDX-License-Identifier: Apache-2.0 */
#include "lab/labkit/values.h"

/* With more messages, a STATE has "more": true. */
#define MOST_MESSAGES 20

struct lab_values lab_values;

static void empty_text(struct lab_text *t)
{
	t->len = 0;
	t->s[0] = '\0';
}

void lab_values_forget(void)
{
	empty_text(&lab_values.event);
	empty_text(&lab_values.expected);
	empty_text(&lab_values.seen);
}

static void add_entries(struct lab_text *t, const struct lab_seen_entry *e, uint64_t len)
{
	lab_text_add(t, "[");
	for (uint64_t i = 0; i < len && i < LAB_SEEN_ENTRIES; i++)
		lab_text_add(t, "%s[%llu,%llu]", i ? "," : "", e[i].term, e[i].index);
	lab_text_add(t, "]");
}

void lab_values_log(struct lab_text *t, const struct lab_seen *s)
{
	add_entries(t, s->log, s->log_len);
}

void lab_values_message(struct lab_text *t, const struct lab_seen_message *m)
{
	lab_text_add(t, "[\"%s\",%llu,%llu,%llu,%llu,%llu,%llu,%u,%llu,%u,%u,",
		raft_message_type_name(m->type), m->from, m->to, m->term, m->log_term, m->index,
		m->commit, m->reject, m->reject_hint, (unsigned)m->len, (unsigned)m->hash);
	add_entries(t, m->entries, m->len);
	lab_text_add(t, "]");
}

static void begin_outbox(struct lab_text *t, uint64_t len)
{
	if (len > MOST_MESSAGES)
		lab_text_add(t, ",\"more\":true");
	lab_text_add(t, ",\"outbox\":[");
}

void lab_values_outcome(struct lab_text *t, const struct lab_outcome *o)
{
	static const char *const steps[] = {
		"?", "raft_step_follower", "raft_step_candidate", "raft_step_leader"};
	static const char *const ticks[] = {"?", "raft_tick_election", "raft_tick_heartbeat"};
	const struct lab_seen *s = &o->node;

	lab_text_add(t, "{\"state\":%d,\"term\":%llu,\"vote\":%llu,\"lead\":%llu", (int)s->state,
		s->term, s->vote, s->lead);
	lab_text_add(t, ",\"committed\":%llu,\"election_elapsed\":%d", s->commit, (int)s->clock);
	lab_text_add(
		t, ",\"step\":\"%s\",\"tick\":\"%s\",\"log\":", steps[s->step], ticks[s->tick]);
	lab_values_log(t, s);
	begin_outbox(t, o->nmsgs);
	for (uint64_t i = 0; i < o->nmsgs && i < MOST_MESSAGES; i++) {
		lab_text_add(t, "%s", i ? "," : "");
		lab_values_message(t, &o->msgs[i]);
	}
	lab_text_add(t, "]}");
}

static void add_batch(struct lab_text *t, const char *name, const struct raft_entry *e, size_t len)
{
	lab_text_add(t, ",\"&%s_len\":%zu", name, len);
	if (len > 0)
		lab_text_add(
			t, ",\"&%s[0]\":{\"index\":%llu,\"term\":%llu}", name, e->index, e->term);
}

/* A name with & is no field of struct raft, as in the line trace. */
void lab_values_ready(struct lab_text *t, const struct raft_ready *rd)
{
	struct raft_hard_state hs = rd->hard_state;

	lab_text_add(t, "{\"&soft_state != NULL\":%s", rd->soft_state ? "true" : "false");
	if (rd->soft_state)
		lab_text_add(t, ",\"&soft_state\":{\"raft_state\":%d,\"lead\":%llu}",
			(int)rd->soft_state->raft_state, rd->soft_state->lead);
	lab_text_add(t, ",\"&hard_state\":{\"term\":%llu,\"vote\":%llu,\"commit\":%llu}", hs.term,
		hs.vote, hs.commit);
	add_batch(t, "entries", rd->entries, rd->entries_len);
	add_batch(t, "committed_entries", rd->committed_entries, rd->committed_entries_len);
	lab_text_add(t, ",\"&snapshot != NULL\":%s", rd->snapshot ? "true" : "false");
	lab_text_add(t, ",\"&read_states_len\":%zu", rd->read_states_len);
	lab_text_add(t, ",\"&must_sync\":%s", rd->must_sync ? "true" : "false");
	begin_outbox(t, rd->messages_len);
	for (size_t i = 0; i < rd->messages_len && i < MOST_MESSAGES; i++) {
		struct lab_seen_message seen;

		lab_see_message(&rd->messages[i], &seen);
		lab_text_add(t, "%s", i ? "," : "");
		lab_values_message(t, &seen);
	}
	lab_text_add(t, "]}");
}
