#!/usr/bin/env python3
"""The warning before the funds of warm storage end, and the one "top up by" of all views."""
import pathlib

from support.cluster.fixture import Cluster
from support.harness import check, run_tests, weir, write_tree
from support.node.signals import Rig, signal_rig
from support.polling import eventually
from support.recovery.steps import refusal, seed_words
from support.values import Json, data_of
from support.warm.devnet import WarmDevnet
from support.warm.site import DAY, DEFAULT_WARM, WARM, Site, funded_site, warm_site

TOKEN = 10**18


def unfunded_site(rig: Rig, *options: object) -> Site:
    return Site(rig.start(*WARM, *options, funded=False).api, WarmDevnet(rig.cluster.control, ""))


def await_severity(rig: Rig, site: Site, severity: str) -> None:
    site.until(lambda: rig.severity("warm-account") == severity, f"the severity '{severity}'", 1)


def agreed_top_up(rig: Rig, site: Site) -> Json:
    """Checks that each view has the same date and instruction."""
    def read() -> Json | None:
        top_up = site.account()["topUp"]
        condition, status = rig.conditions()["warm-account"], rig.api.get("/api/v1/status")
        funds, = (one for one in rig.api.get("/api/v1/doctor")["checks"] if one["name"] == "warm-funds")
        line = f"top up by   {top_up['date']}. {top_up['instruction']}\n"
        agrees = (status["topUp"] == top_up and condition["remedy"] == funds["fix"] == top_up["instruction"]
                  and top_up["date"] in condition["problem"]["message"] and top_up["date"] in funds["detail"]
                  and all(line in rig.exit_status(command)[1] for command in ("status", "warm")))
        return top_up if agrees else None
    top_up = eventually(read, "the views to agree")
    check(top_up["token"] == "USDFC" and top_up["address"] == site.account()["ethAddress"], f"{top_up}")
    check(all(part in top_up["instruction"] for part in (f"{int(top_up['amount']) // TOKEN} USDFC", top_up["address"])), f"{top_up}")
    return top_up


def the_last_two_weeks_are_serious_and_the_named_amount_ends_that(folder: pathlib.Path) -> None:
    with signal_rig(folder) as rig:
        site = unfunded_site(rig)
        site.deposit()
        site.await_safe(site.add("film"))
        check(rig.severity("warm-account") == "", f"a funded node warns: {rig.conditions()}")
        screen = rig.exit_status("status")[1] + rig.exit_status("doctor")[1]
        check("Send " not in screen and int(site.account()["topUp"]["amount"]) > 0, screen)
        for days, severity in ((46, "warning"), (43, "serious")):  # new data stops a month before the funds end
            account = site.account()
            rig.api.post("/api/v1/warm/withdraw", {"amount": str(int(account["available"]) - int(account["rent"]) * days // 30)})
            await_severity(rig, site, severity)
            top_up = agreed_top_up(rig, site)
            check(top_up["urgent"] == (severity == "serious"), f"{top_up}")
            rig.await_agreement()
            if severity == "warning":
                rig.weir("mute", "warm-account")
        check(not rig.conditions()["warm-account"]["muted"], "the mute of the warning hides the serious condition")
        rig.weir(*top_up["instruction"].split("`")[1].split()[1:])
        await_severity(rig, site, "")
        rig.monitor.await_beats()


def waiting_data_counts_and_an_automatic_deposit_needs_gas(folder: pathlib.Path) -> None:
    with signal_rig(folder) as rig:
        site = unfunded_site(rig, "--auto-deposit")
        rig.weir("warm", "budget", "5USDFC")
        check(site.account()["topUp"] is None and rig.severity("warm-account") == "", "an empty node needs funds")
        content = site.add("film")
        site.until(lambda: site.content(content)["problem"]["code"] == "insufficient-funds", "the lack of funds")
        await_severity(rig, site, "serious")
        top_up = agreed_top_up(rig, site)
        screen = rig.exit_status("status")[1] + rig.exit_status("doctor")[1] + rig.exit_status("explain", content["id"])[1]
        check("wallet deposit" not in screen and "Send FIL" not in screen, screen)
        site.net.fund(top_up["address"], f"{int(top_up['amount']) // TOKEN}USDFC")
        site.until(lambda: site.account()["tokens"] != "0", "the tokens", 1)
        check(agreed_top_up(rig, site)["instruction"].startswith("Send 0.1 FIL for gas"), f"{site.account()}")
        check(rig.severity("warm-account") == "serious", "tokens that cannot be deposited count")
        site.net.fund(top_up["address"], "0.1FIL")
        site.await_safe(content)
        await_severity(rig, site, "")


def a_new_node_warns_of_nothing_and_sees_the_money_arrive(folder: pathlib.Path) -> None:
    with signal_rig(folder) as rig:
        site = unfunded_site(rig, "--catalog", "--encrypt")
        seed_words(site.api)
        check("Warning" not in (screen := rig.exit_status("status")[1]) and "Send USDFC" in screen, screen)
        for amount in ("1FIL", "5USDFC"):
            site.net.fund(site.api.get("/api/v1/warm")["ethAddress"], amount)
        site.until(lambda: "has arrived" in rig.api.get("/api/v1/status")["nextStep"]["text"], "the next step", 1)
        checks = {one["name"]: one for one in site.api.get("/api/v1/doctor")["checks"]}
        check("data-reduction on" in checks["data-reduction"]["detail"], f"{checks}")


def add_four_times_a_day(site: Site) -> None:
    for number in range(6):
        content = site.add(f"file{number}")
        site.until(lambda content=content: sum(deal["warm"]["rented"] for deal in site.content(content)["deals"]) == 2, "the copies", 5)
        site.net.advance(DAY // 4)


def a_first_backup_is_not_extrapolated(folder: pathlib.Path) -> None:
    with warm_site(folder, "2USDFC", "--bucket-size", "1KiB") as site:
        add_four_times_a_day(site)
        account = site.account()
        check(account["monthlyFees"] == "0" != account["recentFees"], f"{account}")
        check(site.api.get("/api/v1/status")["bill"]["warm"] == account["rent"], "the bill has one-time fees")


def status_and_warm_keep_the_data_equally_long(folder: pathlib.Path) -> None:
    with warm_site(folder, "2USDFC") as site:
        add_four_times_a_day(site)
        genesis = site.api.get("/api/v1/node")["genesisTime"]

        def agree() -> bool:
            account = site.account()
            check(int(account["monthlyFees"]) > int(account["rent"]), f"{account}")
            return site.api.get("/api/v1/status")["keptUntil"] == (genesis + 30 * account["keptUntil"]) * 1000
        site.until(agree, "the same date", 1)


def the_views_of_a_home_node_speak_of_its_own_state(folder: pathlib.Path) -> None:
    write_tree(folder / "home", {"old": data_of("old", 300_000)})
    with Cluster(folder, 0, *DEFAULT_WARM, "--catalog", "--encrypt") as cluster:
        site = funded_site(cluster)
        weir(site.api, "sync", folder / "home", "home")
        site.until(lambda: weir(site.api, "bucket", "flush") and site.api.get("/api/v1/status")["verdict"] == "safe", "the backup")
        write_tree(folder / "home", {"new": data_of("new", 2048)})
        weir(site.api, "sync", folder / "home", "home")
        check("verdict     in-progress: 2.0 KiB of 295 KiB" in (screen := weir(site.api, "status", json_lines=False)), screen)
        check("not recoverable from" not in (screen := weir(site.api, "status", "home", json_lines=False)), screen)
        checks = {one["name"]: one for one in site.api.get("/api/v1/doctor")["checks"]}
        check(checks["backup"]["status"] == "skipped" and "48 GiB" not in checks["disk"]["detail"], f"{checks}")


def a_recovery_without_data_does_not_blame_the_words(folder: pathlib.Path) -> None:
    with Cluster(folder, 0, *WARM) as cluster:
        site = funded_site(cluster)
        said = refusal(cluster, seed_words(site.api), "--dry-run")
        check("The words are right" in said and site.account()["ethAddress"] in said and "Check the words" not in said, said)


if __name__ == "__main__":
    run_tests([the_last_two_weeks_are_serious_and_the_named_amount_ends_that, waiting_data_counts_and_an_automatic_deposit_needs_gas,
               a_first_backup_is_not_extrapolated, status_and_warm_keep_the_data_equally_long,
               the_views_of_a_home_node_speak_of_its_own_state, a_recovery_without_data_does_not_blame_the_words,
               a_new_node_warns_of_nothing_and_sees_the_money_arrive])
