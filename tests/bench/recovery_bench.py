#!/usr/bin/env python3
"""The memory and the download of `weir recover` for a collection with many entries. Exit status 1: a limit was exceeded."""
import argparse
import json
import os
import pathlib
import random
import subprocess
import sys
import time

os.environ.setdefault("WEIR_E2E_DEADLINE", "1800")
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parent.parent / "e2e"))
from support.cluster.fixture import Cluster  # noqa: E402
from support.harness import WEIR, check, scratch, weir, write_tree  # noqa: E402
from support.polling import eventually  # noqa: E402
from support.recovery.steps import ARCHIVE_OPTIONS, await_catalog, lose, seed_words  # noqa: E402

FILE_SIZE, MAX_MEMORY_MIB = 8192, 512


def store_entries(cluster: Cluster, count: int) -> str:
    """Returns the seed words."""
    cluster.members.append(cluster.node("old").restart())
    api, source = cluster.members[0].api, random.Random(1)
    cluster.control.post("/devnet/fund", {"address": api.post("/api/v1/wallets", {"name": "default"})["addr"], "amount": "1000FIL"})
    for number in range(count):
        write_tree(cluster.folder / "files", {f"{number // 1000}/{number}.jpg": source.randbytes(FILE_SIZE)})
    weir(api, "sync", cluster.folder / "files", "photos")
    eventually(lambda: not api.get("/api/v1/contents", state="stored")["items"], "the buckets")
    cluster.control.post("/devnet/advance", {"epochs": 3 * 2880})
    eventually(lambda: not api.get("/api/v1/contents", state="in_bucket")["items"], "the pieces")
    words = seed_words(api)
    await_catalog(cluster, api, words, "mark")
    return words


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--entries", type=int, default=100_000)
    parser.add_argument("--json", action="store_true")
    given = parser.parse_args()
    with scratch(keep_on_failure=False) as folder, Cluster(folder, 0, *ARCHIVE_OPTIONS) as cluster:
        (folder / "words").write_text(store_entries(cluster, given.entries))
        lose(cluster)
        began = time.monotonic()
        with open(folder / "words") as words, open(folder / "report", "w") as output:
            child = subprocess.Popen([WEIR, "recover", "--json", "--data", folder / "new", "--chain", cluster.devnet.addresses["rpc"]],
                                     stdin=words, stdout=output, stderr=subprocess.DEVNULL)
            _, status, usage = os.wait4(child.pid, 0)
        check(status == 0, f"the recovery ended with status {status}")
        report = json.loads((folder / "report").read_text())
        check(report["entries"] == given.entries and not report["lost"], f"{report['entries']} entries, {report['lostCount']} lost")
        figures = {"entries": given.entries, "seconds": round(time.monotonic() - began, 1), "memoryMiB": usage.ru_maxrss // 1024,
                   "fetchedBytesPerEntry": report["fetchedBytes"] // given.entries}
    print(json.dumps(figures) if given.json else ", ".join(f"{name} {value:,}" for name, value in figures.items()))
    return 0 if figures["memoryMiB"] < MAX_MEMORY_MIB and figures["fetchedBytesPerEntry"] < FILE_SIZE // 4 else 1


if __name__ == "__main__":
    sys.exit(main())
