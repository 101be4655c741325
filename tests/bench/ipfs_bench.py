#!/usr/bin/env python3
"""Bitswap and the gateway beside Kubo and nginx. Each figure is the median of runs in which the programs alternate.

Weir and Kubo hold the same DAGs. KUBO_BINARY names a Kubo to use. Exit status 1: a floor was missed.
"""
import argparse
import contextlib
import json
import os
import pathlib
import re
import shutil
import socket
import statistics
import subprocess
import sys
import time
from collections.abc import Callable, Iterator

TESTS = pathlib.Path(__file__).resolve().parent.parent
sys.path[:0] = [str(TESTS / "e2e"), str(TESTS / "interop")]
from support.harness import Api, Process, check, scratch, weir  # noqa: E402
from installed import kubo_binary  # noqa: E402
from kubo_daemon import ISOLATED, Kubo, await_network, kubo  # noqa: E402
from node_bench import MIB, chunks, peak_memory  # noqa: E402

ISOLATED["Addresses"]["Gateway"] = ["/ip4/127.0.0.1/tcp/0"]

# The name, unit, floor and target of each comparison.
ROWS = {"large": ("{size} over bitswap", "s", 2.5, 4),
        "tree": ("20,000 files of 4 KiB over bitswap", "s", 1.5, 5),
        "small": ("gateway, 4 KiB file", "requests/s", 3, 4.5),
        "first": ("gateway, first read of {size}", "s", 1.5, 2)}


@contextlib.contextmanager
def weir_node(data: pathlib.Path) -> Iterator[tuple[Process, Api]]:
    data.mkdir(exist_ok=True)
    listeners = [word for name in ("api", "gateway", "pieces") for word in (f"--{name}", "127.0.0.1:0")]
    node = Process(data.name, data, ["node", "--data", data, *listeners, "--swarm", "/ip4/127.0.0.1/tcp/0"]).start()
    try:
        check(node.wait_ready(), f"the node ended: {node.tail()}")
        yield node, Api(node.addresses["api"])
        node.stop()
    finally:
        node.kill()


@contextlib.contextmanager
def nginx(root: pathlib.Path) -> Iterator[str]:
    with socket.create_server(("127.0.0.1", 0)) as probe:
        port = probe.getsockname()[1]
    temporary = " ".join(f"{kind}_temp_path {root};" for kind in ("client_body", "proxy", "fastcgi", "uwsgi", "scgi"))
    (root / "nginx.conf").write_text(
        f"daemon off; master_process off; pid {root}/pid; events {{}} http {{ access_log off; sendfile on; "
        f"keepalive_requests 100000000; {temporary} server {{ listen 127.0.0.1:{port}; root {root}; }} }}")
    with subprocess.Popen([shutil.which("nginx") or "/usr/sbin/nginx", "-e", "stderr", "-c", root / "nginx.conf"]) as server:
        try:
            await_network((root / "pid").exists, "nginx listens")
            yield f"http://127.0.0.1:{port}"
        finally:
            server.kill()


def seconds_of(work: Callable[[], object]) -> float:
    os.sync()  # so that one program does not wait for the other's writes
    start = time.monotonic()
    work()
    return time.monotonic() - start


def fetch_with_weir(data: pathlib.Path, origin: str, cid: str) -> tuple[float, int]:
    """Returns the seconds and the peak memory of a new node that pins the CID."""
    with weir_node(data) as (node, api):
        weir(api, "swarm", "connect", origin)
        seconds = seconds_of(lambda: weir(api, "pin", "add", cid, "--fetch", "--origin", origin, "--wait"))
        check(len(weir(api, "pin", "ls")) == 1, "the CID is not pinned")
        memory = peak_memory(node.child.pid)
    shutil.rmtree(data)
    return seconds, memory


def fetch_with_kubo(repo: pathlib.Path, source: Kubo, cid: str) -> float:
    with kubo(repo) as ipfs:
        ipfs("swarm", "connect", source.address)
        seconds = seconds_of(lambda: ipfs("pin", "add", cid))
    shutil.rmtree(repo)
    return seconds


def requests_per_second(url: str) -> float:
    report = subprocess.run(["wrk", "-t1", "-c64", "-d3s", url], capture_output=True, text=True, check=True).stdout
    check("Non-2xx" not in report, report)
    return float(re.search(r"Requests/sec:\s*([\d.]+)", report)[1])


def read_seconds(url: str) -> float:
    return seconds_of(lambda: subprocess.run(["curl", "-sf", "-o", os.devnull, url], check=True))


def write_large(path: pathlib.Path, size: int) -> None:
    with path.open("wb") as file:
        file.writelines(chunks(size))


def compare(folder: pathlib.Path, runs: int, rows: list[str], mebibytes: int) -> dict[str, list[tuple[float, ...]]]:
    """Returns the figures of Weir, Kubo and sometimes nginx for each measure and run."""
    inputs = dict.fromkeys("large" if row == "first" else row for row in rows)
    if "large" in inputs:
        write_large(folder / "large", mebibytes * MIB)
    (folder / "small").write_bytes(os.urandom(4096))
    for i in range(20_000 if "tree" in inputs else 0):
        (folder / f"tree/{i // 200}").mkdir(parents=True, exist_ok=True)
        (folder / f"tree/{i // 200}/{i}").write_bytes(os.urandom(4096))
    figures: dict[str, list[tuple[float, ...]]] = {row: [] for row in rows}
    web_server = nginx(folder) if "first" in rows or "small" in rows else contextlib.nullcontext("")
    with kubo(folder / "kubo") as ipfs, web_server as plain:
        with weir_node(folder / "weir") as (node, api):
            cids = {name: weir(api, "add", folder / name, "--public")[-1]["cid"] for name in inputs}
            for cid in cids.values():
                url = f"{node.addresses['gateway']}/ipfs/{cid}?format=car"
                with subprocess.Popen(["curl", "-sf", url], stdout=subprocess.PIPE) as car:
                    subprocess.run([kubo_binary(), "dag", "import"], stdin=car.stdout, env=ipfs.environment,
                                   capture_output=True, check=True)
        theirs = (folder / "kubo/gateway").read_text().strip()
        for _ in range(runs):
            with weir_node(folder / "weir") as (node, _):  # a new process has verified no block yet
                def urls(name: str, ours: str = node.addresses["gateway"]) -> tuple[str, str, str]:
                    return f"{ours}/ipfs/{cids[name]}", f"{theirs}/ipfs/{cids[name]}", f"{plain}/{name}"

                if "first" in rows:
                    figures["first"].append(tuple(map(read_seconds, urls("large"))))
                if "small" in rows:
                    figures["small"].append(tuple(map(requests_per_second, urls("small"))))
                for name in (row for row in rows if row in ("large", "tree")):
                    figures[name].append((fetch_with_weir(folder / "sink", node.addresses["swarm"][0], cids[name])[0],
                                          fetch_with_kubo(folder / "kubo-sink", ipfs, cids[name])))
    return figures


def fetch_memory(folder: pathlib.Path, gibibytes: int, runs: int) -> float:
    write_large(folder / "huge", gibibytes * 1024 * MIB)
    with weir_node(folder / "weir") as (node, api):
        cid = weir(api, "add", folder / "huge", "--public")[-1]["cid"]
        (folder / "huge").unlink()
        return statistics.median(fetch_with_weir(folder / "sink", node.addresses["swarm"][0], cid)[1] for _ in range(runs)) / MIB


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--runs", type=int, default=3)
    parser.add_argument("--size", type=int, default=8, help="GiB to fetch for the memory figure")
    parser.add_argument("--large", type=int, default=1024, help="MiB of the large file")
    parser.add_argument("--only", nargs="+", choices=[*ROWS, "memory"], default=[*ROWS, "memory"], help="the rows to measure")
    parser.add_argument("--json", action="store_true")
    given = parser.parse_args()
    rows = [row for row in ROWS if row in given.only]
    with scratch(keep_on_failure=False) as folder:
        figures = compare(folder, given.runs, rows, given.large) if rows else {}
    missed = False
    for key in rows:
        title, unit, floor, target = ROWS[key]
        name = title.format(size=f"{given.large / 1024:g} GiB")
        ratio = statistics.median(run[1] / run[0] if unit == "s" else run[0] / run[1] for run in figures[key])
        medians = dict(zip(("weir", "kubo", "nginx"), map(statistics.median, zip(*figures[key], strict=True)), strict=False))
        missed |= ratio < floor
        details = ", ".join(f"{program} {value:,.2f} {unit}" for program, value in medians.items())
        print(json.dumps({"name": name, "ratio": ratio, "floor": floor, "target": target, "unit": unit, **medians}) if given.json
              else f"{name}: {ratio:.2f} times Kubo's speed (floor {floor}, target {target}); {details}", flush=True)
    if "memory" not in given.only:
        return int(missed)
    with scratch(keep_on_failure=False) as folder:
        memory = fetch_memory(folder, given.size, given.runs)
    name = f"memory while fetching {given.size} GiB"
    print(json.dumps({"name": name, "weir": memory, "unit": "MiB", "floor": 256}) if given.json
          else f"{name}: {memory:.0f} MiB (under 256)")
    return int(missed or memory >= 256)


if __name__ == "__main__":
    sys.exit(main())
