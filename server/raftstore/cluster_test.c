/* SPDX-License-Identifier: Apache-2.0 */
#include "server/raftstore/cluster_testing.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/statvfs.h>

#include "server/base/crc32c.h"
#include "server/base/dirs.h"
#include "server/raftstore/join.h"
#include "server/raftstore/msg_batch.h"
#include "server/raftstore/restore.h"
#include "server/test/testdir.h"
#include "server/v3rpc/service.h"

enum {
	TIMEOUT_TICKS = 1000,  /* more ticks than anything takes */
	PAUSED_MAX_TICKS = 50, /* cluster_answered resumes all nodes after so many */
};

static const char *const names[MOST_NODES] = {
	"a", "b", "c", "d", "e", "f", "g", "h", "i", "j", "k", "l"};

static raft_id id_of(const struct cluster_node *n)
{
	return (raft_id)(n - n->cluster->nodes) + 1;
}

/* --- the network ---------------------------------------------------------------------- */

/* Copies a node's files, as they are now. */
static void take_image(struct cluster_node *n)
{
	char *copy = xasprintf("%s.killed", n->dir);

	backend_wait(n->s->b); /* copying is not atomic */
	testdir_copy(n->dir, copy, testdir_copy_file);
	free(copy);
	n->image = true;
}

void cluster_disconnect(struct cluster *c, int node)
{
	raft_messages_free(&c->nodes[node].arrived);
	for (int i = 0; i < MOST_NODES; i++)
		c->missed[i][node] = true;
}

/* As with TCP, messages are lost only when a connection breaks. The next message opens a new
 * connection, and both nodes learn of the possible loss. */
static void reconnect(struct cluster *c, int a, int b)
{
	const int ends[] = {a, b};

	if (!c->missed[a][b])
		return;
	c->missed[a][b] = false;
	for (int i = 0; i < 2; i++) {
		struct store_msg *msg = xcalloc(1, sizeof *msg);
		msg->mail.kind = STORE_NODE_MISSED;
		msg->m.from = id_of(&c->nodes[ends[1 - i]]);
		mailbox_send(&c->nodes[ends[i]].inbox, &msg->mail);
	}
}

static void send_batch(void *arg, struct raft_message *m)
{
	struct cluster_node *from = arg;
	struct cluster *c = from->cluster;
	int a = (int)m->from - 1, b = (int)m->to - 1;
	bool dead = from->image; /* it has crashed earlier in this round */

	if (c->intercept)
		c->intercept(m);
	if (!dead && raft_cluster_send(c->net, m)) {
		reconnect(c, a, b);
	} else {
		raft_message_free(m);
		c->missed[a][b] = true;
	}
}

void cluster_drop_acknowledgements(struct raft_message *batch)
{
	for (uint32_t i = 0; i < batch->entries.len; i++) {
		struct raft_entry *item = &batch->entries.v[i];
		struct raft_message m;
		if (item_kind(item) != ITEM_RAFT || !item_decode_raft(item, &m))
			continue;
		if (m.type == MSG_APP_RESP)
			item->len = 0;
		raft_message_free(&m);
	}
}

/* The simulated network needs no addresses. */
static void update_peers(void *node, const struct node_table *table)
{
	EXPECT(node_table_find(table, ((struct cluster_node *)node)->o.name) == id_of(node));
}

static void receive(void *node, struct raft_message *m)
{
	raft_messages_push(&((struct cluster_node *)node)->arrived, m);
}

/* Passes a node's inbox to its store. Returns: false if the inbox was empty. */
static bool deliver(struct cluster_node *n)
{
	struct raft_messages ms = n->arrived;
	struct mail *next;

	n->arrived = (struct raft_messages){0};
	for (uint32_t i = 0; i < ms.len; i++) {
		struct store_msg *msg = xcalloc(1, sizeof *msg);
		msg->m = raft_message_move(&ms.v[i]);
		msg->mail.kind = STORE_BATCH;
		mailbox_send(&n->inbox, &msg->mail);
	}
	raft_messages_free(&ms);
	struct mail *first = mailbox_take(&n->inbox, 0);
	for (struct mail *m = first; m; m = next) {
		next = m->next;
		store_take(n->s, m);
	}
	return first != NULL;
}

/* Reports whether the store waits for one of its other threads. */
static bool is_waiting(const struct store *s)
{
	return s->read_jobs || s->waiting || s->durable_asked != s->durable || s->checkpoint;
}

static bool work(void *node)
{
	struct cluster_node *n = node;

	if (n->paused || !n->s->self)
		return false;
	bool more = deliver(n);
	store_work(n->s);
	if (!n->image)
		return more || n->arrived.len || is_waiting(n->s);
	raft_cluster_crash(n->cluster->net, id_of(n));
	return true;
}

static void ask_to_join(struct cluster_node *n, const struct cluster_node *other)
{
	struct strbuf request = {0}, answer = {0};

	if (!other->s || !other->s->self || other->paused)
		return;
	join_request(n->s, &request);
	enum join_verdict verdict = join_consider(other->s, &request, &answer);
	if (verdict == JOIN_ADMITTED)
		EXPECT(!store_admit(n->s, &answer));
	if (verdict == JOIN_REFUSED && !n->refusal)
		n->refusal = strbuf_take(&answer);
	strbuf_free(&request);
	strbuf_free(&answer);
}

static void tick(void *node)
{
	struct cluster_node *n = node;

	if (n->paused)
		return;
	if (n->s->self)
		store_tick(n->s);
	for (int i = 0; i < n->cluster->n && !n->s->self; i++)
		if (!n->cluster->nodes[i].replaced) /* its flags name only the nodes that stay */
			ask_to_join(n, &n->cluster->nodes[i]);
}

void cluster_tick(struct cluster *c, unsigned n)
{
	raft_cluster_tick(c->net, n);
}

/* --- its state ------------------------------------------------------------------------ */

unsigned cluster_until(struct cluster *c, bool (*holds)(const struct cluster *c))
{
	unsigned ticks = 0;

	for (; !holds(c); ticks++) {
		EXPECT(ticks < TIMEOUT_TICKS);
		cluster_tick(c, 1);
	}
	return ticks;
}

/* Returns: NULL if the node is down, or is replaced. */
static const struct store *store_at(const struct cluster *c, int node)
{
	return c->nodes[node].replaced ? NULL : c->nodes[node].s;
}

bool cluster_led(const struct cluster *c)
{
	for (int i = 0; i < c->n; i++) {
		const struct store *s = store_at(c, i);
		for (size_t j = 0; s && j < s->n_replicas; j++) {
			raft_id leader = replica_leader(s->replicas[j]);
			if (!leader || !c->nodes[leader - 1].s)
				return false;
		}
	}
	return true;
}

bool cluster_asleep(const struct cluster *c)
{
	for (int i = 0; i < c->n; i++)
		if (store_at(c, i) && store_at(c, i)->multi.awake)
			return false;
	return true;
}

bool cluster_moved(const struct cluster *c)
{
	for (int i = 0; i < c->n; i++) {
		const struct store *s = store_at(c, i);
		if (!c->nodes[i].replaced && (!s || s->table.settled != (size_t)c->n))
			return false;
	}
	return true;
}

static bool collect(void *arg, struct backend_value key, struct backend_value value)
{
	struct strbuf *all = arg;

	strbuf_printf(all, " %.*s=%08x", (int)key.len, (const char *)key.data,
		crc32c(0, value.data, value.len));
	return true;
}

static bool add_size(void *arg, struct backend_value key, struct backend_value value)
{
	struct replica *sum = arg;

	if (!range_has(&sum->range, (range_key){key.len, (uint8_t *)(uintptr_t)key.data}))
		return false;
	sum->size += key.len + value.len;
	return true;
}

void cluster_expect_sizes(const struct store *s)
{
	for (size_t i = 0; i < s->map.n; i++) {
		struct replica sum = {.range = *s->map.v[i]};
		const struct backend_value start = {sum.range.start.data, sum.range.start.len};
		struct backend_read r = {.b = s->b};
		backend_read_from(
			&r, BACKEND_KEY, start, (struct backend_value){0}, add_size, &sum);
		backend_read_end(&r);
		EXPECT_EQ(sum.size, replica_of(s->map.v[i])->size);
	}
}

char *cluster_content(const struct store *s)
{
	struct backend_read r = {.b = s->b};
	struct strbuf all = {0};

	cluster_expect_sizes(s);
	backend_read_from(&r, BACKEND_KEY, (struct backend_value){0}, (struct backend_value){0},
		collect, &all);
	backend_read_end(&r);
	for (size_t i = 0; i < s->map.n; i++) {
		const struct range *range = s->map.v[i];
		strbuf_printf(&all, "\n%llx, version %llu, from \"%.*s\"",
			(unsigned long long)range->id, (unsigned long long)range->version,
			(int)range->start.len, (const char *)range->start.data);
		const struct members *m = &replica_of(range)->members;
		for (size_t j = 0; j < m->n; j++)
			strbuf_printf(&all, " %s", names[m->voters[j] - 1]);
	}
	return strbuf_take(&all);
}

void cluster_expect_same(struct cluster *c)
{
	char *first = cluster_content(c->nodes[c->n - 1].s);

	for (int i = 0; i < c->n - 1; i++) {
		if (c->nodes[i].replaced)
			continue;
		char *other = cluster_content(c->nodes[i].s);
		EXPECT_STR_EQ(first, other);
		free(other);
	}
	free(first);
}

/* --- nodes ---------------------------------------------------------------------------- */

static void *start(struct raft_cluster *net, raft_id id, void *cluster)
{
	struct cluster *c = cluster;
	struct cluster_node *n = &c->nodes[id - 1];
	char *error;

	c->net = net;
	error = (int)id <= c->n ? store_open(&n->o, &n->s) : NULL;
	if (error)
		FAIL("%s", error);
	return n;
}

/* Stops a node. After a crash, its directory is replaced with the copy. */
static void stop(void *node)
{
	struct cluster_node *n = node;
	char *copy = xasprintf("%s.killed", n->dir);

	EXPECT(!n->s || store_close(n->s));
	n->s = NULL;
	cluster_disconnect(n->cluster, (int)id_of(n) - 1);
	if (n->image) {
		dirs_remove(n->dir);
		EXPECT_EQ(0, rename(copy, n->dir));
	}
	free(copy);
	n->image = false;
}

void cluster_start(struct cluster *c, int node)
{
	EXPECT(!c->nodes[node].lost);
	raft_cluster_start(c->net, id_of(&c->nodes[node]));
}

void cluster_kill(struct cluster *c, int node)
{
	take_image(&c->nodes[node]);
	raft_cluster_crash(c->net, id_of(&c->nodes[node]));
}

void cluster_cut_power(struct cluster *c, int node)
{
	take_image(&c->nodes[node]);
}

void cluster_lose(struct cluster *c, int node)
{
	if (c->nodes[node].s)
		cluster_kill(c, node);
	dirs_remove(c->nodes[node].dir);
	c->nodes[node].lost = true;
}

int cluster_replace(struct cluster *c, int node)
{
	struct cluster_node *new = &c->nodes[c->n];

	EXPECT(c->n < MOST_NODES);
	c->nodes[node].replaced = true;
	new->o.replaces = names[node];
	new->o.urls = "";
	new->o.names = &names[c->n];
	new->o.n_names = 1;
	cluster_start(c, c->n++);
	return c->n - 1;
}

/* The tests simulate crashes by copying files, so they need no slow fsync: tmpfs is enough. */
static void use_memory(void)
{
	static const char dir[] = "/dev/shm";
	struct statvfs fs;

	if (statvfs(dir, &fs) == 0 && access(dir, W_OK) == 0 && fs.f_bavail * fs.f_bsize > 1 << 30)
		setenv("TMPDIR", dir, 0);
	wal_segment_size = 128 << 10;
}

static void restore_node(const struct cluster_node *n, const struct strbuf *backup)
{
	FILE *f = fmemopen(backup->data, backup->len, "rb");
	struct backup_summary summary;
	char *error = restore(&n->o, f, &summary);

	if (error)
		FAIL("%s", error);
	fclose(f);
}

struct cluster *cluster_make(const struct cluster_options *o)
{
	static const struct raft_program program = {start, stop, tick, receive, work};
	struct cluster *c = xcalloc(1, sizeof *c);

	use_memory();
	*c = (struct cluster){.root = testdir_make(), .n = o->nodes ? o->nodes : NODES};
	for (int i = 0; i < MOST_NODES; i++) {
		struct cluster_node *n = &c->nodes[i];
		mailbox_init(&n->inbox);
		n->cluster = c;
		n->dir = xasprintf("%s/%d", c->root, i);
		n->o = (struct store_options){.dir = n->dir,
			.name = names[i],
			.names = names,
			.n_names = (size_t)c->n,
			.election_ticks = ELECTION_TICKS,
			.initial_ranges = o->ranges,
			.range_bytes = o->range_bytes ? o->range_bytes : 1 << 30,
			.log_bytes = o->log_bytes ? o->log_bytes : 1 << 30,
			.move_bytes = o->move_bytes ? o->move_bytes : 1 << 30,
			.max_request_bytes = 1 << 20,
			.max_answer_bytes = 1 << 20,
			.seed = 1,
			.inbox = &n->inbox,
			.send = send_batch,
			.update_peers = update_peers,
			.arg = n};
		if (o->backup && i < c->n)
			restore_node(n, o->backup);
	}
	raft_cluster_new(
		&(struct raft_cluster_options){.nodes = MOST_NODES, .program = &program, .arg = c});
	for (raft_id id = (raft_id)c->n + 1; id <= MOST_NODES; id++)
		raft_cluster_crash(c->net, id); /* until cluster_replace */
	return c;
}

void cluster_free(struct cluster *c)
{
	raft_cluster_free(c->net);
	for (int i = 0; i < MOST_NODES; i++) {
		free(c->nodes[i].dir);
		free(c->nodes[i].refusal);
	}
	testdir_remove(c->root);
	free(c);
}

/* --- clients -------------------------------------------------------------------------- */

/* A node that was killed can't answer. */
static void on_done(struct rpc_call *call)
{
	struct asked *a = (struct asked *)call;

	a->ended = ++a->node->cluster->clock;
	if (a->node->image)
		call->error = RPC_STOPPED;
}

struct asked *cluster_ask(
	struct cluster *c, int node, const char *method, const ProtobufCMessage *request)
{
	struct asked *a = xcalloc(1, sizeof *a);

	a->node = &c->nodes[node];
	a->began = ++c->clock;
	a->call.request_len = protobuf_c_message_get_packed_size(request);
	a->call.request = a->bytes = xmalloc(a->call.request_len);
	protobuf_c_message_pack(request, a->bytes);
	a->call.method = rpc_method_named("etcdserverpb.KV", method);
	a->call.done = on_done;
	a->call.mail.kind = STORE_CALL;
	mailbox_send(&c->nodes[node].inbox, &a->call.mail);
	return a;
}

enum rpc_error cluster_answered(struct cluster *c, struct asked *a)
{
	cluster_tick(c, 0);
	for (int i = 0; !a->ended; i++) {
		EXPECT(i < TIMEOUT_TICKS);
		for (int j = 0; i == PAUSED_MAX_TICKS && j < c->n; j++)
			c->nodes[j].paused = false;
		cluster_tick(c, 1);
	}
	return a->call.error;
}

void asked_free(struct asked *a)
{
	free(a->call.response);
	free(a->bytes);
	free(a);
}

static ProtobufCBinaryData bytes(const char *text)
{
	return (ProtobufCBinaryData){strlen(text), (uint8_t *)(uintptr_t)text};
}

struct asked *cluster_ask_put(struct cluster *c, int node, const char *key, const char *value)
{
	Etcdserverpb__PutRequest r = ETCDSERVERPB__PUT_REQUEST__INIT;

	r.key = bytes(key);
	r.value = bytes(value);
	return cluster_ask(c, node, "Put", &r.base);
}

struct asked *cluster_ask_get(struct cluster *c, int node, const char *key, const char *end)
{
	Etcdserverpb__RangeRequest r = ETCDSERVERPB__RANGE_REQUEST__INIT;

	r.key = bytes(key);
	r.range_end = bytes(end);
	return cluster_ask(c, node, "Range", &r.base);
}

struct asked *cluster_ask_delete(struct cluster *c, int node, const char *key, const char *end)
{
	Etcdserverpb__DeleteRangeRequest r = ETCDSERVERPB__DELETE_RANGE_REQUEST__INIT;

	r.key = bytes(key);
	r.range_end = bytes(end);
	return cluster_ask(c, node, "DeleteRange", &r.base);
}

Etcdserverpb__RangeResponse *asked_found(const struct asked *a)
{
	return etcdserverpb__range_response__unpack(NULL, a->call.response_len, a->call.response);
}

enum rpc_error cluster_put(struct cluster *c, int node, const char *key, const char *value)
{
	struct asked *a = cluster_ask_put(c, node, key, value);
	enum rpc_error err = cluster_answered(c, a);

	asked_free(a);
	return err;
}

enum rpc_error cluster_get(struct cluster *c, int node, const char *key, char **value)
{
	struct asked *a = cluster_ask_get(c, node, key, "");
	enum rpc_error err = cluster_answered(c, a);

	*value = NULL;
	if (err == RPC_OK) {
		Etcdserverpb__RangeResponse *found = asked_found(a);
		EXPECT_EQ(found->count, found->n_kvs);
		if (found->n_kvs)
			*value = xmemdup(found->kvs[0]->value.data, found->kvs[0]->value.len);
		etcdserverpb__range_response__free_unpacked(found, NULL);
	}
	asked_free(a);
	return err;
}

/* --- backups -------------------------------------------------------------------------- */

struct taking {
	struct backup backup; /* first */
	bool paused;
};

static void on_paused(struct backup *b)
{
	((struct taking *)b)->paused = true;
}

enum rpc_error cluster_backup(
	struct cluster *c, int node, void (*between)(struct cluster *c), struct strbuf *file)
{
	struct taking t;

	backup_begin(&t.backup, on_paused);
	while (t.backup.scan.phase != SCAN_ENDED) {
		t.paused = false;
		scan_continue(c->nodes[node].s, &t.backup.scan);
		cluster_tick(c, 0);
		for (int i = 0; !t.paused; i++) {
			EXPECT(i < TIMEOUT_TICKS);
			cluster_tick(c, 1);
		}
		strbuf_append(file, t.backup.out.data, t.backup.out.len);
		strbuf_clear(&t.backup.out);
		if (between)
			between(c);
	}
	backup_free(&t.backup);
	return t.backup.scan.error;
}
