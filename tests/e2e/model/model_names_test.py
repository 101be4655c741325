#!/usr/bin/env python3
"""The model test of names: whenever `weir verify` exits 0, the seed words bring back those names and bytes.

Each check recovers from a copy of the devnet, so the node under test neither helps the recovery nor notices it.
WEIR_MODEL_SEEDS=FIRST-LAST chooses the seeds, and WEIR_MODEL_STEPS the steps of each.
"""
import contextlib
import dataclasses
import pathlib
import shutil
import signal
import subprocess
import urllib.error
from collections.abc import Callable, Iterator

from support.cluster.fixture import Cluster
from support.harness import Api, check, run_tests, scratch, weir, write_tree
from support.model.run import STEPS, Run, seeds
from support.model.site import Site
from support.model.timeline import DAY, Timeline
from support.node.faults import run_weir
from support.recovery.steps import lose, recover, seed_words, start_recovered
from support.values import Json
from support.warm.devnet import WarmDevnet
from support.warm.site import Site as WarmSite

MAX_PIECE = 4 << 20


@dataclasses.dataclass
class Source:
    """A local folder, and the name under which it is stored."""
    kind: str  # collection, content or dataset
    name: str
    folder: pathlib.Path
    owner: str = ""  # the operator, or a user
    id: str = ""

    def records_in(self, api: Api) -> list[Json]:
        query = {"allOwners": "true"} if self.kind == "collection" else {}
        return [record for record in api.everything(f"/api/v1/{self.kind}s", **query) if record["name"] == self.name]


def files_in(folder: pathlib.Path) -> dict[str, bytes]:
    return {path.relative_to(folder).as_posix(): path.read_bytes() for path in sorted(folder.rglob("*")) if path.is_file()}


class NamesRun(Run):
    """The catalog has its default interval, so most changes are at first known to the name lists alone, or to nothing."""

    def __init__(self, site: Site, seed: int, is_warm: bool) -> None:
        super().__init__(site, seed)
        if is_warm:
            WarmSite(site.api, WarmDevnet(site.devnet, "")).deposit("50USDFC")
        self.time, self.words = Timeline(site), seed_words(site.api)
        self.sources: list[Source] = []
        self.must_verify = False

    def command(self, source: Source, *arguments: object) -> subprocess.CompletedProcess[str]:
        return run_weir(*arguments, "--api", self.site.api.base, *(("--token", self.site.token) if source.owner else ()))

    def require(self, source: Source, *arguments: object) -> None:
        done = self.command(source, *arguments)
        check(done.returncode == 0, f"{arguments} ended with {done.returncode}: {done.stdout}{done.stderr}")

    def pick_source(self, *kinds: str) -> Source:
        source = self.random.choice([source for source in self.sources if source.kind in kinds])
        self.history[-1] += f" {source.name}"
        return source

    def pick_file(self, source: Source) -> pathlib.Path:
        return source.folder / self.random.choice(list(files_in(source.folder)))

    def new_path(self) -> str:
        return self.random.choice(("", "notes/", "a b/é \"c\"/")) + next(self.names)

    def write_files(self, source: Source) -> None:
        """Many small files leave no padding for a part of the catalog, and a large one spans pieces."""
        sizes = self.random.choice([[3000], [0, 500], [200_000, 9], 60 * [200], 60 * [200], [MAX_PIECE + 70_000]])
        self.history[-1] += f" ({len(sizes)} files, {sum(sizes)} bytes)"
        write_tree(source.folder, {self.new_path(): self.random.randbytes(size) for size in sizes})

    def sync(self, source: Source, *options: str) -> None:
        self.require(source, "sync", source.folder, source.name, "--delete", "--allow-empty", *options)

    # Steps

    def create(self, kind: str = "") -> None:
        kind = kind or self.random.choice(("collection", "content", "dataset"))
        name = next(self.names).replace("file", kind)
        source = Source(kind, name, self.site.source.parent / name, "" if kind == "dataset" else self.random.choice(("", "alice")))
        self.history[-1] += f" {name} {source.owner}"
        self.write_files(source)
        if kind == "collection":
            self.sync(source, *self.random.choice(((), ("--versions",))))
        elif kind == "content":
            self.require(source, "add", source.folder)
        else:
            self.require(source, "prep", "start", "--name", name, "--path", source.folder, "--deal-size", MAX_PIECE, "--watch")
            self.require(source, "rep", "start", "--dataset-id", name, "--min-replicas", 2)
        source.id = source.records_in(self.site.api)[0]["id"]
        self.sources.append(source)

    def add_files(self) -> None:
        self.write_files(source := self.pick_source("collection", "dataset"))
        if source.kind == "collection":
            self.sync(source)
        else:
            self.site.api.post(f"/api/v1/datasets/{source.id}/rescan")
            self.require(source, "prep", "status", source.name, "--watch")

    def overwrite(self) -> None:
        self.pick_file(source := self.pick_source("collection")).write_bytes(self.new_bytes())
        self.sync(source)

    def duplicate(self) -> None:
        """Bytes that are packed already get another name, or replace another file."""
        data, source = self.pick_file(self.random.choice(self.sources)).read_bytes(), self.pick_source("collection")
        write_tree(source.folder, {self.random.choice((self.new_path(), self.pick_file(source))): data})
        self.sync(source)

    def move(self) -> None:
        path, name = self.pick_file(source := self.pick_source("collection")), next(self.names)
        self.site.api.post(f"/api/v1/collections/{source.id}/move", {"from": path.relative_to(source.folder).as_posix(), "to": name})
        path.rename(source.folder / name)
        self.sync(source)  # it may have left an empty folder

    def remove(self) -> None:
        if len(files_in((source := self.pick_source("collection")).folder)) > 1:
            self.pick_file(source).unlink()
            self.sync(source)

    def rename(self) -> None:
        source = self.pick_source("collection", "content")
        source.name = next(self.names).replace("file", source.kind)
        self.site.api.request("PATCH", f"/api/v1/{source.kind}s/{source.id}", {"name": source.name})

    def kill(self) -> None:
        self.time.stop(kill=True)
        self.time.start()

    def slash(self) -> None:
        """Every deal of one piece ends. The node still has the piece, and places it again."""
        local = {piece["cid"] for piece in self.site.api.everything("/api/v1/pieces") if piece["local"]}
        deals = {number: deal["PieceCID"]["/"] for number, deal in self.site.live_deals().items() if deal["EndEpoch"] > self.time.now}
        if pieces := [piece for piece in deals.values() if piece in local]:
            piece = self.random.choice(pieces)
            for number in [number for number in deals if deals[number] == piece]:
                self.site.devnet.post("/devnet/slash", {"deal": number})
            self.time.advance(1000)  # beyond the time for which the providers are skipped

    def pass_time(self) -> None:
        """The node sees a day in each renewal period."""
        self.settle()
        days = self.random.choice((1, 8, 200, 600))
        self.history[-1] += f" {days} days"
        date = self.time.now + days * DAY
        while self.time.now < date:
            due = [deal["EndEpoch"] - 19 * DAY for deal in self.site.live_deals().values()]
            self.time.advance(min(date, self.time.now + 200 * DAY, *(day for day in due if day > self.time.now)) - self.time.now)
            self.time.rest()
        self.time.catch_up_clock()

    def settle(self) -> None:
        self.time.rest()
        with contextlib.suppress(urllib.error.HTTPError):  # a bucket also closes by itself
            self.close_open_buckets()
        self.time.rest()

    def history_warnings(self) -> set[str]:
        return {item["detail"] for item in self.site.api.get("/api/v1/catalog")["checks"] if item["name"] == "history"}

    def write_catalog(self) -> None:
        """The command that a failed `verify` names must make it pass."""
        self.settle()
        known_histories = self.history_warnings()
        weir(self.site.api, "catalog", "write")
        for source in self.sources:
            self.await_verified(source, known_histories)
        self.must_verify = True

    def await_verified(self, source: Source, known_histories: set[str]) -> None:
        step = self.history[-1]

        def is_verified() -> bool:
            done = self.command(source, "verify", source.name, source.folder)
            self.history[-1] = step if done.returncode == 0 else f"{step}: {done.stdout[-500:]}{done.stderr}"
            # A piece that a lost node had proposed can reach the chain after the command, which overrules only known histories.
            if done.returncode != 0 and (found := self.history_warnings() - known_histories):
                known_histories.update(found)
                weir(self.site.api, "catalog", "write")
            return done.returncode == 0
        self.time.until(is_verified, f"{source.name} to be verified", DAY)

    def await_stored_catalog(self) -> None:
        """`verify` can pass through name lists and indexes, which have no tokens and no names of data sets."""
        wanted = self.site.api.get("/api/v1/node")["revision"]
        self.site.api.post("/api/v1/catalog/write")

        def is_stored() -> bool:
            catalog = self.site.api.get("/api/v1/catalog")
            return catalog["upToDate"] or catalog["revision"] >= wanted
        self.time.until(is_stored, "the catalog to be stored", DAY)

    def lose_node(self) -> None:
        self.write_catalog()
        self.await_stored_catalog()
        cluster, name = self.site.cluster, next(self.names).replace("file", "node")
        lose(cluster)
        recover(cluster, self.words, "--data", self.site.folder / name)
        self.site.node = start_recovered(cluster, name)
        self.time, self.must_verify = Timeline(self.site), False
        self.time.revision = self.site.api.get("/api/v1/node")["revision"]
        self.kill()  # sets its clock
        weir(self.site.api, "resume")

    # The check

    @contextlib.contextmanager
    def recovered_copy(self) -> Iterator[tuple[Api, pathlib.Path]]:
        devnet = self.site.cluster.devnet
        with scratch() as folder:
            self.time.await_idle()
            devnet.child.send_signal(signal.SIGSTOP)
            try:
                shutil.copytree(devnet.folder / "devnet", folder / "devnet/devnet")
            finally:
                devnet.child.send_signal(signal.SIGCONT)
            with Cluster(folder, 0) as world:
                recover(world, self.words, "--data", folder / "new")
                yield start_recovered(world, "new").api, folder

    def has_stored_name(self, source: Source) -> bool:
        """`verify` accepts a data set whose index has its paths, and says if its own name is not stored yet."""
        return "To keep its own name" not in self.command(source, "verify", source.name, source.folder).stderr

    def check_recovery(self, verified: list[Source]) -> None:
        """A file that was deleted since the last part of the catalog may be back."""
        with self.recovered_copy() as (api, folder):
            for source in verified:
                before, found = source.records_in(self.site.api)[0], source.records_in(api)
                owner = before["owner"]
                if not found and source.kind == "dataset" and not self.has_stored_name(source):
                    found = [record for record in api.everything("/api/v1/datasets") if record["index"] == before["index"]]
                check([record["owner"] for record in found] == [owner], f"{source.name} of {owner} came back as {found}")
                done = run_weir("get", found[0]["id"], "-o", folder / source.name, "--api", api.base)
                back = files_in(folder / source.name)
                wrong = [path for path, data in files_in(source.folder).items() if back.get(path) != data]
                check(not wrong, f"{len(wrong)} verified files of {source.name} did not come back, such as {wrong[:3]}: {done.stderr}")

    def check_invariants(self) -> None:
        is_packed, is_checked = self.random.random() < 0.75, self.random.random() < 0.6
        (self.settle if is_packed else self.time.rest)()
        if is_checked or self.must_verify:
            verified = [source for source in self.sources if self.command(source, "verify", source.name, source.folder).returncode == 0]
            self.history[-1] += f" [{len(verified)} of {len(self.sources)} verified]"
            check(not self.must_verify or verified == self.sources, "`verify` fails again without a change")
            if verified:
                self.check_recovery(verified)
        self.must_verify = False

    def weights(self) -> dict[Callable[[], None], int]:
        return {self.create: 3, self.add_files: 4, self.overwrite: 3, self.duplicate: 2, self.move: 2, self.remove: 2, self.rename: 1,
                self.kill: 1, self.slash: 1, self.pass_time: 2, self.write_catalog: 1, self.lose_node: 1}

    def run(self) -> None:
        weights = self.weights()
        self.step(self.create, "collection")
        for action in (*self.random.choices(list(weights), list(weights.values()), k=STEPS), self.write_catalog):
            self.step(action)


def test_of(seed: int) -> Callable[[pathlib.Path], None]:
    def test(folder: pathlib.Path) -> None:
        storage = "market" if seed % 3 else "warm"
        with Cluster(folder, 0, "--encrypt", "--catalog", "--storage", storage, "--max-piece", MAX_PIECE) as cluster:
            NamesRun(Site(cluster, 1), seed, storage == "warm").run()
    test.__name__ = f"seed_{seed}"
    return test


if __name__ == "__main__":
    run_tests([test_of(seed) for seed in seeds("2-3")])
