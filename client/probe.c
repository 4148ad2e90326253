/* SPDX-License-Identifier: Apache-2.0 */
#include "client/probe.h"

#include <errno.h>
#include <netdb.h>
#include <openssl/err.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/time.h>
#include <sys/un.h>
#include <unistd.h>

#include "client/endpoint.h"
#include "server/net/tls_context.h"

enum { PROBE_BYTES = 4096 };

/* On a socket with a timeout, a call fails with EINTR even after Ctrl-Z and fg. That says nothing
 * about the server, so the call is repeated. */
static ssize_t probe_receive(int fd, void *bytes, size_t size, int flags)
{
	return TEMP_FAILURE_RETRY(recv(fd, bytes, size, flags));
}

/* --- connecting ------------------------------------------------------------------------ */

static int probe_connect(int family, const struct sockaddr *to, socklen_t len)
{
	const struct timeval second = {.tv_sec = 1};
	int fd = socket(family, SOCK_STREAM | SOCK_CLOEXEC, 0);

	setsockopt(fd, SOL_SOCKET, SO_SNDTIMEO, &second, sizeof(second));
	setsockopt(fd, SOL_SOCKET, SO_RCVTIMEO, &second, sizeof(second));
	if (fd < 0 || TEMP_FAILURE_RETRY(connect(fd, to, len)) == 0)
		return fd;
	close(fd);
	return -1;
}

static int probe_connect_local(const char *path)
{
	struct sockaddr_un to = {.sun_family = AF_UNIX};

	if (strlen(path) >= sizeof(to.sun_path))
		return -1;
	memcpy(to.sun_path, path, strlen(path));
	return probe_connect(AF_UNIX, (const void *)&to, sizeof(to));
}

/* probe_resolve finds the address of a host. It has a time limit, because getaddrinfo() waits for
 * long if DNS is down. The memory of a lookup that times out is not freed. */
static struct addrinfo *probe_resolve(const char *host, const char *port)
{
	static const struct addrinfo hints = {
		.ai_flags = AI_NUMERICSERV, .ai_socktype = SOCK_STREAM};
	const struct timespec second = {.tv_sec = 1};
	struct gaicb *ask = xcalloc(1, sizeof(*ask));
	const struct gaicb *const list[] = {ask};
	struct addrinfo *found = NULL;

	*ask = (struct gaicb){.ar_name = xmemdup(host, strlen(host) + 1),
		.ar_service = xmemdup(port, strlen(port) + 1),
		.ar_request = &hints};
	if (getaddrinfo_a(GAI_NOWAIT, &ask, 1, NULL) == 0 &&
		gai_suspend(list, 1, &second) == EAI_AGAIN)
		return NULL;
	if (gai_error(ask) == 0)
		found = ask->ar_result;
	free((char *)(uintptr_t)ask->ar_name);
	free((char *)(uintptr_t)ask->ar_service);
	free(ask);
	return found;
}

/* probe_connect_host takes ipv4:127.0.0.1:2379, ipv6:%5B::1%5D:2379 or dns:///localhost:2379. */
static int probe_connect_host(struct pool *p, const char *address)
{
	const char *start = strstr(address, "%5B"), *end = strstr(address, "%5D"), *port;
	struct addrinfo *found;
	int fd;

	address += strcspn(address, ":") + 1;
	address += strspn(address, "/");
	if (start && end)
		address = pool_printf(p, "[%.*s]%s", (int)(end - start - 3), start + 3, end + 3);
	address = endpoint_host(p, address, &port);
	found = port ? probe_resolve(address, port) : NULL;
	if (!found)
		return -1;
	fd = probe_connect(found->ai_family, found->ai_addr, found->ai_addrlen);
	freeaddrinfo(found);
	return fd;
}

/* probe_tunnel sends HTTP CONNECT to a proxy. Returns: NULL, or the proxy's refusal. */
static const char *probe_tunnel(
	int fd, struct pool *p, const struct http_proxy *proxy, const char *server)
{
	const char *request = pool_printf(p, "CONNECT %s HTTP/1.1\r\nHost: %s\r\n%s%s\r\n", server,
		server, proxy->header ? proxy->header : "", proxy->header ? "\r\n" : "");
	char answer[PROBE_BYTES] = "";
	size_t n = 0;

	send(fd, request, strlen(request), MSG_NOSIGNAL);
	while (n < sizeof(answer) - 1 && !strstr(answer, "\r\n\r\n")) {
		ssize_t got = probe_receive(fd, answer + n, 1, 0); /* don't read past the header */

		if (got <= 0)
			break;
		n += (size_t)got;
	}
	if (strncmp(answer, "HTTP/1.", 7) == 0 && strncmp(answer + 8, " 200", 4) == 0)
		return NULL;
	return n ? pool_printf(p, "it says %.*s", (int)strcspn(answer, "\r\n"), answer)
		 : "it does not answer";
}

const char *probe_open(struct probe *b, struct pool *p, const char *address,
	const struct http_proxy *proxy, const char *server)
{
	*b = (struct probe){.fd = -1};
	b->fd = strncmp(address, "unix:", 5) == 0 ? probe_connect_local(address + 5)
						  : probe_connect_host(p, address);
	if (b->fd < 0)
		return "it cannot be reached";
	return proxy ? probe_tunnel(b->fd, p, proxy, server) : NULL;
}

void probe_close(struct probe *b)
{
	SSL_free(b->ssl);
	if (b->fd >= 0)
		close(b->fd);
	ERR_clear_error();
}

/* --- TLS --------------------------------------------------------------------------------- */

/* probe_wanted is called when the server wants a certificate. */
static int probe_wanted(SSL *ssl, void *arg)
{
	(void)ssl;
	*(bool *)arg = true;
	return 1;
}

/* probe_send sends the output of TLS. If TLS wrote to the socket itself, SIGPIPE could end the
 * program. */
static void probe_send(struct probe *b)
{
	char bytes[PROBE_BYTES];
	int n;

	while ((n = BIO_read(SSL_get_wbio(b->ssl), bytes, sizeof(bytes))) > 0)
		send(b->fd, bytes, (size_t)n, MSG_NOSIGNAL);
}

/* probe_more feeds received bytes to TLS. Returns: false after EOF, an error or a timeout. */
static bool probe_more(struct probe *b)
{
	char bytes[PROBE_BYTES];
	ssize_t n = probe_receive(b->fd, bytes, sizeof(bytes), 0);

	b->closed = n == 0 || (n < 0 && errno != EAGAIN);
	if (n > 0)
		BIO_write(SSL_get_rbio(b->ssl), bytes, (int)n);
	return n > 0;
}

/* probe_step repeats a TLS operation while it needs more input. Returns: false if it fails. */
static bool probe_step(struct probe *b, int (*step)(SSL *ssl))
{
	int done;

	do {
		ERR_clear_error();
		done = step(b->ssl);
		probe_send(b);
	} while (done <= 0 && SSL_get_error(b->ssl, done) == SSL_ERROR_WANT_READ && probe_more(b));
	return done > 0;
}

static int probe_read(SSL *ssl)
{
	char byte;

	return SSL_read(ssl, &byte, 1);
}

bool probe_tls(struct probe *b, SSL_CTX *ctx, const char *host)
{
	static const uint8_t h2[] = "\2h2";
	int reason;

	b->ssl = SSL_new(ctx);
	SSL_set_connect_state(b->ssl);
	SSL_set_bio(b->ssl, BIO_new(BIO_s_mem()), BIO_new(BIO_s_mem()));
	SSL_set_alpn_protos(b->ssl, h2, sizeof(h2) - 1);
	SSL_set_cert_cb(b->ssl, probe_wanted, &b->asked);
	tls_expect_host(b->ssl, host);
	if (probe_step(b, SSL_do_handshake) && probe_step(b, probe_read))
		return true;
	reason = ERR_GET_REASON(ERR_peek_last_error());
	if (reason > SSL_AD_REASON_OFFSET) {
		b->alert = reason - SSL_AD_REASON_OFFSET;
		b->closed = true;
	}
	return b->alert || SSL_get0_peer_certificate(b->ssl);
}

bool probe_plain(struct probe *b)
{
	/* the HTTP/2 connection preface, and an empty SETTINGS frame */
	static const char hello[] = "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n\0\0\0\4\0\0\0\0\0";
	char answer[9];

	send(b->fd, hello, sizeof(hello) - 1, MSG_NOSIGNAL);
	return probe_receive(b->fd, answer, sizeof(answer), MSG_WAITALL) == sizeof(answer) &&
	       (answer[3] == 4 || memcmp(answer, "HTTP/", 5) == 0);
}
