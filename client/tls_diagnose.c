/* SPDX-License-Identifier: Apache-2.0 */
#include "client/tls_diagnose.h"

#include <openssl/x509v3.h>
#include <string.h>

#include "client/endpoint.h"
#include "client/probe.h"
#include "client/system_roots.h"
#include "server/net/tls_context.h"
#include "server/net/tls_rules.h"

/* --- certificates as text ------------------------------------------------------------- */

static const char *bio_take_text(struct pool *p, BIO *text)
{
	char *data;
	long len = BIO_get_mem_data(text, &data);
	const char *copy = pool_strndup(p, data, (size_t)len);

	BIO_free(text);
	return copy;
}

static const char *cert_time_text(struct pool *p, const ASN1_TIME *time)
{
	BIO *text = BIO_new(BIO_s_mem());

	ASN1_TIME_print(text, time);
	return bio_take_text(p, text);
}

static const char *cert_issuer(struct pool *p, const X509 *cert)
{
	BIO *text = BIO_new(BIO_s_mem());

	X509_NAME_print_ex(text, X509_get_issuer_name(cert), 0, XN_FLAG_ONELINE);
	return bio_take_text(p, text);
}

/* cert_names lists the names in the server's certificate. */
static const char *cert_names(struct pool *p, const SSL *ssl)
{
	struct strbuf *t = pool_text(p);
	struct tls_names names;

	tls_names_read(ssl, &names);
	for (size_t i = 0; i < names.n_hosts; i++)
		strbuf_printf(t, "%s%s", t->len ? ", " : "", names.hosts[i]);
	for (size_t i = 0; i < names.n_addresses; i++)
		strbuf_printf(t, "%s%s", t->len ? ", " : "", names.addresses[i]);
	tls_names_free(&names);
	return t->len ? t->data : "nobody";
}

/* diagnose_dates reports a certificate that has expired or is not valid yet. `whose` names its owner
 * in the text. */
static const char *diagnose_dates(struct pool *p, const X509 *cert, const char *whose)
{
	if (ASN1_TIME_cmp_time_t(X509_get0_notAfter(cert), time(NULL) + 1) == -1)
		return pool_printf(p, "%s certificate expired on %s. Replace it.", whose,
			cert_time_text(p, X509_get0_notAfter(cert)));
	if (ASN1_TIME_cmp_time_t(X509_get0_notBefore(cert), time(NULL)) == 1)
		return pool_printf(p,
			"%s certificate is not valid before %s. Check the clock of this machine.",
			whose, cert_time_text(p, X509_get0_notBefore(cert)));
	return NULL;
}

/* --- rejected certificates --------------------------------------------------------------- */

/* diagnose_server_cert returns the problem with the server's certificate, or NULL. */
static const char *diagnose_server_cert(
	struct pool *p, const struct tls_attempt *attempt, SSL *ssl, const char *host)
{
	const X509 *cert = SSL_get0_peer_certificate(ssl);
	long error = SSL_get_verify_result(ssl);
	const char *dates;

	if (!cert || error == X509_V_OK || attempt->tls->skip_verify)
		return NULL;
	dates = diagnose_dates(p, cert, "the server's");
	if (dates &&
		(error == X509_V_ERR_CERT_HAS_EXPIRED || error == X509_V_ERR_CERT_NOT_YET_VALID))
		return dates;
	switch (error) {
	case X509_V_ERR_HOSTNAME_MISMATCH:
	case X509_V_ERR_IP_ADDRESS_MISMATCH:
		return pool_printf(p,
			"the server's certificate is for %s, not for %s. Use a name that it has, or give the server another "
			"certificate.",
			cert_names(p, ssl), host);
	case X509_V_ERR_UNABLE_TO_GET_ISSUER_CERT:
	case X509_V_ERR_UNABLE_TO_GET_ISSUER_CERT_LOCALLY:
	case X509_V_ERR_UNABLE_TO_VERIFY_LEAF_SIGNATURE:
	case X509_V_ERR_DEPTH_ZERO_SELF_SIGNED_CERT:
	case X509_V_ERR_SELF_SIGNED_CERT_IN_CHAIN:
		return pool_printf(p,
			"the server's certificate is signed by an unknown authority (%s). Give that authority's certificate with "
			"%scacert.",
			cert_issuer(p, cert), attempt->tls->flags);
	default:
		return pool_printf(
			p, "the server's certificate is refused: %s.", tls_rules_text(error));
	}
}

/* diagnose_client_cert explains why the server closed the connection after it requested a
 * certificate. */
static const char *diagnose_client_cert(
	struct pool *p, const struct tls_attempt *attempt, const struct probe *b, const X509 *own)
{
	const char *dates, *flags = attempt->tls->flags;

	if (!own)
		return pool_printf(p,
			"the server needs a certificate from you. Give it with %scert and %skey.",
			flags, flags);
	dates = diagnose_dates(p, own, "your");
	if (dates)
		return dates;
	return pool_printf(p,
		"the server refuses your certificate%s%s. Its authority (%s) must be in the server's --trusted-ca-file.",
		b->alert ? ": " : "", b->alert ? SSL_alert_desc_string_long(b->alert) : "",
		cert_issuer(p, own));
}

/* diagnose_handshake explains a failure when both sides speak TLS. */
static const char *diagnose_handshake(
	struct pool *p, const struct tls_attempt *attempt, const struct probe *b, const char *host)
{
	const char *reason = diagnose_server_cert(p, attempt, b->ssl, host);

	if (!reason && b->asked && b->closed)
		reason = diagnose_client_cert(p, attempt, b, SSL_get_certificate(b->ssl));
	if (!reason && b->alert)
		reason = pool_printf(p, "the server refuses the TLS handshake: %s.",
			SSL_alert_desc_string_long(b->alert));
	return reason;
}

/* --- the attempt --------------------------------------------------------------------------- */

/* use_credentials sets the user's authorities and certificate. Returns: NULL, or the problem. */
static const char *use_credentials(struct pool *p, SSL_CTX *ctx, const struct rpc_tls *tls)
{
	const struct tls_files own = {
		.cert.text = (char *)(uintptr_t)tls->cert, .key.text = (char *)(uintptr_t)tls->key};
	const char *fault = tls->cert ? tls_use_certificate(ctx, &own) : NULL;

	tls_trust(ctx, tls->root ? tls->root : system_roots(p));
	return fault ? pool_printf(p, "your certificate cannot be used: %s.", fault) : NULL;
}

static bool server_is_plaintext(struct pool *p, const struct tls_attempt *attempt)
{
	struct probe b;
	bool plain = !probe_open(&b, p, attempt->address, attempt->proxy, attempt->server) &&
		     probe_plain(&b);

	probe_close(&b);
	return plain;
}

/* diagnose_scheme explains that only one side speaks TLS. The scheme of the first endpoint applies
 * to all endpoints. */
static const char *diagnose_scheme(struct pool *p, const struct tls_attempt *attempt)
{
	bool local = strncmp(attempt->address, "unix:", 5) == 0;
	const char *scheme = local ? (attempt->secure ? "unix://" : "unixs://")
				   : (attempt->secure ? "http://" : "https://");
	bool has = strncmp(attempt->endpoint, scheme, strlen(scheme)) == 0;

	return pool_printf(p, "the server %s TLS. Begin %s with %s.",
		attempt->secure ? "does not speak" : "wants",
		has ? "the first endpoint, too," : "the endpoint", scheme);
}

const char *tls_diagnose(struct pool *p, const struct tls_attempt *attempt)
{
	const char *port, *host = endpoint_host(p, attempt->server, &port);
	SSL_CTX *ctx = tls_context(TLS_client_method(), "", "");
	const char *reason = attempt->secure ? use_credentials(p, ctx, attempt->tls) : NULL;

	if (reason) {
		SSL_CTX_free(ctx);
		return reason;
	}
	struct probe b;
	const char *error = probe_open(&b, p, attempt->address, attempt->proxy, attempt->server);

	if (attempt->tls->server_name)
		host = attempt->tls->server_name;
	if (error && attempt->proxy)
		reason = pool_printf(p,
			"the proxy %s (HTTPS_PROXY) refused or failed: %s. If the server needs no proxy, name it in NO_PROXY.",
			attempt->proxy->address, error);
	else if (!error && probe_tls(&b, ctx, host))
		reason = attempt->secure ? diagnose_handshake(p, attempt, &b, host)
					 : diagnose_scheme(p, attempt);
	else if (!error && attempt->secure && server_is_plaintext(p, attempt))
		reason = diagnose_scheme(p, attempt);
	probe_close(&b);
	SSL_CTX_free(ctx);
	return reason;
}
