/* SPDX-License-Identifier: Apache-2.0 */
#include <errno.h>
#include <netdb.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

#include "client/command/check.h"
#include "client/endpoint.h"
#include "server/base/lookup.h"

/* check_connect connects to host:port. Returns: the socket, or -1. */
static int check_connect(struct pool *p, const char *address)
{
	const char *colon = strrchr(address, ':');
	struct addrinfo hints = {.ai_socktype = SOCK_STREAM}, *found = NULL;
	char *host;
	int fd = -1;

	if (!colon)
		return -1;
	host = pool_strndup(p, address, (size_t)(colon - address));
	if (*host == '[') {
		host++;
		host[strcspn(host, "]")] = '\0';
	}
	if (lookup_host(host, colon + 1, &hints, &found) != 0)
		return -1;
	for (struct addrinfo *a = found; a && fd < 0; a = a->ai_next) {
		fd = socket(a->ai_family, a->ai_socktype | SOCK_CLOEXEC, a->ai_protocol);
		if (fd >= 0 && TEMP_FAILURE_RETRY(connect(fd, a->ai_addr, a->ai_addrlen)) != 0) {
			close(fd);
			fd = -1;
		}
	}
	freeaddrinfo(found);
	return fd;
}

/* check_get appends the whole HTTP response to GET /metrics, including its header. */
static bool check_get(struct pool *p, int fd, const char *address, struct strbuf *t)
{
	const char *request = pool_printf(
		p, "GET /metrics HTTP/1.0\r\nHost: %s\r\nConnection: close\r\n\r\n", address);
	char chunk[4096];
	ssize_t n;

	if (TEMP_FAILURE_RETRY(send(fd, request, strlen(request), MSG_NOSIGNAL)) !=
		(ssize_t)strlen(request))
		return false;
	while ((n = TEMP_FAILURE_RETRY(recv(fd, chunk, sizeof(chunk), 0))) > 0)
		strbuf_append(t, chunk, (size_t)n);
	return n == 0;
}

/* check_find finds the metric's value in lines of "name value". */
static double check_find(struct ctl *ctl, const char *lines)
{
	static const char name[] = "\nprocess_resident_memory_bytes ";
	const char *at = strstr(lines, name);

	if (at)
		return strtod(at + strlen(name), NULL);
	fputs("could not find: process_resident_memory_bytes\n", ctl->out);
	return 0;
}

double check_memory(struct ctl *ctl, const char *endpoint)
{
	const char *scheme = strstr(endpoint, "://");
	const char *address = scheme ? scheme + 3 : endpoint;
	bool got;
	int fd;

	if (endpoint_security(endpoint) == ENDPOINT_SECURE) {
		fputs("fetch error: https is not supported here\n", ctl->out);
		return 0;
	}
	address = pool_strndup(ctl->pool, address, strcspn(address, "/?#"));
	struct strbuf *t = pool_text(ctl->pool);
	fd = check_connect(ctl->pool, address);
	got = fd >= 0 && check_get(ctl->pool, fd, address, t);
	if (!got)
		fprintf(ctl->out, "fetch error: http://%s/metrics: %s\n", address, strerror(errno));
	if (fd >= 0)
		close(fd);
	return got ? check_find(ctl, t->data) : 0;
}
