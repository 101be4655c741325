"""Nodes at chosen addresses of the simulated internet, and what they report about their reachability."""
import contextlib
import pathlib
import re
from collections.abc import Iterator

from support.ipfs.swarm import SwarmNode, swarm_node
from support.servers.simulated_internet import SERVERS
from support.values import Json


def node_at(data: pathlib.Path, host: str, *options: object) -> contextlib.AbstractContextManager[SwarmNode]:
    return swarm_node(data, "--swarm", f"/ip4/{host}/tcp/0", *options, swarm=False)


@contextlib.contextmanager
def public_server(folder: pathlib.Path) -> Iterator[SwarmNode]:
    with node_at(folder / "server", SERVERS[0], "--swarm-reachability", "public") as server:
        yield server


def shown(node: SwarmNode) -> Json:
    return node.api.get("/api/v1/swarm")


def metric(node: SwarmNode, name: str) -> int:
    return int(re.search(rf"^{re.escape(name)} (\d+)$", node.api.request("GET", "/metrics", raw=True).decode(), re.M)[1])
