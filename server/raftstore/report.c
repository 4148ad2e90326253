/* SPDX-License-Identifier: Apache-2.0 */
#include "server/raftstore/report.h"

#include <inttypes.h>

#include "server/base/json_text.h"
#include "server/raftstore/store_internal.h"

static const char *name_of(const struct store *s, raft_id id)
{
	return id == RAFT_NONE ? "-" : id <= s->table.n ? s->table.v[id].label : "?";
}

static const char *state_of(const struct store *s, raft_id id)
{
	if (node_table_is_removed(&s->table, id))
		return "removed";
	return nodes_is_alive(s, id) ? "up" : "down";
}

/* --- text ----------------------------------------------------------------------------- */

/* Pads the column that began at `start`. A long value pushes the rest of its line aside. */
static void end_column(struct strbuf *out, size_t start, size_t width)
{
	do
		strbuf_putc(out, ' ');
	while (out->len < start + width);
}

static void write_bound(struct strbuf *out, range_key key)
{
	if (key.len)
		strbuf_quote(out, key.data, key.len);
	else
		strbuf_putc(out, '-');
}

static void write_range(const struct replica *r, struct strbuf *out)
{
	const struct store *s = r->store;

	strbuf_printf(out, "%-16" PRIx64 " %-8s ", r->range.id, name_of(s, replica_leader(r)));
	size_t start = out->len;
	for (size_t i = 0; i < r->members.n; i++)
		strbuf_printf(out, "%s%s", i ? "," : "", name_of(s, r->members.voters[i]));
	if (r->members.learner)
		strbuf_printf(out, ",(%s)", name_of(s, r->members.learner));
	end_column(out, start, 15);
	strbuf_printf(out, "%9" PRIu64 " %-7s ", r->size, r->group.awake ? "awake" : "asleep");
	start = out->len;
	write_bound(out, r->range.start);
	end_column(out, start, 13);
	write_bound(out, r->range.end);
	strbuf_putc(out, '\n');
}

void report_ranges(const struct store *s, struct strbuf *out)
{
	strbuf_puts(out,
		"RANGE            LEADER   MEMBERS            BYTES STATE   START        END\n");
	for (size_t i = 0; i < s->map.n; i++)
		write_range(replica_of(s->map.v[i]), out);
}

void report_nodes(const struct store *s, struct strbuf *out)
{
	size_t has[NODE_ID_MAX + 1] = {0}, leads[NODE_ID_MAX + 1] = {0};

	for (size_t i = 0; i < s->map.n; i++) {
		const struct replica *r = replica_of(s->map.v[i]);
		raft_id leader = replica_leader(r);
		for (size_t j = 0; j < r->members.n; j++)
			has[r->members.voters[j] <= NODE_ID_MAX ? r->members.voters[j] : 0]++;
		leads[leader <= NODE_ID_MAX ? leader : 0]++;
	}
	strbuf_puts(out, "NODE     STATE    RANGES  LEADS  REPLACES\n");
	for (raft_id id = 1; id <= s->table.n; id++)
		strbuf_printf(out, "%-8s %-7s %7zu %6zu  %s\n", name_of(s, id), state_of(s, id),
			has[id], leads[id], name_of(s, s->table.v[id].replaces));
}

/* --- JSON ----------------------------------------------------------------------------- */

static void write_json_node(const struct store *s, raft_id id, struct strbuf *out)
{
	const struct node_info *n = &s->table.v[id];

	strbuf_printf(out, "{\"id\":%llu,\"state\":\"%s\",\"replaces\":%llu,\"name\":", id,
		state_of(s, id), n->replaces);
	json_text_html(out, n->label, strlen(n->label));
	strbuf_putc(out, '}');
}

static void write_json_range(const struct replica *r, struct strbuf *out)
{
	strbuf_printf(out, "{\"id\":\"%" PRIx64 "\",\"start\":", r->range.id);
	json_text_base64(out, r->range.start.data, r->range.start.len);
	strbuf_puts(out, ",\"end\":");
	json_text_base64(out, r->range.end.data, r->range.end.len);
	strbuf_printf(out, ",\"leader\":%llu,\"members\":[", replica_leader(r));
	for (size_t i = 0; i < r->members.n; i++)
		strbuf_printf(out, "%s%" PRIu64, i ? "," : "", r->members.voters[i]);
	strbuf_printf(out, "],\"learner\":%llu,\"bytes\":%" PRIu64 ",\"asleep\":%s}",
		r->members.learner, r->size, r->group.awake ? "false" : "true");
}

void report_json(const struct store *s, struct strbuf *out)
{
	strbuf_printf(out, "{\"self\":%llu,\"range_bytes\":%" PRIu64 ",\"nodes\":[", s->self,
		s->o->range_bytes);
	for (raft_id id = 1; id <= s->table.n; id++) {
		strbuf_puts(out, id > 1 ? "," : "");
		write_json_node(s, id, out);
	}
	strbuf_puts(out, "],\"ranges\":[");
	for (size_t i = 0; i < s->map.n; i++) {
		strbuf_puts(out, i ? ",\n" : "\n");
		write_json_range(replica_of(s->map.v[i]), out);
	}
	strbuf_puts(out, "]}\n");
}
