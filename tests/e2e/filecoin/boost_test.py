#!/usr/bin/env python3
"""Deals with providers that speak only libp2p, on a node without --swarm, and the devnet's IPNI."""
import base64
import hashlib
import json
import pathlib
import urllib.error

from support.harness import Api, check, devnet_node, run_tests, weir
from support.node.faults import event, nothing_is_sent_twice

BOOST = ["f01006", "f01007"]
DATA = b"stored with Boost\n" * 500
MULTIHASH = b"\x12\x20" + hashlib.sha256(DATA).digest()


def status_of(server: Api, path: str) -> int:
    try:
        server.request("GET", path, raw=True)
    except urllib.error.HTTPError as refusal:
        return refusal.code
    return 200


def libp2p_providers(api: Api) -> list[str]:
    """Those that answered and have no HTTP address on chain."""
    return sorted(p["id"] for p in api.everything("/api/v1/providers")
                  if p["reachable"] and not any(a.endswith("/http") for a in p["multiaddrs"]))


def store(api: Api, folder: pathlib.Path, providers: list[str]) -> dict:
    (folder / "file").write_bytes(DATA)
    weir(api, "bucket", "create", "one", "--count", "1")
    return weir(api, "add", folder / "file", "--bucket", "one", "--copies", len(providers), "--providers",
                ",".join(providers), "--wait", "active")[0]


def check_index(ipni: Api, root: str, peers: set[str]) -> None:
    def get(path: str, accept: str = "application/json") -> bytes:
        return ipni.request("GET", path, headers={"Accept": accept}, raw=True)

    [found] = json.loads(get(f"/cid/{root}"))["MultihashResults"]
    check(base64.b64decode(found["Multihash"]) == MULTIHASH, found)
    transports = sorted((r["Provider"]["ID"], base64.b64decode(r["Metadata"])[:2]) for r in found["ProviderResults"])
    check(transports == [(peer, code) for peer in sorted(peers) for code in (b"\x90\x12", b"\xa0\x12")], transports)
    lines = get(f"/multihash/{MULTIHASH.hex()}", "application/x-ndjson").splitlines()
    check([json.loads(line) for line in lines] == found["ProviderResults"], lines)
    gateways = json.loads(get(f"/routing/v1/providers/{root}?filter-protocols=transport-ipfs-gateway-http"))["Providers"]
    check(sorted(g["ID"] for g in gateways) == sorted(peers), gateways)
    _, _, host, _, port, _ = gateways[0]["Addrs"][0].split("/")
    gateway = Api(f"http://{host}:{port}")
    check(gateway.request("GET", f"/ipfs/{root}?format=raw", raw=True) == DATA, "the gateway sent another block")
    check(gateway.request("GET", f"/ipfs/{root}?format=car", raw=True).endswith(MULTIHASH + DATA), "the CAR lacks the block")
    check(status_of(gateway, "/market/mk12/ask") == 404, "a Boost provider takes deal requests over HTTP")
    unknown = "bafkreihdwdcefgh4dqkjv67uzcmw7ojee6xedzdetojuzjevtenxquvyku"
    statuses = [status_of(ipni, path) for path in (f"/cid/{unknown}", f"/routing/v1/providers/{unknown}", "/cid/x")]
    check(statuses == [404, 404, 400], statuses)


def boost_providers_store_announce_and_return_a_file(folder: pathlib.Path) -> None:
    with devnet_node(folder) as (node, api, watch):
        # The node can learn of this acceptance only from the status call, whose signature Boost checks.
        weir(api, "devnet", "set", BOOST[1], "lose-answer=on")
        content = store(api, folder, BOOST)
        check(libp2p_providers(api) == BOOST, libp2p_providers(api))
        deals = api.get(f"/api/v1/contents/{content['id']}")["deals"]
        check(sorted((d["provider"], d["state"]) for d in deals) == [(p, "active") for p in BOOST], deals)
        nothing_is_sent_twice(api)
        check(not node.addresses.get("swarm"), f"the node listens for peers: {node.addresses}")
        check_index(Api(node.addresses["devnet"]), content["cid"],
                    {p["peerId"] for p in api.everything("/api/v1/providers") if p["id"] in BOOST})
        weir(api, "offload", content["cid"])
        watch.wait_until_offloaded(folder)
    with devnet_node(folder) as (_, api, _watch):
        weir(api, "get", content["cid"], "-o", folder / "back", "--from", "provider")
        check((folder / "back").read_bytes() == DATA, "the providers returned other bytes")
        check(api.post(f"/api/v1/contents/{content['id']}/restore")["local"], "the piece was not fetched")


def misbehaving_boost_providers_are_passed_over(folder: pathlib.Path) -> None:
    faults = {"f01000": "answer=garbage", "f01001": "answer=flood", "f01002": "offline=on", "f01003": "refuse=not today"}
    with devnet_node(folder) as (_, api, watch):
        for who, fault in faults.items():
            watch.wait_for(event("provider.seen", who))
            weir(api, "devnet", "set", who, "boost=on", fault)
        weir(api, "devnet", "advance", "25h")
        watch.wait_for(event("provider.changed", "f01003"))
        weir(api, "bucket", "create", "one", "--count", "1")
        content = api.upload("tree", {"file": DATA}, bucket="one")["id"]
        for who in ("f01000", "f01001", "f01002"):
            watch.wait_for(event("provider.lost", who))
        for who in ("f01004", "f01005", *BOOST):
            watch.wait_for(lambda e, who=who: e["kind"] == "deal.active" and e["fields"]["provider"] == who)
        deals = api.get(f"/api/v1/contents/{content}")["deals"]
        check(any(d["provider"] == "f01003" and "not today" in d["problem"]["message"] for d in deals), deals)
    # Without this file, the provider's folder is like one from a version that had no libp2p.
    (folder / "node/devnet/grove/swarm-port").unlink()
    with devnet_node(folder) as (_, api, _watch):
        settings = {p["id"]: p["behaviour"]["boost"] for p in api.get("/api/v1/devnet/providers")}
        check([settings[who] for who in BOOST] == ["off", "on"], settings)


if __name__ == "__main__":
    run_tests([boost_providers_store_announce_and_return_a_file, misbehaving_boost_providers_are_passed_over])
