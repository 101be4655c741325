"""What the model test drives: one node or a cluster, with a standalone devnet, a user and an FFS tenant."""
import pathlib
from typing import Any

from support.clients.s3 import S3, Response
from support.cluster.fixture import Cluster, Member
from support.harness import Api, weir
from support.releases import released_features


class Site:
    """Requests go to `node`. A cluster of size 1 is a node that is alone, without a Raft log."""

    def __init__(self, cluster: Cluster, size: int) -> None:
        self.cluster, self.folder = cluster, cluster.folder
        self.source = self.folder / "sources/survey"
        self.source.mkdir(parents=True)
        cluster.options += released_features.options(self.folder)
        if size == 1:
            cluster.members.append(cluster.node("a").restart())
        else:
            cluster.options += ["--metric-interval", "200ms"]
            for _ in range(size):
                cluster.add()
        self.node: Member = cluster.members[0]
        self.wallet = self.api.post("/api/v1/wallets", {"name": "default"})["addr"]
        self.instance = self.api.post("/api/v1/ffs/instances", {"name": "tenant"})
        tenant_wallets = self.api.get(f"/api/v1/ffs/instances/{self.instance['id']}/wallets")["items"]
        for address in (self.wallet, *(wallet["addr"] for wallet in tenant_wallets)):
            self.devnet.post("/devnet/fund", {"address": address, "amount": "1000FIL"})
        self.token = weir(self.api, "user", "create", "alice", "--quota", "1GiB")[0]["token"]
        self.s3_key = self.as_user("POST", "/api/v1/s3/keys", {})
        self.as_user("POST", "/api/v1/collections", {"name": "files"})
        self.as_user("POST", "/api/v1/collections", {"name": "history", "versions": True})
        self.s3("PUT", "/bucket").expect(200)

    @property
    def api(self) -> Api:
        return self.node.api

    @property
    def addresses(self) -> dict[str, Any]:
        return self.node.addresses

    @property
    def devnet(self) -> Api:
        return self.cluster.control

    def as_user(self, method: str, path: str, body: object = None, raw: bool = False) -> Any:
        return self.api.request(method, path, body, released_features.bearer(self.token), raw=raw)

    def s3(self, method: str, path: str, body: bytes = b"", headers: dict[str, str] | None = None, **query: object) -> Response:
        client = S3(self.addresses["s3"], self.s3_key["accessKey"], self.s3_key["secretKey"])
        try:
            return client(method, path, body, headers, **query)
        finally:
            client.connection.close()

    def live_deals(self) -> dict[int, dict[str, Any]]:
        """The proposals of the deals that are on the chain and not slashed, by deal id."""
        request = {"jsonrpc": "2.0", "id": 1, "method": "Filecoin.StateMarketDeals", "params": [[]]}
        deals = self.devnet.post("/providers/rpc/v1", request)["result"]  # this endpoint never has a gateway's limits
        return {int(number): deal["Proposal"] for number, deal in deals.items() if deal["State"]["SlashEpoch"] < 0}

    def data_files(self, member: Member | None = None) -> list[pathlib.Path]:
        """The files of a member, by default `node`, that hold users' bytes."""
        patterns = ("blocks/??/*.data", "blocks/.packs/*.car", "pieces/*.piece", "pieces/*.plain")
        return [path for pattern in patterns for path in (member or self.node).folder.glob(pattern)]

    def flip_bit(self, data: bytes) -> int:
        """Damages every copy of these bytes on the disk of `node`, and returns their number."""
        flipped = 0
        for path in self.data_files():
            with open(path, "r+b") as file:
                content, start = file.read(), 0
                while (start := content.find(data[:64], start) + 1) > 0:
                    file.seek(start + 99)
                    file.write(bytes([content[start + 99] ^ 4]))
                    flipped += 1
        return flipped
