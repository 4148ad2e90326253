/* SPDX-License-Identifier: Apache-2.0 */
#include "server/net/tls_pem.h"

#include <ctype.h>
#include <openssl/err.h>
#include <stdlib.h>
#include <string.h>

#include "server/base/base64.h"
#include "server/base/log.h"
#include "server/base/util.h"

#define BEGIN "-----BEGIN "
#define END "-----END "
#define BYTE_ORDER_MARK "\xef\xbb\xbf"

/* Adds what a block holds to a stack. Returns: false if the bytes are no such thing. */
typedef bool push_der(void *stack, const unsigned char *der, long len);

static bool starts_with(const char *text, const char *prefix)
{
	return strncmp(text, prefix, strlen(prefix)) == 0;
}

/* body begins after the first line's dashes. */
static bool read_block(const char *body, push_der *push, void *stack)
{
	const char *end = strchrnul(body, '-');
	struct strbuf digits = {0};
	size_t len;

	if (!starts_with(end, END))
		return false;
	for (const char *c = body; c < end; c++)
		if (!isspace((unsigned char)*c))
			strbuf_putc(&digits, *c);
	unsigned char *der = xmalloc(base64_decoded_max(digits.len));
	bool is_decoded = digits.len && base64_decode(digits.data, digits.len, der, &len);
	bool is_read = is_decoded && push(stack, der, (long)len);
	free(der);
	strbuf_free(&digits);
	return is_read;
}

/* Reads the blocks with one of these labels. Other text is a comment, and so is a line with "#". */
static void read_all(
	const char *text, const char *path, const char *const *labels, push_der *push, void *stack)
{
	uint64_t number = 0;

	ERR_set_mark();
	for (const char *line = text, *end; *line; line = *end ? end + 1 : end) {
		end = strchrnul(line, '\n');
		number++;
		if (starts_with(line, BYTE_ORDER_MARK))
			line += strlen(BYTE_ORDER_MARK);
		const char *begin = memmem(line, (size_t)(end - line), BEGIN, strlen(BEGIN));
		if (!begin || *line == '#')
			continue;
		const char *rest = begin + strlen(BEGIN);
		const char *const *label = labels;
		while (*label && !starts_with(rest, *label))
			label++;
		if (!*label)
			continue;
		bool is_read = begin == line && read_block(rest + strlen(*label), push, stack);
		if (!is_read && path)
			log_warn("skipped a flawed block of PEM", LOG_STR("path", path),
				LOG_U64("line", number));
	}
	ERR_pop_to_mark();
}

static bool push_certificate(void *stack, const unsigned char *der, long len)
{
	X509 *cert = d2i_X509(NULL, &der, len);

	return cert && sk_X509_push(stack, cert) > 0;
}

static bool push_revocations(void *stack, const unsigned char *der, long len)
{
	X509_CRL *list = d2i_X509_CRL(NULL, &der, len);

	return list && sk_X509_CRL_push(stack, list) > 0;
}

STACK_OF(X509) * tls_pem_certificates(const char *text, const char *path)
{
	static const char *const labels[] = {"CERTIFICATE-----", "X509 CERTIFICATE-----", NULL};
	STACK_OF(X509) *certs = sk_X509_new_null();

	read_all(text, path, labels, push_certificate, certs);
	return certs;
}

STACK_OF(X509_CRL) * tls_pem_revocations(const char *text, const char *path)
{
	static const char *const labels[] = {"X509 CRL-----", NULL};
	STACK_OF(X509_CRL) *lists = sk_X509_CRL_new_null();

	read_all(text, path, labels, push_revocations, lists);
	return lists;
}
