/* SPDX-License-Identifier: Apache-2.0 */
/* json_text: appends single JSON values to a strbuf (raft/json.h). Bytes that are not UTF-8 become
 * U+FFFD, as in Go: whatever a client sent, the output is valid JSON. */
#ifndef SERVER_BASE_JSON_TEXT_H
#define SERVER_BASE_JSON_TEXT_H

#include "server/base/util.h"

/* json_text_string appends s[0..len) as a JSON string, quotes included. */
void json_text_string(struct strbuf *t, const char *s, size_t len);
/* json_text_html is the same for answers: as Go does, it escapes <, > and &, which a browser might
 * take for HTML, and the line ends U+2028 and U+2029. */
void json_text_html(struct strbuf *t, const char *s, size_t len);
/* json_text_base64 appends a string holding s[0..len) in base64 (RFC 4648,
 * padded), quotes included. */
void json_text_base64(struct strbuf *t, const uint8_t *s, size_t len);

/* json_text_time writes a time of util_real_ns() as Go's JSON has it, without the quotes, and with
 * 1 to 9 digits behind the point: 2026-01-31T12:00:00.000Z. Returns: text. */
enum { JSON_TEXT_TIME = 40 };
const char *json_text_time(char text[JSON_TEXT_TIME], uint64_t ns, int digits);

#endif
