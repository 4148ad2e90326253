/* SPDX-License-Identifier: Apache-2.0 */
/* bearer: extracts the client's token from the fields of a request:
 *
 *   authorization: Bearer TOKEN              most HTTP clients; the bare TOKEN works too
 *   token: TOKEN                             gRPC's metadata only
 *   sec-websocket-protocol: Bearer, TOKEN    the only field that a web page can set
 *   cookie: token=TOKEN                      also for a websocket
 *
 * The word "Bearer" is case-insensitive (RFC 9110, 11.1). */
#ifndef SERVER_V3RPC_BEARER_H
#define SERVER_V3RPC_BEARER_H

/* These return a malloc'd token. */

/* bearer_token parses an authorization or token field. For NULL it returns NULL. */
char *bearer_token(const char *field);

/* bearer_of_protocols reads a list of websocket protocols, in which the token follows "Bearer".
 * *protocol (malloc'd) is that word as the client wrote it. The answer must name it, because a
 * browser closes a websocket that speaks none of its protocols.
 * Returns: NULL if there is no token. *protocol is NULL if the list has no "Bearer". */
char *bearer_of_protocols(const char *list, char **protocol);

/* bearer_of_cookies reads the field `cookie`. Returns: NULL if there is no such cookie. */
char *bearer_of_cookies(const char *cookies);

#endif
