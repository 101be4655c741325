#!/usr/bin/env python3
"""Estuary's routes that import a deal, wake a transfer or a deal's tracking, and move data between the members of a cluster."""
import pathlib

from support.checks import same
from support.clients.estuary import Estuary
from support.clients.ffs_tenant import COLD, Tenant
from support.cluster.fixture import Cluster
from support.harness import Api, check, run_tests
from support.node.signals import signal_rig
from support.polling import eventually
from support.values import data_of
from support.warm.site import WARM, funded_site


def user(api: Api, name: str, **settings: object) -> Estuary:
    return Estuary(api.base, api.post("/api/v1/users", {"name": name, **settings})["token"])


def a_deal_of_another_node_is_imported(folder: pathlib.Path) -> None:
    with signal_rig(folder) as rig:
        rig.start("--no-encrypt")
        tenant, data = Tenant(rig.api), data_of("film", 3_000_000)
        cid = tenant.stage(data)
        job = tenant.push(cid, COLD)
        rig.until(lambda: tenant.job(job)["state"] == "done", "the deal")
        [deal] = tenant.cid(cid)["proposals"]
        rig.node.stop()

        other = rig.cluster.node("other", "--private-origins").restart()
        alice = user(other.api, "alice")
        for wrong in ([], ["x"], [10**15 + 1]):
            alice.refused(400, "ERR_INVALID_INPUT", "POST /content/importdeal", {"dealIDs": wrong})
        alice.refused(404, "ERR_RECORD_NOT_FOUND", "POST /content/importdeal", {"dealIDs": [deal["id"] + 1000]})
        collection = alice("POST /collections", {"name": "films"})["uuid"]
        added = alice("POST /content/importdeal", {"name": "film", "dealIDs": [deal["id"]], "coluuid": collection, "dir": "/old"})
        same((added["cid"], alice(f"GET /content/read/{added['estuaryId']}") == data), (cid, True))
        eventually(lambda: [each["name"] for each in alice(f"GET /collections/{collection}?dir=/old")] == ["film"], "the entry")


def a_deal_whose_provider_returns_nothing_leaves_no_pin(folder: pathlib.Path) -> None:
    with signal_rig(folder) as rig:
        rig.start("--no-encrypt")
        tenant = Tenant(rig.api)
        cid = tenant.stage(data_of("film"))
        job = tenant.push(cid, COLD)
        rig.until(lambda: tenant.job(job)["state"] == "done", "the deal")
        [deal] = tenant.cid(cid)["proposals"]
        rig.set_providers([deal["provider"]], unsealed="off")
        alice = user(rig.cluster.node("other", "--private-origins", "--fetch-timeout", "1").restart().api, "alice")
        alice.refused(418, "all retrievals failed", "POST /content/importdeal", {"dealIDs": [deal["id"]]})
        same(alice("GET /pinning/pins?status=failed,queued,pinning,pinned")["count"], 0)


def fixdeals_finds_a_slashed_deal_before_its_daily_reading(folder: pathlib.Path) -> None:
    with signal_rig(folder) as rig:
        rig.start()
        admin, [deal] = user(rig.api, "root", admin=True), rig.add_safe("film")["deals"]
        admin.refused(400, "ERR_INVALID_INPUT", f"POST /admin/cm/transfer/restart/{deal['uuid']}")
        rig.cluster.control.post("/devnet/slash", {"deal": deal["id"]})
        admin("GET /admin/fixdeals")
        check(rig.api.get(f"/api/v1/deals/{deal['uuid']}")["copy"]["state"] != "sound", "the deal was not read")


def a_warm_transfer_that_is_woken_adds_its_piece_once(folder: pathlib.Path) -> None:
    with Cluster(folder, 0, *WARM) as cluster:
        site = funded_site(cluster)
        admin, names = user(site.api, "root", admin=True), [each["id"] for each in site.net.state()["providers"]]
        for name in names:
            site.net.set(name, parking="on")
        content = site.add("report")
        site.close_bucket(content)
        transfer = next(iter(eventually(lambda: admin("GET /deals/transfer/in-progress"), "the transfers").values()))
        admin.refused(404, "ERR_RECORD_NOT_FOUND", "POST /admin/cm/transfer/restart/none")
        for name in names:
            site.net.set(name, parking="off")
        admin(f"POST /admin/cm/transfer/restart/{transfer['channelId']['ID']}")
        admin("GET /admin/fixdeals")
        site.await_safe(content)
        site.check_no_piece_twice()


def a_content_moves_to_a_shuttle_that_then_repins_it(folder: pathlib.Path) -> None:
    with Cluster(folder, 3, "--replication", "2", chain=False) as cluster:
        first = cluster.members[0]
        admin, data = user(first.api, "root", admin=True), data_of("film", 3_000_000)
        added = admin.add("film", data)

        def holders() -> set[str]:
            [found] = first.api.get(f"/api/v1/cluster/status/{added['cid']}")["objects"]
            return set(found["holders"])
        before = eventually(lambda: len(holders()) == 2 and holders(), "two copies")
        [spare] = [member for member in cluster.members if member.id not in before]
        admin.refused(404, "ERR_RECORD_NOT_FOUND", "POST /admin/cm/move", {"contents": [added["estuaryId"]], "destination": "none"})
        admin.refused(404, "ERR_RECORD_NOT_FOUND", "POST /admin/cm/repinall/none")
        admin("POST /admin/cm/move", {"contents": [added["estuaryId"]], "destination": spare.name})
        eventually(lambda: len(now := holders()) == 2 and spare.id in now, "the move")

        def blocks() -> list[pathlib.Path]:
            return list((spare.folder / "blocks").rglob("*.data"))
        whole = len(blocks())
        max(blocks(), key=lambda path: path.stat().st_size).unlink()
        admin(f"POST /admin/cm/repinall/{spare.name}")
        eventually(lambda: len(blocks()) == whole, "the lost block")


if __name__ == "__main__":
    run_tests([a_deal_of_another_node_is_imported, a_deal_whose_provider_returns_nothing_leaves_no_pin,
               fixdeals_finds_a_slashed_deal_before_its_daily_reading, a_warm_transfer_that_is_woken_adds_its_piece_once,
               a_content_moves_to_a_shuttle_that_then_repins_it])
