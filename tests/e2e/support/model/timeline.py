"""Simulated time for the model test: the devnet's chain, the clocks of the nodes, and whether the nodes run."""
import json
import os
from collections.abc import Callable
from typing import Any

from support.harness import Api, Process, check
from support.model.site import Site
from support.polling import eventually

EPOCH_SECONDS, HOUR, FINALITY, DAY = 30, 120, 900, 2880
# The most that the node counts for the time between two heads, when it measures how long a provider has failed
MAX_STEP = 3 * DAY
LOOK_BACK = 2000  # of the gateway in the profile `real`
PENDING_DEAL = ("deal.intended", "deal.proposed", "deal.published", "deal.activated")
UNCHANGED_DEAL = ("deal.checked", "deal.unhealthy", "deal.unresolved", "deal.renewed")
# In release 44e12484 the offset moves the wall clock alone.
OLD_RELEASE = os.environ.get("WEIR_MODEL_RELEASE")
WALL_CLOCK_VARIABLE = "WEIR_DEVNET_CLOCK_OFFSET" if OLD_RELEASE else "WEIR_DEVNET_CLOCK_ERROR"


def is_idle(process: Process) -> bool:
    """Whether no thread runs, waits for a core or waits for the disk. Unlike a pause, this holds on a busy machine."""
    tasks = f"/proc/{process.child.pid}/task"
    for task in os.listdir(tasks):
        try:
            descriptor = os.open(f"{tasks}/{task}/stat", os.O_RDONLY)
            try:
                state = os.read(descriptor, 64).rpartition(b") ")[2][:1]
            finally:
                os.close(descriptor)
        except OSError:  # the thread has just ended
            return False
        if state in (b"R", b"D"):
            return False
    return True


def get_unchecked(api: Api, path: str) -> Any:
    """For the frequent requests. Comparing each answer with the API's description would double their cost."""
    return json.loads(api.request("GET", path, raw=True))


class Timeline:
    """The chain has the true time, and moves only when the model moves it. A node's clock is set when the node starts."""

    def __init__(self, site: Site) -> None:
        self.site, self.cluster = site, site.cluster
        site.devnet.post("/devnet/clock", {"mode": "still"})
        self.now = self.clock_set_at = site.devnet.get("/devnet/status")["head"]
        self.genesis_time = site.api.get("/api/v1/node")["genesisTime"]
        self.clock_error = 0  # in epochs
        self.is_running = self.has_chain = True
        self.proving_period = site.devnet.get("/devnet/warm")["provingPeriod"]
        self.worked = 0  # the epochs in which the nodes could act; a skip counts as one step
        self.revision = 0
        self.pending: dict[str, bool] = {}  # the deals in progress, and whether each is a warm copy

    def epoch_of(self, time_ms: int) -> int:
        return (time_ms // 1000 - self.genesis_time) // EPOCH_SECONDS

    def advance(self, epochs: int) -> None:
        self.now = self.site.devnet.post("/devnet/advance", {"epochs": epochs, "skip": True})["head"]
        self.worked += min(epochs, MAX_STEP) if self.is_running and self.has_chain else 0

    def stop(self, kill: bool = False) -> None:
        for member in self.cluster.members:
            if kill:
                member.kill()
            else:
                check(member.stop() == 0, f"{member.name} did not stop cleanly: {member.tail()}")
        self.is_running = False

    def start(self, has_chain: bool = True, clock_error: int = 0) -> None:
        self.launch(has_chain, clock_error)
        self.rest()

    def launch(self, has_chain: bool, clock_error: int) -> None:
        self.set_chain(has_chain)
        self.clock_set_at, self.clock_error = self.now, max(clock_error, -self.now)
        offset = (self.now + self.clock_error) * EPOCH_SECONDS
        for member in self.cluster.members:
            member.start(**{WALL_CLOCK_VARIABLE: f"{offset}s"})
        for member in self.cluster.members:
            check(member.await_start(), f"{member.name} ended: {member.tail()}")
        self.is_running = True

    def set_chain(self, has_chain: bool) -> None:
        if has_chain != self.has_chain:
            self.site.devnet.post("/devnet/rpc-outage", {"on": not has_chain})
        self.has_chain = has_chain

    def catch_up_clock(self) -> None:
        """A running node's clock does not follow a skip of the chain, so this restarts the node if its clock fell behind."""
        if self.now - self.clock_set_at > DAY // 2:
            self.stop()
            self.launch(self.has_chain, self.clock_error)
            self.await_idle()

    def await_idle(self) -> None:
        members = self.cluster.members
        if len(members) > 1:
            self.cluster.leader()
        if self.has_chain:
            eventually(lambda: all(get_unchecked(member.api, "/api/v1/node")["epoch"] >= self.now for member in members), "the head")
        eventually(lambda: all(is_idle(process) for process in (self.cluster.devnet, *members)), "idle processes")

    def events(self, query: str, after: int) -> tuple[list[dict[str, Any]], int]:
        """The events after a revision, and the revision to continue from."""
        page = get_unchecked(self.site.api, f"/api/v1/events?{query}&limit=1000&from={after}")
        later, revision = self.events(query, page["next"]) if page["next"] else ([], max(page["revision"], after))
        return [event for transaction in page["items"] for event in transaction["events"]] + later, revision

    def follow_deals(self) -> bool:
        """Returns whether a deal has changed since the last call."""
        events, self.revision = self.events("kind=deal", self.revision)
        events = [event for event in events if event["kind"].startswith("deal.") and event["kind"] not in UNCHANGED_DEAL]
        for event in events:
            if event["kind"] in PENDING_DEAL:
                self.pending[event["subject"]] = event["fields"]["provider"][1:].startswith("410")
            else:
                self.pending.pop(event["subject"], None)
        return bool(events)

    def rest(self) -> None:
        """Moves the chain in small steps until the node has nothing in progress, or no deal has changed for hours."""
        stuck_for, self.now = 0, self.site.devnet.get("/devnet/status")["head"]
        while stuck_for < 6 * HOUR:
            self.await_idle()
            before = self.revision
            if self.follow_deals():
                stuck_for = 0
            is_quiet = self.revision == before
            if not self.has_chain or (is_quiet and not self.pending and not self.site.devnet.get("/devnet/status")["pool"]):
                return
            awaits_proofs = is_quiet and self.pending and all(self.pending.values())
            step = self.proving_period if awaits_proofs else max(stuck_for, 8 if self.pending else 1)
            if step > LOOK_BACK:  # the last final tipset is the one before a skip, and a gateway must still serve its state
                self.advance(step - HOUR)
                step = HOUR
            self.advance(step)
            stuck_for += 2 * HOUR if awaits_proofs else step

    def until(self, probe: Callable[[], Any], what: str, within: int = HOUR) -> Any:
        """Waits for a condition while the chain moves in growing steps, and after `within` epochs only one at a time."""
        first = self.now

        def advancing() -> Any:
            if not (found := probe()) and self.has_chain:
                passed = self.now - first
                self.advance(max(min(max(passed, within // 100), within - passed), 1))
                self.rest()
            return found
        return eventually(advancing, what, interval=0.1)
