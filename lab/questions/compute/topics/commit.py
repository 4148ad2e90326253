# SPDX-License-Identifier: Apache-2.0
"""Questions about commitIndex: sections 5.3 and 5.4.2 of the paper.

They ask what a node knows, not what is safe."""

from lab.questions.compute import parts, sentences
from lab.questions.compute.balanced import Form, Offers
from lab.questions.compute.parts import Part
from lab.questions.compute.proof import Kind
from lab.questions.compute.scene import Event, Scene, need
from lab.questions.compute.state import APPEND, APPEND_REPLY, VOTES, Message, View
from lab.questions.compute.topics import acknowledgements, repair
from lab.questions.compute.words import nodes, say
from lab.questions.question import Words

WRITES = say(
    "If a write reaches some nodes, the leader appends it, "
    "replicates its whole log to only these nodes, and receives their replies.",
    "“写入到达某些节点”指：领导者追加该写入，把整个日志只复制到这些节点，并收到它们的响应。",
)


def counted(scene: Scene, leader: int) -> list[Part]:
    """A leader with several open entries receives replies."""
    scene.write(leader, 5)
    replies = scene.some(acknowledgements(scene, leader), 2, 3)
    scene.describe(leader, "log", "commit", "match")
    scene.receive(*replies)
    return [parts.commit(leader)]


def count(scene: Scene) -> list[Part]:
    scene.begin(scene.one((4, 5, 5, 6, 7)))
    return counted(scene, scene.converge())


def _next_reply(scene: Scene, leader: int, follower: int) -> Message:
    """A follower receives some entries. Returns: its last reply, which raises its matchIndex."""
    for _ in range(scene.rng.randint(1, 3)):
        scene.do(f"deliver {leader}->{follower} MsgApp")
    match = scene.nodes[leader].match[follower - 1]
    inbox = scene.inbox(leader, APPEND_REPLY)
    replies = [m for m in inbox if m.sender == follower and m.at > match]
    return scene.one(replies[-1:])


def _old_entries(scene: Scene, replies: int) -> int:
    """A leader replicates entries of its earlier term, as in figure 8. Returns: the leader."""
    scene.begin(scene.one((3, 5, 5)), per_message=1)
    leader = scene.converge()
    scene.write(leader, scene.one((1, 2, 2)))
    scene.spread(leader, ())

    scene.campaign(leader, scene.next_term())
    scene.do(scene.deliver(scene.ids, VOTES))
    scene.write(leader, scene.one((0, 1)))
    for one in scene.others(leader):  # it refuses, so the leader sends the first old entry
        scene.do(f"deliver {leader}->{one} MsgApp", f"deliver {one}->{leader} MsgAppResp")

    followers = scene.some(scene.others(leader), 2, 3)
    if len(scene.ids) > 3:
        for _ in range(scene.one((0, 1, 2))):
            reply = _next_reply(scene, leader, followers[0])
            scene.do(f"pass {reply.id}")

    scene.describe(leader, "log", "commit", "match")
    requests = []
    for one in followers:
        requests += scene.inbox(one, APPEND)
    scene.keep(requests)

    for _ in range(replies):
        node = scene.nodes[leader]
        behind = [one for one in followers if node.match[one - 1] < len(node.log)]
        scene.receive(_next_reply(scene, leader, scene.one(behind)))
    return leader


def old_term(scene: Scene) -> list[Part]:
    replies = scene.one((2, 2, 3))
    leader = _old_entries(scene, replies)
    return [parts.commit(leader, replies - 1), parts.commit(leader)]


def old_entry(scene: Scene) -> list[Part]:
    leader = _old_entries(scene, 3)
    node = scene.views[0].nodes[leader]
    last_old_index = node.log.index(node.term)
    index = scene.one(range(node.commit + 1, last_old_index + 1))
    scene.asked_entry = index
    return [parts.commits(leader, index)]


def balanced_old_term(scene: Scene) -> Offers:
    leader = _old_entries(scene, 2)
    node = scene.views[0].nodes[leader]
    need(node.commit + 3 <= len(node.log))
    return {
        parts.commit(leader, 1): (node.commit, node.commit + 1),
        parts.commit(leader): (node.commit + 2, node.commit + 3),
    }


def balanced_old_entry(scene: Scene) -> Offers:
    return dict.fromkeys(old_entry(scene), (1, 2, 3, parts.NEVER))


def follower(scene: Scene) -> list[Part]:
    """A follower learns the leader's commitIndex."""
    m = repair(scene, scene.one((0, 1, 2)))
    scene.describe(m.to, "log", "commit")
    scene.receive(m)

    if "commit-min-missing" in scene.about:
        # This mistake commits beyond the log, which no option may show.
        return [parts.commit(m.to)]
    return [parts.commit(m.to), parts.last_index(m.to)]


def reaching(scene: Scene, leader: int, reached: list[int]) -> list[tuple[Words, list[int]]]:
    """Variants in which the next event reaches one or two followers more, or fewer."""
    at = len(scene.events) + 1
    missed = scene.others(leader, *reached)
    changes = []
    for more in range(1, min(len(missed), 2) + 1):
        en, zh = nodes(missed[:more])
        text = say(f"({at}) also reached {en}", f"({at}) 还到达了{zh}")
        changes.append((text, reached + missed[:more]))
    for fewer in range(1, min(len(reached), 2) + 1):
        en, zh = nodes(reached[:fewer])
        text = say(f"({at}) did not reach {en}", f"({at}) 没有到达{zh}")
        changes.append((text, reached[fewer:]))
    return changes


def write(scene: Scene, leader: int) -> None:
    """An event: the leader replicates a write to some followers."""
    reached = scene.some(scene.others(leader), 1, len(scene.ids) - 2)
    put = scene.put(leader, client=2)

    def commands(followers: list[int]) -> list[str]:
        return [put, *scene.flow([leader, *followers], (APPEND, APPEND_REPLY))]

    def explain(_: View, new: View) -> Words:
        return sentences.commit(new.nodes[leader])

    if WRITES not in scene.conventions:
        scene.conventions.append(WRITES)

    changes = reaching(scene, leader, reached)
    others = [Event(change, commands(followers), explain) for change, followers in changes]
    en, zh = nodes(reached)
    text = say(f"Write a={scene.value} reaches {en}.", f"写入 a={scene.value} 到达{zh}。")
    scene.event(text, commands(reached), explain, others=others)


def partition(scene: Scene) -> list[Part]:
    """Each write reaches other followers."""
    scene.begin(scene.one((4, 5, 6, 6, 7)))
    leader = scene.converge()
    scene.describe_converged(leader)
    for _ in range(scene.one((3, 4))):
        write(scene, leader)
    return [parts.commit(leader)]


TITLE = say("Commit", "提交")
MAJORITY = [
    "half-commits",
    "leader-not-counted",
    "commits-with-one-follower",
    "quorum-commit-by-all",
    "quorum-commit-by-one",
    "r4-one-too-few",
    "r4-one-too-many",
]
RULE = say(
    "A leader commits the highest entry of its own term that more than half of the nodes are known "
    "to have, itself included. This commits all earlier entries, too (figure 2, section 5.4.2).",
    "领导者提交的是已知被过半数节点（含它自己）拥有的、本任期的最高条目。"
    "之前的所有条目随之提交（图 2，5.4.2 节）。",
)
KINDS = [
    Kind("commit-count", count, MAJORITY, RULE, own=3),
    Kind("commit-old-term", old_term, ["figure-8", *MAJORITY], RULE),
    Kind("commit-old-entry", old_entry, ["figure-8", *MAJORITY], RULE),
    Kind(
        "commit-follower",
        follower,
        [
            "commit-min-missing",
            "commit-all-new-entries",
            "commit-not-from-append",
            "no-consistency-check",
            "never-truncates",
            "appends-at-the-end",
        ],
        say(
            "A follower that accepts entries raises its commitIndex to leaderCommit, but not "
            "beyond the last new entry. A refused request changes no commitIndex (figure 2).",
            "跟随者接受条目后把 commitIndex 提高到 leaderCommit，但不超过最后一个新条目。"
            "被拒绝的请求不改变 commitIndex（图 2）。",
        ),
        own=3,
    ),
    Kind("commit-partition", partition, MAJORITY, RULE, own=3),
]
FORMS = {
    "commit-old-term": Form(balanced_old_term, [(0, 0), (0, 1)]),
    "commit-old-entry": Form(balanced_old_entry, [(1,), (2,), (3,)]),
}
