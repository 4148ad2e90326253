/* SPDX-License-Identifier: Apache-2.0 */
/* Makes moves, records them, and catches their failures. */
#include "raft/test/checker/checker.h"

#include <setjmp.h>
#include <signal.h>
#include <stdarg.h>
#include <stdio.h>

struct counts counts;

static struct run current;
static jmp_buf on_failure;
static char verdict[VERDICT_BYTES];

void run_fail(const char *fmt, ...)
{
	va_list args;

	va_start(args, fmt);
	vsnprintf(verdict, sizeof(verdict), fmt, args);
	va_end(args);
	longjmp(on_failure, 1);
}

static void on_panic(const char *text)
{
	run_fail("panic: %s", text);
}

static void on_signal(int number)
{
	run_fail("%s", number == SIGSEGV ? "segmentation fault" : "failed assertion");
}

void run_catch_crashes(void)
{
	struct sigaction action = {.sa_handler = on_signal, .sa_flags = SA_NODEFER};

	raft_default_logger.level = RAFT_LOG_NONE;
	raft_panic_hook = on_panic;
	sigaction(SIGSEGV, &action, NULL);
	sigaction(SIGABRT, &action, NULL);
}

bool run_begin(void)
{
	counts.cases++;
	current.setup = setup;
	current.len = 0;
	if (setjmp(on_failure)) {
		findings_add(&current, verdict);
		return false;
	}
	app_begin();
	return true;
}

enum outcome run_try(struct move move)
{
	if (current.len == MOVES_MAX)
		state_exceeds("MOVES_MAX");
	current.moves[current.len] = move;
	current.len++;
	if (setjmp(on_failure)) {
		findings_add(&current, verdict);
		return OUTCOME_FAILED;
	}
	if (move_make(move))
		return OUTCOME_OK;
	current.len--;
	return OUTCOME_IMPOSSIBLE;
}

static bool settle(void)
{
	return run_try((struct move){.kind = MOVE_SETTLE}) == OUTCOME_OK;
}

static bool try_and_settle(struct move move)
{
	return run_try(move) != OUTCOME_FAILED && settle();
}

bool run_elect(void)
{
	if (!settle() || !try_and_settle((struct move){.kind = MOVE_TIME_OUT, .id = 1}))
		return false;
	if (!is_leader(1)) {
		findings_add(&current, "the first election fails without any fault");
		return false;
	}
	for (unsigned i = 1; i <= setup.learners; i++) {
		struct move add = {.kind = MOVE_CHANGE, .id = 1};

		add.change.role[setup.voters + i] = ROLE_LEARNER;
		if (!try_and_settle(add))
			return false;
	}
	return true;
}

void run_save(struct checkpoint *checkpoint)
{
	checkpoint->len = current.len;
	state_copy(&checkpoint->state, &state);
}

void run_restore(const struct checkpoint *checkpoint)
{
	current.len = checkpoint->len;
	state_copy(&state, &checkpoint->state);
}

static struct checkpoint before_probe;

static bool probe_read(unsigned id)
{
	run_save(&before_probe);
	if (!try_and_settle((struct move){.kind = MOVE_READ, .id = id}))
		return false;
	run_restore(&before_probe);
	return true;
}

static bool probe_recoveries(void)
{
	run_save(&before_probe);
	for (unsigned down = 0; down <= setup.nodes; down++) {
		enum outcome outcome = run_try((struct move){.kind = MOVE_RECOVER, .id = down});

		if (outcome == OUTCOME_FAILED)
			return false;
		if (outcome == OUTCOME_OK)
			run_restore(&before_probe);
	}
	return true;
}

bool run_probe(void)
{
	counts.states++;
	node_for_each(id)
		if (safety_is_stale_leader(id) && !probe_read(id))
			return false;
	if (!setup.demands_progress || !seen_add_recovery())
		return true;
	return probe_recoveries();
}

const char *run_replay(const struct run *run, bool prints)
{
	setup = run->setup;
	if (setjmp(on_failure))
		return verdict;
	app_begin();
	for (unsigned i = 0; i < run->len; i++) {
		if (prints)
			print_move(run->moves[i]);
		move_make(run->moves[i]);
	}
	return "";
}
