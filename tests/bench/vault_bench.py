#!/usr/bin/env python3
"""A vault in a folder beside restic, on the node of `weir init --network none`. home_folder.py has the files.

safe: the wall time from `weir backup` until `weir status --wait` ends, against `restic backup`. Both write to another file system.
fill: the wall time from `weir vault add` until `weir vault sync --wait` ends, with local pieces, against `restic copy` to a new repository.
restore: the wall time of `weir recover --vault`, the node's start and `weir get`, against `restic restore`.
night: the bytes of the files that a night with five edited files adds to the vault or replaces, against the same for restic's repository.
recovered: the bytes that the first backup after a recovery and a restore adds, as a share of the vault.
pruned: the vault's size after all those nights and `weir vault prune`, against restic's after `forget --prune`.
Both keep only the last night.
With --reads it measures only these two, in CPU time:
one: `weir get --vault` of a small file on a new machine, against `restic dump --no-cache`.
all: `weir get --vault`, against `restic restore`.
The times are the medians of the runs, with a warm page cache. Exit status 1: a floor was missed.
"""
import argparse
import json
import os
import pathlib
import random
import resource
import shutil
import statistics
import subprocess
import sys
import time
from collections.abc import Callable, Iterator

os.environ.setdefault("WEIR_E2E_DEADLINE", "1800")
TESTS = pathlib.Path(__file__).resolve().parent.parent
sys.path[:0] = [str(TESTS / "e2e"), str(TESTS / "interop")]
import home_folder  # noqa: E402
from installed import restic_binary  # noqa: E402
from support.harness import check, scratch  # noqa: E402
from support.recovery.vaults import NAME, Computer, computer, other_disk  # noqa: E402
from support.values import MIB  # noqa: E402

MAX_FILL_RATIO, MAX_RESTORE_RATIO, MAX_NIGHT_RATIO, NIGHT_ALLOWANCE = 1.5, 4, 2, 1.5e6
MAX_SAFE_RATIO, MAX_PRUNED_RATIO, MAX_RECOVERED_SHARE = 1.5, 1.3, 0.02
MAX_ONE_RATIO, MAX_ALL_RATIO = 3, 1.2
EDITED_FILES, EDIT_SIZE = 5, 200
Row = dict[str, object]


def seconds_of(work: Callable[..., object], *arguments: object) -> float:
    os.sync()
    began = time.monotonic()
    work(*arguments)
    return time.monotonic() - began


def cpu_seconds_of(work: Callable[..., object], *arguments: object, **options: object) -> float:
    def used() -> float:
        return sum(resource.getrusage(resource.RUSAGE_CHILDREN)[:2])
    os.sync()
    before = used()
    work(*arguments, **options)
    return used() - before


def timed_row(row: str, measure: Callable[[], tuple[float, float]], limit: float, runs: int) -> Row:
    ours, theirs = map(statistics.median, zip(*(measure() for _ in range(runs)), strict=True))
    return {"row": row, "s": ours, "restic, s": theirs, "ratio": ours / theirs, "missed": ours > limit * theirs}


def bytes_written(top: pathlib.Path, work: Callable[[], object]) -> int:
    def files() -> set[tuple[pathlib.Path, int, int]]:
        return {(path, path.stat().st_mtime_ns, path.stat().st_size) for path in top.rglob("*") if path.is_file()}
    before = files()
    work()
    return sum(size for _, _, size in files() - before)


def size_of(top: pathlib.Path) -> int:
    return sum(path.stat().st_size for path in top.rglob("*") if path.is_file())


class Bench:
    def __init__(self, folder: pathlib.Path, disk: pathlib.Path, home: Computer) -> None:
        self.folder, self.home = folder, home
        self.source, self.vault, self.repository = folder / "source", disk / "vault", disk / "restic"

    def restic(self, *words: object, repository: pathlib.Path | None = None) -> None:
        subprocess.run([restic_binary(), "--cache-dir", self.folder / "cache", "-q", "-r", repository or self.repository, *map(str, words)],
                       check=True, capture_output=True, env=dict(os.environ, RESTIC_PASSWORD="bench", RESTIC_FROM_PASSWORD="bench"))

    def fill(self, name: str, place: pathlib.Path) -> None:
        self.home.run("vault", "add", name, place)
        check(self.home.sync(name)["runs"], "the vault has no run")

    def time_safe(self) -> tuple[float, float]:
        with other_disk() as disk, computer(self.folder) as new:
            new.init("--vault", disk / "vault", "--keep-free", "none")
            new.start()
            ours = seconds_of(lambda: (new.run("backup", self.source, NAME), new.run("status", NAME, "--wait")))
        shutil.rmtree(new.home)
        with other_disk() as disk:
            self.restic("init", repository=disk)
            return ours, seconds_of(lambda: self.restic("backup", self.source, repository=disk))

    def prune(self) -> tuple[int, int]:
        self.home.run("collection", "change", NAME, "--keep-last", 1, "--keep-within", "0s", "--keep-monthly", "0",
                      "--keep-yearly", "0")
        self.home.run("collection", "prune", NAME)
        self.home.sync()
        self.home.run("vault", "prune", "main")
        self.restic("forget", "--keep-last", 1, "--prune")
        return size_of(self.vault), size_of(self.repository)

    def share_after_recovery(self) -> float:
        self.home.node.stop()
        with computer(self.folder) as new:
            new.recover(self.home.words, "--vault", self.vault)
            new.start()
            new.run("get", NAME, "-o", restored := self.folder / "restored")
            new.run("resume")
            before = size_of(self.vault)
            return bytes_written(self.vault, lambda: (new.back_up(restored), new.sync())) / before

    def time_fill(self) -> tuple[float, float]:
        copy = self.folder / "copy"
        ours = seconds_of(self.fill, "copy", copy)
        self.home.run("vault", "rm", "copy")
        shutil.rmtree(copy)
        self.restic("init", "--from-repo", self.repository, "--copy-chunker-params", repository=copy)
        theirs = seconds_of(lambda: self.restic("copy", "--from-repo", self.repository, repository=copy))
        shutil.rmtree(copy)
        return ours, theirs

    def time_restore(self) -> tuple[float, float]:
        target = self.folder / "restored"
        with computer(self.folder) as new:
            ours = (seconds_of(new.recover, self.home.words, "--vault", self.vault) + seconds_of(new.start)
                    + seconds_of(new.run, "get", NAME, "-o", target))
        subprocess.run(["diff", "-rq", "--no-dereference", self.source, target], check=True)
        shutil.rmtree(target)
        theirs = seconds_of(self.restic, "restore", "latest", "--target", target)
        shutil.rmtree(target)
        return ours, theirs

    def time_one(self) -> tuple[float, float]:
        small = sorted(path for path in self.source.rglob("*") if not path.is_symlink() and path.is_file() and path.stat().st_size < 9000)
        path = small[len(small) // 2]
        with computer(self.folder) as new:
            ours = cpu_seconds_of(new.run, "get", f"{NAME}/{path.relative_to(self.source)}", "-o", "one", "--vault", self.vault,
                                  typed=self.home.words)
            check((new.home / "one").read_bytes() == path.read_bytes(), "the file differs")
        return ours, cpu_seconds_of(self.restic, "--no-cache", "dump", "latest", path)

    def time_all(self) -> tuple[float, float]:
        target = self.folder / "restored"
        with computer(self.folder) as new:
            ours = cpu_seconds_of(new.run, "get", NAME, "-o", target, "--vault", self.vault, typed=self.home.words)
        subprocess.run(["diff", "-rq", "--no-dereference", self.source, target], check=True)
        shutil.rmtree(target)
        theirs = cpu_seconds_of(self.restic, "restore", "latest", "--target", target)
        shutil.rmtree(target)
        return ours, theirs

    def nights(self, count: int) -> Iterator[tuple[int, int]]:
        draw = random.Random(1)
        files = sorted(path for path in self.source.rglob("*") if path.is_file() and not path.is_symlink())
        for _ in range(count):
            for path in draw.sample(files, EDITED_FILES):
                data = path.read_bytes()
                at = draw.randrange(len(data) + 1)
                path.write_bytes(data[:at] + draw.randbytes(EDIT_SIZE) + data[at:])
            yield (bytes_written(self.vault, lambda: (self.home.back_up(self.source), self.home.sync())),
                   bytes_written(self.repository, lambda: self.restic("backup", self.source)))

    def rows(self, options: argparse.Namespace) -> Iterator[Row]:
        home_folder.fill(self.source, home_folder.Amount(options.files, options.size * MIB))
        self.home.init("--vault", self.vault, "--keep-free", "none")
        self.home.start()
        self.home.await_run(self.home.back_up(self.source))
        self.restic("init")
        self.restic("backup", self.source)
        if options.reads:
            self.home.node.stop()
            yield timed_row("one", self.time_one, MAX_ONE_RATIO, options.runs)
            yield timed_row("all", self.time_all, MAX_ALL_RATIO, options.runs)
            return
        for row, measure, limit in (("safe", self.time_safe, MAX_SAFE_RATIO), ("fill", self.time_fill, MAX_FILL_RATIO),
                                    ("restore", self.time_restore, MAX_RESTORE_RATIO)):
            yield timed_row(row, measure, limit, options.runs)
        ours, theirs = map(statistics.mean, zip(*self.nights(options.nights), strict=True))
        yield {"row": "night", "MB": ours / 1e6, "restic, MB": theirs / 1e6, "ratio": ours / theirs,
               "missed": ours > MAX_NIGHT_RATIO * theirs + NIGHT_ALLOWANCE}
        ours, theirs = self.prune()
        yield {"row": "pruned", "MB": ours / 1e6, "restic, MB": theirs / 1e6, "ratio": ours / theirs,
               "missed": ours > MAX_PRUNED_RATIO * theirs}
        share = self.share_after_recovery()
        yield {"row": "recovered", "percent": 100 * share, "missed": share > MAX_RECOVERED_SHARE}


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--files", type=int, default=15_600)
    parser.add_argument("--size", type=int, default=408, metavar="MIB")
    parser.add_argument("--runs", type=int, default=3)
    parser.add_argument("--nights", type=int, default=30)
    parser.add_argument("--reads", action="store_true")
    parser.add_argument("--json", action="store_true")
    options, has_missed = parser.parse_args(), False
    with scratch() as folder, other_disk() as disk, computer(folder) as home:
        for row in Bench(folder, disk, home).rows(options):
            has_missed |= row["missed"]
            figures = "  ".join(f"{label} {value:.3f}" for label, value in row.items() if label not in ("row", "missed"))
            text = f"{row['row']:10}{figures}" + ("  misses the floor" if row["missed"] else "")
            print(json.dumps(row) if options.json else text, flush=True)
    return int(has_missed)


if __name__ == "__main__":
    sys.exit(main())
