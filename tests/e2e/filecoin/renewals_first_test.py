#!/usr/bin/env python3
"""New data leaves room for repairs and renewals in every budget, and in the wallet."""
import pathlib
import random

from support.accounts.budgets import add, close_until, current, paid
from support.accounts.users import create
from support.clients.ffs_tenant import COLD, Tenant, active
from support.datasets.replications import prepared_set, status
from support.datasets.services import advance_until, control, deals_of
from support.datasets.sleeping_node import SleepingNode, funded_node
from support.harness import check, run_tests, weir
from support.values import data_of
from support.warm.site import warm_site

DAY = 2880


def settled(node: SleepingNode, content: dict) -> str:
    """Packs the content. Returns `active`, `over-budget` or `insufficient-funds`."""
    def outcome() -> str:
        found = current(node, content)
        return found["state"] if found["problem"]["code"] == "none" else found["problem"]["code"]
    node.weir("bucket", "close", "global")
    advance_until("the deals", lambda: outcome() in ("active", "over-budget", "insufficient-funds"), control(node))
    return outcome()


def check_archive_is_renewed(node: SleepingNode, period: int, days_before_the_end: int) -> None:
    """The user's budget covers two and a half contents."""
    alice, bob = (node.weir("user", "create", name)[0]["token"] for name in ("alice", "bob"))
    piece = close_until(node, add(node, alice, 1), "active")["placements"][0]["piece"]
    price, end = paid(node.api), node.first_end()
    node.weir("user", "set", "alice", "--budget", f"{price * 5 // 2}attoFIL/{period}d")
    node.weir("user", "set", "bob", "--budget", f"{price * 3 // 2}attoFIL/{period}d")
    node.sleep_until(end - days_before_the_end * DAY)
    check(settled(node, add(node, bob, 2)) == "active", "the renewal of one user holds back another")
    check(settled(node, add(node, alice, 3)) == "active", "new data that leaves room has no deals")
    last = add(node, alice, 4)
    check(settled(node, last) == "over-budget" and "renewals" in current(node, last)["problem"]["message"], current(node, last))
    await_renewal(node, piece, end)


def await_renewal(node: SleepingNode, piece: str, end: int) -> None:
    node.sleep_until(end - 20 * DAY)
    advance_until("the renewal", lambda: sum(deal["piece"] == piece and deal["end"] > end + DAY and deal["state"] == "active"
                                             for deal in node.api.everything("/api/v1/deals")) == 2, control(node))


def a_users_budget_keeps_room_for_renewals(folder: pathlib.Path) -> None:
    with funded_node(folder) as node:
        check_archive_is_renewed(node, 30, 24)


def a_yearly_budget_looks_a_year_ahead(folder: pathlib.Path) -> None:
    with funded_node(folder) as node:
        check_archive_is_renewed(node, 365, 150)


def a_deal_that_still_counts_makes_room_for_its_own_renewal(folder: pathlib.Path) -> None:
    with funded_node(folder) as node:
        alice = node.weir("user", "create", "alice")[0]["token"]
        close_until(node, add(node, alice, 1), "active")
        node.weir("user", "set", "alice", "--budget", f"{paid(node.api) * 5 // 2}attoFIL/365d")
        node.sleep_until(node.first_end() - 250 * DAY)
        check(settled(node, add(node, alice, 2)) == "active", "the archive is counted twice")


def a_short_wallet_pays_renewals_before_new_data_and_further_copies(folder: pathlib.Path) -> None:
    with funded_node(folder) as node:
        alice = node.weir("user", "create", "alice")[0]["token"]
        old = close_until(node, add(node, alice, 1), "active")
        end, short = node.first_end(), node.weir("wallet", "new", "--name", "short")[0]["addr"]
        control(node).post("/devnet/fund", {"address": short, "amount": "0.09FIL"})  # the node keeps this for gas
        node.weir("wallet", "default", short)
        advance_until("the gas", lambda: int(node.weir("wallet", "balance")[0]["balance"]), control(node))
        node.weir("wallet", "add-escrow", f"{paid(node.api) * 5 // 4}attoFIL")
        advance_until("the escrow", lambda: int(node.weir("wallet", "balance")[0]["escrow"]), control(node))
        node.sleep_until(end - 40 * DAY)
        new = add(node, alice, 2)
        check(settled(node, new) == "insufficient-funds" and "renewals" in current(node, new)["problem"]["message"], current(node, new))
        node.api.request("PATCH", f"/api/v1/contents/{old['id']}", {"copies": 4})
        await_renewal(node, old["placements"][0]["piece"], end)


def tenant_near_its_renewal(node: SleepingNode) -> tuple[Tenant, int]:
    """Also returns the price of its one deal."""
    tenant = Tenant(node.api)
    cid = tenant.stage(random.Random(1).randbytes(100_000))
    tenant.done(tenant.push(cid, {"cold": {"renew": True, "renewThreshold": 10 * DAY}}))
    node.sleep_until(active(tenant.cid(cid))[0]["end"] - 15 * DAY)
    return Tenant(node.api, made=tenant.made), paid(node.api)


def the_nodes_budget_keeps_room_for_the_renewals_of_ffs(folder: pathlib.Path) -> None:
    with funded_node(folder) as node:
        tenant, price = tenant_near_its_renewal(node)
        node.process.arguments += ["--budget", f"{price * 3 // 2}attoFIL/30d"]
        check(node.start(), node.process.tail())
        tenant = Tenant(node.api, made=tenant.made)
        cid = tenant.stage(random.Random(2).randbytes(100_000))
        tenant.push(cid, COLD)
        advance_until("the plan", lambda: paid(node.api) > price
                      or any("renewals go first" in content["problem"]["message"] for content in node.api.everything("/api/v1/contents")),
                      control(node))
        check(paid(node.api) == price, "new data has taken the budget")


def a_spending_quota_keeps_room_for_renewals(folder: pathlib.Path) -> None:
    with funded_node(folder) as node:
        tenant, price = tenant_near_its_renewal(node)
        node.weir("ffs", "limit", tenant.made["id"], "--spend", f"{price * 7 // 2}attoFIL")
        tenant.done(tenant.push(tenant.stage(random.Random(2).randbytes(100_000)), COLD))
        job = tenant.failed(tenant.push(tenant.stage(random.Random(3).randbytes(100_000)), COLD), "insufficient-funds")
        check("renewals go first" in job["err"]["message"], job)


def largest_piece(node: SleepingNode) -> str:
    return max(node.weir("prep", "cars", "set"), key=lambda car: car["pieceSize"])["pieceCid"]


def a_lost_copy_keeps_its_place_in_a_replication(folder: pathlib.Path) -> None:
    with funded_node(folder) as node:
        devnet = control(node)
        devnet.post("/devnet/providers/f01001", {"max-piece": 128 << 10})
        check(node.start(), node.process.tail())  # it asks the providers again at its start
        prepared_set(node)
        large = largest_piece(node)
        node.weir("rep", "start", "--dataset-id", "set", "--min-replicas", 1, "--max-deals", 1, "--criteria", "id = f01000",
                  "--allowed-pieces", large)
        advance_until("the first deal", lambda: deals_of(node, "set", "active"), devnet)
        # The smaller CARs wait for the limit, and have a provider that cannot repair the large one.
        node.weir("rep", "update", "set", "--allowed-pieces", "", "--criteria", "id = f01001")
        advance_until("the limit", lambda: "limit of 1" in status(node)["problem"]["message"], devnet)
        devnet.post("/devnet/slash", {"deal": deals_of(node, "set")[0]["id"]})
        advance_until("the loss", lambda: deals_of(node, "set", "slashed"), devnet)
        devnet.post("/devnet/advance", {"epochs": 500})
        node.weir("rep", "update", "set", "--criteria", "id = f01002")
        advance_until("the next deal", lambda: deals_of(node, "set", "active"), devnet)
        check({deal["piece"] for deal in deals_of(node, "set")} == {large}, deals_of(node, "set"))


def a_renewal_goes_first_at_a_providers_daily_limit(folder: pathlib.Path) -> None:
    with funded_node(folder) as node:
        prepared_set(node, 800_000)
        largest = largest_piece(node)
        node.weir("rep", "start", "--dataset-id", "set", "--min-replicas", 1, "--criteria", "id = f01000", "--max-bytes-per-day", 1,
                  "--allowed-pieces", largest)
        advance_until("the first deal", lambda: deals_of(node, "set", "active"), control(node))
        due = node.first_end() - 21 * DAY
        node.sleep_until(due - DAY // 2)
        node.weir("rep", "update", "set", "--allowed-pieces", "")
        advance_until("the deal of that day", lambda: len(deals_of(node, "set", "active")) == 2, control(node))
        advance_until("the deal of the next day", lambda: len(deals_of(node, "set")) > 2, control(node), 120)
        made = sorted((deal["createdAt"], deal["piece"]) for deal in deals_of(node, "set"))
        check(made[2][1] == largest, f"the renewal was due at {due}: {made}")


def a_lost_warm_copy_keeps_its_rent(folder: pathlib.Path) -> None:
    with warm_site(folder) as site:
        alice = create(site.api, "alice")
        two = [found["id"] for found in site.api.everything("/api/v1/providers") if found["kind"] == "warm"][:2]
        kept = alice.upload("kept", {"": data_of("kept")}, providers=two)
        site.await_safe(kept)
        lost = site.copies(kept)[0]
        fees_of_a_copy = 28 * 10**14
        weir(site.api, "warm", "budget", f"{int(lost['warm']['rent']) * 5 // 2 + fees_of_a_copy}attoUSDFC", "--owner", "alice")
        site.net.set(site.holder(lost), silent="on")
        site.until(lambda: len(site.copies(kept)) == 1, "the write-off", DAY // 2)
        new = alice.upload("new", {"": data_of("new")}, copies=1)
        site.until(lambda: site.content(new)["deals"] or site.content(new)["problem"]["code"] == "over-budget", "the plan")
        check(not site.content(new)["deals"], "new data has taken the rent of the lost copy")


if __name__ == "__main__":
    run_tests([a_users_budget_keeps_room_for_renewals, a_yearly_budget_looks_a_year_ahead,
               a_deal_that_still_counts_makes_room_for_its_own_renewal, the_nodes_budget_keeps_room_for_the_renewals_of_ffs,
               a_spending_quota_keeps_room_for_renewals, a_lost_copy_keeps_its_place_in_a_replication,
               a_renewal_goes_first_at_a_providers_daily_limit, a_lost_warm_copy_keeps_its_rent,
               a_short_wallet_pays_renewals_before_new_data_and_further_copies])
