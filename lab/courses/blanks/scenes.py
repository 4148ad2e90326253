# SPDX-License-Identifier: Apache-2.0
"""The runs of scenes.h in words, and the ways in which each of them can end
(lab/questions/own_question.py).

An ending's condition must say exactly what its text says. n[1] is node 1 at the end of the run."""

from lab.grader.steps import TABLE, Step, read_steps
from lab.questions.own_question import Ending, Scene

FILE = "lab/courses/blanks/scenes.h"

SILENCE = Scene(
    header=FILE,
    function="scene_silence",
    situation=(
        "Node 1 is a follower in term 3. Its election timer is at 0, and its election timeout is "
        "10 ticks. 12 ticks pass, and no message arrives.",
        "节点 1 是任期 3 的跟随者。它的选举计时器为 0，选举超时是 10 个 tick。过了 12 个 tick，"
        "没有任何消息到达。",
    ),
    endings=[
        Ending(
            holds=lambda n: n[1].role == "candidate" and n[1].term == 4,
            text=("Node 1 is a candidate in term 4.", "节点 1 是任期 4 的候选人。"),
            reason=(
                "The timeout has expired, so the node starts an election.",
                "选举超时已到，所以节点发起选举。",
            ),
        ),
        Ending(
            holds=lambda n: n[1].role == "follower" and n[1].timer == 0,
            text=("Node 1 is a follower, and its timer is at 0.", "节点 1 是跟随者，计时器为 0。"),
            reason=(
                "Raft has no clock of its own. If nothing counts the ticks, a node never notices "
                "that its leader is gone.",
                "Raft 自己没有时钟。如果没有代码给 tick 计数，节点就永远发现不了领导者已经不在了。",
            ),
        ),
        Ending(
            holds=lambda n: n[1].role == "follower" and n[1].timer == 2,
            text=("Node 1 is a follower, and its timer is at 2.", "节点 1 是跟随者，计时器为 2。"),
            reason=(
                "The timer restarts at tick 10, but no election starts. A timeout alone does not "
                "change a node's role.",
                "计时器在第 10 个 tick 重新开始，但没有发起选举。超时本身不会改变节点的角色。",
            ),
        ),
        Ending(
            holds=lambda n: n[1].role == "follower" and n[1].timer == 12,
            text=(
                "Node 1 is a follower, and its timer is at 12.",
                "节点 1 是跟随者，计时器为 12。",
            ),
            reason=(
                "The timeout expires, but nothing restarts the timer or starts an election.",
                "选举超时已到，但没有代码重置计时器，也没有代码发起选举。",
            ),
        ),
    ],
)

ELECTION = Scene(
    header=FILE,
    function="scene_election",
    situation=(
        "Node 2 leads three nodes in term 1, and their logs are equal. Node 1 times out and "
        "starts an election, without pre-vote. All messages arrive, and no tick passes.",
        "节点 2 在任期 1 领导三个节点，它们的日志相同。节点 1 超时并发起选举，不使用 pre-vote。"
        "所有消息都到达，其间没有 tick。",
    ),
    endings=[
        Ending(
            holds=lambda n: (
                n[1].role == "leader"
                and n[1].term == 2
                and n[1].vote == n[2].lead == n[3].lead == 1
            ),
            text=(
                "Node 1 leads term 2 with its own vote recorded, and both others follow it.",
                "节点 1 领导任期 2，记下了自己的一票，另外两个节点都跟随它。",
            ),
            reason=(
                "A majority votes for node 1, and its first MsgApp announces the result.",
                "多数节点投票给节点 1，它的第一条 MsgApp 宣布了结果。",
            ),
        ),
        Ending(
            holds=lambda n: n[1].role == "candidate" and n[2].vote == n[3].vote == 1,
            text=(
                "Nodes 2 and 3 record their votes for node 1, but node 1 remains a candidate.",
                "节点 2 和 3 记下了投给节点 1 的票，但节点 1 仍是候选人。",
            ),
            reason=(
                "Recorded votes alone elect nobody. The answers must reach the candidate, and the "
                "candidate must count them and change its role.",
                "只把票记下来，选不出领导者。回复必须到达候选人，"
                "候选人还必须计票并改变自己的角色。",
            ),
        ),
        Ending(
            holds=lambda n: all(node.term == 1 for node in n.values()) and n[2].role == "leader",
            text=(
                "All nodes stay in term 1, and node 2 still leads.",
                "所有节点都留在任期 1，节点 2 仍是领导者。",
            ),
            reason=(
                "An election needs a new term. In term 1, the others have already voted for node "
                "2.",
                "选举需要一个新的任期。在任期 1，其他节点已经把票投给了节点 2。",
            ),
        ),
        Ending(
            holds=lambda n: n[1].role == "leader" and n[2].lead == n[3].lead == 0,
            text=(
                "Node 1 leads, but nodes 2 and 3 know no leader.",
                "节点 1 成为领导者，但节点 2 和 3 不知道谁是领导者。",
            ),
            reason=(
                "A voter does not know who has won. It learns that from the new leader's first "
                "message.",
                "投票者并不知道谁赢了。它要从新领导者的第一条消息得知结果。",
            ),
        ),
        Ending(
            holds=lambda n: n[1].role == "leader" and n[1].vote == 0,
            text=(
                "Node 1 leads, but it has recorded no vote for this term.",
                "节点 1 成为领导者，但它没有记下本任期的投票。",
            ),
            reason=(
                "Node 1 counts its own vote without recording it. It could have voted for a rival "
                "as well, and then a term could have two leaders.",
                "节点 1 算上了自己的一票，却没有记下来。它本可能再投票给对手，"
                "那样一个任期就可能有两个领导者。",
            ),
        ),
    ],
)

BATCH = Scene(
    header=FILE,
    function="scene_batch",
    situation=(
        "Node 1 leads three nodes in term 4. Its log has two entries of term 3, and its commit "
        "index is 0. A client proposes two entries, which arrive with term 0 and index 0. Then "
        "nodes 2 and 3 acknowledge index 4.",
        "节点 1 在任期 4 领导三个节点。它的日志有两个任期 3 的条目，提交索引是 0。"
        "客户端提议两个条目，它们到达时任期和索引都是 0。随后节点 2 和 3 确认了索引 4。",
    ),
    endings=[
        Ending(
            holds=lambda n: n[1].commit == 4,
            text=("Node 1 commits all four entries.", "节点 1 提交全部四个条目。"),
            reason=(
                "A majority has an entry of the leader's term, and the older entries are "
                "committed with it.",
                "多数节点有了领导者本任期的条目，更早的条目随它一起提交。",
            ),
        ),
        Ending(
            holds=lambda n: n[1].commit == 2,
            text=("Node 1 commits only the two older entries.", "节点 1 只提交两个较早的条目。"),
            reason=("The commit index stops before the new entries.", "提交索引停在新条目之前。"),
        ),
        Ending(
            holds=lambda n: n[1].last == 4 and n[1].commit == 0,
            text=(
                "Node 1 has four entries, but commits none.",
                "节点 1 有四个条目，但一个也不提交。",
            ),
            reason=(
                "A leader counts replicas only for entries of its own term, and the new entries "
                "lack that term.",
                "领导者只为自己任期的条目清点副本，而新条目没有带上这个任期。",
            ),
        ),
        Ending(
            holds=None,
            text=(
                "Node 1 stops with a panic when it appends the entries.",
                "节点 1 在追加条目时因 panic 而终止。",
            ),
            reason=(
                "The index decides where an entry goes. The log accepts no entry that does not "
                "continue it.",
                "索引决定条目放在哪里。日志不接受接不上的条目。",
            ),
        ),
    ],
)

PROPOSAL = Scene(
    header=FILE,
    function="scene_proposal",
    situation=(
        "Node 2 leads three nodes, and all of them have committed index 1. A client proposes an "
        "entry at node 2. The messages of node 3 are lost, all others arrive, and no tick passes.",
        "节点 2 领导三个节点，它们都已提交到索引 1。客户端在节点 2 提议一个日志条目。"
        "节点 3 发出的消息丢失，其他消息都到达，其间没有 tick。",
    ),
    endings=[
        Ending(
            holds=lambda n: all(node.commit == 2 for node in n.values()),
            text=("All three nodes have commit index 2.", "三个节点的提交索引都是 2。"),
            reason=(
                "Nodes 1 and 2 are a majority, so the leader commits the entry and tells the "
                "others.",
                "节点 1 和 2 构成多数，所以领导者提交这个条目，并通知其他节点。",
            ),
        ),
        Ending(
            holds=lambda n: n[2].last == 2 and n[1].last == n[3].last == 1,
            text=("Only node 2 has the new entry.", "只有节点 2 有这个新条目。"),
            reason=(
                "Appending an entry does not send it. The followers have to wait until the next "
                "heartbeat.",
                "追加条目并不会把它发出去。跟随者只能等到下一次心跳。",
            ),
        ),
        Ending(
            holds=lambda n: all(node.last == 2 and node.commit == 1 for node in n.values()),
            text=(
                "All three nodes have the new entry, but no node commits it.",
                "三个节点都有这个新条目，但没有节点提交它。",
            ),
            reason=(
                "Copies alone commit nothing. The leader must count them, and it counts only for "
                "entries of its own term.",
                "光有副本还不算提交。领导者必须清点副本，而且只为自己任期的条目清点。",
            ),
        ),
        Ending(
            holds=lambda n: n[2].commit == 2 and n[3].last == 2 and n[3].commit == 1,
            text=(
                "Node 2 commits the new entry. Node 3 has the entry, but its commit index stays 1.",
                "节点 2 提交了新条目。节点 3 有这个条目，但它的提交索引仍是 1。",
            ),
            reason=(
                "A follower can't see that a majority has an entry. It learns the commit index "
                "only from the leader.",
                "跟随者看不到多数节点是否已有某个条目。它只能从领导者那里得知提交索引。",
            ),
        ),
    ],
)

APPEND = Scene(
    header=FILE,
    function="scene_append",
    situation=(
        "Node 1 is a follower in term 3, has an empty log, and knows no leader. Its election "
        "timeout is 10 ticks. After 8 ticks, it receives a MsgApp of term 3 with the first entry "
        "from node 2. Then 3 more ticks pass.",
        "节点 1 是任期 3 的跟随者，日志为空，不知道谁是领导者。它的选举超时是 10 个 tick。"
        "8 个 tick 之后，它收到节点 2 发来的任期 3 的 MsgApp，带着第一个条目。"
        "然后又过了 3 个 tick。",
    ),
    endings=[
        Ending(
            holds=lambda n: n[1].lead == 2 and n[1].last == 1,
            text=(
                "Node 1 follows node 2, and has the entry.",
                "节点 1 跟随节点 2，并且有这个条目。",
            ),
            reason=(
                "A MsgApp restarts the timer, names the leader, and brings entries.",
                "MsgApp 会重置计时器、表明谁是领导者，并带来条目。",
            ),
        ),
        Ending(
            holds=lambda n: n[1].role == "candidate",
            text=("Node 1 starts an election.", "节点 1 发起选举。"),
            reason=(
                "The timer continues from 8 and expires, although the leader is alive. Each "
                "message from the leader must restart the timer.",
                "计时器从 8 继续走到超时，尽管领导者还活着。领导者的每条消息都必须重置计时器。",
            ),
        ),
        Ending(
            holds=lambda n: n[1].role == "follower" and n[1].lead == 0 and n[1].last == 1,
            text=(
                "Node 1 remains a follower and has the entry, but knows no leader.",
                "节点 1 仍是跟随者，也有这个条目，但不知道谁是领导者。",
            ),
            reason=(
                "Appending entries does not record their sender. Without a known leader, a "
                "follower can't forward proposals.",
                "追加条目并不会记下发送者。不知道谁是领导者，跟随者就无法转发提议。",
            ),
        ),
        Ending(
            holds=lambda n: n[1].lead == 2 and n[1].last == 0,
            text=(
                "Node 1 follows node 2, but its log stays empty.",
                "节点 1 跟随节点 2，但它的日志仍为空。",
            ),
            reason=(
                "The message counts only as a sign of life. The leader gets no acknowledgement, "
                "so this node does not help to commit the entry.",
                "这条消息只起到了心跳的作用。领导者收不到确认，所以这个节点对提交该条目没有帮助。",
            ),
        ),
    ],
)

BY_NAME = {
    "silence": SILENCE,
    "election": ELECTION,
    "batch": BATCH,
    "proposal": PROPOSAL,
    "append": APPEND,
}


def scenes_of(steps: list[Step]) -> dict[str, Scene]:
    """The scene of each step that names one, by id. Raises ValueError for an unknown name."""
    scenes = {}
    for step in steps:
        if step.scene in BY_NAME:
            scenes[step.id] = BY_NAME[step.scene]
        elif step.scene:
            known = ", ".join(BY_NAME)
            raise ValueError(
                f"{TABLE}: {step.id}: there is no scene {step.scene}; use one of {known}"
            )
    return scenes


SCENES = scenes_of(read_steps())
