#!/usr/bin/env python3
"""weir::ipfs against Kubo on loopback: bitswap, the DHT, IPNS, all key types, and a Boost protocol over go-libp2p."""
import base64
import json
import pathlib
import random
import subprocess
import sys

from gobuild import ROOT
from kubo_daemon import QUIC, TIMEOUT, WEBSOCKET, ask_response, await_network, forwarded, kubo, make_tree
from libp2p_peer import peer

sys.path.insert(0, str(ROOT / "tests/e2e"))
from support.harness import check, run_tests, same_trees  # noqa: E402


def bitswap_works_both_ways(folder: pathlib.Path, security: str, protocol: str, *listen: str) -> None:
    with (kubo(folder / "kubo", listen=listen) as ipfs, peer(folder / "client", security) as client,
          peer(folder / "server", security, *listen) as server):
        negotiated, agent = client("connect", ipfs.address)
        check(negotiated == protocol and agent.startswith("kubo/"), f"connected with {negotiated} to {agent}")
        root = ipfs("add", "-r", "-Q", make_tree(folder / "theirs", "theirs"))
        client("fetch", root, ipfs.address)
        check(set(client("refs", root)) == {root, *ipfs("refs", "-r", "-u", root).split()}, "the fetched DAG differs")

        [root] = server("add", make_tree(folder / "ours", "ours"))
        ipfs("swarm", "connect", server.address)
        ipfs("get", root, "-o", folder / "copy")
        check(same_trees(folder / "ours", folder / "copy"), "Kubo received other files")
        check("Pong" in ipfs("ping", "-n", 1, server.id), "Kubo's ping got no answer")
        described = json.loads(ipfs("id", server.id))
        check(described["AgentVersion"] == "weir" and "/ipfs/bitswap/1.2.0" in described["Protocols"], f"Kubo sees {described}")


def bitswap_works_both_ways_over_tls(folder: pathlib.Path) -> None:
    bitswap_works_both_ways(folder, "tls", "/tls/1.0.0")


def bitswap_works_both_ways_over_noise(folder: pathlib.Path) -> None:
    bitswap_works_both_ways(folder, "noise", "/noise")


def bitswap_works_both_ways_over_quic(folder: pathlib.Path) -> None:
    bitswap_works_both_ways(folder, "tls", "/quic-v1", QUIC)


def bitswap_works_both_ways_over_websocket(folder: pathlib.Path) -> None:
    bitswap_works_both_ways(folder, "noise", "/noise", WEBSOCKET)


def providers_peers_and_names_are_found_through_kubo(folder: pathlib.Path) -> None:
    with kubo(folder / "hub") as hub, kubo(folder / "kubo") as ipfs, peer(folder / "weir") as ours:
        ipfs("swarm", "connect", hub.address)
        await_network(lambda: ipfs.id in hub("stats", "dht", "lan"), "the hub routes to the other Kubo")
        await_network(lambda: hub.id in ipfs("stats", "dht", "lan"), "the other Kubo routes to the hub")
        # Kubo stores these before Weir joins, so Weir can only learn them by asking.
        (folder / "theirs").write_text("theirs")
        theirs = ipfs("add", "-Q", folder / "theirs")
        ipfs("routing", "provide", theirs)
        ipfs("name", "publish", theirs)

        check(ours("bootstrap", hub.address) == ["2"], "Weir did not find both Kubo nodes")
        check(ours("find-peer", ipfs.id) == [ipfs.address], "Weir found another address")
        check(ours("providers", theirs) == [ipfs.address], "Weir found other providers")
        check(ours("resolve", ipfs.id) == [f"/ipfs/{theirs}"], "Weir resolved another path")

        (folder / "ours").write_text("ours")
        [root] = ours("add", folder / "ours")
        check(ours("provide", root) == ["2"], "a Kubo refused the provider record")
        check(ipfs("routing", "findprovs", root) == ours.id, "Kubo found other providers")
        for sequence, path in enumerate([f"/ipfs/{theirs}", f"/ipfs/{root}"]):
            check(ours("publish", path, sequence) == ["2"], "a Kubo refused the IPNS record")
            check(ipfs("name", "resolve", "--nocache", ours.id) == path, "Kubo resolved another path")


def kubo_nodes_find_each_other_through_weir(folder: pathlib.Path) -> None:
    with peer(folder / "weir") as ours:
        with kubo(folder / "publisher") as publisher:
            publisher("swarm", "connect", ours.address)
            await_network(lambda: ours.id in publisher("stats", "dht", "lan"), "Kubo routes to Weir")
            (folder / "file").write_text("content")
            root = publisher("add", "-Q", folder / "file")
            publisher("routing", "provide", root)
            publisher("name", "publish", root)
        with kubo(folder / "reader") as reader:  # the publisher has gone, so only Weir has its records
            reader("swarm", "connect", ours.address)
            await_network(lambda: ours.id in reader("stats", "dht", "lan"), "Kubo routes to Weir")
            check(reader("routing", "findprovs", root) == publisher.id, "Kubo found other providers")
            check(reader("name", "resolve", publisher.id) == f"/ipfs/{root}", "Kubo resolved another path")


def private_key(kind: int, *openssl_arguments: str) -> bytes:
    data = random.Random(kind).randbytes(32)
    if openssl_arguments:
        pem = subprocess.run(["openssl", *openssl_arguments], capture_output=True, check=True).stdout
        data = base64.b64decode(b"".join(pem.splitlines()[1:-1]))
    size = bytes([len(data)]) if len(data) < 128 else bytes([len(data) & 127 | 128, len(data) >> 7])
    return bytes([8, kind, 18]) + size + data


def peers_with_other_key_types_are_verified(folder: pathlib.Path) -> None:
    keys = {"rsa": private_key(0, "genrsa", "-traditional", "2048"), "secp256k1": private_key(2),
            "ecdsa": private_key(3, "ecparam", "-name", "prime256v1", "-genkey", "-noout")}
    for name, key in keys.items():
        with kubo(folder / f"{name}-quic", key, listen=[QUIC]) as ipfs, peer(folder / f"{name}-client") as ours:
            ours("connect", ipfs.address)
        with (kubo(folder / name, key) as ipfs, peer(folder / f"{name}-tls", "tls") as tls,
              peer(folder / f"{name}-noise", "noise") as noise):
            check(not ipfs.id.startswith("12D3"), f"Kubo does not use the {name} key")
            ipfs("name", "publish", "--allow-offline", "--resolve=false", "/ipfs/bafkqaaa")
            for ours in (tls, noise):
                ours("connect", ipfs.address)
            check(noise("resolve", ipfs.id) == ["/ipfs/bafkqaaa"], f"the {name} record has another path")


def a_boost_ask_travels_over_go_libp2p(folder: pathlib.Path, *listen: str) -> None:
    miner = bytes.fromhex("00e807")
    with (kubo(folder / "kubo", listen=listen) as ipfs, peer(folder / "weir") as ours,
          forwarded(ipfs, "/fil/storage/ask/1.1.0", ask_response(miner)) as requests):
        check(ours("ask", ipfs.address) == [str(32 << 30)], "the ask has another maximum piece size")
        check(requests.get(timeout=TIMEOUT) == b"\xa1\x65Miner\x43" + miner, "the provider received another request")


def a_boost_ask_travels_over_quic(folder: pathlib.Path) -> None:
    a_boost_ask_travels_over_go_libp2p(folder, QUIC)


if __name__ == "__main__":
    run_tests([bitswap_works_both_ways_over_tls, bitswap_works_both_ways_over_noise,
               bitswap_works_both_ways_over_quic, bitswap_works_both_ways_over_websocket,
               providers_peers_and_names_are_found_through_kubo, kubo_nodes_find_each_other_through_weir,
               peers_with_other_key_types_are_verified, a_boost_ask_travels_over_go_libp2p, a_boost_ask_travels_over_quic])
