"""The model test with time: the faults that heal, the passing of time, and the order of the steps."""
import os
from collections.abc import Callable

from support.harness import check, weir
from support.model.lasting_ways import LastingItem
from support.model.owner import NothingToDo, OwnerRun
from support.model.properties import NOTICE, REPAIR_TIME, kept_until
from support.model.timeline import DAY, HOUR

YEAR = 365 * DAY
YEARS = float(os.environ.get("WEIR_MODEL_YEARS", "2"))
MEMBERS = int(os.environ.get("WEIR_MODEL_MEMBERS", "1"))
RENEWAL = 21 * DAY
# Settings that make a provider serve nothing, each with the one that heals it
MARKET_FAULTS = [({"corrupt-retrieval": "on"}, {"corrupt-retrieval": "off"}), ({"unsealed": "off"}, {"unsealed": "on"})]
WARM_FAULTS = [({"corrupt-retrieval": "on"}, {"corrupt-retrieval": "off"}), ({"serve": "off"}, {"serve": "on"})]


class YearsRun(OwnerRun):
    """A few steps of the owner or of the outside world alternate with a stretch of time."""

    # Faults

    def lose_providers(self) -> None:
        """One or all providers of a file end their deals, or silently stop serving."""
        item = self.pick(lambda item: kept_until(item.copies))
        copies = sorted((copy for copy in item.copies if copy.is_remote), key=lambda copy: (copy.kind, copy.number))
        is_silent = self.choose("silently", "on chain") == "silently"
        for copy in copies[:self.choose(1, len(copies))]:
            route = f"/devnet/providers/{copy.holder}"
            if is_silent and copy.holder not in self.truth.failing:
                fault, self.truth.failing[copy.holder] = self.random.choice(WARM_FAULTS if copy.kind == "warm" else MARKET_FAULTS)
                self.site.devnet.post(route, fault)
            elif copy.kind == "warm":
                self.site.devnet.post(route, {"terminate": "all"})
            elif not is_silent:
                self.site.devnet.post("/devnet/slash", {"deal": copy.number})
        self.time.advance(0)
        self.properties.observe(destroyed=("market",))

    def heal_providers(self) -> None:
        while self.truth.failing:
            provider, setting = self.truth.failing.popitem()
            self.site.devnet.post(f"/devnet/providers/{provider}", setting)

    def flip_bit(self) -> None:
        self.properties.await_removals()
        if self.site.flip_bit(self.pick(lambda item: any(copy.kind == "local" for copy in item.copies)).data):
            self.properties.observe(destroyed=("local",))
            self.findings(repair=True)

    def change_leader(self) -> None:
        weir(self.site.api, "cluster", "transfer", self.random.choice(self.site.cluster.followers()).id)

    # Time

    def stop(self) -> None:
        self.time.stop(kill=self.random.random() < 0.5)
        self.properties.observe()

    def start(self) -> None:
        """The chain comes back after the checks. A wrong clock stays until the next start."""
        has_chain = self.choose(*3 * ["with its chain"], "without its chain") == "with its chain"
        error = self.random.choice((0, 0, 0, 0, 0, 2 * YEAR, 2 * YEAR, -YEAR))
        self.note(f"and a clock error of {error // DAY} days")
        self.time.start(has_chain, error)
        if not has_chain:
            self.properties.check()
            self.time.set_chain(True)
            self.time.await_idle()
            self.stop()  # the node would poll for its next heads, once a second
            self.time.start(clock_error=error)

    def restart(self) -> None:
        self.stop()
        self.start()

    def ends(self) -> list[int]:
        ends = {copy.end for item in self.items.values() for copy in item.copies}
        return sorted(end for end in ends if self.time.now < end < self.time.now + 2 * YEAR)

    def choose_date(self) -> int:
        """Some months on, or near the next end of a copy."""
        now = self.time.now
        dates = [end + days * DAY for end in self.ends()[:1] for days in (-24, -10, -10, -1, 3, 60)]
        dates = [date for date in dates if now + DAY < date < now + 350 * DAY]
        date = self.random.choice(dates) if dates and self.random.random() < 0.8 else now + self.random.randint(2, 330) * DAY
        self.note(f"until day {date // DAY}")
        return date

    def due_dates(self) -> list[int]:
        """When a renewal or an alert is due, or a copy ends."""
        return [end - before for end in self.ends() for before in (RENEWAL - HOUR, NOTICE, -HOUR)]

    def run_until(self, date: int) -> None:
        """The node sees the due dates, and the chain skips the days between them."""
        while self.time.now < date:
            stop = min(date, self.time.now + 200 * DAY, *(day for day in self.due_dates() if day > self.time.now))
            self.expire_versions(stop)
            self.time.advance(stop - self.time.now)
            self.time.rest()
            self.check_date()

    def check_date(self) -> None:
        self.properties.check()

    def keep_running(self) -> None:
        self.run_until(self.choose_date())

    def stay_stopped(self) -> None:
        date = self.choose_date()
        self.stop()
        self.stay_stopped_until(date)

    def stay_stopped_until(self, date: int) -> None:
        self.expire_versions(date)
        self.time.advance(max(date - self.time.now, 0))
        self.properties.observe()
        self.start()

    def recover(self) -> None:
        """Every fault ends, and the owner removes what is lost. The rest becomes safe, and takes no more than it needs."""
        def is_settled(item: LastingItem) -> bool:
            self.expire_versions(self.time.now + DAY)
            self.properties.observe()
            return item.name not in self.items or not item.copies or item.way.verdict(self.site, item) == "safe"

        self.heal_providers()
        self.pay()
        self.stop()
        self.time.start()
        self.properties.check()
        for item in list(self.items.values()):
            if item.name in self.items and not item.copies:
                self.remove_item(item)
        for item in [item for item in self.items.values() if item.is_renewed]:
            self.properties.expect("not repaired", item, lambda item=item: is_settled(item), "the verdict `safe`", REPAIR_TIME)
            if item.name in self.items and item.copies:
                self.properties.check_reading(item)
                # The node makes a content local again when it rescues it from blocks that a pin or another content has kept.
                if item.has_lapsed and self.site.as_user("GET", f"/api/v1/contents/{item.way.content(self.site, item)}")["local"]:
                    item.offloaded = item.has_lapsed = False
        self.time.catch_up_clock()
        self.properties.expect_none("needless versions", self.needless_versions)
        self.properties.expect_none("needless files", self.properties.needless_files)
        self.properties.expect_none("needless rent", self.properties.needless_rent)

    def needless_versions(self) -> list[str]:
        def is_overdue(item: LastingItem) -> bool:
            due = max(item.replaced_at + self.retention[item.way][1] * DAY, item.locked_until)
            return due + DAY < self.time.clock_set_at and all(newer.copies for newer in item.newer_versions())

        misdated = {item.path for item in (*self.items.values(), *self.properties.removed.values()) if item.is_misdated}
        return [item.name for item in self.items.values() if item.way in self.retention and item.path not in misdated and is_overdue(item)]

    # The run

    def step(self, action: Callable[..., None], *arguments: object) -> None:
        self.site.node = self.random.choice(self.site.cluster.members)
        self.expire_versions(self.time.now)
        super().step(action, *arguments)

    def weights(self) -> dict[Callable[[], None], float]:
        weights = {self.store: 4, self.overwrite: 6, self.remove: 1, self.offload: 5, self.set_retention: 2, self.rescan: 2,
                   self.delete_source: 3, self.switch_replication: 2, self.exhaust_funds: 2, self.exhaust_budget: 2, self.pay: 0.5,
                   self.lose_providers: 2, self.heal_providers: 1, self.flip_bit: 1, self.restart: 1, self.recover: 1}
        return weights | ({self.change_leader: 2} if MEMBERS > 1 else {})

    def begin(self) -> None:
        self.step(self.set_retention)
        for _ in range(4):
            self.step(self.store)

    def pass_time(self) -> None:
        self.step(self.random.choice((self.keep_running, self.keep_running, self.stay_stopped)))

    def finish(self) -> None:
        self.step(self.recover)

    def run(self) -> None:
        """Each seed stresses some steps and leaves others out, so that rare combinations come up."""
        weights = {action: weight * self.random.choice((0, 1, 1, 1, 2)) for action, weight in self.weights().items()}
        weights[self.store] += 1
        weights[self.set_retention] += 0.5  # it always has something to do
        self.begin()
        while self.time.now < YEARS * YEAR:
            steps = len(self.history) + self.random.randint(1, 4)
            while len(self.history) < steps:
                try:
                    self.step(self.random.choices(list(weights), list(weights.values()))[0])
                except NothingToDo:
                    self.history.pop()
            self.pass_time()
        self.finish()
        violations = self.properties.violations
        check(not violations, f"{', '.join(violations or ())} after: {'; '.join(self.history)}")
