"""The outside addresses under which providers reach nodes."""
import threading
import urllib.parse

from support.cluster.fixture import Cluster, Member
from support.harness import Process
from support.servers.delaying_proxy import DelayingProxy


class OutsideAddress(DelayingProxy):
    """A name under which providers reach a pieces listener. It counts the bytes that pass."""

    def __init__(self) -> None:
        self.carried, self.lock = 0, threading.Lock()
        super().__init__(0)
        self.url = f"http://127.0.0.1:{self.server_address[1]}"

    def lead_to(self, node: Process, listener: str = "pieces") -> None:
        self.target_port = urllib.parse.urlparse(node.addresses[listener]).port

    def forward(self, data: bytes) -> bytes:
        with self.lock:
            self.carried += len(data)
        return data


def add_server(cluster: Cluster, *options: object) -> tuple[Member, OutsideAddress]:
    """Adds a member with its own public URL."""
    address = OutsideAddress()
    member = cluster.add("--public-url", address.url, *options)
    address.lead_to(member)
    return member, address
