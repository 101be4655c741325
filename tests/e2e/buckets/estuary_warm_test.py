#!/usr/bin/env python3
"""What the Estuary API says of warm copies and their providers, compared with the devnet's ledger."""
import base64
import pathlib

from support.checks import same
from support.clients.estuary import Estuary
from support.cluster.fixture import Cluster
from support.harness import check, run_tests, weir
from support.polling import eventually
from support.values import Json, data_of
from support.warm.contract_proxy import ContractProxy
from support.warm.site import WARM, Site, funded_site, rented_bytes, warm_site

MONTH, TIB = 86_400, 2**40
# An account, and its `personal_sign` of the first user's challenge. The Python package eth-account 0.14 made both.
ACCOUNT = "19e7e376e7c213b7e7e7e46cc70a5dd086daff2a"
CLAIMED = "f410fdht6g5xhyij3pz7h4rwmocs52cdnv7zknv774ti"
CLAIM = ("0x9aa7aedd7cec1416bdb1b1461896fc0fa5f7f9d869cb5a5d49cf7b59be9c94f4"
         "7660e88bb41a04a0ebfcf48ffc9c0de06c2c188242d17085bea2363f9dccf5b11b")


def user(site: Site, name: str, **settings: object) -> Estuary:
    return Estuary(site.api.base, site.api.post("/api/v1/users", {"name": name, **settings})["token"])


def check_estimate(site: Site, alice: Estuary) -> None:
    year = alice("POST /deals/estimate", {"size": TIB, "replication": 2, "durationBlks": 12 * MONTH})
    prices = site.account()
    rent = 12 * 2 * (int(prices["tibPrice"]) + int(prices["setPrice"]))
    check(rent < int(year["totalAttoUsdfc"]) < 1.5 * rent and year["totalFil"].endswith(" USDFC"), f"{rent} {year}")
    same([ask["warm"]["monthlyAttoUsdfcPerTib"] for ask in year["Asks"]], [prices["tibPrice"]] * 2)
    alice.refused(400, "ERR_INVALID_INPUT", "POST /deals/estimate", {"size": TIB, "replication": 60})


def check_copy(alice: Estuary, bob: Estuary, status: Json) -> None:
    deal = status["deal"]
    check(status["onChainState"]["lastUpdatedEpoch"] > status["onChainState"]["sectorStartEpoch"] > 0, status)
    same((status["transfer"]["statusMessage"], status["transfer"]["sent"]), ("Completed", deal["warm"]["size"]))
    same(alice(f"GET /deals/status-by-proposal/{deal['propCid']}")["deal"], deal)
    same(alice(f"GET /deals/status/{deal['miner']}/{deal['propCid']}")["DealID"], deal["dealId"])
    proposal = alice(f"GET /deals/info/{deal['dealId']}")["Proposal"]
    same((proposal["Provider"], proposal["EndEpoch"], proposal["MonthlyAttoUsdfc"]), (deal["miner"], -1, deal["warm"]["monthlyAttoUsdfc"]))
    same(alice(f"GET /deals/proposal/{deal['propCid']}")["Proposal"], proposal)
    same(alice(f"GET /public/miners/stats/{deal['miner']}")["dealCount"], 1)
    for route in (f"info/{deal['dealId']}", f"proposal/{deal['propCid']}", f"transfer/status/{deal['dtChan']}"):
        bob.refused(403, "ERR_NOT_AUTHORIZED", f"GET /deals/{route}")


def prices_and_counts_are_those_of_the_chain(folder: pathlib.Path) -> None:
    with warm_site(folder) as site:
        admin, alice, bob = user(site, "root", admin=True), user(site, "alice"), user(site, "bob")
        check_estimate(site, alice)
        miners = {each["name"]: each["addr"] for each in admin("GET /admin/miners")}
        check({"warm1", "warm2", "warm3"} <= miners.keys(), miners)
        admin(f"POST /admin/miners/suspend/{miners['warm1']}", {"reason": "maintenance"})
        for name in miners:
            site.net.set(name, parking="on")
        number = alice.add("report", data_of("report", 100_000))["estuaryId"]
        [content] = site.api.everything("/api/v1/contents")
        site.close_bucket(content)
        waiting = eventually(lambda: alice("GET /deals/transfer/in-progress"), "the transfers")
        same({each["statusMessage"] for each in waiting.values()}, {"Requested"})
        same(bob("GET /deals/transfer/in-progress"), {})
        same(len(admin(f"GET /admin/miners/transfers/{miners['warm2']}")["sendingTransfers"]), 1)
        for name in miners:
            site.net.set(name, parking="off")
        site.await_safe(content)

        statuses = alice(f"GET /content/status/{number}")["deals"]
        deals = [each["deal"] for each in statuses]
        on_chain = {(miners[found["provider"]], found["id"], piece["id"]) for found in site.net.sets() for piece in found["pieces"]}
        same({(deal["miner"], deal["warm"]["dataSetId"], deal["warm"]["pieceId"]) for deal in deals}, on_chain)
        check(miners["warm1"] not in {deal["miner"] for deal in deals}, "a suspended provider has a copy")
        same(alice("GET /viewer")["settings"]["replication"], len(on_chain))
        same(admin("GET /admin/stats")["totalDealsSuccessful"], len(on_chain))
        same(sum(day["dealsOnChainBytes"] for day in admin("GET /public/metrics/deals-on-chain")), rented_bytes(site))
        ids = sorted(deal["dealId"] for deal in deals)
        same(sorted(alice("GET /content/all-deals")[0]["deals"]), ids)
        same(sorted(each["DealID"] for each in admin("GET /admin/cm/all-deals")), ids)
        for status in statuses:
            check_copy(alice, bob, status)

        account = site.account()
        same(int(admin("GET /admin/balance")["warm"]["monthlyAttoUsdfc"]), site.net.rent() * MONTH)
        of_pieces = site.net.rent() * MONTH - len(on_chain) * int(account["setPrice"])
        shown = int(admin("GET /admin/dealstats")[str(number)]["monthlyAttoUsdfc"])
        check(abs(shown - of_pieces) < shown / 1000, f"{shown} instead of {of_pieces}")  # the contract rounds pieces up to 32 bytes
        check("USDFC/TiB/month" in weir(site.api, "provider", "ls", json_lines=False), "the providers have no price")
        same(site.api.get("/api/v1/provider-metrics")["providers"][0]["metrics"]["rent"], int(account["tibPrice"]))

        admin(f"PUT /admin/miners/unsuspend/{miners['warm1']}")
        made = admin(f"POST /deals/make/{miners['warm1']}", {"content_id": number})["deal"]
        site.until(lambda: len(site.copies(content)) == 3, "the third copy")
        same(admin(f"GET /deals/status/{made}")["deal"]["miner"], miners["warm1"])


def a_warm_provider_is_claimed_with_its_account(folder: pathlib.Path) -> None:
    with Cluster(folder, 0, *WARM) as cluster:
        chain = ContractProxy(cluster)
        site = funded_site(cluster)
        alice, bob = user(site, "alice"), user(site, "bob")
        alice("GET /viewer")  # which makes her the first user
        claim = {"miner": CLAIMED, "claim": CLAIM}
        alice.refused(404, "ERR_RECORD_NOT_FOUND", "POST /miner/claim", claim)
        replaced = eventually(lambda: [each["addr"] for each in alice("GET /public/miners") if each["name"] == "warm3"], "the providers")[0]
        chain.urls[base64.b32decode(replaced[5:].upper() + "=")[:20].hex().encode()] = ACCOUNT.encode()
        site.until(lambda: CLAIMED in [each["addr"] for each in alice("GET /public/miners")], "the provider", 200)
        bob.refused(400, "ERR_INVALID_MINER_CLAIM_SIG", "POST /miner/claim", claim)
        alice.refused(400, "ERR_INVALID_MINER_CLAIM_SIG", "POST /miner/claim", {**claim, "claim": CLAIM[:-2]})
        alice("POST /miner/claim", claim)
        bob.refused(401, "ERR_MINER_NOT_OWNED", f"POST /miner/suspend/{CLAIMED}", {"reason": "not mine"})
        alice(f"POST /miner/suspend/{CLAIMED}", {"reason": "moving"})
        same((alice("GET /viewer")["miners"], bob(f"GET /public/miners/stats/{CLAIMED}")["suspendedReason"]), ([CLAIMED], "moving"))


if __name__ == "__main__":
    run_tests([prices_and_counts_are_those_of_the_chain, a_warm_provider_is_claimed_with_its_account])
