/* SPDX-License-Identifier: Apache-2.0 */
/* Shards and configurations, for the tester and for the real servers of ../cluster/. */
#ifndef STORE_CONFIG_H
#define STORE_CONFIG_H

#include "../store.h"

#define MAX_GROUPS 9

/* config_write() writes groups in base 36, with two digits each if a group needs them. */
#define GROUP_BASE 36
#define MAX_GROUP_NUMBER (GROUP_BASE * GROUP_BASE - 1)

/* config_with and config_without return the next configuration, with or without group g. They move
 * as few shards as possible. */
struct config config_with(struct config config, int g);
struct config config_without(struct config config, int g);
bool config_has(const struct config *config, int g);

/* config_read() calls this with a value that is no configuration. The program defines it. */
_Noreturn void config_refuse(const char *value);

#endif
