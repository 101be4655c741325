#!/usr/bin/env python3
"""Which warm providers get copies, and how many calls that takes."""
import pathlib

from support.cluster.fixture import Cluster
from support.harness import check, run_tests, weir
from support.polling import eventually
from support.values import Json
from support.warm.batches import BatchSite, one_provider
from support.warm.contract_proxy import ContractProxy
from support.warm.days import Days, real_network
from support.warm.devnet import WarmDevnet
from support.warm.site import DAY, WARM, Site, funded_site


def providers(site: Site) -> dict[str, Json]:
    return {f"warm{each['registryId']}": each for each in site.api.everything("/api/v1/providers") if each["kind"] == "warm"}


def holders(site: Site, content: Json) -> set[str]:
    site.await_safe(content)
    return {site.holder(copy) for copy in site.copies(content)}


def domain_check(site: Site) -> str:
    return next(one["status"] for one in site.api.get("/api/v1/doctor")["checks"] if one["name"] == "warm-domains")


def copies_go_to_two_domains_once_there_are_two(folder: pathlib.Path) -> None:
    with Cluster(folder, 0, *WARM) as cluster:
        chain, net = ContractProxy(cluster), WarmDevnet(cluster.control, "")
        for each in net.state()["providers"]:
            chain.rename(each["url"], f"s{each['registryId']}.{'bolt' if each['id'] == 'warm6' else 'acme'}.localhost")
        site = funded_site(cluster)
        first = site.add("first")
        check(holders(site, first) == {"warm1", "warm2"} and domain_check(site) == "warning", f"{site.copies(first)}")
        listing = weir(site.api, "provider", "ls", json_lines=False)
        check(any("warm2" in line and "s2.acme.localhost" in line for line in listing.splitlines()), listing)

        net.set("warm6", approved="on")
        site.until(lambda: "warm6" in providers(site), "the new provider", 200)
        check("warm6" in holders(site, site.add("second")) and domain_check(site) == "ok", f"{net.sets()}")
        check(holders(site, first) == {"warm1", "warm2"}, "an existing copy was moved")


def an_old_failed_ping_opens_no_set(folder: pathlib.Path) -> None:
    with real_network(folder) as cluster:
        run = Days(cluster, cluster.node("node", *WARM).restart())
        site, first = run.site, run.site.add("first")
        run.until(lambda: site.content(first)["verdict"] == "safe", "the first copies")
        site.net.set("warm1", offline="on")
        run.advance(DAY // 4)
        eventually(lambda: not providers(site)["warm1"]["reachable"], "the failed ping")
        site.net.set("warm1", offline="off")
        run.advance(5 * DAY // 24)
        site.close_bucket(second := site.add("second"))
        eventually(lambda: site.content(second)["deals"], "the plan")
        check(len(site.account()["sets"]) == 2, f"{site.account()['sets']}")


def an_unapproved_provider_gets_only_the_copies_that_name_it(folder: pathlib.Path) -> None:
    with one_provider(folder) as cluster:
        net, scout = WarmDevnet(cluster.control, ""), cluster.node("scout").restart()
        address = eventually(lambda: providers(Site(scout.api)).get("warm1"), "the provider")["id"]
        scout.stop()
        net.set("warm1", approved="off")
        net.set("warm3", approved="on")
        site = funded_site(cluster)
        named = site.add("named", copies=1, providers=[address])
        check(holders(site, named) == {"warm1"} and holders(site, site.add("other", copies=1)) == {"warm3"}, f"{net.sets()}")


def a_large_upload_reads_the_chain_for_each_batch(folder: pathlib.Path) -> None:
    pieces = 40
    with real_network(folder) as cluster:
        chain = ContractProxy(cluster)
        run = Days(cluster, cluster.node("node", *WARM).restart())
        site, first = run.site, run.site.add("first")
        run.until(lambda: site.content(first)["verdict"] == "safe", "the first copies")
        chain.getters.clear()
        for number in range(pieces):
            site.close_bucket(site.add(f"part{number}"))
        eventually(lambda: len(site.net.pieces()) == 2 * (pieces + 1) or run.advance(1), "the additions")
        check(chain.getters.total() <= 4 * pieces, f"{chain.getters.total()} calls: {chain.getters}")
        site.api.get("/api/v1/doctor")
        check(not chain.methods["Filecoin.StateMinerInfo"], f"the market was surveyed: {chain.methods}")
        weir(site.api, "estimate", "--storage", "market", __file__)
        check(chain.methods["Filecoin.StateMinerInfo"], "a market estimate starts no survey")


def count_removal_calls(folder: pathlib.Path, contracts: str, broken: str = "") -> int:
    with one_provider(folder) as cluster:
        ContractProxy(cluster).broken = broken
        WarmDevnet(cluster.control, "").upgrade(contracts=contracts)
        cluster.members.append(cluster.node("node").restart())
        site = BatchSite(cluster)
        kept, *removed = site.intend(*(f"part{i}" for i in range(38)))
        site.await_safe(kept, *removed)
        site.net.set("warm1", offline="on")  # so that no request succeeds before all deals have ended
        for content in removed:
            site.remove(content)
        eventually(lambda: sum(d["state"] == "expired" for d in site.api.everything("/api/v1/deals")) == len(removed), "ended deals")
        site.net.set("warm1", offline="off")
        site.until(lambda: len(site.net.pieces()) == 1, "the removals")
        return site.net.sets()[0]["removals"]


def one_call_removes_more_than_35_pieces(folder: pathlib.Path) -> None:
    check(count_removal_calls(folder, "1.6.0") == 1, "the removal was split")


def an_older_provider_gets_small_removals(folder: pathlib.Path) -> None:
    """Without the version, only the refusal shows the provider's limit."""
    check(count_removal_calls(folder, "1.3.1", broken="VERSION") == 2, "37 pieces are 35 and 2")


if __name__ == "__main__":
    run_tests([copies_go_to_two_domains_once_there_are_two, an_old_failed_ping_opens_no_set,
               an_unapproved_provider_gets_only_the_copies_that_name_it, a_large_upload_reads_the_chain_for_each_batch,
               one_call_removes_more_than_35_pieces, an_older_provider_gets_small_removals])
