/* SPDX-License-Identifier: Apache-2.0 */
#include "server/net/tls_context.h"

#include <errno.h>
#include <fcntl.h>
#include <openssl/ec.h>
#include <openssl/pem.h>
#include <openssl/rand.h>
#include <openssl/x509v3.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "server/base/dirs.h"
#include "server/base/log.h"
#include "server/base/util.h"

enum { SERIAL_BYTES = 16 };

static void add_extension(X509 *cert, int nid, const char *value)
{
	X509V3_CTX ctx;

	X509V3_set_ctx(&ctx, cert, cert, NULL, NULL, 0);
	X509_EXTENSION *e = X509V3_EXT_conf_nid(NULL, &ctx, nid, value);
	if (!e || X509_add_ext(cert, e, -1) != 1)
		log_fatal("cannot make a certificate");
	X509_EXTENSION_free(e);
}

/* Adds the hosts of the URLs as subject alternative names, in OpenSSL's config syntax. */
static void add_hosts(X509 *cert, const struct config_urls *urls)
{
	struct strbuf names = {0};

	for (size_t i = 0; i < urls->n; i++) {
		const char *host = urls->v[i].host;
		if (*host && !strpbrk(host, ",/"))
			strbuf_printf(&names, "%s%s:%s", names.len ? "," : "",
				tls_is_address(host) ? "IP" : "DNS", host);
	}
	if (names.len)
		add_extension(cert, NID_subject_alt_name, names.data);
	strbuf_free(&names);
}

static X509 *make_certificate(EVP_PKEY *key, const struct config_urls *urls, unsigned years)
{
	X509 *cert = X509_new();
	unsigned char serial[SERIAL_BYTES];

	RAND_bytes(serial, sizeof serial);
	serial[0] &= 0x7f;
	BIGNUM *number = BN_bin2bn(serial, sizeof serial, NULL);
	BN_to_ASN1_INTEGER(number, X509_get_serialNumber(cert));
	BN_free(number);
	X509_set_version(cert, X509_VERSION_3);
	X509_gmtime_adj(X509_getm_notBefore(cert), 0);
	X509_time_adj_ex(X509_getm_notAfter(cert), (int)(years * 365), 0, NULL);
	X509_NAME *name = X509_NAME_new();
	X509_NAME_add_entry_by_txt(
		name, "O", MBSTRING_ASC, (const unsigned char *)"etcd", -1, -1, 0);
	X509_set_subject_name(cert, name);
	X509_set_issuer_name(cert, name);
	X509_NAME_free(name);
	X509_set_pubkey(cert, key);
	add_extension(cert, NID_basic_constraints, "critical,CA:FALSE");
	add_extension(cert, NID_key_usage, "critical,digitalSignature,keyEncipherment");
	add_extension(cert, NID_ext_key_usage, "serverAuth,clientAuth");
	add_hosts(cert, urls);
	if (!X509_sign(cert, key, EVP_sha256()))
		log_fatal("cannot make a certificate");
	return cert;
}

/* Writes the key or the certificate, whichever is not NULL. Only the owner may read the file. */
static bool write_pem(const char *path, EVP_PKEY *key, X509 *cert, char *error, size_t size)
{
	int fd = TEMP_FAILURE_RETRY(open(path, O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0600));
	FILE *f = fd < 0 ? NULL : fdopen(fd, "w");
	bool written = f && (key ? PEM_write_PrivateKey(f, key, NULL, NULL, 0, NULL, NULL)
				 : PEM_write_X509(f, cert)) == 1;

	if (f && fclose(f) == 0 && written)
		return true;
	snprintf(error, size, "cannot write %s: %s", path, strerror(errno));
	return false;
}

static bool write_files(const char *cert_path, const char *key_path, const struct config_urls *urls,
	unsigned years, char *error, size_t size)
{
	EVP_PKEY *key = EVP_EC_gen("P-256");
	X509 *cert = make_certificate(key, urls, years);
	bool good = write_pem(key_path, key, NULL, error, size) &&
		    write_pem(cert_path, NULL, cert, error, size);

	X509_free(cert);
	EVP_PKEY_free(key);
	if (!good)
		unlink(cert_path);
	return good;
}

bool tls_self_signed(const char *dir, const struct config_urls *urls, unsigned years, char **cert,
	char **key, char *error, size_t size)
{
	char *failed = dirs_make(dir);

	*cert = xasprintf("%s/cert.pem", dir);
	*key = xasprintf("%s/key.pem", dir);
	if (failed) {
		snprintf(error, size, "cannot make %s: %s", failed, strerror(errno));
		free(failed);
		return false;
	}
	return (access(*cert, R_OK) == 0 && access(*key, R_OK) == 0) ||
	       write_files(*cert, *key, urls, years, error, size);
}
