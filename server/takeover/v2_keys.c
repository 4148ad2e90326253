/* SPDX-License-Identifier: Apache-2.0 */
#include "server/takeover/v2_keys.h"

#include <string.h>

#include "server/base/log.h"
#include "server/base/util.h"
#include "server/takeover/etcd_request.h"

/* With this value of --v2-deprecation, etcd drops the keys, too. */
#define DROP_DATA "write-only-drop-data"

struct key_search {
	raft_index snapshot; /* the entries up to here are in the .snap file */
	uint64_t writes;
};

static enum wal_error count_write(void *arg, const struct wal_record *rec, struct wal_fault *fault)
{
	struct key_search *s = arg;
	struct raft_entry e;

	(void)fault;
	if (rec->type != WAL_RECORD_ENTRY || !wal_decode_entry(rec, s->snapshot, &e))
		return WAL_OK;
	if (e.index > s->snapshot && etcd_request_writes_v2_key(&e))
		s->writes++;
	raft_buf_unref(e.buf);
	return WAL_OK;
}

char *v2_keys_check(
	const struct config *cfg, const struct etcd_snap *snap, const struct wal_scan *log)
{
	struct key_search s = {.snapshot = snap->index};
	size_t saved_keys = json_object_size(snap->user_keys);
	struct wal_decoder decoder;
	struct wal_fault fault;

	if (wal_decoder_read(&decoder, &log->segments, count_write, &s, &fault) != WAL_OK)
		return xstrdup(fault.text);
	if (!saved_keys && !s.writes)
		return NULL;
	if (strcmp(cfg->v2_deprecation, DROP_DATA) != 0)
		return xstrdup(
			"keys were written to it by the v2 API, which this server lacks. If "
			"you still need such keys, start that etcd again, and copy them to the "
			"v3 API. To go on without them, add `--v2-deprecation=" DROP_DATA "`");
	log_warn("keys of the v2 API are left out: this server has the v3 API only",
		LOG_U64("top-level-keys", saved_keys), LOG_U64("later-writes", s.writes));
	return NULL;
}
