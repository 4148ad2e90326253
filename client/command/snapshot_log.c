/* SPDX-License-Identifier: Apache-2.0 */
#include <errno.h>
#include <stdarg.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

#include "client/command/snapshot_internal.h"
#include "client/print/json.h"
#include "client/print/printer.h"

enum { PROGRESS_NS = 100 * 1000 * 1000 };

void snapshot_log(struct ctl *ctl, const char *msg, ...)
{
	struct timespec now;
	const char *key;
	va_list ap;

	clock_gettime(CLOCK_REALTIME, &now);
	struct strbuf *t = pool_text(ctl->pool);
	strbuf_printf(t, "{\"level\":\"info\",\"ts\":%lld.%06ld,\"msg\":", (long long)now.tv_sec,
		now.tv_nsec / 1000);
	json_string(t, msg);
	va_start(ap, msg);
	while ((key = va_arg(ap, const char *))) {
		const char *value = va_arg(ap, const char *);

		strbuf_printf(t, ",\"%s\":", *key == '#' ? key + 1 : key);
		if (*key == '#')
			strbuf_puts(t, value);
		else
			json_string(t, value);
	}
	va_end(ap);
	strbuf_puts(t, "}\n");
	fputs(t->data, ctl->err);
}

const char *snapshot_os_error(struct pool *p, const char *what, const char *path)
{
	char *error = pool_printf(p, "%s", strerror(errno));

	/* Go's errors begin in lower case, except for abbreviations */
	if (*error >= 'A' && *error <= 'Z' && error[1] >= 'a')
		*error = (char)(*error - 'A' + 'a');
	return pool_printf(p, "%s %s: %s", what, path, error);
}

void snapshot_warn_missing(struct ctl *ctl, const char *missing)
{
	if (missing)
		fprintf(ctl->err, "Warning: %s\n", missing);
}

/* --- progress --------------------------------------------------------------------- */

void snapshot_progress_start(struct snapshot_progress *p, struct ctl *ctl, const char *what)
{
	*p = (struct snapshot_progress){.ctl = ctl, .what = what};
	p->terminal = fileno(ctl->err) >= 0 && isatty(fileno(ctl->err));
	p->next_ns = now_ns() + PROGRESS_NS;
}

void snapshot_progress_update(struct snapshot_progress *p, uint64_t done, uint64_t total)
{
	struct pool pool;
	int64_t now;

	if (!p->terminal)
		return;
	now = now_ns();
	if (now < p->next_ns)
		return;
	p->next_ns = now + PROGRESS_NS;
	p->shown = true;
	pool_init(&pool);
	fprintf(p->ctl->err, "\r\033[K%s %s", p->what, printer_size(&pool, done));
	if (total)
		fprintf(p->ctl->err, " of %s (%u%%)", printer_size(&pool, total),
			(unsigned)(100 * (double)(done < total ? done : total) / (double)total));
	fflush(p->ctl->err);
	pool_free(&pool);
}

void snapshot_progress_end(struct snapshot_progress *p)
{
	if (p->shown)
		fputs("\r\033[K", p->ctl->err);
	p->shown = false;
}
