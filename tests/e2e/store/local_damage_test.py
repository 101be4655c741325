#!/usr/bin/env python3
"""A piece file is damaged before any provider has it. What still has a good copy on the node must become safe."""

from support.accounts.users import As, create
from support.contents.local_damage import (FOLLOWER, RECOVERED, SIZE, TWO_YEARS, WARM_STORAGE, add_folder_with, await_safe, case,
                                           damage_first_copy, files_with, pack, set_deal_making)
from support.contents.user_file import UserFile
from support.harness import check, run_tests, weir
from support.model.site import Site
from support.polling import eventually


def the_removal_of_a_piece_repairs_another_that_has_the_same_blocks(site: Site) -> None:
    kept = UserFile(site, site.token, "shared", SIZE)
    pack(site, kept)
    bob = As(site.api, create(site.api, "bob").token)
    route = add_folder_with(bob, kept)
    weir(site.api, "bucket", "close", "global")
    piece = eventually(lambda: bob.get(route)["placements"], "the folder's piece")[0]["piece"]
    damage_first_copy(kept, pieces=2)
    intact = files_with(kept)
    check({path.stem for path in intact} == {piece}, f"the folder's piece does not have the last good copy: {intact}")
    bob.request("DELETE", route)
    eventually(lambda: not any(path.exists() for path in intact), "the removal of the piece files")
    check(files_with(kept) == set(kept.piece_files()), "the damaged piece was not repaired in place")
    kept.check_read("--from", "local")
    set_deal_making(site, True)
    await_safe(site, kept)


def a_block_that_a_piece_has_twice_survives_damage_to_one_copy(site: Site) -> None:
    first = UserFile(site, site.token, "shared", SIZE)
    second = UserFile(site, site.token, "other", SIZE)
    add_folder_with(site.api, first)
    pack(site, first, second)
    check(first.piece_files()[0].read_bytes().count(first.data) == 2, "the piece does not have the block twice")
    damage_first_copy(first)
    set_deal_making(site, True)
    await_safe(site, first, second)


def a_damaged_warm_piece_is_salvaged_at_once_and_no_provider_is_blamed(site: Site) -> None:
    damaged = UserFile(site, site.token, "damaged", SIZE)
    intact = UserFile(site, create(site.api, "bob").token, "intact", SIZE)
    pack(site, damaged, intact)
    damage_first_copy(damaged)
    set_deal_making(site, True)
    await_safe(site, intact)
    check(damaged.status()["verdict"] == "lost", "the damaged file is not reported")
    blamed = [provider["id"] for provider in site.api.everything("/api/v1/providers") if provider["dealsFailed"]]
    check(not blamed, f"these providers were blamed: {blamed}")


if __name__ == "__main__":
    removal = the_removal_of_a_piece_repairs_another_that_has_the_same_blocks
    duplicate = a_block_that_a_piece_has_twice_survives_damage_to_one_copy  # An encrypted piece has no block twice.
    salvage = a_damaged_warm_piece_is_salvaged_at_once_and_no_provider_is_blamed
    run_tests([case(removal), *(case(removal, setting) for setting in (TWO_YEARS, RECOVERED, WARM_STORAGE, FOLLOWER)),
               case(duplicate), case(duplicate, TWO_YEARS), case(duplicate, WARM_STORAGE),
               case(salvage, WARM_STORAGE), case(salvage, WARM_STORAGE, TWO_YEARS), case(salvage, WARM_STORAGE, RECOVERED)])
