#!/usr/bin/env python3
"""Answers that come from counts equal those that come from reading every file."""
import collections
import pathlib

from support.contents.small_files import archive_node, make_safe, sync, write_small_files
from support.harness import Api, check, run_tests, weir
from support.polling import eventually


def summary_of(api: Api, name: str) -> dict:
    found = api.get(f"/api/v1/resolve?name={name}&cost=true&names=true")["summary"]
    paths = api.get(f"/api/v1/contents/{found.pop('example')}")["paths"]
    check(any(path["name"] == name.split("/")[0] for path in paths), "the example is not in the collection")
    del found["asOf"], found["keptUntil"]  # they move with the chain's head
    found["names"].pop("keptUntil", None)
    return found


def totals_agree(api: Api) -> bool:
    contents = list(api.everything("/api/v1/contents", removed="true"))
    listed = collections.Counter(each["state"] for each in contents)
    counted = {state: total["count"] for state, total in api.get("/api/v1/summary")["byState"].items() if total["count"]}
    return counted == listed and all(
        [each["id"] for each in api.everything("/api/v1/contents", state=state)]
        == [each["id"] for each in contents if each["state"] == state] for state in listed)


def compare(api: Api, name: str = "files") -> dict:
    """All files are in the folder `all`, whose summary reads each of them."""
    eventually(lambda: summary_of(api, name) == summary_of(api, name + "/all"), "the counts to equal the files")
    eventually(lambda: totals_agree(api), "the totals and filters to equal the listing")
    return summary_of(api, name)


def counts_follow_the_files(folder: pathlib.Path) -> None:
    source = folder / "source"
    write_small_files(source / "all", 60)
    with archive_node(folder) as node:
        api = node.api
        sync(api, source)
        check(compare(api)["names"]["waiting"] >= 60, "the names do not wait for deals")
        make_safe(api)
        check(compare(api)["names"]["recoverable"], "the name list does not count")
        weir(api, "offload", "files/all/album-0/photo-1.jpg", json_lines=False)
        api.post("/api/v1/collections/files/copy", {"from": "all/album-0/photo-2.jpg", "to": "all/copy.jpg"})
        found = compare(api)
        check((found["files"], found["contents"] - found["local"]) == (61, 1), found)
        check(found["names"]["examples"] == ["all/copy.jpg"], found)

        api.post("/api/v1/collections", {"name": "other"})
        last = max(each["content"] for each in api.everything("/api/v1/collections/files/entries", path="all/album-0"))
        api.post("/api/v1/collections/other/entries", {"path": "all/linked", "content": last})
        check(compare(api, "other")["contents"] == 1, "the collection counts the whole group")

        weir(api, "add", source / "all/album-0/photo-3.jpg", "--name", "alone")
        check([each["name"] for each in api.everything("/api/v1/contents", standalone="true")] == ["alone"], "other contents")
        api.request("DELETE", "/api/v1/collections/files/entries?path=all/album-0/photo-4.jpg")
        node.stop()
        after = compare(node.restart().api)
        check(after["files"] == 60, "an old version counts as a file")
        check(abs(int(after["cost"]) + int(after["oldVersionsCost"]) - int(found["cost"])) <= 1, "the old version has no cost")


if __name__ == "__main__":
    run_tests([counts_follow_the_files])
