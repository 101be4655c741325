#!/usr/bin/env python3
"""Each kind of copy has one description, which the estimate, the API, FFS and the commands share."""
import pathlib

from support.checks import same
from support.clients.ffs_tenant import COLD, Tenant
from support.cluster.fixture import Cluster
from support.contents.ledger import check_against_ledger
from support.harness import check, run_tests, write_tree
from support.node.faults import run_weir
from support.node.signals import signal_rig
from support.recovery.vaults import computer, largest_piece
from support.values import data_of
from support.warm.site import WARM, funded_site

SHARED = ("kind", "unit", "period", "term", "termText", "removal", "outlastsRemoval")


def a_market_deal_is_as_estimated_and_as_on_chain(folder: pathlib.Path) -> None:
    with signal_rig(folder) as rig:
        rig.start("--no-encrypt", "--no-catalog")
        content = rig.add_safe("film", copies=2)
        check_against_ledger(rig.api, rig.cluster.control)
        copies = [deal["copy"] for deal in content["deals"]]
        same({copy["state"] for copy in copies}, {"sound"})
        [terms] = rig.weir("estimate", content["cid"], "--providers", ",".join(copy["holder"] for copy in copies))[0]["terms"]
        same([terms[name] for name in SHARED], [copies[0][name] for name in SHARED])
        same(terms["size"], sum(copy["size"] for copy in copies))
        same(int(terms["attoAmount"]), sum(int(copy["attoAmount"]) for copy in copies))
        for command in (("status", "film"), ("deal", "ls")):
            check(copies[0]["priceText"] in run_weir("--api", rig.api.base, *command).stdout, f"{command} has no price")
        left = run_weir("--api", rig.api.base, "rm", "film", "--dry-run").stderr
        check(f"2 copies. {terms['removal']}" in left, left)
        check("does not check" in run_weir("--api", rig.api.base, "offload", "film", "--dry-run").stderr, "the dry run seems to check")


def the_response_to_more_copies_does_not_say_safe(folder: pathlib.Path) -> None:
    with signal_rig(folder) as rig:
        rig.start()
        changed = rig.api.request("PATCH", f"/api/v1/contents/{rig.add_safe('film')['id']}", {"copies": 2})
        same((changed["state"], changed["verdict"]), ("degraded", "at-risk"))


def a_warm_copy_is_as_estimated_and_as_on_chain(folder: pathlib.Path) -> None:
    with Cluster(folder, 0, *WARM) as cluster:
        site = funded_site(cluster)
        [terms] = site.api.get("/api/v1/estimate", size=100_000)["terms"]
        tenant = Tenant(site.api)
        cid = tenant.stage(data_of("report", 100_000))
        job = tenant.push(cid, COLD)
        site.until(lambda: tenant.job(job)["state"] == "done", "the job")
        check_against_ledger(site.api, cluster.control)
        [record] = tenant.get("/deals")["items"]
        copy = record["copy"]
        same([terms[name] for name in SHARED], [copy[name] for name in SHARED])
        same(tenant.cid(cid)["proposals"][0]["copy"], copy)
        instance = ("--instance", tenant.made["id"])
        for command in (("ffs", "cid", cid, *instance), ("ffs", "deals", *instance), ("deal", "ls")):
            check(copy["priceText"] in run_weir("--api", site.api.base, *command).stdout, f"{command} has no price")
        left = run_weir("--api", site.api.base, "ffs", "rm", "a", "--dry-run").stderr
        check(f"1 copy, which will end. {copy['removal']}" in left, left)


def a_file_in_a_vault_is_a_copy_without_a_price(folder: pathlib.Path) -> None:
    with computer(folder) as home:
        home.init("--vault", folder / "vault")
        home.start()
        write_tree(folder / "source", {"photo": data_of("photo", 300_000)})
        [terms] = home.run("estimate", folder / "source")["terms"]
        check("cost      none" in home.call("estimate", folder / "source").stdout, "the estimate has a price")
        home.refuses("one copy in each vault", "estimate", folder / "source", "--copies", 3)
        home.await_run(home.back_up(folder / "source"))
        photo = next(each for each in home.get("/contents")["items"] if each["size"] == 300_000)
        [copy] = home.get(f"/contents/{photo['id']}")["vaultCopies"]
        same([terms[name] for name in SHARED], [copy[name] for name in SHARED])
        same((copy["kind"], copy["holder"], copy["attoAmount"]), ("vault", "main", "0"))
        same(copy["size"], largest_piece(folder / "vault").stat().st_size)
        same((copy["state"], copy["doubts"]), ("in-doubt", "on the same disk"))
        check(copy["removal"] in home.call("rm", photo["id"], "--dry-run").stderr, "the dry run says nothing of the vault")


if __name__ == "__main__":
    run_tests([a_market_deal_is_as_estimated_and_as_on_chain, the_response_to_more_copies_does_not_say_safe,
               a_warm_copy_is_as_estimated_and_as_on_chain, a_file_in_a_vault_is_a_copy_without_a_price])
