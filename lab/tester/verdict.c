/* SPDX-License-Identifier: Apache-2.0 */
#include "lab/labkit/language.h"
#include "lab/tester/binding.h"
#include "lab/tester/mark.h"
#include "lab/tester/play.h"
#include "lab/tester/running.h"
#include "lab/tester/stall.h"

#include <stdio.h>
#include <string.h>
#include <unistd.h>

struct verdict *verdict;
bool verdict_is_strict;
void (*verdict_list_events)(void);

/* Of verdict_blame(). */
static bool has_blamed;
static const char *blamed;

void verdict_blame(const char *function)
{
	has_blamed = true;
	blamed = function;
}

/* Returns: the function to mark for this rule, or for a failure that has none; or NULL. */
static const char *function_to_mark(const struct rule *rule)
{
	if (has_blamed)
		return blamed;
	if (verdict->is_stall)
		return running_judged;
	if (!rule)
		return NULL;
	if (course.is_late_effect && course.is_late_effect(rule))
		return running_judged;
	if (running.function)
		return running.function;
	if (running_judged)
		return running_judged;
	return running_case > 0 ? running.last : NULL;
}

static struct run_point run_point_now(const char *marked_function)
{
	struct run_point m = {
		.number = running.number,
		.at = clock_now(),
		.has_returned = !running.function,
		.step = running.number,
		.case_number = running_case,
		.server = running.id,
	};

	snprintf(m.function, sizeof(m.function), "%s", running.last ? running.last : "");
	mark_function(&m, marked_function);
	if (binding_has_threads())
		binding_translate(m.function, sizeof(m.function));
	return m;
}

const struct run_point *verdict_point(const struct verdict *v)
{
	bool is_about_rule = v->rule && (!v->is_harmless || v->ending == PASSED);

	return is_about_rule ? &v->broke : &v->end;
}

_Noreturn void verdict_end(enum ending ending)
{
	bool is_stopped = ending != PASSED && ending != FAILED;

	verdict->ending = ending;
	verdict->end = run_point_now(is_stopped ? running.function : function_to_mark(NULL));
	if (prints_are_captured)
		prints_flush();
	if ((verdict->is_unsafe || is_stopped) && verdict->is_harmless)
		verdict->rule = NULL; /* it can't be the cause */
	verdict->has_statics = statics_have_changed();
	if (course.ops)
		course.ops->measure(verdict);
	if (ending != PASSED && course.ops && course.ops->add_notes)
		course.ops->add_notes();
	if (ending != PASSED && verdict_list_events)
		verdict_list_events();
	if (ending != PASSED && binding_has_threads())
		binding->on_failure();
	if (prints_are_captured && (ending == PASSED || !binding_ends_in_threads(verdict)))
		stall_find_call();
	if (verdict->is_about_threads)
		verdict->history[0] = '\0';
	binding_translate(verdict->history, sizeof(verdict->history));
	binding_translate(verdict->events, sizeof(verdict->events));
	if (binding && is_debugging && ending != PASSED)
		puts(verdict->text[lab_chinese()]);
	transcript_note_end();
	play_show();
	fflush(stdout); /* the student's output */
	fflush(stderr);
	_exit(0);
}

/* make_texts formats a text in both languages, from the same arguments. Each text becomes one line
 * without tabs, because it is also a cell of --table. */
static void make_texts(char text[2][VERDICT_TEXT_BYTES], const char *en, const char *zh, va_list ap)
{
	va_list again;

	va_copy(again, ap);
	vsnprintf(text[0], VERDICT_TEXT_BYTES, en, ap);
	vsnprintf(text[1], VERDICT_TEXT_BYTES, zh, again);
	va_end(again);
	for (int i = 0; i < 2; i++) {
		binding_translate(text[i], VERDICT_TEXT_BYTES);
		for (char *c = text[i]; (c = strpbrk(c, "\t\n\r")) != NULL;)
			*c = '?';
	}
}

_Noreturn void fail(const char *en, const char *zh, ...)
{
	va_list ap;

	va_start(ap, zh);
	make_texts(verdict->text, en, zh, ap);
	va_end(ap);
	verdict_end(FAILED);
}

_Noreturn void fail_safety(const char *en, const char *zh, ...)
{
	va_list ap;

	va_start(ap, zh);
	make_texts(verdict->text, en, zh, ap);
	va_end(ap);
	verdict->is_unsafe = true;
	verdict_end(FAILED);
}

static void add_sentence(
	char notes[2][VERDICT_TEXT_BYTES], const char *en, const char *zh, va_list ap)
{
	char text[2][VERDICT_TEXT_BYTES];

	make_texts(text, en, zh, ap);
	for (int i = 0; i < 2; i++) {
		char *note = notes[i];
		size_t used = strlen(note);
		size_t length = strlen(text[i]);

		if (used + 1 + length >= VERDICT_TEXT_BYTES)
			continue;
		if (used > 0 && i == 0)
			note[used++] = ' ';
		memcpy(note + used, text[i], length + 1);
	}
}

void verdict_add_note(const char *en, const char *zh, ...)
{
	va_list ap;

	va_start(ap, zh);
	add_sentence(verdict->note, en, zh, ap);
	va_end(ap);
}

void verdict_add_cause(const char *en, const char *zh, ...)
{
	va_list ap;

	va_start(ap, zh);
	add_sentence(verdict->cause, en, zh, ap);
	va_end(ap);
}

void verdict_begin_guess(void)
{
	verdict->has_guess = true;
	for (int i = 0; i < 2; i++)
		verdict->guess_at[i] = (int)strlen(verdict->cause[i]);
}

void verdict_add_history(const char *format, ...)
{
	size_t used = strlen(verdict->history);
	va_list ap;

	va_start(ap, format);
	vsnprintf(verdict->history + used, sizeof(verdict->history) - used, format, ap);
	va_end(ap);
}

/* ---- Rules ---- */

/* The parts of the next message, while the verdict holds those of a harmless departure. */
static char next_parts[VERDICT_PARTS][VERDICT_TEXT_BYTES];

static bool has_rule_that_matters(void)
{
	return verdict->rule && !verdict->is_harmless;
}

static void note_rule(const struct rule *rule, const char *en, const char *zh, va_list ap)
{
	if (has_rule_that_matters())
		return;
	if (verdict->rule)
		memcpy(verdict->parts, next_parts, sizeof(next_parts));
	verdict->rule = rule;
	verdict->is_harmless = false;
	verdict->broke = run_point_now(function_to_mark(rule));
	make_texts(verdict->broken, en, zh, ap);
	if (binding_has_threads())
		binding->on_rule();
	transcript_note_rule();
}

static void note_harmless(const struct rule *rule, const char *en, const char *zh, va_list ap)
{
	if (verdict->rule) {
		for (int part = 0; part < VERDICT_PARTS; part++)
			next_parts[part][0] = '\0';
		return;
	}
	note_rule(rule, en, zh, ap);
	verdict->is_harmless = true;
}

static _Noreturn void end_with_rule(
	const struct rule *rule, const char *en, const char *zh, va_list ap)
{
	make_texts(verdict->text, en, zh, ap);
	breaks(rule, "%s%.0s", "%.0s%s", verdict->text[0], verdict->text[1]);
	verdict_end(FAILED);
}

void breaks(const struct rule *rule, const char *en, const char *zh, ...)
{
	va_list ap;

	va_start(ap, zh);
	note_rule(rule, en, zh, ap);
	va_end(ap);
}

void breaks_harmlessly(const struct rule *rule, const char *en, const char *zh, ...)
{
	va_list ap;

	va_start(ap, zh);
	note_harmless(rule, en, zh, ap);
	va_end(ap);
}

_Noreturn void violates(const struct rule *rule, const char *en, const char *zh, ...)
{
	va_list ap;

	va_start(ap, zh);
	end_with_rule(rule, en, zh, ap);
}

_Noreturn void violates_safety(const struct rule *rule, const char *en, const char *zh, ...)
{
	va_list ap;

	verdict->is_unsafe = true;
	va_start(ap, zh);
	end_with_rule(rule, en, zh, ap);
}

void endangers(bool fails, const struct rule *rule, const char *en, const char *zh, ...)
{
	va_list ap;

	va_start(ap, zh);
	if (fails) {
		verdict->topic = rule->place;
		make_texts(verdict->text, en, zh, ap);
		verdict->is_unsafe = true;
		verdict_end(FAILED);
	}
	note_rule(rule, en, zh, ap);
	va_end(ap);
}

void departs(const struct rule *rule, const char *en, const char *zh, ...)
{
	va_list ap;

	va_start(ap, zh);
	if (verdict_is_strict)
		end_with_rule(rule, en, zh, ap);
	note_harmless(rule, en, zh, ap);
	va_end(ap);
}

void verdict_set_part(enum verdict_part part, const char *format, ...)
{
	char *text = verdict->rule ? next_parts[part] : verdict->parts[part];
	va_list ap;

	if (has_rule_that_matters())
		return;
	va_start(ap, format);
	vsnprintf(text, VERDICT_TEXT_BYTES, format, ap);
	va_end(ap);
}

void verdict_set_values(const char *compared, const char *expected, const char *seen)
{
	verdict_set_part(VERDICT_COMPARED, "%s", compared);
	verdict_set_part(VERDICT_EXPECTED, "%s", expected);
	verdict_set_part(VERDICT_SEEN, "%s", seen);
}

_Noreturn void verdict_missing(const char *file, const char *function)
{
	snprintf(verdict->text[0], VERDICT_TEXT_BYTES, "%s.c has no %s() yet: %s.h describes it",
		file, function, file);
	snprintf(verdict->text[1], VERDICT_TEXT_BYTES, "%s.c 中还没有 %s()：%s.h 说明了它要做什么",
		file, function, file);
	verdict_end(MISSING);
}

/* Describes why one of the student's functions was stopped. */
_Noreturn void verdict_stopped(enum ending ending, const char *what)
{
	static const char *const text[][2] = {
		[CRASHED] = {"%s() of %s %d has crashed: %s", "%2$s %3$d 的 %1$s() 崩溃：%4$s"},
		[FORBIDDEN] = {"%s() of %s %d calls %s(), which is not allowed in a test",
			"%2$s %3$d 的 %1$s() 调用了测试中不允许的 %4$s()"},
		[HANGS] = {"%s() of %s %d does not return%s", "%2$s %3$d 的 %1$s() 没有返回%4$s"},
	};
	static const char *const whose[][2] = {{"client", "客户端"}, {"server", "服务器"}};

	for (int i = 0; i < 2; i++) {
		snprintf(verdict->text[i], VERDICT_TEXT_BYTES, text[ending][i], running.function,
			whose[running.server != NULL][i], running.id, what);
		binding_translate(verdict->text[i], VERDICT_TEXT_BYTES);
	}
	verdict_end(ending);
}
