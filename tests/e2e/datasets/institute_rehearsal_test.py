#!/usr/bin/env python3
"""The institute rehearsal: one api member and three core members replicate a data set that is many times their disks.

They use the devnet's profile `public`. All have Singularity's configuration, and each core member has a public URL. One core
member lacks the mount of the source. The leader loses its chain on the way, and goes on serving.
The disks of the core members are unequal. The only commands are `weir prep start` and `weir rep start`.
WEIR_REHEARSAL=full stores ten times the disks of the core members together, as `./dev test long institute` does. Those disks cannot be
much smaller: a member sets aside 34 MiB, and its records and its log take about 90 KiB for each CAR.
The short form has the case without stored CARs only if it is named.

The cases of nights keep a small data set with three providers, on market deals and in warm storage. Each night has a whole CAR, a growing
log, renames and deletions. Then all members are lost, and a recovery is compared with the source. WEIR_NIGHTS sets their number.
"""
import contextlib
import os
import pathlib
import random
import shutil
import subprocess
import sys
import time
from collections.abc import Callable

from support.checks import same
from support.cluster.faults import ChainLink, hide_mount
from support.cluster.fixture import Cluster, Member
from support.cluster.hosts import OutsideAddress
from support.cluster.public import PublicCluster
from support.datasets.nights import DAY, Survey, changing
from support.datasets.services import config
from support.harness import DEADLINE, Failure, check, run_tests, weir, write_tree
from support.home.link import enter_namespaces
from support.node.faults import small_disk
from support.polling import eventually
from support.recovery.steps import recover, seed_words
from support.values import MIB, Json
from support.warm.devnet import WarmDevnet
from support.warm.site import Site

IS_FULL = os.environ.get("WEIR_REHEARSAL") == "full"
DISK, DEAL_SIZE = (128 * MIB, 16 * MIB) if IS_FULL else (64 * MIB, 8 * MIB)
CORES = ("a", "b", "c")
DISKS = {"a": DISK, "b": DISK * 5 // 4, "c": DISK * 3 // 2, "api": DISK}
DATA = 10 * sum(DISKS[name] for name in CORES) if IS_FULL else 2 * DISK
NIGHTS = int(os.environ.get("WEIR_NIGHTS", "28" if IS_FULL else "2"))
CONFIG = """
keep-free = "{keep_free}"
[database]
enabled = true
[deal_preparation_service]
enabled = true
bind = "127.0.0.1"
port = 0
[deal_preparation_worker]
enabled = true
parallelism = 2
[deal_making_service]
enabled = true
[deal_tracking_service]
enabled = true
[replication_service]
enabled = true
bind = "127.0.0.1"
port = 0
http_url_prefix = "{prefix}"
[ranking_service]
enabled = true
[http_hosting_service]
enabled = true
bind = "0.0.0.0"
port = 0
car_dir = ".singularity/cars/"
"""


class Institute:
    def __init__(self, cluster: Cluster, stack: contextlib.ExitStack, data: int = DATA) -> None:
        self.cluster, self.stack, self.began = cluster, stack, time.monotonic()
        self.source = cluster.folder / "mount" / "survey"
        self.prefix = OutsideAddress()
        self.addresses = {name: OutsideAddress() for name in CORES}
        self.links = {name: ChainLink(cluster.devnet.addresses["rpc"]) for name in (*CORES, "api")}
        del cluster.options[-2:]  # each member has its own way to the chain
        self.least_free = DISK
        self.write_source(data)
        self.cores = [self.add_member(name, "--role", "core", "--public-url", self.addresses[name].url) for name in CORES]
        for member in self.cores:
            self.addresses[member.name].lead_to(member)
        self.prefix.lead_to(self.cores[0])
        self.api = self.add_member("api", "--role", "api").api
        cluster.fund("100000FIL")

    def write_source(self, data: int) -> None:
        """Mostly files of about a CAR's size, some of which are split, and a few small ones."""
        noise, left, number = random.Random(1), data, 0
        while left > 0:
            size = noise.randint(*noise.choices([(0, 20_000), (MIB, 12 * MIB)], [1, 1])[0])
            write_tree(self.source, {f"{number // 50:02}/{number:04}.fits": noise.randbytes(size)})
            left, number = left - size, number + 1

    def add_member(self, name: str, *options: object) -> Member:
        cluster, host = self.cluster, self.cluster.folder / f"host-{name}"
        host.mkdir()
        disk = self.stack.enter_context(small_disk(host, DISKS[name] // MIB))
        (cluster.folder / name).symlink_to(disk)
        settings = config(host, CONFIG.format(keep_free=DISK // 4, prefix=self.prefix.url))
        member = cluster.node(name, *options, *settings, "--chain", self.links[name].url, "--reference-root", self.source.parent,
                              first_start=["--join", cluster.invite()] if cluster.members else ["--cluster"])
        at = member.arguments.index("--pieces")
        del member.arguments[at:at + 2]  # [http_hosting_service] has the address
        cluster.members.append((hide_mount(member, self.source) if name == CORES[-1] else member).restart())
        return member

    def replication(self) -> Json:
        return self.api.get("/api/v1/replications/survey", brief="true")

    def sent(self) -> dict[str, int]:
        return {name: address.carried + (self.prefix.carried if name == CORES[0] else 0) for name, address in self.addresses.items()}

    def until(self, probe: Callable[[], object], what: str) -> None:
        """Moves the chain, slowly while providers download. Fails when nothing has been sent for the length of the deadline."""
        carried, end = 0, time.monotonic() + DEADLINE

        def step() -> object:
            nonlocal carried, end
            self.least_free = min(self.least_free, *(shutil.disk_usage(member.folder).free for member in self.cores))
            if (now := sum(self.sent().values())) > carried + MIB:
                carried, end = now, time.monotonic() + DEADLINE
            if time.monotonic() > end or len(self.cluster.running()) < len(self.cluster.members):
                raise Failure(f"timed out waiting for {what}: {self.replication()}\n{self.api.get('/api/v1/datasets/survey')}")
            is_downloading = any(self.api.get("/api/v1/deals", state=state)["items"] for state in ("intended", "proposed"))
            self.cluster.control.post("/devnet/advance", {"epochs": 5 if is_downloading else 150})
            return probe()
        eventually(step, what, 100 * DEADLINE, interval=0.25)
        print(f"     {time.monotonic() - self.began:4.0f} s, sent {[size // MIB for size in self.sent().values()]} MiB: {what}", flush=True)

    def start(self, *options: str, replicas: int = 1) -> None:
        weir(self.api, "prep", "start", "--name", "survey", "--path", self.source, "--deal-size", f"{DEAL_SIZE // MIB}MiB",
             "--min-size", f"{DEAL_SIZE // MIB * 7 // 8}MiB", *options)
        weir(self.api, "rep", "start", "--dataset-id", "survey", "--min-replicas", replicas, "--allow-padding")

    def replicate(self, *options: str) -> None:
        self.start(*options)
        self.until(lambda: sum(self.sent().values()) > DATA // 4, "a quarter of the data")
        self.until(lambda: self.api.get("/api/v1/deals", state="active")["items"], "a final deal")  # the next offload meets the cut
        leader = self.cluster.leader()
        self.links[leader.name].cut()
        self.until(lambda: self.cluster.leader() is not leader, "a leader that has the chain")
        sent_with_chain = self.sent()[leader.name]
        self.until(lambda: self.replication()["state"] == "completed", "the replication")
        self.until(lambda: not leader.api.get("/api/v1/store/held")["items"], "the member without a chain to free its disk")
        if leader.name != CORES[-1] or not options:
            check(self.sent()[leader.name] > sent_with_chain + MIB, "the member without a chain has stopped serving")

    def check_outcome(self, max_share: float) -> None:
        files = [path for path in self.source.rglob("*") if path.is_file()]
        made, done, sent = self.api.get("/api/v1/datasets/survey"), self.replication(), self.sent()
        check((made["state"], made["files"], made["skipped"]) == ("completed", len(files), 0), f"{made}")
        check(done["problem"]["code"] == "none" and done["activeDeals"] == done["total"], f"{done}")
        check(sum(sent.values()) >= DATA and max(sent.values()) <= max_share * sum(sent.values()), f"the members have sent {sent} bytes")
        full = [line for member in self.cores for line in member.log.read_text().splitlines() if "No space left" in line]
        check(not full and self.least_free > 0, f"a disk was full: {full[:3]}")
        same(self.api.get("/api/v1/events?kind=content.lost&from=1")["items"], [])
        for path in random.Random(2).sample(sorted(files), 8):
            read = self.api.request("GET", f"/api/v1/datasets/survey/data/{path.relative_to(self.source)}?from=provider", raw=True)
            check(read == path.read_bytes(), f"{path} differs")

    def pass_nights(self) -> None:
        survey, words = Survey(self.cluster, self.api, self.source, 400), seed_words(self.api)
        survey.define_job("--delete")
        indexes, first_epoch = len(survey.status()["earlierIndexes"]), survey.head()
        write_tree(self.source, {"logs/run.log": b"started\n"})
        for night in range(NIGHTS):
            survey.change(night)
            survey.add_whole_car(night, DEAL_SIZE * 3 // 4)
            with changing(self.source / "logs/run.log", "ab"):
                same(survey.rescan()["skipped"], 0)
            survey.await_cars()
            survey.pass_days()
            same(survey.alarms(), [])
        survey.rescan_by_hand()
        self.await_safety(survey)
        indexes = len(survey.status()["earlierIndexes"]) - indexes
        print(f"     {time.monotonic() - self.began:4.0f} s: {NIGHTS} nights have bought {indexes} indexes", flush=True)
        check(indexes <= (survey.head() - first_epoch) // (14 * DAY) + 1, f"{indexes} indexes")  # a night waits for its copies
        survey.write_catalog()

        while self.cluster.members:
            self.cluster.members.pop().kill()
        recover(self.cluster, words, "--data", self.cluster.folder / "recovered", "--explorer", self.cluster.control.base)
        survey.api = self.cluster.node("recovered", "--chain", self.cluster.devnet.addresses["rpc"]).restart().api
        survey.check_files()
        self.await_safety(survey)

    def await_safety(self, survey: Survey) -> None:
        survey.settle()
        survey.advance_until(lambda: survey.api.get("/api/v1/summary")["verdict"] == "safe", "a safe node")
        same(survey.alarms(), [])


def rehearse(folder: pathlib.Path, *options: str, max_share: float = 0.6) -> None:
    with contextlib.ExitStack() as stack, PublicCluster(folder, "--metric-interval", "500ms") as cluster:
        institute = Institute(cluster, stack)
        institute.replicate(*options)
        institute.check_outcome(max_share)


def stored_cars_pass_through_small_disks(folder: pathlib.Path) -> None:
    rehearse(folder)


def cars_are_generated_by_the_members_that_serve_them(folder: pathlib.Path) -> None:
    rehearse(folder, "--no-store", max_share=0.75)  # only two members see the source, and their disks are unequal


def rehearse_nights(folder: pathlib.Path, storage: str) -> None:
    with contextlib.ExitStack() as stack, PublicCluster(folder, "--metric-interval", "500ms", "--catalog",
                                                        "--storage", storage) as cluster:
        institute = Institute(cluster, stack, DEAL_SIZE)
        if storage == "warm":
            Site(institute.api, WarmDevnet(cluster.control, "")).deposit("100USDFC")
        institute.start(replicas=3)
        institute.until(lambda: institute.replication()["state"] == "completed", "the replication")
        institute.pass_nights()


def nights_of_changes_end_with_a_recovery(folder: pathlib.Path) -> None:
    rehearse_nights(folder, "market")


def nights_in_warm_storage_end_with_a_recovery(folder: pathlib.Path) -> None:
    rehearse_nights(folder, "warm")


if __name__ == "__main__":
    enter_namespaces()
    subprocess.run(["ip", "link", "set", "lo", "up"], check=True)
    further = [cars_are_generated_by_the_members_that_serve_them] if IS_FULL or sys.argv[1:] else []
    run_tests([stored_cars_pass_through_small_disks, *further, nights_of_changes_end_with_a_recovery,
               nights_in_warm_storage_end_with_a_recovery])
