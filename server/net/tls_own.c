/* SPDX-License-Identifier: Apache-2.0 */
#include "server/net/tls_own.h"

#include <openssl/err.h>

#include "server/base/disk.h"
#include "server/base/log.h"
#include "server/base/util.h"
#include "server/net/tls_chain.h"
#include "server/net/tls_context.h"
#include "server/net/tls_pem.h"

enum { WARNING_DAYS = 30, DAY_SECONDS = 24 * 3600 };

/* Returns: an empty stack if the file can't be read. tls_files.h reports that. */
static STACK_OF(X509) * read_certificates(const char *path)
{
	struct strbuf text = {0};

	disk_read(path, TLS_FILE_MAX_BYTES, &text);
	STACK_OF(X509) *certs = tls_pem_certificates(text.data, NULL);
	strbuf_free(&text);
	return certs;
}

/* --- the verdict of another member ----------------------------------------------------------- */

/* Returns: a fault of tls_rules.h. The host's name is not checked. */
static int verify(const char *path, const char *authorities_path, bool is_server)
{
	struct strbuf authorities = {0};

	if (!*path || !*authorities_path)
		return X509_V_OK;
	disk_read(authorities_path, TLS_FILE_MAX_BYTES, &authorities);
	STACK_OF(X509) *sent = read_certificates(path);
	SSL_CTX *ctx = tls_context(TLS_method(), "", "");
	struct tls_peer peer = {sent, is_server ? "" : NULL};

	tls_trust(ctx, authorities.data);
	int fault = sk_X509_num(sent) ? tls_chain_verify(ctx, peer, NULL) : X509_V_OK;
	ERR_clear_error();
	SSL_CTX_free(ctx);
	sk_X509_pop_free(sent, X509_free);
	strbuf_free(&authorities);

	bool is_undecided = fault == X509_V_ERR_HOSTNAME_MISMATCH ||
			    fault == X509_V_ERR_UNABLE_TO_GET_ISSUER_CERT_LOCALLY;
	return is_undecided ? X509_V_OK : fault;
}

static char *describe(const char *path, int fault)
{
	return fault ? xasprintf("%s: %s", path, tls_rules_text(fault)) : NULL;
}

/* Clients judge the server's certificate by their own rules. But it shows whether we could use the
 * authority of their certificates. */
static char *client_authority_refusal(const struct config *c)
{
	int fault = verify(c->cert_file, c->trusted_ca_file, true);

	if (fault != X509_V_ERR_CA_KEY_TOO_SMALL && fault != X509_V_ERR_INVALID_CA)
		return NULL;
	return describe(c->trusted_ca_file, fault);
}

static char *peer_refusal(const struct config *c)
{
	const char *as_server = c->peer_cert_file;
	const char *as_client = *c->peer_client_cert_file ? c->peer_client_cert_file : as_server;
	int fault = verify(as_server, c->peer_trusted_ca_file, true);

	if (fault)
		return describe(as_server, fault);
	return describe(as_client, verify(as_client, c->peer_trusted_ca_file, false));
}

static bool has_secure(const struct config_urls *urls)
{
	for (size_t i = 0; i < urls->n; i++)
		if (config_url_is_secure(&urls->v[i]))
			return true;
	return false;
}

char *tls_own_refusal(const struct config *c, bool has_peers)
{
	char *refusal = has_secure(&c->listen_client_urls) ? client_authority_refusal(c) : NULL;

	if (!refusal && has_peers && has_secure(&c->listen_peer_urls))
		return peer_refusal(c);
	return refusal;
}

/* --- expiry ---------------------------------------------------------------------------------- */

static time_t end_of(const X509 *cert)
{
	struct tm tm;

	return ASN1_TIME_to_tm(X509_get0_notAfter(cert), &tm) == 1 ? timegm(&tm) : 0;
}

/* Returns: false if the file has no certificate. */
static bool read_end(const char *path, bool is_chain, time_t *ends)
{
	STACK_OF(X509) *certs = read_certificates(path);
	int n = sk_X509_num(certs);

	for (int i = 0; i < n; i++) {
		time_t end = end_of(sk_X509_value(certs, i));
		if (i == 0 || (is_chain ? end < *ends : end > *ends))
			*ends = end;
	}
	sk_X509_pop_free(certs, X509_free);
	return n > 0;
}

void tls_own_each_expiry(
	const struct config *c, void (*fn)(void *arg, const struct tls_expiry *e), void *arg)
{
	const struct {
		const char *flag, *path;
		bool is_chain;
	} files[] = {
		{"cert-file", c->cert_file, true},
		{"peer-cert-file", c->peer_cert_file, true},
		{"peer-client-cert-file", c->peer_client_cert_file, true},
		{"peer-trusted-ca-file", c->peer_trusted_ca_file, false},
		{"trusted-ca-file", c->trusted_ca_file, false},
	};

	for (size_t i = 0; i < sizeof files / sizeof *files; i++) {
		struct tls_expiry e = {.flag = files[i].flag, .path = files[i].path};
		if (*e.path && read_end(e.path, files[i].is_chain, &e.ends))
			fn(arg, &e);
	}
}

static void warn_of(void *arg, const struct tls_expiry *e)
{
	time_t left_seconds = e->ends - time(NULL);
	char date[sizeof "2000-01-01T00:00:00Z"] = "";
	struct tm tm;

	(void)arg;
	if (left_seconds > (time_t)WARNING_DAYS * DAY_SECONDS)
		return;
	if (gmtime_r(&e->ends, &tm))
		strftime(date, sizeof date, "%FT%TZ", &tm);
	log_warn(left_seconds < 0 ? "a certificate has expired" : "a certificate expires soon",
		LOG_STR("flag", e->flag), LOG_STR("path", e->path), LOG_STR("not-after", date),
		LOG_STR("hint", "replace the file; the server reads it again without a restart"));
}

void tls_own_warn(const struct config *c)
{
	tls_own_each_expiry(c, warn_of, NULL);
}
