/* SPDX-License-Identifier: Apache-2.0 */
#include "tests_cases.h"

/* ---- The choice of cases ---- */

#define SAMPLE 200     /* other seeds run one of this many cases */
#define SAMPLE_3A 8    /* 3A has few cases */
#define LONG_ONE_IN 24 /* of these, one in so many has long logs, and one a long wait */
#define SMALL_SERVER_BYTES (256L << 10) /* a server of n times this size runs one case in n + 1 */
#define MAX_LEAKED_BYTES (64L << 20)
#define MAX_WAITING_BYTES (4L << 20) /* of the calls in one wait, which all stay in memory */

long cases_one_in = 1;
void (*cases_on_choice)(enum case_kind next);
static long server_bytes;

void cases_begin(enum features required)
{
	features = required;
	server_bytes = test_allocated_bytes() / cluster->count + (long)statics_bytes();
	buffer_output();
}

/* Each case makes new servers. A right server may have huge arrays, and may never free them. It
 * must not run out of time or memory here. */
static bool is_one_in(long one_in, long bytes_max)
{
	static long cases;
	static long bytes;

	if (run_has_passed || bytes > bytes_max)
		return false;
	if (chance_below(CHANCE_TEST, one_in) != 0)
		return false;
	cases++;
	if (server_bytes > SMALL_SERVER_BYTES || cases % 64 == 0) /* measuring is slow */
		bytes = test_allocated_bytes();
	return bytes <= bytes_max;
}

static long cost(void)
{
	return cases_one_in * (1 + server_bytes / SMALL_SERVER_BYTES);
}

static bool choose(enum case_kind kind, long one_in, long bytes_max)
{
	bool is_chosen = is_one_in(one_in, bytes_max);

	if (is_chosen) {
		shift = (struct shift){0};
		scale_forget();
	}
	if (cases_on_choice)
		cases_on_choice(is_chosen ? kind : NO_CASE);
	return is_chosen;
}

static bool choose_enumerated(int long_one_in)
{
	bool is_3a = features == WITH_TERMS;
	int kind;

	if (run_seed == FULL_SEED)
		return choose(CASE_OF_ONE_SEED, is_3a ? 1 : cost(), MAX_LEAKED_BYTES);
	if (!choose(CASE_OF_EACH_SEED, is_3a ? SAMPLE_3A : cost() * SAMPLE, MAX_LEAKED_BYTES))
		return false;
	shift_draw_terms();
	kind = any(long_one_in);
	if (kind == 0 && !is_3a)
		shift_draw_runs();
	if (kind == 1)
		shift_draw_ticks();
	return true;
}

bool case_is_chosen(void)
{
	return choose_enumerated(LONG_ONE_IN);
}

bool case_of_many_is_chosen(void)
{
	return choose_enumerated(16 * LONG_ONE_IN);
}

bool case_is_affordable(void)
{
	/* The enumeration leaves half of the memory. */
	return choose(CASE_OF_EACH_SEED, cost(), 2 * MAX_LEAKED_BYTES);
}

bool case_is_drawn(void)
{
	return run_seed != FULL_SEED && case_is_affordable();
}

/* ---- Logs and states ---- */

bool case_fits(const struct log *log, int longest)
{
	return log->length <= (features == WITH_TERMS ? 0 : longest);
}

void case_next_log(struct log *log)
{
	int length = log->length;
	int index = length;
	int term;

	while (index > 0 && term_at(log, index) == LAST_TERM)
		index--;
	if (index == 0) {
		log->length = 0;
		log_append(log, FIRST_TERM, length + 1);
		return;
	}
	term = term_at(log, index) + 1;
	log->length = index - 1;
	log_append(log, term, length - log->length);
}

void case_next_state(struct state *s)
{
	s->snapshot++;
	if (features == WITH_SNAPSHOTS && s->snapshot <= s->commit)
		return;
	s->snapshot = 0;
	s->commit++;
	if (s->commit <= s->log.length)
		return;
	s->commit = 0;
	case_next_log(&s->log);
}

struct state case_any_state(void)
{
	struct state s = {0};
	int states = 0;

	for (; case_fits(&s.log, ENTRIES); case_next_state(&s))
		states++;
	s = (struct state){0};
	for (int skipped = any(states); skipped > 0; skipped--)
		case_next_state(&s);
	return s;
}

int case_common_length(const struct log *a, const struct log *b)
{
	int n = 0;

	while (n < min(a->length, b->length) && term_at(a, n + 1) == term_at(b, n + 1))
		n++;
	return n;
}

/* A term has one leader. So after two logs of a cluster diverge, they share no term. */
bool case_can_coexist(const struct log *a, const struct log *b)
{
	int common = case_common_length(a, b);

	for (int i = common + 1; i <= a->length; i++)
		for (int j = common + 1; j <= b->length; j++)
			if (term_at(a, i) == term_at(b, j))
				return false;
	return true;
}

/* ---- Servers ---- */

struct question case_shift(struct question q)
{
	q.term = shift_term(q.term);
	q.log = shift_log(&q.log);
	q.prev = shift_index(q.prev);
	q.commit = shift_index(q.commit);
	return q;
}

static int leader_for(const struct server *server)
{
	return server->id == OTHER_LEADER ? 3 : OTHER_LEADER;
}

void case_begin(int servers)
{
	struct question q = {APPEND_ENTRIES, .term = shift_term(PREFIX_TERM)};

	model_begin(servers);
	if (servers > 1)
		shift_shorten_runs();
	q.log = shift_log(&q.log);
	if (q.term == PREFIX_TERM && q.log.length == 0)
		return;
	for (int id = servers; id >= 1; id--) {
		q.sender = leader_for(&cluster->server[id]);
		one_ask(&cluster->server[id], &q);
	}
}

/* If possible, the entries come from an earlier leader. Then the one of LAST_TERM can replace them. */
void case_enter(struct server *server, const struct state *s)
{
	int term = max(last_term(&s->log), LAST_TERM - 1);
	struct question q = {APPEND_ENTRIES, leader_for(server), term, s->log, .commit = s->commit};

	q = case_shift(q);
	one_ask(server, &q);
	q.prev = q.commit;
	q.log.length = q.commit;
	/* A server may apply one entry per tick. It must not start an election meanwhile. */
	for (int i = ENTRIES; i < q.commit && server->service.last_applied < q.commit; i++) {
		model_tick(server, HEARTBEAT_TICKS);
		one_ask(server, &q);
	}
	model_await_applied(server);
	q.term = shift_term(LAST_TERM);
	one_ask(server, &q);
	if (s->snapshot > 0)
		model_compact(server, shift_index(s->snapshot));
	model_await_compacted(server);
}

void case_wait(void)
{
	const struct model *m = model_of(ONE);
	enum role role = m->now.role;
	long long bytes_max = cluster->bytes + MAX_WAITING_BYTES;
	int ticks = 0;

	if (role == FOLLOWER && !m->now.leader)
		return; /* it would soon be a candidate */
	if (shift.ticks > 0)
		model_expire_matches(ONE);
	while (ticks < shift.ticks && one_is(role) && cluster->bytes < bytes_max) {
		if (role == CANDIDATE)
			ticks += one_campaign(ONE);
		else
			ticks += model_tick_until_active(ONE, HEARTBEAT_TICKS);
		if (role == FOLLOWER) {
			struct question q = one_heartbeat(m->term, m->commit_max, m->commit_max);

			one_ask(ONE, &q);
		}
	}
}
