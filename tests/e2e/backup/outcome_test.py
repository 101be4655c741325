#!/usr/bin/env python3
"""Can last night be recovered? The marks, the headline and the condition on the outcome, on the node of `weir init`."""
import contextlib
import pathlib
import re
import subprocess
from collections.abc import Iterator

from support.checks import same
from support.cluster.fixture import Cluster
from support.harness import DEADLINE, WEIR, check, run_tests, write_tree
from support.model.timeline import DAY, HOUR
from support.node.set_up import home_in
from support.polling import eventually
from support.values import Json
from support.warm.days import public_network
from support.warm.public_network import Laptop, laptop_with_safe_file
from support.year.machine import Machine

# In the order in which a night's change passes through them
SERVICES = ["jobs", "collections", "bucket_creator", "runs", "bucket_processor", "deal_maker", "warm_account", "transfer_queue",
            "warm_uploads", "warm_sets", "copy_checker"]


def headline_of(machine: Machine) -> str:
    done = subprocess.run([WEIR, "status"], env=home_in(machine.home) | machine.network.clock(), capture_output=True, text=True,
                          timeout=DEADLINE, check=False)
    return done.stdout.splitlines()[0]


class Home(Laptop):
    """A laptop that is on for five hours a day, and makes up the night's run at each start."""

    def __init__(self, cluster: Cluster, usdfc: str = "20USDFC") -> None:
        super().__init__(cluster, usdfc, "1FIL")
        self.cluster, self.day = cluster, 0
        self.await_deposit(1)
        write_tree(self.home / "docs", {"diary": b"", "old": b"old"})
        self.run("backup", "docs", "--at", "02:00")
        self.await_runs()

    def pass_day(self, hours: int = 5) -> None:
        self.stop()
        self.day += 1
        self.network.skip_to((self.network.head - self.network.new_year) // DAY * DAY + self.network.new_year + DAY + 8 * HOUR)
        with open(self.home / "docs/diary", "a") as diary:
            diary.write(f"day {self.day}\n")
        self.start()
        self.pass_time(hours * HOUR)

    def run_due_retries(self) -> None:
        if "WEIR_DEVNET_IDLE_SERVICE" not in self.node.environment:
            super().run_due_retries()

    def runs(self) -> Json:
        return self.get("/collections/docs/safe-run")

    def number_of(self, mark: str) -> int:
        return (self.runs()[mark] or {"number": 0})["number"]

    def days_until_advance(self, mark: str = "safe", within: int = 5) -> None:
        wanted = self.number_of("newest")
        for _ in range(within):
            self.pass_day()
            if self.number_of(mark) >= wanted:
                return
        check(False, f"run {wanted} is not {mark} after {within} days: {self.runs()} {self.get('/conditions')}")

    def check_quiet(self) -> None:
        check(not self.warnings(), f"day {self.day}: {self.warnings()}")


@contextlib.contextmanager
def safe_home(folder: pathlib.Path, usdfc: str = "20USDFC") -> Iterator[Home]:
    with public_network(folder) as cluster:
        home = Home(cluster, usdfc)
        home.days_until_advance()
        yield home


def stall(home: Home, service: str) -> None:
    """The runs that were under way may still become recoverable, so the days count from the last that did.

    A day here can end within the short pause between two reviews of the runs, which moves their mark to the next day.
    """
    home.node.environment["WEIR_DEVNET_IDLE_SERVICE"] = service
    newest, idle_days, first_day = home.number_of("recoverable"), 0, home.day
    while "backup-stale" not in home.warnings():
        home.pass_day(1)
        newest, idle_days = max(newest, now := home.number_of("recoverable")), 0 if now > newest else idle_days + 1
        check(home.day - first_day <= 12, f"{service} does nothing, and there is no condition: {home.runs()}")
        check(idle_days < 8 or "backup-stale" in home.warnings(), f"{service}: no condition after {idle_days} days")
    # The mark need not have moved on the last two days before the stall.
    check(home.day - first_day >= 5, f"{service}: the condition came after {home.day - first_day} days")
    same(home.warnings()["backup-stale"]["severity"], "warning")


def each_service_that_does_nothing_raises_the_condition(folder: pathlib.Path) -> None:
    with safe_home(folder) as home:
        for service in SERVICES:
            stall(home, service)
            del home.node.environment["WEIR_DEVNET_IDLE_SERVICE"]
            home.pass_day()
            home.days_until_advance("recoverable")
            eventually(lambda: "backup-stale" not in home.warnings(), f"the end of the condition after {service}")


def the_limits_follow_the_rhythm_the_pause_and_the_days_on_which_the_node_ran(folder: pathlib.Path) -> None:
    with safe_home(folder) as home:
        def severity_after(days: int) -> str:
            home.pass_time(days * DAY)
            return home.warnings().get("backup-stale", {}).get("severity", "")
        home.run("queue", "pause", "docs")
        home.until(lambda: home.number_of("safe") == home.number_of("newest"), "the last run", 4 * DAY)
        home.stay_off(20 * DAY)
        same(severity_after(5), "")
        same(severity_after(20), "warning")
        home.node.environment["WEIR_DEVNET_IDLE_SERVICE"] = "runs"
        home.run("queue", "resume", "docs")
        home.await_runs()
        home.pass_day(1)
        same((severity_after(0), severity_after(7), severity_after(7)), ("", "warning", "serious"))
        for rhythm, severity in (("5d", "warning"), ("30d", ""), ("auto", "serious"), ("never", "")):
            home.run("collection", "set", "docs", "--expect-every", rhythm)
            same((rhythm, severity_after(0)), (rhythm, severity))


def an_outage_of_ten_days_is_a_notice_and_the_last_night_is_named(folder: pathlib.Path) -> None:
    with safe_home(folder) as home:
        home.network.begin_outage(0)
        for day in range(1, 11):
            home.pass_day()
            home.check_quiet()
            if day in (4, 7):  # nothing is replaced in the first seven days
                headline = headline_of(home)
                check(headline.endswith("can be recovered. One of two copies is unavailable."), headline)
                check(home.number_of("newest") - home.number_of("recoverable") <= 3, f"{home.runs()}")
            at_risk = [each for each in home.get("/conditions")["items"] if each["code"] == "data-at-risk"]
            check(all("410f" in each["problem"]["message"] for each in at_risk), f"no provider is named: {at_risk}")
        home.network.end_outage()
        home.days_until_advance()
        check("Safe as of" in headline_of(home), headline_of(home))


def a_notice_of_both_holders_needs_nobody(folder: pathlib.Path) -> None:
    with safe_home(folder) as home:
        for holder in home.holders():
            home.net.set(holder, terminate="all")
        seen = set()
        for _ in range(5):
            home.pass_day()
            home.check_quiet()
            seen |= {each["id"] for each in home.get("/conditions")["items"]}
        check("data-at-risk:repair" in seen and "Safe as of" in headline_of(home), f"{seen} {headline_of(home)}")


def a_recovery_starts_with_the_run_that_it_brought_back(folder: pathlib.Path) -> None:
    """The last night's piece is with the providers, and is not proven yet."""
    with safe_home(folder) as home:
        home.pass_day(12)
        safe, newest = home.number_of("safe"), home.number_of("newest")
        check(home.number_of("recoverable") < newest, "the last night is proven already")
        home.stop()
        (folder / "second").mkdir()
        second = Machine(folder / "second", home.network)
        home.cluster.others.append(second.node)
        second.recover(home.words)
        second.start()
        runs = second.get("/collections/docs/safe-run")
        same(runs["recoverable"]["number"], newest)
        check("can be recovered" in headline_of(second) or "Safe as of" in headline_of(second), headline_of(second))
        second.run("resume")
        second.run_until(home.network.head + 4 * HOUR)
        runs = second.get("/collections/docs/safe-run")
        check(runs["recoverable"]["number"] == newest and runs["safe"], f"run {safe} was safe: {runs}")


def a_recovered_node_replaces_its_holders_without_an_alarm(folder: pathlib.Path) -> None:
    with safe_home(folder) as home:
        home.stop()
        for holder in (old := home.holders()):
            home.net.set(holder, terminate="all")
        (folder / "second").mkdir()
        second = Machine(folder / "second", home.network)
        home.cluster.others.append(second.node)
        second.recover(home.words)
        second.start()
        second.run("resume")
        for hour in range(0, 48, 2):
            second.run_until(home.network.head + 2 * HOUR)
            loud = [each for each in second.get("/conditions")["items"] if each["severity"] != "notice"]
            check(not loud and "No run is safe" not in headline_of(second), f"hour {hour}: {headline_of(second)} {loud}")
        check(second.get("/collections/docs")["verdict"] == "safe" and set(home.holders()) - set(old), headline_of(second))


def a_stuck_endpoint_is_named_as_the_cause(folder: pathlib.Path) -> None:
    with laptop_with_safe_file(folder) as laptop:
        laptop.set_backend(stuck=True)
        laptop.store()
        stalled = laptop.until(lambda: laptop.warnings().get("data-stalled"), "the condition", 4 * DAY, 4 * HOUR)
        check(stalled["causedBy"] or "The likely cause: " in stalled["problem"]["message"], f"{laptop.get('/conditions')}")


def a_provider_that_refuses_or_has_left_is_named(folder: pathlib.Path) -> None:
    with laptop_with_safe_file(folder) as laptop:
        refusing, leaving = laptop.holders()
        laptop.net.set(refusing, refuse_additions="on")
        laptop.store()
        laptop.until(lambda: re.search(r"Provider .410f\w+ did not add the piece", laptop.node.tail()), "the refusal", 4 * HOUR, HOUR // 4)
        laptop.net.set(leaving, unlisted="on")
        laptop.until(lambda: any(each["problem"] and each["problem"]["code"] == "not-found" for each in laptop.get("/providers")["items"]),
                     "the provider that has left", DAY)


def one_start_with_a_wrong_clock_stops_and_misorders_nothing(folder: pathlib.Path) -> None:
    with safe_home(folder) as home:
        write_tree(home.home / "docs", {"new": b"of the wrong day"})
        (home.home / "docs/old").unlink()
        home.network.clock_error_s = 365 * 86_400
        home.pass_day()
        same(list(home.warnings()), ["clock-wrong"])
        home.network.clock_error_s = 0
        home.pass_day()
        home.days_until_advance()
        home.check_quiet()
        runs = list(reversed(home.get("/collections/docs/runs")["items"]))
        check([run["ended"] for run in runs] == sorted(run["ended"] for run in runs), f"{runs}")
        check(home.get("/catalog")["recoverableAsOf"] < runs[-1]["ended"] + 7 * 86_400_000, "the catalog is dated in the future")
        home.run("get", "docs@whole", "-o", folder / "back")
        same(sorted(each.name for each in (folder / "back").iterdir()), ["diary", "new"])
        same((folder / "back/diary").read_text(), (home.home / "docs/diary").read_text())


def runs_get_their_copies_until_the_day_to_top_up(folder: pathlib.Path) -> None:
    with public_network(folder) as cluster:
        home = Home(cluster, "40USDFC")
        home.run("warm", "budget", "20USDFC")
        home.net.upgrade(setPrice="3USDFC")
        home.days_until_advance()
        home.pass_day()
        account = home.get("/warm")
        check(account["topUp"]["instruction"] == "Nothing is due yet." and int(account["topUp"]["amount"]) > 0, f"{account}")
        check(account["keptUntil"] - account["topUpBy"] > 55 * DAY, f"{account}")
        home.stay_off(account["topUpBy"] - 10 * DAY - home.network.head)
        while home.get("/warm")["topUpBy"] > home.network.head + DAY:
            home.pass_day()
            check("data-blocked" not in home.warnings(), f"{home.get('/warm')} {home.warnings()}")
        check(home.warnings()["warm-account"]["remedy"].startswith("Send "), f"{home.warnings()}")
        for _ in range(5):
            home.pass_day()
        check("data-blocked" in home.warnings(), f"the date is too early: {home.get('/warm')}")


if __name__ == "__main__":
    run_tests([each_service_that_does_nothing_raises_the_condition,
               the_limits_follow_the_rhythm_the_pause_and_the_days_on_which_the_node_ran,
               an_outage_of_ten_days_is_a_notice_and_the_last_night_is_named, a_notice_of_both_holders_needs_nobody,
               a_recovery_starts_with_the_run_that_it_brought_back, one_start_with_a_wrong_clock_stops_and_misorders_nothing,
               a_recovered_node_replaces_its_holders_without_an_alarm, a_stuck_endpoint_is_named_as_the_cause,
               a_provider_that_refuses_or_has_left_is_named, runs_get_their_copies_until_the_day_to_top_up])
