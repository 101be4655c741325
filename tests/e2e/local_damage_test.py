#!/usr/bin/env python3
"""A piece file is damaged before any provider has it. What still has a good copy on the node must become safe."""
import contextlib
import pathlib
from collections.abc import Callable

from accounts_test import As, create
from cluster_fixture import Cluster, eventually
from damage_combinations_test import COPIES, UserFile, events, flip_bits
from harness import Api, Failure, check, run_tests, weir
from model_site import Site
from model_timeline import DAY, Timeline
from recovery import ARCHIVE_OPTIONS, await_catalog, lose, recover, seed_words, start_recovered
from warm_devnet import WarmDevnet
from warm_test import WARM
from warm_test import Site as WarmSite

SIZE = 300_000
TWO_YEARS, RECOVERED, WARM_STORAGE, FOLLOWER = "after_two_years", "after_a_recovery", "on_warm_storage", "on_a_follower"
OPTIONS = {RECOVERED: ARCHIVE_OPTIONS, WARM_STORAGE: WARM}


def set_deal_making(site: Site, enabled: bool) -> None:
    site.api.request("PUT", "/api/v1/deal-making", {"enabled": enabled})


def pack(site: Site, *files: UserFile) -> None:
    weir(site.api, "bucket", "close", "global")
    check(len({file.piece() for file in files}) == 1, "the files are in different pieces")


def add_folder_with(api: Api, file: UserFile) -> str:
    """Adds another content that has the file's block, and returns its route."""
    route = "/api/v1/contents/" + api.upload("folder", {"shared": file.data, "own": b"own"}, copies=COPIES)["id"]
    eventually(lambda: api.get(route)["bucket"], "the folder's bucket")
    return route


def files_with(file: UserFile) -> set[pathlib.Path]:
    def listing() -> set[pathlib.Path]:
        return {path for member in file.site.cluster.members for path in file.site.data_files(member) if file.data in path.read_bytes()}
    return eventually(lambda: [listing()], "a listing during which no file is deleted")[0]


def damage_first_copy(file: UserFile, pieces: int = 1, offsets: tuple[int, ...] = (5000,)) -> None:
    """Waits until only that many piece files have the data, and flips bits in the file's piece, on every member.

    The offsets count from the start of the data.
    """
    members = len(file.site.cluster.members)
    if members > 1:  # Until then the content has block references, which protect its blocks.
        eventually(lambda: f"content/{file.id}" in [event["subject"] for event in events(file.site, "allocation.removed")],
                   "the piece's replicas to replace the content's")
    eventually(lambda: [path.parent.name for path in files_with(file)] == ["pieces"] * pieces * members, "the piece files alone")
    for path in file.piece_files():
        start = path.read_bytes().index(file.data)
        flip_bits(path, *(start + offset for offset in offsets))
    check(len(file.piece_files()) == members, "a member does not have the piece")


def await_safe(site: Site, *files: UserFile) -> None:
    def is_done() -> bool:
        site.devnet.post("/devnet/advance", {"epochs": 5})  # The deal maker counts its retries in epochs.
        if any(file.status()["state"] == "in_bucket" for file in files):
            with contextlib.suppress(Failure):  # A warm bucket may have closed by itself.
                weir(site.api, "bucket", "close", "global")
        return all(file.status()["verdict"] == "safe" for file in files)
    eventually(is_done, "the intact files to be safe")
    for file in files:
        file.check_read("--from", "provider")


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


def recover_node(site: Site) -> None:
    await_safe(site, UserFile(site, site.token, "old", SIZE))  # The catalog needs some stored data.
    words = seed_words(site.api)
    await_catalog(site.cluster, site.api, words, "mark")
    lose(site.cluster)
    recover(site.cluster, words, "--data", site.folder / "new")
    site.node = start_recovered(site.cluster, "new")
    weir(site.api, "resume")


def skip_two_years(site: Site) -> None:
    timeline = Timeline(site)
    timeline.advance(730 * DAY)
    timeline.catch_up_clock()
    check(site.api.get("/api/v1/node")["epoch"] >= 730 * DAY, "the node has not followed the chain")


def case(scenario: Callable[[Site], None], *settings: str) -> Callable[[pathlib.Path], None]:
    """Runs the scenario on a site that has these settings and makes no deals yet."""
    def run(folder: pathlib.Path) -> None:
        with Cluster(folder, 0, *(option for setting in settings for option in OPTIONS.get(setting, ()))) as cluster:
            site = Site(cluster, 3 if FOLLOWER in settings else 1)
            if TWO_YEARS in settings:
                skip_two_years(site)
            if WARM_STORAGE in settings:
                WarmSite(site.api, WarmDevnet(site.devnet, "")).deposit()
            if RECOVERED in settings:
                recover_node(site)
            if FOLLOWER in settings:
                site.node = cluster.followers()[0]
            if WARM_STORAGE in settings:
                site.devnet.post("/devnet/clock", {"mode": "still"})  # A warm bucket closes by itself after ten epochs.
            set_deal_making(site, False)
            scenario(site)
            check(any(site.node.folder.glob("pieces/*.plain")) == (RECOVERED in settings), "only a recovered node must encrypt")
    run.__name__ = "_".join((scenario.__name__, *settings))
    return run


if __name__ == "__main__":
    removal = the_removal_of_a_piece_repairs_another_that_has_the_same_blocks
    duplicate = a_block_that_a_piece_has_twice_survives_damage_to_one_copy  # An encrypted piece has no block twice.
    salvage = a_damaged_warm_piece_is_salvaged_at_once_and_no_provider_is_blamed
    run_tests([case(removal), *(case(removal, setting) for setting in (TWO_YEARS, RECOVERED, WARM_STORAGE, FOLLOWER)),
               case(duplicate), case(duplicate, TWO_YEARS), case(duplicate, WARM_STORAGE),
               case(salvage, WARM_STORAGE), case(salvage, WARM_STORAGE, TWO_YEARS), case(salvage, WARM_STORAGE, RECOVERED)])
