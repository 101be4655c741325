#!/usr/bin/env python3
"""Warm pieces come and go in batches, none is added twice, and the node keeps to the providers' and contracts' limits."""
import pathlib
import subprocess

from support.harness import WEIR, check, run_tests, weir
from support.polling import eventually
from support.recovery.steps import lose, recover, seed_words
from support.values import data_of
from support.warm.batches import BatchSite, batch_site, one_provider
from support.warm.large_files import NAME, large_files
from support.warm.site import await_crash


def many_pieces_take_few_calls_and_keep_to_the_limits(folder: pathlib.Path) -> None:
    with batch_site(folder) as site:
        first = site.intend("first")
        site.await_state("proposed", *first)
        rest = site.intend(*(f"part{i}" for i in range(42)))
        site.net.set("warm1", lagging="on")
        site.until(lambda: site.content(first[0])["deals"][0]["state"] == "activated", "the new set to be final", 1)
        site.net.set("warm1", lagging="off")
        site.check_stored_once(first + rest)
        check(site.net.sets()[0]["additions"] == 3, f"43 pieces are 1, 40 and 2: {site.net.sets()}")

        for content in rest:
            site.remove(content)
        eventually(lambda: sum(d["state"] == "expired" for d in site.api.everything("/api/v1/deals")) == 42, "ended deals")

        def are_removed() -> bool:
            pieces = site.net.sets()[0]["pieces"]
            check(sum(piece["removalScheduled"] for piece in pieces) <= 35, "too many removals are queued")
            return len(pieces) == 1
        site.until(are_removed, "the removals")
        check(site.net.sets()[0]["removals"] == 2, f"42 pieces are 35 and 7: {site.net.sets()}")
        check(site.read_from_provider(first[0]) == data_of("first"), "the wrong piece was removed")


def a_batch_survives_each_crash_and_a_reorganization(folder: pathlib.Path) -> None:
    with batch_site(folder) as site:
        contents = []
        for point in ("warm.uploaded", "warm.permitted", "warm.submitted", "warm.observed"):
            site.net.set("warm1", refuse="on")
            contents += site.intend(*(f"{point}-{i}" for i in range(3)))
            site.node.kill()  # a provider that begins to accept in the middle of an attempt would split the batch
            site.net.set("warm1", refuse="off")
            site.node.try_start(WEIR_CRASH_AT=point)
            await_crash(site.node, site.net, point)
            site.restart()
            site.check_stored_once(contents)
        check(site.net.sets()[0]["additions"] == 4, f"{site.net.sets()}")

        contents += site.intend("reverted")
        site.await_state("proposed", contents[-1])
        contents += site.intend("next-1", "next-2")
        site.net.advance(1)
        site.await_state("proposed", *contents[-2:])
        site.cluster.control.post("/devnet/reorg", {"depth": 1})
        site.check_stored_once(contents)


def a_new_leader_finishes_a_batch(folder: pathlib.Path) -> None:
    with one_provider(folder) as cluster:
        leader = cluster.add(environment={"WEIR_CRASH_AT": "warm.submitted"})
        cluster.add()
        cluster.add()
        site = BatchSite(cluster)
        site.net.set("warm1", refuse="on")
        contents = site.intend("a", "b", "c")
        site.net.set("warm1", refuse="off")
        await_crash(leader, site.net, "warm.submitted")
        site.check_stored_once(contents)
        check(site.net.sets()[0]["additions"] == 1, f"{site.net.sets()}")


def a_restored_node_that_forms_other_batches_adds_nothing_twice(folder: pathlib.Path) -> None:
    with batch_site(folder) as site:
        contents = site.intend("base")
        site.await_safe(*contents)
        site.back_up()
        site.await_safe(*site.intend("forgotten", "landed"))
        site.await_state("proposed", *site.intend("pending"))  # it stays in the message pool
        site.restore()
        site.net.set("warm1", refuse="on")
        contents += site.intend("new", "landed", "pending")
        site.node.kill()
        site.net.set("warm1", refuse="off")
        site.restart()
        site.check_stored_once(contents, others=1)


def a_permission_that_lands_late_displaces_a_batch_without_loss(folder: pathlib.Path) -> None:
    with batch_site(folder) as site:
        contents = site.intend("base")
        site.await_safe(*contents)
        site.back_up()
        site.net.set("warm1", paused="on")
        site.await_state("proposed", *site.intend("held"))
        site.restore()
        contents += site.intend("rival")  # with the same nonce, so only one of the two can land
        site.await_state("proposed", contents[-1])
        contents += site.intend("held")
        site.net.set("warm1", paused="off")
        site.check_stored_once(contents)


def a_blocked_node_waits_and_keeps_its_copy(folder: pathlib.Path) -> None:
    with batch_site(folder) as site:
        contents = site.intend("before")
        site.await_safe(*contents)
        site.net.set("warm1", block="3")
        contents += site.intend("during")
        site.await_state("proposed", contents[-1])
        check(site.provider()["blockedRequests"] <= 2, f"more than an upload and a ping: {site.provider()}")
        site.check_stored_once(contents)


def a_set_with_many_removed_ids_is_listed_recovered_and_succeeded(folder: pathlib.Path) -> None:
    with batch_site(folder) as site:
        contents = site.intend("oldest")
        site.await_safe(*contents)
        site.net.set("warm1", skip_ids="20000")
        contents += site.intend("after the gap")
        site.check_stored_once(contents, others=20000)
        site.await_safe(*site.intend("in a new set"))
        check([len(found["pieces"]) for found in site.net.sets()] == [2, 1], f"{site.net.sets()}")
        site.net.set("warm1", skip_ids="20000")
        words = seed_words(site.api)
        lose(site.cluster)
        report = recover(site.cluster, words, "--data", folder / "new")
        check(report["deals"] == 3, f"{report}")


def copies_outlast_the_upgrade_to_contracts_1_6(folder: pathlib.Path) -> None:
    with batch_site(folder) as site:
        contents = site.intend("before")
        site.await_safe(*contents)
        weir(site.api, "devnet", "contracts", "1.6.0", "--control", site.cluster.devnet.addresses["control"])
        account = site.account()
        check((account["contractVersion"], int(account["setPrice"])) == ("1.6.0", 12 * 10**16), f"{account}")
        contents += site.intend("after")
        site.check_stored_once(contents)
        for content in contents:
            site.remove(content)
        site.await_no_rent()
        site.await_safe(*site.intend("in a new set"))
        payer, = site.net.state()["accounts"]
        check(int(payer["funds"]) - int(payer["available"]) > 58 * 10**16, f"the reserve is not locked: {payer}")


def a_wait_that_begins_before_the_first_head_closes_the_bucket(folder: pathlib.Path) -> None:
    with large_files(folder) as files:
        files.splice("letter", 0, 0, 1000, "letter")
        weir(files.api, "sync", files.source, NAME)
        files.cluster.control.post("/devnet/rpc-outage", {"on": True})
        files.restart()
        command = [WEIR, "status", NAME, "--wait", "--api", files.api.base]
        with subprocess.Popen(command, stdout=subprocess.DEVNULL, stderr=subprocess.PIPE, text=True) as waiting:
            try:
                check("Waiting until" in waiting.stderr.readline(), "the command does not wait")
                files.cluster.control.post("/devnet/rpc-outage", {"on": False})
                eventually(lambda: files.pieces_of(files.entry("letter")), "the packing")
            finally:
                waiting.kill()


if __name__ == "__main__":
    run_tests([many_pieces_take_few_calls_and_keep_to_the_limits, a_batch_survives_each_crash_and_a_reorganization,
               a_new_leader_finishes_a_batch, a_restored_node_that_forms_other_batches_adds_nothing_twice,
               a_permission_that_lands_late_displaces_a_batch_without_loss, a_blocked_node_waits_and_keeps_its_copy,
               a_set_with_many_removed_ids_is_listed_recovered_and_succeeded, copies_outlast_the_upgrade_to_contracts_1_6,
               a_wait_that_begins_before_the_first_head_closes_the_bucket])
