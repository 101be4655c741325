#!/usr/bin/env python3
"""New data leaves the room of upkeep and `min-free`, and the local copies of safe data give way."""
import concurrent.futures
import pathlib
import random
import shutil

from support.disks.small_node import conditions, devnet_of, leave_free, photos, small_node
from support.harness import Api, check, run_tests, same_trees, weir, write_tree
from support.node.faults import run_weir
from support.node.s3 import S3_LISTENER, client
from support.polling import eventually
from support.values import MIB

STILL = ("--clock", "still")


def free(folder: pathlib.Path) -> int:
    return shutil.disk_usage(folder / "disk").free


def store_safely(api: Api, source: pathlib.Path) -> None:
    weir(api, "sync", source, "photos")
    weir(api, "bucket", "flush")
    weir(api, "status", "photos", "--wait")
    eventually(lambda: api.get("/api/v1/store")["loose"]["bytes"] < MIB, "the deletion of the packed blocks")


def local_pieces(api: Api) -> int:
    return sum(piece["local"] for piece in api.everything("/api/v1/pieces"))


def new_data_leaves_the_room_of_an_offloaded_piece_but_a_lock_fits(folder: pathlib.Path) -> None:
    with small_node(folder, "--keep-free", "1MiB", "--bucket-size", "1MiB", *S3_LISTENER) as (node, api):
        store_safely(api, photos(folder, [8 * MIB]))
        weir(api, "offload", "photos")
        eventually(lambda: free(folder) > 22 * MIB, "the deletion of the piece")
        devnet_of(folder).post("/devnet/clock", {"mode": "still"})  # so that the new data stays
        s3 = client(node, api)
        s3("PUT", "/new").expect(200)
        answers = (s3("PUT", f"/new/{i}", random.Random(100 + i).randbytes(MIB)).status for i in range(24))
        check(any(status != 200 for status in answers), "nothing was refused")
        eventually(lambda: free(folder) > 11 * MIB, "the room of the piece and the records")
        leave_free(folder, 6 * MIB)
        for size in (5 * MIB, 100_000):  # only a write of over 4 MiB never reuses the last 250 ms' measurement
            check(s3("PUT", "/new/large", bytes(size)).status != 200, f"{size} bytes have taken the rest of the reserve")
        s3("PUT", "/new/locks/1", b"lock" * 50).expect(200)


def a_job_waits_above_min_free_until_another_program_frees_space(folder: pathlib.Path) -> None:
    source = photos(folder, [MIB] * 14)
    with small_node(folder, "--keep-free", "1MiB", "--min-free", "14MiB", "--bucket-size", "2MiB", clock=STILL) as (_, api):
        weir(api, "backup", source, "photos")
        eventually(lambda: "data-waiting:disk" in conditions(api) and api.get("/api/v1/collections/photos")["size"] >= 4 * MIB, "the wait")
        check(free(folder) >= 14 * MIB, f"only {free(folder)} bytes are free")
        (folder / "disk/ballast").unlink()
        eventually(lambda: api.get("/api/v1/collections/photos")["size"] == 14 * MIB, "the rest of the files")


def below_min_free_one_piece_at_a_time_goes_on(folder: pathlib.Path) -> None:
    source = photos(folder, [MIB + 1] * 6)
    with small_node(folder, "--keep-free", "1MiB", "--min-free", "1GiB", "--bucket-size", "2MiB", clock=STILL) as (_, api):
        def stored() -> int:
            return api.get("/api/v1/collections/photos")["size"] // MIB
        weir(api, "backup", source, "photos")
        eventually(lambda: "data-waiting:disk" in conditions(api) and local_pieces(api) and stored() >= 2, "a bucket's worth")
        check(stored() == 2, f"{stored()} files were admitted")
        eventually(lambda: devnet_of(folder).post("/devnet/advance", {"epochs": 5}) and stored() == 6, "the other pieces", interval=0.1)


def get_makes_room_only_on_the_disk_of_the_node(folder: pathlib.Path) -> None:
    source = photos(folder, [2 * MIB] * 6)
    with small_node(folder, "--keep-free", "1MiB", "--bucket-size", "2MiB") as (_, api):
        store_safely(api, source)
        leave_free(folder, 7 * MIB)
        before = local_pieces(api)
        answer = api.post("/api/v1/store/room", {"size": 20 * MIB, "fileSystem": "1:1"})
        check(not answer["offloads"] and local_pieces(api) == before, answer)
        weir(api, "get", "photos", "-o", folder / "disk/back")
        check(same_trees(source, folder / "disk/back"), "the files differ")


def uploads_are_held_while_safe_data_is_offloaded(folder: pathlib.Path) -> None:
    with small_node(folder, "--keep-free", "1MiB", "--bucket-size", "2MiB", *S3_LISTENER, mib=96) as (node, api):
        (folder / "disk/ballast").unlink()
        store_safely(api, photos(folder, [2 * MIB] * 16))
        leave_free(folder, 8 * MIB)
        clients = [client(node, api) for _ in range(3)]
        with concurrent.futures.ThreadPoolExecutor() as pool:  # they need more room together than each has waited for
            answers = list(pool.map(lambda i: clients[i]("PUT", f"/photos/new{i}", random.Random(50 + i).randbytes(5 * MIB)), range(3)))
        check([answer.status for answer in answers] == [200] * 3, answers)


def tiny_files_are_refused_before_their_records_fill_the_disk(folder: pathlib.Path) -> None:
    write_tree(folder / "tiny", {f"{i // 100}/{i}": random.Random(i).randbytes(100) for i in range(8_000)})
    with small_node(folder, "--encrypt") as (node, api):
        leave_free(folder, 12 * MIB)
        done = run_weir("sync", folder / "tiny", "photos", "--api", api.base)
        check(done.returncode == 1 and "too full" in done.stderr, f"{done.stderr[-500:]}")
        check(api.get("/api/v1/collections/photos")["size"] > 0, "nothing was stored")
        weir(api, "bucket", "close", "global")
        weir(api, "status", "photos", "--wait")
        check("No space left" not in node.log.read_text(), node.tail())


def a_batch_that_is_too_large_for_the_disk_is_split(folder: pathlib.Path) -> None:
    write_tree(folder / "tiny", {str(i): random.Random(i).randbytes(100) for i in range(1500)})
    with small_node(folder) as (_, api):
        leave_free(folder, 5 * MIB)
        run_weir("sync", folder / "tiny", "photos", "--api", api.base)
        check(api.get("/api/v1/collections/photos")["size"] > 10_000, "the sync has stored almost nothing")
        leave_free(folder, 7 * MIB)
        run_weir("backup", folder / "tiny", "home", "--api", api.base)
        eventually(lambda: api.get("/api/v1/collections/home")["size"] > 10_000, "a part of the job's batch")


if __name__ == "__main__":
    run_tests([new_data_leaves_the_room_of_an_offloaded_piece_but_a_lock_fits, a_job_waits_above_min_free_until_another_program_frees_space,
               below_min_free_one_piece_at_a_time_goes_on, get_makes_room_only_on_the_disk_of_the_node,
               uploads_are_held_while_safe_data_is_offloaded, tiny_files_are_refused_before_their_records_fill_the_disk,
               a_batch_that_is_too_large_for_the_disk_is_split])
