#!/usr/bin/env python3
"""Compressed warm pieces: their size, reads from providers, repairs, recovery and rescue.py."""
import functools
import os
import pathlib
import random
import shutil
import subprocess

from support.accounts.users import create
from support.checks import refused
from support.cluster.fixture import Cluster
from support.contents.encryption import download, piece_of
from support.harness import DEADLINE, WEIR, Api, Skipped, check, run_tests, same_trees, weir, write_tree
from support.node.faults import run_weir
from support.node.files import flip_bits
from support.recovery.rescue import download_pieces, rescue
from support.recovery.steps import ARCHIVE_OPTIONS, lose, recover, seed_words, start_recovered, warnings
from support.values import Json, data_of
from support.warm.catalog import await_warm_catalog
from support.warm.devnet import WarmDevnet
from support.warm.site import DEFAULT_WARM, WARM, Site, await_crash, funded_site, warm_site

MIB = 1 << 20


@functools.cache
def text_of(name: str, size: int) -> bytes:
    """zstd shrinks it to about a fifth."""
    draw = random.Random(name).randrange
    return "".join(f"INSERT INTO orders VALUES ({i}, 'customer-{draw(9000)}', {draw(10**5)});\n" for i in range(size // 50)).encode()[:size]


def store(site: Site, *contents: Json) -> Json:
    """Returns the piece of the first."""
    site.until(lambda: all(site.content(content)["bucket"] for content in contents), "the buckets", 1)
    weir(site.api, "bucket", "flush")
    site.await_safe(*contents)
    return piece_of(site.api, contents[0])


def add_text(site: Site, name: str, size: int = 300_000, **options: object) -> Json:
    return site.api.upload(name, {"": text_of(name, size)}, **options)


def served(site: Site) -> int:
    return sum(int(provider["bytesServed"]) for provider in site.net.state()["providers"])


def read(api: Api, content: Json, source: str = "local") -> bytes:
    return api.request("GET", f"/api/v1/contents/{content['id']}/data/" + (f"?from={source}" if source else ""), raw=True)


def offload(site: Site, content: Json) -> None:
    weir(site.api, "offload", content["id"])
    site.until(lambda: not piece_of(site.api, content)["local"], "the piece to be dropped", 1)


def only_new_encrypted_warm_pieces_that_shrink_are_compressed(folder: pathlib.Path) -> None:
    with warm_site(folder, "10USDFC", "--encrypt") as site:
        before = add_text(site, "before")
        check(store(site, before)["payloadSize"] > 300_000, "a piece was compressed without the setting")
        refused(403, create(site.api, "alice"), "PUT", "/data-reduction", {"enabled": True})
        weir(site.api, "data-reduction", "perhaps", expect=2)
        check(weir(site.api, "data-reduction", "on")[0]["enabled"], "the setting is off")
        text = add_text(site, "text")
        check(store(site, text)["payloadSize"] < 100_000, "the text was not compressed")
        check(store(site, add_text(site, "plain", encryption="off"))["payloadSize"] > 300_000, "a plain piece was compressed")
        noise = store(site, site.api.upload("noise", {"": data_of("noise", 300_000)}))
        check(next(folder.rglob(noise["cid"] + ".plain")).read_bytes()[3:8] == b"roots", "random bytes are not in a plain CAR")
        sizes = site.api.get("/api/v1/data-reduction")["sizes"]
        check(400_000 < sizes["uncompressed"] - sizes["rented"] < 600_000, f"{sizes}")
        check("upper bounds" in weir(site.api, "estimate", "--size", "1MiB", json_lines=False), "the estimate does not say so")
        weir(site.api, "data-reduction", "off")
        check(store(site, add_text(site, "after"))["payloadSize"] > 300_000, "a piece was compressed after the setting ended")
        for source in ("local", "provider"):
            check(read(site.api, text, source) == text_of("text", 300_000), f"the {source} text differs")


def a_compressed_archive_survives_kills_damage_and_the_loss_of_the_node(folder: pathlib.Path) -> None:
    files = {"orders.sql": text_of("orders", 12 * MIB), "photo": data_of("photo", 200_000)}
    files |= {f"notes/{i}": text_of(str(i), 900) for i in range(40)}
    write_tree(folder / "source", files)
    with Cluster(folder, 0, *DEFAULT_WARM, *ARCHIVE_OPTIONS) as cluster:
        site = funded_site(cluster)
        weir(site.api, "data-reduction", "on")
        weir(site.api, "sync", folder / "source", "files")
        node = cluster.members[0].restart(WEIR_CRASH_AT="piece.before_record")
        node.api.post("/api/v1/buckets/flush")
        await_crash(node, site.net, "piece.before_record")
        site.api = node.restart().api
        contents = sorted((c for c in site.api.everything("/api/v1/contents") if c["owner"] == "local"), key=lambda c: -c["size"])
        orders, piece = contents[0], store(site, *contents)
        check(piece["payloadSize"] < 3 * MIB, f"the piece has {piece['payloadSize']} bytes")
        run, = weir(site.api, "snapshots", "files")
        check(run["addedSize"] == piece["payloadSize"], f"{run}")
        summary = weir(site.api, "status", "files")[0]["summary"]
        check(summary["rentedSize"] == 2 * piece["payloadSize"], f"{summary}")
        for words, label in ((["status"], "uncompressed"), (["status", "files"], "in all copies"), (["snapshots", "files"], "ADDED")):
            check(label in (shown := weir(site.api, *words, json_lines=False)), shown)

        # A frame is found by a read, and the seek table by a check. Only they are fetched.
        pack = node.folder / "pieces" / f"{piece['cid']}.plain"
        intact = pack.read_bytes()
        extracted = run_weir("car", "extract", pack, "--all", "-o", folder / "extracted")
        check(extracted.returncode != 0 and "zstd -dc" in extracted.stderr, extracted.stderr)
        for offset, notice in ((len(intact) // 2, lambda: read(site.api, orders, "")),
                               (len(intact) - 40, lambda: site.api.post("/api/v1/store/check", {"repair": True}))):
            node.kill()
            flip_bits(pack, offset)
            site.api, before = node.restart().api, served(site)
            notice()
            site.until(lambda: pack.read_bytes() == intact, "the repair", 0)
            check(served(site) - before < len(intact) * 3 // 4, f"the repair has fetched {served(site) - before} bytes")
            check(read(site.api, orders) == files["orders.sql"], "the repaired file differs")

        weir(site.api, "offload", "files")
        site.until(lambda: not pack.exists(), "the piece to be dropped", 1)
        before, at = served(site), 7 * MIB + 5000
        part = site.api.request("GET", "/api/v1/collections/files/data?path=orders.sql",
                                headers={"Range": f"bytes={at}-{at + 999}"}, raw=True)
        check(part == files["orders.sql"][at:at + 1000] and served(site) - before < MIB, f"{served(site) - before} bytes were fetched")
        before = served(site)
        weir(site.api, "get", "files", "-o", folder / "offloaded")
        check(same_trees(folder / "source", folder / "offloaded"), "the offloaded files differ")
        check(served(site) - before < 1.5 * len(intact), f"a download has fetched {served(site) - before} bytes")
        weir(site.api, "restore", "files")
        check(pack.read_bytes() == intact, "the restored pack differs")

        words = seed_words(site.api)
        await_warm_catalog(cluster, site, words)
        site.until(lambda: all(each["state"] == "placed" for each in site.api.everything("/api/v1/pieces")), "the catalog's copies")
        download_pieces(site.api, folder)
        lose(cluster)
        listed = recover(cluster, words, "--dry-run", "--without-catalog")
        check(listed["unreadableCount"] == 0 and not listed["unknownPieces"], f"{listed}")
        report = recover(cluster, words, "--data", folder / "new")
        check(not warnings(report) and report["unreadableCount"] == 0, f"{report}")
        api = start_recovered(cluster, "new").api
        check(api.get("/api/v1/data-reduction")["enabled"], "the setting was not recovered")
        weir(api, "get", "files", "-o", folder / "back")
        check(same_trees(folder / "source", folder / "back"), "the recovered files differ")
    if not shutil.which("zstd"):
        raise Skipped("zstd is not installed")
    check(rescue(folder, words) == {f"local/collections/files/{path}": data for path, data in files.items()}, "the rescued files differ")


def a_damaged_copy_fails_its_checks_until_it_is_intact_again(folder: pathlib.Path) -> None:
    with Cluster(folder, 0, *WARM, "--encrypt", "--data-reduction") as cluster:
        site = funded_site(cluster)
        refused(409, site.api, "PUT", "/data-reduction", {"enabled": False})
        text = add_text(site, "text", 6 * MIB)
        piece = store(site, text)
        offload(site, text)
        stored = download(site.api, piece)
        copies = [path for path in cluster.devnet.folder.glob("devnet/warm/*/pieces/*") if stored.startswith(path.read_bytes())]
        check(len(copies) == 2, f"{copies}")

        def failing() -> int:
            return sum(deal["checkProblem"]["code"] != "none" for deal in site.content(text)["deals"])
        for copy in copies:  # a read may choose either
            flip_bits(copy, piece["payloadSize"] // 2)
        run_weir("get", text["id"], "-o", folder / "text", "--api", site.api.base)
        check(not (folder / "text").exists(), "the damaged text was written")
        site.until(lambda: failing() == 2, "the damage to be noticed", 0)
        flip_bits(copies[0], piece["payloadSize"] // 2)
        site.until(lambda: failing() == 1, "the first check to pass", 120)
        check(read(site.api, text, "provider") == text_of("text", 6 * MIB), "the text differs")
        flip_bits(copies[1], piece["payloadSize"] // 2)
        site.until(lambda: failing() == 0, "the second check to pass", 120)


def an_owner_learns_nothing_of_another_from_the_size(folder: pathlib.Path) -> None:
    with warm_site(folder, "10USDFC", "--encrypt", "--data-reduction", "--warm-wait", "1d") as site:
        alice, bob = create(site.api, "alice"), create(site.api, "bob")
        secret = data_of("secret", 30_000)
        contents = [alice.upload("a", {"": bytes(50_000) + secret}), bob.upload("b", {"": secret + b"?"})]
        piece = store(site, *contents)
        check(piece["contents"] == 2 and 60_000 < piece["payloadSize"] < 70_000, f"{piece}")


def names_are_compressed_unless_another_owners_are_carried(folder: pathlib.Path) -> None:
    with warm_site(folder, "10USDFC", "--encrypt", "--data-reduction", "--warm-wait", "1d") as site:
        alice, bob = create(site.api, "alice"), create(site.api, "bob")

        def pack_of(content: Json) -> bytes:
            return next(folder.rglob(store(site, content)["cid"] + ".plain")).read_bytes()
        name = "n" * 200
        secret = bob.upload(name, {"": text_of("secret", 100_000)})
        check(name.encode() not in pack_of(secret), "the names of one owner are not compressed")
        bob.request("PATCH", f"/api/v1/contents/{secret['id']}", {"name": f"{name} renamed"})
        pack = pack_of(alice.upload("guess", {"": text_of("guess", 100_000)}))
        check(len(pack) < 50_000 and f"{name} renamed".encode() in pack, "bob's name is compressed together with alice's")


def a_quota_counts_plain_bytes(folder: pathlib.Path) -> None:
    with warm_site(folder, "10USDFC", "--encrypt", "--data-reduction") as site:
        alice = create(site.api, "alice", quota=500_000)
        check(store(site, alice.upload("first", {"": text_of("first", 300_000)}))["payloadSize"] < 100_000, "it was not compressed")
        used = alice.get("/api/v1/users/me")["usedBytes"]
        check(used == 300_000, f"the quota counts {used} bytes")


def init_chooses_it_for_warm_storage_until_it_is_turned_off(folder: pathlib.Path) -> None:
    with Cluster(folder, 0) as cluster:
        for storage, is_chosen in (("warm", True), ("market", False)):
            home = {"HOME": str(folder / storage), "XDG_CONFIG_HOME": str(folder / storage / "config")}
            done = subprocess.run([WEIR, "init", "--network", cluster.devnet.addresses["rpc"], "--storage", storage, "--budget", "none",
                                   "--data", folder / f"{storage}-node"], env=dict(os.environ, **home), stdin=subprocess.DEVNULL,
                                  capture_output=True, text=True, timeout=DEADLINE, check=True)
            check(("`data-reduction` is on" in done.stderr) == is_chosen, done.stderr)
            node = cluster.node(f"{storage}-node", "--config", folder / storage / "config/weir/config.toml", environment=home).restart()
            check(weir(node.api, "data-reduction")[0]["enabled"] == is_chosen, f"the setting is wrong for {storage} storage")
            weir(node.api, "data-reduction", "off")
            check(not weir(node.restart().api, "data-reduction")[0]["enabled"], "a restart has turned it on again")


def a_piece_is_repacked_by_its_compressed_sizes(folder: pathlib.Path) -> None:
    """The live text is larger than the whole compressed piece."""
    with warm_site(folder, "100USDFC", "--encrypt", "--data-reduction", "--warm-wait", "1d") as site:
        site.net.upgrade(tibPrice="1000USDFC")
        site.until(lambda: int(site.account()["tibPrice"]) == 1000 * 10**18, "the new price", 1)
        site.api.post("/api/v1/buckets", {"name": "both", "maxCount": 2})
        dead, live = add_text(site, "dead", 6 * MIB, bucket="both"), add_text(site, "live", 2 * MIB, bucket="both")
        site.await_safe(dead, live)
        old = piece_of(site.api, live)
        check(old["contents"] == 2 and old["payloadSize"] < 2 * MIB, f"{old}")
        site.remove(dead)
        site.until(lambda: site.content(live)["pieces"] not in ([], [old["cid"]]) and site.content(live)["state"] == "active",
                   "the repacking", 60)
        check(piece_of(site.api, live)["payloadSize"] < old["payloadSize"] // 3, f"{piece_of(site.api, live)}")
        check(read(site.api, live, "provider") == text_of("live", 2 * MIB), "the text differs")


def members_copy_the_pack_as_it_is(folder: pathlib.Path) -> None:
    with Cluster(folder, 2, *WARM, "--encrypt") as cluster:
        site = Site(cluster.followers()[0].api, WarmDevnet(cluster.control, ""))
        site.deposit()
        weir(site.api, "data-reduction", "on")
        text = add_text(site, "text")
        piece = store(site, text)
        packs = [member.folder / "pieces" / f"{piece['cid']}.plain" for member in cluster.members]
        site.until(lambda: all(pack.exists() for pack in packs), "the copies of the members", 1)
        check(packs[0].read_bytes() == packs[1].read_bytes() and packs[0].stat().st_size < 100_000, "the packs differ")
        for member in cluster.members:
            check(read(member.api, text) == text_of("text", 300_000), f"the text of {member.name} differs")


if __name__ == "__main__":
    run_tests([only_new_encrypted_warm_pieces_that_shrink_are_compressed,
               a_compressed_archive_survives_kills_damage_and_the_loss_of_the_node,
               a_damaged_copy_fails_its_checks_until_it_is_intact_again, an_owner_learns_nothing_of_another_from_the_size,
               names_are_compressed_unless_another_owners_are_carried, a_quota_counts_plain_bytes,
               init_chooses_it_for_warm_storage_until_it_is_turned_off, a_piece_is_repacked_by_its_compressed_sizes,
               members_copy_the_pack_as_it_is])
