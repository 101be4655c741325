#!/usr/bin/env python3
"""The node against Kubo on loopback: bitswap both ways under each security protocol and transport, Kubo's trustless gateway,
and a deal proposal over QUIC."""
import pathlib
import subprocess
import uuid

from installed import kubo_binary
from kubo_daemon import QUIC, TIMEOUT, WEBSOCKET, Kubo, ask_response, forwarded, kubo, make_tree

# isort: split
from support.harness import check, devnet_node, run_tests, same_trees, weir
from support.ipfs.swarm import swarm_node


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


def a_proposal_reaches_a_provider_that_has_only_quic(folder: pathlib.Path) -> None:
    refusal = b"\xa2\x68Accepted\xf4\x67Message\x69not today"
    with (kubo(folder / "kubo", listen=[QUIC]) as ipfs, devnet_node(folder) as (_, api, watch),
          forwarded(ipfs, "/fil/storage/ask/1.1.0", ask_response(bytes.fromhex("00d00f"))),
          forwarded(ipfs, "/fil/storage/mk/1.2.1", refusal) as proposals):
        weir(api, "devnet", "add-provider", "f02000", "--worker", api.get("/api/v1/wallets")["items"][0]["addr"],
             "--multiaddr", ipfs.address.rpartition("/p2p/")[0], "--peer", ipfs.id)
        weir(api, "devnet", "advance", "25h")
        watch.wait_for(lambda e: e["kind"] == "provider.seen" and e["subject"] == "f02000")
        weir(api, "bucket", "create", "one", "--count", "1")
        (folder / "file").write_bytes(b"over QUIC\n" * 500)
        weir(api, "add", folder / "file", "--bucket", "one", "--copies", 1, "--providers", "f02000")
        rejected = watch.wait_for(lambda e: e["kind"] == "deal.rejected")
        deal = api.get(f"/api/v1/deals/{rejected['subject']}")
        check("not today" in deal["problem"]["message"], f"the deal is {deal}")
        check(uuid.UUID(deal["uuid"]).bytes in proposals.get(timeout=TIMEOUT), "the provider received another proposal")


if __name__ == "__main__":
    run_tests([bitswap_works_both_ways_over_tls, bitswap_works_both_ways_over_noise, bitswap_works_both_ways_over_quic,
               bitswap_works_both_ways_over_websocket, a_dag_comes_from_kubos_gateway,
               a_proposal_reaches_a_provider_that_has_only_quic])
