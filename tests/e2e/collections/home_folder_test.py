#!/usr/bin/env python3
"""`weir sync` and folder jobs on a home folder: emptied folders, disks, caches, vanishing files and variables."""
import http.server
import json
import os
import pathlib
import shutil
import subprocess
from collections.abc import Callable

from support.checks import same
from support.disks.mounts import enter_mount_namespace, mounted
from support.harness import DEADLINE, WEIR, Api, Skipped, check, devnet_node, run_tests, weir, write_tree
from support.node.faults import run_weir
from support.node.jobs import ended
from support.servers.told_node import ID, command, node_that, say

TAG = b"Signature: 8a477f597d28d172789f06886806bc55\n# a cache\n"


def files_of(api: Api, name: str = "files") -> list[str]:
    return [e["path"] for e in api.everything(f"/api/v1/collections/{name}/entries", recursive=1) if not e["path"].endswith("/")]


def syncer(api: Api, source: pathlib.Path, name: str = "files") -> Callable[..., int]:
    return lambda *options: run_weir("sync", source, name, *options, "--api", api.base).returncode


def an_emptied_folder_is_mirrored_only_into_versions(folder: pathlib.Path) -> None:
    source = folder / "source"
    write_tree(source, {"a": b"a", "Downloads/deep/setup": b"s"})
    with devnet_node(folder) as (_, api, watch):
        sync, plain = syncer(api, source), syncer(api, source, "plain")
        same((sync("--versions"), plain()), (0, 0))
        api.post("/api/v1/collections", {"name": "job", "versions": True})
        weir(api, "queue", "set", "job", "--kind", "folder", "--source", source, "--target", "job", "--delete")
        ended(watch, "job", 1)
        api.post("/api/v1/collections/files/runs", {k: weir(api, "snapshots", "files")[0][k] for k in ("host", "source")})  # is killed
        (source / "Downloads/deep/setup").unlink()
        same((sync("--delete"), files_of(api), plain("--delete")), (0, ["a"], 1))
        watch.wait_for(lambda e: e["kind"] == "queue.done" and "Deleted 1" in e["fields"]["message"])
        (source / "a").unlink()
        same((sync("--delete"), files_of(api)), (1, ["a"]))


def a_folder_that_no_run_has_seen_with_files_stays(folder: pathlib.Path) -> None:
    source = folder / "source"
    write_tree(folder, {"source/a": b"a", "disk/photo": b"p"})
    (source / "disk").mkdir()
    with devnet_node(folder) as (_, api, _):
        sync = syncer(api, source)
        api.post("/api/v1/collections", {"name": "files", "versions": True})
        api.request("PUT", "/api/v1/collections/files/data?path=disk/photo", b"p")  # as an earlier release has stored it
        same([sync(), sync("--delete"), sync("--delete"), sync("--delete", "--allow-empty")], [0, 1, 1, 0])
        same(sync("--delete"), 0)
        weir(api, "sync", folder / "disk", "files", "--to", "disk")
        same([sync("--delete"), sync("--delete"), files_of(api)], [1, 1, ["a", "disk/photo"]])


def the_files_of_a_missing_disk_stay(folder: pathlib.Path) -> None:
    source, disk = folder / "source", folder / "source/media/my disk"
    write_tree(folder, {"source/a": b"a", "source/bound/old": b"o", "elsewhere/b": b"b"})
    with devnet_node(folder) as (_, api, _):
        sync = syncer(api, source)
        same(sync("--versions", "--delete"), 0)
        (source / "bound/old").unlink()
        with mounted(disk), mounted(source / "bound", "--bind", folder / "elsewhere"):
            write_tree(disk, {"photo": b"p", "trash/x": b"x"})
            same(sync("--delete"), 0)
            (disk / "trash/x").unlink()
            same(sync("--delete"), 0)
        same([sync("--delete"), sync(), sync("--delete", "--exclude", "media"), sync("--delete")], [1, 0, 1, 1])
        disk.rmdir()
        same((sync("--delete"), files_of(api)), (1, ["a", "bound/b", "media/my disk/photo"]))


def caches_and_other_file_systems_are_left_out(folder: pathlib.Path) -> None:
    source = folder / "source"
    write_tree(source, {"a": b"a", ".cache/x": b"x", "target/CACHEDIR.TAG": TAG, "target/x": b"x", "own/CACHEDIR.TAG": b"no"})
    with devnet_node(folder) as (_, api, watch), mounted(source / "nas"):
        write_tree(source, {"nas/film": b"f"})
        done = run_weir("sync", source, "files", "--exclude-caches", "--one-file-system", "--api", api.base)
        check(done.returncode == 0 and "nas/ is another file system" in done.stderr and "2 caches" in done.stderr, done)
        weir(api, "queue", "set", "job", "--kind", "folder", "--source", source, "--target", "job", "--exclude-caches", "--one-file-system")
        check("/nas is another file system" in ended(watch, "job", 1), "the run does not name it")
        same((files_of(api), files_of(api, "job")), (["a", "own/CACHEDIR.TAG"],) * 2)
        same(weir(api, "sync", source, "files")[0]["files"], 4)


def a_mount_of_weir_is_left_out(folder: pathlib.Path) -> None:
    source = folder / "source"
    write_tree(source, {"a": b"a"})
    (source / "old").mkdir()
    with devnet_node(folder) as (_, api, _):
        weir(api, "sync", source, "files")
        with subprocess.Popen([WEIR, "mount", "files", source / "old", "--api", api.base, "--json"], text=True,
                              stdout=subprocess.PIPE, stderr=subprocess.DEVNULL) as process:
            try:
                if "mounted" not in process.stdout.readline():
                    raise Skipped("this machine does not allow FUSE mounts")
                said = run_weir("sync", source, "files", "--api", api.base).stderr
                check("`weir mount`" in said and files_of(api) == ["a"], said)
            finally:
                process.terminate()


def a_file_that_vanishes_after_the_listing_is_no_failure(folder: pathlib.Path) -> None:
    source, route = folder / "source", f"/collections/{ID}"
    for removed, failed in ((source / "tmp", 0), (source, 3)):
        def remove(request: http.server.BaseHTTPRequestHandler, removed: pathlib.Path = removed) -> None:
            shutil.rmtree(removed)
            request.say(200, {})

        write_tree(source, {"a": b"a", "tmp/small": b"s", "tmp/deep/large": bytes(1 << 20)})
        with node_that({("GET", f"{route}/entries"): say({"items": [{"path": "old"}]}), ("GET", "/collections/files"): say({"id": ID}),
                        ("GET", f"{route}/check-deletion"): remove, ("PUT", f"{route}/batch"): say({"items": [{"code": "none"}] * 9}),
                        ("POST", f"{route}/remove-many"): say({"items": []})}) as node:
            out, _ = command(node, "sync", source, "files", "--delete", "--json").communicate(timeout=DEADLINE)
        same(len(json.loads(out).get("failed", [])), failed)


def variables_in_patterns_are_expanded(folder: pathlib.Path) -> None:
    write_tree(folder, {"src/keep": b"k", "src/tmp/kept": b"k", "src/big/x": b"x", "src/$RECYCLE.BIN/x": b"x"})
    env = {**os.environ, "HOME": str(folder), "BIG": "big", "TMPDIR": "/tmp"}
    with devnet_node(folder) as (_, api, _):
        for lines in ("$HOME/src/big", "${HOME}/src/big/", "- $HOME/src/big", "$HOME/**/big", "~/*/big", "$BIG", "/${BIG}/x",
                      "$HOME/src/[bk]*\n!$HOME/src/keep"):
            (folder / "ignore").write_text(lines + "\n$RECYCLE.BIN/\n$TMPDIR\n$NOT_SET/keep\n")
            out = subprocess.run([WEIR, "sync", folder / "src", "files", "-n", "--ignore-file", folder / "ignore", "--api", api.base],
                                 env=env, capture_output=True, text=True, timeout=DEADLINE, check=True).stdout
            same((lines, [path for path in out.splitlines()[:-1] if path != "big/"]), (lines, ["keep", "tmp/kept"]))


if __name__ == "__main__":
    enter_mount_namespace()
    run_tests([an_emptied_folder_is_mirrored_only_into_versions, a_folder_that_no_run_has_seen_with_files_stays,
               the_files_of_a_missing_disk_stay, caches_and_other_file_systems_are_left_out, a_mount_of_weir_is_left_out,
               a_file_that_vanishes_after_the_listing_is_no_failure, variables_in_patterns_are_expanded])
