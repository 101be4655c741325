#!/usr/bin/env python3
"""The model test of vaults: after any interruption, a vault and the words return a run that is at least as new as the one that the
status last named for it. After damage, the recovery may instead name the damaged file and return the rest.

Two disks take turns at one mount point. Versions are pruned at once, and a large file changes in places. Odd seeds have the devnet, on
which that file reuses pieces, weeks pass and retired pieces are deleted.
WEIR_MODEL_SEEDS=FIRST-LAST chooses the seeds, and WEIR_MODEL_STEPS their length.
"""
import collections
import contextlib
import os
import pathlib
import random
import shutil
from collections.abc import Callable

from support.harness import Failure, check, run_tests
from support.model.run import seeds
from support.model.timeline import DAY, HOUR
from support.polling import eventually
from support.recovery.vaults import NAME, Computer, Tree, computer, digests_of, flip_byte, recovered, tree_of
from support.values import MIB
from support.warm.days import public_network
from support.year.network import Network

STEPS = int(os.environ.get("WEIR_MODEL_STEPS", "10"))
LARGE_SIZE = 8 * MIB  # the smallest file that reuses pieces
CRASH_POINTS = ("vault.file_written", "vault.piece_stored", "vault.part_stored")


class Disk:
    def __init__(self, name: str, drawer: pathlib.Path) -> None:
        self.name, self.drawer = name, drawer
        self.named = -1  # the newest tree that the status has named for it
        self.damaged: set[str] = set()
        self.was_replaced = False  # an old catalog then has another vault under its name


class Model:
    def __init__(self, folder: pathlib.Path, stack: contextlib.ExitStack, seed: int) -> None:
        self.folder, self.stack, self.random = folder, stack, random.Random(seed)
        self.source, self.place = folder / "source", folder / "mount"
        self.network = Network(stack.enter_context(public_network(folder))) if seed % 2 == 1 else None
        self.home = stack.enter_context(computer(folder))
        self.disks = [Disk(name, folder / f"drawer-{name}") for name in "ab"]
        self.attached: Disk | None = None
        self.trees: list[Tree] = []
        self.tree_of_run: dict[int, int] = {}
        self.history: list[str] = []
        self.was_recovered = False
        self.counts: collections.Counter[str] = collections.Counter()

    def set_up(self) -> None:
        if self.network:
            made = self.home.init("--network", "calibration", "--chain", self.network.rpc, "--budget", "5USDFC", "--auto-deposit",
                                  "--keep-free", "none", "--set", "private-providers=true")
            for amount in ("1FIL", "100USDFC"):
                self.network.warm.fund(made["address"], amount)
            self.network.advance(8 * HOUR)
        else:
            self.home.init("--storage", "warm")
        self.start()
        self.source.mkdir()
        (self.source / "large").write_bytes(self.random.randbytes(LARGE_SIZE))
        for disk in self.disks:
            self.add_vault(disk)

    def add_vault(self, disk: Disk) -> None:
        self.pull()
        self.home.run("vault", "add", disk.name, self.place)
        self.attached, disk.named, disk.damaged = disk, -1, set()

    def start(self, **environment: str) -> bool:
        self.set_clock()
        return self.home.start(**environment)

    def set_clock(self) -> None:
        """A starting node takes the chain's time, which must not be before the time at which it stopped."""
        if self.network:
            self.network.advance(HOUR // 4)
            self.home.clock = self.network.clock()

    def pull(self) -> None:
        """The mount point stays, and must stay empty."""
        if self.attached:
            self.place.rename(self.attached.drawer)
            self.place.mkdir()
        self.attached = None

    def attach(self, disk: Disk) -> None:
        self.pull()
        self.place.rmdir()
        disk.drawer.rename(self.place)
        self.attached = disk

    def read_status(self, times: int = 1) -> None:
        for _ in range(times):
            for disk in self.disks:
                if number := self.home.named_run(disk.name):
                    disk.named = self.tree_of_run.setdefault(number, len(self.trees) - 1)

    def change_source(self) -> None:
        small = sorted(self.source.glob("small*"))
        for _ in range(self.random.randint(1, 3)):
            (self.source / f"small{self.random.randrange(8)}").write_bytes(self.random.randbytes(self.random.choice((0, 300, 150_000))))
        if small and self.random.random() < 0.5:
            chosen = self.random.choice(small)
            self.random.choice((chosen.unlink, lambda: chosen.rename(self.source / f"small{self.random.randrange(8)}")))()
        if self.random.random() < 0.6:
            with (self.source / "large").open("r+b") as file:
                file.seek(self.random.randrange(LARGE_SIZE - 4096))
                file.write(self.random.randbytes(4096))
        self.trees.append(tree_of(self.source))

    def finish_backup(self) -> None:
        for number in range(1, self.home.back_up(self.source, "--allow-deletions") + 1):
            self.tree_of_run.setdefault(number, len(self.trees) - 1)

    def back_up(self) -> None:
        if self.trees:
            self.home.run("collection", "prune", NAME)
        self.change_source()
        self.finish_backup()

    def back_up_and_sync(self) -> None:
        before = self.stored_bytes()
        self.back_up()
        self.sync()
        has_changed = self.attached and self.trees[-1]["large"] != self.trees[-2]["large"]
        self.counts["reuses"] += bool(has_changed and 0 < self.stored_bytes() - before < LARGE_SIZE / 2)

    def stored_bytes(self) -> int:
        return sum(each["payloadSize"] for each in self.home.get("/pieces")["items"])

    def sync(self) -> None:
        if self.attached and not self.attached.damaged:
            done = self.home.call("vault", "sync", self.attached.name, "--wait")
            if self.was_recovered and ("only other vaults have" in done.stdout or "lacks an intact file" in done.stdout):
                return
            check(done.returncode == 0, f"{done}")
            self.read_status()
            check(self.trees[self.attached.named] == self.trees[-1],
                  f"a sync has not brought the newest run: {self.home.vault(self.attached.name)}")

    def pass_nights(self) -> None:
        """No rule thins the seven newest runs."""
        self.make_safe()
        for _ in range(8):
            self.back_up()
            self.read_status()
        self.sync()

    def swap(self) -> None:
        self.attach(self.random.choice([disk for disk in self.disks if disk is not self.attached]))

    def interrupt(self) -> None:
        """Pulls the disk or kills the node while a run goes into the vault."""
        if not self.attached:
            self.swap()
        disk, how = self.attached, self.random.choice(("pull", "pull", "kill", *CRASH_POINTS))
        self.history.append(f"  {how} with disk {disk.name}")
        self.change_source()
        if how in CRASH_POINTS:
            self.home.node.kill()
            self.start(WEIR_CRASH_AT=f"{how}:{self.random.randint(1, 2)}")
        try:
            self.finish_backup() if self.network or how in CRASH_POINTS else self.home.start_backup(self.source, "--allow-deletions")
            self.home.run("vault", "sync", disk.name, *(["--wait"] if how in CRASH_POINTS else []))
            self.read_status(self.random.randrange(1, 25))
        except (Failure, OSError):
            if how not in CRASH_POINTS or not (disk.damaged or self.home.node.wait_exit(5) is not None):
                raise
        if how == "pull":
            self.pull()
            self.read_status()
            self.drill(disk)
        else:
            self.home.node.kill()
            self.drill(disk)
            self.start()
        self.finish_backup()

    def damage(self) -> None:
        disk = self.random.choice(self.disks)
        self.pull()
        if files := sorted([*disk.drawer.glob("pieces/*"), *disk.drawer.glob("catalog/*")]):
            path = self.random.choice(files)
            flip_byte(path, self.random.random()) if self.random.random() < 0.7 else os.truncate(path, path.stat().st_size // 2 + 1)
            disk.damaged.add(path.name)
            self.history.append(f"  {path.relative_to(self.folder)}")
            self.drill(disk)
            self.attach(disk)
            if self.home.call("vault", "check", disk.name).returncode == 0:  # else no other source has the piece
                disk.damaged.clear()

    def make_safe(self) -> None:
        """Only pieces with copies are reused, and only then are old versions pruned."""
        def is_safe() -> bool:
            is_arranging = any(self.home.get(f"/deals?state={state}")["items"] for state in ("intended", "proposed"))
            self.network.advance(5 if is_arranging else 2 * HOUR)
            eventually(lambda: self.home.get("/node")["epoch"] >= self.network.head, "the node to follow the chain", interval=0.01)
            return self.home.get(f"/collections/{NAME}")["verdict"] == "safe"
        if self.network:
            self.home.run("bucket", "flush")
            eventually(is_safe, "the copies", interval=0.01)

    def pass_weeks(self) -> None:
        if self.network:
            self.make_safe()
            self.home.node.kill()
            self.network.skip_to(self.network.head + self.random.choice((2, 16, 31)) * DAY)
            self.start()
        self.back_up_and_sync()

    def restore(self, new: Computer, disk: Disk, report: dict) -> int:
        """Returns the tree that came back, or -1 if the recovery has named a damaged file."""
        done = new.call("get", f"{NAME}@whole", "-o", new.home / "whole")
        back = tree_of(new.home / "whole")
        matches = [number for number, tree in enumerate(self.trees) if tree == back and done.returncode == 0]
        if matches and matches[-1] >= disk.named:
            return matches[-1]
        check(any(name in warning["message"] for name in disk.damaged for warning in report["warnings"]),
              f"tree {disk.named} was named for {disk.name}, and {matches} came back: {done.stderr}{report}")
        new.call("get", NAME, "-o", new.home / "rest")
        for path, data in tree_of(new.home / "rest").items():
            check(path.startswith(".weir-") or any(tree.get(path) == data for tree in self.trees), f"{path} has bytes that it never had")
        if not any(name.endswith(".age") for name in disk.damaged):
            excused = {each["name"].rpartition("/")[2] for each in [*report["unreadable"], *report["lost"]]}
            listed = set(new.call("ls", NAME).stdout.split()) & {path for tree in self.trees for path in tree}
            check(not (absent := listed - tree_of(new.home / "rest").keys() - excused), f"the rest lacks {absent}: {report}")
        self.counts["damage named"] += 1
        return -1

    def drill(self, disk: Disk) -> None:
        """The node no longer writes to the disk."""
        if disk.named < 0:
            return
        with recovered(self.folder, self.home.words, "--vault", self.place if disk is self.attached else disk.drawer) as (new, report):
            self.history.append(f"  tree {disk.named} was named for {disk.name}, and {self.restore(new, disk, report)} came back")
        shutil.rmtree(new.home)
        self.counts["drills"] += 1

    def lose_node(self) -> None:
        """Goes on from the older disk. The newer one must not be overwritten, and is then replaced."""
        self.read_status()
        older, newer = sorted(self.disks, key=lambda disk: disk.named)
        if older.named < 0 or older.damaged:
            return
        self.home.node.kill()
        self.attach(older)
        chain = ("--chain", self.network.rpc, "--private-providers") if self.network else ()
        words, self.home = self.home.words, self.stack.enter_context(computer(self.folder))
        self.set_clock()
        report = self.home.recover(words, "--vault", self.place, *chain)
        self.start()
        tree = self.restore(self.home, older, report)
        self.history.append(f"  tree {tree} came back from {older.name}; {newer.name} has {newer.named}")
        self.source = self.home.home / "whole"
        last = self.home.get(f"/collections/{NAME}/runs")["items"][0]["number"]
        self.tree_of_run = {number: index for number, index in self.tree_of_run.items() if number <= last}
        self.trees.append(tree_of(self.source))
        self.home.run("resume")
        self.was_recovered = True
        if self.random.random() < 0.7:
            self.home.run("restore", NAME)
        self.finish_backup()
        self.home.sync(older.name)
        before = digests_of(newer.drawer)
        self.attach(newer)
        if newer.was_replaced or newer.name not in [each["name"] for each in self.home.get("/vaults")["items"]]:
            self.home.call("vault", "rm", newer.name, "--force")
            self.home.run("vault", "add", newer.name, self.place)
        self.home.call("vault", "sync", newer.name, "--wait")
        if self.home.vault(newer.name)["state"] == "read-only":
            self.pull()
            check(digests_of(newer.drawer) == before, "a read-only vault has changed")
            self.drill(newer)
            self.counts["newer vaults spared"] += 1
            self.home.run("vault", "rm", newer.name, "--force")
            shutil.rmtree(newer.drawer)
            newer.was_replaced = True
            self.add_vault(newer)
        else:
            check(newer.named <= tree, "the node writes to a vault that has a newer run")

    def run(self) -> None:
        self.set_up()
        self.back_up()
        self.home.run("collection", "change", NAME, "--keep-last", "1", "--keep-within", "0s", "--keep-monthly", "0", "--keep-yearly", "0")
        self.sync()
        self.make_safe()
        self.swap()
        steps = [self.back_up, self.back_up_and_sync, self.swap, self.interrupt, self.damage, self.pass_weeks, self.lose_node]
        chosen = self.random.choices(steps, (2, 2, 3, 5, 1.5, 2, 1.5), k=STEPS)
        chosen.insert(self.random.randrange(STEPS // 2 + 1), self.pass_nights)
        for step in [self.back_up_and_sync, *chosen]:
            self.history.append(f"{step.__name__}, after tree {len(self.trees) - 1}")
            step()
            self.read_status()
        self.counts["thinned runs"] = sum(run["state"] == "thinned" for run in self.home.get(f"/collections/{NAME}/runs")["items"])
        self.counts["retired pieces"] = len(self.home.get("/pieces?state=retired")["items"])
        self.home.node.kill()
        self.pull()
        check(not any(self.place.iterdir()), "the node wrote to the empty mount point")
        for disk in self.disks:
            self.drill(disk)


def test_of(seed: int) -> Callable[[pathlib.Path], None]:
    def test(folder: pathlib.Path) -> None:
        with contextlib.ExitStack() as stack:
            model = Model(folder, stack, seed)
            try:
                model.run()
            except Failure as failure:
                raise Failure("\n".join([str(failure), *model.history])) from failure
            print(f"     {len(model.trees)} trees, {dict(model.counts)}")
    test.__name__ = f"seed_{seed}"
    return test


if __name__ == "__main__":
    run_tests([test_of(seed) for seed in seeds("2-3")])
