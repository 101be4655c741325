#!/usr/bin/env python3
"""The model test of model_years_test.py on a site as an operator sets it up, with faults that never heal.

It adds the checks in support/model/progress.py: wanted data gets its copies without a command, or the heartbeat stops.

WEIR_MODEL_SEEDS=FIRST-LAST   the seeds; by default two
WEIR_MODEL_YEARS=N            the years of each; by default two
WEIR_MODEL_MEMBERS=N          the members of a cluster; by default one node alone
WEIR_MODEL_KEEP_GOING=1       a seed goes on after a violation, and lists one of each kind. Most violations are waits that
                              time out, so set WEIR_E2E_DEADLINE=20 too.

A seed fixes the model's choices, but not the node's, such as its keys. So a replay can take another course.
"""
import pathlib
from collections.abc import Callable

from support.cluster.records import check_equal_records
from support.harness import WEIR, Failure, run_tests
from support.model.lasting_faults import LastingFaultsRun
from support.model.run import seeds
from support.model.setup import OperatedCluster, Setup
from support.model.site import Site
from support.model.years import MEMBERS, YEARS
from support.servers.push_monitor import push_monitor


def test_of(seed: int) -> Callable[[pathlib.Path], None]:
    def test(folder: pathlib.Path) -> None:
        setup = Setup.of(seed)
        try:
            with push_monitor() as monitor, OperatedCluster(folder, setup, monitor) as cluster:
                LastingFaultsRun(Site(cluster, MEMBERS), seed).run()
                if MEMBERS > 1:
                    check_equal_records(cluster.members)
        except (Failure, OSError):
            print(f"seed_{seed} has {setup}. To replay: WEIR_BINARY={WEIR} WEIR_MODEL_SEEDS={seed} WEIR_MODEL_YEARS={YEARS:g} "
                  f"WEIR_MODEL_MEMBERS={MEMBERS} python3 {__file__}", flush=True)
            raise
    test.__name__ = f"seed_{seed}"
    return test


if __name__ == "__main__":
    run_tests([test_of(seed) for seed in seeds("1-2")])
