/* SPDX-License-Identifier: Apache-2.0 */
/* duration: reads durations as Go's time.ParseDuration does: "1h30m", "1.5s", "-10ms", "0". The
 * units are ns, us, µs, ms, s, m and h. */
#ifndef SERVER_BASE_DURATION_H
#define SERVER_BASE_DURATION_H

#include <stddef.h>
#include <stdint.h>

struct duration_error {
	enum { DURATION_INVALID, DURATION_MISSING_UNIT, DURATION_UNKNOWN_UNIT } kind;
	const char *unit; /* the unknown one; points into the text */
	size_t unit_len;
};

/* duration_parse converts text to nanoseconds. error may be NULL.
 * Returns: false and *error if the text is malformed, or the result needs more than 64 bits. */
bool duration_parse(const char *text, int64_t *ns, struct duration_error *error);

#endif
