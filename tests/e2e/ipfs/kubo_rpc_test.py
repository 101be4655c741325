#!/usr/bin/env python3
"""Kubo's RPC on --kubo-api, as an HTTP client sees it. tests/interop/ipfs_tools_test.py runs the real programs."""
import email.message
import io
import json
import pathlib
import random
import tarfile
import urllib.error
import urllib.parse
import urllib.request

from support.checks import same
from support.clients.kubo_rpc import EMPTY_FOLDER, KUBO_API, Rpc, multipart
from support.harness import DEADLINE, check, run_tests
from support.ipfs.ipld import RAW, block, car, directory, read_blocks, text
from support.ipfs.peers import wait_until
from support.ipfs.swarm import SwarmNode, swarm_node

HELLO = "Qmf412jQZiuVUtdgnB36FXFX7xg5V6KEbSJ4dpQuhkLyfD"  # "hello world", as Kubo adds it
LARGE = random.Random(1).randbytes(5 * (1 << 20) + 3)


def files_and_pins(rpc: Rpc) -> None:
    same(rpc("add", files={"hello": b"hello world"}), [{"Name": "hello", "Hash": HELLO, "Size": "19"}])
    lines = rpc("add", files={"top": None, "top/empty": None, "top/sub/a b": b"hello world", "top/large": LARGE})
    added = {line["Name"]: line["Hash"] for line in lines}
    same(list(added), ["top/sub/a b", "top/large", "top/empty", "top/sub", "top"])
    same((added["top/empty"], added["top/sub/a b"]), (EMPTY_FOLDER, HELLO))
    root = added["top"]
    same(rpc.raw("cat", f"/ipfs/{root}/large"), LARGE)
    same(rpc.raw("cat", HELLO, root + "/large", offset=6, length=8), b"world" + LARGE[:3])
    same([(link["Name"], link["Type"], link["Size"]) for link in rpc("ls", root)[0]["Objects"][0]["Links"]],
         [("empty", 1, 0), ("large", 2, len(LARGE)), ("sub", 1, 0)])
    with tarfile.open(fileobj=io.BytesIO(rpc.raw("get", root + "/sub"))) as archive:
        same(archive.getnames(), ["sub", "sub/a b"])
    same(rpc("resolve", root + "/sub/a b"), [{"Path": "/ipfs/" + HELLO}])
    same([line["Ref"] for line in rpc("refs", root, format="<linkname>")], ["empty", "large", "sub"])
    below = {line["Ref"] for line in rpc("refs", root, recursive=True, unique=True)}
    same(rpc("dag/stat", root)[0]["UniqueBlocks"], len(below) + 1)

    same({cid: pin["Type"] for cid, pin in rpc("pin/ls")[0]["Keys"].items()},
         dict.fromkeys(below, "indirect") | {root: "recursive", HELLO: "recursive"})
    same(rpc("pin/ls", EMPTY_FOLDER, stream=True)[0]["Type"], "indirect through " + root)
    same(sorted(line["Cid"] for line in rpc("pin/verify", verbose=True) if line["Ok"]), sorted([root, HELLO]))
    same(rpc("pin/update", root, added["top/sub"]), [{"Pins": [root, added["top/sub"]]}])
    same(rpc.refused(500, "pin/rm", root), "not pinned or pinned indirectly")
    same(rpc.refused(500, "pin/ls", root, type="recursive"), f"path '{root}' is not pinned")
    same(rpc.raw("cat", root + "/large", length=4), LARGE[:4])
    same(len(rpc("repo/gc")), len(below) + 1 - 2)
    rpc.refused(500, "cat", root + "/large")
    rpc.refused(500, "pin/add", added["top/large"])
    same(rpc.raw("cat", added["top/sub"] + "/a b"), b"hello world")

    unstored = rpc("add", files={"x": b"only hashed"}, only_hash=True, cid_version=1)[0]["Hash"]
    same(unstored, text(block(RAW, b"only hashed")[0]))
    rpc.refused(500, "block/stat", unstored)
    same([line["Name"] for line in rpc("add", files={"../a": b"1", "b/c": b"2"}, wrap_with_directory=True)],
         ["a", "b/c", "b", ""])


def blocks_and_dags(rpc: Rpc) -> None:
    leaf = block(RAW, b"leaf")
    key = text(leaf[0])
    same(rpc("block/put", files={"": b"leaf"}), [{"Key": key, "Size": 4}])
    same(rpc.raw("block/get", key), b"leaf")
    node = rpc("dag/put", files={"": json.dumps({"a": {"n": 1, "link": {"/": key}}}).encode()})[0]["Cid"]["/"]
    same(rpc("dag/get", node + "/a/n"), [1])
    same(rpc("dag/resolve", node + "/a/n"), [{"Cid": {"/": node}, "RemPath": "a/n"}])
    same(rpc.raw("cat", node + "/a/link"), b"leaf")
    same(read_blocks(rpc.raw("dag/export", node))[1:], [leaf])
    same(rpc("block/rm", key), [{"Hash": key}])
    rpc.refused(500, "block/get", key)

    leaf = block(RAW, b"comes later")
    key, folder = text(leaf[0]), directory({b"leaf": leaf})
    result = rpc("dag/import", files={"": car([folder[0]], [folder])}, stats=True)
    check(key in result[0]["Root"]["PinErrorMsg"] and result[1]["Stats"]["BlockCount"] == 1, f"imported {result}")
    same(rpc("dag/import", files={"": car([leaf[0]], [leaf])}, pin_roots=False), [])
    same(rpc("pin/add", text(folder[0]), name="both"), [{"Pins": [text(folder[0])]}])
    same(rpc("pin/ls", name="both", stream=True), [{"Cid": text(folder[0]), "Name": "both", "Type": "recursive"}])
    check("pinned" in rpc("block/rm", key)[0]["Error"], "a pinned block was removed")


def names(rpc: Rpc) -> None:
    published = rpc("name/publish", HELLO, lifetime="1h30m0s", ttl="1m")[0]
    name = "/ipns/" + published["Name"]
    same(published["Value"], "/ipfs/" + HELLO)
    same(rpc("name/resolve"), [{"Path": "/ipfs/" + HELLO}])
    same(rpc.raw("cat", name), b"hello world")
    record = rpc.raw("name/get", name)
    same(rpc("routing/put", name, files={"": record})[0]["ID"], rpc("id")[0]["ID"])
    rpc.refused(400, "routing/put", name, files={"": b"no record"})
    rpc.refused(400, "name/publish", HELLO, lifetime="soon")


def keys(rpc: Rpc) -> None:
    made = rpc("key/gen", "blog")[0]
    same([key["Name"] for key in rpc("key/ls")[0]["Keys"]], ["self", "blog"])
    same(rpc("key/list", ipns_base="b58mh")[0]["Keys"][0]["Id"], rpc("id")[0]["ID"])
    same(rpc("id", peerid_base="k")[0]["ID"], rpc("key/list")[0]["Keys"][0]["Id"])
    exported = {form: rpc.raw("key/export", "blog", format=form) for form in ("libp2p-protobuf-cleartext", "pem-pkcs8-cleartext")}
    rpc.refused(500, "key/rm", "blog", "unknown")
    for form, secret in exported.items():
        same(rpc("key/rm", "blog"), [{"Keys": [made]}])
        same(rpc("key/import", "blog", files={"": secret}, format=form), [made])
    same(rpc("name/publish", HELLO + "/none", key="blog", resolve=True)[0]["Name"], made["Id"])
    rpc.refused(400, "key/import", "other", files={"": b"no key"})
    rpc.refused(400, "key/gen", "other", type="rsa")
    rpc.refused(400, "key/gen", "other", ipns_base="nonsense")
    rpc.refused(400, "key/export", "self")
    same(len(rpc("key/ls")[0]["Keys"]), 2)


def files_stat(rpc: Rpc) -> None:
    same(rpc("files/stat", "/ipfs/" + HELLO), [{"Hash": HELLO, "Size": 11, "CumulativeSize": 19, "Blocks": 0, "Type": "file"}])
    top = rpc("add", files={"top": None, "top/a": b"hello world"})[-1]
    same(rpc("files/stat", "/ipfs/" + top["Hash"]),
         [{"Hash": top["Hash"], "Size": 0, "CumulativeSize": int(top["Size"]), "Blocks": 1, "Type": "directory"}])
    rpc.refused(500, "files/stat", "/")
    rpc.refused(400, "files/stat", "/ipfs/" + HELLO, with_local=True)


def bad_requests(rpc: Rpc) -> None:
    rpc.refused(404, "files/ls")
    rpc.refused(404, "refs/local")
    rpc.refused(405, "version", method="GET")
    rpc.refused(400, "version", encoding="xml")
    same(rpc.raw("cat", "bafkqac3imvwgy3zao5xxe3de", encoding="xml"), b"hello world")
    rpc.refused(400, "cat")
    rpc.refused(400, "cat", "nonsense")
    rpc.refused(400, "cat", HELLO, offset=-1)
    rpc.refused(400, "add")
    rpc.refused(400, "add", files=multipart({"cut": b"short"})[:-10])
    rpc.refused(400, "add", files={"a": b""}, chunker="nonsense")
    rpc.refused(400, "dag/put", files={"": b"{"})
    rpc.refused(413, "block/put", files={"": bytes((2 << 20) + 1)})


def access_rules(node: SwarmNode) -> None:
    Rpc(node, Origin="https://other.example").refused(403, "version")
    Rpc(node, Host="other.example").refused(403, "version")
    Rpc(node, Authorization="Bearer weir_wrong").refused(401, "version")
    user = Rpc(node, Authorization="Bearer " + node.api.post("/api/v1/tokens", {"name": "user"})["token"])
    for command in ("config/show", "repo/stat", "swarm/peers", "key/ls"):
        user.refused(403, command)
    user.refused(403, "key/export", "blog")
    same(sorted(user("stats/bw")[0]), ["RateIn", "RateOut", "TotalIn", "TotalOut"])
    secret = node.api.upload("secret", {"": b"private bytes"})["cid"]
    same(Rpc(node).raw("cat", secret), b"private bytes")
    bait = user("dag/put", files={"": json.dumps({"x": {"/": secret}}).encode()})[0]["Cid"]["/"]
    for command, path in (("cat", secret), ("cat", bait + "/x"), ("dag/export", bait), ("pin/add", secret),
                          ("pin/add", bait), ("pin/rm", HELLO), ("files/stat", "/ipfs/" + secret), ("files/stat", f"/ipfs/{bait}/x")):
        user.refused(500, command, path)
    same(user.raw("cat", HELLO), b"hello world")
    own = user("add", files={"own": b"the user's"})[0]["Hash"]
    same(list(user("pin/ls")[0]["Keys"]), [own])


def commands_on_one_node(folder: pathlib.Path) -> None:
    with swarm_node(folder / "node", *KUBO_API, swarm=False) as node:
        rpc = Rpc(node)
        files_and_pins(rpc)
        blocks_and_dags(rpc)
        names(rpc)
        keys(rpc)
        files_stat(rpc)
        bad_requests(rpc)
        same(node.api.get("/api/v1/contents")["items"], [])  # so no deals
        access_rules(node)
        same(rpc("config/show")[0]["Identity"]["PeerID"], rpc("id")[0]["ID"])
        sizes = rpc("repo/stat")[0]
        check(sizes["NumObjects"] > 0 and sizes["StorageMax"] > sizes["RepoSize"], f"the repository is {sizes}")


def peers_get_what_was_added(folder: pathlib.Path) -> None:
    with swarm_node(folder / "a", *KUBO_API) as first, swarm_node(folder / "b", *KUBO_API) as second:
        a, b = Rpc(first), Rpc(second)
        peer = a("id")[0]
        same(b("swarm/connect", peer["Addresses"][0]), [{"Strings": [f"connect {peer['ID']} success"]}])
        same([each["Peer"] for each in b("swarm/peers")[0]["Peers"]], [peer["ID"]])
        pinned = a("add", files={"large": LARGE[:600_000]})[0]["Hash"]
        unpinned = a("add", files={"other": LARGE[-600_000:]}, pin=False)[0]["Hash"]
        b.refused(500, "cat", unpinned, offline=True)
        same(b.raw("cat", unpinned), LARGE[-600_000:])
        same(b("pin/add", pinned, progress=True)[-1], {"Pins": [pinned]})
        same(b.raw("cat", pinned, offline=True), LARGE[:600_000])
        for node in (first, second):
            wait_until(node.process, "the peer has joined", lambda api=node.api: api.get("/api/v1/routing")["localPeers"])
        wait_until(first.process, "the root is announced",
                   lambda: [event["Responses"][0]["ID"] for event in b("routing/findprovs", pinned)].count(peer["ID"]) == 1)
        same(a("routing/provide", pinned), [])
        a.refused(500, "routing/provide", first.api.upload("secret", {"": b"private bytes"})["cid"])
        [found] = b("routing/findpeer", peer["ID"])
        same((found["Type"], found["Responses"][0]["ID"]), (2, peer["ID"]))
        b.refused(400, "routing/findpeer", peer["ID"], offline=True)
        name = a("name/publish", pinned, offline=True, allow_offline=True)[0]["Name"]
        same(a("name/resolve", name, offline=True), [{"Path": "/ipfs/" + pinned}])
        b("swarm/peering/add", peer["Addresses"][0])
        same([each["ID"] for each in b("swarm/peering/ls")[0]["Peers"]], [peer["ID"]])


def allowed_pages_may_call(folder: pathlib.Path) -> None:
    page = "https://app.example"
    with swarm_node(folder / "node", *KUBO_API, "--kubo-origins", page, swarm=False) as node:
        def headers_of(method: str, command: str) -> email.message.Message:
            request = urllib.request.Request(f"{Rpc(node).base}/api/v0/{command}", None,
                                             {"Origin": page, "Sec-Fetch-Site": "cross-site"}, method=method)
            with urllib.request.urlopen(request, timeout=DEADLINE) as response:
                return response.headers

        same(headers_of("OPTIONS", "add")["Access-Control-Allow-Methods"], "POST")
        headers = headers_of("POST", "version?colour=red")
        same((headers["Access-Control-Allow-Origin"], headers["Warning"]), (page, '299 weir "Ignored options: colour"'))
        Rpc(node, Origin=page + ":8443").refused(403, "version")
        Rpc(node)("key/gen", "blog")
        Rpc(node, Origin=page).refused(403, "key/export", "blog")


if __name__ == "__main__":
    run_tests([commands_on_one_node, peers_get_what_was_added, allowed_pages_may_call])
