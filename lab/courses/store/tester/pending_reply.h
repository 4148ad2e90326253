/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Finds the function that should have sent a reply. A test notices a missing reply only much later,
 * while some other function runs. These functions end the test, and lead to the right one.
 */
#ifndef STORE_PENDING_REPLY_H
#define STORE_PENDING_REPLY_H

#include "clients.h"

/* caller_fail_pending ends the test because this caller still waits for its rsm. */
_Noreturn void caller_fail_pending(const struct caller *caller);

/* client_fail_if_pending ends the test if it finds why a client, lock or controller still waits. */
void client_fail_if_pending(const struct client *client);

#endif
