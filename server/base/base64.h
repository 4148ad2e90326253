/* SPDX-License-Identifier: Apache-2.0 */
/* base64, as Go's base64.StdEncoding reads it: the standard alphabet, padded; line ends
 * are skipped. */
#ifndef SERVER_BASE_BASE64_H
#define SERVER_BASE_BASE64_H

#include <stddef.h>
#include <stdint.h>

#include "server/base/util.h"

/* base64_decoded_max is how many bytes len characters may become. */
static inline size_t base64_decoded_max(size_t len)
{
	return len / 4 * 3 + 3;
}

/* base64_decode decodes len characters.
 * Requires: to has base64_decoded_max(len) bytes.
 * Returns:  true and the decoded length in *n; or false, and in *n the offset of the error as Go
 *           reports it. */
bool base64_decode(const char *s, size_t len, uint8_t *to, size_t *n);

/* base64_encode appends s[0..len) in base64 (RFC 4648, padded). */
void base64_encode(struct strbuf *t, const uint8_t *s, size_t len);

/* base64url_encode and base64url_decode also append to a text. They use the URL alphabet without
 * padding, as Go's base64.RawURLEncoding does.
 * Returns: false if the input is invalid. */
void base64url_encode(struct strbuf *t, const uint8_t *s, size_t len);
bool base64url_decode(struct strbuf *t, const char *s, size_t len);

#endif
