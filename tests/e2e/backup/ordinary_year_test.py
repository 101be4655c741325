#!/usr/bin/env python3
"""The ordinary year of a home backup: every alert needs a person, none is missing, and a recent run is safe.

The user follows docs/home-backup.md, with the real proving period and today's fees. The machine is off at night, so each morning's
start makes up the run of 02:00. support/year/plan.py has the holidays, outages, drills and planted troubles.

It runs one month, or with WEIR_YEAR=full the year. WEIR_YEAR_DAYS ends either early, and WEIR_YEAR_SEED chooses the seed.
TMPDIR must not be a tmpfs, where the mapped writes of SQLite leave the times of its file unchanged.
"""
import contextlib
import os
import pathlib
import random

from support.datasets.services import serving
from support.harness import Failure, check, run_tests
from support.model.timeline import DAY, HOUR
from support.node.faults import as_ordinary_user
from support.node.signals import Receiver
from support.polling import eventually
from support.servers.push_monitor import Monitor, push_monitor
from support.warm.days import public_network
from support.year.audit import Audit
from support.year.drill import Snapshot, run_drill
from support.year.files import PRIVATE_FOLDER, ExternalDisk, HomeFiles
from support.year.machine import Machine
from support.year.network import Network
from support.year.plan import MONTH, YEAR
from support.year.troubles import GoneSource, LowFunds, UnreadableFolder

PLAN = YEAR if os.environ.get("WEIR_YEAR") == "full" else MONTH
LAST_DAY = min(int(os.environ.get("WEIR_YEAR_DAYS", PLAN.length)), PLAN.length)
SEED = int(os.environ.get("WEIR_YEAR_SEED", "1"))
MORNING_HOUR, EVENING_HOUR = 7, 22
MAX_SAFE_RUN_AGE, MIN_FRESH_PERCENT = 4 * DAY, 95


class Year:
    def __init__(self, folder: pathlib.Path, network: Network, monitor: Monitor, receiver: Receiver) -> None:
        self.folder, self.network, self.monitor, self.receiver = folder, network, monitor, receiver
        self.random = random.Random(SEED)
        home = folder / "home"
        self.files, self.disk = HomeFiles(home, SEED), ExternalDisk(folder, SEED)
        self.machine = Machine(home, network, as_ordinary_user(folder))
        self.troubles = [UnreadableFolder("home", PLAN.unreadable, home / PRIVATE_FOLDER), GoneSource("disk", PLAN.disk_gone, self.machine),
                         LowFunds(self.machine, PLAN.withdrawal)]
        self.audit = Audit(self.machine, monitor, receiver, self.troubles)
        self.words = ""
        self.snapshots: dict[int, Snapshot] = {}
        self.safe_day = 0
        self.safe_run_ages: dict[int, int] = {}  # in epochs, on the evenings that have no excuse

    def set_up_node(self) -> None:
        """A short heartbeat interval also speeds up the alerts."""
        made = self.machine.init("--heartbeat", f"{self.monitor.url}/node/ping", "--set", "heartbeat-interval=200ms",
                                 "--set", f"alert-url={self.receiver.url}/node/alerts")
        self.words = made["words"]
        for amount in ("1FIL", PLAN.deposit):
            self.network.warm.fund(made["address"], amount)
        self.network.advance(2)

    def start_backups(self) -> None:
        def has_funds() -> bool:
            self.machine.run_until(self.network.head + 2)
            return int(self.machine.get("/warm")["funds"]) > 0
        eventually(has_funds, "the deposit")
        for source in (self.machine.home, self.disk.mount_point):
            self.machine.run("backup", source, "--at", "02:00")

    def pass_night(self, day: int) -> None:
        """The files change while the machine is off, so that all runs of a day see the same."""
        self.network.skip_to(self.network.epoch_at(day, MORNING_HOUR) + self.random.randrange(2 * HOUR))
        for number, outage in enumerate(PLAN.outages):
            if day == outage.start:
                self.network.begin_outage(number)
            elif day == outage.stop:
                self.network.end_outage()
        if day == 1:
            self.set_up_node()
        if not PLAN.is_holiday(day):
            self.files.change(day)
            self.disk.change(day, PLAN.has_disk(day))
            for trouble in self.troubles:
                trouble.before_start(day)
            self.snapshots[day] = Snapshot(self.files.tree(), self.files.rows)

    def check_runs(self, day: int) -> None:
        for name, run in self.machine.await_runs().items():
            if self.network.day_of(run["started"]) != day:
                self.audit.fault(f"the run of {name} is not made up", run)
            elif (run["state"] == "done") != (name == "home" or PLAN.has_disk(day)) and not (name == "home" and day in PLAN.unreadable):
                self.audit.fault(f"the run of {name} ends as {run['state']}", run)

    def read_safe_run(self, day: int) -> int:
        """Returns its age in epochs. Before the first run is safe, that is the age of the backup."""
        run = self.machine.get("/collections/home")["runs"]["safe"]
        self.safe_day = self.network.day_of(run["started"]) if run else 0
        age = self.network.head - (self.network.epoch_of(run["started"]) if run else self.network.epoch_at(1, MORNING_HOUR))
        if not PLAN.may_lag(day) and not any(trouble.is_present(day) for trouble in self.troubles):
            self.safe_run_ages[day] = age
        return age

    def pass_day(self, day: int) -> None:
        self.machine.start()
        if day == 1:
            self.start_backups()
        self.check_runs(day)
        self.audit.check_heartbeat()
        for trouble in self.troubles:
            trouble.after_runs(day)
        self.machine.run_until(self.network.epoch_at(day, EVENING_HOUR))
        conditions = [f"{each['id']} ({each['severity']})" for each in self.audit.check_evening()]
        print(f"day {day}: the safe run is {self.read_safe_run(day) / DAY:.1f} days old", *conditions, sep="; ", flush=True)
        self.machine.await_runs()
        self.machine.stop()

    def drill(self, day: int) -> None:
        try:
            check(self.safe_day, "no run is safe")
            restored = run_drill(self.folder / f"drill-{day}", self.network, self.words, self.snapshots, self.safe_day)
            print(f"day {day}: the drill restored the run of day {restored}", flush=True)
        except Failure as failure:
            self.audit.fault(f"the drill of day {day} fails", str(failure))

    def check_totals(self) -> None:
        old = [day for day, age in self.safe_run_ages.items() if age > MAX_SAFE_RUN_AGE]
        fresh, evenings = len(self.safe_run_ages) - len(old), len(self.safe_run_ages)
        print(f"the safe run was recent on {fresh} of {evenings} evenings", flush=True)
        if 100 * fresh < MIN_FRESH_PERCENT * evenings:
            self.audit.fault("the safe run is too often old", f"on the days {old}")
        for trouble in self.troubles:
            if LAST_DAY == PLAN.length and trouble.fixed_on is None:
                self.audit.fault(f"{trouble.name} did not come and go")
        self.audit.judge_alerts([])
        check(not self.audit.faults, "".join(f"\n  {what} (days {days})" for what, days in self.audit.faults.items()))

    def run(self) -> None:
        for day in range(1, LAST_DAY + 1):
            self.audit.day = day
            try:
                self.pass_night(day)
                if not PLAN.is_holiday(day):
                    self.pass_day(day)
            except (Failure, OSError) as failure:
                raise Failure(f"day {day}: {failure}; earlier faults: {self.audit.faults}").with_traceback(failure.__traceback__) from None
            if day in PLAN.drills:
                self.drill(day)
        self.check_totals()


def only_the_planted_troubles_alert(folder: pathlib.Path) -> None:
    os.umask(0o022)  # Under root, the node runs as another user than the one who writes the files.
    receiver = Receiver()
    with push_monitor() as monitor, serving(receiver.handle) as receiver.url, public_network(folder) as cluster:
        year = Year(folder, Network(cluster), monitor, receiver)
        cluster.others.append(year.machine.node)
        with contextlib.closing(year.files):
            year.run()


if __name__ == "__main__":
    run_tests([only_the_planted_troubles_alert])
