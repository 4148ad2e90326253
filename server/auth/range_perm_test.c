/* SPDX-License-Identifier: Apache-2.0 */
/* etcd's range_perm_cache_test.go in meaning, and random permissions against a model
 * that looks at each key of a small world. */
#include "server/auth/range_perm.h"

#include <stdlib.h>
#include <string.h>

#include "raft/simulation/rng.h"
#include "raft/test/runner.h"
#include "server/base/bytes.h"

static const char from_key[] = "\0";

static void add(struct range_perm *p, const char *key, const char *end)
{
	range_perm_add(p, key, strlen(key), end, end == from_key ? 1 : strlen(end));
}

static bool covers(const struct range_perm *p, const char *key, const char *end)
{
	return range_perm_covers(p, key, strlen(key), end, end == from_key ? 1 : strlen(end));
}

TEST(range_perm_of_nothing)
{
	struct range_perm p = {0};

	range_perm_unite(&p);
	EXPECT(!covers(&p, "a", ""));
	EXPECT(!covers(&p, "a", from_key));
	range_perm_free(&p);
}

TEST(range_perm_key_interval)
{
	struct range_perm p = {0};

	add(&p, "d", "e");
	add(&p, "a", "c");
	add(&p, "x", "y");
	range_perm_unite(&p);
	EXPECT(covers(&p, "a", "c"));
	EXPECT(covers(&p, "d", "e"));
	EXPECT(!covers(&p, "a", "d"));
	EXPECT(!covers(&p, "a", "e"));
	EXPECT(covers(&p, "x", ""));
	EXPECT(!covers(&p, "y", ""));
	EXPECT(!covers(&p, "c", ""));
	EXPECT(!covers(&p, "x", from_key));
	range_perm_free(&p);
}

TEST(range_perm_touching)
{
	struct range_perm p = {0};

	add(&p, "c", "e");
	add(&p, "a", "b");
	add(&p, "b", "d");
	add(&p, "b", "c");
	range_perm_unite(&p);
	EXPECT_EQ(1, p.n);
	EXPECT(covers(&p, "a", "e"));
	EXPECT(!covers(&p, "a", "f"));
	range_perm_free(&p);
}

TEST(range_perm_from_key)
{
	struct range_perm p = {0};

	add(&p, "b", from_key);
	add(&p, "x", "y");
	range_perm_unite(&p);
	EXPECT_EQ(1, p.n);
	EXPECT(covers(&p, "b", from_key));
	EXPECT(covers(&p, "c", from_key));
	EXPECT(covers(&p, "z", "zz"));
	EXPECT(!covers(&p, "a", from_key));
	EXPECT(!covers(&p, "a", "c"));
	range_perm_free(&p);
}

TEST(range_perm_one_key)
{
	struct range_perm p = {0};

	add(&p, "a", "");
	range_perm_unite(&p);
	EXPECT(covers(&p, "a", ""));
	EXPECT(!covers(&p, "aa", ""));
	/* ["a", "a\0") holds just that key */
	EXPECT(range_perm_covers(&p, "a", 1, "a\0", 2));
	EXPECT(!range_perm_covers(&p, "a\0", 2, "", 0));
	EXPECT(!covers(&p, "a", "b"));
	/* the next key, one by one */
	range_perm_add(&p, "a\0", 2, "", 0);
	range_perm_unite(&p);
	EXPECT_EQ(1, p.n);
	EXPECT(range_perm_covers(&p, "a", 1, "a\0\0", 3));
	range_perm_free(&p);
}

TEST(range_perm_that_makes_no_sense)
{
	struct range_perm p = {0};

	add(&p, "", from_key);
	add(&p, "", "x");
	add(&p, "", "");
	add(&p, "z", "a");
	add(&p, "m", "m");
	range_perm_unite(&p);
	EXPECT_EQ(0, p.n);
	EXPECT(!covers(&p, "m", ""));
	EXPECT(!covers(&p, "", from_key));
	range_perm_free(&p);
}

/* --- random ------------------------------------------------------------------------ */

/* The keys are strings of up to two letters out of three, in order; an interval is
 * two positions in that list, the second one possibly behind its end. */
enum { LETTERS = 3, KEYS = LETTERS + LETTERS * LETTERS };

static char keys[KEYS][3];

static void make_keys(void)
{
	int n = 0;

	for (int a = 0; a < LETTERS; a++) {
		keys[n++][0] = (char)('a' + a);
		for (int b = 0; b < LETTERS; b++, n++) {
			keys[n][0] = (char)('a' + a);
			keys[n][1] = (char)('a' + b);
		}
	}
}

struct interval {
	int begin, end; /* end KEYS: none */
	bool point;
};

static struct interval draw(unsigned *seed)
{
	struct interval i = {.begin = rand_r(seed) % KEYS, .point = rand_r(seed) % 3 == 0};

	i.end = i.point ? i.begin + 1 : rand_r(seed) % (KEYS + 1);
	return i;
}

static const char *end_text(const struct interval *i)
{
	return i->point ? "" : i->end == KEYS ? from_key : keys[i->end];
}

/* All keys of the world in the interval are allowed; and, as there are more keys than
 * those of this world, the allowed intervals touch. */
static bool model_covers(const struct interval *perms, int n, const struct interval *i)
{
	int at = i->begin;
	bool grown = true;

	if (i->point) {
		for (int k = 0; k < n; k++)
			if (perms[k].begin <= at && at < perms[k].end)
				return true;
		return false;
	}
	if (i->begin >= i->end) /* an empty range: in what holds its first key? */
		return model_covers(perms, n, &(struct interval){i->begin, 0, true});
	while (at < i->end && grown) {
		grown = false;
		for (int k = 0; k < n; k++)
			if (!perms[k].point && perms[k].begin <= at && perms[k].end > at) {
				at = perms[k].end;
				grown = true;
			}
	}
	return at >= i->end;
}

TEST(range_perm_random)
{
	unsigned seed = 7;

	make_keys();
	for (int round = 0; round < 3000; round++) {
		struct range_perm p = {0};
		struct interval perms[6];
		int n = rand_r(&seed) % 6;
		for (int k = 0; k < n; k++) {
			perms[k] = draw(&seed);
			add(&p, keys[perms[k].begin], end_text(&perms[k]));
		}
		range_perm_unite(&p);
		for (int k = 0; k < 30; k++) {
			struct interval i = draw(&seed);
			if (!i.point && i.end < i.begin)
				continue; /* as etcd's; see the comparison with it */
			EXPECT_EQ(model_covers(perms, n, &i),
				covers(&p, keys[i.begin], end_text(&i)));
		}
		range_perm_free(&p);
	}
}

/* A set of keys of one byte. */
struct byte_set {
	uint8_t keys[256];
	size_t n, seeks;
};

static bool seek_byte(void *set, const uint8_t **key, size_t *key_len)
{
	struct byte_set *s = set;

	s->seeks++;
	for (size_t i = 0; i < s->n; i++) {
		if (bytes_compare(&s->keys[i], 1, *key, *key_len) >= 0) {
			*key = &s->keys[i];
			*key_len = 1;
			return true;
		}
	}
	return false;
}

TEST(range_perm_covers_a_set_with_one_seek_per_interval)
{
	struct rng rng = {1};

	for (int round = 0; round < 3000; round++) {
		struct range_perm p = {0};
		struct byte_set set = {0};
		bool all_allowed = true;

		for (int i = 0; i < round % 8; i++) {
			uint8_t key = (uint8_t)rng_next(&rng);
			uint8_t end = rng_chance(&rng, 100) ? 0 : (uint8_t)(key + round % 50);
			range_perm_add(&p, &key, 1, &end, rng_below(&rng, 2));
		}
		range_perm_unite(&p);
		for (int i = 0; i < 256; i++) {
			uint8_t key = (uint8_t)i;
			bool allowed = range_perm_covers(&p, &key, 1, NULL, 0);
			if (!rng_chance(&rng, allowed ? 800 : 3))
				continue;
			set.keys[set.n++] = key;
			all_allowed = all_allowed && allowed;
		}
		EXPECT_EQ(all_allowed, range_perm_covers_set(&p, seek_byte, &set));
		EXPECT(set.seeks <= p.n + 1);
		range_perm_free(&p);
	}
}
