#!/usr/bin/env python3
"""Data sets on several members."""
import contextlib
import random

from support.cluster.fixture import Cluster
from support.datasets.node import snapshot
from support.harness import CRASHED, check, run_tests, weir, write_tree
from support.polling import eventually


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


def a_preparation_that_no_member_can_read_has_a_problem(folder):
    source = folder / "sources" / "survey"
    write_tree(source, {"a": b"a"})
    with Cluster(folder, 2, "--metric-interval", "200ms", chain=False) as cluster:
        leader = cluster.leader()
        reader = cluster.add("--reference-root", source.parent, environment={"WEIR_CRASH_AT": "dataset.planned"})
        with contextlib.suppress(OSError):
            reader.api.post("/api/v1/datasets", {"name": "survey", "path": str(source)})
        check(reader.wait_exit() == CRASHED, reader.tail())
        eventually(lambda: "No member" in leader.api.get("/api/v1/datasets/survey")["problem"]["message"], "the problem")
        reader.restart(WEIR_CRASH_AT="")
        made = weir(leader.api, "prep", "status", "survey", "--watch")[0]
        check(made["problem"]["code"] == "none", made)


def a_follower_replicates_a_data_set_that_the_leader_cannot_read(folder):
    source = folder / "sources" / "survey"
    write_tree(source, {"a.bin": random.Random(2).randbytes(400_000)})
    with Cluster(folder, 1, "--metric-interval", "200ms") as cluster:
        follower, wallet = cluster.add("--reference-root", source.parent), cluster.fund()
        weir(follower.api, "prep", "start", "--name", "survey", "--path", source, "--deal-size", "256KiB", "--watch")
        weir(follower.api, "provider", "refresh")
        weir(follower.api, "deal", "track", wallet)
        cars = weir(follower.api, "prep", "cars", "survey")
        done = weir(follower.api, "rep", "start", "--dataset-id", "survey", "--min-replicas", 2, "--criteria",
                    "provider in (f01000, f01001)", "--watch")[0]
        check(done["state"] == "completed" and done["activeDeals"] >= 2 * len(cars), f"{done}")
        weir(follower.api, "deal", "propose", "--provider", "f01002", "--piece-cid", cars[0]["pieceCid"])

        def are_tracked():  # the tracker reads every ten epochs, and an idle devnet makes none
            cluster.control.post("/devnet/advance", {"epochs": 1})
            return [deal["state"] for deal in weir(follower.api, "deal", "tracked", wallet)] == ["active"] * (done["activeDeals"] + 1)
        eventually(are_tracked, "the tracked deals")


run_tests([a_member_dies_before_it_commits_a_car, a_member_dies_with_the_only_copy_of_a_car,
           a_preparation_that_no_member_can_read_has_a_problem, a_follower_replicates_a_data_set_that_the_leader_cannot_read])
