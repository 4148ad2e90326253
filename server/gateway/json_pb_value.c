/* SPDX-License-Identifier: Apache-2.0 */
/* Single values of JSON as fields of messages; what is wrong is said in Go's words. Since 3.6,
 * etcd's gateway takes some more spellings than before: so does this one. */
#include <assert.h>
#include <ctype.h>
#include <errno.h>
#include <math.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "server/base/base64.h"
#include "server/base/json_text.h"
#include "server/gateway/json_pb_internal.h"

bool json_pb_fail(struct json_pb_decoder *d, const char *fmt, ...)
{
	va_list ap;
	va_start(ap, fmt);
	vsnprintf(d->error, d->error_size, fmt, ap);
	va_end(ap);
	return false;
}

/* --- Go's words ---------------------------------------------------------------------- */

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

bool json_pb_fail_type(struct json_pb_decoder *d, const struct json_value *v, const char *go_type)
{
	return json_pb_fail(d, "json: cannot unmarshal %s into Go value of type %s",
		go_kind(*v->text), go_type);
}

/* --- single values --------------------------------------------------------------------- */

/* The text between the quotes of a string. Escapes are undone, unless that leaves something that
 * needs one. */
static const char *raw_text(struct json_pb_decoder *d, const struct json_value *v)
{
	size_t len;
	char *text = json_value_text(v, d->arena, &len);

	if (strpbrk(text, "\"\\") || strlen(text) != len)
		snprintf(text, v->len - 1, "%s", v->text + 1);
	return text;
}

/* The text of a number, which may stand in quotes: then what is between them is read
 * as JSON. *text is NULL for null. */
static bool number_text(struct json_pb_decoder *d, const struct json_value *v, const char *go_type,
	const char **text)
{
	struct json_scan scan;
	size_t len;

	*text = NULL;
	if (is_number(v)) {
		*text = json_value_text(v, d->arena, &len);
		return true;
	}
	if (!is_string(v))
		return json_pb_fail_type(d, v, go_type);
	const char *s = raw_text(d, v);
	if (!json_scan_whole(&scan, s, strlen(s)))
		return json_pb_fail(d, "%s", scan.error);
	s += strspn(s, " \t\r\n");
	if (*s == 'n')
		return true;
	*text = s;
	return *s == '-' || isdigit((unsigned char)*s) ||
	       json_pb_fail(d, "json: cannot unmarshal %s into Go value of type %s", go_kind(*s),
		       go_type);
}

static bool fail_number(struct json_pb_decoder *d, const char *text, const char *go_type)
{
	return json_pb_fail(d, "json: cannot unmarshal number %.*s into Go value of type %s",
		(int)strcspn(text, " \t\r\n"), text, go_type);
}

/* Is s at the end of a number, but for white space? */
static bool at_end(const char *s)
{
	return s[strspn(s, " \t\r\n")] == 0;
}

/* Is the text another spelling of a whole number: 5.0, 1e3? */
static bool is_whole(const char *text, uint64_t *n)
{
	const double exact = 9007199254740992.0; /* up to here each whole number is a double */
	char *end;
	double v = strtod(text, &end);

	if (!at_end(end) || !(v <= exact) || v != floor(v))
		return false;
	*n = (uint64_t)v;
	return true;
}

/* min is 0 if the type has no sign: then there is no -0, either. *out has the bits of the number.
 */
static bool get_integer(struct json_pb_decoder *d, const struct json_value *v, const char *go_type,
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

static bool fail_enum(struct json_pb_decoder *d, const char *text, const char *name)
{
	struct strbuf quoted = {0};

	json_text_string(&quoted, text, strlen(text));
	json_pb_fail(d, "unknown value %.*s for enum %s", (int)quoted.len, quoted.data, name);
	strbuf_free(&quoted);
	return false;
}

static bool get_enum(struct json_pb_decoder *d, const struct json_value *v,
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

/* Go takes an array of small numbers for bytes, too. */
static bool get_byte_array(
	struct json_pb_decoder *d, const struct json_value *v, ProtobufCBinaryData *out)
{
	uint8_t *data = arena_alloc(d->arena, v->n + 1), *to = data;

	for (const struct json_value *item = v->first; item; item = item->next) {
		int64_t byte = 0;
		if (is_string(item))
			return json_pb_fail_type(d, item, "uint8");
		if (*item->text != 'n' && !get_integer(d, item, "uint8", 0, 255, &byte))
			return false;
		*to++ = (uint8_t)byte;
	}
	*out = (ProtobufCBinaryData){v->n, data};
	return true;
}

/* Base64 as URLs have it, with - and _, or without any padding at its end. */
static bool decode_other_base64(
	struct json_pb_decoder *d, const char *s, size_t len, uint8_t *to, size_t *n)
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

static bool get_bytes(
	struct json_pb_decoder *d, const struct json_value *v, ProtobufCBinaryData *out)
{
	if (*v->text == '[')
		return get_byte_array(d, v, out);
	if (!is_string(v))
		return json_pb_fail_type(d, v, "[]uint8");
	size_t len = v->len - 2, n;
	const char *s = v->text + 1;
	if (memchr(s, '\\', len))
		s = json_value_text(v, d->arena, &len);
	uint8_t *data = arena_alloc(d->arena, base64_room(len + 3));
	bool plain = base64_decode(s, len, data, &n);
	size_t wrong = n;

	if (!plain && !decode_other_base64(d, s, len, data, &n))
		return json_pb_fail(d, "illegal base64 data at input byte %zu", wrong);
	*out = (ProtobufCBinaryData){n, data};
	return true;
}

static bool get_string(struct json_pb_decoder *d, const struct json_value *v, char **out)
{
	if (!is_string(v))
		return json_pb_fail_type(d, v, "string");
	size_t len;
	*out = json_value_text(v, d->arena, &len);
	/* a string ends at its first NUL here: better none than another one */
	return strlen(*out) == len || json_pb_fail(d, "invalid character '\\x00' in string");
}

bool json_pb_get_value(struct json_pb_decoder *d, const struct json_value *v,
	const ProtobufCFieldDescriptor *f, void *p)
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
			return json_pb_fail_type(d, v, "bool");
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
		return json_pb_get_message(d, v, f->descriptor, p);
	}
}
