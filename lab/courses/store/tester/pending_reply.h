/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Finds the function that owes an answer. A test notices a missing answer only much later, while
 * some other function runs. These functions end the test, and lead to the right one.
 */
#ifndef STORE_PENDING_REPLY_H
#define STORE_PENDING_REPLY_H

#include "clients.h"

/* caller_is_owed ends the test because this caller still waits for its rsm. */
_Noreturn void caller_is_owed(const struct caller *caller);

/* client_is_owed ends the test if it finds why a client, lock or controller still waits. */
void client_is_owed(const struct client *client);

#endif
