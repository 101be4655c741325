#!/usr/bin/env python3
"""A node on a file system that is much smaller than its data."""
import json
import os
import pathlib
import random
import shutil
import subprocess
import urllib.error

from support.cluster.fixture import Cluster
from support.disks.small_node import conditions, devnet_of, leave_free, photos, small_node
from support.harness import CRASHED, DEADLINE, WEIR, Api, check, run_tests, same_trees, weir, write_tree
from support.node.faults import run_weir, small_disk
from support.node.s3 import client
from support.polling import eventually
from support.values import MIB


def run_through_a_wait(folder: pathlib.Path, *arguments: object) -> None:
    """The chain stands still until the command says that it waits, because the node hides a short wait by holding the request."""
    devnet_of(folder).post("/devnet/clock", {"mode": "still"})
    errors = folder / "errors"
    with errors.open("w") as file, subprocess.Popen([WEIR, *map(str, arguments)], stdout=subprocess.DEVNULL, stderr=file) as command:
        try:
            eventually(lambda: "has no room until" in errors.read_text(), "the reason for waiting")
            devnet_of(folder).post("/devnet/clock", {"mode": "automatic"})
            check(command.wait(2 * DEADLINE) == 0, errors.read_text())
        finally:
            command.kill()


def one_sync_stores_three_times_the_disk(folder: pathlib.Path) -> None:
    source = photos(folder, [100_000] * 60 + [9 * MIB] + [MIB] * 60)
    with small_node(folder, "--keep-free", "8MiB", "--encrypt") as (node, api):
        run_through_a_wait(folder, "sync", source, "photos", "--api", api.base)
        weir(api, "get", "photos", "-o", folder / "back")
        check(same_trees(source, folder / "back"), "the files differ")
        check("No space left" not in node.log.read_text(), node.tail())


def an_encrypted_piece_needs_its_room_once(folder: pathlib.Path) -> None:
    source = photos(folder, [9 * MIB])
    with small_node(folder, "--encrypt", "--bucket-size", "8MiB") as (_, api):
        weir(api, "sync", source, "photos")
        weir(api, "status", "photos", "--wait")
        weir(api, "offload", "photos")
        disk = folder / "disk"
        eventually(lambda: shutil.disk_usage(disk).free > 24 * MIB, "the deletion of the piece and its blocks")
        (disk / "more").write_bytes(bytes(shutil.disk_usage(disk).free - 13 * MIB))
        (disk / "too much").write_bytes(bytes(6 * MIB))
        devnet = devnet_of(folder)
        eventually(lambda: devnet.post("/devnet/advance", {"epochs": 1}) and "data-blocked:upkeep" in conditions(api),
                   "the condition of a piece that does not fit", interval=0.2)
        (disk / "too much").unlink()
        weir(api, "restore", "photos")
        check(len(list((disk / "node/pieces").glob("*.plain"))) == 1, "the piece is not back")


def a_file_that_never_fits_does_not_stop_the_others(folder: pathlib.Path) -> None:
    source = photos(folder, [MIB, 20 * MIB, MIB])
    with small_node(folder) as (_, api):
        summary = weir(api, "sync", source, "photos", expect=1)[-1]
        check((summary["files"], summary["bytes"], len(summary["failed"])) == (2, 2 * MIB, 1), summary)
        check("needs 41." in summary["failed"][0]["message"], summary)
        check(not api.get("/api/v1/collections/photos/uploads")["items"], "the refused file has left an upload")


def a_folder_job_waits_for_room_and_skips_what_never_fits(folder: pathlib.Path) -> None:
    source = photos(folder, [20 * MIB] + [2 * MIB] * 14)
    for file in source.iterdir():
        os.utime(file, (0, 0))
    with small_node(folder, "--keep-free", "8MiB") as (node, api):
        weir(api, "queue", "set", "inbox", "--kind", "folder", "--source", source, "--target", "photos", "--retries", 0)
        run = eventually(lambda: next((r for r in weir(api, "queue", "log", "inbox") if r["number"] == 1 and r["state"] == "failed"), None),
                         "the end of the run", interval=0.2)
        check(run["message"].startswith("1 path was not stored") and "Stored 14 files." in run["message"], run)
        check("Job inbox waits" in node.log.read_text(), node.tail())
        check(weir(api, "snapshots", "photos")[0]["reachedEnd"], "one file that never fits keeps every run from being whole")


def the_files_of_a_refused_batch_wait_for_room_one_by_one(folder: pathlib.Path) -> None:
    source = photos(folder, [MIB] * 20)
    with small_node(folder, "--keep-free", "8MiB", clock=("--clock", "still")) as (node, api):
        weir(api, "backup", source, "photos")
        eventually(lambda: "Job photos waits" in node.log.read_text(), "the wait")
        check(api.get("/api/v1/queue/jobs/photos")["progress"]["files"] % 8 != 0, "only whole batches of eight files were stored")
        devnet_of(folder).post("/devnet/clock", {"mode": "automatic"})
        eventually(lambda: api.get("/api/v1/queue/jobs/photos")["lastRun"]["state"] == "done", "the end of the run", interval=0.2)
        weir(api, "get", "photos", "-o", folder / "back")
        check(same_trees(source, folder / "back"), "the files differ")


def a_running_job_shows_how_far_it_is(folder: pathlib.Path) -> None:
    """The chain stands still, so the run waits for room."""
    source, job = photos(folder, [2 * MIB] * 14), "/api/v1/queue/jobs/photos"
    with small_node(folder, "--keep-free", "8MiB", clock=("--clock", "still")) as (node, api):
        weir(api, "backup", source, "photos")
        eventually(lambda: "Job photos waits" in node.log.read_text(), "the wait")
        shown = api.get(job)["progress"]
        check((shown["scanning"], shown["totalFiles"], shown["totalBytes"]) == (False, 14, 28 * MIB), shown)
        check(0 < shown["files"] * 2 * MIB <= shown["bytes"] < 28 * MIB, shown)
        check(api.get("/api/v1/collections/photos/last-runs")["running"], "the run does not count as running")
        api.post(f"{job}/cancel")
        check(api.get(job)["progress"] is None, "a job that has ended shows progress")


def a_sync_counts_as_running_while_it_reports(folder: pathlib.Path) -> None:
    source, runs = photos(folder, [2 * MIB] * 14), "/api/v1/collections/photos/last-runs"
    with small_node(folder, "--keep-free", "8MiB", clock=("--clock", "still")) as (_, api):
        with subprocess.Popen([WEIR, "sync", source, "photos", "--to", "a", "--api", api.base], stderr=subprocess.DEVNULL) as waiting:
            try:
                eventually(lambda: api.get(runs)["running"], "the start")
                api.post("/api/v1/collections/photos/runs", {"key": "silent", "folder": "b"})
                check(api.get(runs, path="b")["running"], "a new run does not count as running")
                eventually(lambda: not api.get(runs, path="b")["running"], "the silent run to time out", interval=0.5)
                check(api.get(runs)["running"], "the older run, which still waits for room, has timed out too")
            finally:
                waiting.kill()
        api.post("/api/v1/collections/photos/end-run", {"run": 1})
        check(not api.get(runs)["running"], "a run that has ended counts as running")


def clients_are_told_to_retry_while_room_will_come(folder: pathlib.Path) -> None:
    """The chain stands still, so nothing becomes safe."""
    with small_node(folder, "--keep-free", "8MiB", "--s3", "127.0.0.1:0", clock=("--clock", "still")) as (node, api):
        s3 = client(node, api)
        answers = (s3("PUT", f"/photos/{i}", random.Random(i).randbytes(MIB)) for i in range(24))
        refused = next((answer for answer in answers if answer.status != 200), None)
        check(refused and refused.status == 503 and b"SlowDown" in refused.body, refused)
        try:
            api.request("POST", "/api/v1/collections/photos/uploads", {"path": "large", "size": 9 * MIB})
            check(False, "the large file was accepted")
        except urllib.error.HTTPError as problem:
            told = json.loads(problem.read())
            check((problem.code, problem.headers["Retry-After"], told["value"]) == (503, "10", "disk-room"), told)
        eventually(lambda: "data-waiting:disk" in conditions(api), "the condition")
        refused = s3("PUT", "/photos/large", bytes(11 * MIB))  # this client reads only when it has sent everything
        check(refused.status == 503, refused)


def add_waits_for_room_and_refuses_a_folder_that_never_fits(folder: pathlib.Path) -> None:
    with small_node(folder, "--keep-free", "8MiB") as (_, api):
        source = photos(folder, [MIB] * 20)
        done = run_weir("add", source, "--api", api.base)
        check(done.returncode == 1 and "needs 41." in done.stderr, f"{done}")
        write_tree(folder, {f"{name}/{i}": random.Random(f"{name}{i}").randbytes(MIB) for name in "abc" for i in range(10)})
        run_through_a_wait(folder, "add", *(folder / name for name in "abc"), "--copies", 1, "--api", api.base)
        weir(api, "get", "b", "-o", folder / "back")
        check(same_trees(folder / "b", folder / "back"), "the files differ")


def a_piece_that_could_not_come_back_is_reported_before_its_offload(folder: pathlib.Path) -> None:
    """As on a file system that compresses, the piece file takes less room than its fetch reserves."""
    write_tree(folder / "photos", {"sparse": b"".join(bytes([number + 1]).ljust(MIB, b"\0") for number in range(9))})
    with small_node(folder, "--bucket-size", "8MiB") as (_, api):
        weir(api, "sync", folder / "photos", "photos")
        weir(api, "status", "photos", "--wait")
        [piece] = api.everything("/api/v1/pieces")
        subprocess.run(["fallocate", "--dig-holes", *(folder / "disk/node/pieces").glob(piece["cid"] + ".piece")], check=True)
        eventually(lambda: shutil.disk_usage(folder / "disk").free > 15 * MIB, "the deletion of the blocks")
        leave_free(folder, 6 * MIB)
        eventually(lambda: devnet_of(folder).post("/devnet/advance", {"epochs": 720}) and "data-blocked:upkeep" in conditions(api),
                   "the condition", interval=0.2)
        (folder / "disk/filler").unlink()
        eventually(lambda: devnet_of(folder).post("/devnet/advance", {"epochs": 1}) and "data-blocked:upkeep" not in conditions(api),
                   "the end of the condition", interval=0.2)


def the_index_and_the_padding_of_a_data_set_reserve_room(folder: pathlib.Path) -> None:
    source = photos(folder, [3 * MIB])
    with small_node(folder, "--reference-root", str(source), "--allow-padding") as (node, _):
        def restart(**environment: str) -> Api:
            node.stop()
            check(node.start(**environment).wait_ready(), node.tail())
            return Api(node.addresses["api"])

        run_weir("prep", "start", "--name", "set", "--path", source, "--deal-size", "8MiB",
                 "--api", restart(WEIR_CRASH_AT="dataset.indexed").base)
        check(node.wait_exit() == CRASHED, node.tail())
        leave_free(folder, MIB)
        for provider in devnet_of(folder).get("/devnet/providers"):
            devnet_of(folder).post(f"/devnet/providers/{provider['id']}", {"min-piece": 8 * MIB})
        api = restart()
        eventually(lambda: (found := api.get("/api/v1/datasets/set"))["problem"] or found["index"], "the index step")
        check(not api.get("/api/v1/datasets/set")["index"], "the index has taken the room of the records")
        check("data-blocked:set" in conditions(api), f"{conditions(api)}")
        leave_free(folder, 4 * MIB + MIB // 2)
        weir(api, "prep", "resume", "set")
        eventually(lambda: api.get("/api/v1/datasets/set")["index"], "the index")
        check("data-blocked:set" not in conditions(api), "the condition stays")

        def status() -> dict:
            devnet_of(folder).post("/devnet/advance", {"epochs": 5})
            return api.get("/api/v1/replications/set")
        weir(api, "rep", "start", "--dataset-id", "set", "--min-replicas", 1)
        eventually(lambda: (found := status())["state"] == "completed" or (found["problem"] or {}).get("code") == "disk-full", "the plan")
        check(status()["state"] != "completed", "the padded copy has taken the room of the records")
        (folder / "disk/filler").unlink()
        eventually(lambda: status()["state"] == "completed", "the deals")


def a_part_of_the_catalog_reserves_room(folder: pathlib.Path) -> None:
    """Random names make the part large."""
    noise = random.Random(1)
    write_tree(folder / "names", {"/".join(noise.randbytes(120).hex() for _ in range(4)): b"x" for _ in range(700)})
    with small_node(folder, "--encrypt", "--allow-padding") as (node, api):
        weir(api, "sync", folder / "names", "photos")
        weir(api, "bucket", "close", "global")
        weir(api, "status", "photos", "--wait")
        node.stop()
        leave_free(folder, 3 * MIB)
        node.arguments.append("--catalog")
        check(node.start().wait_ready(), node.tail())
        api = Api(node.addresses["api"])
        weir(api, "catalog", "write")

        def has_part() -> bool:
            devnet_of(folder).post("/devnet/advance", {"epochs": 5})
            return api.get("/api/v1/catalog")["upToDate"]
        eventually(lambda: has_part() or any("disk" in json.dumps(b["problem"]) for b in api.everything("/api/v1/buckets")), "the packing")
        check(not has_part() and "No space left" not in node.log.read_text(), "the part has taken the room of the records")
        (folder / "disk/filler").unlink()
        eventually(has_part, "the part")


def the_write_buffer_of_the_records_keeps_its_room(folder: pathlib.Path) -> None:
    """It has 4 MiB on this disk."""
    with small_node(folder, mib=256) as (_, api):
        leave_free(folder, 7 * MIB)
        done = run_weir("sync", photos(folder, [MIB]), "photos", "--api", api.base)
        check(done.returncode == 1 and "too full" in done.stderr, f"{done}")


def keep_free_acts_on_a_member_that_does_not_lead(folder: pathlib.Path) -> None:
    source = photos(folder, [MIB] * 40)
    with Cluster(folder, 1) as cluster, small_disk(folder, 128) as disk:
        cluster.fund()
        member = cluster.node("disk/member", "--keep-free", "8MiB", first_start=["--join", cluster.invite()])
        member.log = folder / "member.log"
        cluster.members.append(member.restart())
        weir(member.api, "collection", "create", "photos", "--copies", 1)
        (disk / "ballast").write_bytes(bytes(shutil.disk_usage(disk).free - 46 * MIB))
        weir(member.api, "sync", source, "photos")  # plain pieces, whose padded size is over twice that of their data
        check(cluster.leader() is not member and "No space left" not in member.log.read_text(), member.tail())
        weir(member.api, "get", "photos", "-o", folder / "back")
        check(same_trees(source, folder / "back"), "the files differ")


if __name__ == "__main__":
    run_tests([the_files_of_a_refused_batch_wait_for_room_one_by_one,
               one_sync_stores_three_times_the_disk, an_encrypted_piece_needs_its_room_once,
               a_file_that_never_fits_does_not_stop_the_others, a_running_job_shows_how_far_it_is,
               a_sync_counts_as_running_while_it_reports,
               a_folder_job_waits_for_room_and_skips_what_never_fits, clients_are_told_to_retry_while_room_will_come,
               add_waits_for_room_and_refuses_a_folder_that_never_fits, a_piece_that_could_not_come_back_is_reported_before_its_offload,
               the_index_and_the_padding_of_a_data_set_reserve_room, a_part_of_the_catalog_reserves_room,
               the_write_buffer_of_the_records_keeps_its_room, keep_free_acts_on_a_member_that_does_not_lead])
