#!/usr/bin/env python3
"""A recovered node gives up nothing that it cannot account for: pieces that it misread, and the sets of other nodes."""
import pathlib
import re
import subprocess

from support.cluster.fixture import Cluster
from support.harness import DEADLINE, WEIR, check, run_tests, weir
from support.polling import eventually
from support.recovery.steps import (ARCHIVE_OPTIONS, lose, provider_files, recover, refusal, run_recover, seed_words, start_recovered,
                                    warnings)
from support.values import Json, data_of
from support.warm.catalog import await_warm_catalog
from support.warm.site import WARM, Site, funded_site


def resumed(cluster: Cluster, old: Site, name: str = "new") -> Site:
    site = Site(start_recovered(cluster, name).api, old.net)
    weir(site.api, "resume")
    return site


def await_a_removal(site: Site) -> None:
    """Stores a content and removes it. The node has then had its chance to remove other copies too."""
    probe = site.add("probe", encryption="off")
    site.await_safe(probe)
    piece = site.copies(probe)[0]["warm"]["piece"]
    site.remove(probe)
    site.until(lambda: all(rented != piece for _, rented in site.rented()), "the removal")


def a_wrong_piece_from_the_providers_is_reported_and_kept(folder: pathlib.Path) -> None:
    with Cluster(folder, 0, *WARM, "--encrypt", "--catalog") as cluster:
        site = funded_site(cluster)
        older = site.api.upload("older", {"": data_of("older", 40_000)})
        site.await_safe(older)
        newer = site.api.upload("newer", {"": data_of("newer", 48_000)})  # longer, in a piece of the same size
        site.await_safe(newer)
        words, rented = seed_words(site.api), set(site.rented())
        wrong, right = (provider_files(cluster, site.copies(content)[0]["piece"]) for content in (older, newer))
        lose(cluster)

        intact = right[0].read_bytes()
        for file in right:
            file.write_bytes(wrong[0].read_bytes().ljust(len(intact), b"\0"))
        done = run_recover(cluster, words, "--dry-run")
        check(done.returncode == 1 and "unreadable-pieces" in done.stdout, "two wrong answers that agree were trusted")
        silent = min(provider for provider, _ in rented)
        site.net.set(silent, offline="on")
        report = recover(cluster, words, "--data", folder / "new")
        check("unreadable-pieces" in warnings(report) and len(report["unknownPieces"]) == 1, str(report))
        for file in right:
            file.write_bytes(intact)
        report = recover(cluster, words, "--dry-run")
        check(report["contents"] == 2 and not warnings(report), f"a lone provider's intact piece was not used: {report}")

        site.net.set(silent, offline="off")
        site = resumed(cluster, site)
        await_a_removal(site)
        check(rented <= set(site.rented()), f"{rented - set(site.rented())} were removed")


def a_piece_whose_placements_were_in_a_missing_part_is_kept(folder: pathlib.Path) -> None:
    with Cluster(folder, 0, *WARM, *ARCHIVE_OPTIONS) as cluster:
        site = funded_site(cluster)
        for number in range(30):  # a base that the increments do not outgrow
            site.api.post("/api/v1/collections", {"name": str(number), "description": data_of(str(number), 500).hex()})
        plain, words = site.add("plain", encryption="off"), seed_words(site.api)
        site.await_safe(plain)
        site.until(lambda: site.api.get("/api/v1/catalog")["upToDate"], "the base")
        piece = site.copies(plain)[0]
        earlier = [found["cid"] for found in site.api.everything("/api/v1/pieces") if found["cid"] != piece["piece"]]
        site.api.request("PATCH", f"/api/v1/contents/{plain['id']}", {"copies": 3})  # the next part has the piece's record
        site.until(lambda: len(site.copies(plain)) == 3, "the third copy")
        await_warm_catalog(cluster, site, words)
        lose(cluster)

        for file in provider_files(cluster, earlier[0]):
            file.write_bytes(bytes(file.stat().st_size))
        report = recover(cluster, words, "--data", folder / "new")
        check("missing-part" in warnings(report) and not report["lost"], str(report))
        site = resumed(cluster, site)
        await_a_removal(site)
        check(sum(rented == piece["warm"]["piece"] for _, rented in site.rented()) == 3, "a copy was removed")


def node_with_the_same_seed(cluster: Cluster, first: Site, words: str) -> tuple[Site, Json]:
    """Returns it with a content that only its own sets have."""
    node = cluster.node("other").restart()
    site = Site(node.api, first.net)
    eventually(site.account, "the account")
    subprocess.run([WEIR, "wallet", "restore", "--replace", "--addresses", "1", "--api", node.api.base], input=words, text=True,
                   capture_output=True, timeout=DEADLINE, check=True)
    theirs = site.add("theirs")
    site.await_safe(theirs)
    return site, theirs


def tags_in(report: Json) -> list[str]:
    return re.findall(r"(\S+) \(\d+ copies\)", " ".join(warning["message"] for warning in report["warnings"]))


def the_sets_of_another_node_are_left_alone(folder: pathlib.Path) -> None:
    with Cluster(folder, 0, *WARM, *ARCHIVE_OPTIONS) as cluster:
        site = funded_site(cluster)
        mine, words = site.add("mine"), seed_words(site.api)
        site.await_safe(mine)
        await_warm_catalog(cluster, site, words)
        lose(cluster)
        cluster.options = [option for option in cluster.options if option not in ARCHIVE_OPTIONS]
        other, theirs = node_with_the_same_seed(cluster, site, words)

        report = recover(cluster, words, "--data", folder / "new")
        check(warnings(report) == {"other-nodes"} and report["contents"] == 1 and not report["unknownPieces"], str(report))
        new = resumed(cluster, site)
        check(new.read_from_provider(mine) == data_of("mine"), "the node's own content differs")
        shared = {found["dataSet"] for found in new.account()["sets"]} & {found["dataSet"] for found in other.account()["sets"]}
        check(not shared, f"the sets {shared} were adopted")

        tag, = tags_in(report)
        report = recover(cluster, words, "--dry-run", "--node", tag)
        check([found["piece"] for found in report["unknownPieces"]] == [other.copies(theirs)[0]["piece"]], str(report))
        check("has this tag" in refusal(cluster, words, "--dry-run", "--node", "nobody"), "an unknown tag was accepted")


def sets_of_an_unknown_node_are_only_read_until_they_are_claimed(folder: pathlib.Path) -> None:
    with Cluster(folder, 0, *WARM) as cluster:
        site = funded_site(cluster)
        mine, words = site.add("mine"), seed_words(site.api)
        site.await_safe(mine)
        own = set(site.rented())
        lose(cluster)
        other, theirs = node_with_the_same_seed(cluster, site, words)
        rented = set(site.rented())

        report = recover(cluster, words, "--data", folder / "new")
        check(warnings(report) == {"no-catalog", "unclaimed-warm-sets"}, str(report))
        new = resumed(cluster, site)
        found = list(new.api.everything("/api/v1/contents"))
        check({content["cid"] for content in found} == {mine["cid"], theirs["cid"]}, str(found))
        for content in found:
            new.remove(content)
        await_a_removal(new)
        check(rented <= set(site.rented()), f"{rented - set(site.rented())} were removed")
        lose(cluster)

        piece = other.copies(theirs)[0]["piece"]
        tag, = (tag for tag in tags_in(report) if recover(cluster, words, "--dry-run", "--node", tag)["unknownPieces"][0]["piece"] != piece)
        recover(cluster, words, "--data", folder / "claimed", "--node", tag)
        claimed = resumed(cluster, site, "claimed")
        content, = claimed.api.everything("/api/v1/contents")
        claimed.remove(content)
        claimed.until(lambda: set(site.rented()) == rented - own, "the end of the claimed sets")
        check(other.read_from_provider(theirs) == data_of("theirs"), "the other node's content differs")


run_tests([a_wrong_piece_from_the_providers_is_reported_and_kept, a_piece_whose_placements_were_in_a_missing_part_is_kept,
           the_sets_of_another_node_are_left_alone, sets_of_an_unknown_node_are_only_read_until_they_are_claimed])
