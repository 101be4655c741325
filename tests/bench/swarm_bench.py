#!/usr/bin/env python3
"""Weir and Kubo as clients of the same DHT servers, of which a third are frozen. All run on loopback.

One row has HTTP routers and silent HTTP providers in place of the DHT.

The servers and the holder of the data are Kubo daemons. KUBO_BINARY names a Kubo to use. Exit status 1: a floor was missed.
"""
import argparse
import concurrent.futures
import contextlib
import hashlib
import json
import os
import pathlib
import re
import signal
import statistics
import sys
import time
import urllib.request
from collections.abc import Callable, Iterator

TESTS = pathlib.Path(__file__).resolve().parent.parent
sys.path[:0] = [str(TESTS / "e2e"), str(TESTS / "interop")]
from kubo_daemon import ISOLATED, Kubo, await_network, kubo  # noqa: E402
from support.harness import check, scratch  # noqa: E402
from support.ipfs.swarm import SwarmNode, swarm_node  # noqa: E402
from support.servers.delaying_proxy import DelayingProxy  # noqa: E402
from support.servers.http_providers import peer_record, provider  # noqa: E402

MIB = 1 << 20
ROUND_TRIP = 0.1
PEER_LOOKUP_SECONDS = 2.5
MAX_ANNOUNCE_SECONDS = 4 * 3600


@contextlib.contextmanager
def kubo_client(folder: pathlib.Path, announce: list[str]) -> Iterator[Kubo]:
    """A DHT client is in no routing table, so only a provider record leads to it."""
    servers_config = dict(ISOLATED)
    ISOLATED.update(Routing=ISOLATED["Routing"] | {"Type": "dhtclient"}, Addresses=ISOLATED["Addresses"] | {"Announce": announce})
    with kubo(folder) as ipfs:
        ISOLATED.update(servers_config)
        yield ipfs


def rpc_of(ipfs: Kubo) -> str:
    return "http://127.0.0.1:" + (ipfs.folder / "api").read_text().strip().rpartition("/")[2]


def call(rpc: str, command: str) -> bytes:
    with urllib.request.urlopen(urllib.request.Request(f"{rpc}/api/v0/{command}", method="POST"), timeout=900) as reply:
        return reply.read()


def lookups_of(node: SwarmNode) -> int:
    return int(re.search(r'^weir_dht_lookups_total{dht="local"} (\d+)$', node.api.request("GET", "/metrics", raw=True).decode(), re.M)[1])


def publish(holder: Kubo, size: int, provide: bool = True) -> tuple[str, bytes]:
    """Returns the CID and the SHA-256 of new data, which no client can have cached."""
    data = os.urandom(size)
    (holder.folder / "data").write_bytes(data)
    cid = holder("add", "-Q", "--cid-version=1", holder.folder / "data")
    if provide:
        holder("routing", "provide", cid)
    return cid, hashlib.sha256(data).digest()


def seconds_to_get(rpc: str, holder: Kubo, command: str, published: tuple[str, bytes]) -> float:
    """The client is not connected to the holder at first."""
    with contextlib.suppress(OSError):
        call(rpc, f"swarm/disconnect?arg=/p2p/{holder.id}")
    check(holder.id.encode() not in call(rpc, "swarm/peers"), "the client is still connected to the holder")
    cid, digest = published
    start = time.monotonic()
    answer = call(rpc, f"{command}?arg={cid}")
    seconds = time.monotonic() - start
    check(hashlib.sha256(answer).digest() == digest if command == "cat" else json.loads(answer)["Pins"] == [cid], f"{command} failed")
    return seconds


def add_public_roots(folder: pathlib.Path, count: int) -> None:
    """Without a DHT nothing is announced, so the next start finds all roots due."""
    (folder / "roots").mkdir()
    files = [folder / f"roots/{number}" for number in range(count)]
    for file in files:
        file.write_text(f"root {file.name}")
    with swarm_node(folder / "announcer", "--dht", "off") as node, concurrent.futures.ThreadPoolExecutor(8) as pool:
        list(pool.map(lambda first: node("add", *files[first:first + 200], "--public"), range(0, count, 200)))


def lookups_to_announce(folder: pathlib.Path, bootstrap: str) -> int:
    """All lookups of the node count, also those with which it joins."""
    with swarm_node(folder / "announcer", "--dht", "client", "--bootstrap", bootstrap) as node:
        end = time.monotonic() + MAX_ANNOUNCE_SECONDS
        while (status := node.api.get("/api/v1/routing"))["rootsWaiting"] or status["rootsFailed"] or "lastSweep" not in status:
            check(time.monotonic() < end and node.process.wait_exit(1) is None, f"the roots were not announced: {status}")
        return lookups_of(node)


def compare(name: str, runs: list[list[float]], floor: float, target: float, report: Callable[..., None]) -> None:
    ratio = statistics.median(kubos / weirs for weirs, kubos in runs)
    weirs, kubos = map(statistics.median, zip(*runs, strict=True))
    report(ratio >= floor, f"{name}: {ratio:.2f} times Kubo's speed (floor {floor}, target {target}); weir {weirs:.2f} s, "
           f"kubo {kubos:.2f} s", name=name, ratio=ratio, floor=floor, target=target, unit="s", weir=weirs, kubo=kubos)


def measure_silent_providers(folder: pathlib.Path, given: argparse.Namespace, report: Callable[..., None]) -> None:
    """One router names two silent providers at once, as an indexer does. Another names the holder as late as the DHT would.

    Each pin meets new providers, so that neither program gains from remembering them.
    """
    with contextlib.ExitStack() as stack:
        holder = stack.enter_context(kubo(folder / "holder", settings={"Routing": ISOLATED["Routing"] | {"Type": "none"}}))
        files = [[publish(holder, 4096, provide=False) for _ in range(2)] for _ in range(given.runs)]
        silent = {cid: [stack.enter_context(provider()) for _ in range(2)] for run in files for cid, _ in run}

        def name_silent(cid: str, _: bool) -> bytes:
            return json.dumps({"Providers": [each.record for each in silent.get(cid, [])]}).encode()

        def name_holder(*_: object) -> bytes:
            time.sleep(PEER_LOOKUP_SECONDS)
            return json.dumps({"Providers": [peer_record(holder.address)]}).encode()

        routers = [stack.enter_context(provider(answer, "application/json")).url for answer in (name_silent, name_holder)]
        theirs = stack.enter_context(kubo(folder / "routed-kubo", settings={
            "Routing": {"Type": "delegated", "DelegatedRouters": routers}, "HTTPRetrieval": {"Enabled": True},
            "Provide": {"Enabled": False}}))
        ours = stack.enter_context(swarm_node(folder / "routed-weir", "--dht", "off", "--kubo-api", "127.0.0.1:0",
                                              "--routers", ",".join(routers), "--private-origins"))
        clients = (ours.process.addresses["kuboApi"], rpc_of(theirs))
        runs = [[seconds_to_get(rpc, holder, "pin/add", file) for rpc, file in zip(clients, run, strict=True)] for run in files]
        check(all(any(each.requests for each in pair) for pair in silent.values()), "a client did not ask the silent providers")
        compare("pin beside two silent HTTP providers", runs, 0.8, 1.5, report)


def measure(folder: pathlib.Path, given: argparse.Namespace, report: Callable[..., None]) -> None:
    add_public_roots(folder, given.roots)
    with contextlib.ExitStack() as stack:
        servers = [stack.enter_context(kubo(folder / f"server{number}")) for number in range(given.peers)]
        addresses = [server.address for server in servers]
        for number, server in enumerate(servers[1:], 1):
            server("swarm", "connect", *addresses[:number])
        proxy = stack.enter_context(DelayingProxy(ROUND_TRIP))
        near = stack.enter_context(kubo_client(folder / "near", []))
        far = stack.enter_context(kubo_client(folder / "far", [proxy.address]))
        proxy.target_port = int(re.search(r"/ip4/127.0.0.1/tcp/(\d+)", far("swarm", "addrs", "listen"))[1])
        theirs = stack.enter_context(kubo_client(folder / "kubo", []))
        ours = stack.enter_context(swarm_node(folder / "weir", "--dht", "client", "--kubo-api", "127.0.0.1:0",
                                              "--bootstrap", ",".join(addresses)))
        for client in (near, far, theirs):
            client("swarm", "connect", *addresses)
            await_network(lambda client=client: client("stats", "dht", "lan").count("12D3Koo") >= min(given.peers, 20), "Kubo has joined")
        await_network(lambda: ours.api.get("/api/v1/routing")["localPeers"] >= min(given.peers, 20), "Weir has joined")

        clients = (ours.process.addresses["kuboApi"], rpc_of(theirs))
        cases = [("find and pin a small file", near, "pin/add", 4096, 0.8, 1.5),
                 (f"cat of {given.size} MiB with 100 ms of delay", far, "cat", given.size * MIB, 0.8, 2)]
        files = {name: [[publish(holder, size) for _ in clients] for _ in range(given.runs)] for name, holder, _, size, *_ in cases}
        for server in servers[1::3]:
            os.kill(server.pid, signal.SIGSTOP)
        for name, holder, command, _, floor, target in cases:
            runs = [[seconds_to_get(rpc, holder, command, file) for rpc, file in zip(clients, run, strict=True)] for run in files[name]]
            compare(name, runs, floor, target, report)
        lookups = lookups_to_announce(folder, servers[0].address)
        name = f"DHT lookups to announce {given.roots:,} roots"
        report(lookups < 5000, f"{name}: {lookups:,} (under 5,000)", name=name, weir=lookups, unit="lookups", floor=5000)


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--peers", type=int, default=30)
    parser.add_argument("--runs", type=int, default=3)
    parser.add_argument("--size", type=int, default=100, help="MiB of the large file")
    parser.add_argument("--roots", type=int, default=100_000)
    parser.add_argument("--only", choices=("dht", "silent"), help="run only these rows")
    parser.add_argument("--json", action="store_true")
    given = parser.parse_args()
    passed = []

    def report(is_met: bool, text: str, **figures: object) -> None:
        passed.append(is_met)
        print(json.dumps(figures) if given.json else text, flush=True)

    with scratch(keep_on_failure=False) as folder:
        for name, rows in (("silent", measure_silent_providers), ("dht", measure)):
            if given.only in (None, name):
                rows(folder, given, report)
    return int(not all(passed))


if __name__ == "__main__":
    sys.exit(main())
