/* SPDX-License-Identifier: Apache-2.0 */
#include "client/rpc_internal.h"
#include "raft/test/runner.h"

TEST(connect_errors_have_the_wording_of_etcd)
{
	static const char *const texts[][2] = {
		{"failed to connect to all addresses; last error: UNKNOWN: ipv4:127.0.0.1:1: "
		 "Failed to connect to remote host: Connection refused",
			"transport: Error while dialing: dial tcp 127.0.0.1:1: connect: connection "
			"refused"},
		{"failed to connect to all addresses; last error: UNKNOWN: unix:/tmp/none: No such "
		 "file or directory",
			"transport: Error while dialing: dial unix /tmp/none: connect: no such "
			"file or directory"},
		{"failed to connect to all addresses; last error: UNKNOWN: ipv6:%5B::1%5D:1: "
		 "Custom verification check failed with error: UNAUTHENTICATED: tls: failed to "
		 "verify certificate",
			"transport: authentication handshake failed: tls: failed to verify "
			"certificate"},
		{"DNS resolution failed for a:1: C-ares status: Domain name not found",
			"transport: Error while dialing: dial tcp: lookup: domain name not found"},
		{"", "transport: Error while dialing: dial tcp: lookup: "},
		{"last error: ", "transport: Error while dialing: dial tcp: lookup: "},
	};
	struct pool p;

	pool_init(&p);
	for (size_t i = 0; i < ARRAY_SIZE(texts); i++)
		EXPECT_STR_EQ(texts[i][1], rpc_connect_error_text(&p, texts[i][0]));
	pool_free(&p);
}
