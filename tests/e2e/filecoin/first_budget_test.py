#!/usr/bin/env python3
"""On a real network, a node buys its first copy only after it was given a budget or `none`."""
import contextlib
import pathlib
from collections.abc import Iterator

from support.checks import same
from support.cluster.fixture import Cluster, Member
from support.harness import Api, check, run_tests, weir, write_tree
from support.polling import eventually
from support.recovery.steps import advance_to, lose, recover, seed_words, start_recovered
from support.values import Json
from support.warm.devnet import WarmDevnet
from support.warm.site import WARM, Site


@contextlib.contextmanager
def real_network(folder: pathlib.Path, *devnet_options: str) -> Iterator[Cluster]:
    cluster = Cluster(folder, 0, "--no-require-token", "--private-providers", "--allow-padding", "--no-catalog")
    cluster.devnet.arguments += ["--network-name", "trial", *devnet_options]
    with cluster:
        yield cluster


def site_of(cluster: Cluster, api: Api) -> Site:
    return Site(api, WarmDevnet(cluster.control, ""))


def add_blocked(site: Site, remedy: str) -> Json:
    """Adds data, and checks that it waits and that each view says why."""
    content = site.add("first", copies=1)
    site.close_bucket(content)
    blocked = site.until(lambda: [each for each in site.api.get("/api/v1/conditions")["items"]
                                  if each["id"] == "data-blocked:over-budget"], "the condition", 1)
    check(remedy in blocked[0]["problem"]["message"], f"{blocked}")
    check(remedy in weir(site.api, "status", content["id"], json_lines=False), "the status has no remedy")
    same([remedy in each["fix"] for each in site.api.get("/api/v1/doctor")["checks"] if each["name"] == "budget"], [True])
    same(list(site.api.everything("/api/v1/deals")), [])
    return content


def market_deals_wait_for_a_budget_once(folder: pathlib.Path) -> None:
    with real_network(folder) as cluster:
        node = cluster.node("node").restart()
        cluster.control.post("/devnet/fund", {"address": node.api.post("/api/v1/wallets", {"name": "default"})["addr"], "amount": "100FIL"})
        content = add_blocked(site_of(cluster, node.api), "--budget")
        node.first_start = ["--budget", "none"]
        site_of(cluster, node.restart().api).await_safe(content)

        site = site_of(cluster, node.restart().api)  # it has paid, so it goes on without the setting
        site.close_bucket(later := site.add("later", copies=1))
        site.await_safe(later)


def after_sleeping_until(cluster: Cluster, node: Member, epoch: int) -> Site:
    node.stop()
    advance_to(cluster, epoch)
    return site_of(cluster, node.restart().api)


def check_repairs_and_renews(cluster: Cluster, node: Member, content: Json) -> None:
    site = site_of(cluster, node.api)
    victim = site.until(lambda: site.copies(content), "the copies")[0]["id"]
    cluster.control.post("/devnet/slash", {"deal": victim})
    site.until(lambda: len([copy for copy in site.copies(content) if copy["id"] != victim]) == 2, "the repair")
    end = max(copy["end"] for copy in site.copies(content))
    site = after_sleeping_until(cluster, node, end - 20 * 2880)
    site.until(lambda: len([copy for copy in site.copies(content) if copy["end"] > end]) == 2, "the renewal")
    site = after_sleeping_until(cluster, node, end + 1)
    site.until(lambda: len(site.copies(content)) == 2, "the end of the old deals")


def upkeep_needs_neither_a_budget_nor_shown_words(folder: pathlib.Path) -> None:
    with real_network(folder) as cluster:
        cluster.options.remove("--no-catalog")
        cluster.members.append(node := cluster.node("node", first_start=["--budget", "none"]).restart())
        cluster.control.post("/devnet/fund", {"address": node.api.post("/api/v1/wallets", {"name": "default"})["addr"], "amount": "900FIL"})
        site = site_of(cluster, node.api)
        site.close_bucket(content := site.add("first", copies=2))
        site.await_safe(content)
        check_repairs_and_renews(cluster, node.restart(), content)
        check("seed-not-shown" in [each["code"] for each in node.api.get("/api/v1/conditions")["items"]], "the words were shown")

        words = seed_words(node.api)
        lose(cluster)
        recover(cluster, words, "--data", folder / "new", "--private-providers")
        weir((node := start_recovered(cluster, "new")).api, "resume")
        check_repairs_and_renews(cluster, node, content)


def a_cap_stays_until_it_is_lifted(folder: pathlib.Path) -> None:
    with real_network(folder) as cluster:
        node = cluster.node("node")
        for options, cap in ((["--budget", "1FIL/1d"], "1 FIL/2880epochs"), ([], "1 FIL/2880epochs"), ([], "1 FIL/2880epochs"),
                             (["--budget", "none"], "none"), ([], "none")):
            node.first_start = options
            same(node.restart().api.get("/api/v1/node")["config"]["budget"], cap)
            node.stop()


def no_run_is_safe_before_the_words_are_shown(folder: pathlib.Path) -> None:
    write_tree(folder / "src", {"thesis": b"only here"})
    with real_network(folder) as cluster:
        cluster.options.remove("--no-catalog")
        api = cluster.node("node").restart().api
        weir(api, "backup", folder / "src")
        eventually(lambda: "No run is safe. The seed words were never shown" in weir(api, "status", "src", json_lines=False), "the status")
        seed_words(api)
        same(api.get("/api/v1/collections/src")["runs"]["obstacle"], "")


def a_cluster_follows_its_policy(folder: pathlib.Path) -> None:
    with real_network(folder) as cluster:
        site = site_of(cluster, cluster.add().api)
        cluster.fund()
        content = add_blocked(site, "weir cluster policy set budget")
        weir(site.api, "cluster", "policy", "set", "budget", "none")
        site.await_safe(content)


def warm_copies_wait_for_their_own_budget(folder: pathlib.Path) -> None:
    with real_network(folder, "--profile", "public", "--finality", "5") as cluster:
        cluster.control.post("/devnet/gateway", {"callsPerMinute": 1_000_000})
        site = site_of(cluster, cluster.node("node", *WARM, "--encrypt", "--budget", "10FIL/30d").restart().api)
        site.deposit()
        add_blocked(site, "weir warm budget")
        weir(site.api, "warm", "budget", "none")
        eventually(lambda: list(site.api.everything("/api/v1/deals")), "a copy")
        same(site.account()["budgets"], [])


if __name__ == "__main__":
    run_tests([market_deals_wait_for_a_budget_once, upkeep_needs_neither_a_budget_nor_shown_words, a_cap_stays_until_it_is_lifted,
               no_run_is_safe_before_the_words_are_shown, a_cluster_follows_its_policy, warm_copies_wait_for_their_own_budget])
