/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Unit tests of the store and the group, with their snapshots.
 */
#include "unit.h"
#include "lab/labkit/language.h"
#include "model.h"
#include "shard_history.h"
#include "specification.h"
#include "raft/memory.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

static struct request lent; /* the argument of store_do() and group_do() */

/* spoil overwrites a copy that keep() has made, and frees the copy before it. */
static void spoil(struct bytes bytes)
{
	static void *last;

	free(last);
	last = memset((void *)bytes.at, 0, (size_t)bytes.size);
}

/* differ compares the snapshots before and after a PUT. A restore of so many keys may be slow. */
static void differ(struct bytes before, struct bytes after, const char *key)
{
	if (before.size == after.size && memcmp(before.at, after.at, (size_t)after.size) == 0)
		unmet_safety(SNAPSHOT_1,
			"the snapshot lacks the key %s: it has the same %d bytes before and after a PUT",
			"快照缺少键 %s：PUT 前后，它的 %d 个字节完全相同", key, after.size);
}

/* ---- The store ---- */

/* A store of the student's, and the replies that it should give. */
struct twins {
	struct store *store;
	struct model *model;
};

#define MAX_WRITES 1100000 /* of one key: its version needs seven digits, and 21 bits */

static bool is_restored; /* a wrong reply is the fault of a snapshot */

static struct twins twins_new(void)
{
	struct twins t = {.model = model_new()};

	AT_SERVER("store_make", t.store = store_make());
	return t;
}

static void ask(struct twins t, struct request request)
{
	struct reply want = model_do(t.model, &request), got = {0};
	const struct rule *rule = request.op == GET ? STORE_2 : STORE_1;

	lent = request;
	AT_SERVER("store_do", store_do(t.store, &lent, &got));
	lent = put_of(STALE, STALE, 0);
	if (same_reply(&request, &want, &got))
		return;
	verdict_set_values("reply", reply_text(&request, &want), reply_text(&request, &got));
	running_judged = is_restored ? NULL : "store_do";
	unmet_safety(is_restored ? SNAPSHOT_1 : rule,
		"store_do() replies to %s with %s, but should reply %s",
		"store_do() 对 %s 的应答为 %s，应为 %s", request_text(&request),
		reply_text(&request, &got), reply_text(&request, &want));
}

static void put_and_get(struct twins t, const char *key, const char *value, int version)
{
	ask(t, put_of(key, value, version));
	ask(t, get_of(key));
}

static void get_all(struct twins t)
{
	for (int i = 0; model_key(t.model, i); i++)
		ask(t, get_of(model_key(t.model, i)));
}

static void put_odd_ones(struct twins t)
{
	static const char *const pairs[][2] = {{"ab", "1"}, {"a", "2"}, {"abc", "3"}, {"ba", "4"},
		{"AB", "5"}, {LONGEST_KEY, LONGEST_VALUE}, {"fifteen letterz", "6"}, {"empty", ""},
		{"a b=c", ODD_VALUE}, {"键值", "é"}};

	for (size_t i = 0; i < sizeof(pairs) / sizeof(*pairs); i++)
		put_and_get(t, pairs[i][0], pairs[i][1], 0);
}

/* put_many creates the keys with the numbers from `first` to `end` - 1. */
static void put_many(struct twins t, int first, int end)
{
	char key[KEY_ROOM], value[VALUE_ROOM];

	for (int i = first; i < end; i++) {
		snprintf(key, sizeof(key), "k%014d", i);
		longest_value_of(i, value);
		ask(t, put_of(key, value, 0));
	}
}

/* put_often raises the version of a new key. */
static void put_often(struct twins t, const char *key, int version)
{
	for (int i = 0; i < version; i++)
		ask(t, put_of(key, "often", i));
	put_and_get(t, key, "too old", version % 256);
}

/* A key gets every row of three PUTs, with each of these values and each version from 0 to 2. */
static void every_put(void)
{
	static const char *const values[] = {"", "a", "ab"};
	enum { VALUES = 3, PUTS = 3 * VALUES };
	struct twins t = twins_new();
	char key[KEY_ROOM];

	scene("each key gets three PUTs, and a refused PUT must change nothing",
		"每个键收到三个 PUT，被拒绝的 PUT 不得改变任何状态");
	for (int row = 0; row < PUTS * PUTS * PUTS; row++) {
		const int puts[] = {row % PUTS, row / PUTS % PUTS, row / PUTS / PUTS};

		snprintf(key, sizeof(key), "k%d", row);
		for (int i = 0; i < 3; i++)
			put_and_get(t, key, values[puts[i] % VALUES], puts[i] / VALUES);
	}
	get_all(t);
}

/* ---- Any keys and values ---- */

struct request any_update(struct model *model, const char *key)
{
	struct request put = get_of(key);

	put.version = model_do(model, &put).version;
	put.op = PUT;
	any_value(put.value);
	return put;
}

/* write_key tries a version that is too high, and then the right one. */
static void write_key(struct twins t, const char *key)
{
	struct request put = any_update(t.model, key);

	put_and_get(t, put.key, "too new", any_number_after(put.version));
	put_and_get(t, put.key, put.value, put.version);
}

static void put_any_keys(struct twins t, int keys)
{
	char key[KEY_ROOM];

	for (int i = 0; i < keys; i++) {
		any_key(key);
		ask(t, any_update(t.model, key));
	}
}

static void put_similar_ones(struct twins t)
{
	for (int i = 0; i < SIMILAR_KINDS; i++) {
		char one[KEY_ROOM], other[KEY_ROOM];

		similar_keys(i, one, other);
		scene("the keys \"%s\" and \"%s\" are different", "键 \"%s\" 和 \"%s\" 是不同的键",
			key_text(one), key_text(other));
		write_key(t, one);
		write_key(t, other);
		/* Values can be confused in the same ways. */
		put_and_get(t, one, one, any_update(t.model, one).version);
		put_and_get(t, one, other, any_update(t.model, one).version);
	}
}

static void put_markers(struct twins t)
{
	const char *text;

	scene("keys and values are single bytes, or words such as null",
		"键和值是单个字节，或者 null 之类的词");
	for (int i = 0; (text = marker_text(i)) != NULL; i++)
		put_and_get(t, text, text, any_update(t.model, text).version);
}

/* Each hash with a small factor or shift has collisions among the keys of two bytes. */
static void every_short_key(void)
{
	struct twins t = twins_new();

	scene("the store has three keys of two bytes, and gets a GET of all others",
		"存储中有三个两字节的键，并收到对其余所有两字节键的 GET");
	put_and_get(t, "Aa", "of Aa", 0);
	put_and_get(t, "m\x01", "of m\x01", 0);
	put_and_get(t, "x\x7f", "of x\x7f", 0);
	for (int i = 256; i < 256 * 256; i++)
		ask(t, get_of((char[]){(char)(i / 256), (char)(i % 256), 0}));
}

static void any_keys(void)
{
	struct twins t = twins_new();
	int keys = any_count(1000, MANY);
	int writes = any_count(MANY, MAX_WRITES);

	scene("a key is written %d times, and another one is not used meanwhile",
		"一个键被写入 %d 次，其间另一个键没有被使用", writes);
	write_key(t, "unused");
	put_often(t, "often", writes);
	get_all(t);
	put_similar_ones(t);
	put_markers(t);
	scene("the store gets %d keys and values of any bytes", "存储收到 %d 个任意字节的键和值",
		keys);
	put_any_keys(t, keys);
	get_all(t);
}

void unit_store_do(void)
{
	struct twins t = twins_new(), other;
	int keys;

	scene("the store is empty", "存储是空的");
	ask(t, get_of("k"));
	put_and_get(t, "k", "one", 1);
	scene("a PUT with version 0 creates a key", "版本为 0 的 PUT 创建一个键");
	put_and_get(t, "k", "one", 0);
	ask(t, get_of("k"));
	scene("k has version 1, and PUTs name other versions", "k 的版本为 1，PUT 给出其他版本");
	put_and_get(t, "k", "too old", 0);
	put_and_get(t, "k", "too new", 2);
	put_and_get(t, "k", "too new", 1 + BEYOND_16_BITS);
	put_and_get(t, "k", "one", 0);
	scene("a value is replaced by a longer one, a shorter one, the same one and an empty one",
		"把值依次换成更长的、更短的、相同的和空的");
	put_and_get(t, "k", LONGEST_VALUE, 1);
	put_and_get(t, "k", "two", 2);
	put_and_get(t, "k", "two", 3);
	put_and_get(t, "k", "", 4);
	put_and_get(t, "k", "too old", 0);
	put_and_get(t, "k", "too old", 4);
	scene("keys are similar, or as long as they can be", "键彼此相似，或者达到最大长度");
	put_odd_ones(t);
	get_all(t);
	keys = any_count(1000, VERY_MANY);
	scene("the store grows by %d keys", "存储增加 %d 个键", keys);
	put_many(t, 0, keys);
	for (int i = keys + 10; i >= 0; i -= 1 + (keys - i) / 100)
		ask(t, get_of(model_key(t.model, i)));
	scene("store_make() has made a second store", "store_make() 创建了第二个存储");
	other = twins_new();
	ask(other, get_of("k"));
	put_and_get(other, "k", "other", 0);
	AT_SERVER("store_free", store_free(other.store));
	ask(t, get_of("k"));
	any_keys();
	if (HAS_LARGE_SCENES) {
		every_put();
		every_short_key();
	}
}

/* copy_store restores `to` from a snapshot of `from`. Returns: `to`, with the model of `from`. */
static struct twins copy_store(struct twins from, struct twins to)
{
	struct bytes snapshot;

	AT_SERVER("store_snapshot", snapshot = keep(store_snapshot(from.store)));
	get_all(from);
	AT_SERVER("store_restore", store_restore(to.store, snapshot));
	spoil(snapshot);
	to.model = from.model;
	get_all(to);
	return to;
}

/* restart_store ends the only store. Only its snapshot survives. */
static struct twins restart_store(struct twins t)
{
	struct bytes snapshot;

	AT_SERVER("store_snapshot", snapshot = keep(store_snapshot(t.store)));
	lent = put_of("k", "after the snapshot",
		model_do(t.model, &(struct request){.key = "k"}).version);
	AT_SERVER("store_do", store_do(t.store, &lent, &(struct reply){0}));
	AT_SERVER("store_free", store_free(t.store));
	statics_reset(&cluster->server[1].statics);
	AT_SERVER("store_make", t.store = store_make());
	AT_SERVER("store_restore", store_restore(t.store, snapshot));
	spoil(snapshot);
	get_all(t);
	return t;
}

/* A store of any size replaces one of any other size, and then grows. */
static void any_snapshots(void)
{
	struct twins used = twins_new();

	for (int i = 0; i < 4; i++) {
		struct twins t = twins_new();
		const struct model *old = used.model;
		int keys = i == 1 ? any_count(600, MANY) : any_size(600);
		int writes = i == 0 ? any_count(MANY, MAX_WRITES) : any_size(300);

		put_often(t, "often", writes);
		if (i == 0)
			put_similar_ones(t);
		if (i == 3)
			put_markers(t);
		scene("a used store is restored from a snapshot with %d keys of any bytes, and a version of %d",
			"用过的存储从快照恢复，其中有 %d 个任意字节的键，且有一个版本为 %d", keys,
			writes);
		put_any_keys(t, keys);
		used = copy_store(t, used);
		AT_SERVER("store_free", store_free(t.store));
		for (int n = 0; model_key(old, n); n++)
			ask(used, get_of(model_key(old, n)));
		put_any_keys(used, any_size(300));
		get_all(used);
	}
	AT_SERVER("store_free", store_free(used.store));
}

/* An array is often full at a round size, and a count of changes is 0 again. */
static void round_snapshots(void)
{
	struct twins t = twins_new();
	int most = any_count(300, 1024);
	int keys = 0;

	for (int round = 1; round <= most; round = round_after(round)) {
		struct twins copy = twins_new();

		scene("a store with %d keys makes a snapshot, and another one %d PUTs later",
			"有 %d 个键的存储创建快照，%d 次 PUT 之后再创建一次", round, round);
		put_many(t, keys, round);
		keys = round;
		copy_store(t, copy);
		for (int i = 0; i < round; i++)
			ask(t, any_update(t.model, model_key(t.model, any(keys))));
		copy = copy_store(t, copy);
		AT_SERVER("store_free", store_free(t.store));
		t = copy;
	}
	AT_SERVER("store_free", store_free(t.store));
}

/* An encoding of numbers may fail at exactly one of them. */
static void round_versions(void)
{
	struct twins t = twins_new(), copy = twins_new();
	int most = any_count(300, LONG_ROW);

	for (int version = 1; version <= most; version++) {
		ask(t, put_of("k", "v", version - 1));
		if (version > 300 && !is_near_round(version))
			continue;
		scene("a snapshot has a key with version %d", "快照中有一个版本为 %d 的键",
			version);
		copy_store(t, copy);
	}
}

void unit_store_snapshot(void)
{
	struct twins t = twins_new(), used = twins_new();
	struct bytes before;

	put_and_get(used, "old", "gone", 0);
	is_restored = true;
	scene("a store with a key is restored from the snapshot of an empty store",
		"有一个键的存储从空存储的快照恢复");
	used = copy_store(t, used);
	ask(used, get_of("old"));
	scene("a new store is restored from a snapshot, whose bytes are then overwritten",
		"新的存储从快照恢复，随后快照的字节被覆盖");
	put_odd_ones(used);
	put_often(used, "k", 300);
	t = copy_store(used, twins_new());
	scene("a restored store takes more PUTs", "恢复后的存储继续执行 PUT");
	put_and_get(t, "k", "new", 300);
	put_many(t, 0, 100);
	get_all(t);
	scene("a store with older values is restored from a larger snapshot",
		"带有旧值的存储从更大的快照恢复");
	used = copy_store(t, used);
	scene("a store makes a second snapshot, after one value has changed",
		"一个值改变之后，存储第二次创建快照");
	put_and_get(t, "k", "newer", 301);
	copy_store(t, used);
	AT_SERVER("store_free", store_free(used.store));
	scene("a server crashes after a snapshot and one more PUT, and restarts from the snapshot",
		"服务器在创建快照并再执行一次 PUT 之后崩溃，然后从快照重启");
	t = restart_store(t);
	any_snapshots();
	round_snapshots();
	round_versions();
	if (!HAS_LARGE_SCENES)
		return;
	scene("a store with over %d keys and a version above %d restarts from its snapshot",
		"有 %d 多个键、且有一个版本超过 %d 的存储从快照重启", MANY, BEYOND_16_BITS);
	put_often(t, "often", BEYOND_16_BITS + 1);
	put_many(t, 100, MANY);
	t = restart_store(t);
	scene("a store has over %d keys", "存储有 %d 多个键", VERY_MANY);
	put_many(t, MANY, VERY_MANY);
	AT_SERVER("store_snapshot", before = keep(store_snapshot(t.store)));
	ask(t, put_of(model_key(t.model, VERY_MANY), "new", 1));
	AT_SERVER("store_snapshot",
		differ(before, store_snapshot(t.store), model_key(t.model, VERY_MANY)));
}

/* ---- The group ---- */

struct group *group_new(bool is_first)
{
	struct group *group;

	AT_SERVER("group_make", group = group_make(is_first));
	return group;
}

struct reply group_ask(struct group *group, struct request request)
{
	struct reply reply = {0};

	lent = request;
	AT_SERVER("group_do", group_do(group, &lent, &reply);
		log_execution(&request, &reply, true));
	lent = put_of(STALE, STALE, 0);
	return reply;
}

/* ---- Machines: groups or participants ---- */

static enum kind kind;
static enum copying copying;
static bool has_restarted;
static struct replica *machines[MACHINES + 1], *spare[MACHINES + 1];

/* AT_MACHINE runs one of two statements, which call this function of a group or a participant. */
#define AT_MACHINE(function, of_group, of_participant)                                             \
	AT_SERVER(kind == GROUP ? "group_" function : "participant_" function,                     \
		if (kind == GROUP) of_group;                                                       \
		else of_participant)

static struct replica *machine_new(int g)
{
	struct replica *r = raft_calloc(1, sizeof(*r));

	*r = (struct replica){.server = &cluster->server[1], .kind = kind, .number = g};
	AT_MACHINE(
		"make", r->group = group_make(g == 1), r->participant = participant_make(g == 1));
	return r;
}

static void machine_free(struct replica **r)
{
	if (*r)
		AT_MACHINE("free", group_free((*r)->group), participant_free((*r)->participant));
	free(*r);
	*r = NULL;
}

static struct bytes machine_save(const struct replica *r)
{
	struct bytes snapshot;

	AT_MACHINE("snapshot", snapshot = keep(group_snapshot(r->group)),
		snapshot = keep(participant_snapshot(r->participant)));
	return snapshot;
}

static struct replica *machine_restore(struct replica *r, struct bytes snapshot)
{
	r->restores++;
	AT_MACHINE("restore", group_restore(r->group, snapshot),
		participant_restore(r->participant, snapshot));
	spoil(snapshot);
	return r;
}

static void machines_free(void)
{
	for (int g = 1; g <= MACHINES; g++) {
		machine_free(&machines[g]);
		machine_free(&spare[g]);
	}
}

void machines_begin(enum kind new_kind, enum copying new_copying)
{
	machines_free();
	shard_history_forget();
	kind = new_kind;
	copying = new_copying;
	has_restarted = false;
	for (int g = 1; g <= MACHINES; g++)
		machines[g] = machine_new(g);
}

void machines_restart(void)
{
	struct bytes snapshots[MACHINES + 1];

	for (int g = 1; g <= MACHINES; g++)
		snapshots[g] = machine_save(machines[g]);
	machines_free();
	statics_reset(&cluster->server[1].statics);
	for (int g = 1; g <= MACHINES; g++)
		machines[g] = machine_restore(machine_new(g), snapshots[g]);
	has_restarted = true;
}

static void replace_by_spare(int g)
{
	struct replica *copy = spare[g] ? spare[g] : machine_new(g);

	spare[g] = machines[g];
	machines[g] = machine_restore(copy, machine_save(spare[g]));
}

void machines_catch_up(void)
{
	for (int g = 1; g <= MACHINES; g++)
		replace_by_spare(g);
	has_restarted = true;
}

static void ask_machine(int g, const struct request *request)
{
	struct reply *reply = &machines[g]->reply;

	if (log_is_wanted())
		transcript_arguments(WORDS("group %d", "组 %d"), g);
	replica_ask(machines[g], &lent, reply);
	log_execution(request, reply, true);
	shard_history_note(g, 0, request, reply);
}

struct replica *machine_ask(int g, struct request request)
{
	if (copying != NO_COPY)
		replace_by_spare(g);
	if (copying == NEW_COPY)
		machine_free(&spare[g]);
	lent = request;
	AT_SERVER(kind == GROUP                       ? "group_do"
		  : request.op == GET && request.data ? "participant_step"
						      : "participant_do",
		ask_machine(g, &request));
	lent = put_of(STALE, STALE, 0);
	return machines[g];
}

/* ---- Moves ---- */

#define KEYS_EACH 4
#define MOVED (SHARDS - 1) /* the shard that moves back and forth */
#define EMPTY 4            /* a shard without keys */

static struct model *written;

static struct reply expect(int g, struct request request, struct reply want)
{
	struct reply got = machine_ask(g, request)->reply;
	const char *name = kind == GROUP ? "group" : "participant";

	if (same_reply(&request, &want, &got))
		return got;
	verdict_set_values("reply", reply_text(&request, &want), reply_text(&request, &got));
	/* A snapshot, a restore or this function may be wrong. */
	running_judged = kind == GROUP && copying == NO_COPY && !has_restarted ? "group_do" : NULL;
	if (want.error == LATE && got.error == OK) { /* later requests show whether it has acted */
		unmet_harmlessly(SHARD_3,
			"%s_do() of group %d replies to %s with OK, but should reply LATE",
			"组 %2$d 的 %1$s_do() 对 %3$s 的应答为 OK，应为 LATE", name, g,
			request_text(&request));
		running_judged = NULL;
		return want;
	}
	shard_history_focus(&request);
	/* A wrong refusal, or a wrong reply to a step of a move, has not shown a client wrong data. */
	verdict->is_unsafe = (request.op == GET || request.op == PUT) && got.error != WRONG_GROUP;
	if (copying != NO_COPY || has_restarted)
		unmet(SNAPSHOT_1,
			"after %s_snapshot() and %s_restore(), group %d replies to %s with %s, but should reply %s",
			"经过 %s_snapshot() 和 %s_restore()，组 %d 对 %s 的应答为 %s，应为 %s",
			name, name, g, request_text(&request), reply_text(&request, &got),
			reply_text(&request, &want));
	unmet(request.op == GET || request.op == PUT ? rule_of_wrong_reply(&got) : SHARD_3,
		"%s_do() of group %d replies to %s with %s, but should reply %s",
		"组 %2$d 的 %1$s_do() 对 %3$s 的应答为 %4$s，应为 %5$s", name, g,
		request_text(&request), reply_text(&request, &got), reply_text(&request, &want));
}

/* executes expects the same reply as from a store. */
static struct reply executes(int g, struct request request)
{
	return expect(g, request, model_do(written, &request));
}

static struct request move(enum op op, int shard, int num, const struct data *data)
{
	return (struct request){.op = op, .shard = shard, .num = num, .data = data};
}

static const struct reply ok = {.error = OK}, late = {.error = LATE},
			  wrong_group = {.error = WRONG_GROUP};

/* serves reads the keys of a shard, and writes them anew. One more key stays missing. */
static void serves(int g, int shard)
{
	static const char *const values[KEYS_EACH] = {LONGEST_VALUE, "short", "", ODD_VALUE};

	executes(g, put_of(key_in(shard, KEYS_EACH), "no such version", 1));
	executes(g, get_of(key_in(shard, KEYS_EACH)));
	for (int i = 0; i < KEYS_EACH && shard != EMPTY; i++) {
		int version = executes(g, get_of(key_in(shard, i))).version;

		executes(g, put_of(key_in(shard, i), values[(i + version) % KEYS_EACH], version));
	}
}

/* refuses asks for a shard that is frozen, or that the group does not have. */
static void refuses(int g, int shard)
{
	struct request get = get_of(key_in(shard, 0));

	expect(g, put_of(key_in(shard, KEYS_EACH), "lost", 0), wrong_group);
	expect(g, put_of(get.key, "lost", model_do(written, &get).version), wrong_group);
	expect(g, get, wrong_group);
}

static void move_whole(int shard, int num, int from, int to)
{
	const struct data *data = expect(from, move(FREEZE, shard, num, NULL), ok).data;

	expect(to, move(INSTALL, shard, num, data), ok);
	expect(from, move(DELETE, shard, num, NULL), ok);
	refuses(from, shard);
	serves(to, shard);
}

static void new_groups(void)
{
	written = model_new();
	for (int shard = 0; shard < SHARDS; shard++) {
		scene("the groups are new, and shard %d has not moved",
			"各组刚刚创建，分片 %d 还没有迁移", shard);
		serves(1, shard);
		refuses(2, shard);
	}
	expect(1, put_of(key_in(0, 0), "too old", 0), (struct reply){.error = WRONG_VERSION});
	scene("shard 0 has moved from group 1 to group 2 with num 2",
		"分片 0 以 num 2 从组 1 迁移到组 2");
	move_whole(0, 2, 1, 2);
}

/* The test ignores the error in the reply to a repeated INSTALL or DELETE: only the student's own
 * controller reads it. Returns: the data that has moved. */
static const struct data *move_with_repeats(void)
{
	const struct data *data;
	struct reply again;

	scene("group 1 freezes shard %d, and no other", "组 1 只冻结分片 %d", MOVED);
	expect(1, move(FREEZE, MOVED, 3, NULL), ok);
	serves(1, 1);
	scene("shard %d is frozen, so it takes no PUT and no GET",
		"分片 %d 已冻结，因此既不接受 PUT，也不接受 GET", MOVED);
	refuses(1, MOVED);
	scene("FREEZE has arrived twice, and group 2 has installed the data of the second reply",
		"FREEZE 到达了两次，组 2 安装了第二个应答中的数据");
	data = expect(1, move(FREEZE, MOVED, 3, NULL), ok).data;
	refuses(1, MOVED);
	expect(2, move(INSTALL, MOVED, 3, data), ok);
	serves(2, MOVED);
	scene("group 2 has installed shard %d, and had only shard 0 before",
		"组 2 安装了分片 %d，此前它只有分片 0", MOVED);
	serves(2, 0);
	refuses(2, 1);
	scene("INSTALL has arrived again, after new PUTs", "新的 PUT 之后，INSTALL 再次到达");
	machine_ask(2, move(INSTALL, MOVED, 3, data));
	serves(2, MOVED);
	scene("group 1 has deleted shard %d, and no other", "组 1 只删除了分片 %d", MOVED);
	expect(1, move(DELETE, MOVED, 3, NULL), ok);
	refuses(1, MOVED);
	for (int shard = 1; shard < MOVED; shard++)
		serves(1, shard);
	scene("another controller has repeated the whole move", "另一个控制器重复了整个迁移");
	again = machine_ask(1, move(FREEZE, MOVED, 3, NULL))->reply;
	refuses(1, MOVED);
	if (again.error == OK)
		machine_ask(2, move(INSTALL, MOVED, 3, again.data));
	machine_ask(1, move(DELETE, MOVED, 3, NULL));
	refuses(1, MOVED);
	serves(2, MOVED);
	return data;
}

static void late_requests(const struct data *old)
{
	const struct data *data;

	scene("shard %d has moved back to group 1 with num 5", "分片 %d 以 num 5 迁回组 1", MOVED);
	move_whole(MOVED, 5, 2, 1);
	scene("the requests with num 3 arrive again, after the move with num 5",
		"num 5 的迁移之后，num 3 的请求再次到达");
	expect(1, move(FREEZE, MOVED, 3, NULL), late);
	expect(2, move(INSTALL, MOVED, 3, old), late);
	expect(1, move(DELETE, MOVED, 3, NULL), late);
	serves(1, MOVED);
	refuses(2, MOVED);
	scene("requests with lower nums arrive while the shard is frozen with num 6",
		"分片以 num 6 冻结期间，num 更小的请求到达");
	expect(1, move(FREEZE, MOVED, 6, NULL), ok);
	expect(1, move(INSTALL, MOVED, 5, old), late);
	expect(1, move(DELETE, MOVED, 3, NULL), late);
	refuses(1, MOVED);
	data = expect(1, move(FREEZE, MOVED, 6, NULL), ok).data;
	expect(3, move(INSTALL, MOVED, 6, data), ok);
	serves(3, MOVED);
	scene("shard 1 moves with num 4; only other shards have had higher nums",
		"分片 1 以 num 4 迁移；只有其他分片有过更大的 num");
	move_whole(1, 4, 1, 2);
	scene("shard %d moves, which has no keys", "没有键的分片 %d 迁移", EMPTY);
	move_whole(EMPTY, 7, 1, 3);
	scene("group 2 has shards 0 and 1, and group 3 takes one after the other",
		"组 2 有分片 0 和 1，组 3 先后接收它们");
	move_whole(0, 8, 2, 3);
	serves(2, 1);
	move_whole(1, 9, 2, 3);
	serves(3, 0);
}

/* all_at_once freezes all shards of a group but the first, before it moves any of them. */
static void all_at_once(int num, int from, int to)
{
	const struct data *data[SHARDS];

	scene("group %d freezes %d shards at once, with num %d, and they move to group %d",
		"组 %d 同时冻结 %d 个分片，num 为 %d，它们迁移到组 %d", from, SHARDS - 1, num, to);
	for (int shard = 1; shard < SHARDS; shard++)
		data[shard] = expect(from, move(FREEZE, shard, num, NULL), ok).data;
	if (copying != NO_COPY)
		machines_restart();
	for (int shard = 1; shard < SHARDS; shard++) {
		refuses(from, shard);
		if (shard % 2)
			data[shard] = expect(from, move(FREEZE, shard, num, NULL), ok).data;
		expect(to, move(INSTALL, shard, num, data[shard]), ok);
		expect(from, move(DELETE, shard, num, NULL), ok);
		expect(to, move(FREEZE, shard, 2, NULL), late);
		serves(to, shard);
	}
}

/* ---- Every repeated request, at every point of a shard's moves ---- */

#define MOVE_STEPS 3 /* FREEZE, INSTALL, DELETE */

/* Shard MOVED visits these groups. Each route ends where the next one begins. */
static const int route[] = {1, 2, 1, 3, 2, 1};

#define ROUTE_STEPS (MOVE_STEPS * ((int)(sizeof(route) / sizeof(*route)) - 1))
#define REMEMBERED (3 * MOVE_STEPS) /* so many of the latest requests can arrive again */

static struct {
	int steps; /* so far, on all routes */
	int first_num;
	int owner;               /* 0: the shard is frozen */
	int known[MACHINES + 1]; /* the highest num that each group has seen */
	bool restarts;           /* after each step */
	struct sent latest[REMEMBERED];
} moves;

/* only_owner_serves also writes the shard, so that older data would show. */
static void only_owner_serves(void)
{
	for (int g = 1; g <= MACHINES; g++)
		if (g == moves.owner)
			serves(g, MOVED);
		else
			refuses(g, MOVED);
}

static void next_step(void)
{
	const int *from = &route[moves.steps % ROUTE_STEPS / MOVE_STEPS];
	enum op op = FREEZE + moves.steps % MOVE_STEPS;
	int num = moves.first_num + moves.steps / MOVE_STEPS;
	struct sent step = {.to = *from, .request = move(op, MOVED, num, NULL)};

	if (op == FREEZE)
		moves.owner = 0;
	if (op == INSTALL) {
		step.request.data = expect(*from, move(FREEZE, MOVED, num, NULL), ok).data;
		step.to = moves.owner = from[1];
	}
	expect(step.to, step.request, ok);
	moves.known[step.to] = num;
	moves.latest[moves.steps % REMEMBERED] = step;
	moves.steps++;
	if (moves.restarts)
		machines_restart();
}

static void repeat(const struct sent *step)
{
	if (step->request.num < moves.known[step->to])
		expect(step->to, step->request, late);
	else
		machine_ask(step->to, step->request);
}

/* After each step of a route, the same two of the latest requests arrive again. A mistake in the
 * first one may show only in the second, or in the next step. */
static void route_with_repeats(int first_age, int second_age)
{
	for (int i = 0; i < ROUTE_STEPS; i++) {
		const struct sent *first = &moves.latest[(moves.steps - first_age) % REMEMBERED];
		const struct sent *second = &moves.latest[(moves.steps - second_age) % REMEMBERED];

		scene("group %d gets %s again, and group %d gets %s again, which must change nothing",
			"组 %d 再次收到 %s，组 %d 再次收到 %s，这不得改变任何状态", first->to,
			request_text(&first->request), second->to, request_text(&second->request));
		repeat(first);
		repeat(second);
		only_owner_serves();
		next_step();
		only_owner_serves();
	}
	serves(1, 1);
	serves(2, 0);
}

/* The seeds share the pairs of requests. */
static void every_repeat(bool restarts)
{
	memset(&moves, 0, sizeof(moves));
	moves.restarts = restarts;
	moves.first_num = 2 + any_number();
	scene("shard %d moves from group to group", "分片 %d 在各组之间迁移", MOVED);
	while (moves.steps < REMEMBERED)
		next_step();
	for (int pair = 0; pair < REMEMBERED * REMEMBERED; pair++)
		if (IS_SHARE_OF_SEED(pair))
			route_with_repeats(1 + pair / REMEMBERED, 1 + pair % REMEMBERED);
}

/* ---- Any keys, any nums, and any number of moves ---- */

#define MAX_MOVES 300

static struct {
	int owner[SHARDS];
	int known[MACHINES + 1][SHARDS]; /* the highest num that each group has seen */
	int num;
	struct sent sent[MOVE_STEPS * MAX_MOVES];
	int n_sent;
} shards;

static void write_at_owner(const char *key)
{
	executes(shards.owner[shard_of(key)], any_update(written, key));
}

static void read_at_owners(void)
{
	const char *key;

	for (int i = 0; (key = model_key(written, i)) != NULL; i++)
		executes(shards.owner[shard_of(key)], get_of(key));
}

static const struct data *send_step(int g, struct request step, bool restarts)
{
	const struct data *data = expect(g, step, ok).data;

	shards.known[g][step.shard] = step.num;
	shards.sent[shards.n_sent++] = (struct sent){.to = g, .request = step};
	if (restarts && any(8) == 0)
		machines_restart();
	else if (restarts && any(4) == 0)
		machines_catch_up();
	return data;
}

static void repeat_any_step(void)
{
	const struct sent *old = &shards.sent[any(shards.n_sent)];

	if (old->request.num < shards.known[old->to][old->request.shard])
		expect(old->to, old->request, late);
	else
		machine_ask(old->to, old->request);
}

/* any_move moves a shard to any other group. It stays frozen for so many requests. */
static void any_move(int shard, int requests, bool restarts)
{
	int from = shards.owner[shard];
	int to = 1 + (from + any(MACHINES - 1)) % MACHINES;
	struct request get = get_of(key_in(shard, 0)), freeze;
	const struct data *data;

	if (any(3) == 0)
		shards.num = any_number_after(shards.num);
	else
		shards.num++;
	freeze = move(FREEZE, shard, shards.num, NULL);
	scene("shard %d moves from group %d to group %d with num %d, %d requests after its FREEZE, and old requests arrive again",
		"分片 %d 从组 %d 迁移到组 %d，num 为 %d，FREEZE 之后有 %d 个请求，旧的请求再次到达",
		shard, from, to, shards.num, requests);
	send_step(from, freeze, restarts);
	for (int i = 0; i < requests; i++)
		expect(from, get, wrong_group);
	repeat_any_step();
	data = expect(from, freeze, ok).data;
	send_step(to, move(INSTALL, shard, shards.num, data), restarts);
	shards.owner[shard] = to;
	write_at_owner(get.key);
	send_step(from, move(DELETE, shard, shards.num, NULL), restarts);
	repeat_any_step();
	refuses(from, shard);
	executes(to, get);
}

static void begin_any_moves(enum kind new_kind)
{
	machines_begin(new_kind, NO_COPY);
	written = model_new();
	memset(&shards, 0, sizeof(shards));
	shards.num = 1;
	for (int shard = 0; shard < SHARDS; shard++)
		shards.owner[shard] = 1;
}

/* Group 1 gives away all its shards, so its arrays shrink while those of the others grow. */
static void move_any_keys(int keys, bool restarts)
{
	char one[KEY_ROOM], other[KEY_ROOM];

	scene("group 1 gets similar keys, and %d keys of any bytes",
		"组 1 收到相似的键，以及 %d 个任意字节的键", keys);
	for (int i = 0; i < SIMILAR_KINDS; i++) {
		similar_keys(i, one, other);
		write_at_owner(one);
		write_at_owner(other);
	}
	for (int i = 0; marker_text(i); i++) {
		struct request put = any_update(written, marker_text(i));

		if (IS_SHARE_OF_SEED(i))
			executes(1, put_of(put.key, put.key, put.version));
	}
	for (int i = 0; i < keys; i++) {
		any_key(one);
		write_at_owner(one);
	}
	for (int i = 0; i < SHARDS + 4; i++) {
		any_move(i % SHARDS, 1, restarts);
		if (i % 4 == 3)
			read_at_owners();
	}
}

/* A shard moves whenever its key has a round version, which is also the num. */
static void round_moves(int most, bool restarts)
{
	struct request put = put_of(key_in(EMPTY, 0), "v", 0);
	int owner = 1;

	while (put.version < most) {
		executes(owner, put);
		put.version++;
		if (put.version < 3 || !is_near_round(put.version))
			continue;
		scene("a shard moves, and both its num and a version are %d",
			"分片迁移，它的 num 和一个版本都是 %d", put.version);
		move_whole(EMPTY, put.version, owner, 3 - owner);
		owner = 3 - owner;
		if (restarts)
			machines_restart();
		expect(owner, move(FREEZE, EMPTY, put.version - 1, NULL), late);
		executes(owner, get_of(put.key));
	}
}

void play_any_moves(enum kind new_kind, bool restarts)
{
	int count = any_count(100, MAX_MOVES);

	begin_any_moves(new_kind);
	round_moves(any_count(300, LONG_ROW), restarts);
	begin_any_moves(new_kind);
	move_any_keys(any_count(500, MANY), restarts);
	begin_any_moves(new_kind);
	any_move(0, any_count(1000, LONG_ROW), restarts);
	for (int i = 1; i < count; i++)
		any_move(i % 9 ? MOVED : i / 9 % SHARDS, 1, restarts && i % 8 == 0);
	read_at_owners();
}

/* ---- The tests of moves ---- */

void play_moves(enum kind new_kind, enum copying new_copying)
{
	machines_begin(new_kind, new_copying);
	new_groups();
	late_requests(move_with_repeats());
	machines_begin(new_kind, new_copying);
	new_groups();
	all_at_once(257, 1, 2);
	all_at_once(257 + BEYOND_16_BITS, 2, 1);
	serves(2, 0);
	if (new_copying == NEW_COPY)
		return;
	/* A snapshot may be large, so these many requests get a restart only now and then. */
	machines_begin(new_kind, NO_COPY);
	new_groups();
	every_repeat(new_copying != NO_COPY);
}

static void put_in_moved(int g, int first, int end)
{
	for (int i = first; i < end; i++)
		executes(g, put_of(key_in(MOVED, i), LONGEST_VALUE, 0));
}

static void get_in_moved(int g)
{
	for (int i = 0; i < MANY; i++)
		executes(g, get_of(key_in(MOVED, i)));
}

void play_large_move(enum kind new_kind)
{
	struct request often = put_of(key_in(MOVED, 0), "often", 0);
	struct bytes before;

	machines_begin(new_kind, NO_COPY);
	written = model_new();
	scene("a shard with %d keys and a version above %d moves",
		"有 %d 个键、且有一个版本超过 %d 的分片迁移", MANY, BEYOND_16_BITS);
	for (; often.version <= BEYOND_16_BITS; often.version++)
		executes(1, often);
	put_in_moved(1, 1, MANY);
	expect(3, move(INSTALL, MOVED, 2, expect(1, move(FREEZE, MOVED, 2, NULL), ok).data), ok);
	expect(1, move(DELETE, MOVED, 2, NULL), ok);
	get_in_moved(3);
	scene("a shard with %d keys moves, and all groups restart at each step",
		"有 %d 个键的分片迁移，所有组在每一步都重启", MANY);
	expect(3, move(FREEZE, MOVED, 3, NULL), ok);
	machines_restart();
	expect(2, move(INSTALL, MOVED, 3, expect(3, move(FREEZE, MOVED, 3, NULL), ok).data), ok);
	machines_restart();
	expect(3, move(DELETE, MOVED, 3, NULL), ok);
	get_in_moved(2);
	if (kind == PARTICIPANT)
		return;
	scene("a shard grows to %d keys", "分片增长到 %d 个键", VERY_MANY);
	put_in_moved(2, MANY, VERY_MANY);
	before = machine_save(machines[2]);
	often = put_of(key_in(MOVED, VERY_MANY - 1), "new", 1);
	executes(2, often);
	differ(before, machine_save(machines[2]), often.key);
}

void unit_group_do(void)
{
	play_moves(GROUP, NO_COPY);
	play_any_moves(GROUP, false);
}

void unit_group_snapshot(void)
{
	play_moves(GROUP, NEW_COPY);
	play_moves(GROUP, OLD_COPY);
	play_any_moves(GROUP, true);
	if (HAS_LARGE_SCENES)
		play_large_move(GROUP);
}
