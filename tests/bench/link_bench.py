#!/usr/bin/env python3
"""What crosses the link of a node from `weir init` with two warm copies. All TCP payload counts, also checks and the chain.

backup: a first backup over 20 Mbit/s with ample disk, beside restic to MinIO over the same link. Pieces and epochs have a 64th of
their real size and length. The backup has used the link until the providers have as many bytes as the source, and its bytes count
until all copies are proven and checked. A tenth of it is then read from the providers at 3 Mbit/s.
replacement: a provider gives up an offloaded piece. Both directions count, until the new copy is proven and checked.
turnover: eight times the free disk, on an unlimited link. first-backup: 2 TB through 100 GB at 20 Mbit/s, scaled down. See turnover.py.

Each figure is the median of --runs runs. MINIO_BINARY names a MinIO to use. Exit status 1: a floor was missed.
"""
import argparse
import contextlib
import json
import os
import pathlib
import random
import statistics
import subprocess
import sys
import threading
import time
from collections.abc import Iterator

TESTS = pathlib.Path(__file__).resolve().parent.parent
sys.path[:0] = [str(TESTS / "e2e"), str(TESTS / "interop")]
import turnover  # noqa: E402
from installed import minio_binary  # noqa: E402
from s3_bench import minio_s3  # noqa: E402
from support.harness import check, same_trees, scratch, write_tree  # noqa: E402
from support.home.link import enter_namespaces  # noqa: E402
from support.home.user import COLLECTION, HomeUser, home_user  # noqa: E402
from support.node.faults import small_disk  # noqa: E402
from support.polling import eventually  # noqa: E402
from support.values import MIB  # noqa: E402

SCALE, FILE_SIZE = 64, 4 * MIB
BACKUP_MBIT, READ_MBIT = 20, 3
SENT, REPLACED = "bytes sent for each stored byte", "bytes over the link for each replaced byte"
SHARE, READ = "share of the link, against restic", "bytes downloaded for each byte read"
AT_LEAST, AT_MOST = {SHARE: 0.8, turnover.TURNOVER: 1.2}, {SENT: 1.15, REPLACED: 0.1, READ: 1.15, turnover.FIRST_BACKUP: 2}


def write_files(source: pathlib.Path, mib: int, file_size: int = FILE_SIZE) -> int:
    noise, count = random.Random(1), mib * MIB // file_size
    for number in range(count):
        write_tree(source, {f"{number * 10 // count}/{number}": noise.randbytes(file_size)})
    return count * file_size


@contextlib.contextmanager
def scaled_clock(user: HomeUser) -> Iterator[None]:
    stopped = threading.Event()

    def tick() -> None:
        while not stopped.wait(30 / SCALE):
            user.net.advance(1)
    thread = threading.Thread(target=tick)
    thread.start()
    try:
        yield
    finally:
        stopped.set()
        thread.join()


def back_up(user: HomeUser, source: pathlib.Path) -> None:
    user.start_backup(source)
    eventually(user.has_backed_up, "the end of the backup", 600, interval=0.1)
    user.run("bucket", "flush")


def await_quiet_link(user: HomeUser) -> None:
    eventually(lambda: not user.is_busy(1), "the end of the transfers")


def checked_copies(user: HomeUser) -> list[dict]:
    """Those of the collection's first file."""
    content = next(c for c in user.api.everything("/api/v1/contents") if c["owner"] != "weir/catalog")
    deals = user.api.get(f"/api/v1/contents/{content['id']}")["deals"]
    return [deal for deal in deals if deal["state"] == "active" and deal["check"] == "passed" and not deal["writtenOff"]]


def await_checked(user: HomeUser) -> None:
    def are_checked() -> bool:
        return all(deal["check"] == "passed" for content in user.api.everything("/api/v1/contents") for deal in content["deals"]
                   if deal["state"] == "active")
    user.until(lambda: user.is_safe() and are_checked(), "the proofs and checks")


def offload(user: HomeUser) -> None:
    user.run("offload", COLLECTION)
    eventually(lambda: not any(path.stat().st_size > MIB for path in user.node.folder.glob("pieces/*.plain")), "the piece files to go")


def restic_seconds(user: HomeUser, source: pathlib.Path) -> float:
    with contextlib.ExitStack() as stack:
        with user.link.outside():
            minio = stack.enter_context(minio_s3(user.folder / "minio"))
        settings = {"RESTIC_PASSWORD": "benchmark", "AWS_ACCESS_KEY_ID": "minio-user", "AWS_SECRET_ACCESS_KEY": "minio-secret"}

        def restic(*words: object) -> float:
            began = time.monotonic()
            subprocess.run(["restic", "-q", "-r", f"s3:http://{minio.host}/backups", "--cache-dir", user.folder / "cache", *words],
                           check=True, env={**os.environ, **settings}, stdout=subprocess.DEVNULL)
            return time.monotonic() - began
        restic("init")
        return restic("backup", source)


def backup_run(user: HomeUser, options: argparse.Namespace) -> dict[str, float]:
    source = user.folder / "source"
    size = write_files(source, options.backup_mib)
    user.link.throttle(BACKUP_MBIT)
    peer = restic_seconds(user, source)
    user.set_up("warm", bucket_size=1024 * MIB // SCALE)
    sent, began = user.link.traffic()[0], time.monotonic()
    with scaled_clock(user):
        back_up(user, source)
        eventually(lambda: sum(p["bytesReceived"] for p in user.net.state()["providers"]) >= size, "the uploads", 600, interval=0.1)
        seconds = time.monotonic() - began
    await_checked(user)
    sent = user.link.traffic()[0] - sent

    offload(user)
    user.node.stop()  # so that nothing is cached
    user.start_node()
    user.advance(1)
    await_quiet_link(user)
    user.link.throttle(READ_MBIT)
    received = user.link.traffic()[1]
    user.run("get", f"{COLLECTION}/5", "-o", user.folder / "read")
    await_quiet_link(user)
    received = user.link.traffic()[1] - received
    check(same_trees(source / "5", user.folder / "read"), "the files differ")
    full_rate_seconds = size * 8 / (BACKUP_MBIT * 1e6)
    return {SENT: sent / size, "share of the link": full_rate_seconds / seconds, "restic's share of the link": full_rate_seconds / peer,
            SHARE: peer / seconds, READ: received / sum(path.stat().st_size for path in (source / "5").iterdir())}


def replacement_run(user: HomeUser, options: argparse.Namespace) -> dict[str, float]:
    size = write_files(user.folder / "source", options.piece_mib)
    user.set_up("warm")
    back_up(user, user.folder / "source")
    await_checked(user)
    check(sum(piece["payloadSize"] > MIB for piece in user.api.everything("/api/v1/pieces")) == 1, "the data is not in one piece")
    offload(user)
    lost = checked_copies(user)[0]
    before = sum(user.link.traffic())
    user.net.set(user.warm_provider_of(lost), terminate="all", serve="off")
    user.until(lambda: sum(copy["provider"] != lost["provider"] for copy in checked_copies(user)) == 2, "the new copy")
    await_quiet_link(user)
    return {REPLACED: (sum(user.link.traffic()) - before) / size}


def run_once(name: str, folder: pathlib.Path, shared_source: pathlib.Path, options: argparse.Namespace) -> dict[str, float]:
    if run := {"backup": backup_run, "replacement": replacement_run}.get(name):
        with home_user(folder, folder / "home", "real") as user:
            return run(user, options)
    measure, disks = {"turnover": (turnover.measure_turnover, turnover.UNLIMITED_DISKS),
                      "first-backup": (turnover.measure_first_backup, turnover.HOME_DISKS)}[name]
    if not shared_source.exists():
        write_files(shared_source, disks * turnover.FREE // MIB, 2 * MIB)
    with small_disk(folder, turnover.DISK_MIB) as disk, home_user(folder, disk) as user:
        return measure(user, shared_source)


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--json", action="store_true")
    parser.add_argument("--runs", type=int, default=3)
    parser.add_argument("--rows", default="backup,replacement,turnover,first-backup")
    parser.add_argument("--backup-mib", type=int, default=80)
    parser.add_argument("--piece-mib", type=int, default=512, help="of the replaced piece")
    options = parser.parse_args()
    if "backup" in options.rows.split(","):
        minio_binary()  # the namespaces have no network to install it
    enter_namespaces()
    met = True
    for name in options.rows.split(","):
        runs = []
        with scratch(keep_on_failure=False) as shared:
            for _ in range(options.runs):
                with scratch(keep_on_failure=False) as folder:
                    runs.append(run_once(name, folder, shared / "source", options))
                print(f"{name}, run {len(runs)}: {json.dumps({k: round(v, 4) for k, v in runs[-1].items()})}", file=sys.stderr)
        for measure in runs[0]:
            value = statistics.median(run[measure] for run in runs)
            row = {"measure": measure, "median": round(value, 4)}
            if floor := (AT_LEAST | AT_MOST).get(measure):
                row |= {"floor": floor, "met": AT_LEAST.get(measure, value) <= value <= AT_MOST.get(measure, value)}
            met = met and row.get("met", True)
            print(json.dumps(row) if options.json else "  ".join(f"{k}: {v}" for k, v in row.items()), flush=True)
    return 0 if met else 1


if __name__ == "__main__":
    sys.exit(main())
