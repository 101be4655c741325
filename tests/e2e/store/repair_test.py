#!/usr/bin/env python3
"""Wanted bytes get readable copies again: from the node, from their providers while those last, or from the next sync."""
import contextlib
import http.client
import os
import pathlib
from collections.abc import Callable, Iterator

from support.cluster.fixture import Cluster
from support.disks.faults import PAGE, build_shim
from support.harness import Api, Failure, check, devnet_node, run_tests, weir, write_tree
from support.node.signals import Rig, signal_rig
from support.polling import eventually
from support.recovery.archive import archive
from support.recovery.steps import ARCHIVE_OPTIONS, await_catalog, lose, recover, start_recovered
from support.values import Json, data_of
from support.warm.site import DAY, WARM, Site, funded_site, warm_site


def has_local_piece(api: Api) -> bool:
    return any(piece["local"] for piece in api.everything("/api/v1/pieces"))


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
        content = site.add("thesis")
        site.await_safe(content)
        weir(site.api, "offload", content["id"])
        eventually(lambda: not has_local_piece(site.api), "the offload")
        site.net.advance(site.account()["keptUntil"] - 30 * DAY - site.account()["readAt"])
        site.until(lambda: has_local_piece(site.api), "the piece to be fetched back", 120)
        site.net.advance(10 * DAY)
        site.until(lambda: has_local_piece(site.api) and weir(site.api, "store", "held"), "the gate to hold the file")
        site.deposit()
        site.until(lambda: not has_local_piece(site.api), "the offload after the deposit", 120)


def data_is_fetched_from_its_ending_deal_when_the_renewed_copy_fails(folder: pathlib.Path) -> None:
    with signal_rig(folder) as rig:
        def advance_to(days_left: int) -> None:
            rig.advance(old["end"] - days_left * DAY - rig.cluster.control.get("/devnet/status")["head"])

        def renewed() -> list[Json]:
            return [d for d in rig.content(content)["deals"] if d["replaces"] and d["state"] == "active" and d["check"] == "passed"]
        rig.start()
        content = rig.add_safe("film")
        [old] = content["deals"]
        rig.weir("offload", content["id"])
        rig.set_providers([old["provider"]], refuse="full")
        advance_to(20)
        [new] = rig.until(renewed, "the renewal", 20)
        rig.until(lambda: not has_local_piece(rig.api), "the offload after the renewal")
        rig.set_providers([new["provider"]], unsealed="off")
        advance_to(4)
        rig.until(lambda: has_local_piece(rig.api), "the piece to be fetched back", 1)
        rig.until(lambda: rig.weir("store", "held"), "the gate to hold the file", 1)
        rig.set_providers([new["provider"]], unsealed="on")
        rig.until(lambda: not has_local_piece(rig.api), "the offload once the new copy answers", 120)


def a_damaged_local_piece_is_repaired_before_its_rent_ends(folder: pathlib.Path) -> None:
    with Cluster(folder, 0, *WARM) as cluster:
        site, node = funded_site(cluster), cluster.members[0]
        site.await_safe(site.add("thesis"))
        site.api.post("/api/v1/warm/withdraw", {"amount": "all"})
        site.net.advance(10)
        node.stop()
        file = next((node.folder / "pieces").glob("*.piece"))
        intact = file.read_bytes()
        file.write_bytes(intact.replace(data_of("thesis")[:64], bytes(64)))
        site.api = node.restart().api
        site.until(lambda: file.read_bytes() == intact, "the repair", DAY // 4)


def lose_rent_and_source(folder: pathlib.Path, is_rent_first: bool) -> None:
    write_tree(folder / "data/survey", {"a": data_of("a")})
    with warm_site(folder, "0.32USDFC", "--reference-root", folder / "data") as site:
        site.api.post("/api/v1/datasets", {"name": "survey", "path": str(folder / "data/survey"), "dealSize": "256KiB", "noStore": True})
        weir(site.api, "prep", "status", "survey", "--watch")
        car = weir(site.api, "prep", "cars", "survey")[0]["pieceCid"]
        site.api.post("/api/v1/replications", {"datasetId": "survey", "minReplicas": 2, "storage": "warm"})
        site.until(lambda: site.api.get("/api/v1/datasets/survey")["verdict"] == "safe", "the copies")
        eventually(lambda: not site.api.get(f"/api/v1/pieces/{car}")["local"], "the removal of the CAR")
        if not is_rent_first:
            (folder / "data/survey/a").unlink()
        site.net.advance(site.account()["keptUntil"] - 30 * DAY - site.account()["readAt"])
        if is_rent_first:
            unpaid_for_days = site.account()["keptUntil"] - 26 * DAY
            site.until(lambda: site.account()["readAt"] > unpaid_for_days, "days without rent", DAY // 4)
            check(not site.api.get(f"/api/v1/pieces/{car}")["local"], "the CAR was fetched although its source works")
            (folder / "data/survey/a").unlink()
        site.until(lambda: site.api.get(f"/api/v1/pieces/{car}")["local"], "the CAR to be fetched back", DAY // 4)


def an_unpaid_car_without_its_source_is_fetched_back(folder: pathlib.Path) -> None:
    lose_rent_and_source(folder, is_rent_first=False)


def an_unpaid_car_is_fetched_back_when_its_source_goes_later(folder: pathlib.Path) -> None:
    lose_rent_and_source(folder, is_rent_first=True)


@contextlib.contextmanager
def unserved_car(folder: pathlib.Path) -> Iterator[tuple[Site, Callable[[], set[str]]]]:
    """The CAR of the data set `survey` is offloaded, and its providers serve nothing. Also yields a probe for its new providers."""
    write_tree(folder / "data/survey", {"a": data_of("a")})
    with warm_site(folder, "10USDFC", "--reference-root", folder / "data", "--keep-free", "1000TiB") as site:
        def holders() -> set[str]:
            deals = site.api.everything("/api/v1/deals", state="active")
            return {site.holder(deal) for deal in deals if deal["piece"] == car}

        site.api.post("/api/v1/datasets", {"name": "survey", "path": str(folder / "data/survey"), "dealSize": "256KiB"})
        weir(site.api, "prep", "status", "survey", "--watch")
        car = weir(site.api, "prep", "cars", "survey")[0]["pieceCid"]
        site.api.post("/api/v1/replications", {"datasetId": "survey", "minReplicas": 2, "storage": "warm"})
        site.until(lambda: not site.api.get(f"/api/v1/pieces/{car}")["local"], "the offload of the CAR")
        silent = holders()
        for provider in silent:
            site.net.set(provider, serve="off")
        yield site, lambda: holders() - silent


def is_survey_readable(api: Api) -> bool:
    with contextlib.suppress(OSError, http.client.IncompleteRead):
        return api.request("GET", "/api/v1/datasets/survey/data/a", raw=True) == data_of("a")
    return False


def an_offloaded_car_that_no_provider_serves_comes_from_its_source(folder: pathlib.Path) -> None:
    with unserved_car(folder) as (site, new_holders):
        site.until(new_holders, "a new copy", DAY // 2)
        check(is_survey_readable(site.api), "the file cannot be read")


def a_failed_read_brings_an_offloaded_car_back_from_its_source(folder: pathlib.Path) -> None:
    """The chain stands still, so the week after which the copies are replaced does not pass."""
    with unserved_car(folder) as (site, _):
        site.api.post("/api/v1/devnet/clock", {"mode": "still"})
        eventually(lambda: is_survey_readable(site.api), "the file")


def a_read_of_a_damaged_car_leaves_no_failing_service(folder: pathlib.Path) -> None:
    write_tree(folder / "data/survey", {"a": data_of("a")})
    with devnet_node(folder, "--reference-root", folder / "data") as (_, api, _):
        api.post("/api/v1/datasets", {"name": "survey", "path": str(folder / "data/survey"), "dealSize": "256KiB"})
        weir(api, "prep", "status", "survey", "--watch")
        car = folder / "node/pieces" / f"{weir(api, 'prep', 'cars', 'survey')[0]['pieceCid']}.piece"
        car.write_bytes(car.read_bytes().replace(data_of("a")[:64], bytes(64)))
        eventually(lambda: is_survey_readable(api), "the repair")
        reader, = [each for each in api.get("/api/v1/debug/services")["services"] if each["name"] == "dataset_reader"]
        check("its local file is damaged" in reader["lastError"] and reader["failing"] == 0, reader)


def start_with_a_failing_disk(rig: Rig, offset: int) -> Callable[[], None]:
    """Returns a function that makes a sector of the node's only piece file unreadable."""
    link = rig.folder / "bad"
    rig.start()
    rig.node.environment |= {"LD_PRELOAD": str(build_shim(rig.folder)), "SHIM_BAD_FILE": str(link), "SHIM_BAD_OFFSET": str(offset)}
    rig.restart()
    return lambda: os.link(next((rig.folder / "node" / "pieces").glob("*.piece")), link)


def a_bad_sector_during_a_repair_excludes_no_provider(folder: pathlib.Path) -> None:
    with signal_rig(folder) as rig:
        def deals(state: str) -> list[Json]:
            return list(rig.api.everything("/api/v1/deals", state=state))
        spoil = start_with_a_failing_disk(rig, PAGE)
        content = rig.add_safe("film", copies=2)
        holders = [deal["provider"] for deal in content["deals"]]
        spare, *others = [each["id"] for each in rig.cluster.control.get("/devnet/providers") if each["id"] not in holders]
        rig.set_providers([*others, *holders], max_piece="256")
        rig.set_providers([spare], queued="on")
        rig.set_providers(holders[:1], slash_at="1")
        rig.until(lambda: spare in [deal["provider"] for deal in deals("proposed")], "the repair", 20)
        rig.set_providers(holders[1:], unsealed="off")  # so the file cannot be repaired yet
        spoil()
        rig.set_providers([spare], queued="off")
        failed = rig.until(lambda: [deal for deal in deals("failed") if deal["provider"] == spare], "the end of the download", 10)[0]
        rig.set_providers(holders[1:], unsealed="on")
        rig.until(lambda: spare in [deal["provider"] for deal in deals("active")], "the new copy", 10)
        check(all(deal["createdAt"] < failed["start"] for deal in deals("active")), "the provider was excluded until its deal's start")
        check(rig.api.get(f"/api/v1/providers/{spare}")["dealsFailed"] == 0, "the provider was blamed")


def a_bad_sector_in_the_only_copy_loses_only_its_own_file(folder: pathlib.Path) -> None:
    with signal_rig(folder) as rig:
        def verdicts() -> list[str]:
            return sorted(rig.content(each)["verdict"] for each in files)

        def close_bucket() -> None:
            if any(rig.content(each)["state"] == "in_bucket" for each in files):
                with contextlib.suppress(Failure):  # it is closed already
                    rig.weir("bucket", "close", "global")
        spoil = start_with_a_failing_disk(rig, PAGE)
        rig.set_providers(queued="on")
        files = [rig.api.upload(name, {"": data_of(name, 50_000)}, copies=2) for name in ("first", "second")]
        eventually(lambda: all(rig.content(each)["bucket"] for each in files), "the bucket")
        close_bucket()
        rig.until(lambda: all(rig.content(each)["state"] == "proposed" for each in files), "the proposals")
        spoil()
        rig.set_providers(queued="off")

        def has_settled() -> bool:
            close_bucket()
            found = verdicts()
            check(found != ["lost", "lost"], "the intact file is shown as lost")
            return found == ["lost", "safe"]
        rig.until(has_settled, "the copies of the intact file")
        check(not any(each["dealsFailed"] for each in rig.api.everything("/api/v1/providers")), "a provider was blamed")


def an_outage_of_our_own_fails_no_check(folder: pathlib.Path) -> None:
    with signal_rig(folder) as rig:
        rig.start()
        content = rig.add_safe("film")
        rig.cluster.devnet.stop()
        rig.restart()
        rig.weir("offload", content["id"], expect=1)
        check(all(deal["checkProblem"]["code"] == "none" for deal in rig.content(content)["deals"]), f"{rig.content(content)}")


def a_sync_stores_again_what_no_provider_returns(folder: pathlib.Path) -> None:
    with signal_rig(folder) as rig:
        def verdict() -> str:
            return rig.api.get("/api/v1/summary")["verdict"]

        def entry() -> dict:
            return rig.api.get(f"/api/v1/collections/{collection}/entries")["items"][0]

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
        rig.until(lambda: not has_local_piece(rig.api), "the offload")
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
        data_is_fetched_from_its_ending_deal_when_the_renewed_copy_fails,
        a_damaged_local_piece_is_repaired_before_its_rent_ends,
        an_unpaid_car_without_its_source_is_fetched_back,
        an_unpaid_car_is_fetched_back_when_its_source_goes_later,
        an_offloaded_car_that_no_provider_serves_comes_from_its_source,
        a_failed_read_brings_an_offloaded_car_back_from_its_source,
        a_read_of_a_damaged_car_leaves_no_failing_service,
        a_bad_sector_during_a_repair_excludes_no_provider,
        a_bad_sector_in_the_only_copy_loses_only_its_own_file,
        an_outage_of_our_own_fails_no_check,
        a_sync_stores_again_what_no_provider_returns,
        what_a_recovery_has_lost_is_safe_once_its_bytes_are_back,
    ])
