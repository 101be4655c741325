#!/usr/bin/env python3
"""Kills a node at each durable step of the services for pins, names and the swarm."""
import contextlib
import pathlib
from collections.abc import Iterator

from support.harness import CRASHED, check, run_tests
from support.ipfs import ipld
from support.ipfs.swarm import SwarmNode, swarm_node

ABSENT = ipld.text(ipld.block(ipld.RAW, b"absent")[0])


@contextlib.contextmanager
def dying_at(node: SwarmNode, point: str) -> Iterator[None]:
    """The requests in the block kill the node at `point`. Afterwards it runs again."""
    node.process.stop()
    node.start(WEIR_CRASH_AT=point)
    with contextlib.suppress(ConnectionError):
        yield
    check(node.process.wait_exit() == CRASHED, f"{point} was not reached")
    node.start()


def pins_survive_each_step(folder: pathlib.Path) -> None:
    (folder / "file").write_bytes(b"pinned")
    with swarm_node(folder / "node", swarm=False) as node:
        root = node("add", folder / "file")[0]["cid"]
        with dying_at(node, "fetch.queued"):
            node.api.post("/api/v1/pin-objects", {"cid": root, "meta": {"a": "b"}})
        [fetch] = node.api.everything("/api/v1/fetches")
        check(node.api.get(f"/api/v1/fetches/{fetch['id']}/await")["state"] == "done", "the fetch did not resume")

        first = node.api.post("/api/v1/pin-objects", {"cid": ABSENT})
        second = node.api.post(f"/api/v1/pin-objects/{first['id']}", {"cid": root, "name": "second"})
        node.api.get(f"/api/v1/fetches/{second['content']}/await")
        check(node.api.get(f"/api/v1/pin-objects/{second['id']}")["status"] == "pinned", "the successor is not pinned")
        node.api.request("DELETE", f"/api/v1/pin-objects/{second['id']}")

        node("pin", "add", root)
        with dying_at(node, "pin.fetches_removed"):
            node.api.request("DELETE", f"/api/v1/pins/{root}")
        node.api.request("DELETE", f"/api/v1/pins/{root}")
        check(list(node.api.everything("/api/v1/pins")) == [], "the pin is left")


def a_deleted_user_loses_the_pins_after_a_crash(folder: pathlib.Path) -> None:
    with swarm_node(folder / "node", swarm=False) as node:
        headers = {"Authorization": "Bearer " + node.api.post("/api/v1/users", {"name": "ann"})["token"]}
        node.api.request("POST", "/api/v1/pin-objects", {"cid": ABSENT}, headers)
        with dying_at(node, "pins.owner_step"):
            node.api.request("DELETE", "/api/v1/users/ann")
        node.watch.wait_for(lambda e: e["kind"] == "user.deleted")
        check(any(e["kind"] == "pinning.removed" for _, e in node.watch.events()), "the pin object is left")


def names_and_peering_survive_each_step(folder: pathlib.Path) -> None:
    with swarm_node(folder / "other", "--dht", "off") as other, swarm_node(folder / "node", "--dht", "off") as node:
        with dying_at(node, "name.key_written"):
            node.api.post("/api/v1/name-keys", {"label": "blog"})
        name = node.api.post("/api/v1/name-keys", {"label": "blog"})["name"]
        with dying_at(node, "name.stored"):
            node.api.post("/api/v1/names", {"path": ABSENT, "key": "blog"})
        check(node.api.get(f"/api/v1/names/resolve?path={name}")["path"] == "/ipfs/" + ABSENT, "the record is lost")
        check(node.api.post("/api/v1/names", {"path": ABSENT, "key": "blog"})["sequence"] == 1, "a number was used twice")
        with dying_at(node, "name.key_unlisted"):
            node.api.request("DELETE", "/api/v1/name-keys/blog")
        check(node.api.get("/api/v1/names")["items"] == [], "the record outlived its key")

        with dying_at(node, "peering.stored"):
            node.api.post("/api/v1/peering", {"address": other.address})
        check([peer["id"] for peer in node.api.get("/api/v1/peering")["items"]] == [other.id], "the peer is not listed")


if __name__ == "__main__":
    run_tests([pins_survive_each_step, a_deleted_user_loses_the_pins_after_a_crash, names_and_peering_survive_each_step])
