/* SPDX-License-Identifier: Apache-2.0 */
/* A program that uses everything in the installed raft.h and raftpb.h: three nodes elect a leader,
 * replicate, change their membership, read, and send a snapshot to a node that was down.
 *
 * It is valid C11 and C++11, so that both compilers read the headers. Later releases must still
 * compile and pass it. */
#include <raft/simulation/cluster.h>
#include <raft/raft.h>
#include <raft/raftpb/raftpb.h>

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define EXPECT(cond)                                                                               \
	((cond) ? (void)0                                                                          \
		: (fprintf(stderr, "%s:%d: not so: %s\n", __FILE__, __LINE__, #cond), exit(1)))
#define ZERO(x) memset(&(x), 0, sizeof(x))

enum { NODES = 3 };

/* --- names ------------------------------------------------------------------------- */

static void show(char *text)
{
	EXPECT(text && *text);
	free(text);
}

static void names(void)
{
#define X(name, text) EXPECT(!strcmp(raft_strerror(name), text));
	RAFT_ERRORS(X)
#undef X
#define X(name, text) EXPECT(!strcmp(raft_message_type_name(name), text));
	RAFT_MESSAGE_TYPES(X)
#undef X
#define X(name, text) EXPECT(!strcmp(raft_state_name(name), text));
	RAFT_STATES(X)
#undef X
	EXPECT(!strcmp(raft_progress_state_name(RAFT_PROGRESS_PROBE), "StateProbe"));
	EXPECT(!strcmp(raft_progress_state_name(RAFT_PROGRESS_REPLICATE), "StateReplicate"));
	EXPECT(!strcmp(raft_progress_state_name(RAFT_PROGRESS_SNAPSHOT), "StateSnapshot"));
	EXPECT(raft_is_local_msg(MSG_HUP) && !raft_is_local_msg(MSG_APP));
	EXPECT(raft_is_response_msg(MSG_APP_RESP) && !raft_is_response_msg(MSG_APP));
	EXPECT(raft_is_local_msg_target(RAFT_LOCAL_APPEND_THREAD));
	EXPECT(raft_is_local_msg_target(RAFT_LOCAL_APPLY_THREAD));
	EXPECT(!raft_is_local_msg_target(RAFT_NONE));
}

/* --- values ------------------------------------------------------------------------ */

static struct raft_buf *buf_of(const char *text)
{
	struct raft_buf *buf = raft_buf_new(strlen(text));

	EXPECT(buf->refs == 1 && buf->len == strlen(text));
	memcpy(buf->data, text, buf->len);
	return buf;
}

/* The caller owns the entry's reference to its payload. */
static struct raft_entry entry_of(raft_index index, const char *text)
{
	struct raft_entry e;

	e.term = 1;
	e.index = index;
	e.type = RAFT_ENTRY_NORMAL;
	e.buf = buf_of(text);
	e.data = e.buf->data;
	e.len = e.buf->len;
	return e;
}

static char *first_char(const void *data, size_t len)
{
	char *text = (char *)calloc(2, 1);

	EXPECT(text && len > 0);
	text[0] = *(const char *)data;
	return text;
}

static void entries(void)
{
	const raft_entry_formatter format = first_char;
	struct raft_entry e = entry_of(7, "seven"), again;
	struct raft_entries ents;
	struct raft_buf *block = raft_buf_new(raftpb_entry_size(&e));

	ZERO(ents);
	raft_entries_push(&ents, &e);
	raft_entries_push(&ents, &e);
	EXPECT(ents.len == 2 && ents.cap >= 2 && ents.v[1].index == 7 && e.buf->refs == 3);
	show(raft_describe_entry(&e, NULL));
	show(raft_describe_entries(ents.v, ents.len, format));
	raft_entries_clear(&ents);
	raft_entries_free(&ents);

	EXPECT(raft_entry_size(&e) == block->len &&
		raftpb_entry_encode(&e, block->data) == block->len);
	EXPECT(raftpb_entry_decode(block, 0, block->len, &again) == RAFT_OK);
	EXPECT(again.len == 5 && !memcmp(again.data, "seven", 5));
	raft_buf_unref(again.buf);
	raft_buf_unref(raft_buf_ref(block));
	raft_buf_unref(block);
	raft_buf_unref(e.buf);
	raft_buf_free(raft_buf_new(0));
}

static void hard_states(void)
{
	struct raft_hard_state none, hs, again;
	unsigned char bytes[64];

	ZERO(none);
	hs.term = 3;
	hs.vote = 2;
	hs.commit = 1;
	EXPECT(raft_hard_state_empty(none) && !raft_hard_state_empty(hs));
	EXPECT(raft_must_sync(hs, none, 0) && !raft_must_sync(hs, hs, 0));
	EXPECT(raftpb_hard_state_size(&hs) <= sizeof bytes);
	EXPECT(!raftpb_hard_state_decode(bytes, raftpb_hard_state_encode(&hs, bytes), &again));
	EXPECT(raft_hard_state_equal(hs, again));
	show(raft_describe_hard_state(hs));
}

static struct raft_conf_state three_voters(void)
{
	struct raft_conf_state cs;

	ZERO(cs);
	for (raft_id id = 1; id <= NODES; id++)
		cs.voters.id[cs.voters.len++] = id;
	return cs;
}

static void conf_states(void)
{
	struct raft_conf_state cs = three_voters(), again;
	unsigned char bytes[256];

	EXPECT(cs.learners.len + cs.voters_outgoing.len + cs.learners_next.len == 0 &&
		!cs.auto_leave);
	EXPECT(NODES <= RAFT_MAX_MEMBERS && raftpb_conf_state_size(&cs) <= sizeof bytes);
	EXPECT(!raftpb_conf_state_decode(bytes, raftpb_conf_state_encode(&cs, bytes), &again));
	EXPECT(raft_conf_state_equivalent(&cs, &again));
	const struct raft_ids *voters = &again.voters;
	EXPECT(voters->len == NODES && voters->id[0] == 1);
	show(raft_describe_conf_state(&cs));
}

static void conf_changes(void)
{
	static const enum raft_conf_change_type types[] = {RAFT_CONF_CHANGE_ADD_NODE,
		RAFT_CONF_CHANGE_REMOVE_NODE, RAFT_CONF_CHANGE_UPDATE_NODE,
		RAFT_CONF_CHANGE_ADD_LEARNER_NODE};
	static const enum raft_conf_change_transition transitions[] = {
		RAFT_CONF_CHANGE_TRANSITION_AUTO, RAFT_CONF_CHANGE_TRANSITION_JOINT_IMPLICIT,
		RAFT_CONF_CHANGE_TRANSITION_JOINT_EXPLICIT};
	unsigned char bytes[64];

	for (size_t i = 0; i < sizeof types / sizeof types[0]; i++) {
		struct raft_conf_change cc, again;
		struct raft_conf_change_single single;
		struct raft_conf_change_v2 v2, v2_again;

		cc.id = i;
		cc.type = types[i];
		cc.node_id = 4;
		cc.context = "host4";
		cc.context_len = 5;
		EXPECT(raftpb_conf_change_size(&cc) <= sizeof bytes);
		EXPECT(!raftpb_conf_change_decode(
			bytes, raftpb_conf_change_encode(&cc, bytes), &again));
		EXPECT(again.id == i && again.type == types[i] && again.context_len == 5);

		raft_conf_change_as_v2(&cc, &single, &v2);
		v2.transition = transitions[i % 3];
		EXPECT(raftpb_conf_change_v2_size(&v2) <= sizeof bytes && v2.context == cc.context);
		EXPECT(!raftpb_conf_change_v2_decode(
			bytes, raftpb_conf_change_v2_encode(&v2, bytes), &v2_again));
		EXPECT(v2_again.changes_len == 1 && v2_again.changes[0].node_id == 4 &&
			v2_again.changes[0].type == types[i] && v2_again.context_len == 5);
		raftpb_conf_change_v2_free(&v2_again);
	}
}

static void snapshots(void)
{
	struct raft_snapshot_metadata md;
	struct raft_snapshot *snap, *again;

	md.conf_state = three_voters();
	md.index = 9;
	md.term = 2;
	snap = raft_snapshot_new(&md, buf_of("state"));
	EXPECT(!raft_snapshot_empty(snap) && snap->refs == 1 && snap->len == 5 &&
		snap->data == snap->buf->data);
	struct raft_buf *block = raft_buf_new(raftpb_snapshot_size(snap));
	EXPECT(raftpb_snapshot_encode(snap, block->data) == block->len);
	EXPECT(!raftpb_snapshot_decode(block, 0, block->len, &again));
	EXPECT(again->metadata.index == 9 && again->metadata.term == 2);
	show(raft_describe_snapshot(raft_snapshot_ref(again)));
	raft_snapshot_unref(again);
	raft_snapshot_unref(again);
	raft_snapshot_unref(snap);
	raft_buf_unref(block);
}

static void messages(void)
{
	struct raft_message m, copy, moved, again;
	struct raft_messages ms;
	struct raft_entry e = entry_of(5, "five");

	ZERO(m);
	ZERO(ms);
	m.type = MSG_APP;
	m.to = 2;
	m.from = 1;
	m.term = m.log_term = 1;
	m.index = m.commit = 4;
	m.vote = RAFT_NONE;
	m.reject = false;
	m.reject_hint = 0;
	raft_entries_push(&m.entries, &e);
	m.context.len = 3;
	EXPECT(3 <= RAFT_CONTEXT_INLINE);
	memcpy(m.context.u.bytes, "ctx", 3);
	copy = raft_message_copy(&m);
	EXPECT(!memcmp(raft_context_data(&copy.context), "ctx", 3) && !copy.snapshot);
	show(raft_describe_message(&copy, NULL));
	moved = raft_message_move(&m);
	EXPECT(m.type == MSG_HUP && m.entries.len == 0 && moved.entries.len == 1);

	struct raft_buf *block = raft_buf_new(raftpb_message_size(&moved));
	EXPECT(raftpb_message_encode(&moved, block->data) == block->len);
	EXPECT(!raftpb_message_decode(block, 0, block->len, &again) && again.responses.len == 0);
	raft_messages_push(&ms, &moved);
	raft_messages_push(&ms, &again);
	EXPECT(ms.len == 2 && ms.cap >= 2 && ms.v[1].entries.v[0].index == 5);
	raft_messages_clear(&ms);
	raft_messages_free(&ms);
	raft_message_free(&copy);
	raft_buf_unref(block);
	raft_buf_unref(e.buf);
}

/* --- a storage of one's own: it counts, and leaves the rest to memory ---------------- */

struct counting_storage {
	struct raft_storage base; /* first, so that one pointer serves for both */
	struct raft_memory_storage *memory;
	int calls;
};

static struct raft_storage *inner(struct raft_storage *s)
{
	struct counting_storage *own = (struct counting_storage *)s;

	own->calls++;
	return raft_memory_storage_base(own->memory);
}

static enum raft_error initial_state(
	struct raft_storage *s, struct raft_hard_state *hs, struct raft_conf_state *cs)
{
	s = inner(s);
	return s->ops->initial_state(s, hs, cs);
}

static enum raft_error get_entries(struct raft_storage *s, raft_index lo, raft_index hi,
	uint64_t max_size, struct raft_entries *ents)
{
	s = inner(s);
	return s->ops->entries(s, lo, hi, max_size, ents);
}

static enum raft_error get_term(struct raft_storage *s, raft_index i, raft_term *term)
{
	s = inner(s);
	return s->ops->term(s, i, term);
}

static enum raft_error get_last_index(struct raft_storage *s, raft_index *index)
{
	s = inner(s);
	return s->ops->last_index(s, index);
}

static enum raft_error get_first_index(struct raft_storage *s, raft_index *index)
{
	s = inner(s);
	return s->ops->first_index(s, index);
}

static enum raft_error get_snapshot(struct raft_storage *s, struct raft_snapshot **snap)
{
	s = inner(s);
	return s->ops->snapshot(s, snap);
}

/* --- a cluster of three ------------------------------------------------------------- */

struct node {
	struct counting_storage storage;
	struct raft_rawnode *rn;
	int applied; /* payloads that begin with an x */
	int reads;   /* answered */
	bool away;   /* hears nothing */
};

static struct node nodes[NODES + 1]; /* by id */
static int lines;                    /* that the logger was given */

static void count_line(struct raft_logger *logger, enum raft_log_level level, const char *msg)
{
	EXPECT(level > RAFT_LOG_DEBUG && level < RAFT_LOG_PANIC);
	EXPECT(level != RAFT_LOG_WARN && level != RAFT_LOG_ERROR); /* nothing goes wrong */
	EXPECT(*msg && logger->where_file && logger->where_line > 0);
	lines++;
}

static struct raft_logger logger;

static void start(raft_id id)
{
	static const struct raft_storage_ops ops = {initial_state, get_entries, get_term,
		get_last_index, get_first_index, get_snapshot};
	struct node *n = &nodes[id];
	struct raft_peer peers[NODES];
	struct raft_config c;

	ZERO(*n);
	ZERO(peers);
	ZERO(c);
	n->storage.base.ops = &ops;
	n->storage.memory = raft_memory_storage_new();
	EXPECT(raft_config_validate(&c) == RAFT_ERR_CONFIG_ID_NONE);
	c.id = id;
	c.election_tick = 10;
	c.heartbeat_tick = 1;
	c.storage = &n->storage.base;
	c.applied = 0;
	c.async_storage_writes = false;
	c.max_size_per_msg = RAFT_NO_LIMIT;
	c.max_committed_size_per_ready = 1 << 20;
	c.max_uncommitted_entries_size = 1 << 20;
	c.max_inflight_msgs = 16;
	c.max_inflight_bytes = 0;
	c.check_quorum = c.pre_vote = true;
	c.read_only_option = id == 1 ? RAFT_READ_ONLY_LEASE_BASED : RAFT_READ_ONLY_SAFE;
	c.disable_proposal_forwarding = c.disable_conf_change_validation = false;
	c.step_down_on_removal = true;
	c.logger = id == 1 ? &logger : &raft_default_logger;
	c.seed = 1;
	EXPECT(raft_rawnode_new(&c, &n->rn) == RAFT_OK);
	raft_rawnode_enable_commit_in_votes(n->rn);
	for (int i = 0; i < NODES; i++) {
		peers[i].id = (raft_id)i + 1;
		peers[i].context = "host";
		peers[i].context_len = 4;
	}
	EXPECT(raft_rawnode_bootstrap(n->rn, peers, NODES) == RAFT_OK);
}

static void apply(struct node *n, const struct raft_entry *e)
{
	struct raft_conf_change_v2 cc;
	struct raft_conf_state cs;

	if (e->type == RAFT_ENTRY_NORMAL) {
		n->applied += e->len > 0 && *(const char *)e->data == 'x';
		return;
	}
	EXPECT(e->type == RAFT_ENTRY_CONF_CHANGE || e->type == RAFT_ENTRY_CONF_CHANGE_V2);
	EXPECT(raftpb_entry_conf_change_decode(e, &cc) == RAFT_OK);
	raft_rawnode_apply_conf_change(n->rn, &cc, &cs);
	EXPECT(cs.voters.len > 0);
	raftpb_conf_change_v2_free(&cc);
}

static void save(struct node *n, const struct raft_ready *rd)
{
	struct raft_memory_storage *ms = n->storage.memory;

	EXPECT(!rd->must_sync || rd->entries_len > 0 || !raft_hard_state_empty(rd->hard_state));
	if (!raft_snapshot_empty(rd->snapshot))
		EXPECT(raft_memory_storage_apply_snapshot(ms, rd->snapshot) == RAFT_OK);
	if (!raft_hard_state_empty(rd->hard_state))
		raft_memory_storage_set_hard_state(ms, rd->hard_state);
	EXPECT(raft_memory_storage_append(ms, rd->entries, rd->entries_len) == RAFT_OK);
}

static void send_messages(struct node *n, const struct raft_ready *rd)
{
	for (size_t i = 0; i < rd->messages_len; i++) {
		struct raft_message m = raft_message_move(&rd->messages[i]);
		struct node *to = m.to <= NODES ? &nodes[m.to] : NULL;

		if (!to || to->away || n->away) {
			raft_rawnode_report_unreachable(n->rn, m.to);
			raft_message_free(&m);
			continue;
		}
		if (m.type == MSG_SNAP)
			raft_rawnode_report_snapshot(n->rn, m.to, false);
		(void)raft_rawnode_step(to->rn, &m); /* it may reject a late message */
	}
}

static bool work(struct node *n)
{
	const struct raft_ready *rd;

	if (!raft_rawnode_has_ready(n->rn))
		return false;
	rd = raft_rawnode_ready(n->rn);
	show(raft_describe_ready(rd, NULL));
	if (rd->soft_state)
		show(raft_describe_soft_state(*rd->soft_state));
	save(n, rd);
	for (size_t i = 0; i < rd->read_states_len; i++) {
		const struct raft_read_state *read = &rd->read_states[i];
		const struct raft_context *ctx = &read->request_ctx;
		n->reads += read->index > 0 && ctx->len == 4;
	}
	send_messages(n, rd);
	for (size_t i = 0; i < rd->committed_entries_len; i++)
		apply(n, &rd->committed_entries[i]);
	raft_rawnode_advance(n->rn);
	return true;
}

static void settle(void)
{
	for (bool busy = true; busy;) {
		busy = false;
		for (int id = 1; id <= NODES; id++)
			busy |= work(&nodes[id]);
	}
}

static void pass_time(int ticks)
{
	for (; ticks > 0; ticks--) {
		for (int id = 1; id <= NODES; id++)
			raft_rawnode_tick(nodes[id].rn);
		settle();
	}
}

static void count_member(void *arg, const struct raft_progress_status *pr)
{
	EXPECT(pr->id && pr->next > pr->match);
	++*(int *)arg;
}

static void check_status(struct raft_rawnode *leader)
{
	struct raft_basic_status basic = raft_rawnode_basic_status(leader);
	struct raft_soft_state soft = basic.soft_state;
	struct raft_status st;
	int members = 0;

	EXPECT(basic.id == 1 && soft.lead == 1 && basic.lead_transferee == RAFT_NONE);
	EXPECT(soft.raft_state == RAFT_STATE_LEADER && basic.applied > 0);
	raft_rawnode_status(leader, &st);
	EXPECT(st.basic.hard_state.commit >= st.basic.applied && st.config.voters.len == NODES);
	EXPECT(st.progress_len == NODES && st.progress[1].state == RAFT_PROGRESS_REPLICATE);
	EXPECT(!st.progress[1].is_learner && !st.progress[1].msg_app_flow_paused);
	EXPECT(st.progress[1].recent_active && !st.progress[1].pending_snapshot);
	EXPECT(st.progress[1].inflight == 0);
	show(raft_status_json(&st));
	raft_status_free(&st);
	raft_rawnode_with_progress(leader, count_member, &members);
	EXPECT(members == NODES);
}

/* Node 3 is away until the log has been cut: only a snapshot can bring it back. */
static void fall_behind(struct raft_rawnode *leader)
{
	struct raft_memory_storage *ms = nodes[1].storage.memory;
	struct raft_conf_state cs = three_voters();
	struct raft_snapshot *snap;
	raft_index applied;

	nodes[3].away = true;
	EXPECT(raft_rawnode_propose(leader, "x2", 2) == RAFT_OK);
	settle();
	applied = raft_rawnode_basic_status(leader).applied;
	EXPECT(!raft_memory_storage_create_snapshot(ms, applied, &cs, buf_of("all"), &snap));
	raft_snapshot_unref(snap);
	EXPECT(raft_memory_storage_compact(ms, applied) == RAFT_OK);
	nodes[3].away = false;
	pass_time(20);
	EXPECT(raft_rawnode_basic_status(nodes[3].rn).applied >= applied && nodes[3].applied == 1);
}

static void cluster(void)
{
	struct raft_conf_change cc;
	struct raft_conf_change_v2 leave;

	logger.level = RAFT_LOG_INFO;
	logger.log = count_line;
	logger.note = NULL;
	raft_default_logger.level = RAFT_LOG_NONE;
	for (raft_id id = 1; id <= NODES; id++)
		start(id);
	struct raft_rawnode *leader = nodes[1].rn;
	settle();
	EXPECT(raft_rawnode_campaign(leader) == RAFT_OK);
	settle();
	EXPECT(raft_rawnode_propose_buf(leader, buf_of("x1")) == RAFT_OK);
	raft_rawnode_read_index(leader, "read", 4);
	settle();
	EXPECT(nodes[1].applied == 1 && nodes[3].applied == 1 && nodes[1].reads == 1 && lines > 0);
	check_status(leader);
	fall_behind(leader);

	ZERO(cc);
	cc.type = RAFT_CONF_CHANGE_UPDATE_NODE;
	cc.node_id = 2;
	EXPECT(raft_rawnode_propose_conf_change(leader, &cc) == RAFT_OK);
	settle();
	ZERO(leave); /* nothing to leave: it becomes an empty entry */
	EXPECT(raft_rawnode_check_conf_change(leader, &leave) == RAFT_ERR_CONF_CHANGE_INVALID);
	EXPECT(raft_rawnode_propose_conf_change_v2(leader, &leave) == RAFT_OK);
	settle();

	raft_rawnode_transfer_leader(leader, 2);
	settle();
	EXPECT(raft_rawnode_basic_status(leader).soft_state.lead == 2);
	raft_rawnode_tick_quiesced(leader);
	EXPECT(raft_rawnode_forget_leader(nodes[3].rn) == RAFT_OK);
	EXPECT(raft_rawnode_basic_status(nodes[3].rn).soft_state.lead == RAFT_NONE);
	for (int id = 1; id <= NODES; id++) {
		EXPECT(nodes[id].storage.calls > 0);
		raft_rawnode_free(nodes[id].rn);
		raft_memory_storage_free(nodes[id].storage.memory);
	}
}

/* --- a cluster to test with ----------------------------------------------------------- */

static void add(void *state, const struct raft_entry *e)
{
	*(int *)state += (int)e->len;
}

static void answer(void *state, const struct raft_context *request)
{
	EXPECT(*(int *)state == 2 && request->len == 4);
	*(int *)state = 7;
}

static struct raft_buf *save_sum(const void *state)
{
	return buf_of(*(const int *)state == 2 ? "2" : "0");
}

static void restore_sum(void *state, const void *data, size_t len)
{
	*(int *)state = len > 0 ? *(const char *)data - '0' : 0;
}

static void tested(void)
{
	struct raft_cluster_options o;
	struct raft_machine sum;
	struct raft_config config;
	struct raft_cluster *c;
	raft_id leader, other;

	ZERO(o);
	ZERO(sum);
	ZERO(config);
	sum.size = sizeof(int);
	sum.apply = add;
	sum.read = answer;
	sum.save = save_sum;
	sum.restore = restore_sum;
	config.election_tick = 10;
	config.heartbeat_tick = 1;
	config.max_size_per_msg = 1 << 20;
	config.max_inflight_msgs = 1;
	o.nodes = o.voters = NODES;
	o.seed = 1;
	o.machine = &sum;
	o.config = &config;
	c = raft_cluster_new(&o);
	raft_cluster_disturb(c, 1 + raft_cluster_draw(c, 10), 0, 1);
	raft_cluster_cut(c, 1, 2, true);
	leader = raft_cluster_leader(c);
	raft_cluster_cut(c, 1, 2, false);
	raft_cluster_disturb(c, 0, 0, 0);
	other = leader % NODES + 1;
	raft_cluster_crash(c, other);
	raft_cluster_tick(c, 10);
	leader = raft_cluster_leader(c);
	EXPECT(raft_rawnode_propose(raft_cluster_rawnode(c, leader), "xx", 2) == RAFT_OK);
	raft_cluster_tick(c, 1);
	raft_cluster_compact(c, leader);
	raft_cluster_start(c, other);
	raft_cluster_tick(c, 10);
	raft_rawnode_read_index(raft_cluster_rawnode(c, leader), "read", 4);
	raft_cluster_tick(c, 1);
	EXPECT(*(int *)raft_cluster_state(c, leader) == 7);
	EXPECT(*(int *)raft_cluster_state(c, other) == 2);
	raft_cluster_free(c);
}

/* A program of one's own: an echo. */
static struct raft_cluster *where;
static int heard;

static void *start_echo(struct raft_cluster *c, raft_id id, void *arg)
{
	EXPECT(c && id == 1);
	return arg;
}

static void stop_echo(void *node)
{
	*(bool *)node = false;
}

static void tick_echo(void *node)
{
	*(bool *)node = true;
}

static void hear(void *node, struct raft_message *m)
{
	heard += *(bool *)node;
	raft_message_free(m);
}

static bool call(void *node)
{
	struct raft_message m;

	if (!*(bool *)node)
		return false;
	*(bool *)node = false;
	ZERO(m);
	m.from = m.to = 1;
	EXPECT(raft_cluster_send(where, &m));
	return true;
}

static void echo(void)
{
	struct raft_cluster_options o;
	struct raft_program program;
	bool due = false;

	ZERO(o);
	ZERO(program);
	program.start = start_echo;
	program.stop = stop_echo;
	program.tick = tick_echo;
	program.receive = hear;
	program.work = call;
	o.nodes = 1;
	o.program = &program;
	o.arg = &due;
	where = raft_cluster_new(&o);
	raft_cluster_tick(where, 2);
	EXPECT(heard == 0 && !due);
	raft_cluster_free(where);
}

int main(void)
{
	names();
	entries();
	hard_states();
	conf_states();
	conf_changes();
	snapshots();
	messages();
	cluster();
	tested();
	echo();
	puts("ok");
	return 0;
}
