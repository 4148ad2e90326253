/* SPDX-License-Identifier: Apache-2.0 */
#include <inttypes.h>
#include <pthread.h>
#include <stdlib.h>
#include <string.h>

#include "client/command/commands.h"
#include "client/command/watch_args.h"
#include "client/subprocess.h"
#include "client/go_text.h"
#include "client/kv_request.h"
#include "client/print/printer.h"
#include "client/session.h"
#include "client/txn_line.h"
#include "client/watcher.h"

static const char *watch_env(struct ctl *ctl, const char *name)
{
	size_t len = strlen(name);

	for (char **e = ctl->environ; e && *e; e++)
		if (strncmp(*e, name, len) == 0 && (*e)[len] == '=')
			return *e + len + 1;
	return "";
}

/* watch_start adds the watch that args ask for. Returns: NULL, or the error. */
static const char *watch_start(struct ctl *ctl, struct watcher *w, struct watch_args *args)
{
	struct watch_spec spec = {.rev = args->rev,
		.prev_kv = args->prev_kv,
		.progress_notify = args->progress_notify,
		.owner = args};

	if (args->n_keys < 1)
		return "bad number of arguments";
	spec.key = pool_bytes(args->keys[0]);
	if (args->n_keys == 2) {
		if (args->prefix)
			return "`range_end` and `--prefix` are mutually exclusive";
		spec.end = pool_bytes(args->keys[1]);
	}
	if (args->prefix)
		kv_request_prefix(ctl->pool, &spec.key, &spec.end);
	watcher_add(w, &spec);
	return NULL;
}

/* --- events ---------------------------------------------------------------------- */

static const char *watch_variable(struct pool *p, const char *name, ProtobufCBinaryData value)
{
	struct strbuf *t = pool_text(p);

	strbuf_puts(t, name);
	strbuf_quote(t, value.data, value.len);
	return t->data;
}

static const char *watch_command(struct ctl *ctl, const struct watch_args *args)
{
	struct strbuf *t = pool_text(ctl->pool);

	for (size_t i = 0; i < args->n_exec; i++)
		strbuf_printf(t, "%s%s", i ? " " : "", go_quoted(ctl->pool, args->exec[i]));
	return pool_printf(ctl->pool, "[%s]", t->data);
}

/* watch_run_program runs the program for each event. */
static int watch_run_program(
	struct ctl *ctl, const struct watch_args *args, const Etcdserverpb__WatchResponse *r)
{
	for (size_t i = 0; i < r->n_events; i++) {
		const Mvccpb__Event *e = r->events[i];
		const char *extra[4], *bad;
		int status;

		if (!e->kv)
			continue;
		extra[0] = pool_printf(ctl->pool, "ETCD_WATCH_REVISION=%" PRId64,
			printer_header(r->header)->revision);
		extra[1] = pool_printf(ctl->pool, "ETCD_WATCH_EVENT_TYPE=\"%s\"",
			printer_enum(&mvccpb__event__event_type__descriptor, (int)e->type));
		extra[2] = watch_variable(ctl->pool, "ETCD_WATCH_KEY=", e->kv->key);
		extra[3] = watch_variable(ctl->pool, "ETCD_WATCH_VALUE=", e->kv->value);

		const struct subprocess program = {.argv = args->exec,
			.extra = extra,
			.n_extra = ARRAY_SIZE(extra),
			.overrides = true};
		bad = subprocess_run(ctl, &program, &status);
		if (bad) {
			fprintf(ctl->err, "command %s error (%s)\n", watch_command(ctl, args), bad);
			return CTL_ERROR;
		}
	}
	return CTL_OK;
}

static int watch_show(struct ctl *ctl, const struct watcher_event *e)
{
	const Etcdserverpb__WatchResponse *r = e->response;
	const struct watch_args *args = e->owner;
	int code = CTL_OK;

	if (!r)
		return CTL_OK;
	if (r->canceled)
		fprintf(ctl->err, "watch was canceled (%s)\n", e->error);
	for (size_t i = 0; i < e->watches && !code; i++) {
		if (!r->canceled && !r->n_events && !r->compact_revision &&
			printer_header(r->header)->revision)
			fprintf(ctl->out, "progress notify: %" PRId64 "\n", r->header->revision);
		code = printer_reply(ctl, &r->base);
	}
	fflush(ctl->out);
	if (!code && args->n_exec)
		code = watch_run_program(ctl, args, r);
	return code;
}

/* watch_loop prints events until all watches have ended. Each event has its own pool. */
static int watch_loop(struct ctl *ctl, struct watcher *w)
{
	struct ctl scratch = *ctl;
	struct watcher_event e;
	struct pool p;
	int code = CTL_OK;
	bool more;

	scratch.pool = &p;
	do {
		pool_init(&p);
		more = watcher_next(w, &p, &e);
		if (more)
			code = watch_show(&scratch, &e);
		pool_free(&p);
	} while (more && !code);
	return code;
}

static int watch_keys(struct ctl *ctl, struct watch_args *args)
{
	struct watcher *w;
	struct rpc *rpc;
	const char *bad;
	int code = session_connect(ctl, &rpc);

	if (code)
		return code;
	w = watcher_open(rpc);
	bad = watch_start(ctl, w, args);
	if (bad)
		code = ctl_fail(ctl, CTL_BAD_ARGS, "%s", bad);
	else
		code = watch_loop(ctl, w);
	watcher_close(w);
	session_close(rpc);
	if (code)
		return code;
	return ctl_fail(ctl, CTL_INTERRUPTED, "watch is canceled by the server");
}

/* --- interactive ------------------------------------------------------------------ */

/* An interactive session, and the thread that shows its events. */
struct watch_shell {
	struct ctl *ctl;
	struct ctl shown; /* the thread's copy; watch_loop gives it its own pool */
	struct watcher *w;
	pthread_t thread;
	bool started;
};

/* watch_shell_thread: an event that cannot be shown ends the program. */
static void *watch_shell_thread(void *arg)
{
	struct watch_shell *s = arg;
	int code = watch_loop(&s->shown, s->w);

	if (code) {
		fflush(s->shown.out);
		_Exit(code);
	}
	return NULL;
}

static int watch_shell_start(struct watch_shell *s)
{
	if (s->started)
		return CTL_OK;
	if (pthread_create(&s->thread, NULL, watch_shell_thread, s) != 0)
		return ctl_fail(s->ctl, CTL_ERROR, "cannot start a thread");
	s->started = true;
	return CTL_OK;
}

static int watch_shell_watch(struct watch_shell *s, const char *line, const char **words, size_t n)
{
	const char *key = watch_env(s->ctl, "ETCDCTL_WATCH_KEY");
	struct watch_args *args = pool_alloc(s->ctl->pool, sizeof(*args));
	const char *bad;

	if (n < 2 && !*key) {
		fprintf(s->ctl->err, "Invalid command %s (command type or key is not provided)\n",
			line);
		return CTL_OK;
	}
	bad = watch_args_line(
		s->ctl, words, n, key, watch_env(s->ctl, "ETCDCTL_WATCH_RANGE_END"), args);
	if (bad)
		return ctl_fail(s->ctl, CTL_BAD_ARGS, "%s", bad);
	bad = watch_start(s->ctl, s->w, args);
	if (bad) {
		fprintf(s->ctl->err, "Invalid command %s (%s)\n", line, bad);
		return CTL_OK;
	}
	return watch_shell_start(s);
}

/* watch_shell_line executes one line. */
static int watch_shell_line(struct watch_shell *s, const char *line)
{
	const char **words;
	size_t n;
	int code = txn_line_words(s->ctl, line, &words, &n);

	if (code)
		return code;
	if (n < 1) {
		fprintf(s->ctl->err, "Invalid command: %s (watch and progress supported)\n", line);
	} else if (strcmp(words[0], "watch") == 0) {
		code = watch_shell_watch(s, line, words, n);
	} else if (strcmp(words[0], "progress") == 0) {
		watcher_progress(s->w);
		code = watch_shell_start(s);
	} else {
		fprintf(s->ctl->err, "Invalid command %s (only support watch)\n", line);
	}
	return code;
}

static int watch_shell_read(struct watch_shell *s)
{
	char *line = NULL;
	size_t cap = 0;
	int code = CTL_OK;

	while (!code) {
		ssize_t n = getline(&line, &cap, s->ctl->in);

		if (n <= 0 || line[n - 1] != '\n') {
			code = ctl_fail(
				s->ctl, CTL_INVALID_INPUT, "Error reading watch request line: EOF");
			break;
		}
		line[n - 1] = '\0';
		code = watch_shell_line(s, pool_strndup(s->ctl->pool, line, (size_t)n - 1));
	}
	free(line);
	return code;
}

static int watch_interactive(struct ctl *ctl)
{
	struct watch_shell s = {.ctl = ctl};
	struct rpc *rpc;
	int code = session_connect(ctl, &rpc);

	if (code)
		return code;
	s.w = watcher_open(rpc);
	s.shown = *ctl;
	code = watch_shell_read(&s);
	rpc_interrupt(rpc);
	if (s.started)
		pthread_join(s.thread, NULL);
	watcher_close(s.w);
	session_close(rpc);
	return code;
}

/* --- the command ------------------------------------------------------------------ */

static int watch_run(struct ctl *ctl)
{
	const char *key = watch_env(ctl, "ETCDCTL_WATCH_KEY");
	const char *end = watch_env(ctl, "ETCDCTL_WATCH_RANGE_END"), *bad;
	struct watch_args args;

	if (!*key && *end)
		return ctl_fail(ctl, CTL_BAD_ARGS,
			"ETCDCTL_WATCH_KEY is empty but got ETCDCTL_WATCH_RANGE_END=%s",
			go_quoted(ctl->pool, end));
	if (flag_bool(&ctl->flags, "interactive"))
		return watch_interactive(ctl);
	bad = watch_args_command(ctl, key, end, &args);
	if (bad)
		return ctl_fail(ctl, CTL_BAD_ARGS, "%s", bad);
	return watch_keys(ctl, &args);
}

const struct command command_watch = {
	.name = "watch",
	.arguments = "[options] [key or prefix] [range_end] [--] [exec-command arg1 arg2 ...]",
	.summary = "Watches events stream on keys or prefixes",
	.flags = watch_flags,
	.run = watch_run,
};
