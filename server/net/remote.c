/* SPDX-License-Identifier: Apache-2.0 */
#include "server/net/remote.h"

#include <netinet/in.h>
#include <stdio.h>
#include <string.h>
#include <sys/socket.h>

void remote_name(const void *address, char host[INET6_ADDRSTRLEN])
{
	const struct sockaddr_in *v4 = address;
	const struct sockaddr_in6 *v6 = address;

	*host = 0;
	if (v4->sin_family == AF_INET)
		inet_ntop(AF_INET, &v4->sin_addr, host, INET6_ADDRSTRLEN);
	else if (v4->sin_family == AF_INET6 && IN6_IS_ADDR_V4MAPPED(&v6->sin6_addr))
		inet_ntop(AF_INET, v6->sin6_addr.s6_addr + 12, host, INET6_ADDRSTRLEN);
	else if (v4->sin_family == AF_INET6)
		inet_ntop(AF_INET6, &v6->sin6_addr, host, INET6_ADDRSTRLEN);
}

unsigned remote_host(int fd, char host[INET6_ADDRSTRLEN])
{
	struct sockaddr_in6 a = {0};
	socklen_t len = sizeof a;

	getpeername(fd, (struct sockaddr *)&a, &len);
	remote_name(&a, host);
	return *host ? ntohs(a.sin6_port) : 0; /* sin_port has the same offset */
}

void remote_text(int fd, char text[REMOTE_TEXT])
{
	char host[INET6_ADDRSTRLEN];
	unsigned port = remote_host(fd, host);

	snprintf(text, REMOTE_TEXT,
		strchr(host, ':') ? "[%s]:%u"
		: port            ? "%s:%u"
				  : "%s",
		host, port);
}
