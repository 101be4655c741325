#!/usr/bin/env python3
"""Cluster pins: options, owners, ordinary pins in a cluster, and the audit."""
import pathlib
import random
from concurrent.futures import ThreadPoolExecutor

from support.accounts.users import As, create
from support.checks import refused
from support.cluster.pins import cluster
from support.harness import check, run_tests, test_tree, weir, write_tree
from support.ipfs.dags import raw_cid
from support.ipfs.swarm import swarm_node
from support.polling import eventually_strict


def pins_are_copied_changed_and_removed(folder: pathlib.Path) -> None:
    with cluster(folder, 3) as c, swarm_node(folder / "outside") as outside:
        a, b, third = c.members
        write_tree(folder / "tree", test_tree(1))
        root = outside("add", folder / "tree", "--public")[-1]["cid"]
        pin = b("cluster", "pin", "add", root, "--replication", 2, "--wait", "--origin", outside.address, "--name", "tree",
                "--meta", "team=red", "--member", "c")[0]
        check(len(pin["holders"]) == 2 and third.id in pin["holders"], f"the pin is {pin}")
        check(pin["master"] == b.id and pin["metadata"] == {"team": "red"} and pin["bytes"] > 500_000, f"the pin is {pin}")
        check(outside.process.stop() == 0, "the origin did not stop")
        for holder in pin["holders"]:
            check(c.by_id(holder).stored_blocks() == pin["blocks"], "a holder lacks blocks")
        two = b.status(root)["revision"]

        b("cluster", "pin", "add", root, "--replication", "all", "--wait")
        check(len(b("cluster", "status", root)[0]["holders"]) == 3, "`all` did not reach every member")
        b("cluster", "pin", "add", root, "--replication", 1, "--member", "a", "--name", "old", "--wait")
        eventually_strict(lambda: b.held_blocks() == third.held_blocks() == 0, "two members released their copies")
        check(b.holders(root) == {a.id}, f"the status is {b.status(root)}")

        new = b.put(1)
        updated = b("cluster", "pin", "update", root, new, "--unpin")[0]
        check(updated["holders"] == [a.id] and updated["name"] == "old" and updated["from"] == root, f"it is {updated}")
        check([p["cid"] for p in b("cluster", "pin", "ls")] == [new], "the old pin stays")
        eventually_strict(lambda: a.api.get("/api/v1/store")["loose"]["blocks"] == 0, "the old version is gone")

        audit = b("cluster", "audit", root, "--at", two)[0]
        check(set(audit["holders"]) == set(pin["holders"]), f"the audit is {audit}")
        reasons = [change["reason"] for change in audit["changes"]]
        check(reasons[0] == "it was pinned" and "enough other members have a copy" in reasons, f"they are {reasons}")
        now = b("cluster", "audit", root)[0]
        check(now["holders"] == [] and "it was unpinned" in [x["reason"] for x in now["changes"]], f"it is {now}")
        by_time = b("cluster", "audit", root, "--at", audit["time"])[0]
        check(by_time["revision"] >= two and by_time["time"] == audit["time"], f"by time it is {by_time}")
        check("HOLDERS" in weir(b.api, "cluster", "audit", root, json_lines=False), "there is no table")

        b("cluster", "pin", "add", new, "--expires-in", "1s")
        eventually_strict(lambda: not b("cluster", "pin", "ls"), "the pin expired")
        for status, wrong in ((409, {"replication": 4}), (400, {"replicationMin": 3, "replicationMax": 2}),
                              (400, {"replication": -2}), (400, {"expires": 1}), (404, {"members": ["nobody"]}),
                              (413, {"metadata": {"k": "v" * 20_000}}), (404, {"from": root})):
            refused(status, b.api, "POST", "/cluster/pins", {"cid": new, **wrong})
        check(not b("cluster", "pin", "ls"), "a refused pin was stored")


def pins_that_cannot_be_fetched_block_nothing(folder: pathlib.Path) -> None:
    with cluster(folder, 2, "--fetch-timeout", "1h") as c:
        a, b = c.members
        missing = [raw_cid(random.Random(100 + i).randbytes(1000)) for i in range(40)]
        for cid in missing:
            a.api.post("/api/v1/cluster/pins", {"cid": cid})
        check(len(a("cluster", "pin", "add", a.put(1), "--wait")[0]["holders"]) == 2, "the new pin has no copies")
        failed = eventually_strict(lambda: [o for o in a.objects() if o["state"] == "failed"], "a fetch gave way")[0]
        check(failed["holders"] == [] and failed["copies"][0]["problem"]["code"] == "timeout", f"it is {failed}")
        b.put(100 + missing.index(failed["cid"]))
        a("cluster", "recover", failed["cid"])
        eventually_strict(lambda: len(a.holders(failed["cid"])) == 2, "it was fetched after all")


def users_have_their_own_pins(folder: pathlib.Path) -> None:
    with cluster(folder, 3, "--fetch-timeout", "1s") as c:
        a, b, _ = c.members
        alice, eve = (As(a.api, a.api.post("/api/v1/tokens", {"name": name, "owner": name})["token"]) for name in ("alice", "eve"))
        root = alice.upload("secret", test_tree(2))["cid"]
        alice.post("/api/v1/cluster/pins", {"cid": root})
        eventually_strict(lambda: any(o["state"] == "replicated" and o["kind"] == "pin"
                                      for o in alice.get(f"/api/v1/cluster/status/{root}")["objects"]), "alice's pin has copies")
        for method, path in (("GET", "pins"), ("DELETE", "pins"), ("GET", "status"), ("GET", "audit")):
            refused(404, eve, method, f"/cluster/{path}/{root}")
        refused(404, eve, "DELETE", f"/cluster/pins/{root}?owner=alice")
        refused(403, eve, "POST", "/cluster/pins", {"cid": root, "mode": "direct"})
        check(eve.get("/api/v1/cluster/pins")["items"] == eve.get("/api/v1/cluster/status")["items"] == [], "eve sees it")

        eve.post("/api/v1/cluster/pins", {"cid": root})
        eventually_strict(lambda: eve.get(f"/api/v1/cluster/status/{root}")["objects"][0]["state"] == "failed", "eve's pin failed")
        for member in (a, b):
            refused(404, As(member.api, eve.token), "GET", f"/blocks/{root}")
        eve.request("DELETE", f"/api/v1/cluster/pins/{root}")
        check([p["owner"] for p in a("cluster", "pin", "ls")] == ["alice"], "the operator sees other pins")


def pins_count_for_quotas_and_end_with_their_owner(folder: pathlib.Path) -> None:
    with cluster(folder, 2) as c:
        a, b = c.members
        bob = create(a.api, "bob", quota=150_000)
        first, second = (a.put(seed, 100_000) for seed in (1, 2))
        for cid in (first, second):
            a("cluster", "pin", "add", cid, "--public", "--replication", 1, "--member", "a", "--wait")
        check(len(b.api.request("GET", f"/api/v1/blocks/{first}", raw=True)) == 100_000, "only a holder serves a pin")
        as_bob = ("--token", bob.token, "cluster", "pin", "add", "--replication", 1, "--member", "b", "--wait")
        check(a(*as_bob, first)[0]["holders"] == [b.id], "a public DAG was not copied from its holder")
        a(*as_bob, second, expect=1)
        eventually_strict(lambda: b.held_blocks() == 1, "the pin beyond the quota has no blocks")
        a.api.request("DELETE", "/api/v1/users/bob")
        eventually_strict(lambda: len(b("cluster", "pin", "ls")) == 2 and b.held_blocks() == 0, "the user's pins are gone")


def ordinary_pins_are_replicated(folder: pathlib.Path) -> None:
    with swarm_node(folder / "a") as alone:
        old = raw_cid(b"old")
        alone.api.request("POST", "/api/v1/blocks", b"old")
        alone("pin", "add", old, "--name", "old")
        alone("cluster", "pin", "add", old, expect=1)
    with cluster(folder, 2) as c:
        a, b = c.members
        eventually_strict(lambda: b("cluster", "pin", "ls") and len(b.holders(old)) == 2, "the old pin reached the new member")
        new = a.put(1)
        a("pin", "add", new)
        check(len(a.holders(new)) == 2, "the pin was acknowledged with one copy")
        check({p["cid"] for p in b("pin", "ls")} == {old, new}, "the other member lists other pins")
        b("pin", "rm", new)
        eventually_strict(lambda: b.held_blocks() == 1 and len(a("pin", "ls")) == 1, "the block is gone")
        a("pin", "add", new)  # at once, while this member may still be releasing it
        check(len(a.holders(new)) == 2, "the second pin has too few copies")


def concurrent_pins_get_their_own_answers_and_avoid_a_draining_member(folder: pathlib.Path) -> None:
    with cluster(folder, 3) as c:
        a, _, third = c.members
        roots = [raw_cid(bytes([number])) for number in range(40)]

        def pin(number: int) -> dict:
            return a.api.post("/api/v1/cluster/pins", {"cid": roots[number // 4], "name": str(number)})

        with ThreadPoolExecutor(32) as clients:  # four requests conflict over each CID
            made = list(clients.map(pin, range(4 * len(roots))))
        check([(p["cid"], p["name"]) for p in made] == [(roots[n // 4], str(n)) for n in range(len(made))], f"{made}")
        check(len(list(a.api.everything("/api/v1/cluster/pins"))) == len(roots), "pins are missing")

        a("cluster", "drain", "c")
        later = a.api.post("/api/v1/cluster/pins", {"cid": raw_cid(b"later")})
        check(len(later["allocations"]) == 2 and third.id not in later["allocations"], f"the pin is {later}")


if __name__ == "__main__":
    run_tests([pins_are_copied_changed_and_removed, pins_that_cannot_be_fetched_block_nothing, users_have_their_own_pins,
               pins_count_for_quotas_and_end_with_their_owner, ordinary_pins_are_replicated,
               concurrent_pins_get_their_own_answers_and_avoid_a_draining_member])
