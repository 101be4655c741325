#!/usr/bin/env python3
"""The node against a real Kubo, in a network namespace that has only loopback. tests/interop has the longer tests.

KUBO_BINARY names a Kubo to use. Otherwise micromamba installs conda-forge's build under build/, once.
"""
import fcntl
import hashlib
import os
import pathlib
import random
import shutil
import socket
import struct
import subprocess
import sys
from typing import NoReturn

from harness import ROOT, SKIPPED, check, run_tests, same_trees, write_tree
from swarm import swarm_node

sys.path.append(str(ROOT / "tests/interop"))
from libp2p_test import kubo  # noqa: E402

PACKAGE = "kubo=0.40.1=hfc2019e_0"
PROGRAM_SHA256 = "1601266f4374aed82578c8c4c986959f5b4f742fcc0a6155476c94e18c56d926"
SIOCSIFFLAGS, IFF_UP = 0x8914, 1


def skip(reason: str) -> NoReturn:
    print(f"SKIP the test against Kubo: {reason}")
    sys.exit(SKIPPED)


def installed_kubo() -> str:
    prefix = ROOT / "build/kubo"
    program = prefix / "bin/ipfs"

    def is_installed() -> bool:
        return program.exists() and hashlib.sha256(program.read_bytes()).hexdigest() == PROGRAM_SHA256

    if not is_installed():
        if not shutil.which("micromamba"):
            skip("install micromamba, or set KUBO_BINARY")
        shutil.rmtree(prefix, ignore_errors=True)
        done = subprocess.run(["micromamba", "create", "--yes", "--quiet", "--prefix", prefix, "--override-channels",
                               "--channel", "conda-forge", PACKAGE], capture_output=True, text=True, check=False)
        if done.returncode != 0:
            skip(f"cannot install {PACKAGE}: {' '.join(done.stderr.split())[-200:]}")
        check(is_installed(), f"{program} does not have the pinned checksum")
    return str(program)


def enter_own_namespace() -> None:
    if os.environ.get("WEIR_KUBO_TEST_PID") == str(os.getpid()):
        with socket.socket() as control:
            fcntl.ioctl(control, SIOCSIFFLAGS, struct.pack("16sH22x", b"lo", IFF_UP))
        return
    unshare = ["unshare", "--map-root-user", "--net"]
    if subprocess.run([*unshare, "true"], capture_output=True, check=False).returncode != 0:
        skip("it needs the right to create a network namespace")
    os.execvpe("unshare", [*unshare, sys.executable, *sys.argv],
               dict(os.environ, KUBO_BINARY=os.environ.get("KUBO_BINARY") or installed_kubo(),
                    WEIR_KUBO_TEST_PID=str(os.getpid())))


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
    enter_own_namespace()
    run_tests([kubo_computes_the_same_cid_and_bitswap_works_both_ways])
