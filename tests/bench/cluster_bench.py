#!/usr/bin/env python3
"""A cluster of three members beside three ipfs-cluster peers in Raft mode, each over its own Kubo.

Both get the same requests from wrk: POST /pins/CID for CIDs that exist nowhere, so commits are measured, not transfers.
CLUSTER_BINARY and KUBO_BINARY name programs to use. WEIR_BEFORE names an earlier weir for the last row, which is left
out without it. Exit status 1: a floor was missed.
"""
import argparse
import contextlib
import json
import os
import pathlib
import random
import re
import secrets
import socket
import statistics
import subprocess
import sys
import time
import urllib.request
from collections.abc import Iterator

TESTS = pathlib.Path(__file__).resolve().parent.parent
sys.path[:0] = [str(TESTS / "e2e"), str(TESTS / "interop")]
from support.harness import WEIR, Process, check, scratch  # noqa: E402
from installed import cluster_binary  # noqa: E402
from kubo_daemon import kubo  # noqa: E402
from support.cluster.pins import Cluster, Member, cluster  # noqa: E402
from support.ipfs.dags import raw_cid  # noqa: E402
from support.polling import eventually_strict  # noqa: E402

Cluster.defaults = ()  # the tests wait longer for a leader than the product does
MIB = 1 << 20
PIN = 'wrk.format("POST", string.format("/pins/f01551220%s%032x", run, n))'
COLLECTION = ('wrk.format("POST", "/api/v1/collections", {["Content-Type"] = "application/json"}, '
              'string.format(\'{"name":"c%s%d"}\', run, n))')


def load(folder: pathlib.Path, url: str, request: str, seconds: int) -> tuple[int, float]:
    """Runs 64 clients. Returns how many requests succeeded, and their rate."""
    script = folder / "load.lua"
    script.write_text(f'run, n = "{secrets.token_hex(16)}", 0\nfunction request() n = n + 1 return {request} end\n'
                      'function done(s) print("result", s.requests - s.errors.status, s.errors.status, s.duration) end\n')
    output = subprocess.run(["wrk", "-t1", "-c64", f"-d{seconds}s", "--timeout", "60s", "-s", script, url],
                            capture_output=True, text=True, check=True).stdout
    succeeded, refused, microseconds = map(int, re.search(r"result\s+(\d+)\s+(\d+)\s+(\d+)", output).groups())
    check(succeeded > 100 * refused, f"{refused} requests to {url} failed and {succeeded} succeeded")
    return succeeded, succeeded * 1e6 / microseconds


def free_port() -> int:
    with socket.create_server(("127.0.0.1", 0)) as probe:
        return probe.getsockname()[1]


def succeeds(url: str, method: str, timeout: float) -> bool:
    try:
        with urllib.request.urlopen(urllib.request.Request(url, method=method), timeout=timeout):
            return True
    except OSError:
        return False


@contextlib.contextmanager
def ipfs_cluster(folder: pathlib.Path) -> Iterator[list[str]]:
    """Yields the URLs of the peers' REST APIs. Only addresses differ from the default configuration."""
    service = cluster_binary()
    secret, urls, bootstrap = secrets.token_hex(32), [], []
    with contextlib.ExitStack() as stack:
        for number in range(3):
            daemon = (stack.enter_context(kubo(folder / f"kubo{number}")).folder / "api").read_text()
            home = folder / f"peer{number}"
            subprocess.run([service, "--config", home, "init", "--consensus", "raft"], check=True, capture_output=True)
            config = json.loads((home / "service.json").read_text())
            swarm, rest = free_port(), free_port()
            config["cluster"].update(secret=secret, listen_multiaddress=[f"/ip4/127.0.0.1/tcp/{swarm}"], mdns_interval="0")
            config["api"] = {"restapi": config["api"]["restapi"] | {"http_listen_multiaddress": f"/ip4/127.0.0.1/tcp/{rest}"}}
            config["ipfs_connector"]["ipfshttp"]["node_multiaddress"] = daemon
            (home / "service.json").write_text(json.dumps(config))
            peer = stack.enter_context(subprocess.Popen([service, "--config", home, "--loglevel", "error", "daemon", *bootstrap],
                                                        stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL))
            stack.callback(peer.kill)
            urls.append(f"http://127.0.0.1:{rest}")
            pin = f"{urls[-1]}/pins/{raw_cid(bytes([number]))}?replication={number + 1}"
            eventually_strict(lambda pin=pin: succeeds(pin, "POST", 5), "ipfs-cluster takes pins")
            identity = json.loads((home / "identity.json").read_text())["id"]
            bootstrap = bootstrap or ["--bootstrap", f"/ip4/127.0.0.1/tcp/{swarm}/p2p/{identity}"]
        yield urls


@contextlib.contextmanager
def weir_cluster(folder: pathlib.Path) -> Iterator[Cluster]:
    folder.mkdir()
    with cluster(folder, 3, "--cluster-api", "127.0.0.1:0") as made:
        for member in made.members:
            member.watch.close()  # it would keep every event
        yield made


def rest_of(member: Member) -> str:
    return member.process.addresses["clusterApi"]


def leader_of(c: Cluster) -> Member:
    def agreed() -> str:
        views = [m.api.get("/api/v1/cluster/health", brief=1)["members"] for m in c.members]
        leaders = {peer["id"] for view in views for peer in view if peer["leader"]}
        return leaders.pop() if len(leaders) == 1 and all(p["state"] == "healthy" for v in views for p in v) else ""
    return c.by_id(eventually_strict(agreed, "the members agree on a leader"))


def failover(c: Cluster) -> float:
    """Seconds from kill -9 of the leader until another member has acknowledged a pin."""
    leader = leader_of(c)
    other = next(m for m in c.members if m is not leader)
    start = time.monotonic()
    leader.process.kill()
    while not succeeds(f"{rest_of(other)}/pins/{raw_cid(random.randbytes(16))}", "POST", 30):
        check(time.monotonic() < start + 60, "writes did not resume")
    seconds = time.monotonic() - start
    leader.start()
    return seconds


def memory(member: Member, field: str) -> float:
    text = pathlib.Path(f"/proc/{member.process.child.pid}/status").read_text()
    return int(re.search(rf"{field}:\s*(\d+)", text)[1]) / 1024


def many_pins(folder: pathlib.Path, c: Cluster, count: int, seconds: int) -> dict[str, float]:
    made = 0
    while made < count:
        made += load(folder, rest_of(leader_of(c)), PIN, seconds)[0]
    reader = leader_of(c)
    before = highest = memory(reader, "RssAnon")
    listed, start = 0, time.monotonic()
    with urllib.request.urlopen(rest_of(reader) + "/allocations", timeout=600) as stream:
        while part := stream.read(MIB):
            listed += part.count(b"\n")
            highest = max(highest, memory(reader, "RssAnon"))
    check(listed >= made, f"{made} pins were acknowledged, and {listed} listed")
    return {"pins": listed, "listing_seconds": time.monotonic() - start, "listing_growth_mib": highest - before,
            "peak_mib": max(memory(m, "VmHWM") for m in c.members)}


def single_node_rate(folder: pathlib.Path, binary: str, seconds: int) -> float:
    data = folder / secrets.token_hex(4)
    data.mkdir()
    node = Process("node", data, ["node", "--data", data, *(w for n in ("api", "gateway", "pieces") for w in (f"--{n}", "127.0.0.1:0"))])
    node.arguments[0] = binary
    try:
        check(node.start().wait_ready(), f"the node ended: {node.tail()}")
        return load(folder, node.addresses["api"], COLLECTION, seconds)[1]
    finally:
        node.kill()


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--seconds", type=int, default=10, help="of each run")
    parser.add_argument("--runs", type=int, default=3)
    parser.add_argument("--pins", type=int, default=1_000_000)
    parser.add_argument("--rows", default="rate,failover,memory,single")
    parser.add_argument("--json", action="store_true")
    given = parser.parse_args()
    wanted, runs, missed = given.rows.split(","), range(given.runs), []

    def report(measure: str, value: float, floor: float, target: float, **details: float) -> None:
        met = value >= floor if target > floor else value <= floor
        missed.extend([] if met else [measure])
        notes = ", ".join(f"{name.replace('_', ' ')} {number:,.1f}" for name, number in details.items())
        print(json.dumps({"measure": measure, "value": value, "floor": floor, "target": target, **details}) if given.json
              else f"{measure}: {value:,.2f} (floor {floor:g}, target {target:g}){'' if met else ' MISSED'}  {notes}", flush=True)

    with scratch(keep_on_failure=False) as folder:
        if "rate" in wanted:  # one after the other, because each keeps fetching its pins; both at their first peer
            with ipfs_cluster(folder) as urls:
                theirs = statistics.median(load(folder, urls[0], PIN, given.seconds)[1] for _ in runs)
            with weir_cluster(folder / "rate") as c:
                ours = statistics.median(load(folder, rest_of(c.members[0]), PIN, given.seconds)[1] for _ in runs)
            report("pins committed per second against ipfs-cluster", ours / theirs, 3, 10, weir=ours, ipfs_cluster=theirs)
        if "failover" in wanted:
            with weir_cluster(folder / "failover") as c:
                times = [failover(c) for _ in runs]
            report("seconds until writes resume after kill -9 of the leader", statistics.median(times), 3, 1, slowest=max(times))
        if "memory" in wanted:
            with weir_cluster(folder / "memory") as c:
                figures = many_pins(folder, c, given.pins, given.seconds)
            report("MiB of a member at its peak", figures.pop("peak_mib"), 1024, 256, **figures)
        if "single" in wanted and (before := os.environ.get("WEIR_BEFORE")):
            pairs = [[single_node_rate(folder, binary, given.seconds) for binary in (str(WEIR), before)] for _ in runs]
            now, then = map(statistics.median, zip(*pairs, strict=True))
            report("a single node's commit rate against before", now / then, 0.85, 1, now=now, before=then)
    return 1 if missed else 0


if __name__ == "__main__":
    sys.exit(main())
