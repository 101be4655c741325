#!/usr/bin/env python3
"""A piece file is damaged before any provider has it. What still has a good copy on the node must become safe."""
import contextlib
import pathlib

from accounts_test import As, create
from cluster_fixture import Cluster, eventually
from damage_combinations_test import COPIES, UserFile, flip_bits
from harness import Api, Failure, check, run_tests, weir
from model_site import Site
from warm_devnet import WarmDevnet
from warm_test import WARM
from warm_test import Site as WarmSite

SIZE = 300_000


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


def damage_first_copy(file: UserFile) -> None:
    """Waits until only piece files have the data, and flips a bit in the file's piece."""
    sample, site = file.data[5000:5064], file.site
    eventually(lambda: {path.parent.name for path in site.data_files(site.node) if sample in path.read_bytes()} == {"pieces"},
               "the upload's blocks to go")
    path, = file.piece_files()
    flip_bits(path, path.read_bytes().index(sample))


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


def the_removal_of_a_piece_repairs_another_that_has_the_same_blocks(folder: pathlib.Path) -> None:
    with Cluster(folder, 0) as cluster:
        site = Site(cluster, 1)
        set_deal_making(site, False)
        kept = UserFile(site, site.token, "shared", SIZE)
        pack(site, kept)
        bob = As(site.api, create(site.api, "bob").token)
        route = add_folder_with(bob, kept)
        weir(site.api, "bucket", "close", "global")
        piece = eventually(lambda: bob.get(route)["placements"], "the folder's piece")[0]["piece"]
        path = site.node.folder / f"pieces/{piece}.piece"
        check(piece != kept.piece() and kept.data in path.read_bytes(), "the block is not in two pieces")
        damage_first_copy(kept)
        bob.request("DELETE", route)
        eventually(lambda: not path.exists(), "the removal of the piece file")
        kept.check_read("--from", "local")
        set_deal_making(site, True)
        await_safe(site, kept)


def a_block_that_a_piece_has_twice_survives_damage_to_one_copy(folder: pathlib.Path) -> None:
    with Cluster(folder, 0) as cluster:
        site = Site(cluster, 1)
        set_deal_making(site, False)
        first = UserFile(site, site.token, "shared", SIZE)
        second = UserFile(site, site.token, "other", SIZE)
        add_folder_with(site.api, first)
        pack(site, first, second)
        check(first.piece_files()[0].read_bytes().count(first.data) == 2, "the piece does not have the block twice")
        damage_first_copy(first)
        set_deal_making(site, True)
        await_safe(site, first, second)


def a_damaged_warm_piece_is_salvaged_at_once_and_no_provider_is_blamed(folder: pathlib.Path) -> None:
    with Cluster(folder, 0, *WARM) as cluster:
        site = Site(cluster, 1)
        WarmSite(site.api, WarmDevnet(site.devnet, "")).deposit()
        site.devnet.post("/devnet/clock", {"mode": "still"})  # A warm bucket closes by itself after ten epochs.
        set_deal_making(site, False)
        damaged, intact = (UserFile(site, site.token, name, SIZE) for name in ("damaged", "intact"))
        pack(site, damaged, intact)
        damage_first_copy(damaged)
        set_deal_making(site, True)
        await_safe(site, intact)
        check(damaged.status()["verdict"] == "lost", "the damaged file is not reported")
        blamed = [provider["id"] for provider in site.api.everything("/api/v1/providers") if provider["dealsFailed"]]
        check(not blamed, f"these providers were blamed: {blamed}")


if __name__ == "__main__":
    run_tests([the_removal_of_a_piece_repairs_another_that_has_the_same_blocks,
               a_block_that_a_piece_has_twice_survives_damage_to_one_copy,
               a_damaged_warm_piece_is_salvaged_at_once_and_no_provider_is_blamed])
