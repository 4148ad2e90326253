/* SPDX-License-Identifier: Apache-2.0 */
#include "tests_cases.h"

#include <string.h>

/* ---- The choice of cases ---- */

#define FULL_SEED 1
#define SAMPLE 200                      /* other seeds run one of this many cases */
#define SMALL_SERVER_BYTES (256L << 10) /* a server of n times this size runs one case in n + 1 */
#define MAX_LEAKED_BYTES (64L << 20)

long cases_one_in = 1;
void (*cases_on_choice)(enum case_kind next);
static long server_bytes;

/* A server may print at each of millions of ticks. One write per line would take minutes. */
static void buffer_output(void)
{
	static char buffers[2][8 << 10];

	if (debug_number > 0)
		return; /* in gdb, each line should show at once */
	fflush(NULL);
	setvbuf(stdout, buffers[0], _IOFBF, sizeof(buffers[0]));
	setvbuf(stderr, buffers[1], _IOFBF, sizeof(buffers[1]));
}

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

	if (cases_on_choice)
		cases_on_choice(is_chosen ? kind : NO_CASE);
	return is_chosen;
}

bool case_is_chosen(void)
{
	long one_in = features == WITH_TERMS ? 1 : cost(); /* 3A has few cases */

	if (run_seed == FULL_SEED)
		return choose(CASE_OF_ONE_SEED, one_in, MAX_LEAKED_BYTES);
	return choose(CASE_OF_EACH_SEED, one_in * SAMPLE, MAX_LEAKED_BYTES);
}

bool case_is_affordable(void)
{
	/* The enumeration leaves half of the memory. */
	return choose(CASE_OF_EACH_SEED, cost(), 2 * MAX_LEAKED_BYTES);
}

/* ---- Logs and states ---- */

bool case_fits(const struct log *log, int longest)
{
	return log->length <= (features == WITH_TERMS ? 0 : longest);
}

void case_next_log(struct log *log)
{
	int i = log->length - 1;

	while (i >= 0 && log->terms[i] == '0' + LAST_TERM)
		i--;
	if (i >= 0) {
		memset(log->terms + i, log->terms[i] + 1, (size_t)(log->length - i));
		return;
	}
	log->length++;
	memset(log->terms, '0' + FIRST_TERM, (size_t)log->length);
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

int case_common_length(const struct log *a, const struct log *b)
{
	int n = 0;

	while (n < min(a->length, b->length) && a->terms[n] == b->terms[n])
		n++;
	return n;
}

/* A term has one leader. So after two logs of a cluster diverge, they share no term. */
bool case_can_coexist(const struct log *a, const struct log *b)
{
	int common = case_common_length(a, b);

	return !strpbrk(a->terms + common, b->terms + common);
}

/* If possible, the entries come from an earlier leader. Then the one of LAST_TERM can replace them. */
void case_enter(struct server *server, const struct state *s)
{
	int term = max(last_term(&s->log), LAST_TERM - 1);
	int leader = server->id == OTHER_LEADER ? 3 : OTHER_LEADER;
	struct question q = {APPEND_ENTRIES, leader, term, s->log, .commit = s->commit};

	one_ask(server, &q);
	model_await_applied(server);
	q.term = LAST_TERM;
	q.prev = s->commit;
	q.log.length = s->commit;
	one_ask(server, &q);
	if (s->snapshot > 0)
		model_compact(server, s->snapshot);
}
