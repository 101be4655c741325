#!/usr/bin/env python3
"""weir doctor against a devnet, and against a proxy that makes the devnet answer like a badly configured Lotus."""
import json

from support.harness import Api, check, devnet_node, run_tests, weir
from support.node.processes import LISTENERS, started
from support.servers.stubs import proxy

NO_EVENTS = {"error": {"code": 1, "message": "module disabled, enable with Events.EnableActorEventsAPI"}}


def expect(api, status, wanted):
    checks = {one["name"]: one for one in weir(api, "doctor", expect=status)}
    for name, state in wanted.items():
        check(checks[name]["status"] == state, f"expected {state}: {checks[name]}")
    check(all(bool(one["fix"]) == (one["status"] in ("warning", "failed")) for one in checks.values()), f"fixes: {checks}")
    return checks


def warm_storage_is_checked_only_where_it_is_used(folder):
    with devnet_node(folder) as (_, api, _):
        check(not [one for one in api.get("/api/v1/doctor")["checks"] if one["name"].startswith("warm")], "warm checks ran")
    with devnet_node(folder, "--storage", "warm", "--warm-wait", "5m") as (_, api, watch):
        expect(api, 1, {"warm-contracts": "ok", "warm-gas": "ok", "warm-funds": "failed", "warm-allowance": "failed",
                        "warm-providers": "ok"})
        weir(api, "wallet", "deposit", "10USDFC")
        watch.wait_for(lambda event: event["kind"] == "message.landed")
        expect(api, 0, {"warm-funds": "ok", "warm-allowance": "ok"})
        api.post("/api/v1/devnet/warm", {"version": "2.0.0"})
        expect(api, 0, {"warm-contracts": "warning", "warm-funds": "ok"})


def a_devnet_node_is_ready(folder):
    with devnet_node(folder, "--bucket-size", "1MiB", "--max-piece", "4MiB") as (_, api, _):
        expect(api, 0, {"chain": "ok", "funds": "ok", "public-url": "ok", "disk": "ok", "providers": "ok"})
        check(api.get("/api/v1/doctor")["ok"], "the route disagrees with the command")


def a_node_without_a_chain_fails(folder):
    with started(folder, "node", "node", *LISTENERS) as node:
        expect(Api(node["api"]), 1, {"chain": "failed", "funds": "skipped", "providers": "skipped"})


def every_fault_is_named_with_its_fix(folder):
    (folder / "token").write_text("secret-read-token\n")
    replies = {"AuthVerify": {"result": ["read"]}, "GetActorEventsRaw": NO_EVENTS}
    with started(folder, "devnet", "devnet") as devnet, proxy(devnet["rpc"], replies) as chain:
        weir(None, "devnet", "advance", "10m", "--control", devnet["control"])
        options = ["--chain", chain, "--chain-token-file", folder / "token", "--max-price", "1attoFIL",
                   "--public-url", chain.removesuffix("/rpc/v1")]
        with started(folder, "node", "node", *LISTENERS, *options) as node:
            api = Api(node["api"])
            checks = expect(api, 1, {"token": "failed", "events": "warning", "funds": "failed", "public-url": "failed",
                                     "clock": "failed", "providers": "failed"})
            check("secret-read-token" not in json.dumps(checks), "the report shows the token")

            replies["AuthVerify"] = {"error": {"code": -32601, "message": "method not found"}}
            address = weir(api, "wallet", "new")[0]["addr"]
            checks = expect(api, 1, {"token": "ok", "events": "failed", "funds": "failed"})
            check(address in checks["funds"]["fix"], f"the fix does not name the wallet: {checks['funds']}")

            replies["AuthVerify"] = {"result": ["read", "write"]}
            del replies["GetActorEventsRaw"]
            expect(api, 1, {"token": "ok", "events": "ok"})


if __name__ == "__main__":
    run_tests([warm_storage_is_checked_only_where_it_is_used,
               a_devnet_node_is_ready, a_node_without_a_chain_fails, every_fault_is_named_with_its_fix])
