#!/usr/bin/env python3
"""Runs the tour of README.md from top to bottom.

The first code block starts the node and stands for the first terminal. The test only adds free ports to it.
The remaining blocks run in one shell, which stops at the first command that fails.
"""
import os
import re
import shlex
import signal
import subprocess

from harness import DEADLINE, ROOT, WEIR, Api, Process, check, run_tests

FREE_PORTS = ["--api", "127.0.0.1:0", "--gateway", "127.0.0.1:0", "--pieces", "127.0.0.1:0"]


def tour_blocks():
    section = re.search(r"^## Tour\n(.*?)^## ", (ROOT / "README.md").read_text(), re.DOTALL | re.MULTILINE)
    check(section, "README.md has no section 'Tour'")
    blocks = re.findall(r"^```sh\n(.*?)^```", section[1], re.DOTALL | re.MULTILINE)
    check(len(blocks) > 1, "the tour has no commands")
    return blocks


def node_of(block, home):
    words = [home / word[2:] if word.startswith("~/") else word for word in shlex.split(block, comments=True)]
    check(words[:2] == ["weir", "node"], f"the tour does not begin by starting a node: {block}")
    return Process("node", words[words.index("--data") + 1], [*words[1:], *FREE_PORTS])


def run_shell(script, home, api):
    (home / "bin").mkdir()
    (home / "bin/weir").symlink_to(WEIR.resolve())
    environment = dict(os.environ, HOME=str(home), PATH=f"{home / 'bin'}:{os.environ['PATH']}", WEIR_API=api.base)
    environment.pop("WEIR_TOKEN", None)
    with subprocess.Popen(["bash", "-euxo", "pipefail", "-c", script], cwd=home, env=environment, text=True,
                          stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.STDOUT,
                          start_new_session=True) as shell:
        try:
            output, _ = shell.communicate(timeout=DEADLINE)
        except subprocess.TimeoutExpired:
            os.killpg(shell.pid, signal.SIGKILL)
            output, _ = shell.communicate()
    check(shell.returncode == 0, f"the tour stopped with status {shell.returncode}:\n{output[-3000:]}")


def check_results(folder, api):
    """What the tour's text and comments say has happened."""
    check((folder / "a.jpg").read_bytes() == (folder / "photos/2024/a.jpg").read_bytes(), "a.jpg came back changed")
    check(any((folder / "pieces").glob("baga*")), "no piece was written")
    photos = next(content for content in api.everything("/api/v1/contents") if content["name"] == "photos")
    states = sorted(deal["state"] for deal in photos["deals"])
    check(states == ["active"] * 6 + ["slashed"], f"the deals of the photos are {states}")
    check(photos["local"], "the photos were not restored")
    deals = api.get("/api/v1/ffs/deals", state="active")["items"]
    check(len(deals) == 2, f"the tenant has {len(deals)} active deals")


def the_tour_runs_from_top_to_bottom(home):
    start, *rest = tour_blocks()
    node = node_of(start, home)
    node.folder.parent.mkdir()  # for the log
    node.start()
    try:
        check(node.wait_ready(), f"the node ended: {node.tail()}")
        api = Api(node.addresses["api"])
        run_shell("".join(rest), home, api)
        check_results(node.folder.parent, api)
        node.child.send_signal(signal.SIGINT)
        check(node.wait_exit() == 0, f"Ctrl-C did not stop the node cleanly: {node.tail()}")
    finally:
        node.kill()


if __name__ == "__main__":
    run_tests([the_tour_runs_from_top_to_bottom])
