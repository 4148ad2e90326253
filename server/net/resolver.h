/* SPDX-License-Identifier: Apache-2.0 */
/* resolver: looks up names without blocking net's thread. Only the system's resolver honours the
 * machine's configuration. It blocks, for ten seconds or more if no name server answers, and it
 * can't be cancelled. So each lookup runs in a detached thread, by these rules:
 *
 * 1. A process runs at most one lookup for each question. Later queries join it. So a lost member
 *    occupies one thread, however often we dial it.
 * 2. There is no cache. A query that begins after an answer gets a new lookup.
 * 3. At the limit of threads, lookups wait in their order. None is refused.
 * 4. Speculative lookups leave some threads to the others.
 * 5. Nobody waits for a thread. Once its queries are freed, a net may end, and so may the process. */
#ifndef SERVER_NET_RESOLVER_H
#define SERVER_NET_RESOLVER_H

#include "server/base/lookup.h"
#include "server/net/net.h"

enum { RESOLVER_THREADS = 128, RESOLVER_SPECULATIVE_THREADS = 96 };

struct resolver_question {
	lookup_function *resolve;
	const char *name;
	bool is_speculative; /* another question of the caller may make this one needless */
};

struct resolver_query;

/* resolver_ask copies the question. It calls answered(arg, answer) once, later. Net's thread.
 * Ownership: free the result before net stops. The answer is valid until then. */
struct resolver_query *resolver_ask(struct net *net, const struct resolver_question *question,
	void (*answered)(void *arg, const struct lookup_answer *answer), void *arg);

/* resolver_query_free cancels q if it has no answer yet. q may be NULL. Net's thread. */
void resolver_query_free(struct resolver_query *q);

#endif
