#!/usr/bin/env python3
"""Deals that stick: how long a job of FFS waits for them, in all and in each state."""
from support.clients.ffs_tenant import Tenant, sealing
from support.harness import check, devnet_node, run_tests, weir


def s9_a_deal_that_sticks_ends_with_the_timeout(folder):
    with devnet_node(folder) as (_, api, watch):
        a = Tenant(api)
        sealing(api, False)
        job = a.push(a.stage(b"s9" * 500), {"cold": {"dealTimeout": 100}})
        watch.wait_for(lambda e: e["kind"] == "deal.published")
        weir(api, "devnet", "advance", "2h")
        ended = a.failed(job, "timeout")
        check(ended["step"] == "cold", f"it does not say where it failed: {ended['step']}")
        check(ended["err"]["limit"] == "100", f"{ended['err']}")
        check([e["message"].startswith("The deal had been published for ") for e in ended["dealErrors"]] == [True],
              f"{ended['dealErrors']}")


def s9_each_state_has_its_own_timeout(folder):
    with devnet_node(folder) as (_, api, watch):
        a = Tenant(api)
        for provider, fault, reached, field in (("f01001", "never-publish", "deal.proposed", "publishTimeout"),
                                                ("f01002", "never-seal", "deal.published", "sealTimeout")):
            api.post(f"/api/v1/devnet/providers/{provider}", {fault: "on"})
            cid = a.stage(field.encode() * 100)
            job = a.push(cid, {"cold": {field: 100, "trustedMiners": [provider]}})
            watch.wait_for(lambda e: e["kind"] == reached)
            weir(api, "devnet", "advance", "2h")
            ended = a.failed(job, "timeout")
            check(ended["err"]["limit"] == "100" and f"cold.{field}" in ended["err"]["message"], f"{ended['err']}")
            check([e["provider"] for e in ended["dealErrors"]] == [provider], f"another was bought: {ended['dealErrors']}")
        job = a.push(a.stage(b"half" * 300), {"cold": {"repFactor": 2, "publishTimeout": 2000, "trustedMiners": ["f01001", "f01003"]}})
        watch.wait_for(lambda e: e["kind"] == "deal.active")
        weir(api, "devnet", "advance", "1d")
        said = a.done(job)["err"]["message"]
        check(said.startswith("1 of 2 copies are active. f01001 did not publish"), said)


run_tests([s9_a_deal_that_sticks_ends_with_the_timeout, s9_each_state_has_its_own_timeout])
