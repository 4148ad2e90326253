/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Fuzz target: any text as a schedule. The reader may refuse it with an error message. Otherwise,
 * writing and reading it again must give the same run, and the run must be safe.
 */
#include "lab/sim/schedule/schedule.h"

#include <stdlib.h>
#include <string.h>

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);
void __lsan_disable(void) __attribute__((weak)); /* only there with ASan */
void __lsan_enable(void) __attribute__((weak));

static bool read_text(const char *text, size_t len, struct sim_schedule *s)
{
	char error[200] = "";
	FILE *in = fmemopen((void *)text, len, "r");
	bool ok = sim_schedule_read(in, "fuzz.sim", s, error, sizeof(error));

	fclose(in);
	if (!ok && strncmp(error, "fuzz.sim:", 9) != 0)
		abort();
	return ok;
}

static char *written(const struct sim_schedule *s, size_t *len)
{
	char *text;
	FILE *out = open_memstream(&text, len);

	sim_schedule_write(out, s);
	fclose(out);
	return text;
}

/* unsafe tells whether a failure is one that nothing in a schedule can excuse. A change may make
 * a voter of a node that does not exist, which leaves no quorum; and clocks that run as the
 * schedule likes outlive any lease. */
static bool unsafe(const struct sim_schedule *s, const struct sim_failure *f)
{
	return f->property != SIM_NO_PROPERTY && f->property != SIM_PROGRESS &&
	       !(f->property == SIM_LINEARIZABILITY && s->options.lease_reads);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	struct sim_schedule s, again;
	struct sim_failure f;
	size_t len, len_again;
	char *text, *text_again;

	if (size == 0 || !read_text((const char *)data, size, &s))
		return 0;
	text = written(&s, &len);
	if (!read_text(text, len, &again))
		abort();
	text_again = written(&again, &len_again);
	if (strcmp(text, text_again) != 0)
		abort();
	/* A panic leaks memory. */
	if (__lsan_disable)
		__lsan_disable();
	f = sim_schedule_play(&again, NULL, NULL);
	if (__lsan_enable)
		__lsan_enable();
	if (unsafe(&again, &f)) {
		fprintf(stderr, "%s: %s\n", sim_property_word(f.property), f.text);
		abort();
	}
	free(text);
	free(text_again);
	sim_schedule_free(&s);
	sim_schedule_free(&again);
	return 0;
}
