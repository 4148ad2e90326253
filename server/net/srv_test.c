/* SPDX-License-Identifier: Apache-2.0 */
#include "server/net/srv.h"

#include <stdlib.h>
#include <string.h>

#include "raft/test/runner.h"
#include "server/base/util.h"

/* A DNS answer for s.d, with name compression (0xc0, offset). */
#define HEAD "\0\1\x81\x80\0\1\0\5\0\0\0\0"
#define QUESTION "\1s\1d\0\0\x21\0\1"
#define RECORD(type, length) "\xc0\x0c\0" type "\0\1\0\0\0\x3c\0" length
static const char answer[] = HEAD QUESTION                   /* s.d is at 12, d at 14 */
	RECORD("\x21", "\x0a") "\0\2\0\0\x09\x4c\1x\xc0\x0e" /* 2 0 2380 x.d */
	RECORD("\x21", "\x0a") "\0\1\0\5\x09\x4c\1y\xc0\x0e" /* 1 5 2380 y.d */
	RECORD("\x05", "\x04") "\1z\xc0\x0e"                 /* CNAME z.d */
	RECORD("\x21", "\x0a") "\0\1\0\6\xff\xff\1z\xc0\x0e" /* 1 6 65535 z.d */
	RECORD("\x21", "\x07") "\0\0\0\0\0\1\0";             /* 0 0 1 . */

TEST(srv_records_in_their_order)
{
	struct srv_records r;
	struct strbuf all = {0};

	srv_read((const unsigned char *)answer, sizeof answer - 1, &r);
	for (size_t i = 0; i < r.n; i++)
		strbuf_printf(&all, "%u %u %u %s\n", r.v[i].priority, r.v[i].weight, r.v[i].port,
			r.v[i].host);
	EXPECT_STR_EQ("1 6 65535 z.d\n1 5 2380 y.d\n2 0 2380 x.d\n", all.data);
	strbuf_free(&all);
	srv_free(&r);
}

/* No read past the end. Each prefix has its own allocation, so AddressSanitizer would report it. */
TEST(srv_answers_that_are_cut_off)
{
	for (size_t len = 0; len < sizeof answer - 1; len++) {
		unsigned char *part = xmalloc(len);
		struct srv_records r;

		memcpy(part, answer, len);
		srv_read(part, len, &r);
		EXPECT(r.n <= 3);
		srv_free(&r);
		free(part);
	}
}
