#!/usr/bin/env python3
"""A node that is killed at each durable step of the collections service keeps its data, and the step can be repeated."""
import pathlib

from support.accounts.usage import crash, stored_blocks, user_on_node
from support.checks import same
from support.clients.estuary import Estuary
from support.harness import run_tests
from support.ipfs import ipld
from support.ipfs.dags import raw_path
from support.polling import eventually_strict
from support.servers.stubs import gateway
from support.values import data_of

BUCKET = "/api/v1/collections/bucket"


def objects_and_parts_survive_a_crash(folder: pathlib.Path) -> None:
    with user_on_node(folder) as (node, ann):
        crash(node, "object.before_commit", lambda: ann.s3("PUT", "/bucket/lost", data_of(1, 1000)))
        ann.s3("GET", "/bucket/lost").expect(404, "NoSuchKey")
        same((stored_blocks(node), ann.used()), (0, 0))

        crash(node, "collection.edited", lambda: ann.s3("PUT", "/bucket/kept", data_of(2, 1000)))
        same(stored_blocks(node), 1)
        same(ann.s3("GET", "/bucket/kept").expect(200).body, data_of(2, 1000))

        crash(node, "multipart.begun", lambda: ann.begin("/bucket/parts"))
        [upload] = ann.s3("GET", "/bucket", uploads="").texts("Upload/UploadId")
        same(ann.part("/bucket/parts", upload, data_of(3, 1000)), 200)
        crash(node, "multipart.part_added", lambda: ann.part("/bucket/parts", upload, data_of(4, 1000)))
        same(ann.used(), 2000)
        ann.api.post(f"{BUCKET}/uploads/{upload}/complete?path=parts", {"parts": 1})
        same(ann.s3("GET", "/bucket/parts").expect(200).body, data_of(4, 1000))

        crash(node, "collection.pinned", lambda: ann.api.post(f"{BUCKET}/commit", {}))
        root = ann.api.post(f"{BUCKET}/commit", {})["cid"]
        same([pin["cid"] for pin in ann.api.get("/api/v1/pins")["items"]], [root])

        ann.api.request("DELETE", f"{BUCKET}?force=true")
        eventually_strict(lambda: stored_blocks(node) == 0, "no crash has left a block behind")


def a_fetched_content_is_linked_after_a_crash(folder: pathlib.Path) -> None:
    block = ipld.block(ipld.RAW, data_of(1, 1000))
    with gateway({raw_path(block): block[1]}) as (url, _), user_on_node(folder, "--fetch-gateways", url) as (node, ann):
        pin = {"cid": ipld.text(block[0]), "name": "fetched", "meta": {"collection": ann.api.get(BUCKET)["id"]}}
        crash(node, "collection.before_link",
              lambda: Estuary(node.api.base, ann.token)("POST /content/add-ipfs", pin, status=202))
        eventually_strict(lambda: ann.s3("GET", "/bucket/fetched").body == block[1], "the entry exists")


if __name__ == "__main__":
    run_tests([objects_and_parts_survive_a_crash, a_fetched_content_is_linked_after_a_crash])
