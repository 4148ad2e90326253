/* SPDX-License-Identifier: Apache-2.0 */
/* config_log: the first lines of the log, which describe the server's settings. */
#ifndef SERVER_CONFIG_CONFIG_LOG_H
#define SERVER_CONFIG_CONFIG_LOG_H

#include "server/config/config.h"

/* config_log logs the warnings about c and the settings in use, as etcd does. version is the
 * server's version. */
void config_log(const struct config *c, const char *version);

#endif
