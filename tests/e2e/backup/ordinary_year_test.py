#!/usr/bin/env python3
"""The ordinary year of a home backup: every alert needs a person, none is missing, and a recent run is recoverable.

The user follows docs/home-backup.md, with the real proving period and today's fees. Her laptop is on for five hours on weekdays,
so each start makes up the run of 02:00. support/year/plan.py has the missed days, the providers' faults, the drills and the troubles.

It runs eight weeks, or with WEIR_YEAR=full the year. WEIR_YEAR_DAYS ends either early, and WEIR_YEAR_SEED chooses the seed.
TMPDIR must not be a tmpfs, where the mapped writes of SQLite leave the times of its file unchanged.
"""
import contextlib
import os
import pathlib
import random

from support.datasets.services import serving
from support.harness import Failure, check, run_tests
from support.model.timeline import HOUR
from support.node.faults import as_ordinary_user
from support.node.signals import Receiver
from support.polling import eventually
from support.servers.push_monitor import Monitor, push_monitor
from support.warm.days import public_network
from support.year.audit import Audit
from support.year.drill import Snapshot, run_drill
from support.year.files import MOVED_FOLDER, PRIVATE_FOLDER, ExternalDisk, HomeFiles
from support.year.machine import Machine
from support.year.network import Network
from support.year.plan import SHORT, YEAR
from support.year.troubles import CannotStart, GoneSource, Level, LowFunds, MovedFolder, Stall, UnreadableFolder, WrongClock

PLAN = YEAR if os.environ.get("WEIR_YEAR") == "full" else SHORT
LAST_DAY = min(int(os.environ.get("WEIR_YEAR_DAYS", PLAN.length)), PLAN.length)
SEED = int(os.environ.get("WEIR_YEAR_SEED", "1"))
MORNING_HOUR, HOURS_ON = 7, 5
MAX_RUN_AGE, MIN_FRESH_PERCENT = 4, 95  # the age counts the days on which the machine was on


class Year:
    def __init__(self, folder: pathlib.Path, network: Network, monitor: Monitor, receiver: Receiver) -> None:
        self.folder, self.network, self.monitor, self.receiver = folder, network, monitor, receiver
        self.random = random.Random(SEED)
        home = folder / "home"
        self.files, self.disk = HomeFiles(home, SEED), ExternalDisk(folder, SEED)
        self.machine = Machine(home, network, as_ordinary_user(folder))
        self.cannot_start = CannotStart(PLAN.cannot_start, self.machine, folder / "runtime")
        self.troubles = [UnreadableFolder(PLAN, home / PRIVATE_FOLDER), GoneSource(PLAN, self.machine),
                         LowFunds(self.machine, PLAN.withdrawal), MovedFolder(PLAN.moved, home / MOVED_FOLDER, folder / MOVED_FOLDER),
                         WrongClock(PLAN.wrong_clock, self.machine), self.cannot_start]
        if PLAN.stall:
            self.troubles.append(Stall(PLAN.stall, self.machine))
        self.audit = Audit(self.machine, monitor, receiver, self.troubles)
        self.words = ""
        self.snapshots: dict[int, Snapshot] = {}
        self.liar = ""
        self.recoverable_day = 0
        self.run_ages: dict[int, int] = {}  # on the evenings that have no excuse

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
        if day in (PLAN.wrong_bytes.start, PLAN.wrong_bytes.stop):
            self.liar = self.liar or self.network.holder(1)
            self.network.warm.set(self.liar, corrupt_retrieval="on" if day in PLAN.wrong_bytes else "off")
        if day == PLAN.notice:
            self.network.warm.set(self.network.holder(0), terminate="all")
        if day == 1:
            self.set_up_node()
        if PLAN.is_on(day):
            self.files.change(day)
            self.disk.change(day, PLAN.has_disk(day))
            for trouble in self.troubles:
                trouble.before_start(day)
            self.snapshots[day] = Snapshot(self.files.tree(), self.files.rows)

    def check_runs(self, day: int) -> None:
        for name, run in self.machine.await_runs().items():
            if self.network.day_of(run["started"] - self.network.clock_error_s * 1000) != day:
                self.audit.fault(f"the run of {name} is not made up", run)
            elif (run["state"] == "done") != (name == "home" or PLAN.has_disk(day)) and not (name == "home" and day in PLAN.unreadable):
                self.audit.fault(f"the run of {name} ends as {run['state']}", run)

    def read_recoverable_run(self, day: int) -> int:
        """Returns its age. It is at least the run that the headline names."""
        run = self.machine.get("/collections/home")["runs"]["recoverable"]
        self.recoverable_day = self.network.day_of(run["started"]) if run else 0
        age = PLAN.days_on(self.recoverable_day + 1, day)
        if not any(trouble.is_present(day) for trouble in self.troubles):
            self.run_ages[day] = age
        return age

    def pass_day_without_node(self) -> None:
        check(not self.machine.node.start(**self.network.clock()).wait_ready(), "the node starts")
        self.cannot_start.run_hook("stopped")
        self.audit.judge_alerts([self.cannot_start])

    def pass_day_without_network(self, day: int) -> None:
        with self.machine.without_network():
            self.check_runs(day)
            eventually(lambda: any(each["subject"] == "chain" for each in self.audit.read_conditions()), "the notice")
            for each in self.audit.read_conditions():
                if Level.of(each) > Level.NOTICE and not any(t.concerns(each) and t.is_present(day) for t in self.troubles):
                    self.audit.fault(f"without a network, {each['id']} is {each['severity']}", each)

    def pass_day(self, day: int) -> None:
        end = self.network.head + HOURS_ON * HOUR
        self.machine.start()
        if day == 1:
            self.start_backups()
        self.check_runs(day)
        self.audit.check_heartbeat()
        for trouble in self.troubles:
            trouble.after_runs(day)
        self.machine.run_until(end)
        conditions = [f"{each['id']} ({each['severity']})" for each in self.audit.check_evening()]
        print(f"day {day}: the recoverable run is {self.read_recoverable_run(day)} days old", *conditions, sep="; ", flush=True)
        self.machine.await_runs()
        self.machine.stop()

    def drill(self, day: int) -> None:
        self.network.advance(HOUR)  # the laptop's last messages land, so that any later one is the drill's
        try:
            check(self.recoverable_day, "no run is recoverable")
            restored = run_drill(self.folder / f"drill-{day}", self.network, self.words, self.snapshots, self.recoverable_day)
            print(f"day {day}: the drill restored the run of day {restored}", flush=True)
        except Failure as failure:
            self.audit.fault(f"the drill of day {day} fails", str(failure))

    def check_totals(self) -> None:
        old = [day for day, age in self.run_ages.items() if age > MAX_RUN_AGE]
        fresh, evenings = len(self.run_ages) - len(old), len(self.run_ages)
        print(f"the recoverable run was recent on {fresh} of {evenings} evenings", flush=True)
        if 100 * fresh < MIN_FRESH_PERCENT * evenings:
            self.audit.fault("the recoverable run is too often old", f"on the days {old}")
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
                if day in PLAN.cannot_start:
                    self.pass_day_without_node()
                elif PLAN.is_on(day):
                    self.pass_day_without_network(day) if day in PLAN.offline else self.pass_day(day)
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
