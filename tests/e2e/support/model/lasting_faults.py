"""The model test with time, where providers, sectors and funds never come back. The checks are in progress.py."""
import contextlib
import functools
import json
import math
import os
import pathlib
import shutil
import urllib.error
from collections.abc import Callable

from support.contents.encryption import export_identities
from support.disks.faults import PAGE, build_shim
from support.harness import check, write_tree
from support.model.lasting_ways import COPIES, FFS, LASTING_WAYS, SCANNED, DataSet, LastingItem, change_collection
from support.model.owner import NothingToDo
from support.model.progress import PROGRESS_TIME, Progress
from support.model.properties import NOTICE
from support.model.setup import BULK_FILES, BULK_SIZE, OperatedCluster
from support.model.site import Site
from support.model.timeline import DAY, HOUR, MAX_STEP
from support.model.ways import WAYS, NoRoom, Way
from support.model.years import MARKET_FAULTS, RENEWAL, WARM_FAULTS, YEAR, YEARS, YearsRun

GONE = {"market": {"slash-at": 1, "offline": "on"}, "warm": {"silent": "on", "offline": "on"}}
MUTE = {"market": [fault for fault, _ in MARKET_FAULTS], "warm": [fault for fault, _ in WARM_FAULTS]}
NO_ROOM = ("overloaded", "disk-full")
# An FFS tenant's troubles do not stop the operator's heartbeat, and the other two ways want more copies than there are warm providers.
OTHER_WAYS = (FFS, WAYS["estuary"], WAYS["pinning"])


class LastingFaultsRun(YearsRun):
    """The owner gives no command that repairs anything, apart from paying and uploading a file again."""
    ways = {way: weight for way, weight in LASTING_WAYS.items() if way not in OTHER_WAYS}
    closing_rate = 0.5

    def __init__(self, site: Site, seed: int) -> None:
        self.cluster: OperatedCluster = site.cluster
        site.api.post(f"/api/v1/wallets/{site.wallet}/default")  # a node for warm storage has made another one first
        super().__init__(site, seed, self.cluster.setup.storages)
        self.progress = Progress(self.properties, self.cluster.monitor, self.storages)
        self.min_providers = self.random.choice((1, 2, 3, 3))  # of each kind, that keep working
        self.gone: set[str] = set()
        self.truth.identities = site.folder / "identities.txt"
        self.truth.identities.write_text(export_identities(site.api))
        # The model knows of no versions in the first two, and sets the rules of the others itself.
        for name in ("files", "bucket"):
            change_collection(site, f"/api/v1/collections/{name}", {"versions": False})
        for name in ("history", "vault"):
            change_collection(site, f"/api/v1/collections/{name}", {"keepMonthly": 0, "keepYearly": 0, "keepWithin": "0"})

    # Data

    def add(self, way: Way, data: bytes = b"", storage: str = "", **fields: object) -> LastingItem:
        if way is SCANNED and self.progress.is_full_of_unpaid_data():
            self.scan_on_full_disk(fields["data_set"].storage)
            raise NothingToDo  # it has added no file
        return super().add(way, data, storage, **fields)

    def scan_on_full_disk(self, storage: str) -> None:
        """A scan is not refused, but can wait for room. A condition or its replication says so, and the alarm follows."""
        def is_done_or_reported() -> bool:
            causes = [each for kind in ("conditions", "replications") for each in self.site.api.get(f"/api/v1/{kind}")["items"]]
            found = self.site.api.get(route)
            return found["state"] == "completed" or all(any(each["problem"]["code"] in NO_ROOM for each in listed)
                                                        for listed in ([found], causes))

        data_set = DataSet(f"set-{next(self.names)}", storage, no_store=False)
        route, folder = f"/api/v1/datasets/{data_set.name}", self.site.folder / "sources" / data_set.name
        self.note(f"(scans {data_set.name} on a full disk)")
        write_tree(folder, {"file": self.new_bytes()})
        self.site.api.post("/api/v1/datasets", {"name": data_set.name, "path": str(folder), "dealSize": "256KiB"})
        SCANNED.replicate(self.site, data_set)
        self.properties.expect("no alarm", None, is_done_or_reported, "a condition for the scan that waits")
        self.progress.waiting_scan = route
        self.settle()
        self.progress.waiting_scan = ""
        self.site.api.request("DELETE", route)
        shutil.rmtree(folder)

    def try_store(self, store: Callable[[], object]) -> bool:
        """Returns False if a small disk has no room."""
        try:
            store()
        except urllib.error.HTTPError as refusal:
            is_kubo = "/api/v0/" in refusal.url
            is_kubo_error = is_kubo and refusal.code == 500  # Kubo's RPC has one status for most errors
            if not self.cluster.setup.has_small_disk or not (refusal.code in (503, 507) or is_kubo_error):
                raise
            self.properties.detail = json.load(refusal)["Message" if is_kubo else "detail"]
            check(not is_kubo_error or "The node's disk" in self.properties.detail, self.properties.detail)
        except NoRoom as refusal:
            check(self.cluster.setup.has_small_disk, refusal)
            self.properties.detail = refusal
        else:
            return True
        self.note("(no room)")
        return False

    def store_bulk(self) -> None:
        """The first upload is larger than the disk. Without `keep-free`, the owner offloads what is safe."""
        def is_stored() -> bool:
            return self.try_store(lambda: self.add(WAYS["add"], self.random.randbytes(BULK_SIZE), is_bulk=True))

        for _ in range(BULK_FILES):
            began, step = self.time.worked, HOUR
            while not is_stored():
                with self.properties.about("no room"):
                    check(self.time.worked < began + PROGRESS_TIME, "the upload is still refused")
                if "no room" in (self.properties.violations or ()):
                    return
                self.time.advance(step := min(2 * step, MAX_STEP))
                self.time.rest()
                self.offload_bulk()
            self.time.rest()
        self.settle()
        self.offload_bulk()

    def offload_bulk(self) -> None:
        for item in self.items.values():
            if not self.cluster.has_keep_free and item.is_bulk and not item.offloaded and self.is_safe(item):
                with contextlib.suppress(urllib.error.HTTPError):
                    item.offloaded = item.way.offload(self.site, item)

    def store_again(self) -> None:
        """The owner still has a file that is in trouble, and uploads it under another name."""
        old = self.pick(lambda item: item.way is WAYS["add"] and not item.is_bulk and self.progress.is_short(item))
        self.add(old.way, old.data, old.terms["storage"])

    def remove_lost(self) -> None:
        """The alarm for lost data would hide every other. A lock can keep it, though."""
        for item in list(self.items.values()):
            if item.name in self.items and not self.properties.readable(item):
                self.note(f"(removes the lost {item.name})")
                self.remove_item(item)

    # Faults

    def lose_providers(self) -> None:
        """One or all providers of a file vanish, or go on proving and taking deals while they serve nothing."""
        item = self.pick(lambda item: self.progress.sound(item))
        holders = sorted({(copy.kind, copy.holder) for copy in self.properties.readable(item) if copy.is_remote})
        is_gone = self.choose("gone", "mute", "mute") == "gone"
        for kind, holder in self.random.sample(holders, self.random.choice((1, 1, len(holders)))):
            if len(self.progress.providers[kind] - self.truth.failing.keys()) > self.min_providers:
                self.note(holder)
                self.truth.failing[holder] = {}
                self.gone |= {holder} if is_gone else set()
                self.site.devnet.post(f"/devnet/providers/{holder}", GONE[kind] if is_gone else self.random.choice(MUTE[kind]))
        self.time.advance(1)
        self.properties.observe(destroyed=("market", "warm"))

    def set_providers_offline(self, value: str) -> None:
        for provider in sorted(set().union(*self.progress.providers.values()) - self.gone):
            self.site.devnet.post(f"/devnet/providers/{provider}", {"offline": value})

    def switch_off_while_waiting(self) -> None:
        """A new file finds no provider for some hours, and then the node is off for months."""
        self.set_providers_offline("on")
        self.try_store(lambda: self.add(WAYS["add"]))
        self.time.rest()
        with contextlib.suppress(urllib.error.HTTPError):
            self.close_open_buckets()
        for _ in range(3):
            self.time.rest()
            self.time.advance(HOUR)
        self.stop()
        self.set_providers_offline("off")
        self.stay_stopped_until(self.time.now + self.choose(20, 100, 200) * DAY)

    @functools.cached_property
    def shim(self) -> pathlib.Path:
        return build_shim(self.site.folder)

    def sector_link(self, member_folder: pathlib.Path) -> pathlib.Path:
        """A free name on the disk of the pieces, outside the data folder."""
        disk = (member_folder / "pieces").resolve().parent if self.cluster.setup.has_small_disk else self.site.folder
        return disk / f"{member_folder.name}-bad-sector"

    def forget_replaced_sectors(self) -> None:
        """A sector stays bad until its file is deleted, or it is written again."""
        self.truth.bad_sectors.clear()
        for member in self.cluster.members:
            with contextlib.suppress(FileNotFoundError):
                status = (link := self.sector_link(member.folder)).stat()
                if status.st_nlink == 1:
                    link.unlink()
                else:
                    self.truth.bad_sectors[status.st_dev, status.st_ino] = int(member.environment["SHIM_BAD_OFFSET"])

    def lose_sector(self) -> None:
        """The shim has one bad sector for each process."""
        member, link = self.site.node, self.sector_link(self.site.node.folder)
        if link.exists():
            raise NothingToDo
        self.properties.await_removals()
        item = self.pick(lambda item: any(copy.holder == member.name for copy in item.copies))
        self.stop()
        for path in [path for path in self.site.data_files(member) if item.name in self.truth.names_in(path)][:1]:
            at = path.read_bytes().find(item.data) + len(item.data) - 1
            os.link(path, link)
            member.environment |= {"LD_PRELOAD": str(self.shim), "SHIM_BAD_FILE": str(link), "SHIM_BAD_OFFSET": str(at - at % PAGE)}
        self.forget_replaced_sectors()
        self.properties.observe(destroyed=("local",))
        self.time.start(clock_error=self.time.clock_error)

    def empty_account(self, storage: str) -> None:
        self.progress.unfunded.add(storage)
        super().empty_account(storage)

    def has_income(self) -> bool:
        return self.time.now < self.cluster.setup.funds_end * YEARS * YEAR

    def pay(self) -> None:
        if self.has_income():
            self.progress.unfunded.clear()
            super().pay()

    # Time

    def due_dates(self) -> list[int]:
        """Each date costs a round of deals. So those of two days are merged, and a copy that has a successor has none."""
        ends = {copy.end for item in self.items.values() for copy in item.copies
                if copy.end < math.inf and len(self.progress.sound(item, copy.end - self.time.now + RENEWAL)) < COPIES}
        return [end - before + (before - end) % (2 * DAY) for end in ends for before in (RENEWAL - HOUR, NOTICE, -HOUR)]

    def settle(self) -> None:
        """Lets time pass until every file has its copies and the heartbeat is sent, or the alarm is raised for those that cannot."""
        self.forget_replaced_sectors()
        self.properties.check()
        while self.progress.review():
            step = self.progress.next_step()
            self.expire_versions(self.time.now + step)
            self.time.advance(step)
            self.time.rest()
            self.forget_replaced_sectors()
            self.properties.check()

    check_date = settle

    def pass_time(self) -> None:
        if self.random.random() < 0.25:
            self.step(self.stay_stopped)
        self.step(self.settle)
        self.step(self.remove_lost)
        if self.progress.unfunded and self.random.random() < 0.5:
            self.step(self.pay)
            self.step(self.settle)
        elif not self.has_income() and not self.progress.unfunded:
            self.step(self.exhaust_funds)
        self.step(self.keep_running)

    # The run

    def step(self, action: Callable[[], None]) -> None:
        @functools.wraps(action)
        def unless_full() -> None:
            self.try_store(action)

        super().step(unless_full if action in (self.store, self.overwrite, self.store_again) else action)

    def weights(self) -> dict[Callable[[], None], float]:
        healing = (self.heal_providers, self.recover, self.flip_bit, self.exhaust_budget, self.pay)
        weights = {action: weight for action, weight in super().weights().items() if action not in healing}
        return weights | {self.lose_providers: 4, self.exhaust_funds: 1, self.lose_sector: 3, self.store_again: 3,
                          self.switch_off_while_waiting: 1}

    def begin(self) -> None:
        if self.cluster.setup.has_small_disk:
            self.step(self.store_bulk)
        super().begin()

    def finish(self) -> None:
        self.step(self.settle)
        for item in list(self.items.values()):
            if item.name in self.items:
                self.properties.check_reading(item)
