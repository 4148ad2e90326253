/* SPDX-License-Identifier: Apache-2.0 */
/* The format json. */
#include "client/print/printer.h"

#include <inttypes.h>
#include <string.h>

#include "client/print/json.h"

static void json_line(struct ctl *ctl, const struct strbuf *t)
{
	fwrite(t->data, 1, t->len, ctl->out);
	putc('\n', ctl->out);
}

static void json_reply(struct ctl *ctl, const ProtobufCMessage *m)
{
	struct strbuf *t = pool_text(ctl->pool);

	json_message(t, m, false);
	json_line(ctl, t);
}

/* json_members prints a reply about members. With --hex, ids are in hexadecimal, as other commands
 * expect them. */
static void json_members(struct ctl *ctl, const ProtobufCMessage *m)
{
	struct strbuf *t = pool_text(ctl->pool);

	json_message(t, m, flag_bool(&ctl->flags, "hex"));
	json_line(ctl, t);
}

/* --- answers that etcd's client keeps in structs of its own ------------------------ */

/* json_header opens an object, and appends the header's fields. */
static void json_header(struct strbuf *t, const ProtobufCMessage *m)
{
	const Etcdserverpb__ResponseHeader *header = printer_of_header(m);

	if (!header) {
		strbuf_putc(t, '{');
		return;
	}
	json_message(t, &header->base, false);
	t->data[--t->len] = '\0'; /* remove the closing brace */
	if (t->len > 1)
		strbuf_putc(t, ',');
}

/* json_flat prints the header's fields and those that are named, also if they are zero. */
static void json_flat(struct ctl *ctl, const ProtobufCMessage *m, const char *names)
{
	struct strbuf *t = pool_text(ctl->pool);
	const char *name;

	json_header(t, m);
	while ((name = printer_name(ctl->pool, &names))) {
		const ProtobufCFieldDescriptor *f = printer_field(m, name);
		size_t n;
		const void *values = json_values(m, f, &n);

		strbuf_printf(t, "\"%s\":", name);
		if (f->label != PROTOBUF_C_LABEL_REPEATED)
			json_value(t, f->type, values, false);
		else if (n)
			json_list(t, f->type, values, n, false);
		else
			strbuf_puts(t, "null");
		strbuf_putc(t, *names ? ',' : '}');
	}
	json_line(ctl, t);
}

static void json_lease_leases(struct ctl *ctl, const ProtobufCMessage *m)
{
	const Etcdserverpb__LeaseLeasesResponse *r = (const void *)m;
	struct strbuf *t = pool_text(ctl->pool);

	json_header(t, m);
	strbuf_puts(t, "\"leases\":[");
	for (size_t i = 0; i < r->n_leases; i++)
		strbuf_printf(t, "%s{\"id\":%" PRId64 "}", i ? "," : "", r->leases[i]->id);
	strbuf_puts(t, "]}");
	json_line(ctl, t);
}

static void json_watch(struct ctl *ctl, const ProtobufCMessage *m)
{
	const Etcdserverpb__WatchResponse *r = (const void *)m;
	struct strbuf *t = pool_text(ctl->pool);

	strbuf_puts(t, "{\"Header\":");
	json_message(t, &printer_header(r->header)->base, false);
	strbuf_puts(t, ",\"Events\":");
	json_list(t, PROTOBUF_C_TYPE_MESSAGE, r->events, r->n_events, false);
	strbuf_printf(t, ",\"CompactRevision\":%" PRId64 ",\"Canceled\":%s,\"Created\":%s}",
		r->compact_revision, r->canceled ? "true" : "false", r->created ? "true" : "false");
	json_line(ctl, t);
}

static const struct printer_row json_rows[] = {
	{&etcdserverpb__lease_grant_response__descriptor, NULL, "ID TTL Error"},
	{&etcdserverpb__lease_keep_alive_response__descriptor, NULL, "ID TTL"},
	{&etcdserverpb__lease_time_to_live_response__descriptor, NULL, "id ttl granted-ttl keys"},
	{&etcdserverpb__lease_leases_response__descriptor, json_lease_leases, NULL},
	{&etcdserverpb__watch_response__descriptor, json_watch, NULL},
	{&etcdserverpb__member_add_response__descriptor, json_members, NULL},
	{&etcdserverpb__member_remove_response__descriptor, json_members, NULL},
	{&etcdserverpb__member_update_response__descriptor, json_members, NULL},
	{&etcdserverpb__member_promote_response__descriptor, json_members, NULL},
	{&etcdserverpb__member_list_response__descriptor, json_members, NULL},
	{0},
};

const struct printer printer_json = {
	.name = "json", .rows = json_rows, .words = json_flat, .message = json_reply};
