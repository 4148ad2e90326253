# SPDX-License-Identifier: Apache-2.0
"""Builds the command line of an etcd member, ours or a real one."""

from collections.abc import Mapping

DEFAULT_NAME = "default"


def initial_cluster(peer_urls: Mapping[str, str]) -> str:
    """The value of --initial-cluster."""
    return ",".join(f"{name}={url}" for name, url in peer_urls.items())


def etcd_flags(
    *,
    name: str = DEFAULT_NAME,
    data_dir: str,
    client_url: str,
    peer_url: str,
    listen_peer_url: str = "",
    cluster: Mapping[str, str] | None = None,
) -> list[str]:
    """The flags that each member needs. A flag that follows them replaces one of the same name.

    listen_peer_url: where the member listens, if that is not the advertised peer_url.
    cluster: the peer URL of each member, by name. By default the member is alone. An empty cluster
    leaves the members to discovery."""
    flags = [
        f"--data-dir={data_dir}",
        f"--listen-client-urls={client_url}",
        f"--advertise-client-urls={client_url}",
        f"--listen-peer-urls={listen_peer_url or peer_url}",
        f"--initial-advertise-peer-urls={peer_url}",
    ]
    if name != DEFAULT_NAME:
        flags.append(f"--name={name}")
    if cluster is None:
        cluster = {name: peer_url}
    if cluster:
        flags.append(f"--initial-cluster={initial_cluster(cluster)}")
    return flags
