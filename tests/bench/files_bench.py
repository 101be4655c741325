#!/usr/bin/env python3
"""The cost of many small files, with encryption, the catalog and versions on, beside restic and MinIO.

sync: the CPU time of the client and the node, each phase until the node is idle, against `restic backup` into a new local
repository. The disk is what the stopped node's folder has grown by.
cluster: 32 clients PUT into the first of three members, and of four MinIO servers.
many: 32 clients fill a node without a chain, which packs meanwhile. MinIO's rate is that of its first --small objects. The node
is then started with everything packed, and so is one with a tenth of the objects.

Each figure is the median of --runs runs. Exit status 1: a floor was missed.
"""
import argparse
import json
import os
import pathlib
import resource
import shutil
import statistics
import subprocess
import sys
import time
from collections.abc import Callable

os.environ.setdefault("WEIR_E2E_DEADLINE", "1800")
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parent.parent / "e2e"))
from support.cluster.fixture import Cluster, Member  # noqa: E402
from support.contents import small_files  # noqa: E402
from support.harness import Process, check, scratch  # noqa: E402
from node_bench import MIB, peak_memory  # noqa: E402
from s3_bench import call, minio_s3, run_in_own_network, small_objects_per_second  # noqa: E402
from support.clients.s3 import S3  # noqa: E402

Figures = dict[str, float]
S3_OPTIONS = (*small_files.ARCHIVE, "--s3", "127.0.0.1:0")
AT_MOST = {"CPU until offloaded, against restic": 5, "CPU of the sync, against restic": 2, "disk for each offloaded file, bytes": 2500,
           "all: peak memory, MiB": 350, "CPU of a start, all against a tenth": 2}
AT_LEAST = {"PUT into a cluster, against MinIO": 2, "sustained PUT, against MinIO": 3}


def cpu_when_idle(node: Process) -> float:
    """The process's CPU time, once it has used less than 1 % of a core for two seconds."""
    clock = ~node.child.pid << 3 | 2  # as clock_getcpuclockid(3)
    while True:
        before = time.clock_gettime(clock)
        time.sleep(2)
        if (after := time.clock_gettime(clock)) - before < 0.02:
            return after


def cpu_of_commands(work: Callable[[], object]) -> float:
    before = sum(resource.getrusage(resource.RUSAGE_CHILDREN)[:2])
    work()
    return sum(resource.getrusage(resource.RUSAGE_CHILDREN)[:2]) - before


def disk_bytes(folder: pathlib.Path) -> int:
    return sum(path.lstat().st_blocks * 512 for path in folder.rglob("*"))


def sync_run(folder: pathlib.Path, options: argparse.Namespace) -> Figures:
    source = folder / "source"
    small_files.write_small_files(source, options.files)

    def restic(*words: object) -> None:
        subprocess.run(["restic", "-q", "-r", folder / "restic", "--cache-dir", folder / "cache", *words], check=True,
                       env={**os.environ, "RESTIC_PASSWORD": "benchmark"}, stdout=subprocess.DEVNULL)
    restic("init")
    peer = cpu_of_commands(lambda: restic("backup", source))
    with small_files.archive_node(folder) as node:
        phases = {"sync": lambda: small_files.sync(node.api, source), "packing and deals": lambda: small_files.make_safe(node.api),
                  "offload": lambda: small_files.offload(node.api)}
        used, empty, cpu = cpu_when_idle(node), disk_bytes(node.folder), {}
        for name, phase in phases.items():
            client = cpu_of_commands(phase)
            before, used = used, cpu_when_idle(node)
            cpu[name] = client + used - before
        node.stop()
        disk = disk_bytes(node.folder) - empty
        if options.keep:
            shutil.copytree(node.folder, options.keep)
        small_files.check_readable(node.restart().api, source)
    return {"restic, CPU s": peer, **{f"{name}, CPU s": seconds for name, seconds in cpu.items()},
            "CPU until offloaded, against restic": sum(cpu.values()) / peer, "CPU of the sync, against restic": cpu["sync"] / peer,
            "disk for each offloaded file, bytes": disk / options.files}


def s3_of(node: Member) -> S3:
    node.api.post("/api/v1/wallets", {"name": "default"})
    key = node.api.post("/api/v1/s3/keys")
    return S3(node.addresses["s3"], key["accessKey"], key["secretKey"])


def put_rate(s3: S3, count: int, folder: pathlib.Path) -> float:
    call(s3, "PUT", "/small")
    s3("PUT", "/small", b"<VersioningConfiguration><Status>Enabled</Status></VersioningConfiguration>", versioning="").expect(200)
    return small_objects_per_second(s3, "PUT", "small", count, folder)


def cluster_run(folder: pathlib.Path, options: argparse.Namespace) -> Figures:
    with Cluster(folder, 3, *S3_OPTIONS, chain=False) as cluster:
        ours = put_rate(s3_of(cluster.members[0]), options.small, folder)
    with minio_s3(folder / "minio", 4) as minio:
        theirs = put_rate(minio, options.small, folder)
    return {"three members, objects/s": ours, "four MinIO servers, objects/s": theirs, "PUT into a cluster, against MinIO": ours / theirs}


def filled_node(folder: pathlib.Path, count: int) -> Figures:
    with Cluster(folder, 0, *S3_OPTIONS, chain=False) as cluster:
        node = cluster.node(f"node-{count}").restart()
        rate = put_rate(s3_of(node), count, folder)
        while (summary := node.api.get("/api/v1/summary"))["byState"]["packed"]["count"] < count:
            check(not any(cause["kind"] == "bucket" for cause in summary["attention"]), summary["attention"])
            cpu_when_idle(node)
            for bucket in node.api.everything("/api/v1/buckets"):
                if bucket["ready"] == "open" and bucket["count"]:
                    node.api.post(f"/api/v1/buckets/{bucket['id']}/close")
        figures = {"objects/s": rate, "CPU until packed, s": cpu_when_idle(node), "peak memory, MiB": peak_memory(node.child.pid) / MIB}
        node.stop()
        figures["disk without the pieces, bytes for each"] = (disk_bytes(node.folder) - disk_bytes(node.folder / "pieces")) / count
        figures["CPU of a start, s"] = cpu_when_idle(node.restart())
        figures["memory after a start, MiB"] = peak_memory(node.child.pid) / MIB
        check(node.api.get("/api/v1/summary")["byState"]["packed"]["count"] >= count, "objects are missing after the start")
    shutil.rmtree(node.folder)
    return figures


def many_run(folder: pathlib.Path, options: argparse.Namespace) -> Figures:
    with minio_s3(folder / "minio") as minio:
        theirs = put_rate(minio, options.small, folder)
    tenth, full = filled_node(folder, options.objects // 10), filled_node(folder, options.objects)
    return {"MinIO, objects/s": theirs, **{f"a tenth: {name}": value for name, value in tenth.items()},
            **{f"all: {name}": value for name, value in full.items()}, "sustained PUT, against MinIO": full["objects/s"] / theirs,
            "CPU of a start, all against a tenth": full["CPU of a start, s"] / tenth["CPU of a start, s"]}


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--json", action="store_true")
    parser.add_argument("--runs", type=int, default=3)
    parser.add_argument("--rows", default="sync,cluster,many")
    parser.add_argument("--files", type=int, default=20_000, help="of the sync")
    parser.add_argument("--small", type=int, default=5000, help="objects for a cluster and for MinIO")
    parser.add_argument("--objects", type=int, default=1_000_000, help="of the large node")
    parser.add_argument("--keep", type=pathlib.Path, help="with --runs 1, a new folder for a copy of the offloaded node")
    parser.add_argument("--in-own-network", action="store_true", help=argparse.SUPPRESS)
    options = parser.parse_args()
    if "cluster" in options.rows.split(",") and not options.in_own_network:
        return run_in_own_network()
    met = True
    for name in options.rows.split(","):
        runs = []
        for _ in range(options.runs):
            with scratch(keep_on_failure=False) as folder:
                runs.append({"sync": sync_run, "cluster": cluster_run, "many": many_run}[name](folder, options))
            print(f"{name}, run {len(runs)}: {json.dumps({k: round(v, 2) for k, v in runs[-1].items()})}", file=sys.stderr)
        for measure in runs[0]:
            value = statistics.median(run[measure] for run in runs)
            row = {"measure": measure, "median": round(value, 2)}
            if floor := (AT_LEAST | AT_MOST).get(measure):
                row |= {"floor": floor, "met": AT_LEAST.get(measure, value) <= value <= AT_MOST.get(measure, value)}
            met = met and row.get("met", True)
            print(json.dumps(row) if options.json else "  ".join(f"{k}: {v}" for k, v in row.items()), flush=True)
    return 0 if met else 1


if __name__ == "__main__":
    sys.exit(main())
