/* SPDX-License-Identifier: Apache-2.0 */
#include <stdlib.h>

#include "client/command/offline.h"
#include "client/go_text.h"
#include "server/snapshot/offline.h"

struct defrag_waiting {
	struct ctl *ctl;
	const char *instead;
};

static void defrag_waiting(void *arg, const char *db)
{
	struct defrag_waiting *w = arg;

	fprintf(w->ctl->err,
		"waiting for etcd to close and release its lock on %s. "
		"To defrag a running etcd instance, %s.\n",
		go_quoted(w->ctl->pool, db), w->instead);
}

const char *defrag_data_dir(struct ctl *ctl, const char *data_dir, const char *instead)
{
	struct defrag_waiting w = {ctl, instead};
	char *error = offline_defragment(data_dir, defrag_waiting, &w); /* it logs the result */
	const char *text;

	if (!error)
		return NULL;
	text = pool_printf(ctl->pool, "Failed to defragment etcd data[%s] (%s)", data_dir, error);
	free(error);
	return text;
}

static int offline_defrag_run(struct ctl *ctl)
{
	const struct flag *dir = flagset_find(&ctl->flags, "data-dir");
	const char *error;

	if (!dir->changed)
		return ctl_bad_usage(ctl, "required flag(s) \"data-dir\" not set");
	error = defrag_data_dir(ctl, dir->string, "use `etcdctl defrag` instead");
	return error ? ctl_fail(ctl, CTL_ERROR, "%s", error) : CTL_OK;
}

const struct command command_offline_defrag = {
	.name = "defrag",
	.summary = "Defragments the database of a data directory",
	.flags = FLAGS({"data-dir", 0, FLAG_STRING, "",
		"Required. The data directory of a member that does not run"}),
	.run = offline_defrag_run,
};
