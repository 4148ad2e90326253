/* SPDX-License-Identifier: Apache-2.0 */
/* page_counts: a client that reads a long range in pages gets the number of remaining keys with
 * each page. The index caches counts for only one revision, and clients may read at several. But
 * the keys at a revision never change, so the count after one page is the count at the start of the
 * next page. This cache holds the last few counts. Any thread. */
#ifndef SERVER_MVCC_PAGE_COUNTS_H
#define SERVER_MVCC_PAGE_COUNTS_H

#include <pthread.h>
#include <stddef.h>
#include <stdint.h>

#include "server/base/util.h"

enum {
	PAGE_COUNTS = 16,     /* number of concurrent readers */
	PAGE_COUNTS_KEY = 512 /* longer keys are not remembered */
};

struct page_count {
	int64_t rev; /* 0: the slot is empty */
	int64_t left;
	struct strbuf last, end; /* the page's last key, and where the range ends */
};

struct page_counts {
	pthread_mutex_t lock;
	struct page_count v[PAGE_COUNTS];
	unsigned next;
};

void page_counts_init(struct page_counts *pc);
void page_counts_free(struct page_counts *pc);

/* page_counts_forget clears the cache. Call it when the store is replaced. */
void page_counts_forget(struct page_counts *pc);

/* page_counts_note records that at rev, the range that ends at `end` has `left` keys after
 * `last`. */
void page_counts_note(struct page_counts *pc, int64_t rev, const void *last, size_t last_len,
	const void *end, size_t end_len, int64_t left);

/* page_counts_find returns the number of keys from `from` to the end of a range. `from` is the
 * first key that may follow a page. Returns: -1 if the number is not known. */
int64_t page_counts_find(struct page_counts *pc, int64_t rev, const void *from, size_t from_len,
	const void *end, size_t end_len);

#endif
