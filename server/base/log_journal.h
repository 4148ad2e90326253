/* SPDX-License-Identifier: Apache-2.0 */
/* log_journal: log lines for systemd's journal, with their priorities, over the datagram
 * socket of its native protocol. */
#ifndef SERVER_BASE_LOG_JOURNAL_H
#define SERVER_BASE_LOG_JOURNAL_H

#include <stddef.h>

#include "server/base/log.h"

/* Where the journal listens. Tests have a socket of their own. */
extern const char *log_journal_path;

/* log_journal_open prepares for sending.
 *
 * Requires:   no other thread logs yet.
 * Returns:    false, with errno, if no journal listens. */
bool log_journal_open(void);

/* log_journal_send sends one line, without a newline. caller is the line's file:number. Sending
 * resumes after a restart of the journal.
 * Returns:    false if the line was not delivered. */
bool log_journal_send(enum log_level level, const char *caller, const char *line, size_t len);

#endif
