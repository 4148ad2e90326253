# SPDX-License-Identifier: Apache-2.0
"""The words of an explanation, in English and Chinese. A clause has no subject and no full stop."""

import re
from collections.abc import Iterable, Mapping

# A name such as "A" stands between spaces. A Chinese word in its place must not.
CHINESE_GAP = re.compile(r"(?<=[^ -~]) (?=[^ -~])")

WORDS = {
    # Titles, by the kind of harm.
    "lost": ("a confirmed write is lost", "已确认的写入丢失了"),
    "two-leaders": ("one term has two leaders", "一个任期有两个领导者"),
    "diverged": ("two nodes have different data", "两个节点的数据不同"),
    "panic": ("a node crashes", "一个节点崩溃了"),
    "no-leader": ("no leader is ever elected", "永远选不出领导者"),
    "no-commit": ("a write is never confirmed", "写入永远得不到确认"),
    "lagging": ("a node never catches up", "一个节点永远跟不上"),
    "stale": ("a read misses a confirmed write", "读取漏掉了已确认的写入"),
    "twice": ("a write is applied twice", "一次写入被应用了两次"),
    "skipped": ("a confirmed write is not applied", "已确认的写入没有被应用"),
    "revived": ("a failed write is applied", "已宣告失败的写入被应用了"),
    "no-answer": ("a client waits for ever", "客户端永远在等待"),
    # Parts of sentences.
    "sentence": ("Node {node} {clauses}.", "节点 {node} {clauses}。"),
    "plural-sentence": ("Nodes {ids} {clauses}.", "节点 {ids} {clauses}。"),
    "stale-sentence": (
        "Node {node}, which still leads term {term}, {clauses}.",
        "节点 {node} 仍是任期 {term} 的领导者，它{clauses}。",
    ),
    "node": ("node {ids}", "节点 {ids}"),
    "nodes": ("nodes {ids}", "节点 {ids}"),
    "nothing": ("no entry", "空位"),
    "empty-entry": ("an empty entry", "空条目"),
    "omitted": (
        "Some elections and writes lead to the logs drawn below.",
        "经过几次选举和写入，日志成为下图的样子。",
    ),
    # Clauses.
    "wins": ("wins term {term}", "赢得任期 {term}"),
    "wins-with-vote": (
        "wins term {term} with the vote of {voters}",
        "凭{voters} 的选票赢得任期 {term}",
    ),
    "wins-with-votes": (
        "wins term {term} with the votes of {voters}",
        "凭{voters} 的选票赢得任期 {term}",
    ),
    "newer": (
        " (the winner's log ends in term {own}, which beats term {other})",
        "（当选者的日志止于任期 {own}，比任期 {other} 新）",
    ),
    "takes-write": ("takes write {names}", "收到写入 {names}"),
    "takes-writes": ("takes writes {names}", "收到写入 {names}"),
    "many": ("{name} ({count} of them)", "{name}（共 {count} 条）"),
    "copies": ("copies {names} to {nodes}", "把 {names} 复制到{nodes}"),
    "replacing": (" in place of {names}", "（取代 {names}）"),
    "deleting": (" (which deletes {names})", "（{names} 因此被删除）"),
    "gets-late": (
        "gets {names} by a late message from node {sender}",
        "从节点 {sender} 一条迟到的消息中得到 {names}",
    ),
    "deletes": ("deletes {names}", "删除 {names}"),
    "commits": ("commits {names}", "提交 {names}"),
    "confirms": ("confirms {names} to the client", "向客户端确认 {names}"),
    "applies": (
        "hears from node {sender} that index {index} is committed, and so applies {names}",
        "从节点 {sender} 得知索引 {index} 已提交，于是应用 {names}",
    ),
    "applies-early": ("commits and applies {names}", "提交并应用 {names}"),
    "on-minority": (
        " (although {name} is on only {copies} of the {nodes} nodes)",
        "（尽管 {nodes} 个节点中只有 {copies} 个存有 {name}）",
    ),
    "forgets-single": ("crashes and restarts without {things}", "崩溃后重启，丢失了{things}"),
    "forgets-plural": ("crash and restart without {things}", "崩溃后重启，丢失了{things}"),
    "forgot-entries": ("{names}", " {names}"),
    "forgot-vote-single": ("its vote in term {term}", "任期 {term} 的投票"),
    "forgot-vote-plural": ("their votes in term {term}", "任期 {term} 的投票"),
    "forgot-both-single": ("term {term} and its vote there", "任期 {term} 和其中的投票"),
    "forgot-both-plural": ("term {term} and their votes there", "任期 {term} 和其中的投票"),
    "forgot-term": ("any memory of term {term}", "任期 {term}"),
    "restarts": ("crashes and restarts", "崩溃后重启"),
    "restart": ("crash and restart", "崩溃后重启"),
    "unsaved-commit": (
        " (the latest commit index was not on disk)",
        "（最新的提交索引未写入磁盘）",
    ),
    "steps-down": ("steps down when it hears of term {term}", "得知任期 {term} 后卸任"),
    "unacknowledged": (" (the acknowledgement is lost)", "（回复丢失了）"),
    "goes-down": ("goes down for good", "永久宕机"),
    "go-down": ("go down for good", "永久宕机"),
    "so-does": (", and so does {nodes}", "，{nodes} 也是如此"),
    "so-do": (", and so do {nodes}", "，{nodes} 也是如此"),
    "and-then": (", and {clause}", "，并{clause}"),
    # Clauses of lists.py.
    "number": ("{name} (number {number})", "{name}（编号 {number}）"),
    "numbers": ("{name} (numbers {first} to {last})", "{name}（编号 {first} 到 {last}）"),
    "number-after": (
        "{name} (number {number}: the client has given up {earlier})",
        "{name}（编号 {number}：客户端已放弃 {earlier}）",
    ),
    "of-other-client": ("{name} (from another client)", "{name}（来自另一个客户端）"),
    "takes-again": (
        "takes {names} again (its client has had no answer)",
        "再次收到 {names}（客户端没有得到答复）",
    ),
    "takes-late": ("takes a late copy of {names}", "收到 {names} 的一个迟到的副本"),
    "repeated": ("the repeated {name}", "重复的 {name}"),
    "fails": ("tells the client that {names} has failed", "告诉客户端 {names} 失败了"),
    "reads": ("gets a read", "收到一次读取"),
    "reads-and-asks": (
        "gets a read, and asks node {leader} for an index",
        "收到一次读取，向节点 {leader} 询问索引",
    ),
    "answers": ("answers the read with {data}", "用 {data} 回答读取"),
    "answers-empty": ("answers the read with an empty text", "用空文本回答读取"),
    "no-data": ("empty", '""'),
    # The last sentence.
    "end-stale": (
        "So node {node} answers without {name}, although {name} was confirmed before the read "
        "began.",
        "于是节点 {node} 的回答里没有 {name}，尽管 {name} 在读取开始之前就已确认。",
    ),
    "end-stale-stored": (
        "So node {node} answers without the confirmed write {name}: it has stored {name}, but does "
        "not know that {name} is committed.",
        "于是节点 {node} 的回答里没有已确认的写入 {name}：它存有 {name}，却不知道 {name} 已提交。",
    ),
    "end-stale-later": (
        "So node {node} answers without the confirmed write {name}, as soon as it has committed "
        "index {commit}.",
        "于是节点 {node} 一提交到索引 {commit} 就作出回答，其中没有已确认的写入 {name}。",
    ),
    "end-twice": (
        "So {name} is applied twice: the data of node {node} is {data}.",
        "于是 {name} 被应用了两次：节点 {node} 的数据是 {data}。",
    ),
    "end-skipped": (
        "So {name} is confirmed, but not applied: the data of node {node} is {data}.",
        "于是 {name} 得到了确认，却没有被应用：节点 {node} 的数据是 {data}。",
    ),
    "end-revived": (
        "So node {node} has applied {name}, although the client was told that it had failed.",
        "于是节点 {node} 应用了 {name}，尽管客户端被告知它失败了。",
    ),
    "end-unanswered-get": (
        "So the read gets no answer, although all further messages between the running nodes "
        "arrive.",
        "于是读取得不到回答，尽管此后运行中的节点之间的消息全部送达。",
    ),
    "end-unanswered-put": (
        "So the client of {name} gets no answer while no client writes, although no leader can "
        "commit {name} any more.",
        "于是只要没有新的写入，{name} 的客户端就得不到答复，尽管再没有领导者能提交 {name}。",
    ),
    "end-lost": (
        "So write {name} was confirmed, and is lost: the leader, node {node}, has committed "
        "{other} in its place.",
        "于是已确认的写入 {name} 丢失了：领导者节点 {node} 在它的位置上提交了 {other}。",
    ),
    "end-lost-absent": (
        "So write {name} was confirmed, and is lost: the leader, node {node}, goes on without it.",
        "于是已确认的写入 {name} 丢失了：领导者节点 {node} 没有它，却继续工作。",
    ),
    "end-two-leaders": (
        "So nodes {node} and {other} both lead term {term}.",
        "于是节点 {node} 和 {other} 都是任期 {term} 的领导者。",
    ),
    "end-diverged": (
        "So their data differ: at index {index}, node {node} has applied {name}, and node {other} "
        "has applied {its}.",
        "于是数据不同了：在索引 {index} 处，节点 {node} 应用了 {name}，节点 {other} 应用了 {its}。",
    ),
    "end-panic-commit": (
        "So node {node} crashes: it is told to commit an entry that it does not have.",
        "于是节点 {node} 崩溃了：它被要求提交一个自己没有的条目。",
    ),
    "end-panic-delete": (
        "So node {node} crashes: it would have to delete an entry that it has committed.",
        "于是节点 {node} 崩溃了：它不得不删除一个自己已提交的条目。",
    ),
    "end-panic-gap": (
        "So node {node} crashes: the new entries would leave a gap in its log.",
        "于是节点 {node} 崩溃了：新的条目会在它的日志中留下空洞。",
    ),
    "end-panic-behind": (
        "So node {node} crashes: node {other} reports that it has committed index {index}, and the "
        "leader has no entry there.",
        "于是节点 {node} 崩溃了：节点 {other} 回复说已提交到索引 {index}，而领导者在那里没有条目。",
    ),
    "end-panic": (
        "So node {node} can't go on, and crashes: {text}.",
        "于是节点 {node} 无法继续，崩溃了：{text}。",
    ),
    "end-no-leader": (
        "So no leader is ever elected: each running node tries in turn, and all their messages "
        "arrive, but none gets a majority.",
        "于是永远选不出领导者：运行中的节点轮流竞选，消息全部送达，却没有一个得到过半数的选票。",
    ),
    "end-no-commit": (
        "So {name} is never confirmed, although all messages between the running nodes arrive.",
        "于是 {name} 永远得不到确认，尽管运行中的节点之间的消息全部送达。",
    ),
    "end-lagging": (
        "So node {node} never applies {name}, although all its messages arrive.",
        "于是节点 {node} 永远不会应用 {name}，尽管它的消息全部送达。",
    ),
    # The drawing.
    "before": ("before {number}", "第 {number} 句之前"),
    "at-end": ("at the end", "最后"),
    "index": ("index", "索引"),
    "legend-write": (
        "{cell}: write {name}, from term {term}.",
        "{cell}：写入 {name}，任期 {term}。",
    ),
    "legend-empty": ("{cell}: an empty entry.", "{cell}：空条目。"),
    "legend-place": ("{name} was at index {index}.", "{name} 原在索引 {index} 处。"),
    "legend-commit": ("[ ]: committed.", "[ ]：已提交。"),
    "legend-more": ("..: more of the same.", "..：相同的条目。"),
}


class Words:
    """The words of one language. A caller may add a table of its own."""

    def __init__(self, lang: str, more: Mapping[str, tuple[str, str]] | None = None) -> None:
        self.is_chinese = lang == "zh"
        self.table = {**WORDS, **(more or {})}

    def __call__(self, key: str, /, **values: object) -> str:
        return self.table[key][self.is_chinese].format(**values)

    def listed(self, things: Iterable[object]) -> str:
        """Such as "A, B and C"."""
        *first, last = map(str, things)
        if not first:
            return last
        if self.is_chinese:
            return "、".join(first) + " 和 " + last
        return ", ".join(first) + " and " + last

    def clauses(self, clauses: list[str]) -> str:
        if self.is_chinese:
            return CHINESE_GAP.sub("", "，".join(clauses))
        *first, last = clauses
        if len(first) == 1 and " and " not in first[0] + last:
            return f"{first[0]} and {last}"
        return ", ".join([*first, "and " + last]) if first else last

    def one_sentence(self, first: str, second: str) -> str:
        """Joins two sentences with a semicolon."""
        if self.is_chinese:
            return f"{first[:-1]}；{second}"
        return f"{first[:-1]}; {second[0].lower()}{second[1:]}"

    def nodes(self, ids: Iterable[int]) -> str:
        ordered = sorted(ids)
        return self("node" if len(ordered) == 1 else "nodes", ids=self.listed(ordered))
