/* SPDX-License-Identifier: Apache-2.0 */
/* etcd's simple_token_test.go and jwt_test.go in meaning. */
#include "server/auth/token.h"

#include <openssl/evp.h>
#include <openssl/pem.h>
#include <string.h>

#include "raft/test/runner.h"
#include "server/auth/jwt_method.h"
#include "server/auth/jwt_token.h"
#include "server/auth/simple_token.h"
#include "server/base/base64.h"
#include "server/test/testdir.h"

#define SECOND 1000000000ull

/* --- simple ------------------------------------------------------------------------ */

TEST(simple_tokens_are_random)
{
	char a[SIMPLE_TOKEN_LETTERS + 1], b[SIMPLE_TOKEN_LETTERS + 1];

	EXPECT(simple_token_letters(a) && simple_token_letters(b));
	EXPECT_EQ(SIMPLE_TOKEN_LETTERS, strlen(a));
	EXPECT_EQ(SIMPLE_TOKEN_LETTERS,
		strspn(a, "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ"));
	EXPECT(strcmp(a, b) != 0);
}

TEST(simple_token_time)
{
	struct simple_tokens t = {.ttl_ns = 300 * SECOND};

	simple_tokens_add(&t, "x.1", "u", SECOND);
	EXPECT_EQ(0, t.table.n); /* auth is off */
	t.enabled = true;
	simple_tokens_add(&t, "x.1", "u", SECOND);
	EXPECT_STR_EQ("u", simple_tokens_user(&t, "x.1", 2 * SECOND));
	EXPECT(!simple_tokens_user(&t, "x.2", 2 * SECOND));
	/* each use extends its lifetime */
	EXPECT_STR_EQ("u", simple_tokens_user(&t, "x.1", 300 * SECOND));
	EXPECT_STR_EQ("u", simple_tokens_user(&t, "x.1", 600 * SECOND));
	EXPECT(!simple_tokens_user(&t, "x.1", 901 * SECOND));
	EXPECT_EQ(0, t.table.n);
	simple_tokens_clear(&t);
}

TEST(simple_tokens_old_ones_go)
{
	struct simple_tokens t = {.ttl_ns = 10 * SECOND, .enabled = true};
	char name[32];

	for (int i = 0; i < 5000; i++) {
		snprintf(name, sizeof name, "x.%d", i);
		simple_tokens_add(&t, name, "u", (uint64_t)i * SECOND / 10);
	}
	EXPECT(t.table.n <= 120);
	simple_tokens_clear(&t);
	EXPECT_EQ(0, t.table.n);
}

TEST(simple_token_invalidate_user)
{
	struct token_provider *p;
	char *error, *token = NULL, *other = NULL, name[64];
	struct token_login login = {.revision = 7};

	p = token_provider_new("simple", 0, &error);
	token_provider_enable(p);
	EXPECT_EQ(RPC_OK, token_assign(p, "u", "letters", 5, SECOND, &token));
	EXPECT_EQ(RPC_OK, token_assign(p, "v", "letters", 6, SECOND, &other));
	EXPECT_STR_EQ("letters.5", token);
	EXPECT(token_info(p, token, SECOND, name, sizeof name, &login));
	EXPECT_STR_EQ("u", name);
	EXPECT_EQ(7, login.revision); /* a simple token has no revision */
	token_provider_invalidate_user(p, "u");
	EXPECT(!token_info(p, token, SECOND, name, sizeof name, &login));
	EXPECT(token_info(p, other, SECOND, name, sizeof name, &login));
	token_provider_disable(p);
	EXPECT(!token_info(p, other, SECOND, name, sizeof name, &login));
	free(token);
	free(other);
	token_provider_free(p);
}

static void expect_refused(const char *spec, const char *want)
{
	char *error = NULL;
	struct token_provider *p = token_provider_new(spec, 0, &error);

	if (p)
		FAIL("taken: %s", spec);
	if (!strstr(error, want))
		FAIL("%s: %s", spec, error);
	free(error);
}

TEST(token_provider_specs)
{
	char *error, *text = NULL;
	struct token_provider *p = token_provider_new("", 0, &error);

	EXPECT(p &&
		token_draw(p, "u", (struct token_login){.revision = 1}, &text) == RPC_AUTH_FAILED);
	token_provider_free(p);
	expect_refused("no", "auth: invalid auth options");
	expect_refused("simpler", "auth: invalid auth options");
	expect_refused("jwt", "auth: invalid auth options");
	expect_refused("jwt,", "auth: invalid auth options");
	expect_refused("jwt,sign-method", "auth: invalid auth options");
	expect_refused("jwt,sign-method=RS256", "auth: missing key data");
	expect_refused("jwt,sign-method=HS256", "auth: missing key data");
	expect_refused("jwt,sign-method=none", "auth: invalid auth options");
	expect_refused("jwt,sign-method=EDDSA", "auth: invalid auth options");
	expect_refused("jwt,sign-method=RS256,sign-method=RS256", "auth: invalid auth options");
	expect_refused("jwt,sign-method=RS256,ttl=x", "auth: invalid auth options");
	expect_refused("jwt,sign-method=RS256,priv-key=/nonexistent", "No such file");
}

/* --- jwt --------------------------------------------------------------------------- */

struct keys {
	char *dir, *priv, *pub;
};

static struct keys make_keys(EVP_PKEY *key)
{
	struct keys k = {.dir = testdir_make()};

	k.priv = xasprintf("%s/priv", k.dir);
	k.pub = xasprintf("%s/pub", k.dir);
	FILE *f = fopen(k.priv, "w");
	EXPECT(f && PEM_write_PrivateKey(f, key, NULL, NULL, 0, NULL, NULL));
	fclose(f);
	f = fopen(k.pub, "w");
	EXPECT(f && PEM_write_PUBKEY(f, key));
	fclose(f);
	EVP_PKEY_free(key);
	return k;
}

static void keys_free(struct keys *k)
{
	testdir_remove(k->dir);
	free(k->priv);
	free(k->pub);
}

static struct jwt_tokens *open_with(const char *fmt, const char *a, const char *b)
{
	char *error = NULL, *spec = xasprintf(fmt, a, b); /* NOLINT: formats of this file */
	struct jwt_tokens *t = jwt_tokens_new(spec, &error);

	if (!t)
		FAIL("%s: %s", spec, error);
	free(spec);
	return t;
}

static void check_tokens(const char *method, EVP_PKEY *key)
{
	struct keys k = make_keys(key);
	char *fmt = xasprintf("sign-method=%s,priv-key=%%s,pub-key=%%s,ttl=10s", method);
	char *fmt_pub = xasprintf("sign-method=%s,pub-key=%%s%%.0s", method);
	struct jwt_tokens *t = open_with(fmt, k.priv, k.pub), *v = open_with(fmt_pub, k.pub, "");
	char name[64];
	struct token_login login = {.revision = 0};

	EXPECT(jwt_tokens_can_sign(t));
	EXPECT(!jwt_tokens_can_sign(v));
	char *token = jwt_tokens_sign(t, "u", (struct token_login){.revision = 42}, 1000);
	EXPECT(token != NULL);
	for (int i = 0; i < 2; i++) { /* again: from the cache */
		EXPECT(jwt_tokens_verify(t, token, 1000, name, sizeof name, &login));
		EXPECT(jwt_tokens_verify(v, token, 1010, name, sizeof name, &login));
		EXPECT_STR_EQ("u", name);
		EXPECT_EQ(42, login.revision);
		EXPECT(!jwt_tokens_verify(t, token, 1011, name, sizeof name, &login));
	}
	/* any changed byte makes it invalid */
	for (size_t i = 0; i + 2 < strlen(token); i += 7) {
		char was = token[i];
		token[i] = was == 'A' ? 'B' : 'A';
		EXPECT(!jwt_tokens_verify(t, token, 1000, name, sizeof name, &login));
		token[i] = was;
	}
	free(token);
	jwt_tokens_free(t);
	jwt_tokens_free(v);
	free(fmt);
	free(fmt_pub);
	keys_free(&k);
}

TEST_TIMEOUT(jwt_rsa, 60)
{
	check_tokens("RS256", EVP_RSA_gen(2048));
	check_tokens("RS512", EVP_RSA_gen(2048));
}

/* A key that is marked as being for PSS alone. */
static EVP_PKEY *gen_rsa_pss(void)
{
	EVP_PKEY_CTX *ctx = EVP_PKEY_CTX_new_from_name(NULL, "RSA-PSS", NULL);
	EVP_PKEY *key = NULL;

	EXPECT(EVP_PKEY_keygen_init(ctx) == 1 && EVP_PKEY_generate(ctx, &key) == 1);
	EVP_PKEY_CTX_free(ctx);
	return key;
}

TEST_SLOW(jwt_rsa_pss, 60)
{
	check_tokens("PS256", EVP_RSA_gen(2048));
	check_tokens("PS512", EVP_RSA_gen(2048));
	check_tokens("PS384", gen_rsa_pss());
}

TEST(jwt_ecdsa)
{
	check_tokens("ES256", EVP_EC_gen("P-256"));
	check_tokens("ES384", EVP_EC_gen("P-384"));
	check_tokens("ES512", EVP_EC_gen("P-521"));
}

TEST(jwt_eddsa)
{
	check_tokens("EdDSA", EVP_PKEY_Q_keygen(NULL, NULL, "ED25519"));
}

/* Signed by etcd 3.5.30 with --auth-token=jwt,sign-method=PS256,... */
TEST(jwt_of_a_real_etcd)
{
	static const char key[] =
		"-----BEGIN PUBLIC KEY-----\n"
		"MIIBIjANBgkqhkiG9w0BAQEFAAOCAQ8AMIIBCgKCAQEAxk9ooekViT5br7WP7mcB\n"
		"axSDRpoXliIPT/jOR+WzzppzpqQmQxgY2edSNtzdM+0dgpgKegfuwISQqkZPsxkF\n"
		"w195qQKZ5HkK9NWCyQCA9W1S+62VifTqysg88OI6aXyr5G6HUfHPtpHS+fJTkCHw\n"
		"a8O8j4UJy20eMBB6IbAJQJ4ck7pNgFkeDLn5RfoLkijZkC1Q2lVbSSNolMXzakqH\n"
		"gr6hN+QdDzPQ8lIpjuDUHb1y50bbVY12gnQjMLcEow853zTeAYc1Q0lztk8mlh2j\n"
		"SsIiFVpOgEUKsOhwzG95IIlb4N4Tnst2RusaPwACUKoHRruYKCg7Yzvw2wGxw4/z\n"
		"fwIDAQAB\n"
		"-----END PUBLIC KEY-----\n";
	static const char token[] =
		"eyJhbGciOiJQUzI1NiIsInR5cCI6IkpXVCJ9."
		"eyJleHAiOjE3OTgwMDI4NjksInJldmlzaW9uIjoxMCwidXNlcm5hbWUiOiJyb290In0."
		"MBL-WBivWe0WozAkFmlgo2esIrI34LogHzpqsY2tj89Z3MtumrAxRxbGbFoSag-u_86-WgJUYm1EqvySJB"
		"inGpnb_hDvKhIs7v6ps1vBsAdujDU3giz5bHCYvStxarA0fFO98WXPOjzwrCZ92A2mPWenx2EgzHVkfsvh"
		"q-uqOZhTZwNHzjfN1XARAAKBpZIze0l462wd5xlgE6slA67MsGOWwRAwbAsAJXG5GDJrK3r_7mQdbymQGW"
		"ImFMLkpKm65y-7I4dqlAvjGsawumDvtoWelJjguS0onqau6EenAasDRqofPjw56gMSG6iBcVBSA1gew__s"
		"YqW4SQOyjmB7sw";
	char *dir = testdir_make(), *path = xasprintf("%s/key", dir), name[64];
	struct token_login login;

	testdir_write(path, key, strlen(key));
	struct jwt_tokens *t = open_with("sign-method=PS256,pub-key=%s%.0s", path, "");
	EXPECT(jwt_tokens_verify(t, token, 1798002869, name, sizeof name, &login));
	EXPECT_STR_EQ("root", name);
	EXPECT_EQ(10, login.revision);
	jwt_tokens_free(t);
	free(path);
	testdir_remove(dir);
}

TEST(jwt_hmac)
{
	char *dir = testdir_make(), *path = xasprintf("%s/key", dir), name[64];
	struct token_login login;

	testdir_write(path, "some secret", 11);
	struct jwt_tokens *t = open_with("sign-method=HS256,priv-key=%s%.0s", path, "");
	char *token = jwt_tokens_sign(t, "root", (struct token_login){.revision = 1}, 5);
	EXPECT(jwt_tokens_verify(t, token, 5, name, sizeof name, &login));
	EXPECT_STR_EQ("root", name);
	free(token);
	jwt_tokens_free(t);
	free(path);
	testdir_remove(dir);
}

/* Signs any claims with the secret. */
static char *sign_claims(const char *secret, const char *claims)
{
	static const char head[] = "{\"alg\":\"HS256\"}";
	EVP_PKEY *key = EVP_PKEY_new_raw_private_key(
		EVP_PKEY_HMAC, NULL, (const unsigned char *)secret, strlen(secret));
	struct strbuf token = {0}, signature = {0};

	base64url_encode(&token, (const uint8_t *)head, strlen(head));
	strbuf_putc(&token, '.');
	base64url_encode(&token, (const uint8_t *)claims, strlen(claims));
	EXPECT(jwt_method_sign(jwt_method_find("HS256"), key, token.data, token.len, &signature));
	strbuf_putc(&token, '.');
	base64url_encode(&token, (const uint8_t *)signature.data, signature.len);
	strbuf_free(&signature);
	EVP_PKEY_free(key);
	return strbuf_take(&token);
}

/* Signed with the right key, but not by us. */
TEST(jwt_without_claims)
{
	static const struct {
		bool good;
		const char *claims;
	} cases[] = {
		{true, "{\"username\":\"root\",\"revision\":1}"},
		{true, "{\"username\":\"root\",\"revision\":1,\"exp\":5.5,\"iat\":4,\"nbf\":5}"},
		{false, "{\"username\":\"root\",\"revision\":1,\"exp\":4}"},
		{false, "{\"username\":\"root\",\"revision\":1,\"exp\":\"5\"}"},
		{false, "{\"username\":\"root\",\"revision\":1,\"nbf\":6}"},
		{true, "{\"username\":\"root\",\"revision\":1,\"id\":18446744073709551615}"},
		{true, "{\"username\":\"root\",\"revision\":1,\"\\u0000\":\"\\u0000\\ud800\"}"},
		{true, " {\"username\":\"root\",\"revision\":1,\"password_id\":\"other\"}\n"},
		{false, "{\"username\":\"root\\u0000x\",\"revision\":1}"},
		{false, "{\"username\":\"root\"}"},
		{false, "{\"revision\":1}"},
		{false, "{\"username\":1,\"revision\":1}"},
		{false, "{}"},
		{false, "[\"username\",\"revision\"]"},
		{false, "null"},
		{false, "{"},
		{false, ""},
	};
	char *dir = testdir_make(), *path = xasprintf("%s/key", dir), name[64];
	struct token_login login;

	testdir_write(path, "some secret", 11);
	struct jwt_tokens *t = open_with("sign-method=HS256,priv-key=%s%.0s", path, "");
	for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
		char *token = sign_claims("some secret", cases[i].claims);
		if (jwt_tokens_verify(t, token, 5, name, sizeof name, &login) != cases[i].good)
			FAIL("%s", cases[i].claims);
		free(token);
	}
	jwt_tokens_free(t);
	free(path);
	testdir_remove(dir);
}

/* Algorithm confusion: the public key must not work as an HMAC secret. */
TEST_SLOW(jwt_method_confusion, 60)
{
	struct keys k = make_keys(EVP_RSA_gen(2048));
	struct jwt_tokens *real = open_with("sign-method=RS256,pub-key=%s%.0s", k.pub, "");
	struct jwt_tokens *forger = open_with("sign-method=HS256,priv-key=%s%.0s", k.pub, "");
	char *token = jwt_tokens_sign(forger, "root", (struct token_login){.revision = 1}, 5),
	     name[64];
	struct token_login login;

	EXPECT(!jwt_tokens_verify(real, token, 5, name, sizeof name, &login));
	/* {"alg":"none"}.{"username":"root","revision":1}. */
	EXPECT(!jwt_tokens_verify(real,
		"eyJhbGciOiJub25lIn0.eyJ1c2VybmFtZSI6InJvb3QiLCJyZXZpc2lvbiI6MX0.", 5, name,
		sizeof name, &login));
	free(token);
	jwt_tokens_free(real);
	jwt_tokens_free(forger);
	keys_free(&k);
}

TEST(jwt_nonsense)
{
	struct keys k = make_keys(EVP_EC_gen("P-256"));
	struct jwt_tokens *t = open_with("sign-method=ES256,priv-key=%s%.0s", k.priv, "");
	static const char *const bad[] = {"", ".", "..", "...", "a.b.c", "abcdefghijklmnop.7",
		"eyJhbGciOiJFUzI1NiJ9.eyJ1c2VybmFtZSI6InJvb3QifQ.", "eyJhbGciOiJFUzI1NiJ9.e30.AAAA",
		"eyJhbGciOiJFUzI1NiJ9.e30.+/==", "eyJhbGciOjF9.e30.AAAA", "W10.e30.AAAA",
		"\xff\xfe.\x80.\x80"};
	char name[64], *longest = xmalloc(100001);
	struct token_login login;

	for (size_t i = 0; i < sizeof bad / sizeof *bad; i++)
		EXPECT(!jwt_tokens_verify(t, bad[i], 5, name, sizeof name, &login));
	memset(longest, 'a', 100000);
	longest[100000] = 0;
	longest[5000] = longest[50000] = '.';
	EXPECT(!jwt_tokens_verify(t, longest, 5, name, sizeof name, &login));
	free(longest);
	jwt_tokens_free(t);
	keys_free(&k);
}

/* Refuses two key files for a method. */
static void expect_keys_refused(
	const char *method, const char *priv, const char *pub, const char *want)
{
	char *spec = xasprintf("jwt,sign-method=%s,priv-key=%s,pub-key=%s", method, priv, pub);

	expect_refused(spec, want);
	free(spec);
}

TEST_SLOW(jwt_keys_that_do_not_fit, 60)
{
	struct keys rsa = make_keys(EVP_RSA_gen(2048)), other = make_keys(EVP_RSA_gen(2048)),
		    ec = make_keys(EVP_EC_gen("P-256")), pss = make_keys(gen_rsa_pss());
	char *large = xcalloc(1, 70000);

	expect_keys_refused(
		"RS256", rsa.priv, other.pub, "auth: public and private keys don't match");
	expect_keys_refused("RS256", ec.priv, "", "Key is not a valid RSA key");
	expect_keys_refused("RS256", "", ec.pub, "Key is not a valid RSA key");
	expect_keys_refused("RS256", pss.priv, "", "Key is not a valid RSA key");
	expect_keys_refused("PS256", ec.priv, "", "Key is not a valid RSA key");
	expect_keys_refused("ES256", rsa.pub, "", "Key is not a valid ECDSA key");
	expect_keys_refused(
		"ES384", ec.priv, "", "Key is not a valid ECDSA key of the curve secp384r1");
	expect_keys_refused("EdDSA", "", ec.pub, "Key is not a valid Ed25519 key");
	expect_keys_refused("HS256", "", rsa.pub, "auth: missing key data");
	testdir_write(other.priv, large, 70000);
	expect_keys_refused("HS256", other.priv, "", "too long for a key");
	free(large);
	keys_free(&rsa);
	keys_free(&other);
	keys_free(&ec);
	keys_free(&pss);
}
