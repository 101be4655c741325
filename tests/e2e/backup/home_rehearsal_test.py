#!/usr/bin/env python3
"""The home rehearsal: an archive that is many times its disk, behind a link that is slow and drops.

The user has `weir init`, `weir backup` and `weir status`, and recovers once. A vault takes the data through the loss of both
warm providers. No other command changes the node, except that the
collection for market deals is created with two copies.
WEIR_REHEARSAL=full stores twenty times the disk, as `./dev test long home` does. That disk cannot be much smaller: the records of
so many pieces and days take tens of MiB at any scale, and the node needs their size twice.
The short form has the case with market deals only if it is named.
"""
import filecmp
import os
import pathlib
import random
import shutil
import sys
import time
from collections.abc import Callable
from typing import NamedTuple

from support.harness import check, run_tests, write_tree
from support.home.link import enter_namespaces
from support.home.user import COLLECTION, DAY, HOUR, Command, HomeUser, home_user
from support.node.faults import small_disk
from support.polling import eventually
from support.values import MIB, Json


class Scale(NamedTuple):
    disk: int
    archive: int
    days: int
    bytes_between_outages: int


IS_FULL = os.environ.get("WEIR_REHEARSAL") == "full"
SCALE = Scale(192 * MIB, 3840 * MIB, 7, 450 * MIB) if IS_FULL else Scale(48 * MIB, 48 * MIB, 1, 50 * MIB)
LINK_MBIT, OUTAGE, MAX_LEAD = 600 if IS_FULL else 200, 8 * HOUR, 173 * DAY


class Rehearsal:
    def __init__(self, user: HomeUser, storage: str) -> None:
        self.user, self.storage, self.source = user, storage, user.folder / "Pictures"
        self.random = random.Random(1)
        self.outages, self.least_free, self.sealed_on, self.began = 0, SCALE.disk, 0, time.monotonic()
        self.providers = [provider["id"] for provider in user.control.get("/devnet/providers")] if storage == "market" else []
        self.set_providers({"min-piece": str(MIB), "never-seal": "on"})
        user.link.throttle(LINK_MBIT)
        if storage == "warm":
            user.max_arranging_seconds = 60  # a batch of pulls takes real time, and does not show on the user's link

    def set_providers(self, settings: dict[str, str]) -> None:
        for provider in self.providers:
            self.user.net.set(provider, **settings)

    def add_files(self, folder: str, total: int) -> None:
        """Documents, photos, and now and then a video of a tenth of the disk."""
        number, photo = 0, SCALE.disk // 32
        while total > 0:
            size = self.random.randint(*self.random.choices([(0, 20_000), (photo // 10, photo), (photo, SCALE.disk // 10)], [10, 9, 1])[0])
            write_tree(self.source, {f"{folder}/{number // 100}/{number}": self.random.randbytes(size)})
            total, number = total - size, number + 1

    def change_files(self, day: int) -> None:
        changed, removed, renamed = self.random.sample(sorted(path for path in self.source.rglob("*") if path.is_file()), 3)
        changed.write_bytes(self.random.randbytes(300_000))
        removed.unlink()
        renamed.rename(renamed.with_suffix(f".{day}"))
        self.add_files(f"day{day}", SCALE.disk // 10)

    def step(self) -> None:
        """Outages follow the bytes, so that each cuts a transfer. Market providers seal once a day."""
        user = self.user
        self.least_free = min(self.least_free, shutil.disk_usage(user.disk).free)
        if sum(user.link.traffic()) > (self.outages + 0.5) * SCALE.bytes_between_outages:
            self.outages += 1
            with user.link.outage():
                user.net.advance(OUTAGE)
            user.advance(0)
        user.pass_time()
        if self.providers and (today := user.head() // DAY) > self.sealed_on:
            self.sealed_on = today
            self.set_providers({"never-seal": "off"})
            eventually(self.seal, "the providers to seal", interval=0.01)
            self.set_providers({"never-seal": "on"})

    def seal(self) -> bool:
        """Returns whether every provider has sealed its published deals, which it does some time after it may."""
        self.user.net.advance(1)
        return not any(provider["deals"].get("sealing") for provider in self.user.control.get("/devnet/providers"))

    def until(self, probe: Callable[[], object], what: str, step: Callable[[], None] | None = None) -> None:
        self.user.until(probe, what, step or self.step)
        print(f"     {time.monotonic() - self.began:4.0f} s, day {self.user.head() / DAY:5.1f}, {self.outages} outages: {what}", flush=True)

    def finish(self, command: Command) -> Json:
        self.until(command.has_ended, f"the end of weir {command.words[0]}")
        return command.result()

    def back_up(self) -> None:
        self.user.start_backup(self.source)
        self.until(self.user.has_backed_up, "the end of the backup")

    def back_up_daily(self) -> None:
        self.add_files("archive", SCALE.archive)
        self.back_up()
        for day in range(SCALE.days):
            tomorrow = self.user.head() + DAY
            self.change_files(day)
            self.back_up()
            self.user.until(lambda tomorrow=tomorrow: self.user.head() >= tomorrow, "the next day", self.step)
        self.until(self.user.is_safe, "all data to be safe")

    def holders(self, ending_after: int = 0) -> dict[str, set[str]]:
        """The providers that have an active deal, for each piece that is needed."""
        found = {piece["cid"]: set() for piece in self.user.api.everything("/api/v1/pieces") if piece["state"] != "retired"}
        for deal in self.user.api.everything("/api/v1/deals", state="active"):
            if deal["piece"] in found and not deal["writtenOff"] and (not ending_after or deal["end"] > ending_after):
                found[deal["piece"]].add(deal["provider"])
        return found

    def lose_provider(self) -> None:
        """The one with the most pieces stops serving them."""
        user, holders = self.user, self.holders()
        lost = max(sorted(set().union(*holders.values())), key=lambda provider: sum(provider in each for each in holders.values()))
        if self.storage == "warm":
            name = user.warm_provider_of(next(d for d in user.api.everything("/api/v1/deals", state="active") if d["provider"] == lost))
            # Without notice, the node waits a week for the provider.
            user.net.set(name, **({"offline": "on", "silent": "on"} if IS_FULL else {"serve": "off", "terminate": "all"}))
        else:
            user.net.set(lost, offline="on", slash_at="1")
        self.until(lambda: all(len(each - {lost}) >= 2 for each in self.holders().values()) and user.is_safe(), "the repairs")

    def lose_both_providers(self) -> None:
        """They stop serving at once, so the offloaded pieces can come only from the vault."""
        user, lost = self.user, set().union(*self.holders().values())
        check(any(not piece["local"] and piece["state"] != "retired" for piece in user.api.everything("/api/v1/pieces")),
              "nothing is offloaded")
        for name in {user.warm_provider_of(deal) for deal in user.api.everything("/api/v1/deals", state="active")}:
            user.net.set(name, serve="off", terminate="all", refuse="on")
        user.max_arranging_seconds = 2  # most copies wait for room on the disk, which takes the chain's time

        def is_placed_again() -> bool:
            check(user.run("status")["verdict"] != "lost", "data that the vault has is called lost")
            return all(len(each - lost) >= 2 for each in self.holders().values()) and user.is_safe()
        self.until(is_placed_again, "the repairs from the vault")

    def pass_renewal(self) -> None:
        user = self.user
        ends = [deal["end"] for deal in user.api.everything("/api/v1/deals", state="active")]

        def step() -> None:
            """Once renewals can be due, a jump would take the time for sealing from a deal that is just being made."""
            if min(ends) - user.head() > MAX_LEAD + 10 * DAY and not user.deals_in("intended", "proposed", "published", "activated"):
                user.advance(10 * DAY, skip=True)
            else:
                self.step()
        self.until(lambda: user.head() >= max(ends) or all(len(each) >= 2 for each in self.holders(max(ends)).values()), "the renewals",
                   step)
        check(user.head() < max(ends), "the renewals have finished after the end of the old deals")
        user.advance(max(ends) + DAY - user.head(), skip=True)
        self.until(user.is_safe, "the end of the old deals")

    def lose_node_and_get_all(self) -> None:
        """The repairs can take weeks of the chain's time, in which the daily timer has not run."""
        user = self.user
        self.back_up()
        self.until(lambda: all(each["code"] != "backup-stale" for each in user.run("status")["conditions"]), "a recent run")
        self.until(lambda: user.api.get("/api/v1/catalog")["upToDate"], "the catalog")
        user.run("status", "--check")
        user.lose_node()
        report = user.recover()
        check(not report["lost"], f"{report}")
        restored = user.folder / "restored"
        self.finish(user.start("get", COLLECTION, "-o", restored))
        names, found = (sorted(path.relative_to(top) for path in top.rglob("*") if path.is_file()) for top in (self.source, restored))
        check(names == found, f"these files are missing or surplus: {set(names) ^ set(found)}")
        check(filecmp.cmpfiles(self.source, restored, names, shallow=False)[0] == names, "the restored files differ")


def rehearse(folder: pathlib.Path, storage: str) -> None:
    with small_disk(folder, SCALE.disk // MIB) as disk, home_user(folder, disk) as user:
        rehearsal = Rehearsal(user, storage)
        user.set_up(storage, keep_free=SCALE.disk // 4, vault=folder / "vault" if storage == "warm" else None,
                    **({"allow_padding": "true"} if storage == "market" else {}))
        rehearsal.back_up_daily()
        rehearsal.lose_provider()
        if storage == "market":
            rehearsal.pass_renewal()
        else:
            rehearsal.lose_both_providers()
        rehearsal.lose_node_and_get_all()
        full = [line for line in user.node.log.read_text().splitlines() if "No space left" in line or "disk-full" in line]
        check(not full and rehearsal.least_free > 0, f"work has failed for lack of room: {full[:3]}")
        check(rehearsal.outages > 1, "the link has not dropped")


def a_home_archive_in_warm_storage(folder: pathlib.Path) -> None:
    rehearse(folder, "warm")


def a_home_archive_in_market_deals_passes_a_renewal(folder: pathlib.Path) -> None:
    rehearse(folder, "market")


if __name__ == "__main__":
    enter_namespaces()
    run_tests([a_home_archive_in_warm_storage, *([a_home_archive_in_market_deals_passes_a_renewal] if IS_FULL or sys.argv[1:] else [])])
