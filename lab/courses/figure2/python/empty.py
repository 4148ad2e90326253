"""One server of a Raft cluster: Figure 2 of the paper, as code.

raftlab.py lists the methods that the tests call, and those that you can call.
Run `make 3A`: the tests name the next missing method."""

from raftlab import ApplyChannel, Peers, Persister, Server


class Raft(Server):
    def __init__(self, peers: Peers, me: int, persister: Persister, apply_ch: ApplyChannel) -> None:
        self.peers = peers
        self.me = me
        self.persister = persister
        self.apply_ch = apply_ch
