/* SPDX-License-Identifier: Apache-2.0 */
/* bin/raftstore: a store (store.h) with its connections: clients come by gRPC, other nodes by
 * rafthttp, and a thread of its own works for both. */
#include <malloc.h>
#include <openssl/crypto.h>
#include <signal.h>
#include <stdatomic.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "server/base/log.h"
#include "server/base/notify.h"
#include "server/etcdserver/etcdserver.h"
#include "server/etcdserver/members/peers.h"
#include "server/net/listen.h"
#include "server/net/tls.h"
#include "server/net/tls_client.h"
#include "server/raftstore/options.h"
#include "server/raftstore/pages.h"
#include "server/raftstore/store.h"
#include "server/v3rpc/grpc.h"

/* How long calls under way may take to end by themselves when we stop. */
enum { GRACE_MS = 500, LARGE_BYTES = 256 << 10, ANSWERS_MAX = 1 << 30 };

enum { CLIENT, CLIENT_TLS, PEER, PEER_TLS, PORTS };

struct program {
	struct options o;
	raft_id members[RAFT_MAX_MEMBERS];
	struct store_options store_options;
	struct store *store;
	struct mailbox inbox; /* the store's */
	pthread_t thread;     /* too */
	_Atomic bool stopping;

	struct rpc_front *front;
	struct http_port ports[PORTS];
	struct listener *listener;
	struct dialer dialer;
	struct work_pool resolvers;
	struct rafthttp_options peers_options;
	struct rafthttp *peers;
	char *peer_urls;
};

/* --- the store's thread --------------------------------------------------------------- */

static void *work(void *arg)
{
	struct program *p = arg;
	const uint64_t tick_ns = p->o.config.heartbeat_ms * 1000000ull;
	uint64_t next_ns = util_mono_ns() + tick_ns;
	struct mail *next;

	while (!atomic_load(&p->stopping)) {
		for (struct mail *m = mailbox_take(&p->inbox, next_ns); m; m = next) {
			next = m->next;
			store_take(p->store, m);
		}
		uint64_t now = util_mono_ns();
		if (now >= next_ns) {
			store_tick(p->store);
			/* who was held up does not tick faster afterwards: others would seem dead
			 */
			next_ns = now > next_ns + tick_ns ? now + tick_ns : next_ns + tick_ns;
		}
		store_work(p->store);
	}
	return NULL;
}

/* --- other nodes ---------------------------------------------------------------------- */

static void send_parcel(void *arg, struct raft_message *m)
{
	struct program *p = arg;
	struct raft_messages ms = {0};

	raft_messages_push(&ms, m);
	rafthttp_send(p->peers, &ms);
}

/* Ownership: the payloads of m go to the store. */
static void tell(struct program *p, enum store_mail what, struct raft_message m)
{
	struct store_letter *letter = xmalloc(sizeof *letter);

	*letter = (struct store_letter){.mail.kind = what, .m = m};
	mailbox_send(&p->inbox, &letter->mail);
}

static void on_received(void *arg, struct raft_message *m)
{
	tell(arg, STORE_PARCEL, raft_message_move(m));
}

/* The kernel of a dead process says so: nobody has to wait until it has been silent for long. */
static void on_ended(void *arg, raft_id id)
{
	tell(arg, STORE_NODE_ENDED, (struct raft_message){.from = id});
}

static void on_missed(void *arg, raft_id id)
{
	tell(arg, STORE_NODE_MISSED, (struct raft_message){.from = id});
}

/* A parcel's payloads are its own, so any thread may free it. */
static void on_done(void *arg, struct raft_messages *ms)
{
	(void)arg;
	raft_messages_free(ms);
}

static void ignore(void *arg, raft_id id)
{
	(void)arg;
	(void)id;
}

static void on_expelled(void *arg)
{
	(void)arg;
}

static bool is_removed(void *arg, raft_id id)
{
	(void)arg;
	(void)id;
	return false;
}

/* Ranges come in parcels. */
static void refuse_snapshot(void *arg, struct http_exchange *x)
{
	struct program *p = arg;

	rafthttp_answer(p->peers, x, 404, "raftstore sends no files");
}

static void begin_peers(void *arg)
{
	struct program *p = arg;

	p->peers = rafthttp_new(&p->peers_options);
	for (size_t i = 0; i < p->o.cluster.n; i++)
		if (i != p->o.self)
			rafthttp_set_peer(p->peers, i + 1, &p->o.cluster.v[i].urls);
}

static void open_peers(struct program *p)
{
	const struct config *c = &p->o.config;
	uint64_t patience_ns = c->election_ms * 1000000ull;
	bool secure = *c->peer_cert_file;

	for (size_t i = 0; i < p->o.cluster.n; i++)
		for (size_t j = 0; j < p->o.cluster.v[i].urls.n; j++)
			secure = secure || config_url_is_secure(&p->o.cluster.v[i].urls.v[j]);
	work_pool_init(&p->resolvers);
	p->dialer = (struct dialer){.net = p->front->http.conns.net,
		.resolvers = &p->resolvers,
		.tls = secure ? peers_tls(c) : NULL,
		.connect_ns = patience_ns,
		.handshake_ns = patience_ns};
	p->peer_urls = config_urls_join(
		c->initial_advertise_peer_urls.texts, c->initial_advertise_peer_urls.n, ",");
	p->peers_options = (struct rafthttp_options){.self = p->o.self + 1,
		.cluster = store_cluster(p->store),
		.peer_urls = p->peer_urls,
		.version = ETCDSERVER_VERSION,
		.min_version = ETCDSERVER_VERSION,
		.connections = &p->front->http,
		.dialer = &p->dialer,
		.arg = p,
		.received = on_received,
		.done = on_done,
		.unreachable = on_missed,
		.renewed = on_missed,
		.disconnected = ignore,
		.ended = on_ended,
		.back = ignore,
		.garbled = ignore,
		.expelled = on_expelled,
		.serve_snapshot = refuse_snapshot,
		.is_removed = is_removed};
	net_do(p->dialer.net, begin_peers, p);
}

static void end_peers(void *arg)
{
	struct program *p = arg;

	rafthttp_free(p->peers);
	p->peers = NULL;
}

/* --- clients -------------------------------------------------------------------------- */

#define METHOD(name, message, ...) {RPC_METHOD(name, message, ACCESS_ANYBODY, NULL), __VA_ARGS__}

static const struct rpc_method methods[] = {METHOD("Range", etcdserverpb__range, .reads = true),
	METHOD("Put", etcdserverpb__put), METHOD("DeleteRange", etcdserverpb__delete_range)};
static const struct rpc_service kv = {"etcdserverpb.KV", methods, sizeof methods / sizeof *methods};
static const struct rpc_service *const services[] = {&kv, NULL};

/* The port's argument is the program. */
static struct program *program_at(const struct http_exchange *x)
{
	return x->port->arg;
}

static void serve_client(struct http_exchange *x)
{
	struct program *p = program_at(x);

	if (grpc_asked(x))
		grpc_serve(p->front, x);
	else
		pages_serve(store_counts(p->store), x);
}

static void serve_peer(struct http_exchange *x)
{
	struct program *p = program_at(x);

	if (p->peers && x->target && strncmp(x->target, "/raft", 5) == 0)
		rafthttp_serve(p->peers, x);
	else
		http_abort(x);
}

static struct mailbox *calls;

static void take_call(struct front_call *c)
{
	c->call.mail.kind = STORE_CALL;
	mailbox_send(calls, &c->call.mail);
}

/* Calls that come from now on find no store. */
static void refuse_call(struct front_call *c)
{
	rpc_call_fail(&c->call, RPC_STOPPED);
}

static void end_calls(void *arg)
{
	((struct program *)arg)->front->take = refuse_call;
}

/* Listens on those of the URLs that have TLS, or on the others. */
static void bind_port(struct program *p, int which, const struct config_urls *urls)
{
	bool tls = which == CLIENT_TLS || which == PEER_TLS,
	     peer = which == PEER || which == PEER_TLS;
	struct http_port *port = &p->ports[which];
	char error[512];
	bool used = false;

	for (size_t i = 0; i < urls->n; i++)
		used = used || config_url_is_secure(&urls->v[i]) == tls;
	if (!used)
		return;
	*port = (struct http_port){
		.server = &p->front->http, .serve = peer ? serve_peer : serve_client, .arg = p};
	if (!listener_bind(p->listener, urls, tls, port, error, sizeof error))
		log_fatal(error);
	if (!tls)
		return;
	port->tls =
		tls_new(&p->o.config, peer ? TLS_PEERS : TLS_CLIENTS, true, error, sizeof error);
	if (!port->tls)
		log_fatal(error);
}

static void open_doors(void *arg)
{
	listener_start(((struct program *)arg)->listener);
}

static void close_doors(void *arg)
{
	listener_stop(((struct program *)arg)->listener);
}

/* --- beginning and end ---------------------------------------------------------------- */

static void open_store(struct program *p)
{
	const struct config *c = &p->o.config;

	for (size_t i = 0; i < p->o.cluster.n; i++)
		p->members[i] = i + 1;
	p->store_options = (struct store_options){.dir = c->data_dir,
		.self = p->o.self + 1,
		.members = p->members,
		.n_members = p->o.cluster.n,
		.names = p->o.names,
		.election_ticks = c->election_ms / c->heartbeat_ms,
		.initial_ranges = p->o.initial_ranges,
		.range_bytes = p->o.range_bytes,
		.log_bytes = p->o.log_bytes,
		.max_request = c->max_request_bytes,
		.max_answers = ANSWERS_MAX,
		.inbox = &p->inbox,
		.send = send_parcel,
		.arg = p};
	char *why = store_open(&p->store_options, &p->store);
	if (why)
		log_fatal(why);
}

/* Signals are blocked before any thread starts, so that only main gets them. */
static sigset_t block_signals(void)
{
	sigset_t set;

	signal(SIGPIPE, SIG_IGN);
	signal(SIGXFSZ, SIG_IGN);
	sigemptyset(&set);
	sigaddset(&set, SIGINT);
	sigaddset(&set, SIGTERM);
	pthread_sigmask(SIG_BLOCK, &set, NULL);
	return set;
}

static int stop(struct program *p)
{
	notify_send("STOPPING=1");
	log_info("received signal; shutting down");
	store_stop(p->store);
	net_do(p->dialer.net, close_doors, p);
	front_drain(p->front, GRACE_MS);
	atomic_store(&p->stopping, true);
	pthread_join(p->thread, NULL);
	net_do(p->dialer.net, end_peers, p);
	net_do(p->dialer.net, end_calls, p);
	bool ok = store_close(p->store);
	if (!ok)
		log_error("could not write the database; the missing writes are in the log, and "
			  "nothing that was acknowledged is lost");
	work_pool_stop(&p->resolvers);
	work_pool_destroy(&p->resolvers);
	for (int i = 0; i < PORTS; i++)
		if (p->ports[i].tls)
			tls_end(p->ports[i].tls);
	front_stop(p->front);
	listener_free(p->listener);
	for (int i = 0; i < PORTS; i++)
		tls_free(p->ports[i].tls);
	tls_client_free(p->dialer.tls);
	free(p->peer_urls);
	return ok ? 0 : 1;
}

static int run(struct program *p)
{
	sigset_t signals = block_signals();
	int sig;

	mallopt(M_MMAP_THRESHOLD, LARGE_BYTES);
	mailbox_init(&p->inbox);
	calls = &p->inbox;
	p->front = front_new(&p->o.config, services);
	p->front->take = take_call;
	p->listener = listener_new(p->front->http.conns.net);
	bind_port(p, CLIENT, &p->o.config.listen_client_urls);
	bind_port(p, CLIENT_TLS, &p->o.config.listen_client_urls);
	bind_port(p, PEER, &p->o.config.listen_peer_urls);
	bind_port(p, PEER_TLS, &p->o.config.listen_peer_urls);
	open_store(p);
	front_start(p->front, NULL);
	open_peers(p);
	if (pthread_create(&p->thread, NULL, work, p) != 0)
		log_fatal("cannot start a thread");
	net_do(p->dialer.net, open_doors, p);
	log_info("ready to serve client requests",
		LOG_LIST("client-urls", (const char *const *)p->o.config.listen_client_urls.texts));
	notify_send("READY=1");
	sigwait(&signals, &sig);
	return stop(p);
}

int main(int argc, char **argv)
{
	static struct program p;
	int status = 0;

	/* Threads of the resolvers may be shaking hands when we end: OpenSSL must not clean up
	 * under them. */
	OPENSSL_init_crypto(OPENSSL_INIT_NO_ATEXIT, NULL);
	if (!options_parse(&p.o, argc, argv)) {
		fprintf(stderr, "raftstore: %s\n", p.o.error);
		status = 2;
	} else if (p.o.help) {
		options_usage();
	} else {
		status = run(&p);
	}
	options_free(&p.o);
	return status;
}
