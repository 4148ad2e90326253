/* SPDX-License-Identifier: Apache-2.0 */
#include "server/etcdserver/apply/kv_sort.h"

#include <stdlib.h>
#include <string.h>

#include "raft/test/runner.h"

static const char KEYS[] = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz";

/* The keys A, B, ... with one character each as their values, and in which order
 * etcd 3.5.30 gives them when it sorts by value. */
static const struct {
	const char *values;
	bool descending;
	const char *want;
} cases[] = {
	/* many equal */
	{"0110000000101111101010011110100110010010000100111110", false,
		"qhtDEFGHIJspzbLonRlTkVWiAedNcaZfgYXjUSmQPOMrKCuvwxyB"},
	{"0110000000101111101010011110100110010010000100111110", true,
		"arKMNOyxwvuZBQmjgfScUPYXCFDbIdeRLhiJnVkWopqHstGlETAz"},
	{"1022312122012102212032323130101120032131133330020000", true,
		"pYWUEsjrmaqMSIkPQGJgDVCXvZFAcHefLonRNlbyhTKduOiBwxtz"},
	/* up and down */
	{"0000000111111122222223333333333222222211111110000000", false,
		"ABCDEFGzyxwvutnmHIJKLMNsrqpohOQfgPijklRSTUZYXWVabdce"},
	{"0000000111111122222223333333333222222211111110000000", true,
		"cXWVZaYbedgRhiOPQfSTUjklMrsLKJIHNqponmAyDEFGuBCvwxtz"},
	/* each pivot is bad, which forces the heap sort */
	{"23456789AF0DBNNLNNJN1HCNKNNENNNMNNNNNGINNN", false,
		"KUABCDEFGHIMWLbJlVmSYPfcZXaTgeQihRjkNdnopO"},
	{"3CCCCCCC841CCCCCC7BCCCCC9CC5CC1CCACCC6CCC2", true,
		"gCDWFGHfjVLMnNiQOPEUToXkZamcdBShYIRlbJApKe"},
};

TEST(kv_sort_leaves_the_equal_where_etcd_does)
{
	for (size_t i = 0; i < sizeof cases / sizeof cases[0]; i++) {
		struct mvcc_kv kvs[sizeof KEYS];
		char got[sizeof KEYS] = "";
		size_t n = strlen(cases[i].values);

		for (size_t k = 0; k < n; k++)
			kvs[k] = (struct mvcc_kv){.key = &KEYS[k],
				.key_len = 1,
				.value = &cases[i].values[k],
				.value_len = 1};
		kv_sort(kvs, n, ETCDSERVERPB__RANGE_REQUEST__SORT_TARGET__VALUE,
			cases[i].descending);
		for (size_t k = 0; k < n; k++)
			got[k] = *(const char *)kvs[k].key;
		EXPECT_STR_EQ(cases[i].want, got);
	}
}

/* Sorts n pairs whose versions rise and fall in steps. */
static void check_order(size_t n, size_t step, size_t versions, bool descending)
{
	struct mvcc_kv *kvs = calloc(n + 1, sizeof *kvs);
	size_t seen = 0;

	for (size_t i = 0; i < n; i++)
		kvs[i] = (struct mvcc_kv){
			.version = (int64_t)(i * step % versions), .lease = (int64_t)i};
	kv_sort(kvs, n, ETCDSERVERPB__RANGE_REQUEST__SORT_TARGET__VERSION, descending);
	for (size_t i = 0; i < n; i++) {
		seen += (size_t)kvs[i].lease;
		EXPECT_EQ((size_t)kvs[i].lease * step % versions, kvs[i].version);
		if (i && descending)
			EXPECT(kvs[i - 1].version >= kvs[i].version);
		else if (i)
			EXPECT(kvs[i - 1].version <= kvs[i].version);
	}
	EXPECT_EQ(n * (n - 1) / 2, seen);
	free(kvs);
}

TEST(kv_sort_sorts)
{
	static const size_t sizes[] = {1, 2, 12, 13, 49, 50, 51, 400, 5000};

	for (size_t i = 0; i < sizeof sizes / sizeof sizes[0]; i++)
		for (size_t step = 1; step < 2000; step = step * 3 + 1)
			for (size_t versions = 1; versions < 5000; versions = versions * 9 + 2) {
				check_order(sizes[i], step, versions, false);
				check_order(sizes[i], step, versions, true);
			}
}
