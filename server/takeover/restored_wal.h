/* SPDX-License-Identifier: Apache-2.0 */
/* restored_wal: a restore without --wal-dir puts the WAL into the data directory, even if the
 * server runs with --wal-dir. */
#ifndef SERVER_TAKEOVER_RESTORED_WAL_H
#define SERVER_TAKEOVER_RESTORED_WAL_H

#include "server/base/data_paths.h"

/* restored_wal_move moves such a WAL to p->wal, if there is none yet. It refuses a WAL that a
 * server has used. A crash leaves a whole WAL in at least one of the two places.
 * Returns: NULL, or an error message, which the caller frees. */
char *restored_wal_move(const struct data_paths *p);

#endif
