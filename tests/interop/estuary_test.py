#!/usr/bin/env python3
"""Estuary's published clients for Python and Node.js, unmodified, against the node of `weir init` with warm storage."""
import json
import pathlib
import subprocess
import sys

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parent.parent / "e2e"))
from packages import node_project, python_with
from support.checks import same
from support.harness import DEADLINE, ROOT, check, run_tests
from support.model.timeline import DAY, HOUR
from support.values import Json, data_of
from support.warm.public_network import laptop_in


def stores_and_inspects(folder: pathlib.Path, *program: object) -> None:
    with laptop_in(folder) as node:
        node.await_deposit(1)
        token = node.run("user", "create", "alice")["token"]

        def client(step: str, subject: object) -> Json:
            done = subprocess.run([str(word) for word in (*program, step, node.api.base, token, subject)], capture_output=True, text=True,
                                  timeout=DEADLINE, check=False)
            check(done.returncode == 0, done.stderr[-3000:])
            return json.loads(done.stdout)
        (folder / "file").write_bytes(data_of("file", 200_000))
        added = client("upload", folder / "file")

        def content() -> Json:
            return next(each for each in node.get(f"/contents?cid={added['cid']}")["items"] if each["state"] != "removed")
        node.until(lambda: content()["verdict"] == "safe", "the copies", 5 * DAY, 4 * HOUR)
        seen = client("inspect", added["id"])
        on_chain = {(each["id"], piece["id"]) for each in node.net.sets() for piece in each["pieces"]}
        copies = {tuple(copy) for copy in seen["copies"]}
        check(len(copies) == 2 and copies <= on_chain and seen["files"], f"{seen} {on_chain}")
        estimate = node.get(f"/estimate?size={2**40}&copies=2")["warm"]
        same(int(seen["estimate"]), int(estimate["rent"]) + int(estimate["fees"]))


def the_python_client(folder: pathlib.Path) -> None:
    stores_and_inspects(folder, python_with("estuary-client==1.0.7"), ROOT / "tests/interop/estuary/client.py")


def the_node_client(folder: pathlib.Path) -> None:
    stores_and_inspects(folder, "node", node_project("estuary") / "client.mjs")


run_tests([the_python_client, the_node_client])
