/* SPDX-License-Identifier: Apache-2.0 */
#include "log_lines.h"

#include "groups.h"
#include "lab/labkit/language.h"
#include "participants.h"
#include "texts.h"

#include <stdio.h>
#include <string.h>

#define TEXT_BYTES (2 * ESCAPED_BYTES + 100)

static char arguments[VERDICT_TEXT_BYTES];

bool log_is_wanted(void)
{
	return prints_are_captured && transcript_wants_events();
}

void log_arguments(const char *format, ...)
{
	va_list ap;

	if (!log_is_wanted())
		return;
	va_start(ap, format);
	vsnprintf(arguments, sizeof(arguments), format, ap);
	va_end(ap);
}

void log_enter(void)
{
	if (!arguments[0])
		return;
	transcript_arguments("%s", arguments);
	arguments[0] = '\0';
}

void log_effect(const char *format, ...)
{
	char line[VERDICT_TEXT_BYTES];
	va_list ap;

	if (!log_is_wanted())
		return;
	va_start(ap, format);
	vsnprintf(line, sizeof(line), format, ap);
	va_end(ap);
	transcript_effect(line);
}

void log_execution(const struct request *request, const struct reply *reply, bool has_shards)
{
	if (log_is_wanted())
		log_effect(WORDS("executes %s -> %s", "执行 %s -> %s"),
			full_request_text(request, has_shards), full_reply_text(request, reply));
}

/* The checksum shows whether an INSTALL has the data of its FREEZE. */
static unsigned checksum_of(struct bytes bytes)
{
	unsigned sum = 0;

	for (int i = 0; i < bytes.size; i++)
		sum = (31 * sum + ((const unsigned char *)bytes.at)[i]) % 65521;
	return sum;
}

static void add_data(char text[TEXT_BYTES], const struct data *data)
{
	size_t used = strlen(text);
	int size = data_size(data);

	if (size >= 0)
		snprintf(text + used, TEXT_BYTES - used,
			WORDS(", %d bytes #%04x", "，%d 字节 #%04x"), size,
			checksum_of(data_bytes(data)));
	else
		snprintf(text + used, TEXT_BYTES - used, WORDS(", no data", "，没有 data"));
}

const char *full_request_text(const struct request *request, bool has_shards)
{
	static char text[TEXT_BYTES];
	const struct txn_request *step = step_in(request);
	const char *plain = step ? step_text(step) : request_text(request);
	char key[KEY_ROOM] = "";

	memcpy(key, request->key, KEY_ROOM - 1);
	if (has_shards && (request->op == GET || request->op == PUT))
		snprintf(text, sizeof(text), WORDS("%s in shard %d", "%s（分片 %d）"), plain,
			shard_of(key));
	else
		snprintf(text, sizeof(text), "%s", plain);
	if (request->op == INSTALL)
		add_data(text, request->data);
	return text;
}

const char *full_reply_text(const struct request *request, const struct reply *reply)
{
	static char text[TEXT_BYTES];

	if (step_in(request) && reply->error == OK)
		snprintf(text, sizeof(text), "%s", value_text(reply->value));
	else
		snprintf(text, sizeof(text), "%s", reply_text(request, reply));
	if (request->op == FREEZE && reply->error == OK)
		add_data(text, reply->data);
	return text;
}
