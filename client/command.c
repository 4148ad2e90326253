/* SPDX-License-Identifier: Apache-2.0 */
#include "client/command.h"

#include <stdarg.h>
#include <string.h>
#include <strings.h>

int ctl_fail(struct ctl *ctl, int code, const char *fmt, ...)
{
	va_list ap;

	fflush(ctl->out); /* keeps the order if stdout and stderr are the same file */
	va_start(ap, fmt);
	fprintf(ctl->err, "Error: %s\n", pool_vprintf(ctl->pool, fmt, ap));
	va_end(ap);
	return code;
}

/* --- finding ------------------------------------------------------------------ */

static const struct command *command_child(const struct command *c, const char *name)
{
	const struct command *found = NULL;
	size_t matches = 0;

	for (const struct command *const *k = c->children; k && *k; k++) {
		if (strcmp((*k)->name, name) == 0)
			return *k;
		if (strncmp((*k)->name, name, strlen(name)) == 0) {
			found = *k;
			matches++;
		}
	}
	return matches == 1 ? found : NULL;
}

static const struct flag_def *command_flag(
	const struct flag_def *defs, const char *name, char shorthand)
{
	for (const struct flag_def *d = defs; d && d->name; d++)
		if (name ? strcmp(d->name, name) == 0 : d->shorthand == shorthand)
			return d;
	return NULL;
}

/* command_lookup finds a flag of c, or a persistent flag of the root. As in cobra, --help is not
 * defined yet while the command is being looked up. */
static const struct flag_def *command_lookup(
	const struct command *root, const struct command *c, const char *name, char shorthand)
{
	const struct flag_def *d = command_flag(c->flags, name, shorthand);

	if (!d)
		d = command_flag(c->persistent, name, shorthand);
	return d ? d : command_flag(root->persistent, name, shorthand);
}

/* command_takes_next tells whether word is a flag whose value is the next word. As in cobra, a flag
 * that c does not know is assumed to take a value. So "etcdctl --prefix get k" fails. */
static bool command_takes_next(
	const struct command *root, const struct command *c, const char *word)
{
	const struct flag_def *d;

	if (word[0] != '-' || word[1] == '\0' || strchr(word, '='))
		return false;
	if (word[1] == '-')
		d = command_lookup(root, c, word + 2, 0);
	else if (word[2] == '\0')
		d = command_lookup(root, c, NULL, word[1]);
	else
		return false;
	return !d || d->kind != FLAG_BOOL;
}

/* command_next_name returns the index of the first word that is neither a flag nor a flag's value;
 * n_rest if there is none. */
static size_t command_next_name(const struct command_found *f)
{
	for (size_t i = 0; i < f->n_rest; i++) {
		const char *word = f->rest[i];

		if (strcmp(word, "--") == 0)
			break;
		if (command_takes_next(f->path[0], f->command, word))
			i++;
		else if (word[0] != '\0' && word[0] != '-')
			return i;
	}
	return f->n_rest;
}

struct command_found command_find(
	struct pool *p, const struct command *root, const char *const *words, size_t n)
{
	struct command_found f = {.path = {root}, .command = root, .n_rest = n};

	f.rest = pool_alloc(p, (n + 1) * sizeof(*f.rest));
	if (n)
		memcpy(f.rest, words, n * sizeof(*f.rest));
	for (size_t depth = 1;; depth++) {
		size_t at = command_next_name(&f);
		const struct command *child;

		child = at < f.n_rest ? command_child(f.command, f.rest[at]) : NULL;
		if (!child) {
			if (at < f.n_rest && f.command == root)
				f.unknown = f.rest[at];
			return f;
		}
		f.n_rest--;
		memmove(f.rest + at, f.rest + at + 1, (f.n_rest - at) * sizeof(*f.rest));
		f.path[depth] = f.command = child;
	}
}

static size_t command_min3(size_t a, size_t b, size_t c)
{
	size_t m = a < b ? a : b;

	return m < c ? m : c;
}

/* command_distance returns the Levenshtein distance of two names, ignoring case. */
static size_t command_distance(struct pool *p, const char *a, const char *b)
{
	size_t n = strlen(b), *row = pool_alloc(p, (n + 1) * sizeof(*row));

	for (size_t j = 0; j <= n; j++)
		row[j] = j;
	for (size_t i = 1; *a; i++, a++) {
		size_t diagonal = row[0];

		row[0] = i;
		for (size_t j = 1; j <= n; j++) {
			size_t up = row[j];
			bool same = strncasecmp(a, &b[j - 1], 1) == 0;

			row[j] = command_min3(diagonal + !same, up + 1, row[j - 1] + 1);
			diagonal = up;
		}
	}
	return row[n];
}

const char *command_suggest(struct pool *p, const struct command *root, const char *unknown)
{
	struct strbuf *t = pool_text(p);

	for (const struct command *const *k = root->children; *k; k++) {
		const char *name = (*k)->name;

		if (strncasecmp(name, unknown, strlen(unknown)) != 0 &&
			(strlen(unknown) > 64 || command_distance(p, unknown, name) > 2))
			continue;
		strbuf_printf(t, "%s\t%s\n", t->len ? "" : "\n\nDid you mean this?\n", name);
	}
	return t->data;
}
