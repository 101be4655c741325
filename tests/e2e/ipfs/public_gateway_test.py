#!/usr/bin/env python3
"""What a node serves to strangers: the gateway that fetches, subdomains, the denylist, and offloaded public blocks."""
import pathlib
import random

from support.clients.gateway import FETCHING, SITE, expect, get
from support.cluster.pins import cluster
from support.harness import check, devnet_node, run_tests, same_trees, weir
from support.ipfs import ipld
from support.ipfs.dags import import_dag, raw_cid, small_dag
from support.ipfs.peers import wait_until
from support.ipfs.routed_nodes import SWARM, add, providers
from support.ipfs.swarm import swarm_node
from support.node.backups import restore_onto_an_empty_disk, take_backup

LARGE = random.Random(1).randbytes(5 << 20)
# For nodes whose fetches must fail. On a busy machine the others can fail too, so the tests repeat those.
SHORT_TIMEOUT = ("--fetch-timeout", 1)
AS_STRANGER = {"Origin": "https://page.example"}


def the_gateway_fetches_only_when_told_and_keeps_a_cache(folder: pathlib.Path) -> None:
    with swarm_node(folder / "holder") as holder:
        root = add(holder.api, folder / "site", SITE | {"large": LARGE}, "--public")
        with swarm_node(folder / "plain", "--bootstrap", holder.address) as plain:
            expect(get(plain.process, f"/ipfs/{root}/a.css"), 404)
        with swarm_node(folder / "gateway", *FETCHING, "--gateway-domains", "gw.test") as node:
            node("swarm", "connect", holder.address)
            expect(get(node.process, f"/ipfs/{root}/large", Cache_Control="only-if-cached"), 412)
            expect(get(node.process, f"/ipfs/{root}/large"), 200, LARGE, Weir_Source="network")
            expect(get(node.process, f"/ipfs/{raw_cid(SITE['a.css'])}?format=raw"), 200, SITE["a.css"])
            expect(get(node.process, f"/ipfs/{root}/old/x.txt", Host="gw.test"), 301,
                   Location=f"http://{root}.ipfs.gw.test/old/x.txt")
            expect(get(node.process, "/old/x.txt", Host=f"{root}.ipfs.gw.test"), 302, Location="/docs/x.txt")
            expect(get(node.process, f"/ipfs/{root}/large", Cache_Control="only-if-cached", **AS_STRANGER), 200, LARGE)
            stored = node.api.get("/api/v1/store")
            check(stored["loose"]["blocks"] + stored["packed"]["blocks"] == 0, f"fetched blocks were stored: {stored}")


def the_fetching_gateway_gives_no_private_block(folder: pathlib.Path) -> None:
    """Neither one of its own node that a public block links to, nor one that a friendly peer gives to this node."""
    own, of_friend = ipld.block(ipld.RAW, b"own secret"), ipld.block(ipld.RAW, b"the friend's secret")
    bait = ipld.directory({b"own": own})
    with swarm_node(folder / "gateway") as node:
        gateway_id = node.id
        import_dag(node, folder / "own.car", [own])
    with (swarm_node(folder / "friend", "--allow-peers", gateway_id) as friend, swarm_node(folder / "stranger") as stranger,
          swarm_node(folder / "gateway", *FETCHING, *SHORT_TIMEOUT, "--allow-peers", friend.id) as node):
        import_dag(friend, folder / "friend.car", [of_friend])
        (folder / "bait").write_bytes(bait[1])
        stranger("add", folder / "bait", "--public")
        for peer in (friend, stranger):
            node("swarm", "connect", peer.address)
        wait_until(node.process, "the public block is fetched",
                   lambda: get(node.process, f"/ipfs/{ipld.text(bait[0])}?format=raw", **AS_STRANGER).body == bait[1])
        for path in (f"{ipld.text(bait[0])}/own", ipld.text(own[0]), ipld.text(of_friend[0])):
            expect(get(node.process, f"/ipfs/{path}", **AS_STRANGER), 504)
        expect(get(node.process, f"/ipfs/{ipld.text(own[0])}"), 200, own[1])


def another_host_gets_only_public_data(folder: pathlib.Path) -> None:
    with swarm_node(folder / "node", "--gateway-public", "--gateway-domains", "gw.test", swarm=False) as node:
        public, private = add(node.api, folder / "site", SITE, "--public"), add(node.api, folder / "secret", {"s": b"secret"})
        expect(get(node.process, f"/ipfs/{public}/a.css", Host="other.test"), 200, SITE["a.css"])
        for query in ("", "?format=raw"):
            expect(get(node.process, f"/ipfs/{private}/s{query}"), 200, b"secret")
            expect(get(node.process, f"/ipfs/{private}/s{query}", Host="other.test"), 403)
            expect(get(node.process, f"/ipfs/{private}/s{query}", Host="gw.test", Cookie="a=b"), 403)
            expect(get(node.process, f"/s{query}", Host=f"{private}.ipfs.gw.test"), 404)


def a_denied_cid_is_neither_served_nor_announced(folder: pathlib.Path) -> None:
    bad, good = raw_cid(b"bad"), raw_cid(b"good")
    (folder / "list").write_text("<html>Not found</html>\n")
    listeners = [word for name in ("--api", "--gateway", "--pieces") for word in (name, "127.0.0.1:0")]
    weir(None, "node", "--data", folder / "node", *listeners, "--denylist", folder / "list", expect=1, json_lines=False)
    (folder / "list").write_text(f"/ipfs/{bad}\n")
    (folder / "empty").touch()
    with (swarm_node(folder / "peer", *SHORT_TIMEOUT, "--denylist", folder / "empty") as peer,
          swarm_node(folder / "node", "--denylist", folder / "list", "--bootstrap", peer.address) as node):
        wait_until(peer.process, "the empty list is reported", lambda: "nothing is denied" in peer.process.log.read_text())
        root = add(node.api, folder / "files", {"bad": b"bad", "good": b"good"}, "--public")
        expect(get(node.process, f"/ipfs/{root}/bad"), 410)
        expect(get(node.process, f"/ipfs/{root}/good"), 200, b"good")
        wait_until(peer.process, "the node has joined", lambda: peer.api.get("/api/v1/routing")["localPeers"])
        wait_until(node.process, "the file is announced", lambda: providers(peer.api, good) == [node.id])
        node("routing", "provide", bad, expect=1)
        check(providers(peer.api, bad) == [], "the denied file was announced")
        wait_until(peer.process, "the other file is fetched",
                   lambda: peer.ended(peer.api.post("/api/v1/fetches", {"cid": good}))["state"] == "done")
        peer("pin", "add", bad, "--fetch", "--wait", "--origin", node.address, expect=1)
        node("get", root, "-o", folder / "copy")
        check(same_trees(folder / "files", folder / "copy"), "the owner cannot read its data")
        (folder / "list").write_text(f"{good}\n")
        wait_until(node.process, "the new list is in force", lambda: get(node.process, f"/ipfs/{root}/good").status == 410)
        expect(get(node.process, f"/ipfs/{root}/bad"), 200, b"bad")
        # The list becomes a link into another folder, where a new file is then renamed over its target.
        (folder / "lists").mkdir()
        (folder / "lists/current").write_text(f"{bad}\n")
        (folder / "list").unlink()
        (folder / "list").symlink_to("lists/current")
        wait_until(node.process, "the link is followed", lambda: get(node.process, f"/ipfs/{root}/bad").status == 410)
        (folder / "lists/next").write_text(f"{good}\n")
        (folder / "lists/next").rename(folder / "lists/current")
        wait_until(node.process, "the renamed list is in force", lambda: get(node.process, f"/ipfs/{root}/good").status == 410)


def denied_names_and_imported_lists_are_in_force(folder: pathlib.Path) -> None:
    with swarm_node(folder / "node") as node:
        root = add(node.api, folder / "site", {"a": b"a", "old/index.html": b"page", "photo1": b"1", "photo2": b"2"}, "--public")
        name = node("name", "publish", root)[0]["name"]

        def deny(*rules: str) -> dict:
            return node.api.request("PUT", "/api/v1/denylists/takedowns", {"data": "\n".join(rules).encode().hex()})
        taken = deny(f"/ipns/{name}/old/index.html", "a bad line", f"/ipfs/{root}/photo*", f"!/ipfs/{root}/photo2")
        check((taken["rules"], taken["badLines"]) == (3, 1), taken)
        for path, status in (("a", 200), ("old/", 410), ("photo1", 410), ("photo2", 200)):
            expect(get(node.process, f"/ipns/{name}/{path}"), status)
        deny(f"/ipns/{name}")
        for path in ("/a", "?format=ipns-record"):
            expect(get(node.process, f"/ipns/{name}{path}"), 410)
        expect(get(node.process, f"/ipfs/{root}/photo1"), 200)


def peers_get_offloaded_blocks_if_they_are_public(folder: pathlib.Path) -> None:
    with swarm_node(folder / "peer", *SHORT_TIMEOUT) as allowed, swarm_node(folder / "reader") as reader, \
            swarm_node(folder / "node", "--devnet", "--allow-peers", allowed.id) as node:
        public = add(node.api, folder / "public", {"large": LARGE, "small": b"small"}, "--public", "--copies", "2")
        private = add(node.api, folder / "private", {"secret": b"secret"}, "--copies", "2")
        node("bucket", "close", "global")
        for content in node.api.everything("/api/v1/contents"):
            node.watch.wait_for(lambda e, wanted=content["id"]: e["kind"] == "content.active" and e["subject"] == wanted)
            node.api.post(f"/api/v1/contents/{content['id']}/offload")
        node.watch.wait_for(lambda e: e["kind"] == "piece.offloaded")
        reader("add", f"/ipfs/{public}", "--origin", node.address)
        reader("get", public, "-o", folder / "copy")
        check(same_trees(folder / "public", folder / "copy"), "other files arrived")
        allowed("pin", "add", private, "--fetch", "--wait", "--origin", node.address, expect=1)
        check(not any(content["local"] for content in node.api.everything("/api/v1/contents")), "a content was restored")


def offloaded_public_blocks_are_served_after_a_restore(folder: pathlib.Path) -> None:
    with swarm_node(folder / "reader") as reader, devnet_node(folder, *SWARM) as (node, api, watch):
        root = add(api, folder / "public", {"a": b"a", "inner/b": b"b"}, "--public", "--copies", "2")
        weir(api, "bucket", "close", "global")
        watch.wait_for(lambda e: e["kind"] == "content.active")
        weir(api, "offload", root)
        weir(api, "queue", "set", "backup", "--target", folder / "backups")
        backup = take_backup(api, watch, folder / "backups")
        watch.close()
        restore_onto_an_empty_disk(node, backup, has_index=True)[1].close()
        reader("add", f"/ipfs/{root}", "--origin", node.addresses["swarm"][0])
        reader("get", root, "-o", folder / "copy")
        check(same_trees(folder / "public", folder / "copy"), "other files arrived")


def a_member_without_a_copy_serves_all_public_blocks(folder: pathlib.Path) -> None:
    with (swarm_node(folder / "reader", "--dht", "off") as reader,
          cluster(folder, 2, "--gateway-public", "--replication", 1, "--ack-replicas", 1) as made):
        dags = {name: small_dag(name) for name in ("bitswap", "gateway")}
        holder, other = made.members
        for blocks in dags.values():
            holder.api.request("POST", "/api/v1/blocks/car", ipld.car([blocks[0][0]], blocks))
            holder("cluster", "pin", "add", ipld.text(blocks[0][0]), "--replication", 1, "--member", holder.id, "--public", "--wait")
        wait_until(other.process, "the member knows the roots", lambda: len(other("public", "ls")) == len(dags))
        reader("pin", "add", ipld.text(dags["bitswap"][0][0]), "--fetch", "--wait", "--origin", other.address)
        for name, data in dags["gateway"]:
            expect(get(other.process, f"/ipfs/{ipld.text(name)}?format=raw", **AS_STRANGER), 200, data)
        check(other.stored_blocks() == 0, "the member has a copy")


if __name__ == "__main__":
    run_tests([the_gateway_fetches_only_when_told_and_keeps_a_cache, the_fetching_gateway_gives_no_private_block,
               another_host_gets_only_public_data, a_denied_cid_is_neither_served_nor_announced,
               denied_names_and_imported_lists_are_in_force,
               peers_get_offloaded_blocks_if_they_are_public, offloaded_public_blocks_are_served_after_a_restore,
               a_member_without_a_copy_serves_all_public_blocks])
