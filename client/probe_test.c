/* SPDX-License-Identifier: Apache-2.0 */
#include "client/probe.h"

#include <signal.h>
#include <sys/socket.h>
#include <sys/time.h>
#include <unistd.h>

#include "raft/test/runner.h"

enum { SIGNALS = 5 };

static volatile sig_atomic_t signals;
static int server_fd;

/* The server says nothing. After the last signal it sends bytes that end the handshake. */
static void on_alarm(int number)
{
	static const char not_tls[] = "HTTP/1.1 400 Bad Request\r\n\r\n";

	(void)number;
	if (++signals == SIGNALS)
		send(server_fd, not_tls, sizeof(not_tls) - 1, MSG_NOSIGNAL);
}

/* etcdctl would tell the user that the server has refused their certificate. */
TEST(probe_takes_no_signal_for_a_closed_connection)
{
	const struct sigaction interrupting = {.sa_handler = on_alarm};
	const struct itimerval often = {{.tv_usec = 20000}, {.tv_usec = 20000}}, never = {0};
	SSL_CTX *ctx = SSL_CTX_new(TLS_client_method());
	int fds[2];

	EXPECT_EQ(0, socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, fds));
	struct probe b = {.fd = fds[0]};
	server_fd = fds[1];
	EXPECT_EQ(0, sigaction(SIGALRM, &interrupting, NULL));
	EXPECT_EQ(0, setitimer(ITIMER_REAL, &often, NULL));
	bool speaks_tls = probe_tls(&b, ctx, "localhost");
	EXPECT_EQ(0, setitimer(ITIMER_REAL, &never, NULL));

	EXPECT(!b.closed);
	EXPECT(!speaks_tls);
	EXPECT(signals >= SIGNALS);
	probe_close(&b);
	close(server_fd);
	SSL_CTX_free(ctx);
}
