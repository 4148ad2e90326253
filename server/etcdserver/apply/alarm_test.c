/* SPDX-License-Identifier: Apache-2.0 */
#include "server/etcdserver/apply/alarm.h"

#include <stdlib.h>

#include "raft/test/runner.h"
#include "server/test/testdir.h"

enum { NONE, NOSPACE, CORRUPT };

TEST(alarm_raise_and_clear)
{
	char *dir = testdir_make(), *path = xasprintf("%s/db", dir), *reason;
	struct backend *b;
	struct alarms a;
	struct alarm *list;

	EXPECT(backend_open(path, 0, &b, &reason));
	alarms_init(&a);
	alarms_load(&a, b);
	EXPECT(alarms_raise(&a, b, (struct alarm){5, CORRUPT}));
	EXPECT(alarms_raise(&a, b, (struct alarm){5, NOSPACE}));
	EXPECT(!alarms_raise(&a, b, (struct alarm){0, NONE}));
	EXPECT(alarms_raise(&a, b, (struct alarm){UINT64_MAX, 4000000000}));
	EXPECT(!alarms_raise(&a, b, (struct alarm){5, NOSPACE}));
	EXPECT(alarms_raise(&a, b, (struct alarm){4, NOSPACE}));
	EXPECT(a.nospace && a.corrupt);
	EXPECT_EQ(4, alarms_list(&a, NONE, &list));
	EXPECT_EQ(4, list[0].member);
	EXPECT_EQ(5, list[1].member);
	EXPECT_EQ(CORRUPT, list[2].kind);
	free(list);
	EXPECT(!alarms_clear(&a, b, (struct alarm){6, NOSPACE}));
	EXPECT(alarms_clear(&a, b, (struct alarm){5, CORRUPT}));
	EXPECT(alarms_clear(&a, b, (struct alarm){5, NOSPACE}));
	EXPECT(a.nospace && !a.corrupt);
	alarms_free(&a);
	EXPECT(backend_close(b));

	EXPECT(backend_open(path, 0, &b, &reason));
	alarms_init(&a);
	alarms_load(&a, b);
	EXPECT(a.nospace && !a.corrupt);
	EXPECT_EQ(2, alarms_list(&a, NONE, &list));
	EXPECT_EQ(4, list[0].member);
	EXPECT_EQ(4000000000, list[1].kind);
	free(list);
	EXPECT_EQ(1, alarms_list(&a, NOSPACE, &list));
	free(list);
	alarms_free(&a);
	EXPECT(backend_close(b));
	free(path);
	testdir_remove(dir);
}
