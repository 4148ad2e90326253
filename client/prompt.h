/* SPDX-License-Identifier: Apache-2.0 */
/* Asking for a password. */
#ifndef CLIENT_PROMPT_H
#define CLIENT_PROMPT_H

#include "client/command.h"

/* prompt_password asks for a password, without echo if the input is a terminal. If a signal ends
 * the program meanwhile, the terminal is restored and the exit code is 255, as in etcdctl.
 * Returns: the trimmed input; empty at the end of input. */
const char *prompt_password(struct ctl *ctl, const char *prompt);

#endif
