/* SPDX-License-Identifier: Apache-2.0 */
#ifndef CLIENT_COMPLETE_H
#define CLIENT_COMPLETE_H

#include "client/command.h"

/* complete_run prints the completions of the last of n words for a shell, one per line. If
 * described is set, a tab and a description follow each. The last line is ":4", or ":0" if the
 * shell may offer file names. This is cobra's protocol, so scripts for etcd's own etcdctl work.
 * Returns: the exit code. */
int complete_run(struct ctl *ctl, const char *const *words, size_t n, bool described);

#endif
