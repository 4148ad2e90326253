/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Unit tests of the participant, with its snapshots. They only send requests, in an order that
 * two-phase commit allows. participants.c checks each reply.
 */
#include "unit.h"
#include "participants.h"

#include <string.h>

static struct model *values;
static int owner[SHARDS]; /* the last group that has installed each shard */
static int last_id, last_num;

static void begin(enum copying copying)
{
	machines_begin(PARTICIPANT, copying);
	facts_forget();
	values = model_new();
	last_id = 0;
	last_num = 1;
	for (int shard = 0; shard < SHARDS; shard++)
		owner[shard] = 1;
}

/* begin_anywhere is like begin, but ids and nums continue from any number. */
static void begin_anywhere(enum copying copying)
{
	begin(copying);
	last_id = any_number();
	last_num = any_number();
}

static struct reply ask(int g, struct request request)
{
	struct replica *r = machine_ask(g, request);

	participants_judge(r, values, &request);
	return r->reply;
}

/* update_of makes a PUT with the key's version. */
static struct request update_of(const char *key, const char *value)
{
	struct request get = get_of(key);

	return put_of(key, value, model_do(values, &get).version);
}

static void ask_owner(struct request request)
{
	ask(owner[shard_of(request.key)], request);
}

/* ---- Steps ---- */

/* txn_on makes the PREPARE of a new transaction, whose home is a long key of this shard. */
static struct txn_request txn_on(struct request access, int shard)
{
	struct txn_request t = {TXN_PREPARE, ++last_id, "", access, false};

	strcpy(t.home, key_in(shard, 1 + t.id % 2));
	return t;
}

static bool prepare(struct txn_request t)
{
	struct reply reply = ask(owner[shard_of(t.access.key)], step_wrap(&t));

	return step_unwrap(&reply).status == TXN_YES;
}

static void decide(struct txn_request t, bool commit)
{
	t.step = TXN_DECIDE;
	t.commit = commit;
	ask_owner(step_wrap(&t));
}

/* A FINISH has only the id, the key and the decision. */
static void finish(struct txn_request t)
{
	struct txn_request step = {
		TXN_FINISH, t.id, "", get_of(t.access.key), decision_of(t.id) == COMMITS};

	ask_owner(step_wrap(&step));
}

/* tries prepares a new transaction, and aborts it. So it shows whether the key is locked. */
static void tries(struct request access)
{
	struct txn_request t = txn_on(access, 0);

	prepare(t);
	finish(t);
}

/* ---- Moves ---- */

struct move {
	int shard, num, from, to;
	const struct data *data;
};

static struct move move_of(int shard, int to)
{
	return (struct move){shard, ++last_num, owner[shard], to, NULL};
}

static void send_move(struct move *m, enum op op)
{
	struct request request = {
		.op = op, .shard = m->shard, .num = m->num, .data = op == INSTALL ? m->data : NULL};
	struct reply reply = ask(op == INSTALL ? m->to : m->from, request);

	if (op == FREEZE && reply.error == OK)
		m->data = reply.data;
}

/* install freezes a shard, and installs it. The FREEZE may be a repeated one. */
static void install(struct move *m)
{
	send_move(m, FREEZE);
	send_move(m, INSTALL);
	owner[m->shard] = m->to;
}

static void move_whole(int shard, int to)
{
	struct move m = move_of(shard, to);

	install(&m);
	send_move(&m, DELETE);
}

/* ---- Every kind of lock, in every phase ---- */

/* The accesses to the keys of a shard. NULL: the key is missing, or the access is a GET. */
static const struct {
	const char *before, *value;
	bool commits;
} accesses[] = {{"old", LONGEST_VALUE, true}, {NULL, LONGEST_VALUE, true},
	{LONGEST_VALUE, NULL, true}, {NULL, NULL, true}, {"", NULL, false},
	{LONGEST_VALUE, "", true}, {NULL, "", true}, {"old", ODD_VALUE, true},
	{NULL, "dropped", false}, {LONGEST_VALUE, "dropped", false}};

#define KEYS (int)(sizeof(accesses) / sizeof(*accesses))

static struct txn_request holders[2][KEYS]; /* of the keys in shards 0 and 1 */

static void lock_keys(int shard)
{
	for (int i = 0; i < KEYS; i++) {
		struct request get = get_of(key_in(shard, i));
		const char *before = accesses[i].before, *value = accesses[i].value;

		scene("PREPAREs name versions that a key does not have",
			"PREPARE 给出的版本与键的版本不同");
		if (before) {
			ask_owner(update_of(get.key, before));
			tries(put_of(get.key, "too old", 0));
		}
		tries(put_of(get.key, "too new", before ? 2 : 1));
		tries(put_of(get.key, "too new", BEYOND_16_BITS + (before != NULL)));
		scene("a transaction prepares a GET or a PUT", "事务准备一个 GET 或 PUT");
		/* Every other decision is kept in the other shard. */
		holders[shard][i] =
			txn_on(value ? update_of(get.key, value) : get, (shard + i) % 2);
		prepare(holders[shard][i]);
	}
}

/* check_keys tries to write each key, and to change each decision. */
static void check_keys(void)
{
	for (int n = 0; n < 2 * KEYS; n++) {
		struct txn_request t = holders[n / KEYS][n % KEYS];

		tries(update_of(t.access.key, "other"));
		if (key_locked_by(t.id)) {
			ask_owner(update_of(t.access.key, "plain"));
			prepare(t);
		}
		if (decision_of(t.id) != UNDECIDED)
			decide(t, decision_of(t.id) == ABORTS);
	}
}

static void finish_keys(int shard)
{
	for (int i = 0; i < KEYS; i++)
		finish(holders[shard][i]);
}

static void play_phases(enum copying copying)
{
	struct move m, second;

	begin(copying);
	lock_keys(0);
	lock_keys(1);
	scene("keys are locked, and nothing is decided", "键已锁定，还没有任何决定");
	check_keys();
	scene("keys are locked, and their transactions are decided", "键已锁定，其事务已有决定");
	for (int n = 0; n < 2 * KEYS; n++)
		decide(holders[n / KEYS][n % KEYS], accesses[n % KEYS].commits);
	check_keys();
	scene("a shard with locks and decisions is frozen", "带有锁和决定的分片已冻结");
	m = move_of(0, 2);
	send_move(&m, FREEZE);
	finish_keys(0);
	check_keys();
	if (copying != NO_COPY)
		machines_restart();
	scene("a shard with locks and decisions is frozen, and group 2 installs the data of a repeated FREEZE",
		"带有锁和决定的分片已冻结，组 2 安装了重复的 FREEZE 返回的数据");
	install(&m);
	check_keys();
	scene("group 1 has deleted a shard, and has locks and decisions in another one",
		"组 1 删除了一个分片，它在另一个分片中还有锁和决定");
	send_move(&m, DELETE);
	check_keys();
	scene("prepared GETs and PUTs are finished", "已准备的 GET 和 PUT 得到 FINISH");
	finish_keys(0);
	check_keys();
	scene("a move is repeated after its locks are gone", "锁解除之后，迁移被重复");
	send_move(&m, INSTALL);
	install(&m);
	send_move(&m, DELETE);
	check_keys();
	scene("a shard with locks moves to group 2, back to group 1, and to group 2 again",
		"带锁的分片迁移到组 2，迁回组 1，再迁移到组 2");
	for (int i = 0; i < 3; i++)
		move_whole(1, 2 - i % 2);
	check_keys();
	scene("two shards are frozen at once, and one is deleted before the other one moves",
		"两个分片同时冻结，其中一个在另一个迁移之前被删除");
	second = move_of(1, 3);
	send_move(&second, FREEZE);
	move_whole(0, 1);
	install(&second);
	send_move(&second, DELETE);
	check_keys();
	finish_keys(1);
	scene("two shards return to group 1, where they had locks before",
		"两个分片迁回组 1，它们曾在那里有锁");
	move_whole(1, 1);
	send_move(&m, FREEZE);
	send_move(&m, DELETE);
	check_keys();
}

/* Shard 2 has only a decision, and shard 3 only the locks of missing keys. */
static void play_shards_without_keys(void)
{
	struct txn_request t = txn_on(get_of(""), 2);

	scene("a transaction locks %d missing keys of a shard; that shard moves, and so does its home's",
		"事务锁定一个分片中 %d 个不存在的键；该分片和它的 home 所在的分片都迁移", TXN_KEYS);
	for (int i = 0; i < TXN_KEYS; i++) {
		t.access = put_of(key_in(3, i), LONGEST_VALUE, 0);
		prepare(t);
	}
	decide(t, true);
	move_whole(2, 2);
	move_whole(3, 3);
	decide(t, false);
	for (int i = 0; i < TXN_KEYS; i++) {
		t.access = get_of(key_in(3, i));
		tries(t.access);
		finish(t);
	}
}

#define MAX_READERS 300

/* The participant chooses whether GETs share a lock. Each one that gets TXN_YES has the lock. */
static void play_readers(int count)
{
	static struct txn_request readers[MAX_READERS];
	struct request get = get_of(key_in(4, 1));

	scene("%d transactions prepare a GET of the same key; its shard moves, and they finish one by one",
		"%d 个事务准备对同一个键的 GET；该键的分片迁移，然后它们逐个结束", count);
	for (int i = 0; i < count; i++)
		prepare(readers[i] = txn_on(get, 4));
	move_whole(4, 2);
	for (int i = 0; i < count; i++) {
		finish(readers[i]);
		tries(update_of(get.key, "other"));
	}
}

/* ---- Many locks and decisions ---- */

#define MANY_LOCKS 1100

static void decide_many(int n)
{
	for (int i = 0; i < n; i++)
		decide(txn_on(get_of(""), 0), i % 3 == 0);
}

/* check_decisions tries to change the decisions from id `first` on. */
static void check_decisions(int first, int n)
{
	int newest = last_id;

	for (last_id = first - 1; n > 0; n--) {
		struct txn_request t = txn_on(get_of(""), 0);

		decide(t, decision_of(t.id) == ABORTS);
	}
	last_id = newest;
}

static void play_large(void)
{
	static struct txn_request many[MANY_LOCKS];
	struct request often = put_of(key_in(0, 0), "often", 0);
	struct move m;

	begin(NO_COPY);
	scene_note("", "");
	scene("a shard has %d locks, %d decisions, and a version and ids above %d",
		"一个分片有 %d 个锁、%d 个决定，以及超过 %d 的版本和 id", MANY_LOCKS, MANY,
		BEYOND_16_BITS);
	for (; often.version <= BEYOND_16_BITS; often.version++)
		ask_owner(often);
	decide_many(MANY - MANY_LOCKS);
	last_id = BEYOND_16_BITS;
	for (int i = 0; i < MANY_LOCKS; i++)
		many[i].access = update_of(key_in(0, i), LONGEST_VALUE);
	for (int i = 0; i < MANY_LOCKS; i++) {
		many[i] = txn_on(many[i].access, 0);
		prepare(many[i]);
		decide(many[i], i % 2 == 0);
	}
	scene_note(", and moves with a restart at each step", "，并在迁移的每一步重启");
	m = move_of(0, 2);
	send_move(&m, FREEZE);
	machines_restart();
	install(&m);
	machines_restart();
	send_move(&m, DELETE);
	check_decisions(1, MANY - MANY_LOCKS);
	for (int i = 0; i < MANY_LOCKS; i++) {
		tries(many[i].access);
		decide(many[i], i % 2 != 0);
		finish(many[i]);
	}
	scene_note("", "");
	scene("%d more transactions are decided", "又有 %d 个事务得到决定", VERY_MANY);
	decide_many(VERY_MANY);
	check_decisions(1, 3);
	check_decisions(last_id - 2, 3);
}

/* ---- Every request in every small situation ---- */

/* A case has two keys of shard 0, and a transaction, the holder, that accesses the first key. */
enum use { READ, WRITE, WRONG_WRITE, USES };
enum stage { PREPARED, COMMITTED, ABORTED, STAGES };
enum place { SERVED, FROZEN, ABSENT, DELETED, PLACES }; /* the shard in the group that is asked */
enum sender { HOLDER, STRANGER, PLAIN_CLIENT, SENDERS };

#define CASES_IN_A_ROW 10 /* on the same participants */

struct small_case {
	bool keys_exist;
	enum use held;
	enum stage stage;
	enum place place;
	/* The request: */
	enum sender sender;
	enum txn_step step;
	int key;
	enum use use;
};

/* digit removes the last digit of a number in this base. Returns: that digit. */
static int digit(int *number, int base)
{
	int last = *number % base;

	*number /= base;
	return last;
}

/* Returns: false if the number is beyond the last case. */
static bool case_of(int number, struct small_case *c)
{
	c->keys_exist = digit(&number, 2);
	c->held = digit(&number, WRONG_WRITE);
	c->stage = digit(&number, STAGES);
	c->sender = digit(&number, SENDERS);
	c->step = digit(&number, TXN_FINISH + 1);
	c->key = digit(&number, 2);
	c->use = digit(&number, USES);
	c->place = digit(&number, PLACES);
	return number == 0;
}

/* is_needed leaves out duplicates, and requests that no coordinator sends. */
static bool is_needed(const struct small_case *c)
{
	if (c->step != TXN_PREPARE)
		return c->sender != PLAIN_CLIENT && c->use == READ;
	if (c->sender != HOLDER)
		return true;
	return c->key == 0 ? c->use == c->held : c->stage != COMMITTED;
}

static struct request access_of(int key, enum use use, const char *value)
{
	struct request put = update_of(key_in(0, key), value);

	put.version += use == WRONG_WRITE;
	return use == READ ? get_of(put.key) : put;
}

/* ask_in sends a request to a group in which shard 0 has this place. Afterwards the shard is served
 * with all that the request may have left behind. */
static void ask_in(enum place place, struct request request)
{
	static const char *const texts[PLACES][2] = {{"serves", "正在服务"},
		{"has frozen", "已冻结"}, {"does not have", "没有"}, {"has deleted", "已删除"}};
	int g = place == ABSENT ? 3 - owner[0] : owner[0];
	struct move m;

	scene("group %d %s%.0s a shard with a lock, and gets %s; other requests then look for changes",
		"组 %d %.0s%s一个带锁的分片，并收到 %s；随后其他请求检查有何改变", g,
		texts[place][0], texts[place][1],
		request.data ? request.value : request_text(&request));
	if (place == DELETED)
		move_whole(0, 3 - g);
	m = move_of(0, 3 - owner[0]);
	if (place == FROZEN)
		send_move(&m, FREEZE);
	ask(g, request);
	if (place == SERVED)
		return;
	install(&m);
	send_move(&m, DELETE);
}

/* play_case uses the keys `first` and `first` + 1, which are new. */
static void play_case(const struct small_case *c, int first)
{
	struct txn_request holder, t;

	scene("a transaction prepares a GET or a PUT", "事务准备一个 GET 或 PUT");
	for (int i = 0; i < 2 && c->keys_exist; i++)
		ask_owner(access_of(first + i, WRITE, "old"));
	holder = txn_on(access_of(first, c->held, "held"), 0);
	prepare(holder);
	if (c->stage != PREPARED)
		decide(holder, c->stage == COMMITTED);

	t = c->sender == HOLDER ? holder : txn_on(holder.access, 0);
	t.step = c->step;
	t.access = access_of(first + c->key, c->use, c->sender == HOLDER ? "held" : "other");
	t.commit = t.step == TXN_FINISH && decision_of(t.id) == COMMITS;
	ask_in(c->place, c->sender == PLAIN_CLIENT ? t.access : step_wrap(&t));

	for (int i = 0; i < 2; i++)
		tries(access_of(first + i, WRITE, "tried"));
	/* Only a proposal to commit shows whether an abort was noted. */
	decide(t, t.step == TXN_DECIDE);
	decide(holder, c->stage != COMMITTED && c->sender != HOLDER);
	finish(holder);
	finish(t);
}

static void play_small_cases(void)
{
	struct small_case c;
	int played = 0;

	for (int number = 0; case_of(number, &c); number++) {
		if (!IS_SHARE_OF_SEED(number) || !is_needed(&c))
			continue;
		if (played % CASES_IN_A_ROW == 0)
			begin_anywhere(NO_COPY);
		play_case(&c, 2 * (played % CASES_IN_A_ROW));
		played++;
	}
}

/* ---- Any order ---- */

#define OPEN 5 /* transactions at a time */
#define STEPS 400

/* A transaction has two accesses. They may be in the same shard, and its home in any of three. */
struct open {
	struct txn_request access[2];
	bool is_yes[2];
};

static struct request any_access(int key)
{
	static const char *const texts[] = {LONGEST_VALUE, ODD_VALUE, "", "v"};
	const char *value = texts[any(4)];
	struct request access = update_of(key_in(key % 3, key / 3), value);

	access.version += any(8) == 0;
	return any(2) ? access : get_of(access.key);
}

static struct open any_txn(void)
{
	int key = any(9), other = (key + 1 + any(8)) % 9, home = any(3);
	struct open t = {.access = {txn_on(any_access(key), home)}};

	t.access[1] = t.access[0];
	t.access[1].access = any_access(other);
	return t;
}

static void any_step(struct open *t)
{
	int i = any(2), choice = any(6);

	if (choice < 3) {
		t->is_yes[i] |= prepare(t->access[i]);
	} else if (decision_of(t->access[i].id) == UNDECIDED || choice == 3) {
		decide(t->access[i], t->is_yes[0] && t->is_yes[1] && any(4) > 0);
	} else if (choice == 4) {
		finish(t->access[i]);
	} else {
		finish(t->access[0]);
		finish(t->access[1]);
		if (!key_locked_by(t->access[0].id))
			*t = any_txn();
	}
}

static void play_any_order(enum copying copying)
{
	struct open open[OPEN];
	struct move m = {0}, earlier = {0};
	int phase = 0;

	begin_anywhere(copying);
	scene("steps and moves arrive in a random order, late and repeated",
		"步骤和迁移以随机的顺序到达，有迟到的，也有重复的");
	for (int i = 0; i < OPEN; i++)
		open[i] = any_txn();
	for (int i = 0; i < STEPS; i++) {
		int choice = any(20), shard = any(3);

		if (choice > 3) {
			any_step(&open[any(OPEN)]);
		} else if (choice == 3) {
			ask_owner(any_access(any(9)));
		} else if (choice == 2 && earlier.data) {
			send_move(&earlier, (enum op)(FREEZE + any(3)));
		} else if (++phase % 3 == 1) {
			m = move_of(shard, 1 + (owner[shard] + any(MACHINES - 1)) % MACHINES);
			send_move(&m, FREEZE);
		} else if (phase % 3 == 2) {
			install(&m);
		} else {
			send_move(&m, DELETE);
			earlier = m;
		}
	}
}

/* ---- Any keys and ids, and old locks ---- */

#define MAX_HELD (2 * SIMILAR_KINDS + 500)

/* any_lock prepares a transaction with any higher id and this home. It may decide it, too. */
static struct txn_request any_lock(const char *key, const char *home)
{
	struct txn_request t;
	bool is_yes;

	if (any(2))
		ask_owner(any_update(values, key));
	tries(put_of(key, "too new", any_number_after(update_of(key, "").version)));
	if (any(4) == 0)
		last_id = any_number_after(last_id);
	t = txn_on(get_of(key), 0);
	if (any(4) > 0)
		t.access = any_update(values, key);
	memcpy(t.home, home, KEY_ROOM);
	is_yes = prepare(t);
	if (!is_yes || any(2))
		decide(t, is_yes && any(2));
	return t;
}

/* check_lock tries to change the key and the decision of a transaction. */
static void check_lock(struct txn_request t)
{
	tries(update_of(t.access.key, "other"));
	decide(t, decision_of(t.id) != COMMITS);
}

static void play_any_locks(bool restarts)
{
	static struct txn_request held[MAX_HELD];
	int count = 2 * (SIMILAR_KINDS + any_count(100, MAX_HELD - 2 * SIMILAR_KINDS) / 2);

	begin(NO_COPY);
	scene("%d transactions with any ids lock keys of any bytes",
		"%d 个 id 任意的事务锁定任意字节的键", count);
	for (int i = 0; i < count; i += 2) {
		char one[KEY_ROOM], other[KEY_ROOM], home[KEY_ROOM];

		similar_keys(i / 2, one, other);
		any_key(home);
		held[i] = any_lock(one, home);
		held[i + 1] = any_lock(other, home);
	}
	scene("%d transactions with any ids and keys end in any order, while shards move",
		"分片迁移期间，%d 个 id 和键任意的事务以任意顺序结束", count);
	for (int left = count; left > 0; left--) {
		int i = any(left);
		struct txn_request t = held[i];
		int shard = shard_of(t.access.key);

		if (any(count) < SHARDS)
			move_whole(shard, 1 + owner[shard] % MACHINES);
		if (restarts && (count - left) % (count / 3) == 0)
			machines_catch_up();
		check_lock(t);
		finish(t);
		held[i] = held[left - 1];
		held[left - 1] = t;
	}
	for (int i = 0; i < count; i++)
		check_lock(held[i]);
}

/* A participant has no clock, but it could count requests, moves or snapshots. */
static void play_old_lock(bool restarts)
{
	int requests = restarts ? 1 : any_count(500, LONG_ROW);
	int moves = any_count(30, 300);
	struct txn_request holder, decided, blocked;

	begin_anywhere(NO_COPY);
	scene("a lock and a decision stay for %d more requests and %d moves",
		"一个锁和一个决定又经历了 %d 个请求和 %d 次迁移", requests, moves);
	decided = txn_on(get_of(key_in(0, 1)), 0);
	prepare(decided);
	decide(decided, true);
	finish(decided);
	holder = txn_on(update_of(key_in(0, 0), "held"), 0);
	prepare(holder);
	blocked = txn_on(holder.access, 0);
	for (int i = 0; i < requests; i++) {
		prepare(blocked);
		ask_owner(blocked.access);
	}
	for (int i = 0; i < moves; i++) {
		move_whole(0, 1 + owner[0] % MACHINES);
		if (restarts)
			machines_restart();
	}
	check_lock(holder);
	check_lock(decided);
	finish(holder);
}

/* Ids that differ by a round number have the same last bits or digits. */
static void play_similar_ids(bool restarts)
{
	struct txn_request first, other;
	int most = any_count(MAX_NUMBER, MAX_NUMBER);

	begin(NO_COPY);
	first = txn_on(update_of(key_in(0, 0), "first"), 0);
	other = first;
	for (int gap = 1; gap <= most; gap = round_after(gap)) {
		other.id = first.id + gap;
		scene("transaction %d has a lock and commits, and transaction %d aborts",
			"事务 %d 持有锁并且提交，事务 %d 中止", first.id, other.id);
		prepare(first);
		decide(first, true);
		prepare(other);
		decide(other, false);
		finish(other);
		if (restarts)
			machines_restart();
		decide(first, false);
		decide(other, true);
	}
}

static void play_any_scale(bool restarts)
{
	play_any_moves(PARTICIPANT, restarts);
	play_similar_ids(restarts);
	play_any_locks(restarts);
	play_old_lock(restarts);
}

/* ---- The tests ---- */

void unit_participant(void)
{
	play_moves(PARTICIPANT, NO_COPY);
	play_phases(NO_COPY);
	play_shards_without_keys();
	play_readers(any_count(100, MAX_READERS));
	play_small_cases();
	play_any_order(NO_COPY);
	play_any_scale(false);
}

void unit_participant_snapshot(void)
{
	play_moves(PARTICIPANT, run_seed % 2 ? NEW_COPY : OLD_COPY);
	if (HAS_LARGE_SCENES)
		play_large_move(PARTICIPANT);
	scene_note(" (with participant_snapshot() and participant_restore() before each request)",
		"（每个请求之前都经过 participant_snapshot() 和 participant_restore()）");
	for (enum copying copying = NEW_COPY; copying <= OLD_COPY; copying++) {
		play_phases(copying);
		play_shards_without_keys();
		play_readers(any_count(70, 70));
		play_any_order(copying);
	}
	scene_note(" (with restarts from snapshots)", "（其间从快照重启）");
	play_any_scale(true);
	if (HAS_LARGE_SCENES)
		play_large();
}
