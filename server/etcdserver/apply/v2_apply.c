/* SPDX-License-Identifier: Apache-2.0 */
#include "server/etcdserver/apply/v2_apply.h"

#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#include "server/base/log.h"
#include "server/etcdserver/apply/member_apply.h"

static bool has_method(const Etcdserverpb__Request *r, const char *method)
{
	return strcmp(r->method, method) == 0;
}

static bool parse_attributes_path(const char *path, uint64_t *member)
{
	int end = 0;

	if (sscanf(path, "/0/members/%" SCNx64 "/attributes%n", member, &end) != 1)
		return false;
	return end > 0 && path[end] == '\0';
}

bool v2_apply(struct applier *a, const Etcdserverpb__Request *r)
{
	uint64_t member;

	if (has_method(r, "PUT") && parse_attributes_path(r->path, &member))
		return member_apply_attributes_json(a, r->id, member, r->val) != RPC_MALFORMED;
	if (has_method(r, "PUT") && strcmp(r->path, "/0/version") == 0) {
		member_apply_version(a, r->val);
		return true;
	}
	if (has_method(r, "PUT") || has_method(r, "POST") || has_method(r, "DELETE")) {
		log_warn("skipped a change by the v2 API: this server has the v3 API only",
			LOG_U64("index", a->index), LOG_STR("path", r->path));
		return true;
	}
	/* etcd 3.4 logs a QGET for each /health. A leader logs SYNC while a v2 key has a TTL. */
	return has_method(r, "QGET") || has_method(r, "SYNC");
}
