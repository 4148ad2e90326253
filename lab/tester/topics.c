/* SPDX-License-Identifier: Apache-2.0 */
#include "lab/tester/topics.h"

#include "lab/tester/binding.h"

static const char *main_topic(const struct verdict *v)
{
	if (v->is_about_threads)
		return v->topic;
	if (v->memory_error[0][0])
		return "memory error";
	if (v->ending == CRASHED)
		return binding_is_interpreter() ? "exception" : "crash";
	if (v->ending == HANGS)
		return "endless loop";
	if (v->ending == FORBIDDEN)
		return "forbidden call";

	/* A harmless departure explains a warning, but no failure. */
	if (v->rule && (!v->is_harmless || v->ending == PASSED))
		return v->rule->place;
	return v->topic;
}

void topics_write(FILE *out, const char *label, const struct verdict *v)
{
	const char *topic = main_topic(v);

	fprintf(out, "%s%s", label, topic ? topic : "");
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
