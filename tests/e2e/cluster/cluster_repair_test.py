#!/usr/bin/env python3
"""Repair and balance: failed, returning, new, draining, full and wiped members."""
import pathlib
import shutil

from support.cluster.blocks import pin_blocks, settled
from support.cluster.pins import cluster
from support.harness import check, run_tests
from support.polling import eventually_strict

QUICK = ("--replication", 2, "--metric-interval", "200ms")


def a_failed_member_is_replaced_and_takes_a_share_when_it_returns(folder: pathlib.Path) -> None:
    with cluster(folder, 3, *QUICK, "--failure-grace", "2s") as c:
        a, b, _ = c.members
        cids = pin_blocks(a, 16)
        before = a.status(cids[0])
        check(a.stored_blocks() == 16 and before["objects"][0]["master"] == a.id, f"the status is {before}")
        a.process.kill()
        b.watch.wait_for(lambda e: e["kind"] == "member.failed" and e["subject"] == a.id)
        for o in settled(b, without=a.id):
            check(len(o["holders"]) == 2 and a.id not in (*o["holders"], o["master"]), f"after the repair it is {o}")
        audit = b("cluster", "audit", cids[0], "--at", before["revision"])[0]
        check(a.id in audit["holders"] and "member a failed" in [x["reason"] for x in audit["changes"]], f"it is {audit}")
        a.start()
        eventually_strict(lambda: any(a.id in o["holders"] for o in settled(b)), "the member that returned has a share")
        check(all(len(o["holders"]) == 2 for o in settled(b)), "a copy was lost")


def a_short_outage_moves_nothing_and_a_wiped_store_is_refilled(folder: pathlib.Path) -> None:
    with cluster(folder, 3, *QUICK) as c:
        a, b, third = c.members
        pin_blocks(b, 6)
        before = {o["cid"]: set(o["allocations"]) for o in a.objects()}
        check(b.process.stop() == 0, "the member did not stop")
        a.watch.wait_for(lambda e: e["kind"] == "member.silent" and e["subject"] == b.id)
        eventually_strict(lambda: third.health()[b.id]["state"] == "silent", "it is suspected here too")
        late = third("cluster", "pin", "add", third.put(99), "--wait")[0]
        check(set(late["holders"]) == {a.id, third.id}, f"a new pin went to the silent member: {late}")
        shutil.rmtree(folder / "b" / "blocks")
        b.start()
        eventually_strict(lambda: b.stored_blocks() == 6, "the wiped store is refilled")
        after = {o["cid"]: set(o["allocations"]) for o in settled(a) if o["cid"] in before}
        check(after == before, "the outage moved pins")


def a_new_member_takes_its_share_and_a_draining_one_gives_it_up(folder: pathlib.Path) -> None:
    with cluster(folder, 2, *QUICK) as c:
        a, b = c.members
        pin_blocks(a, 30)
        new = c.add()
        eventually_strict(lambda: new.stored_blocks() >= 5, "the new member has a share")
        check(all(len(o["holders"]) == 2 for o in settled(a)), "the others did not give that up")
        a("cluster", "drain", b.id)
        eventually_strict(lambda: b.held_blocks() == 0, "the draining member is empty")
        check(all(set(o["holders"]) == {a.id, new.id} for o in settled(a)), "draining lost a copy")


def full_members_get_nothing_and_the_last_copy_stays(folder: pathlib.Path) -> None:
    with cluster(folder, 1, *QUICK) as c:
        a, full = c.members[0], c.add("--disk-limit", "10KiB")
        eventually_strict(lambda: 0 < a.health()[full.id]["freeBytes"] <= 10 << 10, "the limit is known")
        cid = a.put(1, 200_000)
        a("pin", "add", cid, expect=1)  # it is kept, but not acknowledged with one copy
        status = a.status(cid)["objects"][0]
        check(status["state"] == "degraded" and status["allocations"] == [a.id], f"it is {status}")
        a("cluster", "drain", a.id)
        eventually_strict(lambda: a.status(cid)["objects"][0]["master"] == full.id, "the master was reassigned")
        check(a.holders(cid) == {a.id} and full.stored_blocks() == 0, f"the status is {a.status(cid)}")
        roomy = c.add()
        eventually_strict(lambda: roomy.id in a.holders(cid), "the copy moved to the member with room")
        check(a.id in a.holders(cid), "a copy was deleted below the minimum")


def the_only_copy_survives_the_loss_of_the_local_tables(folder: pathlib.Path) -> None:
    with cluster(folder, 1) as c:
        a = c.members[0]
        pin_blocks(a, 3)
        check(a.process.stop() == 0, "the member did not stop")
        shutil.rmtree(folder / "a" / "records" / "local")
        a.start()
        a("store", "gc")
        a("cluster", "recover", a.objects()[0]["cid"])
        check(a.stored_blocks() == 3 and all(o["holders"] == [a.id] for o in a.objects()), f"there is {a.objects()}")


def copies_are_spread_over_regions(folder: pathlib.Path) -> None:
    with cluster(folder, 0, *QUICK) as c:
        a, _, far = (c.add("--member-tags", f"region={region}") for region in ("eu", "eu", "us"))
        pin_blocks(a, 10)
        check(far.stored_blocks() == 10, "both copies of a pin are in one region")


if __name__ == "__main__":
    run_tests([a_failed_member_is_replaced_and_takes_a_share_when_it_returns,
               a_short_outage_moves_nothing_and_a_wiped_store_is_refilled,
               a_new_member_takes_its_share_and_a_draining_one_gives_it_up,
               full_members_get_nothing_and_the_last_copy_stays,
               the_only_copy_survives_the_loss_of_the_local_tables, copies_are_spread_over_regions])
