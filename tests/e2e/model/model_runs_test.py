#!/usr/bin/env python3
"""The model test of runs: a recovery returns one run of a backup, at least as new as the one that was last called safe.

The user types only `weir backup` and `weir status`, and the chain has the real proving period. A drill recovers from a copy of
the devnet; after a loss, the backup continues from the restored folder.
WEIR_MODEL_SEEDS=FIRST-LAST chooses the seeds, and WEIR_MODEL_DAYS the days of each.
"""
import itertools
import os
import pathlib
import random
import shutil
import signal
from collections.abc import Callable

from support.cluster.fixture import Cluster, Member
from support.harness import Failure, check, run_tests, scratch, weir
from support.model.run import seeds
from support.model.timeline import DAY, EPOCH_SECONDS, HOUR
from support.node.faults import run_weir
from support.polling import eventually_strict
from support.recovery.steps import recover, seed_words
from support.warm.days import Days, public_network

DAYS = int(os.environ.get("WEIR_MODEL_DAYS", "6"))
NAME = "files"
MAX_PIECE = 2 << 20  # the smallest that holds an encrypted block of full size
MAX_DAYS_UNTIL_SAFE = 4
Tree = dict[str, bytes | None]  # None is a folder


def tree_of(top: pathlib.Path) -> Tree:
    return {path.relative_to(top).as_posix(): None if path.is_dir() else path.read_bytes() for path in top.rglob("*")}


def differences(found: Tree, expected: Tree) -> list[str]:
    return sorted([*(f"extra {path}" for path in found.keys() - expected.keys()),
                   *(f"missing {path}" for path in expected.keys() - found.keys()),
                   *(f"other bytes in {path}" for path in found.keys() & expected.keys() if found[path] != expected[path])])


class Source:
    """The user's folder. It always has a file."""

    def __init__(self, top: pathlib.Path, chance: random.Random) -> None:
        self.top, self.random, self.numbers = top, chance, itertools.count()
        self.former: list[tuple[pathlib.Path, bytes]] = []
        top.mkdir()
        for change in (self.add_file, self.add_folder, self.add_folder, self.add_file):
            change()

    def files(self) -> list[pathlib.Path]:
        return sorted(path for path in self.top.rglob("*") if path.is_file())

    def folders(self) -> list[pathlib.Path]:
        return sorted(path for path in self.top.rglob("*") if path.is_dir())

    def new_path(self, parent: pathlib.Path | None = None) -> pathlib.Path:
        return (parent or self.random.choice([self.top, *self.folders()])) / f"{self.random.choice(('a', 'z', 'é '))}{next(self.numbers)}"

    def new_bytes(self) -> bytes:
        """The largest spans two pieces."""
        return self.random.randbytes(self.random.choices((0, 200, 5000, 150_000, MAX_PIECE + 9000), (2, 8, 8, 3, 1))[0])

    def give_up_file(self) -> pathlib.Path:
        path = self.random.choice(self.files())
        self.former.append((path.relative_to(self.top), path.read_bytes()))
        return path

    def add_file(self) -> None:
        self.new_path().write_bytes(self.new_bytes())

    def add_folder(self) -> None:
        (folder := self.new_path()).mkdir()
        for _ in range(self.random.choice((0, 1, 3, 12))):
            self.new_path(folder).write_bytes(self.random.randbytes(300))

    def edit(self) -> None:
        self.give_up_file().write_bytes(self.new_bytes())

    def undo(self) -> None:
        """A path gets bytes that only an old version has."""
        if self.former:
            path, data = self.random.choice(self.former)
            (self.top / path).parent.mkdir(parents=True, exist_ok=True)
            (self.top / path).write_bytes(data)

    def copy(self) -> None:
        self.random.choice((shutil.copy, shutil.copy2))(self.random.choice(self.files()), self.new_path())

    def move(self) -> None:
        self.give_up_file().rename(self.new_path() if self.random.random() < 0.8 else self.give_up_file())

    def move_folder(self) -> None:
        if folders := self.folders():
            self.random.choice(folders).rename(self.new_path(self.top))

    def delete(self) -> None:
        if len(self.files()) > 1:
            self.give_up_file().unlink()

    def delete_folder(self) -> None:
        files = self.files()
        if folders := [folder for folder in self.folders() if not all(path.is_relative_to(folder) for path in files)]:
            shutil.rmtree(self.random.choice(folders))

    def change(self) -> list[str]:
        """Makes the changes between two runs, and returns their names. Half of the runs have no new bytes."""
        moves, deletions = [self.move, self.move_folder], [self.delete, self.delete_folder]
        anything = [self.add_file, self.add_folder, self.edit, self.edit, self.undo, self.copy, *moves, *deletions]
        kinds, count = self.random.choice([*4 * [(anything, 5)], (moves, 2), (deletions, 1), ([self.copy, self.undo], 2), (anything, 0)])
        changes = self.random.choices(kinds, k=count)
        for change in changes:
            change()
        return [change.__name__ for change in changes]


class Backup:
    def __init__(self, cluster: Cluster, seed: int) -> None:
        self.cluster, self.random = cluster, random.Random(seed)
        self.source = Source(cluster.folder / "source", random.Random(f"source {seed}"))
        self.days = Days(cluster, self.new_node(cluster, "node", "--encrypt", "--catalog", "--storage", "warm").restart())
        self.words = seed_words(self.node.api)
        self.trees: list[tuple[int, Tree]] = []  # the epoch and the folder at each run
        self.tree_of_run: dict[int, int] = {}  # by the time at which the run started
        self.safe = -1  # the newest tree that was called safe
        self.earlier_runs = 0  # of the job, before the run that was last requested
        self.whole_name = f"{NAME}@whole"
        self.history: list[str] = []

    @property
    def node(self) -> Member:
        return self.days.node

    @staticmethod
    def new_node(cluster: Cluster, name: str, *options: str) -> Member:
        return cluster.node(name, "--max-piece", MAX_PIECE, *options)

    def clock(self) -> dict[str, str]:
        """A node's clock follows the chain only at a start."""
        return {"WEIR_DEVNET_CLOCK_ERROR": f"{self.days.head * EPOCH_SECONDS}s"}

    def log(self, text: str) -> None:
        self.history.append(f"day {(self.days.head - self.days.first_head) / DAY:.2f}: {text}")

    def start_run(self, *options: str) -> None:
        jobs = self.node.api.everything("/api/v1/queue/jobs")
        self.earlier_runs = next((job["lastRun"]["number"] for job in jobs if job["name"] == NAME and job["lastRun"]), 0)
        self.trees.append((self.days.head, tree_of(self.source.top)))
        weir(self.node.api, "backup", self.source.top, NAME, *options)

    def await_run(self) -> None:
        def last_run() -> dict | None:
            job = self.node.api.get(f"/api/v1/queue/jobs/{NAME}")
            run = job["lastRun"]
            is_new = run and run["number"] > self.earlier_runs
            return run if is_new and not job["running"] and job["due"] > run["finished"] + 60_000 else None
        run = eventually_strict(last_run, "the end of the run")
        check(run["state"] == "done", f"the run has failed: {run}")
        self.note_runs(len(self.trees) - 1)

    def note_runs(self, tree: int) -> None:
        for run in weir(self.node.api, "snapshots", NAME):
            self.tree_of_run.setdefault(run["started"], tree)

    def change_and_start_run(self) -> None:
        """The start also makes up a scheduled run if one is due."""
        check(self.node.stop() == 0, self.node.tail())
        self.log(f"tree {len(self.trees)}: {' '.join(self.source.change()) or 'unchanged'}")
        self.node.restart(**self.clock())
        self.start_run()

    def read_status(self) -> None:
        [status] = weir(self.node.api, "status", NAME)
        if "runs" in status:
            run = status["runs"].get("safe")
            safe = self.tree_of_run[run["started"]] if run else -1
            overdue = [n for n, (epoch, _) in enumerate(self.trees) if n > safe and self.days.head - epoch > MAX_DAYS_UNTIL_SAFE * DAY]
            check(not overdue, f"the trees {overdue} are not safe after {MAX_DAYS_UNTIL_SAFE} days: {status}")
        else:  # a release that judges only the present files
            self.whole_name = NAME
            safe = len(self.trees) - 1 if status["verdict"] == "safe" and status["summary"]["names"]["recoverable"] else -1
        if safe > self.safe:
            self.safe = safe
            self.log(f"tree {safe} is called safe")
            if self.random.random() < 0.4:
                self.drill()

    def pass_time(self, epochs: int) -> None:
        """The chain moves in small steps while copies are arranged, because that takes real time."""
        end, step = self.days.head + epochs, 2
        while self.days.head < end:
            self.days.await_idle()
            is_arranging = any(self.node.api.get("/api/v1/deals", state=state)["items"] for state in ("intended", "proposed"))
            self.days.advance(min(end - self.days.head, step if is_arranging else 8 * HOUR))
            step = min(2 * step, HOUR) if is_arranging else 2
            if not is_arranging:
                self.read_status()

    def restore(self, cluster: Cluster, name: str) -> tuple[Member, int]:
        """Recovers a node, and downloads the backup beside it. Returns the node, and the tree that came back."""
        report = recover(cluster, self.words, "--data", cluster.folder / name, **self.clock())
        node, target = self.new_node(cluster, name).restart(**self.clock()), cluster.folder / f"{name}-files"
        done = run_weir("get", self.whole_name, "-o", target, "--api", node.api.base)
        back = tree_of(target)
        matches = [number for number, (_, tree) in enumerate(self.trees) if tree == back]
        check(done.returncode == 0 and matches and matches[-1] >= self.safe,
              f"tree {self.safe} was called safe, and the recovery equals the trees {matches}: "
              f"{differences(back, self.trees[self.safe][1])[:10]}\n{done.stderr}{report}")
        self.log(f"tree {matches[-1]} came back")
        return node, matches[-1]

    def drill(self) -> None:
        self.log("drill")
        devnet = self.cluster.devnet
        with scratch() as folder:
            self.days.await_idle()
            devnet.child.send_signal(signal.SIGSTOP)
            try:
                shutil.copytree(devnet.folder / "devnet", folder / "devnet/devnet")
            finally:
                devnet.child.send_signal(signal.SIGCONT)
            with public_network(folder) as world:
                world.control.post("/devnet/gateway", {"on": False})
                self.restore(world, "new")

    def lose_node(self) -> None:
        """The restored tree stays safe, and the later ones are gone for good."""
        self.log("the node is lost")
        self.node.kill()
        shutil.rmtree(self.node.folder)
        self.days.head = self.cluster.control.post("/devnet/advance", {"epochs": HOUR})["head"]
        name = f"node{len(self.trees)}"
        self.days.node, tree = self.restore(self.cluster, name)
        self.note_runs(len(self.trees) - 1)
        self.trees = [(self.days.head, each) for _, each in self.trees]
        self.source.top = self.cluster.folder / f"{name}-files"
        weir(self.node.api, "resume")
        self.log(f"tree {len(self.trees)}: restored from tree {tree}")
        self.start_run(*(() if self.whole_name == NAME else ("--allow-deletions",)))

    def pass_day(self) -> None:
        end = self.days.head + DAY
        for _ in range(self.random.choice((1, 1, 1, 2, 3))):
            self.change_and_start_run()
            is_lost, delay = self.random.random() < 0.2, self.random.choice((0, 2, 10, HOUR, 7 * HOUR))
            if is_lost and self.safe >= 0:
                if delay:  # else during the run
                    self.await_run()
                    self.pass_time(delay)
                self.lose_node()
            self.await_run()
            self.read_status()
            self.pass_time(HOUR)
        self.pass_time(end - self.days.head)

    def await_safe(self) -> None:
        """No further run helps. `read_status` has the deadline, and this limit is for a release without one."""
        for _ in range(10):
            if self.safe < len(self.trees) - 1:
                self.pass_time(DAY)
        check(self.safe == len(self.trees) - 1, "the last run does not become safe")

    def run(self) -> None:
        self.start_run()
        self.await_run()
        self.pass_time(DAY)
        for _ in range(DAYS):
            self.pass_day()
            if self.random.random() < 0.2:
                self.await_safe()
        self.await_safe()
        self.node.kill()
        self.restore(self.cluster, "last")


def test_of(seed: int) -> Callable[[pathlib.Path], None]:
    def test(folder: pathlib.Path) -> None:
        with public_network(folder) as cluster:
            backup = Backup(cluster, seed)
            try:
                backup.run()
            except Failure as failure:
                raise Failure("\n".join([str(failure), *backup.history])) from failure
    test.__name__ = f"seed_{seed}"
    return test


if __name__ == "__main__":
    run_tests([test_of(seed) for seed in seeds("1-2")])
