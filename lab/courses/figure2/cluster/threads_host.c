/* SPDX-License-Identifier: Apache-2.0 */
/* Connects the runtime of ../threads/ with a real server. It has no pauses, and finds no races. */
#include "../threads/runtime.h"

#include <stdlib.h>
#include <strings.h>
#include <unistd.h>

/* Callbacks of c_raft.py. Each reports an event, and ends the server. */
void (*threads_on_failure)(const char *text, const char *quotes);
void (*threads_on_missing)(const char *function);

bool host_is_chinese(void)
{
	const char *language = getenv("RAFTLAB_LANG");

	return language && strncasecmp(language, "zh", 2) == 0;
}

bool host_finds_races(void)
{
	return false;
}

void host_make_node(struct peers *peers, int me)
{
	(void)peers;
	node_new(me, me, (unsigned long)getpid(), false);
}

void host_note_step(void) {}

void host_end_event(const struct request_io *request)
{
	(void)request;
}

bool host_stops_at(enum slip slip, const char *thread, struct place place, const char *other_thread,
	struct place other_place)
{
	(void)slip;
	(void)thread;
	(void)place;
	(void)other_thread;
	(void)other_place;
	return true;
}

void host_note_own_lock(void) {}

void host_warn_of_orders(struct place first, struct place second)
{
	(void)first;
	(void)second;
}

void host_pause(long ms)
{
	(void)ms;
}

static unsigned long mix(unsigned long hash, int value)
{
	hash = (hash ^ (unsigned)value) * 0x9e3779b97f4a7c15UL;
	return hash ^ hash >> 32;
}

/* An answer carries only the arguments of its call. Two calls with the same arguments may get each
 * other's answers, which is harmless. */
unsigned long host_call_number(int kind, int peer, const void *args, bool is_answer)
{
	const struct append_entries_args *append = args;
	const struct install_snapshot_args *install = args;
	const int *term = args;
	unsigned long hash = mix(mix(mix(0, kind), peer), *term);

	(void)is_answer;
	if (kind == APPEND)
		return mix(mix(mix(hash, append->prev_log_index), append->n_entries),
			append->leader_commit);
	return kind == INSTALL ? mix(hash, install->last_included_index) : hash;
}

_Noreturn void host_fail(const char *text)
{
	threads_on_failure(text, place_quotes);
	abort();
}

_Noreturn void host_fail_missing(const char *function)
{
	threads_on_missing(function);
	abort();
}
