/* SPDX-License-Identifier: Apache-2.0 */
/* The flags of etcd 3.4 to 3.7 that have no field of their own in struct config: aliases, features
 * that are not supported, and flags that have no effect in this server. */
#include <stddef.h>

#include "server/config/config_internal.h"

/* An older name of a flag. Both names set the same field. */
#define ALSO(n, k, field, now)                                                                     \
	{.name = n, .kind = k, .offset = offsetof(struct config, field), .same_as = now}
#define ALSO_EXPERIMENTAL(n, k, field) ALSO("experimental-" n, k, field, n)
#define LATER(n, k, def, advice)                                                                   \
	{.name = n, .kind = k, .preset = def, .later = true, .instead = advice}
#define LATER_AT(n, k, def, advice, p)                                                             \
	{.name = n, .kind = k, .preset = def, .later = true, .instead = advice, .place = p}
#define LACKS(n, k, def, advice)                                                                   \
	{.name = n, .kind = k, .preset = def, .lacks = true, .instead = advice}
#define IDLE(n, k, def) {.name = n, .kind = k, .preset = def, .idle = true}
#define IDLE_AT(n, k, def, p) {.name = n, .kind = k, .preset = def, .idle = true, .place = p}

#define IDLE_EXPERIMENTAL(n, k, def)                                                               \
	{.name = "experimental-" n, .kind = k, .preset = def, .idle = true, .same_as = n}

#define TRACING "leave it out; --metrics=extensive measures how long calls take"
#define ROTATION "let the journal (--log-outputs=systemd/journal) or logrotate's copytruncate do it"
#define DISCOVERY "name the members by --initial-cluster"
#define CHECKPOINTS "leave it out: after a restart, each lease gets its full TTL again"
#define V2 "clients have to use the v3 API"
#define OLD_CA(whose) "use --" whose "trusted-ca-file and --" whose "client-cert-auth"

const struct config_flag config_flags_known[] = {
	ALSO_EXPERIMENTAL("compaction-batch-limit", FLAG_INT64, compaction_batch_limit),
	ALSO_EXPERIMENTAL(
		"watch-progress-notify-interval", FLAG_DURATION, watch_progress_notify_interval_ns),
	ALSO_EXPERIMENTAL("warning-apply-duration", FLAG_DURATION, warning_apply_duration_ns),
	ALSO_EXPERIMENTAL(
		"warning-unary-request-duration", FLAG_DURATION, warning_unary_request_duration_ns),
	ALSO_EXPERIMENTAL("bootstrap-defrag-threshold-megabytes", FLAG_UINT,
		bootstrap_defrag_threshold_megabytes),
	ALSO_EXPERIMENTAL("max-learners", FLAG_UINT, max_learners),
	ALSO_EXPERIMENTAL("snapshot-catchup-entries", FLAG_UINT64, snapshot_catchup_entries),
	ALSO("experimental-snapshot-catch-up-entries", FLAG_UINT64, snapshot_catchup_entries,
		"snapshot-catchup-entries"),

	ALSO_EXPERIMENTAL("corrupt-check-time", FLAG_DURATION, corrupt_check_ns),
	ALSO_EXPERIMENTAL("compact-hash-check-time", FLAG_DURATION, compact_hash_check_ns),
	ALSO_EXPERIMENTAL(
		"peer-skip-client-san-verification", FLAG_BOOL, peer_skip_client_san_verification),

	/* These intervals are constants in this server. */
	IDLE("raft-read-timeout", FLAG_DURATION, "5s"),
	IDLE("raft-write-timeout", FLAG_DURATION, "5s"),
	IDLE("downgrade-check-time", FLAG_DURATION, "5s"),
	IDLE_EXPERIMENTAL("downgrade-check-time", FLAG_DURATION, "5s"),
	IDLE("discovery-fallback", FLAG_STRING, "exit"),
	/* Tuning for bbolt, which LMDB does not need. */
	IDLE("backend-bbolt-freelist-type", FLAG_STRING, "map"),
	IDLE_EXPERIMENTAL("backend-bbolt-freelist-type", FLAG_STRING, "array"),
	IDLE("compaction-sleep-interval", FLAG_DURATION, "10ms"),
	IDLE_EXPERIMENTAL("compaction-sleep-interval", FLAG_DURATION, "10ms"),
	IDLE("experimental-txn-mode-write-with-shared-buffer", FLAG_BOOL, "true"),
	IDLE("experimental-stop-grpc-service-on-defrag", FLAG_BOOL, "false"),
	/* SO_REUSEADDR is always set, and the gateway needs no certificate to reach this server. */
	IDLE_AT("socket-reuse-address", FLAG_BOOL, "false", PLACE_SOCKET),
	IDLE_AT("client-cert-file", FLAG_STRING, "", PLACE_CLIENT),
	IDLE_AT("client-key-file", FLAG_STRING, "", PLACE_CLIENT),

	LACKS("enable-pprof", FLAG_BOOL, "false", "use gdb or perf, or look at /metrics"),
	LACKS("enable-v2", FLAG_BOOL, "false", V2),
	LACKS("experimental-enable-v2v3", FLAG_STRING, "", V2),
	LACKS("log-package-levels", FLAG_STRING, "", "use --log-level"),
	LACKS("enable-log-rotation", FLAG_BOOL, "false", ROTATION),
	IDLE("log-rotation-config-json", FLAG_STRING, ""),
	LACKS("memory-mlock", FLAG_BOOL, "false", "leave it out, or run without swap"),
	LACKS("experimental-memory-mlock", FLAG_BOOL, "false", "leave it out, or run without swap"),
	LACKS("experimental-enable-lease-checkpoint", FLAG_BOOL, "false", CHECKPOINTS),
	LACKS("experimental-enable-lease-checkpoint-persist", FLAG_BOOL, "false", CHECKPOINTS),
	LACKS("enable-distributed-tracing", FLAG_BOOL, "false", TRACING),
	IDLE("distributed-tracing-address", FLAG_STRING, "localhost:4317"),
	IDLE("distributed-tracing-service-name", FLAG_STRING, "etcd"),
	IDLE("distributed-tracing-instance-id", FLAG_STRING, ""),
	IDLE("distributed-tracing-sampling-rate", FLAG_UINT, "0"),
	LACKS("experimental-enable-distributed-tracing", FLAG_BOOL, "false", TRACING),
	IDLE_EXPERIMENTAL("distributed-tracing-address", FLAG_STRING, "localhost:4317"),
	IDLE_EXPERIMENTAL("distributed-tracing-service-name", FLAG_STRING, "etcd"),
	IDLE_EXPERIMENTAL("distributed-tracing-instance-id", FLAG_STRING, ""),
	IDLE_EXPERIMENTAL("distributed-tracing-sampling-rate", FLAG_UINT, "0"),
	/* etcd 3.4 still accepts an empty value. Until 3.3, clients needed a certificate of this
	 * CA. */
	LATER_AT("ca-file", FLAG_STRING, "", OLD_CA(""), PLACE_CLIENT),
	LATER_AT("peer-ca-file", FLAG_STRING, "", OLD_CA("peer-"), PLACE_PEER),
	/* This server always behaves as if it were set. */
	IDLE("next-cluster-version-compatible", FLAG_BOOL, "false"),
	/* These matter only with other members. */
	LATER("discovery-config", FLAG_STRING, "", DISCOVERY),
	LATER("discovery", FLAG_STRING, "", DISCOVERY),
	LATER("discovery-proxy", FLAG_STRING, "", DISCOVERY),
	LATER("discovery-endpoints", FLAG_STRING, "", DISCOVERY),
	LATER("discovery-token", FLAG_STRING, "", DISCOVERY),
	IDLE("discovery-dial-timeout", FLAG_DURATION, "2s"),
	IDLE("discovery-request-timeout", FLAG_DURATION, "5s"),
	IDLE("discovery-keepalive-time", FLAG_DURATION, "2s"),
	IDLE("discovery-keepalive-timeout", FLAG_DURATION, "6s"),
	IDLE("discovery-insecure-transport", FLAG_BOOL, "true"),
	IDLE("discovery-insecure-skip-tls-verify", FLAG_BOOL, "false"),
	IDLE("discovery-cert", FLAG_STRING, ""),
	IDLE("discovery-key", FLAG_STRING, ""),
	IDLE("discovery-cacert", FLAG_STRING, ""),
	IDLE("discovery-user", FLAG_STRING, ""),
	IDLE("discovery-password", FLAG_STRING, ""),
	LATER("proxy", FLAG_STRING, "off", V2),
	IDLE("proxy-failure-wait", FLAG_UINT, "5000"),
	IDLE("proxy-refresh-interval", FLAG_UINT, "30000"),
	IDLE("proxy-dial-timeout", FLAG_UINT, "1000"),
	IDLE("proxy-write-timeout", FLAG_UINT, "5000"),
	IDLE("proxy-read-timeout", FLAG_UINT, "0"),
};

const size_t config_flags_known_len = sizeof config_flags_known / sizeof *config_flags_known;
