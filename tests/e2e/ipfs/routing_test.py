#!/usr/bin/env python3
"""Routing, IPNS, DNSLink and the public gateway, with nodes, a DNS server and an HTTP router on loopback."""
import http.client
import http.server
import json
import pathlib
import socketserver
import struct
import threading
import urllib.parse

from support.clients.gateway import SITE, expect, get
from support.harness import DEADLINE, Watch, check, run_tests, weir
from support.ipfs.peers import wait_until
from support.ipfs.routed_nodes import SWARM, add, peer_id, providers, running_node
from support.servers.stubs import serving

# What a browser sends for a stylesheet of a sandboxed page.
FROM_A_PAGE = {"Sec_Fetch_Site": "cross-site", "Sec_Fetch_Mode": "no-cors"}
SOME_PEER = "12D3KooWRBy97UB99e3J6hiPesre1MZeuNQvfan4gBziswrRJsNK"


def dns_server(records: dict[str, str]) -> socketserver.BaseServer:
    class Handler(socketserver.BaseRequestHandler):
        def handle(self) -> None:
            query, connection = self.request
            labels, at = [], 12
            while query[at]:
                labels.append(query[at + 1:at + 1 + query[at]].decode())
                at += 1 + query[at]
            text = records.get(".".join(labels), "").encode()
            head = query[:2] + struct.pack(">5H", 0x8180 if text else 0x8183, 1, bool(text), 0, 0)
            answer = struct.pack(">3HIHB", 0xC00C, 16, 1, 60, len(text) + 1, len(text)) + text if text else b""
            connection.sendto(head + query[12:at + 5] + answer, self.client_address)

    return socketserver.UDPServer(("127.0.0.1", 0), Handler)


def http_router(documents: dict[str, bytes]) -> socketserver.BaseServer:
    class Handler(http.server.BaseHTTPRequestHandler):
        def do_GET(self) -> None:
            path = self.path.partition("?")[0]
            self.send_response(200 if path in documents else 404)
            self.end_headers()
            self.wfile.write(documents.get(path, b""))

        def do_PUT(self) -> None:
            documents[self.path] = self.rfile.read(int(self.headers["Content-Length"]))
            self.send_response(200)
            self.end_headers()

        def log_message(self, *_: object) -> None:
            pass

    return http.server.ThreadingHTTPServer(("127.0.0.1", 0), Handler)


def names_and_websites_work_without_a_swarm(folder: pathlib.Path) -> None:
    dns: dict[str, str] = {}
    with serving(dns_server(dns)) as resolver:
        options = ("--gateway-public", "--dns-server", resolver, "--dnslink", "loop.test=/ipns/loop.test")
        with running_node(folder / "node", *options) as (node, api):
            site, secret = add(api, folder / "site", SITE, "--public"), add(api, folder / "secret", {"s": b"secret"})
            name = weir(api, "name", "key", "new", "blog")[0]["name"]
            weir(api, "name", "key", "new", "blog", expect=1)
            weir(api, "name", "publish", site, "--key", "none", expect=1)
            expect(get(node, f"/ipns/{name}"), 502)
            old = weir(api, "name", "publish", secret, "--key", "blog")[0]
            expect(get(node, f"/ipns/{name}/s"), 200, b"secret")
            expect(get(node, f"/ipns/{name}/s", **FROM_A_PAGE), 403)
            new = weir(api, "name", "publish", site, "--key", "blog", "--ttl", "2m")[0]
            check((old["sequence"], new["sequence"], new["peers"]) == (0, 1, 0), f"{old}, then {new}")
            (folder / "old").write_bytes(bytes.fromhex(old["record"]))
            weir(api, "name", "put", name, folder / "old", expect=1)
            weir(api, "name", "put", SOME_PEER, folder / "old", expect=1)

            page = expect(get(node, f"/ipns/{name}/"), 200, SITE["index.html"], Cache_Control="public, max-age=120")
            check(page.headers["Date"].endswith(" GMT"), "caches need a Date")
            policy = page.headers["Content-Security-Policy"]
            check(policy.startswith("sandbox ") and "-src" not in policy and "same-origin" not in policy, policy)
            expect(get(node, f"/ipns/{name}/a.css", **FROM_A_PAGE), 200, b"p{}", Access_Control_Allow_Origin="*")
            expect(get(node, f"/ipns/{name}?format=ipns-record"), 200, bytes.fromhex(new["record"]))

            dns.update({"_dnslink.blog.test": f"dnslink=/ipns/{name}", "_dnslink.thief.test": f"dnslink=/ipfs/{secret}"})
            check(weir(api, "name", "resolve", "blog.test/docs")[0]["path"] == f"/ipfs/{site}/docs", "two steps")
            check(weir(api, "name", "resolve", "blog.test", "--one-step")[0]["path"] == f"/ipns/{name}", "one step")
            weir(api, "name", "resolve", "loop.test", expect=1)
            expect(get(node, "/docs/x.txt", Host="blog.test"), 200, b"x", X_Ipfs_Path="/ipns/blog.test/docs/x.txt")
            expect(get(node, "/old/x.txt?a=1", Host="blog.test"), 302, Location="/docs/x.txt?a=1")
            expect(get(node, "/app/any/route", Host="blog.test"), 200, SITE["index.html"], Content_Security_Policy=None)
            expect(get(node, "/gone", Host="blog.test"), 404, b"lost")
            expect(get(node, f"/ipfs/{site}/old/x.txt"), 404)
            expect(get(node, "/", Host="unknown.test"), 404)
            # A domain that resolves to this machine must not get the operator's rights.
            expect(get(node, "/s", Host="thief.test"), 404)
            expect(get(node, f"/ipfs/{secret}/s", Host="thief.test"), 403)

            watch = Watch()
            watch.attach(api)
            own = weir(api, "name", "publish", site, "--lifetime", "2s")[0]["name"]
            watch.wait_for(lambda _: sum(e["subject"] == own for _, e in watch.events()) >= 2)
            watch.close()
            weir(api, "name", "rm", own)

        with running_node(folder / "node", *options, "--tls-in-front") as (node, _):
            expect(get(node, "/a.css", Host="blog.test"), 200, b"p{}")
            leaf = expect(get(node, f"/ipfs/{site}/docs/x.txt"), 200, b"x").headers["ETag"].strip('"')
            expect(get(node, f"/ipfs/{leaf}"), 200, b"x")
            expect(get(node, f"/ipfs/{secret}/s"), 401)
        with running_node(folder / "node", "--tls-in-front") as (node, _):
            expect(get(node, f"/ipfs/{site}/a.css"), 401)
            expect(get(node, f"/ipns/{name}/a.css"), 401)
        with running_node(folder / "node") as (node, api):
            expect(get(node, f"/ipfs/{site}/a.css", **FROM_A_PAGE), 200, b"p{}")
            expect(get(node, "/a.css", Host="blog.test"), 403)
            weir(api, "routing", "findprovs", site, expect=1)
            weir(api, "name", "key", "rm", "blog")
            check(not weir(api, "name", "ls") and not list((folder / "node/ipns").iterdir()), "the key or its record is left")


def the_dht_carries_public_roots_and_names(folder: pathlib.Path) -> None:
    with running_node(folder / "hub", *SWARM) as (hub, _), \
            running_node(folder / "provider", *SWARM, "--dht", "client") as (provider, provider_api), \
            running_node(folder / "seeker", *SWARM, "--bootstrap", hub.addresses["swarm"][0]) as (seeker, api):
        secret = add(provider_api, folder / "secret", {"s": b"secret"})
        early = add(provider_api, folder / "early", {"a": b"before joining"}, "--public")
        name = weir(provider_api, "name", "publish", early)[0]["name"]
        weir(provider_api, "swarm", "connect", hub.addresses["swarm"][0])
        wait_until(seeker, "the seeker has joined", lambda: api.get("/api/v1/routing")["localPeers"])
        wait_until(seeker, "the early root is announced", lambda: providers(api, early) == [peer_id(provider)])
        late = add(provider_api, folder / "late", {"a": b"after joining"}, "--public")
        wait_until(seeker, "the late root is announced", lambda: providers(api, late) == [peer_id(provider)])
        weir(provider_api, "routing", "provide", secret, expect=1)
        check(providers(api, secret) == [], "a private root was announced")

        route = weir(api, "routing", "findpeer", peer_id(provider))[0]
        check(f"{route['addresses'][0]}/p2p/{route['id']}" == provider.addresses["swarm"][0], route)
        weir(api, "pin", "add", early, "--fetch", "--wait")
        wait_until(seeker, "the name is published", lambda: get(seeker, f"/ipns/{name}/a").body == b"before joining")
        check(weir(provider_api, "name", "publish", late)[0]["peers"] >= 1, "no peer took the record")
        check(weir(api, "name", "resolve", name, "--no-cache")[0]["path"] == f"/ipfs/{late}", "the old record is in force")


def http_routers_give_providers_and_names(folder: pathlib.Path) -> None:
    documents: dict[str, bytes] = {}
    with serving(http_router(documents)) as router, \
            running_node(folder / "provider", "--routers", f"http://{router}") as (provider, provider_api), \
            running_node(folder / "seeker", "--routers", f"http://{router}/", "--ipni", f"http://{router}/ipni") as (_, api):
        root = add(provider_api, folder / "site", SITE, "--public")
        check(providers(api, root) == [], "a 404 is an empty list")
        gateway = {"ID": SOME_PEER, "Addrs": [f"/ip4/127.0.0.1/tcp/{provider.addresses['gateway'].rpartition(':')[2]}/http"]}
        documents[f"/routing/v1/providers/{root}"] = b"not JSON"
        documents[f"/ipni/cid/{root}"] = json.dumps(
            {"MultihashResults": [{"ProviderResults": [{"Metadata": "oBIA", "Provider": gateway}]}]}).encode()
        weir(api, "pin", "add", root, "--fetch", "--wait")
        documents[f"/routing/v1/providers/{root}"] = json.dumps({"Providers": [gateway]}).encode()
        del documents[f"/ipni/cid/{root}"]
        check(providers(api, root) == [SOME_PEER], "the delegated router was not asked")

        published = weir(provider_api, "name", "publish", root)[0]
        name = published["name"]
        check(weir(api, "name", "resolve", name)[0]["path"] == f"/ipfs/{root}", "the name did not arrive")
        other = weir(api, "name", "key", "new", "other")[0]["name"]
        documents[f"/routing/v1/ipns/{other}"] = bytes.fromhex(published["record"])
        weir(api, "name", "resolve", other, expect=1)
        (folder / "record").write_bytes(bytes.fromhex(published["record"]))
        stored = weir(api, "name", "put", name, folder / "record")[0]
        check(stored["peers"] == 1 and not stored["renewed"], stored)


def a_router_is_read_as_it_answers_and_paused_after_429(folder: pathlib.Path) -> None:
    asked: list[str] = []
    finished, refuses = threading.Event(), threading.Event()

    class Handler(http.server.BaseHTTPRequestHandler):
        def do_GET(self) -> None:
            asked.append(self.path)
            self.send_response(429 if refuses.is_set() else 200)
            self.send_header("Retry-After", "600")
            self.send_header("Content-Type", self.headers["Accept"].partition(",")[0])
            self.end_headers()
            if not refuses.is_set():
                self.wfile.write(b"not JSON\n" + json.dumps(record).encode() + b"\n")
                finished.wait(DEADLINE)

        def log_message(self, *_: object) -> None:
            pass

    with serving(http.server.ThreadingHTTPServer(("127.0.0.1", 0), Handler)) as router, \
            running_node(folder / "provider", *SWARM, "--dht", "off") as (provider, provider_api), \
            running_node(folder / "seeker", *SWARM, "--dht", "off", "--routers", f"http://{router}", "--fetch-timeout", "20") as (_, api):
        root = add(provider_api, folder / "site", SITE, "--public")
        record = {"Schema": "peer", "ID": peer_id(provider), "Addrs": provider.addresses["swarm"]}
        try:
            weir(api, "pin", "add", root, "--fetch", "--wait")
        finally:
            finished.set()
        filters = urllib.parse.parse_qs(urllib.parse.urlparse(asked[0]).query)
        check("transport-bitswap" in filters["filter-protocols"][0] and "tcp" in filters["filter-addrs"][0], asked)
        refuses.set()
        for _ in range(3):
            weir(api, "routing", "findprovs", "bafkqaaa", expect=1)
        check(sum("bafkqaaa" in path for path in asked) == 1, f"the router was asked again: {asked}")


if __name__ == "__main__":
    run_tests([names_and_websites_work_without_a_swarm, the_dht_carries_public_roots_and_names,
               http_routers_give_providers_and_names, a_router_is_read_as_it_answers_and_paused_after_429])
