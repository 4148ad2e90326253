/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SERVER_TEST_TESTDIR_H
#define SERVER_TEST_TESTDIR_H

/* Scratch directories and whole files, for tests. */

#include <dirent.h>
#include <ftw.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "server/base/util.h"

static inline int testdir_remove_one(
	const char *path, const struct stat *st, int flag, struct FTW *ftw)
{
	(void)st;
	(void)flag;
	(void)ftw;
	return remove(path);
}

/* testdir_make makes an empty directory; the caller frees the path. */
static inline char *testdir_make(void)
{
	const char *tmp = getenv("TMPDIR");
	char *path = xasprintf("%s/raftlab-XXXXXX", tmp ? tmp : "/tmp");

	if (!mkdtemp(path)) {
		perror(path);
		abort();
	}
	return path;
}

/* testdir_remove removes it with all that is in it and frees the path. */
static inline void testdir_remove(char *path)
{
	nftw(path, testdir_remove_one, 16, FTW_DEPTH | FTW_PHYS);
	free(path);
}

/* testdir_read reads a whole file; the caller frees it. NULL if it is not there. len may be
 * NULL. */
static inline char *testdir_read(const char *path, size_t *len)
{
	FILE *f = fopen(path, "rb");
	struct strbuf sb = {0};
	size_t n;

	if (len)
		*len = 0;
	if (!f)
		return NULL;
	while ((n = fread(strbuf_reserve(&sb, 1 << 16), 1, 1 << 16, f)) > 0)
		sb.len += n;
	fclose(f);
	if (len)
		*len = sb.len;
	return strbuf_take(&sb);
}

static inline void testdir_write(const char *path, const void *data, size_t len)
{
	FILE *f = fopen(path, "wb");

	if (!f || fwrite(data, 1, len, f) != len || fclose(f) != 0) {
		perror(path);
		abort();
	}
}

/* A missing file gives an empty one. */
static inline void testdir_copy_file(const char *from, const char *to)
{
	size_t len;
	char *data = testdir_read(from, &len);

	testdir_write(to, data ? data : "", len);
	free(data);
}

/* testdir_copy creates `to` and the directories below `from`, and calls copy() for each file. */
static inline void testdir_copy(
	const char *from, const char *to, void (*copy)(const char *from, const char *to))
{
	DIR *dir = opendir(from);

	if (!dir || mkdir(to, 0700) != 0) {
		perror(dir ? to : from);
		abort();
	}
	for (const struct dirent *e; (e = readdir(dir));) {
		char *source = xasprintf("%s/%s", from, e->d_name);
		char *target = xasprintf("%s/%s", to, e->d_name);
		struct stat st;
		if (e->d_name[0] != '.' && stat(source, &st) == 0) {
			if (S_ISDIR(st.st_mode))
				testdir_copy(source, target, copy);
			else
				copy(source, target);
		}
		free(source);
		free(target);
	}
	closedir(dir);
}

#endif
