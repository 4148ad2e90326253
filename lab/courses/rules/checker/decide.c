/* SPDX-License-Identifier: Apache-2.0 */
#include "lab/courses/rules/checker/decide.h"
#include "lab/courses/rules/checker/guard.h"
#include "lab/courses/rules/rules.h"

#include <assert.h>
#include <string.h>

/* A standstill repeats one decision many times. Record it so often, and leave space for others. */
#define REPEATS_MAX 6

/* Our rules.c is compiled with this prefix (build.py). */
__typeof__(may_vote) our_may_vote;
__typeof__(log_is_new_enough) our_log_is_new_enough;
__typeof__(logs_match) our_logs_match;
__typeof__(must_delete) our_must_delete;
__typeof__(follower_commit) our_follower_commit;
__typeof__(stored_by_majority) our_stored_by_majority;
__typeof__(may_commit) our_may_commit;
__typeof__(must_save) our_must_save;

RULES_DEFINE_CALL(call_ours, our_)
RULES_DEFINE_CALL(call_student, )

const bool rules_in_server = false;
struct decider decider;

__attribute__((noinline)) void decide_marked(void)
{
	__asm__ volatile(""); /* the compiler must keep the call */
}

static bool same_question(const struct decision *a, const struct decision *b)
{
	return a->rule == b->rule && a->n == b->n && memcmp(a->args, b->args, sizeof(a->args)) == 0;
}

static void record(struct decision *decision)
{
	size_t repeats = 0;

	for (size_t i = 0; i < decider.recorded_len; i++)
		repeats += same_question(&decider.recorded[i], decision);
	if (repeats == REPEATS_MAX || decider.recorded_len == DECISIONS_MAX)
		return;
	decision->event = decider.trace->events_len - 1;
	decider.recorded[decider.recorded_len++] = *decision;
}

static bool is_corrected(const struct decision *decision)
{
	if (!decider.corrected)
		return false;
	if (decider.corrects_equal)
		return same_question(decider.corrected, decision);
	return decider.corrected->call == decision->call;
}

int64_t rules_decide(enum rule rule, const int64_t *args, size_t n)
{
	struct decision decision = {.rule = rule, .n = n};

	assert(n <= DECISION_ARGS_MAX);
	memcpy(decision.args, args, n * sizeof(*args));
	decision.our_answer = call_ours(rule, decision.args, n);
	if (!(decider.students_rules & 1u << rule))
		return decision.our_answer;

	decision.call = decider.calls++;
	if (decider.calls == decider.stop_before)
		decide_marked();
	decision.answer = call_student(rule, guard_enter(&decision), n);
	guard_leave();

	if (decision.answer == decision.our_answer)
		return decision.answer;
	decider.differing_rules |= 1u << rule;
	if (decider.only_compares)
		return decision.our_answer;
	decider.differences++;
	if (decider.trace)
		record(&decision);
	return is_corrected(&decision) ? decision.our_answer : decision.answer;
}

void decision_json(struct json *j, const struct decision *decision)
{
	json_number_at(j, "rule", decision->rule);
	json_begin_at(j, "args", '[');
	for (size_t i = 0; i < decision->n; i++)
		json_number(j, (uint64_t)decision->args[i]);
	json_end(j, ']');
}

void decision_stopped(
	FILE *out, const struct decision *decision, const char *reason, uintptr_t address)
{
	struct json j = json_to_file(out);

	json_begin(&j, '{');
	json_text_at(&j, "stopped", reason);
	json_number_at(&j, "address", address);
	decision_json(&j, decision);
	json_end(&j, '}');
	fputc('\n', out);
	fflush(out);
}
