#!/usr/bin/env python3
"""Many small files share a request and a transaction, and each is stored or refused as if it had come alone."""
import json
import pathlib
import urllib.parse
from typing import Any

from support.accounts.usage import crash, stored_blocks, user_on_node
from support.checks import refused, same
from support.harness import DEADLINE, Api, check, devnet_node, run_tests, same_trees, weir, write_tree
from support.node.faults import run_weir
from support.polling import eventually_strict
from support.servers.told_node import ID, command, node_that, say
from support.values import data_of

BUCKET = "/api/v1/collections/bucket"
MAX_FILE = 128 << 10
Files = list[tuple[str, bytes]]


def body_of(files: Files, **attributes: object) -> bytes:
    listed = [{"path": path, "size": len(content), **attributes} for path, content in files]
    return json.dumps(listed).encode() + b"\n" + b"".join(content for _, content in files)


def put_batch(api: Api, files: Files, query: str = "", **attributes: object) -> list[dict[str, Any]]:
    return api.request("PUT", f"{BUCKET}/batch{query}", body_of(files, **attributes))["items"]


def stored_files(api: Api) -> dict[str, bytes]:
    return {entry["path"]: api.request("GET", f"{BUCKET}/data?path={urllib.parse.quote(entry['path'])}", raw=True)
            for entry in api.everything(f"{BUCKET}/entries", recursive=1)}


def a_file_of_a_batch_equals_one_that_came_alone(folder: pathlib.Path) -> None:
    attributes = {"mtime": "5.25", "mode": 0o640, "contentType": "text/plain"}
    files = [("empty", b""), ('new\nline "ü"', b"a\nb"), ("largest", data_of(1, MAX_FILE))]
    with devnet_node(folder) as (_, api, watch):
        def view(path: str) -> list[object]:
            entry = api.get(f"{BUCKET}/entry", path=path)
            content = api.get(f"/api/v1/contents/{entry['content']}")
            watch.wait_for(lambda e: e["kind"] == "entry.stored" and e["fields"] == {"path": path, "content": content["id"]})
            first, second, *_ = [e for _, e in watch.events() if content["id"] in (e["subject"], e["fields"].get("content"))]
            return [first["kind"], first["fields"], second["kind"], len(content["id"]), bool(entry["lockedUntil"]),
                    *(entry[key] for key in ("cid", "etag", "size", "metadata", "mode")),
                    *(content[key] for key in ("name", "cid", "dagSize", "copies", "owner"))]

        api.post("/api/v1/collections", {"name": "bucket", "versions": True, "copies": 3})
        outcomes = put_batch(api, files, **attributes)
        same(stored_files(api), dict(files))
        for (path, content), outcome in zip(files, outcomes, strict=True):
            entry, batched = api.get(f"{BUCKET}/entry", path=path), view(path)
            same(outcome, {"code": "none", **{key: entry[key] for key in ("content", "cid", "etag", "version")}})
            api.request("PUT", f"{BUCKET}/data?" + urllib.parse.urlencode({"path": path, "overwrite": 1, **attributes}), content)
            same(batched, view(path))
        api.post(f"{BUCKET}/put-many", {"files": [{"path": "twice", "size": 1}] * 2, "data": b"12".hex(), "overwrite": True})
        same((stored_files(api)["twice"], len(api.get(f"{BUCKET}/versions", path="twice", exact=1)["items"])), (b"2", 2))


def each_file_has_its_own_outcome(folder: pathlib.Path) -> None:
    with user_on_node(folder, quota=100_000) as (node, ann):
        first, last = data_of(1, 60_000), data_of(2, 30_000)
        files = [("a", first), ("a", first), ("", b"x"), ("nul\0", b"x"), ("p" * 1025, b"x"), ("large", bytes(MAX_FILE + 1)),
                 ("over quota", data_of(3, 60_000)), ("z", last)]
        same([item["code"] for item in put_batch(ann.api, files)],
             ["none", "already-exists", "invalid-path", "invalid-path", "too-large", "too-large", "disk-full", "none"])
        node.api.post("/api/v1/store/gc")
        same((stored_files(ann.api), ann.used()), ({"a": first, "z": last}, 90_000))
        put_batch(ann.api, [("a", b"1"), ("a", b"22"), ("z", b"22")], "?overwrite=1")
        same((stored_files(ann.api), ann.used()), ({"a": b"22", "z": b"22"}, 2))
        ann.api.request("DELETE", f"{BUCKET}?force=true")
        eventually_strict(lambda: stored_blocks(node) == 0, "no refused file has left a block behind")


def a_malformed_batch_stores_nothing(folder: pathlib.Path) -> None:
    good = body_of([("a", b"1"), ("b", b"2")])
    with user_on_node(folder) as (node, ann):
        for body in (b"", b"[]", b"{}\n", b"[1]\n", good[:-1], good + b"3", b'[{"path":"a","size":-1}]\n',
                     body_of([("a", b"1")], mode=1 << 20), body_of([("a", b"1")], colour="red")):
            refused(400, ann.api, "PUT", "/collections/bucket/batch", body)
        for files in ([("a", b"")] * 1001, [("a", bytes(MAX_FILE))] * 17, [("p" * 1100, b"")] * 1000):
            refused(413, ann.api, "PUT", "/collections/bucket/batch", body_of(files))
        foreign = node.api.post("/api/v1/collections", {"name": "foreign"})["id"]
        refused(404, ann.api, "PUT", f"/collections/{foreign}/batch", good)
        refused(404, ann.api, "POST", f"/collections/{foreign}/put-many", {"files": [{"path": "a"}]})
        same((put_batch(ann.api, []), stored_files(ann.api), stored_blocks(node)), ([], {}, 0))


def a_batch_survives_a_kill_at_each_step(folder: pathlib.Path) -> None:
    files = [(f"file-{number}", data_of(number, 1000)) for number in range(20)]
    with user_on_node(folder) as (node, ann):
        for point, expected in (("object.before_sync", []), ("object.before_commit", []), ("collection.edited", files),
                                ("object.after_commit", files)):
            crash(node, point, lambda: put_batch(ann.api, [*files, ("file-0", b"refused")]))
            node.api.post("/api/v1/store/gc")
            same((stored_files(ann.api), ann.used()), (dict(expected), 1000 * len(expected)))
            check(node.api.post("/api/v1/store/check", {})["whole"], f"the store is damaged after {point}")
            ann.api.request("DELETE", f"{BUCKET}/entries?all=true")
            eventually_strict(lambda: stored_blocks(node) == 0, f"{point} has left no block behind")


def sync_and_folder_jobs_commit_hundreds_of_files_at_once(folder: pathlib.Path) -> None:
    source = folder / "source"
    files = {f"d{number % 7}/{number}": data_of(number, MAX_FILE if number < 20 else number) for number in range(1100)}
    write_tree(source, {**files, "large": data_of(1, MAX_FILE + 1)})
    with devnet_node(folder) as (_, api, watch):
        weir(api, "sync", source, "synced")
        weir(api, "queue", "set", "inbox", "--kind", "folder", "--source", source, "--target", "watched")
        watch.wait_for(lambda e: e["kind"] == "queue.done" and "Stored 1101 files" in e["fields"]["message"])
        revisions = [revision for revision, e in watch.events() if e["kind"] == "entry.stored"]
        check(len(revisions) == 2202 and len(set(revisions)) <= 10, f"{len(revisions)} files in {len(set(revisions))} transactions")
        for name in ("synced", "watched"):
            weir(api, "get", name, "-o", folder / name)
            check(same_trees(source, folder / name), f"{name} differs")


def sync_names_the_files_beyond_the_quota(folder: pathlib.Path) -> None:
    write_tree(folder / "source", {"a": b"a", "big": data_of(1, 50_000), "z": b"z"})
    with user_on_node(folder, quota=10_000) as (node, ann):
        done = run_weir("sync", folder / "source", "bucket", "--json", "--api", node.api.base, "--token", ann.token)
        [failed] = json.loads(done.stdout)["failed"]
        check(done.returncode == 1 and failed["path"].endswith("big") and "quota" in failed["message"], f"{done}")
        same(stored_files(ann.api), {"a": b"a", "z": b"z"})


def sync_sends_single_files_where_batches_are_refused(folder: pathlib.Path) -> None:
    write_tree(folder / "source", {"a": b"a", "b": b"b"})
    for refusal in (say({"code": "not-found"}, 404), say("a reverse proxy's page", 413)):
        with node_that({("GET", f"/collections/{ID}/entries"): say({"items": []}), ("GET", "/collections/files"): say({"id": ID}),
                        ("PUT", f"/collections/{ID}/batch"): refusal, ("PUT", f"/collections/{ID}/data"): say({}, 201)}) as node:
            said, _ = command(node, "sync", folder / "source", "files", "--json").communicate(timeout=DEADLINE)
            same(json.loads(said), {"files": 2, "bytes": 2, "unchanged": 0})
            same(sum("/data?" in path for _, path in node.asked), 2)


if __name__ == "__main__":
    run_tests([a_file_of_a_batch_equals_one_that_came_alone, each_file_has_its_own_outcome, a_malformed_batch_stores_nothing,
               a_batch_survives_a_kill_at_each_step, sync_and_folder_jobs_commit_hundreds_of_files_at_once,
               sync_names_the_files_beyond_the_quota, sync_sends_single_files_where_batches_are_refused])
