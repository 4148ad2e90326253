/* SPDX-License-Identifier: Apache-2.0 */
#include "client/print/printer.h"

#include <assert.h>
#include <string.h>
#include <strings.h>

#include "client/print/json.h"
#include "client/print/table.h"

const struct printer *printer_find(const char *name)
{
	static const struct printer *const printers[] = {
		&printer_simple, &printer_json, &printer_fields, &printer_table, &printer_protobuf};

	for (size_t i = 0; i < ARRAY_SIZE(printers); i++)
		if (strcmp(printers[i]->name, name) == 0)
			return printers[i];
	return NULL;
}

int printer_cannot(struct ctl *ctl)
{
	return ctl_fail(
		ctl, CTL_BAD_FEATURE, "%s not supported as output format", ctl->printer->name);
}

/* printer_cannot_marshal prints etcdctl's error for a reply that it can't marshal. */
static int printer_cannot_marshal(struct ctl *ctl, const ProtobufCMessage *m)
{
	const ProtobufCMessage *h = &printer_header(printer_of_header(m))->base;
	struct strbuf *t = pool_text(ctl->pool);

	for (unsigned i = 0; i < h->descriptor->n_fields; i++) {
		const ProtobufCFieldDescriptor *f = &h->descriptor->fields[i];
		size_t n;
		const void *value = json_values(h, f, &n);

		if (n == 0)
			continue;
		strbuf_printf(t, "%s:", f->name);
		json_value(t, f->type, value, false);
		strbuf_putc(t, ' ');
	}
	return ctl_fail(ctl, CTL_BAD_FEATURE, "marshal unsupported for type clientv3.%s ({%s})",
		m->descriptor->short_name, t->data);
}

int printer_reply(struct ctl *ctl, const ProtobufCMessage *m)
{
	const struct printer_row *r = ctl->printer->rows;

	while (r->type && r->type != m->descriptor)
		r++;
	if (r->print)
		r->print(ctl, m);
	else if (r->text)
		ctl->printer->words(ctl, m, r->text);
	else if (r->type)
		return printer_cannot_marshal(ctl, m);
	else if (ctl->printer->message)
		ctl->printer->message(ctl, m);
	else
		return printer_cannot(ctl);
	return CTL_OK;
}

/* --- rows ------------------------------------------------------------------------- */

void printer_rows(struct ctl *ctl, const struct printer_cells *rows, size_t n)
{
	if (ctl->printer == &printer_table) {
		table_print(ctl, rows, n);
		return;
	}
	for (size_t i = 0; i < n; i++) {
		for (const struct printer_cell *c = rows[i].cells; c->heading; c++)
			fprintf(ctl->out, "%s%s", c > rows[i].cells ? ", " : "", c->text);
		putc('\n', ctl->out);
	}
}

int printer_record(struct ctl *ctl, const struct printer_value *values, size_t n)
{
	struct printer_cells row = {0};

	assert(n <= PRINTER_COLUMNS);
	if (ctl->printer == &printer_protobuf)
		return printer_cannot(ctl);
	for (size_t i = 0; i < n; i++) {
		const struct printer_value *v = &values[i];
		bool number = *v->value && !v->value[strspn(v->value, "-0123456789")];

		row.cells[i] = (struct printer_cell){v->heading, v->text};
		if (ctl->printer == &printer_json) /* a version needs quotes */
			fprintf(ctl->out, number ? "%s\"%s\":%s%s" : "%s\"%s\":\"%s\"%s",
				i ? "," : "{", v->json, v->value, i + 1 < n ? "" : "}\n");
		else if (ctl->printer == &printer_fields)
			fprintf(ctl->out, "\"%s\" : %s\n", v->field, v->value);
	}
	if (ctl->printer == &printer_simple || ctl->printer == &printer_table)
		printer_rows(ctl, &row, 1);
	return CTL_OK;
}

static struct printer_cells printer_member(struct pool *p, const Etcdserverpb__Member *m)
{
	return (struct printer_cells){{
		{"ID", pool_printf(p, "%llx", (unsigned long long)m->id)},
		{"Status", *m->name ? "started" : "unstarted"},
		{"Name", m->name},
		{"Peer Addrs", printer_join(p, m->peerurls, m->n_peerurls, ",")},
		{"Client Addrs", printer_join(p, m->clienturls, m->n_clienturls, ",")},
		{"Is Learner", m->islearner ? "true" : "false"},
	}};
}

void printer_members(struct ctl *ctl, const ProtobufCMessage *m)
{
	static const Etcdserverpb__Member none = ETCDSERVERPB__MEMBER__INIT;
	const Etcdserverpb__MemberListResponse *r = (const void *)m;
	struct printer_cells *rows = pool_alloc(ctl->pool, (r->n_members + 1) * sizeof(*rows));

	rows[0] = printer_member(ctl->pool, &none);
	for (size_t i = 0; i < r->n_members; i++)
		rows[i] = printer_member(ctl->pool, r->members[i]);
	printer_rows(ctl, rows, r->n_members);
}

static const struct printer_row table_rows[] = {
	{&etcdserverpb__member_list_response__descriptor, printer_members, NULL},
	{0},
};

const struct printer printer_table = {.name = "table", .rows = table_rows};

/* --- words ------------------------------------------------------------------------ */

const char *printer_enum(const ProtobufCEnumDescriptor *type, int value)
{
	const ProtobufCEnumValue *v = protobuf_c_enum_descriptor_get_value(type, value);

	return v ? v->name : "UNKNOWN";
}

const char *printer_join(struct pool *p, char *const *list, size_t n, const char *separator)
{
	struct strbuf *t = pool_text(p);

	for (size_t i = 0; i < n; i++)
		strbuf_printf(t, "%s%s", i ? separator : "", list[i]);
	return t->data;
}

const char *printer_size(struct pool *p, uint64_t bytes)
{
	static const char *const units[] = {"B", "kB", "MB", "GB", "TB", "PB", "EB"};
	uint64_t scale = 1, tenths;
	size_t unit = 0;

	if (bytes < 10)
		return pool_printf(p, "%llu B", (unsigned long long)bytes);
	for (; bytes / scale >= 1000 && unit + 1 < ARRAY_SIZE(units); unit++)
		scale *= 1000;
	/* round to tenths; from 10 on, printf rounds again, half to even */
	tenths = (uint64_t)((double)bytes / (double)scale * 10 + 0.5);
	return pool_printf(
		p, tenths < 100 ? "%.1f %s" : "%.0f %s", (double)tenths / 10, units[unit]);
}

/* --- messages --------------------------------------------------------------------- */

const Etcdserverpb__ResponseHeader *printer_header(const Etcdserverpb__ResponseHeader *h)
{
	static const Etcdserverpb__ResponseHeader zero = ETCDSERVERPB__RESPONSE_HEADER__INIT;

	return h ? h : &zero;
}

const Etcdserverpb__ResponseHeader *printer_of_header(const ProtobufCMessage *m)
{
	const ProtobufCFieldDescriptor *f =
		protobuf_c_message_descriptor_get_field_by_name(m->descriptor, "header");

	if (!f)
		return NULL;
	return *(const Etcdserverpb__ResponseHeader *const *)((const char *)m + f->offset);
}

const ProtobufCMessage *printer_of_op(const Etcdserverpb__ResponseOp *op)
{
	switch (op->response_case) {
	case ETCDSERVERPB__RESPONSE_OP__RESPONSE_RESPONSE_RANGE:
		return &op->response_range->base;
	case ETCDSERVERPB__RESPONSE_OP__RESPONSE_RESPONSE_PUT:
		return &op->response_put->base;
	case ETCDSERVERPB__RESPONSE_OP__RESPONSE_RESPONSE_DELETE_RANGE:
		return &op->response_delete_range->base;
	default:
		return NULL;
	}
}

/* printer_is tells whether name matches a field's name; see printer_field(). */
static bool printer_is(const char *name, const char *field)
{
	for (; *name; name++) {
		if (*name == '-')
			continue;
		field += *field == '_';
		if (strncasecmp(name, field++, 1) != 0)
			return false;
	}
	return !*field || strcmp(field, "s") == 0;
}

const ProtobufCFieldDescriptor *printer_field(const ProtobufCMessage *m, const char *name)
{
	const ProtobufCFieldDescriptor *f = m->descriptor->fields;

	while (!printer_is(name, f->name)) {
		f++;
		assert(f < m->descriptor->fields + m->descriptor->n_fields);
	}
	return f;
}

const char *printer_name(struct pool *p, const char **names)
{
	size_t len = strcspn(*names, " ");
	const char *name = len ? pool_strndup(p, *names, len) : NULL;

	*names += len + ((*names)[len] == ' ');
	return name;
}

/* --- the format protobuf ---------------------------------------------------------- */

/* protobuf_reply writes the message itself, for programs that read it. */
static void protobuf_reply(struct ctl *ctl, const ProtobufCMessage *m)
{
	size_t len = protobuf_c_message_get_packed_size(m);
	uint8_t *bytes = pool_alloc(ctl->pool, len);

	protobuf_c_message_pack(m, bytes);
	fwrite(bytes, 1, len, ctl->out);
}

/* protobuf_header writes only the header of a lease reply, as etcdctl does: the header is the only
 * protobuf message in clientv3's lease structs. */
static void protobuf_header(struct ctl *ctl, const ProtobufCMessage *m)
{
	protobuf_reply(ctl, &printer_header(printer_of_header(m))->base);
}

/* protobuf_watch clears the fields that etcdctl does not write. */
static void protobuf_watch(struct ctl *ctl, const ProtobufCMessage *m)
{
	Etcdserverpb__WatchResponse r = *(const Etcdserverpb__WatchResponse *)(const void *)m;

	r.watch_id = 0;
	r.fragment = false;
	r.cancel_reason = (char *)protobuf_c_empty_string;
	protobuf_reply(ctl, &r.base);
}

static const struct printer_row protobuf_rows[] = {
	{&etcdserverpb__lease_grant_response__descriptor, protobuf_header, NULL},
	{&etcdserverpb__lease_keep_alive_response__descriptor, protobuf_header, NULL},
	{&etcdserverpb__lease_time_to_live_response__descriptor, protobuf_header, NULL},
	{&etcdserverpb__lease_leases_response__descriptor, protobuf_header, NULL},
	{&etcdserverpb__lease_revoke_response__descriptor, NULL, NULL},
	{&etcdserverpb__watch_response__descriptor, protobuf_watch, NULL},
	{0},
};

const struct printer printer_protobuf = {
	.name = "protobuf", .rows = protobuf_rows, .message = protobuf_reply};
