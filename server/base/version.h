/* SPDX-License-Identifier: Apache-2.0 */
/* RaftLab's own version. Clients and other members see ETCDSERVER_VERSION instead. */
#ifndef SERVER_BASE_VERSION_H
#define SERVER_BASE_VERSION_H

#include <stddef.h>

/* The output of .make/version.sh, such as "1.2.3 (0123abcd)". In test programs it is "unknown", so
 * that a new commit does not link them again. */
extern const char version_text[];

/* version_add_to_page copies an HTML page, and adds the tag from which its script reads the version.
 *
 * Ownership:  the caller frees the string. */
char *version_add_to_page(const char *html, size_t len);

#endif
