#!/usr/bin/env python3
"""weir::ipfs against Kubo on loopback: bitswap, the DHT, IPNS, all key types, and a Boost protocol over go-libp2p."""
import base64
import contextlib
import json
import os
import pathlib
import queue
import random
import socketserver
import subprocess
import sys
import threading
import time
from collections.abc import Callable, Iterator, Sequence

from gobuild import ROOT
from installed import kubo_binary

sys.path.insert(0, str(ROOT / "tests/e2e"))
from harness import check, run_tests, same_trees  # noqa: E402

PEER = os.environ.get("WEIR_LIBP2P_PEER", str(ROOT / "build/release/libp2p_peer"))
TIMEOUT = 240
QUIC, WEBSOCKET = "/ip4/127.0.0.1/udp/0/quic-v1", "/ip4/127.0.0.1/tcp/0/ws"
# The test profile already turns off bootstrap peers, mDNS and port mapping. Nothing here may leave the machine.
ISOLATED = {
    "Addresses": {"API": "/ip4/127.0.0.1/tcp/0", "Gateway": [], "Swarm": ["/ip4/127.0.0.1/tcp/0"]},
    "AutoConf": {"Enabled": False},
    "AutoTLS": {"Enabled": False},
    "Bootstrap": [],
    "Discovery": {"MDNS": {"Enabled": False}},
    "DNS": {"Resolvers": {}},
    "Experimental": {"Libp2pStreamMounting": True},
    "HTTPRetrieval": {"Enabled": False},
    "Ipns": {"DelegatedPublishers": []},
    "Plugins": {"Plugins": {"telemetry": {"Disabled": True}}},
    "Provide": {"DHT": {"SweepEnabled": False}},
    "Routing": {"Type": "dhtserver", "DelegatedRouters": [], "LoopbackAddressesOnLanDHT": True},
}


def eventually(what: str, holds: Callable[[], object]) -> None:
    deadline = time.monotonic() + TIMEOUT
    while not holds():
        check(time.monotonic() < deadline, f"timed out waiting until {what}")
        time.sleep(0.2)


class Kubo:
    def __init__(self, folder: pathlib.Path, prefix: Sequence[str] = ()) -> None:
        self.folder, self.command = folder, [*prefix, kubo_binary()]
        self.environment = dict(os.environ, IPFS_PATH=str(folder), IPFS_TELEMETRY="off")
        self.id = self.address = ""
        self.pid = 0

    def __call__(self, *arguments: object) -> str:
        done = subprocess.run([*self.command, *map(str, arguments)], env=self.environment, capture_output=True,
                              text=True, timeout=TIMEOUT, check=False)
        check(done.returncode == 0, f"ipfs {arguments} failed: {done.stderr}")
        return done.stdout.strip()


@contextlib.contextmanager
def kubo(folder: pathlib.Path, private_key: bytes = b"", *, listen: Sequence[str] = (),
         settings: dict[str, object] | None = None, prefix: Sequence[str] = ()) -> Iterator[Kubo]:
    """Runs a daemon. `private_key` is an identity in libp2p's protobuf encoding, and `prefix` precedes each command."""
    ipfs = Kubo(folder, prefix)
    ipfs("init", "--profile=test", "--empty-repo")
    config = json.loads((folder / "config").read_text()) | ISOLATED | (settings or {})
    if listen:
        config["Addresses"] = {**config["Addresses"], "Swarm": list(listen)}
    if private_key:
        (folder / "key").write_bytes(private_key)
        peer = ipfs("key", "import", "--allow-any-key-type", "--ipns-base=b58mh", "identity", folder / "key")
        config["Identity"] = {"PeerID": peer, "PrivKey": base64.b64encode(private_key).decode()}
    (folder / "config").write_text(json.dumps(config))
    log = folder / "log"
    with log.open("wb") as output, subprocess.Popen([*ipfs.command, "daemon"], env=ipfs.environment, stdout=output,
                                                    stderr=output) as daemon:
        try:
            eventually("Kubo is ready", lambda: daemon.poll() is not None or "Daemon is ready" in log.read_text())
            check(daemon.poll() is None, f"Kubo ended: {log.read_text()}")
            described = json.loads(ipfs("id"))
            ipfs.id, ipfs.address, ipfs.pid = described["ID"], (described["Addresses"] or [""])[0], daemon.pid
            yield ipfs
        finally:
            daemon.kill()


class Peer:
    """A running libp2p_peer.cpp."""

    def __init__(self, process: subprocess.Popen[str]) -> None:
        self.process, self.pid = process, process.pid
        self.address = process.stdout.readline().strip()
        self.id = self.address.rpartition("/")[2]

    def __call__(self, *words: object) -> list[str]:
        print(*words, file=self.process.stdin, flush=True)
        answer = self.process.stdout.readline().split()
        check(answer[:1] == ["ok"], f"{words} failed: {' '.join(answer)}")
        return answer[1:]


@contextlib.contextmanager
def peer(folder: pathlib.Path, *options: str) -> Iterator[Peer]:
    folder.mkdir()
    with subprocess.Popen([PEER, folder, *options], stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True) as process:
        try:
            yield Peer(process)
            process.stdin.close()
            check(process.wait(TIMEOUT) == 0, f"the peer exited with {process.returncode}")
        finally:
            process.kill()


def make_tree(folder: pathlib.Path, seed: str) -> pathlib.Path:
    dice = random.Random(seed)
    (folder / "small").mkdir(parents=True)
    (folder / "large").write_bytes(dice.randbytes(12_000_000))
    for number in range(300):
        (folder / "small" / str(number)).write_bytes(dice.randbytes(dice.randrange(3000)))
    return folder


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
        eventually("the hub routes to the other Kubo", lambda: ipfs.id in hub("stats", "dht", "lan"))
        eventually("the other Kubo routes to the hub", lambda: hub.id in ipfs("stats", "dht", "lan"))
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
            eventually("Kubo routes to Weir", lambda: ours.id in publisher("stats", "dht", "lan"))
            (folder / "file").write_text("content")
            root = publisher("add", "-Q", folder / "file")
            publisher("routing", "provide", root)
            publisher("name", "publish", root)
        with kubo(folder / "reader") as reader:  # the publisher has gone, so only Weir has its records
            reader("swarm", "connect", ours.address)
            eventually("Kubo routes to Weir", lambda: ours.id in reader("stats", "dht", "lan"))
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


def ask_response(miner: bytes) -> bytes:
    """`miner` is an id address of three bytes."""
    terms = bytes.fromhex("655072696365450002faf080655365714e6f03664578706972791a006acfc06954696d657374616d701a005b8d806c4d61"
                          "78506965636553697a651b00000008000000006c4d696e506965636553697a651901006d566572696669656450726963"
                          "6540")
    return b"\xa1\x63Ask\xa2\x63Ask\xa8\x65Miner\x43" + miner + terms + b"\x69Signature\xf6"


@contextlib.contextmanager
def forwarded(ipfs: Kubo, protocol: str, response: bytes) -> Iterator[queue.Queue[bytes]]:
    """Kubo forwards the protocol's streams to a socket that plays the provider. Yields the requests."""
    requests: queue.Queue[bytes] = queue.Queue()

    class Provider(socketserver.StreamRequestHandler):
        def handle(self) -> None:
            self.rfile.peek(1)
            self.wfile.write(response)
            requests.put(self.rfile.read())

    with socketserver.ThreadingTCPServer(("127.0.0.1", 0), Provider) as server:
        server.daemon_threads = True
        threading.Thread(target=server.serve_forever, daemon=True).start()
        try:
            ipfs("p2p", "listen", "--allow-custom-protocol", protocol, f"/ip4/127.0.0.1/tcp/{server.server_address[1]}")
            yield requests
        finally:
            server.shutdown()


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
