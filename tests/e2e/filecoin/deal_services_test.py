#!/usr/bin/env python3
"""weir doctor names the service of deals whose calls the chain node refuses, until they succeed."""
import pathlib

from support.harness import Api, check, run_tests, weir
from support.node.processes import LISTENERS, started
from support.polling import eventually
from support.servers.stubs import proxy

REFUSAL = {"error": {"code": 1, "message": "the state is damaged"}}
CALLS = {"miner_selector": "StateListMiners", "wallet": "StateSearchMsg",
         "deal_maker": "StateDealProviderCollateralBounds", "deal_tracker": "StateMarketStorageDeal"}


def the_doctor_names_each_service_while_it_fails(folder: pathlib.Path) -> None:
    replies = dict.fromkeys([*CALLS.values(), "F3GetECPowerTable", "F3GetLatestCertificate"], REFUSAL)
    replies["StateSearchMsg"] = {"result": "no receipt"}  # an error is how Lotus says that it lacks the message
    with (started(folder, "devnet", "devnet") as devnet, proxy(devnet["rpc"], replies) as chain,
          started(folder, "node", "node", *LISTENERS, "--chain", chain) as node):
        api, control = Api(node["api"]), Api(devnet["control"])

        def advance_until(service: str, fails: bool) -> None:
            def has_happened() -> bool:
                control.post("/devnet/advance", {"epochs": 1})
                rows = api.get("/api/v1/debug/services")["services"]
                return any(row["name"] == service and row["failing"] for row in rows) == fails
            eventually(has_happened, f"{service} to {'fail' if fails else 'recover'}")

        def report() -> str:
            return next(one["detail"] for one in api.get("/api/v1/doctor")["checks"] if one["name"] == "services")

        payer = weir(api, "wallet", "new")[0]["addr"]
        control.post("/devnet/fund", {"address": payer, "amount": "1000FIL"})
        for service, call in CALLS.items():
            if service == "wallet":
                api.post(f"/api/v1/wallets/{payer}/escrow", {"amount": "1FIL"})
            if service == "deal_maker":
                route = f"/api/v1/contents/{api.upload('file', {'': b'data' * 1000}, copies=1)['id']}"
                bucket = eventually(lambda route=route: api.get(route)["bucket"], "the bucket")
                api.post(f"/api/v1/buckets/{bucket}/close")
            advance_until(service, fails=True)
            detail = report()
            cause = "last error: message" if service == "wallet" else "the state is damaged"
            check(f"The service {service} is retrying" in detail and cause in detail, detail)
            del replies[call]
            advance_until(service, fails=False)
            check(service not in report(), f"{service} is still named")
        deals = api.get("/api/v1/deals")["items"]
        check(len(deals) == 1, f"the failures led to another deal: {deals}")


if __name__ == "__main__":
    run_tests([the_doctor_names_each_service_while_it_fails])
