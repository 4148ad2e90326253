/* SPDX-License-Identifier: Apache-2.0 */
#include "client/complete.h"

#include <string.h>

/* As in etcdctl, the shell may offer file names after every command, even if its arguments are not
 * files. */

struct complete {
	struct ctl *ctl;
	const char *word; /* to be completed */
	bool described;
};

static void complete_line(const struct complete *c, const char *text, const char *description)
{
	if (strncmp(text, c->word, strlen(c->word)) != 0)
		return;
	if (c->described)
		fprintf(c->ctl->out, "%s\t%s\n", text, description);
	else
		fprintf(c->ctl->out, "%s\n", text);
}

static void complete_flags(const struct complete *c, const struct flag_def *flags)
{
	for (const struct flag_def *f = flags; f && f->name; f++) {
		complete_line(c, pool_printf(c->ctl->pool, "--%s", f->name), f->usage);
		if (f->shorthand)
			complete_line(c, pool_printf(c->ctl->pool, "-%c", f->shorthand), f->usage);
	}
}

/* complete_all_flags offers the inherited flags, then the command's own. */
static void complete_all_flags(const struct complete *c, const struct command_found *found)
{
	const struct flag_def help[] = {help_flag(c->ctl->pool, found->command), {0}};

	for (size_t i = 0; found->path[i]; i++)
		complete_flags(c, found->path[i]->persistent);
	complete_flags(c, help);
	complete_flags(c, found->command->flags);
}

/* complete_children offers the subcommands, sorted by name. */
static void complete_children(const struct complete *c, const struct command *parent)
{
	const struct command *last = NULL;

	for (;;) {
		const struct command *next = NULL;

		for (const struct command *const *k = parent->children; *k; k++)
			if ((!last || strcmp((*k)->name, last->name) > 0) &&
				(!next || strcmp((*k)->name, next->name) < 0))
				next = *k;
		if (!next)
			return;
		complete_line(c, next->name, next->summary);
		last = next;
	}
}

static int complete_end(struct ctl *ctl, bool files)
{
	fprintf(ctl->out, ":%d\n", files ? 0 : 4);
	fflush(ctl->out);
	fprintf(ctl->err, "Completion ended with directive: ShellCompDirective%s\n",
		files ? "Default" : "NoFileComp");
	return CTL_OK;
}

int complete_run(struct ctl *ctl, const char *const *words, size_t n, bool described)
{
	struct complete c = {ctl, n ? words[n - 1] : "", described};
	struct command_found found = command_find(ctl->pool, ctl->root, words, n ? n - 1 : 0);

	if (c.word[0] == '-' && !strchr(c.word, '=')) {
		complete_all_flags(&c, &found);
		return complete_end(ctl, false);
	}
	if (!found.command->children || found.unknown)
		return complete_end(ctl, true);
	complete_children(&c, found.command);
	return complete_end(ctl, false);
}
