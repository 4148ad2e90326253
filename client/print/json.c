/* SPDX-License-Identifier: Apache-2.0 */
#include "client/print/json.h"

#include <assert.h>
#include <inttypes.h>
#include <string.h>
#include <strings.h>

#include "server/api/message_fields.h"
#include "server/base/json_text.h"

void json_string(struct strbuf *t, const char *s)
{
	json_text_html(t, s, strlen(s));
}

/* --- values ----------------------------------------------------------------------- */

static bool json_is_zero(ProtobufCType type, const void *v)
{
	static const char zeros[sizeof(uint64_t)];

	if (type == PROTOBUF_C_TYPE_BYTES)
		return ((const ProtobufCBinaryData *)v)->len == 0;
	if (type == PROTOBUF_C_TYPE_STRING && *(const char *const *)v)
		return **(const char *const *)v == '\0';
	return memcmp(v, zeros, message_value_size(type)) == 0;
}

const void *json_values(const ProtobufCMessage *m, const ProtobufCFieldDescriptor *f, size_t *n)
{
	const char *at = (const char *)m + f->offset;

	if (f->label != PROTOBUF_C_LABEL_REPEATED) {
		*n = !json_is_zero(f->type, at);
		return at;
	}
	*n = *(const size_t *)((const char *)m + f->quantifier_offset);
	return *(const void *const *)at;
}

void json_value(struct strbuf *t, ProtobufCType type, const void *v, bool hex_ids)
{
	const ProtobufCBinaryData *bytes = v;

	switch (type) {
	case PROTOBUF_C_TYPE_INT64:
		strbuf_printf(t, "%" PRId64, *(const int64_t *)v);
		break;
	case PROTOBUF_C_TYPE_UINT64:
		strbuf_printf(t, "%" PRIu64, *(const uint64_t *)v);
		break;
	case PROTOBUF_C_TYPE_ENUM:
	case PROTOBUF_C_TYPE_UINT32:
		strbuf_printf(t, "%" PRIu32, *(const uint32_t *)v);
		break;
	case PROTOBUF_C_TYPE_BOOL:
		strbuf_puts(t, *(const protobuf_c_boolean *)v ? "true" : "false");
		break;
	case PROTOBUF_C_TYPE_STRING:
		json_string(t, *(const char *const *)v);
		break;
	case PROTOBUF_C_TYPE_BYTES:
		json_text_base64(t, bytes->data, bytes->len);
		break;
	default: /* etcd's replies have no other types */
		assert(type == PROTOBUF_C_TYPE_MESSAGE);
		json_message(t, *(const ProtobufCMessage *const *)v, hex_ids);
	}
}

void json_list(struct strbuf *t, ProtobufCType type, const void *values, size_t n, bool hex_ids)
{
	strbuf_putc(t, '[');
	for (size_t i = 0; i < n; i++) {
		strbuf_puts(t, i ? "," : "");
		json_value(t, type, (const char *)values + i * message_value_size(type), hex_ids);
	}
	strbuf_putc(t, ']');
}

/* --- messages --------------------------------------------------------------------- */

/* json_union appends a oneof. Its Go field has no JSON tag, so etcdctl prints the field's Go name,
 * "Response". */
static void json_union(struct strbuf *t, const ProtobufCMessage *m)
{
	for (unsigned i = 0; i < m->descriptor->n_fields; i++) {
		const ProtobufCFieldDescriptor *f = &m->descriptor->fields[i];

		if (*(const unsigned *)((const char *)m + f->quantifier_offset) != f->id)
			continue;
		strbuf_printf(t, "{\"Response\":{\"%s\":", f->name);
		json_value(t, f->type, (const char *)m + f->offset, false);
		strbuf_puts(t, "}}");
		return;
	}
	strbuf_puts(t, "{\"Response\":null}");
}

/* json_is_id tells whether a field is the id of a cluster or a member. */
static bool json_is_id(const ProtobufCFieldDescriptor *f)
{
	size_t len = strlen(f->name);

	return f->type == PROTOBUF_C_TYPE_UINT64 && f->label != PROTOBUF_C_LABEL_REPEATED &&
	       len >= 2 && strcasecmp(f->name + len - 2, "id") == 0;
}

void json_message(struct strbuf *t, const ProtobufCMessage *m, bool hex_ids)
{
	const char *separator = "";

	if (m->descriptor->n_fields &&
		m->descriptor->fields[0].flags & PROTOBUF_C_FIELD_FLAG_ONEOF) {
		json_union(t, m);
		return;
	}
	strbuf_putc(t, '{');
	for (unsigned i = 0; i < m->descriptor->n_fields; i++) {
		const ProtobufCFieldDescriptor *f = &m->descriptor->fields[i];
		bool hex = hex_ids && json_is_id(f);
		size_t n;
		const void *values = json_values(m, f, &n);

		if (n == 0 && !hex)
			continue;
		strbuf_printf(t, "%s\"%s\":", separator, f->name);
		separator = ",";
		if (hex)
			strbuf_printf(t, "\"%" PRIx64 "\"", *(const uint64_t *)values);
		else if (f->label == PROTOBUF_C_LABEL_REPEATED)
			json_list(t, f->type, values, n, hex_ids);
		else
			json_value(t, f->type, values, hex_ids);
	}
	strbuf_putc(t, '}');
}
