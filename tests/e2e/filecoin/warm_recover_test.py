#!/usr/bin/env python3
"""A node with warm copies comes back from its seed words, through a gateway and without an explorer."""
import http.server
import json
import pathlib
import threading
import urllib.request

from support.checks import same
from support.clients.ffs_tenant import BOTH, COLD, Tenant
from support.cluster.fixture import Cluster
from support.harness import DEADLINE, check, run_tests, weir
from support.polling import eventually
from support.recovery.steps import ARCHIVE_OPTIONS, lose, recover, run_recover, seed_words, start_recovered, warnings
from support.values import Json, data_of
from support.warm.catalog import await_warm_catalog
from support.warm.days import Days, real_network
from support.warm.devnet import WarmDevnet
from support.warm.site import DAY, PERIOD, WARM, Site, funded_site


def names_come_back_and_nothing_is_rented_twice(folder: pathlib.Path) -> None:
    with Cluster(folder, 0, *WARM, *ARCHIVE_OPTIONS) as cluster:
        site = funded_site(cluster)
        site.net.upgrade(railIds="wide")
        kept = site.add("kept")
        site.await_safe(kept)
        words, holders = seed_words(site.api), {(copy["provider"], copy["warm"]["pieceId"]) for copy in site.copies(kept)}
        await_warm_catalog(cluster, site, words)
        lose(cluster)

        cluster.control.post("/devnet/gateway", {"callsPerMinute": 6000})
        report = recover(cluster, words, "--data", folder / "new")
        check(report["contents"] == 1 and not report["lost"] and not report["unknownPieces"] and not report["missingKeys"], str(report))
        site = Site(start_recovered(cluster, "new").api, site.net)
        weir(site.api, "resume")
        site.await_safe(kept)
        check(site.content(kept)["name"] == "kept" and site.read_from_provider(kept) == data_of("kept"), "the content differs")
        site.await_safe(site.add("later"))
        check({(copy["provider"], copy["warm"]["pieceId"]) for copy in site.copies(kept)} == holders, f"{site.copies(kept)}")
        site.check_no_piece_twice()


def a_tenants_hot_copy_comes_back_once_a_provider_answers(folder: pathlib.Path) -> None:
    with Cluster(folder, 0, *WARM, *ARCHIVE_OPTIONS) as cluster:
        site = funded_site(cluster)
        tenant = Tenant(site.api)
        hot, cold = (tenant.stage(data_of(name)) for name in ("hot", "cold"))
        for job in (tenant.push(hot, BOTH), tenant.push(cold, COLD)):
            site.until(lambda job=job: tenant.job(job)["state"] == "done", "the job")
        words = seed_words(site.api)
        await_warm_catalog(cluster, site, words)
        lose(cluster)

        recover(cluster, words, "--data", folder / "new")
        holders = {provider for provider, _ in site.rented()}
        for provider in holders:
            site.net.set(provider, serve="off")
        site = Site(start_recovered(cluster, "new").api, site.net)
        tenant.api = site.api
        site.until(lambda: tenant.job(tenant.cid(hot)["latest"])["state"] == "failed", "the first attempt")
        for provider in holders:
            site.net.set(provider, serve="on")
        site.until(lambda: tenant.cid(hot)["hot"]["enabled"], "the hot copy", DAY // 4)
        same((tenant.data(hot), tenant.cid(cold)["hot"]["enabled"]), (data_of("hot"), False))
        site.until(lambda: (tenant.cid(hot)["running"], tenant.cid(hot)["repairAt"]) == ("", -1), "the end of the repairs")


def a_deposit_after_the_catalog_counts_from_the_first_start(folder: pathlib.Path) -> None:
    with Cluster(folder, 0, *WARM, *ARCHIVE_OPTIONS) as cluster:
        site = funded_site(cluster)
        site.await_safe(site.add("kept"))
        words = seed_words(site.api)
        await_warm_catalog(cluster, site, words)
        before = site.account()["topUpBy"]
        site.deposit("5USDFC")
        lose(cluster)

        recover(cluster, words, "--data", folder / "new")
        cluster.devnet.stop()  # so the node has only what the recovery wrote
        account = start_recovered(cluster, "new").api.get("/api/v1/warm")
        check(account["topUpBy"] > before + 365 * DAY, f"it was {before}: {account}")


def plain_pieces_without_a_catalog_are_found_and_kept(folder: pathlib.Path) -> None:
    with Cluster(folder, 0, *WARM) as cluster:
        site = funded_site(cluster)
        stored = site.add("stored")
        site.await_safe(stored)
        words, rented = seed_words(site.api), sorted(site.rented())
        lose(cluster)

        report = recover(cluster, words, "--data", folder / "new")
        check(warnings(report) == {"no-catalog"} and report["deals"] == 2, str(report))
        site = Site(start_recovered(cluster, "new").api, site.net)
        weir(site.api, "resume")
        found, = site.api.everything("/api/v1/contents")
        site.until(lambda: len(site.copies(found)) == 2, "the proofs to be read")
        weir(site.api, "restore", found["id"])
        site.until(lambda: site.content(found)["local"] and not site.content(found)["unverified"], "the restored copy")
        check(found["cid"] == stored["cid"] and site.read_from_provider(found) == data_of("stored"), "the content differs")
        site.net.advance(DAY + PERIOD)
        site.await_safe(site.add("later"))
        check(set(rented) <= set(site.rented()), f"{rented} were removed")


def bytes_that_were_added_again_after_the_catalog_are_kept(folder: pathlib.Path) -> None:
    with Cluster(folder, 0, *WARM, *ARCHIVE_OPTIONS) as cluster:
        site = funded_site(cluster)
        first = site.add("again", encryption="off")
        site.await_safe(site.add("carrier"), first)
        piece, words = site.copies(first)[0]["warm"]["piece"], seed_words(site.api)

        def copies() -> int:
            return sum(rented == piece for _, rented in site.net.pieces())
        site.remove(first)
        site.until(lambda: not any(deal["warm"]["rented"] for deal in site.api.everything("/api/v1/deals")
                                   if deal["warm"]["piece"] == piece), "the removal")
        await_warm_catalog(cluster, site, words)
        node = cluster.members[0]
        node.arguments[node.arguments.index("--catalog-interval") + 1] = "7d"
        site = Site(node.restart().api, site.net)
        site.add("again", encryption="off")
        site.until(lambda: copies() == 2, "the new copies", 1)
        lose(cluster)

        report = recover(cluster, words, "--data", folder / "new")
        check(len(report["unknownPieces"]) == 1, str(report))
        site = Site(start_recovered(cluster, "new").api, site.net)
        weir(site.api, "resume")
        found = [content for content in site.api.everything("/api/v1/contents") if content["cid"] == first["cid"]]
        check(len(found) == 1, f"the contents are {found}")
        site.await_safe(site.add("later"))
        check(copies() == 2, "a copy was removed")
        site.remove(found[0])
        site.until(lambda: copies() == 0, "the second removal")


def the_catalog_of_market_data_can_be_warm(folder: pathlib.Path) -> None:
    with Cluster(folder, 0, "--catalog-storage", "warm", *ARCHIVE_OPTIONS) as cluster:
        site = funded_site(cluster)
        wallets = site.api.get("/api/v1/wallets")["items"]
        check(len(wallets) == 1, f"the first address was made twice: {wallets}")
        site.net.fund(wallets[0]["addr"], "100FIL")
        stored = site.add("stored")
        site.close_bucket(stored)
        site.await_safe(stored)
        words = seed_words(site.api)
        await_warm_catalog(cluster, site, words)
        check({copy["kind"] for copy in site.copies(stored)} == {"market"} and site.rented(), "the catalog is not warm")
        lose(cluster)

        cluster.control.post("/devnet/gateway", {"callsPerMinute": 6000})
        report = recover(cluster, words, "--data", folder / "new")
        check(report["contents"] == 1 and not report["lost"] and warnings(report) == {"missing-deals"}, str(report))


class EndpointWithoutEth(http.server.ThreadingHTTPServer):
    """Passes Filecoin's methods on to the devnet, and knows no others."""

    class Handler(http.server.BaseHTTPRequestHandler):
        def do_POST(self) -> None:
            body = self.rfile.read(int(self.headers["Content-Length"]))
            call = json.loads(body)
            if call["method"].lower().startswith(("eth_", "filecoin.eth")):
                self.server.refused += 1
                reply = json.dumps({"jsonrpc": "2.0", "id": call["id"], "error": {"code": -32601, "message": "method not found"}}).encode()
            else:
                with urllib.request.urlopen(self.server.target, body, DEADLINE) as response:
                    reply = response.read()
            self.send_response(200)
            self.send_header("Content-Length", str(len(reply)))
            self.end_headers()
            self.wfile.write(reply)

        def log_message(self, *_: object) -> None:
            pass

    def __init__(self, target: str) -> None:
        super().__init__(("127.0.0.1", 0), self.Handler)
        self.target, self.refused, self.url = target, 0, f"http://127.0.0.1:{self.server_port}/rpc/v1"
        threading.Thread(target=self.serve_forever, daemon=True).start()


def a_market_node_is_recovered_without_the_ethereum_api(folder: pathlib.Path) -> None:
    with Cluster(folder, 0) as cluster:
        cluster.members.append(cluster.node("old").restart())
        site = Site(cluster.members[0].api, WarmDevnet(cluster.control, ""))
        site.net.fund(site.api.post("/api/v1/wallets", {"name": "default"})["addr"], "100FIL")
        stored = site.add("stored", copies=1)
        site.close_bucket(stored)
        eventually(lambda: site.content(stored)["state"] == "active", "the deal")
        words, endpoint = seed_words(site.api), EndpointWithoutEth(cluster.devnet.addresses["rpc"])
        report = recover(cluster, words, "--dry-run", "--chain", endpoint.url)
        check(report["deals"] == 1 and warnings(report) == {"no-catalog"} and not endpoint.refused, f"{report} {endpoint.refused}")
        site.deposit()
        report = recover(cluster, words, "--dry-run", "--chain", endpoint.url)
        check(report["deals"] == 1 and warnings(report) == {"no-catalog", "missing-warm-copies"}, str(report))
        endpoint.shutdown()


def a_rehearsal_tells_removed_pieces_from_ended_ones(folder: pathlib.Path) -> None:
    with Cluster(folder, 0, *WARM, "--catalog", "--catalog-storage", "market", "--catalog-interval", "300d") as cluster:
        site = funded_site(cluster)
        site.net.fund(site.api.get("/api/v1/wallets")["items"][0]["addr"], "100FIL")
        site.await_safe(site.add("kept"))
        removed, words = site.add("removed"), seed_words(site.api)
        site.await_safe(removed)
        weir(site.api, "catalog", "write", "--wait")
        site.remove(removed)
        site.until(lambda: len(site.rented()) == 2, "the removal")
        lose(cluster)
        report = recover(cluster, words, "--dry-run")
        check(warnings(report) == {"removed-copies"} and [lost["name"] for lost in report["lost"]] == ["removed"], str(report))

        for data_set in site.net.sets():
            site.net.set(data_set["provider"], terminate="all")
        eventually(lambda: site.net.advance(1) or not site.rented(), "the notice")
        cluster.control.post("/devnet/advance", {"epochs": 31 * DAY, "skip": True})
        done = run_recover(cluster, words, "--dry-run")
        check(done.returncode == 1 and warnings(json.loads(done.stdout)) == {"ended-copies"}, done.stdout + done.stderr)


def a_recovered_copy_counts_only_with_a_proof_that_covers_it(folder: pathlib.Path) -> None:
    with real_network(folder) as cluster:
        run = Days(cluster, cluster.node("old", *WARM, "--encrypt", "--catalog").restart())
        site = run.site

        def states(content: Json) -> list[str]:
            return [deal["state"] for deal in site.content(content)["deals"] if not deal["writtenOff"]]
        proven = site.add("proven")
        run.until(lambda: states(proven) == ["active"] * 2, "the first proofs")
        added = site.add("added")
        eventually(lambda: run.store_waiting_data() or run.advance(1) or states(added) == ["published"] * 2, "the addition")
        words = seed_words(site.api)
        run.node.kill()

        recover(cluster, words, "--data", folder / "new")
        run.node = start_recovered(cluster, "new")
        site.api = run.node.api
        weir(site.api, "resume")
        eventually(lambda: states(proven) == ["active"] * 2, "the proofs to be read")
        run.await_idle()
        same((states(added), site.content(added)["verdict"]), (["activated"] * 2, "in-progress"))
        check(site.read_from_provider(added) == data_of("added"), "the content differs")
        same([c for c in site.api.get("/api/v1/conditions")["items"] if c["severity"] != "notice"], [])
        run.until(lambda: site.content(added)["verdict"] == "safe", "its own proofs")
        same([deal["state"] for deal in site.content(added)["deals"]], ["active"] * 2)


def the_catalog_is_recoverable_although_the_last_proof_is_out_of_the_gateways_reach(folder: pathlib.Path) -> None:
    with real_network(folder) as cluster:
        run = Days(cluster, cluster.node("old", *WARM, "--encrypt", "--catalog").restart())
        site = run.site
        stored = site.add("stored")
        run.until(lambda: site.content(stored)["verdict"] == "safe", "the first proofs")
        words = seed_words(site.api)
        run.node.kill()
        last_proof = max(data_set["activation"] for data_set in site.net.sets())
        cluster.control.post("/devnet/advance", {"epochs": (last_proof + DAY * 3 // 4 - run.head) % DAY + 1, "skip": True})
        cluster.control.post("/devnet/advance", {"epochs": 1})
        cluster.control.post("/devnet/gateway", {"on": True, "callsPerMinute": 1_000_000})

        recover(cluster, words, "--data", folder / "new")
        run.node = start_recovered(cluster, "new")
        site.api = run.node.api
        run.advance(1)
        same([deal["state"] for deal in site.content(stored)["deals"]], ["activated"] * 2)
        catalog = site.api.get("/api/v1/catalog")
        check(catalog["recoverableAsOf"] and catalog["checks"][0]["status"] == "ok", str(catalog))
        check("await a proof" in catalog["checks"][0]["detail"], str(catalog))
        run.until(lambda: site.content(stored)["verdict"] == "safe", "the next proofs")
        eventually(lambda: "await a proof" not in site.api.get("/api/v1/catalog")["checks"][0]["detail"], "the check")


if __name__ == "__main__":
    run_tests([a_tenants_hot_copy_comes_back_once_a_provider_answers,
               a_market_node_is_recovered_without_the_ethereum_api, names_come_back_and_nothing_is_rented_twice,
               a_deposit_after_the_catalog_counts_from_the_first_start, a_recovered_copy_counts_only_with_a_proof_that_covers_it,
               plain_pieces_without_a_catalog_are_found_and_kept, the_catalog_of_market_data_can_be_warm,
               bytes_that_were_added_again_after_the_catalog_are_kept, a_rehearsal_tells_removed_pieces_from_ended_ones,
               the_catalog_is_recoverable_although_the_last_proof_is_out_of_the_gateways_reach])
