/* SPDX-License-Identifier: Apache-2.0 */
#include "client/command.h"

#include <string.h>
#include <unistd.h>

#include "client/test/testing.h"
#include "raft/test/runner.h"

/* find returns the path that a line leads to, and the words that are left. */
static const char *find(struct pool *p, const char *line)
{
	struct command_found found;
	const char *words[16];
	size_t n = 0;

	for (char *s = strtok(pool_strndup(p, line, strlen(line)), " "); s; s = strtok(NULL, " "))
		words[n++] = s;
	found = command_find(p, &command_root, words, n);
	struct strbuf *t = pool_text(p);
	for (size_t i = 1; found.path[i]; i++)
		strbuf_printf(t, "%s ", found.path[i]->name);
	strbuf_puts(t, "|");
	for (size_t i = 0; i < found.n_rest; i++)
		strbuf_printf(t, " %s", found.rest[i]);
	if (found.unknown)
		strbuf_printf(t, " unknown %s", found.unknown);
	return t->data;
}

TEST(command_find_walks_the_tree)
{
	static const struct {
		const char *line;
		const char *want;
	} rows[] = {
		{"", "|"},
		{"get a", "get | a"},
		{"get get", "get | get"},
		{"ge a", "get | a"},
		{"--hex get a", "get | --hex a"},
		{"-w json get a", "get | -w json a"},
		{"-wjson get a", "get | -wjson a"},
		{"--endpoints x get a", "get | --endpoints x a"},
		{"endpoint health", "endpoint health |"},
		{"endp -w json heal x", "endpoint health | -w json x"},
		{"endpoint --cluster health", "endpoint health | --cluster"},
		{"endpoint foo", "endpoint | foo"},
		{"m list", "| m list unknown m"},
		{"--prefix get a", "| --prefix get a unknown a"},
		{"--help get", "| --help get"},
		{"-- get a", "| -- get a"},
		{"bogus", "| bogus unknown bogus"},
	};
	struct pool p;

	pool_init(&p);
	for (size_t i = 0; i < ARRAY_SIZE(rows); i++)
		EXPECT_STR_EQ(rows[i].want, find(&p, rows[i].line));
	pool_free(&p);
}

TEST(command_suggest_names_what_is_near)
{
	struct pool p;

	pool_init(&p);
	EXPECT_STR_EQ("", command_suggest(&p, &command_root, "nonsense"));
	EXPECT_STR_EQ(
		"\n\nDid you mean this?\n\tget\n", command_suggest(&p, &command_root, "gett"));
	EXPECT_STR_EQ("\n\nDid you mean this?\n\tmove-leader\n\tmember\n\tmake-mirror\n\tmigrate\n",
		command_suggest(&p, &command_root, "m"));
	EXPECT_STR_EQ("\n\nDid you mean this?\n\tget\n\tdel\n\tendpoint\n\telect\n",
		command_suggest(&p, &command_root, "e"));
	pool_free(&p);
}

TEST(ctl_run_refuses_and_explains)
{
	static const struct {
		const char *words[4];
		int code;
		const char *out;
		const char *err;
	} rows[] = {
		{{"version"}, CTL_OK, "etcdctl version: 3.6.14\n", ""},
		{{"get"}, CTL_BAD_ARGS, "", "Error: get command needs one argument"},
		{{"get", "--bogus"}, CTL_ERROR, "NAME:\n\tget - ",
			"Error: unknown flag: --bogus\n"},
		{{"migrate"}, CTL_BAD_FEATURE, "", "Error: etcdctl migrate is not supported\n"},
		{{"--cacert=", "get", "a"}, CTL_BAD_ARGS, "",
			"Error: empty string is passed to --cacert option\n"},
		{{"-wx", "get", "a"}, CTL_BAD_FEATURE, "", "Error: unsupported output format\n"},
		{{"--endpoints=", "get", "a"}, CTL_BAD_CONNECTION, "",
			"Error: etcdclient: no available endpoints\n"},
		{{"--endpoints=", "member", "add", "a"}, CTL_BAD_ARGS, "",
			"Error: member peer urls not provided\n"},
		{{"endpoint"}, CTL_OK, "NAME:\n\tendpoint - ", ""},
		{{NULL}, CTL_OK, "NAME:\n\tetcdctl - ", ""},
	};

	for (size_t i = 0; i < ARRAY_SIZE(rows); i++) {
		struct fake f;
		size_t n = 0;

		while (n < 4 && rows[i].words[n])
			n++;
		fake_open(&f);
		EXPECT_EQ(rows[i].code, ctl_run(&f.ctl, rows[i].words, n));
		fake_flush(&f);
		EXPECT_STR_EQ(rows[i].out, pool_strndup(&f.pool, f.out, strlen(rows[i].out)));
		EXPECT_STR_EQ(rows[i].err, pool_strndup(&f.pool, f.err, strlen(rows[i].err)));
		fake_close(&f);
	}
}

TEST(ctl_run_takes_the_environment)
{
	char *environ_good[] = {"ETCDCTL_ENDPOINTS=", "ETCDCTL_WRITE_OUT=nonsense", "PATH=/", NULL};
	char *environ_twice[] = {"ETCDCTL_HEX=true", NULL};
	struct fake f;

	fake_open(&f);
	f.ctl.environ = environ_good;
	EXPECT_EQ(CTL_BAD_FEATURE, ctl_run(&f.ctl, (const char *[]){"get", "a"}, 2));
	fake_flush(&f);
	EXPECT(strstr(f.err, "unrecognized environment variable ETCDCTL_ENDPOINTS"));
	EXPECT(strstr(f.err, "Error: unsupported output format\n"));
	EXPECT(!strstr(f.err, "PATH"));
	fake_close(&f);

	fake_open(&f);
	f.ctl.environ = environ_twice;
	EXPECT_EQ(CTL_ERROR,
		ctl_run(&f.ctl, (const char *[]){"--endpoints=", "get", "a", "--hex"}, 4));
	fake_flush(&f);
	EXPECT(strstr(f.err, "conflicting environment variable \"ETCDCTL_HEX\""));
	fake_close(&f);
}

/* An invalid URL is rejected before any server is called. */
TEST(ctl_run_checks_peer_urls)
{
	struct fake f;

	fake_open(&f);
	EXPECT_EQ(CTL_ERROR,
		ctl_run(&f.ctl,
			(const char *[]){"--endpoints=", "member", "add", "a", "--peer-urls=b:1"},
			5));
	fake_flush(&f);
	EXPECT_STR_EQ("Error: URL scheme must be http, https, unix, or unixs: b:1\n", f.err);
	fake_close(&f);
}

/* If both streams go to one file, an error follows the earlier output. */
TEST(ctl_fail_keeps_the_order_of_the_streams)
{
	char got[64] = "";
	FILE *file = tmpfile();
	struct fake f;

	fake_open(&f);
	fclose(f.ctl.out);
	fclose(f.ctl.err);
	f.ctl.out = fdopen(dup(fileno(file)), "w");
	f.ctl.err = fdopen(dup(fileno(file)), "w");
	setvbuf(f.ctl.err, NULL, _IONBF, 0); /* as stderr */
	fputs("printed\n", f.ctl.out);
	EXPECT_EQ(CTL_ERROR, ctl_fail(&f.ctl, CTL_ERROR, "%s", "wrong"));
	fake_flush(&f);
	rewind(file);
	EXPECT(fread(got, 1, sizeof(got) - 1, file) > 0);
	EXPECT_STR_EQ("printed\nError: wrong\n", got);
	fclose(file);
	fake_close(&f);
}
