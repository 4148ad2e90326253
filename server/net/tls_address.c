/* SPDX-License-Identifier: Apache-2.0 */
#include "server/net/tls_address.h"

#include <assert.h>
#include <netdb.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>
#include <sys/socket.h>

#include "server/base/lookup.h"
#include "server/base/util.h"
#include "server/net/remote.h"
#include "server/net/tls_context.h"
#include "server/net/tls_rules.h"

struct tls_lookup {
	struct work_pool_job job;
	struct net_task task;
	struct net *net;
	char from[INET6_ADDRSTRLEN];
	struct tls_names names;
	bool good, canceled;
	void (*found)(void *arg, bool good);
	void *arg;
};

/* --- addresses in the certificate ------------------------------------------------------------- */

enum tls_address tls_address_check(const SSL *s, int fd)
{
	char from[INET6_ADDRSTRLEN];
	struct tls_names names;

	remote_host(fd, from);
	tls_names_read(s, &names);
	bool is = !*from || !(names.n_addresses || names.n_hosts) ||
		  tls_rules_is_for(SSL_get0_peer_certificate(s), from);
	tls_names_free(&names);
	return is ? TLS_ADDRESS_GOOD : names.n_hosts ? TLS_ADDRESS_NAMED : TLS_ADDRESS_WRONG;
}

/* --- names in the certificate ----------------------------------------------------------------- */

/* "*.example.org" matches any name with that suffix. */
static bool covers(const char *pattern, const char *name)
{
	size_t len = strlen(name), tail = strlen(pattern) - 1;

	if (strncmp(pattern, "*.", 2) != 0)
		return strcasecmp(pattern, name) == 0;
	return len > tail && strcasecmp(name + len - tail, pattern + 1) == 0;
}

static bool is_one_of(const char *name, const struct tls_lookup *l)
{
	for (size_t i = 0; i < l->names.n_hosts; i++)
		if (covers(l->names.hosts[i], name))
			return true;
	return false;
}

/* Does a reverse lookup of the address give one of the certificate's names? */
static bool find_backward(const struct tls_lookup *l)
{
	struct hostent host, *found = NULL;
	int family = strchr(l->from, ':') ? AF_INET6 : AF_INET;
	struct in6_addr bytes;
	char buf[8192];
	int error;

	inet_pton(family, l->from, &bytes);
	if (gethostbyaddr_r(&bytes, family == AF_INET ? 4 : 16, family, &host, buf, sizeof buf,
		    &found, &error) != 0 ||
		!found)
		return false;
	bool good = is_one_of(found->h_name, l);
	for (char **alias = found->h_aliases; !good && *alias; alias++)
		good = is_one_of(*alias, l);
	return good;
}

/* Does the name resolve to the address? */
static bool find_forward(const struct tls_lookup *l, const char *name)
{
	struct addrinfo hints = {.ai_socktype = SOCK_STREAM}, *list;
	char host[INET6_ADDRSTRLEN];
	bool good = false;

	if (!*name || strchr(name, '*') || lookup_host(name, NULL, &hints, &list) != 0)
		return false;
	for (const struct addrinfo *ai = list; ai && !good; ai = ai->ai_next) {
		remote_name(ai->ai_addr, host);
		good = strcmp(host, l->from) == 0;
	}
	freeaddrinfo(list);
	return good;
}

/* In a thread of the pool. */
static void resolve(struct work_pool_job *job)
{
	struct tls_lookup *l = container_of(job, struct tls_lookup, job);

	for (size_t i = 0; i < l->names.n_hosts && !l->good; i++)
		l->good = find_forward(l, l->names.hosts[i]);
	l->good = l->good || find_backward(l);
	net_post(l->net, &l->task);
}

static void release(struct tls_lookup *l)
{
	tls_names_free(&l->names);
	free(l);
}

static void on_found(struct net_task *task)
{
	struct tls_lookup *l = container_of(task, struct tls_lookup, task);

	if (!l->canceled)
		l->found(l->arg, l->good);
	release(l);
}

struct tls_lookup *tls_lookup_begin(struct work_pool *pool, struct net *net, const SSL *s, int fd,
	void (*found)(void *arg, bool good), void *arg)
{
	struct tls_lookup *l = xcalloc(1, sizeof *l);

	*l = (struct tls_lookup){
		.job.run = resolve, .task.run = on_found, .net = net, .found = found, .arg = arg};
	remote_host(fd, l->from);
	tls_names_read(s, &l->names);
	if (work_pool_submit(pool, &l->job))
		return l;
	release(l);
	return NULL;
}

void tls_lookup_cancel(struct tls_lookup *l)
{
	assert(!l->canceled);
	l->canceled = true;
}
