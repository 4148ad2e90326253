/* SPDX-License-Identifier: Apache-2.0 */
#include "lab/labkit/language.h"
#include "lab/tester/binding.h"
#include "lab/tester/play.h"
#include "lab/tester/running.h"

#include <stdio.h>
#include <string.h>
#include <unistd.h>

struct verdict *verdict;
void (*verdict_list_events)(void);

static struct run_point run_point_now(void)
{
	struct run_point m = {running.number, clock_now(), "", !running.function};

	snprintf(m.function, sizeof(m.function), "%s", running.last ? running.last : "");
	return m;
}

_Noreturn void verdict_end(enum ending ending)
{
	verdict->ending = ending;
	verdict->end = run_point_now();
	verdict->has_statics = statics_have_changed();
	if (course.ops)
		course.ops->measure(verdict);
	if (ending != PASSED && verdict_list_events)
		verdict_list_events();
	binding_translate(verdict->events, sizeof(verdict->events));
	if (binding && is_debugging && ending != PASSED)
		puts(verdict->text[lab_chinese()]);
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

static void note_rule(const struct rule *rule, const char *en, const char *zh, va_list ap)
{
	if (verdict->rule)
		return;
	verdict->rule = rule;
	verdict->broke = run_point_now();
	make_texts(verdict->broken, en, zh, ap);
}

void breaks(const struct rule *rule, const char *en, const char *zh, ...)
{
	va_list ap;

	va_start(ap, zh);
	note_rule(rule, en, zh, ap);
	va_end(ap);
}

_Noreturn void violates(const struct rule *rule, const char *en, const char *zh, ...)
{
	va_list ap;

	va_start(ap, zh);
	make_texts(verdict->text, en, zh, ap);
	va_end(ap);
	breaks(rule, "%s%.0s", "%.0s%s", verdict->text[0], verdict->text[1]);
	verdict_end(FAILED);
}

void verdict_set_part(enum verdict_part part, const char *format, ...)
{
	va_list ap;

	if (verdict->rule)
		return;
	va_start(ap, format);
	vsnprintf(verdict->parts[part], VERDICT_TEXT_BYTES, format, ap);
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
