# SPDX-License-Identifier: Apache-2.0
"""Shows a certificate to a program, and observes whether the program accepts it."""

import contextlib
import os
import socket
import ssl
import subprocess
import tempfile
from collections.abc import Iterator
from pathlib import Path

from server.test import http1
from server.test.certificates.table import Case, chain, leaf
from server.test.certificates.x509 import Cert, Files
from server.test.command_line import etcd_flags
from server.test.ports import free_port
from server.test.waiting import PATIENCE, until

PLAIN = chain("plain", leaf())
# Debian builds etcd with the defaults of Go 1.20. etcd 3.5.16's own go.mod asks for those of 1.22.
GODEBUG = "tls10server=0,tlsrsakex=0,tlsunsafeekm=0"


@contextlib.contextmanager
def running(command: list[str], log: Path) -> Iterator["subprocess.Popen[bytes]"]:
    env = {**os.environ, "GODEBUG": GODEBUG}
    with (
        log.open("wb") as out,
        subprocess.Popen(command, stdout=out, stderr=out, env=env) as process,
    ):
        try:
            yield process
        finally:
            process.kill()


class Programs:
    """An etcd and the etcdctl beside it, ours or real ones."""

    def __init__(self, etcd: str, files: Files) -> None:
        self.etcd = etcd
        self.files = files
        self.log = files.folder / "log"
        self.client_url = f"https://127.0.0.1:{free_port()}"
        self.peer_url = f"https://127.0.0.1:{free_port()}"

    def context(self, case: Case, server: bool = False) -> ssl.SSLContext:
        """Sends the certificates of the case, however weak they are, and verifies nothing."""
        context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER if server else ssl.PROTOCOL_TLS_CLIENT)
        context.check_hostname = False
        context.verify_mode = ssl.CERT_NONE
        context.set_ciphers("DEFAULT:@SECLEVEL=0")
        key = self.files.key(case.sent[0].key)
        context.load_cert_chain(self.files.bundle("sent", case.sent), key)
        return context

    def member_command(self, own: Case, trusted: list[Cert]) -> list[str]:
        data = tempfile.mkdtemp(dir=self.files.folder)
        flags = etcd_flags(data_dir=data, client_url=self.client_url, peer_url=self.peer_url)
        for side in "--", "--peer-":
            flags += [
                f"{side}cert-file={self.files.bundle('member', own.sent)}",
                f"{side}key-file={self.files.key(own.sent[0].key)}",
                f"{side}trusted-ca-file={self.files.bundle('trusted', trusted)}",
                f"{side}client-cert-auth",
            ]
        return [self.etcd, *flags, "--unsafe-no-fsync"]

    def etcdctl_command(self, url: str, trusted: list[Cert], own: Case = PLAIN) -> list[str]:
        etcdctl = os.path.join(os.path.dirname(self.etcd), "etcdctl")
        return [
            etcdctl,
            f"--endpoints={url}",
            f"--cacert={self.files.bundle('cacert', trusted)}",
            f"--cert={self.files.bundle('cert', own.sent)}",
            f"--key={self.files.key(own.sent[0].key)}",
            f"--dial-timeout={PATIENCE}s",
            f"--command-timeout={PATIENCE}s",
            "get",
            "k",
        ]

    @contextlib.contextmanager
    def serving(self, trusted: list[Cert], *flags: str, own: Case = PLAIN) -> Iterator[None]:
        with running([*self.member_command(own, trusted), *flags], self.log) as process:

            def is_ready() -> bool:
                log = self.log.read_text(encoding="utf-8")
                assert process.poll() is None, log
                return "serving client" in log

            until(is_ready, "the member does not serve")
            yield

    def admits(self, url: str, case: Case) -> bool:
        return http1.is_served(url + "/version", context=self.context(case))

    def dials(self, program: str, case: Case) -> bool:
        """Whether "etcd" or "etcdctl" sends a request to a server with these certificates."""
        context = self.context(case, server=True)
        with socket.create_server(("127.0.0.1", 0)) as listener:
            listener.settimeout(PATIENCE)
            url = f"https://{case.host}:{listener.getsockname()[1]}"
            if program == "etcdctl":
                context.set_alpn_protocols(["h2"])
                command = self.etcdctl_command(url, case.trusted)
            else:
                command = self.member_command(PLAIN, case.trusted)
                command.append(f"--initial-cluster=default={self.peer_url},other={url}")
                command.append("--initial-cluster-state=existing")
            with running(command, self.log), listener.accept()[0] as connection:
                connection.settimeout(PATIENCE)
                try:
                    with context.wrap_socket(connection, server_side=True) as secure:
                        return bool(secure.recv(1))
                except (ssl.SSLError, ConnectionError):
                    return False

    def verdicts(self, cases: list[Case]) -> dict[str, dict[str, bool]]:
        """For each case and role, whether the certificate is accepted."""
        verdicts = {}
        trusted = dict.fromkeys(cert for case in [PLAIN, *cases] for cert in case.trusted)
        with self.serving(list(trusted)):
            for case in cases:
                verdicts[case.name] = {
                    "client": self.admits(self.client_url, case),
                    "peer in": self.admits(self.peer_url, case),
                }
        for case in cases:
            verdicts[case.name]["peer out"] = self.dials("etcd", case)
            verdicts[case.name]["server"] = self.dials("etcdctl", case)
        return verdicts
