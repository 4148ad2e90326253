# SPDX-License-Identifier: Apache-2.0
"""Questions about linearizable reads: section 8 of the paper.

The clusters have an odd size. In others, half of the nodes would be enough to rule out a newer leader."""

from lab.questions.compute import parts, sentences
from lab.questions.compute.parts import Part
from lab.questions.compute.proof import Kind
from lab.questions.compute.scene import Scene
from lab.questions.compute.state import EVERYTHING, HEARTBEAT, HEARTBEATS, LEADER, VOTES, View
from lab.questions.compute.topics import COUNTING
from lab.questions.compute.topics.commit import write
from lab.questions.compute.words import join, nodes, say
from lab.questions.question import Words

HOW = say("Reads are linearizable, and use neither log entries nor clocks (section 8 of the paper). A leader applies "
          "committed entries at once, and answers a read as soon as the rules of that section allow it.",
          "读请求是线性一致的，既不写日志也不依赖时钟（论文第 8 节）。领导者立即应用已提交的条目，一旦该节的规则允许就立即回答。")


def _converged(scene: Scene) -> int:
    """Tells a cluster in which all nodes have applied a write. Returns: the leader."""
    scene.begin(scene.one((5, 5, 7)))
    leader = scene.converge()
    scene.write(leader, 1)
    scene.spread(leader, scene.ids)
    scene.describe_converged(leader)
    scene.told_value = scene.value
    scene.situation += [say(f"The key a has the value {scene.value}.", f"键 a 的值是 {scene.value}。"), HOW]
    return leader


def _read(scene: Scene, leader: int, reached: list[int], client: int = 3) -> None:
    """An event: a read, and its heartbeats."""
    en, zh = nodes(reached)
    scene.event(say(f"A client asks node {leader} to read a. Node {leader} exchanges heartbeats with {en}. No other "
                    "message arrives, and no entry.",
                    f"客户端请求节点 {leader} 读取 a。节点 {leader} 与{zh} 交换心跳。其他消息和任何条目都没有送达。"),
                [f"get {leader} c{client} a", *scene.flow([leader, *reached], HEARTBEATS)],
                lambda old, new: sentences.read(old, new, leader, reached))


def confirm(scene: Scene) -> list[Part]:
    """Replies to the heartbeats before and after a read arrive."""
    leader = _converged(scene)
    beats = scene.flow(scene.ids, [HEARTBEAT])[:1]
    scene.event(say(f"A client asks node {leader} to read a, and node {leader} sends heartbeats (round 1). All "
                    "followers reply, but the replies are delayed.",
                    f"客户端请求节点 {leader} 读取 a，节点 {leader} 发出心跳（第 1 轮）。所有跟随者都作了响应，但响应被延迟。"),
                [f"get {leader} c4 a", *beats],
                lambda *_: say("These replies are older than the second read, so they do not count for it.",
                               "这些响应早于第二个读请求，所以对它不算数。"))
    scene.event(say(f"Later another client asks node {leader} to read a, and node {leader} sends heartbeats (round 2). "
                    "These replies are delayed, too.", f"稍后另一个客户端请求节点 {leader} 读取 a，节点 {leader} 发出心跳（第 2 轮）。"
                    "这些响应也被延迟。"), [f"get {leader} c3 a", *beats],
                lambda old, new: sentences.read(old, new, leader, ()))
    arrived: list[tuple[int, int]] = []

    def reply(follower: int, turn: int) -> None:
        nth = int(turn == 2 and (follower, 1) not in arrived)
        arrived.append((follower, turn))
        confirmed = [one for one, its_turn in arrived if its_turn == 2]
        scene.event(say(f"Node {leader} receives node {follower}'s reply of round {turn}.",
                        f"节点 {leader} 收到节点 {follower} 第 {turn} 轮的响应。"),
                    [f"deliver {follower}->{leader} MsgHeartbeatResp #{nth}"],
                    lambda old, new: sentences.read(old, new, leader, confirmed))

    replies = [(one, 2) for one in scene.others(leader)] + [(one, 1) for one in scene.some(scene.others(leader), 1, 3)]
    for follower, turn in scene.some(replies, 4, 5):
        reply(follower, turn)
    return [parts.answers(leader, 2)]


def new_leader(scene: Scene) -> list[Part]:
    """A new leader reaches some followers, with or without its first entry."""
    scene.begin(scene.one((5, 7)))
    leader = scene.elect(scene.others(scene.converge()))
    scene.do(f"beat {leader}", *scene.flow(scene.ids, [HEARTBEAT]))
    scene.describe(leader, "log", "commit", "match")
    for one in scene.others(leader):
        scene.know(one, "role", "term", "log")
    scene.show_log(scene.others(leader)[0], say("all others", "其余节点"))
    scene.situation += [say("It has just appended the empty entry with which a leader begins its term. All others "
                            "follow it in this term.", "它刚刚追加了领导者用来开启任期的空条目。其余节点都在本任期跟随它。"), HOW]
    scene.event(say(f"A client asks node {leader} to read a.", f"客户端请求节点 {leader} 读取 a。"), [f"get {leader} c3 a"],
                lambda old, new: sentences.read(old, new, leader, ()))

    heard: list[int] = []

    def exchange(reached: list[int], entries: bool) -> None:
        heard.extend(reached)
        confirmed = set(heard)
        en, zh = nodes(reached)
        scene.event(say(f"Node {leader} exchanges entries and heartbeats with {en}, until nothing is left to send.",
                        f"节点 {leader} 与{zh} 交换条目和心跳，直到没有消息要发。") if entries else
                    say(f"Node {leader} exchanges heartbeats with {en}, but no entry arrives.",
                        f"节点 {leader} 与{zh} 交换心跳，但没有条目送达。"),
                    [f"beat {leader}", *scene.flow([leader, *reached], EVERYTHING if entries else HEARTBEATS)],
                    lambda old, new: sentences.read(old, new, leader, confirmed))

    followers = scene.some(scene.others(leader), len(scene.ids) - 1)
    # In the early steps, entries reach no majority, and heartbeats reach any number of followers.
    half, early = len(scene.ids) // 2, scene.one((1, 2, 3, 3))
    for entries in scene.some([False, False, True], early, early):
        exchange(followers[:scene.rng.randint(1, half - 1 if entries else len(followers))], entries)
    for size in sorted(scene.some(range(half, len(scene.ids)), 4 - early, 4 - early)):
        exchange(followers[:size], True)
    return [parts.answers(leader, 1)]


def deposed(scene: Scene) -> list[Part]:
    """The leader reads before and after an election that it does not notice."""
    leader = _converged(scene)
    _read(scene, leader, scene.some(scene.others(leader), 1, len(scene.ids) - 2))
    near = scene.some(scene.others(leader), 1, len(scene.ids) - 3)
    far = scene.others(leader, *near)
    rival, (en, zh) = scene.one(far), nodes(far)
    put = scene.put(rival, client=2)

    def explain(_: View, new: View) -> Words:
        share, won = sentences.count(far, new.nodes[leader].members), new.nodes[rival].role == LEADER
        return join([say(f"These nodes are {share['en']}.", f"这些节点在 {share['zh']}。"),
                     say(f"Node {rival} wins, and commits the write.", f"节点 {rival} 当选，并提交了写入。") if won else
                     say(f"Node {rival} does not win, and refuses the write.", f"节点 {rival} 没有当选，拒绝了写入。")])

    scene.event(say(f"From now on, {en} reach only each other. Node {rival} starts an election. Later, whatever "
                    f"the result, a client asks node {rival} to write a={scene.value}.",
                    f"从现在起，{zh} 只能互相通信。节点 {rival} 发起选举。无论结果如何，"
                    f"客户端随后请求节点 {rival} 写入 a={scene.value}。"),
                [f"campaign {rival}", *scene.flow(far, VOTES)[:1], put, *scene.flow(far)], explain)
    _read(scene, leader, near, client=4)
    return [parts.result(1), parts.result(3)]


def value(scene: Scene) -> list[Part]:
    """A read follows writes, some of which are not committed."""
    leader = _converged(scene)
    for _ in range(4):
        write(scene, leader)
    _read(scene, leader, scene.some(scene.others(leader), len(scene.ids) // 2))
    return [parts.result(5)]


TITLE = say("Reads", "读请求")
CONFIRMING = ["read-leader-does-not-count", "read-without-quorum", "quorum-votes-all"]
RULE = say("A leader answers a read after more than half of the nodes, itself included, have confirmed it since the "
           "read arrived (section 8).", "读请求到达之后，过半数的节点（含领导者自己）确认了它的领导地位，领导者才回答（第 8 节）。")
KINDS = [
    Kind("read-confirm", confirm, ["read-confirmed-by-old-answer", *CONFIRMING], RULE, in_figure=False),
    Kind("read-new-leader", new_leader, ["read-before-commit-in-term", *CONFIRMING, *COUNTING,
                                         "quorum-votes-one-too-many"],
         say("A new leader first commits an entry of its own term, so that it knows all committed entries. A majority "
             "must also confirm that it still leads (section 8).",
             "新领导者先提交一个本任期的条目，从而知道所有已提交的条目。还要有过半数的节点确认它仍是领导者（第 8 节）。"),
         in_figure=False),
    Kind("read-deposed", deposed, CONFIRMING, RULE, in_figure=False),
    Kind("read-value", value, [*COUNTING, "read-leader-does-not-count", "quorum-votes-all"],
         say("A read returns the value at the leader's commitIndex. A later write may still be lost (section 8).",
             "读请求返回领导者 commitIndex 处的值。其后的写入仍可能丢失（第 8 节）。"), in_figure=False),
]
