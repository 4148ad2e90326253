/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Writes JSON, and inserts the commas for you.
 *
 *	struct json j = {.out = stdout};
 *	json_begin(&j, '{');
 *	json_number_at(&j, "term", 3);
 *	json_key(&j, "votes");
 *	json_begin(&j, '[');
 *	json_number(&j, 1);
 *	json_end(&j, ']');
 *	json_end(&j, '}');
 *
 * Names of keys are not escaped. The caller checks for errors with ferror(out).
 */
#ifndef LAB_TIMELINE_JSON_H
#define LAB_TIMELINE_JSON_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>

struct json {
	FILE *out;
	bool comma; /* the next value needs a comma before it */
};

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
/* json_bytes writes any bytes as a string. Invalid UTF-8 becomes U+FFFD. "<" is escaped, so that
 * the string can't end its <script> in a page. */
void json_bytes(struct json *j, const void *data, size_t len);
void json_text(struct json *j, const char *s);
void json_null(struct json *j);

/* These write a key and its value. */
void json_number_at(struct json *j, const char *name, uint64_t n);
void json_text_at(struct json *j, const char *name, const char *s);
void json_bool_at(struct json *j, const char *name, bool b);
/* json_unless_zero writes a key and its number, unless the number is 0. */
void json_unless_zero(struct json *j, const char *name, uint64_t n);
/* json_both_at writes a text in both languages. If one is NULL, the other is used for both. */
void json_both_at(struct json *j, const char *name, const char *en, const char *zh);

#endif
