/* SPDX-License-Identifier: Apache-2.0 */
/* http_unread: counts the bytes of answers that clients have not read yet, per connection and in
 * total. If the total is large, clients that have read nothing for too long are dropped.
 *
 * Invariants, for incoming requests only (the callers of our own requests set their own limits):
 *
 *   an exchange is in the server's list  <=>  progress_ns is set  <=>  something of it is unsent
 *   the server's count  =  the sum over its connections  =  what the exchanges in the list have
 *                          unsent, and EXCHANGE_BYTES for each of them
 *
 * Call all functions in net's thread. */
#ifndef SERVER_NET_HTTP_UNREAD_H
#define SERVER_NET_HTTP_UNREAD_H

#include "server/net/http.h"

void http_unread_init(struct http_server *s);

/* http_unread_add counts len > 0 newly queued bytes. */
void http_unread_add(struct http_exchange *x, size_t len);

/* http_unread_sent subtracts len bytes that have been sent. len may be 0. */
void http_unread_sent(struct http_exchange *x, size_t len);

/* http_unread_drop subtracts all unsent bytes of an exchange that ends. */
void http_unread_drop(struct http_exchange *x);

#endif
