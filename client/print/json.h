/* SPDX-License-Identifier: Apache-2.0 */
/*
 * JSON as Go's encoding/json writes it. No library fits: etcd's ids are unsigned 64-bit numbers
 * (jansson's are signed), strings from outside need not be UTF-8, and escapes must match Go's.
 */
#ifndef CLIENT_PRINT_JSON_H
#define CLIENT_PRINT_JSON_H

#include "client/util.h"

/* json_string appends a string. Invalid UTF-8 becomes U+FFFD. */
void json_string(struct strbuf *t, const char *s);

/* json_message appends a message as an object: fields by their names in the .proto file, zero ones
 * left out, bytes in base64. hex_ids: the ids of clusters and members are texts, in hexadecimal. */
void json_message(struct strbuf *t, const ProtobufCMessage *m, bool hex_ids);

/* json_value appends the value of a field, and json_list n of them. */
void json_value(struct strbuf *t, ProtobufCType type, const void *v, bool hex_ids);
void json_list(struct strbuf *t, ProtobufCType type, const void *values, size_t n, bool hex_ids);

/* json_values returns the values of field f in m, message_value_size() bytes each. *n is the length
 * of a repeated field. For other fields it is 1, or 0 if the value is zero. */
const void *json_values(const ProtobufCMessage *m, const ProtobufCFieldDescriptor *f, size_t *n);

#endif
