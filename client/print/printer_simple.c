/* SPDX-License-Identifier: Apache-2.0 */
/* The format simple: for people, and for scripts that want a value. */
#include <inttypes.h>
#include <string.h>

#include "client/kv_request.h"
#include "client/print/printer.h"

/* simple_words prints a template: %1 and %2 are the command's arguments, %m is the member's id, and
 * %c the cluster's id. */
static void simple_words(struct ctl *ctl, const ProtobufCMessage *m, const char *text)
{
	for (; *text; text++) {
		if (*text != '%')
			putc(*text, ctl->out);
		else if (*++text == 'm')
			fprintf(ctl->out, "%16" PRIx64, ctl->subject.id);
		else if (*text == 'c')
			fprintf(ctl->out, "%16" PRIx64,
				printer_header(printer_of_header(m))->cluster_id);
		else
			fputs(ctl->flags.args[*text - '1'], ctl->out);
	}
	putc('\n', ctl->out);
}

static void simple_list(struct ctl *ctl, char *const *list, size_t n)
{
	for (size_t i = 0; i < n; i++)
		fprintf(ctl->out, "%s\n", list[i]);
}

static void simple_put_bytes(struct ctl *ctl, ProtobufCBinaryData b)
{
	if (b.len)
		fwrite(b.data, 1, b.len, ctl->out);
}

/* --- keys ------------------------------------------------------------------------- */

/* simple_bytes prints bytes as they are, or each as \x41 with --hex. */
static void simple_bytes(struct ctl *ctl, ProtobufCBinaryData b)
{
	if (flag_bool(&ctl->flags, "hex"))
		for (size_t i = 0; i < b.len; i++)
			fprintf(ctl->out, "\\x%02x", b.data[i]);
	else
		simple_put_bytes(ctl, b);
	putc('\n', ctl->out);
}

/* simple_kv prints a pair; NULL: none. */
static void simple_kv(struct ctl *ctl, const Mvccpb__KeyValue *kv)
{
	if (!kv)
		return;
	if (!ctl->value_only)
		simple_bytes(ctl, kv->key);
	simple_bytes(ctl, kv->value);
}

static void simple_get(struct ctl *ctl, const ProtobufCMessage *m)
{
	const Etcdserverpb__RangeResponse *r = (const void *)m;

	for (size_t i = 0; i < r->n_kvs; i++)
		simple_kv(ctl, r->kvs[i]);
}

static void simple_put(struct ctl *ctl, const ProtobufCMessage *m)
{
	fputs("OK\n", ctl->out);
	simple_kv(ctl, ((const Etcdserverpb__PutResponse *)(const void *)m)->prev_kv);
}

static void simple_del(struct ctl *ctl, const ProtobufCMessage *m)
{
	const Etcdserverpb__DeleteRangeResponse *r = (const void *)m;

	fprintf(ctl->out, "%" PRId64 "\n", r->deleted);
	for (size_t i = 0; i < r->n_prev_kvs; i++)
		simple_kv(ctl, r->prev_kvs[i]);
}

static void simple_txn(struct ctl *ctl, const ProtobufCMessage *m)
{
	const Etcdserverpb__TxnResponse *r = (const void *)m;

	fputs(r->succeeded ? "SUCCESS\n" : "FAILURE\n", ctl->out);
	for (size_t i = 0; i < r->n_responses; i++) {
		const ProtobufCMessage *response = printer_of_op(r->responses[i]);

		putc('\n', ctl->out);
		if (response)
			printer_reply(ctl, response);
		else
			fputs("unexpected response\n", ctl->out);
	}
}

static void simple_watch(struct ctl *ctl, const ProtobufCMessage *m)
{
	const Etcdserverpb__WatchResponse *r = (const void *)m;

	for (size_t i = 0; i < r->n_events; i++) {
		const Mvccpb__Event *e = r->events[i];

		fprintf(ctl->out, "%s\n",
			printer_enum(&mvccpb__event__event_type__descriptor, (int)e->type));
		simple_kv(ctl, e->prev_kv);
		simple_kv(ctl, e->kv);
	}
}

/* --- leases ----------------------------------------------------------------------- */

static void simple_lease_grant(struct ctl *ctl, const ProtobufCMessage *m)
{
	const Etcdserverpb__LeaseGrantResponse *r = (const void *)m;

	fprintf(ctl->out, "lease %016" PRIx64 " granted with TTL(%" PRId64 "s)\n", (uint64_t)r->id,
		r->ttl);
}

static void simple_lease_revoke(struct ctl *ctl, const ProtobufCMessage *m)
{
	(void)m;
	fprintf(ctl->out, "lease %016" PRIx64 " revoked\n", ctl->subject.id);
}

static void simple_lease_keep_alive(struct ctl *ctl, const ProtobufCMessage *m)
{
	const Etcdserverpb__LeaseKeepAliveResponse *r = (const void *)m;

	fprintf(ctl->out, "lease %016" PRIx64 " keepalived with TTL(%" PRId64 ")\n",
		(uint64_t)r->id, r->ttl);
}

static void simple_lease_time_to_live(struct ctl *ctl, const ProtobufCMessage *m)
{
	const Etcdserverpb__LeaseTimeToLiveResponse *r = (const void *)m;

	fprintf(ctl->out, "lease %016" PRIx64, (uint64_t)r->id);
	if (r->grantedttl == 0 && r->ttl == -1) {
		fputs(" already expired\n", ctl->out);
		return;
	}
	fprintf(ctl->out, " granted with TTL(%" PRId64 "s), remaining(%" PRId64 "s)", r->grantedttl,
		r->ttl);
	if (ctl->subject.keys) {
		fputs(", attached keys([", ctl->out);
		for (size_t i = 0; i < r->n_keys; i++) {
			fputs(i ? " " : "", ctl->out);
			simple_put_bytes(ctl, r->keys[i]);
		}
		fputs("])", ctl->out);
	}
	putc('\n', ctl->out);
}

static void simple_lease_leases(struct ctl *ctl, const ProtobufCMessage *m)
{
	const Etcdserverpb__LeaseLeasesResponse *r = (const void *)m;

	fprintf(ctl->out, "found %zu leases\n", r->n_leases);
	for (size_t i = 0; i < r->n_leases; i++)
		fprintf(ctl->out, "%016" PRIx64 "\n", (uint64_t)r->leases[i]->id);
}

/* --- the cluster ------------------------------------------------------------------ */

static void simple_member_add(struct ctl *ctl, const ProtobufCMessage *m)
{
	const Etcdserverpb__Member *added =
		((const Etcdserverpb__MemberAddResponse *)(const void *)m)->member;

	simple_words(ctl, m,
		added && added->islearner ? "Member %m added as learner to cluster %c"
					  : "Member %m added to cluster %c");
}

static void simple_move_leader(struct ctl *ctl, const ProtobufCMessage *m)
{
	(void)m;
	fprintf(ctl->out, "Leadership transferred from %" PRIx64 " to %" PRIx64 "\n",
		ctl->subject.from, ctl->subject.id);
}

static void simple_alarm(struct ctl *ctl, const ProtobufCMessage *m)
{
	const Etcdserverpb__AlarmResponse *r = (const void *)m;

	for (size_t i = 0; i < r->n_alarms; i++) {
		if (r->alarms[i]->memberid)
			fprintf(ctl->out, "memberID:%" PRIu64 " ", r->alarms[i]->memberid);
		if (r->alarms[i]->alarm)
			fprintf(ctl->out, "alarm:%s ",
				printer_enum(&etcdserverpb__alarm_type__descriptor,
					(int)r->alarms[i]->alarm));
		putc('\n', ctl->out);
	}
}

static void simple_downgrade(struct ctl *ctl, const ProtobufCMessage *m)
{
	fprintf(ctl->out, "Downgrade %s success, cluster version %s\n", ctl->command->name,
		((const Etcdserverpb__DowngradeResponse *)(const void *)m)->version);
}

/* --- users and roles -------------------------------------------------------------- */

static void simple_auth_status(struct ctl *ctl, const ProtobufCMessage *m)
{
	const Etcdserverpb__AuthStatusResponse *r = (const void *)m;

	fprintf(ctl->out, "Authentication Status: %s\nAuthRevision: %" PRIu64 "\n",
		r->enabled ? "true" : "false", r->authrevision);
}

static void simple_user_get(struct ctl *ctl, const ProtobufCMessage *m)
{
	const Etcdserverpb__AuthUserGetResponse *r = (const void *)m;

	fprintf(ctl->out, "User: %s\nRoles:", ctl->flags.args[0]);
	for (size_t i = 0; i < r->n_roles; i++)
		fprintf(ctl->out, " %s", r->roles[i]);
	putc('\n', ctl->out);
}

static void simple_user_list(struct ctl *ctl, const ProtobufCMessage *m)
{
	const Etcdserverpb__AuthUserListResponse *r = (const void *)m;

	simple_list(ctl, r->users, r->n_users);
}

static void simple_role_list(struct ctl *ctl, const ProtobufCMessage *m)
{
	const Etcdserverpb__AuthRoleListResponse *r = (const void *)m;

	simple_list(ctl, r->roles, r->n_roles);
}

/* simple_range_end ends "[key, ": a single NUL says that the range has no end. */
static void simple_range_end(struct ctl *ctl, ProtobufCBinaryData end)
{
	if (end.len == 1 && end.data[0] == 0) {
		fputs("<open ended>", ctl->out);
		return;
	}
	simple_put_bytes(ctl, end);
	putc(')', ctl->out);
}

static void simple_permission(struct ctl *ctl, const Authpb__Permission *p)
{
	ProtobufCBinaryData prefix_end = kv_request_prefix_end(ctl->pool, p->key);

	fputs(p->range_end.len ? "\t[" : "\t", ctl->out);
	simple_put_bytes(ctl, p->key);
	if (p->range_end.len) {
		fputs(", ", ctl->out);
		simple_range_end(ctl, p->range_end);
		if (prefix_end.len == p->range_end.len &&
			memcmp(prefix_end.data, p->range_end.data, prefix_end.len) == 0) {
			fputs(" (prefix ", ctl->out);
			simple_put_bytes(ctl, p->key);
			putc(')', ctl->out);
		}
	}
	putc('\n', ctl->out);
}

static void simple_role_get(struct ctl *ctl, const ProtobufCMessage *m)
{
	const Etcdserverpb__AuthRoleGetResponse *r = (const void *)m;

	fprintf(ctl->out, "Role %s\nKV Read:\n", ctl->flags.args[0]);
	for (size_t i = 0; i < r->n_perm; i++)
		if (r->perm[i]->permtype != AUTHPB__PERMISSION__TYPE__WRITE)
			simple_permission(ctl, r->perm[i]);
	fputs("KV Write:\n", ctl->out);
	for (size_t i = 0; i < r->n_perm; i++)
		if (r->perm[i]->permtype != AUTHPB__PERMISSION__TYPE__READ)
			simple_permission(ctl, r->perm[i]);
}

static void simple_role_revoke_permission(struct ctl *ctl, const ProtobufCMessage *m)
{
	if (ctl->subject.end.len == 0) {
		simple_words(ctl, m, "Permission of key %2 is revoked from role %1");
		return;
	}
	fprintf(ctl->out, "Permission of range [%s, ", ctl->flags.args[1]);
	simple_range_end(ctl, ctl->subject.end);
	fprintf(ctl->out, " is revoked from role %s\n", ctl->flags.args[0]);
}

static const struct printer_row simple_rows[] = {
	{&etcdserverpb__range_response__descriptor, simple_get, NULL},
	{&etcdserverpb__put_response__descriptor, simple_put, NULL},
	{&etcdserverpb__delete_range_response__descriptor, simple_del, NULL},
	{&etcdserverpb__txn_response__descriptor, simple_txn, NULL},
	{&etcdserverpb__watch_response__descriptor, simple_watch, NULL},
	{&etcdserverpb__lease_grant_response__descriptor, simple_lease_grant, NULL},
	{&etcdserverpb__lease_revoke_response__descriptor, simple_lease_revoke, NULL},
	{&etcdserverpb__lease_keep_alive_response__descriptor, simple_lease_keep_alive, NULL},
	{&etcdserverpb__lease_time_to_live_response__descriptor, simple_lease_time_to_live, NULL},
	{&etcdserverpb__lease_leases_response__descriptor, simple_lease_leases, NULL},
	{&etcdserverpb__member_list_response__descriptor, printer_members, NULL},
	{&etcdserverpb__member_add_response__descriptor, simple_member_add, NULL},
	{&etcdserverpb__member_remove_response__descriptor, NULL,
		"Member %m removed from cluster %c"},
	{&etcdserverpb__member_update_response__descriptor, NULL,
		"Member %m updated in cluster %c"},
	{&etcdserverpb__member_promote_response__descriptor, NULL,
		"Member %m promoted in cluster %c"},
	{&etcdserverpb__move_leader_response__descriptor, simple_move_leader, NULL},
	{&etcdserverpb__alarm_response__descriptor, simple_alarm, NULL},
	{&etcdserverpb__downgrade_response__descriptor, simple_downgrade, NULL},
	{&etcdserverpb__auth_status_response__descriptor, simple_auth_status, NULL},
	{&etcdserverpb__auth_user_add_response__descriptor, NULL, "User %1 created"},
	{&etcdserverpb__auth_user_delete_response__descriptor, NULL, "User %1 deleted"},
	{&etcdserverpb__auth_user_get_response__descriptor, simple_user_get, NULL},
	{&etcdserverpb__auth_user_list_response__descriptor, simple_user_list, NULL},
	{&etcdserverpb__auth_user_change_password_response__descriptor, NULL, "Password updated"},
	{&etcdserverpb__auth_user_grant_role_response__descriptor, NULL,
		"Role %2 is granted to user %1"},
	{&etcdserverpb__auth_user_revoke_role_response__descriptor, NULL,
		"Role %2 is revoked from user %1"},
	{&etcdserverpb__auth_role_add_response__descriptor, NULL, "Role %1 created"},
	{&etcdserverpb__auth_role_delete_response__descriptor, NULL, "Role %1 deleted"},
	{&etcdserverpb__auth_role_list_response__descriptor, simple_role_list, NULL},
	{&etcdserverpb__auth_role_get_response__descriptor, simple_role_get, NULL},
	{&etcdserverpb__auth_role_grant_permission_response__descriptor, NULL, "Role %1 updated"},
	{&etcdserverpb__auth_role_revoke_permission_response__descriptor,
		simple_role_revoke_permission, NULL},
	{0},
};

const struct printer printer_simple = {
	.name = "simple", .rows = simple_rows, .words = simple_words};
