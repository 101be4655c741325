#!/usr/bin/env python3
"""A split content leaves a dead or damaged piece with only its part in it."""
import contextlib
import pathlib
from collections.abc import Iterator

from support.checks import same
from support.harness import CRASHED, check, run_tests, weir
from support.model.timeline import HOUR, get_unchecked
from support.node.jobs import back_up
from support.polling import eventually
from support.recovery.steps import seed_words
from support.recovery.vaults import recovered
from support.values import MIB, Json
from support.warm.large_files import NAME, LargeFiles, large_files
from support.warm.oversized_files import SIZE as OVERSIZE
from support.warm.oversized_files import OversizedFiles, oversized_files
from support.warm.site import rented_bytes

SIZE = 9 * MIB
Versions = list[tuple[Json, bytes]]


def raise_price(files: LargeFiles) -> None:
    """The rent of a few MiB then outweighs the fees of repacking within days."""
    files.site.net.upgrade(tibPrice="100000USDFC")
    files.pass_until(lambda: int(files.site.account()["tibPrice"]) == 100_000 * 10**18, "the new price", HOUR)


def set_providers(files: LargeFiles, **settings: str) -> None:
    for provider in files.site.net.state()["providers"]:
        files.site.net.set(provider["id"], **settings)


def edit(files: LargeFiles, number: int) -> tuple[Json, bytes]:
    data = files.splice("image", number * MIB + 4096, 4096, 4096, number)
    check(files.night() < 2 * MIB, f"edit {number} has reused nothing")
    return files.entry("image"), data


def delete_neighbour(files: LargeFiles) -> None:
    """The piece becomes sparse a day after this."""
    (files.source / "video").unlink()
    back_up(files.api, files.source, NAME, "--allow-deletions")
    files.await_safe()
    files.prune(next(version for version in files.versions() if version["path"] == "video"))


@contextlib.contextmanager
def shared_piece(folder: pathlib.Path, **options: object) -> Iterator[tuple[LargeFiles, str, Versions]]:
    """Three offloaded versions need the same blocks of a piece, of which a neighbour has the larger half."""
    with large_files(folder, profile="public", **options) as files:
        raise_price(files)
        files.splice("video", 0, 0, SIZE + 3 * MIB, "video")
        data = files.splice("image", 0, 0, SIZE, "image")
        files.night()
        versions = [(files.entry("image"), data), edit(files, 1), edit(files, 4)]
        [old] = files.pieces_of(files.entry("video"))
        check(all(old in files.pieces_of(version) for version, _ in versions), "a version is not in the neighbour's piece")
        files.offload()
        yield files, old, versions


def is_rented(files: LargeFiles, piece: str) -> bool:
    on_chain = {cid for _, cid in files.site.rented()}
    return any(deal["warm"]["piece"] in on_chain for deal in files.api.get("/api/v1/deals", piece=piece)["items"])


def is_retired(files: LargeFiles, piece: str) -> bool:
    return files.api.get(f"/api/v1/pieces/{piece}")["state"] == "retired"


def await_move(files: LargeFiles, version: Json) -> str:
    """Returns the new piece, before it is sent. The version lists the old one too until the move ends."""
    first = files.pieces_of(version)[0]

    def has_moved() -> bool:
        files.await_idle()
        return files.pieces_of(version)[0] != first
    files.pass_until(has_moved, "the move")
    return files.pieces_of(version)[0]


def await_release(files: LargeFiles, old: str) -> None:
    """The catalog may have a part in the piece, and then needs a new base."""
    files.pass_until(lambda: files.store_waiting_data() or not is_rented(files, old), "the old piece to go")


def check_versions(files: LargeFiles, versions: Versions) -> None:
    for version, data in versions:
        check(files.read(version) == data, f"{version} has other bytes")
        files.pass_until(lambda version=version: files.content(version)["verdict"] == "safe", "the version to be safe", HOUR)


def recover_all(files: LargeFiles) -> None:
    """A catalog from before the pruning of the neighbour still has it."""
    report = files.lose_node()
    same(([lost for lost in report["lost"] if lost["name"] != "video"], report["unknownPieces"]), ([], []))


def crash_at(files: LargeFiles, point: str) -> pathlib.Path:
    """Returns the file of the new piece."""
    def advance() -> None:
        if get_unchecked(files.node.api, "/api/v1/node")["epoch"] >= files.head:
            files.head = files.cluster.control.post("/devnet/advance", {"epochs": 6 * HOUR, "skip": True})["head"]

    files.node.kill()
    files.node.try_start(WEIR_CRASH_AT=point)
    eventually(lambda: not files.node.is_running() or advance(), f"the crash at {point}")
    same(files.node.wait_exit(), CRASHED)
    return max((files.node.folder / "pieces").glob("*.plain"), key=lambda path: path.stat().st_mtime_ns)


def versions_move_their_shared_blocks_once(folder: pathlib.Path) -> None:
    with shared_piece(folder) as (files, old, versions):
        before = files.sent()
        delete_neighbour(files)
        new = await_move(files, versions[2][0])
        same({(files.pieces_of(version)[0], files.content(version)["verdict"], files.content(version)["local"]) for version, _ in versions},
             {(new, "safe", False)})
        check(not is_retired(files, old), "the old piece is retired before the new one has a copy")
        await_release(files, old)
        check(files.sent() - before < SIZE + 2 * MIB, f"the move has sent {files.sent() - before} bytes")
        check(rented_bytes(files.site) < 2 * (SIZE + 3 * MIB), f"{rented_bytes(files.site)} bytes are rented")
        files.pass_until(lambda: not files.piece_files(old) and not files.piece_files(new), "the piece files to go", HOUR)
        versions.append(edit(files, 7))
        check(new in files.pieces_of(versions[3][0]), "the moved blocks are not reused")
        out = OversizedFiles.rescue(files)
        same([path.read_bytes() for path in (*sorted(out.glob("local/versions/*/image@*")), out / f"local/collections/{NAME}/image")]
             == [data for _, data in versions], True)
        recover_all(files)
        check_versions(files, versions)


def recover_during_and_after_the_move(folder: pathlib.Path, catalog: bool) -> None:
    with shared_piece(folder, catalog=catalog) as (files, old, versions):
        if catalog:  # name lists would bring it back
            files.prune(versions.pop(0)[0])
        else:  # the part becomes several
            files.node.arguments += ["--max-piece", "4MiB"]
            files.restart()
        delete_neighbour(files)
        new = await_move(files, versions[-1][0])
        set_providers(files, silent="on")
        files.send()
        check(not is_retired(files, old), "the old piece is retired before the new one has a proof")
        recover_all(files)
        same({files.pieces_of(version)[0] for version, _ in versions}, {new})
        files.await_idle()
        check(not is_retired(files, old), "the recovery has retired the old piece")
        set_providers(files, silent="off")
        check_versions(files, versions)
        for version in files.versions():  # a recovery from name lists knows no deletion
            if version["path"] == "video":
                files.prune(version)
        await_release(files, old)
        recover_all(files)
        check_versions(files, versions)


def the_catalog_recovers_a_move(folder: pathlib.Path) -> None:
    recover_during_and_after_the_move(folder, catalog=True)


def the_name_lists_alone_recover_a_move(folder: pathlib.Path) -> None:
    recover_during_and_after_the_move(folder, catalog=False)


def a_move_survives_kills_and_the_loss_of_its_new_piece(folder: pathlib.Path) -> None:
    with shared_piece(folder) as (files, old, versions):
        delete_neighbour(files)
        weir(files.api, "catalog", "write")
        files.send()
        unrecorded = crash_at(files, "piece.before_record")
        check(unrecorded.stat().st_size > SIZE, "another packing has crashed")
        lost = crash_at(files, "parts.moved")
        lost.unlink()
        files.restart()
        files.pass_until(lambda: not {old, lost.stem} & set(files.pieces_of(versions[2][0])), "another piece", HOUR)
        await_release(files, old)
        check(not unrecorded.exists(), "the file without a record has stayed")
        recover_all(files)
        check_versions(files, versions)


def a_vault_without_the_new_piece_undoes_the_move(folder: pathlib.Path) -> None:
    with shared_piece(folder) as (files, old, versions):
        weir(files.api, "vault", "add", "usb", vault := folder / "vault")
        delete_neighbour(files)
        new = await_move(files, versions[2][0])
        weir(files.api, "vault", "sync", "usb", "--wait")
        words = seed_words(files.api)
        [path] = (each for each in (vault / "pieces").iterdir() if SIZE < each.stat().st_size < 2 * SIZE)
        files.node.kill()
        for expected in (new, old):
            with recovered(folder, words, "--vault", vault) as (computer, report):
                same(report["lostCount"], 0)
                for version, data in versions:
                    same({new, old} & set(computer.get(f"/contents/{version['content']}")["pieces"][:1]), {expected})
                    check(computer.api.request("GET", f"/api/v1/contents/{version['content']}/data/", raw=True) == data, "other bytes")
            path.unlink(missing_ok=True)


def a_cluster_finishes_a_move_after_a_restart(folder: pathlib.Path) -> None:
    with shared_piece(folder, members=3) as (files, old, versions):
        delete_neighbour(files)
        await_move(files, versions[2][0])
        files.restart()
        await_release(files, old)
        check_versions(files, versions)


def a_local_file_over_a_piece_moves_its_last_part(folder: pathlib.Path) -> None:
    with large_files(folder, "--max-piece", "4MiB", profile="public") as files:
        raise_price(files)
        data = files.splice("image", 0, 0, 4 * MIB + 200_000, "image")
        files.splice("video", 0, 0, 2 * MIB, "video")
        files.night()
        image, [old] = files.entry("image"), files.pieces_of(files.entry("video"))
        first, last = files.pieces_of(image)
        same(last, old)
        before = files.sent()
        delete_neighbour(files)
        weir(files.api, "warm", "budget", "0.5USDFC")  # less than the rent
        new = await_move(files, image)
        await_release(files, old)
        same(files.pieces_of(image), [new, first])
        check(files.sent() - before < 2 * MIB, "the file was sent whole")
        eventually(lambda: not files.piece_files(old), "the old file to go")
        check(files.read(image, "local") == data, "the local file has other bytes")
        recover_all(files)
        check_versions(files, [(image, data)])


def an_oversized_file_leaves_its_sparse_pieces(folder: pathlib.Path) -> None:
    with oversized_files(folder) as files:
        raise_price(files)
        files.splice("image", 0, 0, OVERSIZE, "first")
        files.whole_night()
        first = files.entry("image")
        files.splice("image", 3 * MIB // 2, 4 * MIB, 4 * MIB, "second")  # the first two stretches keep a third each
        files.whole_night()
        image, rented = files.entry("image"), rented_bytes(files.site)
        before, sent = set(files.pieces_of(image)), files.sent()
        files.prune(first)
        files.work_until(lambda: len(before - set(files.pieces_of(image))) == 2, "two moves")
        for old in before - set(files.pieces_of(image)):
            await_release(files, old)
        check(rented_bytes(files.site) < rented - 2 * 3 * MIB and files.sent() - sent < 4 * MIB, "the rent has not fallen")
        check((files.rescue() / f"local/collections/{NAME}/image").read_bytes() == (files.source / "image").read_bytes(), "rescue differs")
        check({lost["id"] for lost in files.recover_on_the_disk()["lost"]} <= {first["content"]}, "more than the pruned version is lost")
        files.check_restore()


def the_salvage_moves_a_part_of_an_oversized_file(folder: pathlib.Path) -> None:
    with oversized_files(folder) as files:
        files.splice("image", 0, 0, OVERSIZE, "first")
        files.whole_night()
        files.splice("image", 9 * MIB, 4096, 4096, "page")
        set_providers(files, refuse="on")
        files.start_backup()
        files.await_run()
        image, sent = files.entry("image"), files.sent()
        [path] = files.piece_files(damaged := files.pieces_of(image)[0])
        files.node.kill()
        path.write_bytes(path.read_bytes()[:-200] + bytes(200))  # the attachments, and no block of the file
        set_providers(files, refuse="off")
        files.revive()
        files.pass_until(lambda: damaged not in files.pieces_of(image), "the salvage", HOUR)
        files.await_safe()
        check(files.sent() - sent < 4 * MIB, "more than the part was sent")
        same(files.recover_on_the_disk()["lostCount"], 0)
        files.check_restore()


if __name__ == "__main__":
    run_tests([versions_move_their_shared_blocks_once, the_catalog_recovers_a_move, the_name_lists_alone_recover_a_move,
               a_move_survives_kills_and_the_loss_of_its_new_piece, a_vault_without_the_new_piece_undoes_the_move,
               a_cluster_finishes_a_move_after_a_restart,
               a_local_file_over_a_piece_moves_its_last_part, an_oversized_file_leaves_its_sparse_pieces,
               the_salvage_moves_a_part_of_an_oversized_file])
