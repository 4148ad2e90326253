/* SPDX-License-Identifier: Apache-2.0 */
/* message_fields: lists the fields that are set in any message, by protobuf-c's descriptors. */
#ifndef SERVER_API_MESSAGE_FIELDS_H
#define SERVER_API_MESSAGE_FIELDS_H

#include <protobuf-c/protobuf-c.h>

struct message_field {
	const ProtobufCFieldDescriptor *desc;
	const char *values; /* n of them, size bytes apart; one if the field is not repeated */
	size_t n, size;
};

/* message_next_field gives the next field that is not zero, or is the chosen one of a oneof. *at is
 * 0 at first. Returns: false if there is no more. */
bool message_next_field(const ProtobufCMessage *m, unsigned *at, struct message_field *field);

/* message_value_size is how many bytes a value takes in a message, or in a repeated field. */
size_t message_value_size(ProtobufCType type);

#endif
