/* SPDX-License-Identifier: Apache-2.0 */
/* Set-up that both sides of TLS share: versions, suites, our certificate, trusted authorities, and
 * the names in certificates. */
#include <arpa/inet.h>
#include <assert.h>
#include <openssl/err.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "server/base/log.h"
#include "server/base/util.h"
#include "server/net/tls_chain.h"
#include "server/net/tls_context.h"
#include "server/net/tls_pem.h"

/* --- the files ------------------------------------------------------------------------------- */

static const char *own_certificate_fault(unsigned long error)
{
	switch (ERR_GET_REASON(error)) {
	case SSL_R_EE_KEY_TOO_SMALL:
		return tls_rules_text(X509_V_ERR_EE_KEY_TOO_SMALL);
	case SSL_R_CA_KEY_TOO_SMALL:
		return tls_rules_text(X509_V_ERR_CA_KEY_TOO_SMALL);
	case SSL_R_CA_MD_TOO_WEAK:
		return tls_rules_text(TLS_ERR_SIGNATURE);
	}
	const char *reason = ERR_reason_error_string(error);
	return reason ? reason : "OpenSSL refuses it";
}

const char *tls_use_certificate(SSL_CTX *ctx, const struct tls_files *files)
{
	STACK_OF(X509) *chain = tls_pem_certificates(files->cert.text, NULL);
	EVP_PKEY *pkey = tls_read_key(files->key.text);
	bool good = SSL_CTX_use_certificate(ctx, sk_X509_value(chain, 0)) == 1 &&
		    SSL_CTX_use_PrivateKey(ctx, pkey) == 1;

	for (int i = 1; good && i < sk_X509_num(chain); i++)
		good = SSL_CTX_add1_chain_cert(ctx, sk_X509_value(chain, i)) == 1;
	EVP_PKEY_free(pkey);
	sk_X509_pop_free(chain, X509_free);
	return good ? NULL : own_certificate_fault(ERR_peek_last_error());
}

void tls_trust(SSL_CTX *ctx, const char *authorities)
{
	if (!authorities) {
		SSL_CTX_set_default_verify_paths(ctx);
		return;
	}
	STACK_OF(X509) *certs = tls_pem_certificates(authorities, NULL);

	for (int i = 0; i < sk_X509_num(certs); i++) {
		X509_STORE_add_cert(SSL_CTX_get_cert_store(ctx), sk_X509_value(certs, i));
		SSL_CTX_add_client_CA(ctx, sk_X509_value(certs, i));
	}
	sk_X509_pop_free(certs, X509_free);
}

/* --- names ----------------------------------------------------------------------------------- */

static char *address_text(const ASN1_STRING *s)
{
	int len = ASN1_STRING_length(s);
	char text[INET6_ADDRSTRLEN] = "";

	if (len == sizeof(struct in_addr) || len == sizeof(struct in6_addr))
		inet_ntop(len == sizeof(struct in_addr) ? AF_INET : AF_INET6,
			ASN1_STRING_get0_data(s), text, sizeof text);
	return xstrdup(text);
}

void tls_names_read(const SSL *s, struct tls_names *n)
{
	const X509 *cert = SSL_get0_peer_certificate(s);
	GENERAL_NAMES *all = cert ? X509_get_ext_d2i(cert, NID_subject_alt_name, NULL, NULL) : NULL;
	size_t cap = all ? (size_t)sk_GENERAL_NAME_num(all) + 1 : 1;

	*n = (struct tls_names){xcalloc(cap, sizeof(char *)), xcalloc(cap, sizeof(char *)), 0, 0};
	for (int i = 0; i < sk_GENERAL_NAME_num(all); i++) {
		int kind;
		const void *text = GENERAL_NAME_get0_value(sk_GENERAL_NAME_value(all, i), &kind);
		if (kind == GEN_DNS)
			n->hosts[n->n_hosts++] = tls_rules_name_text(text);
		else if (kind == GEN_IPADD)
			n->addresses[n->n_addresses++] = address_text(text);
	}
	GENERAL_NAMES_free(all);
}

void tls_names_free(struct tls_names *n)
{
	for (size_t i = 0; i < n->n_hosts; i++)
		free(n->hosts[i]);
	for (size_t i = 0; i < n->n_addresses; i++)
		free(n->addresses[i]);
	free(n->hosts);
	free(n->addresses);
}

/* Returns: the common name at this index, malloc'd; NULL if it is no text. A name with a NUL inside
 * is none: we would read another name than the authority has signed. */
static char *common_name_at(const X509_NAME *subject, int at)
{
	unsigned char *text = NULL;
	int len = ASN1_STRING_to_UTF8(
		&text, X509_NAME_ENTRY_get_data(X509_NAME_get_entry(subject, at)));
	char *name = len < 0 || (len && memchr(text, 0, (size_t)len)) ? NULL
								      : xmemdup(text, (size_t)len);

	OPENSSL_free(text);
	return name;
}

char *tls_common_name(const X509 *cert, bool *all_whole)
{
	const X509_NAME *subject = X509_get_subject_name(cert);
	char *last = NULL;

	*all_whole = true;
	for (int at = -1; (at = X509_NAME_get_index_by_NID(subject, NID_commonName, at)) >= 0;) {
		free(last);
		last = common_name_at(subject, at);
		*all_whole = *all_whole && last;
	}
	return last;
}

bool tls_is_address(const char *host)
{
	unsigned char addr[sizeof(struct in6_addr)];

	return inet_pton(AF_INET, host, addr) == 1 || inet_pton(AF_INET6, host, addr) == 1;
}

/* --- which certificates are accepted ---------------------------------------------------------- */

static bool is_for_host(X509 *cert, const struct config_list *allowed)
{
	bool is = !allowed || allowed->n == 0;

	for (size_t i = 0; !is && i < allowed->n; i++)
		is = tls_rules_is_for(cert, allowed->v[i]);
	return is;
}

/* A client's common name becomes its user name, so all of its common names must be text. */
static bool is_allowed(const struct tls_setup *t, X509 *cert, bool of_client)
{
	const struct config_list *names = t->allowed_cns;
	bool whole;
	char *name = tls_common_name(cert, &whole);
	bool named = !names || names->n == 0 || (name && config_list_has(names, name));

	free(name);
	return named && (whole || !of_client) && is_for_host(cert, t->allowed_hostnames);
}

void tls_expect_host(SSL *s, const char *host)
{
	/* Only verify_peer reads this parameter, so it can hold an address, too. */
	X509_VERIFY_PARAM_set1_host(SSL_get0_param(s), host, 0);
	if (!tls_is_address(host))
		SSL_set_tlsext_host_name(s, host);
}

static int verify_peer(X509_STORE_CTX *store, void *arg)
{
	SSL *s = X509_STORE_CTX_get_ex_data(store, SSL_get_ex_data_X509_STORE_CTX_idx());
	const SSL_CTX *ctx = SSL_get_SSL_CTX(s);
	const struct tls_setup *t = SSL_CTX_get_app_data(ctx); /* NULL in etcdctl */
	struct tls_peer peer = {.sent = X509_STORE_CTX_get0_untrusted(store)};
	X509 *leaf = X509_STORE_CTX_get0_cert(store);

	(void)arg;
	assert(leaf == sk_X509_value(peer.sent, 0));
	if (!SSL_is_server(s)) {
		const char *host = X509_VERIFY_PARAM_get0_host(SSL_get0_param(s), 0);
		peer.host = host ? host : "";
	}
	int fault = tls_chain_verify(ctx, peer, t ? t->revoked : NULL);
	if (fault == X509_V_ERR_HOSTNAME_MISMATCH && peer.host && tls_is_address(peer.host))
		fault = X509_V_ERR_IP_ADDRESS_MISMATCH;
	if (!fault && t && !is_allowed(t, leaf, SSL_is_server(s)))
		fault = X509_V_ERR_CERT_REJECTED;
	X509_STORE_CTX_set_error(store, fault);
	return fault == X509_V_OK;
}

/* --- versions and suites ---------------------------------------------------------------------- */

static int version_of(const char *name)
{
	return strcmp(name, "TLS1.2") == 0   ? TLS1_2_VERSION
	       : strcmp(name, "TLS1.3") == 0 ? TLS1_3_VERSION
					     : 0;
}

/* Go names two suites without the suffix that the standard gives them. */
static const char *find_suite(const char *name)
{
	char *whole = xasprintf("%s_SHA256", name);
	const char *end = strstr(name, "_CHACHA20_POLY1305");
	const char *found = OPENSSL_cipher_name(end && !end[18] ? whole : name);

	free(whole);
	return found;
}

/* Go knows these suites, but current builds of OpenSSL lack them, so they are never negotiated. */
static bool is_given_up(const char *name)
{
	return strncmp(name, "TLS_", 4) == 0 &&
	       (strstr(name, "_WITH_RC4_128_SHA") || strstr(name, "_WITH_3DES_EDE_CBC_SHA"));
}

static bool is_of_tls13(const char *name)
{
	return strncmp(name, "TLS_AES", 7) == 0 || strncmp(name, "TLS_CHACHA", 10) == 0;
}

/* OpenSSL has no empty list of suites for TLS 1.2. Returns: false if no version remains. */
static bool refuse_tls12(SSL_CTX *ctx, char *error, size_t size)
{
	if (SSL_CTX_get_max_proto_version(ctx) != TLS1_2_VERSION)
		return SSL_CTX_set_min_proto_version(ctx, TLS1_3_VERSION) == 1;
	snprintf(error, size,
		"--cipher-suites names only suites of TLS 1.3, which --tls-max-version forbids");
	return false;
}

bool tls_use_ciphers(SSL_CTX *ctx, const struct config_list *names, char *error, size_t size)
{
	struct strbuf old = {0}, new = {0};
	bool good = true;

	for (size_t i = 0; i < names->n && good; i++) {
		const char *name = find_suite(names->v[i]);
		struct strbuf *list = is_of_tls13(names->v[i]) ? &new : &old;
		good = strcmp(name, "(NONE)") != 0;
		if (good)
			strbuf_printf(list, "%s%s", list->len ? ":" : "", name);
		else
			snprintf(error, size, "unexpected TLS cipher suite \"%s\"", names->v[i]);
		good = good || is_given_up(names->v[i]);
	}
	if (good && names->n && !old.len && !new.len) {
		snprintf(error, size, "none of the TLS cipher suites is safe enough to be used");
		good = false;
	}
	if (good && new.len && !old.len)
		good = refuse_tls12(ctx, error, size);
	good = good && (!old.len || SSL_CTX_set_cipher_list(ctx, old.data) == 1) &&
	       (!new.len || SSL_CTX_set_ciphersuites(ctx, new.data) == 1);
	strbuf_free(&old);
	strbuf_free(&new);
	return good;
}

/* These are Go's defaults, and so etcd's. They replace those of OpenSSL and of openssl.cnf. All
 * suites have forward secrecy. There is no finite-field Diffie-Hellman, with which any client could
 * keep the processor busy. Only OpenSSL 3.5 and later have ML-KEM. */
#define TLS12_SUITES                                                                               \
	"ECDHE-ECDSA-AES128-GCM-SHA256:ECDHE-RSA-AES128-GCM-SHA256:"                               \
	"ECDHE-ECDSA-AES256-GCM-SHA384:ECDHE-RSA-AES256-GCM-SHA384:"                               \
	"ECDHE-ECDSA-CHACHA20-POLY1305:ECDHE-RSA-CHACHA20-POLY1305:"                               \
	"ECDHE-ECDSA-AES128-SHA:ECDHE-RSA-AES128-SHA:ECDHE-ECDSA-AES256-SHA:ECDHE-RSA-AES256-SHA"
#define TLS13_SUITES "TLS_AES_128_GCM_SHA256:TLS_AES_256_GCM_SHA384:TLS_CHACHA20_POLY1305_SHA256"
#define GROUPS "X25519:P-256:P-384:P-521"
#define GROUPS_WITH_MLKEM "*X25519MLKEM768:*" GROUPS /* a client sends a key share for each "*" */
enum { CHAIN_MAX_BYTES = 256 << 10 };

static void set_algorithms(SSL_CTX *ctx)
{
	ERR_set_mark();
	SSL_CTX_set_cipher_list(ctx, TLS12_SUITES);
	SSL_CTX_set_ciphersuites(ctx, TLS13_SUITES);
	if (SSL_CTX_set1_groups_list(ctx, GROUPS_WITH_MLKEM) != 1)
		SSL_CTX_set1_groups_list(ctx, GROUPS);
	ERR_pop_to_mark();
}

/* These defaults of OpenSSL stay:
 *
 *   the security level    It is the machine's policy. Debian's, 2, refuses RSA below 2048 bits, and
 *                         SHA-1 in the signatures of a handshake.
 *   session tickets       Go has them, too. tls.c turns them off if clients need certificates.
 *   no early data         An attacker could replay it.
 *   middlebox records     Go sends them, too.
 *
 * Its defaults for depth, purposes and host names have no effect, because verify_peer replaces its
 * verification. */
SSL_CTX *tls_context(const SSL_METHOD *method, const char *min_version, const char *max_version)
{
	SSL_CTX *ctx = SSL_CTX_new(method);
	int least = version_of(min_version);

	if (!ctx)
		log_fatal("cannot set up TLS");
	SSL_CTX_set_min_proto_version(ctx, least ? least : TLS1_2_VERSION);
	SSL_CTX_set_max_proto_version(ctx, version_of(max_version));
	/* buffers are most of the cost of an idle connection */
	SSL_CTX_set_mode(ctx, SSL_MODE_RELEASE_BUFFERS | SSL_MODE_ENABLE_PARTIAL_WRITE |
				      SSL_MODE_ACCEPT_MOVING_WRITE_BUFFER);
	/* send only the chain of the operator's file, and no authorities that we trust */
	SSL_CTX_set_mode(ctx, SSL_MODE_NO_AUTO_CHAIN);
	SSL_CTX_set_options(ctx, SSL_OP_NO_RENEGOTIATION | SSL_OP_NO_COMPRESSION);
	SSL_CTX_set_session_cache_mode(ctx, SSL_SESS_CACHE_OFF); /* clients could fill it */
	SSL_CTX_set_max_cert_list(ctx, CHAIN_MAX_BYTES);
	set_algorithms(ctx);
	SSL_CTX_set_cert_verify_callback(ctx, verify_peer, NULL);
	return ctx;
}

/* --- both sides ------------------------------------------------------------------------------- */

bool tls_setup_renew(struct tls_setup *t, char *error, size_t size)
{
	SSL_CTX *ctx = t->make(t, error, size);
	const char *fault = ctx && t->files.cert.text ? tls_use_certificate(ctx, &t->files) : NULL;

	ERR_clear_error();
	if (fault) {
		snprintf(error, size, "cannot use the certificate %s: %s", t->files.cert.path,
			fault);
		SSL_CTX_free(ctx);
		return false;
	}
	if (!ctx)
		return false;
	SSL_CTX_set_app_data(ctx, t);
	SSL_CTX_free(t->ctx);
	t->ctx = ctx;
	sk_X509_CRL_pop_free(t->revoked, X509_CRL_free);
	t->revoked = tls_read_revoked(&t->files.revoked);
	return true;
}

void tls_setup_free(struct tls_setup *t)
{
	SSL_CTX_free(t->ctx);
	sk_X509_CRL_pop_free(t->revoked, X509_CRL_free);
	tls_files_close(&t->files);
}

SSL *tls_setup_begin(struct tls_setup *t, int fd)
{
	char error[512];

	if (tls_files_renew(&t->files) && !tls_setup_renew(t, error, sizeof error))
		log_warn("cannot use the new certificate", LOG_STR("error", error));
	SSL *s = SSL_new(t->ctx);
	if (!s || SSL_set_fd(s, fd) != 1)
		log_fatal("cannot begin TLS");
	return s;
}
