#!/usr/bin/env python3
"""Providers pull warm copies from each other, and the node uploads where they cannot."""
import pathlib

from support.cluster.fixture import Cluster
from support.harness import check, run_tests, weir
from support.polling import eventually
from support.values import Json, data_of
from support.warm.site import DAY, WARM, Site, await_crash, funded_site, rented_bytes, warm_site

SIZE = 3_000_000
PROVIDERS = [f"warm{number}" for number in range(1, 6)]


def traffic(site: Site, *counters: str) -> int:
    return sum(provider[counter] for provider in site.net.state()["providers"] for counter in counters)


def set_all(site: Site, **settings: str) -> None:
    for provider in PROVIDERS:
        site.net.set(provider, **settings)


def store(site: Site, name: str, **options: object) -> Json:
    content = site.api.upload(name, {"": data_of(name, SIZE)}, **options)
    site.await_safe(content)
    return content


def is_offloaded(site: Site) -> bool:
    return not any(piece["local"] for piece in site.api.everything("/api/v1/pieces"))


def store_offloaded(site: Site, name: str, **options: object) -> Json:
    content = store(site, name, **options)
    weir(site.api, "offload", content["cid"])
    site.until(lambda: is_offloaded(site), "the piece to be dropped")
    return content


def await_replacement(site: Site, count: int) -> None:
    """Waits for `count` pieces on chain. The retrieval checks of a copy begin later, with its first proof."""
    site.until(lambda: len(site.rented()) == count, "the replacement", 1)


def check_no_provider_is_blamed(site: Site) -> None:
    ended = [deal for deal in site.api.everything("/api/v1/deals") if deal["state"] in ("failed", "rejected")]
    check(not ended, f"{ended}")
    site.check_no_piece_twice()


def an_upload_that_was_deleted_unseen_is_repeated(folder: pathlib.Path) -> None:
    """Days pass on the chain before the node's timeout of ten minutes."""
    cluster = Cluster(folder, 0, *WARM)
    cluster.devnet.arguments += ["--clock", "still"]
    with cluster:
        site = funded_site(cluster)
        set_all(site, parking="on")
        content = site.api.upload("film", {"": data_of("film", SIZE)})
        site.until(lambda: list(folder.glob("devnet/devnet/warm/*/pieces/baga*")), "the upload", 1)
        site.net.advance(2 * DAY)
        set_all(site, parking="off")
        site.await_safe(content)


def two_copies_cross_the_link_once(folder: pathlib.Path) -> None:
    with Cluster(folder, 0, *WARM, "--catalog", "--catalog-storage", "warm", "--catalog-interval", "10m") as cluster:
        site = funded_site(cluster)
        contents = [store(site, "plain", encryption="off"), store(site, "secret", encryption="on")]
        site.until(lambda: all(piece["state"] in ("placed", "retired") for piece in site.api.everything("/api/v1/pieces")), "the catalog")
        check(len(site.net.sets()) == 2 and all(len(site.copies(content)) == 2 for content in contents), f"{site.net.sets()}")
        sent, stored = traffic(site, "bytesReceived"), rented_bytes(site) // 2
        print(f"bytes sent for each stored byte: {sent / stored:.4f}")
        check(sent <= 1.03 * stored, f"{sent} bytes were sent for {stored}")
        check(traffic(site, "uploads") == sum(found["nextPieceId"] for found in site.net.sets()) // 2, f"{site.net.state()}")
        check_no_provider_is_blamed(site)


def a_replacement_does_not_pass_through_the_node(folder: pathlib.Path) -> None:
    with warm_site(folder) as site:
        content = store_offloaded(site, "moved", encryption="on")
        leaving, staying = (site.holder(copy) for copy in site.copies(content))
        before = traffic(site, "bytesReceived", "bytesServed")
        site.net.set(leaving, terminate="all", serve="off")
        site.until(lambda: leaving not in dict(site.rented()), "the notice", 1)
        await_replacement(site, 2)
        moved = traffic(site, "bytesReceived", "bytesServed") - before
        print(f"bytes over the link for each replaced byte: {moved / SIZE:.4f}")
        check(moved <= 0.02 * SIZE and is_offloaded(site), f"{moved} bytes crossed the link")
        site.until(lambda: len(site.copies(content)) == 2, "the proof of the new copy")
        site.net.set(staying, serve="off")
        check(site.read_from_provider(content) == data_of("moved", SIZE), "the pulled copy differs")
        check_no_provider_is_blamed(site)


def check_fallbacks(folder: pathlib.Path, *settings: str) -> None:
    with warm_site(folder) as site:
        for number, setting in enumerate(settings, 1):
            set_all(site, **{setting: "on"})
            content = site.add(setting)
            site.until(lambda site=site, count=2 * number: len(site.rented()) == count, f"two copies with {setting}", 1)
            check(traffic(site, "uploads") == 2 * number, f"with {setting}: {site.net.state()}")
            set_all(site, **{setting: "off"})
            site.await_safe(content)
        check_no_provider_is_blamed(site)


def a_failed_pull_ends_in_an_upload(folder: pathlib.Path) -> None:
    check_fallbacks(folder, "corrupt-retrieval", "fail-pulls", "no-pulls")  # after the last one the node stops asking


def a_stalled_pull_ends_in_an_upload(folder: pathlib.Path) -> None:
    check_fallbacks(folder, "stall-pulls")


def an_offloaded_piece_is_pulled_from_a_second_source_or_restored(folder: pathlib.Path) -> None:
    with warm_site(folder) as site:
        content = store_offloaded(site, "far")
        leaving, staying = (site.holder(copy) for copy in site.copies(content))
        site.net.set(staying, corrupt_retrieval="on")
        site.net.set(leaving, terminate="all")
        site.until(lambda: leaving not in dict(site.rented()), "the notice", 1)
        await_replacement(site, 2)
        check(traffic(site, "uploads") == 1 and is_offloaded(site), f"{site.net.state()}")
        site.net.set(staying, corrupt_retrieval="off")
        site.until(lambda: len(site.copies(content)) == 2, "the proof of the new copy")

        set_all(site, no_pulls="on")
        site.net.set(staying, terminate="all")
        site.until(lambda: staying not in dict(site.rented()), "the second notice", 1)
        await_replacement(site, 2)
        check(traffic(site, "uploads") == 2, f"{site.net.state()}")
        site.await_safe(content)
        site.until(lambda: is_offloaded(site), "the piece to be dropped again")
        check_no_provider_is_blamed(site)


def a_destination_that_is_down_is_replaced_without_a_restore(folder: pathlib.Path) -> None:
    with warm_site(folder) as site:
        content = store_offloaded(site, "kept")
        holders = [site.holder(copy) for copy in site.copies(content)]
        spare = [provider for provider in PROVIDERS if provider not in holders]
        set_all(site, stall_pulls="on")
        before = {provider["id"]: provider["bytesReceived"] for provider in site.net.state()["providers"]}
        site.net.set(holders[0], terminate="all")
        chosen = site.until(lambda: [p["id"] for p in site.net.state()["providers"]
                                     if p["id"] in spare and p["bytesReceived"] > before[p["id"]]], "the pull", 1)[0]
        site.net.set(chosen, offline="on")
        set_all(site, stall_pulls="off")
        await_replacement(site, 2)
        check(traffic(site, "uploads") == 1 and is_offloaded(site), f"{site.net.state()}")


def a_kill_during_a_pull_moves_and_adds_the_piece_once(folder: pathlib.Path) -> None:
    with Cluster(folder, 0, *WARM) as cluster:
        site = funded_site(cluster)
        node, content = cluster.members[0], store_offloaded(site, "once")
        size = site.copies(content)[0]["warm"]["size"]
        for number, point in enumerate(("warm.pulling", "warm.pulled", "warm.permitted"), 2):
            leaving = site.holder(site.copies(content)[0])
            node.restart(WEIR_CRASH_AT=point)
            site.net.set(leaving, terminate="all")
            await_crash(node, site.net, point)
            site = Site(node.restart().api, site.net)
            await_replacement(site, 2)
            check((traffic(site, "uploads"), traffic(site, "bytesPulled")) == (1, number * size), f"{point}: {site.net.state()}")
            site.until(lambda site=site: len(site.copies(content)) == 2, "the proof of the new copy")
        check([found["additions"] for found in site.net.sets()] == [1] * 5, f"{site.net.sets()}")
        eventually(lambda: is_offloaded(site), "the piece to stay offloaded")
        check_no_provider_is_blamed(site)


if __name__ == "__main__":
    run_tests([an_upload_that_was_deleted_unseen_is_repeated,
               two_copies_cross_the_link_once, a_replacement_does_not_pass_through_the_node, a_failed_pull_ends_in_an_upload,
               a_stalled_pull_ends_in_an_upload, an_offloaded_piece_is_pulled_from_a_second_source_or_restored,
               a_destination_that_is_down_is_replaced_without_a_restore, a_kill_during_a_pull_moves_and_adds_the_piece_once])
