#!/usr/bin/env python3
"""`weir store import-kubo` with a repository that Kubo wrote. KUBO_BINARY names the program to use."""
import pathlib
import random
import sys

from gobuild import ROOT
from kubo_daemon import kubo

sys.path.insert(0, str(ROOT / "tests/e2e"))
from support.checks import same  # noqa: E402
from support.clients.gateway import get  # noqa: E402
from support.clients.kubo_rpc import EMPTY_FOLDER, KUBO_API, Rpc  # noqa: E402
from support.harness import check, run_tests, same_trees, write_tree  # noqa: E402
from support.ipfs.swarm import swarm_node  # noqa: E402


def contents_of(folder: pathlib.Path) -> dict[pathlib.Path, bytes]:
    return {path: path.read_bytes() for path in folder.rglob("*") if path.is_file()}


def blocks_pins_and_keys_arrive(folder: pathlib.Path) -> None:
    write_tree(folder / "tree", {"a": b"hello", "sub/large": random.Random(1).randbytes(3 << 20)})
    write_tree(folder, {"unpinned": b"unpinned", "direct": b"direct", "in-files": b"in files", "blake3": b"blake3"})
    with swarm_node(folder / "node", *KUBO_API, swarm=False) as node:
        with kubo(folder / "kubo") as ipfs:
            root = ipfs("add", "-r", "-Q", "--pin-name=tree", folder / "tree")
            blake3 = ipfs("add", "-r", "-Q", "--hash=blake3", folder / "tree")
            unpinned, direct = (ipfs("add", "-Q", "--pin=false", folder / name) for name in ("unpinned", "direct"))
            ipfs("pin", "add", "--recursive=false", direct)
            ipfs("files", "write", "--create", "/note", folder / "in-files")
            files, name = ipfs("files", "stat", "--hash", "/"), ipfs("key", "gen", "blog")
            ipfs("files", "flush")
            node("store", "import-kubo", ipfs.folder, expect=1)
        (ipfs.folder / "swarm.key").touch()
        node("store", "import-kubo", ipfs.folder, "--public", expect=1)
        (ipfs.folder / "swarm.key").unlink()
        write_tree(ipfs.folder, {"denylists/take down.deny": b"# more than one part\n" * 20_000 + f"/ipfs/{direct}\n".encode()})
        before = contents_of(ipfs.folder)
        node("store", "import-kubo", ipfs.folder, "--token", node.api.post("/api/v1/tokens", {"name": "user"})["token"], expect=1)
        stored = node.api.get("/api/v1/store")
        same(stored["loose"]["blocks"] + stored["packed"]["blocks"], 0)
        for options in ((), ("--public",)):
            [report] = node("store", "import-kubo", ipfs.folder, *options)
            same((report["keys"], report["leftOut"]), (2, 0))
            same(len(node("public", "ls")), report["pins"] if options else 0)
        same([get(node.process, f"/ipfs/{cid}").status for cid in (direct, unpinned)], [410, 200])
        check(contents_of(ipfs.folder) == before, "the repository was changed")
        same({pin["cid"]: (pin["mode"], pin["name"]) for pin in node("pin", "ls") if pin["cid"] != EMPTY_FOLDER},
             {root: ("recursive", "tree"), blake3: ("recursive", ""), direct: ("direct", ""), files: ("recursive", "Kubo's files")})
        keys = {key["Name"]: key["Id"] for key in Rpc(node)("key/ls", ipns_base="b58mh")[0]["Keys"]}
        same(keys["kubo-self"], ipfs.id)
        same(node("name", "publish", root, "--key", "blog")[0]["name"], name)
        same(Rpc(node).raw("cat", unpinned), b"unpinned")
        node("store", "gc")
        for cid in (root, blake3):
            node("get", cid, "-o", folder / cid)
            check(same_trees(folder / "tree", folder / cid), "the copy differs")

        ipfs("key", "gen", "--type=rsa", "old")
        ipfs("block", "put", "--mhtype=blake3", "--mhlen=64", "--pin", folder / "blake3")
        same(node("store", "import-kubo", ipfs.folder, expect=1)[0]["leftOut"], 3)  # the key, the block and its pin


if __name__ == "__main__":
    run_tests([blocks_pins_and_keys_arrive])
