/* SPDX-License-Identifier: Apache-2.0 */
#include "server/base/json_text.h"

#include <stdio.h>
#include <time.h>

#include "raft/json.h"
#include "server/base/base64.h"

static void append(void *t, const void *data, size_t len)
{
	strbuf_append(t, data, len);
}

void json_text_string(struct strbuf *t, const char *s, size_t len)
{
	json_bytes(&(struct json){.write = append, .sink = t, .escapes = JSON_MINIMAL}, s, len);
}

void json_text_html(struct strbuf *t, const char *s, size_t len)
{
	json_bytes(&(struct json){.write = append, .sink = t, .escapes = JSON_FOR_HTML}, s, len);
}

void json_text_base64(struct strbuf *t, const uint8_t *s, size_t len)
{
	/* room for all of it at once: values may be long */
	strbuf_reserve(t, (len + 2) / 3 * 4 + 2);
	strbuf_putc(t, '"');
	base64_encode(t, s, len);
	strbuf_putc(t, '"');
}

const char *json_text_time(char text[JSON_TEXT_TIME], uint64_t ns, int digits)
{
	time_t seconds = (time_t)(ns / SECOND_NS);
	struct tm tm;
	char fraction[10];
	size_t n = strftime(text, JSON_TEXT_TIME, "%Y-%m-%dT%H:%M:%S", gmtime_r(&seconds, &tm));

	snprintf(fraction, sizeof fraction, "%09llu", ns % SECOND_NS);
	snprintf(text + n, JSON_TEXT_TIME - n, ".%.*sZ", digits, fraction);
	return text;
}
