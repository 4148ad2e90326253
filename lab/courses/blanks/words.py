# SPDX-License-Identifier: Apache-2.0
"""The web page's words for those tests whose lab_about() writes an entry as term/index."""

WORDS = {
    "situation-e5_better_log_is_no_obstacle": (
        "Node 3's log ends with entry 2 of term 3. Node 2 asks for its vote in term 5: with the"
        " same log, with a longer one, and with one that ends in term 4.",
        "节点 3 的日志止于任期 3 的条目 2。节点 2 请求它在任期 5 的票：自己的日志先是相同，再是更长，再是止于任期 4。",
    ),
    "situation-e5_old_log_is_rejected": (
        "Node 2 asks node 3 for its vote in term 4. Node 2's log ends with entry 9 of term 2, "
        "and node 3's with entry 2 of term 3.",
        "节点 2 向节点 3 请求任期 4 的票。节点 2 的日志止于任期 2 的条目 9，节点 3 的日志止于任期 3 的条目 2。",
    ),
    "situation-r1_entries_continue_the_log": (
        "Node 1 leads in term 4, and its log has three older entries. It appends three more.",
        "节点 1 是任期 4 的领导者，日志里有三个旧条目。它再追加三个。",
    ),
    "situation-r1_one_entry_is_a_batch_too": (
        "Node 1 leads in term 4, and its log has three older entries. It appends one more.",
        "节点 1 是任期 4 的领导者，日志里有三个旧条目。它再追加一个。",
    ),
    "situation-r3_message_without_entries_counts_as_well": (
        "Nodes 1 and 2 have the same two entries. Leader 1 sends a MsgApp with no entries and "
        "commit index 2.",
        "节点 1 和 2 有相同的两个条目。领导者节点 1 发送一条不带条目的 MsgApp，提交索引是 2。",
    ),
    "situation-r3_gap_is_rejected": (
        "Leader 1 sends entries 6 and 7, but the log of node 2 is empty.",
        "领导者节点 1 发送条目 6 和 7，而节点 2 的日志是空的。",
    ),
    "situation-r3_other_term_before_the_entries_is_rejected": (
        "Leader 1 sends entry 3. Its entry 2 has term 4, but node 2's entry 2 has term 3.",
        "领导者节点 1 发送条目 3。它的条目 2 属于任期 4，而节点 2 的条目 2 属于任期 3。",
    ),
    "situation-r3_conflicting_entries_give_way": (
        "Node 2's entries 2 and 3 have term 3. Leader 1 sends an entry 2 of term 4, with commit"
        " index 2.",
        "节点 2 的条目 2 和 3 属于任期 3。领导者节点 1 发送任期 4 的条目 2，提交索引是 2。",
    ),
    "situation-r3_old_message_takes_nothing_away": (
        "Node 2 has entries 1 to 3. A late MsgApp from leader 1 contains entry 1 again.",
        "节点 2 有条目 1 到 3。领导者节点 1 的一条迟到的 MsgApp 再次带来条目 1。",
    ),
    "situation-r3_message_from_before_the_commit_is_answered": (
        "Node 2 has committed up to 3. A late MsgApp from leader 1 contains entry 1 again.",
        "节点 2 已提交到 3。领导者节点 1 的一条迟到的 MsgApp 再次带来条目 1。",
    ),
    "situation-r3_commit_stops_at_the_last_new_entry": (
        "Node 2 has three entries. Leader 1 has committed up to 9, and sends only entry 2.",
        "节点 2 有三个条目。领导者节点 1 已提交到 9，只发送条目 2。",
    ),
    "situation-r4_older_terms_are_not_counted": (
        "Node 1 leads in term 4, but its three entries are from older terms. Node 2 has all of "
        "them.",
        "节点 1 是任期 4 的领导者，但它的三个条目都属于旧的任期。节点 2 全都有。",
    ),
    "situation-r4_older_terms_come_along": (
        "Node 1 leads five nodes in term 4. Its entry 1 has term 3, and its entries 2 and 3 "
        "have term 4. Nodes 2 and 3 have entry 1, then entry 2.",
        "节点 1 在任期 4 领导五个节点。它的条目 1 属于任期 3，条目 2 和 3 属于任期 4。节点 2 和 3 先有了条目 1，再有了条目 2。",
    ),
}
