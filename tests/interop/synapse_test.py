#!/usr/bin/env python3
"""The unmodified Synapse SDK stores and reads through the devnet's Warm Storage contracts and providers."""
import filecmp
import pathlib
import shutil
import subprocess
import sys

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parent.parent / "e2e"))
from support.harness import DEADLINE, ROOT, Process, Skipped, check, run_tests

SOURCE = ROOT / "tests/interop/synapse"
PLACE = ROOT / "build/interop/synapse"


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
        raise Skipped(f"the Synapse SDK cannot be installed: {done.stderr.strip()[-200:]}")
    shutil.copy(SOURCE / "package.json", installed)


def synapse_stores_reads_removes_and_terminates(folder: pathlib.Path) -> None:
    install()
    data = folder / "devnet"
    data.mkdir()
    devnet = Process("devnet", data, ["devnet", "--data", data]).start()
    try:
        check(devnet.wait_ready(), f"the devnet ended: {devnet.tail()}")
        done = subprocess.run(["node", PLACE / "store.mjs", devnet.addresses["control"]], capture_output=True, text=True,
                              timeout=2 * DEADLINE, check=False)
        check(done.returncode == 0, done.stderr[:4000])
        check(devnet.stop() == 0, f"the devnet did not stop cleanly: {devnet.tail()}")
    finally:
        devnet.kill()


run_tests([synapse_stores_reads_removes_and_terminates])
