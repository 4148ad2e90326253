/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The arguments of `watch`: keys, then "--", then a program to run. The flag parser removes "--",
 * so we look for it in the raw command line. etcdctl does the same, and we keep the quirks that its
 * tests check.
 */
#include "client/command/watch_args.h"

#include <string.h>

static const char watch_bad_number[] = "bad number of arguments";
static const char watch_bad_conflict[] =
	"bad number of arguments (found conflicting environment key)";
static const char watch_bad_separator[] =
	"bad number of arguments (found separator --, but no commands)";

const struct flag_def watch_flags[] = {
	{"interactive", 'i', FLAG_BOOL, "false", "Interactive mode"},
	{"prefix", 0, FLAG_BOOL, "false", "Watch on a prefix if prefix is set"},
	{"prev-kv", 0, FLAG_BOOL, "false",
		"get the previous key-value pair before the event happens"},
	{"progress-notify", 0, FLAG_BOOL, "false",
		"get periodic watch progress notification from server"},
	{"rev", 0, FLAG_INT, "0", "Revision to start watching"},
	{0},
};

/* A slice of words. */
struct watch_words {
	const char **at;
	size_t n;
};

/* watch_separator returns the index of "--"; n if there is none. */
static size_t watch_separator(struct watch_words w)
{
	size_t i = 0;

	while (i < w.n && strcmp(w.at[i], "--") != 0)
		i++;
	return i;
}

/* watch_raw returns the raw words after "watch", or all words if "watch" is not among them. */
static struct watch_words watch_raw(const struct ctl *ctl)
{
	for (size_t i = 0; i < ctl->n_words; i++)
		if (strcmp(ctl->words[i], "watch") == 0)
			return (struct watch_words){ctl->words + i + 1, ctl->n_words - i - 1};
	return (struct watch_words){ctl->words, ctl->n_words};
}

/* watch_conflict tells whether there is a key before the separator, in addition to
 * ETCDCTL_WATCH_KEY. */
static bool watch_conflict(struct watch_words args, struct watch_words raw, size_t separator)
{
	size_t r = raw.n;

	for (size_t i = args.n; i-- > 0;) {
		if (r && strcmp(args.at[i], raw.at[r - 1]) == 0)
			r--;
		else if (r == separator + 1)
			return true;
	}
	return false;
}

/* watch_split divides the arguments into keys and program. */
static void watch_split(struct ctl *ctl, struct watch_words args, struct watch_words raw,
	const char *env_key, const char *env_end, struct watch_args *out)
{
	size_t separator = watch_separator(raw), n = 0;

	out->keys = pool_alloc(ctl->pool, (args.n + 3) * sizeof(*out->keys));
	if (*env_key) {
		out->keys[n++] = env_key;
		if (*env_end)
			out->keys[n++] = env_end;
	}
	for (size_t i = 0; i < args.n; i++)
		out->keys[n++] = args.at[i];
	if (separator + 1 < raw.n) {
		out->n_exec = raw.n - separator - 1;
		out->exec = pool_alloc(ctl->pool, (out->n_exec + 1) * sizeof(*out->exec));
		memcpy(out->exec, raw.at + separator + 1, out->n_exec * sizeof(*out->exec));
		while (n && strcmp(out->keys[n - 1], out->exec[0]) != 0)
			n--;
		n -= n > 0;
	}
	out->n_keys = n;
}

static void watch_options(const struct flagset *fs, struct watch_args *out)
{
	out->prefix = flag_bool(fs, "prefix");
	out->prev_kv = flag_bool(fs, "prev-kv");
	out->progress_notify = flag_bool(fs, "progress-notify");
	out->rev = flag_int(fs, "rev");
}

const char *watch_args_command(
	struct ctl *ctl, const char *env_key, const char *env_end, struct watch_args *out)
{
	struct watch_words raw = watch_raw(ctl), args = {ctl->flags.args, ctl->flags.n_args};
	size_t separator = watch_separator(raw);
	bool exec = separator < raw.n;

	*out = (struct watch_args){0};
	if (exec && separator == raw.n - 1)
		return watch_bad_separator;
	if (!exec && raw.n < 1 && !*env_key)
		return watch_bad_number;
	if (exec && *env_key && watch_conflict(args, raw, separator))
		return watch_bad_conflict;
	if (!exec && args.n && *env_key)
		return watch_bad_conflict;
	watch_options(&ctl->flags, out);
	watch_split(ctl, args, raw, env_key, env_end, out);
	return NULL;
}

const char *watch_args_line(struct ctl *ctl, const char **words, size_t n, const char *env_key,
	const char *env_end, struct watch_args *out)
{
	struct watch_words raw = {words + 1, n - 1};
	size_t separator = watch_separator(raw);
	bool exec = separator < raw.n;
	struct flagset fs;
	const char *bad;

	*out = (struct watch_args){0};
	if (exec && separator == raw.n - 1)
		return watch_bad_separator;
	flagset_init(&fs, ctl->pool);
	flagset_add(&fs, watch_flags);
	bad = flagset_parse(&fs, raw.at, raw.n);
	if (bad)
		return bad;
	if (!exec && !*env_key && fs.n_args < 1)
		return watch_bad_number;
	if (!exec && fs.n_args && *env_key)
		return watch_bad_conflict;
	watch_options(&fs, out);
	watch_split(ctl, (struct watch_words){fs.args, fs.n_args}, raw, env_key, env_end, out);
	return NULL;
}
