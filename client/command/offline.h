/* SPDX-License-Identifier: Apache-2.0 */
/* Commands that work on files, without a server, in etcdctl and etcdutl. */
#ifndef CLIENT_COMMAND_OFFLINE_H
#define CLIENT_COMMAND_OFFLINE_H

#include "client/command.h"

/* defrag_data_dir defragments the database of a data directory. While a server uses it, the
 * function waits and prints advice: `instead` ends the sentence "to defrag a running etcd, ...".
 * Returns: NULL, or the error. */
const char *defrag_data_dir(struct ctl *ctl, const char *data_dir, const char *instead);

/* Commands that only etcdutl has. */
extern const struct command command_offline_defrag;
extern const struct command command_offline_hashkv;
extern const struct command command_offline_migrate;
extern const struct command command_offline_snapshot_status;

#endif
