/* SPDX-License-Identifier: Apache-2.0 */
#include "server/base/log_dedup.h"

#include <assert.h>
#include <stdlib.h>
#include <string.h>

#include "server/base/util.h"

/* An error that was not seen for so long has ended. All URLs of a member are tried within this
 * time, although each may take a few seconds to time out. */
#define GONE_NS (15 * SECOND_NS)

/* Returns: the slot of a text, or else the least recently used slot. */
static struct log_dedup_entry *slot_of(struct log_dedup *s, const char *text)
{
	struct log_dedup_entry *oldest = s->v;

	for (size_t i = 0; i < LOG_DEDUP_MAX; i++) {
		struct log_dedup_entry *t = &s->v[i];
		if (t->text && strcmp(t->text, text) == 0)
			return t;
		if (t->last_ns < oldest->last_ns)
			oldest = t;
	}
	return oldest;
}

bool log_dedup_admit(struct log_dedup *s, const char *text, uint64_t now_ns)
{
	struct log_dedup_entry *t = slot_of(s, text);
	bool same = t->text && strcmp(t->text, text) == 0;
	bool gone = !t->text || now_ns - t->last_ns > GONE_NS;

	assert(t->last_ns <= now_ns); /* the clock is monotonic */
	if (!same && !gone && !s->at_once)
		return false;
	if (!same || gone) {
		char *copy = xstrdup(text); /* text may be t->text */
		free(t->text);
		*t = (struct log_dedup_entry){.text = copy, .first_ns = now_ns};
	}
	t->last_ns = now_ns;
	if (t->logged || (!s->at_once && now_ns - t->first_ns < SECOND_NS))
		return false;
	t->logged = true;
	return true;
}

void log_dedup_forget(struct log_dedup *s, const char *beginning)
{
	for (size_t i = 0; i < LOG_DEDUP_MAX; i++) {
		struct log_dedup_entry *t = &s->v[i];
		if (!t->text || strncmp(t->text, beginning, strlen(beginning)) != 0)
			continue;
		free(t->text);
		*t = (struct log_dedup_entry){0};
	}
}
