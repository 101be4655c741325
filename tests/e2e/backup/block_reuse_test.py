#!/usr/bin/env python3
"""New versions of large files that reuse the blocks of their previous ones."""
import pathlib
import random
import shutil
import subprocess
import sys

from support.accounts.users import create
from support.checks import same
from support.harness import DEADLINE, Skipped, check, run_tests, weir
from support.model.timeline import DAY, HOUR
from support.node.jobs import back_up
from support.polling import eventually
from support.recovery.rescue import SCRIPT
from support.recovery.steps import seed_words
from support.values import MIB, Json
from support.warm.large_files import NAME, LargeFiles, large_files
from support.warm.oversized_files import SIZE as OVERSIZED
from support.warm.oversized_files import SMALL_DISK, oversized_files
from support.warm.site import rented_bytes

SIZE = 9 * MIB


def change(files: LargeFiles, number: int, command: str = "backup") -> tuple[Json, bytes]:
    """Changes one page, and checks that the night sends little. Returns the new version and its bytes."""
    data = files.splice("image", number * MIB + 4096, 4096, 4096, number)
    sent = files.night(command)
    check(sent < 2 * MIB, f"change {number} has sent {sent} bytes")
    return files.entry("image"), data


def first_night(files: LargeFiles, command: str = "backup") -> tuple[Json, bytes]:
    data = files.splice("image", 0, 0, SIZE, "first")
    check(files.night(command) >= SIZE, "the providers count too few bytes")
    return files.entry("image"), data


def check_versions(files: LargeFiles, *versions: tuple[Json, bytes]) -> None:
    for version, data in versions:
        same(files.content(version)["verdict"], "safe")
        check(files.read(version) == data, f"{version} has other bytes")


def recover_all(files: LargeFiles) -> None:
    """A recovered copy counts once the node has read its set and its proof, which needs no new epoch."""
    same(files.lose_node()["lostCount"], 0)
    eventually(lambda: files.content(files.entry("image"))["verdict"] == "safe", "the recovered file to be safe")


def versions_reuse_local_offloaded_and_recovered_pieces(folder: pathlib.Path) -> None:
    with large_files(folder) as files:
        first, second = first_night(files), change(files, 1)
        same(files.pieces_of(second[0])[1:], files.pieces_of(first[0]))
        added = sorted(int(run["addedSize"]) for run in weir(files.api, "snapshots", NAME))
        check(added[0] < 2 * MIB and added[1] >= SIZE, f"the runs have added {added}")
        summary = weir(files.api, "status", NAME)[0]["summary"]
        check(summary["rentedSize"] >= 2 * SIZE and summary["oldVersionsRentedSize"] < MIB, summary)
        files.offload()
        data = files.splice("image", 3 * MIB, 0, 100, "insertion")
        check(files.night() < 2 * MIB, "an insertion has sent the rest of the file")
        third = files.entry("image"), data
        files.prune(first[0])
        recover_all(files)
        fourth = change(files, 6)
        for _ in range(3):
            files.advance(DAY)
        check_versions(files, second, third, fourth)
        weir(files.api, "restore", third[0]["content"])
        check(files.read(third[0], "local") == data, "the restored version has other bytes")


def the_name_lists_alone_bring_the_versions_back(folder: pathlib.Path) -> None:
    with large_files(folder, catalog=False) as files:
        versions = [first_night(files), change(files, 1), change(files, 4)]
        report = files.lose_node()
        same((report["lostCount"], report["unknownPieces"]), (0, []))
        files.await_safe()
        check_versions(files, *versions, change(files, 7))


def sync_reuses_an_overwritten_file(folder: pathlib.Path) -> None:
    with large_files(folder) as files:
        first_night(files, "sync")
        change(files, 1, "sync")
        files.offload()
        last = change(files, 4, "sync")
        for _ in range(3):
            files.advance(DAY)
        recover_all(files)
        check_versions(files, last)


def old_pieces_drain(folder: pathlib.Path) -> None:
    with large_files(folder) as files:
        first, _ = first_night(files)
        old_piece = files.pieces_of(first)[0]
        for third in range(3):  # the first piece keeps a little of the file
            data = files.splice("image", third * 3 * MIB, (size := 3 * MIB - (600_000 if third == 2 else 0)), size, third)
            check(files.night() < 5 * MIB, "a third of the file has sent most of it")
        check(old_piece not in files.pieces_of(files.entry("image")), "a piece is reused for less than an eighth of it")
        for version in files.versions():
            if not version["latest"]:
                files.prune(version)
        weir(files.api, "catalog", "write")
        files.pass_until(lambda: rented_bytes(files.site) < 2 * 1.4 * SIZE, "the rent to fall", DAY)
        check_versions(files, (files.entry("image"), data))


def a_failing_piece_is_not_reused_and_its_files_are_sent_again(folder: pathlib.Path) -> None:
    with large_files(folder) as files:
        first, second = first_night(files), change(files, 1)
        files.offload()
        files.destroy(lost := files.pieces_of(first[0])[0])
        files.pass_until(lambda: files.content(second[0])["verdict"] != "safe", "the loss to be noticed", DAY)
        files.pass_until(lambda: files.entry("image").get("needsSource"), "the file to need its source", DAY)
        back_up(files.api, files.source, NAME)
        files.await_safe()
        check(lost not in files.pieces_of(files.entry("image")), "the lost piece is reused")
        check_versions(files, (files.entry("image"), second[1]), second)
        check(files.content(first[0])["verdict"] != "safe", "a version without a piece is safe")
        files.lose_node()
        check(files.read(files.entry("image")) == second[1], "the recovered file has other bytes")


def a_local_version_leaves_a_lost_piece(folder: pathlib.Path) -> None:
    with large_files(folder) as files:
        first, _ = first_night(files)
        files.offload()
        files.destroy(lost := files.pieces_of(first)[0])
        files.splice("image", MIB, 4096, 4096, 1)  # the node does not know yet, and cannot read the inner nodes
        check(files.night() >= SIZE and lost not in files.pieces_of(files.entry("image")), "an unreadable piece is reused")
        second = files.entry("image")
        files.offload(second)
        third = change(files, 4)
        files.destroy(lost := files.pieces_of(second)[0])
        files.pass_until(lambda: lost not in files.pieces_of(third[0]) and files.content(third[0])["verdict"] == "safe",
                         "the local version to be packed again", DAY)
        check_versions(files, third)
        check(files.content(second)["verdict"] != "safe", "a version without a piece is safe")


def a_missing_piece_file_makes_its_versions_offloaded(folder: pathlib.Path) -> None:
    with large_files(folder) as files:
        first_night(files)
        files.offload()
        second, third = change(files, 1), change(files, 4)
        shared = files.pieces_of(second[0])[0]
        check(shared in files.pieces_of(third[0]), "the piece is not reused")
        files.node.kill()
        (files.node.folder / "pieces" / f"{shared}.plain").unlink()
        files.node.restart()
        eventually(lambda: not files.content(third[0])["local"], "the loss of the file to be recorded")
        check_versions(files, second, third)


def a_night_without_the_link_costs_no_more(folder: pathlib.Path) -> None:
    def set_link(*, is_up: bool) -> None:
        files.cluster.control.post("/devnet/rpc-outage", {"on": not is_up})
        for provider in files.site.net.state()["providers"]:
            files.site.net.set(provider["id"], offline="off" if is_up else "on")

    with large_files(folder) as files:
        first_night(files)
        files.offload()
        before = files.sent()
        set_link(is_up=False)
        eventually(lambda: not files.api.get("/api/v1/node")["chain"]["connected"], "the node to lose the chain")
        data = files.splice("image", MIB, 4096, 4096, 1)
        back_up(files.api, files.source, NAME)
        bucket = eventually(lambda: files.content(files.entry("image"))["bucket"], "the bucket")
        files.api.post("/api/v1/buckets/flush")
        eventually(lambda: files.api.get(f"/api/v1/buckets/{bucket}")["problem"] or files.pieces_of(files.entry("image")), "the packing")
        set_link(is_up=True)
        files.restart()
        files.await_safe()
        check(files.sent() - before < 2 * MIB, "the file was sent whole")
        check_versions(files, (files.entry("image"), data))


def one_sound_copy_is_enough_during_an_outage(folder: pathlib.Path) -> None:
    with large_files(folder, profile="public") as files:
        files.splice("local", 0, 0, SIZE, "local")
        files.night()
        first, _ = first_night(files)
        files.offload(first)
        changed = {name: files.splice(name, MIB, 4096, 4096, name + "2") for name in ("local", "image")}
        check((sent := files.night_in_outage()) < 3 * MIB, f"two changed pages have sent {sent} bytes")
        check_versions(files, *((files.entry(name), data) for name, data in changed.items()))


def a_silently_lost_piece_is_not_reused(folder: pathlib.Path) -> None:
    """The inner nodes of the previous version are in another piece, so only the check can find the loss."""
    with large_files(folder, profile="public") as files:
        first, _ = first_night(files)
        change(files, 1)
        files.offload()
        files.destroy(lost := files.pieces_of(first)[0])
        data = files.splice("image", 4 * MIB, 4096, 4096, "after the loss")
        back_up(files.api, files.source, NAME)
        files.store_waiting_data()
        files.restart()
        files.await_safe()
        check(lost not in files.pieces_of(files.entry("image")), "the lost piece is reused")
        check_versions(files, (files.entry("image"), data))


def a_duplicate_does_not_join_a_silently_lost_piece(folder: pathlib.Path) -> None:
    with large_files(folder) as files:
        first, data = first_night(files)
        files.offload()
        files.destroy(lost := files.pieces_of(first)[0])
        weir(files.api, "backup", files.source, "other")
        [copy] = eventually(lambda: list(files.api.everything("/api/v1/collections/other/entries")), "the duplicate")
        files.send()
        files.pass_until(lambda: files.content(copy)["verdict"] == "safe", "the duplicate to be safe")
        check(lost not in files.pieces_of(copy), "the duplicate is in the lost piece")
        check_versions(files, (copy, data))


def rotated_renamed_and_merged_files_find_their_bytes(folder: pathlib.Path) -> None:
    def check_night(*names: str) -> None:
        check((sent := files.night()) < 2 * MIB, f"{names} have sent {sent} bytes")
        check_versions(files, *((files.entry(name), (files.source / name).read_bytes()) for name in names))

    with large_files(folder, profile="public") as files:
        files.splice("log", 0, 0, SIZE, "log")
        files.splice("pack", 0, 0, SIZE, "pack")
        files.night()
        files.offload()
        (files.source / "log").rename(files.source / "archived.log")  # the walk comes to it before it sees the log shrink
        files.splice("archived.log", SIZE, 0, 4096, "lines")
        files.splice("log", 0, 0, 1000, "new log")
        (files.source / "pack").rename(files.source / "renamed")
        files.splice("renamed", MIB, 0, 100, "edit")
        check_night("archived.log", "renamed")
        parts = [files.source / name for name in ("renamed", "archived.log")]
        (files.source / "merged").write_bytes(b"".join(path.read_bytes() for path in parts))
        check_night("merged")  # as when the deletions come after the packing
        same(files.lose_node()["lostCount"], 0)
        check(files.read(files.entry("merged")) == (files.source / "merged").read_bytes(), "the recovered file has other bytes")


def sync_finds_the_bytes_of_a_deleted_file(folder: pathlib.Path) -> None:
    with large_files(folder) as files:
        first_night(files, "sync")
        files.offload()
        (files.source / "image").rename(files.source / "moved")
        data = files.splice("moved", MIB, 4096, 4096, "edit")
        before = files.sent()
        weir(files.api, "sync", files.source, NAME, "--delete", "--force")
        files.await_safe()
        check(files.sent() - before < 2 * MIB, "the file was sent whole")
        for _ in range(3):
            files.advance(DAY)
        check_versions(files, (files.entry("moved"), data))


def an_oversized_file_finds_its_bytes_and_checks_their_pieces(folder: pathlib.Path) -> None:
    with oversized_files(folder, *SMALL_DISK, "--offload-early") as files:
        files.splice("image", 0, 0, OVERSIZED, "first")
        files.whole_night()
        first = files.entry("image")
        lost = min(files.pieces_of(first)[1:], key=lambda piece: files.api.get(f"/api/v1/pieces/{piece}")["created"])
        same(files.api.get(f"/api/v1/pieces/{lost}")["local"], False)

        (own := folder / "own").mkdir()
        shutil.copy(files.source / "image", own)
        before = files.sent()
        weir(files.api, "backup", own, "own")
        files.work_until(lambda: (files.api.get("/api/v1/queue/jobs/own")["lastRun"] or {}).get("state") == "done", "the other backup")
        [moved] = files.api.everything("/api/v1/collections/own/entries")
        same(set(files.pieces_of(moved)), set(files.pieces_of(first)))
        check(files.sent() - before < MIB, "the file was sent again for its own backup")

        files.destroy(lost)
        (files.source / "image").rename(files.source / "renamed")
        data = files.splice("renamed", OVERSIZED, 0, 4096, "more")
        check((sent := files.whole_night()) < OVERSIZED // 3, f"the renamed file has sent {sent} bytes")
        check(lost not in files.pieces_of(files.entry("renamed")), "the lost piece is reused")
        check_versions(files, (files.entry("renamed"), data))


def owners_share_no_blocks(folder: pathlib.Path) -> None:
    with large_files(folder) as files:
        other = create(files.api, "ann")
        (own := folder / "own").mkdir()
        (own / "image").write_bytes(b"ann" + bytes(2 * MIB))
        weir(other, "sync", own, NAME, "--versions", "--token", other.token)
        first, data = first_night(files)  # both lie in one piece
        (own / "image").write_bytes(data + b"more")
        before = files.sent()
        weir(other, "sync", own, NAME, "--token", other.token)
        files.send()
        [entry] = other.everything(f"/api/v1/collections/{NAME}/entries")
        check(files.sent() - before >= SIZE and files.pieces_of(first)[0] not in files.pieces_of(entry),
              "another owner's blocks are reused")


def a_new_version_lets_keep_free_offload_its_old_piece(folder: pathlib.Path) -> None:
    with large_files(folder) as files:
        files.splice("photos", 0, 0, 2 * SIZE, "photos")
        first, _ = first_night(files)
        data = files.splice("image", MIB, 4096, 4096, 1)
        back_up(files.api, files.source, NAME)
        files.send()
        second = files.entry("image")
        same(files.pieces_of(second)[1:], files.pieces_of(first))
        files.node.arguments += ["--keep-free", "1000TiB"]
        files.node.restart()
        old_file = files.node.folder / "pieces" / f"{files.pieces_of(first)[0]}.plain"
        eventually(lambda: not old_file.exists(), "the old piece to be offloaded")
        same((files.content(second)["verdict"], files.read(second, "local") == data), ("in-progress", True))
        files.pass_until(lambda: not files.content(second)["local"], "the new version to be offloaded", 6 * HOUR)
        check_versions(files, (second, data))


def rescue(files: LargeFiles, folder: pathlib.Path, without: str = "") -> subprocess.CompletedProcess[str]:
    """Runs the script on the providers' files of all pieces but one. It writes into `out`."""
    if not shutil.which("age") or not shutil.which("zstd"):
        raise Skipped("age or zstd is not installed")
    pieces, out = folder / "pieces", folder / "out"
    for path in (pieces, out):
        shutil.rmtree(path, ignore_errors=True)
    pieces.mkdir()
    for piece in files.api.everything("/api/v1/pieces"):
        if piece["cid"] != without:
            shutil.copy(files.provider_files(piece["cid"])[0], pieces / piece["cid"])
    return subprocess.run([sys.executable, "-I", SCRIPT, pieces, out], input=seed_words(files.api), text=True, capture_output=True,
                          timeout=DEADLINE, check=False)


def rescue_restores_the_versions_and_names_pruned_ones(folder: pathlib.Path) -> None:
    out = folder / "out"
    with large_files(folder) as files:
        first, second = first_night(files), change(files, 1)
        newest = files.splice("image", 0, SIZE, SIZE, "other")
        files.night()
        last = change(files, 4)
        done = rescue(files, folder)
        check(done.returncode == 0 and not done.stderr, done)
        check([path.read_bytes() for path in sorted(out.glob("local/versions/*/*"))] == [first[1], second[1], newest],
              "the old versions differ")
        done = rescue(files, folder, files.pieces_of(first[0])[0])
        check(done.returncode == 0 and "pruned" in done.stderr and done.stderr.count("image@") == 2, done)
        check((out / f"local/collections/{NAME}/image").read_bytes() == last[1], "the newest version differs")
        done = rescue(files, folder, files.pieces_of(last[0])[1])
        check(done.returncode == 1 and "image': A piece with some of its blocks is missing" in done.stderr, done)


def compressed_versions_are_read_from_any_offset(folder: pathlib.Path) -> None:
    """The first piece is compressed and the second is not, so plain and stored offsets differ in only one of them."""
    with large_files(folder) as files:
        files.source.mkdir()
        (files.source / "image").write_bytes(text := random.Random(0).randbytes(SIZE // 2).hex().encode())
        check(files.night() < 0.6 * SIZE, "the text is not compressed")
        first = files.entry("image"), text
        files.offload()
        data = files.splice("image", 3 * MIB, 2 * MIB, 2 * MIB + 1, "noise")
        check(files.night() < 3 * MIB, "the compressed piece is not reused")
        second = files.entry("image"), data
        recover_all(files)
        third = change(files, 7)
        same(set(files.pieces_of(third[0])[1:]), set(files.pieces_of(second[0])))
        check_versions(files, first, second, third)
        route = f"/api/v1/contents/{third[0]['content']}/data/?from=provider"
        for start in (2 * MIB + 500_000, 6 * MIB + 500_000):
            part = files.api.request("GET", route, headers={"Range": f"bytes={start}-{start + MIB - 1}"}, raw=True)
            check(part == third[1][start:start + MIB], f"the range at {start} has other bytes")
        weir(files.api, "restore", second[0]["content"])
        check(files.read(second[0], "local") == data, "the restored version has other bytes")
        done = rescue(files, folder)
        check(done.returncode == 0 and (folder / f"out/local/collections/{NAME}/image").read_bytes() == third[1], done)


def a_cluster_reuses_pieces_under_another_leader(folder: pathlib.Path) -> None:
    with large_files(folder, members=3) as files:
        first, second = first_night(files), change(files, 1)
        files.offload()
        leader = files.cluster.leader()
        leader.kill()
        files.cluster.leader()
        leader.restart()
        files.site.api = files.api
        third = change(files, 4)
        check(files.read(third[0], "local") == third[1], "the local version has other bytes")
        check_versions(files, first, second, third)


if __name__ == "__main__":
    run_tests([versions_reuse_local_offloaded_and_recovered_pieces, the_name_lists_alone_bring_the_versions_back,
               sync_reuses_an_overwritten_file, old_pieces_drain, a_failing_piece_is_not_reused_and_its_files_are_sent_again,
               a_local_version_leaves_a_lost_piece, a_missing_piece_file_makes_its_versions_offloaded, owners_share_no_blocks,
               a_new_version_lets_keep_free_offload_its_old_piece, rescue_restores_the_versions_and_names_pruned_ones,
               compressed_versions_are_read_from_any_offset,
               a_cluster_reuses_pieces_under_another_leader, a_night_without_the_link_costs_no_more,
               one_sound_copy_is_enough_during_an_outage, a_silently_lost_piece_is_not_reused,
               a_duplicate_does_not_join_a_silently_lost_piece, rotated_renamed_and_merged_files_find_their_bytes,
               sync_finds_the_bytes_of_a_deleted_file, an_oversized_file_finds_its_bytes_and_checks_their_pieces])
