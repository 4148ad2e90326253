# SPDX-License-Identifier: Apache-2.0
"""Runs in which one rule decides.

A scenario leads the scene to a situation. Its steps are then played twice: in the scene with the
right raft.c, and on fresh nodes of a version that lacks the rule."""

from collections.abc import Iterator
from dataclasses import dataclass

from lab.questions.compute.safety.kind import play
from lab.questions.compute.scene import Scene
from lab.questions.compute.state import APPEND, APPEND_REPLY, HEARTBEATS, VOTES, Message, View
from lab.questions.compute.words import arguments, nodes, say
from lab.questions.question import Words


@dataclass(frozen=True)
class Step:
    text: Words
    commands: list[str]
    message: Message | None = None  # the scene delivers this, in place of the commands


@dataclass(frozen=True)
class Scenario:
    steps: list[Step]
    outcome: Words  # with the rule

    def play(self, scene: Scene, version: str, *more: str) -> tuple[list[View], list[View]]:
        """The views with the rule, and without it.

        more: further commands for the version without the rule."""
        scene.keep(step.message for step in self.steps if step.message)
        commands = [step.commands for step in self.steps]
        commands.append(list(more))
        wrong = play(scene, version, scene.nodes.values(), commands)

        right = [View(scene.nodes, [])]
        for step in self.steps:
            if step.message:
                scene.do(f"pass {step.message.id}")
            else:
                scene.do(*step.commands)
            right.append(View(scene.nodes, []))
        return right, wrong


def receives(m: Message) -> Step:
    """A node receives AppendEntries, or a reply to it."""
    if m.type == APPEND_REPLY:
        text = say(
            f"Node {m.sender} acknowledges entry {m.at} to node {m.to}, "
            f"the leader of term {m.term}.",
            f"节点 {m.sender} 向任期 {m.term} 的领导者节点 {m.to} 确认条目 {m.at}。",
        )
    else:
        fields = arguments(m)
        text = say(
            f"Node {m.to} receives AppendEntries of term {m.term} from node {m.sender}: "
            f"{fields['en']}.",
            f"节点 {m.to} 收到节点 {m.sender} 在任期 {m.term} 的 AppendEntries：{fields['zh']}。",
        )
    return Step(text, [m.load()], m)


def asks(scene: Scene, node: int, voters: list[int]) -> Step:
    """A node campaigns in the term after those of the situation."""
    term = scene.next_term()
    en, zh = nodes(voters)
    text = say(
        f"Node {node} campaigns in term {term}, and asks {en}.",
        f"节点 {node} 竞选任期 {term}，向{zh} 请求投票。",
    )
    commands = scene.nodes[node].campaign(term) + scene.flow([node, *voters], VOTES)
    return Step(text, commands)


def feed(scene: Scene, leader: int, follower: int, index: int) -> None:
    """A follower gets the leader's entries up to an index. Its last reply stays in flight."""
    scene.do(f"beat {leader}", scene.deliver([leader, follower], HEARTBEATS))
    for _ in range(2 * index):
        scene.do(f"deliver {follower}->{leader} MsgAppResp", f"deliver {leader}->{follower} MsgApp")
        for m in scene.inbox(leader, APPEND_REPLY):
            if m.sender == follower and not m.reject and m.at >= index:
                return


def figure_8(scene: Scene, size: int) -> Iterator[int]:
    """Plays figure 8 up to (c) or (e). Yields the leader of each term, when that term is over."""
    scene.begin(size, per_message=1)
    leader = scene.elect(scene.ids)
    rival, *others = scene.shuffled(scene.others(leader))
    scene.spread(leader, scene.ids)
    scene.write(leader, scene.one((0, 1, 2)))
    scene.spread(leader, [rival, *others[1:]])
    shared = len(scene.nodes[leader].log)
    scene.write(leader, scene.one((1, 2)))
    scene.spread(leader, scene.some(others[1:], 0, 1))
    yield leader

    scene.elect([rival])
    scene.write(rival, scene.one((0, 1)))
    scene.spread(rival, ())
    yield rival

    scene.elect([leader])
    scene.write(leader, scene.one((0, 1)))
    for follower in scene.some(others, least=size // 2):
        index = scene.rng.randint(shared + 1, len(scene.nodes[leader].log))
        feed(scene, leader, follower, index)
    yield leader


def old_entry(scene: Scene) -> Scenario:
    """An entry of an earlier term reaches a majority. Then a node without it campaigns."""
    _, rival, leader = figure_8(scene, scene.one((3, 5)))
    last_replies = {m.sender: m for m in scene.inbox(leader, APPEND_REPLY)}
    steps = [receives(m) for m in last_replies.values()]
    steps.append(asks(scene, rival, scene.others(rival)))
    outcome = say(
        f"Node {rival} wins, too, but node {leader} has not committed the entry.",
        f"节点 {rival} 同样当选，但节点 {leader} 并没有提交那个条目。",
    )
    return Scenario(steps, outcome)


def _loses(scene: Scene, node: int) -> Scenario:
    outcome = say(
        f"Node {node} loses, because a majority has more up-to-date logs.",
        f"节点 {node} 落选，因为过半数节点的日志比它的新。",
    )
    return Scenario([asks(scene, node, scene.others(node))], outcome)


def stale_candidate(scene: Scene) -> Scenario:
    """A deposed leader campaigns. It has missed a committed entry."""
    scene.begin(scene.one((3, 5)))
    node = scene.converge()
    scene.write(node, scene.one((1, 2, 3)))
    scene.spread(node, ())
    leader = scene.elect(scene.others(node))
    scene.spread(leader, scene.others(node))
    return _loses(scene, node)


def third_branch(scene: Scene) -> Scenario:
    """Two of three nodes have led, and have replicated nothing. The third node campaigns."""
    scene.begin(3)
    scene.converge()
    first, second, third = scene.shuffled(scene.ids)
    for node in (first, second):
        scene.elect([node])
        scene.write(node, scene.one((0, 1, 2)))
        scene.spread(node, ())
    return _loses(scene, third)


def two_candidates(scene: Scene, restarts: bool = False) -> Scenario:
    """Two candidates of one term ask the same voter."""
    scene.begin(3)
    scene.converge()
    first, second, voter = scene.shuffled(scene.ids)

    steps = [asks(scene, first, [voter])]
    if restarts:
        text = say(f"Node {voter} restarts.", f"节点 {voter} 重启。")
        steps.append(Step(text, [f"crash {voter}", f"restart {voter}"]))
    steps.append(asks(scene, second, [voter]))

    outcome = say(
        f"Node {voter} refuses node {second}, because it has voted for node {first}.",
        f"节点 {voter} 拒绝节点 {second}，因为它已投票给节点 {first}。",
    )
    return Scenario(steps, outcome)


def bare_majority(scene: Scene) -> Scenario:
    """A candidate asks one of two other nodes. All logs are equal."""
    scene.begin(3)
    leader = scene.converge()
    node, voter = scene.shuffled(scene.others(leader))
    return Scenario([asks(scene, node, [voter])], say(f"Node {node} wins.", f"节点 {node} 当选。"))


def conflict(scene: Scene, matches: bool = False) -> Scenario:
    """A node with conflicting entries receives AppendEntries.

    matches: the node has the entry before the new one."""
    scene.begin(3, per_message=1)
    node = scene.converge()
    scene.write(node, scene.one((2, 3)))
    scene.spread(node, ())
    for _ in range(1 if matches else 2):
        leader = scene.elect(scene.others(node), away=node)
        scene.write(leader, scene.one((0, 1)))
        scene.spread(leader, scene.others(node), away=node)

    m = scene.inbox(node, APPEND)[-1]
    if matches:
        outcome = say(
            f"Node {node} deletes its entries from index {m.at + 1} on, and appends.",
            f"节点 {node} 先删除从索引 {m.at + 1} 起的所有条目，然后才追加。",
        )
    else:
        outcome = say(
            f"Node {node} refuses: it has no entry of term {m.log_term} at index {m.at}.",
            f"节点 {node} 拒绝请求：它在索引 {m.at} 处没有任期 {m.log_term} 的条目。",
        )
    return Scenario([receives(m)], outcome)


def minority(scene: Scene) -> Scenario:
    """A deposed leader reaches one follower. The other nodes have committed another entry."""
    scene.begin(5)
    old = scene.converge()
    node, *others = scene.shuffled(scene.others(old))
    scene.write(old, 1)
    scene.do(f"hold {node}", *scene.flow(()))
    scene.campaign(others[0], scene.next_term())
    scene.do(*scene.flow(others))

    m = scene.one([m for m in scene.inbox(node, APPEND) if m.entries])
    outcome = say(
        f"Node {node} appends the entry, but does not apply it.",
        f"节点 {node} 追加该条目，但不应用它。",
    )
    return Scenario([receives(m)], outcome)
