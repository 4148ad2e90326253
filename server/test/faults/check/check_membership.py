# SPDX-License-Identifier: Apache-2.0
"""Compares each member's view of the membership with the changes that the operator has made.

A member has three views: its member list, raft's configuration, and the ids that it refuses."""

import contextlib
import re
import time
from typing import Iterator

from server.test import http1
from server.test.faults.api.json_api import PORT, Message, NoAnswer, NotSent
from server.test.faults.clock import now
from server.test.faults.machines.cluster import Cluster, Member
from server.test.faults.model.promises import DURABLE, SAME, Violation

CONFIGURATION = re.compile(r"switched to configuration voters=\((.*?)\)(?: learners=\((.*?)\))?")
GONE = 410  # HTTP's status
RAFT_LAG_SECONDS = 0.02  # raft gets a change just after the member list


def check_membership(cluster: Cluster, event: str) -> Iterator[Violation]:
    """Requires: all members run, and no fault or preemption delays them. Raises Stuck."""
    wanted = [cluster.spare] if cluster.spare else []
    wanted += [entry_of(cluster, member) for member in cluster.present()]

    answers = {}
    for member in cluster.present():
        request = {"linearizable": True}
        answers[member] = cluster.ask_one_of([member], "/v3/cluster/member/list", request)
    time.sleep(RAFT_LAG_SECONDS)

    for member, answer in answers.items():
        differences = [
            *compare_list(answer.get("members", []), wanted),
            *compare_configuration(member, wanted),
            *compare_removed(member, answer["header"], cluster.removed_ids),
        ]
        for difference in differences:
            what = f"after {event}, member {member.name} {difference}"
            yield Violation(SAME, what, now(), member.name)


def check_promotions(cluster: Cluster) -> Iterator[Violation]:
    """No voter becomes a learner again. This check needs no quorum, so it can explain a hang."""
    for member in cluster.present():
        learners = set()
        with contextlib.suppress(NotSent, NoAnswer):
            status = member.ask("/v3/maintenance/status", {})
            if status.get("isLearner"):
                learners.add(status["header"]["member_id"])
            listed = member.ask("/v3/cluster/member/list", {}).get("members", [])
            learners.update(entry["ID"] for entry in listed if entry.get("isLearner"))

        voters = set()
        for ids, _ in CONFIGURATION.findall(member.output()):
            voters.update(ids.split())
        for demoted in sorted(learners & voters):
            what = f"member {member.name} has lost the promotion of {int(demoted):x}"
            yield Violation(DURABLE, what, now(), member.name)


def entry_of(cluster: Cluster, member: Member) -> Message:
    """A member that answers has published its name and its client URL."""
    answer = cluster.ask_one_of([member], "/v3/cluster/member/list", {"linearizable": True})
    return {
        "ID": answer["header"]["member_id"],
        "name": member.name,
        "peerURLs": [member.peer_url],
        "clientURLs": [f"http://{member.host.address}:{PORT}"],
    }


def compare_list(listed: list[Message], wanted: list[Message]) -> Iterator[str]:
    wrong = [entry for entry in listed if entry not in wanted]
    missing = [entry for entry in wanted if entry not in listed]
    if wrong or missing:
        yield f"lists {wrong} in place of {missing}"


def compare_configuration(member: Member, wanted: list[Message]) -> Iterator[str]:
    voters = sorted(entry["ID"] for entry in wanted if not entry.get("isLearner"))
    learners = sorted(entry["ID"] for entry in wanted if entry.get("isLearner"))
    latest = CONFIGURATION.findall(member.output(member.log_offset))[-1]
    found = [sorted(ids.split()) for ids in latest]
    if found != [voters, learners]:
        yield f"runs raft with the voters and learners {found} in place of {[voters, learners]}"


def compare_removed(member: Member, header: Message, removed_ids: list[str]) -> Iterator[str]:
    """Asks for a stream, as a removed member does when it returns."""
    fields = {"X-Etcd-Cluster-ID": f"{int(header['cluster_id']):x}", "X-Server-Version": "3.6.0"}
    for removed in removed_ids:
        url = f"{member.peer_url}/raft/stream/message/{int(removed):x}"
        try:
            status = http1.request(url, None, fields, timeout=5).status
        except OSError as error:
            yield f"does not answer at its peer URL: {error}"
            return
        if status != GONE:
            yield f"has forgotten that {int(removed):x} was removed"
