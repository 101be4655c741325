#!/usr/bin/env python3
"""Backups of files that are larger than the node's disk."""
import contextlib
import http.client
import pathlib
import subprocess

from support.checks import same
from support.harness import CRASHED, DEADLINE, WEIR, Failure, check, run_tests, weir
from support.model.timeline import DAY, HOUR, is_idle
from support.polling import eventually
from support.recovery.steps import warnings
from support.values import MIB
from support.warm.large_files import NAME
from support.warm.oversized_files import SIZE, SMALL_DISK, OversizedFiles, oversized_files
from support.warm.site import rented_bytes

EARLY = (*SMALL_DISK, "--offload-early")


def alerts(files: OversizedFiles) -> list[str]:
    return [item["id"] for item in files.api.get("/api/v1/conditions")["items"] if item["severity"] != "notice"]


def paths(files: OversizedFiles) -> list[str]:
    return [entry["path"] for entry in files.api.everything(f"/api/v1/collections/{NAME}/entries")]


def failure_of(files: OversizedFiles, *words: object) -> str:
    done = subprocess.run([WEIR, *map(str, words), "--api", files.api.base], capture_output=True, text=True, timeout=DEADLINE, check=False)
    check(done.returncode == 1, done)
    return done.stdout + done.stderr


def check_no_local_copy(files: OversizedFiles) -> None:
    check("`weir get`" in (text := failure_of(files, "restore", f"{NAME}/image")), text)


def start_and_wait_for_room(files: OversizedFiles) -> None:
    """The chain stands still, so the job stops with its first stretches."""
    files.splice("image", 0, 0, SIZE, "first")
    files.start_backup()
    files.pass_until(lambda: len(files.stretches()) >= 2, "two stretches", 1)
    files.await_idle()
    check(files.last_run()["state"] == "running" and "image" not in paths(files), "the file is stored already")


def advance_to_crash(files: OversizedFiles) -> None:
    def has_ended() -> bool:
        try:
            if files.node.is_running() and is_idle(files.node) and is_idle(files.cluster.devnet) and is_waiting():
                sending = any(files.api.get("/api/v1/deals", state=state)["items"] for state in ("intended", "proposed"))
                files.head = files.cluster.control.post("/devnet/advance", {"epochs": 2 if sending else HOUR, "skip": True})["head"]
        except (Failure, OSError, http.client.HTTPException):
            files.node.wait_exit()
        return not files.node.is_running()

    def is_waiting() -> bool:
        return any(item["id"].startswith("data-waiting") for item in files.api.get("/api/v1/conditions")["items"])
    eventually(has_ended, "the crash")
    check(files.node.wait_exit() == CRASHED, files.node.tail())


def crash(files: OversizedFiles, point: str) -> None:
    """The job goes on by itself after a restart, and reaches the point."""
    files.node.kill()
    files.node.try_start(WEIR_CRASH_AT=point)
    advance_to_crash(files)


def crash_in_backup(files: OversizedFiles, point: str) -> None:
    files.revive(WEIR_CRASH_AT=point)
    with contextlib.suppress(Failure):  # the node may die before the command has ended
        weir(files.api, "backup", files.source, NAME)
    advance_to_crash(files)


def a_file_passes_through_the_disk_and_survives_a_recovery(folder: pathlib.Path) -> None:
    with oversized_files(folder) as files:
        files.splice("letter", 0, 0, 1000, "letter")
        known = alerts(files)
        start_and_wait_for_room(files)
        same(paths(files), ["letter"])
        check("running" in (text := weir(files.api, "status", NAME, json_lines=False)), text)

        def has_ended() -> bool:
            same(alerts(files), known)
            return files.last_run()["state"] != "running"
        files.work_until(has_ended, "the end of the run")
        same((files.last_run()["state"], files.stretches()), ("done", []))
        first, data = files.entry("image"), (files.source / "image").read_bytes()
        same(files.content(first)["verdict"], "in-progress")
        files.check_restore()
        check_no_local_copy(files)  # its last pieces are still here, and are no room for the others
        files.await_safe()
        check(files.sent() < SIZE + 2 * MIB, f"{files.sent()} bytes were sent")
        added = int(weir(files.api, "snapshots", NAME)[-1]["addedSize"])
        check(SIZE <= added < SIZE + MIB, f"the run has added {added} bytes")
        check_no_local_copy(files)

        files.splice("image", 5 * MIB, 0, 100, "insertion")
        check((sent := files.whole_night()) < 2 * MIB, f"an insertion has sent {sent} bytes")
        check(files.read(first) == data, "the first version has other bytes")
        same(alerts(files), known)
        files.prune(next(version for version in files.versions() if not version["latest"]))
        report = files.recover_on_the_disk()
        same((report["lostCount"], files.stretches()), (0, []))
        files.check_restore()

        data = files.splice("image", 20 * MIB, 4096, 4096, "after the recovery")
        check((sent := files.whole_night()) < 2 * MIB, f"a change after the recovery has sent {sent} bytes")
        out = files.rescue()
        check((out / f"local/collections/{NAME}/image").read_bytes() == data, "rescue.py gives other bytes")
        same(list(out.glob("local/contents/*")), [])


def kills_and_a_changing_source_repeat_little(folder: pathlib.Path) -> None:
    with oversized_files(folder, *EARLY) as files:
        known = alerts(files)
        files.splice("image", 0, 0, SIZE, "first")
        crash_in_backup(files, "stretch.before_commit")
        for point in ("stretch.after_commit", "piece.before_record"):
            crash(files, point)
        for _ in range(3):  # the chain stands still, so no room comes
            files.revive()
            eventually(lambda: files.last_run()["state"] == "running", "the run to continue")
            eventually(lambda: len(files.stretches()) >= 2, "two stretches")
            files.await_idle()
        same((alerts(files), paths(files)), (known, []))
        with (files.source / "image").open("r+b") as file:  # in a part that the running job has read
            file.write(b"changed")
        files.await_run()
        files.check_restore()
        same(files.stretches(), [])

        files.splice("image", 9 * MIB, 10, 10, "second")
        crash_in_backup(files, "stretch.before_file")
        crash(files, "stretch.after_file")
        files.revive()
        files.await_run()
        files.await_safe()
        files.check_restore()
        same((files.stretches(), len(files.versions())), ([], 2))
        check(files.sent() < SIZE + 4 * MIB, f"{files.sent()} bytes were sent")


def the_stretches_of_a_vanished_file_expire(folder: pathlib.Path) -> None:
    with oversized_files(folder, *EARLY) as files:
        files.splice("letter", 0, 0, 1000, "letter")
        start_and_wait_for_room(files)
        weir(files.api, "queue", "cancel", NAME)
        eventually(lambda: files.last_run()["state"] == "cancelled", "the run to be cancelled")
        (files.source / "image").unlink()
        files.whole_night()
        report = files.recover_on_the_disk()
        check("unfinished-files" in warnings(report) and report["lostCount"] == 0, report)
        for _ in range(9):
            files.advance(3 * DAY)
        check(files.stretches() and rented_bytes(files.site) > 4 * MIB, "the stretches have expired early")
        files.pass_until(lambda: not files.stretches() and rented_bytes(files.site) < MIB, "the rent to end", 2 * DAY)
        files.check_restore()


def a_recovery_keeps_the_stretches_of_a_whole_file(folder: pathlib.Path) -> None:
    with oversized_files(folder, *EARLY) as files:
        files.splice("letter", 0, 0, 1000, "letter")
        start_and_wait_for_room(files)
        crash(files, "stretch.before_file")
        away = (files.source / "image").rename(folder / "image")
        files.revive()
        files.await_run()
        files.await_safe()
        files.work_until(lambda: all(each["verdict"] == "safe" for each in files.stretches()), "the stretches to be safe")
        check("kept-stretches" in warnings(files.recover_on_the_disk()), "the report does not name the stretches")
        count = len(files.stretches())
        for _ in range(12):
            files.advance(3 * DAY)
        same(len(files.stretches()), count)
        away.rename(files.source / "image")
        rescued = files.rescue() / f"local/collections/{NAME}/image"
        check(rescued.read_bytes() == (files.source / "image").read_bytes(), "rescue.py gives other bytes")
        check((sent := files.whole_night()) < MIB, f"{sent} bytes were sent again")
        same(files.stretches(), [])
        files.check_restore()


def a_lost_piece_is_replaced_and_a_sparse_one_drains(folder: pathlib.Path) -> None:
    with oversized_files(folder, *EARLY) as files:
        files.splice("image", 0, 0, SIZE, "first")
        files.whole_night()
        first = files.entry("image")
        before = set(files.pieces_of(first))
        oldest, lost, *_ = sorted(before, key=lambda piece: files.api.get(f"/api/v1/pieces/{piece}")["created"])
        same(files.api.get(f"/api/v1/pieces/{lost}")["local"], False)
        files.destroy(lost)
        files.pass_until(lambda: files.content(first)["verdict"] != "safe", "the damage to show", DAY)

        def is_stored_again() -> bool:
            files.start_backup()
            files.await_run()
            return files.entry("image")["content"] != first["content"]
        files.pass_until(is_stored_again, "the file to be stored again", 2 * DAY)
        same(before - set(files.pieces_of(files.entry("image"))), {lost})
        files.check_restore()

        files.splice("image", 400_000, 6 * MIB, 1000, "cut")  # the oldest piece keeps only the first leaf
        files.start_backup()
        files.await_run()
        check(oldest not in files.pieces_of(files.entry("image")), "the piece has not drained")
        files.check_restore()


def versions_share_pieces_with_those_that_fit(folder: pathlib.Path) -> None:
    with oversized_files(folder, *EARLY) as files:
        files.splice("image", 0, 0, 9 * MIB, "first")
        files.whole_night()
        files.splice("image", 9 * MIB, 0, SIZE - 9 * MIB, "more")
        check((sent := files.whole_night()) < SIZE - 7 * MIB, f"the grown file has sent {sent} bytes")
        data = files.splice("image", 0, SIZE - 9 * MIB, 0, "cut")
        check((sent := files.whole_night()) < 2 * MIB, f"the shortened file has sent {sent} bytes")
        files.check_restore()
        weir(files.api, "restore", f"{NAME}/image")
        check(files.read(files.entry("image"), "local") == data, "the local copy has other bytes")


def other_ways_in_refuse_the_file(folder: pathlib.Path) -> None:
    with oversized_files(folder) as files:
        files.splice("image", 0, 0, SIZE, "first")
        check("disk is too full" in (text := failure_of(files, "sync", files.source, "synced")), text)
        files.node.arguments[files.node.arguments.index("--data-reduction")] = "--no-data-reduction"
        files.revive()
        files.start_backup()
        check("disk is too full" in (run := files.await_run("failed"))["message"], run)
        same(files.stretches(), [])


if __name__ == "__main__":
    run_tests([a_file_passes_through_the_disk_and_survives_a_recovery, kills_and_a_changing_source_repeat_little,
               the_stretches_of_a_vanished_file_expire, a_recovery_keeps_the_stretches_of_a_whole_file,
               a_lost_piece_is_replaced_and_a_sparse_one_drains, versions_share_pieces_with_those_that_fit, other_ways_in_refuse_the_file])
