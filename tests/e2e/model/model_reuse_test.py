#!/usr/bin/env python3
"""The model test of large files: no kept version is safe and unreadable.

Each night edits, extends, truncates, copies or renames large files. Between the nights, versions are pruned and offloaded, the node is
killed or lost, and providers lose a piece. WEIR_MODEL_SEEDS=FIRST-LAST chooses the seeds, WEIR_MODEL_DAYS the nights of each,
and WEIR_MODEL_MEMBERS the size of a cluster.
"""
import contextlib
import os
import pathlib
import random
import shutil
from collections.abc import Callable

from support.cluster.fixture import Member
from support.harness import CRASHED, Failure, check, run_tests, weir
from support.model.run import seeds
from support.model.timeline import DAY
from support.node.jobs import back_up
from support.polling import eventually
from support.values import MIB, Json
from support.warm.large_files import NAME, LargeFiles, digest_of, large_files

NIGHTS = int(os.environ.get("WEIR_MODEL_DAYS", "5"))
MEMBERS = int(os.environ.get("WEIR_MODEL_MEMBERS", "1"))
CRASH_POINTS = ("piece.before_record", "bucket.complete", "piece.after_record")


class Model:
    def __init__(self, files: LargeFiles, seed: int) -> None:
        self.files, self.random = files, random.Random(seed)
        self.digests: dict[str, bytes] = {}  # of each content that a run has stored, by its CID
        self.destroyed: set[str] = set()
        self.history: list[str] = []
        self.names = 0
        self.has_reused = False

    def new_name(self) -> str:
        self.names += 1
        return f"file{self.names}"

    def change(self) -> None:
        path = self.random.choice(sorted(self.files.source.iterdir()))
        size, some = path.stat().st_size, self.random.choice((1, 5000, MIB, 3 * MIB))
        at = self.random.randrange(size)
        splices = {"edit": (at, some, some), "insert": (at, 0, some), "append": (size, 0, some),
                   "truncate": (max(size - some, 7 * MIB), size, 0), "cut": (at, min(some, size - 7 * MIB), 0)}
        kind = self.random.choice([*splices, "edit", "edit", "rename", "copy"])
        self.history.append(f"{kind} {path.name} {splices.get(kind, '')}")
        if kind in splices:
            self.files.splice(path.name, *splices[kind], self.random.random())
        elif kind == "copy" and len(list(self.files.source.iterdir())) < 3:
            shutil.copy(path, self.files.source / self.new_name())
        else:
            path.rename(self.files.source / self.new_name())

    def run_backup(self) -> None:
        back_up(self.files.api, self.files.source, NAME, "--allow-deletions")  # renames can replace most of the few paths
        self.note_entries()

    def note_entries(self) -> None:
        for path in self.files.source.iterdir():
            digest = digest_of(path.read_bytes())
            check(self.digests.setdefault(self.files.entry(path.name)["cid"], digest) == digest, f"{path.name} has an old version")

    def crash_while_packing(self) -> None:
        """A night without new bytes packs nothing, so this one adds some."""
        point, members = self.random.choice(CRASH_POINTS), self.files.cluster.members
        self.history.append(f"crash at {point}")
        self.files.send()
        self.files.splice(min(self.files.source.iterdir()).name, 100, 10, 10, self.random.random())
        self.files.restart(WEIR_CRASH_AT=point)

        def crashed() -> Member | None:
            return next((member for member in members if not member.is_running()), None)
        with contextlib.suppress(Failure):  # the crash can come before the answer
            weir(self.files.api, "backup", self.files.source, NAME, "--allow-deletions")
        eventually(lambda: crashed() or self.files.api.post("/api/v1/buckets/flush") is None, f"the crash at {point}")
        check((member := crashed()).wait_exit() == CRASHED, member.tail())
        self.files.restart()
        self.files.await_idle()
        self.run_backup()

    def kill(self) -> None:
        """Hits the packing or the transfers, unless the night has finished them."""
        self.files.api.post("/api/v1/buckets/flush")
        self.files.restart()
        self.files.await_idle()

    def is_damaged(self, version: Json) -> bool:
        return bool(self.destroyed.intersection(self.files.pieces_of(version)))

    def check_versions(self) -> None:
        """A version is read from the providers alone. One that needs a destroyed piece must not be safe."""
        for version in {version["content"]: version for version in self.files.versions()}.values():
            content = self.files.content(version)
            buckets = (self.files.api.get(f"/api/v1/pieces/{piece}")["bucket"] for piece in content["pieces"])
            self.has_reused = self.has_reused or len(set(buckets)) > 1
            if content["verdict"] == "safe":
                check(not self.is_damaged(version), f"{version} is safe without one of its pieces")
                check(digest_of(self.files.read(version)) == self.digests[version["cid"]], f"{version} has other bytes")
            elif not self.destroyed:
                check(content["verdict"] == "in-progress", f"{version} is {content['verdict']}")

    def prune(self) -> None:
        for version in self.files.versions():
            if not version["latest"] and self.random.random() < 0.6:
                self.files.prune(version)

    def offload(self) -> None:
        for version in self.files.versions():
            if self.files.content(version)["verdict"] == "safe" and self.random.random() < 0.8:
                weir(self.files.api, "offload", version["content"])

    def lose_piece(self) -> None:
        """The node must notice the loss, and the next runs must make the present files safe again."""
        self.files.await_safe()
        piece = self.random.choice(sorted({piece for version in self.files.versions() for piece in self.files.pieces_of(version)}))
        for version in self.files.versions():  # a local file would repair the copies
            if piece in self.files.pieces_of(version) and self.files.content(version)["verdict"] == "safe":
                weir(self.files.api, "offload", version["content"])
        if self.files.api.get(f"/api/v1/pieces/{piece}")["local"] or piece in self.destroyed:
            return
        self.history.append(f"destroy {piece}")
        self.files.destroy(piece)
        self.destroyed.add(piece)
        self.files.pass_until(lambda: not any(self.is_damaged(version) and self.files.content(version)["verdict"] == "safe"
                                              for version in self.files.versions()), "the loss to be noticed", DAY)
        self.check_versions()
        current = [self.files.entry(path.name) for path in self.files.source.iterdir()]
        self.files.pass_until(lambda: all(self.files.entry(entry["path"]).get("needsSource") or not self.is_damaged(entry)
                                          for entry in current), "the files to need their source", DAY)
        self.run_backup()
        self.files.await_safe()

    def lose_node(self) -> None:
        """Every version that was safe comes back."""
        self.files.await_safe()
        if self.destroyed:  # only the catalog says that an old version has moved to the pieces of a newer one
            weir(self.files.api, "catalog", "write")
            self.files.await_safe()
        safe = {version["cid"] for version in self.files.versions() if self.files.content(version)["verdict"] == "safe"}
        self.files.lose_node()
        back = {version["cid"] for version in self.files.versions()
                if version["cid"] in safe and not self.is_damaged(version)
                and digest_of(self.files.read(version)) == self.digests[version["cid"]]}
        check(back == safe, f"these versions did not come back: {safe - back}")
        self.note_entries()

    def run(self) -> None:
        for _ in range(2):
            self.files.splice(self.new_name(), 0, 0, self.random.randrange(9 * MIB, 11 * MIB), self.random.random())
        self.run_backup()
        self.files.await_safe()
        events = [self.crash_while_packing, self.kill, self.lose_piece, self.lose_node]
        events += self.random.choices(events, k=max(NIGHTS - len(events), 0))
        self.random.shuffle(events)
        for event in events:
            for _ in range(self.random.choice((1, 2, 3))):
                self.change()
            self.run_backup()
            self.random.choice((self.files.send, self.files.await_safe, self.files.await_idle))()
            for step in (*self.random.sample((self.prune, self.offload), self.random.choice((0, 1, 2))), event):
                self.history.append(step.__name__)
                step()
            self.check_versions()
        if events[-1] != self.lose_node:
            self.lose_node()
        check(self.has_reused, "no version has reused a piece")


def test_of(seed: int) -> Callable[[pathlib.Path], None]:
    def test(folder: pathlib.Path) -> None:
        with large_files(folder, *(["--max-piece", "8MiB"] if seed % 2 == 0 else []), members=MEMBERS, profile="public") as files:
            model = Model(files, seed)
            try:
                model.run()
            except Failure as failure:
                raise Failure("\n".join([str(failure), *model.history])) from failure
    test.__name__ = f"seed_{seed}"
    return test


if __name__ == "__main__":
    run_tests([test_of(seed) for seed in seeds("1")])
