/* SPDX-License-Identifier: Apache-2.0 */
/* --feature-gates=Name=true,Name=false: etcd 3.6's replacement for the experimental flags of
 * 3.5. */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "server/base/util.h"
#include "server/config/config_internal.h"

static const struct gate {
	const char *name;
	const char *flag;    /* the flag that this gate replaces; NULL: none */
	const char *instead; /* advice if the server lacks the feature; otherwise NULL */
	const char *stage;   /* in etcd 3.6; NULL: 3.6 does not list the gate */
} gates[] = {
	{"InitialCorruptCheck", "experimental-initial-corrupt-check", NULL, "ALPHA"},
	{"CompactHashCheck", "experimental-compact-hash-check-enabled", NULL, "ALPHA"},
	{"TxnModeWriteWithSharedBuffer", "experimental-txn-mode-write-with-shared-buffer", NULL,
		"BETA"},
	{"StopGRPCServiceOnDefrag", "experimental-stop-grpc-service-on-defrag", NULL, "ALPHA"},
	{"SetMemberLocalAddr", NULL, "the routing table chooses the source address of a connection",
		"ALPHA"},
	{"FastLeaseKeepAlive", NULL, NULL, NULL},
	{"LeaseCheckpoint", "experimental-enable-lease-checkpoint",
		"leave it out: after a restart, each lease gets its full TTL again", "ALPHA"},
	{"LeaseCheckpointPersist", "experimental-enable-lease-checkpoint-persist",
		"leave it out: after a restart, each lease gets its full TTL again", "ALPHA"},
	{"PriorityRequest", NULL, "leave it out", NULL},
	{"AllAlpha", NULL, "name those that you need", NULL},
	{"AllBeta", NULL, NULL, NULL},
};

static const struct gate *find(const char *name)
{
	for (size_t i = 0; i < sizeof gates / sizeof *gates; i++)
		if (strcmp(gates[i].name, name) == 0)
			return &gates[i];
	return NULL;
}

static bool set_gate(struct config *c, const struct gate *g, const char *value, const bool *set)
{
	const struct config_flag *f = NULL;
	struct config_flag on = {.kind = FLAG_BOOL, .preset = "false", .idle = true};
	char what[96];
	size_t i;

	snprintf(what, sizeof what, "--feature-gates: %s", g->name);
	on.name = g->name;
	on.lacks = g->instead != NULL;
	on.instead = g->instead;
	if (g->flag)
		f = config_flag_find(g->flag, strlen(g->flag), &i);
	if (f && set[i])
		return config_fail(c,
			"--%s and --feature-gates=%s=%s are the same: give only one of them",
			g->flag, g->name, value);
	return config_flag_set(c, f && !f->lacks ? f : &on, value, what);
}

bool config_check_gates(struct config *c, const bool *set)
{
	char *list = xstrdup(c->feature_gates), *save = NULL;
	bool ok = true;

	for (char *item = strtok_r(list, ",", &save); ok && item;
		item = strtok_r(NULL, ",", &save)) {
		item += strspn(item, " ");
		char *value = strchr(item, '=');
		if (!value) {
			ok = config_fail(c, "--feature-gates: missing bool value for %s", item);
			break;
		}
		*value++ = 0;
		const struct gate *g = find(item);
		ok = g ? set_gate(c, g, value, set)
		       : config_fail(c, "--feature-gates: unrecognized feature gate: %s", item);
	}
	free(list);
	return ok;
}

/* A gate is on if its flag is set, and has an effect in this server. */
static bool is_on(const struct config *c, const struct gate *g)
{
	size_t i;
	const struct config_flag *f =
		g->flag ? config_flag_find(g->flag, strlen(g->flag), &i) : NULL;

	return f && !f->lacks && !f->idle && *(const bool *)((const char *)c + f->offset);
}

bool config_gate_at(const struct config *c, size_t i, struct config_gate *gate)
{
	for (size_t at = 0; at < sizeof gates / sizeof *gates; at++) {
		if (!gates[at].stage || i--)
			continue;
		*gate = (struct config_gate){gates[at].name, gates[at].stage, is_on(c, &gates[at])};
		return true;
	}
	return false;
}
