#!/usr/bin/env python3
"""The program as it is built without libraft and ngtcp2."""
import contextlib
import pathlib
import subprocess
from collections.abc import Iterator

from support.harness import DEADLINE, WEIR, Api, Process, check, run_tests, weir
from support.node.faults import run_weir

MINIMAL = WEIR.with_name("weir_minimal")
LISTENERS = ["--api", "127.0.0.1:0", "--gateway", "127.0.0.1:0", "--pieces", "127.0.0.1:0"]
TCP, QUIC = "/ip4/127.0.0.1/tcp/0", "/ip4/127.0.0.1/udp/0/quic-v1"


def refused(reason: str, *words: object) -> None:
    done = subprocess.run([MINIMAL, *map(str, words)], capture_output=True, text=True, timeout=DEADLINE, check=False)
    check(done.returncode > 0 and reason in done.stderr, f"{done}")


@contextlib.contextmanager
def running(program: pathlib.Path, data: pathlib.Path, *options: str) -> Iterator[Api]:
    data.mkdir(exist_ok=True)
    node = Process("node", data, ["node", "--data", data, *LISTENERS, *options])
    node.arguments[0] = str(program)
    try:
        check(node.start().wait_ready(), node.tail())
        yield Api(node.addresses["api"])
    finally:
        node.stop()


def clusters_are_refused_and_the_folders_stay_usable(folder: pathlib.Path) -> None:
    alone, member = folder / "alone", folder / "member"
    refused("has no clusters", "demo", "--once", "--cluster")
    refused("has no clusters", "node", "--data", alone, *LISTENERS, "--swarm", TCP, "--cluster")
    with running(MINIMAL, alone) as api:
        weir(api, "collection", "create", "photos")
    with running(WEIR, member, "--swarm", TCP, "--cluster") as api:
        weir(api, "collection", "create", "photos")
    refused("has no clusters", "node", "--data", member, *LISTENERS)
    refused("has no clusters", "cluster", "recover-majority", "--data", member, "--yes")
    with running(WEIR, member) as api:
        check(api.get("/api/v1/collections/photos")["name"] == "photos", "the member has lost its records")


def quic_is_refused_and_tcp_works(folder: pathlib.Path) -> None:
    refused("has no QUIC", "node", "--data", folder / "a", *LISTENERS, "--swarm", QUIC)
    with running(MINIMAL, folder / "a", "--swarm", TCP) as api, running(WEIR, folder / "b", "--swarm", f"{TCP},{QUIC}") as peer:
        tcp, quic = sorted(weir(peer, "swarm", "id")[0]["addresses"])
        done = run_weir("swarm", "connect", quic, "--api", api.base)
        check(done.returncode != 0 and "has no QUIC" in done.stderr, f"{done}")
        weir(api, "swarm", "connect", tcp)


if __name__ == "__main__":
    run_tests([clusters_are_refused_and_the_folders_stay_usable, quic_is_refused_and_tcp_works])
