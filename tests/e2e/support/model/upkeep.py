"""New data against upkeep: if upkeep alone fits the funds, the budget and the disk, nothing stored is lost. An alarm excuses nothing.

A run stores and offloads an archive. Then money gets tight, all of the archive's copies come to their end, and meanwhile the owner
uploads more than the disk holds. Outages are short and every byte stays intact in some copy, so the node can always save everything.
"""
import contextlib
import functools
import json
import shutil
import urllib.error
from collections.abc import Callable

from support.contents.encryption import export_identities
from support.disks.faults import PAGE
from support.harness import Failure, check
from support.model.copies import LOCKED_RENT, Copies, Copy
from support.model.lasting_ways import COPIES, LastingItem, change_collection
from support.model.properties import Properties
from support.model.run import Run
from support.model.site import Site
from support.model.timeline import DAY, HOUR, Timeline
from support.model.upkeep_money import MarketMoney, WarmMoney
from support.model.upkeep_setup import UpkeepSetup
from support.model.ways import WAYS
from support.polling import eventually
from support.values import MIB

# The highest price that the devnet takes, so that the bytes make the rent, as they do for a large archive
PRICES = {"contracts": "1.6.0", "tibPrice": "1000USDFC", "setPrice": "0.0001USDFC"}
LAST_CHANCE = 5 * DAY  # before the end of a file's last copy
PROGRESS_TIME = 20 * DAY
MAX_OUTAGES, MAX_DAMAGED = 3, 2
DAMAGE_DISTANCE = MIB // 4  # the node takes each encrypted chunk of 64 KiB from one provider
SHORT_STEP, QUIET_STEPS = 8, 3  # together they exceed the devnet's sealing and finality


class UpkeepRun(Run):
    def __init__(self, site: Site, setup: UpkeepSetup, seed: int) -> None:
        super().__init__(site, seed)
        self.setup, self.time, self.truth = setup, Timeline(site), Copies(site)
        self.properties = Properties(self.time, self.truth, self.items, None)
        self.waiting: list[LastingItem] = []  # the files that the node has not accepted yet
        self.refusal = ""  # of the last upload that failed
        self.first_copies: set[Copy] = set()
        self.damaged: set[str] = set()  # pieces
        self.has_timed_out = False
        site.api.post(f"/api/v1/wallets/{site.wallet}/default")
        change_collection(site, "/api/v1/collections/files", {"copies": COPIES})
        if setup.is_encrypted:
            self.truth.identities = site.folder / "identities.txt"
            self.truth.identities.write_text(export_identities(site.api))
        if setup.storage == "warm":
            self.truth.warm.upgrade(**PRICES)
            self.time.advance(2 * HOUR)  # the node reads the prices hourly
        money = WarmMoney if setup.storage == "warm" else MarketMoney
        self.money = money(self.time, self.truth, setup.limit, self.random.choice((1.05, 1.05, 1.3, 1.8)))

    def note(self, detail: object) -> None:
        self.history[-1] += f" {detail}"

    # Time

    def work(self) -> None:
        """Moves the chain while deals advance. Unlike `Timeline.rest` it never skips to a proof, so uploads meet unproven copies."""
        quiet, end = 0, self.time.now + 4 * HOUR
        while quiet < QUIET_STEPS and self.time.now < end:
            self.time.await_idle()
            quiet = 0 if self.time.follow_deals() else quiet + 1
            if quiet and not self.time.pending and not self.site.devnet.get("/devnet/status")["pool"]:
                return
            self.time.advance(SHORT_STEP)
        self.time.await_idle()

    def pass_time(self, epochs: int) -> None:
        self.time.advance(epochs)
        self.check_invariants()
        self.money.pay()
        self.upload()

    def wait_for(self, holds: Callable[[], object], what: str, within: int) -> None:
        """The node has `within` epochs, and after that the real time that its timers may need."""
        def holds_after(epochs: int) -> object:
            self.pass_time(epochs)
            return holds()

        end = self.time.now + within
        while not holds() and self.time.now < end:
            self.pass_time(within // 20)
        if not holds():
            eventually(lambda: holds_after(2 * SHORT_STEP), f"{what}, on {self.describe()}", interval=1, retried=())

    def run_until(self, date: int) -> None:
        self.note(f"day {date / DAY:.1f}")
        while self.time.now < date:
            self.pass_time(min(DAY if self.time.pending or self.ending(LOCKED_RENT) else 3 * DAY, date - self.time.now))
            if self.ending(LAST_CHANCE) and not self.has_timed_out:
                self.await_rescue()

    def await_rescue(self) -> None:
        """Keeps the chain from outrunning a slow machine. A timeout is not a violation: only the loss is."""
        try:
            self.wait_for(lambda: not self.ending(LAST_CHANCE), "a rescue", DAY)
        except Failure as failure:
            if not str(failure).startswith("timed out waiting for: a rescue"):
                raise
            self.has_timed_out = True
            self.note(f"(no rescue by day {self.time.now / DAY:.1f})")

    # Data

    def create_files(self, total: int) -> None:
        """The largest go first, so the small ones fill what room is left."""
        sizes = [self.random.randrange(400_000, 1_000_000) for _ in range(total // 700_000)]
        for size in (*sizes, 300_000, 200_000, 100_000, 50_000):
            way = WAYS[self.random.choice(("add", "collection"))]
            self.waiting.append(LastingItem(way, next(self.names), self.random.randbytes(size), terms={"copies": COPIES}))
            self.truth.track(self.waiting[-1])

    def try_store(self, item: LastingItem) -> bool:
        try:
            item.ref = item.way.store(self.site, item)
        except urllib.error.HTTPError as refusal:
            if refusal.code not in (503, 507):
                raise
            self.refusal = json.load(refusal)["detail"]
            return False
        self.waiting.remove(item)
        self.items[item.name] = item
        return True

    def upload(self) -> None:
        """Offers the next file, and after a refusal the smallest, until the node refuses both."""
        while self.waiting and (self.try_store(self.waiting[0]) or self.try_store(self.waiting[-1])):
            self.time.await_idle()
        self.work()

    def offload(self) -> None:
        for item in self.items.values():
            if any(not copy.is_remote for copy in item.copies) and self.is_safe(item):
                with contextlib.suppress(urllib.error.HTTPError):  # its copies may not be checked yet
                    item.way.offload(self.site, item)

    def is_all_safe(self) -> bool:
        return all(len({copy.holder for copy in item.copies if copy.is_remote}) >= COPIES and self.is_safe(item)
                   for item in reversed(self.items.values()))

    def store_waiting(self) -> None:
        """With ample money, every file is accepted and becomes safe. Without `keep-free` the owner makes the room."""
        def has_advanced(before: int) -> bool:
            if self.setup.disk_policy == "manual":
                self.offload()
            return len(self.waiting) < before

        while self.waiting:
            self.wait_for(functools.partial(has_advanced, len(self.waiting)), "room for an upload", PROGRESS_TIME)
        self.wait_for(self.is_all_safe, "every file to be safe", PROGRESS_TIME)

    def store_archive(self) -> None:
        def is_offloaded() -> bool:
            self.offload()
            return all(copy.is_remote for item in self.items.values() for copy in item.copies)

        self.create_files(self.setup.archive_mib * MIB)
        self.store_waiting()
        self.wait_for(is_offloaded, "the offload", PROGRESS_TIME)
        self.first_copies = set().union(*(item.copies for item in self.items.values()))

    def flood(self) -> None:
        self.create_files(self.setup.disk_mib * MIB)
        self.upload()
        self.note(f"({len(self.waiting)} files wait)")

    # Faults

    def outage(self) -> None:
        kind, hours = self.random.choice(("stop", "kill", "chain", "providers")), self.random.choice((2, 12, 36))
        self.note(f"({kind}, {hours} hours)")
        if kind == "providers":
            holders = sorted({copy.holder for copy in self.first_copies})
            for offline, epochs in (("on", hours * HOUR), ("off", 1)):
                for holder in holders:
                    self.site.devnet.post(f"/devnet/providers/{holder}", {"offline": offline})
                self.pass_time(epochs)
            return
        if kind == "chain":
            self.time.set_chain(False)
        else:
            self.time.stop(kill=kind == "kill")
        self.time.advance(hours * HOUR)
        if kind == "chain":
            self.time.await_idle()
            self.time.set_chain(True)
            self.time.await_idle()
            self.time.stop()  # the node would poll for its next heads, once a second
        self.time.launch(has_chain=True, clock_error=0)

    def damage_piece(self) -> None:
        """Damages one copy, or both in different chunks. A plain piece is verified only as a whole, so it keeps an intact copy."""
        copies = sorted((copy for copy in self.first_copies if copy.piece not in self.damaged), key=lambda copy: (copy.number, copy.piece))
        piece = self.random.choice(copies).piece
        self.damaged.add(piece)
        copies = [copy for copy in copies if copy.piece == piece]
        size = len(self.truth.path_of(copies[0]).read_bytes().rstrip(b"\0"))
        offsets = [int(self.random.random() * (size - PAGE))]
        if self.setup.is_encrypted and size > 2 * DAMAGE_DISTANCE:
            offsets.append((offsets[0] + self.random.choice((DAMAGE_DISTANCE, size // 2))) % (size - PAGE))
        for copy, offset in zip(self.random.sample(copies, len(offsets)), offsets, strict=True):
            self.truth.damage(copy, offset)
            self.note(f"({copy}, at {offset})")

    def give_notice(self, provider: str) -> None:
        ending = [data_set for data_set in self.truth.warm.sets() if data_set["provider"] == provider and not data_set["end"]]
        self.note(provider)
        self.truth.warm.set(provider, terminate="all")
        self.pass_time(DAY)
        for data_set in ending:
            self.money.pay_for_replacing(data_set)

    def refuse_pulls(self) -> None:
        """Each replacement then passes through the node's disk."""
        for number in range(1, 6):
            self.truth.warm.set(f"warm{number}", no_pulls="on")

    # The property

    def ending(self, within: int) -> list[str]:
        """The files whose copies all end in that time."""
        return [item.name for item in self.items.values() if all(copy.end <= self.time.now + within for copy in item.copies)]

    def describe(self) -> str:
        conditions = [(each["id"], each["problem"]["message"][:200]) for each in self.site.api.get("/api/v1/conditions")["items"][:6]]
        free = shutil.disk_usage(self.site.node.folder).free / MIB
        return f"day {self.time.now / DAY:.1f}, with {free:.1f} MiB free, the conditions {conditions} and the last refusal {self.refusal!r}"

    def check_invariants(self) -> None:
        def lost() -> list[str]:
            self.work()
            self.properties.observe()
            return [item.name for item in self.items.values() if not item.copies]

        if lost() and (names := lost()):  # one search can miss bytes that are being moved
            raise Failure(f"lost: {len(names)} of {len(self.items)} files have no copy on {self.describe()}")
        self.money.check()

    def read_everything(self) -> None:
        for item in self.items.values():
            self.properties.check_reading(item)

    # The run

    def approach_renewals(self) -> None:
        date = min(copy.end for copy in self.first_copies) - self.random.choice((28, 25, 23)) * DAY
        self.time.stop()
        self.time.advance(date - self.time.now)
        self.time.launch(has_chain=True, clock_error=0)

    def run(self) -> None:
        def within(first: float, last: float) -> int:
            return self.time.now + int(self.random.uniform(first, last) * DAY)

        self.step(self.store_archive)
        # A provider has one file for a deal and its successor, so damage after a renewal would add to the cost of upkeep.
        for _ in range(self.random.randint(0, MAX_DAMAGED)):
            self.step(self.damage_piece)
        if self.setup.storage == "market":
            self.step(self.approach_renewals)
            events, end = [], max(copy.end for copy in self.first_copies)
        else:
            if self.random.random() < 0.7:
                self.step(self.refuse_pulls)
            events = [(within(3, 10), self.give_notice, holder) for holder in sorted({copy.holder for copy in self.first_copies})]
            end = max(date for date, *_ in events) + LOCKED_RENT
        self.step(self.money.tighten)
        events += [(within(0, 2), self.flood)]
        events += [(within(1, 12), self.outage) for _ in range(self.random.randint(1, MAX_OUTAGES))]
        for date, *event in sorted(events, key=lambda event: event[0]):
            self.step(self.run_until, date)
            self.step(*event)
        self.step(self.run_until, max(end, *(data_set["end"] or 0 for data_set in self.truth.warm.sets()), 0) + DAY)
        left = [copy for item in self.items.values() for copy in item.copies if copy in self.first_copies]
        check(not left, f"the run did not outlast {left}")
        self.step(self.money.relax)
        del self.waiting[1:]  # one more file shows that uploads resume
        self.step(self.store_waiting)
        self.step(self.read_everything)
