#!/usr/bin/env python3
"""What `weir sync` records comes back with `weir get`, and a download harms nothing that is there."""
import fcntl
import hashlib
import http.server
import os
import pathlib
import random
import shutil
import urllib.parse

from support.datasets.node import snapshot
from support.harness import DEADLINE, Api, check, devnet_node, run_tests, weir, write_tree
from support.node.faults import refused, run_weir
from support.servers.told_node import CID, ID, command, node_that, say


def attributes(top: pathlib.Path) -> dict[str, tuple[int, int]]:
    return {name: ((top / name).lstat().st_mode, (top / name).lstat().st_mtime_ns) for name in snapshot(top)}


def paths(api: Api) -> list[str]:
    return [entry["path"] for entry in api.everything("/api/v1/collections/files/entries", recursive=1)]


def put(api: Api, path: str, data: bytes, **more: object) -> None:
    api.request("PUT", "/api/v1/collections/files/data?" + urllib.parse.urlencode({"path": path, **more}), data)


def every_version_comes_back_with_modes_times_and_links(folder: pathlib.Path) -> None:
    source = folder / "source"
    write_tree(source, {"run.sh": b"#!/bin/sh\n", "private/key": b"secret", "old/photo": b"p" * 5000, "thing": b"a file"})
    (source / "link").symlink_to("run.sh")
    (source / "hollow").mkdir()
    for name, mode, mtime in (("run.sh", 0o750, 10**18 + 7), ("private/key", 0o600, -1_500_000_000), ("private", 0o700, 5)):
        (source / name).chmod(mode)
        os.utime(source / name, ns=(0, mtime))
    with devnet_node(folder) as (_, api, _watch):
        def sync() -> tuple[tuple[int, ...], int, object]:
            totals = tuple(weir(api, "sync", source, "files", "--versions", "--delete")[0].values())
            newest = max(version["modified"] for version in weir(api, "ls", "files", "--versions"))
            return totals, newest, (snapshot(source), attributes(source))

        first = sync()
        check(sync()[:2] == ((0, 0, 6, 0), first[1]), "a second run changes something")
        (source / "run.sh").chmod(0o700)
        (source / "old").rename(source / "new")
        (source / "thing").unlink()
        write_tree(source, {"thing/inside": b"folder"})
        (source / "link").unlink()
        (source / "link").symlink_to("hollow")
        second = sync()
        check(second[0] == (3, 12, 3, 1), f"a moved file or a new mode sends bytes: {second[0]}")
        for number, (_, time, expected) in enumerate((first, second)):
            out = folder / f"back{number}"
            weir(api, "get", f"files@{time}", "-o", out)
            check((snapshot(out), attributes(out)) == expected, f"{attributes(out)} is not {expected}")
        rows = [line.split() for line in weir(api, "ls", "files/thing", "--versions", json_lines=False).splitlines()]
        old = next(row for row in rows if row[1] == "old")
        check(weir(api, "cat", f"files@{old[0]}/thing", json_lines=False) == "a file", f"{rows}")
        weir(api, "get", "files/link", "-o", folder / "one")
        check(os.readlink(folder / "one") == "hollow", "a link that is named alone")


def delete_removes_only_what_is_really_gone(folder: pathlib.Path) -> None:
    source = folder / "source"
    write_tree(source, {"a": b"a", "gone": b"g", "cache/x": b"x", "dir/file": b"f"})
    with devnet_node(folder) as (_, api, _watch):
        weir(api, "sync", source, "files")
        everything = paths(api)
        (source / "gone").unlink()
        shutil.rmtree(source / "dir")
        write_tree(source, {"dir": b"a file now"})
        check("Pass --delete" in weir(api, "sync", source, "files", expect=1)[0]["failed"][0]["message"], "a folder is replaced")
        check("delete gone" in weir(api, "sync", source, "files", "--delete", "-n", json_lines=False), "the dry run")
        (folder / "unmounted").mkdir()
        refused(api, "precondition", "sync", folder / "unmounted", "files", "--delete")
        (folder / "unmounted/lost+found").mkdir()
        refused(api, "precondition", "sync", folder / "unmounted", "files", "--delete")
        check(paths(api) == everything, f"{paths(api)}")
        os.mkfifo(source / "pipe")
        (source / "cache/x").unlink()
        weir(api, "sync", source, "files", "--delete", "--exclude", "cache/")
        check(paths(api) == ["a", "cache/x", "dir"], f"{paths(api)}")
        (source / "a").unlink()
        write_tree(source, {"a/b": b"b"})
        weir(api, "sync", source, "files", "--exclude", "pipe")
        weir(api, "collection", "commit", "files")


def a_folder_without_its_files_is_no_deletion(folder: pathlib.Path) -> None:
    source = folder / "source"
    write_tree(source, {"a": b"a", "disks/usb/deep/photo": b"p", "disks/list": b"l", "big": b"b"})
    with devnet_node(folder) as (_, api, _watch):
        weir(api, "sync", source, "files")
        (source / "big").unlink()
        (source / "big").symlink_to("/elsewhere/big")
        weir(api, "sync", source, "files")
        check(weir(api, "cat", "files/big", json_lines=False) == "b", "a link has replaced the only copy of a file")
        (source / "disks/usb/deep/photo").unlink()
        write_tree(source, {"new": b"n"})
        done = weir(api, "sync", source, "files", "--delete", expect=1)[0]
        check([failed["path"] for failed in done["failed"]] == [str(source / "disks/usb")], f"{done}")
        check({"disks/usb/deep/photo", "new"} <= set(paths(api)), f"{paths(api)}")
        check(weir(api, "sync", source, "files", "--delete", "--allow-empty")[0]["deleted"] == 1, "--allow-empty")


def nothing_is_written_outside_the_target(folder: pathlib.Path) -> None:
    outside, out = folder / "outside", folder / "deep/out"
    write_tree(outside, {"file": b"untouched"})
    with devnet_node(folder) as (_, api, _watch):
        weir(api, "collection", "new", "files")
        for link, target in (("door", outside), ("door/inner", outside), ("window", outside / "file")):
            put(api, link, bytes(target), symlink=1)
        for path in ("door/file", "../up", f"{outside}/absolute", "a//b", "n" * 256, "good"):
            put(api, path, b"new")
        said = refused(api, "invalid-path", "get", "files", "-o", out, words=["5 paths", "../up"])
        check(snapshot(out) == {"door": None, "door/file": b"new", "door/inner": str(outside), "good": b"new",
                                "window": str(outside / "file")}, f"{snapshot(out)} {said}")
        # The links of the first download are now in the way of a file and of a folder.
        put(api, "window", b"new", overwrite=1)
        put(api, "door/inner/file", b"new", displace=1)
        for options in (["--force"], ["--force", "--continue"]):
            refused(api, "in the way", "get", "files", "-o", out, *options)
        (out / "door/inner").unlink()
        refused(api, "invalid-path", "get", "files", "-o", out, "--force")
        check((out / "window").read_bytes() == b"new" and not (out / "window").is_symlink(), "a link is not replaced")
    check(snapshot(outside) == {"file": b"untouched"} and os.listdir(out.parent) == ["out"], f"{snapshot(outside)}")


def continue_writes_only_what_is_missing(folder: pathlib.Path) -> None:
    source = folder / "source"
    write_tree(source, {"a": b"1", "b": b"2", "d/c": b"3"})
    (source / "link").symlink_to("a")
    with devnet_node(folder) as (_, api, _watch):
        weir(api, "sync", source, "files")
        weir(api, "add", source, "--name", "whole")
        for name in ("files", "whole"):
            out = folder / name
            weir(api, "get", name, "-o", out)
            (out / "d/c").unlink()
            refused(api, "already-exists", "get", name, "-o", out, words=["--continue"])
            abandoned, running = out / "d/.weir-0123456789ab.part", out / ".weir-ba9876543210.part"
            abandoned.write_bytes(b"half")
            with running.open("wb") as held:
                fcntl.flock(held, fcntl.LOCK_EX)
                done = weir(api, "get", name, "-o", out, "--continue")[0]
            check((done["files"], done["skipped"]) == (1, 3), f"{done}")
            check(running.exists() and not abandoned.exists(), f"unfinished files: {snapshot(out)}")
            (out / "a").write_bytes(b"x")
            (out / "b").unlink()
            said = run_weir("get", name, "-o", out, "--continue", "--api", api.base).stderr
            check("a: The local file differs" in said and (out / "a").read_bytes() == b"x" and (out / "b").exists(), said)
            check(weir(api, "get", name, "-o", out, "--continue", "--force")[0]["files"] == 1, "--force writes more")
            check(snapshot(out) == snapshot(source), name)


def a_target_with_other_files_keeps_its_mode(folder: pathlib.Path) -> None:
    write_tree(folder, {"source/shared/a": b"a", "home/diary": b"d"})
    (folder / "source/shared").chmod(0o775)
    (folder / "home").chmod(0o700)
    with devnet_node(folder) as (_, api, _watch):
        weir(api, "sync", folder / "source", "files", "--versions")
        for out, mode in (("home", 0o700), ("new", 0o775)):
            weir(api, "get", "files/shared", "-o", folder / out)
            check((folder / out).stat().st_mode & 0o777 == mode, f"{out} has the mode {(folder / out).stat().st_mode:o}")


def damage_after_the_first_read_is_noticed(folder: pathlib.Path) -> None:
    large = random.Random(1).randbytes(9_000_000)  # two parts
    write_tree(folder / "source", {"large": large})
    with devnet_node(folder) as (node, api, _watch):
        weir(api, "sync", folder / "source", "files")
        weir(api, "get", "files/large", "-o", folder / "back")
        damaged = next(path for path in node.folder.rglob("*") if path.is_file() and large[:64] in path.read_bytes())
        with damaged.open("r+b") as file:
            file.seek(damaged.read_bytes().index(large[:64]))
            file.write(bytes(64))
        weir(api, "get", "files/large", "-o", folder / "back", "--force", expect=1)
        check((folder / "back").read_bytes() == large, "a damaged download has replaced the good file")


def one_file_of(data: bytes) -> dict:
    entry = {"path": "a", "content": ID, "cid": CID, "size": len(data), "etag": hashlib.md5(data).hexdigest()}
    return {("GET", "/resolve"): say({"kind": "collection", "id": "c", "name": "c", "path": ""}),
            ("GET", "/collections/c/entries"): say({"items": [entry]}), ("GET", "/node"): say({})}


def answer_with(request: http.server.BaseHTTPRequestHandler, status: int, data: bytes, length: int) -> None:
    request.send_response(status)
    request.send_header("Content-Length", str(length))
    request.end_headers()
    request.wfile.write(data)
    request.close_connection = True


def a_read_is_retried_where_it_stopped(folder: pathlib.Path) -> None:
    ranges = []

    def flaky(request: http.server.BaseHTTPRequestHandler) -> None:
        ranges.append(request.headers.get("Range"))
        if len(ranges) == 2:
            request.say(503, {"code": "overloaded", "detail": "Busy."})
        else:
            answer_with(request, *((200, b"hello", 11) if len(ranges) == 1 else (206, b" world", 6)))

    with node_that({**one_file_of(b"hello world"), ("GET", "/contents/"): flaky}) as node:
        child = command(node, "get", "c", "-o", folder / "out")
        said = child.communicate(timeout=DEADLINE)[1]
    check(child.returncode == 0 and snapshot(folder / "out") == {"a": b"hello world"}, said)
    check(ranges == [None, "bytes=5-", "bytes=5-"] and "█" not in said, f"{ranges} {said}")


def a_damaged_download_replaces_nothing(folder: pathlib.Path) -> None:
    write_tree(folder, {"a": b"the good one"})
    for wrong in (b"hello", b"hello world!", b"jello world"):
        rules = {("GET", "/contents/"): lambda request, data=wrong: answer_with(request, 200, data, len(data))}
        with node_that({**one_file_of(b"hello world"), **rules}) as node:
            child = command(node, "get", "c", "-o", folder, "--force")
            said = child.communicate(timeout=DEADLINE)[1]
        check(child.returncode == 1 and "corrupt" in said and snapshot(folder) == {"a": b"the good one"}, f"{wrong}: {said}")


if __name__ == "__main__":
    run_tests([every_version_comes_back_with_modes_times_and_links, delete_removes_only_what_is_really_gone,
               a_folder_without_its_files_is_no_deletion, nothing_is_written_outside_the_target,
               continue_writes_only_what_is_missing, a_target_with_other_files_keeps_its_mode,
               a_read_is_retried_where_it_stopped, a_damaged_download_replaces_nothing, damage_after_the_first_read_is_noticed])
