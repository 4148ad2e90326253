/* SPDX-License-Identifier: Apache-2.0 */
/* Durations as Go reads and writes them: 1m0.5s. */
#include "client/go_text.h"

#include <stdio.h>
#include <string.h>

static const struct go_unit {
	const char *name;
	uint64_t ns;
} go_units[] = {
	{"ns", 1},
	{"us", 1000},
	{"\xc2\xb5s", 1000}, /* micro sign */
	{"\xce\xbcs", 1000}, /* Greek mu */
	{"ms", 1000000},
	{"s", 1000000000},
	{"m", 60000000000},
	{"h", 3600000000000},
};

/* go_duration_part reads one number with its unit and adds it to *sum. Returns: NULL; "" for a
 * malformed number; or another error. */
static const char *go_duration_part(struct pool *p, const char **s, uint64_t *sum)
{
	const char *unit;
	uint64_t v = 0, max = (uint64_t)INT64_MAX + 1;
	double fraction = 0, scale = 1;
	bool digits = false;

	for (; **s >= '0' && **s <= '9'; (*s)++, digits = true) {
		if (v > max / 10)
			return "";
		v = v * 10 + (uint64_t)(**s - '0');
	}
	if (**s == '.') {
		for ((*s)++; **s >= '0' && **s <= '9'; (*s)++, digits = true)
			fraction += (**s - '0') * (scale /= 10);
	}
	if (!digits || v > max)
		return "";
	unit = *s;
	*s += strcspn(*s, ".0123456789");
	if (*s == unit)
		return pool_printf(p, "missing unit in duration");
	for (size_t i = 0; i < ARRAY_SIZE(go_units); i++) {
		const struct go_unit *u = &go_units[i];

		if (strlen(u->name) != (size_t)(*s - unit) ||
			memcmp(u->name, unit, strlen(u->name)) != 0)
			continue;
		if (v > max / u->ns)
			return "";
		v = v * u->ns + (uint64_t)(fraction * (double)u->ns + 1e-6);
		*sum += v;
		return v > max || *sum > max ? "" : NULL;
	}
	return pool_printf(p, "unknown unit %s in duration",
		go_quoted(p, pool_strndup(p, unit, (size_t)(*s - unit))));
}

const char *go_parse_duration(struct pool *p, const char *text, int64_t *out)
{
	const char *s = text, *bad;
	bool negative = *s == '-';
	uint64_t sum = 0;

	s += *s == '-' || *s == '+';
	if (strcmp(s, "0") == 0) {
		*out = 0;
		return NULL;
	}
	bad = *s ? NULL : "";
	while (*s && !bad)
		bad = go_duration_part(p, &s, &sum);
	if (!bad && !negative && sum > INT64_MAX)
		bad = "";
	if (bad)
		return pool_printf(
			p, "time: %s %s", *bad ? bad : "invalid duration", go_quoted(p, text));
	*out = negative ? (int64_t)-sum : (int64_t)sum;
	return NULL;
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
