#!/usr/bin/env python3
"""The node against a real Kubo, in a network namespace that has only loopback. tests/interop has the longer tests."""
import pathlib
import random
import sys

from support.harness import ROOT, check, run_tests, same_trees, write_tree
from support.ipfs.swarm import swarm_node

sys.path.append(str(ROOT / "tests/interop"))
from installed import kubo_binary  # noqa: E402
from isolation import enter_own_namespace  # noqa: E402
from kubo_daemon import kubo  # noqa: E402


def make_files(folder: pathlib.Path) -> pathlib.Path:
    generator = random.Random(folder.name)
    write_tree(folder, {"large": generator.randbytes(2_500_000), "inner/small": generator.randbytes(100), "empty": b""})
    return folder


def kubo_computes_the_same_cid_and_bitswap_works_both_ways(folder: pathlib.Path) -> None:
    ours, theirs = make_files(folder / "ours"), make_files(folder / "theirs")
    with kubo(folder / "kubo") as ipfs, swarm_node(folder / "node") as node:
        ipfs("swarm", "connect", node.address)
        root = ipfs("add", "-r", "-Q", theirs)
        node("pin", "add", root, "--fetch", "--origin", ipfs.address, "--wait")
        node("get", root, "-o", folder / "from-kubo")
        check(same_trees(theirs, folder / "from-kubo"), "the node received other files")

        root = node("add", ours, "--public")[0]["cid"]
        ipfs("config", "profile", "apply", "unixfs-v1-2025")  # the node's default
        expected = ipfs("add", "-r", "-Q", "--only-hash", ours)
        check(root == expected, f"the node computes {root}, and Kubo {expected}")
        ipfs("get", root, "-o", folder / "from-weir")
        check(same_trees(ours, folder / "from-weir"), "Kubo received other files")


if __name__ == "__main__":
    kubo_binary()  # It may have to be installed, which needs the network.
    enter_own_namespace()
    run_tests([kubo_computes_the_same_cid_and_bitswap_works_both_ways])
