/* SPDX-License-Identifier: Apache-2.0 */
#include "client/system_roots.h"

#include <dirent.h>
#include <openssl/pem.h>
#include <openssl/x509.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "server/net/tls_pem.h"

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

size_t system_roots_add(struct strbuf *roots, const char *pem, const char *path)
{
	STACK_OF(X509) *certs = tls_pem_certificates(pem, path);
	BIO *out = BIO_new(BIO_s_mem());
	int n = sk_X509_num(certs);
	char *text = NULL;

	for (int i = 0; i < n; i++)
		PEM_write_bio_X509(out, sk_X509_value(certs, i));
	long len = BIO_get_mem_data(out, &text);
	strbuf_append(roots, text, (size_t)len);
	BIO_free(out);
	sk_X509_pop_free(certs, X509_free);
	return (size_t)n;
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
	system_roots_add(roots, pem->data ? pem->data : "", NULL);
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
