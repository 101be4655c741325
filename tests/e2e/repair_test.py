#!/usr/bin/env python3
"""Wanted bytes get readable copies again: from the node, from their providers while those last, or from the next sync."""
import pathlib

from support.harness import check, run_tests, weir, write_tree
from support.node.signals import signal_rig
from support.polling import eventually
from support.recovery.archive import archive
from support.recovery.steps import ARCHIVE_OPTIONS, await_catalog, lose, recover, start_recovered
from support.values import data_of
from support.warm.site import DAY, warm_site


def warm_copies_are_replaced_when_no_holder_serves(folder: pathlib.Path) -> None:
    with warm_site(folder) as site:
        content = site.add("thesis")
        site.await_safe(content)
        silent = {site.holder(copy) for copy in site.copies(content)}
        for provider in silent:
            site.net.set(provider, serve="off")
        site.until(lambda: {provider for provider, _ in site.rented()} - silent, "a new copy", DAY // 2)
        site.until(lambda: not {provider for provider, _ in site.rented()} & silent, "the removal of the old copies", 120)
        check(site.read_from_provider(content) == data_of("thesis"), "the new copies have other bytes")


def unpaid_warm_data_is_fetched_back_and_stays(folder: pathlib.Path) -> None:
    with warm_site(folder, "0.32USDFC") as site:
        def is_local() -> bool:
            return any(piece["local"] for piece in site.api.everything("/api/v1/pieces"))
        content = site.add("thesis")
        site.await_safe(content)
        weir(site.api, "offload", content["id"])
        eventually(lambda: not is_local(), "the offload")
        site.net.advance(site.account()["topUpBy"] - site.account()["readAt"])
        site.until(is_local, "the piece to be fetched back", 120)
        site.net.advance(10 * DAY)
        site.until(lambda: any(piece["local"] for piece in site.api.everything("/api/v1/pieces")) and weir(site.api, "store", "held"),
                   "the gate to hold the file")
        site.deposit()
        site.until(lambda: not is_local(), "the offload after the deposit", 120)


def a_sync_stores_again_what_no_provider_returns(folder: pathlib.Path) -> None:
    with signal_rig(folder) as rig:
        def verdict() -> str:
            return rig.api.get("/api/v1/summary")["verdict"]

        def entry() -> dict:
            return rig.api.everything(f"/api/v1/collections/{collection}/entries")[0]

        def sync() -> None:
            rig.weir("sync", folder / "docs", "docs")
            eventually(lambda: rig.content({"id": entry()["content"]})["bucket"], "the bucket")
            rig.weir("bucket", "close", "global")
            rig.until(lambda: verdict() == "safe", "the copies")
        rig.start("--encrypt", "--versions")
        collection = rig.weir("collection", "create", "docs", "--copies", 2)[0]["id"]
        write_tree(folder / "docs", {"a": data_of("a")})
        sync()
        rig.weir("offload", "docs")
        rig.until(lambda: not any(piece["local"] for piece in rig.api.everything("/api/v1/pieces")), "the offload")
        rig.set_providers([deal["provider"] for deal in rig.api.everything("/api/v1/deals")], unsealed="off")
        rig.until(lambda: entry().get("needsSource"), "a week of failed checks", DAY)
        sync()
        check(not entry().get("needsSource"), f"{entry()}")


def what_a_recovery_has_lost_is_safe_once_its_bytes_are_back(folder: pathlib.Path) -> None:
    with archive(folder, *ARCHIVE_OPTIONS) as a:
        a.store("first")
        a.api.post("/api/v1/buckets", {"name": "open"})
        lost = a.api.upload("unpacked", {"": data_of("unpacked")}, bucket="open")["id"]
        await_catalog(a.cluster, a.api, a.words, "mark")
        lose(a.cluster)
        recover(a.cluster, a.words, "--data", folder / "new")
        start_recovered(a.cluster, "new")
        weir(a.api, "resume")
        check(a.content(lost)["verdict"] == "lost", f"{a.content(lost)}")
        a.store("again", data=data_of("unpacked"))
        eventually(lambda: a.content(lost)["verdict"] == a.api.get("/api/v1/summary")["verdict"] == "safe", "the end of the loss")


if __name__ == "__main__":
    run_tests([
        warm_copies_are_replaced_when_no_holder_serves,
        unpaid_warm_data_is_fetched_back_and_stays,
        a_sync_stores_again_what_no_provider_returns,
        what_a_recovery_has_lost_is_safe_once_its_bytes_are_back,
    ])
