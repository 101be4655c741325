#!/usr/bin/env python3
"""viem and the Synapse SDK agree with Weir's Ethereum formats, and anvil accepts its transactions."""
import filecmp
import os
import pathlib
import shutil
import subprocess
import sys

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parent.parent / "e2e"))
from support.harness import DEADLINE, ROOT, Skipped, check, run_tests

SOURCE = ROOT / "tests/interop/ethereum"
PLACE = ROOT / "build/interop/ethereum"
DRIVER = os.environ.get("WEIR_WARM_DRIVER", str(ROOT / "build/release/warm_driver"))


def install() -> None:
    if not shutil.which("npm"):
        raise Skipped("Node is not installed")
    shutil.copytree(SOURCE, PLACE, dirs_exist_ok=True)
    installed = PLACE / "installed.json"
    if installed.exists() and filecmp.cmp(SOURCE / "package.json", installed):
        return
    done = subprocess.run(["npm", "install", "--ignore-scripts", "--no-audit", "--no-fund"],
                          cwd=PLACE, capture_output=True, text=True, check=False)
    if done.returncode != 0:
        raise Skipped(f"viem cannot be installed: {done.stderr.strip()[-200:]}")
    shutil.copy(SOURCE / "package.json", installed)


def compare(*arguments: str) -> None:
    done = subprocess.run(["node", PLACE / "agree.mjs", DRIVER, *arguments], capture_output=True, text=True,
                          timeout=DEADLINE, check=False)
    check(done.returncode == 0, done.stderr[-3000:])


def viem_agrees_on_encodings_and_signatures(_: pathlib.Path) -> None:
    install()
    compare("viem")


def anvil_accepts_raw_transactions(_: pathlib.Path) -> None:
    install()
    anvil = PLACE / "node_modules/@foundry-rs/anvil-linux-amd64/bin/anvil"
    if not anvil.exists():
        raise Skipped("anvil is not available for this platform")
    anvil.chmod(0o755)
    compare("anvil", str(anvil))


run_tests([viem_agrees_on_encodings_and_signatures, anvil_accepts_raw_transactions])
