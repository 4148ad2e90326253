/* SPDX-License-Identifier: Apache-2.0 */
#include <stdlib.h>
#include <string.h>
#include <sys/types.h>

#include "client/command/commands.h"
#include "client/session.h"
#include "client/txn_line.h"

static void txn_prompt(struct ctl *ctl, const char *prompt)
{
	if (!flag_bool(&ctl->flags, "interactive"))
		return;
	fprintf(ctl->out, "%s\n", prompt);
	fflush(ctl->out);
}

/* txn_read reads one line and trims it. An empty line ends a section. EOF is an error, so that a
 * truncated transaction is never executed. */
static int txn_read(struct ctl *ctl, const char **line)
{
	char *buf = NULL;
	size_t cap = 0;
	ssize_t n = getline(&buf, &cap, ctl->in);

	if (n <= 0 || buf[n - 1] != '\n') {
		free(buf);
		return ctl_fail(ctl, CTL_INVALID_INPUT, "EOF");
	}
	*line = pool_trim(ctl->pool, buf);
	free(buf);
	return CTL_OK;
}

/* txn_reserve returns the list with capacity for n + 1 elements. The capacity is not stored: it
 * doubles whenever n is a power of two. */
static void *txn_reserve(struct pool *p, void *list, size_t n, size_t size)
{
	if (n & (n - 1))
		return list;
	return pool_grow(p, list, n * size, (n ? 2 * n : 1) * size);
}

static int txn_compares(struct ctl *ctl, Etcdserverpb__TxnRequest *txn)
{
	const char *line;
	int code;

	for (;;) {
		size_t n = txn->n_compare;

		code = txn_read(ctl, &line);
		if (code || *line == '\0')
			return code;
		txn->compare = txn_reserve(ctl->pool, txn->compare, n, sizeof(*txn->compare));
		code = txn_line_compare(ctl, line, &txn->compare[n]);
		if (code)
			return code;
		txn->n_compare++;
	}
}

static int txn_requests(struct ctl *ctl, Etcdserverpb__RequestOp ***ops, size_t *n)
{
	const char *line;
	int code;

	for (;;) {
		code = txn_read(ctl, &line);
		if (code || *line == '\0')
			return code;
		*ops = txn_reserve(ctl->pool, *ops, *n, sizeof(**ops));
		code = txn_line_request(ctl, line, &(*ops)[*n]);
		if (code)
			return code;
		++*n;
	}
}

static int txn_input(struct ctl *ctl, Etcdserverpb__TxnRequest *txn)
{
	int code;

	txn_prompt(ctl, "compares:");
	code = txn_compares(ctl, txn);
	if (code)
		return code;
	txn_prompt(ctl, "success requests (get, put, del):");
	code = txn_requests(ctl, &txn->success, &txn->n_success);
	if (code)
		return code;
	txn_prompt(ctl, "failure requests (get, put, del):");
	return txn_requests(ctl, &txn->failure, &txn->n_failure);
}

static int txn_run(struct ctl *ctl)
{
	Etcdserverpb__TxnRequest txn = ETCDSERVERPB__TXN_REQUEST__INIT;
	int code;

	if (ctl->flags.n_args)
		return ctl_fail(ctl, CTL_BAD_ARGS, "txn command does not accept argument");
	code = session_open(ctl);
	if (!code)
		code = txn_input(ctl, &txn);
	return code ? code : session_print(ctl, &rpc_txn, &txn.base);
}

const struct command command_txn = {
	.name = "txn",
	.arguments = "[options]",
	.summary = "Txn processes all the requests in one transaction",
	.flags = FLAGS(
		{"interactive", 'i', FLAG_BOOL, "false", "Input transaction in interactive mode"}),
	.run = txn_run,
	.no_timeout = true,
};
