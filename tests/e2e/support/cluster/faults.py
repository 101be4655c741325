"""Members that differ from the others: one whose chain can be cut, and one that lacks a mount."""
import contextlib
import pathlib
import socket
import subprocess
import urllib.parse

from support.cluster.fixture import Cluster, Member
from support.harness import Skipped
from support.servers.delaying_proxy import DelayingProxy


class ChainLink(DelayingProxy):
    """One member's way to the devnet."""

    def __init__(self, rpc: str) -> None:
        self.connections: list[socket.socket] = []
        self.is_cut = False
        super().__init__(0, urllib.parse.urlparse(rpc).port)
        self.url = rpc.replace(f":{self.target_port}", f":{self.server_address[1]}")

    def finish_request(self, request: socket.socket, client_address: tuple[str, int]) -> None:
        self.connections.append(request)
        if not self.is_cut:
            super().finish_request(request, client_address)

    def cut(self) -> None:
        self.is_cut = True
        for connection in self.connections:
            with contextlib.suppress(OSError):
                connection.shutdown(socket.SHUT_RDWR)


def hide_mount(member: Member, mount_point: pathlib.Path, then: str = "true") -> Member:
    """From its next start on, the member finds an empty folder at `mount_point`, in which it first runs the command `then`."""
    unshare = ["unshare", "--mount", "--map-root-user"]
    if subprocess.run([*unshare, "true"], capture_output=True, check=False).returncode != 0:
        raise Skipped("no mount namespaces")
    member.arguments[:0] = [*unshare, "sh", "-c", f'mount -t tmpfs none "$0" && (cd "$0" && {then}) && exec "$@"', str(mount_point)]
    return member


def add_without_mount(cluster: Cluster, mount_point: pathlib.Path, then: str = "true") -> Member:
    member = cluster.node("unmounted", first_start=["--join", cluster.invite()])
    cluster.members.append(hide_mount(member, mount_point, then).restart())
    return member
