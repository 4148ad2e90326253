/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Reading and writing text as Go does. etcdctl's input, output and error texts are defined by Go's
 * library (strconv, fmt, time, unicode/utf8). These are the parts that a user can see.
 */
#ifndef CLIENT_GO_TEXT_H
#define CLIENT_GO_TEXT_H

#include <stddef.h>
#include <stdint.h>

#include "client/util.h"

/* go_rune decodes one UTF-8 sequence from the len > 0 bytes at s.
 * Returns: how many bytes it took; an invalid byte is 1 byte and *rune is
 * -1 (utf8.DecodeRune). */
size_t go_rune(const char *s, size_t len, int32_t *rune);

/* go_rune_width returns how many columns a character takes on a screen: 0, 1, 2. */
size_t go_rune_width(int32_t rune);

/* go_quoted returns the C string s as %q prints it. */
const char *go_quoted(struct pool *p, const char *s);

/* go_scan_quoted reads one quoted string at *s, as fmt.Sscanf's %q does, and moves *s past it.
 * White space is skipped, "..." has escapes, `...` has none, and invalid UTF-8 becomes U+FFFD.
 * Returns: NULL, or the error; then *out is empty and *s unchanged. */
const char *go_scan_quoted(struct pool *p, const char **s, ProtobufCBinaryData *out);

/* go_parse_int is strconv.ParseInt(s, base, 64) for base 0, 10 or 16.
 * Returns: NULL, or "invalid syntax" or "value out of range". */
const char *go_parse_int(const char *s, int base, int64_t *out);

/* go_parse_hex is strconv.ParseUint(s, 16, 64). Returns: as go_parse_int. */
const char *go_parse_hex(const char *s, uint64_t *out);

/* go_parse_bool is strconv.ParseBool. Returns: NULL or "invalid syntax". */
const char *go_parse_bool(const char *s, bool *out);

/* go_strconv_error formats `bad`, the error of one of these functions for s, as strconv does. It
 * returns NULL if `bad` is NULL. */
const char *go_strconv_error(struct pool *p, const char *function, const char *s, const char *bad);

/* go_parse_duration is time.ParseDuration; nanoseconds. Returns: NULL, or the
 * text of the error. */
const char *go_parse_duration(struct pool *p, const char *s, int64_t *out);

/* go_duration prints nanoseconds as time.Duration.String does: 1.5ms, 1m0s. */
const char *go_duration(struct pool *p, int64_t ns);

#endif
