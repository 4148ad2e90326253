/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Keys and values of any bytes and any length.
 */
#ifndef STORE_TEXTS_H
#define STORE_TEXTS_H

#include "../store.h"

void any_key(char key[KEY_ROOM]);
void any_value(char value[VALUE_ROOM]);

/* any_put makes a PUT with any key, value and version. */
struct request any_put(void);

/* marker_text returns a text that a student's own format may reserve: each single byte, and words
 * such as "null". Numbers go from 0. Returns: NULL after the last one. The next call overwrites it. */
const char *marker_text(int number);

/* similar_keys writes two different keys that a careless comparison takes for one. The numbers from
 * 0 to SIMILAR_KINDS - 1 give all kinds of such keys, and higher numbers repeat the kinds. */
#define SIMILAR_KINDS 40
void similar_keys(int number, char one[KEY_ROOM], char other[KEY_ROOM]);

/* These return a text for a message, in which unprintable bytes look like \xff. A text may lack its
 * final 0 byte. The fourth call after this one overwrites the result. */
#define ESCAPED_BYTES 128
const char *key_text(const char *key);
const char *value_text(const char *value);

#endif
