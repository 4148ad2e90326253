/* SPDX-License-Identifier: Apache-2.0 */
/* Flags that etcd has removed or deprecated. This server accepts them all, but logs etcd's
 * warnings: a user may go back to etcd, and scripts may wait for these lines. */
#include <string.h>

#include "server/config/config_internal.h"

static const struct {
	const char *flag, *warning;
} deprecated[] = {
#define OF_3_5(flag) {flag, "--" flag " is deprecated in 3.5 and will be decommissioned in 3.6."}
	OF_3_5("enable-v2"),
	OF_3_5("experimental-enable-v2v3"),
	OF_3_5("proxy"),
	OF_3_5("proxy-failure-wait"),
	OF_3_5("proxy-refresh-interval"),
	OF_3_5("proxy-dial-timeout"),
	OF_3_5("proxy-write-timeout"),
	OF_3_5("proxy-read-timeout"),
	{"max-snapshots",
		"--max-snapshots is deprecated in 3.6 and will be decommissioned in 3.8."},
	{"experimental-compact-hash-check-enabled",
		"--experimental-compact-hash-check-enabled is deprecated in 3.6 and will be "
		"decommissioned in 3.7. Use '--feature-gates=CompactHashCheck=true' instead."},
	{"experimental-txn-mode-write-with-shared-buffer",
		"--experimental-txn-mode-write-with-shared-buffer is deprecated in v3.6 and will be "
		"decommissioned in v3.7. Use '--feature-gates=TxnModeWriteWithSharedBuffer=true' "
		"instead."},
};

void config_warn_deprecated(struct config *c, const bool *set)
{
	static const char experimental[] = "experimental-";
	const struct config_flag *f;

	for (size_t i = 0; (f = config_flag_at(i)); i++) {
		if (!set[i])
			continue;
		for (size_t k = 0; k < sizeof deprecated / sizeof *deprecated; k++)
			if (strcmp(deprecated[k].flag, f->name) == 0)
				config_warn(c, "%s", deprecated[k].warning);
		if (f->same_as && strncmp(f->name, experimental, sizeof experimental - 1) == 0)
			config_warn(c,
				"--%s is deprecated in v3.6 and will be decommissioned in v3.7. Use "
				"'--%s' instead.",
				f->name, f->same_as);
	}
}
