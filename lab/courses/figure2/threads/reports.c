/* SPDX-License-Identifier: Apache-2.0 */
/* The words for the student's lines and threads. */
#include "runtime.h"

#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define TEXT_BYTES 600
#define PLACE_TEXTS 4 /* so many are valid at once */
#define MAX_CHAIN 3   /* of the threads that a report follows */

char place_quotes[];
int failure_line;
const char *failure_topic;

int place_line(uint32_t offset)
{
	return offset < student_text_bytes ? student_lines[offset] : 0;
}

int place_calling_line(struct place place)
{
	int caller = place_line(place.caller);

	return caller ? caller : place_line(place.at);
}

const char *place_function(uint32_t offset)
{
	const struct symbol *best = NULL;

	for (const struct symbol *s = student_symbols; s->name; s++)
		if (s->offset <= offset && (!best || s->offset > best->offset))
			best = s;
	return best ? best->name : "?";
}

static void quote(int line)
{
	const char *text = student_source;
	char *at = place_quotes;
	char row[200];

	while (*at && strtol(at, NULL, 10) < line) /* the quotes are sorted */
		at = strchr(at, '\n') + 1;
	if (line == 0 || strtol(at, NULL, 10) == line)
		return;
	for (int i = 1; i < line && strchr(text, '\n'); i++)
		text = strchr(text, '\n') + 1;
	text += strspn(text, " \t");
	int length =
		snprintf(row, sizeof(row), "%4d | %.*s\n", line, (int)strcspn(text, "\r\n"), text);

	if (length >= (int)sizeof(row) || strlen(place_quotes) + length >= sizeof(place_quotes))
		return;
	memmove(at + length, at, strlen(at) + 1);
	memcpy(at, row, length);
}

const char *place_text(struct place place)
{
	static char texts[PLACE_TEXTS][64];
	static unsigned count;
	char *text = texts[count++ % PLACE_TEXTS];
	int line = place_line(place.at);
	int caller = place_line(place.caller);

	quote(line);
	quote(caller);
	if (caller)
		sprintf(text, TEXT("line %d (from line %d)", "第 %d 行（由第 %d 行调用）"), line,
			caller);
	else
		sprintf(text, TEXT("line %d", "第 %d 行"), line);
	return text;
}

const char *thread_activity(const struct thread *t)
{
	static const char *const verbs[ENDED][2] = {
		[PAUSED] = {"is paused", "被暂停"},
		[SLEEPING] = {"sleeps", "休眠"},
		[CALLING] = {"waits for an answer", "等待应答"},
		[LOSING] = {"waits in a lost call", "等待一次已丢失的调用"},
		[WAITING] = {"waits for a signal", "等待信号"},
		[LOCKING] = {"waits for a mutex", "等待互斥锁"},
		[JOINING] = {"waits for a thread", "等待另一个线程"},
		[RUNNABLE] = {"is ready to run", "准备运行"},
	};
	static char text[160];

	snprintf(text, sizeof(text), TEXT("%.40s() %s at %s", "%1$.40s() 在%3$s%2$s"), t->name,
		verbs[t->state][host_is_chinese()], place_text(t->place));
	return text;
}

_Noreturn void thread_fail(const char *en, const char *zh, ...)
{
	char text[TEXT_BYTES];
	va_list values;

	va_start(values, zh);
	vsnprintf(text, sizeof(text), TEXT(en, zh), values);
	va_end(values);
	host_fail(text);
}

/* thread_fail_blocked follows the threads that wait for each other. */
_Noreturn void thread_fail_blocked(const struct thread *first)
{
	char chain[MAX_CHAIN * TEXT_BYTES];
	char *end = chain;
	const struct thread *t = first;

	/* Any thread may have to wait for a mutex. The mistake is that its owner waits, too. */
	if (first->state == LOCKING)
		failure_line = place_line(((const struct mutex *)first->awaited)->owner->place.at);
	for (int i = 0; i < MAX_CHAIN && (i == 0 || t != first); i++) {
		const struct mutex *m = t->awaited;

		end += sprintf(end, TEXT("%s. ", "%s。"), thread_activity(t));
		if (t->state != LOCKING && t->state != JOINING)
			break;
		if (t->state == LOCKING)
			end += sprintf(end,
				TEXT("%.40s() has locked it at %s. ", "%.40s() 在%s锁住了它。"),
				m->owner->name, place_text(m->locked_at));
		t = t->state == LOCKING ? m->owner : t->awaited;
	}
	if (t->state == LOCKING || t->state == JOINING || this_node->is_dying) {
		failure_topic = "deadlock";
		thread_fail(
			"deadlock: %sThis wait never ends", "死锁：%s这一等待永远不会结束", chain);
	}
	if (first->state == LOCKING) {
		failure_topic = "held mutex";
		thread_fail("mutex held too long: %sUnlock the mutex before that wait",
			"持锁过久：%s请在等待之前解锁", chain);
	}
	failure_topic = "waiting handler";
	thread_fail(
		"%sBut %s() must return at once. Leave the waiting to a thread of your own. If it waits for a lock that you have built, a thread holds that lock during a sleep or a call, or has not released it",
		"%s但 %s() 必须立即返回。请把等待交给你自己的线程。如果它等待的是你自己实现的锁，那么有线程在休眠或调用期间持有该锁，或者没有释放它",
		chain, first->name);
}
