/* SPDX-License-Identifier: Apache-2.0 */
#include "server/config/config_log.h"

#include <stdlib.h>
#include <unistd.h>

#include "server/base/data_paths.h"
#include "server/base/log.h"
#include "server/base/version.h"

static void log_oddities(const struct config *c)
{
	for (char **s = c->unknown_env; s && *s; s++)
		log_warn("unrecognized environment variable", LOG_STR("environment-variable", *s));
	if (*c->config_file)
		log_info("loaded server configuration, other configuration command line flags and "
			 "environment variables will be ignored if provided",
			LOG_STR("path", c->config_file));
	for (char **s = c->warnings; s && *s; s++)
		log_warn(*s);
	for (size_t i = 0; i < c->n_idle; i++)
		log_info("this flag changes nothing in this server", LOG_STR("flag", c->idle[i]));
	if (c->debug)
		log_warn("'--debug' is deprecated; use '--log-level=debug'");
}

/* etcd sends peer traffic through the proxies in these variables. This server does not. */
static void log_proxies(void)
{
	static const char *const names[] = {
		"HTTPS_PROXY", "https_proxy", "HTTP_PROXY", "http_proxy"};

	for (size_t i = 0; i < sizeof names / sizeof *names; i++)
		if (getenv(names[i]) && *getenv(names[i]))
			log_info("members connect to each other directly, not through a proxy",
				LOG_STR("environment-variable", names[i]));
}

void config_log(const struct config *c, const char *version)
{
	log_oddities(c);
	log_proxies();
	log_info("starting an etcd server", LOG_STR("etcd-version", version),
		LOG_STR("raftlab-version", version_text),
		LOG_I64("max-cpu-available", sysconf(_SC_NPROCESSORS_ONLN)),
		LOG_BOOL("member-initialized", data_paths_has_log(c->data_dir, c->wal_dir)),
		LOG_STR("name", c->name), LOG_STR("data-dir", c->data_dir),
		LOG_STR("wal-dir", c->wal_dir), LOG_BOOL("force-new-cluster", c->force_new_cluster),
		LOG_DURATION("heartbeat-interval", c->heartbeat_ms * 1000000ull),
		LOG_DURATION("election-timeout", c->election_ms * 1000000ull),
		LOG_U64("snapshot-count", c->snapshot_count), LOG_U64("max-wals", c->max_wals),
		LOG_U64("max-snapshots", c->max_snapshots),
		LOG_U64("snapshot-catchup-entries", c->snapshot_catchup_entries),
		LOG_LIST("initial-advertise-peer-urls", c->initial_advertise_peer_urls.texts),
		LOG_LIST("listen-peer-urls", c->listen_peer_urls.texts),
		LOG_LIST("advertise-client-urls", c->advertise_client_urls.texts),
		LOG_LIST("listen-client-urls", c->listen_client_urls.texts),
		LOG_LIST("listen-metrics-urls", c->listen_metrics_urls.texts),
		LOG_STR("initial-cluster", c->initial_cluster),
		LOG_STR("initial-cluster-state", c->initial_cluster_state),
		LOG_STR("initial-cluster-token", c->initial_cluster_token),
		LOG_I64("quota-backend-bytes", c->quota_backend_bytes),
		LOG_U64("max-request-bytes", c->max_request_bytes),
		LOG_U64("max-concurrent-streams", c->max_concurrent_streams),
		LOG_BOOL("pre-vote", c->pre_vote), LOG_BOOL("early-election", c->early_election),
		LOG_STR("feature-gates", c->feature_gates),
		LOG_BOOL("initial-corrupt-check", c->initial_corrupt_check),
		LOG_STR("auto-compaction-mode", c->auto_compaction_mode),
		LOG_STR("auto-compaction-retention", c->auto_compaction_retention),
		LOG_STR("discovery-srv", c->discovery_srv),
		LOG_U64("max-learners", c->max_learners),
		/* there is no v2 store whose data could be kept */
		LOG_STR("v2-deprecation", "write-only"));
}
