/* SPDX-License-Identifier: Apache-2.0 */
/* The reasons for failed handshakes, in the wording of Go's crypto/tls where it has one. Operators
 * and etcd's tests search logs for these texts. */
#include <openssl/err.h>
#include <stdlib.h>
#include <string.h>

#include "server/base/log.h"
#include "server/base/log_dedup.h"
#include "server/base/util.h"
#include "server/net/tls.h"
#include "server/net/tls_client.h"
#include "server/net/tls_context.h"
#include "server/net/tls_rules.h"

/* The text of an alert by its number (RFC 8446, section 6). */
static const char *const alerts[UINT8_MAX + 1] = {
	[SSL_AD_UNEXPECTED_MESSAGE] = "remote error: tls: unexpected message",
	[SSL_AD_BAD_RECORD_MAC] = "remote error: tls: bad record MAC",
	[SSL_AD_HANDSHAKE_FAILURE] = "remote error: tls: handshake failure",
	[SSL_AD_BAD_CERTIFICATE] = "remote error: tls: bad certificate",
	[SSL_AD_UNSUPPORTED_CERTIFICATE] = "remote error: tls: unsupported certificate",
	[SSL_AD_CERTIFICATE_REVOKED] = "remote error: tls: revoked certificate",
	[SSL_AD_CERTIFICATE_EXPIRED] = "remote error: tls: expired certificate",
	[SSL_AD_CERTIFICATE_UNKNOWN] = "remote error: tls: unknown certificate",
	[SSL_AD_ILLEGAL_PARAMETER] = "remote error: tls: illegal parameter",
	[SSL_AD_UNKNOWN_CA] = "remote error: tls: unknown certificate authority",
	[SSL_AD_ACCESS_DENIED] = "remote error: tls: access denied",
	[SSL_AD_DECODE_ERROR] = "remote error: tls: error decoding message",
	[SSL_AD_DECRYPT_ERROR] = "remote error: tls: error decrypting message",
	[SSL_AD_PROTOCOL_VERSION] = "remote error: tls: protocol version not supported",
	[SSL_AD_INSUFFICIENT_SECURITY] = "remote error: tls: insufficient security level",
	[SSL_AD_INTERNAL_ERROR] = "remote error: tls: internal error",
	[SSL_AD_USER_CANCELLED] = "remote error: tls: user canceled",
	[SSL_AD_UNRECOGNIZED_NAME] = "remote error: tls: unrecognized name",
	[TLS13_AD_CERTIFICATE_REQUIRED] = "remote error: tls: certificate required",
	[SSL_AD_NO_APPLICATION_PROTOCOL] = "remote error: tls: no application protocol",
};

/* The text of a certificate's fault. */
static const char *certificate_text(long fault, bool of_client)
{
	switch (fault) {
	case X509_V_ERR_UNABLE_TO_GET_ISSUER_CERT:
	case X509_V_ERR_UNABLE_TO_GET_ISSUER_CERT_LOCALLY:
	case X509_V_ERR_UNABLE_TO_VERIFY_LEAF_SIGNATURE:
	case X509_V_ERR_SELF_SIGNED_CERT_IN_CHAIN:
	case X509_V_ERR_DEPTH_ZERO_SELF_SIGNED_CERT:
		return "tls: failed to verify certificate: x509: certificate signed by unknown "
		       "authority";
	case X509_V_ERR_CERT_HAS_EXPIRED:
	case X509_V_ERR_CERT_NOT_YET_VALID:
		return "tls: failed to verify certificate: x509: certificate has expired or is not "
		       "yet valid";
	case X509_V_ERR_INVALID_PURPOSE:
		return "tls: failed to verify certificate: x509: certificate specifies an "
		       "incompatible key usage";
	case X509_V_ERR_CERT_REJECTED: /* is_allowed has refused its name */
		return of_client ? "client certificate authentication failed"
				 : "the certificate is for a name that is not allowed";
	}
	return tls_rules_text(fault);
}

static const char *reason_text(int reason)
{
	switch (reason) {
	case SSL_R_PEER_DID_NOT_RETURN_A_CERTIFICATE:
		return "tls: client didn't provide a certificate";
	case SSL_R_HTTP_REQUEST:
	case SSL_R_HTTPS_PROXY_REQUEST:
	case SSL_R_WRONG_VERSION_NUMBER:
		return "tls: first record does not look like a TLS handshake";
	case SSL_R_NO_SHARED_CIPHER:
		return "tls: no cipher suite supported by both client and server";
	case SSL_R_UNSUPPORTED_PROTOCOL:
		return "tls: client offered only unsupported versions";
	}
	int alert = reason - SSL_AD_REASON_OFFSET;
	return alert >= 0 && alert <= UINT8_MAX ? alerts[alert] : NULL;
}

/* In TLS 1.2, OpenSSL has no suite for an ECDSA certificate whose key usage forbids signatures. */
static bool may_not_sign(const SSL *s)
{
	X509 *own = SSL_get_certificate(s);

	if (!own || SSL_version(s) != TLS1_2_VERSION)
		return false;
	bool is_ecdsa = EVP_PKEY_is_a(X509_get0_pubkey(own), "EC");
	return is_ecdsa && !(X509_get_key_usage(own) & KU_DIGITAL_SIGNATURE);
}

const char *tls_fault(const SSL *s)
{
	long rejected = SSL_get_verify_result(s);
	unsigned long error = ERR_peek_error();

	if (rejected != X509_V_OK && SSL_get_verify_mode(s) != SSL_VERIFY_NONE)
		return certificate_text(rejected, SSL_is_server(s));
	if (!error)
		return SSL_is_server(s) ? "EOF" : "the server has closed the connection";
	if (ERR_GET_REASON(error) == SSL_R_NO_SHARED_CIPHER && may_not_sign(s))
		return "ecc cert not for signing: use TLS 1.3, or add digitalSignature to the key "
		       "usage of this server's certificate";
	const char *text =
		ERR_GET_LIB(error) == ERR_LIB_SSL ? reason_text(ERR_GET_REASON(error)) : NULL;
	return text ? text : ERR_reason_error_string(error);
}

/* --- the line in the log ---------------------------------------------------------------------- */

/* The text of remote_text, without the port. */
static char *host_of(const char *from)
{
	const char *port = strrchr(from, ':');
	size_t len = port ? (size_t)(port - from) : strlen(from);

	return *from == '[' ? xmemdup(from + 1, len - 2) : xmemdup(from, len);
}

/* Deduplicates the log line: a member with a wrong certificate retries ten times a second. */
static bool should_log(const char *what, const char *from, const char *error)
{
	static struct log_dedup logged = {.at_once = true};
	char *host = host_of(from), *all = xasprintf("%s %s %s", what, host, error);
	bool admitted = log_dedup_admit(&logged, all, util_mono_ns());

	free(all);
	free(host);
	return admitted;
}

void tls_log_rejected(const SSL *s, const char *from, const char *reason)
{
	const char *name = SSL_get_servername(s, TLSEXT_NAMETYPE_host_name);
	const char *what = tls_side_of(s) == TLS_PEERS ? "rejected connection on peer endpoint"
						       : "rejected connection on client endpoint";
	const char *error = reason ? reason : tls_fault(s);
	struct tls_names names;

	if (!should_log(what, from, error))
		return;
	tls_names_read(s, &names);
	const struct log_field at = LOG_STR("remote-addr", from),
			       server = LOG_STR("server-name", name ? name : "");
	if (SSL_get0_peer_certificate(s))
		log_warn(what, at, server, LOG_LIST("ip-addresses", names.addresses),
			LOG_LIST("dns-names", names.hosts), LOG_STR("error", error));
	else
		log_warn(what, at, server, LOG_STR("error", error));
	tls_names_free(&names);
}

void tls_log_misplaced(const SSL *s, const char *from)
{
	char *host = host_of(from), *all, *reason;
	struct tls_names names;

	tls_names_read(s, &names);
	if (names.n_hosts) {
		all = config_urls_join(names.hosts, names.n_hosts, "\" \"");
		reason =
			xasprintf("tls: \"%s\" does not match any of DNSNames [\"%s\"]", host, all);
	} else {
		all = config_urls_join(names.addresses, names.n_addresses, ", ");
		reason = xasprintf("x509: certificate is valid for %s, not %s", all, host);
	}
	tls_log_rejected(s, from, reason);
	free(reason);
	free(all);
	free(host);
	tls_names_free(&names);
}
