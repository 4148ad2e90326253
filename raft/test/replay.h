/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Runs a fuzz target as a unit test, once for each file of its corpus. So old findings are tested
 * even without a fuzzer. The Makefile includes this file before x_fuzz.c (-include), with
 * FUZZ_TARGET=x_fuzz and FUZZ_CORPUS="path/to/x_fuzz.corpus".
 */
#ifndef RAFTTEST_REPLAY_H
#define RAFTTEST_REPLAY_H

#include "raft/test/runner.h"

#include <dirent.h>
#include <stdint.h>
#include <stdlib.h>

#ifndef FUZZ_TARGET /* so that editors and linters can read this by itself */
#define FUZZ_TARGET fuzz
#define FUZZ_CORPUS "."
#endif

/* Several targets are linked into one program, so each gets a name of its own. */
#define REPLAY_PASTE(name, part) name##part
#define REPLAY_NAME(name, part) REPLAY_PASTE(name, part)
#define LLVMFuzzerTestOneInput REPLAY_NAME(FUZZ_TARGET, _input)

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

/* The input buffer is exactly as large as the file, so that a sanitizer sees reads past its end. */
static void replay_file(const char *name)
{
	char path[512];
	uint8_t *data;
	long size;
	FILE *f;

	snprintf(path, sizeof(path), "%s/%s", FUZZ_CORPUS, name);
	f = fopen(path, "rb");
	if (!f || fseek(f, 0, SEEK_END) || (size = ftell(f)) < 0 || fseek(f, 0, SEEK_SET))
		FAIL("%s cannot be read", path);
	data = malloc((size_t)size);
	EXPECT_EQ(size, fread(data, 1, (size_t)size, f));
	fclose(f);
	printf("%s\n", path); /* seen only if it is the one that fails */
	LLVMFuzzerTestOneInput(data, (size_t)size);
	free(data);
}

TEST(REPLAY_NAME(FUZZ_TARGET, _corpus))
{
	DIR *dir = opendir(FUZZ_CORPUS);
	struct dirent *entry;
	int files = 0;

	EXPECT(dir);
	while ((entry = readdir(dir))) {
		if (entry->d_name[0] == '.')
			continue;
		replay_file(entry->d_name);
		files++;
	}
	closedir(dir);
	EXPECT(files > 0);
}

#endif
