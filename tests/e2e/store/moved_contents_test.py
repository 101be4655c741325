#!/usr/bin/env python3
"""The file of a piece stays until the piece to which its contents have moved can replace it. Nothing here has a deal."""
import pathlib
import shutil
from functools import partial

from support.cluster.fixture import Cluster
from support.contents.release_gate import held, read
from support.harness import CRASHED, Api, check, run_tests, weir
from support.node.faults import run_weir
from support.polling import eventually
from support.values import Json, data_of

DATA = data_of("moved", 300_000)


def add_and_pack(api: Api, name: str, **options: object) -> tuple[Json, str]:
    content = api.upload(name, {"": DATA}, **options)
    route = f"/api/v1/contents/{content['id']}"
    api.post(f"/api/v1/buckets/{eventually(lambda: api.get(route)['bucket'], 'the bucket')}/close")
    return content, eventually(lambda: api.get(route)["placements"], "the piece")[0]["piece"]


def await_only_pieces(folder: pathlib.Path) -> None:
    eventually(lambda: not any(path.is_file() and DATA[:64] in path.read_bytes() for path in folder.glob("*/blocks/**/*")),
               "the pieces to replace the blocks")


def reencryption_does_not_join_a_damaged_piece(folder: pathlib.Path) -> None:
    with Cluster(folder, 0) as cluster:
        node = cluster.node("a").restart()
        cluster.members.append(node)
        plain, old = add_and_pack(node.api, "plain")
        twin = node.folder / f"pieces/{add_and_pack(node.api, 'twin', encryption='on')[1]}.plain"
        await_only_pieces(folder)
        with twin.open("r+b") as file:
            file.seek(twin.read_bytes().index(DATA[5000:5064]))
            file.write(bytes(64))
        weir(node.api, "reencrypt", plain["id"], "--yes")
        eventually(lambda: not (node.folder / f"pieces/{old}.piece").exists(), "the plain file to go")
        check(read(node.api, plain) == DATA, "the bytes differ")


def lose_the_leader_after_a_move(cluster: Cluster, loses_disk: bool) -> None:
    first = cluster.add(environment={"WEIR_CRASH_AT": "reencrypt.moved"})
    others = [cluster.add(), cluster.add()]
    content, old = add_and_pack(first.api, "plain")
    eventually(lambda: sum(len(change["events"]) for change in first.api.get("/api/v1/events?kind=replica.released&from=1")["items"]) == 3,
               "each member to release its blocks")
    files = [member.folder / f"pieces/{old}.piece" for member in others]
    run_weir("reencrypt", content["id"], "--yes", "--api", first.api.base)
    check(first.wait_exit() == CRASHED, first.tail())
    eventually(lambda: all(held(member.api, "piece") for member in others) or not any(file.exists() for file in files), "the gate")
    if not all(file.exists() for file in files):  # the new leader may have salvaged the content already
        for member in others:
            check(eventually(partial(read, member.api, content), "a read without the dead member") == DATA, "the bytes differ")
    if loses_disk:
        shutil.rmtree(first.folder)
        weir(cluster.leader().api, "cluster", "remove", first.id, "--force")
    else:
        first.restart(WEIR_CRASH_AT="")
    eventually(lambda: not any(file.exists() for file in files), "the plain files to go")
    check(eventually(lambda: read(others[0].api, content), "a read") == DATA, "the bytes differ")


def members_keep_the_old_piece_until_the_new_one_is_copied(folder: pathlib.Path) -> None:
    with Cluster(folder, 0, "--metric-interval", "200ms") as cluster:
        lose_the_leader_after_a_move(cluster, loses_disk=False)


def the_old_piece_rescues_the_contents_of_a_new_one_that_is_lost(folder: pathlib.Path) -> None:
    with Cluster(folder, 0, "--metric-interval", "200ms") as cluster:
        lose_the_leader_after_a_move(cluster, loses_disk=True)


if __name__ == "__main__":
    run_tests([reencryption_does_not_join_a_damaged_piece, members_keep_the_old_piece_until_the_new_one_is_copied,
               the_old_piece_rescues_the_contents_of_a_new_one_that_is_lost])
