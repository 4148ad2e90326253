/* SPDX-License-Identifier: Apache-2.0 */
/* message_depth: measures the nesting of an encoded message.
 *
 * protobuf-c unpacks by recursion without any limit, so a Txn nested a few thousand times (34 KB)
 * would overflow the stack. All input from outside is measured before it is unpacked. */
#ifndef SERVER_BASE_MESSAGE_DEPTH_H
#define SERVER_BASE_MESSAGE_DEPTH_H

#include <protobuf-c/protobuf-c.h>
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

/* MESSAGE_DEPTH_MAX is more than a valid request can reach: a level of a Txn takes
 * two messages and at least one of the 128 operations that a Txn may have. A
 * larger --max-txn-ops does not raise it. */
enum { MESSAGE_DEPTH_MAX = 300 };

/* message_depth_check reports whether data[0..len), an encoded message of type desc, nests less
 * than max levels deep. Invalid bytes are left to the unpacker: the result is true if nothing
 * before them was too deep. */
bool message_depth_check(
	const ProtobufCMessageDescriptor *desc, const uint8_t *data, size_t len, int max);

#endif
