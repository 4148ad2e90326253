# SPDX-License-Identifier: Apache-2.0
"""Sentences that describe nodes and messages, with the names of the paper's figure 2."""

from collections.abc import Collection, Iterable

from lab.questions.compute.state import (
    APPEND,
    APPEND_REPLY,
    CANDIDATE,
    VOTE,
    VOTE_REPLY,
    Message,
    Node,
    unmask,
)
from lab.questions.question import Words


def say(en: str, zh: str) -> Words:
    return {"en": en, "zh": zh}


def join(sentences: Iterable[Words]) -> Words:
    parts = [sentence for sentence in sentences if sentence["en"]]
    return say(" ".join(part["en"] for part in parts), "".join(part["zh"] for part in parts))


NOTHING = say("", "")
ROLES = [say("a follower", "跟随者"), say("a candidate", "候选人"), say("the leader", "领导者")]
RULES = say("Nodes follow the Raft paper. Only the numbered events happen, in order. Messages arrive at the described "
            "node.", "节点遵循 Raft 论文的规则。只发生带编号的事件，按顺序进行。消息的接收者是题目描述的节点。")
TABLE = say("Tables and brackets show the terms of entries.", "表格和方括号给出各条目的任期。")


def listed(items: Iterable[object]) -> Words:
    """Such as "1, 2 and 3"."""
    *others, last = map(str, items)
    return say(f"{', '.join(others)} and {last}" if others else last, "、".join([*others, last]))


def nodes(ids: Collection[int]) -> tuple[str, str]:
    """Such as "nodes 1 and 2", in English and Chinese."""
    numbers = listed(sorted(ids))
    return f"node{'s' * (len(ids) > 1)} {numbers['en']}", f"节点 {numbers['zh']}"


def terms(log: Iterable[int]) -> str:
    return "[" + " ".join(map(str, log)) + "]"


def cluster(members: list[int]) -> Words:
    voters, old, learners = map(unmask, members)
    if old:
        before, after = ("{" + ",".join(map(str, half)) + "}" for half in (old, voters))
        return say(f"All nodes use C_old,new throughout: C_old={before}, C_new={after}.",
                   f"所有节点始终使用联合配置 C_old,new：C_old={before}，C_new={after}。")
    if learners:
        en, zh = nodes(learners)
        return say(f"Of {len(voters + learners)} nodes, {en} is a non-voting member.",
                   f"共 {len(voters + learners)} 个节点，其中{zh} 是没有投票权的成员。")
    return say(f"{len(voters)} nodes.", f"共 {len(voters)} 个节点。")


def voted_for(node: int) -> Words:
    return say(f"votedFor node {node}", f"votedFor 为节点 {node}") if node else say("votedFor nobody", "votedFor 为空")


def match(node: Node) -> Words:
    groups: dict[int, list[int]] = {}
    for other, index in enumerate(node.match, 1):
        if other != node.id:
            groups.setdefault(index, []).append(other)
    *most, usual = sorted(groups, key=lambda index: (len(groups[index]), index))
    en = [f"{index} for {nodes(groups[index])[0]}" for index in most]
    zh = [f"{nodes(groups[index])[1]} 为 {index}" for index in most]
    return say(f"matchIndex: {'; '.join([*en, f'{usual} for all others' if most else f'{usual} for all followers'])}.",
               f"matchIndex：{'；'.join([*zh, f'其余为 {usual}' if most else f'所有跟随者都是 {usual}'])}。")


def state(node: Node, facts: Collection[str]) -> Words:
    """The role and the term of a node, and these fields. The table shows its log."""
    fields = [say("only its own vote so far", "目前只有自己的一票") if node.role == CANDIDATE else voted_for(node.vote)
              ] * ("vote" in facts) + [say(*[f"commitIndex {node.commit}"] * 2)] * ("commit" in facts)
    en = ": " * bool(fields) + ", ".join(field["en"] for field in fields)
    zh = "".join("，" + field["zh"] for field in fields)
    return join([say(f"Node {node.id} is {ROLES[node.role]['en']} in term {node.term}{en}.",
                     f"节点 {node.id} 是任期 {node.term} 的{ROLES[node.role]['zh']}{zh}。"),
                 match(node) if "match" in facts else NOTHING])


def receives(m: Message, facts: Collection[str]) -> Words:
    """facts: the told fields of the receiver. leaderCommit affects only commitIndex."""
    if m.type in (VOTE_REPLY, APPEND_REPLY):
        if m.type == VOTE_REPLY:
            en, zh = ("vote refused", "拒绝投票") if m.reject else ("vote granted", "同意投票")
        else:
            en, zh = ((f"failure at prevLogIndex {m.at}", f"在 prevLogIndex {m.at} 处失败") if m.reject else
                      (f"success through index {m.at}", f"成功复制到索引 {m.at}"))
        return say(f"Node {m.sender} replies: term {m.term}, {en}.", f"节点 {m.sender} 响应：任期 {m.term}，{zh}。")
    name, prefix = {VOTE: ("RequestVote", "lastLog"), APPEND: ("AppendEntries", "prevLog")}.get(
        m.type, ("InstallSnapshot", "lastIncluded"))
    fields = [f"{prefix}Index {m.at}", f"{prefix}Term {m.log_term}"]
    if m.type == APPEND:
        fields += [f"entries {terms(m.entries)}"] + [f"leaderCommit {m.commit}"] * ("commit" in facts)
    return say(f"{name} from node {m.sender}: term {m.term}, {', '.join(fields)}.",
               f"节点 {m.sender} 发来 {name}：任期 {m.term}，{'，'.join(fields)}。")
