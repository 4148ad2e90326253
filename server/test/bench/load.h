/* SPDX-License-Identifier: Apache-2.0 */
/* load: a load generator for servers of etcd's API. It checks each answer: the request must
 * succeed, a write must get a unique revision, and a read must return the value that was written.
 *
 *   workload.c    makes requests and checks answers
 *   h2_conn.c     carries them over gRPC, on nghttp2
 *   http1_conn.c  carries them to the JSON gateway
 *   load.c        schedules requests (closed or open loop), and times them
 *   load_main.c   the program */
#ifndef SERVER_TEST_BENCH_LOAD_H
#define SERVER_TEST_BENCH_LOAD_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

enum load_op {
	LOAD_PUT,
	LOAD_RANGE,              /* linearizable */
	LOAD_RANGE_SERIALIZABLE, /* answered by the member alone */
	LOAD_FILL,               /* txns of `batch` puts, each key once, in scattered order */
	LOAD_JSON_PUT,           /* put through the JSON gateway, over HTTP/1.1 */
	LOAD_CREATE,             /* a txn that puts a key that is not there yet, each once */
	LOAD_SPREAD, /* put, to keys that are numbers, evenly spread; each range of them may count
			its revisions for itself */
	LOAD_REPLAY, /* given requests to any unary method; only their status is checked */
	LOAD_UPDATE, /* a txn that puts a key if its revision is the known one, and else gets it */
};

/* An encoded request. */
struct load_message {
	uint8_t *data;
	size_t len;
};

struct load_options {
	const char *host, *port;
	enum load_op op;
	unsigned connections;
	unsigned clients;  /* each has one request at a time; spread over the connections */
	uint64_t requests; /* to be measured */
	uint64_t warmup;   /* before that */
	uint64_t first;    /* requests of earlier runs: this run continues their series of keys */
	double seconds;    /* 0: until all requests are done; else when to stop at the latest */
	double rate;       /* open loop: requests a second; 0: closed loop */
	uint64_t keys;     /* different ones */
	unsigned value_size, batch;
	const char *token; /* sent with each gRPC call; may be NULL */
	/* For LOAD_REPLAY: the method, and `requests` messages of at most value_size bytes. */
	const char *path;
	struct load_message *messages;
	/* For LOAD_UPDATE: the revision of each of the `keys` keys; 0 until this run creates it. */
	int64_t *mod_revisions;
};

/* --- requests --------------------------------------------------------------------- */

enum { LOAD_KEY = 8, LOAD_MAX_REQUEST = 1 << 20 };

/* workload_request makes the request with number seq: an encoded message, or a JSON
 * text. Returns: its length; at most LOAD_MAX_REQUEST bytes go to buf. */
size_t workload_request(const struct load_options *o, uint64_t seq, uint8_t *buf);

/* workload_check checks the answer to it. *revision is set to the revision of a write.
 * Returns: NULL, or the error. */
const char *workload_check(const struct load_options *o, uint64_t seq, const uint8_t *data,
	size_t len, int64_t *revision);

/* workload_path is the method's path, or the gateway's. */
const char *workload_path(const struct load_options *o);

/* --- transports --------------------------------------------------------------------- */

struct load;
struct conn;

/* One request under way. */
struct request {
	uint64_t seq, start_ns;
	struct conn *conn;
	uint8_t *body; /* as it goes out */
	size_t body_len, body_sent;
	uint8_t *reply;
	size_t reply_len, reply_cap;
	int http_status, grpc_status;
	char message[128];
	struct request *next_free;
};

struct conn {
	struct load *load;
	int fd;
	bool dirty; /* has something to be sent */
	struct conn *next_dirty;
	void *protocol;
};

struct conn_ops {
	void (*open)(struct conn *c);
	void (*submit)(struct conn *c, struct request *r);
	/* Reads the input; false: the connection is lost. */
	bool (*receive)(struct conn *c);
	/* Sends what can be sent. Returns: whether something is left. */
	bool (*flush)(struct conn *c);
};

extern const struct conn_ops h2_conn, http1_conn;

/* --- for transports ------------------------------------------------------------------ */

const struct load_options *load_options_of(const struct load *l);
void load_mark_dirty(struct conn *c);
void request_reply(struct request *r, const void *data, size_t len);
/* load_done is called once for each request, with its answer in it. */
void load_done(struct load *l, struct request *r);
/* load_fatal ends the program. */
_Noreturn void load_fatal(const char *fmt, ...) __attribute__((format(printf, 1, 2)));

/* --- the run --------------------------------------------------------------------------- */

struct load_result {
	uint64_t requests, errors;
	char error[256]; /* the first one */
	double seconds;
	double ops;                       /* a second */
	double p50, p99, p999, max, mean; /* microseconds */
	double cpu;                       /* of this program, in microseconds for each request */
};

/* load_run runs the load. */
struct load_result load_run(const struct load_options *o);

uint64_t load_now(void);

#endif
