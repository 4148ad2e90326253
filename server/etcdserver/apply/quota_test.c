/* SPDX-License-Identifier: Apache-2.0 */
/* How large the database may become; see also methods_without_space in v3rpc/methods_test.c. */
#include <inttypes.h>

#include "server/mvcc/backend.h"
#include "server/test/testclient.h"

#define NO_SPACE "etcdserver: mvcc: database space exceeded"

/* A quota of 13 pages, as tests of clients give, has room for data; after a compaction, too. */
TEST(quota_of_a_few_pages)
{
	int page = (int)backend_page_bytes();
	char *put = xasprintf("{`key`:'b',`value`:`%0*d`}", page / 3 * 4, 0); /* a page in base64 */
	int puts = 0;

	setup(NULL);
	config.quota_backend_bytes = 13 * page;
	while (!strstr(ask("Put", put), NO_SPACE))
		puts++;
	EXPECT(puts >= 3);
	char *compact = xasprintf("{`revision`:`%d`,`physical`:true}", puts + 1);
	ASK("{}", "Compact", compact);
	ASK("{}", "Defragment", "{}");
	char *disarm =
		xasprintf("{`action`:`DEACTIVATE`,`memberID`:`%" PRIu64 "`,`alarm`:`NOSPACE`}",
			etcdserver_member_id(server));
	ask("Alarm", disarm);
	ASK("{}", "Put", "{`key`:'c',`value`:'1'}");
	free(put);
	free(disarm);
	free(compact);
	teardown();
}
