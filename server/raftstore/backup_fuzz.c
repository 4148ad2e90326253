/* SPDX-License-Identifier: Apache-2.0 */
/* Reads any bytes as a backup. Checksums would keep the fuzzer out of the records, so the bytes are
 * read a second time with the right checksums. */
#include <stdlib.h>
#include <string.h>

#include "server/base/crc32c.h"
#include "server/raftstore/backup.h"
#include "server/raftstore/keys.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

/* An empty or overlong key would be a fatal error in the database. */
static char *check_keys(void *arg, const Raftstore__BackupRecord *range)
{
	(void)arg;
	for (size_t i = 0; i < range->n_pairs; i++)
		if (range->pairs[i]->key.len == 0 || range->pairs[i]->key.len > KEYS_MAX_LEN)
			abort();
	return NULL;
}

static void read_backup(uint8_t *data, size_t size)
{
	FILE *f = fmemopen(data, size, "rb");
	struct backup_summary summary;

	free(backup_read(f, check_keys, NULL, &summary));
	fclose(f);
}

static void mend_checksums(uint8_t *data, size_t size)
{
	uint32_t len, crc = 0;

	for (size_t at = strlen("raftstore backup 1\n"); at + 8 <= size; at += 8 + (size_t)len) {
		memcpy(&len, data + at, 4);
		if (len > size - at - 8)
			return;
		crc = crc32c(crc, data + at, 4 + (size_t)len);
		memcpy(data + at + 4 + len, &crc, 4);
	}
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	uint8_t *copy = xmemdup(data, size);

	read_backup(copy, size);
	mend_checksums(copy, size);
	read_backup(copy, size);
	free(copy);
	return 0;
}
