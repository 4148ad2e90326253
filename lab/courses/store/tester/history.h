/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The history: the requests of all clients, with their replies.
 */
#ifndef STORE_HISTORY_H
#define STORE_HISTORY_H

#include "clients.h"

/* history_add records a client's last request and its reply. */
void history_add(const struct client *client);

/* history_judge fails the test if the history is not linearizable.
 *
 * Requires: no client waits for a reply. */
void history_judge(void);

/* Returns: how many requests have ended with MAYBE. */
int history_maybes(void);

#endif
