#!/usr/bin/env python3
"""The ways in which bytes and entries get into a node share one upload path and one service."""
import pathlib

from estuary_client import Estuary
from harness import run_tests
from pinning_service_test import same
from usage_test import MIB, data, user_on_node

BUCKET = "/api/v1/collections/bucket"


def a_body_larger_than_the_window_gets_one_cid_through_every_api(folder: pathlib.Path) -> None:
    body = data(1, 9 * MIB + 1)
    with user_on_node(folder) as (node, ann):
        cid = ann.api.upload("file", {"": body})["cid"]
        same(ann.api.request("PUT", f"{BUCKET}/data?path=plain", body)["cid"], cid)
        same(ann.s3("PUT", "/bucket/s3", body).expect(200).headers["x-amz-meta-cid"], cid)
        same(Estuary(node.api.base, ann.token).add("file", body)["cid"], cid)
        same(ann.kubo("add", files={"file": body}, cid_version=1, chunker=f"size-{MIB}")[0]["Hash"], cid)
        same(ann.s3("GET", "/bucket/s3").expect(200).body == body, True)


def the_operations_on_several_entries_work_over_http(folder: pathlib.Path) -> None:
    with user_on_node(folder) as (_, ann):
        content = ann.api.upload("file", {"": b"bytes"})["id"]
        entries = [{"path": path, "content": content} for path in "ab"]
        same(ann.api.post(f"{BUCKET}/link-many", {"entries": entries}), {"entries": 2})
        copy = {"source": "a", "path": "c", "replaceMetadata": True, "contentType": "text/plain"}
        same(ann.api.post(f"{BUCKET}/copy-one", copy)["metadata"], {"content-type": "text/plain"})
        removed = ann.api.post(f"{BUCKET}/remove-many", {"entries": [{"path": "a"}, {"path": "b", "etag": "other"}]})
        same([item["code"] for item in removed["items"]], ["none", "precondition"])
        same(ann.s3("GET", "/bucket").texts("Contents/Key"), ["b", "c"])


if __name__ == "__main__":
    run_tests([a_body_larger_than_the_window_gets_one_cid_through_every_api, the_operations_on_several_entries_work_over_http])
