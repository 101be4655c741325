#!/usr/bin/env python3
"""Budgets of users, through the command line and the API."""
import pathlib

from support.accounts.budgets import add, close_until, current, paid
from support.datasets.node import running, until
from support.datasets.services import advance_until, control
from support.harness import check, run_tests, weir


def removing_data_does_not_refill_a_budget(folder: pathlib.Path) -> None:
    with running(folder, "--devnet") as node:
        token = node.weir("user", "create", "alice")[0]["token"]
        first = close_until(node, add(node, token, 1), "active")
        price = paid(node.api)
        node.weir("rm", first["id"], "--token", token)
        budget = node.weir("user", "set", "alice", "--budget", f"{2 * price}attoFIL/30d")[0]["budget"]
        check(int(budget["spent"]) == price, f"earlier deals do not count: {budget}")
        second = close_until(node, add(node, token, 2), "active")
        node.weir("rm", second["id"], "--token", token)

        check(node.start(), node.process.tail())
        third = close_until(node, add(node, token, 3), "over-budget")
        check("weir user set NAME --budget" in third["problem"]["message"], third)
        check(paid(node.api) == 2 * price, "the node paid more than the budget")
        check(node.weir("user", "show", "me", "--token", token)[0]["budget"]["remaining"] == "0", "the user's view")
        check(node.weir("estimate", "--size", "1MiB", "--token", token)[0]["problem"]["code"] == "over-budget", "estimate")

        weir(node.api, "user", "set", "me", "--budget", "none", "--token", token, expect=1, json_lines=False)
        for wrong in ("1FIL", "-1FIL/30d", "1FIL/0d"):
            weir(node.api, "user", "set", "alice", f"--budget={wrong}", expect=1, json_lines=False)
        node.weir("user", "set", "alice", "--budget", "none")
        advance_until("the deals", lambda: current(node, third)["state"] == "active", control(node))


def a_spent_budget_does_not_hold_up_others_of_the_piece(folder: pathlib.Path) -> None:
    with running(folder, "--devnet") as node:
        alice, bob = (node.weir("user", "create", name)[0]["token"] for name in ("alice", "bob"))
        node.weir("user", "set", "alice", "--budget", "0FIL/30d")
        node.weir("user", "set", "bob", "--budget", "1FIL/30d")
        large, small = add(node, alice, 1, 900_000), add(node, bob, 2, 50_000)
        close_until(node, small, "active")
        until("the problem", lambda: current(node, large)["problem"]["code"] == "over-budget", node)
        check(all(d["paddedSize"] < 900_000 for d in node.api.everything("/api/v1/deals")), "a deal for alice's data")
        check(int(node.weir("user", "show", "bob")[0]["budget"]["spent"]) == paid(node.api), "bob pays for his piece")
        for content, seed in ((large, 1), (small, 2)):
            node.weir("get", content["cid"], "-o", folder / f"out-{seed}")
            check((folder / f"out-{seed}").read_bytes() == (node.sources / str(seed)).read_bytes(), "the bytes differ")


def a_spent_budget_is_not_shown_to_a_later_owner_of_the_same_data(folder: pathlib.Path) -> None:
    with running(folder, "--devnet") as node:
        alice, bob = (node.weir("user", "create", name)[0]["token"] for name in ("alice", "bob"))
        node.weir("user", "set", "alice", "--budget", "0FIL/30d")
        close_until(node, add(node, alice, 1), "over-budget")
        joined = node.weir("add", node.sources / "1", "--copies", 2, "--token", bob)[0]
        until("the content's place", lambda: current(node, joined)["state"] != "stored", node)
        if current(node, joined)["state"] == "in_bucket":
            node.weir("bucket", "close", "global")
        advance_until("bob's deals", lambda: current(node, joined)["state"] == "active", control(node))
        events = node.api.request("GET", "/api/v1/events?from=0&limit=500", headers={"Authorization": f"Bearer {bob}"}, raw=True)
        check(joined["id"].encode() in events and b"alice" not in events, f"bob's events are {events}")


def a_budget_is_printed_with_its_units(folder: pathlib.Path) -> None:
    with running(folder) as node:
        node.weir("user", "create", "alice")
        for command in (("set", "alice", "--budget", "2FIL/30d", "--quota", "1GiB"), ("show", "alice")):
            printed = weir(node.api, "user", *command, json_lines=False)
            lines = {" ".join(line.split()) for line in printed.splitlines()}
            check({"limit 2 FIL", "period 30d", "spent 0 FIL", "remaining 2 FIL", "quota 1.0 GiB"} <= lines, printed)


if __name__ == "__main__":
    run_tests([removing_data_does_not_refill_a_budget, a_spent_budget_does_not_hold_up_others_of_the_piece,
               a_spent_budget_is_not_shown_to_a_later_owner_of_the_same_data, a_budget_is_printed_with_its_units])
