/* SPDX-License-Identifier: Apache-2.0 */
#ifndef CLIENT_COMMAND_CHECK_H
#define CLIENT_COMMAND_CHECK_H

#include "client/command.h"

/* check_memory reads the memory use of an endpoint's process from its metrics.
 * Returns: bytes; or 0, after printing the error. */
double check_memory(struct ctl *ctl, const char *endpoint);

#endif
