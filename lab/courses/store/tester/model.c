/* SPDX-License-Identifier: Apache-2.0 */
#include "model.h"

#include "raft/memory.h"
#include "texts.h"

#include <stdio.h>
#include <string.h>

#define BUCKETS 509

struct model {
	struct known {
		char key[KEY_ROOM], value[VALUE_ROOM];
		int version;
		int next; /* in its bucket; positions count from 1 here, and 0 is the end */
	} *known;
	int count, first[BUCKETS];
};

struct model *model_new(void)
{
	return raft_calloc(1, sizeof(struct model));
}

static int *bucket(struct model *model, const char *name)
{
	unsigned hash = 0;

	for (; *name; name++)
		hash = 31 * hash + (unsigned char)*name;
	return &model->first[hash % BUCKETS];
}

static struct known *key(struct model *model, const char *name)
{
	int i = *bucket(model, name);

	while (i > 0 && strcmp(model->known[i - 1].key, name) != 0)
		i = model->known[i - 1].next;
	return i > 0 ? &model->known[i - 1] : NULL;
}

static void create(struct model *model, const struct request *request)
{
	int *first = bucket(model, request->key);

	if (model->count % 64 == 0)
		model->known = raft_realloc(
			model->known, (size_t)(model->count + 64) * sizeof(*model->known));
	model->known[model->count] = (struct known){.version = 1, .next = *first};
	*first = model->count + 1;
	strcpy(model->known[model->count].key, request->key);
	strcpy(model->known[model->count++].value, request->value);
}

struct reply model_do(struct model *model, const struct request *request)
{
	struct known *known = key(model, request->key);
	struct reply reply = {0};

	if (!known) {
		if (request->op == PUT && request->version == 0)
			create(model, request);
		else
			reply.error = NO_KEY;
	} else if (request->op == GET) {
		strcpy(reply.value, known->value);
		reply.version = known->version;
	} else if (request->version != known->version) {
		reply.error = WRONG_VERSION;
	} else {
		strcpy(known->value, request->value);
		known->version++;
	}
	return reply;
}

void model_set_version(struct model *model, const char *name, int version)
{
	struct known *known = key(model, name);

	if (known)
		known->version = version;
}

const char *model_key(const struct model *model, int place)
{
	return place < model->count ? model->known[place].key : NULL;
}

bool same_reply(const struct request *request, const struct reply *a, const struct reply *b)
{
	if (a->error != b->error || request->op != GET || a->error != OK)
		return a->error == b->error;
	return a->version == b->version && strncmp(a->value, b->value, VALUE_ROOM) == 0;
}

const char *reply_text(const struct request *request, const struct reply *reply)
{
	static const char *const error[] = {
		"OK", "NO_KEY", "WRONG_VERSION", "MAYBE", "WRONG_LEADER", "WRONG_GROUP", "LATE"};
	static char texts[4][ESCAPED_BYTES + 60];
	static int next;
	char *text = texts[next++ % 4];

	if ((unsigned)reply->error >= sizeof(error) / sizeof(*error))
		snprintf(text, sizeof(texts[0]), "%d", (int)reply->error);
	else if (request->op == GET && reply->error == OK)
		snprintf(text, sizeof(texts[0]), "OK, \"%s\", version %d", value_text(reply->value),
			reply->version);
	else
		snprintf(text, sizeof(texts[0]), "%s", error[reply->error]);
	return text;
}

const char *request_text(const struct request *request)
{
	static const char *const move[] = {"FREEZE", "INSTALL", "DELETE"};
	static char texts[2][2 * ESCAPED_BYTES + 40];
	static int next;
	char *text = texts[next++ % 2];

	if (request->op == GET)
		snprintf(text, sizeof(texts[0]), "GET %s", key_text(request->key));
	else if (request->op == PUT)
		snprintf(text, sizeof(texts[0]), "PUT %s=\"%s\" (version %d)",
			key_text(request->key), value_text(request->value), request->version);
	else if (request->op >= FREEZE && request->op <= DELETE)
		snprintf(text, sizeof(texts[0]), "%s (shard %d, num %d)",
			move[request->op - FREEZE], request->shard, request->num);
	else
		snprintf(text, sizeof(texts[0]), "op %d", (int)request->op);
	return text;
}
