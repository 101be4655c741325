#!/usr/bin/env python3
"""The unmodified Synapse SDK stores and reads through the devnet's Warm Storage contracts and providers."""
import pathlib
import subprocess
import sys

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parent.parent / "e2e"))
from packages import node_project
from support.harness import DEADLINE, Process, check, run_tests


def synapse_stores_reads_removes_and_terminates(folder: pathlib.Path) -> None:
    place = node_project("synapse")
    data = folder / "devnet"
    data.mkdir()
    devnet = Process("devnet", data, ["devnet", "--data", data]).start()
    try:
        check(devnet.wait_ready(), f"the devnet ended: {devnet.tail()}")
        done = subprocess.run(["node", place / "store.mjs", devnet.addresses["control"]], capture_output=True, text=True,
                              timeout=2 * DEADLINE, check=False)
        check(done.returncode == 0, done.stderr[:4000])
        check(devnet.stop() == 0, f"the devnet did not stop cleanly: {devnet.tail()}")
    finally:
        devnet.kill()


run_tests([synapse_stores_reads_removes_and_terminates])
