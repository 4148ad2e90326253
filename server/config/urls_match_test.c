/* SPDX-License-Identifier: Apache-2.0 */
#include "server/config/urls_match.h"

#include <stdlib.h>

#include "raft/test/runner.h"

static char *match(const char *a, const char *b)
{
	struct config_urls x, y;

	EXPECT(!config_urls_parse(&x, a) && !config_urls_parse(&y, b));
	char *error = urls_match(&x, &y, 0);
	config_urls_free(&x);
	config_urls_free(&y);
	return error;
}

/* "127.1" is a name for 127.0.0.1 that every system's resolver knows. */
TEST(urls_match_by_text_and_by_address)
{
	static const char *const same[][2] = {
		{"http://a:1", "http://a:1"},
		{"http://a:1,http://b:2", "http://b:2,http://a:1"},
		{"http://127.1:1", "http://127.0.0.1:1"},
		{"https://127.0.0.1:01", "https://127.1:1"},
		{"http://[::1]:1", "http://[0:0::1]:1"},
		/* equal texts are not resolved, and the order does not matter */
		{"http://nosuch.invalid:9,http://127.1:1",
			"http://127.0.0.1:1,http://nosuch.invalid:9"},
		{"http://127.0.0.1:2,http://127.1:1", "http://127.0.0.1:1,http://127.1:2"},
		{"http://127.0.0.1:1,http://127.0.0.1:1", "http://127.0.0.1:1,http://127.1:1"},
	};

	for (size_t i = 0; i < sizeof same / sizeof *same; i++)
		for (int turned = 0; turned < 2; turned++) {
			char *error = match(same[i][turned], same[i][!turned]);
			EXPECT_STR_EQ("", error ? error : "");
			free(error);
		}
}

TEST(urls_that_do_not_match)
{
	static const char *const cases[][3] = {
		{"http://127.0.0.1:1", "http://127.1:2",
			"resolved urls: \"http://127.0.0.1:1\" != \"http://127.1:2\""},
		{"http://127.1:1", "https://127.1:1",
			"resolved urls: \"http://127.1:1\" != \"https://127.1:1\""},
		{"http://127.0.0.1:1", "http://127.2:1",
			"resolved urls: \"http://127.0.0.1:1\" != \"http://127.2:1\""},
		/* as in etcd */
		{"http://localhost:1", "http://127.0.0.1:1",
			"resolved urls: \"http://localhost:1\" != \"http://127.0.0.1:1\""},
		{"unix://a", "unix://b", "resolved urls: \"unix://a\" != \"unix://b\""},
		{"http://a:1,http://b:2", "http://a:1,http://a:1",
			"resolved urls: \"http://b:2\" != \"http://a:1\""},
		{"http://a:1,http://b:2", "http://a:1",
			"len([\"http://a:1\" \"http://b:2\"]) != len([\"http://a:1\"])"},
	};

	for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
		char *error = match(cases[i][0], cases[i][1]);
		EXPECT_STR_EQ(cases[i][2], error ? error : "");
		free(error);
	}
}
