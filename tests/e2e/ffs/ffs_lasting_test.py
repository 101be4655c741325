#!/usr/bin/env python3
"""Scenarios of FFS on the devnet, named as in tests/ffs-scenarios.md: what keeps a CID through losses and silence."""
from support.clients.ffs_tenant import ENDS, Tenant, active
from support.harness import check, devnet_node, run_tests, weir

LASTING = {"hot": {"enabled": True, "allowUnfreeze": True}, "cold": {"enabled": True}, "repairable": True}


def piece_file(folder, deal):
    return folder / f"node/pieces/{deal['piece']}.piece"


def ended(tenant, cid, why):
    """The first job of this cause that has an end."""
    for kind, job in tenant.events("/watch", cid=cid):
        if kind == "job" and job["why"] == why and job["state"] in ENDS:
            check(job["state"] == "done", f"{job['state']}: {job['err']}")
            return job
    return None


def k3_a_lost_hot_copy_comes_back(folder):
    with devnet_node(folder) as (_, api, _w):
        a, data = Tenant(api), b"k3" * 50_000
        cid = a.stage(data)
        a.done(a.push(cid, LASTING))
        deals = active(a.cid(cid))
    piece_file(folder, deals[0]).unlink()
    with devnet_node(folder) as (_, api, _w):
        a = Tenant(api, made=a.made)
        weir(api, "devnet", "advance", "2d")
        check(ended(a, cid, "repair")["unfroze"], "the repair believed the books")
        check(a.data(cid) == data, "other bytes")
        check([d["uuid"] for d in active(a.cid(cid))] == [d["uuid"] for d in deals], "another deal was made")


def k3_a_damaged_hot_copy_is_never_given(folder):
    with devnet_node(folder) as (_, api, watch):
        a, data = Tenant(api), b"damaged" * 20_000
        cid = a.stage(data)
        a.done(a.push(cid, LASTING))
        with piece_file(folder, active(a.cid(cid))[0]).open("r+b") as file:
            file.seek(5_000)
            file.write(bytes(50_000))
        check(a.data(cid) == data, "other bytes")
        watch.wait_for(lambda e: e["kind"] == "store.repaired")


def n4_a_renewal_waits_for_the_chain(folder):
    with devnet_node(folder) as (_, api, watch):
        a = Tenant(api)
        cid = a.stage(b"n4" * 500)
        a.done(a.push(cid, {"cold": {"renew": True, "renewThreshold": 510_000}}))
        old = active(a.cid(cid))[0]
        api.post("/api/v1/devnet/rpc-outage", {"on": True})
        weir(api, "devnet", "advance", "7d")
        watch.wait_for(lambda e: e["kind"] == "chain.lost")
        check([d["uuid"] for d in a.cid(cid)["proposals"]] == [old["uuid"]], "a proposal in spite of the silence")
        api.post("/api/v1/devnet/rpc-outage", {"on": False})
        ended(a, cid, "renew")
        fresh = [d for d in active(a.cid(cid)) if d["uuid"] != old["uuid"]]
        check([d["replaces"] for d in fresh] == [old["uuid"]], f"{fresh}")


run_tests([k3_a_lost_hot_copy_comes_back, k3_a_damaged_hot_copy_is_never_given, n4_a_renewal_waits_for_the_chain])
