#!/usr/bin/env python3
"""A node in a loopback swarm with Kubo: providers and IPNS records through the DHT, in both directions."""
import pathlib
import sys

from gobuild import ROOT
from kubo_daemon import Kubo, await_network, kubo

sys.path.insert(0, str(ROOT / "tests/e2e"))
from support.harness import check, run_tests, weir  # noqa: E402
from support.ipfs.routed_nodes import SWARM, add, peer_id, providers, running_node  # noqa: E402


def knows_peers(ipfs: Kubo) -> bool:
    return "12D3Koo" in ipfs("stats", "dht", "lan")


def providers_and_names_travel_both_ways(folder: pathlib.Path, hub_address: str) -> None:
    """The node is a DHT client, so all that it learns or tells passes through a server."""
    with kubo(folder / "kubo") as ipfs, \
            running_node(folder / "node", *SWARM, "--dht", "client", "--bootstrap", hub_address) as (node, api):
        ipfs("swarm", "connect", hub_address)
        await_network(lambda: knows_peers(ipfs) and api.get("/api/v1/routing")["localPeers"], "both have joined")
        secret = add(api, folder / "secret", {"a": b"secret"})
        ours = add(api, folder / "ours", {"a": b"from weir"}, "--public")
        await_network(lambda: peer_id(node) in ipfs("routing", "findprovs", ours), "Kubo finds the node")
        check(ipfs("routing", "findprovs", secret) == "", "a private root was announced")
        name = weir(api, "name", "publish", ours)[0]["name"]
        check(ipfs("cat", f"/ipns/{name}/a") == "from weir", "Kubo did not resolve the node's name")

        (folder / "theirs").write_text("from kubo")
        theirs = ipfs("add", "-Q", folder / "theirs")
        ipfs("routing", "provide", theirs)
        await_network(lambda: ipfs.id in providers(api, theirs), "the node finds Kubo")
        weir(api, "pin", "add", theirs, "--fetch", "--wait")
        name = ipfs("name", "publish", "-Q", theirs)
        check(weir(api, "name", "resolve", name)[0]["path"] == f"/ipfs/{theirs}", "the node did not resolve Kubo's name")


def through_a_kubo_server(folder: pathlib.Path) -> None:
    with kubo(folder / "hub") as hub:
        providers_and_names_travel_both_ways(folder, hub.address)


def through_a_weir_server(folder: pathlib.Path) -> None:
    with running_node(folder / "hub", *SWARM) as (hub, _):
        providers_and_names_travel_both_ways(folder, hub.addresses["swarm"][0])


if __name__ == "__main__":
    run_tests([through_a_kubo_server, through_a_weir_server])
