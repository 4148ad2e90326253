/* SPDX-License-Identifier: Apache-2.0 */
#ifndef CLIENT_COMMAND_WATCH_ARGS_H
#define CLIENT_COMMAND_WATCH_ARGS_H

#include "client/command.h"

/* The arguments of a watch: the keys, and a program to run at each event. */
struct watch_args {
	const char **keys;
	size_t n_keys;
	const char **exec; /* ended by NULL */
	size_t n_exec;
	bool prefix;
	bool prev_kv;
	bool progress_notify;
	int64_t rev;
};

extern const struct flag_def watch_flags[];

/* watch_args_command parses the words of the command line. watch_args_line parses an input line
 * whose first word is "watch". env_key and env_end are ETCDCTL_WATCH_KEY and
 * ETCDCTL_WATCH_RANGE_END, or empty.
 * Returns: NULL, or the error. */
const char *watch_args_command(
	struct ctl *ctl, const char *env_key, const char *env_end, struct watch_args *out);
const char *watch_args_line(struct ctl *ctl, const char **words, size_t n, const char *env_key,
	const char *env_end, struct watch_args *out);

#endif
