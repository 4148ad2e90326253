/* SPDX-License-Identifier: Apache-2.0 */
#include "server/test/testready.h"

#include <sys/stat.h>

#include "raft/test/runner.h"
#include "server/base/dirs.h"
#include "server/test/testdir.h"

enum { MAX_INDEX = 64, MAX_STEPS = 4, MAX_POWER_CUTS = 64 };

/* --- the Readys ----------------------------------------------------------------------- */

/* A message of the peer. Terms and indexes count from the follower's first term and commit index. */
struct step {
	enum raft_message_type type;
	raft_term term;
	raft_index index;   /* of a snapshot, or the one before the entries */
	raft_term log_term; /* at that index */
	unsigned entries;
	raft_index commit;
};

/* Each Ready begins where the one before has ended. MsgTimeoutNow makes the follower campaign. */
static const struct ready {
	const char *name;
	struct step steps[MAX_STEPS];
} readys[] = {
	{"a new term and entries", {{MSG_APP, .term = 1, .entries = 6, .commit = 1}}},
	{"all at once, with a snapshot inside the old log",
		{
			{MSG_TIMEOUT_NOW, .term = 1},
			{MSG_VOTE, .term = 4},
			{MSG_SNAP, .term = 4, .index = 3, .log_term = 3},
			{MSG_APP, .term = 4, .index = 3, .log_term = 3, .entries = 3, .commit = 5},
		}},
	{"only entries", {{MSG_APP, .term = 4, .index = 6, .log_term = 4, .entries = 3}}},
	{"entries that replace more entries, and a campaign",
		{
			{MSG_APP, .term = 5, .index = 5, .log_term = 4, .entries = 3, .commit = 7},
			{MSG_TIMEOUT_NOW, .term = 5},
		}},
	{"only a snapshot", {{MSG_SNAP, .term = 6, .index = 10, .log_term = 6}}},
	{"only a campaign", {{MSG_TIMEOUT_NOW, .term = 6}}},
	{"only a term", {{MSG_APP, .term = 8, .index = 10, .log_term = 6}}},
	{"only a vote", {{MSG_VOTE, .term = 8}}},
	{"a snapshot and entries, without a new term",
		{
			{MSG_SNAP, .term = 8, .index = 12, .log_term = 8},
			{MSG_APP, .term = 8, .index = 12, .log_term = 8, .entries = 4,
				.commit = 13},
		}},
	{"a snapshot that ends a longer log", {{MSG_SNAP, .term = 9, .index = 14, .log_term = 9}}},
};

/* --- the state of a node -------------------------------------------------------------- */

struct state {
	struct raft_hard_state hs;
	raft_index base, last;      /* the log has the entries after base, up to last */
	raft_term terms[MAX_INDEX]; /* by index, from base to last; the others mean nothing */
	raft_index applied, snapshot;
};

static const struct testready_server *server;
static const char *dir;
static struct state origin;

/* The place of the test, for its failures. */
static char place[512];

#define DEMAND(condition)                                                                          \
	do {                                                                                       \
		if (!(condition))                                                                  \
			FAIL("%s: expected %s", place, #condition);                                \
	} while (0)

static struct raft_buf *payload_of(raft_index index, raft_term term)
{
	char text[64];

	snprintf(text, sizeof text, "entry %llu of term %llu", index, term);
	return server->payload(text);
}

static void expect_payloads(struct raft_storage *log, const struct state *s)
{
	raft_index first = s->base + 1;
	struct raft_entries entries = {0};

	if (first <= s->last)
		EXPECT_EQ(RAFT_OK,
			log->ops->entries(log, first, s->last + 1, RAFT_NO_LIMIT, &entries));
	for (uint32_t i = 0; i < entries.len; i++) {
		const struct raft_entry *e = &entries.v[i];
		if (e->term <= origin.hs.term)
			continue; /* the server had it before the test */
		struct raft_buf *payload = payload_of(e->index, e->term);
		DEMAND(e->len == payload->len && memcmp(e->data, payload->data, e->len) == 0);
		raft_buf_unref(payload);
	}
	raft_entries_free(&entries);
}

static struct state state_of(struct testready_node node)
{
	struct state s = {.applied = node.applied, .snapshot = node.snapshot};

	s.hs = raft_rawnode_basic_status(node.rn).hard_state;
	node.log->ops->first_index(node.log, &s.base);
	s.base--;
	node.log->ops->last_index(node.log, &s.last);
	DEMAND(s.last < MAX_INDEX);
	for (raft_index i = s.base; i <= s.last; i++)
		EXPECT_EQ(RAFT_OK, node.log->ops->term(node.log, i, &s.terms[i]));
	return s;
}

/* Opens the server. The caller closes it. */
static struct state start(void)
{
	struct testready_node node = server->open();
	struct state s = state_of(node);

	expect_payloads(node.log, &s);
	return s;
}

/* --- the messages --------------------------------------------------------------------- */

static struct raft_message message_of(const struct step *step)
{
	struct raft_message m = {.type = step->type,
		.from = server->peer,
		.to = server->self,
		.term = origin.hs.term + step->term};
	raft_index index = origin.hs.commit + step->index;
	raft_term log_term = step->index ? origin.hs.term + step->log_term : origin.terms[index];

	if (step->type == MSG_VOTE) { /* no log is more up to date, even after a torn Ready */
		m.index = MAX_INDEX;
		m.log_term = m.term;
	} else if (step->type == MSG_SNAP) {
		const struct raft_snapshot_metadata md = {.index = index, .term = log_term};
		m.snapshot = raft_snapshot_new(&md, NULL);
	} else if (step->type == MSG_APP) {
		m.index = index;
		m.log_term = log_term;
		m.commit = origin.hs.commit + step->commit;
	}
	for (unsigned i = 1; i <= step->entries; i++) {
		struct raft_buf *buf = payload_of(index + i, m.term);
		const struct raft_entry e = {.term = m.term,
			.index = index + i,
			.data = buf->data,
			.len = buf->len,
			.buf = buf};
		raft_entries_push(&m.entries, &e);
		raft_buf_unref(buf);
	}
	return m;
}

static struct raft_messages messages_of(const struct ready *ready)
{
	struct raft_messages messages = {0};

	for (size_t i = 0; i < MAX_STEPS && ready->steps[i].term; i++) {
		struct raft_message m = message_of(&ready->steps[i]);
		raft_messages_push(&messages, &m);
	}
	return messages;
}

/* Does to s what a follower does when it accepts m. */
static void accept_message(struct state *s, const struct raft_message *m)
{
	if (m->term > s->hs.term)
		s->hs = (struct raft_hard_state){.term = m->term, .commit = s->hs.commit};
	if (m->type == MSG_TIMEOUT_NOW) {
		s->hs.term++;
		s->hs.vote = server->self;
	}
	if (m->type == MSG_VOTE)
		s->hs.vote = m->from;
	if (m->snapshot) {
		s->base = s->last = s->snapshot = s->hs.commit = m->snapshot->metadata.index;
		s->terms[s->base] = m->snapshot->metadata.term;
	}
	for (uint32_t i = 0; i < m->entries.len; i++) {
		s->last = m->entries.v[i].index;
		s->terms[s->last] = m->entries.v[i].term;
	}
	if (m->commit > s->hs.commit)
		s->hs.commit = m->commit;
}

/* --- what a node promises ------------------------------------------------------------- */

struct promises {
	raft_term term; /* the highest one in a vote, a request for one, or an acknowledgement */
	raft_term vote_term; /* of the last vote, for itself or for the peer; 0: none */
	raft_id vote;
	raft_index match; /* the highest acknowledged index; 0: none */
};

struct power_cut {
	struct testcrash_image image;
	struct promises promises; /* up to then */
};

/* A server's work on one Ready. */
struct run {
	struct promises promises;
	bool only_end; /* the power is cut only after the work */
	struct power_cut power_cuts[MAX_POWER_CUTS];
	size_t n_power_cuts;
};

static struct run *recorded; /* guarded by testcrash_lock; NULL: nothing is recorded */

static void note_promise(struct promises *p, const struct raft_message *m)
{
	if (m->type != MSG_VOTE && m->type != MSG_VOTE_RESP && m->type != MSG_APP_RESP)
		return;
	if (m->term > p->term)
		p->term = m->term;
	if (m->reject)
		return;
	if (m->type == MSG_APP_RESP && m->index > p->match)
		p->match = m->index;
	if (m->type != MSG_APP_RESP && m->term >= p->vote_term) {
		p->vote_term = m->term;
		p->vote = m->type == MSG_VOTE ? server->self : m->to;
	}
}

void testready_sent(const struct raft_message *m)
{
	testcrash_lock();
	if (recorded)
		note_promise(&recorded->promises, m);
	testcrash_unlock();
}

static void add_power_cut(struct run *run)
{
	DEMAND(run->n_power_cuts < MAX_POWER_CUTS);
	struct power_cut *power_cut = &run->power_cuts[run->n_power_cuts++];
	power_cut->image = testcrash_take();
	power_cut->promises = run->promises;
}

void testready_cut_power(void)
{
	testcrash_lock();
	if (recorded && !recorded->only_end)
		add_power_cut(recorded);
	testcrash_unlock();
}

static void before_sync(void)
{
	if (server->flush_messages)
		server->flush_messages();
	testready_cut_power();
}

static void record_into(struct run *run)
{
	testcrash_lock();
	recorded = run;
	testcrash_unlock();
}

/* --- the checks ----------------------------------------------------------------------- */

/* The states before and after the Ready that is being tested. */
static struct state before, after;

/* Reports whether the log of s is a prefix of the other log, apart from compacted entries. */
static bool is_prefix(const struct state *s, const struct state *other)
{
	if (s->last < other->base || s->last > other->last)
		return false;
	for (raft_index i = s->base > other->base ? s->base : other->base; i <= s->last; i++)
		if (s->terms[i] != other->terms[i])
			return false;
	return true;
}

/* Returns: the last entry of the old log that the Ready does not replace. */
static raft_index last_kept(void)
{
	raft_index i = before.hs.commit;

	while (i >= after.base && i < before.last && i < after.last &&
		before.terms[i + 1] == after.terms[i + 1])
		i++;
	return i;
}

/* Reports whether s can no longer give another vote in that term. */
static bool remembers_vote(const struct state *s, raft_term term, raft_id vote)
{
	return !vote || s->hs.term > term || (s->hs.term == term && s->hs.vote == vote);
}

static void expect_safe(const struct state *s, const struct promises *promised)
{
	bool has_old_log = is_prefix(s, &before) && s->last == before.last;
	bool has_new_log = is_prefix(s, &after) && s->last >= last_kept();

	DEMAND(has_old_log || has_new_log);
	DEMAND(s->hs.commit <= (has_new_log ? after.hs.commit : last_kept()));
	DEMAND(s->base <= s->applied && s->applied <= s->hs.commit && s->hs.commit <= s->last);
	DEMAND(s->snapshot == (s->applied >= after.snapshot ? after.snapshot : before.snapshot));
	DEMAND(before.hs.term <= s->hs.term && s->hs.term <= after.hs.term);
	DEMAND(s->terms[s->hs.commit] <= s->hs.term);
	DEMAND(remembers_vote(s, before.hs.term, before.hs.vote));

	DEMAND(s->hs.term >= promised->term);
	DEMAND(remembers_vote(s, promised->vote_term, promised->vote));
	DEMAND(!promised->match || (has_new_log && s->last >= promised->match));
}

static void expect_complete(const struct state *s)
{
	DEMAND(s->hs.term == after.hs.term && s->hs.vote == after.hs.vote);
	DEMAND(is_prefix(s, &after) && s->last == after.last);
	DEMAND(s->snapshot == after.snapshot);
}

/* A server that answered nothing would keep all its promises. */
static void expect_answers(const struct promises *promised)
{
	bool has_voted = after.hs.term != before.hs.term || after.hs.vote != before.hs.vote;
	bool has_same_log = is_prefix(&before, &after) && before.last == after.last;

	DEMAND(promised->term == after.hs.term);
	if (has_voted && after.hs.vote)
		DEMAND(promised->vote_term == after.hs.term && promised->vote == after.hs.vote);
	DEMAND(has_same_log || promised->match == after.last);
}

/* --- the test ------------------------------------------------------------------------- */

/* Gives the Ready's messages to the open server, and closes it. The run's last power cut comes
 * just before that. */
static void record(const struct ready *ready, struct run *run, const char *scratch)
{
	struct raft_messages messages = messages_of(ready);

	testcrash_begin(dir, scratch, &server->log, before_sync);
	record_into(run);
	server->work(&messages);
	if (server->compact && !run->only_end)
		server->compact();
	record_into(NULL);
	add_power_cut(run);
	server->close();
	testcrash_end();
	raft_messages_free(&messages);
}

static void survive(const struct ready *ready, const struct promises *promised, int crashes);

/* Starts the server from each cut of an image, and repeats the Ready. */
static void try_cuts(const struct ready *ready, const struct power_cut *power_cut, int crashes)
{
	size_t len = strlen(place);

	for (size_t cut = 0; testcrash_restore(&power_cut->image, &server->log, cut, dir); cut++) {
		snprintf(place + len, sizeof place - len, ", cut %zu", cut);
		struct state s = start();
		expect_safe(&s, &power_cut->promises);
		survive(ready, &power_cut->promises, crashes - 1);
	}
}

/* The open server gets the Ready's messages. The power is cut during this work, and again during
 * the work after each restart: up to `crashes` times in a row. At last the server finishes, and the
 * power is cut once more. That state stays in the directory.
 * promised: by the server's earlier processes; NULL: it gets the messages for the first time. */
static void survive(const struct ready *ready, const struct promises *promised, int crashes)
{
	struct run run = {.only_end = crashes == 0};
	char *scratch = testdir_make();
	size_t len = strlen(place);

	if (promised)
		run.promises = *promised;
	record(ready, &run, scratch);
	if (!promised)
		expect_answers(&run.promises);
	for (size_t i = 0; crashes > 0 && i < run.n_power_cuts; i++) {
		snprintf(place + len, sizeof place - len, "; image %zu", i);
		try_cuts(ready, &run.power_cuts[i], crashes);
	}

	snprintf(place + len, sizeof place - len, "; in the end");
	testcrash_restore(&run.power_cuts[run.n_power_cuts - 1].image, &server->log, 0, dir);
	struct state s = start();
	expect_safe(&s, &run.promises);
	expect_complete(&s);
	server->close();

	for (size_t i = 0; i < run.n_power_cuts; i++)
		free(run.power_cuts[i].image.dir);
	testdir_remove(scratch);
}

void testready_run(const struct testready_server *tested, const char *directory)
{
	/* Two crashes in a row take some twenty times as long. */
	int crashes = runner_cases(5) == 5 ? 2 : 1;

	server = tested;
	dir = directory;
	origin = state_of(server->open());
	server->close();

	after = origin;
	for (size_t i = 0; i < sizeof readys / sizeof *readys; i++) {
		struct raft_messages messages = messages_of(&readys[i]);
		before = after;
		for (uint32_t j = 0; j < messages.len; j++)
			accept_message(&after, &messages.v[j]);
		raft_messages_free(&messages);

		snprintf(place, sizeof place, "%s", readys[i].name);
		start();
		survive(&readys[i], NULL, crashes);
	}
}
