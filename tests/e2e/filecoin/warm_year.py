#!/usr/bin/env python3
"""A year of hourly syncs of 3 KB on a node that `weir init` has set up for warm storage: what it costs, by the chain.

The node is restarted once a day, because its clock, which retention needs, does not follow the devnet's.
"""
import argparse
import os
import pathlib
import subprocess

from support.cluster.fixture import Cluster, Member
from support.harness import DEADLINE, WEIR, check, scratch, weir, write_tree
from support.model.timeline import DAY, EPOCH_SECONDS, HOUR, WALL_CLOCK_VARIABLE, get_unchecked, is_idle
from support.polling import eventually
from support.values import data_of
from support.warm.devnet import WarmDevnet
from support.warm.site import Site, rented_bytes

USDFC, DEPOSIT, COPIES, FILE_SIZE = 10**18, 100, 2, 3000
# The devnet's default prices, in USDFC.
ADDITION_FEE, REMOVAL_FEE, SET_PER_DAY, BYTE_PER_DAY = 0.0008, 0.002, 0.024 / 30, 2.5 / 30 / 2**40
# Release 44e12484 adds each sync to each set in a call of its own. This leaves out its removals, which cost more. To measure
# it, run this program with --measure, WEIR_MODEL_RELEASE=44e12484 and that release as WEIR_BINARY.
MIN_OLD_COST_PER_DAY = COPIES * (24 * ADDITION_FEE + SET_PER_DAY)


def initialised_node(cluster: Cluster) -> Member:
    home = {"HOME": str(cluster.folder), "XDG_CONFIG_HOME": str(cluster.folder / "config")}
    subprocess.run([WEIR, "init", "--network", cluster.devnet.addresses["rpc"], "--storage", "warm", "--budget", "none",
                    "--data", cluster.folder / "node"], env=dict(os.environ, **home), stdin=subprocess.DEVNULL,
                   capture_output=True, timeout=DEADLINE, check=True)
    return cluster.node("node", "--config", cluster.folder / "config/weir/config.toml", environment=home).restart()


class Year:
    def __init__(self, cluster: Cluster) -> None:
        self.cluster, self.net, self.node = cluster, WarmDevnet(cluster.control, ""), initialised_node(cluster)
        cluster.control.post("/devnet/clock", {"mode": "still"})
        self.site().deposit(f"{DEPOSIT}USDFC")
        self.head, self.newest = cluster.control.get("/devnet/status")["head"], b""

    def site(self) -> Site:
        return Site(self.node.api, self.net)

    def await_idle(self) -> None:
        eventually(lambda: is_idle(self.node) and is_idle(self.cluster.devnet)
                   and get_unchecked(self.node.api, "/api/v1/node")["epoch"] >= self.head, "the node to catch up")

    def run_day(self, day: int) -> None:
        check(self.node.stop() == 0, self.node.tail())
        self.node.restart(**{WALL_CLOCK_VARIABLE: f"{self.head * EPOCH_SECONDS}s"})
        self.await_idle()
        for hour in range(DAY // HOUR):
            self.newest = data_of(f"{day}/{hour}", FILE_SIZE)
            write_tree(self.cluster.folder / "notes", {"notes.txt": self.newest})
            os.utime(self.cluster.folder / "notes/notes.txt", (self.head * EPOCH_SECONDS,) * 2)
            weir(self.node.api, "sync", self.cluster.folder / "notes", "notes")
            self.await_idle()
            self.head = self.cluster.control.post("/devnet/advance", {"epochs": HOUR, "skip": True})["head"]
            self.await_idle()

    def spent(self) -> float:
        """What has left the account: the fees, and the rent that the providers have settled."""
        payer, = self.net.state()["accounts"]
        return DEPOSIT - int(payer["funds"]) / USDFC


def run(folder: pathlib.Path, days: int, only_measures: bool) -> None:
    with Cluster(folder, 0) as cluster:
        year, forecast, dead_rent = Year(cluster), 0.0, 0.0
        for day in range(1, days + 1):
            year.run_day(day)
            site = year.site()
            # All but the versions of the last 30 days counts as dead, even names and the catalog. Two days may be on their way.
            dead_rent += max(rented_bytes(site) - COPIES * (min(day, 30) - 2) * 24 * FILE_SIZE, 0) * BYTE_PER_DAY
            monthly = int(site.account().get("monthlyCost", 0)) / USDFC
            if day == 7:
                forecast = year.spent() + monthly * (days - day) / 30
            print(f"day {day}: spent {year.spent():.4f}, forecast {monthly:.4f} a month, {len(site.rented())} pieces with "
                  f"{rented_bytes(site)} bytes", flush=True)
        spent, old = year.spent(), MIN_OLD_COST_PER_DAY * days
        print(f"spent {spent:.4f} USDFC; forecast {forecast:.4f}; 44e12484 at least {old:.4f}; rent for dead bytes {dead_rent:.6f}")
        if only_measures:
            return
        # The forecast includes removals, which begin only after 30 days.
        check(days < 120 or abs(forecast - spent) <= spent / 4, "the forecast is off by more than a quarter")
        check(days < 30 or spent <= old / 5, "it costs more than a fifth of what it did")  # at first, creating the sets dominates
        check(dead_rent < COPIES * REMOVAL_FEE, "dead bytes cost more than one removal for each set")
        check(len(site.rented()) <= COPIES * 120, "pruned pieces stay rented")
        kept = [content for content in site.api.everything("/api/v1/contents") if content["state"] != "removed"]
        check(24 * min(days, 29) <= len(kept) <= 24 * 35, f"retention has kept {len(kept)} versions")
        check(sum(content["verdict"] != "safe" for content in kept) <= 48, "versions that are two days old are not safe")
        weir(site.api, "bucket", "flush")
        newest = max((content for content in kept if content["size"] == FILE_SIZE), key=lambda content: content["created"])
        site.await_safe(newest)
        check(site.read_from_provider(newest) == year.newest, "the newest version differs")


if __name__ == "__main__":
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--days", type=int, default=365)
    parser.add_argument("--measure", action="store_true", help="print the costs and check nothing")
    given = parser.parse_args()
    with scratch() as top:
        run(top, given.days, given.measure)
    print("ok")
