/* SPDX-License-Identifier: Apache-2.0 */
#include "server/api/etcd_version.h"

#include <stdio.h>

#include "server/base/util.h"

unsigned etcd_version_number(const char *text)
{
	unsigned major, minor;

	return sscanf(text, "%3u.%3u", &major, &minor) == 2 ? major * 1000 + minor : 0;
}

bool etcd_version_too_new(const char *text)
{
	return etcd_version_number(text) > etcd_version_number(ETCD_VERSION_NEWEST);
}

char *etcd_version_refusal(const char *text)
{
	unsigned number = etcd_version_number(text);

	if (!etcd_version_too_new(text))
		return NULL;
	return xasprintf("the cluster has version %u.%u, and this server knows etcd only up to %s: "
			 "use etcd for this member, or a newer RaftLab",
		number / 1000, number % 1000, ETCD_VERSION_NEWEST);
}
