/* SPDX-License-Identifier: Apache-2.0 */
/* remote: the address of the other end of a connection, as log lines have it: "127.0.0.1:4711",
 * "[::1]:4711". */
#ifndef SERVER_NET_REMOTE_H
#define SERVER_NET_REMOTE_H

#include <arpa/inet.h>

enum { REMOTE_TEXT = INET6_ADDRSTRLEN + sizeof "[]:65535" };

/* remote_name writes the IP address of a struct sockaddr without the port, or "" for other
 * families. An IPv4 address looks the same when it is mapped to IPv6. */
void remote_name(const void *address, char host[INET6_ADDRSTRLEN]);

/* remote_host writes the address without its port, or "" if it is not available.
 * Returns: the port, or 0. */
unsigned remote_host(int fd, char host[INET6_ADDRSTRLEN]);

/* remote_text writes the address and the port. */
void remote_text(int fd, char text[REMOTE_TEXT]);

#endif
