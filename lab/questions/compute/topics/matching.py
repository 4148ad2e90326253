# SPDX-License-Identifier: Apache-2.0
"""Questions about log matching: section 5.3 of the paper."""

from lab.questions.compute import parts
from lab.questions.compute.balanced import NO, NO_OR_YES, YES, Form, Offers
from lab.questions.compute.parts import Part
from lab.questions.compute.proof import Kind
from lab.questions.compute.scene import Scene, need
from lab.questions.compute.state import APPEND, APPEND_REPLY, Message
from lab.questions.compute.topics import bystander, repair
from lab.questions.compute.words import say


def append(scene: Scene) -> list[Part]:
    """A leader repairs a log."""
    m = repair(scene, scene.one((0, 0, 1)))
    scene.describe(m.to, "log", "commit")
    scene.receive(m)

    if "never-truncates" in scene.about:
        # This mistake gives a log whose terms fall, which no option may show.
        return [parts.last_index(m.to), parts.commit(m.to)]
    return [parts.log(m.to), parts.commit(m.to)]


def _out_of_order(scene: Scene) -> tuple[Message, Message, Message]:
    """Describes a follower. Returns: a request that it has got, the next one, and a later one."""
    scene.begin(scene.one((3, 5)))
    leader = scene.converge()
    node = scene.one(scene.others(leader))
    scene.write(leader, 7)
    requests = [m for m in scene.inbox(node, APPEND) if m.entries]
    arrived = scene.one((2, 3))
    for m in requests[:arrived]:
        scene.do(f"repeat {m.id}")
    scene.describe(node, "log")

    again = requests[arrived - 1] if scene.is_control else scene.one(requests[: arrived - 1])
    due = requests[arrived]
    early = scene.one(requests[arrived + 2 :])
    return again, due, early


def late(scene: Scene) -> list[Part]:
    """A leader's requests arrive out of order, and some of them twice."""
    again, due, early = _out_of_order(scene)
    node = due.to
    orders = (
        [again, due, early],
        [again, due, early],
        [again, early, due],
        [early, again, due],
        [due, again, early],
        [early, due, again],
    )
    events = scene.one(orders)
    scene.receive(*events)

    at = {m.id: number for number, m in enumerate(events, 1)}
    is_due_at_stake = at[again.id] < at[due.id] and not scene.is_control
    if is_due_at_stake:
        other = parts.accepts(node, at[due.id])
    else:
        other = parts.last_index(node, at[again.id])
    return sorted([parts.accepts(node, at[early.id]), other], key=lambda part: part.event)


def balanced_late(scene: Scene) -> Offers:
    again, due, early = _out_of_order(scene)
    scene.receive(again, *scene.shuffled([due, early]))
    return {parts.accepts(due.to, event): NO_OR_YES for event in (2, 3)}


def leaders(scene: Scene) -> list[Part]:
    """The leaders of two terms send entries."""
    node = bystander(scene)
    requests = scene.some([m for m in scene.inbox(node, APPEND) if m.entries], 2, 2)
    need(requests[0].term != requests[1].term)
    scene.describe(node, "log", "commit")
    scene.receive(*requests)
    return [parts.log(node), parts.commit(node)]


def index(scene: Scene) -> list[Part]:
    """The replies of two followers arrive out of order."""
    scene.begin(scene.one((3, 5)))
    leader = scene.converge()
    scene.write(leader, 4)
    followers = sorted(scene.some(scene.others(leader), 2, 2))

    replies = []
    for follower in followers:
        requests = scene.inbox(follower, APPEND)
        lost = scene.one(requests[1:])
        for m in requests:
            if m != lost:
                scene.do(f"pass {m.id}")
        sent = [m for m in scene.inbox(leader, APPEND_REPLY) if m.sender == follower]
        replies += scene.some(sent, 2, 2)

    scene.describe(leader, "log", "match")
    scene.receive(*scene.shuffled(replies))
    return [parts.match(leader, follower) for follower in followers]


TITLE = say("Log matching", "日志匹配")
APPENDING = [
    "no-consistency-check",
    "always-truncates",
    "never-truncates",
    "log-conflict-not-replaced",
    "appends-at-the-end",
]
COMMITTING = ["commit-min-missing", "commit-all-new-entries", "commit-not-from-append"]
RULE = say(
    "A follower accepts entries only from a leader whose term is not lower, "
    "and only if it has the entry before them. It deletes entries only from a conflict on. "
    "Its commitIndex rises to leaderCommit, but not beyond the last new entry (figure 2).",
    "跟随者只接受任期不低于自己的领导者的条目，而且必须已有这些条目之前的那个条目。"
    "它只从冲突处起删除条目。它的 commitIndex 升到 leaderCommit，但不超过最后一个新条目（图 2）。",
)
KINDS = [
    Kind(
        "match-append",
        append,
        [
            "no-consistency-check",
            "never-truncates",
            "log-conflict-not-replaced",
            "appends-at-the-end",
            *COMMITTING,
        ],
        RULE,
        own=3,
    ),
    Kind(
        "match-late",
        late,
        ["always-truncates", "gaps-are-filled-later"],
        say(
            "A follower accepts a request if it has the entry at prevLogIndex, "
            "also a repeated request. It deletes entries only from a conflict on (figure 2).",
            "跟随者只要有 prevLogIndex 处的条目就接受请求，重复的请求也一样。"
            "它只从冲突处起删除条目（图 2）。",
        ),
        own=2,
        is_about_all=True,
    ),
    Kind(
        "match-leaders",
        leaders,
        ["obeys-old-leaders", *APPENDING, *COMMITTING, "commit-goes-back"],
        RULE,
    ),
    Kind(
        "match-index",
        index,
        ["match-goes-back", "match-is-log-now", "ack-rejection-counts"],
        say(
            "matchIndex is the highest entry that the follower has acknowledged. "
            "It never falls within a term (figure 2).",
            "matchIndex 是跟随者已确认的最高条目，在一个任期内从不减小（图 2）。",
        ),
        own=3,
    ),
]
FORMS = {"match-late": Form(balanced_late, [(NO, YES), (YES, NO)])}
