#!/usr/bin/env python3
"""AutoNAT v2 and the public DHT with Kubo, in a network namespace that stands in for the internet."""
import contextlib
import json
import pathlib
import sys
from collections.abc import Iterator

from gobuild import ROOT
from installed import kubo_binary
from kubo_daemon import ISOLATED, Kubo, await_network, kubo

sys.path.insert(0, str(ROOT / "tests/e2e"))
from support.harness import check, run_tests  # noqa: E402
from support.ipfs.reachability import metric, node_at, public_server, shown  # noqa: E402
from support.servers.simulated_internet import HOME, OUTSIDE, SERVERS, enter  # noqa: E402


@contextlib.contextmanager
def kubo_at(folder: pathlib.Path, host: str) -> Iterator[Kubo]:
    ISOLATED["Addresses"]["Swarm"] = [f"/ip4/{host}/tcp/0"]
    with kubo(folder) as ipfs:
        yield ipfs


def kubo_tests_the_addresses_of_a_node(folder: pathlib.Path) -> None:
    """Kubo sees every peer at OUTSIDE, so it asks for padding before it dials another address."""
    with kubo_at(folder / "kubo", SERVERS[0]) as ipfs:
        with node_at(folder / "hidden", HOME, "--bootstrap", ipfs.address) as hidden:
            await_network(lambda: shown(hidden)["reachability"] == "unreachable", "the node is unreachable")
        with node_at(folder / "open", SERVERS[1], "--bootstrap", ipfs.address) as node:
            await_network(lambda: shown(node)["reachability"] == "reachable", "the node is reachable")
            check(shown(node)["confirmedAddresses"] == [node.address.partition("/p2p/")[0]], shown(node))
            await_network(lambda: node.id in ipfs("stats", "dht", "wan"), "Kubo lists the node on the public DHT")


def a_node_tests_the_address_of_kubo_and_lists_it(folder: pathlib.Path) -> None:
    """Kubo needs two answers, and asks a server only every two minutes."""
    with public_server(folder) as server, node_at(folder / "second", SERVERS[1], "--swarm-reachability", "public") as second, \
            kubo_at(folder / "kubo", OUTSIDE) as ipfs:
        ipfs("swarm", "connect", server.address, second.address)
        await_network(lambda: metric(server, 'weir_dht_peers{dht="public"}') > 0, "the node has dialed Kubo back")
        await_network(lambda: json.loads(ipfs("swarm", "addrs", "autonat", "--enc=json")).get("reachable"), "Kubo has a confirmed address")


if __name__ == "__main__":
    kubo_binary()  # It may have to be installed, which needs the network.
    enter()
    run_tests([kubo_tests_the_addresses_of_a_node, a_node_tests_the_address_of_kubo_and_lists_it])
