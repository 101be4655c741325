#!/usr/bin/env python3
"""Warm copies from the upload to the end of their rent: proofs, crashes, replacement, funds, budgets and a cluster."""
import concurrent.futures
import contextlib
import pathlib
import shutil

from support.accounts.users import create
from support.clients.ffs_tenant import BOTH, Tenant
from support.cluster.fixture import Cluster
from support.harness import check, devnet_node, run_tests, weir, write_tree
from support.node.kills import all_points
from support.polling import eventually
from support.values import data_of
from support.warm.devnet import WarmDevnet
from support.warm.site import DAY, PERIOD, WARM, Site, await_crash, warm_site


def a_folder_gets_two_proven_copies_and_its_removal_ends_the_rent(folder: pathlib.Path) -> None:
    tree = {"a.jpg": data_of("a", 300_000), "inner/b.jpg": data_of("b")}
    write_tree(folder / "photos", tree)
    with warm_site(folder) as site:
        wallets = weir(site.api, "wallet", "ls", json_lines=False)
        check(f"\n\nWarm storage is paid by {site.account()['ethAddress']}" in wallets, wallets)
        estimate = weir(site.api, "estimate", folder / "photos")[0]
        check((estimate["copies"], estimate["cost"]) == (2, "0") and int(estimate["warm"]["rent"]) > 0, f"{estimate}")
        with concurrent.futures.ThreadPoolExecutor() as pool:
            adding = pool.submit(weir, site.api, "add", folder / "photos", "--wait", "active")
            site.until(adding.done, "the command to end")
            adding.result()
        photos = site.api.get("/api/v1/contents")["items"][0]
        copies = site.copies(photos)
        check(len({copy["provider"] for copy in copies}) == photos["copies"] == 2, f"{copies}")
        check(all(copy["kind"] == "warm" and copy["warm"]["provenAt"] > 0 and not copy["bytesServed"] for copy in copies), f"{copies}")
        check(all(found["provenPeriods"] for found in site.net.sets()), "a copy is active without a proof")
        check("LAST PROOF" in weir(site.api, "status", photos["cid"], json_lines=False), "status shows no proof")
        account = site.account()
        check(abs(int(account["rent"]) - int(estimate["warm"]["rent"])) < int(account["rent"]) // 100, f"{account} {estimate}")
        check(account["keptUntil"] - account["topUpBy"] == 60 * DAY and int(account["lockupAllowance"]) <= 10**19, f"{account}")

        weir(site.api, "offload", photos["cid"])
        eventually(lambda: not site.api.get("/api/v1/pieces")["items"][0]["local"], "the piece to be dropped")
        weir(site.api, "restore", photos["id"])
        eventually(lambda: site.content(photos)["local"], "the restored copy")
        check(site.api.request("GET", f"/api/v1/contents/{photos['id']}/data/a.jpg", raw=True) == tree["a.jpg"], "a.jpg differs")

        secret = site.add("secret", encryption="on")
        site.await_safe(secret)
        check(site.read_from_provider(secret) == data_of("secret") and len(site.net.sets()) == 2, "the encrypted copy differs")
        weir(site.api, "rm", photos["cid"])
        site.until(lambda: len(site.rented()) == 2, "the removal of the first piece")
        check(site.read_from_provider(secret) == data_of("secret"), "the wrong piece was removed")
        site.remove(secret)
        site.await_no_rent()
        site.until(lambda: not site.account()["sets"], "the sets to be settled", PERIOD)
        weir(site.api, "wallet", "withdraw", "allUSDFC")
        site.until(lambda: site.account()["funds"] == "0", "the withdrawal", 1)


def a_silent_and_a_terminating_provider_are_replaced(folder: pathlib.Path) -> None:
    with warm_site(folder) as site:
        content = site.add("kept")
        site.await_safe(content)
        silent, leaving = (site.holder(copy) for copy in site.copies(content))
        weir(site.api, "offload", content["cid"])

        def holders() -> set[str]:
            return {site.holder(copy) for copy in site.copies(content)}

        def failing() -> set[str]:
            ranked = site.api.get("/api/v1/provider-metrics")["providers"]
            names = {each["id"]: each["name"] for each in site.api.everything("/api/v1/providers")}
            return {names[each["id"]] for each in ranked if float(each["metrics"]["success_rate"]) < 1}
        check(not failing(), f"{failing()}")
        site.net.set(silent, silent="on")
        site.until(lambda: site.content(content)["verdict"] == "at-risk", "the missing proof", PERIOD // 4)
        site.until(lambda: any(deal["writtenOff"] for deal in site.content(content)["deals"]), "the write-off", DAY // 2)
        check(failing() == {silent}, f"a lost copy lowers the success rate of {failing()}")
        site.await_safe(content)
        check(len(holders()) == 2 and silent not in holders(), f"the holders are {holders()}")

        site.net.set(leaving, terminate="all")
        site.until(lambda: len(holders()) == 2 and leaving not in holders(), "the second replacement")
        check(leaving in failing(), f"a termination lowers the success rate of {failing()}")
        site.await_safe(content)
        check(site.read_from_provider(content) == data_of("kept"), "the content differs")
        site.until(lambda: {provider for provider, _ in site.rented()} == holders(), "the end of the silent set", PERIOD)
        site.check_no_piece_twice()


def the_set_of_a_vanished_provider_is_ended_and_its_funds_are_freed(folder: pathlib.Path) -> None:
    with warm_site(folder) as site:
        site.net.upgrade(railIds="wide")  # the node settles such a rail itself, although its record cannot hold the id
        content = site.add("left")
        site.await_safe(content)
        site.net.set(site.holder(site.copies(content)[0]), offline="on", silent="on")
        site.remove(content)
        site.until(lambda: not site.rented(), "the node's own termination", PERIOD)
        site.until(lambda: not site.account()["sets"], "the settlement", DAY)
        account = site.account()
        check(account["funds"] == account["available"] and account["rent"] == "0", f"{account}")


def a_lost_answer_and_a_late_addition_leave_two_copies(folder: pathlib.Path) -> None:
    with warm_site(folder) as site:
        site.net.set("warm1", **{"lose-answer": "on"})
        site.net.set("warm2", paused="on")
        content = site.add("once")
        site.await_safe(content)
        check(any(deal["state"] == "failed" for deal in site.api.everything("/api/v1/deals")), "the paused copy was not given up")
        site.net.set("warm2", paused="off")
        site.until(lambda: any(deal["state"] == "expired" for deal in site.api.everything("/api/v1/deals")), "the surplus copy")
        site.until(lambda: len(site.rented()) == 2, "the removal of the surplus copy")
        site.check_no_piece_twice()
        check(site.content(content)["verdict"] == "safe", "the wrong copy was removed")


def funds_that_run_out_are_reported_and_a_deposit_heals(folder: pathlib.Path) -> None:
    with devnet_node(folder, *WARM) as (_, api, _):
        site = Site(api)
        first = site.add("first")
        site.until(lambda: site.content(first)["problem"]["code"] == "insufficient-funds", "the lack of funds")
        site.deposit("0.35USDFC")
        site.await_safe(first)
        spare = site.add("spare")
        site.await_safe(spare)
        site.net.advance(site.account()["topUpBy"] - site.account()["readAt"] - 20 * DAY)
        site.until(lambda: "within 30 days" in site.account()["problem"]["message"], "the warning")
        site.net.advance(site.account()["keptUntil"] - site.account()["readAt"] - 29 * DAY)
        site.until(lambda: site.content(first)["verdict"] == "at-risk", "the unpaid copies")
        second = site.add("second")
        site.until(lambda: site.content(second)["problem"]["code"] == "insufficient-funds", "the refusal of new copies")

        site.remove(spare)  # a debtor's removal would stop the proofs of the whole set
        site.until(lambda: sum(deal["state"] == "expired" for deal in api.everything("/api/v1/deals")) == 2, "the released copies")
        proven = max(found["provenPeriods"] for found in site.net.sets())
        site.until(lambda: all(found["provenPeriods"] > proven + 2 for found in site.net.sets()), "the debtor's proofs", PERIOD // 4)
        site.deposit()
        site.await_safe(first, second)
        site.until(lambda: len(site.rented()) == 4, "the postponed removal")
        check(site.account()["problem"]["code"] == "none", f"{site.account()}")


def a_tenants_job_waits_for_the_operators_deposit(folder: pathlib.Path) -> None:
    with warm_site(folder, "0.001USDFC") as site:
        tenant = Tenant(site.api)
        job = tenant.push(tenant.stage(data_of("report")), BOTH)
        waiting = next(record for kind, record in tenant.events("/watch", job=job) if kind == "job" and record["err"]["code"] != "none")
        check((waiting["state"], waiting["err"]["code"]) == ("in_progress", "insufficient-funds"), f"{waiting}")
        site.deposit()
        site.until(lambda: tenant.job(job)["state"] == "done", "the job")
        check(tenant.job(job)["err"]["code"] == "none", f"{tenant.job(job)}")


def the_nearest_choice_decides_and_budgets_hold(folder: pathlib.Path) -> None:
    write_tree(folder, {"synced/file": data_of("synced"), "own": data_of("own")})
    with devnet_node(folder) as (_, api, _):
        site = Site(api)
        plain = site.add("plain", copies=1)
        check(api.get("/api/v1/warm")["readAt"] == -1 and "0x" not in weir(api, "wallet", "ls", json_lines=False),
              "a node that uses the market has read the account")
        site.deposit()
        weir(api, "bucket", "create", "vault", "--storage", "warm")
        weir(api, "sync", folder / "synced", "files", "--storage", "warm")
        weir(api, "add", folder / "own", "--storage", "warm", "--ipfs-indexing", "--public")
        site.add("in-bucket", bucket="vault", copies=1)
        warm = [content for content in api.everything("/api/v1/contents") if content["id"] != plain["id"]]
        site.await_safe(*warm)
        check(sorted(len(site.copies(content)) for content in warm) == [1, 2, 2], "the numbers of copies differ")
        check(sum("withIPFSIndexing" in found["metadata"] for found in site.net.sets()) == 2, f"{site.net.sets()}")
        check(site.content(plain)["state"] == "in_bucket", "the market's bucket was closed with a warm one")

        alice = create(api, "alice")
        weir(api, "user", "set", "alice", "--budget", "1FIL/30d")
        hers = alice.upload("hers", {"": data_of("hers")}, storage="warm")
        site.until(lambda: site.content(hers)["problem"]["code"] == "over-budget", "the user's budget")
        weir(api, "warm", "budget", "1USDFC", "--owner", "alice")
        site.await_safe(hers)

        weir(api, "warm", "budget", "0USDFC")
        capped = site.add("capped", storage="warm")
        site.until(lambda: "the node's budget" in site.content(capped)["problem"]["message"], "the node's budget")
        check([budget["owner"] for budget in site.account()["budgets"]] == ["", "alice"], f"{site.account()}")
        weir(api, "warm", "budget", "none")
        site.await_safe(capped)

        tenant = Tenant(api)
        weir(api, "warm", "budget", "1USDFC", "--owner", f"ffs/{tenant.made['id']}")
        job = tenant.push(tenant.stage(data_of("ffs")), {"hot": {"enabled": True}, "cold": {"enabled": True, "storage": "warm"}})
        site.until(lambda: tenant.job(job)["state"] == "done", "the job")
        tenant.done(job)
        check({deal["kind"] for deal in api.everything("/api/v1/deals")} == {"warm"}, "a market deal was made")


def a_replication_gets_warm_copies_and_its_removal_ends_them(folder: pathlib.Path) -> None:
    write_tree(folder / "survey", {"table": data_of("table", 100_000)})
    with devnet_node(folder, "--reference-root", folder / "survey") as (_, api, _):
        site = Site(api)
        site.deposit()
        api.post("/api/v1/datasets", {"name": "survey", "path": str(folder / "survey"), "dealSize": "1MiB"})
        made = api.post("/api/v1/replications", {"datasetId": "survey", "storage": "warm"})
        site.until(lambda: api.get("/api/v1/datasets")["items"][0]["verdict"] == "safe", "the data set's copies")
        check(made["minReplicas"] == 2 and {deal["kind"] for deal in api.everything("/api/v1/deals")} == {"warm"}, f"{made}")
        api.request("DELETE", f"/api/v1/replications/{made['id']}")
        site.await_no_rent()


def no_crash_adds_a_piece_twice_or_leaves_rent(folder: pathlib.Path) -> None:
    points = [point for point in all_points() if point.startswith("warm.")] + ["deal.intended"]
    removing = {"warm.released", "warm.removing", "warm.closed", "warm.terminating"}
    with Cluster(folder, 0, *WARM) as cluster:
        node, net = cluster.node("a").restart(), WarmDevnet(cluster.control, "")
        cluster.members.append(node)
        Site(node.api, net).deposit()
        for point in points:
            site = Site(node.api, net)
            names, contents = [f"{point}-1", f"{point}-2"], []
            for name in names[:2 if point in removing else 0]:
                contents.append(site.add(name))
                site.await_safe(contents[-1])
            node.restart(WEIR_CRASH_AT=point)
            site = Site(node.api, net)
            with contextlib.suppress(OSError):
                for content in contents[:1 if point == "warm.removing" else 2]:
                    site.remove(content)
                if not contents:
                    contents.append(site.add(point))
            await_crash(node, net, point)
            site = Site(node.restart().api, net)
            if point not in removing:
                site.await_safe(*contents)
                check(len(site.rented()) == 2, f"after {point} the pieces are {site.rented()}")
            for content in contents:
                site.remove(content)
            site.await_no_rent()


def a_new_leader_sends_the_same_permission(folder: pathlib.Path) -> None:
    with Cluster(folder, 0, *WARM) as cluster:
        first = cluster.add(environment={"WEIR_CRASH_AT": "warm.submitted"})
        others = [cluster.add(), cluster.add()]
        site = Site(others[0].api, WarmDevnet(cluster.control, ""))
        site.deposit()
        content = site.add("shared")
        await_crash(first, site.net, "warm.submitted")
        site.await_safe(content)
        check(len(site.rented()) == 2, f"the pieces are {site.rented()}")
        site.check_no_piece_twice()
        site.remove(content)
        site.await_no_rent()


def a_node_from_an_old_backup_pays_nothing_twice_and_removes_nothing_unknown(folder: pathlib.Path) -> None:
    with Cluster(folder, 0, *WARM) as cluster:
        node, net = cluster.node("a").restart(), WarmDevnet(cluster.control, "")
        cluster.members.append(node)
        site = Site(node.api, net)
        site.deposit()
        weir(node.api, "bucket", "create", "slow", "--every", "300d")
        early = site.add("early", bucket="slow")
        bucket = eventually(lambda: site.content(early)["bucket"], "the bucket")
        node.stop()
        shutil.copytree(node.folder, folder / "backup", ignore=shutil.ignore_patterns("*.sock"))
        site = Site(node.restart().api, net)
        site.api.post(f"/api/v1/buckets/{bucket}/close")
        site.await_safe(early, site.add("later"))
        before = sorted(site.rented())

        node.stop()
        shutil.rmtree(node.folder)
        shutil.move(folder / "backup", node.folder)
        site = Site(node.restart().api, net)
        site.api.post(f"/api/v1/buckets/{bucket}/close")
        site.await_safe(early)
        check(sorted(site.rented()) == before, f"the pieces are {site.rented()}, and were {before}")
        site.remove(early)
        site.until(lambda: len(site.rented()) == 2 and "2 pieces" in site.account()["problem"]["message"], "the unknown pieces")


if __name__ == "__main__":
    run_tests([a_tenants_job_waits_for_the_operators_deposit,
               a_folder_gets_two_proven_copies_and_its_removal_ends_the_rent, a_silent_and_a_terminating_provider_are_replaced,
               a_lost_answer_and_a_late_addition_leave_two_copies, funds_that_run_out_are_reported_and_a_deposit_heals,
               the_nearest_choice_decides_and_budgets_hold, a_replication_gets_warm_copies_and_its_removal_ends_them,
               a_new_leader_sends_the_same_permission, a_node_from_an_old_backup_pays_nothing_twice_and_removes_nothing_unknown,
               the_set_of_a_vanished_provider_is_ended_and_its_funds_are_freed, no_crash_adds_a_piece_twice_or_leaves_rent])
