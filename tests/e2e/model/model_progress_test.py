#!/usr/bin/env python3
"""The model of progress, on a site as an operator sets it up. It has two kinds of runs.

home_N     The home node: nightly backups with data reduction and stretches, through outages, losses, kills and recoveries
           (support/model/home.py). It checks runs, versions, the heartbeat, the bytes of a night and the rent after pruning.
seed_N     The model test of model_years_test.py with faults that never heal. It adds the checks in support/model/progress.py:
           wanted data gets its copies without a command, or the heartbeat stops. For a single node, the simulator does that.

WEIR_MODEL_KIND=home|seed         only that kind
WEIR_MODEL_SEEDS=FIRST-LAST       the seeds; by default one of home_N, and two of seed_N
WEIR_MODEL_MEMBERS=N              the members of a cluster; by default one node alone, which has no seed_N
WEIR_MODEL_DAYS=N                 the ordinary days between the troubles of home_N; by default two
WEIR_MODEL_PROFILE=real           for home_N on a release whose devnet lacks the profile `public`
WEIR_MODEL_YEARS=N                the years of seed_N; by default two
WEIR_MODEL_KEEP_GOING=1           home_N goes on after a violation of its costs, and seed_N after any. Most of the latter are
                                  waits that time out, so set WEIR_E2E_DEADLINE=20 too.

A seed fixes the model's choices, but not the node's, such as its keys. So a replay can take another course.
"""
import os
import pathlib
from collections.abc import Callable

from support.cluster.records import check_equal_records
from support.harness import WEIR, Failure, run_tests
from support.model.home import DAYS, HomeRun
from support.model.home_setup import PROFILE, HomeSetup, home_in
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
                check_equal_records(cluster.members)
        except (Failure, OSError):
            print(f"seed_{seed} has {setup}. To replay: WEIR_BINARY={WEIR} WEIR_MODEL_SEEDS={seed} WEIR_MODEL_YEARS={YEARS:g} "
                  f"WEIR_MODEL_MEMBERS={MEMBERS} python3 {__file__} seed_{seed}", flush=True)
            raise
    test.__name__ = f"seed_{seed}"
    return test


def home_test_of(seed: int) -> Callable[[pathlib.Path], None]:
    def test(folder: pathlib.Path) -> None:
        setup = HomeSetup.of(seed)
        try:
            with home_in(folder, setup) as home:
                HomeRun(home, seed).run()
        except (Failure, OSError):
            print(f"home_{seed} has {setup}. To replay: WEIR_BINARY={WEIR} WEIR_MODEL_SEEDS={seed} WEIR_MODEL_DAYS={DAYS} "
                  f"WEIR_MODEL_MEMBERS={MEMBERS} WEIR_MODEL_PROFILE={PROFILE} python3 {__file__} home_{seed}", flush=True)
            raise
    test.__name__ = f"home_{seed}"
    return test


if __name__ == "__main__":
    tests = [home_test_of(seed) for seed in seeds("14")] + [test_of(seed) for seed in seeds("1-2") if MEMBERS > 1]
    run_tests([test for test in tests if test.__name__.startswith(os.environ.get("WEIR_MODEL_KIND", ""))])
