#!/usr/bin/env python3
"""A node among other peers: reads over Kubo's RPC, providers without addresses, timeouts, and restored names."""
import contextlib
import json
import pathlib
import random
import shutil
import socket
import urllib.request

from support.checks import same
from support.clients.kubo_rpc import KUBO_API, Rpc
from support.harness import DEADLINE, check, run_tests
from support.ipfs.dags import NOWHERE
from support.ipfs.peers import await_peers, unknown_peer_id, wait_until
from support.ipfs.swarm import SwarmNode, swarm_node
from support.servers.stubs import router
from support.values import Json


def join(node: SwarmNode) -> None:
    wait_until(node.process, "the node has joined", lambda: node.api.get("/api/v1/routing")["localPeers"])


def a_read_keeps_its_provider_and_reads_ahead(folder: pathlib.Path) -> None:
    data = random.Random(1).randbytes(400 * 2048)
    with swarm_node(folder / "holder", "--dht", "off", *KUBO_API) as holder:
        root = Rpc(holder)("add", files={"file": data}, chunker="size-2048", cid_version=1)[0]["Hash"]

        def answer(path: str) -> list[Json]:
            """Only the root has a provider, and its record has no address."""
            if "/peers/" in path:
                return [{"ID": holder.id, "Addrs": [holder.address]}]
            return [{"ID": holder.id, "Addrs": []}] if root in path else []

        with router(answer) as (url, asked), swarm_node(folder / "reader", "--dht", "off", "--routers", url, *KUBO_API) as reader:
            same(Rpc(reader).raw("cat", root), data)
            check(len(asked) < 10, f"the router was asked {len(asked)} times")
            sent = holder.traffic("blocksSent")
            same(Rpc(reader).raw("cat", root, offset=5000, length=10 * 2048), data[5000:5000 + 10 * 2048])
            needed = 2 + 11
            wait_until(holder.process, "blocks are read ahead", lambda: holder.traffic("blocksSent") > sent + needed)
        with router(answer) as (url, _), swarm_node(folder / "other", "--dht", "off", "--routers", url) as other:
            other("swarm", "connect", f"/p2p/{holder.id}")
            other("swarm", "connect", f"/p2p/{unknown_peer_id()}", expect=1)
        with router(answer) as (url, _), swarm_node(folder / "other", "--dht", "off", "--routers", url) as other:
            other("peering", "add", f"/p2p/{holder.id}")
            await_peers(other, lambda sample: [peer["id"] for peer in sample["items"]] == [holder.id])


def the_option_timeout_ends_a_command_and_its_fetch(folder: pathlib.Path) -> None:
    with swarm_node(folder / "node", "--fetch-timeout", 3600, *KUBO_API) as node:
        rpc = Rpc(node)
        for _ in range(130):  # more than the reads that may wait at once
            same(rpc.refused(500, "block/stat", NOWHERE, timeout="10ms"), "context deadline exceeded")
        for command in ("cat", "pin/add"):
            same(rpc.refused(500, command, NOWHERE, timeout="1s"), "context deadline exceeded")
        node.watch.wait_for(lambda event: event["kind"] == "fetch.removed")
        rpc.refused(400, "cat", NOWHERE, timeout="soon")
        added = rpc("add", files={"file": b"in time"}, timeout="1h")[0]["Hash"]
        same(rpc.raw("cat", added, timeout="1h"), b"in time")


def the_pinning_service_keeps_the_origins_that_it_can_dial(folder: pathlib.Path) -> None:
    (folder / "file").write_bytes(b"from a node with many addresses")
    with swarm_node(folder / "holder", "--dht", "off") as holder, swarm_node(folder / "node", "--private-origins") as node, \
            contextlib.ExitStack() as stack:
        root = holder("add", folder / "file", "--public")[0]["cid"]
        silent = [stack.enter_context(socket.socket(type=socket.SOCK_DGRAM)) for _ in range(24)]
        for udp in silent:
            udp.bind(("127.0.0.1", 0))
        origins = [f"/ip4/127.0.0.1/udp/{udp.getsockname()[1]}/{version}/p2p/{holder.id}"
                   for version in ("quic", "quic-v1") for udp in silent] + [holder.address]
        token = node.api.post("/api/v1/tokens", {"name": "laptop"})["token"]
        request = urllib.request.Request(f"{node.api.base}/pinning/pins", json.dumps({"cid": root, "origins": origins}).encode(),
                                         {"Authorization": f"Bearer {token}", "Content-Type": "application/json"})
        with urllib.request.urlopen(request, timeout=DEADLINE) as response:
            kept = json.load(response)["pin"]["origins"]
        same(kept, [origins[24], holder.address, *origins[25:43]])
        node.watch.wait_for(lambda event: event["kind"] == "fetch.done")


def a_name_continues_after_a_restore_and_on_another_node(folder: pathlib.Path) -> None:
    key = folder / "blog.key"
    with swarm_node(folder / "hub") as hub:
        options = ("--bootstrap", hub.address, "--dht", "client")

        def publish(node: SwarmNode, *more: object) -> int:
            join(node)
            record = node("name", "publish", NOWHERE, "--key", "blog", *more)[0]
            same(record["peers"], 1)
            return record["sequence"]

        with swarm_node(folder / "node", *options) as node:
            name = node("name", "key", "new", "blog")[0]["name"]
            same(publish(node), 0)
            node("name", "key", "export", "blog", key)
            same((key.read_bytes(), key.stat().st_mode & 0o777), ((folder / f"node/ipns/{name}.key").read_bytes(), 0o600))
            node("name", "key", "export", "blog", key, expect=1)
            node("name", "key", "export", "self", folder / "self.key", expect=1)
        shutil.copytree(folder / "node", folder / "copy", ignore=shutil.ignore_patterns("reserve", "*.sock"))
        with swarm_node(folder / "node", *options) as node:
            same(publish(node, "--sequence", 5), 5)
        with swarm_node(folder / "copy", *options) as restored:
            same(publish(restored), 6)
            restored("name", "publish", NOWHERE, "--key", "blog", "--sequence", 6, expect=1)
        with swarm_node(folder / "new", *options) as new:
            for wrong in (b"", key.read_bytes()[:-1], b"\x08\x00\x12" + bytes(1200), (folder / "new/swarm.key").read_bytes()):
                (folder / "wrong").write_bytes(wrong)
                new("name", "key", "import", "blog", folder / "wrong", expect=1)
            for _ in range(2):
                same(new("name", "key", "import", "blog", key)[0]["name"], name)
            new("name", "key", "import", "second", key, expect=1)
            same(publish(new), 7)


def only_a_public_block_is_announced_on_request(folder: pathlib.Path) -> None:
    (folder / "file").write_bytes(b"private")
    with swarm_node(folder / "hub") as hub, swarm_node(folder / "node", "--bootstrap", hub.address, "--share", "all", *KUBO_API) as node:
        join(node)
        private = node("add", folder / "file")[0]["cid"]
        node("routing", "provide", private, expect=1)
        unpinned = Rpc(node)("add", files={"file": b"unpinned"}, pin="false")[0]["Hash"]
        node("routing", "provide", unpinned)
        same([found["id"] for found in hub.api.get(f"/api/v1/routing/providers/{unpinned}")["items"]], [node.id])
        same(hub.api.get(f"/api/v1/routing/providers/{private}")["items"], [])


def a_node_without_a_public_address_says_so(folder: pathlib.Path) -> None:
    (folder / "file").write_bytes(b"public")
    with swarm_node(folder / "hub") as hub:
        hub("add", folder / "file", "--public")
        wait_until(hub.process, "the failure is shown", lambda: hub.api.get("/api/v1/routing")["rootsFailed"] == 1)
        wait_until(hub.process, "the failure is counted",
                   lambda: b'weir_announcements{state="failed"} 1' in hub.api.request("GET", "/metrics", raw=True))
        check("warning" not in hub.api.get("/api/v1/routing"), "a private network needs no public address")
        # A name may lead to the public network.
        with swarm_node(folder / "node", "--bootstrap", hub.address.replace("/ip4/127.0.0.1", "/dns4/localhost")) as node:
            check("--swarm-announce" in node.api.get("/api/v1/routing")["warning"], "the status has no warning")
            check("no public address" in node.process.log.read_text(), "the log has no warning")
            wait_until(hub.process, "the root is announced", lambda: hub.api.get("/api/v1/routing")["rootsFailed"] == 0)


if __name__ == "__main__":
    run_tests([a_read_keeps_its_provider_and_reads_ahead, the_option_timeout_ends_a_command_and_its_fetch,
               the_pinning_service_keeps_the_origins_that_it_can_dial, a_name_continues_after_a_restore_and_on_another_node,
               only_a_public_block_is_announced_on_request, a_node_without_a_public_address_says_so])
