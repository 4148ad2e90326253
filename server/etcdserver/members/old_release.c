/* SPDX-License-Identifier: Apache-2.0 */
#include "server/etcdserver/members/old_release.h"

#include <stdio.h>

#include "server/auth/auth.h"
#include "server/base/log.h"
#include "server/etcdserver/etcdserver.h"
#include "server/etcdserver/members/peers.h"

/* The first release of each version that refuses all that we refuse. */
static const unsigned first_alike[] = {3004044, 3005030, 3006011};

unsigned old_release_number(const char *text)
{
	unsigned major, minor, patch;

	return sscanf(text, "%3u.%3u.%3u", &major, &minor, &patch) == 3
		       ? major * 1000000 + minor * 1000 + patch
		       : 0;
}

unsigned old_release_successor(unsigned release)
{
	for (size_t i = 0; i < sizeof(first_alike) / sizeof(*first_alike); i++)
		if (release / 1000 == first_alike[i] / 1000 && release < first_alike[i])
			return first_alike[i];
	return 0;
}

void old_release_record(struct etcdserver *s, uint64_t member, const char *release)
{
	struct old_release *o = &etcdserver_peers(s)->old_release;
	unsigned number = old_release_number(release);

	if (old_release_successor(number)) {
		atomic_store(&o->release, number);
		atomic_store(&o->member, member);
		old_release_warn(s, false);
	} else if (atomic_load(&o->member) == member) { /* it has been updated */
		atomic_store(&o->member, 0);
	}
}

static void write_release(char text[16], unsigned release)
{
	snprintf(text, 16, "%u.%u.%u", release / 1000000 % 1000, release / 1000 % 1000,
		release % 1000);
}

void old_release_warn(struct etcdserver *s, bool switched_on)
{
	struct old_release *o = &etcdserver_peers(s)->old_release;
	uint64_t member = atomic_load(&o->member);
	char release[16], successor[16];

	if (!member || (atomic_exchange(&o->warned, member) == member && !switched_on))
		return;
	write_release(release, o->release);
	write_release(successor, old_release_successor(o->release));
	if (auth_enabled(etcdserver_auth(s)))
		log_warn("authentication is enabled, but a member's etcd is too old for users: "
			 "it accepts writes that later releases refuse, and then the members' "
			 "data differs permanently; update that member",
			LOG_ID("peer-id", member), LOG_STR("peer-release", release),
			LOG_STR("update-to", successor));
	else
		log_info("a member's etcd is too old for users: update it before you enable "
			 "authentication",
			LOG_ID("peer-id", member), LOG_STR("peer-release", release),
			LOG_STR("update-to", successor));
}
