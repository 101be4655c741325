#!/usr/bin/env python3
"""Helia, the JavaScript IPFS node, fetches a public folder from a Weir node on loopback."""
import filecmp
import pathlib
import random
import shutil
import subprocess
import sys

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parent.parent / "e2e"))
from support.harness import DEADLINE, ROOT, Skipped, check, run_tests, same_trees, test_tree, write_tree
from support.ipfs.swarm import swarm_node

SOURCE = ROOT / "tests/interop/helia"
PLACE = ROOT / "build/interop/helia"


def helia_program() -> pathlib.Path:
    if not shutil.which("npm"):
        raise Skipped("there is no Node here")
    PLACE.mkdir(parents=True, exist_ok=True)
    installed = PLACE / "installed.json"
    if not installed.exists() or not filecmp.cmp(SOURCE / "package.json", installed):
        shutil.copy(SOURCE / "package.json", PLACE)
        done = subprocess.run(["npm", "install", "--ignore-scripts", "--legacy-peer-deps", "--no-audit", "--no-fund"],
                              cwd=PLACE, capture_output=True, text=True, check=False)
        if done.returncode != 0:
            raise Skipped(f"Helia cannot be installed: {done.stderr.strip()[-200:]}")
        shutil.copy(SOURCE / "package.json", installed)
    return pathlib.Path(shutil.copy(SOURCE / "fetch.mjs", PLACE))


def helia_fetches_a_public_folder(folder: pathlib.Path, listen: str = "/ip4/127.0.0.1/tcp/0") -> None:
    program = helia_program()
    write_tree(folder / "ours", {**test_tree(3, size=2000), "large.bin": random.Random(3).randbytes(3_500_000)})
    with swarm_node(folder / "node", "--swarm", listen, swarm=False) as node:
        root = node("add", folder / "ours", "--public")[0]["cid"]
        done = subprocess.run(["node", program, node.address, root, folder / "fetched"], capture_output=True, text=True,
                              timeout=DEADLINE, check=False)
    check(done.returncode == 0, f"Helia failed: {done.stderr}")
    check(same_trees(folder / "ours", folder / "fetched"), "Helia received other files")


def helia_fetches_over_websocket(folder: pathlib.Path) -> None:
    helia_fetches_a_public_folder(folder, "/ip4/127.0.0.1/tcp/0/ws")


run_tests([helia_fetches_a_public_folder, helia_fetches_over_websocket])
