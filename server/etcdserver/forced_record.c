/* SPDX-License-Identifier: Apache-2.0 */
#include "server/etcdserver/forced_record.h"

#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "server/base/dirs.h"
#include "server/base/disk.h"
#include "server/base/log.h"
#include "server/base/shell_quote.h"
#include "server/etcdserver/force_new_cluster.h"
#include "server/etcdserver/internal.h"

static constexpr size_t RECORD_MAX_BYTES = 1 << 20;

struct record {
	uint64_t id; /* 0: the record counts for any data */
	char *urls;  /* nullptr: unknown */
};

/* Ownership: the caller frees the URLs. */
static struct record read_record(const char *path)
{
	struct strbuf text = {};
	struct record r = {};

	if (!disk_read(path, RECORD_MAX_BYTES, &text)) {
		char *rest;
		uint64_t id = strtoull(text.data, &rest, 16);
		const char *line_end = strchr(rest, '\n');

		if (*rest == ' ' && line_end)
			r = (struct record){id, xmemdup(rest + 1, (size_t)(line_end - rest - 1))};
	}
	strbuf_free(&text);
	return r;
}

static char *advertised_urls(const struct etcdserver *s)
{
	const struct config_urls *urls = &s->cfg->initial_advertise_peer_urls;

	return config_urls_join(urls->texts, urls->n, ",");
}

static bool is_listed_at(const struct etcdserver *s, const char *url)
{
	for (size_t i = 0; i < s->members.n; i++) {
		const struct member *m = &s->members.members[i];

		for (char *const *own = m->peer_urls; m->id == s->member_id && own && *own; own++)
			if (strcmp(*own, url) == 0)
				return true;
	}
	return false;
}

/* Reports whether this start has an address that neither the record nor the cluster knows. */
static bool has_moved(const struct etcdserver *s, struct record r)
{
	char *urls = advertised_urls(s);
	bool differs = r.urls && strcmp(r.urls, urls) != 0;

	free(urls);
	return differs && !is_listed_at(s, s->cfg->initial_advertise_peer_urls.texts[0]);
}

/* A copy must not join the cluster as the original member, and the original must not expel the
 * others. Only the operator knows which of the two this is. */
static char *refuse_moved(const char *path, struct record r)
{
	char *quoted = shell_quote(path);
	char *refusal = xasprintf(
		"--force-new-cluster: this data was already forced, by the member at %s, and other "
		"members have joined since. If this is that member, remove the flag. If this is a "
		"copy, which must become a cluster of its own, run `rm %s`, and start again",
		r.urls, quoted);

	free(quoted);
	return refusal;
}

char *forced_record_judge(struct etcdserver *s, const char *path, const struct wal_contents *c)
{
	if (!s->cfg->force_new_cluster)
		return nullptr;

	char *refusal = nullptr;
	struct record r = read_record(path);
	bool counts = dirs_exists(path) && (!r.id || r.id == kvstore_forced_start(s->kv));

	/* Nothing else can undo the addition of a second member that never starts. */
	if (!counts || force_new_cluster_awaits_second_member(&s->members, s->member_id, c))
		s->peers.is_forced = true;
	else if (has_moved(s, r) && force_new_cluster_has_others(&s->members, s->member_id, c))
		refusal = refuse_moved(path, r);
	else
		log_warn(
			"--force-new-cluster is ignored, because the last start had it, too. Remove "
			"it from the settings. To force another new cluster, delete this file, and "
			"start again",
			LOG_STR("path", path));
	free(r.urls);
	return refusal;
}

/* A crash or a full disk may leave a part of the line, or nothing. That record still counts. */
static bool write_record(const char *path, struct record r)
{
	int fd = TEMP_FAILURE_RETRY(open(path, O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0600));

	if (fd < 0)
		return false;
	if (r.id)
		dprintf(fd, "%" PRIx64 " %s\n", r.id, r.urls);
	TEMP_FAILURE_RETRY(fsync(fd));
	close(fd);
	return dirs_sync_name(path);
}

/* Returns: the id that the database durably has; 0 if its disk fails. */
static uint64_t save_id(struct etcdserver *s, const char *path)
{
	struct record old = read_record(path);

	free(old.urls);
	if (!s->peers.is_forced && old.id && old.id == kvstore_forced_start(s->kv))
		return old.id;

	uint64_t id = util_random();
	kvstore_put_forced_start(s->backend, id);
	return backend_sync(s->backend) ? id : 0;
}

bool forced_record_update(struct etcdserver *s, const char *path)
{
	bool ok = true;

	if (s->cfg->force_new_cluster) {
		struct record r = {save_id(s, path), advertised_urls(s)};

		s->peers.forced_start = r.id;
		ok = write_record(path, r);
		free(r.urls);
	} else if (dirs_exists(path)) {
		ok = unlink(path) == 0 && dirs_sync_name(path);
	}
	return ok;
}
