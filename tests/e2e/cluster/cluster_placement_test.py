#!/usr/bin/env python3
"""Placement follows the settings: regions, a raised --replication, rebalancing and expiry."""
import pathlib

from support.cluster.blocks import pin_blocks, settled
from support.cluster.pins import cluster
from support.harness import check, run_tests
from support.polling import eventually_strict

QUICK = ("--metric-interval", "200ms")


def a_region_gets_its_copies_back(folder: pathlib.Path) -> None:
    with cluster(folder, 0, *QUICK, "--replication", 2, "--failure-grace", "1s") as c:
        a, _, far = (c.add("--member-tags", f"region={region}") for region in ("eu", "eu", "us"))
        pin_blocks(a, 6)
        far.process.kill()
        settled(a, without=far.id)
        far.start()
        eventually_strict(lambda: all(far.id in o["holders"] for o in settled(a)), "both regions have every pin")


def a_raised_replication_applies_to_data_without_a_number(folder: pathlib.Path) -> None:
    with cluster(folder, 2, *QUICK, "--replication", 1) as c:
        a = c.members[0]
        default, fixed = a.put(1), a.put(2)
        a("cluster", "pin", "add", default, "--meta", "k=v", "--wait")
        a("cluster", "pin", "add", fixed, "--replication", 1, "--wait")
        content = a.api.upload("file", {"file": b"content"})["cid"]
        for member in c.members:
            member.process.stop()
            member.process.arguments[member.process.arguments.index("--replication") + 1] = "2"
            member.start()
        eventually_strict(lambda: len(a.holders(default)) == len(a.holders(content)) == 2, "they have two copies")
        check(a.status(fixed)["objects"][0]["replicationMax"] == 1, "a pin lost its own number of copies")
        check(a.api.get(f"/api/v1/cluster/pins/{default}")["metadata"] == {"k": "v"}, "the pin has other metadata")


def rebalancing_fills_an_empty_member(folder: pathlib.Path) -> None:
    with cluster(folder, 2, *QUICK, "--replication", 1) as c:
        a, b = c.members
        pin_blocks(a, 24)
        check(all(o["holders"] == [a.id] for o in a.objects()), "the pins did not stay where their blocks were")
        b("cluster", "rebalance")
        eventually_strict(lambda: {tuple(o["holders"]) for o in settled(a)} == {(a.id,), (b.id,)}, "both have a share")


def a_lasting_pin_ends_an_expiry(folder: pathlib.Path) -> None:
    with cluster(folder, 1) as c:
        a = c.members[0]
        cid = a.put(1)
        a("cluster", "pin", "add", cid, "--expires-in", "1h", "--wait")
        a("pin", "add", cid)
        check(not a.api.get(f"/api/v1/cluster/pins/{cid}")["expires"], "the pin still expires")


if __name__ == "__main__":
    run_tests([a_region_gets_its_copies_back, a_raised_replication_applies_to_data_without_a_number,
               rebalancing_fills_an_empty_member, a_lasting_pin_ends_an_expiry])
