"""A node that reaches the devnet's providers through proxies, which count, delay and change their bytes."""
import base64
import pathlib
import urllib.parse
from collections.abc import Callable

from support.cluster.fixture import Cluster
from support.harness import Api, check, weir
from support.polling import eventually
from support.servers.delaying_proxy import DelayingProxy

LOOPBACK_TCP = bytes([4, 127, 0, 0, 1, 6])  # a binary multiaddr up to its port


class ProviderProxy(DelayingProxy):
    carried = requests = 0
    change: Callable[[ProviderProxy, bytes], bytes] | None = None  # an empty result cuts the connection

    def forward(self, data: bytes) -> bytes:
        self.carried += len(data)
        self.requests += data.startswith(b"GET /piece/")
        return self.change(self, data) if self.change else data


class ChainProxy(DelayingProxy):
    """Replaces each provider's address with that of its proxy, which has the same length."""

    def __init__(self, rpc: str, round_trip: float) -> None:
        super().__init__(0, urllib.parse.urlparse(rpc).port)
        self.url = rpc.replace(f":{self.target_port}", f":{self.server_address[1]}")
        self.providers: dict[str, ProviderProxy] = {}
        self.replacements: dict[bytes, bytes] = {}

        def ask(method: str, *params: object) -> dict:
            return Api(rpc).post("", {"jsonrpc": "2.0", "id": 1, "method": f"Filecoin.{method}", "params": [*params, []]})["result"]

        for provider in ask("StateListMiners"):
            text = ask("StateMinerInfo", provider)["Multiaddrs"][0]
            address = base64.b64decode(text)
            check(address.startswith(LOOPBACK_TCP), f"provider {provider} has the address {address.hex()}")
            proxy = self.providers[provider] = ProviderProxy(round_trip, int.from_bytes(address[6:8]))
            self.replacements[text.encode()] = base64.b64encode(LOOPBACK_TCP + proxy.server_address[1].to_bytes(2) + address[8:])

    def forward(self, data: bytes) -> bytes:
        for old, new in self.replacements.items():
            data = data.replace(old, new)
        return data

    def provider_bytes(self) -> int:
        return sum(proxy.carried for proxy in self.providers.values())

    def requests(self) -> int:
        return sum(proxy.requests for proxy in self.providers.values())


class ProxiedNode:
    """It has a wallet with funds."""

    def __init__(self, cluster: Cluster, round_trip: float = 0) -> None:
        self.chain = ChainProxy(cluster.devnet.addresses["rpc"], round_trip)
        cluster.options[cluster.options.index("--chain") + 1] = self.chain.url
        self.process = cluster.node("node").restart()
        self.api, self.folder = self.process.api, self.process.folder
        address = self.api.post("/api/v1/wallets", {"name": "default"})["addr"]
        cluster.control.post("/devnet/fund", {"address": address, "amount": "1000FIL"})

    def restart(self) -> None:
        """Empties the node's caches, and resets the counts."""
        self.process.stop()
        self.api = self.process.restart().api
        for proxy in self.chain.providers.values():
            proxy.carried = proxy.requests = 0


def pack(api: Api) -> None:
    eventually(lambda: not api.get("/api/v1/contents", state="stored")["items"], "the bucket")
    weir(api, "bucket", "close", "global")


def await_checks(api: Api) -> None:
    """The first retrieval checks would add to the counts."""
    def are_checked() -> bool:
        return all(deal["check"] == "passed" for content in api.get("/api/v1/contents")["items"] for deal in content["deals"])
    eventually(are_checked, "the retrieval checks")


def offload(api: Api, data: pathlib.Path, name: str) -> None:
    eventually(lambda: (s := api.get("/api/v1/summary"))["byState"]["active"]["count"] == s["contents"]["count"], "the deals")
    await_checks(api)
    weir(api, "offload", name)
    eventually(lambda: not any(path.suffix in (".piece", ".plain") for path in (data / "pieces").iterdir()), "the piece files to go")
