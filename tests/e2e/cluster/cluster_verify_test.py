#!/usr/bin/env python3
"""A copy counts only when a live member has just verified it: releases, removals, acknowledgements and scrubs."""
import pathlib

from support.checks import problem_of
from support.cluster.blocks import SIZE, block_of, damage, files_with, pin
from support.cluster.pins import cluster
from support.harness import Api, check, run_tests
from support.ipfs.swarm import swarm_node
from support.polling import eventually_strict

QUICK = ("--metric-interval", "200ms")


def a_damaged_copy_is_repaired_before_another_is_released(folder: pathlib.Path) -> None:
    with cluster(folder, 2, *QUICK) as c:
        a, b = c.members
        fewer, pinned = pin(a, 1), pin(a, 2)
        content = a.api.upload("file", {"file": block_of(3)})["cid"]
        for seed in (1, 2, 3):
            damage(b, block_of(seed))
        a("cluster", "pin", "add", fewer, "--replication", 1, "--member", "b")
        eventually_strict(lambda: a.id not in a.holders(fewer), "a released one copy")
        check(files_with(b, block_of(1)), "fewer replicas left only the damaged one")
        a("cluster", "drain", "a")
        eventually_strict(lambda: a.id not in a.holders(pinned) | a.holders(content), "a is drained")
        check(files_with(b, block_of(2)) and files_with(b, block_of(3)), "the drain left only damaged copies")


def blocks_outlive_a_damaged_piece(folder: pathlib.Path) -> None:
    with cluster(folder, 1, *QUICK, "--replication", 2) as c:
        a, full = c.members[0], c.add("--disk-limit", "1KiB")
        c.add("--role", "api")
        a("bucket", "create", "b", "--count", 1)
        (folder / "file").write_bytes(block_of(1))
        content = a("add", folder / "file", "--bucket", "b")[-1]
        piece = eventually_strict(lambda: a.api.get(f"/api/v1/contents/{content['id']}")["pieces"], "it is packed")[0]
        eventually_strict(lambda: any(o["cid"] == piece and o["holders"] == [a.id] for o in a.objects()), "only a has the piece")
        eventually_strict(lambda: len(files_with(a, block_of(1))) == 1, "the piece replaces the loose block")
        damage(a, block_of(1))
        a("cluster", "drain", full.id)  # one copy of the piece is now as many as there can be
        a("cluster", "drain", c.members[2].id)
        a.watch.wait_for(lambda e: e["kind"] in ("replica.failed", "allocation.removed") and e["fields"]["cid"] in (
            piece, content["cid"]) and e["fields"].get("member", a.id) == a.id)
        check(a.api.request("GET", f"/api/v1/contents/{content['id']}/data/", raw=True) == block_of(1), "it is lost")


def a_removal_needs_a_verified_copy_on_a_live_member(folder: pathlib.Path) -> None:
    with cluster(folder, 4, *QUICK) as c:
        a, _, third, fourth = c.members
        pin(third, 1, "--replication", 2, "--member", "c", "--member", "d")

        def refusal() -> str:
            return problem_of(lambda: a.api.request("DELETE", f"/api/v1/cluster/peers/{third.id}"))["detail"]

        damage(fourth, block_of(1))
        check("could verify" in refusal(), "the removal did not ask the other holder")
        eventually_strict(lambda: files_with(fourth, block_of(1)) and len(a.objects()[0]["holders"]) == 2, "the copy is repaired")
        fourth.process.kill()
        check("only copy" in refusal(), "a copy on a dead member counted")
        fourth.start()
        eventually_strict(lambda: a.health()[fourth.id]["state"] == "healthy", "it is back")
        a("cluster", "remove", "c")


def writes_are_acknowledged_with_verified_copies(folder: pathlib.Path) -> None:
    with cluster(folder, 2, *QUICK, "--ipfs-proxy", "127.0.0.1:0") as c, swarm_node(folder / "source") as source:
        a, b = c.members
        cid = a.put(1, SIZE)
        a("pin", "add", cid)
        damage(b, block_of(1))
        a("pin", "add", cid)
        check(files_with(b, block_of(1)), "a repeated pin counted the damaged copy")
        damage(b, block_of(1))
        a.api.upload("same", {"same": block_of(1)})
        check(files_with(b, block_of(1)), "an upload counted a damaged block that was there before")

        proxy = Api(a.process.addresses["ipfsProxy"])
        proxied = a.put(2, SIZE)
        proxy.request("POST", f"/api/v0/pin/add?arg={proxied}", raw=True)
        check(len(a.holders(proxied)) == 2, "the IPFS proxy acknowledged one copy")

        (folder / "file").write_bytes(block_of(3))
        remote = source("add", folder / "file", "--public")[-1]["cid"]
        fetch = a.api.post("/api/v1/fetches", {"cid": remote, "origins": [source.address], "content": {}})
        check(a.ended(fetch)["state"] == "done", "the fetch failed")
        kinds = [e["kind"] for _, e in a.watch.events() if e["subject"] in (fetch["id"], f"content/{fetch['id']}")]
        check(kinds[:kinds.index("fetch.done")].count("replica.stored") == 2, f"the fetch was done too early: {kinds}")


def a_scrub_repairs_pins_contents_and_pieces(folder: pathlib.Path) -> None:
    with cluster(folder, 2, *QUICK, "--scrub-interval", "1s", "--scrub-rate", "8MiB") as c:
        a, b = c.members
        pin(a, 1)
        a.api.upload("file", {"file": block_of(2)})
        a("bucket", "create", "b", "--count", 1)
        (folder / "file").write_bytes(block_of(3))
        a("add", folder / "file", "--bucket", "b")
        eventually_strict(lambda: [path.suffix for path in files_with(b, block_of(3))] == [".plain"],
                          "the piece has replaced the blocks")
        for seed in (1, 2, 3):
            damage(b, block_of(seed))
        for seed in (1, 2, 3):
            eventually_strict(lambda seed=seed: files_with(b, block_of(seed)), f"copy {seed} is repaired")
        eventually_strict(lambda: all(len(o["holders"]) == 2 for o in a.objects()), "all copies count again")


def a_slow_scrub_gives_way_to_a_release(folder: pathlib.Path) -> None:
    with cluster(folder, 2, *QUICK, "--scrub-interval", "1s", "--scrub-rate", "1B/s") as c:
        a, b = c.members
        cid = pin(a, 1)
        b.process.stop()
        b.start()  # at one byte per second, its scrub now stays in this block
        a("cluster", "drain", "a")
        eventually_strict(lambda: a.holders(cid) == {b.id}, "a is drained")


if __name__ == "__main__":
    run_tests([a_damaged_copy_is_repaired_before_another_is_released, blocks_outlive_a_damaged_piece,
               a_removal_needs_a_verified_copy_on_a_live_member, writes_are_acknowledged_with_verified_copies,
               a_scrub_repairs_pins_contents_and_pieces, a_slow_scrub_gives_way_to_a_release])
