/* SPDX-License-Identifier: Apache-2.0 */
#include "server/net/tls_files.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/resource.h>
#include <unistd.h>

#include "raft/test/runner.h"
#include "server/base/util.h"
#include "server/net/tls_context.h"
#include "server/test/testdir.h"

/* The trusted authority is a link to one of two certificates. */
static struct {
	char *dir, *link, *versions[2];
	struct tls_files files;
} f;

static void set_up(void)
{
	char error[512], *key;

	f.dir = testdir_make();
	for (int i = 0; i < 2; i++) {
		char *dir = xasprintf("%s/%d", f.dir, i);
		EXPECT(tls_self_signed(dir, &(struct config_urls){0}, 1, &f.versions[i], &key,
			error, sizeof error));
		EXPECT_EQ(0, truncate(f.versions[i], 4096)); /* the sizes are equal */
		free(key);
		free(dir);
	}
	f.link = xasprintf("%s/live", f.dir);
	EXPECT_EQ(0, symlink("0/cert.pem", f.link));
	f.files = (struct tls_files){.ca.path = f.link};
	EXPECT(tls_files_read(&f.files, error, sizeof error));
	EXPECT(!tls_files_renew(&f.files));
}

static void tear_down(void)
{
	EXPECT(!tls_files_renew(&f.files));
	tls_files_close(&f.files);
	testdir_remove(f.dir);
	free(f.versions[0]);
	free(f.versions[1]);
	free(f.link);
}

/* As if the last change had come in the same tick of the file system's clock as the one before. */
static void hide_new_times(void)
{
	struct stat now;

	EXPECT_EQ(0, stat(f.link, &now));
	f.files.ca.seen.st_mtim = now.st_mtim;
	f.files.ca.seen.st_ctim = now.st_ctim;
}

static void move_link(void)
{
	EXPECT_EQ(0, unlink(f.link));
	EXPECT_EQ(0, symlink("1/cert.pem", f.link));
}

TEST(tls_files_notice_a_new_mode)
{
	set_up();
	EXPECT_EQ(0, chmod(f.link, 0640));
	hide_new_times();
	EXPECT(tls_files_renew(&f.files));
	tear_down();
}

TEST(tls_files_notice_a_link_that_moves)
{
	set_up();
	char *old = xstrdup(f.files.ca.text);
	move_link();
	hide_new_times();
	EXPECT(tls_files_renew(&f.files));
	EXPECT(strcmp(old, f.files.ca.text) != 0);
	free(old);
	tear_down();
}

TEST(tls_files_are_read_again_after_a_lack_of_descriptors)
{
	struct rlimit usual;

	set_up();
	move_link();
	EXPECT_EQ(0, getrlimit(RLIMIT_NOFILE, &usual));
	EXPECT_EQ(0, setrlimit(RLIMIT_NOFILE, &(struct rlimit){0, usual.rlim_max}));
	bool is_renewed = tls_files_renew(&f.files);
	EXPECT_EQ(0, setrlimit(RLIMIT_NOFILE, &usual));
	EXPECT(!is_renewed);
	EXPECT(tls_files_renew(&f.files));
	tear_down();
}
