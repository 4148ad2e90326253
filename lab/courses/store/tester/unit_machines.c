/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Unit tests of the store and the group, with their snapshots.
 */
#include "unit.h"
#include "model.h"
#include "rules.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define LONGEST_KEY "fifteen letters"
#define LONGEST_VALUE "forty-seven letters, and one byte for the end.."
#define MANY_KEYS 1000

_Static_assert(sizeof(LONGEST_KEY) == KEY_ROOM && sizeof(LONGEST_VALUE) == VALUE_ROOM, "no room");

static struct request lent; /* the argument of store_do() and group_do() */

/* spoil overwrites a copy that keep() has made, and frees the copy before it. */
static void spoil(struct bytes bytes)
{
	static void *last;

	free(last);
	last = memset((void *)bytes.at, 0, (size_t)bytes.size);
}

/* ---- The store ---- */

/* A store of the student's, and the replies that it should give. */
struct twins {
	struct store *store;
	struct model *model;
};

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
	if (!same_reply(&request, &want, &got))
		unmet(is_restored ? SNAPSHOT_1 : rule,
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
		{"a b=c", " %d, \"x\"; y:z|"}};

	for (size_t i = 0; i < sizeof(pairs) / sizeof(*pairs); i++)
		put_and_get(t, pairs[i][0], pairs[i][1], 0);
}

static void put_many(struct twins t, char prefix, int n)
{
	char key[KEY_ROOM];

	for (int i = 0; i < n; i++) {
		snprintf(key, sizeof(key), "%c%d", prefix, i);
		ask(t, put_of(key, key, 0));
	}
}

void unit_store_do(void)
{
	struct twins t = twins_new(), other;

	scene("the store is empty", "存储是空的");
	ask(t, get_of("k"));
	put_and_get(t, "k", "one", 1);
	scene("a PUT with version 0 creates a key", "版本为 0 的 PUT 创建一个键");
	put_and_get(t, "k", "one", 0);
	ask(t, get_of("k"));
	scene("k has version 1, and PUTs name other versions", "k 的版本为 1，PUT 给出其他版本");
	put_and_get(t, "k", "too old", 0);
	put_and_get(t, "k", "too new", 2);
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
	scene("the store has grown to %d keys", "存储增长到 %d 个键", MANY_KEYS);
	put_many(t, 'k', MANY_KEYS - 10);
	get_all(t);
	scene("store_make() has made a second store", "store_make() 创建了第二个存储");
	other = twins_new();
	ask(other, get_of("k"));
	put_and_get(other, "k", "other", 0);
	AT_SERVER("store_free", store_free(other.store));
	ask(t, get_of("k"));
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

void unit_store_snapshot(void)
{
	struct twins t = twins_new(), used = twins_new();

	put_and_get(used, "old", "gone", 0);
	is_restored = true;
	scene("a store with a key is restored from the snapshot of an empty store",
		"有一个键的存储从空存储的快照恢复");
	used = copy_store(t, used);
	ask(used, get_of("old"));
	scene("a new store is restored from a snapshot, whose bytes are then overwritten",
		"新的存储从快照恢复，随后快照的字节被覆盖");
	put_odd_ones(used);
	for (int version = 0; version < 300; version++)
		ask(used, put_of("k", "often", version));
	t = copy_store(used, twins_new());
	scene("a restored store takes more PUTs", "恢复后的存储继续执行 PUT");
	put_and_get(t, "k", "new", 300);
	put_many(t, 'k', MANY_KEYS / 4);
	get_all(t);
	scene("a store with older values is restored from a larger snapshot",
		"带有旧值的存储从更大的快照恢复");
	used = copy_store(t, used);
	scene("a store makes a second snapshot, after one value has changed",
		"一个值改变之后，存储第二次创建快照");
	put_and_get(t, "k", "newer", 301);
	copy_store(t, used);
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
	AT_SERVER("group_do", group_do(group, &lent, &reply));
	lent = put_of(STALE, STALE, 0);
	return reply;
}

#define GROUPS 3
#define KEYS_EACH 3
#define MOVED (SHARDS - 1) /* the shard that moves back and forth */
#define EMPTY 4            /* a shard without keys */

/* Before each request, a group may be replaced by a copy that is restored from its snapshot. */
static enum { NO_COPY, NEW_COPY, OLD_COPY } copying;
static struct group *groups[GROUPS + 1], *spare[GROUPS + 1];
static struct model *written;

static void copy_group(int g)
{
	struct group *copy = copying == OLD_COPY && spare[g] ? spare[g] : group_new(g == 1);
	struct bytes snapshot;

	AT_SERVER("group_snapshot", snapshot = keep(group_snapshot(groups[g])));
	AT_SERVER("group_restore", group_restore(copy, snapshot));
	spoil(snapshot);
	if (copying == OLD_COPY)
		spare[g] = groups[g];
	else
		AT_SERVER("group_free", group_free(groups[g]));
	groups[g] = copy;
}

static struct reply ask_copied_group(int g, struct request request)
{
	if (copying != NO_COPY)
		copy_group(g);
	return group_ask(groups[g], request);
}

static struct reply expect(int g, struct request request, struct reply want)
{
	struct reply got = ask_copied_group(g, request);

	if (same_reply(&request, &want, &got))
		return got;
	if (copying != NO_COPY)
		unmet(SNAPSHOT_1,
			"after group_snapshot() and group_restore(), group %d replies to %s with %s, but should reply %s",
			"经过 group_snapshot() 和 group_restore()，组 %d 对 %s 的应答为 %s，应为 %s",
			g, request_text(&request), reply_text(&request, &got),
			reply_text(&request, &want));
	unmet(request.op == GET || request.op == PUT ? SHARD_1 : SHARD_3,
		"group_do() of group %d replies to %s with %s, but should reply %s",
		"组 %d 的 group_do() 对 %s 的应答为 %s，应为 %s", g, request_text(&request),
		reply_text(&request, &got), reply_text(&request, &want));
}

static struct request move(enum op op, int shard, int num, const struct data *data)
{
	return (struct request){.op = op, .shard = shard, .num = num, .data = data};
}

static const struct reply ok = {.error = OK}, late = {.error = LATE},
			  wrong_group = {.error = WRONG_GROUP};

/* serves reads the keys of a shard, and writes them anew. */
static void serves(int g, int shard)
{
	for (int i = 0; i < KEYS_EACH; i++) {
		struct request request = get_of(key_in(shard, i));
		int version = expect(g, request, model_do(written, &request)).version;

		if (shard == EMPTY)
			continue;
		request = put_of(request.key, i ? request.key : LONGEST_VALUE, version);
		expect(g, request, model_do(written, &request));
	}
}

/* refuses asks for a shard that is frozen, or that the group does not have. */
static void refuses(int g, int shard)
{
	expect(g, put_of(key_in(shard, KEYS_EACH), "lost", 0), wrong_group);
	expect(g, get_of(key_in(shard, 0)), wrong_group);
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
	for (int g = 1; g <= GROUPS; g++)
		groups[g] = group_new(g == 1);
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
	ask_copied_group(2, move(INSTALL, MOVED, 3, data));
	serves(2, MOVED);
	scene("group 1 has deleted shard %d, and no other", "组 1 只删除了分片 %d", MOVED);
	expect(1, move(DELETE, MOVED, 3, NULL), ok);
	refuses(1, MOVED);
	for (int shard = 1; shard < MOVED; shard++)
		serves(1, shard);
	scene("another controller has repeated the whole move", "另一个控制器重复了整个迁移");
	again = ask_copied_group(1, move(FREEZE, MOVED, 3, NULL));
	refuses(1, MOVED);
	if (again.error == OK)
		ask_copied_group(2, move(INSTALL, MOVED, 3, again.data));
	ask_copied_group(1, move(DELETE, MOVED, 3, NULL));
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

void unit_group_do(void)
{
	new_groups();
	late_requests(move_with_repeats());
}

void unit_group_snapshot(void)
{
	copying = NEW_COPY;
	unit_group_do();
	copying = OLD_COPY;
	unit_group_do();
}
