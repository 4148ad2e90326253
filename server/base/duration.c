/* SPDX-License-Identifier: Apache-2.0 */
#include "server/base/duration.h"

#include <ctype.h>
#include <stdckdint.h>
#include <string.h>

/* Returns the nanoseconds of a unit, or 0 if it is unknown. */
static uint64_t unit_ns(const char *name, size_t len)
{
	static const struct {
		const char *name;
		uint64_t ns;
	} units[] = {
		{"ns", 1},
		{"us", 1000},
		{"\xc2\xb5s", 1000}, /* micro sign */
		{"\xce\xbcs", 1000}, /* Greek mu */
		{"ms", 1000000},
		{"s", 1000000000},
		{"m", 60000000000},
		{"h", 3600000000000},
	};

	for (size_t i = 0; i < sizeof units / sizeof *units; i++)
		if (strlen(units[i].name) == len && memcmp(units[i].name, name, len) == 0)
			return units[i].ns;
	return 0;
}

/* Reads "1", "1.5", "1." or ".5", and moves *s behind it. */
static bool read_number(const char **s, uint64_t *whole, double *fraction)
{
	bool has_digits = false;
	double scale = 1;

	for (; isdigit((unsigned char)**s); (*s)++) {
		has_digits = true;
		if (ckd_mul(whole, *whole, 10) || ckd_add(whole, *whole, **s - '0'))
			return false;
	}
	if (**s != '.')
		return has_digits;
	for ((*s)++; isdigit((unsigned char)**s); (*s)++) {
		has_digits = true;
		scale /= 10;
		*fraction += (**s - '0') * scale;
	}
	return has_digits;
}

/* Adds one number with its unit to *sum, and moves *s behind them. */
static bool add_part(const char **s, uint64_t *sum, struct duration_error *error)
{
	uint64_t whole = 0;
	double fraction = 0;

	if (!read_number(s, &whole, &fraction))
		return false;

	size_t len = strcspn(*s, ".0123456789");
	uint64_t unit = unit_ns(*s, len);
	if (!unit) {
		*error = (struct duration_error){
			len ? DURATION_UNKNOWN_UNIT : DURATION_MISSING_UNIT, *s, len};
		return false;
	}
	*s += len;

	/* Go rounds down. The small addend makes up for decimals that a double can't hold. */
	uint64_t rest = (uint64_t)(fraction * (double)unit + 1e-3);
	return !ckd_mul(&whole, whole, unit) && !ckd_add(sum, *sum, whole) &&
	       !ckd_add(sum, *sum, rest);
}

bool duration_parse(const char *text, int64_t *ns, struct duration_error *error)
{
	struct duration_error ignored;
	bool is_negative = *text == '-';
	uint64_t sum = 0;

	if (!error)
		error = &ignored;
	*error = (struct duration_error){.kind = DURATION_INVALID};
	if (*text == '-' || *text == '+')
		text++;
	if (strcmp(text, "0") == 0) {
		*ns = 0;
		return true;
	}
	do {
		if (!add_part(&text, &sum, error) || sum > (uint64_t)INT64_MAX + is_negative)
			return false;
	} while (*text);
	*ns = (int64_t)(is_negative ? -sum : sum);
	return true;
}
