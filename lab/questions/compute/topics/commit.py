# SPDX-License-Identifier: Apache-2.0
"""Questions about commitIndex: sections 5.3 and 5.4.2 of the paper. They ask what a node knows, not what is safe."""

from lab.questions.compute import parts, sentences
from lab.questions.compute.parts import Part
from lab.questions.compute.proof import Kind
from lab.questions.compute.scene import Scene, need
from lab.questions.compute.state import APPEND, APPEND_REPLY, VOTES
from lab.questions.compute.topics import acknowledgements, repair
from lab.questions.compute.words import nodes, say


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


def old_term(scene: Scene) -> list[Part]:
    """A leader replicates entries of its earlier term, as in figure 8."""
    scene.begin(scene.one((4, 5, 5)), per_message=1)
    leader = scene.converge()
    scene.write(leader, 2)
    scene.spread(leader, ())
    scene.campaign(leader, scene.next_term())
    scene.do(*scene.flow(scene.ids, VOTES)[:1])
    scene.write(leader, scene.one((1, 2)))
    for follower in scene.others(leader):  # the follower refuses, and then accepts the first old entry
        scene.do(*[f"deliver {leader}->{follower} MsgApp", f"deliver {follower}->{leader} MsgAppResp"] * 2)
    replies = scene.some(acknowledgements(scene, leader, least=scene.one((1, 2))), 2, 3)
    node = scene.nodes[leader]
    need(node.log[node.commit - 1] < node.term)
    scene.describe(leader, "log", "commit", "match")
    scene.receive(*replies)
    return [parts.commit(leader)]


def follower(scene: Scene) -> list[Part]:
    """A follower learns the leader's commitIndex."""
    m = repair(scene, scene.one((0, 1, 2)))
    scene.describe(m.to, "log", "commit")
    scene.receive(m)
    return [parts.commit(m.to), parts.last_index(m.to)]


def write(scene: Scene, leader: int) -> None:
    """An event: the leader replicates a write to some followers."""
    reached = scene.some(scene.others(leader), 1, len(scene.ids) - 2)
    put, (en, zh) = scene.put(leader, client=2), nodes(reached)
    scene.event(say(f"Node {leader} appends a client's write a={scene.value}. It replicates its whole log to {en}, and "
                    "receives the replies. Its messages to the others are lost.",
                    f"节点 {leader} 追加客户端的写入 a={scene.value}。它把整个日志复制到{zh}，并收到响应。"
                    "发给其余节点的消息都丢失了。"),
                [put, *scene.flow([leader, *reached], (APPEND, APPEND_REPLY))],
                lambda _, new: sentences.commit(new.nodes[leader]))


def partition(scene: Scene) -> list[Part]:
    """Each write reaches other followers."""
    scene.begin(scene.one((4, 5, 6, 6, 7)))
    leader = scene.converge()
    scene.describe_converged(leader)
    for _ in range(scene.one((3, 4))):
        write(scene, leader)
    return [parts.commit(leader)]


TITLE = say("Commit", "提交")
MAJORITY = ["half-commits", "leader-not-counted", "commits-with-one-follower", "quorum-commit-by-all",
            "quorum-commit-by-one", "r4-one-too-few", "r4-one-too-many"]
RULE = say("A leader commits the highest entry of its own term that more than half of the nodes are known to have, "
           "itself included. This commits all earlier entries, too (figure 2, section 5.4.2).",
           "领导者提交的是已知被过半数节点（含它自己）拥有的、本任期的最高条目。之前的所有条目随之提交（图 2，5.4.2 节）。")
KINDS = [
    Kind("commit-count", count, MAJORITY, RULE),
    Kind("commit-old-term", old_term, ["figure-8", *MAJORITY], RULE),
    Kind("commit-follower", follower, ["commit-min-missing", "commit-all-new-entries", "commit-not-from-append",
                                       "no-consistency-check", "never-truncates", "appends-at-the-end"],
         say("A follower that accepts entries raises its commitIndex to leaderCommit, but not beyond the last new "
             "entry. A refused request changes no commitIndex (figure 2).",
             "跟随者接受条目后把 commitIndex 提高到 leaderCommit，但不超过最后一个新条目。被拒绝的请求不改变 commitIndex（图 2）。")),
    Kind("commit-partition", partition, MAJORITY, RULE),
]
