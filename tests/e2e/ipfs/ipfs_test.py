#!/usr/bin/env python3
"""The IPFS network on loopback: peers, who gets which blocks, the pin queue, and trustless gateways."""
import pathlib
import random

from support.harness import CRASHED, check, run_tests, same_trees, test_tree, weir, write_tree
from support.ipfs import ipld
from support.ipfs.dags import NOWHERE, Block, import_dag, raw_path, small_dag
from support.ipfs.peers import await_peers, unknown_peer_id
from support.ipfs.swarm import SwarmNode, swarm_node
from support.servers.stubs import gateway
from support.values import Json


def add_tree(node: SwarmNode, folder: pathlib.Path, *options: str) -> Json:
    write_tree(folder, test_tree(folder.name, files=4, size=3000))
    return node("add", folder, *options)[0]


def car_path(block: Block) -> str:
    return f"/ipfs/{ipld.text(block[0])}?format=car&dag-scope=all"


def identity_and_peering_survive_a_restart(folder: pathlib.Path) -> None:
    with swarm_node(folder / "a") as a, swarm_node(folder / "b", "--bootstrap", a.address) as b:
        [shown] = b("swarm", "id")
        check(shown["addresses"] == [b.address] and shown["id"] == b.id, f"the node shows {shown}")
        await_peers(a, lambda s: [p["id"] for p in s["items"] if p["bytesReceived"] > 0] == [b.id])
        b("swarm", "connect", a.address)
        b("swarm", "disconnect", a.id)
        b("swarm", "connect", a.address.replace(a.id, unknown_peer_id()), expect=1)
        b("swarm", "connect", "nonsense", expect=1)
        b("peering", "add", a.address)
        b("peering", "stop")
    with swarm_node(folder / "a") as a, swarm_node(folder / "b") as again:
        check(again.id == b.id, "the peer id changed")
        peering = again.api.get("/api/v1/peering")
        check(not peering["running"] and [p["id"] for p in peering["items"]] == [a.id], f"the list is {peering}")
        again("peering", "rm", a.id)
        check(again("peering", "ls") == [], "the peer is still listed")
        again("peering", "rm", a.id, expect=1)
        again("peering", "add", a.address)
        again("peering", "start")
        await_peers(again, lambda s: [p["id"] for p in s["items"]] == [a.id])


def peers_get_only_what_is_public(folder: pathlib.Path) -> None:
    with (swarm_node(folder / "friend") as friend, swarm_node(folder / "a", "--allow-peers", friend.id) as a,
          swarm_node(folder / "b") as b, swarm_node(folder / "stranger", "--fetch-timeout", 2) as stranger):
        public, private = add_tree(a, folder / "public", "--public"), add_tree(a, folder / "private")
        [copy] = b("add", f"/ipfs/{public['cid']}", "--origin", a.address, "--name", "copy", "--copies", 2, "--public")
        check((copy["name"], copy["copies"], copy["dagSize"]) == ("copy", 2, public["dagSize"]), f"it became {copy}")
        b("get", copy["cid"], "-o", folder / "got")
        check(same_trees(folder / "public", folder / "got"), "other files arrived")
        friend("pin", "add", private["cid"], "--fetch", "--origin", a.address, "--wait")
        check([p["blocks"] for p in friend("pin", "ls")] == [private["blocks"]], "an allowed peer lacks private blocks")
        friend("pin", "add", copy["cid"], "--fetch", "--origin", b.address, "--wait")

        # Each of these is public at first. A pin keeps its blocks on the node after that has ended.
        dags = {name: small_dag(name) for name in ("removed", "unpinned", "withdrawn", "direct", "twice")}
        roots = {name: import_dag(a, folder / f"{name}.car", blocks) for name, blocks in dags.items()}
        a("public", "add", roots["removed"])
        a("pin", "add", roots["removed"])
        a("rm", roots["removed"])
        a("pin", "add", roots["unpinned"], "--public")
        a("pin", "rm", roots["unpinned"])
        a("public", "add", roots["withdrawn"])
        a("public", "rm", roots["withdrawn"])
        a("pin", "add", roots["direct"], "--direct", "--public")
        a("public", "add", roots["twice"])
        a("pin", "add", roots["twice"], "--public")
        a("rm", roots["twice"])
        check({r["cid"] for r in a("public", "ls")} == {public["cid"], roots["direct"], roots["twice"]}, "others are listed")

        sent = a.traffic("blocksSent")
        hidden = [private["cid"], roots["removed"], roots["unpinned"], roots["withdrawn"],
                  *(ipld.text(dags[name][3][0]) for name in ("removed", "unpinned", "withdrawn", "direct"))]
        for fetch in [stranger("pin", "add", cid, "--fetch", "--origin", a.address)[0] for cid in hidden]:
            check(stranger.ended(fetch)["problem"]["code"] == "timeout", f"a stranger got {fetch['cid']}")
        check(a.traffic("blocksSent") == sent, "private blocks were sent")
        check(stranger("store", "stat")[0]["packed"]["blocks"] == 0, "a failed fetch left blocks")
        b("pin", "add", ipld.text(dags["twice"][2][0]), "--fetch", "--wait")  # from a connected peer
        b("pin", "add", roots["direct"], "--direct", "--fetch", "--wait")
        check(a.traffic("blocksSent") >= sent + 3, "the blocks came from elsewhere")


def a_killed_fetch_resumes_and_missing_cids_block_no_other(folder: pathlib.Path) -> None:
    size = 24 << 20
    (folder / "large").write_bytes(random.Random(1).randbytes(size))
    with (swarm_node(folder / "a", "--share", "all") as a,
          swarm_node(folder / "b", "--fetch-timeout", 3600, WEIR_CRASH_AT="fetch.checkpoint") as b):
        root = a("add", folder / "large")[0]["cid"]
        missing = [b.api.post("/api/v1/fetches", {"cid": NOWHERE, "origins": [a.address]}) for _ in range(10)]
        fetch = b.api.post("/api/v1/fetches", {"cid": root, "origins": [a.address], "content": {"name": "large"}})
        check(b.process.wait_exit() == CRASHED, "the node did not reach a checkpoint")
        sent = a.traffic("bytesSent")
        b.process.start(WEIR_CRASH_AT="fetch.kept")
        check(b.process.wait_exit() == CRASHED, "the node did not finish the transfer")
        check(a.traffic("bytesSent") - sent < size, "the fetch started again from nothing")
        b.start()
        check(b.ended(fetch)["state"] == "done", "the fetch did not end")
        check(b.traffic("blocksReceived") == 0 and len(b("ls")) == 1, "the last step was not repeated exactly")
        b("get", root, "-o", folder / "copy")
        check((folder / "copy").read_bytes() == (folder / "large").read_bytes(), "other bytes arrived")

        check(len(b("pin", "ls")) == len(missing), "the running fetches are not listed")
        b("pin", "rm", NOWHERE)
        check([f["id"] for f in b.api.everything("/api/v1/fetches")] == [fetch["id"]], "cancelled fetches are left")
        b("pin", "add", NOWHERE, "--fetch")  # the node stops although this one runs


def gateways_are_verified_and_bounded(folder: pathlib.Path) -> None:
    whole, shuffled, forged = small_dag("whole"), small_dag("shuffled"), small_dag("forged")
    junk, large = ipld.block(ipld.RAW, b"junk"), ipld.block(ipld.RAW, bytes(5000))
    answers = {car_path(whole[0]): ipld.car([whole[0][0]], [*whole[:2], junk, *whole[2:]]),
               car_path(shuffled[0]): ipld.car([shuffled[0][0]], shuffled[::-1]),
               car_path(forged[0]): ipld.car([forged[0][0]], [*forged[:3], (forged[3][0], b"other bytes")]),
               raw_path(forged[3]): b"other bytes", raw_path(large): large[1],
               **{raw_path(block): block[1] for block in shuffled}}
    with gateway(answers) as (url, asked), swarm_node(folder / "a", "--max-fetch-size", "4kB", swarm=False) as a:
        check("swarm" not in a.process.addresses and not (folder / "a/swarm.key").exists(), "the swarm is on by default")
        a("pin", "add", NOWHERE, "--fetch", "--origin", f"/ip4/127.0.0.1/tcp/1/p2p/{unknown_peer_id()}", expect=1)
        a("pin", "add", NOWHERE, "--fetch", "--origin", url.replace("//", "//user:secret@"), expect=1)
        for block, code in ((forged[0], "not-found"), (large, "too-large")):
            [fetch] = a("pin", "add", ipld.text(block[0]), "--fetch", "--origin", url)
            check(a.ended(fetch)["problem"]["code"] == code, f"it ended as {a.ended(fetch)}")
        check([p["state"] for p in a("pin", "ls")] == ["failed"] * 2, "the failures are not listed")
        asked.clear()
        for dag in (whole, shuffled):
            [done] = a("pin", "add", ipld.text(dag[0][0]), "--fetch", "--origin", url, "--wait")
            check(done["blocks"] == 4, f"it ended as {done}")
        check(asked[:2] == [car_path(whole[0]), car_path(shuffled[0])], f"the requests were {asked}")
        check(weir(a.api, "cat", f"{ipld.text(shuffled[0][0])}/inner/second", json_lines=False) == "shuffled 2", "other bytes")
        a("pin", "add", ipld.text(junk[0]), expect=1)


def users_get_no_private_blocks_of_others(folder: pathlib.Path) -> None:
    secret, shared = small_dag("secret"), small_dag("shared")
    bait = ipld.directory({b"stolen": secret[0]})
    with (gateway({raw_path(bait): bait[1], car_path(shared[0]): ipld.car([shared[0][0]], shared)}) as (url, asked),
          swarm_node(folder / "a", "--devnet", "--private-origins", swarm=False) as a):
        ann, eve = (("--token", a.api.post("/api/v1/tokens", {"name": name})["token"]) for name in ("ann", "eve"))
        root = import_dag(a, folder / "secret.car", secret, *ann)
        (folder / "bait").write_bytes(bait[1])  # a file whose bytes are a node
        a("add", folder / "bait", "--public", *eve)
        for cid in (root, ipld.text(secret[3][0]), ipld.text(bait[0])):
            a("pin", "add", cid, *eve, expect=1)
            a("pin", "add", cid, "--direct", *eve, expect=1)
            a("pin", "add", cid, "--fetch", "--wait", "--origin", url, *eve, expect=1)
            a("public", "add", cid, *eve, expect=1)
        a("pin", "add", ipld.text(bait[0]), "--fetch", "--direct", "--origin", url, *eve, expect=1)
        check(a("pin", "ls", *ann) == [] and a("public", "ls", *ann) == [], "one user sees what another did")

        # A DAG that another user keeps in private is fetched like any other.
        import_dag(a, folder / "shared.car", shared, *ann)
        a("pin", "add", ipld.text(shared[0][0]), "--fetch", "--wait", "--origin", url, *eve)
        check(car_path(shared[0]) in asked, "the blocks came from the other user")

        # Packed blocks have no rows in the ledger.
        a("bucket", "close", "global")
        [content] = a.api.get("/api/v1/contents", cid=root)["items"]
        a.watch.wait_for(lambda e: e["kind"] == "content.active" and e["subject"] == content["id"])
        a("pin", "add", root, *eve, expect=1)
        a("pin", "add", ipld.text(secret[2][0]), *ann)
        a("public", "add", ipld.text(secret[2][0]), *ann)
        a("pin", "add", ipld.text(secret[3][0]), *eve)

        for other in a.api.everything("/api/v1/contents"):
            a.watch.wait_for(lambda e, wanted=other["id"]: e["kind"] == "content.active" and e["subject"] == wanted)
            a.api.post(f"/api/v1/contents/{other['id']}/offload")
        a.watch.wait_for(lambda e: e["kind"] == "piece.offloaded")
        asked.clear()
        for cid in (root, ipld.text(secret[1][0])):
            a.ended(a("pin", "add", cid, "--fetch", "--origin", url, *ann)[0])
        check(asked == [], f"the network was asked for a private content: {asked}")


def users_may_not_name_private_addresses(folder: pathlib.Path) -> None:
    with gateway({}) as (url, asked), swarm_node(folder / "a") as a, swarm_node(folder / "b", "--fetch-timeout", 1) as b:
        user = ("--token", b.api.post("/api/v1/tokens", {"name": "user"})["token"])
        for origin in (url, a.address):
            b("pin", "add", NOWHERE, "--fetch", "--origin", origin, *user, expect=1)
        check(b("pin", "ls") == [], "a refused fetch was queued")
        [fetch] = b("pin", "add", NOWHERE, "--fetch", "--origin", a.address.replace("/ip4/127.0.0.1", "/dns4/localhost"), *user)
        check(b.ended(fetch)["state"] == "failed" and a("swarm", "peers") == [] and asked == [], "a private address was dialed")


def fetches_count_for_quotas_and_end_with_their_owner(folder: pathlib.Path) -> None:
    small, large = ipld.block(ipld.RAW, bytes(600)), ipld.block(ipld.RAW, bytes(700))
    with (gateway({raw_path(block): block[1] for block in (small, large)}) as (url, _),
          swarm_node(folder / "a", "--fetch-gateways", url, "--fetch-timeout", 3600) as a):
        user = a.api.post("/api/v1/users", {"name": "ann", "quota": 1000})
        tenant = a.api.post("/api/v1/ffs/instances", {"name": "tenant"})
        a.api.request("PATCH", f"/api/v1/ffs/instances/{tenant['id']}", {"limits": {"bytes": 1000}})
        for token in (("--token", user["token"]), ("--token", tenant["token"])):
            a("pin", "add", ipld.text(small[0]), "--fetch", "--wait", "--public", *token)
            [fetch] = a("pin", "add", ipld.text(large[0]), "--fetch", *token)
            check(a.ended(fetch)["problem"]["code"] == "too-large", f"it ended as {a.ended(fetch)}")
            a("pin", "add", NOWHERE, "--fetch", *token)
        check(len(a("public", "ls")) == 2, "the pins are not public")
        a.api.request("DELETE", "/api/v1/users/ann")
        a.api.request("DELETE", f"/api/v1/ffs/instances/{tenant['id']}")
        a.watch.wait_for(lambda e: e["kind"] == "user.deleted")
        left = [item for name in ("fetches", "pins", "public-roots") for item in a.api.everything(f"/api/v1/{name}")]
        check(left == [], f"the deleted owners left {left}")


if __name__ == "__main__":
    run_tests([identity_and_peering_survive_a_restart, peers_get_only_what_is_public,
               a_killed_fetch_resumes_and_missing_cids_block_no_other, gateways_are_verified_and_bounded,
               users_get_no_private_blocks_of_others, users_may_not_name_private_addresses,
               fetches_count_for_quotas_and_end_with_their_owner])
