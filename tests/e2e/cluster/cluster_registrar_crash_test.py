#!/usr/bin/env python3
"""A member dies after each durable step between a content's blocks and its replicated piece, and loses nothing."""
import contextlib
import pathlib
import random

from support.cluster.fixture import Cluster, Member
from support.harness import CRASHED, Failure, check, run_tests, weir
from support.polling import eventually

DATA = random.Random(1).randbytes(50_000)


def await_crash(member: Member, point: str) -> None:
    check(member.wait_exit() == CRASHED, f"{member.name} did not reach {point}: {member.tail()}")


def close_bucket(member: Member) -> None:
    with contextlib.suppress(Failure):  # the member may die before it answers
        weir(member.api, "bucket", "close", "global")


def the_only_copy_survives_each_step(folder: pathlib.Path) -> None:
    with Cluster(folder, 0, chain=False) as cluster:
        a = cluster.node("a").restart()
        content = a.api.upload("file", {"file": DATA})["id"]
        check(a.stop() == 0, a.tail())

        def check_data(member: Member) -> None:
            out = folder / f"out-{len(list(folder.iterdir()))}"
            weir(member.api, "get", content, "--output", out)
            check([f.read_bytes() for f in (out.rglob("*") if out.is_dir() else [out]) if f.is_file()] == [DATA], "the bytes")

        a.first_start = ["--cluster"]
        a.try_start(WEIR_CRASH_AT="cluster.registered")
        await_crash(a, "registered")
        cluster.members.append(a.restart(WEIR_CRASH_AT="cluster.unregistered"))
        cluster.leader()
        check_data(a)

        close_bucket(a)
        await_crash(a, "unregistered")
        check_data(a.restart())

        a.restart(WEIR_CRASH_AT="cluster.blocks_released")
        cluster.leader()
        a.api.upload("second", {"file": DATA[::-1]})
        close_bucket(a)
        await_crash(a, "blocks_released")
        check_data(a.restart())

        b = cluster.node("b", first_start=["--join", cluster.invite()])
        b.try_start(WEIR_CRASH_AT="cluster.index_copied")
        await_crash(b, "index_copied")
        cluster.members.append(b.restart())
        cluster.sync()
        eventually(lambda: b.api.get(f"/api/v1/contents/{content}")["state"] == "packed", "the content on b")
        check_data(b)


if __name__ == "__main__":
    run_tests([the_only_copy_survives_each_step])
