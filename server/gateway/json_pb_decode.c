/* SPDX-License-Identifier: Apache-2.0 */
/* From a JSON text to messages; errors are in Go's words. Since 3.6, etcd's gateway accepts some
 * more spellings than before, and so does this one. */
#include <assert.h>
#include <ctype.h>
#include <errno.h>
#include <math.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "server/api/message_fields.h"
#include "server/base/base64.h"
#include "server/base/json_scan.h"
#include "server/base/json_text.h"
#include "server/gateway/json_pb.h"

/* The limit on nested messages. */
enum { JSON_PB_DEPTH_MAX = 700 };

/* A message that is being decoded. */
struct decoder {
	struct arena *arena;
	char *error;
	size_t error_size;
	int depth; /* levels of nesting that are still allowed */
};

/* Notes the error. Returns: false. */
__attribute__((format(printf, 2, 3))) static bool fail(struct decoder *d, const char *fmt, ...)
{
	va_list ap;
	va_start(ap, fmt);
	vsnprintf(d->error, d->error_size, fmt, ap);
	va_end(ap);
	return false;
}

/* --- Go's error texts ---------------------------------------------------------------- */

static bool is_string(const struct json_value *v)
{
	return *v->text == '"';
}

static bool is_number(const struct json_value *v)
{
	return *v->text == '-' || isdigit((unsigned char)*v->text);
}

/* Go's name for the kind of value that begins with this byte. */
static const char *go_kind(char first)
{
	return first == '{'                                    ? "object"
	       : first == '['                                  ? "array"
	       : first == '"'                                  ? "string"
	       : first == '-' || isdigit((unsigned char)first) ? "number"
							       : "bool";
}

static bool fail_type(struct decoder *d, const struct json_value *v, const char *go_type)
{
	return fail(d, "json: cannot unmarshal %s into Go value of type %s", go_kind(*v->text),
		go_type);
}

/* --- single values --------------------------------------------------------------------- */

/* The text between the quotes of a string. Escapes are decoded, unless the result would need an
 * escape again. */
static const char *raw_text(struct decoder *d, const struct json_value *v)
{
	size_t len;
	char *text = json_value_text(v, d->arena, &len);

	if (strpbrk(text, "\"\\") || strlen(text) != len)
		snprintf(text, v->len - 1, "%.*s", (int)(v->len - 2), v->text + 1);
	return text;
}

/* The text of a number. If it is quoted, the text inside the quotes is read as JSON. *text is NULL
 * for null. */
static bool number_text(
	struct decoder *d, const struct json_value *v, const char *go_type, const char **text)
{
	struct json_scan scan;
	size_t len;

	*text = NULL;
	if (is_number(v)) {
		*text = json_value_text(v, d->arena, &len);
		return true;
	}
	if (!is_string(v))
		return fail_type(d, v, go_type);
	const char *s = raw_text(d, v);
	if (!json_scan_whole(&scan, s, strlen(s)))
		return fail(d, "%s", scan.error);
	s += strspn(s, " \t\r\n");
	if (*s == 'n')
		return true;
	*text = s;
	return *s == '-' || isdigit((unsigned char)*s) ||
	       fail(d, "json: cannot unmarshal %s into Go value of type %s", go_kind(*s), go_type);
}

static bool fail_number(struct decoder *d, const char *text, const char *go_type)
{
	return fail(d, "json: cannot unmarshal number %.*s into Go value of type %s",
		(int)strcspn(text, " \t\r\n"), text, go_type);
}

/* Does only white space remain? */
static bool at_end(const char *s)
{
	return s[strspn(s, " \t\r\n")] == 0;
}

/* Parses a whole number that is written as a float, such as 5.0 or 1e3. */
static bool is_whole(const char *text, uint64_t *n)
{
	const double exact = 9007199254740992.0; /* 2^53: a double holds all integers up to it */
	char *end;
	double v = strtod(text, &end);

	if (!at_end(end) || !(v <= exact) || v != floor(v))
		return false;
	*n = (uint64_t)v;
	return true;
}

/* min is 0 for an unsigned type, which also refuses -0. An unsigned result is cast to int64_t. */
static bool get_integer(struct decoder *d, const struct json_value *v, const char *go_type,
	int64_t min, uint64_t max, int64_t *out)
{
	const char *text;
	char *end;

	*out = 0;
	if (!number_text(d, v, go_type, &text))
		return false;
	if (!text)
		return true;
	bool negative = *text == '-';
	errno = 0;
	uint64_t n = strtoull(text + negative, &end, 10);
	if (errno || (!at_end(end) && !is_whole(text + negative, &n)) ||
		(negative ? !min || n > -(uint64_t)min : n > max))
		return fail_number(d, text, go_type);
	*out = (int64_t)(negative ? -n : n);
	return true;
}

/* The name of an enum as Go generates it: etcdserverpb.RangeRequest_SortOrder. */
static void enum_name(const ProtobufCEnumDescriptor *desc, char name[128])
{
	size_t prefix = strlen(desc->package_name);

	snprintf(name, 128, "%s", desc->name);
	for (char *p = name + prefix + 1; strlen(name) > prefix && *p; p++)
		if (*p == '.')
			*p = '_';
}

static bool fail_enum(struct decoder *d, const char *text, const char *name)
{
	struct strbuf quoted = {0};

	json_text_string(&quoted, text, strlen(text));
	fail(d, "unknown value %.*s for enum %s", (int)quoted.len, quoted.data, name);
	strbuf_free(&quoted);
	return false;
}

static bool get_enum(struct decoder *d, const struct json_value *v,
	const ProtobufCEnumDescriptor *desc, int32_t *out)
{
	char name[128];
	int64_t n;

	if (is_string(v)) {
		size_t len;
		const ProtobufCEnumValue *value = protobuf_c_enum_descriptor_get_value_by_name(
			desc, json_value_text(v, d->arena, &len));
		enum_name(desc, name);
		if (!value)
			return fail_enum(d, raw_text(d, v), name);
		*out = value->value;
		return true;
	}
	enum_name(desc, name);
	if (!get_integer(d, v, name, INT32_MIN, INT32_MAX, &n))
		return false;
	*out = (int32_t)n;
	return true;
}

/* Go also accepts an array of small numbers as bytes. */
static bool get_byte_array(struct decoder *d, const struct json_value *v, ProtobufCBinaryData *out)
{
	uint8_t *data = arena_alloc(d->arena, v->n + 1), *to = data;

	for (const struct json_value *item = v->first; item; item = item->next) {
		int64_t byte = 0;
		if (is_string(item))
			return fail_type(d, item, "uint8");
		if (*item->text != 'n' && !get_integer(d, item, "uint8", 0, 255, &byte))
			return false;
		*to++ = (uint8_t)byte;
	}
	*out = (ProtobufCBinaryData){v->n, data};
	return true;
}

/* Decodes base64 with the URL alphabet (- and _), or without padding. */
static bool decode_other_base64(
	struct decoder *d, const char *s, size_t len, uint8_t *to, size_t *n)
{
	char *plain = arena_alloc(d->arena, len + 3);

	if (len % 4 && memchr(s, '=', len))
		return false;
	for (size_t i = 0; i < len; i++)
		plain[i] = (char)(s[i] == '-' ? '+' : s[i] == '_' ? '/' : s[i]);
	while (len % 4)
		plain[len++] = '=';
	return base64_decode(plain, len, to, n);
}

static bool get_bytes(struct decoder *d, const struct json_value *v, ProtobufCBinaryData *out)
{
	if (*v->text == '[')
		return get_byte_array(d, v, out);
	if (!is_string(v))
		return fail_type(d, v, "[]uint8");
	size_t len = v->len - 2, n;
	const char *s = v->text + 1;
	if (memchr(s, '\\', len))
		s = json_value_text(v, d->arena, &len);
	uint8_t *data = arena_alloc(d->arena, base64_decoded_max(len + 3));
	bool plain = base64_decode(s, len, data, &n);
	size_t wrong = n;

	if (!plain && !decode_other_base64(d, s, len, data, &n))
		return fail(d, "illegal base64 data at input byte %zu", wrong);
	*out = (ProtobufCBinaryData){n, data};
	return true;
}

static bool get_string(struct decoder *d, const struct json_value *v, char **out)
{
	if (!is_string(v))
		return fail_type(d, v, "string");
	size_t len;
	*out = json_value_text(v, d->arena, &len);
	/* C strings end at a NUL: refuse the string instead of cutting it */
	return strlen(*out) == len || fail(d, "invalid character '\\x00' in string");
}

/* --- messages -------------------------------------------------------------------------- */

static bool get_message(struct decoder *d, const struct json_value *v,
	const ProtobufCMessageDescriptor *desc, ProtobufCMessage **out);

/* Decodes one value into p, which points to the field's C type. Returns: false if it is invalid. */
static bool get_value(
	struct decoder *d, const struct json_value *v, const ProtobufCFieldDescriptor *f, void *p)
{
	int64_t n;

	switch (f->type) {
	case PROTOBUF_C_TYPE_UINT32:
		if (!get_integer(d, v, "uint32", 0, UINT32_MAX, &n))
			return false;
		*(uint32_t *)p = (uint32_t)n;
		return true;
	case PROTOBUF_C_TYPE_INT64:
		return get_integer(d, v, "int64", INT64_MIN, INT64_MAX, p);
	case PROTOBUF_C_TYPE_UINT64:
		return get_integer(d, v, "uint64", 0, UINT64_MAX, p);
	case PROTOBUF_C_TYPE_BOOL:
		if (*v->text != 't' && *v->text != 'f')
			return fail_type(d, v, "bool");
		*(protobuf_c_boolean *)p = *v->text == 't';
		return true;
	case PROTOBUF_C_TYPE_ENUM:
		return get_enum(d, v, f->descriptor, p);
	case PROTOBUF_C_TYPE_STRING:
		return get_string(d, v, p);
	case PROTOBUF_C_TYPE_BYTES:
		return get_bytes(d, v, p);
	default:
		assert(f->type == PROTOBUF_C_TYPE_MESSAGE);
		return get_message(d, v, f->descriptor, p);
	}
}

static bool get_repeated(struct decoder *d, const struct json_value *v,
	const ProtobufCFieldDescriptor *f, ProtobufCMessage *msg)
{
	size_t size = message_value_size(f->type);

	if (*v->text != '[')
		return fail_type(d, v, "[]json.RawMessage");
	char *to = arena_calloc(d->arena, v->n + 1, size);
	*(size_t *)((char *)msg + f->quantifier_offset) = v->n;
	*(void **)((char *)msg + f->offset) = to;
	for (const struct json_value *item = v->first; item; item = item->next, to += size) {
		if (*item->text == 'n')
			return fail(d, "null is not allowed in %s", f->name);
		if (!get_value(d, item, f, to))
			return false;
	}
	return true;
}

/* The field's value in object: under its camelCase name, or its own. */
static const struct json_value *field_of(const struct json_value *object, const char *name)
{
	char camel[64];
	size_t n = 0;
	bool up = false;

	for (const char *p = name; *p && n + 1 < sizeof camel; p++) {
		if (*p != '_')
			camel[n++] = up ? (char)toupper((unsigned char)*p) : *p;
		up = *p == '_';
	}
	camel[n] = 0;
	const struct json_value *v = json_value_get(object, camel);
	return v ? v : json_value_get(object, name);
}

static ProtobufCMessage *new_message(struct arena *arena, const ProtobufCMessageDescriptor *desc)
{
	ProtobufCMessage *msg = arena_alloc(arena, desc->sizeof_message);

	protobuf_c_message_init(desc, msg);
	return msg;
}

static bool get_message(struct decoder *d, const struct json_value *v,
	const ProtobufCMessageDescriptor *desc, ProtobufCMessage **out)
{
	if (*v->text != '{')
		return fail_type(d, v, "map[string]json.RawMessage");
	if (d->depth == 0)
		return fail(d, "exceeded max depth");
	ProtobufCMessage *msg = *out = new_message(d->arena, desc);
	d->depth--;
	for (unsigned i = 0; v->first && i < desc->n_fields; i++) {
		const ProtobufCFieldDescriptor *f = &desc->fields[i];
		const struct json_value *value = field_of(v, f->name);
		if (!value || *value->text == 'n')
			continue;
		if (f->label == PROTOBUF_C_LABEL_REPEATED) {
			if (!get_repeated(d, value, f, msg))
				return false;
			continue;
		}
		if (!get_value(d, value, f, (char *)msg + f->offset))
			return false;
		if (f->flags & PROTOBUF_C_FIELD_FLAG_ONEOF)
			*(int *)((char *)msg + f->quantifier_offset) = (int)f->id;
	}
	d->depth++;
	return true;
}

bool json_pb_decode_scanned(const ProtobufCMessageDescriptor *desc, const char *json, size_t len,
	struct arena *arena, ProtobufCMessage **msg, char *error, size_t error_size)
{
	struct decoder d = {arena, error, error_size, JSON_PB_DEPTH_MAX};
	const struct json_value *v = json_value_read(json, len, arena);

	if (*v->text != 'n')
		return get_message(&d, v, desc, msg);
	*msg = new_message(arena, desc);
	return true;
}

bool json_pb_decode(const ProtobufCMessageDescriptor *desc, const char *json, size_t len,
	struct arena *arena, ProtobufCMessage **msg, char *error, size_t error_size)
{
	struct json_scan scan;

	switch (json_scan_first(&scan, json, len)) {
	case JSON_SCAN_OK:
		return json_pb_decode_scanned(desc, json, scan.at, arena, msg, error, error_size);
	case JSON_SCAN_EMPTY:
		*msg = new_message(arena, desc);
		return true;
	default:
		snprintf(error, error_size, "%s", scan.error);
		return false;
	}
}
