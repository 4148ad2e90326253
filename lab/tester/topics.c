/* SPDX-License-Identifier: Apache-2.0 */
#include "lab/tester/topics.h"

#include "lab/labkit/language.h"
#include "lab/tester/binding.h"

/* Returns: the fault of the program itself, such as a crash; or NULL. */
static const char *fault_topic(const struct verdict *v)
{
	if (v->is_out_of_memory)
		return "out of memory";
	if (v->memory_error[lab_chinese()][0])
		return "memory error";
	if (v->ending == CRASHED)
		return binding_is_interpreter() ? "exception" : "crash";
	if (v->ending == HANGS)
		return "endless loop";
	if (v->ending == FORBIDDEN)
		return "forbidden call";
	return NULL;
}

static const char *rule_topic(const struct verdict *v)
{
	/* A harmless departure explains a warning, but no failure. */
	return v->rule && (!v->is_harmless || v->ending == PASSED) ? v->rule->place : NULL;
}

static void write_main_topics(FILE *out, const struct verdict *v)
{
	const char *fault = v->is_about_threads ? NULL : fault_topic(v);
	const char *rule = v->is_about_threads ? NULL : rule_topic(v);

	if (fault && rule) /* either can be the cause of the other */
		fprintf(out, "%s; %s", rule, fault);
	else if (fault || rule)
		fputs(fault ? fault : rule, out);
	else if (v->topic)
		fputs(v->topic, out);
}

void topics_write(FILE *out, const char *label, const struct verdict *v)
{
	fputs(label, out);
	write_main_topics(out, v);
	if (v->schedule_topic && !v->is_about_threads)
		fprintf(out, "; %s", v->schedule_topic);
	if (scale_is_named(v, SCALE_SIZE))
		fputs("; smallest size", out);
	if (scale_is_named(v, SCALE_SECONDS))
		fputs("; shortest wait", out);
	if (v->has_statics)
		fputs("; global variables", out);
	fputc('\n', out);
}
