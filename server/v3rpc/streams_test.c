/* SPDX-License-Identifier: Apache-2.0 */
/* The methods that are streams, as clients see them. */
#include "server/test/testclient.h"
#include "server/test/testdisk.h"

#define WATCH "etcdserverpb.Watch", "Watch"

/* --- watches ------------------------------------------------------------------------- */

TEST(watch_that_is_refused_names_no_other)
{
	setup(NULL);
	struct client *c = client_open(WATCH);
	client_write(c, "{`create_request`:{`key`:'a'}}");
	EXPECT_READ("{`created`:true}", c); /* its id is 0 */
	client_write(c, "{`create_request`:{`key`:'b',`range_end`:'a'}}");
	EXPECT_READ("{`watch_id`:`-1`,`created`:true,`canceled`:true,"
		    "`cancel_reason`:`mvcc: watcher range is empty`}",
		c);
	ASK("{}", "Put", "{`key`:'a'}");
	EXPECT_READ("{`events`:[{`kv`:{`key`:'a',`create_revision`:`2`,`mod_revision`:`2`,"
		    "`version`:`1`}}]}",
		c);
	client_close(c);
	teardown();
}

TEST(watch_from_a_revision_to_come)
{
	setup(NULL);
	struct client *c = client_open(WATCH);
	client_write(c, "{`create_request`:{`key`:'a',`start_revision`:`4`}}");
	EXPECT_READ("{`created`:true}", c);
	for (int i = 0; i < 3; i++)
		ASK("{}", "Put", "{`key`:'a'}");
	EXPECT_READ("{`events`:[{`kv`:{`key`:'a',`create_revision`:`2`,`mod_revision`:`4`,"
		    "`version`:`3`}}]}",
		c);
	client_close(c);
	teardown();
}

TEST(watch_of_what_is_compacted)
{
	setup(NULL);
	for (int i = 0; i < 3; i++)
		ASK("{}", "Put", "{`key`:'a'}");
	ASK("{}", "Compact", "{`revision`:`4`}");
	struct client *c = client_open(WATCH);
	client_write(c, "{`create_request`:{`key`:'a',`start_revision`:`2`}}");
	EXPECT_READ("{`created`:true}", c);
	EXPECT_READ("{`canceled`:true,`compact_revision`:`4`}", c);
	client_close(c);
	teardown();
}

/* Permission for one key does not allow a watch on the range after it. */
TEST(watch_asks_for_the_whole_range)
{
	setup(NULL);
	make_users();
	login("u");
	struct client *c = client_open(WATCH);
	client_write(c, "{`create_request`:{`key`:'r'}}");
	EXPECT_READ("{`created`:true}", c);
	client_write(c, "{`create_request`:{`key`:'r',`range_end`:'t'}}");
	EXPECT(strstr(client_read(c), "permission denied"));
	client_close(c);
	teardown();
}

/* A large response is fragmented, and all parts but the last have `fragment` set. */
TEST(watch_in_fragments)
{
	enum { VALUE = 700000, VALUES = 6, PARTS = 3 };
	char *request = xmalloc(VALUE + 16);

	setup(NULL);
	memcpy(request, "\x0a\x01k\x12\xe0\xdc\x2a", 7);
	memset(request + 7, 'v', VALUE);
	for (int i = 0; i < VALUES; i++)
		EXPECT_STR_EQ("{}", ask_bytes("Put", request, VALUE + 7));
	struct client *c = client_open(WATCH);
	client_write(c, "{`create_request`:{`key`:'k',`start_revision`:`2`,`fragment`:true}}");
	EXPECT_READ("{`created`:true}", c);
	for (int i = 1; i <= PARTS; i++)
		EXPECT_EQ(i < PARTS, strstr(client_read(c), "\"fragment\":true") != NULL);
	client_close(c);
	teardown();
	free(request);
}

/* Progress notifications repeat while there are no events. */
TEST(watch_progress_goes_on)
{
	int told = 0;

	setup("--experimental-watch-progress-notify-interval=100ms");
	struct client *c = client_open(WATCH);
	client_write(c, "{`create_request`:{`key`:'a',`progress_notify`:true}}");
	EXPECT_READ("{`created`:true}", c);
	EXPECT_READ("{}", c);
	/* watches that are created later share the same timer */
	for (int id = 1; id <= 2; id++) {
		char *progress = xasprintf("{\"watch_id\":\"%d\"}", id);
		const char *response;

		client_write(c, "{`create_request`:{`key`:'a',`progress_notify`:true}}");
		while (strcmp(response = client_read(c), progress) != 0)
			told += strcmp(response, "{}") == 0;
		free(progress);
	}
	EXPECT(told >= 1);
	client_close(c);
	teardown();
}

/* The answer to a progress request follows all earlier events. */
TEST(watch_progress_comes_behind_events)
{
	setup(NULL);
	ASK("{}", "Put", "{`key`:'a'}");
	struct client *c = client_open(WATCH), *other = client_open(WATCH);
	client_set_full(c, true);
	client_write(c, "{`create_request`:{`key`:'a',`start_revision`:`2`}}");
	EXPECT_READ("{`created`:true}", c);
	client_write(c, "{`progress_request`:{}}");
	/* wait until the hub has processed all that it can */
	for (int i = 0; i < 3; i++) {
		client_write(other, "{`create_request`:{`key`:'b'}}");
		client_read(other);
	}
	client_set_full(c, false);
	EXPECT(strstr(client_read(c), "events"));
	EXPECT_READ("{`watch_id`:`-1`}", c);
	client_close(c);
	client_close(other);
	teardown();
}

/* --- locks and elections ----------------------------------------------------------------- */

TEST(lock_that_nobody_waits_for_any_more)
{
	setup(NULL);
	struct client *holder = client_open("v3lockpb.Lock", "Lock");
	client_write(holder, "{`name`:'l'}");
	EXPECT(strstr(client_read(holder), "\"key\""));
	struct client *other = client_open("v3lockpb.Lock", "Lock");
	client_write(other, "{`name`:'l'}");
	while (!strstr(ask("Range", "{`key`:'l/',`range_end`:'l0',`count_only`:true}"), "\"2\""))
		usleep(1000);
	client_close(other);
	ASK("{`count`:`1`}", "Range", "{`key`:'l/',`range_end`:'l0',`count_only`:true}");
	client_close(holder);
	teardown();
}

/* The client disconnects while its key is being proposed, so the lock must be released. A lock that
 * the session already holds is kept, even if the session's next call fails. */
TEST(lock_won_when_its_client_has_gone)
{
	static const char *const services[][2] = {
		{"v3lockpb.Lock", "Lock"}, {"v3electionpb.Election", "Campaign"}};

	setup("--backend-batch-interval=1h"); /* only the WAL is synced */
	ASK("{`ID`:`7`,`TTL`:`1000`}", "LeaseGrant", "{`ID`:`7`,`TTL`:`1000`}");
	for (int i = 0; i < 4; i++) {
		const char *const *service = services[i % 2];
		struct client *c = client_open(service[0], service[1]);
		testdisk_hold(1);
		client_write(c, "{`name`:'l',`lease`:`7`}");
		testdisk_held();
		c->st.method->stream->ended(&c->st);
		testdisk_go();
		c->opened = false;
		client_close(c);
		ASK(i < 2 ? "{}" : "{`count`:`1`}", "Range",
			"{`key`:'l/',`range_end`:'l0',`count_only`:true}");
		if (i == 1) /* from now on the session has it */
			ASK("{}", "Put", "{`key`:'l/7',`lease`:`7`}");
	}
	teardown();
}

TEST(election_without_a_leader_key)
{
	static const char *const methods[] = {"Proclaim", "Resign"};

	setup(NULL);
	for (size_t i = 0; i < 2; i++) {
		struct client *c = client_open("v3electionpb.Election", methods[i]);

		client_write(c, "{}");
		EXPECT_READ("`leader` field must be provided", c);
		client_close(c);
	}
	teardown();
}
