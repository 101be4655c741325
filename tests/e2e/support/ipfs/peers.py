"""Waiting for peers and for what they announce."""
import json
import time
import urllib.request
from collections.abc import Callable

from support.harness import DEADLINE, Process, check
from support.ipfs import ipld
from support.ipfs.swarm import SwarmNode
from support.values import Json


def await_peers(node: SwarmNode, holds: Callable[[Json], bool]) -> None:
    with urllib.request.urlopen(node.api.base + "/api/v1/swarm/watch", timeout=DEADLINE) as stream:
        events = (json.loads(line[5:]) for line in stream if line.startswith(b"data:"))
        check(any("items" in event and holds(event) for event in events), "the stream ended")


def unknown_peer_id() -> str:
    """The id of a peer that no test starts."""
    return ipld.text(ipld.inlined(0x72, b"\x08\x01\x12\x20" + bytes(range(32)))[0])


def wait_until(node: Process, what: str, holds: Callable[[], object]) -> None:
    """Announcements cause no events, so the test asks until they have arrived."""
    end = time.monotonic() + DEADLINE
    while not holds():
        check(time.monotonic() < end and node.wait_exit(0.05) is None, f"timed out waiting until {what}")
