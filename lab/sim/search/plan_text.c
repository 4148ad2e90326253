/* SPDX-License-Identifier: Apache-2.0 */
/*
 * A plan as a line of text.
 */
#include "lab/sim/search/plan.h"

#include <stdlib.h>
#include <string.h>

static const char *const words[] = {
#define X(name, word) word,
	PLAN_MOVES(X)
#undef X
};

/* parse_number reads a number from low to high, and advances *text past it. */
static bool parse_number(const char **text, unsigned low, unsigned high, unsigned *number)
{
	char *end;
	unsigned long value = strtoul(*text, &end, 10);
	bool is_valid = end != *text && value >= low && value <= high;

	*text = end;
	*number = (unsigned)value;
	return is_valid;
}

static bool parse_kind(const char **text, enum plan_move_kind *kind)
{
	*text += strspn(*text, " ");
	for (*kind = 0; *kind < PLAN_MOVE_KINDS; ++*kind) {
		size_t len = strlen(words[*kind]);

		if (strncmp(*text, words[*kind], len) == 0) {
			*text += len;
			return true;
		}
	}
	return false;
}

static bool parse_others(const char **text, unsigned nodes, unsigned *others)
{
	*others = 0;
	*text += strspn(*text, " -");
	if (strncmp(*text - 2, "- ", 2) == 0)
		return true;
	for (; **text != ' '; ++*text) {
		if (**text < '1' || **text > (char)('0' + nodes))
			return false;
		*others |= PLAN_BIT(**text - '0');
	}
	return true;
}

bool plan_parse(const char *text, struct plan *plan)
{
	*plan = (struct plan){0};
	if (!parse_number(&text, PLAN_NODES_MIN, PLAN_NODES_MAX, &plan->nodes) || *text != ':')
		return false;
	do {
		if (plan->len == PLAN_MOVES_MAX)
			return false;
		struct plan_move *move = &plan->moves[plan->len++];

		text++;
		if (!parse_kind(&text, &move->kind) ||
			!parse_number(&text, 1, plan->nodes, &move->node) ||
			!parse_others(&text, plan->nodes, &move->others) ||
			!parse_number(&text, 0, PLAN_NUMBER_MAX, &move->number))
			return false;
	} while (*text == ',');
	return *text == '\0' || *text == '\n';
}

void plan_format(const struct plan *plan, struct strbuf *out)
{
	strbuf_printf(out, "%u:", plan->nodes);
	for (unsigned i = 0; i < plan->len; i++) {
		const struct plan_move *move = &plan->moves[i];

		strbuf_printf(out, "%s %s %u ", i ? "," : "", words[move->kind], move->node);
		for (unsigned id = 1; id <= plan->nodes; id++)
			if (move->others & PLAN_BIT(id))
				strbuf_printf(out, "%u", id);
		strbuf_printf(out, "%s %u", move->others ? "" : "-", move->number);
	}
}
