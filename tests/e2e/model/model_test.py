#!/usr/bin/env python3
"""A seeded model test of a whole node: every way in, crossed with every fault. A dictionary of files is the model.

WEIR_MODEL_SEEDS=FIRST-LAST chooses the seeds, and WEIR_MODEL_STEPS the steps of each after every way has stored a file.
"""
import os
import pathlib
from collections.abc import Callable

from support.cluster.fixture import Cluster
from support.harness import check, run_tests, weir
from support.model.run import Run, seeds
from support.model.site import Site
from support.recovery.steps import ARCHIVE_OPTIONS, await_catalog, lose, recover, seed_words, start_recovered, warnings
from support.warm.devnet import WarmDevnet
from support.warm.site import DAY
from support.warm.site import Site as WarmSite


class ArchiveRun(Run):
    """A node with encryption and the catalog, which is lost at least once and recovered from its seed words."""

    def lose_node(self) -> None:
        self.settle()
        cluster, name = self.site.cluster, next(self.names).replace("file", "node")
        words = seed_words(self.site.api)
        await_catalog(cluster, self.site.api, words, name)
        lose(cluster)
        report = recover(cluster, words, "--data", self.site.folder / name)
        check(not report["lost"] and not report["unknownPieces"] and not warnings(report), f"the recovery reports {report}")
        self.site.node = start_recovered(cluster, name)
        weir(self.site.api, "resume")
        self.items = {name: item for name, item in self.items.items() if item.way.has_deals}
        for item in self.items.values():
            item.may_be_local = item.offloaded = True

    def weights(self) -> dict[Callable[[], None], int]:
        return {self.store: 4, self.overwrite: 3, self.move: 1, self.remove: 3, self.settle: 1, self.offload: 2, self.kill: 2,
                self.slash: 1, self.pause_provider: 1, self.lose_node: 1}

    def run(self) -> None:
        super().run()
        for action in (self.lose_node, self.store, self.remove, self.slash):
            self.step(action)


class WarmRun(Run):
    """A node whose copies are all warm. The chain shows what is paid for."""

    def __init__(self, site: Site, seed: int) -> None:
        super().__init__(site, seed)
        self.net = WarmDevnet(site.devnet, "")
        self.warm().deposit("50USDFC")

    def warm(self) -> WarmSite:
        return WarmSite(self.site.api, self.net)

    def settle(self) -> None:
        self.warm().until(lambda: all(self.is_safe(item) for item in self.items.values() if item.way.has_deals),
                          "all files to be safe")

    def terminate(self) -> None:
        """A provider gives notice. It is replaced, and used again once its set has ended."""
        self.settle()
        if holders := sorted({provider for provider, _ in self.warm().rented()}):
            leaving = self.random.choice(holders)
            self.net.set(leaving, terminate="all")
            ended = {found["id"] for found in self.net.sets() if found["end"]}
            self.warm().until(lambda: all(deal["writtenOff"] or deal["warm"]["dataSet"] not in ended
                                          for deal in self.site.api.everything("/api/v1/deals", state="active")), "the notice")
            self.settle()
            self.net.advance(31 * DAY)

    def lose_answer(self) -> None:
        for setting in ("on", "off"):
            for provider in ("warm1", "warm2"):
                self.net.set(provider, **{"lose-answer": setting})
            self.store("add")
            self.settle()

    def check_invariants(self) -> None:
        super().check_invariants()

        def is_paid_what_counts() -> bool:
            deals = list(self.site.api.everything("/api/v1/deals"))
            check({deal["kind"] for deal in deals} <= {"warm"}, "a market deal was made")
            counted = [deal["warm"]["piece"] for deal in deals if deal["state"] in ("published", "activated", "active")]
            return sorted(counted) == sorted(piece for _, piece in self.warm().rented())
        self.warm().until(is_paid_what_counts, "the pieces on the chain to be those of the deals")

    def weights(self) -> dict[Callable[[], None], int]:
        return {self.store: 4, self.overwrite: 3, self.move: 1, self.remove: 3, self.settle: 1, self.offload: 2, self.kill: 2,
                self.terminate: 1, self.lose_answer: 1}

    def run(self) -> None:
        super().run()
        for action in (self.terminate, self.lose_answer):
            self.step(action)


def warm_test_of(seed: int) -> Callable[[pathlib.Path], None]:
    def test(folder: pathlib.Path) -> None:
        with Cluster(folder, 0, "--storage", "warm", "--warm-wait", "5m") as cluster:
            WarmRun(Site(cluster, 1), seed).run()
    test.__name__ = f"warm_seed_{seed}"
    return test


def archive_test_of(seed: int) -> Callable[[pathlib.Path], None]:
    def test(folder: pathlib.Path) -> None:
        with Cluster(folder, 0, *ARCHIVE_OPTIONS) as cluster:
            ArchiveRun(Site(cluster, 1), seed).run()
    test.__name__ = f"archive_seed_{seed}"
    return test


def test_of(seed: int) -> Callable[[pathlib.Path], None]:
    def test(folder: pathlib.Path) -> None:
        with Cluster(folder, 0) as cluster:
            Run(Site(cluster, 1), seed).run()
    test.__name__ = f"seed_{seed}"
    return test


if __name__ == "__main__":
    kinds = (archive_test_of, warm_test_of) if "WEIR_MODEL_SEEDS" in os.environ else (archive_test_of,)  # warm seeds are the slowest
    run_tests([test_of(seed) for seed in seeds()] + [make(seed) for make in kinds for seed in seeds()[::3]])
