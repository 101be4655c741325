#!/usr/bin/env python3
"""The speed and the memory of preparing data sets, and what their changes cost. Exit status 1: a floor was missed.

KUBO_BINARY names a Kubo to use.
"""
import argparse
import json
import os
import pathlib
import shutil
import statistics
import subprocess
import sys
import time
from collections.abc import Callable

TESTS = pathlib.Path(__file__).resolve().parent.parent
sys.path[:0] = [str(TESTS / "e2e"), str(TESTS / "interop")]
from support.datasets.nights import replicated_survey  # noqa: E402
from support.datasets.node import running  # noqa: E402
from support.datasets.services import Answer, config, s3_listing, serving  # noqa: E402
from gobuild import built, run  # noqa: E402
from support.harness import WEIR, check, scratch, weir, write_tree  # noqa: E402
from installed import kubo_binary  # noqa: E402
from node_bench import MIB, peak_memory, processor_seconds  # noqa: E402

FOLDER_SIZE = 1000


def timed(work: Callable[[], object]) -> float:
    os.sync()
    begin = time.monotonic()
    work()
    return time.monotonic() - begin


def prepare(folder: pathlib.Path, path: object, files: int, *options: object) -> dict[str, float]:
    """Prepares `path` on a new node, up to and including the index."""
    with running(folder, *options) as node:
        command = [WEIR, "prep", "start", "--name", "bench", "--path", path, "--watch", "--api", node.api.base]
        seconds = timed(lambda: run(*command))
        made = node.weir("prep", "status", "bench")[0]
        check(made["files"] == files, f"{made['files']} of {files} files were prepared")
        pid = node.process.child.pid
        figures = {"seconds": seconds, "cpu": processor_seconds(pid), "memory": peak_memory(pid) / MIB,
                   "index": sum(car["carSize"] for car in made["indexCars"]),
                   "lists": sum(file.stat().st_size for file in (node.data / "datasets").glob("*/*"))}
    shutil.rmtree(node.data)
    return figures


def large_files(folder: pathlib.Path, mib: int, rounds: int) -> dict[str, float]:
    """The median of the rounds for each program, with the source in the page cache."""
    source, out, peers = folder / "sources/large", folder / "out", built("peers")
    source.mkdir(parents=True)
    for number in range(4):
        with (source / str(number)).open("wb") as file:
            file.writelines(os.urandom(MIB // 4) for _ in range(mib))
    environment = dict(os.environ, IPFS_PATH=str(out / "repo"), IPFS_TELEMETRY="off")

    def with_kubo() -> None:
        root = run(kubo_binary(), "add", "--offline", "-Q", "-r", source, env=environment).decode().strip()
        with (out / "kubo.car").open("wb") as car:
            subprocess.run([kubo_binary(), "dag", "export", "--offline", "--progress=false", root], env=environment, stdout=car, check=True)
        run(peers, "commp", out / "kubo.car")

    times: dict[str, list[float]] = {"node": [], "tool": [], "kubo": []}
    for _ in range(rounds):
        out.mkdir()
        run(kubo_binary(), "init", "--profile", "unixfs-v1-2025", env=environment)
        times["kubo"].append(timed(with_kubo))
        shutil.rmtree(out)
        times["tool"].append(timed(lambda: run(WEIR, "car", "create", source, "-o", f"{out}/")))
        shutil.rmtree(out)
        times["node"].append(prepare(folder, source, 4)["seconds"])
    shutil.rmtree(source)
    return {name: statistics.median(seconds) for name, seconds in times.items()}


def small_files(folder: pathlib.Path, count: int) -> list[dict[str, float]]:
    """A tenth of the files, and then all of them. Each has 64 bytes."""
    source, figures = folder / "sources/small", []
    for first, end in ((0, count // 10), (count // 10, count)):
        for number in range(first, end):
            if number % FOLDER_SIZE == 0:
                (source / f"{number // FOLDER_SIZE:05}").mkdir(parents=True)
            file = os.open(f"{source}/{number // FOLDER_SIZE:05}/{number:08}.dat", os.O_WRONLY | os.O_CREAT, 0o644)
            os.write(file, b"%064d" % number)
            os.close(file)
        figures.append(prepare(folder, source, end))
    return figures


def generated_entries(folder: pathlib.Path, count: int) -> dict[str, float]:
    """An S3 server invents the listing. Its objects are empty, so none is downloaded."""
    template = s3_listing([], [(f"FOLDER{number:04}.dat", 0, "0") for number in range(FOLDER_SIZE)], "")[2]

    def listing(_method: str, _path: str, query: dict[str, str], *_: object) -> Answer:
        if query["prefix"]:
            return 200, {}, template.replace(b"FOLDER", query["prefix"].encode())
        return s3_listing([f"{number:05}/" for number in range(count // FOLDER_SIZE)], [], "")

    with serving(listing) as server:
        return prepare(folder, "s3://bucket", count, *config(folder, f'[dataset_s3]\nurl = "{server}"'))


def nightly_pieces(folder: pathlib.Path, nights: int) -> int:
    """With one replica. What still waits after the last night is bought, and counts."""
    with replicated_survey(folder) as survey:
        survey.define_job()
        before = survey.bought()
        for night in range(nights):
            write_tree(survey.source, {f"logs/{night}.txt": os.urandom(1000)})
            survey.rescan()
            survey.pass_days()
        weir(survey.api, "prep", "flush", "survey")
        survey.settle()
        survey.check_files()
        return survey.bought() - before


def bookkeeping_pieces(folder: pathlib.Path, nights: int) -> int:
    """The pieces without a file, with one replica and the catalog. What still waits after the last night is bought, and counts."""
    with replicated_survey(folder, "--encrypt", "--catalog") as survey:
        survey.define_job()
        survey.write_catalog()
        before, cars = survey.bought(), survey.status()["generations"]
        for night in range(nights):
            survey.add_whole_car(night)
            survey.rescan()
            survey.await_cars()
            survey.pass_days()
        weir(survey.api, "prep", "flush", "survey")
        survey.settle()
        survey.write_catalog()
        survey.check_files()
        return survey.bought() - before - (survey.status()["generations"] - cars)


def renamed_bytes(folder: pathlib.Path) -> tuple[float, int]:
    """The share of the files' bytes that new CARs have after every folder and file got another name, and the pieces bought."""
    with replicated_survey(folder, files=24) as survey:
        survey.define_job("--delete")
        before, size = survey.bought(), survey.status()["bytes"]
        for path in sorted(survey.source.rglob("*"), reverse=True):
            path.rename(path.with_name(f"renamed-{path.name}"))
        survey.rescan()
        survey.pass_days(14)
        survey.check_files()
        return sum(car["bytes"] for car in weir(survey.api, "prep", "cars", "survey")) / size - 1, survey.bought() - before


def measure_changes(report: Callable[..., None]) -> None:
    with scratch(keep_on_failure=False) as folder:
        report("pieces for each replica after 90 nights of 1 kB", nightly_pieces(folder, 90), 14, 7)
    with scratch(keep_on_failure=False) as folder:
        report("pieces of only an index or the catalog after 28 nights of one CAR", bookkeeping_pieces(folder, 28), 6, 2)
    with scratch(keep_on_failure=False) as folder:
        share, pieces = renamed_bytes(folder)
        report("per cent of the data bytes bought again after renaming everything", 100 * share, 0, 0, pieces=pieces)


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--mib", type=int, default=2048, help="size of the large files together")
    parser.add_argument("--rounds", type=int, default=3)
    parser.add_argument("--files", type=int, default=1_000_000, help="a multiple of 10,000")
    parser.add_argument("--entries", type=int, default=10_000_000, help="a multiple of 1,000")
    parser.add_argument("--rows", choices=["all", "preparation", "changes"], default="all")
    parser.add_argument("--json", action="store_true")
    given = parser.parse_args()
    results = []

    def report(name: str, value: float, floor: float, target: float, **details: float) -> None:
        results.append(value >= floor if target > floor else value <= floor)
        print(json.dumps({"name": name, "value": value, "floor": floor, "target": target, **details}) if given.json else
              f"{name}: {value:.2f} (floor {floor}, target {target}); " + ", ".join(f"{k} {v:,.2f}" for k, v in details.items()),
              flush=True)

    if given.rows in ("all", "changes"):
        measure_changes(report)
    if given.rows not in ("all", "preparation"):
        return int(not all(results))
    with scratch(keep_on_failure=False) as folder:
        large = large_files(folder, given.mib, given.rounds)
        report("speed against `weir car create`", large["tool"] / large["node"], 0.7, 0.95, mib_per_second=given.mib / large["node"])
        report("speed against Kubo's add and export with the Go commP", large["kubo"] / large["node"], 3, 6, **large)
        tenth, whole = small_files(folder, given.files)
        report(f"MiB of memory for {given.files:,} small files", whole["memory"], 512, 256, files_per_second=given.files / whole["seconds"],
               index_bytes_per_file=whole["index"] / given.files, list_bytes_per_file=whole["lists"] / given.files)
        report(f"CPU time against {given.files // 10:,} files", whole["cpu"] / tenth["cpu"], 15, 10, cpu_seconds=whole["cpu"])
        entries = generated_entries(folder, given.entries)
        report(f"MiB of memory for {given.entries:,} generated entries", entries["memory"], 512, 256, seconds=entries["seconds"])
    return int(not all(results))


if __name__ == "__main__":
    sys.exit(main())
