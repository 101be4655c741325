"""Nodes without a chain, for the tests of routing."""
import contextlib
import pathlib
from collections.abc import Iterator

from support.harness import Api, Process, check, weir, write_tree

SWARM = ("--swarm", "/ip4/127.0.0.1/tcp/0")


@contextlib.contextmanager
def running_node(folder: pathlib.Path, *options: str) -> Iterator[tuple[Process, Api]]:
    folder.mkdir(exist_ok=True)
    node = Process(folder.name, folder, ["node", "--data", folder, "--api", "127.0.0.1:0", "--gateway", "127.0.0.1:0",
                                         "--pieces", "127.0.0.1:0", *options]).start()
    try:
        check(node.wait_ready(), f"the node ended: {node.tail()}")
        yield node, Api(node.addresses["api"])
        check(node.stop() == 0, f"the node did not stop cleanly: {node.tail()}")
    finally:
        node.kill()


def add(api: Api, folder: pathlib.Path, files: dict[str, bytes], *options: str) -> str:
    write_tree(folder, files)
    return weir(api, "add", folder, *options)[0]["cid"]


def providers(api: Api, cid: str) -> list[str]:
    return [route["id"] for route in api.get(f"/api/v1/routing/providers/{cid}")["items"]]


def peer_id(node: Process) -> str:
    return node.addresses["swarm"][0].rpartition("/")[2]
