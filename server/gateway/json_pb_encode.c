/* SPDX-License-Identifier: Apache-2.0 */
#include <assert.h>
#include <inttypes.h>
#include <string.h>

#include "server/api/message_fields.h"
#include "server/base/json_text.h"
#include "server/gateway/json_pb.h"

static void put_enum(struct strbuf *out, const ProtobufCEnumDescriptor *desc, int32_t v)
{
	const ProtobufCEnumValue *value = protobuf_c_enum_descriptor_get_value(desc, v);

	if (value)
		strbuf_printf(out, "\"%s\"", value->name);
	else
		strbuf_printf(out, "%" PRId32, v);
}

/* One value at p. */
static void put_value(struct strbuf *out, const ProtobufCFieldDescriptor *f, const void *p)
{
	switch (f->type) {
	case PROTOBUF_C_TYPE_UINT32:
		strbuf_printf(out, "%" PRIu32, *(const uint32_t *)p);
		break;
	case PROTOBUF_C_TYPE_INT64:
		strbuf_printf(out, "\"%" PRId64 "\"", *(const int64_t *)p);
		break;
	case PROTOBUF_C_TYPE_UINT64:
		strbuf_printf(out, "\"%" PRIu64 "\"", *(const uint64_t *)p);
		break;
	case PROTOBUF_C_TYPE_BOOL:
		strbuf_puts(out, *(const protobuf_c_boolean *)p ? "true" : "false");
		break;
	case PROTOBUF_C_TYPE_ENUM:
		put_enum(out, f->descriptor, *(const int32_t *)p);
		break;
	case PROTOBUF_C_TYPE_STRING: {
		const char *s = *(char *const *)p;
		json_text_html(out, s ? s : "", s ? strlen(s) : 0);
		break;
	}
	case PROTOBUF_C_TYPE_BYTES: {
		const ProtobufCBinaryData *b = p;
		json_text_base64(out, b->data, b->len);
		break;
	}
	default:
		assert(f->type == PROTOBUF_C_TYPE_MESSAGE);
		json_pb_encode(*(ProtobufCMessage *const *)p, out);
		break;
	}
}

void json_pb_encode(const ProtobufCMessage *msg, struct strbuf *out)
{
	struct message_field f;
	char before = '{';

	for (unsigned at = 0; message_next_field(msg, &at, &f); before = ',') {
		bool list = f.desc->label == PROTOBUF_C_LABEL_REPEATED;
		strbuf_putc(out, before);
		strbuf_putc(out, '"');
		strbuf_puts(out, f.desc->name);
		strbuf_puts(out, list ? "\":[" : "\":");
		for (size_t i = 0; i < f.n; i++) {
			if (i)
				strbuf_putc(out, ',');
			put_value(out, f.desc, f.values + i * f.size);
		}
		if (list)
			strbuf_putc(out, ']');
	}
	strbuf_puts(out, before == '{' ? "{}" : "}");
}
