"""A node whose copies are in warm storage."""
import base64
import collections
import contextlib
import pathlib
import socket
import urllib.error
from collections.abc import Callable, Iterator
from typing import Any

from support.cluster.fixture import Cluster, Member
from support.harness import CRASHED, Api, check, devnet_node
from support.polling import eventually
from support.values import Json, data_of
from support.warm.devnet import WarmDevnet

DAY, PERIOD = 2880, 240
DEFAULT_WARM = ("--storage", "warm")  # small changes wait for a day
WARM = (*DEFAULT_WARM, "--warm-wait", "5m")


class Site:
    def __init__(self, api: Api, net: WarmDevnet | None = None) -> None:
        self.api, self.net = api, net or WarmDevnet(api)

    def account(self) -> Json:
        return self.api.get("/api/v1/warm", refresh="true")

    def deposit(self, amount: str = "10USDFC") -> None:
        before = self.account()
        self.net.fund(before["ethAddress"], "10FIL")
        self.net.fund(before["ethAddress"], "100USDFC")
        self.until(lambda: int(self.account()["tokens"]) > int(before["tokens"]), "the tokens", 1)
        self.api.post("/api/v1/warm/deposit", {"amount": amount})
        self.until(lambda: int(self.account()["funds"]) > int(before["funds"]), "the deposit", 1)

    def until(self, probe: Callable[[], Any], what: str, epochs: int = 20) -> Any:
        """Moves the chain on until the probe holds."""
        def advancing() -> Any:
            if found := probe():
                return found
            self.net.advance(epochs)
            self.account()  # one round trip, which lets the node keep up
            return None
        return eventually(advancing, what)

    def content(self, content: Json) -> Json:
        return self.api.get(f"/api/v1/contents/{content['id']}")

    def add(self, name: str, **options: object) -> Json:
        return self.api.upload(name, {"": data_of(name)}, **options)

    def close_bucket(self, content: Json) -> None:
        """A bucket with warm contents also closes by itself after ten epochs, which the devnet may have made already."""
        route = f"/api/v1/buckets/{eventually(lambda: self.content(content)['bucket'], 'the bucket')}"
        try:
            self.api.post(f"{route}/close")
        except urllib.error.HTTPError as refusal:
            check((refusal.code, self.api.get(route)["ready"]) == (409, "age"), f"{refusal}: {self.api.get(route)}")

    def await_safe(self, *contents: Json) -> None:
        for content in contents:
            self.until(lambda content=content: self.content(content)["verdict"] == "safe", f"{content['name']} to be safe")

    def copies(self, content: Json) -> list[Json]:
        return [deal for deal in self.content(content)["deals"] if deal["state"] == "active" and not deal["writtenOff"]]

    def holder(self, copy: Json) -> str:
        return next(found["provider"] for found in self.net.sets() if found["id"] == copy["warm"]["dataSet"])

    def rented(self) -> list[tuple[str, str]]:
        """The pieces of the sets that are not terminated, with their providers."""
        return [(found["provider"], piece["cid"]) for found in self.net.sets() if not found["end"] for piece in found["pieces"]]

    def check_no_piece_twice(self) -> None:
        counts = collections.Counter(self.net.pieces())
        check(set(counts.values()) <= {1}, f"a piece was added twice: {counts}")

    def remove(self, content: Json) -> None:
        self.api.request("DELETE", f"/api/v1/contents/{content['id']}")

    def await_no_rent(self) -> None:
        self.until(lambda: self.net.rent() == 0 and not self.rented(), "the rent to stop")

    def read_from_provider(self, content: Json) -> bytes:
        return self.api.request("GET", f"/api/v1/contents/{content['id']}/data/?from=provider", raw=True)


@contextlib.contextmanager
def warm_site(folder: pathlib.Path, amount: str = "10USDFC", *options: object) -> Iterator[Site]:
    """The node's public URL is a port that refuses every connection, so no provider can reach its piece listener."""
    with socket.socket() as closed:
        closed.bind(("127.0.0.1", 0))
        storage = DEFAULT_WARM if "--warm-wait" in options else WARM
        with devnet_node(folder, *storage, *options, "--public-url", f"http://127.0.0.1:{closed.getsockname()[1]}") as (_, api, _):
            site = Site(api)
            site.deposit(amount)
            api.post("/api/v1/wallets/seed/show", {"yes": True})  # or nothing that is encrypted is offloaded
            yield site


def await_crash(node: Member, net: WarmDevnet, point: str) -> None:
    def has_ended() -> bool:
        net.advance(2)
        return not node.is_running()
    eventually(has_ended, f"the crash at {point}")
    check(node.wait_exit() == CRASHED, f"the node did not pass {point}: {node.tail()}")


def funded_site(cluster: Cluster) -> Site:
    cluster.members.append(cluster.node("old").restart())
    site = Site(cluster.members[0].api, WarmDevnet(cluster.control, ""))
    site.deposit()
    return site


def rented_bytes(site: Site) -> int:
    """By the piece CIDs on chain, which have the padding and the height of the tree."""
    total = 0
    for _, piece in site.rented():
        *padding, height = base64.b32decode(piece[1:].upper() + "=" * (-len(piece[1:]) % 8))[5:-32]
        total += (32 << height) // 128 * 127 - sum((byte & 127) << 7 * i for i, byte in enumerate(padding))
    return total
