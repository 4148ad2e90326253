/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SERVER_MVCC_WATCH_FEED_H
#define SERVER_MVCC_WATCH_FEED_H

/*
 * The feed carries changes from the apply thread to the hub, in blocks. A block holds the changes
 * between one kvstore_lock and kvstore_unlock. The apply thread copies each change once and sends
 * the block. It never waits.
 *
 * The feed is switched on under kvstore_read_lock, and so between transactions. It carries all
 * transactions after the store's revision at that moment. If the hub does not keep up, or a
 * transaction is huge, the apply thread cuts the feed: it switches the feed off, and marks the last
 * block. The hub then switches the feed on again, and reads the missing changes from the backend.
 */

#include <stdatomic.h>

#include "server/base/mailbox.h"
#include "server/base/util.h"

enum {
	/* Limits for all changes in transit, and for one block. */
	FEED_MAX_BYTES = 32 << 20,
	FEED_MAX_BLOCK_BYTES = 16 << 20,
};

struct feed_block {
	struct mail mail;
	struct strbuf changes;
	bool cut; /* changes are missing after this block */
};

struct watch_feed {
	atomic_bool on;
	_Atomic size_t bytes; /* in transit */
	struct mailbox *to;   /* gets blocks as mails of kind mail_kind */
	int mail_kind;
	struct feed_block *open; /* the apply thread's */
};

/* A change as it is handed over; see kv_codec.h for what is stored. */
struct change {
	int64_t revision;
	bool deleted;
	const uint8_t *stored; /* a mvccpb.KeyValue; of a deletion, only the key */
	size_t len;
};

/* watch_feed_add adds a change, if the feed is on. [write] */
void watch_feed_add(
	struct watch_feed *feed, int64_t revision, bool deleted, const void *stored, size_t len);

/* watch_feed_send hands over what was added. [write] */
void watch_feed_send(struct watch_feed *feed);

/* watch_feed_cut cuts the feed: the next changes are not sent through it. [write] */
void watch_feed_cut(struct watch_feed *feed);

/* feed_block_next reads the change at *at, which starts at 0, and advances *at.
 * Returns: false at the end. */
bool feed_block_next(const struct feed_block *block, size_t *at, struct change *change);

/* feed_block_free frees a received block. */
void feed_block_free(struct watch_feed *feed, struct feed_block *block);

#endif
