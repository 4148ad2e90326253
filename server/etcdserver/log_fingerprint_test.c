/* SPDX-License-Identifier: Apache-2.0 */
#include "server/etcdserver/log_fingerprint.h"

#include <stdlib.h>
#include <string.h>

#include "raft/raftpb/pb_wire.h"
#include "raft/test/runner.h"
#include "server/api/raft_request.h"

/* Adds entries of one history up to `same`, and of another history after it, all in one term. */
static void add(
	struct log_fingerprint *p, raft_index from, raft_index to, raft_index same, char other)
{
	for (raft_index i = from; i <= to; i++) {
		char data[] = {PB_BYTES(RAFT_REQUEST_PUT), (char)i, i > same ? other : 0};
		log_fingerprint_add(p,
			&(struct raft_entry){
				.index = i, .term = 2, .data = data, .len = sizeof data},
			1);
	}
}

static struct log_fingerprint make(raft_index from, raft_index to, raft_index same, char other)
{
	struct log_fingerprint p;

	log_fingerprint_init(&p);
	log_fingerprint_reset(&p, from);
	add(&p, from + 1, to, same, other);
	return p;
}

/* Reports whether both members accept the other's log. */
static bool fit(struct log_fingerprint *a, struct log_fingerprint *b)
{
	char *ours = log_fingerprint_encode(a), *theirs = log_fingerprint_encode(b);
	bool fits = log_fingerprint_matches(a, theirs) && log_fingerprint_matches(b, ours);

	free(ours);
	free(theirs);
	return fits;
}

static bool fit_and_free(struct log_fingerprint a, struct log_fingerprint b)
{
	bool fits = fit(&a, &b);

	log_fingerprint_destroy(&a);
	log_fingerprint_destroy(&b);
	return fits;
}

TEST(log_fingerprint_of_one_history)
{
	enum { ALL = 300 };

	EXPECT(fit_and_free(make(0, 0, ALL, 0), make(0, 9, ALL, 0)));
	EXPECT(fit_and_free(make(0, ALL, ALL, 0), make(0, 100, ALL, 0)));
	EXPECT(fit_and_free(make(40, 50, ALL, 0), make(7, 200, ALL, 0)));
	EXPECT(fit_and_free(make(100, 200, ALL, 0), make(7, 100, ALL, 0)));
	EXPECT(fit_and_free(make(100, 200, ALL, 0), make(7, 90, 50, 'x'))); /* no overlap */
}

TEST(log_fingerprint_of_two_histories)
{
	/* the longer log shows the difference, wherever it begins and however long it is */
	for (raft_index same = 0; same < 100; same += 9)
		for (raft_index more = 0; more < 200; more += 19)
			EXPECT(!fit_and_free(
				make(0, 100, same, 'x'), make(0, 100 + more, same, 'y')));
	EXPECT(!fit_and_free(make(40, 51, 50, 'x'), make(45, 200, 50, 'y')));
}

TEST(log_fingerprint_of_two_origins)
{
	struct log_fingerprint a = make(0, 3, 3, 0), b = make(3, 3, 3, 0);

	a.origin = 1;
	EXPECT(fit(&a, &b)); /* b was added later */
	b.origin = 20;
	EXPECT(!fit(&a, &b));
	a.origin = b.origin;
	EXPECT(fit_and_free(a, b));
}

TEST(log_fingerprint_of_entries_that_may_differ)
{
	static const struct {
		enum raft_entry_type type;
		const char *ours, *theirs;
	} one[] = {
		{RAFT_ENTRY_CONF_CHANGE, "\"a", "\"b"},            /* another name for a member */
		{RAFT_ENTRY_NORMAL, "\x12v2", ""},                 /* of etcd's older API */
		{RAFT_ENTRY_NORMAL, "\xe2\x44$2a", "\xe2\x44$2b"}, /* a user, with a password */
	};
	struct log_fingerprint a = make(0, 6, 6, 0), b = make(0, 6, 6, 0);

	for (size_t i = 0; i < sizeof one / sizeof *one; i++) {
		struct raft_entry e = {.type = one[i].type, .index = 7 + i, .term = 2};
		e.data = one[i].ours;
		e.len = (uint32_t)strlen(e.data);
		log_fingerprint_add(&a, &e, 1);
		e.data = one[i].theirs;
		e.len = (uint32_t)strlen(e.data);
		log_fingerprint_add(&b, &e, 1);
	}
	EXPECT(fit_and_free(a, b));
}

TEST(log_fingerprint_follows_the_log)
{
	struct log_fingerprint a = make(0, 100, 100, 0), b = make(0, 100, 90, 'x');

	log_fingerprint_compact(&a, 95); /* the earlier difference is forgotten */
	log_fingerprint_compact(&a, 20);
	EXPECT_EQ(95, a.first);
	EXPECT_EQ(6, a.n);
	EXPECT(!fit(&a, &b));
	log_fingerprint_compact(&a, 100);
	EXPECT(fit(&a, &b));
	add(&a, 99, 110, 200, 0); /* overlaps known entries */
	EXPECT_EQ(11, a.n);
	log_fingerprint_reset(&b, 105); /* a snapshot */
	add(&b, 106, 120, 200, 0);
	EXPECT(fit(&a, &b));
	add(&b, 121, 130, 0, 'x');
	EXPECT(fit(&a, &b));
	add(&a, 111, 130, 200, 0);
	EXPECT(!fit(&a, &b));
	for (const char *const *text = (const char *[]){"", "nonsense", "0 64:", "0 ", NULL}; *text;
		text++)
		EXPECT(log_fingerprint_matches(&a, *text));
	log_fingerprint_destroy(&a);
	log_fingerprint_destroy(&b);
}
