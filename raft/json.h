/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The JSON writer of the server, the client and the lab. It escapes strings, and inserts the commas
 * for you. It needs only libc, and does not allocate.
 *
 *	struct json j = json_to_file(stdout);
 *	json_begin(&j, '{');
 *	json_number_at(&j, "term", 3);
 *	json_key(&j, "votes");
 *	json_begin(&j, '[');
 *	json_number(&j, 1);
 *	json_end(&j, ']');
 *	json_end(&j, '}');
 */
#ifndef RAFT_JSON_H
#define RAFT_JSON_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>

/* The characters that a string escapes, besides quotes, backslashes and control characters. */
enum json_escapes {
	JSON_MINIMAL,    /* none */
	JSON_FOR_HTML,   /* <, >, &, U+2028 and U+2029, as Go's encoding/json does */
	JSON_FOR_SCRIPT, /* <, so that a string can't end its <script> in a page */
};

struct json {
	void (*write)(void *sink, const void *data, size_t len);
	void *sink;
	enum json_escapes escapes;
	bool comma; /* the next value needs a comma before it */
};

/* json_to_file returns a writer with JSON_FOR_SCRIPT. Check for errors with ferror(out). */
struct json json_to_file(FILE *out);

/* json_begin opens an object or an array by its bracket, json_end closes it. */
void json_begin(struct json *j, char bracket);
void json_end(struct json *j, char bracket);
/* json_key writes the key of the next value. json_begin_at writes a key, and opens its value. */
void json_key(struct json *j, const char *name);
void json_begin_at(struct json *j, const char *name, char bracket);
/* json_line starts a new line before the next value. */
void json_line(struct json *j);

/* json_number writes n, but at most 2^53 - 1, which is JavaScript's largest exact integer. */
void json_number(struct json *j, uint64_t n);
/* json_bytes writes any bytes as a string. Each byte that is not UTF-8 becomes U+FFFD. */
void json_bytes(struct json *j, const void *data, size_t len);
void json_text(struct json *j, const char *s);
void json_write_null(struct json *j);

/* These write a key and its value. */
void json_number_at(struct json *j, const char *name, uint64_t n);
void json_text_at(struct json *j, const char *name, const char *s);
void json_bool_at(struct json *j, const char *name, bool b);
/* json_unless_zero writes a key and its number, unless the number is 0. */
void json_unless_zero(struct json *j, const char *name, uint64_t n);
/* json_both_at writes a text in both languages. If one is NULL, the other is used for both. */
void json_both_at(struct json *j, const char *name, const char *en, const char *zh);

/* json_utf8_len returns the length of the UTF-8 sequence at s, which has len > 0 bytes, or 0 if it
 * is invalid. Overlong forms, surrogates and values beyond U+10FFFF are invalid. */
size_t json_utf8_len(const char *s, size_t len);

#endif
