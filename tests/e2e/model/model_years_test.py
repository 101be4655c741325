#!/usr/bin/env python3
"""The model test with time: seeded steps over simulated years, past renewals and the ends of deals.

The checks are in support/model/properties.py.

WEIR_MODEL_SEEDS=FIRST-LAST   the seeds; by default two
WEIR_MODEL_YEARS=N            the years of each; by default two
WEIR_MODEL_MEMBERS=N          the members of a cluster; by default one node alone
WEIR_MODEL_RELEASE=PATH       the nodes run this program of release 44e12484, and only the devnet runs WEIR_BINARY. A seed
                              then goes on after a violation, and lists one of each kind. Set WEIR_E2E_DEADLINE=10 too,
                              because most violations are waits that time out.
"""
import pathlib
from collections.abc import Callable

from support.cluster.fixture import Cluster, Member
from support.cluster.records import check_equal_records
from support.harness import run_tests
from support.model.run import seeds
from support.model.site import Site
from support.model.timeline import OLD_RELEASE
from support.model.years import MEMBERS, YearsRun


class ReleaseCluster(Cluster):
    """Its nodes run the program that WEIR_MODEL_RELEASE names, if any."""

    def node(self, name: str, *options: object, **settings: object) -> Member:
        member = super().node(name, *options, **settings)
        member.arguments[0] = OLD_RELEASE or member.arguments[0]
        return member


def test_of(seed: int) -> Callable[[pathlib.Path], None]:
    def test(folder: pathlib.Path) -> None:
        with ReleaseCluster(folder, 0, "--small-block", "0") as cluster:
            YearsRun(Site(cluster, MEMBERS), seed).run()
            if MEMBERS > 1:
                check_equal_records(cluster.members)
    test.__name__ = f"seed_{seed}"
    return test


if __name__ == "__main__":
    run_tests([test_of(seed) for seed in seeds("1-2")])
