#!/usr/bin/env python3
"""Loses the node at several points of a `restic prune`. After each recovery, restic restores the snapshot that was safe before."""
import contextlib
import http.client
import json
import os
import pathlib
import shutil
import subprocess
import sys
import threading
import urllib.parse
from collections.abc import Callable, Iterator
from typing import Any

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parent.parent / "e2e"))
from support.datasets.services import Answer, serving
from support.harness import DEADLINE, Skipped, check, run_tests, same_trees, weir, write_tree
from support.node.s3 import S3_LISTENER
from support.recovery.world import CATALOG, World, world
from support.values import data_of
from support.warm.site import DEFAULT_WARM

# A small warm file would be packed within minutes, before the catalog has its copies.
STORAGE = {"market": (), "warm": DEFAULT_WARM}


class Repository:
    """Two safe snapshots, reached through a proxy that can stop restic before a request. Pruning the first repacks a file of the second."""

    def __init__(self, w: World) -> None:
        self.w = w
        self.stop_before = ("", "")
        self.stopped, self.proceed = threading.Event(), threading.Event()
        key = weir(w.api, "s3", "key", "new")[0]
        self.environment = {"PATH": os.environ["PATH"], "HOME": str(w.folder), "RESTIC_PASSWORD": "test",
                            "AWS_ACCESS_KEY_ID": key["accessKey"], "AWS_SECRET_ACCESS_KEY": key["secretKey"],
                            "AWS_DEFAULT_REGION": "us-east-1"}

    def forward(self, method: str, path: str, query: dict[str, str], headers: Any, body: bytes) -> Answer:
        if (method, path.split("/")[2:3]) == (self.stop_before[0], [self.stop_before[1]]):
            proceed = self.proceed
            self.stopped.set()
            proceed.wait()
        with contextlib.closing(http.client.HTTPConnection(self.w.cluster.members[0].addresses["s3"].split("//")[1])) as node:
            node.request(method, f"{path}?{urllib.parse.urlencode(query)}", body, dict(headers))
            answer = node.getresponse()
            content = bytes(int(answer.headers.get("Content-Length", 0))) if method == "HEAD" else answer.read()
            return answer.status, {name: value for name, value in answer.headers.items() if name.lower() != "content-length"}, content

    def command(self, url: str, *words: str) -> list[str]:
        return ["restic", "--no-cache", "--repo", f"s3:{url}/backups", *words]

    def run(self, *words: str) -> str:
        done = subprocess.run(self.command(self.w.cluster.members[0].addresses["s3"], *words), capture_output=True, text=True,
                              timeout=DEADLINE, env=self.environment, cwd=self.w.folder, check=False)
        check(done.returncode == 0, f"restic {words} exited with {done.returncode}: {done.stdout}{done.stderr}")
        return done.stdout

    def back_up_twice(self) -> list[str]:
        """The packs of the first snapshot get a piece of their own, as those of a large backup do. Returns the ids, oldest first."""
        source = self.w.folder / "source"
        write_tree(source, {name: data_of(name, 200_000) for name in ("kept", "dropped")})
        with self.running("PUT", "index", "backup", "source") as restic:
            self.w.settle()
            self.proceed.set()
            check(restic.wait(DEADLINE) == 0, "the first backup has failed")
        (source / "dropped").unlink()
        write_tree(source, {"added": data_of("added", 200_000)})
        self.run("backup", "source")
        self.w.settle()
        return [snapshot["id"] for snapshot in json.loads(self.run("snapshots", "--no-lock", "--json"))]

    def run_until(self, method: str, kind: str) -> None:
        """Lets the prune go on until its next request of that kind."""
        waiting, self.proceed, self.stop_before = self.proceed, threading.Event(), (method, kind)
        self.stopped.clear()
        waiting.set()
        check(self.stopped.wait(DEADLINE), f"restic has sent no {method} of {kind}")

    @contextlib.contextmanager
    def running(self, method: str, kind: str, *words: str) -> Iterator[subprocess.Popen]:
        """Starts restic, and stops it before its first request of that kind."""
        with serving(self.forward) as url:
            self.proceed, self.stop_before = threading.Event(), (method, kind)
            self.stopped.clear()
            restic = subprocess.Popen(self.command(url, *words), env=self.environment, cwd=self.w.folder, stdout=subprocess.DEVNULL)
            try:
                check(self.stopped.wait(DEADLINE), f"restic has sent no {method} of {kind}")
                yield restic
            finally:
                restic.kill()
                restic.wait()


def before_the_new_index(r: Repository) -> None:
    r.run_until("PUT", "index")
    r.w.write_catalog()


def before_the_old_packs_go(r: Repository) -> None:
    r.run_until("DELETE", "data")
    r.w.write_catalog()


def at_the_end(r: Repository) -> None:
    r.run_until("DELETE", "locks")
    r.w.write_catalog()


def at_the_end_without_a_new_catalog(r: Repository) -> None:
    r.run_until("DELETE", "locks")
    r.w.net.advance_periods(2)


def with_safe_packs_and_no_safe_index(r: Repository) -> None:
    r.run_until("PUT", "index")
    r.w.settle()
    at_the_end(r)


def before_the_catalog_has_the_deletions(r: Repository) -> None:
    """The new files are safe, and the first backup's packs are alone in their piece, unlike its index."""
    r.run_until("DELETE", "locks")
    r.w.settle()
    r.w.until(lambda: "The write of" not in str(r.w.api.get("/api/v1/store/held")), "the writes to be recoverable")
    for _ in range(4):  # a provider removes a warm piece at its next proof
        r.w.net.advance_periods(1)
        r.w.account()


def after_the_deletions_count(r: Repository) -> None:
    rented = set(r.w.rented())
    r.run_until("DELETE", "locks")
    r.w.settle()
    r.w.write_catalog()
    r.w.until(lambda: not r.w.api.get("/api/v1/store/held")["items"], "the deletions to count")
    r.w.until(lambda: not rented or rented - set(r.w.rented()), "the removal of the old warm piece", 120)


def case_of(storage: str, reach_point: Callable[[Repository], None]) -> Callable[[pathlib.Path], None]:
    def case(folder: pathlib.Path) -> None:
        if not shutil.which("restic"):
            raise Skipped("restic is not installed")
        with world(folder, *CATALOG, *S3_LISTENER, *STORAGE[storage]) as w:
            r = Repository(w)
            r.run("init")
            w.settle()
            first, second = r.back_up_twice()
            w.write_catalog()
            with r.running("DELETE", "snapshots", "forget", first, "--prune", "--max-unused", "0"):
                reach_point(r)
                w.come_back()
            r.run("restore", second, "--no-lock", "--target", "back")
            check(same_trees(folder / "source", folder / "back/source"), "the files came back changed")
    case.__name__ = f"{storage}_{reach_point.__name__}"
    return case


if __name__ == "__main__":
    run_tests([case_of(storage, point) for storage in STORAGE
               for point in (before_the_new_index, before_the_old_packs_go, at_the_end, at_the_end_without_a_new_catalog,
                             with_safe_packs_and_no_safe_index, before_the_catalog_has_the_deletions, after_the_deletions_count)])
