#!/usr/bin/env python3
"""Damage covers a block and the CID before it, so the piece file cannot be repaired in place. No provider has the piece.

The last good copy then has no block reference, and must outlast removals, collections and restarts.
"""
import pathlib

from support.accounts.users import As, create
from support.contents.local_damage import (FOLLOWER, RECOVERED, SIZE, TWO_YEARS, WARM_STORAGE, add_folder_with, await_safe, case,
                                           damage_first_copy, files_with, pack, set_deal_making)
from support.contents.user_file import UserFile, events
from support.harness import check, run_tests, weir
from support.model.site import Site
from support.polling import eventually

SMALL = 20_000  # Such a block goes into one of the store's own packs instead of a loose file.


def collect_garbage(file: UserFile) -> set[pathlib.Path]:
    """Returns the files that still have the data. A node that was killed counts the dead bytes of every pack again."""
    for member in file.site.cluster.members:
        member.api.post("/api/v1/store/gc", {})
        member.kill()
        member.restart().api.post("/api/v1/store/gc", {})
    return files_with(file)


def rescue_from_another_piece(site: Site, size: int, read_first: bool = False) -> UserFile:
    kept = UserFile(site, site.token, "shared", size)
    pack(site, kept)
    bob = As(site.api, create(site.api, "bob").token)
    route = add_folder_with(bob, kept)
    weir(site.api, "bucket", "close", "global")
    eventually(lambda: bob.get(route)["placements"], "the folder's piece")
    damage_first_copy(kept, pieces=2, offsets=(-1, 0))
    others = files_with(kept)
    check(len(others) == len(site.cluster.members), f"each member must have one intact piece: {others}")
    if read_first:
        kept.check_read("--from", "local")
        eventually(lambda: events(site, "store.damaged"), "the quarantine")
    bob.request("DELETE", route)
    eventually(lambda: not any(path.exists() for path in others), "the removal of the piece files")
    check(all(path.parent.name != "pieces" for path in files_with(kept)), "the piece was repaired in place")
    return kept


def check_survives(file: UserFile) -> None:
    check(collect_garbage(file), "the last good copy was deleted")
    file.check_read("--from", "local")
    set_deal_making(file.site, True)
    await_safe(file.site, file)


def a_collection_keeps_a_rescued_block(site: Site) -> None:
    check_survives(rescue_from_another_piece(site, SIZE))


def a_compaction_keeps_a_rescued_block(site: Site) -> None:
    check_survives(rescue_from_another_piece(site, SMALL))


def the_removal_of_a_piece_keeps_a_block_that_is_quarantined_in_another(site: Site) -> None:
    check_survives(rescue_from_another_piece(site, SIZE, read_first=True))


def the_removal_of_an_upload_keeps_a_rescued_block(site: Site) -> None:
    kept = rescue_from_another_piece(site, SIZE)
    site.api.request("DELETE", add_folder_with(site.api, kept))
    check_survives(kept)


def a_collection_keeps_a_rescued_block_while_the_piece_file_is_missing(site: Site) -> None:
    kept = rescue_from_another_piece(site, SIZE)
    path, = kept.piece_files()
    moved = path.rename(site.folder / "moved")
    collect_garbage(kept)
    moved.rename(path)
    check_survives(kept)


def every_member_keeps_its_rescued_block(site: Site) -> None:
    kept = rescue_from_another_piece(site, SIZE)
    copies = collect_garbage(kept)
    for member in site.cluster.members:
        check(any(member.folder in path.parents for path in copies), f"{member.name} deleted its last good copy")
    kept.check_read("--from", "local")


def a_rescued_block_is_garbage_once_its_piece_is_removed(site: Site) -> None:
    kept = rescue_from_another_piece(site, SIZE)
    path, = kept.piece_files()
    check(collect_garbage(kept), "the last good copy was deleted")
    kept.api.request("DELETE", f"/api/v1/contents/{kept.id}")
    eventually(lambda: not path.exists(), "the removal of the damaged piece")
    check(not collect_garbage(kept), "the removed data is still on the disk")


if __name__ == "__main__":
    run_tests([case(a_collection_keeps_a_rescued_block), case(a_compaction_keeps_a_rescued_block),
               case(the_removal_of_a_piece_keeps_a_block_that_is_quarantined_in_another),
               case(the_removal_of_an_upload_keeps_a_rescued_block), case(a_rescued_block_is_garbage_once_its_piece_is_removed),
               case(a_collection_keeps_a_rescued_block_while_the_piece_file_is_missing),
               case(every_member_keeps_its_rescued_block, FOLLOWER),
               *(case(a_collection_keeps_a_rescued_block, setting) for setting in (TWO_YEARS, RECOVERED, WARM_STORAGE)),
               *(case(a_collection_keeps_a_rescued_block_while_the_piece_file_is_missing, setting)
                 for setting in (TWO_YEARS, RECOVERED, WARM_STORAGE))])
