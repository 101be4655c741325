"""The home node of the model: what `weir init` sets up, on a scaled-down disk, and the passing of its time."""
import contextlib
import dataclasses
import os
import pathlib
import random
import shutil
import time
from collections.abc import Callable, Iterator
from typing import Any

from support.cluster.fixture import Cluster, Member
from support.harness import CRASHED, Api, Failure, Skipped, check
from support.model.setup import as_options, run_init
from support.model.timeline import DAY, HOUR, get_unchecked, is_idle
from support.model.years import MEMBERS
from support.node.faults import small_disk
from support.polling import eventually
from support.recovery.steps import recover
from support.servers.push_monitor import Monitor, push_monitor
from support.values import MIB, Json
from support.warm.days import real_network
from support.year.network import Network

PROFILE = os.environ.get("WEIR_MODEL_PROFILE", "public")
DISK_MIB, FREE = 64, 28 * MIB
OVERSIZED = 14 * MIB  # a file needs twice its size
SCALED = {"keep-free": "6MiB", "min-free": "1MiB"}
# What the home guide passes to `weir recover`, and what the test needs. The catalog has to bring back the rest.
AFTER_RECOVERY = ("keep-free", "min-free", "offload-early", "auto-deposit", "private-providers", "max-piece")
IDLE_STEP = 12 * HOUR
UPLOAD_LIFE = 2 * HOUR  # a provider deletes an upload that is not added by then
MAX_CLOCK_LAG = 4 * DAY


@dataclasses.dataclass(frozen=True)
class HomeSetup:
    has_small_disk: bool  # otherwise only the user offloads
    max_piece: str

    @staticmethod
    def of(seed: int) -> HomeSetup:
        """Only a single node stores stretches."""
        has_small_disk = MEMBERS == 1 and seed % 3 != 0
        sizes = ("2MiB", "4MiB", "4MiB") if has_small_disk else ("2MiB", "8MiB", "")
        return HomeSetup(has_small_disk, random.Random(f"setup {seed}").choice(sizes))


class Crashed(Exception):
    """A member has reached its crash point."""


class Home:
    """A node, or a cluster whose first member gets the requests. The chain moves only while they are idle."""

    def __init__(self, cluster: Cluster, setup: HomeSetup, monitor: Monitor, disk: pathlib.Path) -> None:
        self.cluster, self.setup, self.monitor, self.disk = cluster, setup, monitor, disk
        self.network, self.clock_offset, self.generation = Network(cluster), 0, 0
        self.last_step, self.has_outrun_copies = 0, False
        made, self.settings = run_init(cluster.folder / "config", disk / "node0", "--network", "calibration", "--chain", self.network.rpc,
                                       "--yes", "--budget", "5000USDFC", "--auto-deposit", "--set", "require-token=false")
        check(self.settings["offload-early"] and SCALED.keys() <= self.settings.keys(), f"weir init has written {self.settings}")
        self.settings |= {**SCALED, "private-providers": True, "max-piece": setup.max_piece or False}
        self.words = made["words"]
        for amount in ("10FIL", "20000USDFC"):
            self.network.warm.fund(made["address"], amount)
        self.network.advance(8 * HOUR)
        self.first_head = self.started_at = self.network.head
        self.add_members()
        self.until(lambda: any(int(account["funds"]) for account in self.network.warm.state()["accounts"]), "the deposit", 3 * HOUR, 10)
        self.network.advance(8 * HOUR)
        if setup.has_small_disk:
            (disk / "ballast").write_bytes(bytes(shutil.disk_usage(disk).free - FREE))

    @property
    def api(self) -> Api:
        return self.cluster.members[0].api

    @property
    def now(self) -> int:
        return self.network.head

    def get(self, path: str) -> Json:
        return get_unchecked(self.api, f"/api/v1{path}")

    def get_all(self, query: str) -> list[Json]:
        page = self.get(f"{query}&limit=1000")
        check(not page.get("next"), f"{query} has more than one page")
        return page["items"]

    # Processes

    def clock(self) -> dict[str, str]:
        """A node's clock follows the chain only at a start. It never goes back."""
        self.clock_offset = max(self.clock_offset, self.network.seconds() - int(time.time()))
        return {"WEIR_DEVNET_CLOCK_ERROR": f"{self.clock_offset}s", "TZ": "UTC"}

    def clock_ms(self) -> int:
        return int((time.time() + self.clock_offset) * 1000)

    def new_node(self, folder: pathlib.Path, *options: str, first_start: tuple[str, ...] = ()) -> Member:
        node = self.cluster.node(str(folder.relative_to(self.cluster.folder)), *as_options(self.settings), *options,
                                 first_start=first_start)
        node.name, node.log = folder.name, self.cluster.folder / f"{folder.name}.log"
        return node.restart(**self.clock())

    def add_members(self) -> None:
        for number in range(MEMBERS):
            name = f"node{self.generation}" + (f"-{number}" if number else "")
            first_start = ("--join", self.cluster.invite()) if number else ("--cluster",) if MEMBERS > 1 else ()
            self.cluster.members.append(self.new_node(self.disk / name, *self.monitor.options(name, "300ms"), first_start=first_start))

    def stop(self, kill: bool = False) -> None:
        for member in self.cluster.members:
            if kill:
                member.kill()
            check(kill or member.stop() == 0, f"{member.name} did not stop cleanly: {member.tail()}")

    def start(self, **environment: str) -> None:
        self.started_at = self.now
        for member in self.cluster.members:
            member.start(**self.clock(), **environment)
        for member in self.cluster.members:
            member.await_start()
        self.check_running()
        if MEMBERS > 1:
            eventually(lambda: self.check_running() or self.cluster.leader(), "a leader")

    def check_running(self) -> None:
        for member in self.cluster.members:
            if not member.is_running():
                raise Crashed if member.child.returncode == CRASHED else Failure(f"{member.name} ended: {member.tail()}")

    def recover_into(self, folder: pathlib.Path) -> Json:
        self.settings = {name: self.settings[name] for name in AFTER_RECOVERY}
        return recover(self.cluster, self.words, "--data", folder, "--private-providers", **self.clock())

    def replace_nodes(self) -> Json:
        """The disks are lost, and an hour later the seed words make a new node. Returns the report."""
        self.stop(kill=True)
        while self.cluster.members:
            shutil.rmtree(self.cluster.members.pop().folder)
        self.network.advance(HOUR)
        self.generation, self.started_at = self.generation + 1, self.now
        report = self.recover_into(self.disk / f"node{self.generation}")
        self.add_members()
        return report

    # Time

    def await_idle(self) -> None:
        members = self.cluster.members

        def is_caught_up() -> bool:
            self.check_running()
            processes = (*members, self.cluster.devnet)
            return (all(map(is_idle, processes)) and all((get_unchecked(member.api, "/api/v1/node")["epoch"] or 0) >= self.now
                                                         for member in members) and all(map(is_idle, processes)))
        eventually(is_caught_up, "the node to catch up")
        if MEMBERS > 1:
            self.cluster.sync()

    def pending_copies(self) -> set[tuple[str, str, str]]:
        return {(deal["piece"], deal["provider"], state) for state in ("intended", "proposed")
                for deal in self.get(f"/deals?state={state}")["items"]}

    def await_outrun_copies(self) -> None:
        """Uploads that began during a long step were deleted in it. The node finds that out by timers that follow the clock."""
        eventually(lambda: self.network.advance(1) or self.await_idle() or not self.pending_copies(), "the copies", interval=0.1)
        self.has_outrun_copies = False

    def await_packing_retries(self) -> None:
        """A packing that begins before the node has reached the chain is repeated after five real seconds."""
        def has_none() -> bool:
            return not any("is offline" in bucket["problem"]["message"] for bucket in self.get_all("/buckets?state=init"))
        if not has_none():
            eventually(lambda: self.check_running() or has_none(), "the packing")
            self.await_idle()

    def catch_up_clock(self) -> None:
        """In a long wait, restarts stand for the nightly timer: each makes up a run."""
        if self.now > self.started_at + MAX_CLOCK_LAG and not any(job["running"] for job in self.get("/queue/jobs")["items"]):
            self.stop()
            self.start()
            self.await_idle()

    def passing(self, epochs: int, idle_step: int = IDLE_STEP) -> Iterator[None]:
        """Yields at each idle moment. Steps are short while copies advance."""
        end, pending, unchanged = self.now + epochs, set(), 0
        while True:
            self.await_idle()
            if not pending:
                self.catch_up_clock()
                self.await_packing_retries()
            yield
            if self.now >= end:
                return
            before, pending = pending, self.pending_copies()
            self.has_outrun_copies = bool(pending) and (self.has_outrun_copies or (not before and self.last_step > UPLOAD_LIFE))
            unchanged = unchanged + 1 if pending == before else 0
            self.last_step = min(end - self.now, idle_step, 2 << unchanged // 2 if pending else idle_step)
            self.network.advance(self.last_step)

    def until(self, probe: Callable[[], Any], what: str, within: int, idle_step: int = IDLE_STEP) -> Any:
        """The node has `within` epochs, and after that the real time that its timers may need."""
        for _ in self.passing(within, idle_step):
            if found := probe():
                return found
        return eventually(lambda: self.network.advance(1) or self.await_idle() or probe(), f"{what}, after {within / HOUR:g} hours",
                          interval=0.5, retried=())


@contextlib.contextmanager
def home_in(folder: pathlib.Path, setup: HomeSetup) -> Iterator[Home]:
    if not shutil.which("age") or not shutil.which("zstd"):
        raise Skipped("age or zstd is not installed")
    with contextlib.ExitStack() as stack:
        disk = stack.enter_context(small_disk(folder, DISK_MIB)) if setup.has_small_disk else folder
        if setup.has_small_disk:  # the folder of a failed test is kept, and the small disk is not
            stack.push(lambda failure, *_: failure and not shutil.copytree(
                disk, folder / "kept-disk", ignore=shutil.ignore_patterns("ballast", "*.sock")))
        monitor = stack.enter_context(push_monitor())
        yield Home(stack.enter_context(real_network(folder, PROFILE)), setup, monitor, disk)
