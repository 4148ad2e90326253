/* SPDX-License-Identifier: Apache-2.0 */
#include <assert.h>
#include <openssl/evp.h>
#include <signal.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#include "client/command/snapshot_internal.h"
#include "client/print/printer.h"
#include "client/rpc_stream.h"
#include "client/session.h"
#include "server/snapshot/bbolt_reader.h"
#include "server/snapshot/offline.h"
#include "server/api/etcdserverpb/rpc.pb-c.h"

enum { SAVE_ATTEMPTS = 8 }; /* with the backoff, about three seconds */

/* One run. */
struct save {
	struct ctl *ctl;
	const char *path; /* as the user gave it */
	struct save_target target;
	int64_t deadline; /* RPC_FOREVER: none */
	uint64_t size;
	EVP_MD_CTX *sha;                /* of the bytes before `last` */
	uint8_t last[BBOLT_HASH_BYTES]; /* the newest bytes; at the end, the checksum */
	size_t n_last;
	const char *version; /* of the server; "": unknown */
	struct snapshot_progress progress;
};

/* save_error moves the text of an error into the pool. NULL: there is none. */
static const char *save_error(struct save *s, char *error)
{
	const char *text = error ? pool_printf(s->ctl->pool, "%s", error) : NULL;

	free(error);
	return text;
}

/* save_hash hashes received data. It holds back the last BBOLT_HASH_BYTES, because the stream ends
 * with its own checksum. */
static void save_hash(struct save *s, const uint8_t *data, size_t len)
{
	size_t keep = len < sizeof(s->last) ? len : sizeof(s->last);
	size_t out = s->n_last + keep > sizeof(s->last) ? s->n_last + keep - sizeof(s->last) : 0;

	EVP_DigestUpdate(s->sha, s->last, out);
	EVP_DigestUpdate(s->sha, data, len - keep);
	memmove(s->last, s->last + out, s->n_last - out);
	s->n_last -= out;
	memcpy(s->last + s->n_last, data + len - keep, keep);
	s->n_last += keep;
	assert(s->n_last <= sizeof(s->last));
}

static const char *save_write(struct save *s, const uint8_t *data, size_t len)
{
	s->size += len;
	save_hash(s, data, len);
	return save_error(s, save_target_write(&s->target, data, len));
}

static int64_t save_left(const struct save *s)
{
	int64_t now = now_ns();

	if (s->deadline == RPC_FOREVER)
		return RPC_FOREVER;
	return s->deadline > now ? s->deadline - now : 0;
}

/* save_receive writes the received data, until the stream ends. */
static const char *save_receive(struct save *s, struct rpc_stream *stream)
{
	for (;;) {
		const Etcdserverpb__SnapshotResponse *r;
		const char *error = NULL;
		ProtobufCMessage *m;
		struct pool pool;
		enum rpc_stream_event event;

		pool_init(&pool);
		event = rpc_stream_receive(stream, &pool, save_left(s), &m);
		if (event == RPC_STREAM_MESSAGE) {
			r = (const Etcdserverpb__SnapshotResponse *)m;
			error = save_write(s, r->blob.data, r->blob.len);
			if (*r->version && !*s->version)
				s->version = pool_printf(s->ctl->pool, "%s", r->version);
			snapshot_progress_update(
				&s->progress, s->size, s->size + r->remaining_bytes);
		}
		pool_free(&pool);
		if (event == RPC_STREAM_END)
			return rpc_stream_error(stream);
		if (event == RPC_STREAM_TIMEOUT)
			return "context deadline exceeded";
		if (error)
			return error;
	}
}

/* save_try requests the snapshot once. *again: no data has arrived, and a retry may succeed. */
static const char *save_try(struct save *s, struct rpc *rpc, bool *again)
{
	Etcdserverpb__SnapshotRequest request = ETCDSERVERPB__SNAPSHOT_REQUEST__INIT;
	struct rpc_stream *stream;
	/* Only the download may take any time. A server that has exited may never return. */
	int64_t timeout = MIN(save_left(s), MAX(session_timeout(s->ctl), rpc_dial_timeout(rpc)));
	const char *error = rpc_stream_open(rpc, &rpc_snapshot, timeout, &stream);

	*again = false;
	if (error)
		return error;
	if (rpc_stream_send(stream, &request.base))
		rpc_stream_half_close(stream);
	error = save_receive(s, stream);
	*again = error && !s->size && rpc_stream_again(stream);
	rpc_stream_close(stream);
	return error;
}

static const char *save_fetch(struct save *s, struct rpc *rpc)
{
	const char *error = NULL;
	bool again = true;

	snapshot_log(s->ctl, "fetching snapshot", "endpoint", s->ctl->endpoints[0], NULL);
	snapshot_progress_start(&s->progress, s->ctl, "received");
	for (unsigned i = 0; i < SAVE_ATTEMPTS && again; i++)
		error = save_try(s, rpc, &again);
	snapshot_progress_end(&s->progress);
	return error;
}

/* save_check verifies the SHA-256 checksum. etcdctl only checks the size. */
static const char *save_check(struct save *s)
{
	uint8_t got[EVP_MAX_MD_SIZE];

	if (!bbolt_size_has_hash(s->size))
		return pool_printf(s->ctl->pool, "sha256 checksum not found [bytes: %llu]",
			(unsigned long long)s->size);
	EVP_DigestFinal_ex(s->sha, got, NULL);
	if (memcmp(got, s->last, sizeof(s->last)) != 0)
		return "sha256 checksum does not match what was received";
	return NULL;
}

static const char *save_open(struct save *s)
{
	const char *error = save_error(s, save_target_open(&s->target, s->path));

	if (error)
		return pool_printf(s->ctl->pool, "could not open %s (%s)", s->target.name, error);
	if (s->target.path)
		snapshot_log(s->ctl, "created temporary db file", "path", s->target.name, NULL);
	return NULL;
}

static const char *save_all(struct save *s, struct rpc *rpc)
{
	int64_t start = now_ns();
	const char *error = save_open(s);

	if (!error)
		error = save_fetch(s, rpc);
	if (!error) {
		snapshot_log(s->ctl, "fetched snapshot", "endpoint", s->ctl->endpoints[0], "size",
			printer_size(s->ctl->pool, s->size), "#took",
			pool_printf(s->ctl->pool, "%.9f", (double)(now_ns() - start) / 1e9), NULL);
		error = save_check(s);
	}
	if (!error)
		error = save_error(s, save_target_finish(&s->target));
	if (!error)
		snapshot_log(s->ctl, "saved", "path", s->path, *s->version ? "etcd-version" : NULL,
			s->version, NULL);
	return error;
}

static const char *save_connected(struct save *s)
{
	struct rpc_config config = session_config(s->ctl, s->ctl->endpoints, 1);
	const char *error;
	struct rpc *rpc;

	rpc_init(flag_bool(&s->ctl->flags, "debug"));
	error = rpc_connect(s->ctl->pool, &config, &rpc);
	if (!error)
		error = save_all(s, rpc);
	rpc_close(rpc);
	rpc_shutdown();
	return error;
}

/* --- offline: from the data directory of a stopped member ---------------------------- */

static void save_progress(void *arg, uint64_t done, uint64_t total)
{
	snapshot_progress_update(arg, done, total);
}

static const char *save_offline(struct save *s)
{
	struct offline_save offline = {
		.data_dir = flag_string(&s->ctl->flags, "data-dir"),
		.wal_dir = flag_string(&s->ctl->flags, "wal-dir"),
		.to = &s->target,
		.progress = save_progress,
		.arg = &s->progress,
	};
	const char *error = save_error(s, save_target_open(&s->target, s->path));
	char *missing;

	if (error)
		return error;
	snapshot_log(s->ctl, "reading the database", "data-dir", offline.data_dir, NULL);
	snapshot_progress_start(&s->progress, s->ctl, "written");
	error = save_error(s, offline_save(&offline, &missing));
	snapshot_progress_end(&s->progress);
	if (!error)
		error = save_error(s, save_target_finish(&s->target));
	snapshot_warn_missing(s->ctl, missing);
	free(missing);
	return error;
}

/* --- the command -------------------------------------------------------------------- */

/* Adds the way to a backup to the error of a member that has no leader. */
static const char *save_explain(struct save *s, const char *error)
{
	if (!strstr(error, "etcdserver: no leader"))
		return error;
	return pool_printf(s->ctl->pool,
		"%s. This member can't know whether it lacks writes. Try again, or ask another "
		"member. If the majority is lost, stop this member, and run on its machine: "
		"`etcdctl snapshot save FILE --data-dir=DIR`, with its data directory as DIR",
		error);
}

static int save_online(struct save *s)
{
	struct ctl *ctl = s->ctl;
	const char *error;
	int code = session_open(ctl);

	if (code)
		return code;
	if (ctl->n_endpoints != 1)
		return ctl_fail(ctl, CTL_INTERRUPTED,
			"snapshot must be requested to one selected node, not multiple [%s]",
			printer_join(
				ctl->pool, (char *const *)ctl->endpoints, ctl->n_endpoints, " "));
	/* No timeout by default, because a snapshot may be large. */
	if (flagset_find(&ctl->flags, "command-timeout")->changed)
		s->deadline = now_ns() + session_timeout(ctl);
	s->sha = EVP_MD_CTX_new();
	EVP_DigestInit_ex(s->sha, EVP_sha256(), NULL);
	error = save_connected(s);
	EVP_MD_CTX_free(s->sha);
	return error ? ctl_fail(ctl, CTL_INTERRUPTED, "%s", save_explain(s, error)) : CTL_OK;
}

/* save_report prints the success message, on stderr if the snapshot goes to stdout. */
static void save_report(struct save *s)
{
	FILE *out = save_target_is_output(&s->target) ? s->ctl->err : s->ctl->out;

	fprintf(out, "Snapshot saved at %s\n", s->path);
}

static int save_run(struct ctl *ctl)
{
	struct save s = {.ctl = ctl, .target = {.fd = -1}, .deadline = RPC_FOREVER, .version = ""};
	const char *error;
	int code = CTL_OK;

	if (ctl->flags.n_args != 1)
		return ctl_fail(ctl, CTL_BAD_ARGS, "snapshot save expects one argument");
	s.path = ctl->flags.args[0];
	signal(SIGPIPE, SIG_IGN); /* a closed pipe gives EPIPE, like any write error */
	if (!*flag_string(&ctl->flags, "data-dir"))
		code = save_online(&s);
	else if ((error = save_offline(&s)))
		code = ctl_fail(ctl, CTL_ERROR, "%s", error);
	if (!code)
		save_report(&s);
	save_target_close(&s.target);
	return code;
}

const struct command command_snapshot_save = {
	.name = "save",
	.arguments = "<filename>",
	.summary = "Stores an etcd node backend snapshot to a given file",
	.flags = FLAGS(
		{"data-dir", 0, FLAG_STRING, "",
			"Optional. Data directory of a stopped member, to take the snapshot from"},
		{"wal-dir", 0, FLAG_STRING, "",
			"Path to the WAL directory of that member (use --data-dir if none given)"}),
	.run = save_run,
};
