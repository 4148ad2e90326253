/* SPDX-License-Identifier: Apache-2.0 */
/* Any bytes are read as a file of certificates, and as one of revocation lists. */
#include <stdint.h>
#include <stdlib.h>

#include "server/base/util.h"
#include "server/net/tls_pem.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);
int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	char *text = xmemdup(data, size);

	sk_X509_pop_free(tls_pem_certificates(text, NULL), X509_free);
	sk_X509_CRL_pop_free(tls_pem_revocations(text, NULL), X509_CRL_free);
	free(text);
	return 0;
}
