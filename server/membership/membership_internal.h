/* SPDX-License-Identifier: Apache-2.0 */
/* Shared by membership.c (the list and its queries) and membership_change.c. Call these functions
 * with the lock held. */
#ifndef SERVER_MEMBERSHIP_MEMBERSHIP_INTERNAL_H
#define SERVER_MEMBERSHIP_MEMBERSHIP_INTERNAL_H

#include <jansson.h>

#include "server/membership/membership.h"

/* Ids are unsigned 64-bit numbers, which jansson does not support. No code reads an id from the
 * parsed JSON, so rounding does no harm. */
#define MEMBER_JSON_FLAGS JSON_DECODE_INT_AS_REAL

void membership_member_free(struct member *mb);
/* membership_member_of reads the member that JSON describes. */
struct member membership_member_of(uint64_t id, const json_t *object);

struct member *membership_find(struct membership *m, uint64_t id);
/* membership_insert adds mb, and takes ownership of it. */
void membership_insert(struct membership *m, struct member mb);
/* membership_count counts the voters, or the learners. */
size_t membership_count(const struct membership *m, bool learners);
/* membership_is_removed is membership_was_removed for a caller that holds the lock. */
bool membership_is_removed(const struct membership *m, uint64_t id);
void membership_note_removed(struct membership *m, uint64_t id);
void membership_save(struct backend *b, const struct member *mb);

/* membership_sha1 is the first 8 bytes, big-endian, of the SHA-1 of data (FIPS 180-4). etcd
 * derives the ids of members and clusters from it; nothing here relies on it for security. */
uint64_t membership_sha1(const void *data, size_t len);

#endif
