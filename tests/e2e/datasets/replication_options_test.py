#!/usr/bin/env python3
"""Padding of small CARs, limits on deals and pieces, URL templates, folders of CARs, and what a replication reports."""
import csv
import json
import pathlib
import random
import shutil
import struct

from support.datasets.node import running, snapshot
from support.datasets.replications import complete, prepared_set, raise_minimum, status
from support.datasets.services import advance_until, config, control, deals_of, folder_handler, post, serving
from support.harness import check, run_tests, weir, write_tree


def small_cars_are_padded_after_approval(folder: pathlib.Path) -> None:
    with running(folder, "--devnet", "--devnet-profile", "real", "--providers", "f01000") as node:
        write_tree(node.sources / "set", {"a.bin": random.Random(1).randbytes(400_000)})
        made = node.weir("prep", "start", "--name", "set", "--path", node.sources / "set", "--deal-size", "8MiB",
                         "--public", "--watch")[0]
        source = snapshot(node.sources / "set")
        raise_minimum(node, "f01000", 2 << 20)
        node.weir("rep", "start", "--dataset-id", "set", "--min-replicas", 1)
        advance_until("the data's deal", lambda: status(node)["completed"] == 1
                      and status(node)["problem"]["code"] == "needs-approval", control(node), 60)
        check(len(deals_of(node, "set")) == 1, "the index is 99 % padding, and got a deal without approval")
        cars = node.weir("rep", "cars", "set")
        check([car["pieceSize"] for car in cars] == [2 << 20] * 2, cars)
        node.weir("piece", "approve", cars[1]["pieceCid"])
        advance_until("the index's deal", lambda: status(node)["verdict"] == "safe", control(node), 60)
        shutil.rmtree(node.sources / "set")
        check(node.retrieved("set") == source == node.retrieved("set", "--provider", "f01000"), "the padded CAR differs")
        weir(None, "retrieve", f"/ipfs/{made['index']}", "--ipni", control(node).base, "--private-providers",
             "--output", folder / "without-node")
        check(snapshot(folder / "without-node") == source, "the index no longer leads to the padded CAR")


def deals_are_limited_by_number_and_by_piece(folder: pathlib.Path) -> None:
    with running(folder, "--devnet") as node:
        prepared_set(node)
        pieces = [car["pieceCid"] for car in node.weir("prep", "cars", "set")]
        (folder / "pieces").write_bytes(f"{pieces[1]}\r\n".encode("utf-8-sig"))
        node.weir("rep", "start", "--dataset-id", "set", "--min-replicas", 2, "--allowed-pieces-file", folder / "pieces")
        check(complete(node)["verdict"] == "unprotected", "CARs are left out, so the data set is not safe")
        check([d["piece"] for d in deals_of(node, "set")] == [pieces[1]] * 2, deals_of(node, "set"))

        node.weir("rep", "update", "set", "--allowed-pieces", "", "--max-deals", 3)
        advance_until("the limit", lambda: "limit of 3" in status(node)["problem"]["message"]
                      and status(node)["activeDeals"] == 3, control(node))
        check(len(deals_of(node, "set")) == 3, deals_of(node, "set"))
        node.weir("rep", "update", "set", "--max-deals", 0)
        check(complete(node)["verdict"] == "safe", status(node))
        for wrong in ({"criteria": "!(filrep.slashd > 0)"}, {"criteria": "filrp.score > 1"}):
            check("criteria name" in post(f"{node.api.base}/replication/set", wrong)[1]["detail"], wrong)


def providers_download_by_piece_cid(folder: pathlib.Path) -> None:
    with running(folder, "--devnet") as node, serving(folder_handler(folder / "cars")) as server:
        prepared_set(node, 100_000)
        for car in node.weir("prep", "export", "set", "--for-deals", "-o", folder / "cars"):
            (folder / "cars" / f"{car['dataCid']}.car").rename(folder / "cars" / car["pieceCid"])
        for wrong in (f"{server}/a.car", server + "/{PIECECID}", "ftp://host/{PIECE_CID}"):
            check(post(f"{node.api.base}/replication", {"datasetId": "set", "urlTemplate": wrong})[0] == 400, wrong)
        node.weir("rep", "start", "--dataset-id", "set", "--min-replicas", 1, "--url-template", server + "/{PIECE_CID}")
        complete(node)
        check(not any(d["bytesServed"] for d in deals_of(node, "set")), "the node served the CARs itself")


def its_own_listener_is_no_other_server_and_risk_is_shown(folder: pathlib.Path) -> None:
    with running(folder, "--devnet") as node:
        prepared_set(node, 1000)
        node.weir("rep", "start", "--dataset-id", "set", "--min-replicas", 1, "--criteria", "id = f01001",
                  "--url-prefix", node.process.addresses["pieces"].replace("127.0.0.1", "localhost"))
        complete(node)
        control(node).post("/devnet/providers/f01001", {"faulty": True})
        advance_until("the risk", lambda: "at-risk" in weir(node.api, "rep", "status", "set", json_lines=False),
                      control(node), 1500)


def a_folder_is_taken_or_named_in_full(folder: pathlib.Path) -> None:
    with running(folder, "--devnet") as node:
        control(node).post("/devnet/providers/f01000", {"offline-deals": True})
        cars, made = node.sources / "cars", {}
        (cars / "more").mkdir(parents=True)
        for name in ('a, "b".CAR', "v2.car"):
            write_tree(folder / "in", {"f": name.encode() * 1000})
            made[name] = weir(None, "car", "create", folder / "in", "-o", cars / name)[0]["pieceCid"]
        inner = (cars / "v2.car").read_bytes()
        write_tree(cars, {"._v2.car": b"\0\5\26\7", "notes.txt": b"x", "v2.car": bytes.fromhex("0aa16776657273696f6e02")
                          + bytes(16) + struct.pack("<QQQ", 51, len(inner), 0) + inner})
        (cars / "link.car").symlink_to("v2.car")
        start = ("rep", "start", "--path", cars, "--min-replicas", 1, "--criteria")
        offline = node.weir(*start, "id = f01000", "--offline")[0]["id"]
        advance_until("the proposals", lambda: len(deals_of(node, offline, "proposed")) == 2, control(node), 1)
        rows = csv.DictReader(weir(node.api, "rep", "csv", offline, "--all", json_lines=False).splitlines())
        check({row["filename"]: row["piece_cid"] for row in rows} == made, "the names or the pieces of the files")
        shown = weir(node.api, "rep", "status", offline, json_lines=False)
        check(all(name in shown for name in ("skipped   4", "._v2.car", "notes.txt", "link.car", "more")), shown)
        check(complete(node, node.weir(*start, "id = f01001")[0]["id"])["activeDeals"] == 2, "the node serves both")


def outside_services_that_fail_stop_nothing_else(folder: pathlib.Path) -> None:
    jobs, pages = [], []

    def service(method: str, path: str, query: dict, _headers: object, body: bytes) -> tuple[int, dict, bytes]:
        if "page" in query:
            pages.append(int(query["page"]))
            listed = [{"id": 900 - pages[-1]}] if pages[-1] < 2 else []
            return (429, {}, b"") if pages == [0, 1] else (200, {}, json.dumps({"deals": listed}).encode())
        if method == "POST":
            jobs.append(json.loads(body)["carURL"]["url"])
            return (502, {}, b"") if len(jobs) == 1 else (200, {}, json.dumps({"id": f"job{len(jobs)}"}).encode())
        return 500, {}, b"getting storage request info: not found" if path.endswith("job2") else b"database is down"

    with serving(service) as server, running(folder, "--devnet", *config(
            folder, f'[replication_service]\nauctioneer = "{server}"\n[deal_tracking_service]\nexplorer = "{server}"')) as node:
        prepared_set(node, 1000)
        node.weir("rep", "start", "--dataset-id", "set", "--min-replicas", 1, "--auction")
        node.weir("deal", "track", "f01000")
        advance_until("the second auctions", lambda: len(jobs) == 4 and "database is down" in status(node)["problem"]["message"]
                      and 2 in pages, control(node), 60)
        check(len(set(jobs)) == 4, "a request that may have started a job was repeated with the same token")
        check(pages[:4] == [0, 1, 1, 2], f"the listing began again: {pages}")


if __name__ == "__main__":
    run_tests([small_cars_are_padded_after_approval, deals_are_limited_by_number_and_by_piece,
               providers_download_by_piece_cid, its_own_listener_is_no_other_server_and_risk_is_shown,
               a_folder_is_taken_or_named_in_full, outside_services_that_fail_stop_nothing_else])
