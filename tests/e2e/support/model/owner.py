"""The owner's steps in the model test with time: storing, versions, data sets and money."""
import contextlib
import math
import os
import urllib.error
from collections.abc import Callable, Iterator

from support.harness import check
from support.model.copies import Copies
from support.model.lasting_ways import COPIES, FFS, HISTORY, LASTING_WAYS, SCANNED, VAULT, DataSet, LastingItem, Version, change_collection
from support.model.properties import Properties, kept_until
from support.model.run import Run
from support.model.site import Site
from support.model.timeline import DAY, OLD_RELEASE, Timeline
from support.model.ways import WAYS, Way

MAX_ITEMS = 6
STORAGES = (["market"], ["warm"], ["market", "warm"], ["market", "warm"])
KEEPS_GOING = bool(OLD_RELEASE or os.environ.get("WEIR_MODEL_KEEP_GOING"))
# The fewest and the most days for which each rule keeps a version.
RETENTION = {"30d": (30, 30), "200d": (200, 200), "2y": (730, 732), "186d": (186, 186)}


class NothingToDo(Exception):
    """No item suits the step, so the seed draws another."""


@contextlib.contextmanager
def may_be_refused(history: list[str]) -> Iterator[None]:
    try:
        yield
    except urllib.error.HTTPError as refusal:
        check(refusal.code != 500, f"an internal error: {refusal.read()!r}")
        history[-1] += f" (refused with {refusal.code})"


class OwnerRun(Run):
    """No step waits for deals, because a seed may have taken away what they need."""
    ways = LASTING_WAYS
    closing_rate = 0.8  # the share of the steps after which the owner closes the open buckets

    def __init__(self, site: Site, seed: int, storages: list[str] | None = None) -> None:
        super().__init__(site, seed)
        self.time, self.truth = Timeline(site), Copies(site)
        self.properties = Properties(self.time, self.truth, self.items, {} if KEEPS_GOING else None)
        self.storages = storages or self.random.choice(STORAGES)
        self.retention: dict[Way, tuple[float, float]] = {HISTORY: (math.inf, math.inf), VAULT: (math.inf, math.inf)}
        self.is_short_of_money = False
        self.thrift = self.random.choice((0.2, 0.5, 0.9))  # how often the owner frees space right after storing
        self.last_item: LastingItem | None = None
        site.as_user("POST", "/api/v1/collections", {"name": "vault", "objectLock": True, "lockMode": "compliance",
                                                     "lockDays": self.random.choice((300, 3650))})
        for name in ("files", "history", "bucket", "vault"):
            change_collection(site, f"/api/v1/collections/{name}", {"copies": COPIES})
        if "warm" in self.storages:
            self.deposit()

    def note(self, detail: object) -> None:
        self.history[-1] += f" {detail}"

    def choose(self, *options: object) -> object:
        self.note(chosen := self.random.choice(options))
        return chosen

    def pick(self, suits: Callable[[LastingItem], object] = bool) -> LastingItem:
        """Prefers the item of the last step, because it takes several steps to endanger one."""
        last = self.last_item
        is_repeated = last and last.name in self.items and suits(last) and self.random.random() < 0.6
        if not (item := super().pick(lambda item: item is last if is_repeated else suits(item))):
            raise NothingToDo
        self.last_item = item
        return item

    # Data

    def new_bytes(self) -> bytes:
        return self.random.randbytes(self.random.randrange(2000, 6000))

    def item_count(self) -> int:
        return sum(not item.is_bulk for item in self.items.values())

    def add(self, way: Way, data: bytes = b"", storage: str = "", **fields: object) -> LastingItem:
        name, storage = next(self.names), storage or self.random.choice(self.storages)
        item = LastingItem(way, name, data or self.new_bytes(), terms={"storage": storage}, **{"path": name, **fields})
        self.note(f"{name} ({type(way).__name__}, {item.data_set or storage})")
        if way is WAYS["add"]:
            item.terms["copies"] = COPIES
        if isinstance(way, Version):
            self.time.catch_up_clock()
        self.truth.track(item)
        item.ref = way.store(self.site, item)
        self.items[name] = self.last_item = item
        if isinstance(way, Version):
            item.is_misdated, item.locked_until = self.time.clock_error != 0, self.time.epoch_of(item.ref["lockedUntil"])
            item.clock_lag = max(-self.time.clock_error, 0) if item.ref["lockedUntil"] else 0
            with self.properties.about("misdated", item):
                error = self.time.epoch_of(item.ref["modified"]) - self.time.now
                check(item.is_misdated or abs(error) <= DAY, f"its time is wrong by {error / DAY:.1f} days")
        return item

    def store(self) -> None:
        if self.item_count() >= MAX_ITEMS:
            self.remove()
        way = self.random.choices(list(self.ways), list(self.ways.values()))[0]
        data_set = DataSet(f"set-{next(self.names)}", self.random.choice(self.storages), self.random.random() < 0.7)
        self.add(way, data_set=data_set if way is SCANNED else None)
        if way not in (FFS, WAYS["kubo"]) and self.random.random() < self.thrift:
            self.check_invariants()
            with contextlib.suppress(NothingToDo):
                self.note("and frees the space of")
                (self.delete_source if way is SCANNED else self.offload)()

    def overwrite(self) -> None:
        old = self.pick(lambda item: isinstance(item.way, Version) and item.replaced_at == math.inf and self.item_count() < 2 * MAX_ITEMS)
        self.time.catch_up_clock()
        if self.random.random() < 0.2:
            old.way.delete_path(self.site, old)
        else:
            old.successor = self.add(old.way, path=old.path)
        old.replaced_at, old.is_misdated = self.time.now, old.is_misdated or self.time.clock_error != 0

    def remove(self) -> None:
        self.remove_item(self.pick(lambda item: not self.time.clock_error or item.way is not VAULT))

    def remove_item(self, item: LastingItem) -> None:
        """Removes a file with all its versions, or a whole data set. A lock must refuse that."""
        self.time.catch_up_clock()
        self.properties.observe()
        for part in [part for part in self.items.values() if part.path == item.path or (item.data_set and part.data_set is item.data_set)]:
            lag = max(part.clock_lag, -self.time.clock_error if part.way is VAULT else 0)  # a slow clock prolongs a lock
            if part.locked_until + lag > max(self.time.now - DAY, 0):
                with contextlib.suppress(urllib.error.HTTPError):
                    check(part.locked_until < self.time.now + DAY or not part.way.remove(self.site, part), f"{part.name} was locked")
                return
            if part is item or not part.data_set:
                with may_be_refused(self.history) if part.has_expired else contextlib.nullcontext():  # retention may be quicker
                    part.way.remove(self.site, part)
            self.properties.forget(part)

    def offload(self) -> None:
        item = self.pick(lambda item: item.way not in (SCANNED, FFS) and not item.offloaded and kept_until(item.copies))
        with may_be_refused(self.history):
            item.offloaded = item.way.offload(self.site, item)

    def set_retention(self) -> None:
        way, rule = self.random.choice((HISTORY, HISTORY, VAULT)), self.choose(*RETENTION)
        self.retention[way] = RETENTION[rule]
        self.expire_versions(self.time.now)
        self.site.as_user("PATCH", way.base, {"keepWithin": rule})

    def expire_versions(self, until: int) -> None:
        for item in self.items.values():
            if item.way in self.retention:
                due = max(item.replaced_at + self.retention[item.way][0] * DAY, item.locked_until)
                item.has_expired = item.has_expired or due <= until + DAY

    def rescan(self) -> None:
        data_set = self.pick(lambda item: item.data_set).data_set
        if self.item_count() < MAX_ITEMS and self.random.random() < 0.7:
            self.add(SCANNED, data_set=data_set)
        elif len(self.site.cluster.members) > 1 and not any((self.site.source.parent / data_set.name).iterdir()):
            raise NothingToDo  # members take an emptied source for a missing mount, and raise an alarm instead of scanning
        else:
            SCANNED.scan_again(self.site, data_set)

    def delete_source(self) -> None:
        self.properties.await_removals()
        item = self.pick(lambda item: any(copy.kind == "source" for copy in item.copies))
        (self.site.source.parent / item.data_set.name / item.name).unlink()
        self.properties.observe(destroyed=("source",))

    def switch_replication(self) -> None:
        data_set = self.pick(lambda item: item.data_set).data_set
        self.note("remove" if data_set.is_replicated else "start")
        if not data_set.is_replicated:
            SCANNED.replicate(self.site, data_set)
            return
        with may_be_refused(self.history):
            self.site.api.request("DELETE", f"/api/v1/replications/{data_set.name}")
            data_set.is_replicated = False

    # Money

    def deposit(self) -> None:
        account = self.site.api.get("/api/v1/warm", refresh="true")
        for amount in ("10FIL", "100USDFC"):
            self.truth.warm.fund(account["ethAddress"], amount)
        self.time.advance(2)  # a transfer is visible only after its tipset
        self.site.api.post("/api/v1/warm/deposit", {"amount": "100USDFC"})
        self.time.until(lambda: int(self.site.api.get("/api/v1/warm", refresh="true")["tokens"]) <= int(account["tokens"]), "the deposit")

    def exhaust_funds(self) -> None:
        self.empty_account(self.choose(*self.storages))

    def empty_account(self, storage: str) -> None:
        self.is_short_of_money = True
        if storage == "warm":
            with may_be_refused(self.history):
                self.site.api.post("/api/v1/warm/withdraw", {"amount": "all"})
        else:
            self.site.wallet = self.site.api.post("/api/v1/wallets", {"name": next(self.names)})["addr"]
            self.site.api.post(f"/api/v1/wallets/{self.site.wallet}/default")

    def exhaust_budget(self) -> None:
        self.is_short_of_money = True
        if self.choose(*self.storages) == "warm":
            self.site.api.request("PUT", "/api/v1/warm/budget", {"amount": "0USDFC"})
        else:
            prices = [int(deal["StoragePricePerEpoch"]) * (deal["EndEpoch"] - deal["StartEpoch"]) for deal in self.truth.deals.values()]
            budget = self.choose(0, 0, 1, 3) * max(prices, default=0)
            self.site.api.request("PATCH", "/api/v1/users/alice", {"budget": f"{budget}attoFIL/30d"})

    def pay(self) -> None:
        if self.is_short_of_money:
            self.is_short_of_money = False
            self.site.devnet.post("/devnet/fund", {"address": self.site.wallet, "amount": "100FIL"})
            self.site.api.request("PATCH", "/api/v1/users/alice", {"budget": "none"})
            if "warm" in self.storages:
                self.site.api.request("PUT", "/api/v1/warm/budget", {"amount": "none"})
                self.deposit()

    def check_invariants(self) -> None:
        self.time.rest()
        if self.random.random() < self.closing_rate:
            with contextlib.suppress(urllib.error.HTTPError):  # a bucket also closes by itself
                self.close_open_buckets()
            self.time.rest()
        self.properties.check()
