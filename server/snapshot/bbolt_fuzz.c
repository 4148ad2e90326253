/* SPDX-License-Identifier: Apache-2.0 */
/* Fuzz target: whatever a file holds, the reader refuses it, or reads it to its
 * end. The seeds are in bbolt_fuzz.corpus. Their checksums would stop nearly every
 * change at the door, so the target sets them right. */
#include <stdlib.h>

#include "server/snapshot/bbolt_reader.h"
#include "server/base/util.h"

struct reading {
	const struct bbolt *b;
	unsigned sum;
};

static bool read_pair(void *arg, struct backend_value key, struct backend_value value)
{
	struct reading *r = arg;

	for (size_t i = 0; i < key.len; i++)
		r->sum += ((const unsigned char *)key.data)[i];
	for (size_t i = 0; i < value.len; i++)
		r->sum += ((const unsigned char *)value.data)[i];
	return true;
}

static bool read_bucket(void *arg, struct bbolt_bytes name, const struct bbolt_bucket *bucket)
{
	struct reading *r = arg;

	(void)name;
	return bbolt_for_each(r->b, bucket, read_pair, r);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	unsigned char *copy = xmemdup(data, size);
	char error[BBOLT_ERROR_SIZE];
	struct reading r = {0};
	struct bbolt *b;

	if (size >= BBOLT_META_END)
		bbolt_store64(copy + BBOLT_META_CHECKSUM, bbolt_meta_checksum(copy));
	if (bbolt_open_bytes(copy, size, &b, error)) {
		r.b = b;
		if (!bbolt_for_each_bucket(b, read_bucket, &r))
			abort(); /* it was checked */
		bbolt_close(b);
	}
	free(copy);
	return 0;
}
