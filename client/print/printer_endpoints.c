/* SPDX-License-Identifier: Apache-2.0 */
/* Prints the health, status or hash of each endpoint, in all formats. */
#include <inttypes.h>

#include "client/go_text.h"
#include "client/print/json.h"
#include "client/print/printer.h"

/* --- health ----------------------------------------------------------------------- */

static void health_simple(struct ctl *ctl, const struct endpoint_health *h)
{
	if (h->error)
		fprintf(ctl->err, "%s is unhealthy: failed to commit proposal: %s\n", h->endpoint,
			h->error);
	else
		fprintf(ctl->out, "%s is healthy: successfully committed proposal: took = %s\n",
			h->endpoint, h->took);
}

static void health_fields(struct ctl *ctl, const struct endpoint_health *h)
{
	fprintf(ctl->out, "\"Endpoint\" : %s\n\"Health\" : %s\n\"Took\" : %s\n\"Error\" : %s\n\n",
		go_quoted(ctl->pool, h->endpoint), h->health ? "true" : "false", h->took,
		h->error ? h->error : "");
}

static void health_json(struct strbuf *t, const struct endpoint_health *h)
{
	strbuf_puts(t, "{\"endpoint\":");
	json_string(t, h->endpoint);
	strbuf_printf(t, ",\"health\":%s,\"took\":", h->health ? "true" : "false");
	json_string(t, h->took);
	if (h->error) {
		strbuf_puts(t, ",\"error\":");
		json_string(t, h->error);
	}
	strbuf_putc(t, '}');
}

static struct printer_cells health_row(const struct endpoint_health *h)
{
	return (struct printer_cells){{
		{"endpoint", h->endpoint},
		{"health", h->health ? "true" : "false"},
		{"took", h->took},
		{"error", h->error ? h->error : ""},
	}};
}

int printer_health(struct ctl *ctl, const struct endpoint_health *h, size_t n)
{
	struct printer_cells *rows = pool_alloc(ctl->pool, (n + 1) * sizeof(*rows));
	struct strbuf *t = pool_text(ctl->pool);

	if (ctl->printer == &printer_protobuf)
		return printer_cannot(ctl);
	rows[0] = health_row(&(struct endpoint_health){0});
	for (size_t i = 0; i < n; i++) {
		rows[i] = health_row(&h[i]);
		strbuf_puts(t, i ? "," : "");
		health_json(t, &h[i]);
		if (ctl->printer == &printer_simple)
			health_simple(ctl, &h[i]);
		else if (ctl->printer == &printer_fields)
			health_fields(ctl, &h[i]);
	}
	if (ctl->printer == &printer_json)
		fprintf(ctl->out, "[%s]\n", t->data);
	else if (ctl->printer == &printer_table)
		printer_rows(ctl, rows, n);
	return CTL_OK;
}

/* --- answers ---------------------------------------------------------------------- */

/* How answers of one type are printed. */
struct replies {
	const char *name; /* in JSON */
	struct printer_cells (*row)(struct pool *p, const struct endpoint_reply *e);
	void (*fields)(struct ctl *ctl, const struct endpoint_reply *e);
	struct endpoint_reply none; /* for the headings of a table without rows */
};

static int replies_print(
	struct ctl *ctl, const struct replies *kind, const struct endpoint_reply *list, size_t n)
{
	struct printer_cells *rows = pool_alloc(ctl->pool, (n + 1) * sizeof(*rows));
	struct strbuf *t = pool_text(ctl->pool);

	if (ctl->printer == &printer_protobuf)
		return printer_cannot(ctl);
	rows[0] = kind->row(ctl->pool, &kind->none);
	for (size_t i = 0; i < n; i++) {
		rows[i] = kind->row(ctl->pool, &list[i]);
		strbuf_puts(t, i ? ",{\"Endpoint\":" : "{\"Endpoint\":");
		json_string(t, list[i].endpoint);
		strbuf_printf(t, ",\"%s\":", kind->name);
		json_message(t, list[i].reply, false);
		strbuf_putc(t, '}');
		if (ctl->printer == &printer_fields)
			kind->fields(ctl, &list[i]);
	}
	if (ctl->printer == &printer_json)
		fprintf(ctl->out, "[%s]\n", t->data);
	else if (ctl->printer != &printer_fields)
		printer_rows(ctl, rows, n);
	return CTL_OK;
}

/* The columns from STORAGE VERSION on were added later, so they come last. */
static struct printer_cells status_row(struct pool *p, const struct endpoint_reply *e)
{
	const Etcdserverpb__StatusResponse *r = (const void *)e->reply;
	const Etcdserverpb__DowngradeInfo *down = r->downgradeinfo;
	uint64_t member = printer_header(r->header)->member_id;
	int unused = r->dbsize > 0 ? (int)(100 - r->dbsizeinuse * 100 / r->dbsize) : 0;

	return (struct printer_cells){{
		{"endpoint", e->endpoint},
		{"ID", pool_printf(p, "%" PRIx64, member)},
		{"version", r->version},
		{"db size", printer_size(p, (uint64_t)r->dbsize)},
		{"is leader", r->leader == member ? "true" : "false"},
		{"is learner", r->islearner ? "true" : "false"},
		{"raft term", pool_printf(p, "%" PRIu64, r->raftterm)},
		{"raft index", pool_printf(p, "%" PRIu64, r->raftindex)},
		{"raft applied index", pool_printf(p, "%" PRIu64, r->raftappliedindex)},
		{"errors", printer_join(p, r->errors, r->n_errors, ", ")},
		{"storage version", r->storageversion},
		{"in use", printer_size(p, (uint64_t)r->dbsizeinuse)},
		{"percentage not in use", pool_printf(p, "%d%%", unused)},
		{"quota", printer_size(p, (uint64_t)r->dbsizequota)},
		{"downgrade target version", down ? down->targetversion : ""},
		{"downgrade enabled", down && down->enabled ? "true" : "false"},
	}};
}

static void status_fields(struct ctl *ctl, const struct endpoint_reply *e)
{
	static const Etcdserverpb__DowngradeInfo none = ETCDSERVERPB__DOWNGRADE_INFO__INIT;
	const Etcdserverpb__StatusResponse *r = (const void *)e->reply;

	printer_fields.words(
		ctl, e->reply, "Version DBSize #Leader IsLearner RaftIndex RaftAppliedIndex");
	fprintf(ctl->out, "\"Errors\" : [%s]\n\"Endpoint\" : %s\n",
		printer_join(ctl->pool, r->errors, r->n_errors, " "),
		go_quoted(ctl->pool, e->endpoint));
	printer_print_fields(ctl, "", e->reply, "StorageVersion DBSizeInUse DBSizeQuota");
	printer_print_fields(ctl, "Downgrade",
		r->downgradeinfo ? &r->downgradeinfo->base : &none.base, "TargetVersion Enabled .");
}

int printer_status(struct ctl *ctl, const struct endpoint_reply *list, size_t n)
{
	static const Etcdserverpb__StatusResponse none = ETCDSERVERPB__STATUS_RESPONSE__INIT;
	static const struct replies kind = {"Status", status_row, status_fields, {"", &none.base}};

	return replies_print(ctl, &kind, list, n);
}

static struct printer_cells hashkv_row(struct pool *p, const struct endpoint_reply *e)
{
	const Etcdserverpb__HashKVResponse *r = (const void *)e->reply;

	return (struct printer_cells){{
		{"endpoint", e->endpoint},
		{"hash", pool_printf(p, "%" PRIu32, r->hash)},
		{"hash_revision", pool_printf(p, "%" PRId64, r->hash_revision)},
	}};
}

static void hashkv_fields(struct ctl *ctl, const struct endpoint_reply *e)
{
	printer_print_fields(ctl, "", &printer_header(printer_of_header(e->reply))->base,
		"ClusterID MemberID Revision RaftTerm");
	fprintf(ctl->out, "\"Endpoint\" : %s\n", go_quoted(ctl->pool, e->endpoint));
	printer_print_fields(ctl, "", e->reply, "Hash HashRevision .");
}

int printer_hashkv(struct ctl *ctl, const struct endpoint_reply *list, size_t n)
{
	static const Etcdserverpb__HashKVResponse none = ETCDSERVERPB__HASH_KVRESPONSE__INIT;
	static const struct replies kind = {"HashKV", hashkv_row, hashkv_fields, {"", &none.base}};

	return replies_print(ctl, &kind, list, n);
}
