"""A node with one user whose usage is counted, through every way of storing data."""
import contextlib
import pathlib
from collections.abc import Iterator

from support.accounts.users import As, create
from support.clients.kubo_rpc import Rpc
from support.clients.s3 import S3
from support.harness import CRASHED, check
from support.ipfs.swarm import SwarmNode, swarm_node
from support.values import data_of

LISTENERS = ("--s3", "127.0.0.1:0", "--kubo-api", "127.0.0.1:0")


class User:
    """A user's clients, which follow the node through restarts."""

    def __init__(self, node: SwarmNode, name: str, **settings: object) -> None:
        self.node, self.name, self.token = node, name, create(node.api, name, **settings).token
        self.key = self.api.post("/api/v1/s3/keys")
        self.s3("PUT", "/bucket").expect(200)

    @property
    def api(self) -> As:
        return As(self.node.api, self.token)

    @property
    def s3(self) -> S3:
        return S3(self.node.process.addresses["s3"], self.key["accessKey"], self.key["secretKey"])

    @property
    def kubo(self) -> Rpc:
        return Rpc(self.node, Authorization=f"Bearer {self.token}")

    def used(self) -> int:
        return self.node.api.get(f"/api/v1/users/{self.name}")["usedBytes"]

    def begin(self, path: str) -> str:
        return self.s3("POST", path, uploads="").expect(200).texts("UploadId")[0]

    def part(self, path: str, upload: str, body: bytes) -> int:
        return self.s3("PUT", path, body, uploadId=upload, partNumber=1).status

    def open_upload(self) -> str:
        return "/uploads/" + self.api.post("/api/v1/uploads", {"name": "open"})["id"]


@contextlib.contextmanager
def user_on_node(folder: pathlib.Path, *options: object, **settings: object) -> Iterator[tuple[SwarmNode, User]]:
    with swarm_node(folder / "node", *LISTENERS, *options) as node:
        yield node, User(node, "ann", **settings)


def restart(node: SwarmNode, **environment: str) -> None:
    node.process.stop()
    node.start(**environment)


def crash(node: SwarmNode, point: str, request) -> None:
    restart(node, WEIR_CRASH_AT=point)
    with contextlib.suppress(OSError):
        request()
    check(node.process.wait_exit() == CRASHED, f"{point} was not reached")
    node.start()


def stored_blocks(node: SwarmNode) -> int:
    node.api.post("/api/v1/store/gc")
    store = node.api.get("/api/v1/store")
    return store["loose"]["blocks"] + store["packed"]["blocks"]


def fill(user: User, seed: int) -> None:
    user.api.request("POST", "/api/v1/blocks?public=true", data_of(seed, 1000))
    user.part("/bucket/parts", user.begin("/bucket/parts"), data_of(seed + 1, 1000))
