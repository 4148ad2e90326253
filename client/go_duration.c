/* SPDX-License-Identifier: Apache-2.0 */
/* Durations as Go reads and writes them: 1m0.5s. */
#include "client/go_text.h"

#include <stdio.h>

#include "server/base/duration.h"

const char *go_parse_duration(struct pool *p, const char *text, int64_t *out)
{
	struct duration_error error;

	if (duration_parse(text, out, &error))
		return NULL;
	switch (error.kind) {
	case DURATION_MISSING_UNIT:
		return pool_printf(p, "time: missing unit in duration %s", go_quoted(p, text));
	case DURATION_UNKNOWN_UNIT:
		return pool_printf(p, "time: unknown unit %s in duration %s",
			go_quoted(p, pool_strndup(p, error.unit, error.unit_len)),
			go_quoted(p, text));
	default:
		return pool_printf(p, "time: invalid duration %s", go_quoted(p, text));
	}
}

/* go_fraction prints v / scale without trailing zeros. */
static const char *go_fraction(struct pool *p, uint64_t v, uint64_t scale, const char *unit)
{
	char digits[24];
	int width = 0;
	size_t len;

	for (uint64_t s = scale; s > 1; s /= 10)
		width++;
	len = (size_t)snprintf(
		digits, sizeof(digits), "%0*llu", width, (unsigned long long)(v % scale));
	while (len && digits[len - 1] == '0')
		digits[--len] = '\0';
	if (scale == 1 || len == 0)
		return pool_printf(p, "%llu%s", (unsigned long long)(v / scale), unit);
	return pool_printf(p, "%llu.%s%s", (unsigned long long)(v / scale), digits, unit);
}

const char *go_duration(struct pool *p, int64_t ns)
{
	uint64_t u = ns < 0 ? -(uint64_t)ns : (uint64_t)ns, second = 1000000000;
	const char *sign = ns < 0 ? "-" : "", *rest;
	uint64_t minutes = u / second / 60, hours = minutes / 60;

	if (u == 0)
		return "0s";
	if (u < 1000)
		return pool_printf(p, "%s%lluns", sign, (unsigned long long)u);
	if (u < 1000000)
		return pool_printf(p, "%s%s", sign, go_fraction(p, u, 1000, "\xc2\xb5s"));
	if (u < second)
		return pool_printf(p, "%s%s", sign, go_fraction(p, u, 1000000, "ms"));
	rest = go_fraction(p, u - minutes * 60 * second, second, "s");
	if (hours)
		return pool_printf(p, "%s%lluh%llum%s", sign, (unsigned long long)hours,
			(unsigned long long)(minutes % 60), rest);
	if (minutes)
		return pool_printf(p, "%s%llum%s", sign, (unsigned long long)minutes, rest);
	return pool_printf(p, "%s%s", sign, rest);
}
