#!/usr/bin/env python3
"""A node or a cluster is lost, and comes back from its seed words with every name, byte and deal.

WEIR_RECOVER_ALL=1, which `./dev test long` sets, also passes the renewal date and recovers a cluster.
"""
import os
import pathlib
import random
from typing import Any

from support.accounts.users import As
from support.checks import problem_of
from support.cluster.fixture import Cluster
from support.contents.encryption import piece_of, store
from support.datasets.node import fetch
from support.harness import check, run_tests, same_trees, test_tree, weir, write_tree
from support.ipfs import ipld
from support.model.run import Run
from support.model.site import Site
from support.model.ways import WAYS
from support.polling import eventually
from support.recovery.steps import (ARCHIVE_OPTIONS, advance_to, are_deals_settled, await_catalog, lose, market_deals, providers_by_piece,
                                    recover, refusal, seed_words, start_recovered, warnings)

EPOCHS_PER_DAY = 2880
RENEWAL_EPOCHS = 21 * EPOCHS_PER_DAY
RUN_ALL = os.environ.get("WEIR_RECOVER_ALL") == "1"


def fill(site: Site) -> Run:
    """Stores a file through every way that makes deals, and renames some after they are with providers."""
    run = Run(site, seed=1)
    run.history.append("fill")
    for name, way in WAYS.items():
        if way.has_deals:
            run.store(name)
    write_tree(site.folder / "pictures", test_tree(1, size=9000))
    weir(site.api, "sync", site.folder / "pictures", "photos")
    run.settle()
    for item in [item for item in run.items.values() if item.way.move]:
        item.way.move(site, item, f"renamed-{item.name}")
        item.name = f"renamed-{item.name}"
    added = next(item for item in run.items.values() if item.way is WAYS["add"])
    site.as_user("PATCH", f"/api/v1/contents/{added.ref}", {"name": "renamed"})
    tenant, pushed = WAYS["ffs"].tenant(site), next(item for item in run.items.values() if item.way is WAYS["ffs"])
    cold = {"enabled": True, "repFactor": 2, "renew": True, "renewThreshold": RENEWAL_EPOCHS}
    tenant.done(tenant.push(pushed.ref, {**WAYS["ffs"].config, "cold": cold}, override=True))
    run.settle()
    return run


def inventory(site: Site) -> dict[str, Any]:
    """Every name that the node has for data. The catalog's own contents are the operator's, and come and go."""
    api = site.api
    contents = [c for c in api.everything("/api/v1/contents") if c["state"] != "removed" and c["use"] == "promise"]
    paths = {(each["owner"], each["name"]): sorted((entry["path"], entry["cid"]) for entry in
                                                   api.everything(f"/api/v1/collections/{each['id']}/entries", recursive="true"))
             for each in api.everything("/api/v1/collections")}
    return {"contents": sorted((c["id"], c["owner"], c["name"], c["cid"], c["size"], c["copies"]) for c in contents
                               if "catalog" not in (c["bucketName"] or "")),
            "paths": paths,
            "users": sorted(user["name"] for user in api.everything("/api/v1/users")),
            "wallets": sorted((wallet["addr"], wallet["isDefault"]) for wallet in api.get("/api/v1/wallets")["items"])}


def check_bytes(site: Site, run: Run, copy: str) -> None:
    """With the tokens and S3 keys from before the loss."""
    check(run.usage() >= run.stored_by_user(), f"the usage is {run.usage()} of {run.stored_by_user()} bytes")
    for item in run.items.values():
        item.offloaded = True
        check(item.way.read(site, item) == item.data, f"{item.name} differs")
    for entry in site.api.everything("/api/v1/collections/photos/entries", recursive="true"):
        write_tree(site.folder / copy, {entry["path"]: site.api.request("GET", f"/api/v1/collections/photos/data?path={entry['path']}",
                                                                       raw=True)})
    check(same_trees(site.folder / "pictures", site.folder / copy), "the synced folder differs")


def check_report(report: dict[str, Any], deals: dict[int, Any]) -> None:
    check(not report["lost"] and not report["unknownPieces"] and not report["missingKeys"] and not warnings(report), str(report))
    check(report["deals"] == len(deals), f"{report['deals']} of {len(deals)} deals were adopted")


def data_pieces(site: Site) -> dict[str, int]:
    """The number of copies of each piece that holds a user's data."""
    pieces = {}
    for content_id, *_, copies in inventory(site)["contents"]:
        for piece in site.api.get(f"/api/v1/contents/{content_id}")["pieces"]:
            pieces[piece] = copies
    return pieces


def check_upkeep(cluster: Cluster, site: Site) -> None:
    """A provider is lost while payments are paused. Then they are resumed, and the renewal date passes."""
    before, wanted = market_deals(cluster), data_pieces(site)
    check(all(len(providers_by_piece(before)[piece]) == copies for piece, copies in wanted.items()), f"{wanted} {before}")
    victim = providers_by_piece(before)[max(wanted, key=wanted.get)][0]
    gone = {number for number, proposal in before.items() if proposal["Provider"] == victim}
    cluster.control.post(f"/devnet/providers/{victim}", {"slash-at": "1", "refuse": "closed"})
    cluster.control.post("/devnet/advance", {"epochs": 2 * EPOCHS_PER_DAY})
    eventually(lambda: gone <= {deal["id"] for deal in site.api.everything("/api/v1/deals", state="slashed")}, "the slashed deals")
    cluster.control.post("/devnet/advance", {"epochs": 100})
    refused = problem_of(lambda: site.api.post(f"/api/v1/wallets/{site.wallet}/send", {"to": victim, "amount": "1FIL"}))
    check("weir resume" in refused["detail"], str(refused))
    check({deal["id"] for deal in site.api.everything("/api/v1/deals")} == set(before), "a deal was made while payments were paused")

    def has_copies(ending_after: int) -> bool:
        cluster.control.post("/devnet/advance", {"epochs": 10})
        # The first deals of the new catalog can be made, and so end, a little later than the last repair.
        holders = providers_by_piece({n: deal for n, deal in market_deals(cluster).items() if deal["EndEpoch"] > ending_after
                                      + (0 if deal["PieceCID"]["/"] in wanted else RENEWAL_EPOCHS)})
        for piece, providers in holders.items():
            check(len(set(providers)) == len(providers) <= wanted.get(piece, 6), f"{piece} is paid for at {providers}")
        return all(len(holders[piece]) == copies for piece, copies in wanted.items()) and are_deals_settled(site.api)

    weir(site.api, "resume")
    eventually(lambda: has_copies(0), "the repairs")
    repaired = market_deals(cluster)
    check(set(before) - gone <= set(repaired), "a deal of the lost node has ended")
    if not RUN_ALL:
        return
    last_end = max(proposal["EndEpoch"] for proposal in repaired.values() if proposal["PieceCID"]["/"] in wanted)
    advance_to(cluster, last_end - RENEWAL_EPOCHS // 2)
    eventually(lambda: has_copies(last_end), "the renewals")


def a_node_comes_back_from_its_words(folder: pathlib.Path) -> None:
    with Cluster(folder, 0, *ARCHIVE_OPTIONS) as cluster:
        site = Site(cluster, 1)
        weir(site.api, "name", "key", "new", "site")
        run = fill(site)
        words = seed_words(site.api)
        await_catalog(cluster, site.api, words, "mark")
        names, deals = inventory(site), market_deals(cluster)
        keys = {path.name: path.read_bytes() for path in (site.node.folder / "ipns").iterdir()}
        lose(cluster)

        check_report(recover(cluster, words, "--data", folder / "new"), deals)
        site.node = start_recovered(cluster, "new")
        check(inventory(site) == names, f"{inventory(site)} is not {names}")
        check(keys and keys == {path.name: path.read_bytes() for path in (folder / "new/ipns").iterdir()}, "the IPNS keys differ")
        check_bytes(site, run, "first")
        check_upkeep(cluster, site)

        # The recovered node keeps the catalog without being told to.
        await_catalog(cluster, site.api, words, "second mark")
        names = inventory(site)
        lose(cluster)
        report = recover(cluster, words, "--data", folder / "third")
        check(report["generation"] == 3 and not report["lost"] and not warnings(report), str(report))
        site.node = start_recovered(cluster, "third")
        check(inventory(site) == names, f"{inventory(site)} is not {names}")
        check_bytes(site, run, "second")


def a_cluster_comes_back_through_a_gateway_and_an_explorer(folder: pathlib.Path) -> None:
    with Cluster(folder, 0, *ARCHIVE_OPTIONS) as cluster:
        site = Site(cluster, 3)
        run = fill(site)
        words = seed_words(site.api)
        await_catalog(cluster, site.api, words, "mark")
        names, deals = inventory(site), market_deals(cluster)
        lose(cluster)

        cluster.control.post("/devnet/gateway", {"callsPerMinute": 20 + len(deals)})  # fewer than the recovery makes
        check("--explorer" in refusal(cluster, words, "--data", folder / "new"), "a gateway was asked for the market's deals in vain")
        check_report(recover(cluster, words, "--data", folder / "new", "--explorer", cluster.control.base), deals)
        cluster.control.post("/devnet/gateway", {"on": False})

        start_recovered(cluster, "new", "--cluster")
        site.node = cluster.add(name="second")
        cluster.sync()
        check(site.node.peers()["paymentsPaused"], "the new cluster pays")
        check(inventory(site) == names, f"{inventory(site)} is not {names}")
        check_bytes(site, run, "copy")
        check_upkeep(cluster, site)


def recovered_contents_are_read_by_cid_by_their_owners_only(folder: pathlib.Path) -> None:
    """The plain pieces stay out of the block index, and the encrypted one enters it during the first read."""
    files = [random.Random(seed).randbytes(1_100_000) for seed in range(3)]
    with Cluster(folder, 0, "--allow-padding", "--kubo-api", "127.0.0.1:0", "--catalog", "--catalog-interval", "10m") as cluster:
        cluster.members.append(cluster.node("old").restart())
        api = cluster.members[0].api
        address = api.post("/api/v1/wallets", {"name": "default"})["addr"]
        cluster.control.post("/devnet/fund", {"address": address, "amount": "1000FIL"})
        ann, bob = (api.post("/api/v1/users", {"name": name})["token"] for name in ("ann", "bob"))
        roots = []
        for data in files:
            if data is files[-1]:
                cluster.members[0].arguments.append("--encrypt")
                api = cluster.members[0].restart().api
            content = As(api, ann).upload("tree", {"file": data, "other": data[:100]})
            store(api, content, As(api, bob).upload("neighbour", {"file": data[-1000:]}))
            roots.append(content["cid"])
        check(list((folder / "old" / "pieces").glob(piece_of(api, content)["cid"] + ".plain")), "the last piece is not encrypted")
        words = seed_words(api)
        await_catalog(cluster, api, words, "mark")
        lose(cluster)
        recover(cluster, words, "--data", folder / "new")
        node = start_recovered(cluster, "new")

        def read(token: str, url: str, method: str = "GET") -> tuple[int, bytes]:
            return fetch(url, method, **({"Authorization": f"Bearer {token}"} if token else {}))[::2]

        cat = f"{node.addresses['kuboApi']}/api/v0/cat?offline=true" + "".join(f"&arg={root}/file" for root in roots)
        blocks = f"{node.api.base}/api/v1/blocks/"
        for token in ("", ann):
            status, body = read(token, cat, "POST")
            check(body == b"".join(files), f"cat gives {status}: {body[:200]!r}")
            check(ipld.text(ipld.block(ipld.DAG_PB, read(token, blocks + roots[0])[1])[0]) == roots[0], "the root block differs")
        check(read(bob, cat, "POST")[0] == 500, "another user reads the files")
        for block in (*roots, ipld.text(ipld.block(ipld.RAW, files[0][:1 << 20])[0])):
            check(read(bob, blocks + block)[0] == 404, f"another user reads {block}")


if __name__ == "__main__":
    run_tests([a_node_comes_back_from_its_words, recovered_contents_are_read_by_cid_by_their_owners_only]
              + [a_cluster_comes_back_through_a_gateway_and_an_explorer] * RUN_ALL)
