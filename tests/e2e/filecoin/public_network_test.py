#!/usr/bin/env python3
"""Warm storage with the real network's finality, behind an endpoint that forgets and lags."""
import pathlib
import subprocess

from support.harness import DEADLINE, WEIR, check, run_tests
from support.model.timeline import DAY, HOUR
from support.node.set_up import home_in
from support.polling import eventually
from support.warm.public_network import USDFC, Laptop, count_calls_during_refusals, laptop_in, laptop_with_safe_file, run_incidents


def stop_with_a_message_under_way(laptop: Laptop) -> None:
    """The message lands while the node is off, and the gateway forgets it."""
    eventually(laptop.network.has_messages, "the message")  # a new block could take it out of the pool unseen
    laptop.stay_off(3 * DAY)


def deposits_go_on_after_a_receipt_is_forgotten(folder: pathlib.Path) -> None:
    with laptop_in(folder, "2USDFC") as laptop:
        stop_with_a_message_under_way(laptop)
        check(laptop.deposit() == 2 * USDFC, "the first deposit has not landed")
        laptop.fund("50USDFC")
        laptop.await_deposit(52)  # sooner than finality, for which a laptop may never be on


def a_copy_is_final_at_the_endpoints_finalized_tag(folder: pathlib.Path) -> None:
    with laptop_in(folder) as laptop:
        laptop.await_deposit(1)

        def states() -> set[str]:
            return {each["state"] for each in laptop.api.everything("/api/v1/deals")}
        laptop.store()
        laptop.until(lambda: states() == {"published"}, "the additions", HOUR, 5)
        laptop.pass_time(HOUR)
        check(states() == {"published"}, f"without a nearer tag the copies are {states()}")
        laptop.set_backend(finalizedDepth=25)
        laptop.until(lambda: states() == {"activated"}, "finality", 2 * HOUR, 30)
        laptop.await_safe()
        laptop.check_nobody_is_blamed()


def a_withdrawal_without_a_receipt_is_not_deposited_again(folder: pathlib.Path) -> None:
    with laptop_in(folder, "5USDFC") as laptop:
        laptop.await_deposit(5)
        laptop.pass_time(10)
        laptop.api.post("/api/v1/warm/withdraw", {"amount": "2USDFC"})
        stop_with_a_message_under_way(laptop)
        laptop.fund("1USDFC")
        laptop.await_deposit(4)
        laptop.pass_time(2 * DAY)
        check(laptop.deposit() == 4 * USDFC and not laptop.warnings(), f"{laptop.deposit()} {laptop.warnings()}")


def a_refused_deposit_is_no_funds_and_becomes_a_condition(folder: pathlib.Path) -> None:
    with laptop_with_safe_file(folder, "3USDFC") as laptop:
        laptop.pass_time(8 * HOUR)  # until then, the account may have been read before its rent began
        due = laptop.get("/warm")["topUp"]["by"]
        laptop.chain.missing_method = "GasEstimateMessageGas"
        laptop.fund("50USDFC")
        laptop.pass_time(8 * HOUR)
        # The node also seems idle while it waits for the proxy, and the tokens rightly count until the refusal arrives.
        eventually(lambda: (shown := laptop.get("/warm"))["tokens"] != "0" and shown["topUp"]["by"] < due + 10 * DAY,
                   f"the tokens to be left out of the date {due}")
        check(not laptop.warnings(), str(laptop.warnings()))
        laptop.stay_off(DAY)
        blocked = eventually(lambda: laptop.warnings().get("deposit-blocked"), "the condition")
        check("50 USDFC" in blocked["problem"]["message"], str(blocked))
        check(laptop.chain.methods["Filecoin.GasEstimateMessageGas"] < 12, f"it does not back off: {laptop.chain.methods}")
        laptop.chain.missing_method = ""
        laptop.until(lambda: laptop.deposit() > 50 * USDFC and not laptop.warnings(), "the deposit", 8 * HOUR)


def dust_of_fil_is_no_gas(folder: pathlib.Path) -> None:
    with laptop_in(folder, "5USDFC", "0.0001FIL") as laptop:
        laptop.pass_time(DAY + 2 * HOUR)
        blocked = eventually(lambda: laptop.warnings().get("deposit-blocked"), "the condition")
        check(f"FIL to {laptop.address}" in blocked["remedy"], str(blocked))
        gas = next(each for each in laptop.get("/doctor")["checks"] if each["name"] == "warm-gas")
        check(gas["status"] != "ok", str(gas))
        laptop.fund("1FIL")
        laptop.await_deposit(5)


def a_lagging_backend_delays_no_addition(folder: pathlib.Path) -> None:
    with laptop_with_safe_file(folder) as laptop:
        for controls in ({"lag": 1, "every": 1}, {"lag": 3, "every": 2}, {"lag": 50, "every": 3}):
            for lag in (0, controls["lag"]):  # the lag begins right after an addition has used its nonce
                laptop.set_backend(**controls | {"lag": lag})
                wanted = laptop.pieces_on_chain() + 2
                laptop.store()
                laptop.until(lambda wanted=wanted: laptop.pieces_on_chain() >= wanted, "the addition", HOUR, 1)
        laptop.await_safe()
        laptop.check_nobody_is_blamed()


def a_stuck_backend_makes_no_provider_miss_a_proof(folder: pathlib.Path) -> None:
    with laptop_with_safe_file(folder) as laptop:
        deadline = laptop.network.live_sets()[0]["activation"]
        laptop.run_until(laptop.network.head + (deadline - HOUR - laptop.network.head) % DAY)
        laptop.set_backend(stuck=True)
        laptop.store()
        for _ in range(6):
            laptop.pass_time(HOUR // 2)
            check(not laptop.warnings(), str(laptop.warnings()))
        laptop.set_backend(stuck=False)
        laptop.await_safe()
        laptop.check_nobody_is_blamed()


def when_all_holders_fall_silent_the_repair_follows_finality(folder: pathlib.Path) -> None:
    with laptop_with_safe_file(folder) as laptop:
        silent = laptop.holders()
        deadline = max(each["activation"] for each in laptop.network.live_sets())
        laptop.run_until(laptop.network.head + (deadline - 2 * HOUR - laptop.network.head) % DAY)
        for name in silent:
            laptop.net.set(name, silent="on")
        laptop.pass_time(6 * HOUR)
        laptop.check_nobody_is_blamed()
        laptop.until(lambda: laptop.verdict() == "at-risk", "the bad news", 6 * HOUR)
        laptop.await_safe(12 * DAY)
        check(len(set(laptop.holders()) - set(silent)) == 2, str(laptop.holders()))


def a_refused_addition_backs_off_and_goes_elsewhere(folder: pathlib.Path) -> None:
    with laptop_with_safe_file(folder) as laptop:
        calls = count_calls_during_refusals(laptop)
        check(calls <= 200, f"{calls} calls to the chain in ten minutes")
        laptop.await_safe(12 * DAY)
        check(len(laptop.holders()) == 3, str(laptop.holders()))


def holders_without_an_address_are_replaced(folder: pathlib.Path) -> None:
    def rehearse(*options: str) -> subprocess.CompletedProcess[str]:
        return subprocess.run([WEIR, "recover", "--dry-run", "--chain", laptop.network.rpc, "--private-providers", *options],
                              input=laptop.words, capture_output=True, text=True, env=home_in(laptop.home), timeout=DEADLINE, check=False)

    with laptop_with_safe_file(folder) as laptop:
        laptop.until(lambda: laptop.get("/catalog")["upToDate"], "the catalog", 6 * DAY, 4 * HOUR)
        laptop.stop()
        unlisted, urls = laptop.holders(), {each["id"]: each["url"] for each in laptop.net.state()["providers"]}
        for name in unlisted:
            laptop.net.set(name, unlisted="on")
        lost = rehearse()
        check(lost.returncode == 1 and "--provider-url" in lost.stderr, lost.stderr)
        other = next(url for name, url in urls.items() if name not in unlisted)
        for url, said in ((other, "has no data set"), ("ftp://example.org", "http or https")):
            check(said in rehearse("--provider-url", url).stderr, f"{url} is not refused")
        found = rehearse("--provider-url", urls[unlisted[0]] + "/")
        check(found.returncode == 0 and "1 path" in found.stdout, found.stdout + found.stderr)

        laptop.start()
        laptop.until(lambda: laptop.verdict() == "at-risk", "the bad news", DAY)
        laptop.await_safe()
        laptop.until(lambda: not set(laptop.holders()) & set(unlisted), "the end of the old sets", 10 * DAY, 4 * HOUR)
        found = rehearse()
        check(found.returncode == 0 and "1 path" in found.stdout, found.stdout + found.stderr)


def a_node_starts_although_every_second_answer_is_stale(folder: pathlib.Path) -> None:
    with laptop_in(folder) as laptop:
        laptop.set_backend(stuck=True, every=2)
        laptop.pass_time(DAY)
        for _ in range(2):
            laptop.stay_off(16 * HOUR)
            laptop.await_idle()
            check(laptop.get("/node")["epoch"] == laptop.network.head, "the node does not follow the chain")


def stray_sets_are_drained_and_ended(folder: pathlib.Path) -> None:
    with laptop_with_safe_file(folder) as laptop:
        run_incidents(laptop, 2)
        check(len(laptop.holders()) > 2, "no set was opened")

        def is_drained() -> bool:
            check(laptop.verdict() == "safe", f"the data is {laptop.verdict()} while it moves")
            return len(laptop.holders()) == 2
        laptop.until(is_drained, "the draining", 30 * DAY, DAY // 2)
        laptop.run("verify", "docs", "docs")


if __name__ == "__main__":
    run_tests([a_copy_is_final_at_the_endpoints_finalized_tag,
               deposits_go_on_after_a_receipt_is_forgotten, a_withdrawal_without_a_receipt_is_not_deposited_again,
               a_refused_deposit_is_no_funds_and_becomes_a_condition, dust_of_fil_is_no_gas, a_lagging_backend_delays_no_addition,
               a_stuck_backend_makes_no_provider_miss_a_proof, when_all_holders_fall_silent_the_repair_follows_finality,
               a_refused_addition_backs_off_and_goes_elsewhere, holders_without_an_address_are_replaced, stray_sets_are_drained_and_ended,
               a_node_starts_although_every_second_answer_is_stale])
