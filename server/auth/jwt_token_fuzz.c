/* SPDX-License-Identifier: Apache-2.0 */
/* Fuzz target: any bytes as a JWT. If the first byte is 's', the rest are claims, which the target
 * signs with the right key. */
#include "server/auth/jwt_token.h"

#include <openssl/hmac.h>
#include <stdlib.h>
#include <string.h>

#include "server/base/base64.h"
#include "server/test/testdir.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

static const char secret[] = "secret";
static struct jwt_tokens *tokens;

static void set_up(void)
{
	char *dir = testdir_make(), *path = xasprintf("%s/key", dir), *error;

	testdir_write(path, secret, strlen(secret));
	char *options = xasprintf("sign-method=HS256,priv-key=%s", path);
	tokens = jwt_tokens_new(options, &error);
	if (!tokens)
		abort();
	free(options);
	free(path);
	testdir_remove(dir);
}

static char *sign(const uint8_t *claims, size_t size)
{
	static const char header[] = "{\"alg\":\"HS256\",\"typ\":\"JWT\"}";
	unsigned char mac[EVP_MAX_MD_SIZE];
	struct strbuf sb = {0};
	unsigned len;

	base64url_encode(&sb, (const uint8_t *)header, strlen(header));
	strbuf_putc(&sb, '.');
	base64url_encode(&sb, claims, size);
	HMAC(EVP_sha256(), secret, (int)strlen(secret), (unsigned char *)sb.data, sb.len, mac,
		&len);
	strbuf_putc(&sb, '.');
	base64url_encode(&sb, mac, len);
	return strbuf_take(&sb);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	char name[64];
	struct token_login login;

	if (!tokens)
		set_up();
	if (size == 0)
		return 0;
	char *token = data[0] == 's' ? sign(data + 1, size - 1) : xmemdup(data + 1, size - 1);
	jwt_tokens_verify(tokens, token, 50, name, sizeof name, &login);
	free(token);
	return 0;
}
