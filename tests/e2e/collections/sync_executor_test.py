#!/usr/bin/env python3
"""What `weir sync` and backups have in common: moves and copies, busy files, excluded entries and notes."""
import contextlib
import http.server
import json
import os
import pathlib
import random
import shutil
import threading
from collections.abc import Iterator
from typing import Any

from support.checks import refused, same
from support.harness import DEADLINE, Api, Watch, check, devnet_node, run_tests, same_trees, weir, write_tree
from support.node.faults import run_weir
from support.node.jobs import ended
from support.polling import eventually_strict
from support.servers.told_node import ID, command, node_that, say
from support.values import MIB


class Mirror:
    """Mirrors a folder into the collection `sync` with that command, or into `backup` with a job."""

    def __init__(self, api: Api, watch: Watch, source: pathlib.Path, name: str) -> None:
        self.api, self.watch, self.source, self.name, self.runs = api, watch, source, name, 0
        self.route = f"/api/v1/collections/{name}"
        api.post("/api/v1/collections", {"name": name, "versions": True})

    def run(self, *options: object, fails: bool = False) -> dict[str, Any]:
        """Returns the record of the run."""
        if self.name == "sync":
            weir(self.api, "sync", self.source, "sync", "--delete", *options, expect=int(fails))
        else:
            weir(self.api, "queue", "set", "job", "--kind", "folder", "--source", self.source, "--target", "backup", "--no-watch",
                 "--delete", "--retries", 0, *options)
            if self.runs:  # a new job starts by itself
                weir(self.api, "queue", "run", "job")
            self.runs += 1
            ended(self.watch, "job", self.runs, "failed" if fails else "done")
        return self.api.get(f"{self.route}/runs")["items"][0]

    def files(self) -> dict[str, Any]:
        return {e["path"]: e for e in self.api.everything(f"{self.route}/entries", recursive=1) if not e["path"].endswith("/")}

    def is_marked_busy(self, path: str) -> bool:
        return self.files()[path]["metadata"].get("x-amz-meta-weir-change") == "busy"


@contextlib.contextmanager
def mirrors(folder: pathlib.Path) -> Iterator[list[Mirror]]:
    with devnet_node(folder) as (_, api, watch):
        yield [Mirror(api, watch, folder / name, name) for name in ("backup", "sync")]


@contextlib.contextmanager
def being_rewritten(path: pathlib.Path) -> Iterator[None]:
    stop = threading.Event()
    with path.open("r+b") as file:
        def rewrite() -> None:
            while not stop.is_set():
                os.pwrite(file.fileno(), b"new", 0)

        writer = threading.Thread(target=rewrite)
        writer.start()
        try:
            yield
        finally:
            stop.set()
            writer.join()


def moves_copies_and_swaps_write_no_bytes(folder: pathlib.Path) -> None:
    with mirrors(folder) as both:
        for mirror in both:
            top = mirror.source
            write_tree(top, {"old/large": random.Random(1).randbytes(300_000), "old/x": b"twin", "old/y": b"twin", "a": b"11", "b": b"22"})
            mirror.run()
            before = mirror.files()
            for old, new in (("old", "new"), ("a", "c"), ("b", "a"), ("c", "b")):
                (top / old).rename(top / new)
            shutil.copytree(top / "new", top / "copy", copy_function=shutil.copyfile)
            write_tree(top, {"other": b"33"})
            run = mirror.run()
            same((mirror.name, run["files"], run["bytes"], run["deleted"]), (mirror.name, 9, 2, 3))
            same([mirror.files()[f"new/{name}"]["content"] for name in "xy"], [before[f"old/{name}"]["content"] for name in "xy"])
            weir(mirror.api, "get", mirror.name, "-o", top.with_suffix(".back"))
            check(same_trees(top, top.with_suffix(".back")), f"{mirror.name} differs")


def a_busy_file_is_stored_named_and_read_again_later(folder: pathlib.Path) -> None:
    with mirrors(folder) as (backup, sync):
        for mirror, options in ((backup, ()), (sync, ("--store-busy", "--ignore-ctime"))):
            def busy_run(mirror: Mirror = mirror, options: tuple[str, ...] = options) -> dict[str, Any] | None:
                run = mirror.run(*options)
                return run if run["busy"] else None

            write_tree(mirror.source, {"app/db": bytes(9 * MIB)})
            with being_rewritten(mirror.source / "app/db"):
                run = eventually_strict(busy_run, "a run during which the writer was scheduled")
            same((run["state"], run["reachedEnd"], run["isBackup"]), ("complete", True, mirror is backup))
            check("app/db" in run["notes"][0] and mirror.is_marked_busy("app/db"), run)
            same(mirror.api.request("GET", f"{mirror.route}/data?path=app/db", raw=True)[:3], b"new")
            same((mirror.run(*options)["notes"], mirror.is_marked_busy("app/db")), ([], False))


def a_busy_file_gets_one_more_try(folder: pathlib.Path) -> None:
    route = f"/collections/{ID}"
    # The reads that are disturbed, the options and the versioning; then the uploads, the busy files and the exit status.
    for disturbed, options, versioning, expected in ((1, ["--store-busy"], "on", (2, 0, 0)), (9, ["--store-busy"], "on", (2, 1, 0)),
                                                     (9, [], "on", (1, 0, 1)), (9, ["--store-busy"], "off", (1, 0, 1))):
        uploads: list[str] = []

        def shorten(request: http.server.BaseHTTPRequestHandler, uploads: list[str] = uploads, disturbed: int = disturbed) -> None:
            uploads.append(request.path)
            if len(uploads) <= disturbed:
                os.truncate(folder / "source/db", (10 - len(uploads)) * MIB)
            request.say(200, {"parts": []})

        write_tree(folder, {"source/db": bytes(10 * MIB)})
        with node_that({("GET", "/collections/files"): say({"id": ID, "versioning": versioning}), ("GET", f"{route}/uploads/u"): shorten,
                        ("GET", route): say({"items": [{"path": "db"}]}), ("POST", route): say({"id": "u", "number": 1}),
                        ("PUT", route): say({})}) as node:
            child = command(node, "sync", folder / "source", "files", "--json", *options)
            out, _ = child.communicate(timeout=DEADLINE)
        same((len(uploads), json.loads(out).get("busy", 0), child.returncode), expected)


def excluded_entries_are_deleted_only_on_request(folder: pathlib.Path) -> None:
    excludes = ("--exclude", "*.iso", "--exclude", "vm/", "--exclude-caches")
    with mirrors(folder) as both:
        for mirror in both:
            write_tree(mirror.source, dict.fromkeys(("kept", "gone.iso", "only/a.iso", "vm/disk", ".cache/x"), b"1"))
            mirror.run()
            (mirror.source / "gone.iso").unlink()
            same(mirror.run(*excludes)["deleted"], 0)
            same(mirror.run("--exclude", "*", "--delete-excluded", fails=True)["deleted"], 0)
            same((mirror.run(*excludes, "--delete-excluded")["deleted"], list(mirror.files())), (4, ["kept"]))
        refused(400, mirror.api, "PUT", "/queue/jobs/bad", {"kind": "folder", "source": str(folder), "target": "x", "deleteExcluded": True})


def a_run_records_its_notes_and_whether_it_reached_the_end(folder: pathlib.Path) -> None:
    write_tree(folder, {"elsewhere/photo": b"p"})
    with mirrors(folder) as both:
        for mirror in both:
            write_tree(mirror.source, {"Downloads/a": b"a", ".app/b": b"b", "/".join(["d" * 250] * 5): b"too long"})
            links = {"Pictures": "../elsewhere", "inner": "Downloads", "file": "../elsewhere/photo", "broken": "../nothing"}
            for name, target in (links | {f".app/{number}": folder for number in range(20)}).items():
                (mirror.source / name).symlink_to(target)
            run = mirror.run("--exclude", "downloads", fails=True)
            linked, unmatched = run["notes"]
            check(linked.startswith("21 symbolic links") and ": Pictures, " in linked and "and 11 more" in linked, linked)
            check("matched nothing: downloads" in unmatched, unmatched)
            same((run["state"], run["reachedEnd"]), ("partial", True))
        check("Pictures" in run_weir("sync", mirror.source, "sync", "-n", "--api", mirror.api.base).stderr, "the link is not named")
        shutil.rmtree(both[0].source)
        same(both[0].run(fails=True)["reachedEnd"], False)
        number = mirror.api.post(f"{mirror.route}/runs", {})["number"]
        run = mirror.api.post(f"{mirror.route}/end-run", {"run": number, "notes": ["n" * 2000] * 40})
        same((run["reachedEnd"], len(run["notes"]), len(run["notes"][0]) <= 1024), (True, 32, True))


if __name__ == "__main__":
    run_tests([moves_copies_and_swaps_write_no_bytes, a_busy_file_is_stored_named_and_read_again_later, a_busy_file_gets_one_more_try,
               excluded_entries_are_deleted_only_on_request, a_run_records_its_notes_and_whether_it_reached_the_end])
