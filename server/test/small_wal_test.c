/* SPDX-License-Identifier: Apache-2.0 */
/* The unit tests' WAL has small segments. Their directories are in tmpfs, where fallocate() zeroes
 * every page: with 64 MB, that would take longer than most tests. End-to-end tests use the real
 * size. */
#include "server/wal/wal.h"

__attribute__((constructor)) static void use_small_segments(void)
{
	wal_segment_size = 4 << 20;
}
