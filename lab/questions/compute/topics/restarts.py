# SPDX-License-Identifier: Apache-2.0
"""Questions about restarts and snapshots: figures 2 and 13 of the paper.

None asks for commitIndex after a restart: etcd persists it, and the paper does not."""

from lab.questions.compute import parts
from lab.questions.compute.balanced import NO, NO_OR_YES, YES, Form, Offers
from lab.questions.compute.parts import Part
from lab.questions.compute.proof import Kind
from lab.questions.compute.scene import Scene, need
from lab.questions.compute.state import APPEND, HEARTBEATS, SNAPSHOT, VOTE, View
from lab.questions.compute.topics import COMPARING, bystander, of_any_term, voter
from lab.questions.compute.words import say
from lab.questions.question import Words


def vote(scene: Scene) -> list[Part]:
    """A node votes and restarts. Then more candidates ask, and perhaps the same one again."""
    node = voter(scene)
    term = scene.next_term()
    sent = []
    for at, candidate in enumerate(scene.some(scene.others(node), 2, 3)):
        # Only a third candidate may ask in a later term.
        latest = term + 1 if at == 2 else term
        sent.append(scene.request(candidate, scene.one((term, latest)), node))
    first, rival, *others = sent

    is_first_vote_an_event = scene.one((True, False, False))
    if is_first_vote_an_event:
        scene.describe(node, "vote", "log")
        scene.keep([first, rival])
        scene.receive(first)
        scene.restart(node)
        scene.receive(rival)
        return [parts.grants(node, 1), parts.grants(node, 3)]

    scene.do(f"repeat {first.id}")
    another = scene.one([first, *others, *others])
    requests = scene.shuffled([rival, another])
    scene.describe(node, "vote", "log")
    scene.keep(requests)
    scene.restart(node)
    scene.receive(*requests)
    return [parts.grants(node, 2), parts.grants(node, 3)]


def state(scene: Scene) -> list[Part]:
    """A node changes its state, and restarts."""
    node = bystander(scene)
    vote_request = of_any_term(scene, node, VOTE)
    append_request = of_any_term(scene, node, APPEND)
    m = scene.one((None, vote_request, append_request))

    scene.describe(node, "vote", "log")
    if m:
        scene.receive(m)
    else:
        scene.timeout(node)
    scene.restart(node)
    second_parts = scene.shuffled([parts.term(node), parts.last_index(node)])
    return [parts.vote(node), *second_parts]


def balanced_vote(scene: Scene) -> Offers:
    asked = vote(scene)
    need(asked[0].event == 2)
    return dict.fromkeys(asked, NO_OR_YES)


def balanced_state(scene: Scene) -> Offers:
    """A node receives a request, campaigns, and restarts."""
    node = bystander(scene)
    term = scene.nodes[node].term
    m = of_any_term(scene, node, VOTE)
    scene.describe(node, "vote", "log")
    scene.receive(m)
    scene.timeout(node)
    scene.restart(node)
    return {
        parts.vote(node): (0, node),
        parts.term(node): (term + 1, term + 2),
    }


def install(scene: Scene) -> list[Part]:
    """A follower receives a snapshot, and then a request for its vote.

    The follower has the snapshot's last entry, or another entry at that index."""
    scene.begin(5)
    node = scene.converge()
    matches = scene.one((True, False))
    if not matches:
        scene.write(node, scene.one((3, 4, 5)))
    scene.spread(node, ())

    leader = scene.elect(scene.others(node), away=node)
    if matches:
        scene.spread(leader, scene.ids)
        scene.write(leader, scene.one((2, 3, 4)))
    else:
        scene.spread(leader, scene.others(node))
        scene.write(leader, scene.one((0, 1)))
    for one in scene.others(leader, node):
        for _ in range(scene.one((1, 2))):
            scene.do(f"deliver {leader}->{one} MsgApp", f"deliver {one}->{leader} MsgAppResp")

    scene.do(
        f"compact {leader}",
        f"unreachable {leader}->{node}",
        f"beat {leader}",
        scene.deliver([leader, node], HEARTBEATS),
    )
    for m in scene.inbox(node, APPEND):
        if matches and m.entries:
            scene.do(f"pass {m.id}")

    snapshot = scene.one(scene.inbox(node, SNAPSHOT))
    need(scene.nodes[node].commit < snapshot.at < len(scene.nodes[node].log))
    candidate = scene.one(scene.others(node))
    request = scene.request(candidate, scene.next_term(), node)

    scene.describe(node, "log", "commit")
    scene.receive(snapshot, request)
    if matches and scene.seed % 3 != 0:  # for balance: after a conflict, the node grants its vote
        need(not scene.nodes[node].agreed)
    scene.conventions.append(LAST_ENTRY)
    return [parts.last_index(node, 1), parts.grants(node, 2)]


def compacted(scene: Scene) -> list[Part]:
    """A node replaces entries by a snapshot, restarts, and compares logs."""
    node = voter(scene)
    commit = scene.nodes[node].commit
    need(commit > 2)
    candidates = scene.some(scene.others(node), 2, 2)
    requests = [scene.request(one, scene.next_term(), node) for one in candidates]
    scene.describe(node, "vote", "log", "commit")
    scene.keep(requests)

    def explain(_: View, new: View) -> Words:
        term = new.nodes[node].log[commit - 1]
        return say(
            f"The snapshot keeps the index {commit} and the term {term} of its last entry.",
            f"快照保留其末尾条目的索引 {commit} 和任期 {term}。",
        )

    text = say(
        f"Node {node} takes a snapshot through index {commit}.",
        f"节点 {node} 生成到索引 {commit} 为止的快照。",
    )
    scene.event(text, [f"compact {node}"], explain)
    scene.restart(node)
    scene.receive(*requests)
    return [parts.grants(node, 3), parts.grants(node, 4)]


TITLE = say("Snapshots and restarts", "快照与重启")
LAST_ENTRY = say(
    "The last index also counts entries in a snapshot.", "末尾索引把快照中的条目也算在内。"
)
PERSISTENT = say(
    "A node persists its term, its vote and its log before it replies. "
    "A restart changes none of them (figure 2).",
    "节点在响应之前把任期、投票和日志写入磁盘。重启不改变其中任何一项（图 2）。",
)
KINDS = [
    Kind(
        "restart-vote",
        vote,
        [
            "vote-not-read",
            "term-not-read",
            "log-not-read",
            "vote-twice-refused",
            "refusal-uses-the-vote",
            *COMPARING,
            "vote-for-ever",
        ],
        PERSISTENT,
    ),
    Kind(
        "restart-state",
        state,
        [
            "vote-not-read",
            "higher-term-not-saved",
            "election-not-saved",
            "followers-do-not-save",
            "log-not-read",
            "term-not-read",
            "vote-for-ever",
            "refusal-uses-the-vote",
            "no-consistency-check",
            "gaps-are-filled-later",
            "e3-term-raised-twice",
        ],
        PERSISTENT,
    ),
    Kind(
        "snapshot-install",
        install,
        ["snapshot-cuts-the-log", "snapshot-keeps-conflicts", "votes-by-length", *COMPARING],
        say(
            "A follower keeps the entries after a snapshot only if it has the snapshot's last "
            "entry (figure 13). Its last entry, in the log or in the snapshot, decides its votes.",
            "跟随者只有在拥有快照的末尾条目时，才保留快照之后的条目（图 13）。"
            "它的末尾条目（在日志或快照中）决定它如何投票。",
        ),
        own=2,
    ),
    Kind(
        "snapshot-vote",
        compacted,
        ["votes-by-length", "snapshot-term-not-read", "snapshot-forgets-the-rest", *COMPARING],
        say(
            "A snapshot keeps the index and the term of its last entry, and later entries stay. "
            "So the node votes as it would with its whole log (section 7).",
            "快照保留其末尾条目的索引和任期，之后的条目也都保留。"
            "所以节点的投票与拥有完整日志时相同（第 7 节）。",
        ),
        own=3,
    ),
]
FORMS = {
    "restart-vote": Form(balanced_vote, [(NO, NO), (NO, YES)]),
    "restart-state": Form(balanced_state, [(1, 0), (1, 1)]),
}
