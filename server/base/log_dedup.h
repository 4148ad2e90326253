/* SPDX-License-Identifier: Apache-2.0 */
/* log_dedup: keeps repeated errors out of the log. A broken connection fails ten times a second.
 * Its error is logged once, and again only if it changes, or returns after a pause. */
#ifndef SERVER_BASE_LOG_DEDUP_H
#define SERVER_BASE_LOG_DEDUP_H

#include <stdint.h>

enum { LOG_DEDUP_MAX = 64 }; /* different errors at a time */

struct log_dedup {
	/* true: each error is logged at once, and a full table forgets the error that was seen
	 * longest ago. false: an error is logged after it has lasted for a second, since many end
	 * sooner, and errors beyond LOG_DEDUP_MAX are ignored, so that nobody can flood the log by
	 * inventing new ones. */
	bool at_once;
	struct log_dedup_entry {
		char *text; /* NULL: the slot is free */
		uint64_t first_ns, last_ns;
		bool logged;
	} v[LOG_DEDUP_MAX];
};

/* log_dedup_admit records that this error occurs now. Returns: whether to log it. */
bool log_dedup_admit(struct log_dedup *s, const char *text, uint64_t now_ns);

/* log_dedup_forget forgets the errors that begin with this text. "" forgets all. */
void log_dedup_forget(struct log_dedup *s, const char *beginning);

#endif
