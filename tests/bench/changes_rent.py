"""The rows of `./dev bench changes` on the rent: after deleted files have expired, and after two years of one changing file.

For the latter, the file and the pieces have a 256th of 8 GiB and of 1 GiB. Leaves, names and the catalog keep their sizes. Only the
chain's clock moves, so the versions are removed from here, by the default rule of `weir backup`. The exact prune is one CAR with the
distinct blocks of the versions that remain.
"""
import pathlib
import random
import shutil
from collections.abc import Callable

from changes_fixture import COPIES, backup_node, initialized_node, run_restic
from support.harness import check, weir
from support.node.jobs import back_up
from support.values import MIB
from support.warm.days import public_network
from support.warm.large_files import NAME, LargeFiles
from support.warm.site import DAY, rented_bytes

DAYS, MONTH, YEAR = 730, 365 / 12, 365
SIZE, MAX_PIECE, PAGE = 32 * MIB, "4MiB", 4096
#: The writes of a week, and where one lands. The file has about 128 leaves.
PATTERNS: dict[str, tuple[int, Callable[[random.Random], int]]] = {
    "scattered": (4, lambda draw: draw.randrange(SIZE - PAGE)),
    "clustered": (8, lambda draw: draw.randrange((SIZE if draw.random() < 0.1 else SIZE // 10) - PAGE))}


def after_expiry(folder: pathlib.Path, seed: int, reduction: str) -> float:
    """The bytes that one copy rents 60 days after the removal of all but the newest version of a file of 9 MiB.

    It had an edit of 100 bytes in the night that stored 40 MiB of other files. The price makes their rent outweigh the fees.
    """
    with public_network(folder) as cluster:
        files = LargeFiles(cluster, initialized_node(cluster).restart(), tibPrice="1000USDFC")
        weir(files.api, "data-reduction", reduction)
        files.splice("talk", 0, 0, 9 * MIB, seed)
        files.night()
        data = files.splice("talk", MIB, 100, 100, (seed, "edit"))
        for number in range(8):
            files.splice(f"video{number}", 0, 0, 5 * MIB, (seed, number))
        files.night()
        for path in files.source.glob("video*"):
            path.unlink()
        back_up(files.api, files.source, NAME, "--allow-deletions")
        files.await_safe()
        for version in files.versions():
            if not version["latest"]:
                files.prune(version)
        for _ in range(60):
            files.send()
            files.advance(DAY)
        check(files.read(files.entry("talk")) == data, "the file differs at the providers")
        return rented_bytes(files.site) / COPIES


def is_kept(written: int, replaced: int, today: int) -> bool:
    """A version stays for 30 days, and as the state at the end of the last 12 months and of each year."""
    ends_recent_month = written // MONTH < replaced // MONTH and written // MONTH >= today // MONTH - 12
    return today - replaced < 30 or ends_recent_month or written // YEAR < replaced // YEAR


def measure(folder: pathlib.Path, pattern: str, backups: int) -> dict[str, float]:
    weekly_writes, place = PATTERNS[pattern]
    draw, kept, writes = random.Random(pattern), {}, 0
    days = [number * DAYS // backups for number in range(backups + 1)]
    copies = folder / "kept"
    copies.mkdir()
    with backup_node(folder, "--max-piece", MAX_PIECE) as files:
        image = files.source / "image"
        image.write_bytes(draw.randbytes(SIZE))
        for number, today in enumerate(days[:-1]):
            with image.open("r+b") as file:
                for _ in range(count := max(today * weekly_writes // 7 - writes, 1)):
                    file.seek(place(draw))
                    file.write(draw.randbytes(PAGE))
            writes += count
            files.night()
            kept[number] = next(version for version in files.versions() if version["latest"])
            shutil.copy(image, copies / str(number))
            for old in [old for old in kept if old < number and not is_kept(days[old], days[old + 1], today)]:
                files.prune(kept.pop(old))
                (copies / str(old)).unlink()
            while (left := files.first_head + days[number + 1] * DAY - files.head) > 0:
                files.advance(min(left, 2 * DAY))
        check(len(files.versions()) == len(kept), "the node keeps other versions")
        for number, version in kept.items():
            check(files.read(version) == (copies / str(number)).read_bytes(), f"version {number} differs at the providers")
        rented, sent = rented_bytes(files.site) / COPIES, files.sent()
    weir(None, "car", "create", copies, "--chunker", "buzhash", "-o", folder / "exact.car")
    exact, empty = (folder / "exact.car").stat().st_size, run_restic(folder / "restic", "init")
    return {"MB": rented / 1e6, "exact, MB": exact / 1e6, "ratio": rented / exact,
            "restic, MB": (run_restic(folder / "restic", "backup", copies) - empty) / 1e6, "sent, MB": sent / 1e6, "versions": len(kept)}
