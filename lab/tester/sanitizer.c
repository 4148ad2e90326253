/* SPDX-License-Identifier: Apache-2.0 */
#include "lab/tester/sanitizer.h"

#include "lab/tester/options.h"
#include "lab/tester/running.h"

#include <execinfo.h>
#include <signal.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#define MAX_DISTANCE 64    /* entries after a log's end; a farther address is not about the log */
#define MAX_CHECK_BYTES 64 /* of the code that a sanitizer adds before an access */
#define PLACE_BYTES 200
#define OPTIONS "redzone=512:handle_abort=1:handle_sigill=1:handle_sigtrap=1"

/* The interface of the sanitizers. Only a program with sanitizers has these functions. */
/* NOLINTBEGIN(bugprone-reserved-identifier,cert-dcl37-c,cert-dcl51-cpp) */
__attribute__((weak)) void *__asan_get_report_address(void);
__attribute__((weak)) int __asan_get_report_access_type(void);
__attribute__((weak)) const char *__asan_get_report_description(void);
__attribute__((weak)) int __asan_address_is_poisoned(const volatile void *address);
__attribute__((weak)) void __sanitizer_symbolize_pc(
	void *pc, const char *format, char *out, size_t size);
__attribute__((weak)) int __sanitizer_install_malloc_and_free_hooks(
	void (*on_malloc)(const volatile void *, size_t), void (*on_free)(const volatile void *));
__attribute__((weak)) void __ubsan_get_current_report_data(const char **kind, const char **message,
	const char **file, unsigned *line, unsigned *column, char **address);

/* The sanitizers call these. */
__attribute__((used, visibility("default"))) void __ubsan_on_report(void);
__attribute__((used, visibility("default"))) const char *__asan_default_options(void);
__attribute__((used, visibility("default"))) void __asan_on_error(void);

/* An index below a snapshot may be far before the array, so each block gets a wide margin.
 * By default, junk would not reach a field behind a large array. */
const char *__asan_default_options(void)
{
	return &sanitizer_has_many_frees ? OPTIONS ":quarantine_size_mb=1"
					 : OPTIONS ":max_malloc_fill_size=1048576";
}

static const char *base_name(const char *path)
{
	const char *slash = strrchr(path, '/');

	return slash ? slash + 1 : path;
}

/* ---- In the run ---- */

/* Call note_error last: the unwinder may crash on a damaged stack. */
static void note_error(const char *kind)
{
	struct bad_access *access = &verdict->access;

	snprintf(access->kind, sizeof(access->kind), "%s", kind);
	if (!access->has_line && running.function)
		snprintf(access->place, sizeof(access->place), "%s()", running.function);
	backtrace(access->frames, VERDICT_FRAMES);
	if (options.memory)
		_exit(1);
	/* The sanitizer goes on, and prints its whole report. That time is no endless loop. */
	signal(SIGPROF, SIG_IGN);
}

/* The tester itself ends a run with _exit(). */
static void note_exit(void)
{
	note_error("exit");
}

static void zero_block(const volatile void *block, size_t size)
{
	memset((void *)block, 0, size);
}

static void ignore_block(const volatile void *block)
{
	(void)block;
}

void sanitizer_prepare(void)
{
	void *frame;

	if (play_zeroes_memory && __sanitizer_install_malloc_and_free_hooks)
		__sanitizer_install_malloc_and_free_hooks(zero_block, ignore_block);
	backtrace(&frame, 1); /* the first call loads a library */
	atexit(note_exit);
}

/* The student may have saved a copy, and freed that. An empty log may point behind its array. */
static bool is_allocated(const struct saved_log *log)
{
	const char *first = log->first;

	return !__asan_address_is_poisoned(first) || !__asan_address_is_poisoned(first - 1);
}

static void note_index(struct bad_access *access, const void *address)
{
	struct saved_log log;
	intptr_t offset, size, index;

	if (!course.ops || !course.ops->find_log || !course.ops->find_log(&log))
		return;
	if (!is_allocated(&log))
		return;
	size = (intptr_t)log.entry_bytes;
	offset = (intptr_t)address - (intptr_t)log.first;
	index = log.first_index + (offset < 0 ? offset - size + 1 : offset) / size;
	if (index < -1 || index > log.last_index + MAX_DISTANCE)
		return;
	access->server = log.server;
	access->index = (int)index;
	access->first_index = log.first_index;
	access->last_index = log.last_index;
}

void __asan_on_error(void)
{
	const char *kind = __asan_get_report_description();

	if (!verdict || verdict->access.kind[0])
		return;
	verdict->access.is_write = __asan_get_report_access_type() == 1;
	if (kind && strcmp(kind, "heap-buffer-overflow") == 0)
		note_index(&verdict->access, __asan_get_report_address());
	note_error(kind ? kind : "error");
}

void __ubsan_on_report(void)
{
	struct bad_access *access;
	const char *kind, *message, *file;
	unsigned line, column;
	char *address;

	if (!verdict || verdict->access.kind[0])
		return;
	access = &verdict->access;
	__ubsan_get_current_report_data(&kind, &message, &file, &line, &column, &address);
	snprintf(access->message, sizeof(access->message), "%s", message);
	snprintf(access->place, sizeof(access->place), "%s:%u", base_name(file), line);
	access->has_line = true;
	note_error(kind);
}

/* ---- In its parent ---- */

static bool is_in(const char *place, const char *file)
{
	return file && strncmp(place, file, strlen(file)) == 0;
}

static bool is_students(const char *place)
{
	return is_in(place, course.file) || is_in(place, course.file_below);
}

/* add_places adds the student's lines at one address, innermost first. Returns: the new count. */
static int add_places(void *frame, char places[2][PLACE_BYTES], int count)
{
	char text[4096] = "";

	/* clang gives its checks line 0. The access that they check follows them. */
	for (int offset = 0; offset < MAX_CHECK_BYTES; offset++) {
		__sanitizer_symbolize_pc(
			(char *)frame + offset, "%s:%l (%f)", text, sizeof(text) - 1);
		if (!is_students(base_name(text)) || !strstr(text, ":0 "))
			break;
	}
	/* The result has one string for each inlined function. */
	for (const char *one = text; *one && count < 2; one += strlen(one) + 1)
		if (is_students(base_name(one)))
			snprintf(places[count++], PLACE_BYTES, "%.190s", base_name(one));
	return count;
}

/* Returns: what the code has done, in English and Chinese. */
static const char *const *action_of(const struct bad_access *access)
{
	static const char *const actions[][3] = {
		{"buffer-overflow", "accesses memory outside an array", "访问了数组之外的内存"},
		{"buffer-underflow", "accesses memory before an array", "访问了数组之前的内存"},
		{"use-after-free", "uses memory after free() or realloc()",
			"使用了已被 free() 或 realloc() 释放的内存"},
		{"double-free", "frees memory twice", "重复释放内存"},
		{"bad-free", "frees memory that malloc() has not returned",
			"释放了并非由 malloc() 分配的内存"},
		{"null-deref", "follows a NULL pointer", "解引用了 NULL 指针"},
		{"stack-overflow", "overflows the stack", "使栈溢出"},
		{"negative-size", "passes a negative size", "传入了负的长度"},
		{"allocation-size", "allocates a negative or huge size", "分配了负的或过大的长度"},
		{"calloc-overflow", "allocates a negative or huge size", "分配了负的或过大的长度"},
		{"overlap", "copies between ranges that overlap", "在重叠的区域之间复制"},
		{"exit", "calls exit()", "调用了 exit()"},
		{"", "crashes", "崩溃"},
	};
	int i = 0;

	while (!strstr(access->kind, actions[i][0]))
		i++;
	return &actions[i][1];
}

/* Without a symbolizer, only the place from the run is known. Returns: the number of places. */
static int find_places(const struct bad_access *access, char places[2][PLACE_BYTES])
{
	int count = 0;

	for (int i = 0; i < VERDICT_FRAMES && access->frames[i] && count < 2; i++)
		count = add_places(access->frames[i], places, count);
	if (count == 0)
		snprintf(places[0], PLACE_BYTES, "%s",
			access->place[0] ? access->place : course.file);
	return count;
}

static void describe_access(struct verdict *v)
{
	const struct bad_access *a = &v->access;
	char places[2][PLACE_BYTES];
	int count = find_places(a, places);

	/* The name of the function follows the line. */
	snprintf(v->access.file_and_line, sizeof(v->access.file_and_line), "%.*s",
		is_students(places[0]) && strchr(places[0], ':') ? (int)strcspn(places[0], " ") : 0,
		places[0]);
	for (int zh = 0; zh < 2; zh++) {
		FILE *out = fmemopen(v->memory_error[zh], VERDICT_TEXT_BYTES - 1, "w");
		const char *const verb[][2] = {{"reads", "读取"}, {"writes", "写入"}};

		if (!out)
			return;
		fprintf(out, "%s ", places[0]);
		if (a->server)
			fprintf(out,
				zh ? "%s了条目 %d，它不在日志数组中。"
				   : "%s entry %d, which is outside the log.",
				verb[a->is_write != 0][zh], a->index);
		else if (a->message[0])
			fprintf(out, zh ? "有未定义行为：%s。" : "has undefined behaviour: %s.",
				a->message);
		else
			fprintf(out, zh ? "%s。" : "%s.", action_of(a)[zh]);
		if (a->server && a->index < a->first_index && a->first_index > 1)
			fprintf(out,
				zh ? "服务器 %d 的快照止于条目 %d。"
				   : " The snapshot of server %d ends at entry %d.",
				a->server, a->first_index - 1);
		else if (a->server && a->index > a->last_index)
			fprintf(out,
				zh ? "服务器 %d 保存的日志止于条目 %d。"
				   : " The saved log of server %d ends at entry %d.",
				a->server, a->last_index);
		if (count > 1)
			fprintf(out, zh ? "调用者是 %s。" : " Its caller is %s.", places[1]);
		if (count == 0 && !a->has_line)
			fputs(zh ? "sanitizer 无法给出所在的行。"
				 : " The sanitizer can't name the line.",
				out);
		fclose(out);
	}
}

void sanitizer_describe(struct play *play)
{
	struct bad_access *access = &play->verdict->access;

	if (!access->kind[0] || !__sanitizer_symbolize_pc)
		return;
	/* The student's code could write to these texts. */
	access->kind[sizeof(access->kind) - 1] = '\0';
	access->message[sizeof(access->message) - 1] = '\0';
	access->place[sizeof(access->place) - 1] = '\0';
	describe_access(play->verdict);
}
/* NOLINTEND(bugprone-reserved-identifier,cert-dcl37-c,cert-dcl51-cpp) */
