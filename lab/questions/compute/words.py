# SPDX-License-Identifier: Apache-2.0
"""Sentences that describe nodes and messages, with the names of the paper's figure 2."""

from collections.abc import Collection, Iterable, Sequence

from lab.questions.compute.state import (
    APPEND,
    APPEND_REPLY,
    CANDIDATE,
    SNAPSHOT,
    VOTE,
    VOTE_REPLY,
    Message,
    Node,
    unmask,
)
from lab.questions.question import Words


def say(en: str, zh: str) -> Words:
    return {"en": en, "zh": zh}


def separated(parts: Sequence[Words], separator: Words) -> Words:
    en = separator["en"].join(part["en"] for part in parts)
    zh = separator["zh"].join(part["zh"] for part in parts)
    return say(en, zh)


def join(sentences: Iterable[Words]) -> Words:
    """A paragraph of those sentences that are not empty."""
    return separated([sentence for sentence in sentences if sentence["en"]], SPACE)


NOTHING = say("", "")
SPACE = say(" ", "")
COMMA = say(", ", "，")
SEMICOLON = say("; ", "；")
ROLES = [say("a follower", "跟随者"), say("a candidate", "候选人"), say("the leader", "领导者")]
RULES = say(
    "Nodes follow the Raft paper, and handle RequestVote by Figure 2 alone. "
    "Only the numbered events happen, in order. "
    "Messages arrive at the described node.",
    "节点遵循 Raft 论文的规则，处理 RequestVote 时只依据图 2。"
    "只发生带编号的事件，按顺序进行。消息的接收者是题目描述的节点。",
)
TABLE = say("Tables and brackets show the terms of entries.", "表格和方括号给出各条目的任期。")
# The name of each request, and the prefix of the names of its index and its term.
REQUESTS = {
    VOTE: ("RequestVote", "lastLog"),
    APPEND: ("AppendEntries", "prevLog"),
    SNAPSHOT: ("InstallSnapshot", "lastIncluded"),
}


def listed(items: Iterable[object]) -> Words:
    """Such as "1, 2 and 3"."""
    *others, last = map(str, items)
    if not others:
        return say(last, last)
    return say(", ".join(others) + f" and {last}", "、".join([*others, last]))


def nodes(ids: Collection[int]) -> tuple[str, str]:
    """Such as "nodes 1 and 2", in English and Chinese."""
    noun = "nodes" if len(ids) > 1 else "node"
    numbers = listed(sorted(ids))
    return f"{noun} {numbers['en']}", f"节点 {numbers['zh']}"


def terms(log: Iterable[int]) -> str:
    return "[" + " ".join(map(str, log)) + "]"


def _as_set(ids: Iterable[int]) -> str:
    return "{" + ",".join(map(str, ids)) + "}"


def cluster(members: list[int]) -> Words:
    voters, old_voters, learners = map(unmask, members)
    if old_voters:
        before = _as_set(old_voters)
        after = _as_set(voters)
        return say(
            f"All nodes use C_old,new throughout: C_old={before}, C_new={after}.",
            f"所有节点始终使用联合配置 C_old,new：C_old={before}，C_new={after}。",
        )

    size = len(voters) + len(learners)
    if learners:
        en, zh = nodes(learners)
        return say(
            f"Of {size} nodes, {en} is a non-voting member.",
            f"共 {size} 个节点，其中{zh} 是没有投票权的成员。",
        )
    return say(f"{size} nodes.", f"共 {size} 个节点。")


def voted_for(node: int) -> Words:
    if not node:
        return say("votedFor nobody", "votedFor 为空")
    return say(f"votedFor node {node}", f"votedFor 为节点 {node}")


def match(leader: Node) -> Words:
    """The matchIndex of all followers. The most common value comes last."""
    followers_at: dict[int, list[int]] = {}
    for follower, index in enumerate(leader.match, 1):
        if follower != leader.id:
            followers_at.setdefault(index, []).append(follower)
    *rare, usual = sorted(followers_at, key=lambda index: (len(followers_at[index]), index))

    clauses = []
    for index in rare:
        en, zh = nodes(followers_at[index])
        clauses.append(say(f"{index} for {en}", f"{zh} 为 {index}"))
    if rare:
        clauses.append(say(f"{usual} for all others", f"其余为 {usual}"))
    else:
        clauses.append(say(f"{usual} for all followers", f"所有跟随者都是 {usual}"))

    text = separated(clauses, SEMICOLON)
    return say(f"matchIndex: {text['en']}.", f"matchIndex：{text['zh']}。")


def state(node: Node, facts: Collection[str]) -> Words:
    """The role and the term of a node, and these fields. The table shows its log."""
    fields = []
    if "vote" in facts:
        own_vote = say("only its own vote so far", "目前只有自己的一票")
        fields.append(own_vote if node.role == CANDIDATE else voted_for(node.vote))
    if "commit" in facts:
        commit = f"commitIndex {node.commit}"
        fields.append(say(commit, commit))

    role = ROLES[node.role]
    en = f"Node {node.id} is {role['en']} in term {node.term}"
    zh = f"节点 {node.id} 是任期 {node.term} 的{role['zh']}"
    if fields:
        details = separated(fields, COMMA)
        en += f": {details['en']}"
        zh += f"，{details['zh']}"

    sentences = [say(f"{en}.", f"{zh}。")]
    if "match" in facts:
        sentences.append(match(node))
    return join(sentences)


def _result(reply: Message) -> Words:
    if reply.type == VOTE_REPLY:
        return say("vote refused", "拒绝投票") if reply.reject else say("vote granted", "同意投票")
    if reply.reject:
        return say(f"failure at prevLogIndex {reply.at}", f"在 prevLogIndex {reply.at} 处失败")
    return say(f"success through index {reply.at}", f"成功复制到索引 {reply.at}")


def arguments(m: Message, facts: Collection[str] = ()) -> Words:
    """The fields of a request. leaderCommit matters only if the facts include commitIndex."""
    _, prefix = REQUESTS[m.type]
    fields = [f"{prefix}Index {m.at}", f"{prefix}Term {m.log_term}"]
    if m.type == APPEND:
        fields.append(f"entries {terms(m.entries)}")
        if "commit" in facts:
            fields.append(f"leaderCommit {m.commit}")
    return say(", ".join(fields), "，".join(fields))


def receives(m: Message, facts: Collection[str]) -> Words:
    """The arrival of a message. facts: the fields of the receiver that the question gives."""
    if m.type in (VOTE_REPLY, APPEND_REPLY):
        result = _result(m)
        return say(
            f"Node {m.sender} replies: term {m.term}, {result['en']}.",
            f"节点 {m.sender} 响应：任期 {m.term}，{result['zh']}。",
        )

    name, _ = REQUESTS[m.type]
    fields = arguments(m, facts)
    return say(
        f"{name} from node {m.sender}: term {m.term}, {fields['en']}.",
        f"节点 {m.sender} 发来 {name}：任期 {m.term}，{fields['zh']}。",
    )
