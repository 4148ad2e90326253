/* SPDX-License-Identifier: Apache-2.0 */
#include "server/etcdserver/members/v2_members.h"

#include <stdlib.h>
#include <string.h>

#include "server/base/json_text.h"

/* The text is a tree of nodes, each with its whole path. This begins one of those in dir. */
static void begin_node(struct strbuf *out, const char *dir, const char *name, size_t len)
{
	char *path = xasprintf("%s%.*s", dir, (int)len, name);

	if (out->data[out->len - 1] != '{') /* there is one before it */
		strbuf_putc(out, ',');
	json_text_string(out, name, len);
	strbuf_puts(out, ":{\"Path\":");
	json_text_string(out, path, strlen(path));
	strbuf_puts(out, ",\"CreatedIndex\":1,\"ModifiedIndex\":1,"
			 "\"ExpireTime\":\"0001-01-01T00:00:00Z\",\"Value\":");
	free(path);
}

static void put_leaf(struct strbuf *out, const char *dir, const char *name, size_t len,
	const char *value, size_t value_len)
{
	begin_node(out, dir, name, len);
	json_text_string(out, value, value_len);
	strbuf_puts(out, ",\"Children\":null}");
}

static void begin_dir(struct strbuf *out, const char *dir, const char *name, size_t len)
{
	begin_node(out, dir, name, len);
	strbuf_puts(out, "\"\",\"Children\":{");
}

static void end_dir(struct strbuf *out)
{
	strbuf_puts(out, "}}");
}

/* A member is a directory of two files. The database has one text with what stands in both, and
 * etcd takes of each what belongs there. */
static bool put_member(void *out, struct backend_value key, struct backend_value value)
{
	char *dir = xasprintf("/0/members/%.*s/", (int)key.len, (const char *)key.data);

	begin_dir(out, "/0/members/", key.data, key.len);
	put_leaf(out, dir, "raftAttributes", 14, value.data, value.len);
	put_leaf(out, dir, "attributes", 10, value.data, value.len);
	end_dir(out);
	free(dir);
	return true;
}

static bool put_removed(void *out, struct backend_value key, struct backend_value value)
{
	(void)value;
	put_leaf(out, "/0/removed_members/", key.data, key.len, "", 0);
	return true;
}

static bool put_version(void *out, struct backend_value key, struct backend_value value)
{
	if (key.len == 14 && memcmp(key.data, "clusterVersion", 14) == 0)
		put_leaf(out, "/0/", "version", 7, value.data, value.len);
	return true;
}

bool v2_members_write(struct backend_view *view, struct strbuf *out)
{
	strbuf_puts(out, "{\"Root\":{\"Path\":\"/\",\"CreatedIndex\":0,\"ModifiedIndex\":0,"
			 "\"ExpireTime\":\"0001-01-01T00:00:00Z\",\"Value\":\"\",\"Children\":{");
	begin_dir(out, "/", "0", 1);
	begin_dir(out, "/0/", "members", 7);
	bool ok = backend_view_for_each(view, BACKEND_MEMBERS, put_member, NULL, out);
	end_dir(out);
	begin_dir(out, "/0/", "removed_members", 15);
	ok = ok && backend_view_for_each(view, BACKEND_MEMBERS_REMOVED, put_removed, NULL, out);
	end_dir(out);
	ok = ok && backend_view_for_each(view, BACKEND_CLUSTER, put_version, NULL, out);
	end_dir(out);
	begin_dir(out, "/", "1", 1);
	end_dir(out);
	strbuf_puts(out, "}},\"CurrentIndex\":1,\"CurrentVersion\":2}");
	return ok;
}
