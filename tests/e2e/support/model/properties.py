"""What must hold over the years. The checks use only released interfaces, so they also judge earlier releases."""
import collections
import contextlib
import http.client
import json
import math
import urllib.error
from collections.abc import Callable, Iterator

from support.harness import Failure, check
from support.model.copies import Copies, Copy
from support.model.lasting_ways import COPIES, LastingItem, Version
from support.model.timeline import DAY, FINALITY, HOUR, OLD_RELEASE, Timeline

NOTICE = 14 * DAY
FIRST_WARNING = 61 * DAY  # `warm.problem` comes 60 days before the rent ends
REPAIR_TIME = 40 * DAY  # a provider that has failed is avoided for 30 days
START_DELAY = 3 * DAY
ALERTS = "kind=alerts" if OLD_RELEASE else "kind=alerts&kind=invariant.violated&kind=deletion.released"
FUNDS_ALERTS = {"market": "wallet.low", "warm": "warm.problem"}


def kept_until(copies: set[Copy]) -> float:
    """When the providers' last copy ends if the node does nothing more, or 0."""
    return max((copy.end for copy in copies if copy.is_remote), default=0)


class Properties:
    """`items` is what the owner has not removed. With `violations`, a failed check is noted there and the run goes on."""

    def __init__(self, time: Timeline, truth: Copies, items: dict[str, LastingItem], violations: dict[str, str] | None) -> None:
        self.site, self.time, self.truth, self.items, self.violations = time.site, time, truth, items, violations
        self.removed: dict[str, LastingItem] = {}
        self.alerts: list[dict] = []
        self.alerts_read = 0
        self.released_at: dict[str, int] = {}  # by piece: when its last held deletion began to count
        self.given_up: set[tuple[str, int]] = set()
        self.detail: object = ""  # what the last probe found, for the report of a failure

    @contextlib.contextmanager
    def about(self, rule: str, item: LastingItem | None = None) -> Iterator[None]:
        subject = f"{item.name} ({type(item.way).__name__})" if item else "the node"
        try:
            yield
        except Failure as failure:
            message = f"{rule}: {subject} on day {self.time.now / DAY:.1f}: {failure}; {self.detail}"
            if self.violations is None:
                raise Failure(message) from failure
            if rule not in self.violations:
                self.violations[rule] = message
                print(f"     {message}", flush=True)

    def expect(self, rule: str, item: LastingItem | None, probe: Callable[[], object], what: str, within: int = HOUR) -> None:
        self.detail = ""
        if rule not in (self.violations or ()):
            with self.about(rule, item):
                self.time.until(probe, what, within)

    def forget(self, item: LastingItem) -> None:
        item.removed_at = self.time.now
        self.removed[item.name] = self.items.pop(item.name)

    def readable(self, item: LastingItem) -> set[Copy]:
        return self.truth.readable(item.copies)

    # The node never deletes the last readable copy of anything that is wanted.

    def find(self) -> dict[str, set[Copy]]:
        """A terminated set keeps its pieces until it ends, so only the node's deals show which of them it has given up."""
        found = self.truth.find(self.time.now)
        if self.time.is_running and any(copy.has_notice for copies in found.values() for copy in copies):
            ended = self.site.api.everything("/api/v1/deals", state="expired")
            self.given_up = {(deal["piece"], deal["warm"]["dataSet"]) for deal in ended}
        return {name: {copy for copy in copies if not copy.has_notice or (copy.piece, copy.number) not in self.given_up}
                for name, copies in found.items()}

    def await_removals(self) -> None:
        """A warm piece stays on chain for some epochs after the node has ended its deal. The node relied on the copies that it had
        then, so the model lets these removals finish before it destroys one of them."""
        def is_done() -> bool:
            ended = self.site.api.everything("/api/v1/deals", state="expired")
            live = {(deal["piece"], deal["warm"]["dataSet"]) for deal in self.site.api.everything("/api/v1/deals", state="active")}
            leaving = {(deal["piece"], deal["warm"]["dataSet"]) for deal in ended if deal["warm"]["rented"]} - live
            return not any((copy.piece, copy.number) in leaving for copies in self.find().values() for copy in copies)

        for _ in range(3):
            if not self.time.has_chain or is_done():
                break
            self.time.advance(HOUR)
            self.time.rest()
        self.observe()

    def observe(self, destroyed: tuple[str, ...] = ()) -> None:
        """Finds the copies again. Those of the kinds in `destroyed` may have gone through the model's own fault."""
        def deleted(item: LastingItem) -> list[Copy]:
            gone = [] if self.truth.readable(found[item.name]) else self.readable(item)
            return [copy for copy in gone if copy.end > self.time.now and copy.kind not in destroyed]

        found = self.find()
        if self.time.is_running:
            if any(deleted(item) for item in self.items.values()):  # the search may have missed bytes that were being moved
                self.time.await_idle()
                found = self.find()
            self.observe_versions(found)
        for item in self.items.values():
            with self.about("last copy", item):
                check(item.has_expired or not deleted(item), f"the node deleted {deleted(item)}")
            if kept_until(found[item.name]) > max(kept_until(item.copies), self.time.now + FIRST_WARNING):
                item.first_alert = len(self.alerts)
            item.copies = found[item.name]
            item.has_lapsed = item.has_lapsed or (item.offloaded and not kept_until(item.copies))

    def observe_versions(self, found: dict[str, set[Copy]]) -> None:
        for item in [item for item in self.items.values() if isinstance(item.way, Version) and item.replaced_at < math.inf]:
            if item.way.exists(self.site, item):
                continue
            newer = item.newer_versions()
            with self.about("early pruning", item):
                check(item.has_expired, f"it was removed {(self.time.now - item.replaced_at) / DAY:.1f} days after its replacement")
            with self.about("last good version", item):
                is_deleted = not newer or newer[-1].replaced_at < math.inf
                check(is_deleted or not self.readable(item) or any(self.readable(v) or self.truth.readable(found[v.name]) for v in newer),
                      "the version was removed, and no newer one can be read")
            self.forget(item)

    def reads(self, item: LastingItem) -> bool:
        try:
            data = item.way.read(self.site, item)
        except (OSError, http.client.IncompleteRead) as error:
            self.detail = f"{error} {error.read() if isinstance(error, urllib.error.HTTPError) else ''}"
            return False
        check(data == item.data, f"{item.name} differs")
        return True

    def check_reading(self, item: LastingItem) -> None:
        """What has a readable copy can be read. What cannot be read is not safe, and what exists nowhere is lost."""
        def is_as_it_should() -> bool:
            if self.reads(item):
                return True
            self.observe()
            if item.name not in self.items or not item.way.has_deals or self.readable(item):
                return item.name not in self.items or not self.readable(item)
            verdict = item.way.verdict(self.site, item)
            self.detail = f"the verdict is {verdict}, and a read gives {self.detail}"
            return verdict != "safe" if item.copies else verdict == "lost"

        rule, what = (("unreadable", "a read") if self.readable(item) else ("safe but unreadable", "another verdict") if item.copies
                      else ("not lost", "the verdict `lost`"))
        within = HOUR if item.copies else 3 * self.time.proving_period  # the node reads a warm set once a period, when it is final
        self.expect(rule, item, is_as_it_should, f"{what}, with the copies {item.copies}", within)
        item.checked = self.readable(item)

    # A loss that is not sudden is announced 14 days before, and data without deals is not safe.

    def read_alerts(self) -> None:
        events, self.alerts_read = self.time.events(ALERTS, self.alerts_read)
        self.released_at |= {event["fields"]["piece"]: self.time.now for event in events if event["kind"] == "deletion.released"}
        self.alerts += [event for event in events if event["kind"] != "deletion.released"]
        violated = [alert for alert in self.alerts if alert["kind"] == "invariant.violated"]
        check(not violated, f"the node refused a transaction: {violated}")

    def is_announced(self, item: LastingItem) -> bool:
        remote = [copy for copy in item.copies if copy.is_remote]
        return any(alert["kind"] == FUNDS_ALERTS[copy.kind] or copy.piece in json.dumps(alert)
                   for alert in self.alerts[item.first_alert:] for copy in remote)

    def is_about_to_end(self, item: LastingItem) -> bool:
        return item.name in self.items and item.is_renewed and self.time.now < kept_until(item.copies) <= self.time.now + NOTICE

    def check_notice(self, item: LastingItem) -> None:
        """The end of the providers' last copy counts as a loss even while the node has one."""
        def is_renewed_or_announced() -> bool:
            self.read_alerts()
            self.observe()
            return not self.is_about_to_end(item) or self.is_announced(item)

        if self.is_about_to_end(item) and not self.is_announced(item):
            self.expect("no notice", item, is_renewed_or_announced, f"a renewal or an alert, with the copies {item.copies}")

    def check_verdict(self, item: LastingItem) -> None:
        def is_not_safe() -> bool:
            if item.name in self.items and item.way.verdict(self.site, item) != "safe":
                return True
            self.observe()
            return item.name not in self.items or kept_until(item.copies) > 0

        can_know = self.time.has_chain or self.time.clock_error >= 0
        if item.way.has_deals and can_know and not kept_until(item.copies):
            rule = "safe without deals" + ("" if self.time.has_chain else " or chain")
            self.expect(rule, item, is_not_safe, "another verdict", FINALITY + HOUR)  # the end of a market deal counts once it is final

    def check(self) -> None:
        self.observe()
        self.read_alerts()
        for item in list(self.items.values()):
            if item.name in self.items:
                self.check_verdict(item)
            if item.name in self.items and self.time.has_chain:
                self.check_notice(item)
                if item.checked != self.readable(item):
                    self.check_reading(item)

    # Disk and rent return to what the wanted data needs.

    def needless_files(self) -> list[str]:
        """A piece stays while one of its files needs it. Data that nothing replicates may keep every copy that it has."""
        needed = {item.name for item in self.items.values() if item.is_kept_locally or not item.is_renewed}
        return [f"{path} with {sorted(names)}" for _, path in self.truth.local_files()
                if (names := self.truth.names_in(path)) and not names & needed]

    def needless_rent(self) -> list[str]:
        def needs_rent(item: LastingItem) -> bool:
            return item.is_renewed or all(copy.is_remote for copy in item.copies)

        self.read_alerts()
        found, warm_pieces = [], collections.defaultdict(list)
        for copy, names in self.truth.remote(self.time.now):
            if copy.kind == "warm" and not copy.has_notice:
                warm_pieces[copy.piece, names].append(copy.holder)
            elif copy.kind == "market" and names and names <= self.removed.keys():
                needed_until = max(self.released_at.get(copy.piece, 0), *(self.removed[name].removed_at for name in names))
                if copy.start > needed_until + START_DELAY + DAY:
                    found.append(f"{copy} was bought for the removed {sorted(names)}")
        for (piece, names), holders in warm_pieces.items():
            if len(holders) > COPIES or (names and not any(needs_rent(self.items[name]) for name in names & self.items.keys())):
                found.append(f"{piece} with {sorted(names)} is rented at {holders}")
        indexes = [piece for piece, names in warm_pieces if not names]
        data_sets = {item.data_set.name for item in self.items.values() if item.data_set and item.data_set.storage == "warm"}
        if len(indexes) > len(data_sets):
            found.append(f"the indexes {indexes} are rented for the data sets {data_sets}")
        return found + [f"the empty set {data_set['id']} is rented" for data_set in self.truth.warm.sets()
                        if not data_set["end"] and not data_set["pieces"]]

    def expect_none(self, rule: str, find: Callable[[], list[str]]) -> None:
        def is_none() -> bool:
            self.observe()
            for member in self.site.cluster.members:
                member.api.post("/api/v1/store/gc")
            self.detail = find()
            return not self.detail

        self.expect(rule, None, is_none, "the excess to go", REPAIR_TIME)
