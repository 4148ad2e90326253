/* SPDX-License-Identifier: Apache-2.0 */
#include "server/etcdserver/admission.h"

#include <inttypes.h>
#include <jansson.h>
#include <sys/param.h>
#include <time.h>

#include "server/base/log.h"
#include "server/etcdserver/internal.h"
#include "server/metrics/metrics_internal.h"

enum {
	RECOVERY_TIMEOUTS = 10,
	NO_MAJORITY_TIMEOUTS = 5, /* longer than an election among the others */
	COMPUTING_PERCENT = 10,   /* of one processor; the machine may be overloaded */
	PAGE_MAX_BYTES = 4096,
};

static const struct {
	const char *label, *text;
} faults[ADMISSION_FAULTS] = {
	[ADMISSION_DISK_FULL] = {"disk_full", "its disk is full or fails"},
	[ADMISSION_SAVE_STALLED] = {"save_stalled", "it does not save entries"},
	[ADMISSION_APPLY_STALLED] = {"apply_stalled", "it does not apply entries"},
};

static uint64_t tick_ns(const struct etcdserver *s)
{
	return s->cfg->heartbeat_ms * 1000000ull;
}

/* A short election timeout makes no client less patient. */
static uint64_t timeout_ns(const struct etcdserver *s)
{
	return MAX(s->cfg->election_ms * 1000000ull, SECOND_NS);
}

/* --- this member ----------------------------------------------------------------------------- */

static uint64_t own_wait_ns(const struct etcdserver *s)
{
	uint64_t save_ns = s->raft.stalls.lasts_ns[STALL_SAVE];
	uint64_t apply_ns = s->raft.stalls.lasts_ns[STALL_APPLY];

	return MAX(save_ns, apply_ns);
}

static bool waits_for_wal(const struct etcdserver *s)
{
	return s->raft.stalls.lasts_ns[STALL_SAVE] >= timeout_ns(s) / 2;
}

static uint64_t cpu_time_ns(pthread_t thread)
{
	struct timespec used;
	clockid_t clock;

	if (pthread_getcpuclockid(thread, &clock) != 0 || clock_gettime(clock, &used) != 0)
		return 0;
	return (uint64_t)used.tv_sec * SECOND_NS + (uint64_t)used.tv_nsec;
}

/* Counts ticks, so a pause of the whole machine does not count. */
static void measure(struct admission *a, uint64_t now_ns)
{
	struct etcdserver *s = a->server;
	raft_index applied = s->applied;
	uint64_t cpu_ns = cpu_time_ns(s->apply.thread);
	bool computes = (cpu_ns - a->apply_cpu_ns) * 100 >= tick_ns(s) * COMPUTING_PERCENT;
	bool rewrites_database = s->wal.is_installing || backend_defragmenting(s->backend);
	bool has_long_work = rewrites_database || (computes && !waits_for_wal(s));
	uint64_t wait_ns = own_wait_ns(s);

	/* The entries that follow a snapshot arrive a moment after it. */
	if (has_long_work)
		a->long_work_ns = now_ns;
	else if (wait_ns < timeout_ns(s) &&
		 now_ns - a->long_work_ns > STALL_TIMEOUTS * timeout_ns(s))
		a->long_work_ns = 0;

	bool catches_up = a->long_work_ns && applied > a->applied;
	if (has_long_work || catches_up)
		a->waited_ns = 0;
	else
		a->waited_ns = MIN(a->waited_ns, wait_ns) + tick_ns(s);
	a->applied = applied;
	a->apply_cpu_ns = cpu_ns;
}

static enum admission_fault find_fault(const struct admission *a)
{
	struct etcdserver *s = a->server;

	if (etcdserver_disk_full(s))
		return ADMISSION_DISK_FULL;
	if (a->waited_ns <= STALL_TIMEOUTS * timeout_ns(s))
		return ADMISSION_NO_FAULT;
	return waits_for_wal(s) ? ADMISSION_SAVE_STALLED : ADMISSION_APPLY_STALLED;
}

char *admission_page(struct etcdserver *s)
{
	bool is_open = s->open && !s->admission.closed_for;
	bool has_stalled = own_wait_ns(s) >= STALL_TIMEOUTS * timeout_ns(s);
	bool serves = is_open && !has_stalled && etcdserver_can_write(s);

	return xasprintf("{\"serves\":%s,\"applied\":%" PRIu64 ",\"peak_wait_ns\":%" PRIu64 "}",
		serves ? "true" : "false", (uint64_t)s->applied, (uint64_t)s->raft.stalls.peak_ns);
}

bool admission_is_pending(struct etcdserver *s)
{
	uint64_t began_ns = backend_commit_began_ns(s->backend);

	if (s->wal.failing || s->database_full || membership_voters(&s->members) < 3)
		return false;
	return began_ns && util_mono_ns() < began_ns + STALL_TIMEOUTS * timeout_ns(s);
}

/* --- the other voters ------------------------------------------------------------------------ */

struct admission_voter {
	struct rafthttp_request req;
	LIST_ENTRY(admission_voter) link;
	struct admission *admission;
	raft_id id;
	bool is_asked; /* req is in flight */

	/* From its last answer. */
	bool is_healthy;
	raft_index applied;
	uint64_t peak_wait_ns;
};

static uint64_t number_in(const json_t *page, const char *key)
{
	return (uint64_t)json_integer_value(json_object_get(page, key));
}

static void on_answer(struct rafthttp_request *q)
{
	struct admission_voter *v = container_of(q, struct admission_voter, req);
	json_t *page = q->status == 200 ? json_loadb(q->answer.data, q->answer.len, 0, NULL) : NULL;
	bool serves = json_is_true(json_object_get(page, "serves"));
	bool lacks_page = q->status == 404;

	v->is_asked = false;
	v->applied = number_in(page, "applied");
	v->peak_wait_ns = number_in(page, "peak_wait_ns");
	if (lacks_page)
		v->is_healthy = etcdserver_leader(v->admission->server) != RAFT_NONE;
	else
		v->is_healthy = serves && v->applied >= v->admission->applied_before;
	json_decref(page);
}

static struct admission_voter *find_or_add_voter(struct admission *a, raft_id id)
{
	for (struct admission_voter *v = LIST_FIRST(&a->voters); v; v = LIST_NEXT(v, link))
		if (v->id == id)
			return v;

	struct admission_voter *v = xcalloc(1, sizeof *v);
	v->admission = a;
	v->id = id;
	v->req = (struct rafthttp_request){
		.path = ADMISSION_PATH,
		.max = PAGE_MAX_BYTES,
		.timeout_ns = timeout_ns(a->server),
		.answered = on_answer,
	};
	LIST_INSERT_HEAD(&a->voters, v, link);
	return v;
}

static void forget_voters(struct admission *a)
{
	struct admission_voter *next;

	for (struct admission_voter *v = LIST_FIRST(&a->voters); v; v = next) {
		next = LIST_NEXT(v, link);
		if (v->is_asked)
			http_abort(&v->req.request->x);
		free(v);
	}
	LIST_INIT(&a->voters);
}

struct tally {
	struct admission *admission;
	size_t healthy;
	size_t much_faster;    /* of the healthy ones */
	raft_index applied;    /* the highest index of the healthy ones */
	uint64_t peak_wait_ns; /* of the fastest healthy one */
};

/* Counts the last answer of a voter, and asks again. */
static void poll_voter(void *arg, const Etcdserverpb__Member *m)
{
	struct tally *tally = arg;
	struct etcdserver *s = tally->admission->server;

	if (m->islearner || !etcdserver_active(s, m->id))
		return;
	struct admission_voter *v = find_or_add_voter(tally->admission, m->id);
	if (!v->is_asked)
		v->is_asked = rafthttp_request_send(s->peers.t, v->id, &v->req);
	if (!v->is_healthy)
		return;
	if (!tally->healthy || v->peak_wait_ns < tally->peak_wait_ns)
		tally->peak_wait_ns = v->peak_wait_ns;
	tally->healthy++;
	tally->applied = MAX(tally->applied, v->applied);
	if (v->peak_wait_ns * STALL_RATIO < own_wait_ns(s))
		tally->much_faster++;
}

/* --- the rule -------------------------------------------------------------------------------- */

/* Each healthy voter knows a leader. A member whose disk hangs may know none. */
static bool is_working_majority(struct etcdserver *s, size_t voters)
{
	return voters > membership_voters(&s->members) / 2;
}

static void maybe_close(
	struct admission *a, const struct tally *tally, enum admission_fault fault, uint64_t now_ns)
{
	size_t better = fault == ADMISSION_DISK_FULL ? tally->healthy : tally->much_faster;

	if (etcdserver_leads(a->server) || !is_working_majority(a->server, better))
		return;
	log_warn("this member cannot serve, but the others can; closing the client ports",
		LOG_STR("reason", faults[fault].text));
	a->closed_for = fault;
	a->unwell_ns = now_ns;
	a->majority_ns = now_ns;
	a->behind.len = 0;
	a->admit(a->arg, false);
}

static void maybe_open(struct admission *a, const struct tally *tally, uint64_t now_ns)
{
	struct etcdserver *s = a->server;
	uint64_t behind_ns = backlog_age(&a->behind, tally->applied, a->applied, now_ns);
	uint64_t limit_ns = MAX(timeout_ns(s), STALL_SPREAD * tally->peak_wait_ns);
	bool keeps_up = behind_ns < limit_ns && own_wait_ns(s) < limit_ns;

	if (!keeps_up || etcdserver_disk_full(s))
		a->unwell_ns = now_ns;
	if (is_working_majority(s, tally->healthy))
		a->majority_ns = now_ns;
	bool has_recovered = now_ns - a->unwell_ns >= RECOVERY_TIMEOUTS * timeout_ns(s);
	bool is_needed = now_ns - a->majority_ns >= NO_MAJORITY_TIMEOUTS * timeout_ns(s);
	if (!has_recovered && !is_needed)
		return;
	const char *reason = has_recovered ? "it has recovered" : "too few others are healthy";
	log_info("this member opens its client ports again", LOG_STR("reason", reason));
	a->closed_for = ADMISSION_NO_FAULT;
	a->admit(a->arg, true);
}

static void tick(struct net_timer *timer)
{
	struct admission *a = container_of(timer, struct admission, timer);
	struct peers *peers = &a->server->peers;
	uint64_t now_ns = net_now(peers->dialer.net);
	struct tally tally = {.admission = a};

	net_timer_set(peers->dialer.net, timer, now_ns + tick_ns(a->server));
	measure(a, now_ns);
	enum admission_fault fault = find_fault(a);
	if (!fault && !a->closed_for) {
		a->applied_before = a->applied;
		forget_voters(a);
		return;
	}
	peers_each(peers, poll_voter, &tally);
	if (a->closed_for)
		maybe_open(a, &tally, now_ns);
	else
		maybe_close(a, &tally, fault, now_ns);
}

void admission_start(struct etcdserver *s, void (*admit)(void *arg, bool admits), void *arg)
{
	struct admission *a = &s->admission;

	a->server = s;
	a->admit = admit;
	a->arg = arg;
	a->timer.run = tick;
	tick(&a->timer);
}

void admission_stop(struct etcdserver *s)
{
	net_timer_clear(s->peers.dialer.net, &s->admission.timer);
	forget_voters(&s->admission);
}

const char *admission_refusal(struct etcdserver *s)
{
	return faults[s->admission.closed_for].text;
}

void metrics_fn_client_ports_closed(struct strbuf *out, const char *name, struct etcdserver *s)
{
	for (enum admission_fault fault = ADMISSION_DISK_FULL; fault < ADMISSION_FAULTS; fault++)
		strbuf_printf(out, "%s{reason=\"%s\"} %d\n", name, faults[fault].label,
			fault == s->admission.closed_for);
}
