/* SPDX-License-Identifier: Apache-2.0 */
#include "client/flags.h"

#include <stdlib.h>
#include <string.h>

#include "client/print/csv.h"
#include "client/go_text.h"

const struct flag_def flag_help[] = {
	{"help", 'h', FLAG_BOOL, "false", ""},
	{0},
};

void flagset_init(struct flagset *fs, struct pool *p)
{
	*fs = (struct flagset){.pool = p};
}

void flagset_add(struct flagset *fs, const struct flag_def *defs)
{
	size_t old = fs->n_flags, n = 0;

	while (defs && defs[n].name)
		n++;
	fs->flags = pool_grow(
		fs->pool, fs->flags, old * sizeof(*fs->flags), (old + n) * sizeof(*fs->flags));
	for (size_t i = 0; i < n; i++) {
		struct flag *f = &fs->flags[old + i];

		f->def = &defs[i];
		flag_set(fs->pool, f, defs[i].initial);
		f->changed = false;
	}
	fs->n_flags += n;
}

/* --- values ------------------------------------------------------------------- */

/* flag_set_list: the first value given replaces the default, later ones add. */
static const char *flag_set_list(struct pool *p, struct flag *f, const char *text)
{
	const char **fields;
	size_t n, keep = f->changed ? f->n_list : 0;
	const char *bad = csv_parse(p, text, &fields, &n);

	if (bad)
		return bad;
	f->list = pool_grow(p, f->list, keep * sizeof(*f->list), (keep + n) * sizeof(*f->list));
	for (size_t i = 0; i < n; i++)
		f->list[keep + i] = fields[i];
	f->n_list = keep + n;
	return NULL;
}

const char *flag_set(struct pool *p, struct flag *f, const char *text)
{
	const char *bad = NULL;

	switch (f->def->kind) {
	case FLAG_BOOL:
		bad = go_strconv_error(p, "ParseBool", text, go_parse_bool(text, &f->boolean));
		break;
	case FLAG_INT:
		bad = go_strconv_error(p, "ParseInt", text, go_parse_int(text, 0, &f->number));
		break;
	case FLAG_STRING:
		f->string = text;
		break;
	case FLAG_DURATION:
		bad = go_parse_duration(p, text, &f->number);
		break;
	case FLAG_LIST:
		bad = flag_set_list(p, f, text);
		break;
	}
	if (!bad)
		f->changed = true;
	return bad;
}

const char *flag_text(struct pool *p, const struct flag *f)
{

	switch (f->def->kind) {
	case FLAG_BOOL:
		return f->boolean ? "true" : "false";
	case FLAG_INT:
		return pool_printf(p, "%lld", (long long)f->number);
	case FLAG_STRING:
		return f->string;
	case FLAG_DURATION:
		return go_duration(p, f->number);
	case FLAG_LIST:
		break;
	}
	struct strbuf *t = pool_text(p);
	for (size_t i = 0; i < f->n_list; i++)
		strbuf_printf(t, "%s%s", i ? "," : "", f->list[i]);
	return pool_printf(p, "[%s]", t->data);
}

struct flag *flagset_find(const struct flagset *fs, const char *name)
{
	for (size_t i = 0; i < fs->n_flags; i++)
		if (strcmp(fs->flags[i].def->name, name) == 0)
			return &fs->flags[i];
	return NULL;
}

/* flagset_find_shorthand returns the flag of that letter, NULL if there is none. */
static struct flag *flagset_find_shorthand(const struct flagset *fs, char shorthand)
{
	for (size_t i = 0; shorthand && i < fs->n_flags; i++)
		if (fs->flags[i].def->shorthand == shorthand)
			return &fs->flags[i];
	return NULL;
}

/* flag_must finds a flag that the command defines. A missing flag is a bug. */
static const struct flag *flag_must(const struct flagset *fs, const char *name)
{
	const struct flag *f = flagset_find(fs, name);

	if (!f)
		abort();
	return f;
}

bool flag_bool(const struct flagset *fs, const char *name)
{
	return flag_must(fs, name)->boolean;
}

int64_t flag_int(const struct flagset *fs, const char *name)
{
	return flag_must(fs, name)->number;
}

const char *flag_string(const struct flagset *fs, const char *name)
{
	return flag_must(fs, name)->string;
}

/* --- parsing ------------------------------------------------------------------ */

/* The words still to be read. */
struct flag_words {
	const char *const *at;
	size_t n;
};

static const char *flag_assign(struct flagset *fs, struct flag *f, const char *value)
{
	const char *bad = flag_set(fs->pool, f, value);
	const char *name;

	if (!bad)
		return NULL;
	name = f->def->shorthand
		       ? pool_printf(fs->pool, "-%c, --%s", f->def->shorthand, f->def->name)
		       : pool_printf(fs->pool, "--%s", f->def->name);
	return pool_printf(fs->pool, "invalid argument %s for \"%s\" flag: %s",
		go_quoted(fs->pool, value), name, bad);
}

/* The error for --help if the flag set does not define it, as in a line of `watch -i`. */
static const char flag_help_asked[] = "pflag: help requested";

/* flagset_long reads "--" word, and the next word if that is its value. */
static const char *flagset_long(struct flagset *fs, const char *word, struct flag_words *rest)
{
	const char *equals = strchr(word, '=');
	struct flag *f;
	char *name;

	if (*word == '-' || *word == '=')
		return pool_printf(fs->pool, "bad flag syntax: --%s", word);
	name = pool_strndup(fs->pool, word, equals ? (size_t)(equals - word) : strlen(word));
	f = flagset_find(fs, name);
	if (!f && strcmp(name, "help") == 0)
		return flag_help_asked;
	if (!f)
		return pool_printf(fs->pool, "unknown flag: --%s", name);
	if (equals)
		return flag_assign(fs, f, equals + 1);
	if (f->def->kind == FLAG_BOOL)
		return flag_assign(fs, f, "true");
	if (rest->n == 0)
		return pool_printf(fs->pool, "flag needs an argument: --%s", word);
	rest->n--;
	return flag_assign(fs, f, *rest->at++);
}

/* flag_quote_char returns the letter as %q prints it: in single quotes. */
static const char *flag_quote_char(struct pool *p, char c)
{
	const char *quoted = go_quoted(p, (const char[]){c, '\0'});

	if (c == '\'')
		return "'\\''";
	return c == '"' ? "'\"'" : pool_printf(p, "'%.*s'", (int)strlen(quoted) - 2, quoted + 1);
}

/* flagset_short reads "-" word: one-letter flags, the last maybe with a value. */
static const char *flagset_short(struct flagset *fs, const char *word, struct flag_words *rest)
{
	const char *bad = NULL;

	for (const char *s = word; *s && !bad; s++) {
		struct flag *f = flagset_find_shorthand(fs, *s);

		if (!f && *s == 'h')
			return flag_help_asked;
		if (!f)
			return pool_printf(fs->pool, "unknown shorthand flag: %s in -%s",
				flag_quote_char(fs->pool, *s), s);
		if (s[1] == '=' && s[2])
			return flag_assign(fs, f, s + 2);
		if (f->def->kind == FLAG_BOOL) {
			bad = flag_assign(fs, f, "true");
			continue;
		}
		if (s[1])
			return flag_assign(fs, f, s + 1);
		if (rest->n == 0)
			return pool_printf(fs->pool, "flag needs an argument: %s in -%s",
				flag_quote_char(fs->pool, *s), s);
		rest->n--;
		return flag_assign(fs, f, *rest->at++);
	}
	return bad;
}

const char *flagset_parse(struct flagset *fs, const char *const *words, size_t n)
{
	struct flag_words rest = {words, n};
	const char *bad = NULL;

	fs->args = pool_alloc(fs->pool, (n + 1) * sizeof(*fs->args));
	fs->n_args = 0;
	while (rest.n && !bad) {
		const char *word = *rest.at++;

		rest.n--;
		if (word[0] != '-' || word[1] == '\0') {
			fs->args[fs->n_args++] = word;
		} else if (word[1] != '-') {
			bad = flagset_short(fs, word + 1, &rest);
		} else if (word[2] != '\0') {
			bad = flagset_long(fs, word + 2, &rest);
		} else { /* "--" */
			while (rest.n--)
				fs->args[fs->n_args++] = *rest.at++;
			return NULL;
		}
	}
	return bad;
}
