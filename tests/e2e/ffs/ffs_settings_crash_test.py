#!/usr/bin/env python3
"""The node dies between the steps of a change to an FFS instance, and the repeated request completes it."""
import contextlib
import pathlib
from collections.abc import Callable

from support.harness import CRASHED, check, run_tests
from support.ipfs.swarm import SwarmNode, swarm_node
from support.polling import eventually

INSTANCES = "/api/v1/ffs/instances"


def crash(node: SwarmNode, point: str, request: Callable[[], object]) -> None:
    node.process.stop()
    node.start(WEIR_CRASH_AT=point)
    with contextlib.suppress(OSError):
        request()
    check(node.process.wait_exit() == CRASHED, f"{point} was not reached")
    node.start()


def instances_survive_a_kill_at_each_step(folder: pathlib.Path) -> None:
    with swarm_node(folder / "node", "--devnet", swarm=False) as node:
        crash(node, "instance.addressed", lambda: node.api.post(INSTANCES, {"name": "one"}))
        check(node.api.get(INSTANCES)["items"] == [], "an instance exists without its first token")
        made = node.api.post(INSTANCES, {"name": "one"})
        instance = f"{INSTANCES}/{made['id']}"

        crash(node, "instance.before_default", lambda: node.api.post(f"{instance}/wallets", {"name": "new", "default": True}))
        check(node.api.get(instance)["wallet"] == made["wallet"], "the default address has changed")
        added = next(w["addr"] for w in node.api.get(f"{instance}/wallets")["items"] if not w["default"])
        node.api.post(f"{instance}/wallets/{added}/default")
        check(node.api.get(instance)["wallet"] == added, "the new address is not the default")

        crash(node, "instance.closed", lambda: node.api.request("DELETE", instance))
        eventually(lambda: node.api.get(INSTANCES)["items"] == [], "the end of the deletion")
        node.api.post(INSTANCES, {"name": "one"})


if __name__ == "__main__":
    run_tests([instances_survive_a_kill_at_each_step])
