/* SPDX-License-Identifier: Apache-2.0 */
#include "lab/tester/prints.h"

#include "lab/labkit/language.h"
#include "lab/tester/process.h"
#include "lab/tester/running.h"
#include "lab/tester/transcript.h"

#include <string.h>

#define LINE_BYTES 4000 /* a longer line is split */
#define MAX_CHARACTER_BYTES 4

bool prints_are_captured;

static char line[LINE_BYTES + MAX_CHARACTER_BYTES + 1];
static size_t line_length;

/* The position in a terminal's escape sequence. A file and a page can't show its colours. */
static enum { IN_TEXT, AFTER_ESCAPE, IN_SEQUENCE } position;

/* ---- In a run ---- */

void prints_capture(void)
{
	prints_are_captured = true;
	verdict->prints.are_captured = true;
	process_capture_output();
}

const char *prints_author(void)
{
	static char name[64];
	int group = course.ops && course.ops->group ? course.ops->group() : 0;

	if (!running.server)
		snprintf(name, sizeof(name), WORDS("client %d", "客户端 %d"), running.id);
	else if (group == 0)
		snprintf(name, sizeof(name), WORDS("server %d", "服务器 %d"), running.id);
	else
		snprintf(name, sizeof(name), WORDS("group %d server %d", "组 %d 服务器 %d"), group,
			running.id);
	return name;
}

static bool continues_character(char byte)
{
	return ((unsigned char)byte & 0xc0) == 0x80;
}

static void keep_lines_of_rule(void)
{
	struct prints *prints = &verdict->prints;

	if (!verdict->rule || prints->rule_call == verdict->broke.number)
		return;
	prints->at_rule = prints->at_end;
	prints->rule_call = verdict->broke.number;
}

static void keep_line(void)
{
	struct last_prints *last = &verdict->prints.at_end;
	char kept[PRINTS_KEPT_LINE_BYTES];
	int length = snprintf(kept, sizeof(kept), "%ld.%03ld %s: %s", clock_ms() / 1000,
		clock_ms() % 1000, prints_author(), line);

	if (length >= (int)sizeof(kept)) {
		char *cut = kept + sizeof(kept) - sizeof("...");

		while (continues_character(*cut))
			cut--;
		strcpy(cut, "...");
	}
	if (running.number > verdict->broke.number)
		keep_lines_of_rule();
	strcpy(last->lines[last->count % PRINTS_KEPT_LINES], kept);
	last->count++;
}

static void end_line(void)
{
	line[line_length] = '\0';
	line_length = 0;
	position = IN_TEXT;
	keep_line();
	transcript_print(line);
	if (wants_timeline && course.ops && course.ops->add_print)
		course.ops->add_print(line);
}

static void add_to_line(char byte)
{
	bool is_control = (unsigned char)byte < ' ' || byte == '\x7f';
	bool is_long = line_length >= LINE_BYTES && !continues_character(byte);

	if (is_long || line_length == sizeof(line) - 1)
		end_line();
	line[line_length] = byte;
	if (is_control)
		line[line_length] = byte == '\t' || byte == '\r' ? ' ' : '?';
	line_length++;
	position = IN_TEXT;
}

void prints_add(const char *bytes, size_t length)
{
	for (const char *c = bytes; c < bytes + length; c++) {
		if (*c == '\n')
			end_line();
		else if (*c == '\033')
			position = AFTER_ESCAPE;
		else if (position == AFTER_ESCAPE && *c == '[')
			position = IN_SEQUENCE;
		else if (position != IN_SEQUENCE)
			add_to_line(*c);
		else if ((unsigned char)*c >= '@')
			position = IN_TEXT;
	}
}

void prints_flush(void)
{
	fflush(stdout);
	fflush(stderr);
	if (line_length > 0)
		end_line();
}

void prints_begin_case(void)
{
	struct last_prints *last = &verdict->prints.at_end;

	keep_lines_of_rule();
	last->before_case = last->count;
}

/* ---- In its parent ---- */

static void describe_omission(
	struct shown_prints *shown, unsigned long earlier, unsigned long later)
{
	shown->omission[0] = '\0';
	if (earlier > 0 || later > 0)
		snprintf(shown->omission, sizeof(shown->omission),
			WORDS("(lines left out: %lu earlier, %lu later)",
				"（省略了之前的 %lu 行和之后的 %lu 行）"),
			earlier, later);
}

const struct shown_prints *prints_to_show(const struct verdict *v, int most)
{
	static struct shown_prints shown;
	const struct prints *prints = &v->prints;
	bool ends_at_rule = verdict_point(v) == &v->broke && prints->rule_call == v->broke.number;
	const struct last_prints *last = ends_at_rule ? &prints->at_rule : &prints->at_end;
	unsigned long in_case = last->count - last->before_case;
	unsigned long count = in_case;
	char *end = shown.text;

	if (most > PRINTS_KEPT_LINES)
		most = PRINTS_KEPT_LINES;
	if (count > (unsigned long)most)
		count = (unsigned long)most;
	describe_omission(&shown, in_case - count, prints->at_end.count - last->count);

	*end = '\0';
	for (unsigned long n = last->count - count; n < last->count; n++)
		end += sprintf(end, "%.*s\n", PRINTS_KEPT_LINE_BYTES - 1,
			last->lines[n % PRINTS_KEPT_LINES]);
	return &shown;
}
