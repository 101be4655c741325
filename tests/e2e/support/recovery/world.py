"""A funded node with collections and a catalog, for the tests that recover its lists."""
import contextlib
import pathlib
import random
from collections.abc import Iterator

from support.checks import same
from support.cluster.fixture import Cluster
from support.harness import weir
from support.recovery.steps import (advance_to, are_deals_settled, lose, market_deals, provider_files, providers_by_piece, recover,
                                    seed_words, start_recovered)
from support.values import Json, data_of
from support.warm.devnet import WarmDevnet
from support.warm.site import DAY, Site

CATALOG = ("--encrypt", "--catalog")


class World(Site):
    """A funded node. Its collections have two copies and its catalog three, so their pieces carry no part."""

    def __init__(self, cluster: Cluster, folder: pathlib.Path, ballast: int) -> None:
        cluster.members.append(cluster.node("old").restart())
        super().__init__(cluster.members[0].api, WarmDevnet(cluster.control, ""))
        self.cluster, self.folder = cluster, folder
        if "warm" in cluster.options:
            self.deposit("50USDFC")
        else:
            self.net.fund(self.api.post("/api/v1/wallets", {"name": "default"})["addr"], "1000FIL")
        self.words = seed_words(self.api)
        for number in range(ballast):  # a base that the increments do not outgrow
            self.api.post("/api/v1/collections", {"name": str(number), "description": random.Random(number).randbytes(500).hex()})
        if "--catalog" in cluster.options:
            self.api.upload("first", {"": data_of("first", 140_000)}, copies=3)
            self.settle()

    def contents(self) -> list[Json]:
        return [c for c in self.api.everything("/api/v1/contents") if c["state"] != "removed" and c["owner"] != "weir/catalog"]

    def pieces(self) -> set[str]:
        return {piece["cid"] for piece in self.api.everything("/api/v1/pieces")}

    def settle(self) -> None:
        for content in self.contents():
            if content["state"] in ("stored", "in_bucket"):
                self.until(lambda content=content: self.content(content)["bucket"], "the bucket", 1)
        for bucket in self.api.everything("/api/v1/buckets"):
            if bucket["ready"] == "open" and bucket["count"]:
                self.close_bucket(next(c for c in self.contents() if c["bucket"] == bucket["id"]))
        self.until(lambda: all(c["state"] == "active" for c in self.contents()) and are_deals_settled(self.api), "the deals")

    def write_catalog(self) -> set[str]:
        """Returns the pieces that carry the new part."""
        before = self.pieces()
        weir(self.api, "catalog", "write")
        self.until(lambda: self.api.get("/api/v1/catalog")["upToDate"] and are_deals_settled(self.api), "the catalog")
        return self.pieces() - before

    def destroy(self, *pieces: str) -> None:
        for piece in pieces:
            for file in provider_files(self.cluster, piece):
                file.write_bytes(bytes(file.stat().st_size))

    def come_back(self, name: str = "new") -> Json:
        lose(self.cluster)
        report = recover(self.cluster, self.words, "--data", self.folder / name)
        self.api = start_recovered(self.cluster, name).api
        same(self.api.post("/api/v1/store/check", {})["records"], [])
        return report

    def check_renewal(self) -> None:
        """Each piece of the users' data gets as many new deals as it has copies, and none before that."""
        before = market_deals(self.cluster)
        wanted = {piece: c["copies"] for c in self.contents() for piece in self.content(c)["pieces"]}
        same({piece: len(providers_by_piece(before)[piece]) for piece in wanted}, wanted)
        weir(self.api, "resume")
        self.settle()
        advance_to(self.cluster, max(deal["EndEpoch"] for deal in before.values()) - 10 * DAY)

        def renewed() -> dict[str, int]:
            holders = providers_by_piece({n: deal for n, deal in market_deals(self.cluster).items() if n not in before})
            return {piece: len(holders[piece]) for piece in wanted}
        self.until(lambda: all(count >= wanted[piece] for piece, count in renewed().items()), "the renewals")
        same(renewed(), wanted)


@contextlib.contextmanager
def world(folder: pathlib.Path, *options: str, ballast: int = 0) -> Iterator[World]:
    with Cluster(folder, 0, *options) as cluster:
        yield World(cluster, folder, ballast)
