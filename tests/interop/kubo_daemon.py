"""A Kubo daemon that is isolated from other hosts."""
import base64
import contextlib
import functools
import json
import os
import pathlib
import queue
import random
import socketserver
import subprocess
import sys
import threading
from collections.abc import Iterator, Sequence

from gobuild import ROOT
from installed import kubo_binary

sys.path.insert(0, str(ROOT / "tests/e2e"))
from support.harness import check  # noqa: E402
from support.polling import eventually  # noqa: E402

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
# Polls slowly, because most probes start a Kubo command.
await_network = functools.partial(eventually, seconds=TIMEOUT, interval=0.2, retried=())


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
            await_network(lambda: daemon.poll() is not None or "Daemon is ready" in log.read_text(), "Kubo is ready")
            check(daemon.poll() is None, f"Kubo ended: {log.read_text()}")
            described = json.loads(ipfs("id"))
            ipfs.id, ipfs.address, ipfs.pid = described["ID"], (described["Addresses"] or [""])[0], daemon.pid
            yield ipfs
        finally:
            daemon.kill()


def make_tree(folder: pathlib.Path, seed: str) -> pathlib.Path:
    dice = random.Random(seed)
    (folder / "small").mkdir(parents=True)
    (folder / "large").write_bytes(dice.randbytes(12_000_000))
    for number in range(300):
        (folder / "small" / str(number)).write_bytes(dice.randbytes(dice.randrange(3000)))
    return folder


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
