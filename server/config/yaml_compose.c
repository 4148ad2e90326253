/* SPDX-License-Identifier: Apache-2.0 */
#include "server/config/yaml_compose.h"

#include <stdlib.h>
#include <string.h>

#include "server/base/util.h"

/* libyaml numbers the nodes of a document from 1. Here, 0 means no node. */
struct anchor {
	struct anchor *older;
	char *name;
	int node;
};

/* A sequence or mapping whose end is still to come. */
struct collection {
	struct collection *outer;
	int node;
	int key; /* of a mapping: the key that waits for its value */
};

struct composer {
	yaml_document_t *doc;
	struct anchor *anchors;  /* newest first */
	struct collection *open; /* innermost first */
};

static int find_anchor(const struct composer *c, const yaml_char_t *name)
{
	for (const struct anchor *a = c->anchors; a; a = a->older)
		if (strcmp(a->name, (const char *)name) == 0)
			return a->node;
	return 0;
}

static void add_anchor(struct composer *c, const yaml_char_t *name, int node)
{
	struct anchor *a = xmalloc(sizeof *a);

	*a = (struct anchor){c->anchors, xstrdup((const char *)name), node};
	c->anchors = a;
}

static void open_collection(struct composer *c, int node)
{
	struct collection *inner = xmalloc(sizeof *inner);

	*inner = (struct collection){.outer = c->open, .node = node};
	c->open = inner;
}

static void close_collection(struct composer *c)
{
	struct collection *inner = c->open;

	c->open = inner->outer;
	free(inner);
}

/* Makes node the next item, key or value of the open collection. */
static bool attach(struct composer *c, int node)
{
	struct collection *parent = c->open;

	if (!parent)
		return true;
	if (yaml_document_get_node(c->doc, parent->node)->type == YAML_SEQUENCE_NODE)
		return yaml_document_append_sequence_item(c->doc, parent->node, node);

	int key = parent->key;
	parent->key = key ? 0 : node;
	return !key || yaml_document_append_mapping_pair(c->doc, parent->node, key, node);
}

/* Enters a node that the event has just added to the document. */
static bool enter(struct composer *c, const yaml_event_t *e, const yaml_char_t *anchor, int node)
{
	if (!node || !attach(c, node))
		return false;
	yaml_document_get_node(c->doc, node)->start_mark = e->start_mark;
	if (anchor)
		add_anchor(c, anchor, node);
	if (e->type != YAML_SCALAR_EVENT)
		open_collection(c, node);
	return true;
}

static int add_scalar(struct composer *c, const yaml_event_t *e)
{
	yaml_char_t *tag = e->data.scalar.tag;

	if (tag && strcmp((const char *)tag, "!") == 0) /* it names no type */
		tag = NULL;
	return yaml_document_add_scalar(c->doc, tag, e->data.scalar.value,
		(int)e->data.scalar.length, e->data.scalar.style);
}

static bool take_event(struct composer *c, const yaml_event_t *e)
{
	int node;

	switch (e->type) {
	case YAML_ALIAS_EVENT:
		node = find_anchor(c, e->data.alias.anchor);
		return node && attach(c, node);
	case YAML_SCALAR_EVENT:
		return enter(c, e, e->data.scalar.anchor, add_scalar(c, e));
	case YAML_SEQUENCE_START_EVENT:
		node = yaml_document_add_sequence(c->doc, NULL, YAML_ANY_SEQUENCE_STYLE);
		return enter(c, e, e->data.sequence_start.anchor, node);
	case YAML_MAPPING_START_EVENT:
		node = yaml_document_add_mapping(c->doc, NULL, YAML_ANY_MAPPING_STYLE);
		return enter(c, e, e->data.mapping_start.anchor, node);
	case YAML_SEQUENCE_END_EVENT:
	case YAML_MAPPING_END_EVENT:
		close_collection(c);
		return true;
	default:
		return true;
	}
}

static bool take_events(struct composer *c, yaml_parser_t *parser)
{
	bool ok = true;

	for (bool ended = false; ok && !ended;) {
		yaml_event_t e;

		if (!yaml_parser_parse(parser, &e))
			return false;
		ok = take_event(c, &e);
		if (!ok) {
			parser->problem =
				e.type == YAML_ALIAS_EVENT ? "found undefined alias" : NULL;
			parser->problem_mark = e.start_mark;
		}
		ended = e.type == YAML_DOCUMENT_END_EVENT || e.type == YAML_STREAM_END_EVENT;
		yaml_event_delete(&e);
	}
	return ok;
}

bool config_yaml_compose(yaml_parser_t *parser, yaml_document_t *doc)
{
	struct composer c = {.doc = doc};

	if (!yaml_document_initialize(doc, NULL, NULL, NULL, 1, 1))
		return false;

	bool ok = take_events(&c, parser);
	while (c.open)
		close_collection(&c);
	for (struct anchor *a = c.anchors, *older; a; a = older) {
		older = a->older;
		free(a->name);
		free(a);
	}
	if (!ok)
		yaml_document_delete(doc);
	return ok;
}
