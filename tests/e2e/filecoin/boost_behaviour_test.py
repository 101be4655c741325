#!/usr/bin/env python3
"""Providers that behave as Boost does, and what the node says before deals that cannot be made."""
import pathlib
import subprocess

from support.datasets.node import Node, running, until
from support.datasets.services import advance_until, control
from support.harness import DEADLINE, WEIR, check, run_tests

BOOST = "f01006"


def deals(node: Node) -> list[dict]:
    return list(node.api.everything("/api/v1/deals"))


def store_with_boost(node: Node, **settings: str) -> None:
    control(node).post("/devnet/clock", {"mode": "still"})
    control(node).post(f"/devnet/providers/{BOOST}", {"price": "1", **settings})
    check(node.start(), node.process.tail())  # it asks again at its start
    control(node).post("/devnet/clock", {"mode": "still"})
    until("the ask", lambda: any(p["id"] == BOOST and p["price"] == "1" for p in node.api.everything("/api/v1/providers")), node)
    (node.sources / "a").write_bytes(bytes(range(256)) * 400)
    node.weir("add", node.sources / "a", "--copies", 1)
    node.weir("bucket", "close", "global")
    advance_until("the proposal", lambda: [d for d in deals(node) if d["state"] != "intended"], control(node), 1)
    check([d["provider"] for d in deals(node)] == [BOOST], deals(node))


def wait_and_resume(node: Node, setting: str, words: str) -> None:
    advance_until("the delay", lambda: words in deals(node)[0]["problem"]["message"], control(node))
    for _ in range(14):  # longer than a download may stall
        control(node).post("/devnet/advance", {"epochs": 10})
    control(node).post(f"/devnet/providers/{BOOST}", {setting: "off"})
    advance_until("the deal", lambda: deals(node)[0]["state"] == "active", control(node))
    check([(d["provider"], d["problem"]["code"]) for d in deals(node)] == [(BOOST, "none")], deals(node))


def a_paused_deal_is_not_replaced(folder: pathlib.Path) -> None:
    with running(folder, "--devnet") as node:
        control(node).post("/devnet/advance", {"epochs": 10})
        store_with_boost(node, paused="on", **{"ask-expiry": "1"})
        wait_and_resume(node, "paused", "has paused the deal")


def a_queued_download_is_not_given_up(folder: pathlib.Path) -> None:
    with running(folder, "--devnet") as node:
        store_with_boost(node, queued="on")
        wait_and_resume(node, "queued", "provider's queue")


def estimates_and_uploads_know_who_is_eligible(folder: pathlib.Path) -> None:
    with running(folder, "--devnet") as node:
        priced = [p["id"] for p in node.weir("estimate", "--size", "1GiB")[0]["providers"]]
        node.weir("api", "providers.profile.change", priced[0], "--suspended", "--reason", "maintenance")
        check(priced[0] not in [p["id"] for p in node.weir("estimate", "--size", "1GiB")[0]["providers"]], "suspended")
        (node.sources / "a").write_text("a")
        for copies, warns in ((20, True), (2, False)):
            added = subprocess.run([WEIR, "add", node.sources / "a", f"--copies={copies}", "--api", node.api.base],
                                   capture_output=True, text=True, timeout=DEADLINE, check=True)
            check((f"only 7 of the {copies} copies" in added.stderr) == warns, added.stderr)


if __name__ == "__main__":
    run_tests([a_paused_deal_is_not_replaced, a_queued_download_is_not_given_up, estimates_and_uploads_know_who_is_eligible])
