#!/usr/bin/env python3
"""The node against Kubo on loopback: bitswap both ways under each security protocol and transport, and Kubo's trustless gateway."""
import pathlib
import subprocess

from libp2p_test import QUIC, WEBSOCKET, Kubo, kubo, kubo_binary, make_tree

# isort: split
from harness import check, run_tests, same_trees
from swarm import swarm_node


def can_get(ipfs: Kubo, cid: str) -> bool:
    return subprocess.run([kubo_binary(), "block", "stat", "--timeout=2s", cid], env=ipfs.environment,
                          capture_output=True, check=False).returncode == 0


def bitswap_works_both_ways(folder: pathlib.Path, security: str, protocol: str, listen: str = "/ip4/127.0.0.1/tcp/0") -> None:
    with (kubo(folder / "kubo", listen=[listen]) as ipfs,
          swarm_node(folder / "node", "--swarm", listen, "--swarm-security", security, swarm=False) as node):
        theirs = ipfs("add", "-r", "-Q", make_tree(folder / "theirs", "theirs"))
        node("pin", "add", theirs, "--fetch", "--origin", ipfs.address, "--wait")
        node("get", theirs, "-o", folder / "from-kubo")
        check(same_trees(folder / "theirs", folder / "from-kubo"), "the node received other files")
        [peer] = node("swarm", "peers")
        check(peer["security"] == protocol and peer["agent"].startswith("kubo/"), f"the peer is {peer}")

        ipfs("swarm", "disconnect", node.address)
        ipfs("swarm", "connect", node.address)
        ours = node("add", make_tree(folder / "ours", "ours"))[0]["cid"]
        check(not can_get(ipfs, ours), "Kubo got a private block")
        node("public", "add", ours)
        ipfs("get", ours, "-o", folder / "from-weir")
        check(same_trees(folder / "ours", folder / "from-weir"), "Kubo received other files")


def bitswap_works_both_ways_over_tls(folder: pathlib.Path) -> None:
    bitswap_works_both_ways(folder, "tls", "/tls/1.0.0")


def bitswap_works_both_ways_over_noise(folder: pathlib.Path) -> None:
    bitswap_works_both_ways(folder, "noise", "/noise")


def bitswap_works_both_ways_over_quic(folder: pathlib.Path) -> None:
    bitswap_works_both_ways(folder, "both", "/quic-v1", QUIC)


def bitswap_works_both_ways_over_websocket(folder: pathlib.Path) -> None:
    bitswap_works_both_ways(folder, "noise", "/noise", WEBSOCKET)


def a_dag_comes_from_kubos_gateway(folder: pathlib.Path) -> None:
    with kubo(folder / "kubo") as ipfs:
        root = ipfs("add", "-r", "-Q", make_tree(folder / "theirs", "theirs"))
        ipfs("config", "--json", "Addresses.Gateway", '["/ip4/127.0.0.1/tcp/0"]')
    with subprocess.Popen([kubo_binary(), "daemon", "--offline"], env=ipfs.environment, stdout=subprocess.PIPE,
                          text=True) as daemon:
        try:
            check(any("Daemon is ready" in line for line in daemon.stdout), "Kubo ended")
            url = (folder / "kubo/gateway").read_text()
            with swarm_node(folder / "node", "--fetch-gateways", url) as node:
                node("add", f"/ipfs/{root}")
                node("get", root, "-o", folder / "copy")
                check(same_trees(folder / "theirs", folder / "copy"), "the node received other files")
        finally:
            daemon.kill()


if __name__ == "__main__":
    run_tests([bitswap_works_both_ways_over_tls, bitswap_works_both_ways_over_noise, bitswap_works_both_ways_over_quic,
               bitswap_works_both_ways_over_websocket, a_dag_comes_from_kubos_gateway])
