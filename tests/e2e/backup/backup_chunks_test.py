#!/usr/bin/env python3
"""Content-defined chunks for the large files of new backups."""
import hashlib
import os
import pathlib

from support.checks import same
from support.harness import check, run_tests, weir
from support.node.jobs import back_up
from support.values import MIB
from support.warm.large_files import NAME, LargeFiles, large_files


def cid_of(path: pathlib.Path, *options: str) -> str:
    return weir(None, "cid", path, *options)[0]["cid"]


def chunkers(files: LargeFiles, name: str) -> dict[str, str]:
    """Checks that `weir cid` gives the CID of each entry, with the chunker that this records."""
    found = {}
    for entry in files.api.everything(f"/api/v1/collections/{name}/entries"):
        found[entry["path"]] = entry.get("chunker", "")
        same(entry["cid"], cid_of(files.source / entry["path"], *(["--chunker", entry["chunker"]] if "chunker" in entry else [])))
    return found


def only_large_files_of_new_backups_get_other_cids(folder: pathlib.Path) -> None:
    with large_files(folder) as files:
        files.splice("large", 0, 0, 8 * MIB, 1)
        files.splice("small", 0, 0, 8 * MIB - 1, 2)
        fixed = {"large": "", "small": ""}
        back_up(files.api, files.source, NAME)
        same(chunkers(files, NAME), {"large": "buzhash", "small": ""})
        weir(files.api, "sync", files.source, "synced")
        same(chunkers(files, "synced"), fixed)
        same(weir(files.api, "add", files.source / "large")[0]["cid"], cid_of(files.source / "large"))
        weir(files.api, "collection", "create", "older")
        back_up(files.api, files.source, "older")
        same(chunkers(files, "older"), fixed)

        files.node.arguments = [word if word != "--data-reduction" else "--no-data-reduction" for word in files.node.arguments]
        files.node.restart()
        back_up(files.api, files.source, "later")
        same(chunkers(files, "later"), fixed)


def files_of_one_block_share_a_commit_and_keep_their_cids_and_etags(folder: pathlib.Path) -> None:
    sizes = [1, 65536, 65537, *range(200_000, 200_012), MIB, MIB + 1]
    with large_files(folder) as files:
        data = {f"{size:08}": files.splice(f"{size:08}", 0, 0, size, size) for size in sizes}
        back_up(files.api, files.source, NAME)
        same(chunkers(files, NAME), dict.fromkeys(data, ""))
        entries = list(files.api.everything(f"/api/v1/collections/{NAME}/entries"))
        same({entry["path"]: entry["etag"] for entry in entries}, {name: hashlib.md5(each).hexdigest() for name, each in data.items()})
        ids = {entry["content"] for entry in entries if 65536 < entry["size"] <= MIB}
        changes = files.api.get("/api/v1/events?kind=content.stored&from=1&limit=1000")["items"]
        revisions = {each["revision"] for each in changes if any(event["subject"] in ids for event in each["events"])}
        check(len(revisions) == 1, f"the files of one block were committed at the revisions {revisions}")


def an_unchanged_file_is_neither_stored_again_nor_downloaded(folder: pathlib.Path) -> None:
    with large_files(folder) as files:
        data = files.splice("dump", 0, 0, 9 * MIB, 1)
        files.night()
        first = files.entry("dump")
        files.offload()
        served = files.traffic("bytesServed")
        os.utime(files.source / "dump", (1e9, 1e9))
        back_up(files.api, files.source, NAME)
        same(files.entry("dump")["content"], first["content"])
        (files.source / "dump").rename(files.source / "moved")
        back_up(files.api, files.source, NAME)
        os.utime(files.source / "moved", (2e9, 2e9))
        weir(files.api, "sync", files.source, NAME)
        same((files.entry("moved")["content"], chunkers(files, NAME)), (first["content"], {"moved": "buzhash"}))
        files.await_safe()
        weir(files.api, "verify", NAME, files.source)
        check((more := files.traffic("bytesServed") - served) < len(data) // 2, f"{more} bytes were downloaded")  # checks fetch some
        check(files.read(first) == data, "the file has other bytes")
        files.splice("moved", 5 * MIB, 1, 1, 2)
        weir(files.api, "verify", NAME, files.source, expect=1)


if __name__ == "__main__":
    run_tests([only_large_files_of_new_backups_get_other_cids, files_of_one_block_share_a_commit_and_keep_their_cids_and_etags,
               an_unchanged_file_is_neither_stored_again_nor_downloaded])
