#!/usr/bin/env python3
"""What a backup of changing data costs, on a node from `weir init` with warm storage.

nights: the bytes of a first backup and of the next night's, for one copy, beside restic with its defaults. Weir's figure is what the
providers have received or pulled until the run is safe, with the names and the catalog. restic's is the growth of a local repository.
changed_data.py has the kinds of data.
rent: the rented bytes after two years of a changing file, against an exact prune. See changes_rent.py.
outage: the bytes for one changed page of a file of 24 MiB, during one provider's outage.
rotation: the bytes for a log of 30 MB that grows by 1 MB and is rotated, beside restic. See changes_trouble.py for both.
expiry: the rented bytes after deleted files have expired, against the same without data reduction. The median of three.
cpu: the CPU time for photos until they are offloaded, against the program that --baseline names. It needs an idle machine.
memory: the node's peak memory for a large file and its changed version. It needs six times the file's size on the disk.

Only the first four run by default. RESTIC_BINARY names a restic to use. Exit status 1: a floor was missed.
"""
import argparse
import json
import os
import pathlib
import statistics
import subprocess
import sys
from collections.abc import Iterator

os.environ.setdefault("WEIR_E2E_DEADLINE", "1800")
TESTS = pathlib.Path(__file__).resolve().parent.parent
sys.path[:0] = [str(TESTS / "e2e"), str(TESTS / "interop")]
import changes_rent  # noqa: E402
import changes_resources  # noqa: E402
import changes_trouble  # noqa: E402
from changed_data import KINDS  # noqa: E402
from changes_fixture import backup_node, run_restic  # noqa: E402
from support.harness import WEIR, scratch  # noqa: E402

MAX_FIRST_RATIO, MAX_SECOND_RATIO, SECOND_ALLOWANCE = 1.35, 2, 1e6
MAX_RENT_RATIO, MAX_CPU_RATIO, MAX_MEMORY_MIB = 4, 1.25, 400
MAX_OUTAGE_BYTES, MAX_ROTATION_RATIO = 1e6, 4
#: The floor of the second night is for a large file that is alone in its folder.
MANY_FILES = ("headers", "source", "photos")
Row = dict[str, object]


def nights(options: argparse.Namespace) -> Iterator[Row]:
    for kind in options.kinds:
        ours, theirs = [], []
        with scratch() as folder, backup_node(folder) as files:
            empty = run_restic(folder / "restic", "init")
            for _ in KINDS[kind](files.source):
                ours.append(files.night())
                theirs.append(run_restic(folder / "restic", "backup", files.source) - empty - sum(theirs))
        limits = (MAX_FIRST_RATIO * theirs[0], None if kind in MANY_FILES else MAX_SECOND_RATIO * theirs[1] + SECOND_ALLOWANCE)
        for night, size, peer, limit in zip(("first", "second"), ours, theirs, limits, strict=True):
            yield {"row": f"{kind}, {night} night", "MB": size / 1e6, "restic, MB": peer / 1e6, "ratio": size / peer,
                   "missed": limit is not None and size > limit}


def rent(options: argparse.Namespace) -> Iterator[Row]:
    for pattern in options.patterns:
        with scratch() as folder:
            found = changes_rent.measure(folder, pattern, options.backups)
        yield {"row": f"rent after two years, {pattern} writes", **found, "missed": found["ratio"] > MAX_RENT_RATIO}


def outage(options: argparse.Namespace) -> Iterator[Row]:
    sizes = [changes_trouble.changed_page_in_outage(seed) for seed in range(options.runs)]
    size = statistics.median(sizes)
    yield {"row": "a changed page during an outage", "MB": size / 1e6, "least": min(sizes) / 1e6, "most": max(sizes) / 1e6,
           "missed": size > MAX_OUTAGE_BYTES}


def rotation(options: argparse.Namespace) -> Iterator[Row]:
    runs = [changes_trouble.rotated_log(seed) for seed in range(options.runs)]
    ours, theirs = map(statistics.median, zip(*runs, strict=True))
    yield {"row": "a log that grows and is rotated", "MB": ours / 1e6, "restic, MB": theirs / 1e6, "ratio": ours / theirs,
           "missed": ours > MAX_ROTATION_RATIO * theirs}


def expiry(_options: argparse.Namespace) -> Iterator[Row]:
    def rented(seed: int, reduction: str) -> float:
        with scratch() as folder:
            return changes_rent.after_expiry(folder, seed, reduction)
    ours, plain = sorted(((rented(seed, "on"), rented(seed, "off")) for seed in range(3)), key=lambda pair: pair[0] / pair[1])[1]
    yield {"row": "rent after deleted files have expired", "MB": ours / 1e6, "without reduction, MB": plain / 1e6, "ratio": ours / plain,
           "missed": ours > 1.5 * plain}


def cpu(options: argparse.Namespace) -> Iterator[Row]:
    """The harness knows one program, so each run is a process of its own. The programs take turns."""
    def seconds_of(program: object) -> float:
        done = subprocess.run([sys.executable, changes_resources.__file__, str(options.photos)], check=True, stdout=subprocess.PIPE,
                              env=dict(os.environ, WEIR_BINARY=os.path.abspath(program), PYTHONPATH=os.pathsep.join(sys.path)))
        return float(done.stdout)
    runs = [(seconds_of(WEIR), seconds_of(options.baseline)) for _ in range(options.runs)]
    ours, theirs = map(statistics.median, zip(*runs, strict=True))
    yield {"row": f"CPU time for {options.photos} MiB of photos", "s": ours, "baseline, s": theirs, "ratio": ours / theirs,
           "missed": ours > MAX_CPU_RATIO * theirs}


def memory(options: argparse.Namespace) -> Iterator[Row]:
    with scratch() as folder:
        found = changes_resources.memory_of_change(folder, options.file)
    yield {"row": f"peak memory for a file of {options.file} MiB", **found, "missed": found["changed, MiB"] > MAX_MEMORY_MIB}


ROWS = {"nights": nights, "rent": rent, "outage": outage, "rotation": rotation, "expiry": expiry, "cpu": cpu, "memory": memory}


def parse_options() -> argparse.Namespace:
    def names_of(known: dict):
        def parse(text: str) -> list[str]:
            if unknown := set(names := text.split(",")) - set(known):
                raise argparse.ArgumentTypeError(f"unknown: {', '.join(sorted(unknown))}")
            return names
        return parse
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--rows", type=names_of(ROWS), default=["nights", "rent", "outage", "rotation"], help=",".join(ROWS))
    parser.add_argument("--kinds", type=names_of(KINDS), default=list(KINDS), help="for nights: " + ",".join(KINDS))
    parser.add_argument("--patterns", type=names_of(changes_rent.PATTERNS), default=["scattered"],
                        help="for rent: " + ",".join(changes_rent.PATTERNS) + " (default: the first)")
    parser.add_argument("--backups", type=int, default=104, help="for rent: the number of backups in the two years")
    parser.add_argument("--baseline", metavar="PROGRAM", help="for cpu: an earlier weir")
    parser.add_argument("--photos", type=int, default=1024, metavar="MIB", help="for cpu")
    parser.add_argument("--runs", type=int, default=3, help="for outage, rotation and cpu: the figure is their median")
    parser.add_argument("--file", type=int, default=8192, metavar="MIB", help="for memory")
    parser.add_argument("--json", action="store_true")
    options = parser.parse_args()
    if "cpu" in options.rows and not options.baseline:
        parser.error("the row cpu needs --baseline")
    return options


def main() -> int:
    options, has_missed = parse_options(), False
    for name in options.rows:
        for row in ROWS[name](options):
            has_missed |= row["missed"]
            figures = "  ".join(f"{label} {value:.3f}" for label, value in row.items() if label not in ("row", "missed"))
            text = f"{row['row']:42}{figures}" + ("  misses the floor" if row["missed"] else "")
            print(json.dumps(row) if options.json else text, flush=True)
    return int(has_missed)


if __name__ == "__main__":
    sys.exit(main())
