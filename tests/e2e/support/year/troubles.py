"""The planted troubles: how each begins, how loud it must be on each evening, and how the user fixes it."""
import dataclasses
import enum
import pathlib

from support.model.timeline import DAY
from support.values import Json
from support.year.machine import Machine
from support.year.plan import Plan

USDFC = 10**18


class Level(enum.IntEnum):
    NONE = 0
    NOTICE = 1
    WARNING = 2
    SERIOUS = 3

    @classmethod
    def of(cls, condition_or_alert: Json) -> Level:
        return cls[condition_or_alert["severity"].upper()]


@dataclasses.dataclass(frozen=True)
class Expected:
    """The bounds of a trouble's most severe condition."""

    min: Level = Level.NONE
    max: Level = Level.NOTICE
    why: str = ""


class Trouble:
    name = ""

    def __init__(self) -> None:
        self.alerted: dict[Level, int] = {}  # the day of the alert of each severity
        self.fixed_on: int | None = None

    def concerns(self, condition_or_alert: Json) -> bool:
        raise NotImplementedError

    def expected(self, day: int) -> Expected:
        """For the evening of a day on which the trouble is not fixed yet."""
        raise NotImplementedError

    def is_present(self, day: int) -> bool:
        raise NotImplementedError

    def before_start(self, day: int) -> None:
        """Acts while the machine is off."""

    def after_runs(self, day: int) -> None:
        """Acts after the morning's runs."""


class CollectionTrouble(Trouble):
    def __init__(self, plan: Plan, collection: str, days: range) -> None:
        super().__init__()
        self.plan, self.collection, self.days = plan, collection, days

    def concerns(self, condition_or_alert: Json) -> bool:
        return self.collection in (condition_or_alert.get("collection"), condition_or_alert.get("name"))

    def is_present(self, day: int) -> bool:
        return day in self.days


class UnreadableFolder(CollectionTrouble):
    name = "the unreadable folder"

    def __init__(self, plan: Plan, folder: pathlib.Path) -> None:
        super().__init__(plan, "home", plan.unreadable)
        self.folder = folder

    def expected(self, day: int) -> Expected:
        if day not in self.days:
            return Expected()
        runs = self.plan.days_on(self.days.start, day)
        return Expected(Level.WARNING if runs >= 3 else Level.NONE, Level.SERIOUS, f"{runs} nightly runs have left it out")

    def before_start(self, day: int) -> None:
        if day == self.days.start:
            self.folder.chmod(0)
        elif day == self.days.stop:
            self.folder.chmod(0o755)
            self.fixed_on = day


class GoneSource(CollectionTrouble):
    name = "the source that is gone"

    def __init__(self, plan: Plan, machine: Machine) -> None:
        super().__init__(plan, "disk", plan.disk_gone)
        self.machine = machine

    def expected(self, day: int) -> Expected:
        """On the third evening, three days have passed since the last good run, but not since the first that failed."""
        if day not in self.days:
            return Expected()
        runs = self.plan.days_on(self.days.start, day)
        return Expected(Level.WARNING if runs >= 4 else Level.NOTICE, Level.SERIOUS if runs >= 3 else Level.NOTICE,
                        f"{runs} nightly runs have missed it")

    def after_runs(self, day: int) -> None:
        if day == self.days.stop:
            self.machine.run("queue", "rm", self.collection)
            self.fixed_on = day


class WarningAtOnce(Trouble):
    """It has one code, and warns from its first evening."""

    code = ""

    def __init__(self, days: range) -> None:
        super().__init__()
        self.days = days

    def concerns(self, condition_or_alert: Json) -> bool:
        return condition_or_alert["code"] == self.code

    def is_present(self, day: int) -> bool:
        return day in self.days

    def expected(self, day: int) -> Expected:
        return Expected(Level.WARNING, Level.WARNING) if day in self.days else Expected()

    def before_start(self, day: int) -> None:
        if day in (self.days.start, self.days.stop):
            self.set(day == self.days.start)
        if day == self.days.stop:
            self.fixed_on = day

    def set(self, is_present: bool) -> None:
        raise NotImplementedError


class MovedFolder(WarningAtOnce):
    name, code = "the folder that has moved", "backup-covers-less"

    def __init__(self, days: range, folder: pathlib.Path, new_place: pathlib.Path) -> None:
        super().__init__(days)
        self.folder, self.new_place = folder, new_place

    def set(self, is_present: bool) -> None:
        if is_present:
            self.folder.rename(self.new_place)
            self.folder.symlink_to(self.new_place)
        else:
            self.folder.unlink()
            self.new_place.rename(self.folder)


class WrongClock(WarningAtOnce):
    name, code = "the wrong clock", "clock-wrong"

    def __init__(self, days: range, machine: Machine) -> None:
        super().__init__(days)
        self.network = machine.network

    def set(self, is_present: bool) -> None:
        self.network.clock_error_s = 365 * 86_400 if is_present else 0


class CannotStart(WarningAtOnce):
    """There is no node to list a condition. The test runs the commands of its unit."""

    name, code = "the node that cannot start", "node-cannot-start"
    ERROR = 'upload-limt = "2MiB"\n'

    def __init__(self, days: range, machine: Machine, runtime_folder: pathlib.Path) -> None:
        super().__init__(days)
        self.machine, self.config, self.runtime_folder = machine, machine.home / ".config/weir/config.toml", runtime_folder
        runtime_folder.mkdir()
        runtime_folder.chmod(0o777)

    def expected(self, day: int) -> Expected:
        return Expected()

    def set(self, is_present: bool) -> None:
        text = self.config.read_text()
        self.config.write_text(text + self.ERROR if is_present else text.removesuffix(self.ERROR))

    def run_hook(self, event: str) -> None:
        self.machine.run("alert", "service", event, "--config", self.config, RUNTIME_DIRECTORY=str(self.runtime_folder),
                         SERVICE_RESULT="exit-code", DBUS_SESSION_BUS_ADDRESS="disabled:")

    def after_runs(self, day: int) -> None:
        if day == self.days.stop:
            self.run_hook("started")


class Stall(Trouble):
    """A service does nothing, without an error. The user restarts the node without that on the day after the warning."""

    name = "the stall"
    WARNING_DAYS = 7

    def __init__(self, first_day: int, machine: Machine) -> None:
        super().__init__()
        self.first_day, self.machine = first_day, machine
        self.newest = self.idle_days = 0

    def concerns(self, condition_or_alert: Json) -> bool:
        return condition_or_alert["code"] == "backup-stale"

    def is_present(self, day: int) -> bool:
        return self.first_day <= day and (self.fixed_on is None or day <= self.fixed_on + 7)

    def before_start(self, day: int) -> None:
        self.machine.node.environment["WEIR_DEVNET_IDLE_SERVICE"] = "warm_uploads" if day >= self.first_day and not self.alerted else ""

    def expected(self, day: int) -> Expected:
        number = (self.machine.get("/collections/home/safe-run")["recoverable"] or {"number": 0})["number"]
        self.newest, self.idle_days = max(self.newest, number), 0 if number > self.newest else self.idle_days + 1
        if self.alerted and self.idle_days == 0 and self.fixed_on is None:
            self.fixed_on = day
        is_due = day >= self.first_day and self.idle_days >= self.WARNING_DAYS
        return Expected(Level.WARNING, Level.WARNING, f"no run on {self.idle_days} days") if is_due else Expected()


class LowFunds(Trouble):
    """The user ignores the warning, and tops up two days after it has become serious."""

    name = "the low funds"
    SERIOUS_DAYS = 14
    PLENTY = 5 * USDFC // 2  # It pays for a refill of the reserves, and for more than a month after that.

    def __init__(self, machine: Machine, withdrawal_day: int | None) -> None:
        super().__init__()
        self.machine, self.network, self.withdrawal_day = machine, machine.network, withdrawal_day
        self.fees: dict[int, int] = {}  # paid up to each evening
        self.serious_since: int | None = None

    def concerns(self, condition_or_alert: Json) -> bool:
        """The account's conditions, and those of data that waits for its funds."""
        return (condition_or_alert["code"] == "warm-account" or condition_or_alert.get("subject") == "warm storage"
                or "funds" in condition_or_alert["id"])

    def is_present(self, day: int) -> bool:
        return bool(self.alerted) and self.fixed_on in (None, day)

    def max_days_left(self, day: int, state: Json) -> float:
        """An upper bound by the chain alone: the rent needs free funds, and the fees can also use the reserves."""
        [account] = state["accounts"]
        self.fees[day] = sum(int(each["fees"]) for each in state["sets"])
        first = min(known for known in self.fees if known >= day - 30)
        rent, fees = max(int(account["rentPerEpoch"]) * DAY, 1), max(self.fees[day] - self.fees[first], 0) / max(day - first, 1)
        return min(int(account["available"]) / rent, (int(account["funds"]) - 30 * rent) / (rent + fees))

    def expected(self, day: int) -> Expected:
        state, top_up_by = self.network.warm.state(), self.machine.get("/warm")["topUpBy"]
        by_chain, by_node = self.max_days_left(day, state), (top_up_by - self.network.head) / DAY if top_up_by >= 0 else float("inf")
        available = int(state["accounts"][0]["available"])
        is_serious = min(by_chain, by_node) < self.SERIOUS_DAYS
        if (is_serious or Level.SERIOUS in self.alerted) and self.serious_since is None:
            self.serious_since = day
        return Expected(Level.SERIOUS if is_serious else Level.NONE, Level.SERIOUS if available < self.PLENTY else Level.NOTICE,
                        f"{available / USDFC:.3f} USDFC are free, which last {by_node:.1f} days by the node "
                        f"and at most {by_chain:.1f} by the chain")

    def after_runs(self, day: int) -> None:
        if day == self.withdrawal_day:
            [account] = self.network.warm.state()["accounts"]
            surplus = int(account["available"]) - 10 * DAY * int(account["rentPerEpoch"])
            self.machine.api.post("/api/v1/warm/withdraw", {"amount": f"{surplus / USDFC:.6f}USDFC"})
        elif self.serious_since is not None and self.fixed_on is None and day >= self.serious_since + 2:
            self.network.warm.fund(self.network.warm.state()["accounts"][0]["address"], "25USDFC")
            self.fixed_on = day
