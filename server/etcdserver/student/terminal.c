/* SPDX-License-Identifier: Apache-2.0 */
#include "server/etcdserver/student/terminal.h"

#include <assert.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "server/base/data_paths.h"
#include "server/base/language.h"
#include "server/base/log_line.h"
#include "server/base/log_output.h"
#include "server/etcdserver/blanks.h"
#include "server/etcdserver/student/folder.h"

bool terminal_is_on;
static bool has_old_data; /* an earlier start has written the data directory */

void terminal_choose(struct config *c)
{
	terminal_is_on = blanks_files[0].path && !c->log_is_chosen && isatty(STDERR_FILENO);
	if (!terminal_is_on)
		return;
	c->log_level = LOG_WARN;
	free(c->log_format);
	c->log_format = xstrdup("console");
	/* progress.c explains a timeout. Its "request stats" would push that off the screen. */
	if (!c->request_warning_is_chosen)
		c->warning_unary_request_duration_ns = 0;
}

void terminal_print(const char *format, ...)
{
	char text[LOG_LINE_MAX];
	va_list ap;

	assert(terminal_is_on);
	va_start(ap, format);
	vsnprintf(text, sizeof text, format, ap);
	va_end(ap);
	size_t len = strlen(text);
	if (!len)
		return;
	text[len - 1] = '\n'; /* also if the text was cut */
	log_output_put(log_output_stderr, LOG_WARN, "", text, len);
}

static void add_empty_blanks(struct strbuf *out)
{
	if (*blanks_empty_ids)
		strbuf_printf(out, TRANSLATED("Not filled in yet: %s\n", "还没有填写：%s\n"),
			blanks_empty_ids);
}

void terminal_greet(const struct config *c)
{
	struct strbuf text = {0};
	const char *code = blanks_files[0].path;

	folder_find();
	has_old_data = data_paths_has_log(c->data_dir, c->wal_dir);
	if (blanks_files[1].path)
		code = TRANSLATED("functions in raft/", "raft/ 中的函数");
	strbuf_printf(&text,
		TRANSLATED("This node runs your %s.\n"
			   "Ctrl-C stops it; --log-level=info shows etcd's log.\n",
			"这个节点运行的是你的 %s。\n"
			"按 Ctrl-C 停止；加上 --log-level=info 可以看到 etcd 的日志。\n"),
		code);
	if (!folder_advise_build(&text))
		add_empty_blanks(&text);
	terminal_print("%s", text.data);
	strbuf_free(&text);
}

/* Appends nothing if etcdctl connects to this URL by default. */
static void add_endpoint(struct strbuf *out, const struct config_url *u)
{
	static const char *const own_hosts[] = {"localhost", "127.0.0.1", "0.0.0.0", "::"};
	bool has_default_host = false;

	for (size_t i = 0; i < sizeof own_hosts / sizeof *own_hosts; i++)
		has_default_host |= strcmp(u->host, own_hosts[i]) == 0;
	if (u->scheme != CONFIG_HTTP || !has_default_host) {
		strbuf_puts(out, " --endpoints=");
		folder_quote(out, u->text);
	} else if (strcmp(u->port, "2379") != 0) {
		strbuf_printf(out, " --endpoints=127.0.0.1:%s", u->port);
	}
}

void terminal_invite(const struct config *c)
{
	struct strbuf text = {0};
	const char *shell = getenv("RAFTLAB_SHELL"); /* from .devcontainer/shell.sh */

	if (!c->listen_client_urls.n)
		return;
	char *here = getcwd(NULL, 0);
	if (shell && *shell && here) {
		strbuf_printf(&text, "\n    %s ", shell);
		folder_quote(&text, here);
		strbuf_puts(&text, "\n    ");
	}
	free(here);
	strbuf_printf(&text, "%s/bin/etcdctl", folder_in_shell());
	add_endpoint(&text, &c->listen_client_urls.v[0]);
	terminal_print(TRANSLATED("In another terminal: %s put hello raft\n",
			       "在另一个终端里输入：%s put hello raft\n"),
		text.data);
	strbuf_free(&text);
}

void terminal_explain_bind(const char *error)
{
	if (!strcasestr(error, "address already in use"))
		return;
	terminal_print(TRANSLATED(
		"Another program has this node's port. If that is a server, etcdctl's put would\n"
		"reach that server, and not this build of your code. Stop an earlier node with\n"
		"Ctrl-C in its terminal. After Ctrl-Z, type fg first.\n",
		"这个节点的端口被另一个程序占用了。如果那是一个服务器，etcdctl 的 put 会发给它，\n"
		"而不是你这次编译的代码。要停止之前启动的节点，请在它的终端里按 Ctrl-C；\n"
		"如果按过 Ctrl-Z，请先输入 fg。\n"));
}

char *terminal_advice(void)
{
	struct strbuf text = {0};

	if (folder_advise_build(&text))
		return strbuf_take(&text);
	add_empty_blanks(&text);
	strbuf_printf(&text,
		TRANSLATED("Check your code: %s/raftLab_test.sh\n",
			"请检查你的代码：%s/raftLab_test.sh\n"),
		folder_in_shell());
	if (has_old_data && !*blanks_empty_ids)
		strbuf_puts(&text,
			TRANSLATED("If it passes, an earlier build may have saved a wrong log: "
				   "try a new --data-dir.\n",
				"如果检查通过，可能是之前的代码保存了错误的日志："
				"请换一个新的 --data-dir。\n"));
	return strbuf_take(&text);
}

void terminal_advise(void)
{
	char *advice = terminal_advice();

	terminal_print("%s", advice);
	free(advice);
}
