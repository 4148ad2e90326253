/* SPDX-License-Identifier: Apache-2.0 */
/* secrets: keeps the passwords of the command line out of `ps` and of logs. */
#ifndef CLIENT_SECRETS_H
#define CLIENT_SECRETS_H

#include "client/util.h"

/* secrets_mask returns the value of a flag, with "xxxxx" in place of a password. */
const char *secrets_mask(struct pool *p, const char *flag, const char *value);

/* secrets_take_words returns a copy of the n arguments of main(), and overwrites the passwords in
 * the originals, which `ps` shows. The words after "--" belong to another program, and stay. */
const char **secrets_take_words(struct pool *p, char **args, size_t n);

#endif
