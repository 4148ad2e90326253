/* SPDX-License-Identifier: Apache-2.0 */
/* keyed_hash: a hash for tables whose keys come from outside (SipHash-1-3). Without the secret, an
 * attacker can't choose many keys that collide. */
#ifndef SERVER_BASE_KEYED_HASH_H
#define SERVER_BASE_KEYED_HASH_H

#include <stddef.h>
#include <stdint.h>

struct keyed_hash {
	uint64_t k0, k1;
};

/* keyed_hash_init draws the secret. */
void keyed_hash_init(struct keyed_hash *h);

/* keyed_hash_bytes is the hash of len bytes. */
uint64_t keyed_hash_bytes(const struct keyed_hash *h, const void *data, size_t len);

#endif
