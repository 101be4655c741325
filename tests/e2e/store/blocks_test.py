#!/usr/bin/env python3
"""Unpinned blocks and single DAG nodes over the HTTP API."""
import json
import pathlib
import random
import urllib.error
from typing import Any

from support.harness import Api, check, devnet_node, run_tests
from support.ipfs.ipld import DAG_CBOR, DAG_PB, RAW, block, car, cbor_link, directory, text


def status_of(api: Api, method: str, path: str, token: str = "", body: bytes | None = None) -> int:
    try:
        api.request(method, "/api/v1" + path, body, {"Authorization": f"Bearer {token}"} if token else {}, raw=True)
        return 200
    except urllib.error.HTTPError as refusal:
        return refusal.code


def as_user(api: Api, token: str, method: str, path: str, body: Any = None) -> Any:
    return api.request(method, "/api/v1" + path, body, {"Authorization": f"Bearer {token}"})


def unpinned_blocks_are_readable_by_their_owner_until_collected(folder: pathlib.Path) -> None:
    leaves = {f"leaf{i}".encode(): block(RAW, random.Random(i).randbytes(1 << 20)) for i in range(7)}
    absent = block(RAW, b"absent")
    tree = directory({**leaves, b"absent": absent})
    note = block(DAG_CBOR, b"\xa1\x61a\x81" + cbor_link(tree[0]))
    root, first = text(note[0]), text(leaves[b"leaf0"][0])
    with devnet_node(folder) as (node, api, _):
        alice, bob = (api.post("/api/v1/tokens", {"name": name})["token"] for name in ("alice", "bob"))
        archive = car([note[0]], [note, tree, *leaves.values()])
        imported = as_user(api, alice, "POST", "/blocks/car", archive)
        check((imported["roots"], imported["blocks"]) == ([root], 9), f"imported {imported}")
        check(status_of(api, "POST", "/blocks/car", bob, archive[:-1] + b"x") >= 400, "a damaged CAR was accepted")
        check(status_of(api, "DELETE", "/blocks", bob) == 200, "bob cannot delete his blocks")

        node.stop()
        check(node.start().wait_ready(), node.tail())
        api = Api(node.addresses["api"])
        top = as_user(api, alice, "GET", f"/dag/{root}/")
        check(json.loads(top["value"]) == {"a": [{"/": text(tree[0])}]}, f"the node is {top}")
        check(top["links"] == [{"name": "a/0", "cid": text(tree[0])}], f"the node is {top}")
        page = as_user(api, alice, "GET", f"/dag/{root}/a/0?offset=1&limit=2")
        check((page["kind"], page["linkCount"], [link["name"] for link in page["links"]])
              == ("directory", 8, ["leaf0", "leaf1"]), f"the folder is {page}")
        check(status_of(api, "GET", f"/dag/{root}/a/0/absent", alice) == 404, "a missing block was found")
        check(api.request("GET", f"/api/v1/blocks/{first}", raw=True) == leaves[b"leaf0"][1], "the block differs")

        # Bob's node links to Alice's block, first as an unpinned block and then as the bytes of his own file.
        bait = directory({b"x": leaves[b"leaf0"]})
        check(as_user(api, bob, "POST", "/blocks?codec=dag-pb", bait[1])["cid"] == text(bait[0]), "the CID differs")
        check(status_of(api, "GET", f"/dag/{text(bait[0])}/x", bob) == 404, "a link exposes another owner's block")
        upload = as_user(api, bob, "POST", "/uploads", {"name": "bait"})["id"]
        as_user(api, bob, "PUT", f"/uploads/{upload}/files/", bait[1])
        as_user(api, bob, "POST", f"/uploads/{upload}/commit", {})
        check(status_of(api, "GET", f"/dag/{text(block(DAG_PB, bait[1])[0])}/x", bob) == 404, "a file exposes it")
        check(status_of(api, "DELETE", f"/blocks/{first}", bob) == 404, "bob deleted another owner's block")

        check(status_of(api, "DELETE", f"/blocks/{first}", alice) == 200, "alice cannot delete her block")
        check(status_of(api, "GET", f"/blocks/{first}", alice) == 404, "a deleted block is readable")
        kept = text(leaves[b"leaf1"][0])
        api.post("/api/v1/pins", {"cid": kept})
        api.post("/api/v1/store/gc")
        check(status_of(api, "GET", f"/blocks/{root}") == 404, "garbage collection left an unpinned block")
        check(status_of(api, "GET", f"/blocks/{kept}") == 200, "garbage collection took a pinned block")
        check(api.post("/api/v1/store/check")["whole"], "the store is damaged")


if __name__ == "__main__":
    run_tests([unpinned_blocks_are_readable_by_their_owner_until_collected])
