/* SPDX-License-Identifier: Apache-2.0 */
/* Replication Step1 in rare situations. */
#include "lab/labkit/members.h"
#include "lab/courses/blanks/common.h"

#define R1_MANY 300

LAB_TEST(r1_batch_may_have_very_many_entries)
{
	static const raft_term log[] = {2, 4};
	struct raft *r = lab_node(1, 3, 4, log, 2);
	struct raft_entry *es = raft_calloc(R1_MANY, sizeof(*es));

	lab_about(SAY("Leader 1, in term 4, has entries 1 and 2, and appends %d new ones at once.",
		"任期 4 的领导者节点 1 有日志条目 1 和 2，一次追加 %d 个新的。", R1_MANY));
	lab_think_about(
		"&es.term &es.index", SAY("What is the largest value of your variable's type?",
					      "你所用的变量类型最大能表示多"
					      "少？"));
	lab_be_leader(r);
	LAB_DO(r, "raft_append_entry", raft_append_entry(r, es, R1_MANY));
	for (raft_index i = 0; i < R1_MANY; i++)
		LAB_EXPECT(es[i].index == 3 + i && es[i].term == 4,
			SAY("entry %llu of the batch is 4/%llu (term/index)",
				"这批中的第 %llu 个日志条目是 4/%llu（任期/索引）", i + 1, 3 + i),
			SAY("the entry is %llu/%llu", "这个条目是 %llu/%llu", es[i].term,
				es[i].index));
}

LAB_MEMBERS_COME_AND_GO(r1)
