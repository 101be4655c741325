#!/usr/bin/env python3
"""Ending the rent of warm storage, and sending the funds away."""
import pathlib

from support.harness import check, devnet_node, run_tests, weir, write_tree
from support.node.faults import refused
from support.warm.site import WARM, Site

RECIPIENT, USDFC, FIL = "0x" + "12" * 20, 10**18, 10**18


def back_up(site: Site, folder: pathlib.Path, name: str) -> None:
    write_tree(folder / name, {"a": name.encode() * 1000})
    weir(site.api, "sync", folder / name, name)
    site.until(lambda: weir(site.api, "status", name)[0]["verdict"] == "safe", "the proofs", 60)
    weir(site.api, "catalog", "write")
    site.until(lambda: site.api.get("/api/v1/catalog")["upToDate"], "the catalog", 60)


def one_command_ends_the_rent_and_withdraws_the_funds(folder: pathlib.Path) -> None:
    options = (*WARM, "--encrypt", "--catalog")
    with devnet_node(folder, *options) as (_, api, _watch):
        site = Site(api)
        site.deposit()
        in_wallet = int(site.account()["tokens"])
        back_up(site, folder, "home")
        refused(api, "precondition", "warm", "end")
        refused(api, "precondition", "wallet", "send", RECIPIENT, "allFIL")
        check("catalog" not in weir(api, "warm", json_lines=False), "only the catalog is said to be rented")
        weir(api, "collection", "delete", "home", "--force")
        site.until(lambda: site.account()["onlyCatalog"], "the deletion", 1)
        check("weir warm end" in weir(api, "warm", json_lines=False), "`weir warm` does not name the way out")
        weir(api, "warm", "end", "--dry-run")
        check(not site.account()["ended"] and site.rented(), "a dry run has ended the rent")
        weir(api, "warm", "end")
    with devnet_node(folder, *options) as (_, api, _watch):
        site = Site(api)
        site.await_no_rent()
        site.until(lambda: site.account()["funds"] == "0", "the withdrawal", 60)
        weir(api, "warm", "end", "--wait")
        check(int(site.account()["tokens"]) > in_wallet + 9 * USDFC, f"{site.account()}")
        site.net.advance(600)
        check(not site.rented() and not api.get("/api/v1/conditions")["serious"], f"{api.get('/api/v1/conditions')}")
        check(api.get("/api/v1/status")["nextStep"]["code"] != "funds", "the status asks for funds")
        check(not [each for each in api.get("/api/v1/doctor")["checks"] if each["status"] == "failed"], f"{api.get('/api/v1/doctor')}")

        weir(api, "add", folder / "home")
        site.until(lambda: not site.account()["ended"], "new data to need the catalog", 1)
        site.deposit()
        back_up(site, folder, "again")


def usdfc_is_sent_from_the_wallet(folder: pathlib.Path) -> None:
    with devnet_node(folder, *WARM) as (_, api, _watch):
        site = Site(api)
        site.deposit()
        before = int(site.account()["tokens"])
        refused(api, "insufficient-funds", "wallet", "send", RECIPIENT, "1000000USDFC")
        for to, amount in (("0x" + "00" * 20, "1USDFC"), (weir(api, "wallet", "ls")[0]["addr"], "1USDFC"), (RECIPIENT, "0USDFC")):
            refused(api, "invalid-argument", "wallet", "send", to, amount)
        refused(api, "checksum", "wallet", "send", "0xd899beE3daa800A0F5435eb607491D283af8EB31", "1USDFC")
        weir(api, "wallet", "send", RECIPIENT, "2.5USDFC")
        site.until(lambda: int(site.account()["tokens"]) == before - 5 * USDFC // 2, "the transfer", 1)
        weir(api, "wallet", "send", RECIPIENT, "allUSDFC")
        site.until(lambda: site.account()["tokens"] == "0", "the transfer of the rest", 1)
        check(site.account()["funds"] == str(10 * USDFC), "the deposit has changed")


def the_fil_for_gas_is_sent_last(folder: pathlib.Path) -> None:
    with devnet_node(folder, *WARM) as (_, api, _watch):
        site = Site(api)
        own = site.account()["ethAddress"]
        site.net.fund(own, "10FIL")
        site.net.fund(own, "1USDFC")
        before = site.until(lambda: (account := site.account())["tokens"] != "0" and int(account["fil"]), "the funds", 1)
        weir(api, "wallet", "send", RECIPIENT, "1FIL", "--wallet", own)
        site.until(lambda: int(site.account()["fil"]) < before - FIL, "the transfer of an amount", 1)
        weir(api, "wallet", "send", RECIPIENT, "allUSDFC")
        site.until(lambda: site.account()["tokens"] == "0", "the transfer of the USDFC", 1)
        weir(api, "wallet", "send", RECIPIENT, "allFIL")
        site.until(lambda: int(site.account()["fil"]) < FIL // 500, "the transfer of the rest", 1)


if __name__ == "__main__":
    run_tests([one_command_ends_the_rent_and_withdraws_the_funds, usdfc_is_sent_from_the_wallet, the_fil_for_gas_is_sent_last])
