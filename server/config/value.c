/* SPDX-License-Identifier: Apache-2.0 */
/* The value of one flag: from text into its field of struct config. */
#include <ctype.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "server/base/bytes.h"
#include "server/base/duration.h"
#include "server/base/items.h"
#include "server/config/config_internal.h"
#include "server/base/util.h"

static bool parse_bool(const char *s, bool *v)
{
	static const char *const yes[] = {"1", "t", "T", "true", "TRUE", "True"};
	static const char *const no[] = {"0", "f", "F", "false", "FALSE", "False"};

	for (size_t i = 0; i < 6; i++) {
		if (strcmp(s, yes[i]) == 0 || strcmp(s, no[i]) == 0) {
			*v = strcmp(s, yes[i]) == 0;
			return true;
		}
	}
	return false;
}

/* The base that the beginning of a number names; *s moves behind it. */
static unsigned base_of(const char **s)
{
	if (**s != '0' || !(*s)[1])
		return 10;
	int letter = tolower((unsigned char)(*s)[1]);
	*s += strchr("xob", letter) ? 2 : 1;
	return letter == 'x' ? 16 : letter == 'b' ? 2 : 8;
}

const char *config_uint_parse(const char *s, uint64_t max, uint64_t *v)
{
	const char *start = s;
	unsigned base = base_of(&s), digit;
	bool overflow = false;

	*v = 0;
	if (!*s)
		return "parse error";
	for (; *s; s++) {
		if (*s == '_' && s > start && s[-1] != '_' && s[1])
			continue;
		digit = (unsigned)hex_digit(*s); /* what is none is too great for any base */
		if (digit >= base)
			return "parse error";
		overflow |=
			__builtin_mul_overflow(*v, base, v) || __builtin_add_overflow(*v, digit, v);
	}
	return overflow || *v > max ? "value out of range" : NULL;
}

static const char *parse_int(const char *s, int64_t *v)
{
	bool negative = *s == '-';
	uint64_t u;
	const char *error =
		config_uint_parse(s + (*s == '-' || *s == '+'), (uint64_t)INT64_MAX + negative, &u);

	if (!error)
		*v = negative ? (int64_t)(0 - u) : (int64_t)u;
	return error;
}

/* --- one flag --------------------------------------------------------------------- */

static const char *set_string(char **field, const char *value)
{
	free(*field);
	*field = xstrdup(value);
	return NULL;
}

static const char *set_urls(struct config_urls *field, const char *value, const char *preset)
{
	config_urls_free(field);
	/* Only a list that is empty by default may be. */
	return *value || *preset ? config_urls_parse(field, value) : NULL;
}

static void free_list(struct config_list *list)
{
	for (size_t i = 0; i < list->n; i++)
		free(list->v[i]);
	free(list->v);
	*list = (struct config_list){0};
}

static const char *set_list(struct config_list *field, const char *value)
{
	size_t cap = 0;

	free_list(field);
	for (struct item item; item_next(&value, ',', &item);) {
		if (!item.len)
			continue;
		field->v = xgrow(field->v, field->n, &cap, sizeof *field->v);
		field->v[field->n++] = xmemdup(item.at, item.len);
	}
	return NULL;
}

/* Returns NULL, or what is wrong. */
static const char *set_field(const struct config_flag *f, void *field, const char *value)
{
	const char *error = NULL;
	uint64_t u = 0;

	switch (f->kind) {
	case FLAG_STRING:
		return set_string(field, value);
	case FLAG_BOOL:
		return parse_bool(value, field) ? NULL : "parse error";
	case FLAG_UINT:
	case FLAG_UINT32:
		error = config_uint_parse(value, f->kind == FLAG_UINT ? INT_MAX : UINT32_MAX, &u);
		*(uint32_t *)field = (uint32_t)u;
		return error;
	case FLAG_UINT64:
		return config_uint_parse(value, UINT64_MAX, field);
	case FLAG_INT64:
		return parse_int(value, field);
	case FLAG_DURATION:
		return duration_parse(value, field, NULL) ? NULL : "parse error";
	case FLAG_URLS:
		return set_urls(field, value, f->preset);
	case FLAG_LIST:
		return set_list(field, value);
	case FLAG_LEVEL:
		return log_level_parse(value, field)
			       ? NULL
			       : "use debug, info, warn, error, panic or fatal";
	case FLAG_SECTION:
		break;
	}
	return "no flag";
}

/* A flag without a field: its default changes nothing, so it may always be said. */
static const char *set_later(const struct config_flag *f, const char *value, bool *is_default)
{
	union {
		bool b;
		uint64_t u;
		int64_t i;
	} given = {}, preset = {};

	if (f->kind == FLAG_STRING) {
		*is_default = strcmp(value, f->preset) == 0;
		return NULL;
	}
	set_field(f, &preset, f->preset);
	const char *error = set_field(f, &given, value);
	*is_default = memcmp(&given, &preset, sizeof given) == 0;
	return error;
}

static bool has_no_field(const struct config_flag *f)
{
	return f->later || f->lacks || f->idle;
}

static bool in_quotes(const char *s)
{
	size_t len = strlen(s);

	return len > 1 && (*s == '"' || *s == '\'') && s[len - 1] == *s;
}

bool config_flag_set(
	struct config *c, const struct config_flag *f, const char *value, const char *what)
{
	bool is_default = true;
	const char *error = has_no_field(f) ? set_later(f, value, &is_default)
					    : set_field(f, (char *)c + f->offset, value);

	if (in_quotes(value)) {
		if (!*c->quoted)
			snprintf(c->quoted, sizeof c->quoted, "%s", what);
		config_warn(c, "the quotes around the value of %s are part of it: %s", what, value);
	}

	if (error)
		return config_fail(c, "invalid %svalue \"%s\" for %s: %s",
			f->kind == FLAG_BOOL ? "boolean " : "", value, what, error);
	if (is_default)
		return true;
	if (f->later)
		return config_fail(c, "%s is not supported yet: %s", what, f->instead);
	if (f->lacks) {
		config_warn(c, "%s is not supported, and the server starts without it: %s", what,
			f->instead);
		return true;
	}
	if (c->n_idle < sizeof c->idle / sizeof *c->idle)
		c->idle[c->n_idle++] = f->name;
	return true;
}

void config_flag_free(struct config *c, const struct config_flag *f)
{
	void *field = (char *)c + f->offset;

	if (has_no_field(f) || f->same_as)
		return;
	if (f->kind == FLAG_STRING)
		free(*(char **)field);
	else if (f->kind == FLAG_URLS)
		config_urls_free(field);
	else if (f->kind == FLAG_LIST)
		free_list(field);
}

bool config_list_has(const struct config_list *list, const char *s)
{
	for (size_t i = 0; i < list->n; i++)
		if (strcmp(list->v[i], s) == 0)
			return true;
	return false;
}
