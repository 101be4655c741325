#!/usr/bin/env python3
"""Replication of data sets and CAR files, single and offline deals, tracking and auctions, on the devnet."""
import csv
import json
import pathlib
import random
import shutil

from support.datasets.node import fetch, running, snapshot, until
from support.datasets.replications import complete, prepared, status
from support.datasets.services import advance_until, config, control, deals_of, folder_handler, post, serving
from support.harness import check, run_tests, weir, write_tree

THREE = "provider in (f01000, f01001, f01002)"


def a_replication_follows_its_criteria_and_is_updated_repaired_and_removed(folder: pathlib.Path) -> None:
    with running(folder, "--devnet") as node:
        made = prepared(node)
        code, started = post(f"{node.api.base}/replication", {
            "datasetId": made["id"], "minReplicas": 2, "criteria": f"{THREE} && success_rate > 0.5"})
        check(code == 200, started)
        route = f"/replication/{started['id']}"
        check(post(f"{node.api.base}/replication", {"datasetId": "set"})[1]["code"] == "already-exists", "a second one")
        node.weir("replication", "status", started["id"], "--watch")
        total = made["generations"] + 1
        listed = node.api.get("/replications")[0]
        check((listed["status"], listed["replicationFactor"], listed["replicationCompleted"], listed["replicationTotal"],
               listed["replicationInProgress"]) == ("completed", 2, total, total, 0), listed)
        details = node.api.get(route)["replicationDetails"]
        check(details[0]["generationRequestId"] == f"{made['id']}.0" and details[-1]["dataCid"] == made["index"], details)
        check(all(len(car["deals"]) == 2 and all(
            d["state"] == "active" and d["provider"] in THREE and d["dealId"] and d["proposalCid"]
            and 0 < d["activation"] < d["expiration"] for d in car["deals"]) for car in details), details)
        check(fetch(f"{control(node).base}/cid/{made['index']}")[0] == 404, "a private index was announced to IPNI")

        node.weir("rep", "pause", "set")
        node.weir("rep", "update", "set", "--minReplicas", 3)
        control(node).post("/devnet/advance", {"epochs": 20})
        check(len(deals_of(node, "set")) == 2 * total, "a paused replication made deals")
        node.api.post(route, {"state": "active"})
        complete(node)
        check(len(deals_of(node, "set")) == len(deals_of(node, "set", "active")) == 3 * total, "3 deals for each CAR")

        node.weir("rep", "update", "set", "--min-replicas", 4)
        until("too few providers", lambda: "3 of 4" in status(node)["problem"]["message"], node)
        node.weir("rep", "update", "set", "--min-replicas", 3, "--criteria", "")
        slashed = deals_of(node, "set")[0]
        control(node).post("/devnet/slash", {"deal": slashed["id"]})
        advance_until("the repair", lambda: deals_of(node, "set", "slashed")
                      and len(deals_of(node, "set", "active")) == 3 * total, control(node))
        check(len(deals_of(node, "set")) == 3 * total + 1, "the new criteria were applied with the old number of replicas")
        node.weir("rep", "remove", "set")
        check(node.weir("rep", "list") == [], "it is still listed")
        until("no copies are wanted", lambda: not any(c["copies"] for c in node.api.everything("/api/v1/contents")), node)
        check(node.weir("rep", "start", "--dataset-id", "set", "--min-replicas", 3, "--watch")[0]["activeDeals"] == 3 * total,
              "a new replication counts the deals that exist")


def deals_are_renewed_before_they_end(folder: pathlib.Path) -> None:
    with running(folder, "--devnet") as node:
        prepared(node, "set", 1000)
        node.weir("rep", "start", "--dataset-id", "set", "--min-replicas", 1, "--criteria", "id = f01000",
                  "--duration", "180d", "--watch")
        first = {d["uuid"] for d in deals_of(node, "set")}
        for _ in range(11):
            control(node).post("/devnet/advance", {"epochs": 15 * 2880})
        advance_until("the renewals", lambda: {d["replaces"] for d in deals_of(node, "set", "active")} >= first, control(node))
        check(len(deals_of(node, "set")) == 2 * len(first), deals_of(node, "set"))


def providers_are_limited_and_backed_off(folder: pathlib.Path) -> None:
    with running(folder, "--devnet") as node:
        devnet = control(node)
        devnet.post("/devnet/clock", {"mode": "still"})
        devnet.post("/devnet/providers/f01000", {"refuse": "not today"})
        prepared(node)
        node.weir("rep", "start", "--dataset-id", "set", "--min-replicas", 1, "--criteria", "id = f01000", "--max-pending", 1)
        advance_until("three rejections", lambda: len(deals_of(node, "set", "rejected")) >= 3, devnet, 40)
        times = sorted(d["createdAt"] for d in deals_of(node, "set"))
        check(times[1] - times[0] >= 240 and times[2] - times[1] >= 480, f"no exponential back-off: {times}")

        node.weir("rep", "update", "set", "--criteria", "id = f01001", "--max-bytes-per-day", "512KiB")
        advance_until("two active deals", lambda: len(deals_of(node, "set", "active")) == 2, devnet)
        one, two = sorted((d for d in deals_of(node, "set") if d["provider"] == "f01001"), key=lambda d: d["createdAt"])
        check(two["createdAt"] >= one["sectorStart"], "two deals were pending at once")
        until("the daily limit", lambda: "limit" in status(node)["problem"]["message"], node)
        devnet.post("/devnet/advance", {"epochs": 2880})
        advance_until("the next day's deal", lambda: len(deals_of(node, "set", "active")) > 2, devnet, 20)


def the_budget_stops_a_replication(folder: pathlib.Path) -> None:
    with running(folder, "--devnet", "--budget", "1attoFIL/30d") as node:
        prepared(node)
        node.weir("rep", "start", "--dataset-id", "set", "--min-replicas", 1, "--criteria", "price > 0")
        until("the budget", lambda: status(node)["problem"]["code"] == "over-budget", node)
        check(deals_of(node, "set") == [], "deals over the budget")


def car_files_are_checked_and_replicated_offline(folder: pathlib.Path) -> None:
    with running(folder, "--devnet") as node:
        devnet = control(node)
        devnet.post("/devnet/clock", {"mode": "still"})
        devnet.post("/devnet/providers/f01000", {"offline-deals": True})
        prepared(node)
        cars = node.weir("prep", "export", "set", "-o", node.sources / "cars")
        node.weir("prep", "remove", "set")
        first = node.sources / "cars" / f"{cars[0]['dataCid']}.car"
        (node.sources / "bad.car").write_bytes(first.read_bytes()[:-1])
        for options, word in [((first, "--piece-cid", cars[1]["pieceCid"]), cars[0]["pieceCid"]),
                              ((first, "--piece-size", "1KiB"), "too small"), ((node.sources / "bad.car",), "bad.car")]:
            failed = node.weir("rep", "start", "--path", *options, "--watch", expect=1)[0]
            check(failed["state"] == "failed" and word in failed["problem"]["message"], failed)
        check(post(f"{node.api.base}/replication", {"path": str(folder)})[0] == 403, "a path outside of the roots")

        offline = node.weir("rep", "start", "--path", first.parent, "--piece-size", "256KiB", "--offline",
                            "--min-replicas", 1, "--criteria", "id = f01000")[0]["id"]
        advance_until("the proposals", lambda: len(deals_of(node, offline, "proposed")) == len(cars), devnet, 1)
        devnet.post("/devnet/advance", {"epochs": 300})  # longer than a download may stall
        rows = list(csv.DictReader(weir(node.api, "rep", "csv", offline, "--provider", "f01000", json_lines=False).splitlines()))
        check({row["piece_cid"] for row in rows} == {car["pieceCid"] for car in cars}, rows)
        for row in rows:
            node.weir("devnet", "import", row["provider"], row["piece_cid"], first.parent / row["filename"])
        complete(node, offline)
        devnet.post("/devnet/clock", {"mode": "automatic"})
        online = node.api.post("/replication", {"path": str(first), "minReplicas": 2, "criteria": THREE})["id"]
        complete(node, online)
        check({d["provider"] for d in deals_of(node, online)} == {"f01001", "f01002"}, "two live deals with one provider")


def single_deals_are_made_and_any_client_is_tracked(folder: pathlib.Path) -> None:
    with running(folder, "--devnet") as node, serving(folder_handler(folder / "cars")) as server:
        devnet, url = control(node), f"{node.api.base}/deal"
        write_tree(folder / "other", {"b.bin": random.Random(2).randbytes(100_000)})
        (folder / "cars").mkdir()
        car = weir(None, "car", "create", folder / "other", "-o", folder / "cars/b.car")[0]
        (folder / "key").write_text("11" * 32 + "\n")
        request = {"keyPath": str(folder / "key"), "verified": False, "url": f"{server}/b.car", "provider": "f01000",
                   "pieceSize": car["pieceSize"], "pieceCid": car["pieceCid"], "dataCid": car["root"]}
        code, answer = post(url, {**request, "pieceSize": 2 * car["pieceSize"]})  # a claim that fails leaves no trace
        check(code >= 400 and answer["code"] == "insufficient-funds", answer)
        wallet = next(w["addr"] for w in node.api.get("/api/v1/wallets")["items"] if not w["isDefault"])
        devnet.post("/devnet/fund", {"address": wallet, "amount": "10 FIL"})
        code, answer = post(url, {**request, "wallet": wallet})
        check(code == 200 and answer["proposalCid"].startswith("bafy"), answer)
        deal = f"/api/v1/deals/{answer['dealUuid']}"
        advance_until("the deal", lambda: node.api.get(deal)["state"] == "active", devnet)
        check(post(url, request)[1]["code"] == "already-exists", "a second live deal with the provider")
        devnet.post("/devnet/providers/f01001", {"refuse": "not today"})
        check("not today" in post(url, {**request, "provider": "f01001"})[1]["detail"], "the provider's reason")
        check(post(url, {**request, "provider": "f09999"})[0] >= 400, "an unknown provider")

        tenant = node.api.post("/api/v1/ffs/instances", {})["token"]
        for body in (request, {**request, "keyPath": None, "wallet": wallet, "carSize": 1000}):
            check(post(url, body, Authorization=f"Bearer {tenant}")[0] == 403, f"a tenant may send {body}")

        node.weir("deal", "track", wallet)
        listed = node.weir("deal", "tracked", wallet)
        check([(d["dealId"], d["state"], d["pieceCid"]) for d in listed]
              == [(node.api.get(deal)["id"], "active", car["pieceCid"])], f"the explorer's deals: {listed}")
        prepared(node)
        own = node.weir("prep", "cars", "set")[0]
        check(node.start(), node.process.tail())
        node.weir("deal", "propose", "--provider", "f01002", "--piece-cid", own["pieceCid"], "--wallet", wallet)
        control(node).post("/devnet/slash", {"deal": listed[0]["dealId"]})
        advance_until("the chain's events", lambda: [(d["state"], "datasetId" in d) for d in node.weir("deal", "tracked", wallet)]
                      == [("slashed", False), ("active", True)], control(node))
        check(fetch(f"{control(node).base}/cid/{own['dataCid']}")[0] == 404, "a CAR of a private data set was announced")
        node.weir("deal", "untrack", wallet)
        check(node.weir("deal", "clients") == [] and node.weir("rep", "list") == [], "something is left")


def an_auctioneer_makes_the_deals(folder: pathlib.Path) -> None:
    with running(folder, "--devnet") as node:
        made = prepared(node)
        source = snapshot(node.sources / "set")
        node.weir("rep", "start", "--dataset-id", "set", "--min-replicas", 2, "--auction")
        complete(node)
        deals = deals_of(node, "set")
        check(len(deals) == 2 * (made["generations"] + 1) and all(d["imported"] for d in deals), deals)
        shutil.rmtree(node.sources / "set")
        check(node.retrieved("set", "--provider", deals[0]["provider"]) == source, "the auctioned data differs")


def an_auctioneer_is_checked_against_the_chain(folder: pathlib.Path) -> None:
    urls, state = [], {"code": "DealMaking", "deals": []}

    def auctioneer(method: str, path: str, _query: object, headers: dict, body: bytes) -> tuple[int, dict, bytes]:
        if headers["Authorization"] != "Bearer secret":
            return 401, {}, b""
        if method == "POST" and path == "/auction-data":
            urls.append(json.loads(body)["carURL"]["url"])
            return 200, {}, json.dumps({"id": f"job-{len(urls)}"}).encode()
        return 200, {}, json.dumps({"request": {"status_code": state["code"]}, "deals": state["deals"]}).encode()

    (folder / "token").write_text("secret\n")
    with serving(auctioneer) as server, running(folder, "--devnet", *config(
            folder, f'[replication_service]\nauctioneer = "{server}"\nauctioneer_token_file = "{folder}/token"')) as node:
        prepared(node, "other", 1000)
        node.weir("rep", "start", "--dataset-id", "other", "--min-replicas", 1, "--watch")
        prepared(node, "set", 2000)
        node.weir("rep", "start", "--dataset-id", "set", "--min-replicas", 1, "--auction")
        until("the requests", lambda: len(urls) == 2, node)
        check(fetch(urls[0])[0] == 200 and fetch(urls[0][:-1])[0] == 401, "the token in the URL")
        state.update(code="Success", deals=[{"deal_id": deals_of(node, "other")[0]["id"]}, {"deal_id": 999}])
        advance_until("the end of the auctions", lambda: "0 of 1" in status(node)["problem"]["message"]
                      and fetch(urls[0])[0] == 401, control(node))
        check(deals_of(node, "set") == [], "a deal for another piece was adopted")


if __name__ == "__main__":
    run_tests([a_replication_follows_its_criteria_and_is_updated_repaired_and_removed, deals_are_renewed_before_they_end,
               providers_are_limited_and_backed_off, the_budget_stops_a_replication,
               car_files_are_checked_and_replicated_offline, single_deals_are_made_and_any_client_is_tracked,
               an_auctioneer_makes_the_deals, an_auctioneer_is_checked_against_the_chain])
