/* SPDX-License-Identifier: Apache-2.0 */
/* etcd_version: versions of etcd as numbers, and the newest one that this server runs beside. */
#ifndef SERVER_API_ETCD_VERSION_H
#define SERVER_API_ETCD_VERSION_H

/* Raise it only after a run beside that etcd (server/test/README.md). It may be higher than the
 * version that this server announces. */
#define ETCD_VERSION_NEWEST "3.7"

/* etcd_version_number converts "3.6.14" to 3006. Returns: 0 if text is not a version. */
unsigned etcd_version_number(const char *text);

/* etcd_version_too_new reports whether text is a version above ETCD_VERSION_NEWEST. */
bool etcd_version_too_new(const char *text);

/* etcd_version_refusal checks the version of a cluster, or of its data.
 * Returns: NULL, or advice for the user, which the caller frees. */
char *etcd_version_refusal(const char *text);

#endif
