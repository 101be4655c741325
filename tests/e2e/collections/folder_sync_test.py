#!/usr/bin/env python3
"""`weir sync` and watched folders go on after odd files, and store only whole ones."""
import json
import os

from support.harness import check, devnet_node, run_tests, weir, write_tree
from support.node.faults import run_weir


def stored_paths(api, collection):
    return [entry["path"] for entry in api.everything(f"/api/v1/collections/{collection}/entries", recursive=1)]


def sync_names_what_it_cannot_store_and_stores_the_rest(folder):
    source, long_path = folder / "source", "/".join(["d" * 250] * 5)
    write_tree(source, {"a": b"a", long_path: b"refused by the node", "z": b"z", os.fsdecode(b"bad\xff"): b"x"})
    os.mkfifo(source / "pipe")
    with devnet_node(folder) as (_, api, _):
        done = run_weir("sync", source, "files", "--json", "--api", api.base)
        summary = json.loads(done.stdout or "{}")
        check(done.returncode == 1 and summary["files"] == 3 and len(summary["failed"]) == 1, f"{done}")
        check([path[:3] for path in stored_paths(api, "files")] == ["a", "bad", "z"], "the other files are not stored")
        done = run_weir("sync", source, "files", "--api", api.base)
        check(all(name in done.stderr for name in ("pipe", "d" * 250)) and "1 path not stored" in done.stdout, f"{done}")
        weir(api, "sync", source, "files", "--exclude", "d*/")


def sync_warns_about_secrets_unless_they_are_excluded(folder):
    source = folder / "source"
    write_tree(source, {"a": b"a", ".env": b"KEY=1", "tls/server.key": b"key", "tls/server.crt": b"certificate"})
    (folder / "ignore").write_text("# comment\n*.key\n")
    with devnet_node(folder) as (_, api, _):
        said = run_weir("sync", source, "files", "--dry-run", "--api", api.base).stderr
        check(all(text in said for text in ("deals are public", ".env", "tls/server.key")), said)
        done = run_weir("sync", source, "files", "--exclude", ".env", "--ignore-file", folder / "ignore", "--api", api.base)
        check(done.returncode == 0 and "secrets" not in done.stderr and "Excluded 2 paths" in done.stderr, f"{done}")
        check(stored_paths(api, "files") == ["a", "tls/server.crt"], "an excluded file is stored")


def a_watched_folder_survives_rotation_and_waits_for_writers(folder):
    source = folder / "spool/inbox"
    with devnet_node(folder) as (_, api, watch):
        def stored(path, times=1):
            watch.wait_for(lambda _: sum(e["kind"] == "entry.stored" and e["fields"]["path"] == path
                                         for _, e in watch.events()) >= times)
            return api.request("GET", f"/api/v1/collections/files/data?path={path}", raw=True)

        write_tree(source, {"first": b"1"})
        weir(api, "queue", "set", "inbox", "--kind", "folder", "--source", source, "--target", "files")
        stored("first")
        for name, moved in (("second", source), ("third", source.parent)):
            moved.rename(folder / f"before-{name}")
            write_tree(source, {name: b"new"})
            stored(name)

        with open(source / "download", "wb", buffering=0) as download:
            download.write(b"first half")
            watch.wait_for(lambda e: e["kind"] == "queue.done" and "being written, such as download" in e["fields"]["message"])
            download.write(b", second half")
        check(stored("download") == b"first half, second half", "a half-written file is stored")

        with open(source / "download", "ab", buffering=0) as log:
            log.write(b", appended")
            check(stored("download", 2).endswith(b"appended"), "an append to an open file")


if __name__ == "__main__":
    run_tests([sync_names_what_it_cannot_store_and_stores_the_rest, sync_warns_about_secrets_unless_they_are_excluded,
               a_watched_folder_survives_rotation_and_waits_for_writers])
