"""The nights of a data set `survey` that has a replication and the manual's rescan job, for tests and the benchmark."""
import concurrent.futures
import contextlib
import os
import pathlib
import random
import shutil
import threading
from collections.abc import Callable, Iterator

from support.checks import same
from support.cluster.fixture import Cluster
from support.datasets.node import snapshot
from support.harness import Api, Failure, check, weir, write_tree
from support.node.jobs import run_job
from support.polling import eventually
from support.recovery.steps import market_deals
from support.values import MIB, Json

DAY = 2880
MIN_PIECE = 2 * MIB
PENDING = ("intended", "proposed", "published", "activated")


@contextlib.contextmanager
def changing(path: pathlib.Path, mode: str) -> Iterator[None]:
    """Appends to the file with the mode `ab`, and overwrites its start with `r+b`."""
    stopped = threading.Event()

    def write() -> None:
        while not stopped.wait(0.0002):
            with path.open(mode) as file:
                file.write(os.urandom(8))
    writer = threading.Thread(target=write)
    writer.start()
    try:
        yield
    finally:
        stopped.set()
        writer.join()


class Survey:
    def __init__(self, cluster: Cluster, api: Api, source: pathlib.Path, step: int = 10) -> None:
        self.cluster, self.api, self.source = cluster, api, source
        self.step = step  # the epochs that pass between two checks of the deals

    def define_job(self, *options: object) -> None:
        """Waits for the run that a new job starts at once, which would otherwise take a part of the next night's changes."""
        weir(self.api, "queue", "set", "survey", "--kind", "rescan", "--source", "survey", "--every", "300d", *options)
        runs = "/api/v1/queue/jobs/survey/runs"
        eventually(lambda: any(run["state"] != "running" for run in self.api.get(runs)["items"]), "the first run")

    def status(self) -> Json:
        return self.api.get("/api/v1/datasets/survey")

    def head(self) -> int:
        return self.cluster.control.get("/devnet/status")["head"]

    def bought(self) -> int:
        return len(market_deals(self.cluster))

    def alarms(self) -> list[Json]:
        return [each for each in self.api.get("/api/v1/conditions")["items"] if each["severity"] == "serious"]

    def rescan(self) -> Json:
        run_job(self.api, "survey")
        run = self.api.get("/api/v1/queue/jobs/survey")["lastRun"]
        check(run["state"] != "failed", run)
        return self.status()

    def rescan_by_hand(self) -> Json:
        weir(self.api, "prep", "rescan", "survey", "--watch")
        return self.status()

    def advance(self) -> None:
        """One step, which is long only while providers seal or prove. Transfers and retrieval checks take real time."""
        pending = {state for state in PENDING if self.step > 10 and self.api.get("/api/v1/deals", state=state)["items"]}
        is_sealing = pending and pending.isdisjoint(PENDING[:2])
        self.cluster.control.post("/devnet/advance", {"epochs": self.step if is_sealing else min(self.step, 10)})

    def settle(self) -> None:
        """Moves the chain until nothing waits, and every CAR has its deals."""
        def is_safe() -> bool:
            self.advance()
            return self.status()["verdict"] == "safe" and not any(self.api.get("/api/v1/deals", state=state)["items"] for state in PENDING)
        eventually(is_safe, "the deals", interval=0.05)

    def advance_until(self, probe: Callable[[], object], what: str) -> None:
        try:
            eventually(lambda: self.advance() or probe(), what, interval=0.05)
        except Failure as failure:
            pending = [{name: deal[name] for name in ("state", "provider", "piece", "createdAt", "problem")}
                       for state in PENDING for deal in self.api.get("/api/v1/deals", state=state)["items"]]
            raise Failure(f"{failure}; head {self.head()}; {pending}; {self.api.get('/api/v1/replications/survey')}") from None

    def await_cars(self) -> None:
        """Moves the chain until every CAR that does not wait has its deals."""
        def have_deals() -> bool:
            cars = self.api.everything("/api/v1/replications/survey/cars")
            return (all(any(deal["state"] == "active" for deal in car["deals"]) for car in cars if not car["isIndex"])
                    and not any(self.api.get("/api/v1/deals", state=state)["items"] for state in PENDING))
        self.advance_until(have_deals, "the deals of the CARs")

    def write_catalog(self) -> None:
        with concurrent.futures.ThreadPoolExecutor() as pool:
            waiting = pool.submit(weir, self.api, "catalog", "write", "--wait")
            self.advance_until(waiting.done, "the catalog")
            waiting.result()

    def add_whole_car(self, night: int, size: int = 3_000_000) -> None:
        write_tree(self.source, {f"nights/{night:03}.fits": random.Random(f"night {night}").randbytes(size)})

    def pass_days(self, days: int = 1) -> None:
        """Waits for the deals of whatever is due, before and afterwards."""
        for epochs in (0, days * DAY):
            if epochs:
                self.cluster.control.post("/devnet/advance", {"epochs": epochs, "skip": True})
            waiting = self.status().get("waiting")
            if not waiting or waiting["untilEpoch"] <= self.head():
                self.settle()

    def change(self, night: int) -> None:
        """Adds a file and appends to another. Some nights also rename or delete files that wait or are bought."""
        noise, logs = random.Random(night), self.source / "logs"
        write_tree(logs, {f"{night:03}.txt": noise.randbytes(1000)})
        with (logs / "journal").open("ab") as journal:
            journal.write(b"night %d\n" % night)
        if night % 3 == 1:
            path = noise.choice(sorted(logs.glob("*.txt")))
            path.rename(path.with_name(f"{night:03}-{path.name[-7:]}"))
        if night % 4 == 2:
            noise.choice(sorted(logs.glob("*.txt"))).unlink()
        if night % 10 == 3:
            folder = noise.choice(sorted(path for path in self.source.iterdir() if path != logs))
            folder.rename(self.source / f"moved-{night}")

    def check_files(self, name: str = "survey") -> None:
        copy = self.cluster.folder / "copy"
        weir(self.api, "retrieve", name, "--output", copy)
        stored, wanted = snapshot(copy), snapshot(self.source)
        same([path for path in stored.keys() | wanted.keys() if stored.get(path, 0) != wanted.get(path, 0)], [])
        shutil.rmtree(copy)


@contextlib.contextmanager
def replicated_survey(folder: pathlib.Path, *options: str, prepare: tuple[str, ...] = (), members: int = 0,
                      files: int = 4, replicate: tuple[str, ...] = ()) -> Iterator[Survey]:
    """Files of one size, of which some are split, with one replica at providers that take no piece under MIN_PIECE."""
    source = folder / "in" / "survey"
    write_tree(source, {f"2024/{number:02}.fits": random.Random(number).randbytes(1_300_000) for number in range(files)})
    with Cluster(folder, 0, "--reference-root", str(source.parent), "--providers", "f01001,f01002,f01003", *options) as cluster:
        for provider in ("f01001", "f01002", "f01003"):
            cluster.control.post(f"/devnet/providers/{provider}", {"min-piece": MIN_PIECE})
        for _ in range(members):
            cluster.add()
        if not members:
            cluster.members.append(cluster.node("old").restart())
        survey = Survey(cluster, cluster.members[0].api, source)
        wallet = survey.api.post("/api/v1/wallets", {"name": "default"})["addr"]
        cluster.control.post("/devnet/fund", {"address": wallet, "amount": "1000FIL"})
        survey.api.post("/api/v1/wallets/seed/show", {"yes": True})
        weir(survey.api, "prep", "start", "--name", "survey", "--path", source, "--deal-size", "4MiB", "--watch", *prepare)
        weir(survey.api, "rep", "start", "--dataset-id", "survey", "--min-replicas", 1, "--allow-padding", *replicate)
        survey.settle()
        yield survey
