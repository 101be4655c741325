#!/usr/bin/env python3
"""Damages each kind of file of a data folder in each way.

The node must never return wrong bytes or a short listing as success, and never delete an intact copy. It must heal, or name a step of
the manual that works. A file whose only copy was hit may be lost, and must then be reported.

WEIR_DAMAGE_SEEDS=FROM-TO runs those trials instead of the fixed ones. A seed always gives the same kind of file and the same damage.
"""
import os
import pathlib
import random
import shutil

from support.cluster.fixture import Cluster
from support.disks.faults import BIT, DELETED, KEY_BIT, TRUNCATED, UNREADABLE
from support.disks.steps import check_steps_are_in_the_manual
from support.disks.template import Template
from support.disks.trial import Trial
from support.harness import check, run_tests

FIXED_TRIALS = [("records/*.ldb", KEY_BIT), ("pieces/*.plain", UNREADABLE), ("records/local/*.ldb", DELETED), ("keys/*", BIT),
                ("blocks/.packs/own-*.car", TRUNCATED)]
# Where the damage falls matters most in these files, so they get the trials that remain after the first round.
LARGE_FILES = (".ldb", ".log", ".journal", ".car", ".piece", ".plain", ".data")


def trial_of_seed(template: Template, seed: int) -> tuple[str, str]:
    everything = template.combinations()
    random.Random(0).shuffle(everything)
    if seed <= len(everything):
        return everything[seed - 1]
    large = [(kind, damage) for kind, damage in everything if kind.endswith(LARGE_FILES) and damage != DELETED]
    return large[seed % len(large)]


def damage_is_healed_or_explained(folder: pathlib.Path) -> None:
    check_steps_are_in_the_manual()
    failed = []
    with Cluster(folder, 0) as cluster:
        template = Template(cluster)
        if seeds := os.environ.get("WEIR_DAMAGE_SEEDS"):
            first, _, last = seeds.partition("-")
            trials = {seed: trial_of_seed(template, seed) for seed in range(int(first), int(last or first) + 1)}
        else:
            trials = dict(enumerate(FIXED_TRIALS))
        for seed, (kind, damage) in trials.items():
            trial = Trial(template, folder / f"trial-{seed}", kind, damage, seed)
            if problem := trial.run():
                failed.append(seed)
                print(f"FAIL {trial.description}: {problem}", flush=True)
            else:
                outcome = [step.name for step in trial.steps] + [f"lost {file.name}" for file in trial.lost]
                print(f"     {trial.description}: {', '.join(outcome) or 'no step'}", flush=True)
                shutil.rmtree(trial.folder)
    check(not failed, f"{len(failed)} of {len(trials)} trials failed: {failed}")


if __name__ == "__main__":
    run_tests([damage_is_healed_or_explained])
