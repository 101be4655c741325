"""A user's contents, and what their deals cost."""
import random

from support.datasets.node import Node, until
from support.datasets.services import advance_until, control
from support.harness import Api


def add(node: Node, token: str, seed: int, size: int = 100_000) -> dict:
    path = node.sources / str(seed)
    path.write_bytes(random.Random(seed).randbytes(size))
    added = node.weir("add", path, "--copies", 2, "--token", token)[0]
    until("the bucket", lambda: current(node, added)["bucket"], node)
    return added


def current(node: Node, content: dict) -> dict:
    return node.api.get(f"/api/v1/contents/{content['id']}")


def close_until(node: Node, content: dict, outcome: str) -> dict:
    node.weir("bucket", "close", "global")
    advance_until(outcome, lambda: outcome in (current(node, content)["state"], current(node, content)["problem"]["code"]),
                  control(node))
    return current(node, content)


def paid(api: Api) -> int:
    return sum(int(d["pricePerEpoch"]) * (d["end"] - d["start"]) for d in api.everything("/api/v1/deals"))
