#!/usr/bin/env python3
"""A folder on the devnet's real profile: six retrievable copies with six operators, each paid once, through a
rate-limited chain endpoint and an outage of the node during the transfers."""
import contextlib
import json

from support.harness import Api, Process, Watch, check, run_tests, same_trees, test_tree, weir, write_tree

TWINS = ("f01000", "f01001")  # one operator
INTERRUPTED = ("f01002", "f01003", "f01004")  # have part of the piece when the node dies


def start(process, stack):
    process.folder.mkdir(exist_ok=True)
    process.start()
    stack.callback(process.kill)
    check(process.wait_ready(), f"{process.name} ended: {process.tail()}")
    return process.addresses


def set_up_providers(control):
    for p in control.get("/devnet/providers"):
        control.post(f"/devnet/providers/{p['id']}", {"min-piece": 65536, "max-piece": 1 << 20, "download-tries": 0})
    for who in TWINS:
        control.post(f"/devnet/providers/{who}", {"operator": "twins"})
    for who in INTERRUPTED:
        control.post(f"/devnet/providers/{who}", {"disconnect": True})


def deal_event(kind, provider):
    return lambda e: e["kind"] == kind and e["fields"]["provider"][1:] == provider[1:]


def deals_on_chain(control, rpc):
    control.post("/devnet/gateway", {"on": False})  # a gateway does not list the market
    answer = Api(rpc).request("POST", "", {"jsonrpc": "2.0", "id": 1, "method": "Filecoin.StateMarketDeals",
                                           "params": [None]}, raw=True)
    return json.loads(answer)["result"]


def a_folder_gets_six_independent_copies_and_six_bills(folder):
    write_tree(folder / "tree", test_tree(23))
    with contextlib.ExitStack() as stack:
        devnet = start(Process("devnet", folder / "devnet",
                               ["devnet", "--data", folder / "devnet", "--profile", "real"]), stack)
        control = Api(devnet["control"])
        set_up_providers(control)
        control.post("/devnet/gateway", {"callsPerMinute": 24})  # fewer than the first round of providers takes
        node = Process("node", folder / "node", [
            "node", "--data", folder / "node", "--chain", devnet["rpc"], "--api", "127.0.0.1:0",
            "--gateway", "127.0.0.1:0", "--pieces", "127.0.0.1:0"])
        addresses = start(node, stack)
        node.arguments[-1] = addresses["pieces"].removeprefix("http://")  # the deals name this address
        api, watch = Api(addresses["api"]), Watch()
        watch.attach(api)
        stack.callback(watch.close)
        watch.wait_for(lambda _: sum(e["kind"] == "provider.seen" for _, e in watch.events()) == 8)
        wallets = api.get("/api/v1/wallets")["items"]
        wallet = wallets[0]["addr"] if wallets else api.post("/api/v1/wallets", {"name": "main"})["addr"]
        control.post("/devnet/fund", {"address": wallet, "amount": "10 FIL"})

        [content] = weir(api, "add", folder / "tree")
        weir(api, "bucket", "close", "global")
        watch.wait_for(lambda e: e["kind"] == "content.proposed")
        node.kill()
        watch.attach(None)
        for who in INTERRUPTED:
            control.post(f"/devnet/providers/{who}", {"disconnect": False})
        control.post("/devnet/advance", {"epochs": 20})
        api = Api(start(node, stack)["api"])
        watch.attach(api)
        watch.wait_for(lambda e: e["kind"] == "content.active")
        for _ in range(60):  # each new head lets the node raise its call rate again
            control.post("/devnet/advance", {"epochs": 1})

        active = [d for d in api.everything("/api/v1/deals") if d["state"] == "active"]
        for deal in active:
            watch.wait_for(deal_event("deal.checked", deal["provider"]))
            checked = api.get(f"/api/v1/deals/{deal['uuid']}")
            check(checked["checkedAt"] > 0 and checked["checkProblem"]["code"] == "none", f"not retrievable: {checked}")
        operators = {p["id"]: p["operator"] for p in api.everything("/api/v1/providers")}
        check(len(set(operators.values())) == 7, operators)
        check(len(active) == 6 == len({operators[d["provider"]] for d in active}), active)
        weir(api, "offload", content["cid"])
        watch.wait_until_offloaded(folder)
        weir(api, "get", content["cid"], "--output", folder / "back")
        check(same_trees(folder / "tree", folder / "back"), "the providers returned other bytes")

        control.post("/devnet/advance", {"epochs": 4 * 2880})  # past the start of every proposal
        check(control.get("/devnet/status")["rateLimited"] > 0, "the endpoint never refused a call")
        paid = deals_on_chain(control, devnet["rpc"])
        check(sorted(map(int, paid)) == sorted(d["id"] for d in active), f"the chain has {paid}")


if __name__ == "__main__":
    run_tests([a_folder_gets_six_independent_copies_and_six_bills])
