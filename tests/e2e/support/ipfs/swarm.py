"""Nodes with a swarm on loopback, for the tests of the IPFS network."""
import contextlib
import pathlib
from collections.abc import Iterator

from support.harness import Api, Process, Watch, check, weir
from support.values import Json


class SwarmNode:
    def __init__(self, data: pathlib.Path, options: tuple[object, ...]) -> None:
        self.process = Process(data.name, data, ["node", "--data", data, "--api", "127.0.0.1:0", "--gateway", "127.0.0.1:0",
                                                 "--pieces", "127.0.0.1:0", *options])
        self.watch = Watch()
        self.api = Api("")
        self.address = self.id = ""

    def start(self, **environment: str) -> None:
        check(self.process.start(**environment).wait_ready(), f"the node ended: {self.process.tail()}")
        self.api = Api(self.process.addresses["api"])
        self.watch.attach(self.api)
        self.address = self.process.addresses.get("swarm", [""])[0]
        self.id = self.address.rpartition("/")[2]

    def __call__(self, *arguments: object, expect: int = 0) -> list[Json]:
        return weir(self.api, *arguments, expect=expect)

    def ended(self, fetch: Json) -> Json:
        """Waits for the end of a fetch, and returns its record."""
        self.watch.wait_for(lambda e: e["subject"] == fetch["id"] and e["kind"] in ("fetch.done", "fetch.failed"))
        return self.api.get(f"/api/v1/fetches/{fetch['id']}", owner=fetch["owner"])

    def traffic(self, counter: str) -> int:
        return self.api.get("/api/v1/swarm")[counter]


@contextlib.contextmanager
def swarm_node(data: pathlib.Path, *options: object, swarm: bool = True, **environment: str) -> Iterator[SwarmNode]:
    data.mkdir(exist_ok=True)
    node = SwarmNode(data, (*(("--swarm", "/ip4/127.0.0.1/tcp/0") if swarm else ()), *options))
    try:
        node.start(**environment)
        yield node
        check(node.process.stop() == 0, f"the node did not stop cleanly: {node.process.tail()}")
    finally:
        node.watch.close()
        node.process.kill()
