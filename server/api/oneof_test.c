/* SPDX-License-Identifier: Apache-2.0 */
/* The code that protoc generates for a oneof must clear its whole union: see server.mk. */
#include <string.h>

#include "raft/test/runner.h"
#include "server/api/etcdserverpb/rpc.pb-c.h"

/* protobuf-c frees the old bytes of a field before it unpacks new ones. */
TEST(oneof_of_a_new_message_has_no_bytes)
{
	Etcdserverpb__Compare compare;

	memset(&compare, 0xa5, sizeof compare);
	etcdserverpb__compare__init(&compare);
	EXPECT(compare.value.len == 0);
	EXPECT(compare.value.data == nullptr);
}
