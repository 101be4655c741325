#!/usr/bin/env python3
"""Pins, Kubo's RPC and the gateway among peers and HTTP providers that are silent, slow, partial or dishonest."""
import contextlib
import http.client
import itertools
import pathlib
import select
import threading
from collections.abc import Callable, Iterator

from support.checks import same
from support.clients.gateway import FETCHING, expect, get
from support.clients.kubo_rpc import KUBO_API, Rpc
from support.harness import DEADLINE, check, run_tests
from support.ipfs import ipld
from support.ipfs.dags import import_dag, raw_cid
from support.ipfs.peers import wait_until
from support.ipfs.swarm import SwarmNode, swarm_node
from support.servers.http_providers import Answer, Block, peer_record, provider, single_blocks
from support.servers.stubs import router

# No fetch succeeds here by waiting for a timeout.
READER = (*FETCHING, *KUBO_API, "--fetch-timeout", 3600, "--private-origins")
NO_DHT = ("--dht", "off")


def file_dag(seed: str, count: int = 3) -> list[Block]:
    """A UnixFS file with `count` leaves, in depth-first order."""
    leaves = [ipld.block(ipld.RAW, f"{seed} {number}".encode().ljust(100)) for number in range(count)]
    links = b"".join(ipld.field(2, ipld.field(1, cid) + ipld.field(2, b"")) for cid, _ in leaves)
    sizes = b"\x08\x02\x18" + ipld.varint(100 * count) + b"\x20\x64" * count
    return [ipld.block(ipld.DAG_PB, links + ipld.field(1, sizes)), *leaves]


def root_of(dag: list[Block]) -> str:
    return ipld.text(dag[0][0])


def pin(node: SwarmNode, dag: list[Block], *origins: str) -> None:
    [done] = node("pin", "add", root_of(dag), "--fetch", "--wait", *(word for origin in origins for word in ("--origin", origin)))
    same(done["blocks"], len(dag))


def cat(node: SwarmNode, dag: list[Block]) -> None:
    same(Rpc(node).raw("cat", root_of(dag)), b"".join(data for _, data in dag[1:]))


def browse(node: SwarmNode, dag: list[Block]) -> None:
    expect(get(node.process, f"/ipfs/{root_of(dag)}"), 200, b"".join(data for _, data in dag[1:]))


WAYS: list[Callable[[SwarmNode, list[Block]], None]] = [pin, cat, browse]


def silent_providers_delay_no_peer(folder: pathlib.Path) -> None:
    dags = [file_dag(way.__name__) for way in WAYS]
    with contextlib.ExitStack() as stack:
        holder = stack.enter_context(swarm_node(folder / "holder", *NO_DHT, "--share", "all"))
        silent = {root_of(dag): [stack.enter_context(provider()) for _ in range(4)] for dag in dags}

        def silent_for(path: str) -> list:
            return [each for root, some in silent.items() if root in path for each in some]

        def name_the_peer_last(path: str) -> list:
            wait_until(holder.process, "all silent providers are asked", lambda: all(each.requests for each in silent_for(path)))
            return [peer_record(holder.address)]

        first, _ = stack.enter_context(router(lambda path: [each.record for each in silent_for(path)]))
        second, _ = stack.enter_context(router(name_the_peer_last))
        node = stack.enter_context(swarm_node(folder / "node", *READER, *NO_DHT, "--routers", f"{first},{second}"))
        for way, dag in zip(WAYS, dags, strict=True):
            import_dag(holder, folder / "dag.car", dag)
            way(node, dag)
            node("swarm", "disconnect", holder.id)


def a_dead_provider_is_asked_only_as_the_last_resort(folder: pathlib.Path) -> None:
    first, second, third = (file_dag(seed, 1)[1:] for seed in "abc")

    def revives(cid: str, _: bool) -> Answer:
        if cid != root_of(third):
            raise ConnectionError
        return third[0][1]

    with (provider(revives) as dead, provider(single_blocks(second)) as good,
          router(lambda _: [dead.record, good.record]) as (url, _),
          swarm_node(folder / "node", *READER, "--routers", url, swarm=False) as node):
        node("pin", "add", root_of(first), "--fetch", "--wait", expect=1)
        same(len(dead.requests), 1)
        pin(node, second)
        same(len(dead.requests), 1)
        pin(node, third)


def blocks_are_requested_in_parallel_on_kept_connections(folder: pathlib.Path) -> None:
    dags = [file_dag(way.__name__, 150) for way in WAYS]
    blocks = single_blocks(itertools.chain(*dags))
    together = threading.Barrier(8, timeout=DEADLINE)
    held = {ipld.text(cid) for dag in dags for cid, _ in dag[100:100 + together.parties]}

    def answer(cid: str, as_car: bool) -> Answer:
        if cid in held:
            together.wait()
        return blocks(cid, as_car)

    with (provider(answer) as source,
          swarm_node(folder / "node", *READER, *NO_DHT, "--fetch-gateways", source.url) as node):
        for way, dag in zip(WAYS, dags, strict=True):
            way(node, dag)
        same(len(source.requests), len(set(source.requests)))
        check(len(source.connections) <= 40, f"{len(source.requests)} requests took {len(source.connections)} connections")


def a_wide_dag_takes_one_car(folder: pathlib.Path) -> None:
    """It has more open links than the window of a fetch."""
    files = {b"%04d" % number: file_dag(str(number), 2) for number in range(200)}
    dag = [ipld.directory({name: file[0] for name, file in files.items()}), *itertools.chain(*files.values())]
    with provider(lambda *_: ipld.car([dag[0][0]], dag)) as source, swarm_node(folder / "node", *NO_DHT) as node:
        pin(node, dag, source.url)
        same(len(source.requests), 1)


def another_source_completes_a_bad_car(folder: pathlib.Path) -> None:
    junk = ipld.frames([ipld.block(ipld.RAW, bytes(1 << 20))])
    dags = {fault: file_dag(fault, 40) for fault in ("hangs", "ends", "forges", "floods", "trickles")}
    faults = {root_of(dag): fault for fault, dag in dags.items()}

    def car(fault: str) -> Iterator[bytes]:
        dag = dags[fault]
        yield ipld.car([dag[0][0]], dag[:3])
        if fault == "forges":
            wait_until(node.process, "the root has arrived", lambda: any(ipld.text(dag[3][0]) in path for path in rest.requests))
            yield ipld.frames([(dag[-1][0], b"other bytes")])
        while fault == "floods":
            yield junk
        for block in dag[3:-1] if fault == "trickles" else ():
            bad.closed.wait(0.3)
            yield ipld.frames([block])
        if fault != "ends":
            bad.hang()

    with (provider(lambda cid, _: car(faults[cid]) if cid in faults else 404) as bad,
          provider(single_blocks(block for dag in dags.values() for block in dag[1:])) as rest,
          swarm_node(folder / "node", *KUBO_API, "--fetch-timeout", 3600, swarm=False) as node):
        for dag in dags.values():
            pin(node, dag, bad.url, rest.url)
            cat(node, dag)


def a_dag_is_put_together_from_a_peer_and_a_provider(folder: pathlib.Path) -> None:
    """The provider forges the blocks that it lacks, and is overloaded now and then."""
    dags = [file_dag(way.__name__, 12) for way in WAYS]
    at_peer = [block for dag in dags for block in dag[1::2]]
    blocks = single_blocks([*itertools.chain(*dags), *((cid, b"forged") for cid, _ in at_peer)])
    count = itertools.count(1)
    with (provider(lambda *request: blocks(*request) if next(count) % 9 else 429) as source,
          swarm_node(folder / "holder", *NO_DHT, "--share", "all") as holder,
          swarm_node(folder / "node", *READER, *NO_DHT, "--fetch-gateways", source.url) as node):
        import_dag(holder, folder / "half.car", [ipld.directory({b"%d" % i: block for i, block in enumerate(at_peer)}), *at_peer])
        node("swarm", "connect", holder.address)
        for way, dag in zip(WAYS, dags, strict=True):
            way(node, dag)


def waiting_requests_hold_no_thread_and_leave_room(folder: pathlib.Path) -> None:
    local, at_peer, at_provider = file_dag("local"), file_dag("peer"), file_dag("provider")
    known = {ipld.text(cid): data for cid, data in at_provider}
    with (provider(lambda cid, _: known.get(cid) or source.hang()) as source, contextlib.ExitStack() as clients,
          swarm_node(folder / "holder", *NO_DHT, "--share", "all") as holder,
          swarm_node(folder / "node", *READER, *NO_DHT, "--fetch-gateways", source.url) as node):
        import_dag(node, folder / "local.car", local)
        import_dag(holder, folder / "peer.car", at_peer)
        node("swarm", "connect", holder.address)
        missing = (raw_cid(b"missing %d" % number) for number in itertools.count())

        def request(listener: str, method: str, path: str) -> http.client.HTTPConnection:
            client = http.client.HTTPConnection(node.process.addresses[listener].removeprefix("http://"), timeout=DEADLINE)
            clients.enter_context(contextlib.closing(client)).request(method, path + next(missing))
            return client

        for _ in range(270):
            request("gateway", "GET", "/ipfs/")
        for _ in range(100):
            request("kuboApi", "POST", "/api/v0/cat?arg=")
        for _ in range(4):
            node.api.post("/api/v1/fetches", {"cid": next(missing)})
        wait_until(node.process, "all requests wait", lambda: len(set(source.requests)) == 374)
        wait_until(node.process, "no job of the pool is running",
                   lambda: not any(lane["running"] for lane in node.api.get("/api/v1/debug/services")["lanes"]))
        for dag, way in itertools.product((local, at_peer, at_provider), (browse, cat)):
            way(node, dag)
        surplus = [request("kuboApi", "POST", "/api/v0/cat?arg=").sock for _ in range(29)]
        [refused] = select.select(surplus, [], [], DEADLINE)[0]
        check(refused.recv(12).startswith(b"HTTP/1.1 5"), "the waiting reads have no limit")
        cat(node, local)


def a_user_does_not_inherit_the_operators_connection(folder: pathlib.Path) -> None:
    first, second = file_dag("operator"), file_dag("user")
    with (provider(single_blocks(first + second)) as source, router(lambda _: [source.record]) as (url, _),
          swarm_node(folder / "node", "--routers", url, swarm=False) as node):
        pin(node, first)
        source.requests.clear()
        token = node.api.post("/api/v1/tokens", {"name": "user"})["token"]
        node("pin", "add", root_of(second), "--fetch", "--wait", "--token", token, expect=1)
        same(source.requests, [])
        pin(node, second)


if __name__ == "__main__":
    run_tests([silent_providers_delay_no_peer, a_dead_provider_is_asked_only_as_the_last_resort,
               blocks_are_requested_in_parallel_on_kept_connections, a_wide_dag_takes_one_car, another_source_completes_a_bad_car,
               a_dag_is_put_together_from_a_peer_and_a_provider, waiting_requests_hold_no_thread_and_leave_room,
               a_user_does_not_inherit_the_operators_connection])
