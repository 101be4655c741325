#!/usr/bin/env python3
"""A changing folder is synced for twelve months. Only changes are paid for, and every month comes back from providers."""
import datetime
import os
import pathlib
import random
import shutil
import stat

from support.checks import same
from support.cluster.fixture import Cluster, Member
from support.harness import check, run_tests, weir, write_tree
from support.polling import eventually
from support.recovery.steps import are_deals_settled

FILE_SIZE = 100_000
EPOCHS_PER_DAY = 2880
BASE = "/api/v1/collections/photos"
Tree = dict[str, tuple[int, int, bytes]]


def tree_of(top: pathlib.Path) -> Tree:
    """The mode, the modification time and the bytes or the target of each file and link."""
    found = {}
    for path in top.rglob("*"):
        about = path.lstat()
        if stat.S_ISLNK(about.st_mode):
            found[str(path.relative_to(top))] = (about.st_mode, 0, os.fsencode(path.readlink()))
        elif stat.S_ISREG(about.st_mode):
            found[str(path.relative_to(top))] = (about.st_mode, about.st_mtime_ns, path.read_bytes())
    return found


def change_folder(source: pathlib.Path, month: int) -> int:
    """Returns the number of new bytes."""
    fresh = [f"{month}/photo", "diary", *([f"unchanged/{number}" for number in range(8)] if month == 0 else [])]
    if month == 5:
        (source / "0/photo").unlink()
        fresh.append("0/photo/now-a-folder")
    write_tree(source, {path: random.Random(f"{month} {path}").randbytes(FILE_SIZE) for path in fresh})
    for path in fresh:
        os.utime(source / path, ns=(0, 1_600_000_000_123_456_789 + month * 10**15))
    (source / "unchanged/0").chmod(0o600 + month)
    (source / "newest").unlink(missing_ok=True)
    (source / "newest").symlink_to(f"{month}/photo")
    if month == 3:
        shutil.rmtree(source / "1")
    if month == 7:
        (source / "unchanged/7").rename(source / "renamed")
    return len(fresh) * FILE_SIZE


def middle_of_month(start_ms: int, later: int) -> int:
    start = datetime.datetime.fromtimestamp(start_ms / 1000, datetime.UTC)
    years, month = divmod(start.month - 1 + later, 12)
    return int(datetime.datetime(start.year + years, month + 1, 15, tzinfo=datetime.UTC).timestamp() * 1000)


def packed_bytes(node: Member) -> int:
    return sum(piece["payloadSize"] for piece in node.api.everything("/api/v1/pieces"))


def make_deals(node: Member) -> None:
    api = node.api
    eventually(lambda: not api.get("/api/v1/contents", state="stored")["items"], "the bucket")
    for bucket in api.everything("/api/v1/buckets", state="open"):
        if bucket["count"]:
            api.post(f"/api/v1/buckets/{bucket['id']}/close")
    eventually(lambda: api.get(BASE)["verdict"] == "safe" and are_deals_settled(api), "the deals")


def check_month(node: Member, back: pathlib.Path, time_ms: int, expected: Tree) -> None:
    moment = datetime.datetime.fromtimestamp(time_ms / 1000, datetime.UTC).strftime("%Y-%m-%dT%H:%M:%SZ")
    weir(node.api, "get", f"photos@{moment}", "-o", back, "--from", "provider")
    found = tree_of(back)
    check(found == expected, f"{moment}: these differ: {[p for p in {*found, *expected} if found.get(p) != expected.get(p)]}")


def twelve_months_come_back_from_providers(folder: pathlib.Path) -> None:
    source, months = folder / "source", {}
    with Cluster(folder, 0, "--encrypt") as cluster:
        node = cluster.node("a").restart()
        cluster.control.post("/devnet/fund", {"address": node.api.post("/api/v1/wallets", {"name": "default"})["addr"],
                                              "amount": "1000FIL"})
        start = weir(node.api, "collection", "create", "photos", "--keep-monthly", 12, "--copies", 2)[0]["created"]

        def go_to(month: int) -> int:
            time_ms = middle_of_month(start, month + 1)
            check(node.stop() == 0, node.tail())
            node.restart(WEIR_DEVNET_CLOCK_OFFSET=str((time_ms - start) // 1000))
            return time_ms

        for month in range(12):
            time_ms, before = go_to(month), packed_bytes(node)
            changed = change_folder(source, month)
            weir(node.api, "sync", source, "photos", "--delete")
            make_deals(node)
            paid = packed_bytes(node) - before
            check(changed <= paid < changed + FILE_SIZE // 2, f"month {month}: {paid} bytes were packed for {changed} new ones")
            same(weir(node.api, "sync", source, "photos", "--delete")[0]["files"], 0)
            months[time_ms + 86_400_000] = tree_of(source)
            cluster.control.post("/devnet/advance", {"epochs": 30 * EPOCHS_PER_DAY})
            eventually(lambda: are_deals_settled(node.api), "the renewals")

        go_to(12)
        same(weir(node.api, "collection", "prune", "photos")[0]["versions"], 0)
        for time_ms, expected in months.items():
            check_month(node, folder / f"back-{time_ms}", time_ms, expected)
        weir(node.api, "verify", "photos", source, "--from", "provider")

        first, second, *_ = months
        diary = node.api.get(f"{BASE}/entry", path="diary", asOf=first)["content"]
        go_to(13)
        eventually(lambda: node.api.get(f"/api/v1/contents/{diary}")["state"] == "removed", "the first month to be pruned")
        check_month(node, folder / "second", second, months[second])


if __name__ == "__main__":
    run_tests([twelve_months_come_back_from_providers])
