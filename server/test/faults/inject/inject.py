# SPDX-License-Identifier: Apache-2.0
"""Injects the faults of a schedule. Each fault is a context manager; kinds.py describes them."""

import contextlib
import dataclasses
import signal
import threading
import time
from typing import Callable, Iterator

from server.test.crash_points import HANG
from server.test.faults.api.json_api import NoAnswer, NotSent
from server.test.faults.clock import SECOND_US, now, sleep_until
from server.test.faults.machines.cluster import CRASH_POINT_SECONDS, Cluster, Member, until
from server.test.faults.plan.schedule import Fault

Injection = contextlib.AbstractContextManager[None]
MS_NS = 1_000_000
DELAY_STEP_MS = 50
DELAY_STEP_SECONDS = 0.025  # between two steps
VERY_SLOW_TIMEOUTS = 10
PPM_PER_PERCENT = 10_000
EXIT_SECONDS = 2  # a member that gives up on its disk has ended after this time


class Busy(Exception):
    """The fault cannot take place, because another fault controls the member."""


@dataclasses.dataclass(frozen=True)
class Played:
    """The record of a fault that has ended."""

    began: int
    ended: int
    text: str
    took_place: bool  # False if it raised Busy


@contextlib.contextmanager
def held(lock: threading.Lock, seconds: float = 0) -> Iterator[None]:
    """Holds the lock, or raises Busy if another thread still has it after this time."""
    if not lock.acquire(timeout=seconds):
        raise Busy
    try:
        yield
    finally:
        lock.release()


@contextlib.contextmanager
def with_each_peer(
    cluster: Cluster, member: Member, make: Callable[[Member], Injection]
) -> Iterator[None]:
    with contextlib.ExitStack() as stack:
        for other in cluster.with_retired():
            if other is not member:
                stack.enter_context(make(other))
        yield


def cut(cluster: Cluster, member: Member) -> Injection:
    return with_each_peer(cluster, member, lambda peer: cut_between(cluster, member, peer))


def cut_from(cluster: Cluster, member: Member) -> Injection:
    return with_each_peer(cluster, member, lambda peer: cut_one_way(cluster, member, peer))


def cut_to(cluster: Cluster, member: Member) -> Injection:
    return with_each_peer(cluster, member, lambda peer: cut_one_way(cluster, peer, member))


@contextlib.contextmanager
def cut_between(cluster: Cluster, one: Member, other: Member) -> Iterator[None]:
    with cut_one_way(cluster, one, other), cut_one_way(cluster, other, one):
        yield


@contextlib.contextmanager
def cut_one_way(_: Cluster, sender: Member, receiver: Member) -> Iterator[None]:
    receiver.host.cut(sender.host, True)
    yield
    receiver.host.cut(sender.host, False)


def refuse(cluster: Cluster, member: Member) -> Injection:
    return with_each_peer(cluster, member, lambda peer: refuse_between(cluster, member, peer))


@contextlib.contextmanager
def refuse_between(cluster: Cluster, one: Member, other: Member) -> Iterator[None]:
    with refuse_one_way(cluster, one, other), refuse_one_way(cluster, other, one):
        yield


@contextlib.contextmanager
def refuse_one_way(_: Cluster, sender: Member, receiver: Member) -> Iterator[None]:
    receiver.host.refuse(sender.host, True)
    yield
    receiver.host.refuse(sender.host, False)


@contextlib.contextmanager
def close_port(_: Cluster, member: Member) -> Iterator[None]:
    member.host.close_port(member.peer_port, True)
    yield
    member.host.close_port(member.peer_port, False)


@contextlib.contextmanager
def lose(_: Cluster, member: Member, percent: str) -> Iterator[None]:
    with member.quality:
        member.host.lose(int(percent))
        yield
        member.host.lose(0)


@contextlib.contextmanager
def delay(_: Cluster, member: Member, milliseconds: str) -> Iterator[None]:
    with member.quality:
        member.host.delay(int(milliseconds))
        yield
        member.host.delay(0)


@contextlib.contextmanager
def raised(fields: object, name: str, amount: int) -> Iterator[None]:
    """Adds to a field of the simulation's faults, so that faults can overlap."""
    setattr(fields, name, getattr(fields, name) + amount)
    yield
    setattr(fields, name, getattr(fields, name) - amount)


def slow_link(_: Cluster, sender: Member, receiver: Member, milliseconds: str) -> Injection:
    link = receiver.host.simulated.link_from(sender.host.simulated)
    return raised(link, "delay_ns", int(milliseconds) * MS_NS)


def slow_from(cluster: Cluster, member: Member, milliseconds: str) -> Injection:
    return with_each_peer(
        cluster, member, lambda peer: slow_link(cluster, member, peer, milliseconds)
    )


@contextlib.contextmanager
def slow_to(cluster: Cluster, member: Member, milliseconds: str) -> Iterator[None]:
    """The delay grows as in a queue that fills. After a sudden delay, a leader would step down for
    lack of a quorum."""

    def add_step(peer: Member) -> Injection:
        return slow_link(cluster, peer, member, str(DELAY_STEP_MS))

    with contextlib.ExitStack() as stack:
        for _ in range(0, int(milliseconds), DELAY_STEP_MS):
            stack.enter_context(with_each_peer(cluster, member, add_step))
            time.sleep(DELAY_STEP_SECONDS)
        yield


def slow_streams(_: Cluster, sender: Member, receiver: Member, milliseconds: str) -> Injection:
    link = receiver.host.simulated.link_from(sender.host.simulated)
    return raised(link, "lag_ns", int(milliseconds) * MS_NS)


def slow_clients(_: Cluster, member: Member, milliseconds: str) -> Injection:
    link = member.host.simulated.link_from(None)
    return raised(link, "lag_ns", int(milliseconds) * MS_NS)


def slow_disk(_: Cluster, member: Member, milliseconds: str) -> Injection:
    return raised(member.host.simulated.faults, "sync_delay_ns", int(milliseconds) * MS_NS)


@contextlib.contextmanager
def very_slow_disk(cluster: Cluster, member: Member) -> Iterator[None]:
    milliseconds = VERY_SLOW_TIMEOUTS * member.options.election_ms
    with held(member.shutdown), slow_disk(cluster, member, str(milliseconds)):
        yield


@contextlib.contextmanager
def hung_disk(_: Cluster, member: Member) -> Iterator[None]:
    with held(member.shutdown), raised(member.host.simulated.faults, "disk_hung", 1):
        yield


@contextlib.contextmanager
def drift(member: Member, percent: int) -> Iterator[None]:
    member.host.simulated.set_drift(percent * PPM_PER_PERCENT)
    yield
    member.host.simulated.set_drift(0)


def fast_clock(_: Cluster, member: Member, percent: str) -> Injection:
    return drift(member, int(percent))


def slow_clock(_: Cluster, member: Member, percent: str) -> Injection:
    return drift(member, -int(percent))


@contextlib.contextmanager
def kill(cluster: Cluster, member: Member) -> Iterator[None]:
    with held(member.lock):
        member.kill()
        yield
        cluster.start(member)


@contextlib.contextmanager
def stop(cluster: Cluster, member: Member) -> Iterator[None]:
    with held(member.lock), held(member.shutdown):
        member.stop()
        yield
        cluster.start(member)


@contextlib.contextmanager
def pause(_: Cluster, member: Member) -> Iterator[None]:
    with held(member.lock):
        member.signal(signal.SIGSTOP)
        yield
        member.signal(signal.SIGCONT)


@contextlib.contextmanager
def power(cluster: Cluster, member: Member) -> Iterator[None]:
    with held(member.lock):
        member.lose_power()
        yield
        cluster.start(member)


@contextlib.contextmanager
def blackout(cluster: Cluster) -> Iterator[None]:
    members = cluster.members.values()
    with contextlib.ExitStack() as stack:
        for member in members:
            stack.enter_context(held(member.lock))
        for member in members:
            member.signal(signal.SIGSTOP)  # so that no member outlives another
        for member in members:
            member.lose_power()
        yield
        for member in members:
            cluster.start(member)


@contextlib.contextmanager
def crash(cluster: Cluster, member: Member, point: str) -> Iterator[None]:
    with held(member.lock):
        member.kill_at(point)
        yield
        cluster.start(member)


@contextlib.contextmanager
def crash_power(cluster: Cluster, member: Member, point: str) -> Iterator[None]:
    with held(member.lock):
        member.kill_at(point)
        member.lose_power()
        yield
        cluster.start(member)


@contextlib.contextmanager
def crash_back(cluster: Cluster, member: Member, point: str) -> Iterator[None]:
    with held(member.lock):
        member.kill()
        yield
        cluster.start(member)
        member.kill_at(point)
        member.lose_power()
        cluster.start(member)


@contextlib.contextmanager
def stall(_: Cluster, member: Member, point: str, milliseconds: str = "200") -> Iterator[None]:
    member.points.stall(point, int(milliseconds))
    yield
    member.points.stall(point, 0)


@contextlib.contextmanager
def hang_at(member: Member, point: str) -> Iterator[None]:
    member.points.stall(point, HANG)
    yield
    member.points.stall(point, 0)


@contextlib.contextmanager
def hung_apply(_: Cluster, member: Member) -> Iterator[None]:
    with held(member.shutdown), hang_at(member, "apply_before_index"):
        yield


def wait_for_point(member: Member, point: str) -> None:
    """Returns when the member reaches a crash point, or has not done so in time."""
    before = member.points.passed()[point]
    end = time.monotonic() + CRASH_POINT_SECONDS
    while member.points.passed()[point] == before and time.monotonic() < end:
        time.sleep(0.004)


def cut_at(cluster: Cluster, member: Member, point: str) -> Injection:
    wait_for_point(member, point)
    return cut(cluster, member)


def refuse_at(cluster: Cluster, member: Member, point: str, milliseconds: str = "0") -> Injection:
    with stall(cluster, member, point, milliseconds):
        wait_for_point(member, point)
    return refuse(cluster, member)


@contextlib.contextmanager
def defragment(_: Cluster, member: Member) -> Iterator[None]:
    with contextlib.suppress(NotSent, NoAnswer):
        member.ask("/v3/maintenance/defragment", {})
    yield


def restart_if_it_gave_up(cluster: Cluster, member: Member) -> None:
    """The exit is a violation, unless a bad disk may cause it."""
    if member.runs():
        return
    if member.disk_excuses_exit():
        member.note_end(1)
    else:
        member.note_end()
    cluster.start(member)


@contextlib.contextmanager
def fill(cluster: Cluster, member: Member) -> Iterator[None]:
    with held(member.lock), held(member.space):
        member.host.fill_disk(True)
        yield
        member.host.fill_disk(False)
        time.sleep(EXIT_SECONDS)
        restart_if_it_gave_up(cluster, member)


def is_kept_down(member: Member) -> bool:
    """Whether another fault will start the member, perhaps only after the round. Raises Stuck."""
    until(
        lambda: not member.lock.locked() or member.started is None,
        lambda: f"no fault releases member {member.name}",
    )
    return member.lock.locked()


@contextlib.contextmanager
def bad_disk(cluster: Cluster, member: Member, **amounts: int) -> Iterator[None]:
    """Adds to fields of the simulation's faults. Other faults may end and start the member
    meanwhile. A replacement may not: it waits for running members."""
    is_retired = member not in cluster.members.values()  # its lock is never released
    if is_retired or cluster.replacing.locked():
        raise Busy
    with raised(member, "failing_disks", 1):
        with contextlib.ExitStack() as stack:
            for name, amount in amounts.items():
                stack.enter_context(raised(member.host.simulated.faults, name, amount))
            yield
        time.sleep(EXIT_SECONDS)
        if member.options.rounds and is_kept_down(member):
            return
        with member.lock:
            restart_if_it_gave_up(cluster, member)


def failing_disk(cluster: Cluster, member: Member, percent: str) -> Injection:
    return bad_disk(cluster, member, disk_error_percent=int(percent))


@contextlib.contextmanager
def full_disk(cluster: Cluster, member: Member, copy_on_write: bool = False) -> Iterator[None]:
    with held(member.space), bad_disk(cluster, member, disk_full=1, copy_on_write=copy_on_write):
        yield


def full_cow_disk(cluster: Cluster, member: Member) -> Injection:
    return full_disk(cluster, member, copy_on_write=True)


@contextlib.contextmanager
def full_disks(cluster: Cluster) -> Iterator[None]:
    with contextlib.ExitStack() as stack:
        for member in cluster.present():
            with contextlib.suppress(Busy):
                stack.enter_context(full_cow_disk(cluster, member))
        yield


@contextlib.contextmanager
def clock(_: Cluster, member: Member, hours: str) -> Iterator[None]:
    member.host.jump_clock(int(hours) * 3600)
    yield
    member.host.jump_clock(0)


@contextlib.contextmanager
def lead(cluster: Cluster, member: Member) -> Iterator[None]:
    with contextlib.suppress(NotSent, NoAnswer):
        target = member.member_id()
        cluster.try_all("/v3/maintenance/transfer-leadership", {"targetID": target})
    yield


@contextlib.contextmanager
def replace(cluster: Cluster, member: Member, learns: bool = False) -> Iterator[None]:
    if member.failing_disks:
        raise Busy
    with held(member.lock), held(cluster.replacing):
        member.kill()
        cluster.replace(member, learns)
        yield
        cluster.join(member)
        if learns:
            cluster.promote(member)


def relearn(cluster: Cluster, member: Member) -> Injection:
    return replace(cluster, member, learns=True)


MAKES: dict[str, Callable[..., Injection]] = {
    "cut": cut,
    "cut-between": cut_between,
    "cut-one-way": cut_one_way,
    "refuse": refuse,
    "refuse-between": refuse_between,
    "close-port": close_port,
    "lose": lose,
    "delay": delay,
    "kill": kill,
    "stop": stop,
    "pause": pause,
    "power": power,
    "blackout": blackout,
    "fill": fill,
    "lead": lead,
    "replace": replace,
    "relearn": relearn,
    "clock": clock,
    "crash": crash,
    "crash-power": crash_power,
    "crash-back": crash_back,
    "stall": stall,
    "refuse-one-way": refuse_one_way,
    "slow-link": slow_link,
    "slow-streams": slow_streams,
    "slow-clients": slow_clients,
    "slow-disk": slow_disk,
    "hung-disk": hung_disk,
    "very-slow-disk": very_slow_disk,
    "hung-apply": hung_apply,
    "failing-disk": failing_disk,
    "full-disk": full_disk,
    "full-cow-disk": full_cow_disk,
    "full-disks": full_disks,
    "fast-clock": fast_clock,
    "slow-clock": slow_clock,
    "cut-from": cut_from,
    "cut-to": cut_to,
    "slow-from": slow_from,
    "slow-to": slow_to,
    "hang": stall,
    "cut-at": cut_at,
    "refuse-at": refuse_at,
    "hang-refuse": refuse_at,
    "defragment": defragment,
}


class Player(threading.Thread):
    """A thread that starts and ends one fault at the times of the schedule."""

    def __init__(
        self, cluster: Cluster, fault: Fault, begins: int, make: Callable[..., Injection]
    ) -> None:
        super().__init__(daemon=True)
        self.cluster = cluster
        self.fault = fault
        self.begins = begins
        self.make = make
        self.played: Played | None = None
        self.error: Exception | None = None
        self.start()

    def run(self) -> None:
        try:
            self.wait_until(self.fault.at)
            self.play()
        except Exception as error:
            self.error = error  # Trial.play() raises it

    def wait_until(self, second: float) -> None:
        sleep_until(self.begins + second * SECOND_US)

    def wait_for_end(self, members: list[Member]) -> None:
        """members: those that the fault names."""
        self.wait_until(self.fault.at + self.fault.lasts)

    def play(self) -> None:
        began = now()
        members = self.members()
        words = [members.get(word, word) for word in self.fault.words]
        names = [word.name if isinstance(word, Member) else word for word in words]
        text = " ".join([self.fault.kind, *names])

        took_place = True
        try:
            with self.make(self.cluster, *words):
                self.wait_for_end(list(members.values()))
        except Busy:
            took_place = False
        self.played = Played(began=began, ended=now(), text=text, took_place=took_place)

    def members(self) -> dict[str, Member]:
        """The members that the fault names. Another member stands in for "leader" if there is no
        leader, or if the fault names it already. A vacant place has a stand-in, too."""
        members = dict(self.cluster.members)
        present = self.cluster.present()
        for place, (name, member) in enumerate(members.items()):
            if member.is_vacant:
                members[name] = present[place % len(present)]
        found = {word: members[word] for word in self.fault.words if word in members}
        if "leader" in self.fault.words:
            others = [member for name, member in members.items() if name not in found]
            leader = self.cluster.leader()
            found["leader"] = leader if leader and leader in others else others[0]
        return found
