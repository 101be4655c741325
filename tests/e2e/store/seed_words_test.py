#!/usr/bin/env python3
"""A node that encrypts creates its seed, and relies on no encrypted copy until the words have been shown."""
import pathlib
import subprocess

from support.checks import same
from support.clients.ffs_tenant import COLD, Tenant
from support.cluster.fixture import Cluster
from support.contents.encryption import add, close_buckets, content_of, piece_of, secret, store
from support.harness import DEADLINE, WEIR, Api, check, devnet_node, run_tests, weir, write_tree
from support.node.faults import event, refused
from support.polling import eventually
from support.recovery.steps import seed_words

REMEDY = "weir wallet seed show"
WORDS = " ".join(["abandon"] * 23 + ["art"])


def codes(api: Api) -> list[str]:
    return [item["code"] for item in api.get("/api/v1/conditions")["items"]]


def seed_files(folder: pathlib.Path) -> list[str]:
    return [path.name for path in (folder / "keys").glob("seed-*")]


def a_node_without_a_chain_creates_its_seed(folder: pathlib.Path) -> None:
    with Cluster(folder, 0, chain=False) as cluster:
        api = cluster.node("node").restart().api
        content = add(api, "early")
        close_buckets(api, [content])
        eventually(lambda: content_of(api, content)["placements"], "the piece")
        check(piece_of(api, content)["encrypted"], "the piece is plain")
        check("seed-not-shown" in codes(api), f"{codes(api)}")
        check(weir(api, "wallet", "new")[0]["isDefault"], "the operator's first address does not pay")
        seed_words(api)
        eventually(lambda: "seed-not-shown" not in codes(api), "the end of the condition")


def a_seed_is_replaced_only_while_nothing_needs_it(folder: pathlib.Path) -> None:
    with Cluster(folder, 0, "--catalog", chain=False) as cluster:
        fresh, shown = cluster.node("fresh"), cluster.node("shown").restart()
        fresh.shows_words = False
        restored = fresh.restart().api.post("/api/v1/wallets/restore", {"words": WORDS, "addresses": 1})
        same([(each["addr"], each["isDefault"]) for each in weir(fresh.api, "wallet", "ls")], [(restored["addresses"][0], True)])
        shown.stop()
        for file in (shown.folder / "keys").glob("seed*"):
            file.unlink()
        weir(shown.restart().api, "wallet", "seed", expect=1)
        same(seed_files(shown.folder), [])


def a_cluster_has_one_seed(folder: pathlib.Path) -> None:
    with Cluster(folder, 3, chain=False) as cluster:
        eventually(lambda: all(seed_files(member.folder) for member in cluster.members), "a seed on each member")
        first = cluster.leader()
        words = seed_words(first.api)
        first.kill()
        same(seed_words(cluster.leader().api), words)
        same(len({name for member in cluster.members for name in seed_files(member.folder)}), 1)


def nothing_is_safe_or_offloaded_until_the_words_are_shown(folder: pathlib.Path) -> None:
    write_tree(folder / "src", {"thesis": secret("thesis")})
    with devnet_node(folder) as (_, api, _):
        weir(api, "sync", folder / "src", "files", "--encrypt")
        content = api.get("/api/v1/contents")["items"][0]
        close_buckets(api, [content])
        weir(api, "status", "files", "--wait")

        screen = weir(api, "verify", "files", folder / "src", expect=1, json_lines=False)
        check(REMEDY in screen and "safe" not in screen, screen)
        for name in (content["id"], "files"):
            refused(api, REMEDY, "offload", name)
            refused(api, REMEDY, "offload", name, "--force")
        check(content_of(api, content)["local"], "it was offloaded")
        same([(held["subject"], REMEDY in held["reason"]) for held in weir(api, "store", "held")], [(piece_of(api, content)["cid"], True)])

        tenant = Tenant(api)
        job = tenant.done(tenant.push(tenant.stage(secret("cold")), {**COLD, "cold": {"enabled": True, "encryption": "on"}}))
        check(REMEDY in str(job), f"{job}")

        with open("/dev/full", "w") as full:
            lost = subprocess.run([WEIR, "wallet", "seed", "show", "--yes", "--api", api.base], stdout=full, stderr=subprocess.PIPE,
                                  timeout=DEADLINE, check=False)
        same((lost.returncode, "seed-not-shown" in codes(api)), (1, True))

        weir(api, "wallet", "seed", "show", "--yes")
        same(weir(api, "store", "held"), [])
        weir(api, "verify", "files", folder / "src")
        weir(api, "offload", content["id"])


def keep_free_offloads_once_the_words_are_shown(folder: pathlib.Path) -> None:
    with devnet_node(folder, "--keep-free", "1000TiB") as (_, api, watch):
        encrypted, plain = add(api, "encrypted", encryption="on"), add(api, "plain")
        store(api, encrypted, plain)
        eventually(lambda: not content_of(api, plain)["local"], "the offload of plain data")
        check(content_of(api, encrypted)["local"], "it was offloaded")
        seed_words(api)
        watch.wait_for(event("piece.offloaded", piece_of(api, encrypted)["cid"]))


def verify_needs_names_that_come_back(folder: pathlib.Path) -> None:
    write_tree(folder / "src", {"thesis": secret("thesis")})
    cluster = Cluster(folder, 0)
    cluster.devnet.arguments += ["--network-name", "trial"]
    with cluster:
        options = ("--encrypt", "--no-catalog", "--no-require-token", "--private-providers", "--allow-padding", "--budget", "none")
        api = cluster.node("node", *options).restart().api
        cluster.control.post("/devnet/fund", {"address": api.post("/api/v1/wallets", {"name": "default"})["addr"], "amount": "100FIL"})
        for name, choice in (("listed", "--encrypt"), ("plain", "--no-encrypt")):
            weir(api, "sync", folder / "src", name, choice)
        close_buckets(api, api.get("/api/v1/contents")["items"])
        for name in ("listed", "plain"):
            weir(api, "status", name, "--wait")
        weir(api, "verify", "listed", folder / "src")
        screen = weir(api, "verify", "plain", folder / "src", expect=1, json_lines=False)
        check("--catalog" in screen and "safe" not in screen, screen)


if __name__ == "__main__":
    run_tests([a_node_without_a_chain_creates_its_seed, a_seed_is_replaced_only_while_nothing_needs_it, a_cluster_has_one_seed,
               nothing_is_safe_or_offloaded_until_the_words_are_shown, keep_free_offloads_once_the_words_are_shown,
               verify_needs_names_that_come_back])
