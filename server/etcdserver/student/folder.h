/* SPDX-License-Identifier: Apache-2.0 */
/* folder: the student's folder that contains this program. Any thread, after folder_find. */
#ifndef SERVER_ETCDSERVER_STUDENT_FOLDER_H
#define SERVER_ETCDSERVER_STUDENT_FOLDER_H

#include "raft/strbuf.h"

/* folder_find searches upwards from the program, so the folder may have moved since the build. */
void folder_find(void);

/* folder_in_shell returns the folder as you type it in the current directory: usually ".". */
const char *folder_in_shell(void);

/* folder_quote appends text as one word of a shell's command. */
void folder_quote(struct strbuf *out, const char *text);

/* folder_advise_build appends advice if the contents of a student's file differ from those that were
 * compiled. A file that can't be read counts as unchanged.
 * Returns: whether it has appended anything. */
bool folder_advise_build(struct strbuf *out);

#endif
