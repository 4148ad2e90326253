/* SPDX-License-Identifier: Apache-2.0 */
#include "client/print/table.h"

#include <string.h>

#include "client/go_text.h"

enum {
	TABLE_CELL = 30,
	/* the penalty for an overlong line: above any cost of raggedness */
	TABLE_TOO_LONG = 100000,
};

/* A cell, broken into lines. */
struct table_cell {
	const char **lines;
	size_t n;
	size_t width; /* the wrap limit; its lines may be shorter */
};

/* table_width counts the columns that s takes on a screen. */
static size_t table_width(const char *s)
{
	size_t n = 0, len = strlen(s);
	int32_t r;

	for (size_t i = 0; i < len; n += go_rune_width(r))
		i += go_rune(s + i, len - i, &r);
	return n;
}

/* --- breaking a cell into lines ---------------------------------------------------- */

/* table_words splits at every space. Two spaces in a row give an empty word, so joining the words
 * restores both. */
static size_t table_words(struct pool *p, const char *s, const char ***words)
{
	size_t n = 0;

	*words = pool_alloc(p, (strlen(s) + 1) * sizeof(**words));
	for (;; s++) {
		size_t len = strcspn(s, " \n");

		(*words)[n++] = pool_strndup(p, s, len);
		s += len;
		if (*s == '\0')
			return n;
	}
}

static size_t table_max(size_t a, size_t b)
{
	return a > b ? a : b;
}

/* table_breaks does minimum-raggedness line breaking: it minimizes the sum of the squares of the
 * unused columns, except in the last line. If a line begins with word i, the next begins with word
 * brk[i]. */
static void table_breaks(
	struct pool *p, const char *const *words, size_t n, size_t limit, size_t *brk)
{
	size_t *cost = pool_alloc(p, (n + 1) * sizeof(*cost));

	for (size_t i = n; i-- > 0;) {
		size_t len = table_width(words[i]);

		cost[i] = SIZE_MAX;
		for (size_t j = i + 1; j <= n; j++) {
			size_t lack = limit > len ? limit - len : len - limit;
			size_t c = lack * lack + cost[j] + (len > limit ? TABLE_TOO_LONG : 0);

			if (j == n && len <= limit) {
				cost[i] = 0; /* the rest fits */
				brk[i] = n;
			} else if (j < n && c < cost[i]) {
				cost[i] = c;
				brk[i] = j;
			}
			if (j < n)
				len += 1 + table_width(words[j]);
		}
	}
}

static struct table_cell table_wrap(struct pool *p, const char *s)
{
	struct table_cell cell;
	const char **words;
	size_t n = table_words(p, s, &words), limit = table_width(s), *brk;

	limit = limit < TABLE_CELL ? limit : TABLE_CELL;
	for (size_t i = 0; i < n; i++)
		limit = table_max(limit, table_width(words[i]));
	cell.lines = pool_alloc(p, n * sizeof(*cell.lines));
	cell.n = 0;
	cell.width = limit;
	brk = pool_alloc(p, n * sizeof(*brk));
	table_breaks(p, words, n, limit, brk);
	for (size_t i = 0; i < n; i = brk[i]) {
		struct strbuf *line = pool_text(p);

		for (size_t j = i; j < brk[i]; j++)
			strbuf_printf(line, "%s%s", j > i ? " " : "", words[j]);
		cell.lines[cell.n++] = line->data;
	}
	return cell;
}

/* --- drawing ------------------------------------------------------------------------ */

static void table_fill(FILE *out, char c, size_t n)
{
	for (size_t i = 0; i < n; i++)
		putc(c, out);
}

static void table_rule(FILE *out, const size_t *widths, size_t n)
{
	for (size_t i = 0; i < n; i++) {
		putc('+', out);
		table_fill(out, '-', widths[i] + 2);
	}
	fputs("+\n", out);
}

static void table_heading(
	FILE *out, const struct printer_cell *heading, const size_t *widths, size_t n)
{
	table_rule(out, widths, n);
	for (size_t i = 0; i < n; i++) {
		size_t gap = widths[i] - strlen(heading[i].heading);

		fputs("| ", out);
		table_fill(out, ' ', gap / 2);
		for (const char *c = heading[i].heading; *c; c++)
			putc(*c >= 'a' && *c <= 'z' ? *c - 'a' + 'A' : *c, out);
		table_fill(out, ' ', gap - gap / 2 + 1);
	}
	fputs("|\n", out);
	table_rule(out, widths, n);
}

static void table_row(FILE *out, const struct table_cell *row, const size_t *widths, size_t n)
{
	size_t lines = 1;

	for (size_t i = 0; i < n; i++)
		lines = table_max(lines, row[i].n);
	for (size_t l = 0; l < lines; l++) {
		for (size_t i = 0; i < n; i++) {
			const char *s = l < row[i].n ? row[i].lines[l] : "";

			fputs("| ", out);
			table_fill(out, ' ', widths[i] - table_width(s));
			fprintf(out, "%s ", s);
		}
		fputs("|\n", out);
	}
}

void table_print(struct ctl *ctl, const struct printer_cells *rows, size_t n_rows)
{
	size_t widths[PRINTER_COLUMNS] = {0}, n = 0;
	struct table_cell(*cells)[PRINTER_COLUMNS] = pool_alloc(ctl->pool, n_rows * sizeof(*cells));

	for (; rows[0].cells[n].heading; n++) {
		widths[n] = table_width(rows[0].cells[n].heading);
		for (size_t i = 0; i < n_rows; i++) {
			cells[i][n] = table_wrap(ctl->pool, rows[i].cells[n].text);
			widths[n] = table_max(widths[n], cells[i][n].width);
		}
	}
	table_heading(ctl->out, rows[0].cells, widths, n);
	for (size_t i = 0; i < n_rows; i++)
		table_row(ctl->out, cells[i], widths, n);
	table_rule(ctl->out, widths, n);
}
