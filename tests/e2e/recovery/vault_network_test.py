#!/usr/bin/env python3
"""Vaults beside providers, on the node of `weir init` and the devnet's profile `public`."""
import pathlib

from support.checks import same
from support.harness import check, run_tests
from support.model.timeline import DAY
from support.polling import eventually
from support.recovery.vaults import digests_of, recovered, tree_of
from support.warm.public_network import Laptop, laptop_with_safe_file


def offload(laptop: Laptop) -> None:
    laptop.run("offload", "docs")
    laptop.until(lambda: any(not each["local"] for each in laptop.get("/pieces")["items"]), "the offload", DAY)


def an_old_vault_hides_nothing_that_providers_have(folder: pathlib.Path) -> None:
    vault = folder / "vault"
    with laptop_with_safe_file(folder) as laptop:
        offload(laptop)
        laptop.run("vault", "add", "usb", vault)
        same(laptop.run("vault", "sync", "usb", "--wait")["runs"][0]["run"], 1)
        check(not laptop.get("/contents")["items"][0]["local"], "filling the vault took room on the node")
        old, first = vault.rename(folder / "old"), tree_of(laptop.home / "docs")
        laptop.store()
        laptop.await_safe()
        laptop.run("catalog", "write")
        laptop.until(lambda: laptop.get("/catalog")["upToDate"], "the catalog", 4 * DAY)
        laptop.stop()
        before = digests_of(old)
        with recovered(folder, laptop.words, "--vault", old) as (new, report):
            check(report["readOnly"] and [each["code"] for each in report["warnings"]] == ["read-only"], f"{report}")
            same(new.download("docs@whole"), first)
            new.refuses("recover again", "resume")
            same(new.sync("usb", expect=1)["state"], "read-only")
        same(digests_of(old), before)
        with recovered(folder, laptop.words, "--vault", old, "--chain", laptop.network.rpc, "--private-providers") as (new, report):
            check(not report["readOnly"] and not report["lost"] and not report["warnings"], f"{report}")
            same(new.download("docs@whole"), tree_of(laptop.home / "docs"))
            new.run("resume")
            same(new.sync("usb")["runs"][0]["run"], 2)


def with_a_network_a_vault_is_only_a_source(folder: pathlib.Path) -> None:
    vault = folder / "vault"
    with laptop_with_safe_file(folder) as laptop:
        laptop.run("vault", "add", "usb", vault)
        laptop.run("vault", "sync", "usb", "--wait")
        offload(laptop)
        for name in laptop.holders():
            laptop.net.set(name, serve="off", terminate="all", refuse="on")
        laptop.run("get", "docs", "-o", folder / "from-vault")
        same(tree_of(folder / "from-vault"), tree_of(laptop.home / "docs"))
        with recovered(folder, laptop.words, "--vault", vault) as (other, _):
            other.refuses("provider", "get", "docs", "--from", "provider", "-o", folder / "none")
        drawer = vault.rename(folder / "drawer")
        [piece] = [each["cid"] for each in laptop.get("/pieces")["items"] if not each["local"]]
        laptop.until(lambda: not laptop.get(f"/deals?state=active&piece={piece}")["items"], "the end of all copies", 60 * DAY, DAY)
        same(laptop.verdict(), "at-risk")
        laptop.run("vault", "rm", "usb", "--force")
        eventually(lambda: laptop.verdict() == "lost", "the loss")
        laptop.run("vault", "add", "usb", drawer.rename(vault))
        eventually(lambda: laptop.verdict() != "lost", "the source")
        laptop.await_safe(10 * DAY)


def a_repair_goes_on_as_soon_as_its_vault_is_attached(folder: pathlib.Path) -> None:
    vault = folder / "vault"
    with laptop_with_safe_file(folder) as laptop:
        laptop.run("vault", "add", "usb", vault)
        laptop.run("vault", "sync", "usb", "--wait")
        offload(laptop)
        drawer = vault.rename(folder / "drawer")
        laptop.run("vault", "sync", "usb")
        eventually(lambda: laptop.get("/vaults")["items"][0]["state"] == "absent", "the absence")
        for name in laptop.holders():
            laptop.net.set(name, serve="off", terminate="all", refuse="on")
        [piece] = [each["cid"] for each in laptop.get("/pieces")["items"] if not each["local"]]
        laptop.until(lambda: not laptop.get(f"/deals?state=active&piece={piece}")["items"], "the end of all copies", 60 * DAY, DAY)
        same([each["code"] for each in laptop.get("/conditions")["items"] if each["code"] == "service-failing"], [])
        drawer.rename(vault)
        laptop.run("vault", "sync", "usb")
        eventually(lambda: laptop.get(f"/deals?state=proposed&piece={piece}")["items"], "new copies, while the chain stands still")


def retired_pieces_go_thirty_days_after_the_vault_knows(folder: pathlib.Path) -> None:
    vault, everything = folder / "vault", folder / "everything"
    with laptop_with_safe_file(folder) as laptop:
        def sync() -> None:
            for name in ("usb", "all"):
                laptop.run("vault", "sync", name, "--wait")
        laptop.run("vault", "add", "usb", vault)
        laptop.run("vault", "add", "all", everything, "--keep-all")
        sync()
        pieces = {path.name for path in (vault / "pieces").iterdir()}
        vault.rename(folder / "drawer")
        laptop.run("collection", "delete", "docs", "--force")
        laptop.until(lambda: laptop.get("/pieces?state=retired")["items"], "a retired piece", 10 * DAY, DAY)
        laptop.stay_off(35 * DAY)
        (folder / "drawer").rename(vault)
        sync()
        check(pieces <= {path.name for path in (vault / "pieces").iterdir()}, "a piece went before the vault's catalog had retired it")
        laptop.stay_off(31 * DAY)
        sync()
        check(not pieces <= {path.name for path in (vault / "pieces").iterdir()}, "no retired piece went")
        check(pieces <= {path.name for path in (everything / "pieces").iterdir()}, "--keep-all deleted a piece")
        check(laptop.get("/vaults")["items"][0]["checked"] > 0, "the scrub has not run")


if __name__ == "__main__":
    run_tests([an_old_vault_hides_nothing_that_providers_have, with_a_network_a_vault_is_only_a_source,
               a_repair_goes_on_as_soon_as_its_vault_is_attached, retired_pieces_go_thirty_days_after_the_vault_knows])
