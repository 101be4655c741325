#!/usr/bin/env python3
"""A verdict rests on evidence: its dates, the risks with their alerts, and losses that only the node can see."""
import contextlib
import pathlib
import random
import shutil
import subprocess
from collections.abc import Callable, Iterator

from support.clients.ffs_tenant import Tenant
from support.datasets.services import advance_until, standalone_devnet
from support.harness import WEIR, Api, Process, Watch, check, devnet_node, run_tests, weir, write_tree
from support.node.faults import event
from support.polling import eventually
from support.warm.site import WARM, Site

DAY = 2880
EPOCH_MS = 30_000
PROVIDERS = [f"f0100{i}" for i in range(8)]


def data(seed: int, size: int = 60_000) -> bytes:
    return random.Random(seed).randbytes(size)


def content(api: Api, content_id: str) -> dict:
    return api.get(f"/api/v1/contents/{content_id}")


def add_safe(api: Api, watch: Watch, name: str, payload: bytes, copies: int = 2, **options: object) -> dict:
    weir(api, "bucket", "create", name, "--count", "1")
    made = api.upload(name, {"": payload}, bucket=name, copies=copies, **options)["id"]
    watch.wait_for(event("content.active", made))
    for deal in content(api, made)["deals"]:
        watch.wait_for(event("deal.checked", deal["uuid"]))
    return content(api, made)


def advance_to(api: Api, epoch: int) -> None:
    api.post("/api/v1/devnet/advance", {"epochs": epoch - api.get("/api/v1/node")["epoch"], "skip": True})


def step_until(api: Api, what: str, holds: Callable[[], object], epochs: int = 1) -> None:
    advance_until(what, holds, Api(api.base + "/api/v1"), epochs)


def set_providers(api: Api, setting: str, providers: list[str] = PROVIDERS) -> None:
    for provider in providers:
        weir(api, "devnet", "set", provider, setting)


def risk(kind: str, cause: str) -> Callable[[dict], bool]:
    return lambda e: e["kind"] == f"risk.{kind}" and e["fields"]["cause"] == cause


def alerts(api: Api) -> list[str]:
    return [e["kind"] for t in api.get("/api/v1/events", kind="alerts", **{"from": 0})["items"] for e in t["events"]]


def check_reported(node: Process, api: Api, cause: str, words: str) -> None:
    """The risk of the node's only content is in the alerts, the summary, the metrics and the log."""
    def reported() -> dict | None:
        found = api.get("/api/v1/summary")
        return found if found["attention"] and found["health"]["underReplicated"]["count"] == 1 else None

    summary = eventually(reported, "the summary")
    check(summary["verdict"] == "at-risk" and summary["safe"]["count"] == 0, f"summary: {summary}")
    check(any(words in item["problem"]["message"] for item in summary["attention"]), f"summary: {summary}")
    check("risk.raised" in alerts(api), f"alerts: {alerts(api)}")
    check(f'weir_risks{{cause="{cause}"}} 1' in api.request("GET", "/metrics", raw=True).decode(), "no metric")
    eventually(lambda: "Data is at risk" in node.tail(500), "the warning")


def spoil(files: list[pathlib.Path], marker: bytes) -> None:
    """Flips a bit of `marker` in each file that has it."""
    found = [path for path in files if path.is_file() and marker in path.read_bytes()]
    check(found, "no file has the bytes")
    for path in found:
        path.chmod(0o600)
        path.write_bytes(path.read_bytes().replace(marker, bytes([marker[0] ^ 1]) + marker[1:]))


def provider_files(folder: pathlib.Path) -> list[pathlib.Path]:
    return list((folder / "node" / "devnet").rglob("baga*"))


def every_verdict_has_its_dates(folder: pathlib.Path) -> None:
    with devnet_node(folder) as (_, api, watch):
        write_tree(folder / "source", {"a": data(1)})
        weir(api, "sync", folder / "source", "photos")
        weir(api, "bucket", "close", "global")
        watch.wait_for(event("content.active"))
        weir(api, "devnet", "clock", "still")
        stored = next(api.everything("/api/v1/contents"))
        genesis = api.get("/api/v1/node")["genesisTime"] * 1000
        end = genesis + max(d["end"] for d in stored["deals"]) * EPOCH_MS
        collection = next(api.everything("/api/v1/collections"))
        shown = [stored, collection, api.get(f"/api/v1/contents/{stored['id']}/explain"),
                 api.request("PATCH", f"/api/v1/contents/{stored['id']}", {"name": "b"}),
                 next(api.everything(f"/api/v1/collections/{collection['id']}/entries")), api.get("/api/v1/summary"),
                 weir(api, "status", "photos")[0], weir(api, "status", stored["id"])[0]]
        head = genesis + api.get("/api/v1/node")["epoch"] * EPOCH_MS
        for item in shown:
            check(item["verdict"] == "safe" and item["keptUntil"] == end and genesis < item["asOf"] <= head, f"{item}")
        check("kept until 20" in weir(api, "status", "photos", json_lines=False), "status has no date")


def a_blocked_renewal_is_at_risk_until_it_is_made(folder: pathlib.Path) -> None:
    with devnet_node(folder) as (node, api, watch):
        before = add_safe(api, watch, "tax", data(1))
        set_providers(api, "max-piece=256")
        advance_to(api, min(d["end"] for d in before["deals"]) - 20 * DAY)
        step_until(api, "a risk", lambda: content(api, before["id"])["verdict"] == "at-risk")
        watch.wait_for(risk("raised", "renewal"))
        check_reported(node, api, "renewal", "renewal is blocked")
        written = [e for _, e in watch.events() if e["subject"] == before["id"]]
        check(written[-1]["kind"] == "content.active", f"the risk wrote the content: {written}")

        set_providers(api, f"max-piece={1 << 30}")
        step_until(api, "the renewal", lambda: content(api, before["id"])["keptUntil"] > before["keptUntil"], 300)
        watch.wait_for(risk("cleared", "renewal"))
        step_until(api, "safety", lambda: api.get("/api/v1/summary")["verdict"] == "safe")


def a_slow_renewal_is_safe_until_it_is_overdue(folder: pathlib.Path) -> None:
    with devnet_node(folder) as (_, api, watch):
        tenant = Tenant(api)
        cid = tenant.stage(data(2))
        cold = {"enabled": True, "repFactor": 2, "renew": True, "renewThreshold": 21 * DAY,
                "dealStartOffset": 10 * DAY}
        tenant.done(tenant.push(cid, {"cold": cold}))
        end = min(d["end"] for d in tenant.cid(cid)["proposals"])
        set_providers(api, "never-seal=on")
        weir(api, "devnet", "clock", "still")
        advance_to(api, end - 20 * DAY)
        step_until(api, "successors", lambda: [d["state"] for d in tenant.cid(cid)["proposals"]].count("published") == 2)
        check(tenant.cid(cid)["verdict"] == "safe" and "risk.raised" not in alerts(api), f"{tenant.cid(cid)}")

        advance_to(api, end - 15 * DAY + 100)
        alert = watch.wait_for(risk("raised", "renewal"))
        shown = tenant.cid(cid)
        check(alert["owner"].startswith("ffs/"), f"alert: {alert}")
        check(shown["verdict"] == "at-risk" and "overdue" in shown["problem"]["message"], f"{shown}")


def warm_copies_are_at_risk_when_their_funds_run_out(folder: pathlib.Path) -> None:
    with devnet_node(folder, *WARM) as (_, api, watch):
        site = Site(api)
        site.deposit("0.35USDFC")
        stored = site.add("rented")
        site.await_safe(stored)
        account = site.account()
        genesis = api.get("/api/v1/node")["genesisTime"] * 1000
        check(content(api, stored["id"])["keptUntil"] == genesis + account["keptUntil"] * EPOCH_MS, f"{account}")
        site.net.advance(account["keptUntil"] - 30 * DAY - account["readAt"] + 10)
        watch.wait_for(risk("raised", "renewal"))
        shown = content(api, stored["id"])
        check(shown["verdict"] == "at-risk" and shown["problem"]["code"] == "insufficient-funds", f"{shown}")
        check(shown["keptUntil"] - shown["asOf"] >= 14 * DAY * EPOCH_MS, f"the alert is late: {shown}")


@contextlib.contextmanager
def running(node: Process, **environment: str) -> Iterator[tuple[Api, Watch]]:
    watch = Watch()
    try:
        check(node.start(**environment).wait_ready(), node.tail())
        api = Api(node.addresses["api"])
        watch.attach(api)
        yield api, watch
        watch.close()
        node.stop()
    finally:
        node.kill()


def an_old_head_is_a_risk_and_a_weekend_is_none(folder: pathlib.Path) -> None:
    (folder / "node").mkdir()
    with standalone_devnet(folder) as devnet:
        node = Process("node", folder / "node", [
            "node", "--data", folder / "node", "--api", "127.0.0.1:0", "--gateway", "127.0.0.1:0",
            "--pieces", "127.0.0.1:0", "--chain", devnet.addresses["rpc"]])
        with running(node) as (api, watch):
            address = api.post("/api/v1/wallets", {"name": "main"})["addr"]
            Api(devnet.addresses["control"]).post("/devnet/fund", {"address": address, "amount": "10 FIL"})
            stored = add_safe(api, watch, "report", data(4))
        with running(node, WEIR_DEVNET_CLOCK_OFFSET="3d") as (api, _):
            check(content(api, stored["id"])["verdict"] == "safe", "a start after a weekend is at risk")
            seen = weir(api, "status", "report", "--wait")[0]
            check(seen["asOf"] >= stored["asOf"] + 3 * DAY * EPOCH_MS, f"the offset does not move the head: {seen}")
            check(not alerts(api), f"alerts: {alerts(api)}")
    with running(node, WEIR_DEVNET_CLOCK_OFFSET="5d") as (api, watch):
        waiting = subprocess.Popen([WEIR, "status", "report", "--wait", "--api", api.base], stdout=subprocess.DEVNULL,
                                   stderr=subprocess.DEVNULL)
        try:
            eventually(lambda: content(api, stored["id"])["verdict"] == "at-risk", "the risk")
            shown = content(api, stored["id"])
            check(shown["problem"]["code"] == "out-of-sync" and shown["asOf"] >= seen["asOf"], f"{shown}")
            check(not alerts(api), "the alert has no grace period")
            watch.wait_for(risk("raised", "chain"))
            check_reported(node, api, "chain", "over a day")
            check(waiting.poll() is None, "status --wait has ended")
        finally:
            waiting.kill()
            waiting.wait()
    with running(node) as (api, _):  # the last head was seen with a clock that was three days ahead
        eventually(lambda: content(api, stored["id"])["verdict"] == "at-risk", "a head from the future to be no evidence")


def a_failed_read_starts_a_check_of_the_block_that_failed(folder: pathlib.Path) -> None:
    with devnet_node(folder) as (node, api, watch):
        payload = data(5, 12 << 20)
        stored = add_safe(api, watch, "film", payload)
        weir(api, "offload", "film")
        watch.wait_until_offloaded(folder)
        weir(api, "devnet", "clock", "still")
        intact = {path: path.read_bytes() for path in provider_files(folder) if path.is_file()}
        spoil(list(intact), payload[7_000_000:7_000_040])
        weir(api, "get", "film", "-o", folder / "out", expect=1)
        watch.wait_for(risk("raised", "retrieval"))
        check("retrieval check" in content(api, stored["id"])["problem"]["message"], "the verdict has no cause")
        check_reported(node, api, "retrieval", "retrieval check")

        for path, held in intact.items():
            path.write_bytes(held)
        weir(api, "get", "film", "-o", folder / "again")
        watch.wait_for(risk("cleared", "retrieval"))
        eventually(lambda: content(api, stored["id"])["verdict"] == "safe", "safety")


def a_damaged_only_copy_is_lost_and_no_provider_is_blamed(folder: pathlib.Path) -> None:
    with devnet_node(folder) as (_, api, watch):
        set_providers(api, "queued=on")
        weir(api, "devnet", "clock", "still")
        damaged, intact = (api.upload(name, {"": data(i)})["id"] for i, name in enumerate(("damaged", "intact")))
        weir(api, "bucket", "close", "global")
        step_until(api, "proposals", lambda: content(api, damaged)["state"] == "proposed")
        spoil(list((folder / "node" / "pieces").iterdir()), data(0)[5000:5040])
        weir(api, "get", damaged, "-o", folder / "out", expect=1)
        watch.wait_for(event("content.lost", damaged))
        check(content(api, damaged)["verdict"] == "lost", f"{content(api, damaged)}")
        check(content(api, intact)["verdict"] == "in-progress", f"{content(api, intact)}")
        blamed = [p["id"] for p in api.everything("/api/v1/providers") if p["dealsFailed"]]
        check(not blamed, f"blamed: {blamed}")


def an_offloaded_content_is_lost_when_its_returned_piece_is_damaged(folder: pathlib.Path) -> None:
    with devnet_node(folder) as (_, api, watch):
        stored = add_safe(api, watch, "tax", data(1))
        weir(api, "offload", "tax")
        watch.wait_until_offloaded(folder)
        set_providers(api, "max-piece=256")  # so the node fetches the piece for a repair that it cannot make
        api.post("/api/v1/devnet/slash", {"deal": stored["deals"][0]["id"]})
        step_until(api, "the piece", lambda: api.get("/api/v1/pieces")["items"][0]["local"], 5)
        api.post("/api/v1/devnet/slash", {"deal": stored["deals"][1]["id"]})
        step_until(api, "the end", lambda: not api.get("/api/v1/deals", state="active")["items"], 5)
        spoil(list((folder / "node" / "pieces").iterdir()), data(1)[5000:5040])
        api.post("/api/v1/store/check", {"repair": True})
        step_until(api, "the loss", lambda: content(api, stored["id"])["verdict"] == "lost", 20)
        watch.wait_for(event("content.lost", stored["id"]))


def a_local_content_is_lost_when_it_is_damaged_after_its_last_deal(folder: pathlib.Path) -> None:
    with devnet_node(folder) as (_, api, watch):
        stored = add_safe(api, watch, "tax", data(1))
        set_providers(api, "max-piece=256")  # so no deal is replaced
        for deal in stored["deals"]:
            api.post("/api/v1/devnet/slash", {"deal": deal["id"]})
        step_until(api, "the end", lambda: not api.get("/api/v1/deals", state="active")["items"], 5)
        spoil(list((folder / "node" / "pieces").iterdir()), data(1)[5000:5040])
        api.post("/api/v1/store/check", {"repair": True})
        step_until(api, "the loss", lambda: content(api, stored["id"])["verdict"] == "lost", 20)
        watch.wait_for(event("content.lost", stored["id"]))
        weir(api, "rm", stored["id"])
        step_until(api, "an empty attention list", lambda: not api.get("/api/v1/summary")["attention"], 1)


def replicate(api: Api, source: pathlib.Path, *options: str) -> None:
    write_tree(source, {f"f{i}": data(i, 700_000) for i in range(4)})
    weir(api, "prep", "start", "--name", "survey", "--path", source, "--deal-size", "2MiB", "--watch", *options)
    weir(api, "rep", "start", "--dataset-id", "survey", "--min-replicas", "1", "--allow-padding")
    weir(api, "status", "survey", "--wait")


def a_data_set_is_lost_while_neither_its_source_nor_a_deal_has_it(folder: pathlib.Path) -> None:
    (folder / "data").mkdir()
    with devnet_node(folder, "--reference-root", folder / "data") as (_, api, watch):
        replicate(api, folder / "data" / "survey", "--no-store")
        step_until(api, "the CARs go", lambda: not any(p["local"] for p in api.everything("/api/v1/pieces")
                                                       if p["payloadSize"] > 100_000))
        weir(api, "rep", "pause", "survey")  # so the deal maker does not read the source
        shutil.move(folder / "data" / "survey", folder / "away")
        for deal in api.everything("/api/v1/deals"):
            api.post("/api/v1/devnet/slash", {"deal": deal["id"]})
        step_until(api, "the loss", lambda: api.get("/api/v1/datasets/survey")["verdict"] == "lost", 5)
        watch.wait_for(event("content.lost"))
        weir(api, "status", "survey", "--wait", expect=1)

        shutil.move(folder / "away", folder / "data" / "survey")
        step_until(api, "the source", lambda: api.get("/api/v1/datasets/survey")["verdict"] == "at-risk", 20)


def a_failed_read_of_a_data_set_starts_a_check_of_the_range_that_failed(folder: pathlib.Path) -> None:
    (folder / "data").mkdir()
    with devnet_node(folder, "--reference-root", folder / "data") as (_, api, watch):
        replicate(api, folder / "data" / "survey")
        weir(api, "devnet", "clock", "still")
        spoil(provider_files(folder), data(1, 700_000)[5000:5040])
        weir(api, "get", "survey/f1", "--from", "provider", "-o", folder / "out", expect=1)
        watch.wait_for(risk("raised", "retrieval"))
        check(api.get("/api/v1/datasets/survey")["verdict"] == "at-risk", "the data set is not at risk")


def a_damaged_car_without_a_deal_is_lost_until_its_source_is_back(folder: pathlib.Path) -> None:
    write_tree(folder / "data" / "survey", {"file": data(1)})
    with devnet_node(folder, "--reference-root", folder / "data") as (_, api, _):
        weir(api, "prep", "start", "--name", "survey", "--path", folder / "data" / "survey", "--deal-size", "2MiB", "--watch")
        shutil.move(folder / "data" / "survey", folder / "away")
        spoil(list((folder / "node" / "pieces").iterdir()), data(1)[5000:5040])
        api.post("/api/v1/store/check", {"repair": True})
        eventually(lambda: api.get("/api/v1/datasets/survey")["verdict"] == "lost", "the loss")

        shutil.move(folder / "away", folder / "data" / "survey")
        step_until(api, "the repair", lambda: api.get("/api/v1/datasets/survey")["verdict"] == "unprotected", 20)


def verify_checks_every_piece_of_a_data_set_and_of_a_split_file(folder: pathlib.Path) -> None:
    (folder / "data").mkdir()
    with devnet_node(folder, "--reference-root", folder / "data", "--max-piece", "2MiB") as (_, api, _watch):
        replicate(api, folder / "data" / "survey")
        write_tree(folder / "films", {"long": data(9, 5 << 20)})
        weir(api, "sync", folder / "films", "films")
        weir(api, "bucket", "close", "global")
        weir(api, "status", "films", "--wait")
        weir(api, "devnet", "clock", "still")
        last_car = list(api.everything("/api/v1/datasets/survey/generations"))[-1]["pieceCid"]
        split = max(api.everything("/api/v1/contents"), key=lambda c: c["size"])
        for name, source, piece in (("survey", folder / "data" / "survey", last_car),
                                    ("films", folder / "films", split["pieces"][1])):
            weir(api, "verify", name, source)
            for path in provider_files(folder):
                if piece in path.name:
                    path.chmod(0o600)
                    path.write_bytes(bytes(path.stat().st_size))
            found = weir(api, "verify", name, source, expect=1)[0]
            check(found["difference"] == "unreadable" and piece in found["detail"], f"{name}: {found}")


def a_check_of_a_data_set_verifies_more_than_the_first_block(folder: pathlib.Path) -> None:
    (folder / "data").mkdir()
    with devnet_node(folder, "--reference-root", folder / "data") as (_, api, watch):
        replicate(api, folder / "data" / "survey")
        weir(api, "devnet", "clock", "still")
        weir(api, "verify", "survey", folder / "data" / "survey")
        car = next(api.everything("/api/v1/datasets/survey/generations"))
        for path in provider_files(folder):
            if car["pieceCid"] in path.name:
                damaged = bytearray(path.read_bytes())
                damaged[len(damaged.rstrip(b"\0")) - 10] ^= 1  # in the last block
                path.chmod(0o600)
                path.write_bytes(damaged)
        found = weir(api, "verify", "survey", folder / "data" / "survey", expect=1)[0]
        check(found["difference"] == "unreadable" and car["pieceCid"] in found["detail"], str(found))
        watch.wait_for(event("risk.raised", car["pieceCid"]))


if __name__ == "__main__":
    run_tests([a_local_content_is_lost_when_it_is_damaged_after_its_last_deal,
               every_verdict_has_its_dates, a_check_of_a_data_set_verifies_more_than_the_first_block,
               a_blocked_renewal_is_at_risk_until_it_is_made,
               a_slow_renewal_is_safe_until_it_is_overdue, warm_copies_are_at_risk_when_their_funds_run_out,
               an_old_head_is_a_risk_and_a_weekend_is_none, a_failed_read_starts_a_check_of_the_block_that_failed,
               a_damaged_only_copy_is_lost_and_no_provider_is_blamed,
               a_data_set_is_lost_while_neither_its_source_nor_a_deal_has_it,
               a_failed_read_of_a_data_set_starts_a_check_of_the_range_that_failed,
               an_offloaded_content_is_lost_when_its_returned_piece_is_damaged,
               a_damaged_car_without_a_deal_is_lost_until_its_source_is_back,
               verify_checks_every_piece_of_a_data_set_and_of_a_split_file])
