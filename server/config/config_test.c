/* SPDX-License-Identifier: Apache-2.0 */
#include "server/config/config.h"

#include <stdlib.h>
#include <string.h>

#include "raft/test/runner.h"
#include "server/base/duration.h"
#include "server/base/util.h"

static struct config c;

/* Parses the words as arguments; they end with NULL. */
#define PARSE(...) parse((char *[]){"etcd", __VA_ARGS__ __VA_OPT__(, ) NULL}, (char *[]){NULL})
#define PARSE_ENV(env, ...)                                                                        \
	parse((char *[]){"etcd", __VA_ARGS__ __VA_OPT__(, ) NULL}, (char *[]){env, NULL})

static bool parse(char *const *argv, char *const *env)
{
	int argc = 0;

	while (argv[argc])
		argc++;
	return config_parse(&c, argc, argv, env);
}

TEST(config_defaults)
{
	EXPECT(PARSE());
	EXPECT_STR_EQ("default", c.name);
	EXPECT_STR_EQ("default.etcd", c.data_dir);
	EXPECT_STR_EQ("default=http://localhost:2380", c.initial_cluster);
	EXPECT_STR_EQ("http://localhost:2379", c.listen_client_urls.texts[0]);
	EXPECT_EQ(100, c.heartbeat_ms);
	EXPECT_EQ(1000, c.election_ms);
	EXPECT_EQ(128, c.max_txn_ops);
	EXPECT_EQ(1572864, c.max_request_bytes);
	EXPECT_EQ(LOG_INFO, c.log_level);
	EXPECT_EQ(10000, c.snapshot_count);
	EXPECT(c.pre_vote);
	EXPECT_EQ(0, c.quota_backend_bytes);
	EXPECT_EQ(0, c.auto_compaction);
	EXPECT_EQ(UINT32_MAX, c.max_concurrent_streams);
	EXPECT_EQ(5000000000, c.grpc_keepalive_min_time_ns);
	EXPECT_EQ(7200000000000, c.grpc_keepalive_interval_ns);
	EXPECT_EQ(0, c.listen_metrics_urls.n);
	EXPECT_EQ(0, c.cors.n);
	EXPECT(c.strict_reconfig_check && c.enable_grpc_gateway);
	config_free(&c);
}

TEST(config_defaults_may_be_said_of_what_is_not_served)
{
	EXPECT(PARSE("--proxy=off", "--enable-v2=false", "--experimental-corrupt-check-time=0",
		"--proxy-failure-wait", "5000", "--discovery="));
	config_free(&c);
}

/* A flag has one meaning, whatever release of etcd the name is from. */
TEST(config_flags_have_older_names)
{
	EXPECT(PARSE("--experimental-compaction-batch-limit=7",
		"--experimental-watch-progress-notify-interval=1s", "--warning-apply-duration=2s",
		"--experimental-bootstrap-defrag-threshold-megabytes=3"));
	EXPECT_EQ(7, c.compaction_batch_limit);
	EXPECT_EQ(1000000000, c.watch_progress_notify_interval_ns);
	EXPECT_EQ(2000000000, c.warning_apply_duration_ns);
	EXPECT_EQ(3, c.bootstrap_defrag_threshold_megabytes);
	config_free(&c);
	EXPECT(PARSE_ENV("ETCD_EXPERIMENTAL_COMPACTION_BATCH_LIMIT=7"));
	EXPECT_EQ(7, c.compaction_batch_limit);
	config_free(&c);
	/* the flag wins, also over a variable of another name */
	EXPECT(PARSE_ENV(
		"ETCD_EXPERIMENTAL_COMPACTION_BATCH_LIMIT=7", "--compaction-batch-limit=8"));
	EXPECT_EQ(8, c.compaction_batch_limit);
	config_free(&c);
}

TEST(config_feature_gates)
{
	EXPECT(PARSE("--feature-gates=InitialCorruptCheck=true, CompactHashCheck=true,"
		     "LeaseCheckpoint=false"));
	EXPECT(c.initial_corrupt_check && c.compact_hash_check);
	config_free(&c);
	EXPECT(PARSE("--feature-gates="));
	EXPECT(!c.initial_corrupt_check);
	config_free(&c);
}

/* What nothing here has a use for may be said, and is named in the log. */
TEST(config_idle_flags)
{
	EXPECT(PARSE("--backend-bbolt-freelist-type=map", "--socket-reuse-address",
		"--raft-read-timeout=10s"));
	EXPECT_EQ(2, c.n_idle);
	EXPECT_STR_EQ("socket-reuse-address", c.idle[0]);
	config_free(&c);
	EXPECT(PARSE("--initial-election-tick-advance=true", "--max-snapshots=2"));
	EXPECT_EQ(2, c.n_idle);
	EXPECT_STR_EQ("initial-election-tick-advance", c.idle[0]);
	EXPECT_STR_EQ("max-snapshots", c.idle[1]);
	config_free(&c);
}

/* What the server is as good without is a warning; and so is what etcd will have no more. */
TEST(config_warnings)
{
	EXPECT(PARSE("--enable-pprof", "--proxy=off"));
	EXPECT_STR_EQ(
		"flag -enable-pprof is not supported, and the server starts without it: use gdb or "
		"perf, or look at /metrics",
		c.warnings[0]);
	EXPECT_STR_EQ(
		"--proxy is deprecated in 3.5 and will be decommissioned in 3.6.", c.warnings[1]);
	EXPECT(!c.warnings[2]);
	config_free(&c);
	EXPECT(PARSE("--feature-gates=LeaseCheckpoint=true", "--max-snapshots=10",
		"--experimental-corrupt-check-time=1m"));
	EXPECT_STR_EQ("--max-snapshots is deprecated in 3.6 and will be decommissioned in 3.8.",
		c.warnings[0]);
	EXPECT_STR_EQ("--experimental-corrupt-check-time is deprecated in v3.6 and will be "
		      "decommissioned in v3.7. Use '--corrupt-check-time' instead.",
		c.warnings[1]);
	EXPECT(strstr(c.warnings[2], "LeaseCheckpoint"));
	config_free(&c);
	EXPECT(PARSE("--enable-pprof=false"));
	EXPECT(!c.warnings);
	config_free(&c);
}

TEST(config_zero_means_the_default)
{
	EXPECT(PARSE("--snapshot-count=0", "--snapshot-catchup-entries=0",
		"--watch-progress-notify-interval=0", "--self-signed-cert-validity=0"));
	EXPECT_EQ(10000, c.snapshot_count);
	EXPECT_EQ(5000, c.snapshot_catchup_entries);
	EXPECT_EQ(600000000000, c.watch_progress_notify_interval_ns);
	EXPECT_EQ(1, c.self_signed_cert_validity);
	config_free(&c);
	EXPECT(PARSE("--snapshot-catchup-entries=1", "--watch-progress-notify-interval=-1s"));
	EXPECT_EQ(1, c.snapshot_catchup_entries);
	EXPECT_EQ(600000000000, c.watch_progress_notify_interval_ns);
	config_free(&c);
}

TEST(config_max_cluster_version_is_never_refused)
{
	static const struct {
		char *value;
		const char *used, *warning;
	} rows[] = {{"3.4", "3.4", NULL}, {"v3.4", "3.4", NULL}, {"v3.5.30", "3.5.30", NULL},
		{"", "", NULL}, {"3.4x", "3.4x", "is read as 3.4"}, {"v", "", "is ignored"},
		{"3", "", "is ignored"}, {"auto", "", "is ignored"}, {"3.40", "", "is ignored"},
		{"v2.3", "", "is ignored"}};

	for (size_t i = 0; i < sizeof rows / sizeof *rows; i++) {
		EXPECT(PARSE("--max-cluster-version", rows[i].value));
		EXPECT_STR_EQ(rows[i].used, c.max_cluster_version);
		if (rows[i].warning)
			EXPECT(c.warnings && strstr(c.warnings[0], rows[i].warning));
		else
			EXPECT(!c.warnings);
		config_free(&c);
	}
}

TEST(config_warns_of_peer_urls_that_certificates_do_not_protect)
{
	static char *const flags[] = {"--peer-client-cert-auth", "--peer-trusted-ca-file=ca.pem"};

	for (size_t i = 0; i < sizeof flags / sizeof *flags; i++) {
		EXPECT(PARSE(flags[i], "--peer-auto-tls",
			"--listen-peer-urls=https://127.0.0.1:1,http://127.0.0.1:2"));
		EXPECT(c.warnings && strstr(c.warnings[0], "this URL: http://127.0.0.1:2."));
		EXPECT(!c.warnings[1]);
		config_free(&c);
	}
}

/* An env-file is read by no shell. */
TEST(config_quotes_that_are_part_of_a_value)
{
	EXPECT(PARSE_ENV("ETCD_INITIAL_CLUSTER_TOKEN='x'"));
	EXPECT_STR_EQ("'x'", c.initial_cluster_token);
	EXPECT_STR_EQ(
		"the quotes around the value of ETCD_INITIAL_CLUSTER_TOKEN are part of it: 'x'",
		c.warnings[0]);
	config_free(&c);
	static char *const wrong[] = {"ETCD_INITIAL_CLUSTER=\"default=http://localhost:2380\"",
		"ETCD_LISTEN_PEER_URLS='http://localhost:2380'", "ETCD_PRE_VOTE=\"true\""};
	for (size_t i = 0; i < sizeof wrong / sizeof *wrong; i++) {
		EXPECT(!PARSE_ENV(wrong[i]));
		EXPECT(strstr(c.error, "; the quotes around the value of ETCD_"));
		config_free(&c);
	}
	EXPECT(!PARSE_ENV("ETCD_NAME=\"a\"", "--initial-cluster=a=http://localhost:2380"));
	EXPECT(strstr(c.error, "; the quotes around the value of ETCD_NAME are part of it"));
	config_free(&c);
}

TEST(config_durations)
{
	static const struct {
		const char *text;
		int64_t ns;
	} good[] = {{"0", 0}, {"5s", 5000000000}, {"1h30m", 5400000000000}, {"1.5ms", 1500000},
		{"-10us", -10000}, {"+7ns", 7}, {".5s", 500000000}, {"1\xc2\xb5s", 1000}};
	static const char *const bad[] = {"", "5", "s", ".s", "-", "5x", "1e3s", " 5s", "5s ",
		"9999999h", "99999999999999999999s"};
	int64_t ns;

	for (size_t i = 0; i < sizeof good / sizeof *good; i++) {
		EXPECT(duration_parse(good[i].text, &ns, NULL));
		EXPECT_EQ(good[i].ns, ns);
	}
	for (size_t i = 0; i < sizeof bad / sizeof *bad; i++)
		EXPECT(!duration_parse(bad[i], &ns, NULL));
}

/* As Go reads them. */
TEST(config_integers)
{
	static const struct {
		char *flag;
		int64_t value;
	} good[] = {{"--quota-backend-bytes=8_589_934_592", 8589934592},
		{"--quota-backend-bytes=0x1F", 31}, {"--quota-backend-bytes=-0x_1f", -31},
		{"--quota-backend-bytes=017", 15}, {"--quota-backend-bytes=0o17", 15},
		{"--quota-backend-bytes=0_17", 15}, {"--quota-backend-bytes=+0b101", 5},
		{"--quota-backend-bytes=-9223372036854775808", INT64_MIN},
		{"--quota-backend-bytes=0", 0}};
	static char *const bad[] = {"--quota-backend-bytes=9223372036854775808",
		"--quota-backend-bytes=_1", "--quota-backend-bytes=1_",
		"--quota-backend-bytes=1__0", "--quota-backend-bytes=0x",
		"--quota-backend-bytes=0x_", "--quota-backend-bytes=08",
		"--quota-backend-bytes=0b2", "--quota-backend-bytes=1e3",
		"--quota-backend-bytes=", "--quota-backend-bytes=--1", "--quota-backend-bytes= 1",
		"--quota-backend-bytes=1f", "--max-wals=+1"};

	for (size_t i = 0; i < sizeof good / sizeof *good; i++) {
		EXPECT(PARSE(good[i].flag));
		EXPECT_EQ(good[i].value, c.quota_backend_bytes);
		config_free(&c);
	}
	for (size_t i = 0; i < sizeof bad / sizeof *bad; i++) {
		EXPECT(!PARSE(bad[i]));
		config_free(&c);
	}
}

TEST(config_retention_counts_hours_or_revisions)
{
	EXPECT(PARSE("--auto-compaction-retention=2"));
	EXPECT_EQ(7200000000000, c.auto_compaction);
	config_free(&c);
	EXPECT(PARSE("--auto-compaction-retention=30m"));
	EXPECT_EQ(1800000000000, c.auto_compaction);
	config_free(&c);
	EXPECT(PARSE("--auto-compaction-mode=revision", "--auto-compaction-retention=1000"));
	EXPECT_EQ(1000, c.auto_compaction);
	config_free(&c);
}

TEST(config_lists)
{
	EXPECT(PARSE("--cors=http://a, http://b,", "--host-whitelist="));
	EXPECT_EQ(2, c.cors.n);
	EXPECT(config_list_has(&c.cors, "http://b"));
	EXPECT(!config_list_has(&c.cors, "*"));
	EXPECT_EQ(0, c.host_whitelist.n);
	config_free(&c);
}

TEST(config_go_flag_syntax)
{
	EXPECT(PARSE("-name", "a", "--data-dir=/x=y", "-pre-vote", "--election-timeout", "2000"));
	EXPECT_STR_EQ("a", c.name);
	EXPECT_STR_EQ("/x=y", c.data_dir);
	EXPECT(c.pre_vote);
	EXPECT_EQ(2000, c.election_ms);
	EXPECT_STR_EQ("a=http://localhost:2380", c.initial_cluster);
	config_free(&c);
	EXPECT(PARSE("--pre-vote=false", "-name=b"));
	EXPECT(!c.pre_vote);
	config_free(&c);
	/* a boolean takes no separate value: what follows is no flag */
	EXPECT(!PARSE("--pre-vote", "true"));
	EXPECT_STR_EQ("'true' is not a valid flag. See 'etcd --help'.", c.error);
	config_free(&c);
}

/* As zap takes them. */
TEST(config_log_levels)
{
	static const struct {
		const char *name;
		enum log_level level;
	} cases[] = {{"debug", LOG_DEBUG}, {"INFO", LOG_INFO}, {"", LOG_INFO}, {"Warn", LOG_WARN},
		{"warning", LOG_WARN}, {"eRROR", LOG_ERROR}, {"dpanic", LOG_PANIC},
		{"PANIC", LOG_PANIC}, {"Fatal", LOG_FATAL}};

	for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
		EXPECT(PARSE("--log-level", (char *)(uintptr_t)cases[i].name));
		EXPECT_EQ(cases[i].level, c.log_level);
		config_free(&c);
	}
}

/* etcd starts with these. */
TEST(config_words_that_mean_the_default)
{
	EXPECT(PARSE(
		"--auto-compaction-mode=", "--auto-compaction-retention=2", "--metrics=EXTENSIVE"));
	EXPECT_EQ(7200000000000, c.auto_compaction);
	EXPECT(strstr(c.warnings[0], "--metrics=EXTENSIVE is treated as basic"));
	config_free(&c);
}

TEST(config_errors_name_the_flag)
{
	static const struct {
		char *argv[4];
		const char *error;
	} cases[] = {
		{{"etcd", "-nosuch"}, "flag provided but not defined: -nosuch. See 'etcd --help'."},
		{{"etcd", "--nosuch=1"},
			"flag provided but not defined: -nosuch. See 'etcd --help'."},
		{{"etcd", "-name"}, "flag needs an argument: -name"},
		{{"etcd", "---name"}, "bad flag syntax: ---name"},
		{{"etcd", "-=x"}, "bad flag syntax: -=x"},
		{{"etcd", "-heartbeat-interval", "x"},
			"invalid value \"x\" for flag -heartbeat-interval: parse error"},
		{{"etcd", "-heartbeat-interval=-5"},
			"invalid value \"-5\" for flag -heartbeat-interval: parse error"},
		{{"etcd", "-max-txn-ops=99999999999"},
			"invalid value \"99999999999\" for flag -max-txn-ops: value out of range"},
		{{"etcd", "-pre-vote=maybe"},
			"invalid boolean value \"maybe\" for flag -pre-vote: parse error"},
		{{"etcd", "--discovery", "x"},
			"flag -discovery is not supported yet: name the members by "
			"--initial-cluster"},
		{{"etcd", "--proxy=on"},
			"flag -proxy is not supported yet: clients have to use the v3 API"},
		{{"etcd", "--peer-cert-file=x"},
			"a certificate for peers and its key must both be present"},
		{{"etcd", "--peer-cert-allowed-cn=a", "--peer-cert-allowed-hostname=b"},
			"--peer-cert-allowed-cn and --peer-cert-allowed-hostname are mutually "
			"exclusive"},
		{{"etcd", "--compaction-batch-limit=1", "--experimental-compaction-batch-limit=1"},
			"compaction-batch-limit and experimental-compaction-batch-limit are two "
			"names of the same flag: give only one of them"},
		{{"etcd", "--feature-gates=InitialCorruptCheck=true",
			 "--experimental-initial-corrupt-check"},
			"--experimental-initial-corrupt-check and "
			"--feature-gates=InitialCorruptCheck=true are the same: give only one of "
			"them"},
		{{"etcd", "--compact-hash-check-time=0"}, "--compact-hash-check-time must be >0"},
		{{"etcd", "--corrupt-check-time=-1s"}, "--corrupt-check-time must not be negative"},
		{{"etcd", "--feature-gates=Nosuch=true"},
			"--feature-gates: unrecognized feature gate: Nosuch"},
		{{"etcd", "--feature-gates=CompactHashCheck"},
			"--feature-gates: missing bool value for CompactHashCheck"},
		{{"etcd", "--feature-gates=CompactHashCheck=maybe"},
			"invalid boolean value \"maybe\" for --feature-gates: CompactHashCheck: "
			"parse error"},
		{{"etcd", "--log-format=text"},
			"unknown log format: text, supported values json, console"},
		{{"etcd", "--proxy-failure-wait=x"},
			"invalid value \"x\" for flag -proxy-failure-wait: parse error"},
		{{"etcd", "--cert-file=x"},
			"KeyFile and CertFile must both be present[key: , cert: x]"},
		{{"etcd", "--listen-client-http-urls=https://127.0.0.1:1"},
			"TLS key/cert (--cert-file, --key-file) must be provided for client url "
			"https://127.0.0.1:1 with HTTPS scheme"},
		{{"etcd", "--listen-peer-urls=https://127.0.0.1:1"},
			"TLS key/cert (--peer-cert-file, --peer-key-file) must be provided for peer "
			"url https://127.0.0.1:1 with HTTPS scheme"},
		{{"etcd", "--listen-metrics-urls=unix://"},
			"invalid value \"unix://\" for flag -listen-metrics-urls: URL address does "
			"not have the form \"host:port\": unix://"},
		{{"etcd", "--tls-min-version=TLS1.1"},
			"unexpected TLS version \"TLS1.1\" (use TLS1.2 or TLS1.3)"},
		{{"etcd", "--tls-min-version=TLS1.3", "--tls-max-version=TLS1.2"},
			"--tls-min-version TLS1.3 is above --tls-max-version TLS1.2"},
		{{"etcd", "--listen-peer-urls=http://127.0.0.1:99999"},
			"URL address does not have the form \"host:port\": "
			"http://127.0.0.1:99999"},
		{{"etcd", "--advertise-client-urls=http://:1"},
			"--advertise-client-urls \"http://:1\" must be \"host:port\" (unexpected "
			"empty host (http://:1))"},
		{{"etcd", "--auto-compaction-mode=daily"},
			"unknown auto-compaction-mode \"daily\": use periodic or revision"},
		{{"etcd", "--auto-compaction-retention=soon"},
			"error parsing CompactionRetention: time: invalid duration \"soon\""},
		{{"etcd", "--quota-backend-bytes=2GB"},
			"invalid value \"2GB\" for flag -quota-backend-bytes: parse error"},
		{{"etcd", "--grpc-keepalive-min-time=5"},
			"invalid value \"5\" for flag -grpc-keepalive-min-time: parse error"},
		{{"etcd", "--max-concurrent-streams=4294967296"},
			"invalid value \"4294967296\" for flag -max-concurrent-streams: value out "
			"of range"},
		{{"etcd", "--log-level", "loud"},
			"invalid value \"loud\" for flag -log-level: use debug, info, "
			"warn, error, panic or fatal"},
		{{"etcd", "gateway", "start"},
			"there is no 'etcd gateway' here: name all members in the --endpoints of "
			"the clients, or run the gateway of an etcd in front of this server"},
		{{"etcd", "grpc-proxy"},
			"there is no 'etcd grpc-proxy' here: let the clients connect to the "
			"members, or run the grpc-proxy of an etcd in front of this server"},
		{{"etcd", "start"}, "'start' is not a valid flag. See 'etcd --help'."},
		{{"etcd", "--logger=capnslog"}, "--logger=capnslog is not supported, only zap is"},
		{{"etcd", "--listen-client-urls=http://127.0.0.1:1"},
			"--advertise-client-urls is required when --listen-client-urls is set "
			"explicitly"},
		{{"etcd", "--listen-peer-urls", "http://example.com:1"},
			"expected IP in URL for binding (http://example.com:1)"},
		{{"etcd", "--heartbeat-interval=0"},
			"--heartbeat-interval must be >0 (set to 0ms)"},
		{{"etcd", "--election-timeout=400"}, "--election-timeout[400ms] should be at least "
						     "as 5 times as --heartbeat-interval[100ms]"},
		{{"etcd", "--election-timeout=60000"}, "--election-timeout[60000ms] is too long, "
						       "and should be set less than 50000ms"},
		{{"etcd", "--initial-cluster-state=old"},
			"unexpected clusterState \"old\": --initial-cluster-state is new or "
			"existing"},
		{{"etcd", "--initial-cluster=b=http://localhost:2380"},
			"couldn't find local name \"default\" in the initial cluster "
			"configuration"},
	};

	for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
		EXPECT(!parse(cases[i].argv, (char *[]){NULL}));
		EXPECT_STR_EQ(cases[i].error, c.error);
		config_free(&c);
	}
}

#define HTTPS_BESIDE_HTTP                                                                          \
	"--listen-client-urls=http://127.0.0.1:1,https://127.0.0.1:2",                             \
		"--advertise-client-urls=https://a:2", "--cert-file=c", "--key-file=k"

TEST(config_refuses_certificate_flags_that_protect_nothing)
{
	static char *const demands[] = {"--client-cert-auth", "--trusted-ca-file=ca"};
	static char *const filters[] = {"--client-crl-file=f", "--client-cert-allowed-hostname=h",
		"--peer-crl-file=f", "--peer-cert-allowed-cn=n", "--peer-cert-allowed-hostname=h"};

	for (size_t i = 0; i < sizeof demands / sizeof *demands; i++) {
		EXPECT(!PARSE(demands[i], "--cert-file=c", "--key-file=k"));
		EXPECT(strstr(c.error, "protects only https URLs"));
		config_free(&c);
		EXPECT(PARSE(demands[i], HTTPS_BESIDE_HTTP));
		config_free(&c);
	}
	for (size_t i = 0; i < sizeof filters / sizeof *filters; i++) {
		EXPECT(!PARSE(filters[i], HTTPS_BESIDE_HTTP));
		const char *advised = strstr(c.error, "Add --");
		EXPECT(advised);
		advised += strlen("Add ");
		char *flag = xasprintf("%.*s=ca", (int)strcspn(advised, ","), advised);
		config_free(&c);
		EXPECT(PARSE(filters[i], HTTPS_BESIDE_HTTP, flag));
		config_free(&c);
		free(flag);
	}
}

TEST(config_env)
{
	EXPECT(PARSE_ENV("ETCD_NAME=fromenv"));
	EXPECT_STR_EQ("fromenv", c.name);
	config_free(&c);
	/* the flag wins */
	EXPECT(PARSE_ENV("ETCD_NAME=fromenv", "--name=fromflag"));
	EXPECT_STR_EQ("fromflag", c.name);
	config_free(&c);
	/* empty is unset */
	EXPECT(PARSE_ENV("ETCD_NAME="));
	EXPECT_STR_EQ("default", c.name);
	config_free(&c);
	EXPECT(PARSE_ENV("ETCD_NO_SUCH=1"));
	EXPECT_STR_EQ("ETCD_NO_SUCH", c.unknown_env[0]);
	EXPECT(!c.unknown_env[1]);
	config_free(&c);
	EXPECT(!PARSE_ENV("ETCD_ELECTION_TIMEOUT=x"));
	EXPECT_STR_EQ("invalid value \"x\" for ETCD_ELECTION_TIMEOUT: parse error", c.error);
	config_free(&c);
	EXPECT(!PARSE_ENV("ETCD_CONFIG_FILE=/nonexistent"));
	EXPECT_STR_EQ("open /nonexistent: No such file or directory", c.error);
	config_free(&c);
	EXPECT(!PARSE_ENV("ETCD_DISCOVERY=x"));
	EXPECT(strstr(c.error, "ETCD_DISCOVERY is not supported yet: "));
	config_free(&c);
	EXPECT(PARSE_ENV("ETCD_SNAPSHOT_COUNT=10"));
	EXPECT_EQ(10, c.snapshot_count);
	config_free(&c);
}

TEST(config_help_and_version_stop_parsing)
{
	EXPECT(PARSE("--version", "-nosuch"));
	EXPECT(c.version);
	config_free(&c);
	EXPECT(PARSE("-h"));
	EXPECT(c.help);
	config_free(&c);
}

TEST(config_urls)
{
	struct config_urls urls;

	EXPECT(!config_urls_parse(&urls, "http://127.0.0.1:2, http://127.0.0.1:10,http://[::1]:5"));
	EXPECT_EQ(3, urls.n);
	EXPECT_STR_EQ("http://127.0.0.1:10", urls.texts[0]);
	EXPECT_STR_EQ("http://127.0.0.1:2", urls.texts[1]);
	EXPECT_STR_EQ("::1", urls.v[2].host);
	EXPECT_STR_EQ("5", urls.v[2].port);
	EXPECT(!urls.texts[3]);
	config_urls_free(&urls);
	EXPECT(!config_urls_parse(&urls, "HTTPS://127.0.0.1:1,unix://a:1,http://:5,http://a:"));
	EXPECT_STR_EQ("http://:5", urls.texts[0]);
	EXPECT_STR_EQ("https://127.0.0.1:1", urls.texts[2]);
	EXPECT_EQ(CONFIG_HTTPS, urls.v[2].scheme);
	EXPECT_EQ(CONFIG_UNIX, urls.v[3].scheme);
	config_urls_free(&urls);
	EXPECT_STR_EQ("URL scheme must be http, https, unix, or unixs: localhost:1",
		config_urls_parse(&urls, "localhost:1"));
	EXPECT_STR_EQ(
		"URL scheme must be http, https, unix, or unixs: ", config_urls_parse(&urls, ""));
	EXPECT_STR_EQ("URL must not contain a path: http://a:1/",
		config_urls_parse(&urls, "http://a:1/"));
	static const char *const bad[] = {"http://a", "http://a:x", "http://a b:1", "http://a:1?x",
		"http://[::1]", "http://[::1:2"};
	for (size_t i = 0; i < sizeof bad / sizeof *bad; i++)
		EXPECT(strncmp(config_urls_parse(&urls, bad[i]),
			       "URL address does not have the form", 34) == 0);
}

/* What a member says of its own URLs, and what --initial-cluster says. */
TEST(config_urls_that_are_advertised)
{
	EXPECT(!PARSE(
		"--listen-client-urls=http://127.0.0.1:1", "--advertise-client-urls=http://:1"));
	EXPECT_STR_EQ(
		"--advertise-client-urls \"http://:1\" must be \"host:port\" (unexpected empty "
		"host (http://:1))",
		c.error);
	config_free(&c);
	EXPECT(PARSE("--initial-advertise-peer-urls=http://a:1,http://b:2",
		"--initial-cluster=default=http://b:2,default=http://a:1"));
	config_free(&c);
}
