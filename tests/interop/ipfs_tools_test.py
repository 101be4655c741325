#!/usr/bin/env python3
"""Kubo's command line and ipfs-cluster-service as clients of Weir."""
import json
import pathlib
import random
import socket
import subprocess
import sys
import urllib.parse
import urllib.request

from gobuild import ROOT, run
from installed import cluster_binary, kubo_binary
from isolation import UNSHARE, enable_loopback, require_namespaces
from kubo_daemon import TIMEOUT, Kubo, await_network, kubo

sys.path.insert(0, str(ROOT / "tests/e2e"))
from support.checks import same  # noqa: E402
from support.clients.kubo_rpc import EMPTY_FOLDER, KUBO_API, Rpc, multipart  # noqa: E402
from support.harness import check, run_tests, same_trees, write_tree  # noqa: E402
from support.ipfs.swarm import SwarmNode, swarm_node  # noqa: E402

FILES = {"a b.txt": b"hello", "sub/empty": b"", "sub/deep/large": random.Random(1).randbytes(3 << 20), "ü+%": b"x"}


def rpc_address(node: SwarmNode) -> str:
    return f"/ip4/127.0.0.1/tcp/{urllib.parse.urlparse(node.process.addresses['kuboApi']).port}"


def the_command_line_prints_what_it_prints_with_kubo(folder: pathlib.Path) -> None:
    tree = folder / "tree"
    write_tree(tree, FILES)
    (tree / "link").symlink_to("a b.txt")
    (tree / "nothing").mkdir()
    with kubo(folder / "kubo") as ipfs, swarm_node(folder / "node", *KUBO_API) as node:
        client = Kubo(folder / "client")  # has no repository, so it cannot run a command by itself

        def weir(*arguments: object) -> str:
            return client("--api", rpc_address(node), *arguments)

        def both(*arguments: object, any_order: bool = False) -> str:
            ours, theirs = weir(*arguments), ipfs(*arguments)
            arrange = sorted if any_order else list
            check(arrange(ours.splitlines()) == arrange(theirs.splitlines()),
                  f"ipfs {arguments} printed\n{ours[:2000]}\nbut with Kubo\n{theirs[:2000]}")
            return ours

        ipfs("pin", "rm", EMPTY_FOLDER)  # from `ipfs init`
        root = both("add", "-r", "--progress=false", tree).split()[-2]
        for options in (["--cid-version=1"], ["-w", "--trickle", "--chunker=size-65536"], ["--hash=blake2b-256"],
                        ["--hash=blake3"], ["--inline", "--raw-leaves"], ["--preserve-mode", "--preserve-mtime"]):
            both("ls", "--long", both("add", "-r", "-Q", "--pin=false", *options, tree))
        same(weir("add", "-Q", "--progress", tree / "sub/deep/large"), ipfs("add", "-Q", tree / "sub/deep/large"))
        same(both("cat", root + "/a b.txt"), "hello")
        for command in (["ls"], ["ls", "-s"], ["refs", "-r", "-e"], ["refs", "-ru", "--max-depth=2"], ["resolve"],
                        ["dag", "get"], ["dag", "stat", "--progress=false"], ["block", "stat"], ["pin", "ls"],
                        ["pin", "rm"], ["pin", "add"]):
            both(*command, root)
        for path in ("", "/a b.txt", "/link", "/sub/deep/large"):
            both("files", "stat", f"/ipfs/{root}{path}")
        both("pin", "ls", any_order=True)
        both("pin", "verify", "--verbose", any_order=True)
        weir("get", root, "-o", folder / "copy")
        check(same_trees(tree, folder / "copy") and (folder / "copy/link").is_symlink(), "the copy differs")

        (folder / "node.json").write_text(json.dumps({"z": [1, 2.5, None], "tree": {"/": root}}))
        node_cid = both("dag", "put", "--pin", folder / "node.json")
        both("dag", "put", "--store-codec=dag-json", folder / "node.json")
        both("block", "put", folder / "node.json")
        for path in ("", "/z/1", "/tree/sub"):
            both("dag", "get", node_cid + path)
            both("dag", "resolve", node_cid + path)
        exported = Rpc(node).raw("dag/export", node_cid)
        with urllib.request.urlopen(f"http://127.0.0.1:{(ipfs.folder / 'api').read_text().split('/')[-1]}"
                                    f"/api/v0/dag/export?arg={node_cid}", b"", TIMEOUT) as response:
            check(exported == response.read(), "the CARs differ")
        (folder / "dag.car").write_bytes(exported)
        both("dag", "import", "--stats", folder / "dag.car")

        name = weir("name", "publish", "-Q", "--lifetime=1h", root)
        same(weir("name", "resolve", name), "/ipfs/" + root)
        same(weir("cat", f"/ipns/{name}/a b.txt"), "hello")
        (folder / "record").write_bytes(Rpc(node).raw("name/get", name))
        same(weir("routing", "put", "/ipns/" + name, folder / "record"), weir("id", "-f=<id>"))

        ipfs("key", "gen", "moved")
        for form in ("libp2p-protobuf-cleartext", "pem-pkcs8-cleartext"):
            ipfs("key", "export", "moved", "-f", form, "-o", folder / form)
            check(f"{weir('key', 'import', 'moved', '-f', form, folder / form)} moved" in ipfs("key", "ls", "-l"), "another key")
            same(Rpc(node).raw("key/export", "moved", format=form), (folder / form).read_bytes())
            same(weir("key", "rm", "moved"), "moved")

        # Over bitswap: Kubo gets what was added to Weir, and Weir pins what only Kubo has.
        same(weir("swarm", "connect", ipfs.address), f"connect {ipfs.id} success")
        check(ipfs.id in weir("swarm", "peers"), "Kubo is not listed as a peer")
        write_tree(folder, {"ours": b"added to Weir", "theirs": b"added to Kubo"})
        same(ipfs("cat", weir("add", "-Q", folder / "ours")), "added to Weir")
        theirs = ipfs("add", "-Q", folder / "theirs", "--hash=blake3")
        same(weir("pin", "add", "--progress", theirs), f"pinned {theirs} recursively")


def kubo_pins_remotely(folder: pathlib.Path) -> None:
    write_tree(folder / "tree", FILES)
    with kubo(folder / "kubo") as ipfs, swarm_node(folder / "node", "--private-origins") as node:
        token = node.api.post("/api/v1/tokens", {"name": "laptop"})["token"]
        ipfs("pin", "remote", "service", "add", "weir", node.api.base + "/pinning", token)
        root = ipfs("add", "-r", "-Q", folder / "tree")
        check("pinned" in ipfs("pin", "remote", "add", "--service=weir", "--name=tree", root), "it is not pinned")
        same(ipfs("pin", "remote", "ls", "--service=weir").split(), [root, "pinned", "tree"])
        check("0/0/1/0" in ipfs("pin", "remote", "service", "ls", "--stat"), "the counts are wrong")
        content = node.api.get("/api/v1/contents")["items"][0]
        same((content["cid"], content["name"], content["use"]), (root, "tree", "promise"))
        ipfs("pin", "remote", "rm", "--service=weir", "--name=tree")
        same(ipfs("pin", "remote", "ls", "--service=weir"), "")
        same(node.api.get("/api/v1/contents/" + content["id"])["state"], "removed")


def free_port() -> int:
    with socket.socket() as probe:
        probe.bind(("127.0.0.1", 0))
        return probe.getsockname()[1]


def configure_cluster(program: str, folder: pathlib.Path, daemon: str) -> str:
    """Returns the URL of the REST API. The peer listens on loopback only, and looks for no others."""
    run(program, "--config", folder, "init", "--consensus", "crdt")
    config, port, any_port = json.loads((folder / "service.json").read_text()), free_port(), "/ip4/127.0.0.1/tcp/0"
    config["cluster"].update(listen_multiaddress=[any_port], mdns_interval="0", enable_relay_hop=False)
    config["api"]["restapi"].update(http_listen_multiaddress=f"/ip4/127.0.0.1/tcp/{port}")
    config["api"]["ipfsproxy"].update(listen_multiaddress=any_port, node_multiaddress=daemon)
    config["api"]["pinsvcapi"].update(http_listen_multiaddress=any_port)
    config["ipfs_connector"]["ipfshttp"].update(node_multiaddress=daemon)
    (folder / "service.json").write_text(json.dumps(config))
    return f"http://127.0.0.1:{port}"


def ipfs_cluster_uses_weir_as_its_daemon(folder: pathlib.Path) -> None:
    """ipfs-cluster always searches the local network for a router, so it runs in a namespace with only loopback."""
    program = cluster_binary()
    kubo_binary()  # It may have to be installed, which needs the network.
    require_namespaces()
    done = subprocess.run([*UNSHARE, sys.executable, __file__, "--cluster", program, folder], check=False)
    check(done.returncode == 0, "the cluster test failed")


def drive_cluster(program: str, folder: pathlib.Path) -> None:
    with kubo(folder / "kubo") as ipfs, swarm_node(folder / "node", *KUBO_API) as node:
        rest, rpc, log = configure_cluster(program, folder / "cluster", rpc_address(node)), Rpc(node), folder / "log"

        def cluster(method: str, path: str, body: bytes | None = None) -> list[dict]:
            request = urllib.request.Request(rest + path, body, {"Content-Type": "multipart/form-data; boundary=edge"},
                                             method=method)
            with urllib.request.urlopen(request, timeout=TIMEOUT) as response:
                return [json.loads(line) for line in response.read().splitlines()]

        def statuses() -> dict[str, str]:
            return {pin["cid"]: peer["status"] for pin in cluster("GET", "/pins") for peer in pin["peer_map"].values()}

        with log.open("wb") as output, subprocess.Popen([program, "--config", folder / "cluster", "daemon"],
                                                        stdout=output, stderr=output) as service:
            try:
                await_network(lambda: service.poll() is not None or "is READY" in log.read_text(), "the cluster is ready")
                check(service.poll() is None, f"ipfs-cluster-service ended: {log.read_text()}")
                same(cluster("GET", "/id")[0]["ipfs"]["id"], rpc("id")[0]["ID"])
                await_network(lambda: cluster("GET", "/monitor/metrics/freespace")[0], "it knows the free space")
                large = FILES["sub/deep/large"]
                added = cluster("POST", "/add?cid-version=1", multipart({"large": large}))[-1]["cid"]
                write_tree(folder, {"theirs": b"added to Kubo"})
                fetched = ipfs("add", "-Q", folder / "theirs")
                cluster("POST", f"/pins/{fetched}?origins={ipfs.address}")
                await_network(lambda: statuses() == {added: "pinned", fetched: "pinned"}, "both are pinned")
                same(rpc.raw("cat", added, fetched, offline=True), large + b"added to Kubo")
                cluster("DELETE", "/pins/" + added)
                await_network(lambda: list(rpc("pin/ls", type="recursive")[0]["Keys"]) == [fetched], "one is unpinned")
                collected = next(iter(cluster("POST", "/ipfs/gc")[0]["peer_map"].values()))
                check(len(collected["keys"]) > 12 and not collected.get("error"), f"collected {collected}")
                rpc.refused(500, "cat", added, offline=True)
            finally:
                service.kill()


if __name__ == "__main__" and sys.argv[1:2] == ["--cluster"]:
    enable_loopback()
    drive_cluster(sys.argv[2], pathlib.Path(sys.argv[3]))
elif __name__ == "__main__":
    run_tests([the_command_line_prints_what_it_prints_with_kubo, kubo_pins_remotely,
               ipfs_cluster_uses_weir_as_its_daemon])
