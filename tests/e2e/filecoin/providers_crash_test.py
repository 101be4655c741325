#!/usr/bin/env python3
"""The node dies after each durable step of provider settings, single deals, tracking, checks and transfers."""
import base64
import contextlib
import http.client
import pathlib
import urllib.parse
from collections.abc import Callable

from support.clients.estuary import Estuary
from support.datasets.node import Node, running, until
from support.datasets.services import advance_until, control
from support.harness import CRASHED, check, run_tests, weir, write_tree

CLIENTS = "/api/v1/tracked-clients"


def crash(node: Node, point: str, action: Callable[[], object]) -> None:
    if node.start(WEIR_CRASH_AT=point):
        with contextlib.suppress(OSError, http.client.HTTPException):
            action()
    check(node.process.wait_exit() == CRASHED, f"{point} was not reached: {node.process.tail()}")
    check(node.start(), node.process.tail())


def deals(node: Node) -> list[dict]:
    return list(node.api.everything("/api/v1/deals"))


def await_provider(node: Node) -> None:
    until("the provider", lambda: any(p["id"] == "f01000" for p in node.api.everything("/api/v1/providers")), node)


def store(node: Node) -> None:
    node.api.upload("a", {"a": b"a" * 1000}, copies=1)
    node.weir("bucket", "close", "global")


def a_committed_setting_survives(folder: pathlib.Path) -> None:
    with running(folder, "--devnet") as node:
        await_provider(node)
        crash(node, "provider.country_set", lambda: node.api.request("PATCH", "/api/v1/providers/f01000", {"country": "SE"}))
        check(node.api.get("/api/v1/providers/f01000")["country"] == "SE", "the country is lost")

        crash(node, "client.tracked", lambda: node.api.post(CLIENTS, {"client": "f01000"}))
        until("the first pass", lambda: node.api.get(CLIENTS)["items"][0]["lastHeight"] >= 0, node)
        crash(node, "client.untracked", lambda: node.api.request("DELETE", f"{CLIENTS}/f01000"))
        check(node.api.get(CLIENTS)["items"] == [], "the client is still tracked")

        token = node.api.post("/api/v1/users", {"name": "root", "admin": True})["token"]
        key = base64.b64encode(b"\x08\x01\x12\x20" + bytes(32)).decode()
        form = urllib.parse.urlencode({"pubKey": key, "addresses": "/ip4/127.0.0.1/tcp/1"}).encode()

        def admin(route: str, *body: bytes) -> object:
            return Estuary(node.api.base, token)(route, *body)

        crash(node, "provider.server_added", lambda: admin("POST /admin/autoretrieve/init", form))
        check(len(admin("GET /admin/autoretrieve/list")) == 1, "the server is lost")
        server = admin("POST /admin/autoretrieve/init", form)
        crash(node, "provider.server_seen", lambda: Estuary(node.api.base, server["token"])("POST /autoretrieve/heartbeat"))
        check(max(s["lastConnection"] for s in admin("GET /admin/autoretrieve/list")) > server["lastConnection"],
              "the heartbeat is lost")


def a_single_deal_is_made_once(folder: pathlib.Path) -> None:
    write_tree(folder / "data", {"b": b"b" * 100_000})
    car = weir(None, "car", "create", folder / "data", "-o", folder / "b.car")[0]
    (folder / "key").write_text("11" * 32)
    request = {"keyPath": str(folder / "key"), "verified": False, "offline": True, "provider": "f01000",
               "pieceSize": car["pieceSize"], "pieceCid": car["pieceCid"], "dataCid": car["root"]}
    with running(folder, "--devnet") as node:
        await_provider(node)
        crash(node, "proposal.key_imported", lambda: node.api.post("/api/v1/deals", request))
        check(deals(node) == [], "a deal was made without its record")
        wallet = next(w["addr"] for w in node.api.get("/api/v1/wallets")["items"] if not w["isDefault"])
        control(node).post("/devnet/fund", {"address": wallet, "amount": "10 FIL"})
        control(node).post("/devnet/providers/f01000", {"offline-deals": "on"})
        crash(node, "proposal.committed", lambda: node.api.post("/api/v1/deals", request))
        advance_until("the proposal", lambda: any(d["state"] == "proposed" for d in deals(node)), control(node), 1)
        check([d["provider"] for d in deals(node)] == ["f01000"], deals(node))


def an_approval_a_transfer_and_a_check_stay_recorded(folder: pathlib.Path) -> None:
    with running(folder, "--devnet", "--devnet-profile", "real", "--providers", "f01000") as node:
        control(node).post("/devnet/providers/f01000", {"min-piece": "1048576"})
        check(node.start(), node.process.tail())  # it asks again at its start
        until("the ask", lambda: any(p["id"] == "f01000" and p["minPiece"] == 1048576
                                     for p in node.api.everything("/api/v1/providers")), node)
        store(node)

        def unapproved() -> list[str]:
            return [p["cid"] for p in node.api.everything("/api/v1/pieces") if p["problem"]["code"] == "needs-approval"]

        until("the need for an approval", unapproved, node)
        piece = unapproved()[0]
        check(node.start(WEIR_CRASH_AT="provider.approved"), node.process.tail())
        with contextlib.suppress(OSError, http.client.HTTPException):
            node.api.post(f"/api/v1/pieces/{piece}/approve", {})
        for point in ("transfer.counted", "check.recorded"):
            check(node.process.wait_exit() == CRASHED, f"no crash before {point}: {node.process.tail()}")
            node.start(WEIR_CRASH_AT=point)
        check(node.process.wait_exit() == CRASHED and node.start(), node.process.tail())
        found = [(d["state"], d["checkedAt"] > 0, d["checkProblem"]["code"], d["bytesServed"] > 0) for d in deals(node)]
        check(found == [("active", True, "none", True)], deals(node))


def an_abandoned_transfer_stays_abandoned(folder: pathlib.Path) -> None:
    with running(folder, "--devnet", "--providers", "f01000", WEIR_CRASH_AT="transfer.abandoned") as node:
        control(node).post("/devnet/clock", {"mode": "still"})
        control(node).post("/devnet/providers/f01000", {"queued": "on"})
        store(node)
        advance_until("the proposal", lambda: any(d["state"] == "proposed" for d in deals(node)), control(node), 1)
        stalled = deals(node)[0]["uuid"]
        for _ in range(14):  # longer than a download may stall
            control(node).post("/devnet/advance", {"epochs": 10})
        check(node.process.wait_exit() == CRASHED and node.start(), node.process.tail())
        deal = node.api.get(f"/api/v1/deals/{stalled}")
        check(deal["state"] == "failed" and deal["transferStalled"], deal)


if __name__ == "__main__":
    run_tests([a_committed_setting_survives, a_single_deal_is_made_once, an_approval_a_transfer_and_a_check_stay_recorded,
               an_abandoned_transfer_stays_abandoned])
