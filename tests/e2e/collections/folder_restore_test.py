#!/usr/bin/env python3
"""Restoring a folder inside its collection, and the cost of all that an owner keeps."""
import pathlib

from support.accounts.users import create, key_of
from support.checks import problem_of, refused, same
from support.contents.versions import Files
from support.harness import check, devnet_node, run_tests, weir
from support.polling import eventually


def a_folder_is_restored_as_new_versions(folder: pathlib.Path) -> None:
    with devnet_node(folder) as (_, api, _):
        files = Files(create(api, "ann"), versions=True)

        def restore(**request: object) -> list[int]:
            done = files.api.post(f"{files.base}/revert", {"path": "docs", **request})
            return [done["restored"], done["deleted"]]

        content = files.put("docs-outside", b"many")["content"]
        files.api.post(f"{files.base}/link-many", {"entries": [{"path": f"docs/many/{n}", "content": content} for n in range(501)]})
        then = files.put("docs/changed", b"first", "&mode=384")["modified"]
        eventually(lambda: files.put("clock", b"")["modified"] > then, "a later time")
        files.put("docs/changed", b"second")
        files.put("docs/newer", b"newer")
        files.delete("docs/many&recursive=1")
        files.delete("docs-outside")
        same((restore(), files.read("docs/changed"), files.read("docs/many/500")), ([501, 0], b"second", b"many"))
        same([restore(asOf=then), restore(asOf=then), restore(asOf=then, deleteNewer=True)], [[1, 0], [0, 0], [0, 1]])
        same([files.history(path) for path in ("docs/changed", "docs/newer", "docs-outside")],
             [[b"first", b"second", b"first"], [None, b"newer"], [None, b"many"]])
        same(files.versions(path="docs/changed", exact=1)[0]["mode"], 0o600)

        refused(400, files.api, "POST", f"{files.route}/revert", {"deleteNewer": True})
        refused(404, create(api, "bob"), "POST", f"/collections/{files.change(versions=False)['id']}/revert", {})
        refused(409, files.api, "POST", f"{files.route}/revert", {})


def an_append_only_key_cannot_block_a_restore(folder: pathlib.Path) -> None:
    with devnet_node(folder) as (_, api, _):
        ann = create(api, "ann")
        files, key = Files(ann, versions=True), key_of(ann, level="append")
        content = [files.put(path, path.encode())["content"] for path in "abc"][1]
        Files(key, "junk", versions=True)
        for start in range(0, 4095, 819):  # a content can have 4,096 paths
            key.post("/api/v1/collections/junk/link-many", {"entries": [{"path": str(start + n), "content": content} for n in range(819)]})
        key.request("DELETE", f"{files.base}/entries?all=1")
        problem = problem_of(lambda: key.post(f"{files.base}/revert", {}))
        same((problem["code"], problem["value"], files.paths()), ("too-large", "b", ["a", "c"]))
        check("2 restored, 0 deleted, 1 failed" in problem["detail"], problem)
        same((ann.post(f"{files.base}/revert", {})["restored"], files.read("b")), (1, b"b"))
        oldest = files.versions(path="b", exact=1)[-1]["version"]
        ann.post(f"{files.base}/copy-one", {"path": "b", "source": "b", "sourceVersion": oldest})


def a_path_beyond_the_quota_holds_back_no_other(folder: pathlib.Path) -> None:
    with devnet_node(folder) as (_, api, _):
        files, long_path = Files(create(api, "ann"), versions=True), "b" * 1000  # only a long entry counts in the quota
        for path in ("a", long_path, "c"):
            files.put(path, path.encode())
            files.delete(path)
        api.request("PATCH", "/api/v1/users/ann", {"quota": api.get("/api/v1/users/ann")["usedBytes"] + 100})
        problem = problem_of(lambda: files.api.post(f"{files.base}/revert", {}))
        same((problem["code"], files.paths()), ("disk-full", ["a", "c"]))


def the_cost_is_divided_among_the_owners(folder: pathlib.Path) -> None:
    with devnet_node(folder) as (_, api, _):
        ann, bob, idle = (create(api, name) for name in ("ann", "bob", "idle"))
        kept = Files(ann, versions=True)
        written = [files.put("a", bytes([n]) * 10_000) for n, files in enumerate((kept, kept, Files(bob, versions=True)))]
        eventually(lambda: all(Files(api).state_of(each) == "in_bucket" for each in written), "the bucket")
        weir(api, "bucket", "close", "global")
        eventually(lambda: all(Files(api).state_of(each) == "active" for each in written), "the deals")
        total, *shares = (int(who.get("/api/v1/cost")["cost"]) for who in (api, ann, bob, idle))
        check(total > 0, "the deals cost nothing")
        same(shares, [2 * total // 3, total // 3, 0])


if __name__ == "__main__":
    run_tests([an_append_only_key_cannot_block_a_restore, a_path_beyond_the_quota_holds_back_no_other,
               a_folder_is_restored_as_new_versions, the_cost_is_divided_among_the_owners])
