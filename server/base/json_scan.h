/* SPDX-License-Identifier: Apache-2.0 */
/* json_scan: reads JSON as Go's encoding/json does, with Go's error texts.
 *
 * json_scan() validates a text and finds the end of its value. The text may arrive in pieces, and
 * each byte is checked once. json_value_read() builds a tree from validated text. (jansson has no
 * unsigned 64-bit numbers, and refuses text that Go repairs.) */
#ifndef SERVER_BASE_JSON_SCAN_H
#define SERVER_BASE_JSON_SCAN_H

#include <stddef.h>

#include "server/base/arena.h"

/* Levels of JSON; Go stops at 10000. */
enum { JSON_SCAN_DEPTH_MAX = 2000 };

/* The state of scanning one value. json_scan_begin() initializes it. */
struct json_scan {
	size_t at; /* bytes that have been checked */
	enum {
		JSON_SCAN_VALUE, /* expected next: a value */
		JSON_SCAN_FIRST, /* a value, or the end of the array */
		JSON_SCAN_FIRST_KEY,
		JSON_SCAN_KEY,
		JSON_SCAN_COLON,
		JSON_SCAN_AFTER_VALUE, /* a comma, or an end */
		JSON_SCAN_WORD,
		JSON_SCAN_STRING,
		JSON_SCAN_ESCAPE,
		JSON_SCAN_HEX,
		JSON_SCAN_MINUS,
		JSON_SCAN_POINT,
		JSON_SCAN_E,
		JSON_SCAN_E_SIGN,
		/* a number that may end here */
		JSON_SCAN_ZERO,
		JSON_SCAN_INTEGER,
		JSON_SCAN_FRACTION,
		JSON_SCAN_EXPONENT,
	} next;
	bool is_key;      /* the string */
	const char *word; /* true, false or null */
	int n;            /* letters of the word, or digits of the escape, read so far */
	size_t depth;
	char error[96];                   /* the error text */
	char inside[JSON_SCAN_DEPTH_MAX]; /* the brackets around it */
};

enum json_scan_result {
	JSON_SCAN_EMPTY, /* blanks only */
	JSON_SCAN_MORE,  /* the value is incomplete */
	JSON_SCAN_OK,    /* it is text[0..s->at) */
	JSON_SCAN_ERROR,
};

void json_scan_begin(struct json_scan *s);

/* json_scan continues to scan text[0..len), which must begin with the text of the last call. A
 * number is complete only when a byte follows it. */
enum json_scan_result json_scan(struct json_scan *s, const char *text, size_t len);

/* json_scan_end ends the input after JSON_SCAN_MORE. It returns one of the last two results. */
enum json_scan_result json_scan_end(struct json_scan *s);

/* json_scan_first does all of this for the first value of text[0..len). */
enum json_scan_result json_scan_first(struct json_scan *s, const char *text, size_t len);

/* json_scan_whole tells whether text[0..len) is one value and nothing else. */
bool json_scan_whole(struct json_scan *s, const char *text, size_t len);

/* A value. Its first byte tells what it is. */
struct json_value {
	const char *text; /* as it was read, quotes included */
	size_t len;
	const char *key;          /* if it is in an object */
	struct json_value *first; /* of the n values in it */
	size_t n;
	struct json_value *next; /* the next sibling */
};

/* json_value_read builds the tree of text[0..len), which json_scan() must have accepted. That
 * limits the recursion to JSON_SCAN_DEPTH_MAX levels.
 * Ownership: the tree lives in arena, and points into text. */
struct json_value *json_value_read(const char *text, size_t len, struct arena *arena);

/* json_value_get finds a member of an object: the last of that name, as Go does; or NULL. */
const struct json_value *json_value_get(const struct json_value *object, const char *key);

/* json_value_text returns the content of a string, or a number as it was written, terminated by a
 * NUL. Invalid UTF-8 and unpaired surrogates become U+FFFD. */
char *json_value_text(const struct json_value *v, struct arena *arena, size_t *len);

#endif
