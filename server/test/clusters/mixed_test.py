# SPDX-License-Identifier: Apache-2.0
# make test-all
# exclusive: clusters
"""Clusters of our members and real ones: peer TLS, passwords and the v2 API. clusters_test.py has
the checks that apply to all clusters.

    python3 -B -m server.test.clusters.mixed_test [NAME...]"""

from server.test import testlib
from server.test.clusters.members import PROGRAMS, Cluster
from server.test.grpc_test import Authority
from server.test.releases import NO_REAL, is_at_least
from server.test.testlib import until


def mixtures():
    """One real member of each kind that is here, beside two of ours."""
    found = [("ours", real, "ours") for real in sorted(set(PROGRAMS) - {"ours"})]
    if not found:
        testlib.skip(NO_REAL)
    return found


def tls_flags(authority, common_name):
    cert, key = authority.give(common_name, common_name)
    return [
        "--peer-cert-file=" + cert,
        "--peer-key-file=" + key,
        "--peer-trusted-ca-file=" + authority.ca,
        "--peer-client-cert-auth",
        "--peer-cert-allowed-cn=member",
    ]


def check_tls(kinds, authority):
    member = tls_flags(authority, "member")
    stranger = tls_flags(authority, "stranger")
    with Cluster(kinds, member, scheme="https") as c:
        c.settle()
        last = c.members[2]
        last.kill()
        c.flags += stranger  # later flags override earlier ones
        before = len(last.log())
        last.start()
        until(lambda: "MsgPreVote request" in last.log()[before:], "it does not ask for votes")

        c.members[0].put("k", "v")
        try:
            last.ask("kv/range", timeout=3, key="aw==")
        except OSError:
            pass
        else:
            raise AssertionError("a stranger takes part")

        last.kill()
        c.flags += member
        last.start()
        testlib.equal("v", last.get("k"))
        c.same()


def test_tls_between_members():
    for kinds in mixtures():
        with Authority() as authority:
            check_tls(kinds, authority)


def test_tls_of_their_own_making():
    for kinds in mixtures():
        with Cluster(kinds, ["--peer-auto-tls"], scheme="https") as c:
            c.settle()
            c.same()


def test_passwords_that_a_lone_member_has_set():
    for _, kind, _ in mixtures():
        with Cluster(("ours",), begins=False) as c:
            ours = c.members[0]
            version = min(kind, "3.6")
            ours.flags = [f"--max-cluster-version={version}"]
            ours.start()
            ours.put("k", "v")
            decided = f'"etcdcluster":"{version}'
            until(lambda ours=ours, decided=decided: decided in ours.http("/version")[1])
            ours.call("auth/user/add", name="root", password="secret")
            ours.call("auth/user/grant", user="root", role="root")
            ours.call("auth/user/add", name="ann", password="old")
            ours.call("auth/user/changepw", name="ann", password="new")

            real = c.add(kind, by=ours)
            real.call("auth/enable")
            for member in real, ours:
                member.call("auth/authenticate", name="root", password="secret")
                member.call("auth/authenticate", name="ann", password="new")


def test_requests_of_the_v2_api():
    """A real member logs them, and as the leader it also logs a SYNC when a key expires."""
    with_v2 = [kinds for kinds in mixtures() if not is_at_least(kinds[1], "3.6")]
    if not with_v2:
        testlib.skip("etcd has no v2 API since 3.6, and there is no older etcd here")
    for kinds in with_v2:
        with Cluster(kinds) as c:
            c.settle()
            ours, real, _ = c.members
            real.stop()
            c.flags.append("--enable-v2")
            real.start()
            c.settle()
            c.make_lead(real)
            real.http("/v2/keys/queue?value=brief&ttl=1", "")
            until(lambda real=real: "brief" not in str(real.http("/v2/keys/queue")), "it stays")
            c.settle()
            assert "skipped a change by the v2 API" in ours.log()


if __name__ == "__main__":
    testlib.main(globals())
