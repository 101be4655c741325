"""Progress, or an alarm. Every cause comes from the faults that the model has injected, the disks and the devnet."""
import collections
import re
import shutil

from support.cluster.fixture import Member
from support.harness import check
from support.model.copies import Copy
from support.model.lasting_ways import COPIES, LastingItem, Version
from support.model.properties import NOTICE, Properties, kept_until
from support.model.setup import MEMBER_RESERVE_MIB
from support.model.timeline import DAY, HOUR, MAX_STEP
from support.model.ways import WAYS
from support.model.years import RENEWAL
from support.polling import eventually
from support.servers.push_monitor import Monitor
from support.values import MIB

# These count only the time in which the node could act.
DETECTION_TIME = 12 * DAY  # each deal is checked weekly
ALARM_TIME = 21 * DAY  # the detection, and the week for which a provider may fail
FETCH_TIME = 6 * DAY
PROGRESS_TIME = 60 * DAY  # the same, and the 30 days between two rounds of replacements
ALL_CLEAR_TIME = 4 * DAY  # without a failing provider; the catalog may still need its copies
ROUND_GAP = 6 * DAY
MAX_ROUNDS = 2
DEFAULT_COPIES = 6  # in market deals
AMPLE_ROOM = 32 * MIB
ROOM_FOR_A_CAR = (5.5 + MEMBER_RESERVE_MIB) * MIB  # with the 2 MiB for the records and the 3 MiB for upkeep, which new data may not use
HEARTBEAT_LINE = re.compile(rb"heartbeat: (.*)")


class Heartbeat:
    """What the monitor gets from one member. A silence has no event, so the member's log tells when one has begun."""

    def __init__(self, monitor: Monitor, member: Member) -> None:
        self.monitor, self.member = monitor, member
        self.read_to, self.last_line = 0, ""
        self.count_at_silence: int | None = None

    def is_withheld(self) -> bool:
        count = self.monitor.count(self.member.name)
        with open(self.member.log, "rb") as log:
            log.seek(self.read_to)
            text = log.read().rpartition(b"\n")[0]
        self.read_to += len(text)
        for line in HEARTBEAT_LINE.findall(text):
            self.last_line, self.count_at_silence = line.decode(), None
        return "withheld" in self.last_line and self.stays_silent(count)

    def stays_silent(self, count: int) -> bool:
        """The log reports a heartbeat only after the monitor has answered it, so the count may be one ahead."""
        if self.count_at_silence is None:
            self.count_at_silence = self.monitor.count(self.member.name)
        check(count <= self.count_at_silence + 1, f"{self.member.name} sends the heartbeat that it says it withholds")
        return True

    def is_sent(self) -> bool:
        """Waits for the next heartbeat, unless the member withholds it."""
        before = self.monitor.count(self.member.name)
        eventually(lambda: self.is_withheld() or self.monitor.count(self.member.name) > before, "a heartbeat", interval=0.05)
        return not self.is_withheld()


class Progress:
    """A file is *short* while it lacks copies that are readable and not yet due for renewal."""

    def __init__(self, properties: Properties, monitor: Monitor, storages: list[str]) -> None:
        self.properties, self.storages = properties, storages
        self.site, self.time, self.truth, self.items = properties.site, properties.time, properties.truth, properties.items
        self.heartbeats = [Heartbeat(monitor, member) for member in self.site.cluster.members]
        self.providers = {"market": set(self.truth.folders), "warm": {f"warm{number}" for number in range(1, 6)}}
        self.unfunded: set[str] = set()  # the kinds of storage
        self.since: dict[object, int] = {}  # when each state that still holds was first seen, in `Timeline.worked`
        self.seen: set[object] = set()
        self.known: set[Copy] = set()
        self.bad_rounds: dict[str, list[int]] = collections.defaultdict(list)  # when a piece got copies that were never readable
        self.waiting_scan = ""  # the route of a data set that was started on a full disk
        self.stuck: set[str] = set()  # the files with a violation, in a run that goes on

    # What the model knows

    def sound(self, item: LastingItem, margin: int = 0) -> set[str]:
        return {copy.holder for copy in self.properties.readable(item) if copy.is_remote and copy.end > self.time.now + margin}

    def is_short(self, item: LastingItem) -> bool:
        return item.is_renewed and len(self.sound(item, RENEWAL)) < COPIES

    def kinds(self, item: LastingItem) -> list[str]:
        """Versions follow the setting of their collection, which each new one changes."""
        if isinstance(item.way, Version):
            return self.storages
        return [item.data_set.storage if item.data_set else item.terms["storage"] if item.way is WAYS["add"] else self.storages[0]]

    def note_rounds(self) -> None:
        copies = {copy for copy, _ in self.truth.remote(self.time.now)}
        for piece in {copy.piece for copy in copies - self.known if copy.holder in self.truth.failing}:
            rounds = self.bad_rounds[piece]
            if not rounds or self.time.now > rounds[-1] + ROUND_GAP:
                rounds.append(self.time.now)
        self.known |= copies

    def free_space(self) -> int:
        return shutil.disk_usage(self.site.node.folder / "pieces").free

    def is_full_of_unpaid_data(self) -> bool:
        """What has no funds is fetched back, and cannot be offloaded again."""
        return bool(self.unfunded) and self.free_space() < ROOM_FOR_A_CAR

    def obstacle(self, item: LastingItem) -> str:
        """Why the node cannot give the file its copies, if there is a reason."""
        if not self.properties.readable(item):
            return "no copy can be read"
        for kind in self.kinds(item):
            if kind in self.unfunded:
                return f"{kind} storage has no funds"
            if len(self.providers[kind] - self.truth.failing.keys()) < COPIES:
                return f"too few {kind} providers work"
        if self.is_full_of_unpaid_data() and all(copy.kind == "source" for copy in item.copies):
            return "its CAR has no room"
        if any(len(self.bad_rounds[copy.piece]) >= MAX_ROUNDS for copy in item.copies):
            return "two rounds of new copies cannot be read"
        return ""

    def lacks_default_providers(self) -> bool:
        """A Kubo pin has the node's default number of copies, and so has a catalog that is written while no file wants any."""
        working = len(self.providers["market"] - self.truth.failing.keys())
        return working < DEFAULT_COPIES and any(piece["copies"] == DEFAULT_COPIES and piece["state"] != "retired"
                                                for piece in self.site.api.everything("/api/v1/pieces"))

    def causes(self) -> list[str]:
        """What justifies an alarm once the node has had its time. The catalog needs funds and providers even without any file."""
        found = [f"{kind} storage has no funds" for kind in self.unfunded]
        found += [f"too few {kind} providers work" for kind in self.storages
                  if len(self.providers[kind] - self.truth.failing.keys()) < COPIES]
        found += ["too few market providers work for the default copies"] if self.lacks_default_providers() else []
        return found + [f"{item.name}: {self.obstacle(item) or 'a violation'}" for item in self.items.values()
                        if not self.properties.readable(item) or (self.is_short(item) and (self.obstacle(item) or item.name in self.stuck))]

    def age(self, *state: object) -> int:
        """For how long every review has found this state."""
        self.seen.add(state)
        return self.time.worked - self.since.setdefault(state, self.time.worked)

    # The checks. Each returns whether it needs more time.

    def is_due(self, rule: str, item: LastingItem | None, limit: int, holds: object, what: str, *key: object) -> bool:
        """The node has `limit` to make `holds` true, and after that the real time that its timers may need."""
        if rule in (self.properties.violations or ()) or holds():
            return False
        if self.age(rule, item and item.name, *key) < limit:
            return True

        def holds_now() -> bool:
            self.time.advance(1)
            self.time.rest()
            self.properties.observe()
            self.note_rounds()
            return (item and item.name not in self.items) or holds()

        self.properties.detail = ""
        with self.properties.about(rule, item):
            try:
                eventually(holds_now, f"{what}, after {limit // DAY} days", interval=1)
            finally:
                self.properties.detail = self.describe(item)
        return False

    def describe(self, item: LastingItem | None) -> str:
        copies = f"copies {sorted(map(repr, item.copies))}, verdict {item.way.verdict(self.site, item)}, " if item and (
            item.name in self.items) else ""
        attention = [(entry.get("id") or entry["kind"], entry["problem"]["message"][:300])
                     for entry in self.site.api.get("/api/v1/summary")["attention"][:4]]
        return (f"{copies}failing {sorted(self.truth.failing)}, causes {self.causes()}, "
                f"withheld {[each.is_withheld() and each.last_line for each in self.heartbeats]}, the node reports {attention}")

    def check_progress(self, item: LastingItem) -> bool:
        """Each round of new copies restarts the time, and their number is limited."""
        rounds = max((len(self.bad_rounds[copy.piece]) for copy in item.copies), default=0)
        rule = "no progress" + (" with unreadable copies" if any(copy.holder in self.truth.failing for copy in item.copies) else "")
        needs_time = self.is_due(rule, item, PROGRESS_TIME, lambda: not self.is_short(item) or self.obstacle(item), "its copies", rounds)
        if not needs_time and self.is_short(item) and not self.obstacle(item):
            self.stuck.add(item.name)
        return needs_time

    def check_verdict(self, item: LastingItem) -> bool:
        def is_truthful() -> bool:
            return len(self.sound(item)) >= COPIES or item.way.verdict(self.site, item) != "safe"

        return self.is_due("safe against the truth", item, DETECTION_TIME, is_truthful, "another verdict", frozenset(item.copies))

    def check_fetching(self, item: LastingItem) -> bool:
        def is_kept() -> bool:
            is_ending = self.sound(item) and kept_until(item.copies) <= self.time.now + NOTICE and self.unfunded & set(self.kinds(item))
            return not is_ending or not all(copy.is_remote for copy in item.copies)

        has_room = self.free_space() > AMPLE_ROOM
        return has_room and self.is_due("not fetched back", item, FETCH_TIME, is_kept, "a local copy before the unpaid ones end")

    def check_alarm(self) -> bool:
        def is_watched(item: LastingItem) -> bool:
            """No check reads a data set whose owner wants no copies of it."""
            return item.is_renewed or not item.data_set

        def blocked() -> list[str]:
            scans = [self.waiting_scan] if self.waiting_scan and self.site.api.get(self.waiting_scan)["state"] != "completed" else []
            return scans + [item.name for item in self.items.values() if item.way.has_deals and self.obstacle(item)
                            and (self.is_short(item) or (not self.properties.readable(item) and is_watched(item)))]

        def is_raised() -> bool:
            return not blocked() or not any(heartbeat.is_sent() for heartbeat in self.heartbeats)

        return self.is_due("no alarm", None, ALARM_TIME, is_raised, f"the heartbeat to stop for {blocked()}")

    def check_all_clear(self) -> bool:
        def is_clear() -> bool:
            return bool(self.causes()) or all(heartbeat.is_sent() for heartbeat in self.heartbeats)

        return self.is_due("false alarm", None, PROGRESS_TIME if self.truth.failing else ALL_CLEAR_TIME, is_clear, "the heartbeat")

    def check_acknowledgement(self) -> bool:
        """A file that has its copies is reported as safe. A data set's verdict also covers its other files."""
        def is_reported(item: LastingItem) -> bool:
            return bool(self.causes()) or self.is_short(item) or item.way.verdict(self.site, item) == "safe"

        return any([self.is_due("never safe", item, PROGRESS_TIME, lambda item=item: is_reported(item), "the verdict `safe`")
                    for item in self.wanted()])

    def wanted(self) -> list[LastingItem]:
        return [item for item in self.items.values() if item.is_renewed and item.name not in self.stuck]

    def review(self) -> bool:
        self.note_rounds()
        self.stuck &= {item.name for item in self.items.values() if self.is_short(item)}
        self.seen = set()
        checks = (self.check_progress, self.check_verdict, self.check_fetching)
        needs_time = any([each(item) for item in self.wanted() for each in checks if item.name in self.items])
        needs_time |= self.check_alarm()
        needs_time = needs_time or any([self.check_all_clear(), self.check_acknowledgement()])
        self.since = {state: since for state, since in self.since.items() if state in self.seen}
        return needs_time

    def next_step(self) -> int:
        oldest = self.time.worked - min(self.since.values(), default=self.time.worked)
        return min(max(2 * oldest, 2 * HOUR), MAX_STEP)
