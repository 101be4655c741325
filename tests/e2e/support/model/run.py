"""One seeded run of the model test: its steps, and the invariants that hold after each."""
import collections
import os
import random
import shutil
import urllib.error
from collections.abc import Callable

from support.harness import Failure, check, weir
from support.ipfs.ipld import RAW, block, text
from support.model.site import Site
from support.model.ways import WAYS, Item
from support.polling import eventually

STEPS = int(os.environ.get("WEIR_MODEL_STEPS", "14"))
MAX_COPIES = 6
# Metadata that an entry or a pin adds to its owner's usage, at most.
USAGE_OVERHEAD = 2048


def cid_of(item: Item) -> str:
    return text(block(RAW, item.data)[0])


class Run:
    """Each step leaves the node without work in progress, except for contents that wait in an open bucket."""

    def __init__(self, site: Site, seed: int) -> None:
        self.site, self.random = site, random.Random(seed)
        self.items: dict[str, Item] = {}
        self.history: list[str] = []
        self.names = iter(f"file-{number}" for number in range(1 << 30))

    def pick(self, suits: Callable[[Item], object] = bool) -> Item | None:
        candidates = [item for item in self.items.values() if suits(item)]
        item = self.random.choice(candidates) if candidates else None
        self.history[-1] += f" {item.name} ({type(item.way).__name__})" if item else " nothing"
        return item

    def new_bytes(self) -> bytes:
        return self.random.randbytes(self.random.choice((4000, 40_000, 200_000)) + self.random.randrange(1000))

    def is_safe(self, item: Item) -> bool:
        return item.way.has_deals and item.way.verdict(self.site, item) == "safe"

    # Steps

    def store(self, way: str | None = None) -> None:
        item = Item(WAYS[way or self.random.choice(list(WAYS))], next(self.names), self.new_bytes())
        self.history[-1] += f" {item.name} ({type(item.way).__name__})"
        item.ref = item.way.store(self.site, item)
        self.items[item.name] = item

    def overwrite(self) -> None:
        if item := self.pick(lambda item: item.way.overwrite and not item.offloaded):
            item.data = self.new_bytes()
            item.ref = item.way.overwrite(self.site, item)

    def move(self) -> None:
        if item := self.pick(lambda item: item.way.move):
            name = next(self.names)
            item.way.move(self.site, item, name)
            self.items[name], item.name = self.items.pop(item.name), name

    def remove(self) -> None:
        if (item := self.pick()) and item.way.remove(self.site, item):
            del self.items[item.name]

    def close_buckets(self) -> None:
        api = self.site.api
        eventually(lambda: all(c["use"] != "promise" for c in api.everything("/api/v1/contents", state="stored")), "buckets")
        self.close_open_buckets()

    def close_open_buckets(self) -> None:
        for bucket in self.site.api.everything("/api/v1/buckets", state="open"):
            if bucket["count"]:
                self.site.api.post(f"/api/v1/buckets/{bucket['id']}/close")

    def settle(self) -> None:
        self.close_buckets()
        for item in self.items.values():
            if item.way.has_deals:
                eventually(lambda item=item: self.is_safe(item), f"{item.name} to be safe")

    def offload(self) -> None:
        self.settle()
        if item := self.pick(lambda item: item.way.has_deals and not item.offloaded):
            item.offloaded = item.way.offload(self.site, item)

    def collect_garbage(self) -> None:
        self.site.api.post("/api/v1/store/gc")
        eventually(lambda: self.usage() <= self.stored_by_user() + USAGE_OVERHEAD * len(self.items),
                   "the usage to fall to what the user stores")
        # A piece or pack is kept until most of it is unused, and a data set keeps earlier versions.
        local = sum(len(item.data) for item in self.items.values() if item.may_be_local or not item.offloaded)
        local += sum(item.way.old_size(item) for item in self.items.values())
        versions = sum(car["carSize"] for data_set in self.site.api.everything("/api/v1/datasets")
                       for car in self.site.api.everything(f"/api/v1/datasets/{data_set['id']}/generations"))

        def is_compact() -> bool:
            self.site.api.post("/api/v1/store/gc")
            files = self.site.data_files()
            in_use = {deal["piece"] for content in self.site.api.everything("/api/v1/contents") if content["local"]
                      for deal in content["deals"]}
            # A shared piece that is still in use is kept until 1 MiB of it is unused.
            shared = sum(piece["cid"] in in_use and piece["contents"] > 1 for piece in self.site.api.everything("/api/v1/pieces"))
            slack = (64 << 10) * len(files) + (1 << 20) * shared
            return sum(path.stat().st_blocks * 512 for path in files) <= 2 * local + versions + slack
        eventually(is_compact, "the disk space to come back")

    def kill(self) -> None:
        """Half of the kills come while the bucket is packed and its deals are proposed."""
        is_busy = self.random.random() < 0.5
        if is_busy:
            self.close_buckets()
        self.site.node.restart()
        if is_busy:
            self.settle()

    def findings(self, repair: bool = False) -> set[str]:
        report = self.site.api.post("/api/v1/store/check", {"repair": repair})
        check(not report["records"], f"records are damaged: {report}")
        found = {*report["damaged"], *report["unreadable"], *(missing["cid"] for missing in report["missing"])}
        check(repair or report["whole"] == (not found), f"the report contradicts itself: {report}")
        return found

    def flip_bit(self) -> None:
        if not (item := self.pick(lambda item: not item.offloaded)):
            return
        was_safe = self.is_safe(item)
        check(self.site.flip_bit(item.data), "the bytes are not on the disk")
        found = self.findings()
        check(found, "store check misses the damage")
        check(item.way is WAYS["dataset"] or found == {cid_of(item)}, f"store check found {found}, not {cid_of(item)}")
        self.findings(repair=True)
        if not was_safe:
            self.expect_loss(item)
        eventually(lambda: not self.findings(), "the repair")

    def expect_loss(self, item: Item) -> None:
        """The only copy is gone. The node must say so, and must not answer with other bytes."""
        if item.way.has_deals:
            eventually(lambda: item.way.verdict(self.site, item) == "lost", f"{item.name} to be reported as lost")
        try:
            data = item.way.read(self.site, item)
        except OSError:
            item.way.remove(self.site, item)
            del self.items[item.name]
            self.site.api.post("/api/v1/store/gc")  # a block that was put before its pin is the user's until then
        else:
            raise Failure(f"{item.name} is lost, and a read returned {len(data)} bytes")

    def slash(self) -> None:
        self.settle()
        needed = {deal["id"] for deal in self.site.api.everything("/api/v1/deals", state="active")}
        if live := sorted(needed & set(self.site.live_deals())):
            number = self.random.choice(live)
            self.site.devnet.post("/devnet/slash", {"deal": number})
            self.site.devnet.post("/devnet/advance", {"epochs": 1000})  # beyond the time for which the provider is skipped
            eventually(lambda: any(deal["id"] == number for deal in self.site.api.everything("/api/v1/deals", state="slashed")),
                       "the slashed deal")
            self.settle()

    def pause_provider(self) -> None:
        """A Boost provider pauses its new deals with an error text, and resumes them later."""
        route = f"/devnet/providers/{self.random.choice(('f01006', 'f01007'))}"
        self.site.devnet.post(route, {"paused": "on"})
        self.store("add")
        self.close_buckets()
        eventually(lambda: not self.site.api.get("/api/v1/contents", state="in_bucket")["items"], "the piece")
        self.site.devnet.post("/devnet/advance", {"epochs": 30})
        self.site.devnet.post(route, {"paused": "off"})
        self.settle()

    def restore_backup(self) -> None:
        """Half of the backups are restored on an empty disk, where only the providers have the bytes."""
        self.settle()
        api, node, target = self.site.api, self.site.node, self.site.folder / "backups"
        shutil.rmtree(target, ignore_errors=True)
        api.request("PUT", "/api/v1/queue/jobs/backup", {"target": str(target)})
        earlier = api.get("/api/v1/queue/jobs/backup")["lastRun"] or {"number": 0}
        api.post("/api/v1/queue/jobs/backup/run")
        eventually(lambda: (run := api.get("/api/v1/queue/jobs/backup")["lastRun"]) and run["number"] > earlier["number"]
                   and run["state"] == "done", "the backup")
        words = api.post("/api/v1/wallets/seed/show", {"yes": True})["words"]
        check(node.stop() == 0, f"the node did not stop cleanly: {node.tail()}")
        if is_empty := self.random.random() < 0.5:
            self.history[-1] += " on an empty disk"
            shutil.rmtree(node.folder)
        weir(None, "store", "restore", max(target.iterdir()), "--data", node.folder)
        node.restart()
        weir(self.site.api, "resume")
        if is_empty:
            self.site.api.post("/api/v1/wallets/restore", {"words": words, "addresses": 4})
            self.items = {name: item for name, item in self.items.items() if item.way.has_deals}
            for item in self.items.values():
                item.may_be_local = item.may_be_local or not item.offloaded
                item.offloaded = item.way is not WAYS["dataset"]
            eventually(lambda: not self.findings(repair=True), "the data set's CARs to come back")
            self.settle()

    # Invariants

    def usage(self) -> int:
        return self.site.api.get("/api/v1/users/alice")["usedBytes"]

    def stored_by_user(self) -> int:
        return sum(len(item.data) + item.way.old_size(item) for item in self.items.values() if item.way.counts_for_user)

    def check_invariants(self) -> None:
        for item in self.items.values():
            check(item.way.read(self.site, item) == item.data, f"{item.name} differs")
            if self.is_safe(item):
                check(item.way.read_from_provider(self.site, item) == item.data, f"{item.name} differs at its providers")
        check(not (found := self.findings()), f"store check finds damage: {found}")
        check(self.usage() >= self.stored_by_user(), f"the usage is {self.usage()} of {self.stored_by_user()} bytes")
        live = self.site.live_deals()
        providers = collections.defaultdict(list)
        for proposal in live.values():
            providers[proposal["PieceCID"]["/"]].append(proposal["Provider"])
        for piece, holders in providers.items():
            check(len(set(holders)) == len(holders) <= MAX_COPIES, f"{piece} has deals with {holders}")
        eventually(lambda: set(live) <= {deal["id"] for deal in self.site.api.everything("/api/v1/deals")},
                   "the node to know every deal on the chain")

    def step(self, action: Callable[..., None], *arguments: object) -> None:
        self.history.append(action.__name__)
        try:
            action(*arguments)
            self.check_invariants()
        except (Failure, OSError, KeyError) as failure:
            body = failure.read().decode(errors="replace") if isinstance(failure, urllib.error.HTTPError) else ""
            raise Failure(f"{failure!r} {body} after: {'; '.join(self.history)}").with_traceback(failure.__traceback__) from failure

    def weights(self) -> dict[Callable[[], None], int]:
        return {self.store: 4, self.overwrite: 3, self.move: 1, self.remove: 3, self.settle: 1, self.offload: 2,
                self.collect_garbage: 2, self.kill: 2, self.flip_bit: 3, self.slash: 1, self.pause_provider: 1,
                self.restore_backup: 1}

    def run(self) -> None:
        for way in self.random.sample(list(WAYS), len(WAYS)):
            self.step(self.store, way)
        weights = self.weights()
        for action in self.random.choices(list(weights), list(weights.values()), k=STEPS):
            self.step(action)
        self.step(self.settle)


def seeds(default: str = "1") -> range:
    first, _, last = os.environ.get("WEIR_MODEL_SEEDS", default).partition("-")
    return range(int(first), int(last or first) + 1)
