#!/usr/bin/env python3
"""What the release gate holds back is listed, stays readable, and is released later without a command."""
import pathlib
import shutil

from support.accounts.users import create
from support.cluster.fixture import Cluster
from support.contents.release_gate import held, read
from support.contents.versions import Files
from support.datasets.node import Node, running
from support.datasets.replications import prepared, status
from support.harness import check, devnet_node, run_tests, weir
from support.polling import eventually
from support.values import data_of
from support.warm.site import DAY, WARM, Site


def a_start_without_the_chain_keeps_a_piece_until_its_renewal_is_verified(folder: pathlib.Path) -> None:
    with Cluster(folder, 0) as cluster:
        node = cluster.node("a").restart()
        cluster.members.append(node)
        wallet = node.api.post("/api/v1/wallets", {"name": "default"})["addr"]
        cluster.control.post("/devnet/fund", {"address": wallet, "amount": "1000FIL"})
        ann = create(node.api, "ann")
        tax = ann.upload("tax", {"": data_of("tax")}, copies=2)
        route = f"/api/v1/contents/{tax['id']}"
        eventually(lambda: ann.get(route)["bucket"], "the bucket")
        weir(node.api, "bucket", "close", "global")
        eventually(lambda: ann.get(route)["verdict"] == "safe", "the deals")
        ann.post(f"{route}/offload", {})
        eventually(lambda: not list(node.folder.glob("pieces/*.piece")), "the offload")
        node.api.request("PATCH", "/api/v1/users/ann", {"budget": "0FIL/30d"})
        due = min(deal["end"] for deal in ann.get(route)["deals"]) - 10 * DAY - node.api.get("/api/v1/node")["epoch"]
        node.stop()
        cluster.control.post("/devnet/advance", {"epochs": due})
        node.restart()
        eventually(lambda: node.api.get("/api/v1/pieces")["items"][0]["local"], "the piece to be fetched for its renewal")

        node.stop()
        cluster.control.post("/devnet/rpc-outage", {"on": True})
        node.restart()
        reason = eventually(lambda: held(node.api, "piece"), "the piece to be listed")[0]["reason"]
        check("chain" in reason and reason in weir(node.api, "store", "held", json_lines=False), reason)
        check(list(node.folder.glob("pieces/*.piece")), "the file is gone")

        cluster.control.post("/devnet/rpc-outage", {"on": False})
        node.api.request("PATCH", "/api/v1/users/ann", {"budget": "100FIL/30d"})
        eventually(lambda: cluster.control.post("/devnet/advance", {"epochs": 20}) and not list(node.folder.glob("pieces/*.piece")),
                   "the file to go after the renewal")
        check(not held(node.api, "piece") and read(node.api, tax) == data_of("tax"), "the piece is still listed, or unreadable")


def a_version_stays_after_a_long_stop_until_its_offloaded_successor_is_checked(folder: pathlib.Path) -> None:
    with Cluster(folder, 0) as cluster:
        node = cluster.node("a").restart()
        cluster.members.append(node)
        wallet = node.api.post("/api/v1/wallets", {"name": "default"})["addr"]
        cluster.control.post("/devnet/fund", {"address": wallet, "amount": "1000FIL"})
        files = Files(node.api, versions=True, keepWithin="30d", copies=2)
        for name in ("old", "new"):
            route = f"/api/v1/contents/{files.put('a', data_of(name))['content']}"
            eventually(lambda route=route: node.api.get(route)["bucket"], "the bucket")
            weir(node.api, "bucket", "close", "global")
            eventually(lambda route=route: node.api.get(route)["verdict"] == "safe", "the deals")
        node.api.post(f"{route}/offload", {})
        holders = [deal["provider"] for deal in node.api.get(route)["deals"]]
        node.stop()
        cluster.control.post("/devnet/advance", {"epochs": 40 * DAY, "skip": True})
        for holder in holders:
            cluster.control.post(f"/devnet/providers/{holder}", {"hang": "on"})
        node.restart(WEIR_DEVNET_CLOCK_OFFSET="40d")
        files.api = node.api
        eventually(lambda: len(files.versions(path="a", exact=1)) == 1
                   or [item for item in held(node.api, "version") if "as safe" in item["reason"]], "the rule to be applied")
        check(len(files.versions(path="a", exact=1)) == 2, "the only readable version is gone")


def a_piece_file_that_the_records_do_not_know_stays(folder: pathlib.Path) -> None:
    with devnet_node(folder):
        pass
    shutil.copytree(folder / "node/records", folder / "older")
    with devnet_node(folder) as (_, api, _):
        site = Site(api)
        later = site.add("later")
        site.close_bucket(later)
        piece = eventually(lambda: site.content(later)["placements"], "the piece")[0]["piece"]
        eventually(lambda: not list(folder.glob("node/pieces/*.new")), "the mark of the build to go")
    shutil.rmtree(folder / "node/records")
    shutil.copytree(folder / "older", folder / "node/records")
    with devnet_node(folder) as (_, api, _):
        check([item["subject"] for item in eventually(lambda: held(api, "piece"), "the file to be listed")] == [piece], "another piece")
        check(data_of("later") in (folder / f"node/pieces/{piece}.piece").read_bytes(), "the file has lost the data")


def replicate_without_storing(node: Node, folder: pathlib.Path) -> Site:
    site = Site(node.api)
    site.deposit()
    prepared(node, "set", 400_000, "--no-store")
    node.weir("replication", "start", "--dataset-id", "set", "--min-replicas", 2)
    site.until(lambda: status(node)["state"] == "completed", "the replication")
    site.until(lambda: len(list(folder.glob("node/pieces/*.piece"))) == 1, "only the index to stay")
    return site


def the_warm_copies_of_a_removed_replication_stay_until_the_source_is_back(folder: pathlib.Path) -> None:
    with running(folder, "--devnet", *WARM) as node:
        site = replicate_without_storing(node, folder)
        node.weir("get", "set", "-o", folder / "cached")  # a CAR in the cache must not count as the source
        (node.sources / "set").rename(folder / "away")
        node.weir("replication", "remove", "set")
        site.until(lambda: held(node.api, "warm-copy"), "the copies to be listed")
        node.weir("get", "set", "--from", "provider", "-o", folder / "out")
        check((folder / "out/a.bin").read_bytes() == (folder / "away/a.bin").read_bytes(), "the providers return other bytes")
        (folder / "away").rename(node.sources / "set")
        site.until(lambda: not site.rented(), "the rent to end", DAY // 8)
        eventually(lambda: not held(node.api, "warm-copy"), "the list to be empty")


def a_replication_that_is_removed_during_a_repair_keeps_the_file_or_a_warm_copy(folder: pathlib.Path) -> None:
    """The removal makes both surplus at once, and each release could rely on the other copy."""
    with running(folder, "--devnet", *WARM) as node:
        site = replicate_without_storing(node, folder)
        (node.sources / "set").rename(folder / "away")
        node.api.post("/api/v1/warm/withdraw", {"amount": "all"})  # so that the repair gets no further than the fetch
        site.until(lambda: int(site.net.state()["accounts"][0]["funds"]) < 10**18, "the withdrawal")
        site.net.set(site.net.sets()[0]["provider"], terminate="all")
        site.until(lambda: all(piece["local"] for piece in node.api.everything("/api/v1/pieces")), "the CARs to be fetched", DAY // 8)
        node.weir("replication", "remove", "set")
        site.until(lambda: held(node.api, "warm-copy") or not node.api.get("/api/v1/deals", state="active")["items"], "the gate")
        node.weir("get", "set", "-o", folder / "out")
        check((folder / "out/a.bin").read_bytes() == (folder / "away/a.bin").read_bytes(), "the data set has other bytes")


if __name__ == "__main__":
    run_tests([a_start_without_the_chain_keeps_a_piece_until_its_renewal_is_verified, a_piece_file_that_the_records_do_not_know_stays,
               a_version_stays_after_a_long_stop_until_its_offloaded_successor_is_checked,
               the_warm_copies_of_a_removed_replication_stay_until_the_source_is_back,
               a_replication_that_is_removed_during_a_repair_keeps_the_file_or_a_warm_copy])
