#!/usr/bin/env python3
"""The ways in which bytes and entries get into a node share one upload path and one service."""
import pathlib

from support.accounts.usage import user_on_node
from support.checks import same
from support.clients.estuary import Estuary
from support.harness import run_tests
from support.values import MIB, data_of

BUCKET = "/api/v1/collections/bucket"


def a_body_larger_than_the_window_gets_one_cid_through_every_api(folder: pathlib.Path) -> None:
    body = data_of(1, 9 * MIB + 1)
    with user_on_node(folder) as (node, ann):
        cid = ann.api.upload("file", {"": body})["cid"]
        same(ann.api.request("PUT", f"{BUCKET}/data?path=plain", body)["cid"], cid)
        same(ann.s3("PUT", "/bucket/s3", body).expect(200).headers["x-amz-meta-cid"], cid)
        same(Estuary(node.api.base, ann.token).add("file", body)["cid"], cid)
        same(ann.kubo("add", files={"file": body}, cid_version=1, chunker=f"size-{MIB}")[0]["Hash"], cid)
        same(ann.s3("GET", "/bucket/s3").expect(200).body == body, True)


def an_object_has_the_dag_of_an_upload_at_each_size_boundary(folder: pathlib.Path) -> None:
    def dag_of(content: dict) -> list:
        return [content[field] for field in ("cid", "size", "dagSize", "blocks", "files")]

    with user_on_node(folder) as (_, ann):
        for body in [data_of(size, size) for size in (0, 4096, MIB // 8, MIB // 8 + 1, MIB, MIB + 1)] + [bytes(3 * MIB)]:
            path = f"joined-{len(body)}"
            upload = f"{BUCKET}/uploads/" + ann.api.post(f"{BUCKET}/uploads", {"path": path})["id"]
            for number, part in enumerate((body[:MIB], body[MIB:]), 1):
                ann.api.request("PUT", f"{upload}/parts/{number}?path={path}", part)
            entries = [ann.api.post(f"{upload}/complete?path={path}", {"parts": 2}),
                       ann.api.request("PUT", f"{BUCKET}/data?path=plain-{len(body)}", body)]
            expected = dag_of(ann.api.upload("file", {"": body}))
            same([dag_of(ann.api.get("/api/v1/contents/" + entry["content"])) for entry in entries], [expected] * 2)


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
    run_tests([a_body_larger_than_the_window_gets_one_cid_through_every_api, an_object_has_the_dag_of_an_upload_at_each_size_boundary,
               the_operations_on_several_entries_work_over_http])
