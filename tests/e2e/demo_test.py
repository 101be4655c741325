#!/usr/bin/env python3
"""weir demo: the main job in one command, and the clean-up after it."""
import json
import os
import signal
import subprocess

from support.harness import DEADLINE, WEIR, Api, check, run_tests, test_tree, weir, write_tree


def demo_environment(folder):
    (folder / "tmp").mkdir()
    return dict(os.environ, TMPDIR=str(folder / "tmp"), WEIR_TOKEN="token-of-another-node")


def once_reports_the_cid_and_leaves_nothing(folder):
    write_tree(folder / "photos", test_tree(1))
    done = subprocess.run([WEIR, "demo", folder / "photos", "--once", "--json"], env=demo_environment(folder),
                          capture_output=True, text=True, timeout=DEADLINE, check=False)
    check(done.returncode == 0, f"the demo failed: {done.stderr}")
    check(json.loads(done.stdout)["cid"] == weir(None, "cid", folder / "photos")[0]["cid"], done.stdout)
    check(not list((folder / "tmp").iterdir()), "the temporary folder is still there")


def the_node_stays_until_it_is_interrupted(folder):
    (folder / "note.txt").write_text("keep this")
    with subprocess.Popen([WEIR, "demo", folder / "note.txt", "--json"], env=demo_environment(folder),
                          stdout=subprocess.PIPE, stderr=subprocess.DEVNULL) as demo:
        try:
            api = Api(json.loads(demo.stdout.readline())["api"])
            active = list(api.everything("/api/v1/deals", state="active"))
            check(len({deal["provider"] for deal in active}) == 6, f"active deals: {active}")
            demo.terminate()
            check(demo.wait(DEADLINE) == -signal.SIGTERM, f"the demo exited with {demo.returncode}")
        finally:
            demo.kill()
    check(not list((folder / "tmp").iterdir()), "the temporary folder is still there")


def a_cluster_keeps_the_data_and_its_deals_when_the_leader_is_killed(folder):
    write_tree(folder / "photos", test_tree(2))
    with subprocess.Popen([WEIR, "demo", folder / "photos", "--cluster", "--json"], env=demo_environment(folder),
                          stdout=subprocess.PIPE) as demo:
        try:
            api = Api(json.loads(demo.stdout.readline() or "{}")["api"])
            states = [deal["state"] for deal in api.everything("/api/v1/deals")]
            check(states == ["active"] * 6, f"deals: {states}")
            demo.terminate()
            check(demo.wait(DEADLINE) == -signal.SIGTERM, f"the demo exited with {demo.returncode}")
        finally:
            demo.kill()
    check(not list((folder / "tmp").iterdir()), "the temporary folder is still there")


def a_deleted_node_is_recovered(folder):
    write_tree(folder / "photos", test_tree(3))
    done = subprocess.run([WEIR, "demo", folder / "photos", "--recover", "--once"], env=demo_environment(folder),
                          capture_output=True, text=True, timeout=DEADLINE, check=False)
    check(done.returncode == 0, f"the demo failed: {done.stderr}")
    check("photos" in done.stdout.split("$ weir recover")[1].split("$ weir get")[0] and "byte for byte" in done.stdout, done.stdout)
    check(not list((folder / "tmp").iterdir()), "the temporary folder is still there")


def warm_storage_gets_two_proven_copies(folder):
    write_tree(folder / "photos", test_tree(4, size=2000))
    done = subprocess.run([WEIR, "demo", folder / "photos", "--storage", "warm", "--once"], env=demo_environment(folder),
                          capture_output=True, text=True, timeout=DEADLINE, check=False)
    check(done.returncode == 0, f"the demo failed: {done.stdout}{done.stderr}")
    copies = [line for line in done.stdout.split("$ weir status")[1].splitlines() if line.split()[1:3] == ["warm", "active"]]
    check(len(copies) == 2 and "top up by" in done.stdout and "byte for byte" in done.stdout, done.stdout)


def a_missing_path_is_named(folder):
    done = subprocess.run([WEIR, "demo", folder / "absent"], capture_output=True, text=True, timeout=DEADLINE,
                          check=False)
    check(done.returncode == 1 and "absent" in done.stderr, f"{done.returncode}: {done.stderr}")


if __name__ == "__main__":
    run_tests([once_reports_the_cid_and_leaves_nothing, the_node_stays_until_it_is_interrupted, a_missing_path_is_named,
               a_cluster_keeps_the_data_and_its_deals_when_the_leader_is_killed, a_deleted_node_is_recovered,
               warm_storage_gets_two_proven_copies])
