#!/usr/bin/env python3
"""Fetching from a provider whose record has outdated addresses."""
import contextlib
import http.server
import json
import pathlib
import socket
import threading
from collections.abc import Iterator

from support.harness import DEADLINE, check, run_tests, weir
from support.ipfs.routed_nodes import SWARM, add, peer_id, running_node
from support.servers.stubs import serving

ISOLATED = (*SWARM, "--dht", "off", "--ipni", "none", "--fetch-timeout", "20")


@contextlib.contextmanager
def refusing_addresses(count: int) -> Iterator[list[str]]:
    with contextlib.ExitStack() as stack:
        sockets = [stack.enter_context(socket.socket()) for _ in range(count)]
        for each in sockets:
            each.bind(("127.0.0.1", 0))
        yield [f"/ip4/127.0.0.1/tcp/{each.getsockname()[1]}" for each in sockets]


@contextlib.contextmanager
def router(peer: str, in_record: list[str], on_lookup: list[str],
           after: threading.Event | None = None) -> Iterator[tuple[str, threading.Event]]:
    """Yields a router's URL, and an event that is set once it has answered a lookup. That answer waits for `after`."""
    answered = threading.Event()

    class Handler(http.server.BaseHTTPRequestHandler):
        def do_GET(self) -> None:
            is_lookup = self.path.startswith("/routing/v1/peers/")
            if is_lookup and after:
                after.wait(DEADLINE)
            body = json.dumps({"Schema": "peer", "ID": peer, "Addrs": on_lookup if is_lookup else in_record}).encode()
            self.send_response(200)
            self.send_header("Content-Type", "application/x-ndjson")
            self.send_header("Content-Length", str(len(body)))
            self.end_headers()
            self.wfile.write(body)
            if is_lookup:
                answered.set()

        def log_message(self, *_: object) -> None:
            pass

    with serving(http.server.ThreadingHTTPServer(("127.0.0.1", 0), Handler)) as address:
        yield f"http://{address}", answered


def check_fetch(folder: pathlib.Path, root: str, *routers: str) -> None:
    with running_node(folder / "seeker", *ISOLATED, "--routers", ",".join(routers)) as (_, api):
        weir(api, "pin", "add", root, "--fetch", "--wait")
        check([pin["cid"] for pin in weir(api, "pin", "ls")] == [root], "the CID is not pinned")


def a_lookup_passes_over_a_router_with_the_old_address(folder: pathlib.Path) -> None:
    with running_node(folder / "provider", *ISOLATED) as (provider, api), refusing_addresses(1) as old, \
            router(peer_id(provider), old, old) as (outdated, answered), \
            router(peer_id(provider), old, provider.addresses["swarm"], after=answered) as (current, _):
        check_fetch(folder, add(api, folder / "site", {"a": b"moved"}, "--public"), outdated, current)


def a_record_has_the_good_address_among_many_old_ones(folder: pathlib.Path) -> None:
    with running_node(folder / "provider", *ISOLATED) as (provider, api), refusing_addresses(80) as old, \
            router(peer_id(provider), old[:40] + provider.addresses["swarm"] + old[40:], []) as (url, _):
        check_fetch(folder, add(api, folder / "site", {"a": b"moved"}, "--public"), url)


def a_lookup_has_the_good_address_after_many_old_ones(folder: pathlib.Path) -> None:
    with running_node(folder / "provider", *ISOLATED) as (provider, api), refusing_addresses(80) as old, \
            router(peer_id(provider), old[:40], old + provider.addresses["swarm"]) as (url, _):
        check_fetch(folder, add(api, folder / "site", {"a": b"moved"}, "--public"), url)


if __name__ == "__main__":
    run_tests([a_lookup_passes_over_a_router_with_the_old_address, a_record_has_the_good_address_among_many_old_ones,
               a_lookup_has_the_good_address_after_many_old_ones])
