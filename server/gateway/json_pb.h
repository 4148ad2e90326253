/* SPDX-License-Identifier: Apache-2.0 */
/* json_pb: JSON to protobuf and back, for the API's messages, from protobuf-c's
 * descriptors; the mapping of the grpc-gateway that etcd 3.4 uses:
 *
 *   64-bit integers   strings; read also as numbers
 *   bytes             base64
 *   enums             their names; read also as numbers
 *   fields            under their own name; read also in lowerCamelCase
 *   zero values       left out, null is read as absent, unknown names ignored
 *
 * Numbers are int64, uint64 or uint32: the API has no others, and a test checks that.
 * Error texts are those of Go's packages where they can be known. */
#ifndef SERVER_GATEWAY_JSON_PB_H
#define SERVER_GATEWAY_JSON_PB_H

#include <protobuf-c/protobuf-c.h>
#include <stdbool.h>
#include <stddef.h>

#include "server/base/arena.h"
#include "server/base/util.h"

/* json_pb_decode decodes json[0..len) as a message of type desc. As in etcd, text after the first
 * JSON value is ignored, and an empty text is an empty message.
 *
 * Ownership:  *msg lives in arena. Never free it with protobuf-c.
 * Returns:    false on failure, with the reason in error. */
bool json_pb_decode(const ProtobufCMessageDescriptor *desc, const char *json, size_t len,
	struct arena *arena, ProtobufCMessage **msg, char *error, size_t error_size);

/* json_pb_decode_scanned does the same for a value that json_scan() has accepted. */
bool json_pb_decode_scanned(const ProtobufCMessageDescriptor *desc, const char *json, size_t len,
	struct arena *arena, ProtobufCMessage **msg, char *error, size_t error_size);

/* json_pb_encode appends msg as a JSON object. */
void json_pb_encode(const ProtobufCMessage *msg, struct strbuf *out);

#endif
