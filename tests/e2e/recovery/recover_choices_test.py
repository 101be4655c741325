#!/usr/bin/env python3
"""What a recovery asks and tells its user: the words, the history, what is urgent, and the node's limits."""
import json
import os
import pathlib
import pty
import select
import shutil
import subprocess
import tty

from support.cluster.fixture import Cluster
from support.harness import DEADLINE, WEIR, Api, check, run_tests, weir
from support.polling import eventually
from support.recovery.archive import archive, piece_of
from support.recovery.steps import (ARCHIVE_OPTIONS, advance_to, await_catalog, lose, market_deals, provider_files, recover, run_recover,
                                    seed_words, start_recovered, warnings)
from support.values import data_of
from support.warm.site import DAY, WARM, Site, funded_site


def at_terminal(arguments: list[object], *answers: tuple[str, str]) -> str:
    """Types each answer after its prompt. Returns what the terminal showed."""
    keyboard, terminal = pty.openpty()
    shown = b""
    with subprocess.Popen([WEIR, *map(str, arguments)], stdin=terminal, stdout=terminal, stderr=terminal) as command:
        try:
            for prompt, answer in answers:
                while prompt.encode() not in shown:
                    check(select.select([keyboard], [], [], DEADLINE)[0], f"no {prompt!r} in {shown}")
                    shown += os.read(keyboard, 65536)
                os.write(keyboard, answer.encode())
            command.wait(DEADLINE)
        finally:
            command.kill()
    while select.select([keyboard], [], [], 0)[0]:
        shown += os.read(keyboard, 65536)
    check(command.returncode == 0, f"the command failed: {shown}")
    tty.setraw(terminal, tty.TCSANOW)
    check(not select.select([terminal], [], [], 0)[0], "input was left for the shell")
    os.close(keyboard)
    os.close(terminal)
    return shown.decode()


def in_columns(words: str) -> str:
    cells = [f"{number}. {word[:4].upper()}" for number, word in enumerate(words.split(), 1)]
    return "".join("   ".join(cells[row::8]) + "\r\n" for row in range(8))


def names(api: Api) -> set[str]:
    return {content["name"] for content in api.everything("/api/v1/contents") if content["name"] != content["cid"]}


def store_with_catalog(site: Site, *files: str) -> None:
    for name in files:
        site.await_safe(site.add(name))
    site.until(lambda: site.api.get("/api/v1/catalog")["upToDate"], "the catalog")


def the_history_that_a_user_changed_last_is_taken_and_any_can_be_chosen(folder: pathlib.Path) -> None:
    with Cluster(folder, 0, *WARM, *ARCHIVE_OPTIONS) as cluster:
        old = funded_site(cluster)
        store_with_catalog(old, "shared")
        words = seed_words(old.api)
        recover(cluster, words, "--data", folder / "trial")
        store_with_catalog(old, "on the old node")
        lose(cluster)
        trial = Site(start_recovered(cluster, "trial").api, old.net)
        weir(trial.api, "resume")
        trial.until(lambda: len(recover(cluster, words, "--dry-run")["histories"]) == 2, "the trial's catalog")
        report = recover(cluster, words, "--dry-run")
        first = report["histories"][0]
        check(first["chosen"] and first["generation"] == 1 and "fork" not in warnings(report), str(report))

        trial.await_safe(trial.add("on the trial"))
        lose(cluster)
        report = recover(cluster, words, "--dry-run")
        check(report["generation"] == 3 and report["histories"][1]["hasOtherChanges"] and "fork" in warnings(report), str(report))
        of_old_node = recover(cluster, words, "--dry-run", "--history", first["id"])
        check(of_old_node["generation"] == 2, "--history had no effect")
        check(not of_old_node["missingParts"], "the trial has removed parts that the old node's history needs")
        check("has this id" in run_recover(cluster, words, "--dry-run", "--history", "none").stderr, "an unknown id was accepted")

        shown = at_terminal(["recover", "--data", folder / "new", "--chain", cluster.devnet.addresses["rpc"]],
                            ("seed phrase", in_columns(words)), ("Which one", "2\n"), ("weir resume", ""))
        check(in_columns(words)[:6] not in shown, "the words were shown")
        new = Site(start_recovered(cluster, "new").api, old.net)
        check("on the old node" in names(new.api) and "on the trial" not in names(new.api), str(names(new.api)))
        weir(new.api, "resume")
        new.until(lambda: len(recover(cluster, words, "--dry-run")["histories"]) == 3, "the new catalog")
        chosen = recover(cluster, words, "--dry-run")["histories"][0]
        check(chosen["id"] not in {each["id"] for each in report["histories"]}, "the choice did not last")
        other = recover(cluster, words, "--dry-run", "--history", report["histories"][0]["id"])
        check(other["contents"] == 2 and not other["missingParts"], f"the other history was damaged: {other}")


def unreadable_data_and_ending_deals_are_reported(folder: pathlib.Path) -> None:
    with archive(folder, "--catalog", "--catalog-interval", "10m") as a:
        cluster = a.cluster
        damaged, _ = a.store("damaged", "beside it")
        a.store("intact")
        before = await_catalog(cluster, a.api, a.words, "mark")
        check(not warnings(before) and before["keptUntil"] > before["asOf"] + 100 * 86_400_000, str(before))
        lose(cluster)
        for file in provider_files(cluster, piece_of(damaged)):
            file.write_bytes(bytes(file.stat().st_size))
        done = run_recover(cluster, a.words, "--dry-run")
        unreadable = {each["name"] for each in json.loads(done.stdout)["unreadable"]}
        check(done.returncode == 1 and unreadable == {"damaged", "beside it"}, done.stdout)
        advance_to(cluster, min(deal["EndEpoch"] for deal in market_deals(cluster).values()) - 10 * DAY)
        report = recover(cluster, a.words, "--data", folder / "new")
        check(warnings(report) == {"unreadable-data", "ending-copies"}, str(report))


def a_deposit_that_runs_out_is_reported(folder: pathlib.Path) -> None:
    with Cluster(folder, 0, *WARM, "--encrypt") as cluster:
        site = funded_site(cluster)
        site.await_safe(site.add("file"))
        words = seed_words(site.api)
        funded = recover(cluster, words, "--dry-run")
        weir(site.api, "wallet", "withdraw", "allUSDFC")
        site.until(lambda: "low-warm-funds" in warnings(recover(cluster, words, "--dry-run")), "the warning")
        check("low-warm-funds" not in warnings(funded) and recover(cluster, words, "--dry-run")["keptUntil"] < funded["keptUntil"],
              str(funded))


def the_limits_apply_until_the_configuration_has_others(folder: pathlib.Path) -> None:
    limits = {"budget": "7FIL/30d", "max-price": "0.00000004FIL", "exclude-providers": "f01007"}
    flags = [word for name, value in limits.items() for word in (f"--{name}", value)]
    with archive(folder, *ARCHIVE_OPTIONS, *flags) as a:
        cluster = a.cluster

        def in_force() -> dict[str, str]:
            settings = a.api.get("/api/v1/node")["config"]
            return {name: settings[name] for name in limits}
        a.api.request("PUT", "/api/v1/warm/budget", {"amount": "3USDFC"})
        a.store("file")
        await_catalog(cluster, a.api, a.words, "mark")
        before = in_force()
        lose(cluster)
        cluster.options = [option for option in cluster.options if option not in flags]

        home = {"XDG_CONFIG_HOME": str(folder / "config"), "XDG_DATA_HOME": str(folder / "share")}
        check(recover(cluster, a.words, **home)["limits"] == limits | {"warm-budget": "3 USDFC"}, "the report has other limits")
        config = folder / "config/weir/config.toml"
        check('budget = "7FIL/30d"' in config.read_text(), config.read_text())
        config.write_text(own := f'data = "{folder / "new"}"\n')
        recover(cluster, a.words, **home)
        check(config.read_text() == own, "the configuration was overwritten")

        node = start_recovered(cluster, "new")
        check(in_force() == before, f"{in_force()} are not {before}")
        node.arguments += ["--budget", "none"]
        node.restart()
        check(in_force() == before | {"budget": "none"}, str(in_force()))
        weir(a.api, "resume")
        again = await_catalog(cluster, a.api, a.words, "after the recovery")["limits"]
        check(again == limits | {"budget": "none", "warm-budget": "3 USDFC"}, str(again))


def copy_old_folder(cluster: Cluster, folder: pathlib.Path) -> None:
    node = cluster.members[0]
    node.stop()
    shutil.copytree(node.folder, folder / "copy")
    node.restart()


def restore_copy(cluster: Cluster, folder: pathlib.Path) -> dict[str, object]:
    done = subprocess.run([WEIR, "store", "restore", folder / "copy/records", "--data", folder / "new", "--json", "--chain",
                           cluster.devnet.addresses["rpc"]], capture_output=True, text=True, timeout=DEADLINE, check=False)
    check(done.returncode == 0, done.stderr)
    return json.loads(done.stdout)


def is_paused(api: Api) -> bool:
    return "Payments are paused" in str(api.get("/api/v1/catalog")["checks"])


def later_deals_pause_a_restored_node_and_alert_a_copied_one(folder: pathlib.Path) -> None:
    with archive(folder) as a:
        a.store("before")
        copy_old_folder(a.cluster, folder)
        check(not restore_copy(a.cluster, folder)["paymentsPaused"], "a current backup paused the payments")
        a.store("after")
        lose(a.cluster)
        check(restore_copy(a.cluster, folder)["unknownDeals"] == 6, "the later deals were not counted")
        check(is_paused(start_recovered(a.cluster, "new").api), "the payments are not paused")
        lose(a.cluster)
        start_recovered(a.cluster, "copy")

        def has_alert() -> bool:
            a.cluster.control.post("/devnet/advance", {"epochs": 20})
            return any(each["name"] == "history" and each["status"] != "ok" for each in a.api.get("/api/v1/catalog")["checks"])
        eventually(has_alert, "the alert")


def a_warm_node_takes_its_words_after_a_mistaken_new_seed(folder: pathlib.Path) -> None:
    with Cluster(folder, 0, *WARM, "--encrypt") as cluster:
        site = funded_site(cluster)
        kept, words, payer = site.add("kept"), seed_words(site.api), site.account()["ethAddress"]
        site.await_safe(kept)
        copy_old_folder(cluster, folder)
        site = Site(cluster.members[0].api, site.net)
        site.api.request("PATCH", f"/api/v1/contents/{kept['id']}", {"copies": 3})
        site.until(lambda: len(site.copies(kept)) == 3, "the third copy")
        site.await_safe(site.add("later"))
        rented = set(site.rented())
        lose(cluster)

        restored = restore_copy(cluster, folder)
        check((restored["adoptedDeals"], restored["unknownDeals"]) == (1, 2), str(restored))
        site = Site(start_recovered(cluster, "new").api, site.net)
        check(is_paused(site.api), "the payments are not paused")
        weir(site.api, "wallet", "new", "--name", "mistake")
        check(site.account()["ethAddress"] != payer, "no new seed was made")
        at_terminal(["wallet", "restore", "--api", site.api.base], ("seed phrase", "typo\x15" + words.replace(" ", "\n") + "\n"))
        check(site.account()["ethAddress"] == payer and site.read_from_provider(kept) == data_of("kept"), "the seed is not back")
        check(rented <= set(site.rented()), "a copy was removed")
        weir(site.api, "resume")
        site.await_safe(site.add("after the restore"))
        site.await_safe(site.add("in new sets", copies=4))
        check("unclaimed-warm-sets" not in warnings(recover(cluster, words, "--dry-run")), "the node has changed its tag")

        cluster.options = [option for option in cluster.options if option not in (*WARM, "--encrypt", "--catalog")]
        empty = cluster.node("empty").restart().api
        check(len(empty.post("/api/v1/wallets/restore", {"words": words})["addresses"]) == 1, "an empty node refused the words")


if __name__ == "__main__":
    run_tests([the_history_that_a_user_changed_last_is_taken_and_any_can_be_chosen, unreadable_data_and_ending_deals_are_reported,
               the_limits_apply_until_the_configuration_has_others, later_deals_pause_a_restored_node_and_alert_a_copied_one,
               a_warm_node_takes_its_words_after_a_mistaken_new_seed, a_deposit_that_runs_out_is_reported])
