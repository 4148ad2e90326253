/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The given functions of store.h in a real process. Each calls Python through a pointer, which
 * Program.provide() sets. Clients, callers, commands, snapshots and data are only numbers there.
 * A callback can't return a struct, so it returns the address of one.
 */
#include "../tester/config.h"

#include <stdlib.h>

_Static_assert(sizeof(struct request) == 88 && sizeof(struct reply) == 64, "see header.py");

/* ---- For clerks and controllers ---- */

int (*host_call_server)(struct client *client, int server, const struct request *request);
void (*host_clerk_done)(struct client *client, const struct reply *reply);
void (*host_ask_group)(int group, const struct request *request);
void (*host_shard_done)(const struct reply *reply);
void (*host_controller_done)(void);
void (*host_config_refuse)(const char *value);

int call_server(struct client *client, int server, const struct request *request)
{
	return host_call_server(client, server, request);
}

void clerk_done(struct client *client, const struct reply *reply)
{
	host_clerk_done(client, reply);
}

void ask_group(struct client *client, int group, const struct request *request)
{
	(void)client; /* a process has only one shard clerk or controller */
	host_ask_group(group, request);
}

void shard_done(struct client *client, const struct reply *reply)
{
	(void)client;
	host_shard_done(reply);
}

void controller_done(struct client *client)
{
	(void)client;
	host_controller_done();
}

void config_refuse(const char *value)
{
	host_config_refuse(value);
	abort();
}

/* ---- Data ---- */

const struct data *(*host_data_of)(const struct bytes *bytes);
const struct bytes *(*host_data_bytes)(const struct data *data);

const struct data *data_of(struct bytes bytes)
{
	return host_data_of(&bytes);
}

struct bytes data_bytes(const struct data *data)
{
	return *host_data_bytes(data);
}

/* ---- For an rsm ---- */

void (*host_answer)(struct caller *caller, const struct bytes *result);
void (*host_refuse)(struct caller *caller);
const struct command *(*host_command_of)(const struct bytes *bytes);
const struct snapshot *(*host_snapshot_of)(int index, const struct bytes *bytes);
int (*host_log_bytes)(void);
bool (*host_raft_get_state)(int *term);
int (*host_raft_start)(const struct command *command);
void (*host_raft_snapshot)(int index, const struct snapshot *snapshot);

void answer(struct caller *caller, struct bytes result)
{
	host_answer(caller, &result);
}

void refuse(struct caller *caller)
{
	host_refuse(caller);
}

const struct command *command_of(struct bytes bytes)
{
	return host_command_of(&bytes);
}

const struct snapshot *snapshot_of(int index, struct bytes bytes)
{
	return host_snapshot_of(index, &bytes);
}

int log_bytes(const struct raft *raft)
{
	(void)raft;
	return host_log_bytes();
}

/* The linker sends the calls in store.c to these three, so that the node can pass them on. */
bool __wrap_raft_get_state(struct raft *raft, int *term);
bool __wrap_raft_start(struct raft *raft, const struct command *command, int *index, int *term);
void __wrap_raft_snapshot(struct raft *raft, int index, const struct snapshot *snapshot);

bool __wrap_raft_get_state(struct raft *raft, int *term)
{
	(void)raft;
	return host_raft_get_state(term);
}

bool __wrap_raft_start(struct raft *raft, const struct command *command, int *index, int *term)
{
	int started = host_raft_start(command);

	if (!started)
		return false;
	*index = started;
	__wrap_raft_get_state(raft, term);
	return true;
}

void __wrap_raft_snapshot(struct raft *raft, int index, const struct snapshot *snapshot)
{
	(void)raft;
	host_raft_snapshot(index, snapshot);
}

/* ---- The machine ---- */

const struct bytes *(*host_do_op)(const struct bytes *request);
const struct bytes *(*host_snapshot)(void);
void (*host_restore)(const struct bytes *snapshot);

static struct bytes do_op(void *state, struct bytes request)
{
	(void)state;
	return *host_do_op(&request);
}

static struct bytes snapshot(void *state)
{
	(void)state;
	return *host_snapshot();
}

static void restore(void *state, struct bytes bytes)
{
	(void)state;
	host_restore(&bytes);
}

struct machine adapter_machine = {&adapter_machine, do_op, snapshot, restore};

/* ---- Locks and transactions, which never run here ---- */

#pragma GCC diagnostic ignored "-Wunused-parameter"
#define UNREACHABLE(name, ...)                                                                     \
	void name(__VA_ARGS__)                                                                     \
	{                                                                                          \
		abort();                                                                           \
	}

UNREACHABLE(ask_clerk, struct client *client, const struct request *request)
UNREACHABLE(lock_acquired, struct client *client)
UNREACHABLE(lock_released, struct client *client)
UNREACHABLE(txn_send, struct client *client, const struct txn_request *request)
UNREACHABLE(txn_committed, struct client *client, const struct reply *reads)
UNREACHABLE(txn_aborted, struct client *client)
