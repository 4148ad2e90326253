/* SPDX-License-Identifier: Apache-2.0 */
/* blanks: the blanks of raft/raft.c that were still empty when this program was built. The server
 * starts with empty blanks, but then can't make progress, and the log should explain why. */
#ifndef SERVER_ETCDSERVER_BLANKS_H
#define SERVER_ETCDSERVER_BLANKS_H

#include <stdbool.h>

/* blanks_hint returns a sentence for the log that names the empty blanks. If no blank is empty, it
 * returns `otherwise`. Any thread. */
const char *blanks_hint(const char *otherwise);

/* blanks_of_student reports whether raft/raft.c is a student's, and so may be wrong. Any thread. */
bool blanks_of_student(void);

#endif
