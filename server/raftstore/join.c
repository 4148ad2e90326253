/* SPDX-License-Identifier: Apache-2.0 */
#include "server/raftstore/join.h"

#include <assert.h>
#include <stdlib.h>

#include "server/raftstore/apply.h"
#include "server/raftstore/parcel.h"
#include "server/raftstore/store_internal.h"

/* A split leaves the id to the left part, so this range always has the first keys. */
enum { FIRST_RANGE = 1 };

void join_request(const struct store *s, struct strbuf *request)
{
	Raftstore__JoinRequest r = RAFTSTORE__JOIN_REQUEST__INIT;
	Raftstore__Node node = RAFTSTORE__NODE__INIT;

	node.name = (char *)(uintptr_t)s->o->name;
	node.urls = (char *)(uintptr_t)s->o->urls;
	node.data = s->data;
	r.node = &node;
	r.replaces = (char *)(uintptr_t)s->o->replaces;
	r.names = (char **)(uintptr_t)s->o->names;
	r.n_names = s->o->n_names;
	parcel_pack(request, &r.base);
}

/* Returns: the name of a running node that cannot follow changes of members, or NULL. */
static const char *outdated_node(const struct store *s)
{
	for (raft_id id = 1; id <= s->roster.n; id++)
		if (id != s->self && nodes_is_alive(s, id) && !s->nodes.v[id].knows)
			return s->roster.v[id].name;
	return NULL;
}

/* Returns: why a node can't join, which the caller frees; or NULL. */
static char *objection(const struct store *s, const Raftstore__JoinRequest *r)
{
	const struct roster *roster = &s->roster;
	const char *name = r->node->name;
	raft_id old = roster_find(roster, r->replaces);

	if (roster_find(roster, name))
		return xasprintf(
			"the name \"%s\" has been used with other data. Choose a new --name, "
			"and let --replaces name the node whose data is lost",
			name);
	if (roster_is_replaced(roster, old))
		return xasprintf("\"%s\" has been replaced already, by \"%s\"", r->replaces,
			roster->v[roster->v[old].successor].name);
	if (roster->n == ROSTER_MAX)
		return xasprintf(
			"the cluster has had %d nodes, which is the limit. Restore a backup "
			"into a new cluster",
			ROSTER_MAX);
	if (outdated_node(s))
		return xasprintf(
			"\"%s\" runs an older release. Upgrade it first", outdated_node(s));
	if (!old)
		return xasprintf("the cluster has no node \"%s\". Check --replaces", r->replaces);
	for (size_t i = 0; i < r->n_names; i++)
		if (strcmp(r->names[i], name) != 0 && !roster_find(roster, r->names[i]))
			return xasprintf("the cluster has no node \"%s\". Check --initial-cluster",
				r->names[i]);
	return NULL;
}

static void propose(struct replica *first, const Raftstore__JoinRequest *r)
{
	const struct roster *roster = &first->store->roster;
	Raftstore__Command c = RAFTSTORE__COMMAND__INIT;
	Raftstore__Join join = RAFTSTORE__JOIN__INIT;
	Raftstore__Node node = *r->node;

	node.replaces = roster_find(roster, r->replaces);
	join.id = roster->n + 1;
	join.node = &node;
	c.what_case = RAFTSTORE__COMMAND__WHAT_JOIN;
	c.join = &join;
	raft_multi_wake(&first->group);
	replica_propose(first, &c);
}

/* Only the leader refuses, and only after it has applied an entry of its own term. The roster of
 * another node may lack the node that is to be replaced. */
static bool decides(const struct replica *first)
{
	return first && replica_leads(first) &&
	       first->applied_term ==
		       raft_rawnode_basic_status(first->group.app.rn).hard_state.term;
}

static enum join_verdict consider(
	struct store *s, const Raftstore__JoinRequest *r, struct strbuf *answer)
{
	struct replica *first = replica_find(s, FIRST_RANGE);
	raft_id id = roster_find(&s->roster, r->node->name);

	if (s->nodes.disowned)
		return JOIN_NOT_YET; /* it would vouch for its own new data */
	if (id && s->roster.v[id].replaces && s->roster.v[id].data == r->node->data) {
		roster_write(s, answer);
		return JOIN_ADMITTED;
	}
	if (!decides(first))
		return JOIN_NOT_YET;
	char *why = objection(s, r);
	if (!why) {
		propose(first, r);
		return JOIN_NOT_YET;
	}
	strbuf_puts(answer, why);
	free(why);
	return JOIN_REFUSED;
}

enum join_verdict join_consider(
	struct store *s, const struct strbuf *request, struct strbuf *answer)
{
	Raftstore__JoinRequest *r =
		raftstore__join_request__unpack(NULL, request->len, (const uint8_t *)request->data);
	enum join_verdict verdict = JOIN_REFUSED;

	if (r && r->node && r->node->data)
		verdict = consider(s, r, answer);
	else
		strbuf_puts(answer, "the request is malformed");
	raftstore__join_request__free_unpacked(r, NULL);
	return verdict;
}

/* The leader has checked the node against the roster of length id - 1. If the roster is longer, the
 * id has been given already: by an earlier entry, or by this one, and another node was quicker to
 * tell. It can't be shorter, because no parcel is accepted from a node that knows more nodes. */
void join_apply(struct store *s, const Raftstore__Join *join)
{
	assert(join->id <= s->roster.n + 1);
	if (join->id == s->roster.n + 1)
		roster_append(s, join->node);
}
