/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Help texts in two layouts: etcdctl's sections (help_sections), and cobra's default (help_usage)
 * for etcdutl.
 */
#include <assert.h>
#include <stdlib.h>
#include <string.h>

#include "client/command.h"
#include "client/version.h"

enum {
	HELP_ROWS = 128,
	HELP_TAB = 8,
	HELP_NAME = 11, /* columns of a command's name in help_usage, at least */
	HELP_GAP = 3,   /* between a flag and its usage there */
};

/* A list of commands or flags. */
struct help_list {
	struct ctl *ctl;
	struct help_row {
		const char *name; /* by which the list is sorted */
		const char *left, *right;
	} rows[HELP_ROWS];
	size_t n;
};

static void help_add(struct help_list *l, const char *name, const char *left, const char *right)
{
	assert(l->n < HELP_ROWS);
	l->rows[l->n++] = (struct help_row){name, left, right};
}

static int help_compare(const void *a, const void *b)
{
	const struct help_row *x = a, *y = b;

	return strcmp(x->name, y->name);
}

/* help_sort sorts the rows. Returns: the width of the left column, which is at least `least`. */
static size_t help_sort(struct help_list *l, size_t least)
{
	qsort(l->rows, l->n, sizeof(*l->rows), help_compare);
	for (size_t i = 0; i < l->n; i++)
		if (strlen(l->rows[i].left) > least)
			least = strlen(l->rows[i].left);
	return least;
}

/* help_tabs aligns the right column at the first tab stop after the longest left text, as Go's
 * text/tabwriter does. */
static void help_tabs(struct help_list *l, const char *indent)
{
	size_t width = help_sort(l, 0) / HELP_TAB + 1;

	for (const struct help_row *r = l->rows; r < l->rows + l->n; r++) {
		fprintf(l->ctl->out, "%s%s", indent, r->left);
		for (size_t at = strlen(r->left) / HELP_TAB; at < width; at++)
			putc('\t', l->ctl->out);
		fprintf(l->ctl->out, "%s\n", r->right);
	}
	putc('\n', l->ctl->out);
}

/* help_spaces pads the left column with spaces, to at least `least` columns plus gap. */
static void help_spaces(struct help_list *l, size_t least, size_t gap)
{
	int width = (int)(help_sort(l, least) + gap);

	for (const struct help_row *r = l->rows; r < l->rows + l->n; r++)
		fprintf(l->ctl->out, "%-*s%s\n", width, r->left, r->right);
}

/* --- shared by both layouts ------------------------------------------------------- */

struct flag_def help_flag(struct pool *p, const struct command *c)
{
	return (struct flag_def){
		"help", 'h', FLAG_BOOL, "false", pool_printf(p, "help for %s", c->name)};
}

/* help_path prints the names in ctl->path, from index first on. */
static void help_path(struct ctl *ctl, size_t first)
{
	for (size_t i = first; ctl->path[i]; i++)
		fprintf(ctl->out, "%s%s", i > first ? " " : "", ctl->path[i]->name);
}

static void help_arguments(struct ctl *ctl)
{
	const struct command *c = ctl->command;

	fprintf(ctl->out, "%s%s%s\n", c->arguments ? " " : "", c->arguments ? c->arguments : "",
		c->bare_usage ? "" : " [flags]");
}

/* help_add_flag adds a flag. kind is the text after its name: a type or a default. */
static void help_add_flag(
	struct help_list *l, const struct flag_def *d, const char *kind, const char *usage)
{
	struct pool *p = l->ctl->pool;
	const char *shorthand = d->shorthand ? pool_printf(p, "-%c, ", d->shorthand) : "    ";

	help_add(l, d->name, pool_printf(p, "  %s--%s%s", shorthand, d->name, kind), usage);
}

/* --- etcdctl's -------------------------------------------------------------------- */

/* help_leaves adds the runnable commands below c. */
static void help_leaves(struct help_list *l, const struct command *c, const char *prefix)
{
	for (const struct command *const *k = c->children; k && *k; k++) {
		const char *name = pool_printf(l->ctl->pool, "%s%s", prefix, (*k)->name);

		if ((*k)->children)
			help_leaves(l, *k, pool_printf(l->ctl->pool, "%s ", name));
		else
			help_add(l, name, name, (*k)->summary);
	}
}

static void help_options(struct help_list *l, const struct flag_def *defs)
{
	static const char *const around[][2] = {
		[FLAG_BOOL] = {"[=", "]"},
		[FLAG_INT] = {"=", ""},
		[FLAG_STRING] = {"=\"", "\""},
		[FLAG_DURATION] = {"=", ""},
		[FLAG_LIST] = {"=[", "]"},
	};

	for (const struct flag_def *d = defs; d && d->name; d++)
		help_add_flag(l, d,
			pool_printf(l->ctl->pool, "%s%s%s", around[d->kind][0], d->initial,
				around[d->kind][1]),
			d->usage);
}

void help_sections(struct ctl *ctl, bool with_help)
{
	const struct command *c = ctl->command;
	const struct flag_def help[] = {help_flag(ctl->pool, c), {0}};
	struct help_list commands = {.ctl = ctl}, own = {.ctl = ctl}, global = {.ctl = ctl};

	fputs("NAME:\n\t", ctl->out);
	help_path(ctl, ctl->path[1] ? 1 : 0);
	fprintf(ctl->out, " - %s\n\nUSAGE:\n\t", c->summary);
	help_path(ctl, 0);
	help_arguments(ctl);
	if (!ctl->path[1])
		fprintf(ctl->out, "\nVERSION:\n\t%s\n", ETCDCTL_VERSION);
	putc('\n', ctl->out);
	if (c->children) {
		fprintf(ctl->out, "API VERSION:\n\t%s\n\n\nCOMMANDS:\n", ETCDCTL_API_VERSION);
		help_leaves(&commands, c, "");
		help_tabs(&commands, "\t");
	}
	if (c->description) {
		fputs("DESCRIPTION:\n\t", ctl->out);
		for (const char *s = c->description; *s; s++)
			fprintf(ctl->out, "%c%s", *s, *s == '\n' ? "\t" : "");
		fputs("\n\n", ctl->out);
	}
	help_options(&own, with_help ? help : NULL);
	help_options(&own, c->flags);
	help_options(&own, c->persistent);
	fputs("OPTIONS:\n", ctl->out);
	help_tabs(&own, "");
	for (size_t i = 0; ctl->path[i] != c; i++)
		help_options(&global, ctl->path[i]->persistent);
	if (ctl->path[1]) {
		fputs("GLOBAL OPTIONS:\n", ctl->out);
		help_tabs(&global, "");
	}
}

/* --- cobra's ---------------------------------------------------------------------- */

/* help_cobra_flags lists flags, and help if it is not NULL. */
static void help_cobra_flags(struct ctl *ctl, const char *heading, const struct flag_def *flags,
	const struct flag_def *help)
{
	static const char *const kinds[] = {
		[FLAG_BOOL] = "",
		[FLAG_INT] = " int",
		[FLAG_STRING] = " string",
		[FLAG_DURATION] = " duration",
		[FLAG_LIST] = " strings",
	};
	struct help_list l = {.ctl = ctl};

	if (help)
		help_add_flag(&l, help, "", help->usage);
	for (const struct flag_def *d = flags; d && d->name; d++) {
		bool zero = !*d->initial || strcmp(d->initial, "0") == 0 ||
			    strcmp(d->initial, "false") == 0;
		const char *quote = d->kind == FLAG_STRING ? "\"" : "";

		help_add_flag(&l, d, kinds[d->kind],
			zero ? d->usage
			     : pool_printf(ctl->pool, "%s (default %s%s%s)", d->usage, quote,
				       d->initial, quote));
	}
	if (l.n == 0)
		return;
	fprintf(ctl->out, "\n%s:\n", heading);
	help_spaces(&l, 0, HELP_GAP);
}

void help_usage(struct ctl *ctl, bool with_help)
{
	const struct command *c = ctl->command, *root = ctl->root;
	const struct flag_def help = help_flag(ctl->pool, c);
	struct help_list commands = {.ctl = ctl};

	fputs("Usage:\n  ", ctl->out);
	help_path(ctl, 0);
	if (c->children) {
		fputs(" [command]\n\nAvailable Commands:\n", ctl->out);
		for (const struct command *const *k = c->children; *k; k++)
			help_add(&commands, (*k)->name, pool_printf(ctl->pool, "  %s", (*k)->name),
				(*k)->summary);
		help_spaces(&commands, HELP_NAME + 2, 1);
	} else {
		help_arguments(ctl);
	}
	help_cobra_flags(
		ctl, "Flags", c == root ? c->persistent : c->flags, with_help ? &help : NULL);
	if (c != root)
		help_cobra_flags(ctl, "Global Flags", root->persistent, NULL);
	if (c->children) {
		fputs("\nUse \"", ctl->out);
		help_path(ctl, 0);
		fputs(" [command] --help\" for more information about a command.\n", ctl->out);
	}
}
