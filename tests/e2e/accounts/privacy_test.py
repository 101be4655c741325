#!/usr/bin/env python3
"""What owners learn about each other from shared pieces, from FFS and from errors."""
import base64
import json
import random
import urllib.error

from support.accounts.users import As, create
from support.checks import failure
from support.clients.ffs_tenant import COLD, HOT, Tenant, refused
from support.cluster.fixture import Cluster
from support.datasets.services import advance_until, folder_handler, serving
from support.harness import Api, check, devnet_node, run_tests, weir
from support.ipfs import ipld
from support.node.faults import small_disk

NEUTRAL = "bafkqaaa"


def store_in_deals(api, watch, contents):
    """Closes the bucket of the contents, and waits for their deals."""
    assigned = [watch.wait_for(lambda e, c=c: e["kind"] == "content.assigned" and e["subject"] == c["id"]) for c in contents]
    api.post(f"/api/v1/buckets/{assigned[0]['fields']['bucket']}/close")
    for content in contents:
        watch.wait_for(lambda e, content=content: e["kind"] == "content.active" and e["subject"] == content["id"])


def everything_shown(user, content):
    """All that the user is told about the content's piece and deals, and the bytes in its proof."""
    piece = user.get(f"/api/v1/contents/{content['id']}")["pieces"][0]
    deal = user.get("/api/v1/deals", piece=piece)["items"][0]
    paths = ["/api/v1/pieces", f"/api/v1/pieces/{piece}", "/api/v1/deals", f"/api/v1/deals/{deal['uuid']}", "/api/v1/events",
             "/api/v1/summary", "/api/v1/buckets", f"/api/v1/contents/{content['id']}/explain",
             f"/deals/info/{deal['id']}", f"/deals/proposal/{deal['proposal']}",
             f"/deals/status/{deal['provider']}/{deal['proposal']}"]
    proof = user.get(f"/api/v1/contents/{content['id']}/proof")["proofs"][0]
    shown = [base64.b64decode(part["data"][1:] + "==") for part in proof.get("place", {}).get("shown", [])]
    return b"".join([*(user.request("GET", path, raw=True) for path in paths), *shown]), proof


def check_hidden(told, contents, secrets):
    for content in contents:
        binary = base64.b32decode(content["cid"][1:].upper() + "======")
        check(content["cid"].encode() not in told and binary not in told, "another owner's CID is shown")
    check(not any(secret in told for secret in secrets), "another owner's bytes are shown")


def a_shared_piece_has_a_neutral_label_and_separate_segments(folder):
    with devnet_node(folder) as (_, api, watch):
        alice, bob = create(api, "alice"), create(api, "bob")
        secrets, hers, his = [b"secret of alice %d" % i for i in range(3)], [], []
        for i, secret in enumerate(secrets):
            hers.append(alice.upload("a", {"": secret}, copies=1))
            his.append(bob.upload("b", {"": b"bob %d" % i}, copies=1))
        store_in_deals(api, watch, hers + his)
        check([p["root"] for p in api.everything("/api/v1/pieces")] == [NEUTRAL], "the root names a content")
        check({d["label"] for d in api.everything("/api/v1/deals")} == {NEUTRAL}, "a label names a content")
        told, proof = everything_shown(bob, his[1])
        check_hidden(told, hers, secrets)
        check(b"bob 1" in told, "the proof lacks the owner's own bytes")
        (folder / "proof.json").write_text(json.dumps(proof))
        weir(None, "piece", "verify", folder / "proof.json")


def a_content_that_joins_another_owners_segment_shows_nothing_of_it(folder):
    with devnet_node(folder) as (_, api, watch):
        alice, bob, carol = create(api, "alice"), create(api, "bob"), create(api, "carol")
        files = [b"secret %d" % i for i in range(3)]
        hers = [alice.upload("a", {"": data}, copies=1) for data in files]
        store_in_deals(api, watch, hers)
        deal = alice.get("/api/v1/deals")["items"][0]
        common = next(i for i, content in enumerate(hers) if content["cid"] != deal["label"])
        check(deal["label"] in [c["cid"] for c in hers], "the only owner does not see her label")
        check("place" in everything_shown(alice, hers[common])[1], "the only owner gets no full proof")
        twin = bob.upload("b", {"": files.pop(common)}, copies=1)
        del hers[common]
        store_in_deals(api, watch, [twin])
        check([p["cid"] for p in bob.everything("/api/v1/pieces")] == [deal["piece"]], "the content did not join the piece")
        told, proof = everything_shown(bob, twin)
        check_hidden(told, hers, files)
        (folder / "proof.json").write_text(json.dumps(proof))
        weir(None, "piece", "verify", folder / "proof.json")
        check("place" in api.get(f"/api/v1/contents/{twin['id']}/proof")["proofs"][0], "the operator gets no full proof")
        check(failure(carol.request, "GET", f"/deals/info/{deal['id']}", None, None, True)[0] == 403, "a stranger reads the deal")


def a_tenant_takes_only_its_own_and_public_data(folder):
    with devnet_node(folder) as (_, api, watch):
        alice, tenant, other = create(api, "alice"), Tenant(api, "a"), Tenant(api, "b")
        private = alice.upload("tree", {"a": b"private a", "b": b"private b"}, copies=1)
        of_operator = api.upload("tree", {"a": b"shared a", "b": b"shared b"}, copies=1)
        store_in_deals(api, watch, [private, of_operator])
        inner, shared = (api.get(f"/api/v1/contents/{c['id']}/files")["entries"][0]["cid"] for c in (private, of_operator))
        deal = api.get("/api/v1/deals")["items"][0]
        for cid in (private["cid"], of_operator["cid"], NEUTRAL):
            refused("forbidden", tenant.push, cid, HOT, importDeals=[deal["id"]])
        for cid in (private["cid"], inner, of_operator["cid"], shared, other.stage(b"staged")):
            for config in (HOT, COLD):
                tenant.failed(tenant.push(cid, config, override=True), "not-found")
        public = api.upload("public", {"": b"public"})["cid"]
        api.post("/api/v1/public-roots", {"cid": public})
        for cid, data in ((public, b"public"), (tenant.stage(b"staged"), b"staged")):
            tenant.done(tenant.push(cid, HOT, override=True))
            check(tenant.data(cid) == data, "public data, or its own")
        alice.request("DELETE", f"/api/v1/contents/{private['id']}")
        tenant.failed(tenant.push(private["cid"], HOT, override=True), "not-found")


def deal_elsewhere(other, url, folder, blocks, aggregate):
    """The other node makes a deal for a piece with these blocks, labelled with the first. Returns the deal's path."""
    root = ipld.text(blocks[0][0])
    file = folder / f"{root}.car"
    file.write_bytes(ipld.car([blocks[0][0]], blocks))
    if aggregate:
        (folder / "first.car").write_bytes(ipld.car([], [ipld.block(ipld.RAW, b"another segment")]))
        piece = weir(None, "piece", "aggregate", folder / "first.car", file, "-o", file := folder / f"{root}.piece")[0]
    else:
        piece = weir(None, "commp", file)[0]
    deal = other.post("/api/v1/deals", {"provider": "f01000", "pieceCid": piece["pieceCid"], "pieceSize": piece["pieceSize"],
                                        "dataCid": root, "url": f"{url}/{file.name}", "verified": False})
    return f"/api/v1/deals/{deal['uuid']}"


def check_unreadable(user, gateway, content, path, private):
    """The private block is at `path` in the user's content."""
    by_id = f"/api/v1/contents/{content['id']}"
    for api, target in ((user, f"{by_id}/data/{path}"), (user, f"{by_id}/dag"), (user, f"/api/v1/blocks/{private}"),
                        (As(gateway, user.token), f"/ipfs/{private}"),
                        (As(gateway, user.token), f"/ipfs/{content['cid']}/{path}")):
        try:
            answer = api.request("GET", target, raw=True)
        except urllib.error.HTTPError as error:
            check(error.code < 500, f"{target}: {error.code}")
        else:
            check(False, f"{target} returns {answer}")


def an_imported_deal_gives_only_the_blocks_of_its_piece(folder):
    secret, own = ipld.block(ipld.RAW, b"secret of alice"), ipld.block(ipld.RAW, b"own " * 100)
    dags = [[ipld.directory({name: secret, b"own": own}), own] for name in (b"in-car", b"in-aggregate")]
    dags.append([ipld.directory({b"own": own}), own])
    roots, private = [ipld.text(dag[0][0]) for dag in dags], ipld.text(secret[0])
    thaw = {"hot": {"enabled": True, "allowUnfreeze": True}, "cold": {"enabled": False}}
    with Cluster(folder, 0) as chain, serving(folder_handler(folder)) as url:
        node, other = chain.node("node").restart(), chain.node("other").restart().api
        chain.control.post("/devnet/fund", {"address": other.post("/api/v1/wallets", {"name": "default"})["addr"], "amount": "9FIL"})
        deals = [deal_elsewhere(other, url, folder, dag, i > 0) for i, dag in enumerate(dags)]
        advance_until("the deals", lambda: all(other.get(deal)["state"] == "active" for deal in deals), chain.control, 20)
        check(create(node.api, "alice").upload("a", {"": secret[1]})["cid"] == private, "the upload has another CID")
        tenant = Tenant(node.api)
        user, gateway = As(node.api, tenant.made["token"]), Api(node.addresses["gateway"])
        jobs = [tenant.push(root, thaw, importDeals=[other.get(deal)["id"]]) for root, deal in zip(roots, deals, strict=True)]
        ends = [tenant.wait(job) for job in jobs]
        for root, path, end in zip(roots, ("in-car", "in-aggregate"), ends, strict=False):
            [content] = [c for c in user.everything("/api/v1/contents") if c["cid"] == root]
            check_unreadable(user, gateway, content, path, private)
            check(end["err"]["code"] == "corrupt", f"the piece lacks a block, but the job is {end}")
            refused("precondition", tenant.get, f"/cids/{root}/cold/{path}")
            tenant.failed(tenant.push(root, HOT, override=True), "not-found")
        check(tenant.call("GET", f"{tenant.base}/cids/{roots[2]}/data/own", raw=True) == own[1], "the complete DAG")


def a_single_deal_gives_no_right_to_the_cid_that_it_names(folder):
    with devnet_node(folder) as (node, api, _), serving(folder_handler(folder)) as url:
        private, tenant = create(api, "alice").upload("a", {"": b"secret of alice"})["cid"], Tenant(api)
        user = As(api, tenant.made["token"])
        Api(node.addresses["devnet"]).post("/devnet/fund", {"address": tenant.get("")["wallet"], "amount": "9FIL"})
        (folder / "other").write_bytes(bytes(range(200)))
        user.post("/api/v1/deals", {"provider": "f01000", "pieceCid": weir(None, "commp", folder / "other")[0]["pieceCid"],
                                    "pieceSize": 256, "dataCid": private, "url": f"{url}/other", "carSize": 200, "verified": False})
        [content] = user.everything("/api/v1/contents")
        check_unreadable(user, Api(node.addresses["gateway"]), content, "", private)
        tenant.failed(tenant.push(private, HOT), "not-found")
        user.post("/api/v1/collections", {"name": "mine"})
        refused("precondition", user.request, "POST", "/api/v1/collections/mine/entries", {"path": "a", "content": content["id"]})


def a_full_disk_shows_its_path_only_to_the_operator(folder):
    """Only the blocks are on that disk, so the write itself fails. The disk account's earlier refusal names no path."""
    blocks = folder / "node/blocks"
    blocks.parent.mkdir()
    blocks.symlink_to(folder / "disk")
    with small_disk(folder, 32) as disk, devnet_node(folder) as (_, api, _):
        alice, large = create(api, "alice"), random.Random(1).randbytes(1 << 20)
        operator = As(api, api.post("/api/v1/tokens", {"name": "root", "admin": True})["token"])
        uploads = [who.post("/api/v1/uploads", {"name": "large"})["id"] for who in (alice, operator)]
        with open(disk / "ballast", "wb", buffering=0) as ballast:
            ballast.write(bytes(32 << 20))

        def finish(who, upload):
            who.request("PUT", f"/api/v1/uploads/{upload}/files/", large)
            who.post(f"/api/v1/uploads/{upload}/commit")

        told = [failure(finish, who, upload)[1] for who, upload in zip((alice, operator), uploads, strict=True)]
        (disk / "ballast").unlink()
        check(told[0]["code"] == "disk-full" and str(folder) not in str(told[0]), f"the user is told {told[0]}")
        check(str(folder) in str(told[1]), f"the operator is told {told[1]}")


if __name__ == "__main__":
    run_tests([a_shared_piece_has_a_neutral_label_and_separate_segments,
               a_content_that_joins_another_owners_segment_shows_nothing_of_it,
               a_tenant_takes_only_its_own_and_public_data, an_imported_deal_gives_only_the_blocks_of_its_piece,
               a_single_deal_gives_no_right_to_the_cid_that_it_names, a_full_disk_shows_its_path_only_to_the_operator])
