#!/usr/bin/env python3
"""Damaged pieces and faulty providers after a recovery, on warm storage, after renewals and in a cluster. A user owns the data."""
import pathlib

from support.accounts.users import create
from support.cluster.fixture import Cluster
from support.contents.user_file import COPIES, UserFile, events
from support.harness import check, run_tests, weir
from support.model.site import Site
from support.model.timeline import DAY, Timeline
from support.node.files import flip_bits
from support.polling import eventually
from support.recovery.steps import ARCHIVE_OPTIONS, await_catalog, lose, provider_files, recover, seed_words, start_recovered
from support.values import MIB
from support.warm.devnet import WarmDevnet
from support.warm.site import WARM
from support.warm.site import Site as WarmSite

LARGE = 13 * MIB  # A download has a merged range for each provider.


def store_large_file(site: Site) -> UserFile:
    file = UserFile(site, site.token, "large", LARGE)
    weir(site.api, "bucket", "close", "global")
    eventually(file.is_safe, "the checked copies")
    return file


def read_with_a_damaged_provider(file: UserFile, provider: str, copy: pathlib.Path) -> None:
    """Damages every leaf in the provider's copy. The root stays intact, so the first request that fails is a merged range."""
    flip_bits(copy, *range(MIB // 2, LARGE, MIB))
    file.check_read()
    failures = eventually(lambda: events(file.site, "retrieval.failed"), "the failed retrieval")
    check(all(event["subject"] == provider and int(event["fields"]["length"]) == MIB for event in failures),
          f"each failure must name {provider} and one block: {failures}")
    eventually(lambda: [deal["provider"] for deal in file.deals() if deal["check"] != "passed"] == [provider],
               f"only {provider} to fail its check")


def market_copy(file: UserFile) -> tuple[str, pathlib.Path]:
    provider = file.deals()[0]["provider"]
    name = next(each["name"] for each in file.site.devnet.get("/devnet/providers") if each["id"] == provider)
    return provider, next(path for path in provider_files(file.site.cluster, file.piece()) if name in path.parts)


def restore_repair_and_offload(file: UserFile) -> None:
    """Every local copy gets the damage, so the repair needs a provider."""
    site = file.site
    file.command("restore")
    file.damage_locally()
    check(not site.api.post("/api/v1/store/check")["whole"], "the store check misses the damage")
    site.api.post("/api/v1/store/check", {"repair": True})
    eventually(lambda: site.api.post("/api/v1/store/check")["whole"], "the repair")
    file.check_read("--from", "local")
    file.offload()
    file.check_read()
    check(not events(site, "content.lost"), "the content was reported as lost")


def a_recovered_node_reads_repairs_and_offloads_despite_a_damaged_provider(folder: pathlib.Path) -> None:
    with Cluster(folder, 0, *ARCHIVE_OPTIONS) as cluster:
        site = Site(cluster, 1)
        file, words = store_large_file(site), seed_words(site.api)
        await_catalog(cluster, site.api, words, "mark")
        lose(cluster)
        recover(cluster, words, "--data", folder / "new")
        site.node = start_recovered(cluster, "new")
        weir(site.api, "resume")
        eventually(file.is_safe, "the checks after the recovery")
        read_with_a_damaged_provider(file, *market_copy(file))
        restore_repair_and_offload(file)


def warm_data_is_read_repaired_and_offloaded_despite_a_damaged_provider(folder: pathlib.Path) -> None:
    with Cluster(folder, 0, *WARM) as cluster:
        site = Site(cluster, 1)
        warm = WarmSite(site.api, WarmDevnet(site.devnet, ""))
        warm.deposit()
        file = UserFile(site, site.token, "large", LARGE)
        warm.until(file.is_safe, "the checked copies")
        file.offload()
        deal = file.deals()[0]
        copy = next(path for path in provider_files(cluster, file.piece()) if warm.holder(deal) in path.parts)
        read_with_a_damaged_provider(file, deal["provider"], copy)
        restore_repair_and_offload(file)


def renewed_data_is_read_repaired_and_offloaded_after_two_years(folder: pathlib.Path) -> None:
    with Cluster(folder, 0) as cluster:
        site = Site(cluster, 1)
        file = store_large_file(site)
        file.offload()
        first = {deal["id"] for deal in file.deals()}
        timeline = Timeline(site)
        end = timeline.now + 730 * DAY

        def skip_to(epoch: int) -> None:
            timeline.stop()
            timeline.advance(epoch - timeline.now)
            timeline.start()
        while (expiry := max(deal["end"] for deal in file.deals())) < end:
            skip_to(expiry - 10 * DAY)
            timeline.until(lambda: sum(deal["end"] > expiry for deal in file.deals()) == COPIES, "the renewals")
        skip_to(end)
        timeline.until(lambda: file.is_safe() and not file.piece_files(), "the renewed copies alone")
        check(first.isdisjoint(deal["id"] for deal in file.deals()), "one of the first deals is still active")
        read_with_a_damaged_provider(file, *market_copy(file))
        restore_repair_and_offload(file)


def a_follower_reads_repairs_and_offloads_despite_a_damaged_provider(folder: pathlib.Path) -> None:
    with Cluster(folder, 0) as cluster:
        site = Site(cluster, 3)
        site.node = cluster.followers()[0]
        file = store_large_file(site)
        file.offload()
        read_with_a_damaged_provider(file, *market_copy(file))
        restore_repair_and_offload(file)


def scrubs_lead_to_a_salvage_when_every_member_has_the_damage(folder: pathlib.Path) -> None:
    with Cluster(folder, 0, "--scrub-interval", "1s") as cluster:
        site = Site(cluster, 3)
        site.api.request("PUT", "/api/v1/deal-making", {"enabled": False})
        damaged = UserFile(site, site.token, "damaged", 300_000)
        intact = UserFile(site, create(site.api, "bob").token, "intact", 300_000)
        weir(site.api, "bucket", "close", "global")
        shared = damaged.piece()
        check(intact.piece() == shared, "the files are in different pieces")
        damaged.damage_locally()
        site.api.request("PUT", "/api/v1/deal-making", {"enabled": True})

        def is_salvaged() -> bool:
            site.devnet.post("/devnet/advance", {"epochs": 1})  # The deal maker counts its retries in epochs.
            return intact.id in [event["subject"] for event in events(site, "content.requeued")]
        eventually(is_salvaged, "the salvage")
        eventually(lambda: intact.status()["state"] == "in_bucket", "the new bucket")
        weir(site.api, "bucket", "close", "global")
        eventually(intact.is_safe, "the copies of the new piece")
        check(intact.piece() != shared, "the intact file is still in the damaged piece")
        intact.offload()
        intact.check_read("--from", "provider")
        eventually(lambda: damaged.status()["verdict"] == "lost", "the damaged file to be reported")


if __name__ == "__main__":
    run_tests([a_recovered_node_reads_repairs_and_offloads_despite_a_damaged_provider,
               warm_data_is_read_repaired_and_offloaded_despite_a_damaged_provider,
               renewed_data_is_read_repaired_and_offloaded_after_two_years,
               a_follower_reads_repairs_and_offloads_despite_a_damaged_provider,
               scrubs_lead_to_a_salvage_when_every_member_has_the_damage])
