#!/usr/bin/env python3
"""The fees, reserves and prices of warm storage, in the estimate, the forecast, the alerts and the budgets."""
import concurrent.futures
import pathlib

from support.accounts.users import create
from support.harness import check, run_tests, weir
from support.values import Json, data_of
from support.warm.batches import batch_site
from support.warm.site import DAY, PERIOD, Site, warm_site

MILLI = 10**15
DEPOSIT_GAS, GAS_PREMIUM = 33_000_000, 100_000  # the least that a deposit used on Lotus; the devnet's premium


def landed(site: Site, content: Json) -> Json:
    def is_on_chain() -> bool:
        return sum(deal["warm"]["rented"] for deal in site.content(content)["deals"]) == 2
    site.until(is_on_chain, f"the copies of {content['name']}", 5)
    return content


def the_estimate_is_the_deposit_that_a_first_copy_needs(folder: pathlib.Path) -> None:
    with warm_site(folder, "0.2499USDFC") as site:
        estimate = site.api.get("/api/v1/estimate", size=5000)["warm"]
        check(int(estimate["locked"]) // MILLI == 248, f"{estimate}")
        before = int(site.account()["funds"])
        landed(site, site.add("first"))
        account = site.account()
        check(before - int(account["funds"]) == int(estimate["fees"]) == int(account["recentFees"]), f"{estimate} {account}")
        check(account["monthlyFees"] == "0" and int(account["messageGas"]) > DEPOSIT_GAS * GAS_PREMIUM, f"{account}")


def a_refill_that_is_not_covered_is_reported_while_copies_go_on(folder: pathlib.Path) -> None:
    with warm_site(folder, "0.305USDFC") as site:
        site.net.upgrade(setPrice="0.012USDFC")  # so low that the free funds last for months
        landed(site, site.add("first"))
        check("next refill" in site.account()["problem"]["message"], f"{site.account()}")
        landed(site, site.add("second"))
        site.deposit()
        check(site.account()["problem"]["code"] == "none", f"{site.account()}")


def recurring_fees_move_the_dates(folder: pathlib.Path) -> None:
    with warm_site(folder, "2USDFC") as site:
        for number in range(6):
            landed(site, site.add(f"note{number}"))
            site.net.advance(DAY // 4)
        account = site.account()
        check(int(account["monthlyCost"]) > 3 * int(account["rent"]), f"{account}")
        days = 30 * (int(account["available"]) - int(account["rent"])) / int(account["monthlyCost"])
        check(0.8 < (account["topUpBy"] - account["readAt"]) / DAY / days < 1.2, f"{days} days: {account}")
        check(account["keptUntil"] - account["topUpBy"] > 30 * DAY, f"{account}")
        check("\nforecast " in weir(site.api, "warm", json_lines=False), "the command shows no forecast")


def fees_count_against_a_users_budget_for_30_days(folder: pathlib.Path) -> None:
    with warm_site(folder) as site:
        landed(site, site.add("own"))
        alice = create(site.api, "alice")
        weir(site.api, "warm", "budget", "0.006USDFC", "--owner", "alice")
        first = alice.upload("first", {"": data_of("first")})
        site.await_safe(first)
        site.remove(first)
        site.until(lambda: len(site.rented()) == 2, "the removal")
        check(alice.get("/api/v1/estimate", size=1)["problem"]["code"] == "over-budget", "the estimate ignores the fees")
        second = alice.upload("second", {"": data_of("second")})
        site.until(lambda: site.content(second)["problem"]["code"] == "over-budget", "the refusal")
        site.remove(second)
        again = alice.upload("first", {"": data_of("first")})
        site.until(lambda: site.content(again)["problem"]["code"] == "over-budget", "the refusal of the same bytes")
        check(int(site.account()["budgets"][0]["used"]) == 56 * MILLI // 10, f"{site.account()}")
        site.net.advance(30 * DAY)
        landed(site, again)


def a_removal_waits_for_the_funds_that_higher_prices_lock(folder: pathlib.Path) -> None:
    with warm_site(folder, "0.36USDFC") as site:
        kept, dropped = landed(site, site.add("kept")), site.add("dropped")
        site.await_safe(kept, dropped)
        site.net.upgrade(setPrice="0.12USDFC")
        account = site.account()
        check(round(int(account["rent"]) / MILLI) == 240 and account["topUpBy"] == account["readAt"], f"{account}")
        check("have risen" in account["problem"]["message"], f"{account}")
        site.remove(dropped)
        proven = max(found["provenPeriods"] for found in site.net.sets())
        site.until(lambda: all(found["provenPeriods"] > proven + 4 for found in site.net.sets()), "the proofs", PERIOD // 4)
        check(len(site.rented()) == 4, f"{site.rented()}")
        site.deposit()
        site.until(lambda: len(site.rented()) == 2, "the postponed removal")
        check((site.account()["rentRise"], site.account()["problem"]["code"]) == ("0", "none"), f"{site.account()}")


def a_deposit_that_waits_for_another_is_made(folder: pathlib.Path) -> None:
    with batch_site(folder) as site, concurrent.futures.ThreadPoolExecutor() as pool:
        before = int(site.account()["funds"])
        requests = [pool.submit(site.api.post, "/api/v1/warm/deposit", {"amount": amount}) for amount in ("1USDFC", "2USDFC")]
        concurrent.futures.wait(requests, return_when=concurrent.futures.FIRST_COMPLETED)
        site.until(lambda: all(request.done() and request.result() for request in requests), "both messages", 1)
        site.until(lambda: int(site.account()["funds"]) == before + 3000 * MILLI, "both deposits", 1)


if __name__ == "__main__":
    run_tests([the_estimate_is_the_deposit_that_a_first_copy_needs, a_refill_that_is_not_covered_is_reported_while_copies_go_on,
               recurring_fees_move_the_dates, fees_count_against_a_users_budget_for_30_days,
               a_removal_waits_for_the_funds_that_higher_prices_lock, a_deposit_that_waits_for_another_is_made])
