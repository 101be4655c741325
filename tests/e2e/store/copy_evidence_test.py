#!/usr/bin/env python3
"""Providers that have lost a part of a piece, which random checks would miss, and the duplicates that still have those bytes."""
import pathlib
import random

from support.contents.release_gate import held, read
from support.harness import check, run_tests, write_tree
from support.node.signals import DAY, Rig, flip_bit, signal_rig
from support.polling import eventually
from support.values import MIB, Json

FILM = random.Random(0).randbytes(2 * MIB + 50_000)


def pieces(rig: Rig) -> list[Json]:
    return list(rig.api.everything("/api/v1/pieces"))


def active_deals(rig: Rig) -> list[Json]:
    return list(rig.api.everything("/api/v1/deals", state="active"))


def failing(rig: Rig) -> int:
    return sum(deal["checkProblem"]["code"] != "none" for deal in active_deals(rig))


def provider_files(rig: Rig) -> list[pathlib.Path]:
    return [path for path in rig.cluster.devnet.folder.glob("devnet/*/pieces/*") if path.stat().st_size > MIB]


def flip_at_providers(rig: Rig, at: int) -> None:
    check(len(provider_files(rig)) == 2, provider_files(rig))
    for path in provider_files(rig):
        flip_bit(path, at)


def damage_end_of_film(rig: Rig) -> None:
    flip_at_providers(rig, provider_files(rig)[0].read_bytes().index(FILM[-100:]) - 1)


def await_safe(rig: Rig, *contents: Json, step: int = 5) -> None:
    def is_safe() -> bool:
        if any(bucket["ready"] == "open" and bucket["count"] for bucket in rig.api.everything("/api/v1/buckets")):
            rig.weir("bucket", "close", "global")
        return all(rig.content(each)["verdict"] == "safe" for each in contents) and all(d["checkedAt"] for d in active_deals(rig))

    rig.until(is_safe, "the copies", step)


def store(rig: Rig, *files: bytes) -> list[Json]:
    contents = [rig.api.upload(f"file-{i}", {"": data}, copies=2) for i, data in enumerate(files)]
    eventually(lambda: all(rig.content(each)["bucket"] for each in contents), "the bucket")
    await_safe(rig, *contents)
    return contents


def offload(rig: Rig, *contents: Json) -> None:
    for each in contents:
        rig.weir("offload", each["id"])
    rig.until(lambda: not any(piece["local"] for piece in pieces(rig)), "the offload")


def block_bytes(rig: Rig) -> int:
    return sum(path.stat().st_size for path in (rig.folder / "node/blocks").rglob("*") if path.is_file())


def await_checks(rig: Rig) -> None:
    last = max(deal["checkedAt"] for deal in active_deals(rig))
    rig.advance(DAY)
    rig.until(lambda: all(deal["checkedAt"] >= last + DAY for deal in active_deals(rig)), "the next checks")


def check_failed_ranges(folder: pathlib.Path, *options: str) -> None:
    with signal_rig(folder) as rig:
        rig.start(*options)
        contents = store(rig, *(random.Random(i).randbytes(500_000) for i in range(12)))
        offload(rig, *contents)
        places = (MIB + 100_000, 4 * MIB + 100_000)
        for at in places:
            flip_at_providers(rig, at)
        unreadable = sum(rig.exit_status("get", each["id"], "-o", str(folder / each["id"]))[0] != 0 for each in contents)
        check(2 <= unreadable < len(contents), unreadable)
        eventually(lambda: failing(rig) == 2, "the failed checks")
        for at in places:
            rig.restart()
            await_checks(rig)
            check(failing(rig) == 2, "a copy has passed although one of its failed ranges is still damaged")
            eventually(lambda: rig.content(contents[0])["verdict"] != "safe", "the risk")
            flip_at_providers(rig, at)
        await_checks(rig)
        check(failing(rig) == 0, "the repaired copies still fail")
        await_safe(rig, *contents)


def only_the_failed_blocks_clear_a_copy(folder: pathlib.Path) -> None:
    check_failed_ranges(folder)


def only_the_failed_ranges_clear_an_encrypted_copy(folder: pathlib.Path) -> None:
    check_failed_ranges(folder, "--encrypt")


def the_car_of_a_data_set_is_checked_beyond_its_start(folder: pathlib.Path) -> None:
    write_tree(folder / "survey", {str(i): random.Random(i).randbytes(MIB + i) for i in range(12)})
    with signal_rig(folder) as rig:
        rig.start("--reference-root", folder / "survey")
        rig.weir("prep", "start", "--name", "survey", "--path", folder / "survey", "--deal-size", "32MiB", "--watch")
        rig.weir("rep", "start", "--dataset-id", "survey", "--min-replicas", 2)
        rig.until(lambda: sum(bool(deal["checkedAt"]) for deal in active_deals(rig)) == 4, "the checks of the CAR and its index")
        check(failing(rig) == 0, "intact copies have failed")
        for path in provider_files(rig):
            path.write_bytes(path.read_bytes()[:5 * MIB].ljust(path.stat().st_size, b"\0"))
        rig.until(lambda: failing(rig) >= 2, "the failed checks", DAY)


def a_removed_duplicate_stays_if_its_twin_cannot_be_read(folder: pathlib.Path) -> None:
    with signal_rig(folder) as rig:
        rig.start()
        film, = store(rig, FILM)
        offload(rig, film)
        rig.weir("rm", store(rig, FILM)[0]["id"])
        eventually(lambda: block_bytes(rig) < MIB and not held(rig.api, "content"), "the release beside intact copies")
        duplicate, = store(rig, FILM)
        damage_end_of_film(rig)
        rig.weir("rm", duplicate["id"])
        eventually(lambda: failing(rig) == 2 and held(rig.api, "content"), "the failed read of the twin")
        rig.restart()
        rig.weir("store", "gc")
        check(read(rig.api, film) == FILM, "the film differs")
        damage_end_of_film(rig)  # which flips the bit back
        rig.until(lambda: block_bytes(rig) < MIB and not held(rig.api, "content"), "the release after the repair", DAY // 24)


def a_piece_file_stays_if_the_twin_of_its_last_content_cannot_be_read(folder: pathlib.Path) -> None:
    with signal_rig(folder) as rig:
        rig.start()
        film, duplicate = store(rig, FILM, FILM)
        rig.weir("offload", film["id"])
        damage_end_of_film(rig)
        rig.weir("rm", duplicate["id"])
        eventually(lambda: failing(rig) == 2 and held(rig.api, "piece"), "the failed read of the twin")
        check(read(rig.api, film) == FILM, "the film differs")
        damage_end_of_film(rig)
        rig.until(lambda: not pieces(rig)[0]["local"], "the release after the repair", DAY // 24)


def an_offloaded_duplicate_is_read_back_unless_that_is_forced(folder: pathlib.Path) -> None:
    with signal_rig(folder) as rig:
        rig.start()
        offload(rig, *store(rig, FILM, *(str(i).encode() * 100 for i in range(30))))
        duplicate, = store(rig, FILM)
        damage_end_of_film(rig)
        rig.weir("offload", "--force", duplicate["id"])
        eventually(lambda: block_bytes(rig) < MIB, "the forced release")
        duplicate, = store(rig, FILM)
        rig.exit_status("offload", duplicate["id"])  # it is refused if its check draws the damaged block
        eventually(lambda: failing(rig) == 2, "the failed read of the twin")
        check(read(rig.api, duplicate) == FILM, "the film differs")


def keep_free_releases_the_duplicates_of_offloaded_data(folder: pathlib.Path) -> None:
    with signal_rig(folder) as rig:
        rig.start("--keep-free", "1000TiB", "--encrypt", "--max-piece", "2MiB")
        files = (FILM, FILM[7:700_000], FILM[9:700_000])
        for _ in range(2):
            contents = store(rig, *files)
            rig.until(lambda: not any(each["local"] for each in (*pieces(rig), *rig.api.everything("/api/v1/contents")))
                      and block_bytes(rig) < 100_000, "the release of all local bytes")
        check(tuple(read(rig.api, each) for each in contents) == files, "the duplicates differ")


def a_local_duplicate_of_a_split_file_is_placed_again(folder: pathlib.Path) -> None:
    with signal_rig(folder) as rig:
        rig.start("--max-piece", "2MiB")
        film, = store(rig, FILM)
        offload(rig, film)
        duplicate, = store(rig, FILM)
        check(len(pieces(rig)) > 1 and not any(piece["local"] for piece in pieces(rig)), pieces(rig))
        old = {deal["uuid"] for deal in active_deals(rig)}
        rig.restart(off_for=600)
        rig.until(lambda: not old & {deal["uuid"] for deal in active_deals(rig)} and rig.content(film)["verdict"] != "safe",
                  "the end of the deals")
        await_safe(rig, film, duplicate, step=20)
        offload(rig, film, duplicate)
        check(read(rig.api, film) == FILM, "the film differs")


if __name__ == "__main__":
    run_tests([only_the_failed_blocks_clear_a_copy, only_the_failed_ranges_clear_an_encrypted_copy,
               the_car_of_a_data_set_is_checked_beyond_its_start, a_removed_duplicate_stays_if_its_twin_cannot_be_read,
               a_piece_file_stays_if_the_twin_of_its_last_content_cannot_be_read,
               an_offloaded_duplicate_is_read_back_unless_that_is_forced, keep_free_releases_the_duplicates_of_offloaded_data,
               a_local_duplicate_of_a_split_file_is_placed_again])
