#!/usr/bin/env python3
"""Deals that a backup or a recovered catalog does not know are adopted, and their copies are not bought again."""
import pathlib
import shutil

from support.cluster.fixture import Cluster
from support.harness import check, run_tests, weir
from support.node.faults import run_weir
from support.polling import eventually
from support.recovery.archive import Archive, archive, piece_of
from support.recovery.steps import (ARCHIVE_OPTIONS, advance_to, are_deals_settled, await_catalog, lose, market_deals, providers_by_piece,
                                    recover, start_recovered)

EPOCHS_PER_DAY = 2880


def advance(a: Archive, epochs: int) -> None:
    a.cluster.control.post("/devnet/advance", {"epochs": epochs})


def deal_ids(a: Archive, state: str) -> set[int]:
    return {deal["id"] for deal in a.api.everything("/api/v1/deals", state=state)}


def slash_a_deal(a: Archive, piece: str) -> None:
    number = min(number for number, proposal in market_deals(a.cluster).items() if proposal["PieceCID"]["/"] == piece)
    a.cluster.control.post("/devnet/slash", {"deal": number})
    advance(a, 1000)  # beyond the time for which the provider is skipped
    eventually(lambda: number in deal_ids(a, "slashed"), "the slashed deal")


def await_copies(a: Archive, piece: str, ending_after: int = 0) -> None:
    """Until the piece has six active deals that end after that epoch. It must never have more.

    Other pieces do not count: while payments are paused, a new part of the catalog rightly waits without deals.
    """
    def has_six() -> bool:
        advance(a, 10)
        deals = {number: proposal for number, proposal in market_deals(a.cluster).items()
                 if proposal["PieceCID"]["/"] == piece and proposal["EndEpoch"] > ending_after}
        check(len(deals) <= 6, f"the piece is paid for at {providers_by_piece(deals)[piece]}")
        return len(deals) == 6 and set(deals) <= deal_ids(a, "active") and are_deals_settled(a.api, piece)
    eventually(has_six, "six copies")


def pause_providers(a: Archive, switch: str) -> None:
    for provider in a.api.everything("/api/v1/providers"):
        a.cluster.control.post(f"/devnet/providers/{provider['id']}", {"paused": switch})


def a_proposal_that_is_published_after_the_recovery_is_adopted(folder: pathlib.Path) -> None:
    with archive(folder, *ARCHIVE_OPTIONS) as a:
        piece = piece_of(a.store("first")[0])
        await_catalog(a.cluster, a.api, a.words, "mark")
        pause_providers(a, "on")
        slash_a_deal(a, piece)

        def is_downloaded() -> bool:
            advance(a, 10)
            return any(deal["bytesServed"] >= deal["paddedSize"] // 2 for deal in a.api.everything("/api/v1/deals", state="proposed"))
        eventually(is_downloaded, "the download for the repair")
        before = set(market_deals(a.cluster))
        lose(a.cluster)

        recover(a.cluster, a.words, "--data", folder / "new")
        start_recovered(a.cluster, "new")
        eventually(lambda: "weir resume" in a.api.get(f"/api/v1/pieces/{piece}")["problem"]["message"], "the postponed repair")
        a.cluster.members[0].stop()
        a.cluster.members[0].restart()
        pause_providers(a, "off")
        await_copies(a, piece)
        late, = set(market_deals(a.cluster)) - before
        weir(a.api, "resume")
        eventually(lambda: not a.api.get(f"/api/v1/pieces/{piece}")["problem"]["message"], "the end of the pause")
        await_copies(a, piece)
        known = [deal["id"] for deal in a.api.everything("/api/v1/deals") if deal["piece"] == piece]
        check(len(known) == 7 and late in known, f"the piece has the deals {known}")


def deals_after_a_long_pause_start_in_the_future(folder: pathlib.Path) -> None:
    with archive(folder, *ARCHIVE_OPTIONS) as a:
        piece = piece_of(a.store("first")[0])
        await_catalog(a.cluster, a.api, a.words, "mark")
        lose(a.cluster)
        recover(a.cluster, a.words, "--data", folder / "new")
        start_recovered(a.cluster, "new")
        slash_a_deal(a, piece)
        eventually(lambda: a.api.get(f"/api/v1/pieces/{piece}")["local"], "the piece for the repair")
        for _ in range(8):
            advance(a, EPOCHS_PER_DAY // 2)
            a.api.get("/api/v1/summary")
        weir(a.api, "resume")
        await_copies(a, piece)
        ended = [deal for deal in a.api.everything("/api/v1/deals") if deal["state"] in ("failed", "rejected")]
        check(not ended, f"deals have failed: {ended}")


def back_up(a: Archive, folder: pathlib.Path) -> pathlib.Path:
    a.api.request("PUT", "/api/v1/queue/jobs/backup", {"target": str(folder / "backups")})
    a.api.post("/api/v1/queue/jobs/backup/run")
    eventually(lambda: (a.api.get("/api/v1/queue/jobs/backup")["lastRun"] or {}).get("state") == "done", "the backup")
    return max((folder / "backups").iterdir()).rename(folder / "backup.1")


def a_backup_on_a_new_disk_asks_for_the_old_words(folder: pathlib.Path) -> None:
    with archive(folder, *ARCHIVE_OPTIONS) as a:
        node, content = a.cluster.members[0], a.store("first")[0]
        backup = back_up(a, folder)
        node.kill()
        shutil.rmtree(node.folder)
        weir(None, "store", "restore", backup, "--data", node.folder)
        api = node.restart().api
        fixes = {each["name"]: each["fix"] for each in api.get("/api/v1/catalog")["checks"]}
        check("wallet restore" in fixes["seed-words"] and "wallet restore" in fixes["payer"], str(fixes))
        read = run_weir("get", content["id"], "-o", folder / "copy", "--api", api.base)
        check(read.returncode == 1 and "wallet restore" in read.stderr, str(read))


def a_copy_of_the_data_folder_is_restored_as_a_backup(folder: pathlib.Path) -> None:
    """The node writes a part of its catalog after the copy was made. A recovery must follow the restored history."""
    with archive(folder, *ARCHIVE_OPTIONS) as a:
        cluster, node, copy = a.cluster, a.cluster.members[0], folder / "copy"
        piece = piece_of(a.store("first")[0])
        await_catalog(cluster, a.api, a.words, "before")
        node.stop()
        shutil.copytree(node.folder, copy, ignore=shutil.ignore_patterns("*.sock"))
        node.restart()
        slash_a_deal(a, piece)
        await_copies(a, piece)
        await_catalog(cluster, a.api, a.words, "undone")
        node.kill()

        shutil.rmtree(node.folder)
        shutil.copytree(copy, node.folder)
        report, = weir(None, "store", "restore", copy / "records", "--data", node.folder, "--chain", cluster.devnet.addresses["rpc"])
        check(report["adoptedDeals"] == 1 and report["paymentsPaused"], str(report))  # the later part's piece is unknown
        node.restart()
        weir(a.api, "resume")
        await_catalog(cluster, a.api, a.words, "after")
        await_copies(a, piece)
        lose(cluster)

        recover(cluster, a.words, "--data", folder / "new")
        start_recovered(cluster, "new")
        names = sorted(each["name"] for each in a.api.everything("/api/v1/collections"))
        check(names == ["after", "before"], f"the recovered collections are {names}")
        a.check_files("first")


def a_restore_without_the_chain_pays_for_no_copy_again(folder: pathlib.Path) -> None:
    with archive(folder) as a:
        cluster, node = a.cluster, a.cluster.members[0]
        piece = piece_of(a.store("first")[0])
        backup = back_up(a, folder)
        slash_a_deal(a, piece)
        await_copies(a, piece)
        node.stop()
        before = market_deals(cluster)

        restore = ("store", "restore", backup, "--data", node.folder)
        report, = weir(None, *restore)
        node.restart()
        advance(a, 2 * EPOCHS_PER_DAY)  # the node reads the state of its deals again

        def waits_for_resume() -> bool:
            advance(a, 10)
            check(market_deals(cluster) == before, "a copy was bought again")
            return bool(deal_ids(a, "slashed")) and report.get("paymentsPaused", False)
        eventually(waits_for_resume, "the slashed deal")
        check("payments-paused" in [each["code"] for each in a.api.get("/api/v1/conditions")["items"]], "the pause is not shown")
        check(len(list(a.api.everything("/api/v1/deals"))) == 6, "a copy was proposed again")
        node.stop()

        report, = weir(None, *restore, "--chain", cluster.devnet.addresses["rpc"])
        check(report["adoptedDeals"] == 1 and not report["paymentsPaused"], str(report))
        node.restart()
        slash_a_deal(a, piece)
        await_copies(a, piece)


def a_restored_backup_adopts_later_repairs_and_renewals(folder: pathlib.Path) -> None:
    with archive(folder) as a:
        cluster, node = a.cluster, a.cluster.members[0]
        piece = piece_of(a.store("first")[0])
        backup = back_up(a, folder)
        slash_a_deal(a, piece)
        await_copies(a, piece)
        end = max(proposal["EndEpoch"] for proposal in market_deals(cluster).values())
        advance_to(cluster, end - 10 * EPOCHS_PER_DAY)
        await_copies(a, piece, end)
        a.store("later")
        node.stop()
        before = market_deals(cluster)

        restore = ("store", "restore", backup, "--data", node.folder, "--chain")
        (folder / "other").mkdir()
        with Cluster(folder / "other", 0) as other:
            refused = run_weir(*restore, other.devnet.addresses["rpc"])
            check(refused.returncode == 1 and "not adopted" in refused.stderr, f"another chain was accepted: {refused.stderr}")
        cluster.control.post("/devnet/gateway", {"callsPerMinute": 0})
        report, = weir(None, *restore, cluster.devnet.addresses["rpc"], "--explorer", cluster.control.base)
        cluster.control.post("/devnet/gateway", {"on": False})
        check((report["adoptedDeals"], report["unknownDeals"]) == (7, 6), str(report))
        check(weir(None, *restore, cluster.devnet.addresses["rpc"])[0]["adoptedDeals"] == 7, "the market lists other deals")
        node.restart()
        advance(a, 1000)
        await_copies(a, piece, end)
        a.check_files("first")
        check(market_deals(cluster) == before and len(list(a.api.everything("/api/v1/deals"))) == 13, "a copy was bought again")


if __name__ == "__main__":
    run_tests([a_proposal_that_is_published_after_the_recovery_is_adopted, deals_after_a_long_pause_start_in_the_future,
               a_backup_on_a_new_disk_asks_for_the_old_words, a_copy_of_the_data_folder_is_restored_as_a_backup,
               a_restore_without_the_chain_pays_for_no_copy_again, a_restored_backup_adopts_later_repairs_and_renewals])
