/* SPDX-License-Identifier: Apache-2.0 */
#include "server/v3rpc/bearer.h"

#include <stdlib.h>

#include "raft/test/runner.h"

static void expect_token(const char *want, char *got)
{
	EXPECT_STR_EQ(want, got);
	free(got);
}

TEST(bearer_token)
{
	static const char *const forms[] = {"Ab.1", "Bearer Ab.1", "bearer Ab.1", "BEARER Ab.1",
		"Bearer   Ab.1", "Bearer\tAb.1", " Bearer Ab.1 ", " Ab.1 "};

	for (size_t i = 0; i < sizeof forms / sizeof *forms; i++)
		expect_token("Ab.1", bearer_token(forms[i]));
	expect_token(NULL, bearer_token(NULL));
	expect_token("", bearer_token(""));
	expect_token("", bearer_token("  "));
	/* these are returned unchanged, and refused later */
	expect_token("Bearer", bearer_token("Bearer "));
	expect_token("BearerAb.1", bearer_token("BearerAb.1"));
	expect_token("Basic cm9vdDpy", bearer_token("Basic cm9vdDpy"));
}

static void expect_protocols(const char *token, const char *protocol, const char *list)
{
	char *found;

	expect_token(token, bearer_of_protocols(list, &found));
	EXPECT_STR_EQ(protocol, found);
	free(found);
}

TEST(bearer_of_protocols)
{
	expect_protocols("Ab.1", "Bearer", "Bearer, Ab.1");
	expect_protocols("Ab.1", "Bearer", "Bearer,Ab.1");
	expect_protocols("Ab.1", "bearer", " bearer ,  Ab.1 ");
	expect_protocols("Ab.1", "Bearer", "chat, Bearer, Ab.1, v2.chat");
	expect_protocols(NULL, "Bearer", "Bearer");
	expect_protocols(NULL, "Bearer", "chat, Bearer, ");
	expect_protocols(NULL, NULL, "chat, Ab.1");
	expect_protocols(NULL, NULL, "Bearers, Ab.1");
	expect_protocols(NULL, NULL, "");
}

TEST(bearer_of_cookies)
{
	expect_token("Ab.1", bearer_of_cookies("token=Ab.1"));
	expect_token("Ab.1", bearer_of_cookies("a=b; token=Ab.1; c=d"));
	expect_token("Ab.1", bearer_of_cookies("a=b;token=\"Ab.1\""));
	expect_token(NULL, bearer_of_cookies("mytoken=Ab.1; Token=Ab.1; token"));
	expect_token(NULL, bearer_of_cookies(""));
}
