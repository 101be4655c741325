"""Warm storage day by day, with the real proving period."""
import pathlib
from collections.abc import Callable
from typing import Any

from support.cluster.fixture import Cluster, Member
from support.model.timeline import get_unchecked, is_idle
from support.polling import eventually
from support.warm.devnet import WarmDevnet
from support.warm.site import DAY, Site


class Days:
    """A funded node with contracts 1.6.0, unless `terms` names others. The chain moves only when the node is idle."""

    def __init__(self, cluster: Cluster, node: Member, **terms: str) -> None:
        self.cluster, self.node = cluster, node
        self.site = Site(node.api, WarmDevnet(cluster.control, ""))
        cluster.control.post("/devnet/gateway", {"on": False})  # its limit is per real minute, in which months pass here
        self.site.net.upgrade(**{"contracts": "1.6.0", **terms})
        self.site.deposit("100USDFC")
        self.head = self.first_head = cluster.control.get("/devnet/status")["head"]

    def await_idle(self) -> None:
        eventually(lambda: is_idle(self.node) and is_idle(self.cluster.devnet)
                   and get_unchecked(self.node.api, "/api/v1/node")["epoch"] >= self.head
                   and is_idle(self.node) and is_idle(self.cluster.devnet), "the node to catch up")

    def advance(self, epochs: int) -> None:
        self.await_idle()
        self.head = self.cluster.control.post("/devnet/advance", {"epochs": epochs, "skip": True})["head"]
        self.await_idle()

    def store_waiting_data(self) -> None:
        """Packs the open buckets, and lets their pieces reach the chain."""
        self.await_idle()
        if self.node.api.post("/api/v1/buckets/flush")["closed"]:
            self.advance(2)
            self.advance(2)

    def finish_day(self) -> None:
        self.advance(DAY - (self.head - self.first_head) % DAY)

    def until(self, probe: Callable[[], Any], what: str) -> Any:
        """Lets days pass until the probe holds."""
        return eventually(lambda: probe() or self.store_waiting_data() or self.finish_day(), what)


def real_network(folder: pathlib.Path, profile: str = "real") -> Cluster:
    cluster = Cluster(folder, 0)
    cluster.devnet.arguments += ["--profile", profile, "--clock", "still"]
    return cluster


def public_network(folder: pathlib.Path) -> Cluster:
    return real_network(folder, "public")
