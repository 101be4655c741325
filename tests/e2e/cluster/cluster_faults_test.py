#!/usr/bin/env python3
"""A member's disk, clock and connections fail."""
import contextlib
import os

from support.cluster.fixture import Cluster
from support.cluster.records import written
from support.harness import check, run_tests, weir
from support.node.faults import small_disk
from support.node.journal import is_compacted, shifted_clock
from support.polling import eventually


def write(member, name):
    return member.api.post("/api/v1/collections", {"name": name})


def a_leader_with_a_full_disk_is_replaced_and_catches_up(folder):
    with small_disk(folder, 100) as disk, Cluster(folder, 0, chain=False) as cluster:
        (folder / "a").symlink_to(disk)
        full, b, c = cluster.add(), cluster.add(), cluster.add()
        weir(b.api, "cluster", "transfer", full.id)
        with contextlib.suppress(OSError), open(disk / "filler", "wb", buffering=0) as filler:
            while True:
                filler.write(bytes(1 << 20))
        names = iter(range(10**6))
        acknowledged = set()

        def write_through_b():
            acknowledged.add(write(b, f"{next(names):090}")["name"])
            return b.peers()["leader"] in (b.id, c.id)
        eventually(write_through_b, "another leader")
        eventually(write_through_b, "a write without the full member")
        check(full.is_running() and written(full) is not None, "the full member does not serve reads")
        os.unlink(disk / "filler")
        eventually(lambda: written(full) >= acknowledged, "the member to catch up")
        eventually(lambda: write(full, "own"), "a write of the member")


def revisions_keep_their_order_when_the_clocks_differ(folder):
    with Cluster(folder, 2, chain=False) as cluster:
        slow = cluster.add(environment=shifted_clock(folder, -86400))
        write(slow, "before")
        weir(slow.api, "cluster", "transfer", "c")
        write(cluster.members[0], "after")
        head = cluster.sync()
        times = [[t["time"] for t in member.api.get("/api/v1/events", **{"from": 0}, limit=500)["items"]
                  if t["revision"] <= head] for member in cluster.members]
        check(times[0] == times[1] == times[2] == sorted(times[0]), f"{times}")


def a_removed_member_is_a_stranger(folder):
    with Cluster(folder, 3, chain=False) as cluster:
        a, b, c = cluster.members
        c.kill()
        weir(a.api, "cluster", "remove", "c")
        write(b, "secret")
        c.start().wait_exit()
        check("was removed from its cluster" in c.tail() and written(a) == {"secret"}, f"a stranger takes part: {c.tail()}")
        check([peer["name"] for peer in a.peers()["items"]] == ["a", "b"], "it is a member again")


def a_member_behind_the_compacted_journal_copies_the_records(folder):
    with Cluster(folder, 0, "--journal", "1h", chain=False) as cluster:
        clock = shifted_clock(folder, 0)
        a, b, c, late = (cluster.add(environment=clock) for _ in range(4))
        late.kill()
        write(a, "old")
        (folder / "offset").write_text("7200")
        write(b, "b")
        write(a, "a")
        b.kill()
        c.kill()
        # A member compacts at its start. Without a leader, the late member can only ask for the journal.
        a.restart()
        eventually(lambda: is_compacted(a.api), "the compaction")
        late.start()
        check(late.wait_exit() == 1 and "Start it again" in late.tail(), late.tail())
        b.restart()
        check(written(late.restart()) == {"old", "a", "b"}, "the copy is incomplete")
        write(late, "new")
        check(weir(late.api, "store", "check")[0], "the copy is damaged")
        cluster.sync()
        check(written(a) == written(late), "the members differ")


run_tests([a_leader_with_a_full_disk_is_replaced_and_catches_up, revisions_keep_their_order_when_the_clocks_differ,
           a_removed_member_is_a_stranger,
           a_member_behind_the_compacted_journal_copies_the_records])
