/* SPDX-License-Identifier: Apache-2.0 */
/*
 * A store on Raft.
 *
 * The file follows the order of the course: the store on one server, its clerk, and a lock made of
 * one key; then replication, snapshots, shards and transactions.
 */
#include "store.h"

#include <stdlib.h>
#include <string.h>

static void *must(void *memory)
{
	if (!memory)
		abort();
	return memory;
}

/* ==== The store ============================================================================ */

/* A pair is plain data, so a snapshot is just the array of pairs. */
struct pair {
	char key[KEY_ROOM];
	char value[VALUE_ROOM];
	int version;
};

struct store {
	struct pair *pairs;
	int count, cap;
};

struct store *store_make(void)
{
	return must(calloc(1, sizeof(struct store)));
}

void store_free(struct store *store)
{
	free(store->pairs);
	free(store);
}

static struct pair *find(const struct store *store, const char *key)
{
	for (int i = 0; i < store->count; i++)
		if (strcmp(store->pairs[i].key, key) == 0)
			return &store->pairs[i];
	return NULL;
}

static struct pair *add(struct store *store, const char *key)
{
	struct pair *pair;

	if (store->count == store->cap) {
		store->cap = 2 * store->cap + 8;
		store->pairs = must(realloc(store->pairs, (size_t)store->cap * sizeof(*pair)));
	}
	pair = &store->pairs[store->count++];
	memset(pair, 0, sizeof(*pair));
	strcpy(pair->key, key);
	return pair;
}

static void get(const struct pair *pair, struct reply *reply)
{
	if (!pair) {
		reply->error = NO_KEY;
		return;
	}
	reply->version = pair->version;
	strcpy(reply->value, pair->value);
}

/* The version makes retries safe: a PUT that has taken place can't take place again. */
static void put(
	struct store *store, struct pair *pair, const struct request *request, struct reply *reply)
{
	int version = pair ? pair->version : 0;

	if (request->version != version) {
		reply->error = pair ? WRONG_VERSION : NO_KEY;
		return;
	}
	if (!pair)
		pair = add(store, request->key);
	strcpy(pair->value, request->value);
	pair->version++;
}

void store_do(struct store *store, const struct request *request, struct reply *reply)
{
	struct pair *pair = find(store, request->key);

	if (request->op == GET)
		get(pair, reply);
	else
		put(store, pair, request, reply);
}

/* ==== The clerk ============================================================================ */

/* The clerk waits so many ticks of 10 ms for a reply before it retries. */
#define RETRY_TICKS 10

struct clerk {
	struct client *client;
	int servers, server; /* server: the last known leader */
	struct request request;
	int first_call, last_call; /* the calls for this request; first_call 0: no request */
	int until_next;
};

struct clerk *clerk_make(struct client *client, int servers)
{
	struct clerk *clerk = must(calloc(1, sizeof(*clerk)));

	clerk->client = client;
	clerk->servers = servers;
	clerk->server = 1;
	return clerk;
}

void clerk_free(struct clerk *clerk)
{
	free(clerk);
}

static void call(struct clerk *clerk)
{
	clerk->last_call = call_server(clerk->client, clerk->server, &clerk->request);
	clerk->until_next = RETRY_TICKS;
}

static void call_next_server(struct clerk *clerk)
{
	clerk->server = clerk->server % clerk->servers + 1;
	call(clerk);
}

void clerk_ask(struct clerk *clerk, const struct request *request)
{
	clerk->request = *request;
	call(clerk);
	clerk->first_call = clerk->last_call;
}

void clerk_answered(struct clerk *clerk, int number, const struct reply *reply)
{
	struct reply result = *reply;

	if (!clerk->first_call || number < clerk->first_call)
		return; /* the reply belongs to an earlier request */
	if (reply->error == WRONG_LEADER) {
		if (number == clerk->last_call) /* else a newer call is in progress */
			call_next_server(clerk);
		return;
	}
	/* An earlier call may have succeeded, and its reply may be lost. */
	if (reply->error == WRONG_VERSION && clerk->last_call != clerk->first_call)
		result.error = MAYBE;
	clerk->first_call = 0;
	clerk_done(clerk->client, &result);
}

void clerk_tick(struct clerk *clerk)
{
	if (clerk->first_call && --clerk->until_next == 0)
		call_next_server(clerk);
}

/* ==== The lock ============================================================================= */

/* The lock is free if its key is missing or empty. Otherwise the value identifies the holder. */

#define PAUSE 5 /* ticks between two checks whether the lock is free */

struct lock {
	struct client *client;
	char key[KEY_ROOM];
	char me[VALUE_ROOM];
	int version;
	enum { IDLE, READING, WAITING, TAKING, RETURNING } doing;
	int until_poll;
};

struct lock *lock_make(struct client *client, int me, const char *key)
{
	struct lock *lock = must(calloc(1, sizeof(*lock)));
	char *digit = lock->me;

	lock->client = client;
	strcpy(lock->key, key);
	for (; me > 0; me /= 10)
		*digit++ = (char)('0' + me % 10);
	return lock;
}

void lock_free(struct lock *lock)
{
	free(lock);
}

static void read_holder(struct lock *lock)
{
	struct request request = {.op = GET};

	strcpy(request.key, lock->key);
	lock->doing = READING;
	ask_clerk(lock->client, &request);
}

static void write_holder(struct lock *lock, const char *holder)
{
	struct request request = {.op = PUT, .version = lock->version};

	strcpy(request.key, lock->key);
	strcpy(request.value, holder);
	ask_clerk(lock->client, &request);
}

void lock_acquire(struct lock *lock)
{
	read_holder(lock);
}

void lock_release(struct lock *lock)
{
	lock->doing = RETURNING;
	write_holder(lock, "");
}

static void acquired(struct lock *lock, int version)
{
	lock->version = version;
	lock->doing = IDLE;
	lock_acquired(lock->client);
}

/* seen handles the reply to a GET, which shows the state of the lock a moment ago. */
static void seen(struct lock *lock, const struct reply *reply)
{
	if (reply->error == OK && strcmp(reply->value, lock->me) == 0) {
		acquired(lock, reply->version); /* our PUT with MAYBE did take place */
	} else if (reply->error == OK && reply->value[0]) {
		lock->doing = WAITING;
		lock->until_poll = PAUSE;
	} else {
		lock->version = reply->version;
		lock->doing = TAKING;
		write_holder(lock, lock->me);
	}
}

void lock_answered(struct lock *lock, const struct reply *reply)
{
	if (lock->doing == READING) {
		seen(lock, reply);
	} else if (lock->doing == TAKING && reply->error == OK) {
		acquired(lock, lock->version + 1);
	} else if (lock->doing == TAKING) {
		read_holder(lock);
	} else {
		/* Nobody else writes while we hold the lock, so even MAYBE means it is free. */
		lock->doing = IDLE;
		lock_released(lock->client);
	}
}

void lock_tick(struct lock *lock)
{
	if (lock->doing == WAITING && --lock->until_poll == 0)
		read_holder(lock);
}

/* ==== The replicated state machine ========================================================= */

/* A command in the log: a request with a unique id. A different entry may end up at the index that
 * raft_start() returned, so the rsm needs the id to recognise a caller's own entry. */
struct operation {
	int id;
	char request[];
};

struct waiting {
	struct caller *caller;
	int index, term, id;
};

struct rsm {
	struct raft *raft;
	const struct machine *machine;
	int most_log_bytes;
	int applied;
	struct waiting *waiting; /* sorted by index */
	int count, cap;
};

struct rsm *rsm_make(struct raft *raft, const struct machine *machine, int most_log_bytes)
{
	struct rsm *rsm = must(calloc(1, sizeof(*rsm)));

	rsm->raft = raft;
	rsm->machine = machine;
	rsm->most_log_bytes = most_log_bytes;
	return rsm;
}

void rsm_free(struct rsm *rsm)
{
	free(rsm->waiting);
	free(rsm);
}

static const struct command *command_for(struct bytes request, int id)
{
	int size = (int)sizeof(struct operation) + request.size;
	struct operation *operation = must(calloc(1, (size_t)size));
	const struct command *command;

	operation->id = id;
	memcpy(operation->request, request.at, (size_t)request.size);
	command = command_of((struct bytes){operation, size});
	free(operation);
	return command;
}

void rsm_submit(struct rsm *rsm, struct caller *caller, struct bytes request)
{
	struct waiting waiting = {.caller = caller, .id = random_between(1, 1 << 30)};
	const struct command *command = command_for(request, waiting.id);

	if (!raft_start(rsm->raft, command, &waiting.index, &waiting.term)) {
		refuse(caller);
		return;
	}
	if (rsm->count == rsm->cap) {
		rsm->cap = 2 * rsm->cap + 8;
		rsm->waiting = must(realloc(rsm->waiting, (size_t)rsm->cap * sizeof(waiting)));
	}
	rsm->waiting[rsm->count++] = waiting;
}

/* refuse_from refuses the waiting callers from position `first` on. */
static void refuse_from(struct rsm *rsm, int first)
{
	while (rsm->count > first)
		refuse(rsm->waiting[--rsm->count].caller);
}

/* A new leader has a different log, which may or may not contain our entries of earlier terms. */
static void refuse_earlier_terms(struct rsm *rsm)
{
	int term;
	bool leads = raft_get_state(rsm->raft, &term);

	if (rsm->count > 0 && (!leads || rsm->waiting[0].term != term))
		refuse_from(rsm, 0);
}

void rsm_apply(struct rsm *rsm, int index, struct bytes command)
{
	const struct operation *operation = command.at;
	struct bytes request = {operation->request, command.size - (int)sizeof(*operation)};
	struct bytes result = rsm->machine->do_op(rsm->machine->state, request);
	struct waiting first;

	rsm->applied = index;
	if (rsm->count == 0 || rsm->waiting[0].index != index)
		return;
	first = rsm->waiting[0];
	if (operation->id != first.id) {
		refuse_from(rsm, 0); /* the later entries are not ours either */
		return;
	}
	memmove(rsm->waiting, rsm->waiting + 1, (size_t)--rsm->count * sizeof(first));
	answer(first.caller, result);
}

/* ---- Snapshots ---- */

static void make_snapshot(struct rsm *rsm)
{
	struct bytes state = rsm->machine->snapshot(rsm->machine->state);

	raft_snapshot(rsm->raft, rsm->applied, snapshot_of(rsm->applied, state));
}

void rsm_restore(struct rsm *rsm, int index, struct bytes snapshot)
{
	rsm->machine->restore(rsm->machine->state, snapshot);
	rsm->applied = index;
	refuse_from(rsm, 0);
}

void rsm_tick(struct rsm *rsm)
{
	refuse_earlier_terms(rsm);
	if (rsm->most_log_bytes > 0 && log_bytes(rsm->raft) > rsm->most_log_bytes)
		make_snapshot(rsm);
}

struct bytes store_snapshot(struct store *store)
{
	return (struct bytes){store->pairs, store->count * (int)sizeof(*store->pairs)};
}

void store_restore(struct store *store, struct bytes snapshot)
{
	free(store->pairs);
	store->pairs = must(malloc((size_t)snapshot.size + 1));
	memcpy(store->pairs, snapshot.at, (size_t)snapshot.size);
	store->count = store->cap = snapshot.size / (int)sizeof(*store->pairs);
}

/* ==== Shards: the group ==================================================================== */

struct shard {
	enum { ABSENT, SERVED, FROZEN } state;
	int num; /* the configuration that this state belongs to */
};

struct group {
	struct shard shards[SHARDS];
	struct store *store; /* the keys of the shards that this group has */
	void *snapshot;      /* the latest snapshot */
};

struct group *group_make(bool is_first)
{
	struct group *group = must(calloc(1, sizeof(*group)));

	group->store = store_make();
	for (int i = 0; i < SHARDS; i++)
		group->shards[i].state = is_first ? SERVED : ABSENT;
	return group;
}

void group_free(struct group *group)
{
	store_free(group->store);
	free(group->snapshot);
	free(group);
}

/* take_out returns all pairs of a shard. If `remove` is true, it also deletes them. */
static const struct data *take_out(struct store *store, int shard, bool remove)
{
	struct pair *pairs = must(malloc(((size_t)store->count + 1) * sizeof(*pairs)));
	const struct data *data;
	int taken = 0, left = 0;

	for (int i = 0; i < store->count; i++)
		if (shard_of(store->pairs[i].key) == shard)
			pairs[taken++] = store->pairs[i];
		else if (remove)
			store->pairs[left++] = store->pairs[i];
	if (remove)
		store->count = left;
	data = data_of((struct bytes){pairs, taken * (int)sizeof(*pairs)});
	free(pairs);
	return data;
}

static void put_in(struct store *store, const struct data *data)
{
	struct bytes bytes = data_bytes(data);
	const struct pair *pairs = bytes.at;

	for (int i = 0; i < bytes.size / (int)sizeof(*pairs); i++)
		*add(store, pairs[i].key) = pairs[i];
}

/* A move is FREEZE and DELETE in one group and INSTALL in another, all with the same num. So if the
 * shard has this num already, a FREEZE or INSTALL is a repeated request. */
static void move_shard(struct group *group, const struct request *request, struct reply *reply)
{
	struct shard *shard = &group->shards[request->shard];
	bool is_new = request->num > shard->num;

	if (request->num < shard->num) {
		reply->error = LATE;
	} else if (request->op == FREEZE) {
		if (is_new && shard->state == SERVED)
			*shard = (struct shard){FROZEN, request->num};
		reply->data = take_out(group->store, request->shard, false);
	} else if (request->op == INSTALL && is_new) {
		take_out(group->store, request->shard, true);
		put_in(group->store, request->data);
		*shard = (struct shard){SERVED, request->num};
	} else if (request->op == DELETE && shard->state == FROZEN) {
		take_out(group->store, request->shard, true);
		shard->state = ABSENT;
	}
}

void group_do(struct group *group, const struct request *request, struct reply *reply)
{
	if (request->op != GET && request->op != PUT)
		move_shard(group, request, reply);
	else if (group->shards[shard_of(request->key)].state == SERVED)
		store_do(group->store, request, reply);
	else
		reply->error = WRONG_GROUP;
}

/* First the shards, then the pairs. */
struct bytes group_snapshot(struct group *group)
{
	struct bytes pairs = store_snapshot(group->store);
	size_t size = sizeof(group->shards) + (size_t)pairs.size;

	group->snapshot = must(realloc(group->snapshot, size));
	memcpy(group->snapshot, group->shards, sizeof(group->shards));
	if (pairs.size > 0) /* else pairs.at may be NULL */
		memcpy((char *)group->snapshot + sizeof(group->shards), pairs.at,
			(size_t)pairs.size);
	return (struct bytes){group->snapshot, (int)size};
}

void group_restore(struct group *group, struct bytes snapshot)
{
	int shards = (int)sizeof(group->shards);

	memcpy(group->shards, snapshot.at, sizeof(group->shards));
	store_restore(group->store,
		(struct bytes){(const char *)snapshot.at + shards, snapshot.size - shards});
}

/* ==== Shards: the clerk ==================================================================== */

/* Ticks until the clerk reads the configuration again: if a shard is moving, and if its group does
 * not reply. */
#define MOVING 3
#define SILENT 100

struct shard_clerk {
	struct client *client;
	struct config config; /* the latest known configuration; num 0: none yet */
	struct request request;
	int asked;       /* the group we wait for; 0: the configuration; -1: none */
	bool was_asked;  /* the PUT was sent to a group before, and may have taken place */
	int until_query; /* 0: never */
};

struct shard_clerk *shard_clerk_make(struct client *client)
{
	struct shard_clerk *clerk = must(calloc(1, sizeof(*clerk)));

	clerk->client = client;
	clerk->asked = -1;
	return clerk;
}

void shard_clerk_free(struct shard_clerk *clerk)
{
	free(clerk);
}

static void ask_config(struct client *client, const char *key)
{
	struct request request = {.op = GET};

	strcpy(request.key, key);
	ask_group(client, 0, &request);
}

static void query(struct shard_clerk *clerk)
{
	clerk->asked = 0;
	clerk->until_query = 0;
	ask_config(clerk->client, CONFIG_KEY);
}

static void ask_owner(struct shard_clerk *clerk)
{
	clerk->asked = clerk->config.group[shard_of(clerk->request.key)];
	clerk->until_query = SILENT;
	ask_group(clerk->client, clerk->asked, &clerk->request);
}

void shard_ask(struct shard_clerk *clerk, const struct request *request)
{
	clerk->request = *request;
	clerk->was_asked = false;
	if (clerk->config.num > 0)
		ask_owner(clerk);
	else
		query(clerk);
}

void shard_answered(struct shard_clerk *clerk, int group, const struct reply *reply)
{
	struct reply result = *reply;

	if (group != clerk->asked)
		return; /* the reply belongs to an earlier request */
	if (group == 0 && reply->error == OK) {
		clerk->config = config_read(reply->value);
		ask_owner(clerk);
	} else if (group == 0 || reply->error == WRONG_GROUP) {
		clerk->was_asked |= group != 0;
		clerk->until_query = MOVING;
	} else {
		if (reply->error == WRONG_VERSION && clerk->was_asked)
			result.error = MAYBE;
		clerk->asked = -1;
		clerk->until_query = 0;
		shard_done(clerk->client, &result);
	}
}

void shard_tick(struct shard_clerk *clerk)
{
	if (clerk->until_query > 0 && --clerk->until_query == 0) {
		clerk->was_asked = true;
		query(clerk);
	}
}

/* ==== Shards: the controller =============================================================== */

/* A controller stores the next configuration under this key before it moves the first shard. So a
 * later controller can find an unfinished change and finish it. And if two controllers compete,
 * only one can write the key. */
#define NEXT_KEY "next"

struct controller {
	struct client *client;
	enum { READING_NEXT, READING_NOW, WRITING_NEXT, MOVING_SHARDS, POSTING } doing;
	struct config now, next;
	int now_version, next_version; /* the versions of the two keys */
	struct request move;           /* the request in progress */
};

struct controller *controller_make(struct client *client)
{
	struct controller *controller = must(calloc(1, sizeof(*controller)));

	controller->client = client;
	return controller;
}

void controller_free(struct controller *controller)
{
	free(controller);
}

static void write_config(struct controller *controller, const char *key, int version)
{
	struct request request = {.op = PUT, .version = version};

	strcpy(request.key, key);
	config_write(&controller->next, request.value);
	ask_group(controller->client, 0, &request);
}

static void post(struct controller *controller)
{
	controller->doing = POSTING;
	write_config(controller, CONFIG_KEY, controller->now_version);
}

/* move_next starts the next move, with the first shard from `shard` on that has to move. */
static void move_next(struct controller *controller, int shard)
{
	const int *from = controller->now.group, *to = controller->next.group;

	while (shard < SHARDS && (from[shard] == to[shard] || from[shard] == 0))
		shard++;
	if (shard == SHARDS) {
		post(controller);
		return;
	}
	controller->doing = MOVING_SHARDS;
	controller->move =
		(struct request){.op = FREEZE, .shard = shard, .num = controller->next.num};
	ask_group(controller->client, from[shard], &controller->move);
}

/* FREEZE at the old group, INSTALL at the new one, DELETE at the old one. */
static void moved(struct controller *controller, const struct reply *reply)
{
	struct request *move = &controller->move;
	int from = controller->now.group[move->shard], to = controller->next.group[move->shard];

	if (reply->error == LATE) { /* another controller is ahead of us */
		controller_done(controller->client);
	} else if (move->op == FREEZE) {
		move->op = INSTALL;
		move->data = reply->data;
		ask_group(controller->client, to, move);
	} else if (move->op == INSTALL) {
		move->op = DELETE;
		ask_group(controller->client, from, move);
	} else {
		move_next(controller, move->shard + 1);
	}
}

static void read_next(struct controller *controller)
{
	controller->doing = READING_NEXT;
	ask_config(controller->client, NEXT_KEY);
}

void controller_begin(struct controller *controller)
{
	controller->next.num = 0;
	read_next(controller);
}

void controller_change(struct controller *controller, const struct config *next)
{
	controller->next = *next;
	controller->doing = WRITING_NEXT;
	write_config(controller, NEXT_KEY, controller->next_version);
}

static struct config config_in(const struct reply *reply)
{
	return reply->error == OK ? config_read(reply->value) : (struct config){0};
}

void controller_answered(struct controller *controller, int group, const struct reply *reply)
{
	(void)group;
	switch (controller->doing) {
	case READING_NEXT:
		controller->next = config_in(reply);
		controller->next_version = reply->version;
		controller->doing = READING_NOW;
		ask_config(controller->client, CONFIG_KEY);
		break;
	case READING_NOW:
		controller->now = config_in(reply);
		controller->now_version = reply->version;
		if (controller->next.num > controller->now.num)
			move_next(controller, 0);
		else
			controller_done(controller->client);
		break;
	case WRITING_NEXT:
		/* Our PUT may have lost a race. The stored configuration is next in any case. */
		controller_begin(controller);
		break;
	case MOVING_SHARDS:
		moved(controller, reply);
		break;
	case POSTING:
		controller->now = controller->next;
		controller_done(controller->client);
		break;
	}
}

/* ==== Transactions: the participant ======================================================== */

/* A participant keeps some of the requests that it has executed. A PREPARE that got TXN_YES is the
 * lock on its key, until its FINISH. The first DECIDE of a transaction is its decision. */
struct participant {
	struct group *group;
	struct txn_request *records; /* the locks and the decisions */
	int count;
	char *packed; /* the latest result of pack() */
};

struct participant *participant_make(bool is_first)
{
	struct participant *p = must(calloc(1, sizeof(*p)));

	p->group = group_make(is_first);
	return p;
}

void participant_free(struct participant *p)
{
	group_free(p->group);
	free(p->records);
	free(p->packed);
	free(p);
}

static int shard_for(const struct txn_request *request)
{
	return shard_of(request->step == TXN_DECIDE ? request->home : request->access.key);
}

static bool serves(const struct participant *p, int shard)
{
	return p->group->shards[shard].state == SERVED;
}

static struct txn_request *remember(struct participant *p, const struct txn_request *request)
{
	p->records = must(realloc(p->records, ((size_t)p->count + 1) * sizeof(*request)));
	p->records[p->count] = *request;
	return &p->records[p->count++];
}

static void forget(struct participant *p, struct txn_request *record)
{
	*record = p->records[--p->count];
}

static struct txn_request *lock_on(const struct participant *p, const char *key)
{
	for (int i = 0; i < p->count; i++)
		if (p->records[i].step == TXN_PREPARE && strcmp(p->records[i].access.key, key) == 0)
			return &p->records[i];
	return NULL;
}

static struct txn_request *decision_on(const struct participant *p, int id)
{
	for (int i = 0; i < p->count; i++)
		if (p->records[i].step == TXN_DECIDE && p->records[i].id == id)
			return &p->records[i];
	return NULL;
}

/* TXN_YES is a promise: the key stays as it is, so the access can still take place at FINISH. */
static void prepare(
	struct participant *p, const struct txn_request *request, struct txn_reply *reply)
{
	const struct txn_request *lock = lock_on(p, request->access.key);
	struct request read = request->access;

	read.op = GET;
	group_do(p->group, &read, &reply->read);
	if (lock && lock->id != request->id) {
		reply->status = TXN_LOCKED;
		reply->holder = lock->id;
		strcpy(reply->home, lock->home);
	} else if (request->access.op == PUT && request->access.version != reply->read.version) {
		reply->status = TXN_NO;
	} else if (!lock) {
		remember(p, request);
	}
}

static void decide(
	struct participant *p, const struct txn_request *request, struct txn_reply *reply)
{
	const struct txn_request *decision = decision_on(p, request->id);

	if (!decision)
		decision = remember(p, request); /* the transaction commits or aborts here */
	reply->status = decision->commit ? TXN_YES : TXN_NO;
}

static void finish(struct participant *p, const struct txn_request *request)
{
	struct txn_request *lock = lock_on(p, request->access.key);

	if (!lock || lock->id != request->id)
		return; /* it is finished already, or was never prepared */
	if (request->commit)
		group_do(p->group, &lock->access, &(struct reply){0});
	forget(p, lock);
}

void participant_step(
	struct participant *p, const struct txn_request *request, struct txn_reply *reply)
{
	if (!serves(p, shard_for(request)))
		reply->status = TXN_WRONG_GROUP;
	else if (request->step == TXN_PREPARE)
		prepare(p, request, reply);
	else if (request->step == TXN_DECIDE)
		decide(p, request, reply);
	else
		finish(p, request);
}

/* ---- Moves and snapshots ---- */

#define ALL_SHARDS (-1)

/* pack puts the records of a shard, and their number, in front of the group's bytes. */
static struct bytes pack(struct participant *p, int shard, struct bytes of_group)
{
	size_t count = 0, at = sizeof(count), each = sizeof(*p->records);

	p->packed = must(realloc(p->packed, at + (size_t)p->count * each + (size_t)of_group.size));
	for (int i = 0; i < p->count; i++)
		if (shard == ALL_SHARDS || shard_for(&p->records[i]) == shard)
			memcpy(p->packed + at + each * count++, &p->records[i], each);
	memcpy(p->packed, &count, sizeof(count));
	at += each * count;
	memcpy(p->packed + at, of_group.at, (size_t)of_group.size);
	return (struct bytes){p->packed, (int)at + of_group.size};
}

static struct bytes group_bytes_in(struct bytes packed)
{
	const size_t *count = packed.at;
	int skip = (int)(sizeof(*count) + *count * sizeof(struct txn_request));

	return (struct bytes){(const char *)packed.at + skip, packed.size - skip};
}

static void remember_all_in(struct participant *p, struct bytes packed)
{
	const size_t *count = packed.at;
	const struct txn_request *records = (const void *)(count + 1);

	for (size_t i = 0; i < *count; i++)
		remember(p, &records[i]);
}

static void forget_shard(struct participant *p, int shard)
{
	for (int i = p->count - 1; i >= 0; i--)
		if (shard_for(&p->records[i]) == shard)
			forget(p, &p->records[i]);
}

/* The group knows whether a request is new, repeated or late. The records follow the group. */
static void move_records(struct participant *p, const struct request *request, struct reply *reply)
{
	struct request for_group = *request;
	bool was_served = serves(p, request->shard);

	if (request->op == INSTALL)
		for_group.data = data_of(group_bytes_in(data_bytes(request->data)));
	group_do(p->group, &for_group, reply);
	if (request->op == FREEZE && reply->error == OK)
		reply->data = data_of(pack(p, request->shard, data_bytes(reply->data)));
	else if (!was_served && serves(p, request->shard))
		remember_all_in(p, data_bytes(request->data));
	else if (p->group->shards[request->shard].state == ABSENT)
		forget_shard(p, request->shard);
}

void participant_do(struct participant *p, const struct request *request, struct reply *reply)
{
	if (request->op != PUT && request->op != GET)
		move_records(p, request, reply);
	else if (lock_on(p, request->key))
		reply->error = WRONG_GROUP;
	else
		group_do(p->group, request, reply);
}

struct bytes participant_snapshot(struct participant *p)
{
	return pack(p, ALL_SHARDS, group_snapshot(p->group));
}

void participant_restore(struct participant *p, struct bytes snapshot)
{
	p->count = 0;
	remember_all_in(p, snapshot);
	group_restore(p->group, group_bytes_in(snapshot));
}

/* ==== Transactions: the coordinator ======================================================== */

/* A transaction aborts a younger holder of a lock at once, and waits for an older one. So no two
 * transactions wait for each other ("wound-wait"). But the older one may be dead, so a transaction
 * tries again only this many times, with this many ticks between two tries. */
#define TRIES 10
#define BETWEEN_TRIES 3

struct coordinator {
	struct client *client;
	struct txn txn;
	struct reply reads[TXN_KEYS];
	int until_try[TXN_KEYS]; /* ticks until the access is prepared again; 0: never */
	int tries_left;
	int missing; /* the votes, and later the replies to FINISH, that have not arrived */
	bool all_yes;
};

struct coordinator *coordinator_make(struct client *client)
{
	struct coordinator *c = must(calloc(1, sizeof(*c)));

	c->client = client;
	return c;
}

void coordinator_free(struct coordinator *c)
{
	free(c);
}

/* send_step sends a step of our own transaction for access i. The first key is the home. */
static void send_step(struct coordinator *c, enum txn_step step, int i, bool commit)
{
	struct txn_request request = {step, c->txn.id, "", c->txn.access[i], commit};

	strcpy(request.home, c->txn.access[0].key);
	txn_send(c->client, &request);
}

static void send_to_all(struct coordinator *c, enum txn_step step, bool commit)
{
	c->missing = c->txn.count;
	for (int i = 0; i < c->txn.count; i++)
		send_step(c, step, i, commit);
}

void coordinator_run(struct coordinator *c, const struct txn *txn)
{
	*c = (struct coordinator){c->client, *txn, .tries_left = TRIES, .all_yes = true};
	send_to_all(c, TXN_PREPARE, false);
}

/* blocked handles a lock on the key of access i. */
static void blocked(struct coordinator *c, int i, const struct txn_reply *reply)
{
	struct txn_request proposal = {TXN_DECIDE, reply->holder, "", c->txn.access[i], false};

	if (reply->holder < c->txn.id && c->tries_left-- > 0) {
		c->until_try[i] = BETWEEN_TRIES;
		return;
	}
	strcpy(proposal.home, reply->home);
	txn_send(c->client, &proposal);
}

/* unblock finishes the holder at the key of access i. The holder may have committed after all. */
static void unblock(struct coordinator *c, int i, struct txn_request request, bool is_yes)
{
	if (request.step == TXN_DECIDE) {
		request.step = TXN_FINISH;
		request.commit = is_yes;
		txn_send(c->client, &request);
	} else {
		send_step(c, TXN_PREPARE, i, false);
	}
}

static void voted(struct coordinator *c, int i, const struct txn_reply *reply)
{
	c->reads[i] = reply->read;
	c->all_yes &= reply->status == TXN_YES;
	if (--c->missing == 0)
		send_step(c, TXN_DECIDE, 0, c->all_yes);
}

static void finished(struct coordinator *c, bool commit)
{
	if (--c->missing > 0)
		return;
	if (commit)
		txn_committed(c->client, c->reads);
	else
		txn_aborted(c->client);
}

/* Each phase waits for all of its replies, so no reply belongs to an earlier phase. */
void coordinator_answered(
	struct coordinator *c, const struct txn_request *request, const struct txn_reply *reply)
{
	int i = 0;

	while (strcmp(c->txn.access[i].key, request->access.key) != 0)
		i++;
	if (request->id != c->txn.id)
		unblock(c, i, *request, reply->status == TXN_YES);
	else if (reply->status == TXN_LOCKED)
		blocked(c, i, reply);
	else if (request->step == TXN_PREPARE)
		voted(c, i, reply);
	else if (request->step == TXN_DECIDE)
		send_to_all(c, TXN_FINISH, reply->status == TXN_YES);
	else
		finished(c, request->commit);
}

void coordinator_tick(struct coordinator *c)
{
	for (int i = 0; i < c->txn.count; i++)
		if (c->until_try[i] > 0 && --c->until_try[i] == 0)
			send_step(c, TXN_PREPARE, i, false);
}
