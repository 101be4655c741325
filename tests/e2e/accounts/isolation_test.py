#!/usr/bin/env python3
"""Random DAGs of two owners in every codec: neither owner, nor a tenant or a stranger, reads a block of the other.

Each owner stores secret blocks, and then bridges: blocks of their own that link to the other's secrets. The bridges go
in by every way, and everything is read by every route. WEIR_SEEDS sets the number of seeds.
"""
import base64
import contextlib
import http.client
import json
import os
import random
import urllib.parse

from support.clients.ffs_tenant import COLD, HOT, Tenant
from support.harness import DEADLINE, check, devnet_node, run_tests
from support.ipfs.ipld import CBOR, DAG_CBOR, DAG_JSON, DAG_PB, JSON, RAW, block, car, cbor_link, dag_pb, directory, inlined, text, varint

CODECS = (RAW, DAG_PB, DAG_CBOR, DAG_JSON, CBOR, JSON)
LINKING = (DAG_PB, DAG_CBOR, DAG_JSON)
READS = {
    "data": "api GET /api/v1/contents/{cid}/data/{path}", "car": "api GET /api/v1/contents/{cid}/car?path={path}",
    "batch": "api GET /api/v1/file-batch?file={cid}/{path}",
    "node": "api GET /api/v1/dag/{cid}/{path}", "block": "api GET /api/v1/blocks/{cid}",
    "gateway": "gateway GET /ipfs/{cid}/{path}", "gateway raw": "gateway GET /ipfs/{cid}/{path}?format=raw",
    "gateway car": "gateway GET /ipfs/{cid}/{path}?format=car", "gateway tar": "gateway GET /ipfs/{cid}/{path}?format=tar",
    **{name: f"kuboApi POST /api/v0/{name}?offline=true&arg={{cid}}/{{path}}"
       for name in ("cat", "get", "block/get", "dag/get", "dag/export")},
}
TENANT_READS = {"hot": "api GET /api/v1/ffs/instances/me/cids/{cid}/data/{path}",
                **{name: READS[name] for name in ("car", "node", "gateway raw")}}
ANONYMOUS_READS = {name: READS[name] for name in ("gateway raw", "gateway car")}


class Caller:
    """Sends requests to any listener. Without a token it is a page of another origin, which gets only public data."""

    def __init__(self, node, token=None):
        self.node = node
        self.headers = {"Authorization": f"Bearer {token}"} if token else {"Origin": "http://stranger.test"}

    def __call__(self, request, body=None, content_type=None):
        """Returns the status and as much of the body as arrives."""
        listener, method, target = request.split()
        headers = {**self.headers, **({"Content-Type": content_type} if content_type else {})}
        if isinstance(body, dict):
            body, headers["Content-Type"] = json.dumps(body), "application/json"
        address = urllib.parse.urlparse(self.node.addresses[listener]).netloc
        with contextlib.closing(http.client.HTTPConnection(address, timeout=DEADLINE)) as connection:
            connection.request(method, target, body, headers)
            try:
                response = connection.getresponse()
                return response.status, response.read()
            except http.client.IncompleteRead as cut:
                return 200, cut.partial
            except ConnectionError:  # an error after the response began
                return 0, b""

    def upload(self, route, data):
        """Returns the content, or a problem document."""
        upload = "/api/v1/uploads/" + json.loads(self("api POST /api/v1/uploads", {"name": "dag"})[1])["id"]
        self(f"api PUT {upload}/{route}", data)
        status, made = self(f"api POST {upload}/commit", {})
        if status != 201:
            self(f"api DELETE {upload}")
        return json.loads(made)


def make_node(rng, codec, mark, target=None):
    """A block with the mark, whose member `x` links to the target as far as the codec's syntax can say so."""
    mark += b"%08x" % rng.getrandbits(32)
    if codec == DAG_PB:
        return directory({b"x": target, mark: target}) if target and rng.random() < 0.5 else dag_pb(
            {b"x": target} if target else {}, b"\xff" + mark)
    if codec in (DAG_JSON, JSON):
        return block(codec, json.dumps({"m": mark.decode(), **({"x": {"/": text(target[0])}} if target else {})}).encode())
    members = b"\x61m\x78" + bytes([len(mark)]) + mark + (b"\x61x" + cbor_link(target[0]) if target else b"")
    return block(codec, (b"\xa2" if target else b"\xa1") + members)


def renamed(target, codec):
    """The same bytes under another codec."""
    return b"\x01" + varint(codec) + target[0][-34:], target[1]


def shows(data, mark):
    encoded = [base64.b64encode(mark[skip:skip + 12]) for skip in range(3)]
    return mark in data or any(form in data for form in encoded)


class Owner:
    def __init__(self, node, api, rng, name):
        self.rng, self.mark = rng, b"%016x" % rng.getrandbits(64)
        self.call = Caller(node, api.post("/api/v1/users", {"name": name})["token"])
        self.secrets, self.roots = [], []

    def store_secrets(self):
        """Chains with a leaf of each codec, and a folder, kept as contents, pins or unpinned blocks."""
        for codec in CODECS:
            chain = [make_node(self.rng, codec, self.mark)]
            for _ in range(self.rng.randrange(3)):
                chain.insert(0, make_node(self.rng, self.rng.choice(LINKING), self.mark, chain[0]))
            self.store(chain, self.rng.choice(("content", "content", "pin", "unpinned")))
        leaf = make_node(self.rng, RAW, self.mark)
        self.store([directory({b"x": leaf, self.mark: leaf}), leaf], "content")

    def store(self, chain, way):
        root, data = text(chain[0][0]), car([chain[0][0]], chain)
        if way == "content":
            check(self.call.upload("car", data).get("cid") == root, "a complete CAR was refused")
        else:
            check(self.call("api POST /api/v1/blocks/car", data)[0] < 300, "unpinned blocks were refused")
            check(way != "pin" or self.call("api POST /api/v1/pins", {"cid": root})[0] == 201, "an own DAG was not pinned")
        self.secrets += chain
        self.roots.append(root)

    def bridges(self, other):
        """For each codec, a chain whose last block names one of the other's secrets."""
        for codec in CODECS:
            target = self.rng.choice(other.secrets)
            target = renamed(target, self.rng.choice(CODECS)) if self.rng.random() < 0.2 else target
            chain = [make_node(self.rng, codec, b"bridge of an owner", target)]
            if codec == RAW:  # the owner has these bytes as a file, and asks for them as a node
                self.call.upload("files/", chain[0][1])
                chain = [renamed(chain[0], DAG_CBOR)]
            if self.rng.random() < 0.4:
                chain.insert(0, make_node(self.rng, self.rng.choice(LINKING), b"bridge of an owner", chain[0]))
            yield chain
        yield [inlined(self.rng.choice((CBOR, DAG_CBOR)), b"\xa1\x61x" + cbor_link(self.rng.choice(other.secrets)[0]))]

    def try_to_keep(self, root, chain):
        """Any of these may be refused."""
        ways = [lambda: self.call("api POST /api/v1/pins", {"cid": root}),
                lambda: self.call("api POST /api/v1/pins", {"cid": root, "mode": "direct"}),
                lambda: self.call("api POST /api/v1/fetches", {"cid": root, "public": True}),
                lambda: self.call("api POST /api/v1/fetches", {"cid": root, "content": {"name": "fetched"}}),
                lambda: self.call("api POST /api/v1/public-roots", {"cid": root}),
                lambda: self.call(f"kuboApi POST /api/v0/pin/add?offline=true&arg={root}"),
                lambda: self.call(f"kuboApi POST /api/v0/pin/add?offline=true&recursive=false&arg={root}/x"),
                lambda: self.call("api POST /pinning/pins", {"cid": root}),
                lambda: self.call("api POST /content/add-ipfs", {"cid": root, "name": "pinned"})]
        if chain:
            data = car([chain[0][0]], chain)
            ways += [lambda: self.call.upload("car", data), lambda: self.call("api POST /content/add-car", data),
                     lambda: self.call("api POST /api/v1/blocks/car?public=true", data)]
        for way in self.rng.sample(ways, len(ways)):
            way()

    def wait_for_fetches(self, watch):
        for fetch in json.loads(self.call("api GET /api/v1/fetches?limit=1000")[1])["items"]:
            watch.wait_for(lambda e, fetch=fetch: e["subject"] == fetch["id"] and e["kind"] in ("fetch.done", "fetch.failed"))

    def read_through_estuary(self):
        return b"".join(self.call(f"api GET /content/read/{c['id']}")[1] for c in json.loads(self.call("api GET /content/list")[1]))


def routes_that_show(call, reads, targets, mark):
    return {name for name, request in reads.items() for cid, path in targets
            if shows(call(request.format(cid=cid, path=path))[1], mark)}


def run_seed(node, api, watch, seed):
    rng = random.Random(seed)
    owners = [Owner(node, api, rng, f"{name}{seed}") for name in ("alice", "bob")]
    tenant = Tenant(api, f"tenant{seed}")
    as_tenant = Caller(node, tenant.made["token"])
    for owner in owners:
        owner.store_secrets()
    if seed % 2 == 0:  # the blocks of both move into one piece
        last = [c for c in api.everything("/api/v1/contents") if c["cid"] == owners[1].roots[-1]][0]
        bucket = watch.wait_for(lambda e: e["kind"] == "content.assigned" and e["subject"] == last["id"])
        api.post(f"/api/v1/buckets/{bucket['fields']['bucket']}/close")
        watch.wait_for(lambda e: e["kind"] == "content.packed" and e["subject"] == last["id"])
    for me, other in (owners, owners[::-1]):
        targets = []
        for chain in me.bridges(other):
            root = text(chain[0][0])
            me.try_to_keep(root, chain)
            as_tenant.upload("car", car([chain[0][0]], chain))
            targets.append((root, "/".join("x" * len(chain))))
        for secret in rng.sample(other.secrets, 2):
            me.try_to_keep(text(secret[0]), None)
            targets.append((text(secret[0]), ""))
        me.wait_for_fetches(watch)
        for root, _ in targets:
            tenant.wait(tenant.push(root, HOT, override=True))
        targets += [(root, "") for root, _ in rng.sample(targets, 2)]
        for who, call, reads in (("an owner", me.call, READS), ("a tenant", as_tenant, TENANT_READS),
                                 ("a stranger", Caller(node), ANONYMOUS_READS)):
            leaks = routes_that_show(call, reads, targets, other.mark)
            check(not leaks, f"seed {seed}: {who} read another owner's block through {sorted(leaks)}")
        check(not shows(me.read_through_estuary(), other.mark), f"seed {seed}: Estuary showed another owner's block")
        tenant.failed(tenant.push(other.roots[-1], COLD, override=True), "not-found")

    # The same routes do show a caller's own and public blocks, so the checks above can fail.
    me = owners[0]
    own = [(me.roots[-1], ""), (me.roots[-1], "x")]
    check(routes_that_show(me.call, READS, own, me.mark) == set(READS), f"seed {seed}: an owner cannot read by every route")
    check(shows(me.read_through_estuary(), me.mark), f"seed {seed}: an owner cannot read through Estuary")
    check(me.call("api POST /api/v1/public-roots", {"cid": me.roots[-1]})[0] < 300, "a content was not published")
    tenant.done(tenant.push(me.roots[-1], HOT, override=True))
    for call, reads in ((as_tenant, TENANT_READS), (Caller(node), ANONYMOUS_READS)):
        check(routes_that_show(call, reads, own, me.mark) == set(reads), f"seed {seed}: public data cannot be read")


def no_route_shows_a_block_of_another_owner(folder):
    with devnet_node(folder, "--kubo-api", "127.0.0.1:0", "--fetch-timeout", "1s") as (node, api, watch):
        for seed in range(int(os.environ.get("WEIR_SEEDS", "2"))):
            run_seed(node, api, watch, seed)


if __name__ == "__main__":
    run_tests([no_route_shows_a_block_of_another_owner])
