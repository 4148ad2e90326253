/* SPDX-License-Identifier: Apache-2.0 */
#ifndef CLIENT_VERSION_H
#define CLIENT_VERSION_H

/* The etcdctl release whose commands, output and exit codes this program follows. */
#define ETCDCTL_VERSION "3.6.14"
#define ETCDCTL_API_VERSION "3.6"

#endif
