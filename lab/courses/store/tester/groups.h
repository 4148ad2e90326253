/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The setting of part 5: groups of servers, one server that stores configurations, clients that
 * look for their group, and controllers. The test's own cluster is that one server.
 */
#ifndef STORE_GROUPS_H
#define STORE_GROUPS_H

#include "clients.h"

#define SERVERS_IN_GROUP 3

/* Indexed by the group's number, from 1. */
extern struct cluster *group[MAX_GROUPS + 1];

/* groups_new starts groups 1 to n. */
void groups_new(int n);
void group_stop(int g);
void group_restart(int g);

/* group_restart_from_snapshots fills a group's logs until snapshots have replaced all entries so
 * far. Then it restarts the group. */
void group_restart_from_snapshots(int g);

/* group_ask_once sends a request to one group, and does not retry if that is the wrong group. */
void group_ask_once(int g, struct request request);

/* shard_client_new makes a client that can ask for any key. */
struct client *shard_client_new(void);

/* client_cut disconnects a client from all servers, or reconnects it. */
void client_cut(struct client *client, bool is_cut);

/* Returns: the size of some data; -1 if data_of() has not made it. It searches a list. */
int data_size(const struct data *data);

/* ---- Configurations ---- */

/* Returns: the posted configuration. */
struct config config_now(void);

/* A configuration as text, such as "3 111222333111". The second call after this one overwrites
 * it. */
const char *config_text(const struct config *config);

/* controller_new makes a controller, which first finishes any unfinished change. controller_starts
 * makes it change the configuration. Both return at once, and the work continues as time passes.
 * controller_wait waits until it is finished. */
struct client *controller_new(void);
void controller_starts(struct client *controller, struct config next);
void controller_wait(struct client *controller);

/* The time that one change may take. */
#define LONGEST_CHANGE ((cluster->is.unreliable ? 300 : 30) * SECOND)

/* change_to does a whole change with a new controller, and checks that `next` is posted. */
void change_to(struct config next);

/* change_with_restarts is like change_to. But each FREEZE, INSTALL and DELETE is executed, its
 * reply is lost, and its group restarts from snapshots. Then the request arrives again. */
void change_with_restarts(struct config next);

#endif
