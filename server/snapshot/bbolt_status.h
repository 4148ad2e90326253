/* SPDX-License-Identifier: Apache-2.0 */
/* bbolt_status: the values that `etcdctl snapshot status` prints for a file. */
#ifndef SERVER_BBOLT_STATUS_H
#define SERVER_BBOLT_STATUS_H

#include "server/snapshot/bbolt_reader.h"

struct bbolt_status {
	uint32_t hash;       /* CRC-32C of all names, keys and values: not of their layout */
	int64_t revision;    /* of the last pair of the bucket `key`, 0 if there is none */
	uint64_t total_keys; /* pairs in all buckets */
	uint64_t total_size; /* bytes of the pages */
};

/* bbolt_status_read goes through all of b.
 * Source: etcd clientv3/snapshot v3Manager.Status. */
void bbolt_status_read(const struct bbolt *b, struct bbolt_status *st);

#endif
