#!/usr/bin/env python3
"""One preparation on several members."""
import random

from cluster_fixture import Cluster, eventually
from datasets import snapshot
from harness import CRASHED, check, run_tests, weir, write_tree


def prepare_and_lose_a_member(folder, point):
    """Only a and b may read the source. b dies at a crash point, and c, which can read nothing, retrieves the files."""
    source = folder / "sources" / "survey"
    noise = random.Random(1)
    write_tree(source, {f"night {i:03}.fits": noise.randbytes(30_000 + i) for i in range(150)})
    with Cluster(folder, 0, "--metric-interval", "200ms", chain=False) as cluster:
        a = cluster.add("--reference-root", source.parent)
        b = cluster.add("--reference-root", source.parent, environment={"WEIR_CRASH_AT": point})
        c = cluster.add()
        weir(a.api, "prep", "start", "--name", "survey", "--path", source, "--deal-size", "128KiB")
        check(b.wait_exit() == CRASHED, f"b took no part: {b.tail()}")
        eventually(lambda: c.api.get("/api/v1/datasets/survey")["state"] == "completed", "the preparation")
        cars = list(c.api.everything("/api/v1/datasets/survey/generations"))
        workers = {car["worker"].split("/")[0] for car in cars}
        check(workers == {"a", "b"} and len(cars) > 10, f"{workers} generated {len(cars)} CARs")

        wanted = snapshot(source)
        weir(c.api, "retrieve", "survey", "--output", folder / "out")
        check(snapshot(folder / "out") == wanted, "the files differ")
        check(c.api.get("/api/v1/datasets/survey/generations/0/files")["items"], "a CAR lists no files")
        weir(c.api, "prep", "remove", "survey")
        for member in (a, c):
            eventually(lambda m=member: not list(m.folder.glob("datasets/*-*")), "the removal of the file lists")
        check(a.stop() == 0, a.tail())


def a_member_dies_before_it_commits_a_car(folder):
    prepare_and_lose_a_member(folder, "dataset.generated:4")


def a_member_dies_with_the_only_copy_of_a_car(folder):
    prepare_and_lose_a_member(folder, "dataset.committed:4")


run_tests([a_member_dies_before_it_commits_a_car, a_member_dies_with_the_only_copy_of_a_car])
