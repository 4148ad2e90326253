/* SPDX-License-Identifier: Apache-2.0 */
#include "server/etcdserver/members/copied_dir.h"

#include <stdlib.h>
#include <string.h>

#include "server/base/log.h"
#include "server/etcdserver/members/peers.h"

static bool listens_at(const struct config *c, const struct config_urls *urls)
{
	for (size_t i = 0; i < urls->n; i++)
		for (size_t j = 0; j < c->listen_peer_urls.n; j++)
			if (strcmp(urls->v[i].port, c->listen_peer_urls.v[j].port) == 0)
				return true;
	return false;
}

/* Reports whether the flags describe m. An existing member does not otherwise use these flags, so
 * they may be outdated. That is why the name, the URLs and the port must all match. */
static bool is_meant(const struct peers *p, const Etcdserverpb__Member *m, const char *own_name)
{
	char *list = config_urls_join(m->peerurls, m->n_peerurls, ",");
	bool named = *m->name ? strcmp(m->name, p->cfg->name) == 0
			      : strcmp(own_name, p->cfg->name) != 0; /* it has not started yet */
	struct config_urls urls = {0};
	bool is = named && strcmp(list, p->urls) == 0 && !config_urls_parse(&urls, list) &&
		  listens_at(p->cfg, &urls);

	config_urls_free(&urls);
	free(list);
	return is;
}

static void refuse(
	const struct peers *p, const Etcdserverpb__Member *own, const Etcdserverpb__Member *meant)
{
	log_fatal("this data directory was copied from another member",
		LOG_STR("data-dir", p->cfg->data_dir), LOG_ID("its-member-id", own->id),
		LOG_STR("its-name", own->name), LOG_ID("member-id", meant->id),
		LOG_STR("name", p->cfg->name),
		LOG_STR("hint",
			"start this member with an empty data directory and "
			"--initial-cluster-state=existing: it gets its data from the others. If it "
			"has been in the cluster before, remove it first, and add it again (etcdctl "
			"member remove, member add)"));
}

void copied_dir_refuse(const struct peers *p)
{
	Etcdserverpb__MemberListResponse all = ETCDSERVERPB__MEMBER_LIST_RESPONSE__INIT;
	const Etcdserverpb__Member *own = NULL;
	struct arena arena;

	if (p->is_forced) /* the other members are about to be removed */
		return;
	arena_init(&arena);
	membership_list(p->members, &arena, &all);
	for (size_t i = 0; i < all.n_members; i++)
		if (all.members[i]->id == p->options.self)
			own = all.members[i];
	for (size_t i = 0; own && i < all.n_members; i++)
		if (all.members[i] != own && is_meant(p, all.members[i], own->name))
			refuse(p, own, all.members[i]);
	arena_free(&arena);
}
