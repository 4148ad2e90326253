/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The format fields: a line "Name" : value for each field of an answer.
 *
 * The table at the end lists the printed fields of each type, in order. Nested messages have
 * their own rows. A name may have a mark in front:
 *     #  the id of something: in hexadecimal with --hex
 *     ?  left out if it is zero
 *     .  no name, but an empty line
 */
#include "client/print/printer.h"

#include <string.h>

#include "client/go_text.h"
#include "client/print/json.h"
#include "server/api/message_fields.h"

/* fields_names returns the names of the fields that are printed for a type. */
static const char *fields_names(const ProtobufCMessageDescriptor *type)
{
	const struct printer_row *r = printer_fields.rows;

	while (r->type != type)
		r++;
	return r->text;
}

/* fields_value prints the value of type f at v. */
static void fields_value(struct ctl *ctl, const char *prefix, const char *name,
	const ProtobufCFieldDescriptor *f, const void *v, bool hex)
{
	const char *const *string = v;
	const ProtobufCBinaryData *bytes = v;
	struct strbuf line = {};
	struct strbuf *t = &line;

	strbuf_putc(t, '"');
	strbuf_puts(t, prefix);
	strbuf_puts(t, name);
	strbuf_puts(t, "\" : ");
	if (f->descriptor == &authpb__permission__type__descriptor)
		strbuf_putc(t, ' '); /* etcdctl prints an extra space here */
	if (f->type == PROTOBUF_C_TYPE_ENUM)
		strbuf_puts(t, printer_enum(f->descriptor, *(const int *)v));
	else if (f->type == PROTOBUF_C_TYPE_STRING)
		strbuf_quote(t, *string, strlen(*string));
	else if (f->type == PROTOBUF_C_TYPE_BYTES)
		strbuf_quote(t, bytes->data, bytes->len);
	else if (hex)
		strbuf_printf(t, f->type == PROTOBUF_C_TYPE_INT64 ? "%016llx" : "%llx",
			*(const unsigned long long *)v);
	else
		json_value(t, f->type, v, false);
	strbuf_putc(t, '\n');
	fwrite(t->data, 1, t->len, ctl->out);
	strbuf_free(t);
}

void printer_print_fields(
	struct ctl *ctl, const char *prefix, const ProtobufCMessage *m, const char *names)
{
	const char *name;

	while ((name = printer_name(ctl->pool, &names))) {
		bool id = *name == '#', optional = *name == '?';
		const ProtobufCFieldDescriptor *f;
		const char *values;
		size_t n;

		if (*name == '.') {
			putc('\n', ctl->out);
			continue;
		}
		name += id || optional;
		f = printer_field(m, name);
		values = json_values(m, f, &n);
		if (f->type == PROTOBUF_C_TYPE_MESSAGE) {
			for (size_t i = 0; i < n; i++) {
				const ProtobufCMessage *part =
					((const ProtobufCMessage *const *)(const void *)values)[i];

				printer_print_fields(ctl, strncmp(name, "Prev", 4) ? "" : "Prev",
					part, fields_names(part->descriptor));
			}
			continue;
		}
		if (f->label != PROTOBUF_C_LABEL_REPEATED && !optional)
			n = 1; /* also if it is zero */
		for (size_t i = 0; i < n; i++)
			fields_value(ctl, prefix, name, f, values + i * message_value_size(f->type),
				id && flag_bool(&ctl->flags, "hex"));
	}
}

/* fields_reply prints the header of a reply, then the named fields. */
static void fields_reply(struct ctl *ctl, const ProtobufCMessage *m, const char *names)
{
	const ProtobufCMessage *header = &printer_header(printer_of_header(m))->base;

	printer_print_fields(ctl, "", header, fields_names(header->descriptor));
	printer_print_fields(ctl, "", m, names);
}

/* fields_txn prints only the outer header. The headers of the nested responses have no cluster or
 * member id, and etcdctl prints zeros for them. */
static void fields_txn(struct ctl *ctl, const ProtobufCMessage *m)
{
	const Etcdserverpb__TxnResponse *r = (const void *)m;

	fields_reply(ctl, m, "Succeeded");
	for (size_t i = 0; i < r->n_responses; i++) {
		const ProtobufCMessage *response = printer_of_op(r->responses[i]);

		if (response)
			printer_print_fields(ctl, "", response, fields_names(response->descriptor));
		else
			fputs("\"Unknown\" : \"unexpected response\"\n", ctl->out);
	}
}

/* fields_alarm: etcd sends a header here since 3.5. */
static void fields_alarm(struct ctl *ctl, const ProtobufCMessage *m)
{
	const Etcdserverpb__AlarmResponse *r = (const void *)m;

	if (r->header)
		fields_reply(ctl, m, "");
	for (size_t i = 0; i < r->n_alarms; i++) {
		printer_print_fields(ctl, "", &r->alarms[i]->base, "MemberID");
		fprintf(ctl->out, "\"AlarmType\" : %s\n\n",
			printer_enum(
				&etcdserverpb__alarm_type__descriptor, (int)r->alarms[i]->alarm));
	}
}

static void fields_role_list(struct ctl *ctl, const ProtobufCMessage *m)
{
	const Etcdserverpb__AuthRoleListResponse *r = (const void *)m;

	fields_reply(ctl, m, "");
	fputs("\"Roles\" :", ctl->out);
	for (size_t i = 0; i < r->n_roles; i++)
		fprintf(ctl->out, " %s", go_quoted(ctl->pool, r->roles[i]));
	putc('\n', ctl->out);
}

static const struct printer_row fields_rows[] = {
	{&etcdserverpb__range_response__descriptor, NULL, "Kv More Count"},
	{&etcdserverpb__put_response__descriptor, NULL, "PrevKv"},
	{&etcdserverpb__delete_range_response__descriptor, NULL, "Deleted PrevKv"},
	{&etcdserverpb__txn_response__descriptor, fields_txn, NULL},
	{&etcdserverpb__watch_response__descriptor, NULL, "Event"},
	{&etcdserverpb__lease_grant_response__descriptor, NULL, "ID TTL"},
	{&etcdserverpb__lease_revoke_response__descriptor, NULL, ""},
	{&etcdserverpb__lease_keep_alive_response__descriptor, NULL, "ID TTL"},
	{&etcdserverpb__lease_time_to_live_response__descriptor, NULL, "ID TTL GrantedTTL Key"},
	{&etcdserverpb__lease_leases_response__descriptor, NULL, "Lease"},
	{&etcdserverpb__member_list_response__descriptor, NULL, "Member"},
	{&etcdserverpb__alarm_response__descriptor, fields_alarm, NULL},
	{&etcdserverpb__auth_user_add_response__descriptor, NULL, ""},
	{&etcdserverpb__auth_user_delete_response__descriptor, NULL, ""},
	{&etcdserverpb__auth_user_change_password_response__descriptor, NULL, ""},
	{&etcdserverpb__auth_user_grant_role_response__descriptor, NULL, ""},
	{&etcdserverpb__auth_user_revoke_role_response__descriptor, NULL, ""},
	{&etcdserverpb__auth_role_add_response__descriptor, NULL, ""},
	{&etcdserverpb__auth_role_delete_response__descriptor, NULL, ""},
	{&etcdserverpb__auth_role_get_response__descriptor, NULL, "Perm"},
	{&etcdserverpb__auth_role_list_response__descriptor, fields_role_list, NULL},
	{&etcdserverpb__auth_role_grant_permission_response__descriptor, NULL, ""},
	{&etcdserverpb__auth_role_revoke_permission_response__descriptor, NULL, ""},
	/* nested messages */
	{&etcdserverpb__response_header__descriptor, NULL,
		"#ClusterID #MemberID ?Revision RaftTerm"}, /* only KV replies have one */
	{&mvccpb__key_value__descriptor, NULL,
		"Key CreateRevision ModRevision Version Value #Lease"},
	{&mvccpb__event__descriptor, NULL, "Type PrevKv Kv"},
	{&etcdserverpb__lease_status__descriptor, NULL, "ID"},
	{&etcdserverpb__member__descriptor, NULL, "#ID Name PeerURL ClientURL IsLearner ."},
	{&authpb__permission__descriptor, NULL, "PermType Key RangeEnd"},
	{0},
};

const struct printer printer_fields = {
	.name = "fields", .rows = fields_rows, .words = fields_reply};
