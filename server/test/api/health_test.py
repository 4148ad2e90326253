# SPDX-License-Identifier: Apache-2.0
"""The pages /health, /livez, /readyz and /version, also during a downgrade."""

from server.test import testlib
from server.test.testlib import VERSION, VERSION_PAGE, Server, equal

CHECKS = ["data_corruption", "serializable_read", "linearizable_read", "non_learner"]


def page(s, path, **kw):
    status, _, text = s.http("GET", path, **kw)
    return status, text


def alarm(s, name, action="ACTIVATE"):
    member = s.post("/v3/maintenance/status", {})[1]["header"]["member_id"]
    request = {"action": action, "memberID": member, "alarm": name}
    equal(200, s.post("/v3/maintenance/alarm", request)[0])


def passed_lines(checks):
    return "".join(f"[+]{name} ok\n" for name in checks)


def test_checks():
    with Server() as s:
        for path, want in (
            ("/livez", "ok\n"),
            ("/readyz", "ok\n"),
            ("/readyz?verbose", passed_lines(CHECKS) + "ok\n"),
            ("/livez?verbose", "[+]serializable_read ok\nok\n"),
            ("/livez?verbose&exclude=serializable_read", "ok\n"),
            (
                "/readyz?exclude=nosuch&exclude=non_learner&exclude=linearizable_read&verbose=1",
                "[+]data_corruption ok\n[+]serializable_read ok\nok\n",
            ),
            ("/livez/serializable_read", "ok\n"),
            *(("/readyz/" + name, "ok\n") for name in CHECKS),
        ):
            equal((200, want), page(s, path), path)

        for path in ("/livez/", "/livez/linearizable_read", "/readyz/nosuch", "/readyzz", "/live"):
            equal(404, page(s, path)[0], path)
        equal(405, s.http("POST", "/livez", "")[0])
        equal(404, page(s, "/livez", port=s.peer_port)[0])

        alarm(s, "CORRUPT")
        failed_line = "[-]data_corruption failed: alarm activated: CORRUPT\n"
        equal((503, failed_line + passed_lines(CHECKS[1:]) + "\n"), page(s, "/readyz"))
        equal(503, page(s, "/readyz/data_corruption")[0])
        equal(200, page(s, "/readyz?exclude=data_corruption")[0])
        equal(200, page(s, "/livez")[0])


def test_health_has_a_reason():
    with Server() as s:
        equal((200, '{"health":"true","reason":""}'), page(s, "/health?serializable=true"))
        for name in ("NOSPACE", "CORRUPT"):
            alarm(s, name)
            equal((503, '{"health":"false","reason":"ALARM %s"}\n' % name), page(s, "/health"))
            equal(503, page(s, "/health?serializable=true")[0])
            equal(200, page(s, "/health?exclude=" + name)[0])
            alarm(s, name, "DEACTIVATE")


def test_downgrade():
    def downgrade(action, version=""):
        status, answer = s.post("/v3/maintenance/downgrade", {"action": action, "version": version})
        return status, answer.get("version", answer.get("message"))

    lower = VERSION_PAGE.replace("3.6.0", "3.5.0")
    with Server() as s:
        for version, want in (
            ("3.5", (200, "3.6")),
            ("3.5.21", (200, "3.6")),
            ("3.4", (400, "etcdserver: invalid downgrade target version")),
            ("3.6", (400, "etcdserver: invalid downgrade target version")),
        ):
            equal(want, downgrade("VALIDATE", version), version)
        wrong_format = (400, "etcdserver: wrong downgrade target version format")
        for version in ("", "3", "3.", "x.y", "3.5.", "3.5.1.2", "3.5-", "99999999999.1"):
            equal(wrong_format, downgrade("VALIDATE", version), version)
        equal(VERSION_PAGE, page(s, "/version")[1])

        equal((200, "3.6"), downgrade("ENABLE", "3.5"))
        equal(
            (412, "etcdserver: cluster has a downgrade job in progress"), downgrade("ENABLE", "3.5")
        )

        s.kill()
        s.start()
        equal(lower, page(s, "/version")[1])
        status = s.post("/v3/maintenance/status", {})[1]
        equal(VERSION, status["version"])
        equal("3.5.0", status["storageVersion"])
        equal({"enabled": True, "targetVersion": "3.5.0"}, status["downgradeInfo"])

        equal((200, "3.5"), downgrade("CANCEL"))
        equal((200, "3.6"), downgrade("CANCEL"))
        equal(VERSION_PAGE, page(s, "/version")[1])


if __name__ == "__main__":
    testlib.main(globals())
