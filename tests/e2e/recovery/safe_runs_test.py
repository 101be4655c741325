#!/usr/bin/env python3
"""Whole and safe runs: the headline, what a run buys, NAME@whole, retention and `--wait`."""
import contextlib
import pathlib
import re
import shutil
import subprocess
from collections.abc import Callable, Iterator
from typing import Any

from support.checks import same
from support.harness import WEIR, check, devnet_node, run_tests, weir, write_tree
from support.model.timeline import DAY, HOUR
from support.node.faults import run_weir
from support.node.jobs import back_up
from support.polling import eventually
from support.recovery.steps import recover, seed_words, warnings
from support.values import Json, data_of
from support.warm.days import Days, real_network


def files_in(top: pathlib.Path) -> dict[str, bytes | None]:
    return {str(path.relative_to(top)): None if path.is_dir() else path.read_bytes() for path in top.rglob("*")}


class Home(Days):
    """A folder that is backed up to warm storage, with one proof a day. No method here closes a bucket."""

    @property
    def source(self) -> pathlib.Path:
        return self.cluster.folder / "source"

    def write(self, **files: str) -> None:
        self.source.mkdir(exist_ok=True)
        for name, seed in files.items():
            (self.source / name).write_bytes(data_of(seed, 3000))

    def run(self, **files: str) -> dict[str, bytes | None]:
        self.write(**files)
        back_up(self.node.api, self.source, "home")
        return files_in(self.source)

    def safe_run(self) -> int:
        return (self.node.api.get("/api/v1/collections/home")["runs"]["safe"] or {"number": 0})["number"]

    def pieces(self) -> int:
        return len(list(self.node.api.everything("/api/v1/pieces")))

    def is_sending(self) -> bool:
        self.await_idle()
        return any(self.node.api.get("/api/v1/deals", state=state)["items"] for state in ("intended", "proposed"))

    def pass_until(self, probe: Callable[[], Any], what: str) -> None:
        eventually(lambda: probe() or self.advance(2 if self.is_sending() else 6 * HOUR), what)

    def await_run(self, number: int) -> None:
        self.pass_until(lambda: self.safe_run() == number, f"run {number} to be safe")

    def text(self, *words: object) -> str:
        return weir(self.node.api, *words, json_lines=False)

    def get(self, name: str) -> tuple[dict[str, bytes | None], str]:
        target = self.cluster.folder / "back"
        shutil.rmtree(target, ignore_errors=True)
        done = run_weir("get", name, "-o", target, "--api", self.node.api.base)
        check(done.returncode == 0, done.stderr)
        return files_in(target), done.stderr

    def come_back(self) -> Json:
        words = seed_words(self.node.api)
        self.node.kill()
        report = recover(self.cluster, words, "--data", self.cluster.folder / "new")
        self.node = self.cluster.node("new").restart()
        return report

    @contextlib.contextmanager
    def waiting(self) -> Iterator[subprocess.Popen[str]]:
        command = [WEIR, "status", "home", "--wait", "--api", self.node.api.base]
        with subprocess.Popen(command, stdout=subprocess.DEVNULL, stderr=subprocess.PIPE, text=True) as child:
            try:
                check("Waiting until it is safe" in child.stderr.readline() and child.stderr.readline(), "it does not wait")
                yield child
            finally:
                child.kill()


@contextlib.contextmanager
def home(folder: pathlib.Path, *options: str) -> Iterator[Home]:
    with real_network(folder) as cluster:
        yield Home(cluster, cluster.node("node", "--encrypt", "--catalog", "--storage", "warm", "--warm-wait", "1d", *options).restart())


def duplicates_and_deletions_travel_with_the_runs_piece(folder: pathlib.Path) -> None:
    with home(folder) as h:
        (h.source / "old").mkdir(parents=True)
        h.run(db="1", log="log", photo="photo")
        check("No run is safe. 3 files are on their way." in h.text("status"), h.text("status"))
        h.await_run(1)
        (h.source / "log").unlink()
        (h.source / "new").mkdir()
        second = h.run(db="2", twin="photo")
        eventually(lambda: h.pieces() == 2, "the end of the run to close its bucket")
        for words in (["status"], ["status", "home"], ["snapshots", "home"]):
            check(re.search(r"Safe as of [a-z ]+, \d\d:\d\d\. \d files? \w+ on \w+ way\.", h.text(*words)), h.text(*words))
        same([run["newestSafe"] for run in weir(h.node.api, "snapshots", "home")], [True, False])
        h.await_run(2)
        h.run()
        same(h.safe_run(), 3)
        for _ in range(9):  # past the catalog's interval
            h.advance(DAY)
        same(h.pieces(), 2)
        report = h.come_back()
        same((report["lostCount"], report["undeletedCount"], [run["mixed"] for run in report["runs"]]), (0, 0, [False]))
        same((h.get("home")[0], h.get("home@whole")[0]), (second, second))


def a_second_run_of_the_day_waits_unless_a_command_waits_for_it(folder: pathlib.Path) -> None:
    with home(folder) as h:
        h.run(a="a", b="b")
        eventually(lambda: h.pieces() == 1, "the first piece")
        (h.source / "a").rename(h.source / "moved")
        renamed = h.run()
        eventually(lambda: h.advance(2) or not h.is_sending(), "the uploads")
        h.advance(HOUR)
        same(h.pieces(), 1)
        with h.waiting() as child:
            eventually(lambda: h.pieces() == 2, "a piece for the rename")
            h.pass_until(lambda: child.poll() is not None, "the wait")
            same((child.returncode, h.safe_run()), (0, 2))
        h.come_back()
        same(h.get("home@whole")[0], renamed)


def a_mix_is_kept_and_named(folder: pathlib.Path) -> None:
    with home(folder) as h:
        first = h.run(db="1", log="1 log")
        h.await_run(1)
        h.node.api.post("/api/v1/collections/home/runs", {})  # it stores one file, and never ends
        h.node.api.request("PUT", "/api/v1/collections/home/data?overwrite=true&path=db", b"later")
        h.until(lambda: h.node.api.get("/api/v1/collections/home")["verdict"] == "safe", "the later file")
        same(h.safe_run(), 1)
        check("mixed-runs" in warnings(h.come_back()), "the report does not name the mix")
        files, notes = h.get("home")
        check(files == {**first, "db": b"later"} and "mix" in notes and "home@whole" in notes, notes)
        same(h.get("home@whole")[0], first)
        h.run()
        check("mix" not in h.get("home")[1], "a later run has not ended the warning")


def a_move_by_hand_and_an_empty_collection_are_no_mix(folder: pathlib.Path) -> None:
    with home(folder) as h:
        h.run(a="a", b="b")
        screen = h.text("status", "home")
        check(not any(words in screen for words in ("contents", "data set", "FIL", "catalog write")), screen)
        h.await_run(1)
        h.node.api.post("/api/v1/collections", {"name": "empty"})
        h.node.api.post("/api/v1/collections/empty/runs", {})
        weir(h.node.api, "collection", "mv", "home", "a", "moved")
        weir(h.node.api, "catalog", "write")
        h.pass_until(lambda: h.node.api.get("/api/v1/catalog")["upToDate"], "the catalog")
        same(warnings(h.come_back()) & {"mixed-runs"}, set())
        same(sorted(h.get("home")[0]), ["b", "moved"])


def retention_spares_the_safe_run_and_a_removal_ends_it(folder: pathlib.Path) -> None:
    with home(folder) as h:
        first = h.run(kept="1", deleted="gone")
        h.await_run(1)
        (h.source / "deleted").unlink()
        h.run(kept="2")
        weir(h.node.api, "collection", "set", "home", "--keep-within", "1s")
        eventually(lambda: h.advance(1) or "later run is safe" in str(h.node.api.post("/api/v1/collections/home/prune", {})), "the rule")
        same(h.get(f"home@{weir(h.node.api, 'snapshots', 'home')[0]['time']}")[0], first)
        h.pass_until(lambda: weir(h.node.api, "snapshots", "home")[0]["thinned"], "the first run to be pruned")
        same(h.safe_run(), 2)
        weir(h.node.api, "rm", h.node.api.get("/api/v1/collections/home/entry", path="kept")["content"])
        eventually(lambda: h.safe_run() == 0, "the run to lose its safety")


def a_deleted_file_of_the_safe_run_makes_room_in_the_budget(folder: pathlib.Path) -> None:
    with home(folder) as h:
        price = 11_000_000  # two copies of 50 kB cost 1 USDFC a month
        h.site.net.upgrade(tibPrice=f"{price}USDFC")
        h.until(lambda: int(h.site.account()["tibPrice"]) == price * 10**18, "the new price")
        write_tree(h.source, {"video": data_of("video", 400_000)})
        h.run()
        h.await_run(1)
        weir(h.node.api, "warm", "budget", "9USDFC")
        write_tree(h.source, {"photo": data_of("photo", 200_000)})
        (h.source / "video").unlink()
        h.run()
        h.pass_until(lambda: "over-budget" in h.text("status"), "the refusal")
        weir(h.node.api, "collection", "set", "home", "--keep-within", "1s")
        eventually(lambda: h.advance(1) or (h.node.api.post("/api/v1/collections/home/prune", {}) and h.safe_run() != 1), "the rule")
        h.await_run(2)
        h.pass_until(lambda: int(h.site.account()["rent"]) < 6 * 10**18, "the rent to fall")


def a_wait_ignores_later_files(folder: pathlib.Path) -> None:
    with home(folder) as h:
        h.write(first="1")
        weir(h.node.api, "sync", h.source, "home")
        with h.waiting() as child:
            def has_ended() -> bool:
                h.node.api.request("PUT", f"/api/v1/collections/home/data?overwrite=true&path={h.head}", str(h.head).encode())
                return child.poll() is not None
            h.pass_until(has_ended, "the wait")
            same((child.returncode, h.node.api.get("/api/v1/collections/home")["verdict"]), (0, "in-progress"))


def few_pieces_of_a_large_run_carry_the_catalog(folder: pathlib.Path) -> None:
    """Each that does stays rented after its files are gone."""
    with home(folder, "--bucket-size", "2KiB") as h:
        files = h.run(**{f"file{number}": str(number) for number in range(12)})
        h.await_run(1)
        parts = [e for t in h.node.api.get("/api/v1/events", kind="catalog.written")["items"] for e in t["events"]]
        check(h.pieces() >= 12 and 0 < len(parts) <= 6, f"{len(parts)} parts in {h.pieces()} pieces")
        h.come_back()
        same(h.get("home@whole")[0], files)


def only_a_run_that_ended_and_has_its_files_is_whole(folder: pathlib.Path) -> None:
    with devnet_node(folder) as (_, api, _):
        def whole() -> subprocess.CompletedProcess[str]:
            return run_weir("cat", "docs@whole/a", "--api", api.base)
        api.post("/api/v1/collections", {"name": "docs"})
        for outcome, is_whole in (({"problem": "The disk is full."}, False), ({"failed": 1, "reachedEnd": True}, True)):
            run = api.post("/api/v1/collections/docs/runs", {})["number"]
            api.request("PUT", "/api/v1/collections/docs/data?overwrite=true&path=a", b"first")
            check("`weir get docs -o DIR`" in whole().stderr, whole())
            api.post("/api/v1/collections/docs/end-run", {"run": run, **outcome})
            same(whole().stdout, "first" if is_whole else "")
        api.request("PUT", "/api/v1/collections/docs/data?overwrite=true&path=a", b"other")  # the collection keeps no versions
        check("No run of this collection is whole" in whole().stderr, whole())


if __name__ == "__main__":
    run_tests([duplicates_and_deletions_travel_with_the_runs_piece, a_second_run_of_the_day_waits_unless_a_command_waits_for_it,
               a_mix_is_kept_and_named, retention_spares_the_safe_run_and_a_removal_ends_it, a_wait_ignores_later_files,
               few_pieces_of_a_large_run_carry_the_catalog, only_a_run_that_ended_and_has_its_files_is_whole,
               a_deleted_file_of_the_safe_run_makes_room_in_the_budget, a_move_by_hand_and_an_empty_collection_are_no_mix])
