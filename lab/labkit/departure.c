/* SPDX-License-Identifier: Apache-2.0 */
#include "lab/labkit/departure.h"

#include <string.h>

#define DEPARTURE_SHOWN 6 /* messages */

static struct lab_departure first, behaviour;
static bool have_first, have_behaviour;

void lab_departure_forget(void)
{
	have_first = have_behaviour = false;
}

const struct lab_departure *lab_departure(void)
{
	return have_first ? &first : NULL;
}

const struct lab_departure *lab_departure_of_behaviour(void)
{
	return have_behaviour ? &behaviour : NULL;
}

/* --- words ----------------------------------------------------------------------------------- */

/* Separates the parts of "node 3 does this, does that". The first part gets no comma. */
static void say_comma(struct lab_text *t, size_t start)
{
	if (t->len > start)
		lab_text_add(t, "%s", WORDS(", ", "，"));
}

static bool same_log(const struct lab_seen *a, const struct lab_seen *b)
{
	return a->log_len == b->log_len && a->log_hash == b->log_hash &&
	       memcmp(a->log, b->log, sizeof(a->log)) == 0;
}

/* Describes the state in which s differs from other. */
static void say_node(
	struct lab_text *t, size_t start, const struct lab_seen *s, const struct lab_seen *other)
{
	if (s->state != other->state || s->term != other->term) {
		const char *role = lab_role_or_null((enum raft_state)s->state);

		say_comma(t, start);
		lab_text_either(t, "is %s in term %llu", "是%s，任期 %llu",
			role ? role : WORDS("in an invalid role", "不存在的角色"), s->term);
	}
	if (s->vote != other->vote) {
		say_comma(t, start);
		if (s->vote)
			lab_text_either(t, "has given its vote to node %llu", "选票投给了节点 %llu",
				s->vote);
		else
			lab_text_either(t, "has given its vote to nobody", "还没有投票");
	}
	if (s->lead != other->lead) {
		say_comma(t, start);
		if (s->lead)
			lab_text_either(t, "knows node %llu as the leader",
				"知道领导者是节点 %llu", s->lead);
		else
			lab_text_either(t, "knows no leader", "不知道谁是领导者");
	}
	if (!same_log(s, other)) {
		say_comma(t, start);
		lab_text_either(t, "has a log that is ", "日志是 ");
		lab_text_log(t, s);
	}
	if (s->commit != other->commit) {
		say_comma(t, start);
		lab_text_either(t, "has committed up to %llu", "已提交到 %llu", s->commit);
	}
	/* A different role implies different functions, so don't mention them then. */
	if (s->step != other->step && s->state == other->state) {
		say_comma(t, start);
		lab_text_step(t, s);
	}
	if (s->tick != other->tick && s->state == other->state) {
		say_comma(t, start);
		lab_text_tick(t, s);
	}
	if (s->clock != other->clock) {
		say_comma(t, start);
		lab_text_either(t, "has election_elapsed %lld", "election_elapsed 为 %lld",
			(long long)s->clock);
	}
}

static bool same_message(const struct lab_seen_message *a, const struct lab_seen_message *b)
{
	return memcmp(a, b, sizeof(*a)) == 0;
}

/* How often m is among the first n messages of o. */
static int times(const struct lab_outcome *o, uint64_t n, const struct lab_seen_message *m)
{
	int count = 0;

	for (uint64_t i = 0; i < n; i++)
		count += same_message(&o->msgs[i], m);
	return count;
}

static void say_times(struct lab_text *t, int count)
{
	if (count == 1)
		lab_text_either(t, " once", "（一次）");
	else if (count == 2)
		lab_text_either(t, " twice", "（两次）");
	else
		lab_text_either(t, " %d times", "（%d 次）", count);
}

/* Lists the messages that o sends more or less often than other does. If other is NULL, it lists
 * all. */
static void say_messages(struct lab_text *t, size_t start, const struct lab_outcome *o,
	const struct lab_outcome *other)
{
	int shown = 0;

	for (uint64_t i = 0; i < o->nmsgs; i++) {
		const struct lab_seen_message *m = &o->msgs[i];
		int here = times(o, o->nmsgs, m), there = other ? times(other, other->nmsgs, m) : 0;

		if (here == there || times(o, i, m) > 0)
			continue;
		if (shown == DEPARTURE_SHOWN) {
			lab_text_add(t, ", ...");
			return;
		}
		if (shown++ == 0) {
			say_comma(t, start);
			lab_text_either(t, "sends ", "发送 ");
		} else {
			lab_text_add(t, "%s", WORDS(", ", "；"));
		}
		lab_text_message(t, m);
		if (m->to == m->from)
			lab_text_either(t, " (to itself)", "（给自己）");
		if (here > 1 || there > 0)
			say_times(t, here);
	}
	if (shown == 0) {
		say_comma(t, start);
		if (o->nmsgs == 0)
			lab_text_either(t, "sends nothing", "没有发送消息");
		else
			lab_text_either(t, "sends no such message", "没有发送这样的消息");
	}
}

static bool same_messages(const struct lab_outcome *a, const struct lab_outcome *b)
{
	return a->nmsgs == b->nmsgs && memcmp(a->msgs, b->msgs, a->nmsgs * sizeof(a->msgs[0])) == 0;
}

static void say_order(struct lab_text *t, const struct lab_outcome *o)
{
	lab_text_either(t, "sends in this order: ", "按这个顺序发送：");
	for (uint64_t i = 0; i < o->nmsgs && i < DEPARTURE_SHOWN; i++) {
		lab_text_add(t, "%s", i ? WORDS(", ", "；") : "");
		lab_text_message(t, &o->msgs[i]);
	}
}

/* Reports whether a and b differ only in the order of their messages. */
static bool only_order(const struct lab_outcome *a, const struct lab_outcome *b)
{
	if (a->nmsgs != b->nmsgs)
		return false;
	for (uint64_t i = 0; i < a->nmsgs; i++)
		if (times(a, a->nmsgs, &a->msgs[i]) != times(b, b->nmsgs, &a->msgs[i]))
			return false;
	return true;
}

/* Describes the messages and the state in which o differs from other. */
static void say_outcome(
	struct lab_text *t, const struct lab_outcome *o, const struct lab_outcome *other)
{
	size_t start;

	lab_text_either(t, "node %llu ", "节点 %llu ", o->node.id);
	start = t->len;
	if (!same_messages(o, other)) {
		if (only_order(o, other))
			say_order(t, o);
		else
			say_messages(t, start, o, other);
	}
	say_node(t, start, &o->node, &other->node);
}

/* --- comparing -------------------------------------------------------------------------------- */

static bool same_behaviour(const struct lab_outcome *a, const struct lab_outcome *b)
{
	struct lab_seen x = a->node;

	lab_see_alike(&x, &b->node);
	return memcmp(&x, &b->node, sizeof(x)) == 0 && same_messages(a, b);
}

/* Adds fields that a message's description omits. They are needed only if nothing else differs. */
static void say_hidden(struct lab_text *t, const struct lab_outcome *o, const struct lab_outcome *other)
{
	for (uint64_t i = 0; i < o->nmsgs && i < other->nmsgs; i++) {
		const struct lab_seen_message *m = &o->msgs[i], *n = &other->msgs[i];

		if (same_message(m, n))
			continue;
		if (m->index != n->index)
			lab_text_add(t, " index %llu", m->index);
		if (m->log_term != n->log_term)
			lab_text_add(t, " log_term %llu", m->log_term);
		if (m->commit != n->commit)
			lab_text_add(t, " commit %llu", m->commit);
		if (m->reject_hint != n->reject_hint)
			lab_text_add(t, " reject_hint %llu", m->reject_hint);
		if (m->reject != n->reject)
			lab_text_add(t, " reject %u", m->reject);
		if (m->len != n->len)
			lab_text_add(t, " entries.len %u", m->len);
		if (m->context_len != n->context_len)
			lab_text_add(t, " context.len %u", m->context_len);
		return;
	}
}

/* Names the bytes that differ although all numbers are equal. */
static void say_bytes(struct lab_text *t, const struct lab_outcome *o, const struct lab_outcome *other)
{
	for (uint64_t i = 0; i < o->nmsgs && i < other->nmsgs; i++) {
		if (!same_message(&o->msgs[i], &other->msgs[i]) && o->msgs[i].len == 0) {
			lab_text_either(t, ", but with other bytes in its context", "，但 context 的内容不同");
			return;
		}
	}
	lab_text_either(t, ", but an entry has another payload or type", "，但某个日志条目的内容或类型不同");
}

/* Returns a message of o if other has none of that type for that receiver, or else NULL. */
static const struct lab_seen_message *only_in(
	const struct lab_outcome *o, const struct lab_outcome *other)
{
	for (const struct lab_seen_message *m = o->msgs; m < o->msgs + o->nmsgs; m++) {
		bool is_in_both = false;

		for (uint64_t i = 0; i < other->nmsgs; i++)
			is_in_both |= other->msgs[i].type == m->type && other->msgs[i].to == m->to;
		if (!is_in_both)
			return m;
	}
	return NULL;
}

/* Adds the state in which the reference holds a message back. If an earlier event has left the
 * student's node in another state, it adds both. */
static void say_flow(struct lab_departure *d, const struct lab_outcome *reference,
	const struct lab_outcome *yours)
{
	const struct lab_seen_message *unexpected = only_in(yours, reference);
	const struct lab_seen_message *m = unexpected ? unexpected : only_in(reference, yours);
	bool differ = m && lab_flows_differ(&reference->flow, &yours->flow, m);

	if (unexpected || differ)
		lab_text_flow(&d->reference, &reference->flow, &yours->flow, m);
	if (differ)
		lab_text_flow(&d->yours, &yours->flow, &reference->flow, m);
}

static void depart(struct lab_departure *d, const struct lab_outcome *reference,
	const struct lab_outcome *yours, void (*event)(struct lab_text *text))
{
	memset(d, 0, sizeof(*d));
	event(&d->event);
	say_outcome(&d->reference, reference, yours);
	say_outcome(&d->yours, yours, reference);
	if (strcmp(d->reference.s, d->yours.s) == 0) {
		say_hidden(&d->reference, reference, yours);
		say_hidden(&d->yours, yours, reference);
	}
	if (strcmp(d->reference.s, d->yours.s) == 0)
		say_bytes(&d->yours, yours, reference);
	say_flow(d, reference, yours);
}

/* The event itself differs from the record. Something that is not recorded has made the test take
 * another path in its second phase. */
static void depart_elsewhere(void (*event)(struct lab_text *text))
{
	memset(&first, 0, sizeof(first));
	event(&first.event);
	lab_text_either(&first.reference, "this event does not happen", "不会发生这件事");
	lab_text_either(&first.yours, "this event happens", "发生了这件事");
	behaviour = first;
	have_first = have_behaviour = true;
}

void lab_departure_compare(const struct lab_outcome *yours, void (*event)(struct lab_text *text))
{
	const struct lab_outcome *reference = lab_record_next();

	if (have_behaviour)
		return; /* from here on, the two runs differ */
	if (!reference || reference->event != yours->event) {
		depart_elsewhere(event);
		return;
	}
	lab_record_advance();
	if (!same_behaviour(reference, yours)) {
		depart(&behaviour, reference, yours, event);
		have_behaviour = true;
		if (!have_first)
			first = behaviour;
		have_first = true;
	} else if (!have_first &&
		   memcmp(&reference->node, &yours->node, sizeof(yours->node)) != 0) {
		depart(&first, reference, yours, event);
		have_first = true;
	}
}

void lab_departure_cut_off(uint64_t event_hash, void (*event)(struct lab_text *text),
	const struct lab_seen *before, const char *how)
{
	const struct lab_outcome *reference = lab_record_next();
	size_t start;

	if (have_first)
		return;
	have_first = true;
	memset(&first, 0, sizeof(first));
	event(&first.event);
	lab_text_add(&first.yours, "%s", how);
	if (!reference || reference->event != event_hash)
		return;
	lab_text_either(&first.reference, "node %llu ", "节点 %llu ", reference->node.id);
	start = first.reference.len;
	if (reference->nmsgs > 0)
		say_messages(&first.reference, start, reference, NULL);
	say_node(&first.reference, start, &reference->node, before);
	if (first.reference.len == start)
		lab_text_either(&first.reference, "stays as it is and sends nothing",
			"保持原样，不发送消息");
}
