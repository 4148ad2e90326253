/* SPDX-License-Identifier: Apache-2.0 */
/* etcd's lessor_test.go in meaning, by a clock that the test turns; and the store's
 * side of leases. */
#include "server/lease/lessor.h"

#include <stdlib.h>
#include <string.h>

#include "raft/simulation/rng.h"
#include "raft/test/runner.h"
#include "server/mvcc/kvstore.h"
#include "server/test/testdir.h"

enum { MIN_TTL = 2 };

#define SECOND 1000000000ull

struct env {
	char *root, *path;
	struct backend *b;
	struct lessor *le;
	struct kvstore *s;
};

static void env_open(struct env *e)
{
	char *error;

	if (!backend_open(e->path, 0, &e->b, &error) ||
		!lessor_open(e->b, MIN_TTL, &e->le, &error) ||
		!kvstore_open_leased(e->b, lessor_key_put, e->le, &e->s, &error))
		FAIL("%s", error);
}

static struct env env_make(void)
{
	struct env e = {.root = testdir_make()};

	e.path = xasprintf("%s/db", e.root);
	env_open(&e);
	return e;
}

static void env_close(struct env *e)
{
	kvstore_close(e->s);
	lessor_close(e->le);
	EXPECT(backend_close(e->b));
}

static void env_free(struct env *e)
{
	env_close(e);
	testdir_remove(e->root);
	free(e->path);
}

static void put(struct env *e, const char *key, int64_t lease)
{
	struct kvstore_write tw;

	kvstore_write_begin(e->s, &tw);
	kvstore_put(&tw, key, strlen(key), "v", 1, lease);
	kvstore_write_end(&tw);
}

static void delete(struct env *e, const char *key, const char *end)
{
	struct kvstore_write tw;

	kvstore_write_begin(e->s, &tw);
	kvstore_delete_range(&tw, key, strlen(key), end, strlen(end));
	kvstore_write_end(&tw);
}

static int64_t grant(struct env *e, int64_t id, int64_t ttl, uint64_t now)
{
	int64_t granted = 0;

	EXPECT_EQ(LESSOR_OK, lessor_grant(e->le, id, ttl, now, &granted));
	return granted;
}

/* The keys of a lease, with commas. */
static const char *keys(struct env *e, int64_t id)
{
	static char text[256];
	size_t n;
	struct lessor_key *k = lessor_keys(e->le, id, &n);

	*text = 0;
	for (size_t i = 0; i < n; i++)
		snprintf(text + strlen(text), sizeof text - strlen(text), "%s%.*s", i ? "," : "",
			(int)k[i].len, (const char *)k[i].data);
	free(k);
	return text;
}

static int64_t remaining(struct env *e, int64_t id, uint64_t now)
{
	struct lessor_lease l;

	EXPECT(lessor_lookup(e->le, id, now, &l));
	return l.remaining_ttl;
}

/* --- keys ------------------------------------------------------------------------ */

TEST(lease_items_are_in_one_list)
{
	enum { KEYS = 500, LEASES = 7 };
	struct env e = env_make();
	int64_t where[KEYS] = {0};
	struct lessor_lease l;
	size_t n = 0;

	srandom(2);
	for (int64_t id = 1; id <= LEASES; id++)
		grant(&e, id, 10, 0);
	for (int round = 0; round < 50000; round++) {
		int key = (int)(random() % KEYS);
		int64_t id = 1 + random() % LEASES, what = random() % 50;
		if (what == 0) {
			lessor_remove(e.le, id);
			grant(&e, id, 10, 0);
			for (int i = 0; i < KEYS; i++)
				if (where[i] == id)
					where[i] = 0;
		} else {
			where[key] = what <= 15 ? 0 : id;
			lessor_key_put(e.le, &key, sizeof key, where[key]);
		}
		key = (int)(random() % KEYS);
		EXPECT_EQ(where[key], lessor_lease_of(e.le, &key, sizeof key));
	}
	for (int64_t id = 1; id <= LEASES; id++) {
		EXPECT(lessor_lookup(e.le, id, 0, &l));
		n += l.n_keys;
		lessor_remove(e.le, id);
	}
	for (int key = 0; key < KEYS; key++) {
		n -= where[key] != 0;
		EXPECT_EQ(0, lessor_lease_of(e.le, &key, sizeof key));
	}
	EXPECT_EQ(0, n);
	env_free(&e);
}

/* --- what the log says ------------------------------------------------------------- */

TEST(lessor_grant)
{
	struct env e = env_make();
	int64_t ttl;

	EXPECT_EQ(60, grant(&e, 1, 60, 0));
	EXPECT_EQ(MIN_TTL, grant(&e, 2, 1, 0));
	EXPECT_EQ(MIN_TTL, grant(&e, -3, -5, 0));
	EXPECT_EQ(LESSOR_TTL_MAX, grant(&e, INT64_MIN, LESSOR_TTL_MAX, 0));
	EXPECT_EQ(LESSOR_EXISTS, lessor_grant(e.le, 1, 60, 0, &ttl));
	EXPECT_EQ(LESSOR_TTL_TOO_LARGE, lessor_grant(e.le, 5, LESSOR_TTL_MAX + 1, 0, &ttl));
	EXPECT_EQ(LESSOR_TTL_TOO_LARGE, lessor_grant(e.le, 1, INT64_MAX, 0, &ttl));
	EXPECT_EQ(LESSOR_NOT_FOUND, lessor_grant(e.le, 0, 60, 0, &ttl));
	EXPECT(!lessor_has(e.le, 5));
	EXPECT(!lessor_has(e.le, 0));
	EXPECT_EQ(4, lessor_count(e.le));
	env_free(&e);
}

TEST(lessor_min_ttl)
{
	EXPECT_EQ(2, lessor_min_ttl(100, 1000));
	EXPECT_EQ(8, lessor_min_ttl(100, 5000));
	EXPECT_EQ(1, lessor_min_ttl(10, 50));
	EXPECT_EQ(75, lessor_min_ttl(500, 50000));
}

TEST(lessor_remembers)
{
	struct env e = env_make();
	struct lessor_lease l;

	grant(&e, 1, 60, 0);
	grant(&e, -2, 9, 0);
	grant(&e, 3, 5, 0);
	lessor_checkpoint(e.le, -2, 4, true);
	lessor_checkpoint(e.le, 1, 4, false);
	lessor_checkpoint(e.le, 99, 4, true);
	lessor_remove(e.le, 3);
	env_close(&e);
	env_open(&e);
	EXPECT_EQ(2, lessor_count(e.le));
	EXPECT(!lessor_is_primary(e.le));
	EXPECT(lessor_lookup(e.le, 1, 5, &l));
	EXPECT_EQ(60, l.granted_ttl);
	/* Nobody leads: there is no end. As in etcd. */
	EXPECT_EQ(INT64_MAX / (int64_t)SECOND, l.remaining_ttl);
	lessor_promote(e.le, 100 * SECOND, SECOND);
	EXPECT_EQ(61, remaining(&e, 1, 100 * SECOND));
	EXPECT_EQ(5, remaining(&e, -2, 100 * SECOND));
	env_free(&e);
}

TEST(lessor_refuses_damage)
{
	static const struct {
		const char *key, *value;
		size_t len;
	} bad[] = {
		{"12345678", "", 0},                /* no id */
		{"12345678", "\x08\x01\x10", 3},    /* ends too soon */
		{"12345678", "\x0a\x01x", 3},       /* another type */
		{"1234567", "\x08\x01\x10\x3c", 4}, /* a short key */
		/* a TTL of 2^62 */
		{"12345678", "\x08\x01\x10\x80\x80\x80\x80\x80\x80\x80\x80\x40", 12},
	};

	for (size_t i = 0; i < sizeof bad / sizeof *bad; i++) {
		struct env e = env_make();
		char *error = NULL;
		backend_put(e.b, BACKEND_LEASE, bad[i].key, strlen(bad[i].key), bad[i].value,
			bad[i].len);
		env_close(&e);
		EXPECT(backend_open(e.path, 0, &e.b, &error));
		EXPECT(!lessor_open(e.b, MIN_TTL, &e.le, &error));
		EXPECT(strstr(error, "malformed") != NULL);
		free(error);
		EXPECT(backend_close(e.b));
		testdir_remove(e.root);
		free(e.path);
	}
}

/* --- keys ------------------------------------------------------------------------------ */

TEST(lessor_attach_detach)
{
	struct env e = env_make();

	grant(&e, 1, 60, 0);
	grant(&e, 2, 60, 0);
	put(&e, "a", 1);
	put(&e, "c", 1);
	put(&e, "b", 1);
	put(&e, "z", 0);
	EXPECT_STR_EQ("a,b,c", keys(&e, 1));
	EXPECT_EQ(1, lessor_lease_of(e.le, "a", 1));
	EXPECT_EQ(0, lessor_lease_of(e.le, "z", 1));
	put(&e, "a", 2); /* moves */
	put(&e, "b", 0); /* has none any more */
	put(&e, "c", 1); /* stays */
	EXPECT_STR_EQ("c", keys(&e, 1));
	EXPECT_STR_EQ("a", keys(&e, 2));
	delete (&e, "a", "z");
	EXPECT_STR_EQ("", keys(&e, 1));
	EXPECT_STR_EQ("", keys(&e, 2));
	put(&e, "a", 77); /* the caller checks; it does no harm */
	EXPECT_EQ(0, lessor_lease_of(e.le, "a", 1));
	put(&e, "a", 1);
	lessor_remove(e.le, 1);
	EXPECT_EQ(0, lessor_lease_of(e.le, "a", 1));
	env_free(&e);
}

TEST(lessor_attaches_again_at_restart)
{
	struct env e = env_make();

	for (int64_t id = 1; id <= 3; id++)
		grant(&e, id, 60, 0);
	put(&e, "stays", 1);
	put(&e, "moves", 1);
	put(&e, "moves", 2);
	put(&e, "loses", 1);
	put(&e, "loses", 0);
	put(&e, "dies", 1);
	delete (&e, "dies", "");
	put(&e, "again", 1);
	delete (&e, "again", "");
	put(&e, "again", 2);
	put(&e, "orphan", 3);
	delete (&e, "orphan", "");
	lessor_remove(e.le, 3);
	for (int i = 0; i < 2; i++) {
		EXPECT_STR_EQ("stays", keys(&e, 1));
		EXPECT_STR_EQ("again,moves", keys(&e, 2));
		EXPECT(!lessor_has(e.le, 3));
		env_close(&e);
		env_open(&e);
	}
	env_free(&e);
}

/* Against a plain table, with restarts. */
TEST_TIMEOUT(lessor_random_model, 30)
{
	enum { KEYS = 40, LEASES = 6, ROUNDS = 4000 };
	struct env e = env_make();
	int64_t of[KEYS] = {0}; /* lease + 1; 0: no key */
	bool there[LEASES + 1] = {false};
	char key[16];

	srandom(3);
	for (int round = 0; round < ROUNDS; round++) {
		int k = (int)(random() % KEYS);
		int64_t id = random() % (LEASES + 1);
		snprintf(key, sizeof key, "k%02d", k);
		switch (random() % 12) {
		case 0:
			delete (&e, key, "");
			of[k] = 0;
			break;
		case 1:
			if (!id)
				break;
			if (!there[id]) {
				grant(&e, id, 60, 0);
			} else { /* as lease_apply_revoke does */
				for (int i = 0; i < KEYS; i++) {
					if (of[i] != id + 1)
						continue;
					snprintf(key, sizeof key, "k%02d", i);
					delete (&e, key, "");
					of[i] = 0;
				}
				lessor_remove(e.le, id);
			}
			there[id] = !there[id];
			break;
		case 2:
			if (random() % 20 == 0) {
				env_close(&e);
				env_open(&e);
			}
			break;
		default:
			id = there[id] ? id : 0;
			put(&e, key, id);
			of[k] = id + 1;
		}
		for (int i = 0; i < KEYS; i++) {
			snprintf(key, sizeof key, "k%02d", i);
			EXPECT_EQ(of[i] ? of[i] - 1 : 0, lessor_lease_of(e.le, key, 3));
		}
	}
	env_free(&e);
}

/* --- time -------------------------------------------------------------------------------- */

TEST(lessor_expiry)
{
	struct env e = env_make();
	int64_t ids[10];
	uint64_t t = 1000 * SECOND;

	grant(&e, 1, 10, t);
	EXPECT_EQ(UINT64_MAX, lessor_due_ns(e.le));
	lessor_promote(e.le, t, SECOND);
	EXPECT(lessor_is_primary(e.le));
	EXPECT_EQ(t + 11 * SECOND, lessor_due_ns(e.le));
	grant(&e, 2, 5, t);
	EXPECT_EQ(t + 5 * SECOND, lessor_due_ns(e.le));
	EXPECT_EQ(0, lessor_expired(e.le, t + 5 * SECOND - 1, 7 * SECOND, ids, 10));
	EXPECT_EQ(1, lessor_expired(e.le, t + 5 * SECOND, 7 * SECOND, ids, 10));
	EXPECT_EQ(2, ids[0]);
	/* Not again until it is time to try again. */
	EXPECT_EQ(0, lessor_expired(e.le, t + 5 * SECOND + 1, 7 * SECOND, ids, 10));
	EXPECT_EQ(2, lessor_expired(e.le, t + 12 * SECOND, 7 * SECOND, ids, 10));
	EXPECT_EQ(1, ids[0]);
	EXPECT_EQ(2, ids[1]);
	EXPECT_EQ(-7, remaining(&e, 2, t + 12 * SECOND));
	EXPECT_EQ(0, remaining(&e, 2, t + 5 * SECOND + SECOND / 2));
	lessor_remove(e.le, 2);
	lessor_remove(e.le, 1);
	EXPECT_EQ(UINT64_MAX, lessor_due_ns(e.le));
	env_free(&e);
}

TEST(lessor_renew)
{
	struct env e = env_make();
	int64_t ttl = 0;

	grant(&e, 1, 10, 0);
	EXPECT_EQ(LESSOR_NOT_PRIMARY, lessor_renew(e.le, 1, 0, &ttl));
	lessor_promote(e.le, 0, 0);
	EXPECT_EQ(LESSOR_NOT_FOUND, lessor_renew(e.le, 9, 0, &ttl));
	EXPECT_EQ(LESSOR_OK, lessor_renew(e.le, 1, 9 * SECOND, &ttl));
	EXPECT_EQ(10, ttl);
	EXPECT_EQ(19 * SECOND, lessor_due_ns(e.le));
	EXPECT_EQ(LESSOR_EXPIRED, lessor_renew(e.le, 1, 19 * SECOND, &ttl));
	lessor_demote(e.le);
	EXPECT_EQ(UINT64_MAX, lessor_due_ns(e.le));
	EXPECT_EQ(LESSOR_NOT_PRIMARY, lessor_renew(e.le, 1, 19 * SECOND, &ttl));
	/* The next leader gives it all its time. */
	lessor_promote(e.le, 100 * SECOND, SECOND);
	EXPECT_EQ(11, remaining(&e, 1, 100 * SECOND));
	env_free(&e);
}

TEST(lessor_delay_postpones_expiry_but_revives_no_lease)
{
	struct env e = env_make();
	int64_t ttl = 0;
	int64_t id = 0;

	lessor_promote(e.le, 0, 0);
	grant(&e, 1, 10, 0);
	lessor_set_delay(e.le, 5 * SECOND);
	EXPECT_EQ(0, lessor_expired(e.le, 14 * SECOND, SECOND, &id, 1));
	EXPECT_EQ(LESSOR_OK, lessor_renew(e.le, 1, 14 * SECOND, &ttl));
	EXPECT_EQ(1, lessor_expired(e.le, 29 * SECOND, SECOND, &id, 1));
	lessor_set_delay(e.le, 20 * SECOND);
	EXPECT_EQ(LESSOR_EXPIRED, lessor_renew(e.le, 1, 30 * SECOND, &ttl));
	env_free(&e);
}

TEST(lessor_list_by_expiry)
{
	struct env e = env_make();
	size_t n;

	lessor_promote(e.le, 0, 0);
	grant(&e, 1, 30, 0);
	grant(&e, 2, 10, 0);
	grant(&e, 3, 20, 0);
	grant(&e, 4, 10, 0);
	int64_t *ids = lessor_list(e.le, &n);
	EXPECT_EQ(4, n);
	EXPECT_EQ(2, ids[0]);
	EXPECT_EQ(4, ids[1]);
	EXPECT_EQ(3, ids[2]);
	EXPECT_EQ(1, ids[3]);
	free(ids);
	env_free(&e);
}

struct counter {
	struct lessor_waiter w; /* first */
	int gone, given_up;
};

static void count(struct lessor_waiter *w, bool gone)
{
	struct counter *c = (struct counter *)w;

	*(gone ? &c->gone : &c->given_up) += 1;
}

TEST(lessor_waiters_are_told_once)
{
	struct env e = env_make();
	struct counter c[4] = {
		{.w.done = count}, {.w.done = count}, {.w.done = count}, {.w.done = count}};

	lessor_promote(e.le, 0, 0);
	for (int64_t id = 1; id <= 3; id++)
		grant(&e, id, 10, 0);
	lessor_wait(e.le, 1, &c[0].w);
	lessor_wait(e.le, 1, &c[1].w);
	lessor_wait(e.le, 2, &c[2].w);
	lessor_remove(e.le, 1);
	EXPECT_EQ(1, c[0].gone);
	EXPECT_EQ(1, c[1].gone);
	EXPECT_EQ(0, c[2].gone + c[2].given_up);
	lessor_demote(e.le);
	EXPECT_EQ(1, c[2].given_up);
	lessor_wait(e.le, 3, &c[3].w);
	lessor_dismiss(e.le);
	EXPECT_EQ(1, c[3].given_up);
	lessor_remove(e.le, 2);
	lessor_remove(e.le, 3);
	EXPECT_EQ(0, c[2].gone + c[3].gone);
	env_free(&e);
}

/* etcd's TestLessorExtendPileup in meaning. */
TEST(lessor_spreads_what_would_pile_up)
{
	enum { N = 5000, TTL = 10 };
	struct env e = env_make();
	static int64_t ids[N];
	size_t total = 0;

	for (int64_t id = 1; id <= N; id++)
		grant(&e, id, TTL, 0);
	lessor_promote(e.le, 0, 0);
	for (uint64_t s = 0; total < N; s++) {
		size_t n = lessor_expired(e.le, s * SECOND, 1000 * SECOND, ids, N);
		EXPECT(n <= LESSOR_REVOKE_RATE);
		EXPECT(s >= TTL || n == 0);
		EXPECT(s < TTL + 2 * N / LESSOR_REVOKE_RATE);
		total += n;
	}
	EXPECT_EQ(N, total);
	env_free(&e);
}

/* Seeks each key of a lease, and the gap after it. */
static void expect_seek_finds_all_keys(struct lessor *le, int64_t id)
{
	size_t n;
	struct lessor_key *all = lessor_keys(le, id, &n);
	unsigned char after[3] = {0};
	struct lessor_key from = {0};

	for (size_t i = 0; i < n; i++) {
		struct lessor_key next = lessor_seek_key(le, id, from);
		struct lessor_key same = lessor_seek_key(le, id, all[i]);
		EXPECT(next.len == 2 && memcmp(next.data, all[i].data, 2) == 0);
		EXPECT(same.data == next.data);
		memcpy(after, next.data, 2);
		from = (struct lessor_key){after, sizeof after};
	}
	EXPECT(!lessor_seek_key(le, id, from).data);
	free(all);
}

TEST(lessor_seek_follows_the_keys)
{
	struct env e = env_make();
	struct rng rng = {1};

	grant(&e, 1, 10, 0);
	grant(&e, 2, 10, 0);
	for (int i = 0; i < 15000; i++) {
		uint16_t key = (uint16_t)rng_below(&rng, 400);
		bool shrinking = i / 3000 % 2;
		lessor_key_put(e.le, &key, sizeof key, shrinking ? 0 : rng_below(&rng, 3));
		if (i % 10 == 0)
			expect_seek_finds_all_keys(e.le, 1 + rng_below(&rng, 3));
	}
	env_free(&e);
}
