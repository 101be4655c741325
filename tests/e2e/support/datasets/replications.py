"""Preparing a data set and following its replication."""
import random

from support.datasets.node import Node, until
from support.datasets.services import advance_until, control
from support.harness import check, write_tree


def prepared(node: Node, name: str = "set", size: int = 400_000, *options: str) -> dict:
    write_tree(node.sources / name, {"a.bin": random.Random(name).randbytes(size)})
    return node.prepare(name, *options)


def status(node: Node, name: str = "set") -> dict:
    return node.api.get(f"/api/v1/replications/{name}")


def prepared_set(node: Node, size: int = 400_000) -> dict:
    write_tree(node.sources / "set", {"a.bin": random.Random(1).randbytes(size)})
    return node.prepare("set")


def complete(node: Node, name: str = "set") -> dict:
    advance_until("the replicas", lambda: status(node, name)["state"] == "completed", control(node))
    return status(node, name)


def raise_minimum(node: Node, provider: str, size: int) -> None:
    control(node).post(f"/devnet/providers/{provider}", {"min-piece": size})
    check(node.start(), node.process.tail())  # it asks again at its start
    until("the ask", lambda: any(p["minPiece"] == size for p in node.api.everything("/api/v1/providers")), node)
