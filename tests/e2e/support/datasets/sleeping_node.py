"""A node whose chain moves on while it is stopped, which passes a year in a moment."""
import contextlib
import pathlib
from collections.abc import Iterator

from support.datasets.node import Node, until
from support.datasets.services import control, standalone_devnet
from support.harness import Process, check


class SleepingNode(Node):
    def __init__(self, folder: pathlib.Path, devnet: Process, *options: str) -> None:
        super().__init__(folder, "--chain", devnet.addresses["rpc"], *options)
        self.devnet = devnet

    def start(self, **environment: str) -> bool:
        ready = super().start(**environment)
        self.process.addresses["devnet"] = self.devnet.addresses["control"]
        return ready

    def epoch(self) -> int:
        return self.api.get("/api/v1/node")["epoch"]

    def sleep_until(self, epoch: int) -> None:
        epochs = epoch - self.epoch()
        self.process.stop()
        control(self).post("/devnet/advance", {"epochs": epochs})
        check(self.start(), self.process.tail())
        until("the epoch", lambda: self.epoch() >= epoch, self)

    def first_end(self) -> int:
        return min(deal["end"] for deal in self.api.everything("/api/v1/deals"))


@contextlib.contextmanager
def funded_node(folder: pathlib.Path, *options: str) -> Iterator[SleepingNode]:
    with standalone_devnet(folder) as devnet:
        node = SleepingNode(folder, devnet, *options)
        try:
            check(node.start(), f"the node ended: {node.process.tail()}")
            address = node.api.post("/api/v1/wallets", {"name": "default"})["addr"]
            control(node).post("/devnet/fund", {"address": address, "amount": "1000FIL"})
            yield node
            check(node.process.stop() == 0, f"the node did not stop cleanly: {node.process.tail()}")
        finally:
            node.process.kill()
