/* SPDX-License-Identifier: Apache-2.0 */
#include "client/system_roots.h"

#include <dirent.h>
#include <openssl/err.h>
#include <openssl/pem.h>
#include <openssl/x509.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

/* The CA bundles of common systems. As in Go, the first readable file is used, and all
 * directories. */
static const char *const system_root_files[] = {
	"/etc/ssl/certs/ca-certificates.crt",                /* Debian */
	"/etc/pki/tls/certs/ca-bundle.crt",                  /* Fedora */
	"/etc/ssl/ca-bundle.pem",                            /* SUSE */
	"/etc/pki/ca-trust/extracted/pem/tls-ca-bundle.pem", /* RHEL */
	"/etc/ssl/cert.pem",                                 /* Alpine */
};
static const char system_root_dirs[] = "/etc/ssl/certs:/etc/pki/tls/certs";

/* system_root_add appends one block of PEM, if it is a certificate. */
static bool system_root_add(struct strbuf *roots, const char *name, const uint8_t *der, long len)
{
	const uint8_t *end = der;
	X509 *cert = strcmp(name, "CERTIFICATE") == 0 ? d2i_X509(NULL, &end, len) : NULL;
	BIO *out = cert ? BIO_new(BIO_s_mem()) : NULL;
	char *text = NULL;
	long text_len = 0;

	if (out && PEM_write_bio_X509(out, cert))
		text_len = BIO_get_mem_data(out, &text);
	strbuf_append(roots, text, (size_t)text_len);
	BIO_free(out);
	X509_free(cert);
	return cert != NULL;
}

size_t system_roots_add(struct strbuf *roots, const char *pem, size_t len)
{
	BIO *in = BIO_new_mem_buf(pem, len > INT32_MAX ? INT32_MAX : (int)len);
	char *name, *header;
	uint8_t *der;
	size_t n = 0;
	long der_len;

	while (PEM_read_bio(in, &name, &header, &der, &der_len)) {
		n += system_root_add(roots, name, der, der_len);
		OPENSSL_free(name);
		OPENSSL_free(header);
		OPENSSL_free(der);
	}
	ERR_clear_error();
	BIO_free(in);
	return n;
}

/* system_roots_file returns false if it cannot be read. */
static bool system_roots_file(struct pool *p, struct strbuf *roots, const char *path)
{
	FILE *f = fopen(path, "re");
	const struct strbuf *pem;
	bool bad;

	if (!f)
		return false;
	pem = pool_read(p, f);
	bad = ferror(f);
	fclose(f);
	system_roots_add(roots, pem->data, pem->len);
	return !bad;
}

/* system_root_is_alias detects a symlink within the directory, such as OpenSSL's hash names. Its
 * target is read anyway. */
static bool system_root_is_alias(const char *path)
{
	char to[256];
	ssize_t len = readlink(path, to, sizeof(to));

	return len > 0 && !memchr(to, '/', (size_t)len);
}

static void system_roots_dir(struct pool *p, struct strbuf *roots, const char *path)
{
	DIR *dir = opendir(path);
	struct dirent *e;

	while (dir && (e = readdir(dir))) {
		const char *file = pool_printf(p, "%s/%s", path, e->d_name);

		if (!system_root_is_alias(file))
			system_roots_file(p, roots, file);
	}
	if (dir)
		closedir(dir);
}

const char *system_roots(struct pool *p)
{
	const char *file = getenv("SSL_CERT_FILE"), *dirs = getenv("SSL_CERT_DIR");
	bool has_file = file && *file, has_dirs = dirs && *dirs;

	if (!has_file && !has_dirs)
		return NULL;
	struct strbuf *roots = pool_text(p);
	if (has_file)
		system_roots_file(p, roots, file);
	for (size_t i = 0; !has_file && i < ARRAY_SIZE(system_root_files); i++)
		has_file = system_roots_file(p, roots, system_root_files[i]);
	for (const char *at = has_dirs ? dirs : system_root_dirs; at;) {
		const char *end = strchrnul(at, ':');

		system_roots_dir(p, roots, pool_strndup(p, at, (size_t)(end - at)));
		at = *end ? end + 1 : NULL;
	}
	return roots->data;
}
