"""Trustless HTTP providers on loopback that behave well or badly, for tests and benchmarks."""
import contextlib
import hashlib
import http.server
import socket
import threading
from collections.abc import Callable, Iterable, Iterator

from support.ipfs import ipld
from support.values import Json

Block = tuple[bytes, bytes]
# A status, a body, or the parts of a body.
Answer = int | bytes | Iterable[bytes]


def provider_record(port: int) -> Json:
    peer = ipld.text(b"\x01\x72\x12\x20" + hashlib.sha256(str(port).encode()).digest())
    return {"Schema": "peer", "ID": peer, "Addrs": [f"/ip4/127.0.0.1/tcp/{port}/http"], "Protocols": ["transport-ipfs-gateway-http"]}


def peer_record(address: str) -> Json:
    host, _, peer = address.partition("/p2p/")
    return {"Schema": "peer", "ID": peer, "Addrs": [host], "Protocols": ["transport-bitswap"]}


class ProviderHandler(http.server.BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"
    disable_nagle_algorithm = True
    server: Provider

    def do_GET(self) -> None:
        self.server.connections.add(self.client_address)
        self.server.requests.append(self.path)
        answer = self.server.answer(self.path.partition("?")[0].rpartition("/")[2], "format=car" in self.path)
        self.send_response(answer if isinstance(answer, int) else 200)
        self.send_header("Content-Type", self.server.content_type)
        self.send_header("Transfer-Encoding", "chunked")
        self.end_headers()
        for part in [] if isinstance(answer, int) else [answer] if isinstance(answer, bytes) else answer:
            self.wfile.write(b"%x\r\n%b\r\n" % (len(part), part))
        self.wfile.write(b"0\r\n\r\n")

    do_HEAD = do_GET  # Kubo probes a provider with it, and only silent ones meet Kubo.

    def handle(self) -> None:
        with contextlib.suppress(ConnectionError):  # The loser of a race is disconnected.
            super().handle()

    def log_message(self, *_: object) -> None:
        pass


class Provider(http.server.ThreadingHTTPServer):
    """`answer` gets the CID and whether a CAR is requested. Without it the provider never answers."""
    request_queue_size = socket.SOMAXCONN

    def __init__(self, answer: Callable[[str, bool], Answer] | None, content_type: str) -> None:
        super().__init__(("127.0.0.1", 0), ProviderHandler)
        self.answer, self.content_type = answer or (lambda *_: self.hang()), content_type
        self.url, self.record = f"http://127.0.0.1:{self.server_port}", provider_record(self.server_port)
        self.requests: list[str] = []
        self.connections: set[object] = set()
        self.closed = threading.Event()

    def hang(self) -> int:
        self.closed.wait()
        return 504


@contextlib.contextmanager
def provider(answer: Callable[[str, bool], Answer] | None = None, content_type: str = "application/octet-stream") -> Iterator[Provider]:
    with Provider(answer, content_type) as server:
        threading.Thread(target=server.serve_forever, args=[0.05], daemon=True).start()
        try:
            yield server
        finally:
            server.closed.set()
            server.shutdown()


def single_blocks(blocks: Iterable[Block]) -> Callable[[str, bool], Answer]:
    """The answers of a provider that has no CARs."""
    known = {ipld.text(cid): data for cid, data in blocks}
    return lambda cid, as_car: 406 if as_car else known.get(cid, 404)
