/* SPDX-License-Identifier: Apache-2.0 */
/* tls_files: our certificate and its key, and the authority that others have theirs from, as
 * files that may be renewed while the server runs. What is new counts if it is whole and fits
 * together; until then the old goes on. */
#ifndef SERVER_NET_TLS_FILES_H
#define SERVER_NET_TLS_FILES_H

#include <stdbool.h>
#include <sys/types.h>
#include <time.h>

#include "server/config/config.h"

struct tls_file {
	const char *path; /* NULL: none */
	char *text;
	size_t len;
	struct timespec changed;
	off_t size;
};

struct tls_files {
	union {
		struct {
			struct tls_file cert, key;
			struct tls_file ca; /* path NULL: clients need no certificate */
			struct tls_file revoked;
		};
		struct tls_file all[4];
	};
};

/* tls_files_read reads the files whose paths you have set: a certificate with its key, or none of
 * our own, and the files about the other side's certificates.
 *
 * Ownership:  the paths stay the caller's; tls_files_close() frees the rest, also where this fails.
 * Returns:    false if something is wrong with them: error says what. */
bool tls_files_read(struct tls_files *t, char *error, size_t size);

/* tls_files_renew reads them again if they have changed. What is wrong is logged.
 * Returns: true if the texts are other ones now. */
bool tls_files_renew(struct tls_files *t);

void tls_files_close(struct tls_files *t);

/* tls_pair_fault tries whether a certificate and a private key, in PEM, can be read and belong
 * together. Returns: NULL; or what is wrong, in the words of Go's crypto/tls. */
const char *tls_pair_fault(const char *cert_text, const char *key_text);

#endif
