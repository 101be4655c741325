#!/usr/bin/env python3
"""The backup of a home folder at full size, on a node from `weir init` with warm storage, beside restic with a local repository.

The folder has copies of the machine's public files in /usr and /opt, and generated files for the rest. The rows:
first: `weir backup`, until the files are safe and offloaded.
unchanged: the next night's run.
changed: a night after 1 % of the files were edited, 0.2 % removed, 0.2 % renamed and 0.5 % added, until it is safe.
du: `weir du` of the whole backup, by the clock. It is the median of three runs, and must take under two seconds.
recovery: `weir recover` into a new data folder, the node's start and `weir resume`. restic has no such step.
restore: `weir get` through the recovered node, which has no local copy. Contents, modes, times and links must equal the source's.

CPU time is that of the node and the commands, without the devnet and its providers. The folder is in TMPDIR, and needs five times
--size. After a failure it is kept, and --resume goes on with the row that failed. RESTIC_BINARY names a restic to use.
--beside measures the rows first, unchanged, recovery and restore of this program and of an older one, in turns and on the same files.
Exit status 1: a step failed, the node raised an alert, or a floor was missed.
"""
import argparse
import concurrent.futures
import json
import os
import pathlib
import shutil
import statistics
import subprocess
import sys
import time
from collections.abc import Callable, Iterator
from typing import Any

os.environ.setdefault("WEIR_E2E_DEADLINE", "7200")
TESTS = pathlib.Path(__file__).resolve().parent.parent
sys.path[:0] = [str(TESTS / "e2e"), str(TESTS / "interop")]
import home_folder  # noqa: E402
from changes_fixture import initialized_node  # noqa: E402
from files_bench import disk_bytes  # noqa: E402
from home_node import HomeNode, run_measured  # noqa: E402
from installed import restic_binary  # noqa: E402
from support.harness import WEIR, check, scratch  # noqa: E402
from support.recovery.steps import seed_words  # noqa: E402
from support.values import MIB  # noqa: E402
from support.warm.days import real_network  # noqa: E402
from support.warm.large_files import NAME  # noqa: E402

Figures = dict[str, float]
MAX_CPU_RATIO = {"first": 1.5, "unchanged": 0.6, "restore": 1.3}
MAX_RATIO_BESIDE = {"first": ("to older", 0.8), "unchanged": ("to older", 1), "restore": ("ratio", 1.1)}  # first: beside 0.6
MAX_DU_SECONDS = 2
DISK_PER_BYTE, DISK_PER_FILE = 5, 8192  # the source, the node's blocks and pieces, and two providers


def note(text: str) -> None:
    print(f"{time.strftime('%H:%M:%S')} {text}", file=sys.stderr, flush=True)


def in_subprocess(function: Callable[..., Any], *arguments: object) -> Any:
    """Keeps this process small, because its peak memory would count as that of every later command."""
    with concurrent.futures.ProcessPoolExecutor(1) as pool:
        return pool.submit(function, *arguments).result()


class Run:
    """Each row is a method that fills in its figures."""

    def __init__(self, home: HomeNode, amount: home_folder.Amount) -> None:
        self.home, self.amount, self.folder = home, amount, home.cluster.folder
        self.repository = self.folder / "restic"

    def restic(self, *words: object) -> Figures:
        note(f"restic {words[0]}")
        before = disk_bytes(self.repository)
        usage, _ = run_measured([restic_binary(), "-q", "-r", self.repository, "--cache-dir", self.folder / "restic-cache", *words],
                                RESTIC_PASSWORD="bench")
        return {"restic CPU s": usage.cpu, "restic wall s": usage.wall, "restic peak MiB": usage.memory / MIB,
                "restic added MiB": (disk_bytes(self.repository) - before) / MIB}

    def first(self, figures: Figures) -> None:
        home_folder.read_all(self.home.source)
        with self.home.measured(figures):
            self.home.back_up()
            note(f"the run is done, and the node has used {self.home.cpu_time():.1f} CPU s")
            self.home.await_safe()
            note(f"the files are safe, and the node has used {self.home.cpu_time():.1f} CPU s")
            self.home.offload_all()
        figures["data folder MiB"] = disk_bytes(self.home.node.folder) / MIB
        shutil.rmtree(self.repository, ignore_errors=True)
        self.restic("init")
        home_folder.read_all(self.home.source)
        figures |= self.restic("backup", self.home.source)

    def unchanged(self, figures: Figures) -> None:
        with self.home.measured(figures):
            self.home.back_up()
        figures |= self.restic("backup", self.home.source)

    def changed(self, figures: Figures) -> None:
        in_subprocess(home_folder.change, self.home.source, self.amount)
        with self.home.measured(figures):
            self.home.back_up()
            self.home.await_safe()
        figures |= self.restic("backup", self.home.source)

    def du(self, figures: Figures) -> None:
        runs = [run_measured([WEIR, "du", NAME, "--json"], WEIR_API=self.home.api.base) for _ in range(3)]
        total, seconds = json.loads(runs[0][1])["total"], [usage.wall for usage, _ in runs]
        figures |= {"wall s": statistics.median(seconds), "slowest s": max(seconds), "files": total["files"],
                    "old versions": total["oldVersions"]}

    def recovery(self, figures: Figures) -> None:
        home, words = self.home, seed_words(self.home.api)
        home.node.kill()
        shutil.rmtree(self.folder / "recovered", ignore_errors=True)
        with home.measured(figures):
            report = json.loads(home.command("recover", "--json", "--data", self.folder / "recovered",
                                             "--chain", home.cluster.devnet.addresses["rpc"], typed=words))
            check(not report["lost"], f"the recovery has lost {report['lostCount']} files: {report['lost'][:3]}")
            home.node = home.cluster.node("recovered").restart()
            home.site.api = home.api
            home.command("resume")

    def restore(self, figures: Figures) -> None:
        restored = self.folder / "restored"
        shutil.rmtree(restored, ignore_errors=True)
        with self.home.measured(figures):
            self.home.command("get", NAME, "-o", restored)
        note("comparing the restored folder")
        home_folder.check_restored(self.home.source, restored)
        shutil.rmtree(restored)
        shutil.rmtree(self.folder / "restic-cache", ignore_errors=True)
        figures |= self.restic("restore", "latest", "--target", restored)


ROWS = (Run.first, Run.unchanged, Run.changed, Run.du, Run.recovery, Run.restore)
ROWS_OF_GIVEN_SOURCE = (Run.first, Run.unchanged, Run.recovery, Run.restore)


def fill_source(folder: pathlib.Path, amount: home_folder.Amount) -> Figures:
    needed, free = DISK_PER_BYTE * amount.size + DISK_PER_FILE * amount.files, shutil.disk_usage(folder).free
    check(free >= needed, f"{folder} has {free // MIB} MiB free, and the run needs {needed // MIB} MiB")
    real = in_subprocess(home_folder.fill, folder / "source", amount)
    return {"files": amount.files, "MiB": amount.size / MIB, "real files": real.files, "real MiB": real.size / MIB}


def measure(folder: pathlib.Path, amount: home_folder.Amount, source: pathlib.Path | None) -> Iterator[tuple[str, Figures]]:
    """Yields the rows in order. Those that an earlier attempt has left in `folder` are not measured again."""
    saved = folder / "rows.json"
    if not saved.exists():
        saved.write_text(json.dumps({} if source else {"source": fill_source(folder, amount)}))
    rows = json.loads(saved.read_text())
    yield from rows.items()
    with real_network(folder) as cluster:
        node = cluster.node("recovered") if "recovery" in rows else initialized_node(cluster)
        run = Run(HomeNode(cluster, node.restart()), amount)
        run.home.given_source = source
        for row in ROWS_OF_GIVEN_SOURCE if source else ROWS:
            if (name := row.__name__) in rows:
                continue
            note(f"{name}: in {folder}, with the node's process {run.home.node.child.pid}")
            figures = rows[name] = {}
            try:
                row(run, figures)
            except BaseException:
                note(f"{name} has failed; its figures so far: {figures}")
                raise
            if "restic CPU s" in figures:
                figures["ratio"] = figures["CPU s"] / figures["restic CPU s"]
            saved.write_text(json.dumps(rows))
            yield name, figures
            run.home.check_no_alert()


def print_row(name: str, figures: Figures, as_json: bool) -> bool:
    """Returns whether the row misses its floor."""
    missed = name in MAX_CPU_RATIO and figures["ratio"] > MAX_CPU_RATIO[name]
    missed = missed or (name == "du" and figures["wall s"] >= MAX_DU_SECONDS)
    if "to older" in figures and name in MAX_RATIO_BESIDE:
        label, floor = MAX_RATIO_BESIDE[name]
        missed = figures[label] > floor
    text = f"{name:11}" + "  ".join(f"{label} {round(value, 2)}" for label, value in figures.items())
    print(json.dumps({"row": name, **figures, "missed": missed}) if as_json else text + "  misses the floor" * missed, flush=True)
    return missed


def measure_program(program: pathlib.Path, source: pathlib.Path) -> dict[str, Figures]:
    """Runs in a process of its own, because the harness reads WEIR_BINARY once."""
    child = subprocess.run([sys.executable, __file__, "--source", source, "--json"], env=dict(os.environ, WEIR_BINARY=str(program)),
                           stdout=subprocess.PIPE, text=True)
    rows = {row.pop("row"): row for row in map(json.loads, child.stdout.splitlines())}
    check(len(rows) == len(ROWS_OF_GIVEN_SOURCE), f"the run of {program} has failed")
    return {name: {label: value for label, value in row.items() if label != "missed"} for name, row in rows.items()}


def measure_beside(older: pathlib.Path, source: pathlib.Path, is_older_first: bool) -> Iterator[tuple[str, Figures]]:
    programs = [older, WEIR] if is_older_first else [WEIR, older]
    rows = {program: measure_program(program, source) for program in programs}
    for name, figures in rows[WEIR].items():
        older_cpu = rows[older][name]["CPU s"]
        yield name, figures | {"older CPU s": older_cpu, "to older": figures["CPU s"] / older_cpu}


def measure_runs(options: argparse.Namespace) -> Iterator[tuple[str, Figures]]:
    amount = home_folder.Amount(options.files, options.size * MIB)
    if not options.beside:
        for _ in range(options.runs):
            with scratch(existing=options.resume) as folder:
                yield from measure(folder, amount, options.source)
        return
    with scratch() as folder:
        if not options.source:
            print_row("source", fill_source(folder, amount), options.json)
        for number in range(options.runs):
            yield from measure_beside(options.beside, options.source or folder / "source", number % 2 == 0)


def existing_path(text: str) -> pathlib.Path:
    if not os.path.exists(text):
        raise argparse.ArgumentTypeError(f"{text} does not exist")
    return pathlib.Path(text).resolve()


def parse_options() -> argparse.Namespace:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--files", type=int, default=300_000)
    parser.add_argument("--size", type=int, default=10 << 10, metavar="MIB")
    parser.add_argument("--runs", type=int, default=1, help="several runs end with the medians, to which the floors then apply")
    parser.add_argument("--resume", type=pathlib.Path, metavar="FOLDER", help="that of a failed run, with the same --files and --size")
    parser.add_argument("--source", type=existing_path, metavar="FOLDER", help="use this folder, without the rows changed and du")
    parser.add_argument("--beside", type=existing_path, metavar="PROGRAM", help="an older weir")
    parser.add_argument("--json", action="store_true")
    options = parser.parse_args()
    if min(options.files, options.size, options.runs) < 1:
        parser.error("--files, --size and --runs must be at least 1")
    if options.resume and (options.runs > 1 or options.beside or not (options.resume / "rows.json").exists()):
        parser.error("--resume needs the folder of a failed run, and makes only that run")
    return options


def main() -> int:
    options, runs, missed = parse_options(), {}, {}
    note(run_measured([restic_binary(), "version"])[1].strip())
    for name, figures in measure_runs(options):
        runs.setdefault(name, []).append(figures)
        missed[name] = print_row(name, figures, options.json)
    if options.runs > 1:
        note(f"the medians of {options.runs} runs")
        for name, rows in runs.items():
            missed[name] = print_row(name, {label: statistics.median(row[label] for row in rows) for label in rows[0]}, options.json)
    return int(any(missed.values()))


if __name__ == "__main__":
    sys.exit(main())
