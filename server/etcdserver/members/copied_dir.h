/* SPDX-License-Identifier: Apache-2.0 */
/* copied_dir: a member that starts with a copy of another member's data directory also has that
 * member's ID. It would acknowledge entries that the real member does not have, so entries could be
 * lost. */
#ifndef SERVER_ETCDSERVER_COPIED_DIR_H
#define SERVER_ETCDSERVER_COPIED_DIR_H

struct peers;

/* copied_dir_refuse ends the process if the flags describe one member, and the data directory
 * belongs to another. */
void copied_dir_refuse(const struct peers *p);

#endif
