/* SPDX-License-Identifier: Apache-2.0 */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "server/test/testdb.h"

enum { KEYS = 40, ROUNDS = 400 };

/* The expected state: the last value of each key; 0: none. */
struct model {
	int values[KEYS];
	int next; /* the key that is expected next, or one after it */
	int stop; /* the key at which the reader stops */
};

static size_t key_of(int i, char key[8])
{
	return (size_t)snprintf(key, 8, "%03d", i);
}

static bool check(void *arg, struct backend_value key, struct backend_value value)
{
	struct model *m = arg;
	char want[8];

	while (m->next < KEYS && !m->values[m->next])
		m->next++;
	EXPECT(m->next < KEYS);
	EXPECT_EQ(key_of(m->next, want), key.len);
	EXPECT_MEM_EQ(want, key.data, key.len);
	EXPECT_EQ(sizeof(int), value.len);
	EXPECT_MEM_EQ(&m->values[m->next], value.data, value.len);
	return m->next++ != m->stop;
}

static void read_and_check(struct backend *b, struct model *m, int from, int stop)
{
	struct backend_read r = {.b = b};
	char key[8];
	size_t len = key_of(from, key);

	m->next = from;
	m->stop = stop;
	backend_read_from(&r, BACKEND_KEY, (struct backend_value){key, len},
		(struct backend_value){0}, check, m);
	if (m->next <= stop)
		while (m->next < KEYS)
			EXPECT_EQ(0, m->values[m->next++]); /* none was left out */
	backend_read_end(&r);
}

/* Reads the keys from `first` to `last`. The end is the last key with its zero byte. */
static void read_up_to(struct backend *b, struct model *m, int first, int last)
{
	struct backend_read r = {.b = b};
	char first_key[8], last_key[8];
	const struct backend_value from = {first_key, key_of(first, first_key)};
	const struct backend_value end = {last_key, key_of(last, last_key) + 1};

	m->next = first;
	m->stop = KEYS;
	backend_read_from(&r, BACKEND_KEY, from, end, check, m);
	EXPECT(m->next <= last + 1);
	while (m->next <= last)
		EXPECT_EQ(0, m->values[m->next++]);
	backend_read_end(&r);
}

/* A pair may be in the file, in the flushing batch, in the current batch, or in several. */
TEST(backend_reads_in_order_without_waiting)
{
	struct testdb e = testdb_make(0);
	struct model m = {0};
	char key[8];

	srand(1);
	for (int n = 1; n < ROUNDS; n++) {
		int i = rand() % KEYS;
		size_t len = key_of(i, key);
		m.values[i] = rand() % 3 ? n : 0;
		if (m.values[i])
			backend_put(e.b, BACKEND_KEY, key, len, &n, sizeof n);
		else
			backend_delete(e.b, BACKEND_KEY, key, len);
		backend_put(e.b, BACKEND_META, key, len, "other", 5);
		if (rand() % 8 == 0)
			backend_commit(e.b);
		read_and_check(e.b, &m, rand() % KEYS, rand() % (2 * KEYS));
		int first = rand() % KEYS;
		read_up_to(e.b, &m, i, i);
		read_up_to(e.b, &m, first, first);
		read_up_to(e.b, &m, first, first + rand() % (KEYS - first));
	}
	testdb_free(&e);
}
