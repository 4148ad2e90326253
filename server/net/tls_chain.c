/* SPDX-License-Identifier: Apache-2.0 */
#include "server/net/tls_chain.h"

#include <assert.h>
#include <openssl/err.h>
#include <string.h>

#include "server/base/log.h"

enum { ISSUERS_TRIED_MAX = 100 }; /* as in Go; it limits the work that a peer can cause */

/* A depth-first search from the leaf to a trusted certificate. */
struct search {
	struct tls_peer peer;
	int security_level;
	X509_STORE_CTX *trusted; /* for lookups only */
	const STACK_OF(X509_CRL) * revoked;
	STACK_OF(X509) * chain; /* Invariant: starts with the leaf, and has no certificate twice. */
	int issuers_tried;
	int fault; /* of the last chain that reached a trusted certificate */
};

static int index_of(const STACK_OF(X509) * certs, const X509 *cert)
{
	for (int i = 0; i < sk_X509_num(certs); i++)
		if (X509_cmp(sk_X509_value(certs, i), cert) == 0)
			return i;
	return -1;
}

static X509 *last_of(const STACK_OF(X509) * chain)
{
	assert(sk_X509_num(chain) > 0);
	return sk_X509_value(chain, sk_X509_num(chain) - 1);
}

/* --- one chain -------------------------------------------------------------------------------- */

/* Makes OpenSSL follow our chain. By itself it requires matching key identifiers, which are only
 * hints to Go. They may name the serial number that an authority had before its renewal. */
#if OPENSSL_VERSION_MAJOR >= 4
static int is_next_in_chain(X509_STORE_CTX *ctx, const X509 *cert, const X509 *issuer)
#else
static int is_next_in_chain(X509_STORE_CTX *ctx, X509 *cert, X509 *issuer)
#endif
{
	const STACK_OF(X509) *chain = X509_STORE_CTX_get0_untrusted(ctx);

	return index_of(chain, issuer) == index_of(chain, cert) + 1;
}

static void set_parameters(X509_VERIFY_PARAM *param, int security_level)
{
	X509_VERIFY_PARAM_set_auth_level(param, security_level);
	/* A trusted authority need not be a root: Vault, cert-manager and step-ca hand out the one
	 * that has signed, and not those above it. */
	X509_VERIFY_PARAM_set_flags(param, X509_V_FLAG_PARTIAL_CHAIN);
	X509_VERIFY_PARAM_set_flags(param, X509_V_FLAG_POLICY_CHECK);
	X509_VERIFY_PARAM_add0_policy(param, OBJ_nid2obj(NID_any_policy));
	/* Name constraints don't apply to the common name. */
	X509_VERIFY_PARAM_set_hostflags(param, X509_CHECK_FLAG_NEVER_CHECK_SUBJECT);
}

/* OpenSSL takes a certificate for a root if its subject is its issuer, unless its authority key
 * identifier names another certificate. Returns: a copy with such an identifier. */
static X509 *copy_as_issued(const X509 *cert)
{
	X509 *copy = X509_dup(cert);
	AUTHORITY_KEYID *id = AUTHORITY_KEYID_new();
	bool has_serial_1 = ASN1_INTEGER_get(X509_get0_serialNumber(cert)) == 1;

	if (id)
		id->serial = ASN1_INTEGER_new();
	if (!copy || !id || ASN1_INTEGER_set(id->serial, has_serial_1 ? 2 : 1) != 1 ||
		X509_add1_ext_i2d(copy, NID_authority_key_identifier, id, 0, X509V3_ADD_REPLACE) !=
			1)
		log_fatal("cannot verify a certificate");
	AUTHORITY_KEYID_free(id);
	return copy;
}

/* Returns: the chain for OpenSSL's verifier. Free it with sk_X509_pop_free. */
static STACK_OF(X509) * without_false_roots(const struct search *s)
{
	STACK_OF(X509) *chain = X509_chain_up_ref(s->chain);

	if (!chain)
		log_fatal("cannot verify a certificate");
	for (int i = 0; i < sk_X509_num(chain) - 1; i++) {
		X509 *cert = sk_X509_value(chain, i);
		if (!(X509_get_extension_flags(cert) & EXFLAG_SS))
			continue;
		sk_X509_set(chain, i, copy_as_issued(cert));
		X509_free(cert);
	}
	return chain;
}

/* push_issuer has verified each signature, and that of a copy no longer fits. */
static int ignore_signatures(int is_valid, X509_STORE_CTX *ctx)
{
	return is_valid || X509_STORE_CTX_get_error(ctx) == X509_V_ERR_CERT_SIGNATURE_FAILURE;
}

/* OpenSSL checks dates, key sizes, the right to sign, constraints and policies. */
static int openssl_fault(const struct search *s)
{
	STACK_OF(X509) *chain = without_false_roots(s);
	X509_STORE *anchor = X509_STORE_new();
	X509_STORE_CTX *ctx = X509_STORE_CTX_new();
	int fault = X509_V_OK;

	if (!anchor || !ctx || X509_STORE_add_cert(anchor, last_of(chain)) != 1)
		log_fatal("cannot verify a certificate");
	if (sk_X509_num(chain) > 1)
		X509_STORE_set_check_issued(anchor, is_next_in_chain);
	X509_STORE_set_verify_cb(anchor, ignore_signatures);
	if (X509_STORE_CTX_init(ctx, anchor, sk_X509_value(chain, 0), chain) != 1)
		log_fatal("cannot verify a certificate");
	set_parameters(X509_STORE_CTX_get0_param(ctx), s->security_level);
	if (X509_verify_cert(ctx) != 1) {
		int error = X509_STORE_CTX_get_error(ctx);
		fault = error ? error : X509_V_ERR_UNSPECIFIED;
	}
	X509_STORE_CTX_free(ctx);
	X509_STORE_free(anchor);
	sk_X509_pop_free(chain, X509_free);
	return fault;
}

static bool has_revoked(const STACK_OF(X509) * certs, const STACK_OF(X509_CRL) * lists)
{
	X509_REVOKED *entry;

	for (int i = 0; i < sk_X509_CRL_num(lists); i++) {
		X509_CRL *list = sk_X509_CRL_value(lists, i);
		for (int at = 0; at < sk_X509_num(certs); at++)
			if (X509_CRL_get0_by_cert(list, &entry, sk_X509_value(certs, at)) == 1)
				return true;
	}
	return false;
}

/* Requires: the chain ends in a trusted certificate. */
static void check_chain(struct search *s)
{
	s->fault = tls_rules_chain(s->chain, s->peer.host ? XKU_SSL_SERVER : XKU_SSL_CLIENT);
	if (!s->fault)
		s->fault = openssl_fault(s);
	if (!s->fault && has_revoked(s->chain, s->revoked))
		s->fault = X509_V_ERR_CERT_REVOKED;
}

/* --- all chains ------------------------------------------------------------------------------- */

/* Go compares the bytes of names. OpenSSL ignores case, spaces and the type of a string. */
static bool is_same_name(const X509_NAME *a, const X509_NAME *b)
{
	const unsigned char *a_der, *b_der;
	size_t a_len, b_len;

	if (!X509_NAME_get0_der(a, &a_der, &a_len) || !X509_NAME_get0_der(b, &b_der, &b_len))
		return false;
	return a_len == b_len && memcmp(a_der, b_der, a_len) == 0;
}

/* Appends issuer to the chain, if it has signed the last certificate. */
static bool push_issuer(struct search *s, X509 *issuer)
{
	X509 *cert = last_of(s->chain);

	if (!is_same_name(X509_get_issuer_name(cert), X509_get_subject_name(issuer)))
		return false;
	if (s->issuers_tried == ISSUERS_TRIED_MAX || index_of(s->chain, issuer) >= 0)
		return false;
	s->issuers_tried++;
	if (X509_verify(cert, X509_get0_pubkey(issuer)) != 1)
		return false;
	return sk_X509_push(s->chain, issuer) > 0;
}

/* Tries the chains that begin with s->chain, until one has no fault. */
static void extend(struct search *s)
{
	const X509_NAME *name = X509_get_issuer_name(last_of(s->chain));
	STACK_OF(X509) *anchors = X509_STORE_CTX_get1_certs(s->trusted, name);

	for (int i = 0; s->fault && i < sk_X509_num(anchors); i++) {
		if (push_issuer(s, sk_X509_value(anchors, i))) {
			check_chain(s);
			sk_X509_pop(s->chain);
		}
	}
	for (int i = 1; s->fault && i < sk_X509_num(s->peer.sent); i++) {
		X509 *cert = sk_X509_value(s->peer.sent, i);
		if (index_of(anchors, cert) < 0 && push_issuer(s, cert)) {
			extend(s);
			sk_X509_pop(s->chain);
		}
	}
	sk_X509_pop_free(anchors, X509_free);
}

static int search(const SSL_CTX *ctx, struct tls_peer peer, const STACK_OF(X509_CRL) * revoked)
{
	X509 *leaf = sk_X509_value(peer.sent, 0);
	struct search s = {
		.peer = peer,
		.security_level = SSL_CTX_get_security_level(ctx),
		.trusted = X509_STORE_CTX_new(),
		.revoked = revoked,
		.chain = sk_X509_new_null(),
		.fault = X509_V_ERR_UNABLE_TO_GET_ISSUER_CERT_LOCALLY,
	};

	if (!s.trusted || sk_X509_push(s.chain, leaf) != 1 ||
		X509_STORE_CTX_init(s.trusted, SSL_CTX_get_cert_store(ctx), NULL, NULL) != 1)
		log_fatal("cannot verify a certificate");
	STACK_OF(X509) *anchors = X509_STORE_CTX_get1_certs(s.trusted, X509_get_subject_name(leaf));
	if (index_of(anchors, leaf) >= 0)
		check_chain(&s);
	else
		extend(&s);
	assert(sk_X509_num(s.chain) == 1);
	sk_X509_pop_free(anchors, X509_free);
	sk_X509_free(s.chain);
	X509_STORE_CTX_free(s.trusted);
	return s.fault;
}

/* etcd looks up each serial number that a client sends in the first list, whatever the issuer. */
static bool has_revoked_serial(const STACK_OF(X509) * sent, const STACK_OF(X509_CRL) * lists)
{
	X509_CRL *list = sk_X509_CRL_value(lists, 0);
	X509_REVOKED *entry;

	for (int i = 0; list && i < sk_X509_num(sent); i++) {
		const ASN1_INTEGER *serial = X509_get0_serialNumber(sk_X509_value(sent, i));
		if (X509_CRL_get0_by_serial(list, &entry, serial))
			return true;
	}
	return false;
}

int tls_chain_verify(const SSL_CTX *ctx, struct tls_peer peer, const STACK_OF(X509_CRL) * revoked)
{
	int fault = X509_V_OK;

	if (sk_X509_num(peer.sent) < 1)
		return X509_V_ERR_UNSPECIFIED;
	ERR_set_mark(); /* SSL_get_error() must not see the errors of chains that we have tried */
	for (int i = 0; !fault && i < sk_X509_num(peer.sent); i++)
		fault = tls_rules_parse(sk_X509_value(peer.sent, i));
	if (!fault)
		fault = search(ctx, peer, revoked);
	if (!fault && has_revoked(peer.sent, revoked))
		fault = X509_V_ERR_CERT_REVOKED;
	if (!fault && !peer.host && has_revoked_serial(peer.sent, revoked))
		fault = X509_V_ERR_CERT_REVOKED;
	if (!fault && peer.host && !tls_rules_is_for(sk_X509_value(peer.sent, 0), peer.host))
		fault = X509_V_ERR_HOSTNAME_MISMATCH;
	ERR_pop_to_mark();
	return fault;
}
