/* SPDX-License-Identifier: Apache-2.0 */
#include "server/net/tls_rules.h"

#include <arpa/inet.h>
#include <assert.h>
#include <ctype.h>
#include <openssl/core_names.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

#include "server/base/util.h"

enum { RSA_MAX_BITS = 8192, RSA_EXPONENT_MAX_BITS = 31 };

const char *tls_rules_text(long fault)
{
	switch (fault) {
	case TLS_ERR_KEY:
		return "unsupported public key: use RSA of 2048 to 8192 bits, Ed25519, or ECDSA "
		       "with the named curve P-256, P-384 or P-521";
	case X509_V_ERR_EE_KEY_TOO_SMALL:
		return "the certificate's key is too weak: RSA needs at least 2048 bits";
	case X509_V_ERR_CA_KEY_TOO_SMALL:
		return "an authority's key is too weak: RSA needs at least 2048 bits";
	case TLS_ERR_SIGNATURE:
		return "insecure or unsupported signature: sign with SHA-256, SHA-384 or SHA-512, "
		       "and give RSA-PSS a salt as long as the hash";
	case TLS_ERR_DUPLICATE_EXTENSION:
		return "x509: certificate contains duplicate extensions";
	case TLS_ERR_MALFORMED_NAME:
		return "a subject, issuer or alternative name is malformed";
	case X509_V_ERR_UNSUPPORTED_CONSTRAINT_SYNTAX:
		return "an authority has a name constraint that is no valid domain or mail address";
	}
	return X509_verify_cert_error_string(fault);
}

/* --- names ------------------------------------------------------------------------------------ */

char *tls_rules_name_text(const ASN1_STRING *s)
{
	size_t len = (size_t)ASN1_STRING_length(s);
	const void *data = ASN1_STRING_get0_data(s);

	return xmemdup(data, len && memchr(data, 0, len) ? 0 : len);
}

/* The host in a DNS name, a mail address or a URI. Returns: malloc'd; empty if there is none. */
static char *host_in(const GENERAL_NAME *name)
{
	assert(name->type == GEN_DNS || name->type == GEN_EMAIL || name->type == GEN_URI);
	char *text = tls_rules_name_text(name->d.ia5);
	char *start = text;

	if (name->type == GEN_URI) {
		char *slashes = strstr(text, "://");
		start = slashes ? slashes + strlen("://") : strchr(text, 0);
		start[strcspn(start, "/?#")] = 0;
	}
	char *at = strrchr(start, '@');
	if (at)
		start = at + 1;
	char *host = xmemdup(start, strcspn(start, ":"));
	free(text);
	return host;
}

/* An IPv4 address equals its IPv4-mapped IPv6 address. */
static bool parse_address(const char *host, struct in6_addr *address)
{
	*address = (struct in6_addr){.s6_addr = {[10] = 0xff, [11] = 0xff}};
	return inet_pton(AF_INET, host, &address->s6_addr[12]) == 1 ||
	       inet_pton(AF_INET6, host, address) == 1;
}

static bool address_matches(const ASN1_STRING *listed, const struct in6_addr *address)
{
	const void *bytes = ASN1_STRING_get0_data(listed);
	size_t len = (size_t)ASN1_STRING_length(listed);

	if (len == sizeof(struct in_addr) && IN6_IS_ADDR_V4MAPPED(address))
		return memcmp(bytes, &address->s6_addr[12], len) == 0;
	return len == sizeof *address && memcmp(bytes, address, len) == 0;
}

/* May the name match a wildcard? It may end in a dot. */
static bool is_host_name(const char *host)
{
	for (const char *c = host; *c; c++) {
		bool starts_label = c == host || c[-1] == '.';
		if (!isalnum((unsigned char)*c) && !strchr(starts_label ? "_" : "_-.", *c))
			return false;
	}
	return true;
}

/* A wildcard matches exactly one label, the first. */
static bool host_matches(const char *pattern, const char *host)
{
	if (!*pattern || !*host)
		return false;
	if (strcasecmp(pattern, host) == 0)
		return true;
	if (!is_host_name(host))
		return false;
	if (strncmp(pattern, "*.", 2) == 0) {
		pattern++;
		host += strcspn(host, ".");
	}
	size_t len = strlen(host);
	if (len && host[len - 1] == '.')
		len--;
	return strlen(pattern) == len && strncasecmp(pattern, host, len) == 0;
}

bool tls_rules_is_for(const X509 *cert, const char *host)
{
	GENERAL_NAMES *names = X509_get_ext_d2i(cert, NID_subject_alt_name, NULL, NULL);
	struct in6_addr address;
	bool is_address = parse_address(host, &address);
	bool found = false;

	for (int i = 0; !found && i < sk_GENERAL_NAME_num(names); i++) {
		const GENERAL_NAME *name = sk_GENERAL_NAME_value(names, i);
		if (is_address && name->type == GEN_IPADD) {
			found = address_matches(name->d.iPAddress, &address);
		} else if (!is_address && name->type == GEN_DNS) {
			char *pattern = tls_rules_name_text(name->d.dNSName);
			found = host_matches(pattern, host);
			free(pattern);
		}
	}
	GENERAL_NAMES_free(names);
	return found;
}

/* Go skips the other kinds of names. */
static bool is_known_kind(const GENERAL_NAME *name)
{
	int kind = name->type;

	return kind == GEN_DNS || kind == GEN_IPADD || kind == GEN_EMAIL || kind == GEN_URI;
}

/* --- parsing ---------------------------------------------------------------------------------- */

static bool is_valid_string(const ASN1_STRING *s)
{
	int type = ASN1_STRING_type(s);

	if (type == V_ASN1_UTF8STRING || type == V_ASN1_T61STRING || type == V_ASN1_BMPSTRING)
		return true;
	for (int i = 0; i < ASN1_STRING_length(s); i++) {
		unsigned char c = ASN1_STRING_get0_data(s)[i];
		bool valid = false;
		if (type == V_ASN1_IA5STRING)
			valid = isascii(c);
		else if (type == V_ASN1_NUMERICSTRING)
			valid = isdigit(c) || c == ' ';
		else if (type == V_ASN1_PRINTABLESTRING)
			valid = isalnum(c) || (c && strchr(" '()+,-./:=?*&", c));
		if (!valid)
			return false;
	}
	return true;
}

static bool is_valid_subject(const X509_NAME *name)
{
	for (int i = 0; i < X509_NAME_entry_count(name); i++)
		if (!is_valid_string(X509_NAME_ENTRY_get_data(X509_NAME_get_entry(name, i))))
			return false;
	return true;
}

static bool has_valid_labels(const char *host)
{
	for (const char *c = host; *c; c++) {
		bool empty_label = *c == '.' && (c == host || c[1] == '.' || !c[1]);
		if (empty_label || !isgraph((unsigned char)*c))
			return false;
	}
	return true;
}

static bool is_valid_alt_name(const GENERAL_NAME *name)
{
	if (!is_known_kind(name))
		return true;
	if (name->type == GEN_IPADD) {
		int len = ASN1_STRING_length(name->d.iPAddress);
		return len == sizeof(struct in_addr) || len == sizeof(struct in6_addr);
	}
	char *host = host_in(name);
	bool valid = name->type != GEN_URI || has_valid_labels(host);
	free(host);
	return valid && is_valid_string(name->d.ia5);
}

static bool has_valid_names(const X509 *cert)
{
	GENERAL_NAMES *names = X509_get_ext_d2i(cert, NID_subject_alt_name, NULL, NULL);
	bool valid = is_valid_subject(X509_get_subject_name(cert)) &&
		     is_valid_subject(X509_get_issuer_name(cert));

	for (int i = 0; valid && i < sk_GENERAL_NAME_num(names); i++)
		valid = is_valid_alt_name(sk_GENERAL_NAME_value(names, i));
	GENERAL_NAMES_free(names);
	return valid;
}

/* Go reads only uncompressed points on four named curves. */
static bool has_known_curve(const X509 *cert)
{
	const unsigned char *point;
	const void *parameter;
	X509_ALGOR *algorithm;
	int len, type;

	X509_PUBKEY_get0_param(NULL, &point, &len, &algorithm, X509_get_X509_PUBKEY(cert));
	X509_ALGOR_get0(NULL, &type, &parameter, algorithm);
	if (type != V_ASN1_OBJECT || len == 0 || point[0] != POINT_CONVERSION_UNCOMPRESSED)
		return false;
	int curve = OBJ_obj2nid(parameter);
	return curve == NID_secp224r1 || curve == NID_X9_62_prime256v1 || curve == NID_secp384r1 ||
	       curve == NID_secp521r1;
}

int tls_rules_parse(X509 *cert)
{
	const EVP_PKEY *key = X509_get0_pubkey(cert);

	if (!key || (EVP_PKEY_is_a(key, "EC") && !has_known_curve(cert)))
		return TLS_ERR_KEY;
	if (EVP_PKEY_is_a(key, "RSA") && EVP_PKEY_get_bits(key) > RSA_MAX_BITS)
		return TLS_ERR_KEY;
	for (int i = 0; i < X509_get_ext_count(cert); i++) {
		const ASN1_OBJECT *kind = X509_EXTENSION_get_object(X509_get_ext(cert, i));
		if (X509_get_ext_by_OBJ(cert, kind, i) >= 0)
			return TLS_ERR_DUPLICATE_EXTENSION;
	}
	if (X509_get_extension_flags(cert) & EXFLAG_INVALID)
		return X509_V_ERR_INVALID_EXTENSION;
	return has_valid_names(cert) ? X509_V_OK : TLS_ERR_MALFORMED_NAME;
}

/* --- each certificate of a chain -------------------------------------------------------------- */

static bool has_usable_key(const X509 *cert)
{
	const EVP_PKEY *key = X509_get0_pubkey(cert);
	BIGNUM *exponent = NULL;

	if (!key)
		return false;
	if (!EVP_PKEY_is_a(key, "RSA"))
		return EVP_PKEY_is_a(key, "ED25519") || has_known_curve(cert);
	if (EVP_PKEY_get_bn_param(key, OSSL_PKEY_PARAM_RSA_E, &exponent) != 1)
		return false;
	int bits = BN_num_bits(exponent);
	BN_free(exponent);
	return bits <= RSA_EXPONENT_MAX_BITS;
}

static bool has_usable_signature(X509 *cert)
{
	int hash, algorithm;
	uint32_t flags;

	if (X509_get_signature_info(cert, &hash, &algorithm, NULL, &flags) != 1)
		return false;
	if (!(flags & X509_SIG_INFO_TLS)) /* for RSA-PSS, this checks the salt and the mask */
		return false;
	return algorithm == NID_ED25519 || hash == NID_sha256 || hash == NID_sha384 ||
	       hash == NID_sha512;
}

static bool are_known_subtrees(const STACK_OF(GENERAL_SUBTREE) * subtrees)
{
	for (int i = 0; i < sk_GENERAL_SUBTREE_num(subtrees); i++)
		if (!is_known_kind(sk_GENERAL_SUBTREE_value(subtrees, i)->base))
			return false;
	return true;
}

/* May the extension be critical? */
static bool is_handled(X509_EXTENSION *extension)
{
	bool handled = false;

	switch (OBJ_obj2nid(X509_EXTENSION_get_object(extension))) {
	case NID_subject_alt_name: {
		GENERAL_NAMES *names = X509V3_EXT_d2i(extension);
		for (int i = 0; !handled && i < sk_GENERAL_NAME_num(names); i++)
			handled = is_known_kind(sk_GENERAL_NAME_value(names, i));
		GENERAL_NAMES_free(names);
		return handled;
	}
	case NID_name_constraints: {
		NAME_CONSTRAINTS *limits = X509V3_EXT_d2i(extension);
		handled = limits && are_known_subtrees(limits->permittedSubtrees) &&
			  are_known_subtrees(limits->excludedSubtrees);
		NAME_CONSTRAINTS_free(limits);
		return handled;
	}
	case NID_basic_constraints:
	case NID_key_usage:
	case NID_ext_key_usage:
	case NID_crl_distribution_points:
	case NID_certificate_policies:
	case NID_policy_constraints:
	case NID_policy_mappings:
	case NID_inhibit_any_policy:
		return true;
	}
	return false;
}

/* Only the extended key usage limits the purpose: Go ignores key usages and Netscape types. */
static int certificate_fault(X509 *cert, uint32_t purpose)
{
	if (!has_usable_key(cert))
		return TLS_ERR_KEY;
	for (int i = 0; i < X509_get_ext_count(cert); i++) {
		/* OpenSSL 4 returns it as const, but version 3 can't read a const one. */
		X509_EXTENSION *extension = (X509_EXTENSION *)X509_get_ext(cert, i);
		if (X509_EXTENSION_get_critical(extension) && !is_handled(extension))
			return X509_V_ERR_UNHANDLED_CRITICAL_EXTENSION;
	}
	uint32_t purposes = X509_get_extended_key_usage(cert); /* without the extension: all */
	return purposes & (purpose | XKU_ANYEKU) ? X509_V_OK : X509_V_ERR_INVALID_PURPOSE;
}

/* --- the authorities of a chain --------------------------------------------------------------- */

static bool is_subdomain(const char *host, const char *domain)
{
	for (const char *dot = strchr(host, '.'); dot; dot = strchr(dot + 1, '.'))
		if (strcasecmp(dot + 1, domain) == 0)
			return true;
	return false;
}

/* Go excludes more than OpenSSL: also subdomains in mail addresses and URIs, and a wildcard that
 * matches an excluded name. Below any constraint, a name needs a valid domain. */
static int constraint_fault(const NAME_CONSTRAINTS *limits, const GENERAL_NAME *name)
{
	if (!is_known_kind(name) || name->type == GEN_IPADD)
		return X509_V_OK;
	char *host = host_in(name);
	struct in6_addr address;
	bool no_domain = !*host || *host == '[' || parse_address(host, &address);
	int fault = X509_V_OK;

	if (!has_valid_labels(host) || (name->type == GEN_URI && no_domain))
		fault = X509_V_ERR_UNSUPPORTED_NAME_SYNTAX;
	for (int i = 0; !fault && i < sk_GENERAL_SUBTREE_num(limits->excludedSubtrees); i++) {
		const GENERAL_SUBTREE *tree = sk_GENERAL_SUBTREE_value(limits->excludedSubtrees, i);
		if (tree->base->type != name->type)
			continue;
		char *domain = tls_rules_name_text(tree->base->d.ia5);
		if (!*domain || is_subdomain(host, domain) || host_matches(host, domain))
			fault = X509_V_ERR_EXCLUDED_VIOLATION;
		free(domain);
	}
	free(host);
	return fault;
}

/* A constraint that matches nothing by mistake, such as "example.org.", would exclude nothing. */
static bool is_readable(const GENERAL_NAME *constraint)
{
	if (constraint->type == GEN_IPADD) {
		size_t len = (size_t)ASN1_STRING_length(constraint->d.iPAddress);
		return len == 2 * sizeof(struct in_addr) || len == 2 * sizeof(struct in6_addr);
	}
	if (!is_known_kind(constraint))
		return true;
	char *text = tls_rules_name_text(constraint->d.ia5);
	const char *at = constraint->type == GEN_EMAIL ? strrchr(text, '@') : NULL;
	const char *domain = at ? at + 1 : text + (*text == '.');
	bool is_whole = strlen(text) == (size_t)ASN1_STRING_length(constraint->d.ia5);
	struct in6_addr address;
	bool is_address = constraint->type == GEN_URI && parse_address(text, &address);
	bool is_valid = is_whole && !is_address && at != text && has_valid_labels(domain);

	free(text);
	return is_valid;
}

static bool are_readable(const STACK_OF(GENERAL_SUBTREE) * subtrees)
{
	for (int i = 0; i < sk_GENERAL_SUBTREE_num(subtrees); i++)
		if (!is_readable(sk_GENERAL_SUBTREE_value(subtrees, i)->base))
			return false;
	return true;
}

static int authority_fault(const STACK_OF(X509) * chain, int depth)
{
	X509 *authority = sk_X509_value(chain, depth);
	bool is_ca = X509_get_extension_flags(authority) & EXFLAG_CA;
	long path_length = X509_get_pathlen(authority);

	assert(depth > 0);
	if (!is_ca && X509_get_version(authority) == X509_VERSION_3)
		return X509_V_ERR_INVALID_CA;
	if (path_length >= 0 && depth - 1 > path_length) /* self-issued certificates count, too */
		return X509_V_ERR_PATH_LENGTH_EXCEEDED;
	if (!has_usable_signature(sk_X509_value(chain, depth - 1)))
		return TLS_ERR_SIGNATURE;

	NAME_CONSTRAINTS *limits = X509_get_ext_d2i(authority, NID_name_constraints, NULL, NULL);
	int fault = X509_V_OK;
	if (limits && !(are_readable(limits->permittedSubtrees) &&
			      are_readable(limits->excludedSubtrees)))
		fault = X509_V_ERR_UNSUPPORTED_CONSTRAINT_SYNTAX;
	for (int below = 0; limits && !fault && below < depth; below++) {
		X509 *cert = sk_X509_value(chain, below);
		GENERAL_NAMES *names = X509_get_ext_d2i(cert, NID_subject_alt_name, NULL, NULL);
		for (int i = 0; !fault && i < sk_GENERAL_NAME_num(names); i++)
			fault = constraint_fault(limits, sk_GENERAL_NAME_value(names, i));
		GENERAL_NAMES_free(names);
	}
	NAME_CONSTRAINTS_free(limits);
	return fault;
}

int tls_rules_chain(const STACK_OF(X509) * chain, uint32_t purpose)
{
	int fault = X509_V_OK;

	assert(sk_X509_num(chain) > 0);
	assert(purpose == XKU_SSL_CLIENT || purpose == XKU_SSL_SERVER);
	for (int depth = 0; !fault && depth < sk_X509_num(chain); depth++) {
		fault = certificate_fault(sk_X509_value(chain, depth), purpose);
		if (!fault && depth > 0)
			fault = authority_fault(chain, depth);
	}
	return fault;
}
