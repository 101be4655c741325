#!/usr/bin/env python3
"""What a small file costs in rows, journal bytes and syncs, from `weir sync` until it is offloaded."""
import pathlib
import struct
import subprocess

from support.contents import small_files
from support.harness import check, run_tests

FILES = 2000
# For each file. The rows are the puts and deletions of all databases, with indexes and history.
LIMITS = {"sync": {"rows": 17, "journal bytes": 160, "syncs": 0.05},
          "packing and deals": {"rows": 15, "journal bytes": 130, "syncs": 0.1},
          "offload": {"rows": 5, "journal bytes": 20, "syncs": 0.1}}


def a_small_file_costs_few_rows_journal_bytes_and_syncs(folder):
    source, counts = folder / "source", folder / "counts"
    small_files.write_small_files(source, FILES)
    counts.write_bytes(bytes(16))
    subprocess.run(["cc", "-shared", "-fPIC", "-o", folder / "counter.so", pathlib.Path(__file__).with_name("write_counter.c")], check=True)
    with small_files.archive_node(folder, LD_PRELOAD=str(folder / "counter.so"), WRITE_COUNTS=str(counts)) as node:
        def totals():
            syncs, rows = struct.unpack("QQ", counts.read_bytes())
            journal = sum(len(file.read_bytes().rstrip(b"\0")) for file in (node.folder / "records/journal").iterdir())
            return {"rows": rows, "journal bytes": journal, "syncs": syncs}

        phases = (lambda: small_files.sync(node.api, source), lambda: small_files.make_safe(node.api),
                  lambda: (small_files.offload(node.api), node.stop()))
        costs, after = {}, totals()
        for name, phase in zip(LIMITS, phases, strict=True):
            phase()
            before, after = after, totals()
            costs[name] = {kind: (after[kind] - before[kind]) / FILES for kind in after}
        print(costs)
        check(all(0 < costs[name][kind] <= limit for name in LIMITS for kind, limit in LIMITS[name].items()), f"over {LIMITS}")
        small_files.check_readable(node.restart().api, source)


if __name__ == "__main__":
    run_tests([a_small_file_costs_few_rows_journal_bytes_and_syncs])
