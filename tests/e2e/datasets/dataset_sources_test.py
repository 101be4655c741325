#!/usr/bin/env python3
"""Attributes, odd names and piece sizes of data sets, S3 as it behaves, and recovery without the node."""
import json
import os
import pathlib
import random
import shutil
import subprocess
from typing import Any

from support.datasets.node import Node, fetch, running, snapshot
from support.datasets.services import Answer, advance_until, config, s3_handler, serving, standalone_devnet
from support.harness import DEADLINE, WEIR, Api, check, run_tests, weir, write_tree


def attributes(top: pathlib.Path) -> dict[str, tuple[int, int]]:
    return {name: ((top / name).stat().st_mode, (top / name).stat().st_mtime_ns)
            for name in snapshot(top) if not (top / name).is_symlink()}


def attributes_and_names_come_back_through_the_node_and_from_the_cars(folder: pathlib.Path) -> None:
    with running(folder) as node:
        source, latin = node.sources / "s", os.fsdecode(b"caf\xe9")
        write_tree(source, {f"{latin}/{latin}": b"latin", "caf\ufffd%E9": b"like an escape", "caf\u00e9": b"utf-8",
                            os.fsdecode(b"\xff" * 255): b"long", "d/split": random.Random(1).randbytes(400_000)})
        (source / "link").symlink_to(latin)
        for name, mode, mtime in (("d/split", 0o750, 10**18 + 7), ("d", 0o710, -1_500_000_000), (latin, 0o700, 5)):
            (source / name).chmod(mode)
            os.utime(source / name, ns=(0, mtime))
        node.weir("prep", "start", "--name", "x", "--path", source, "--deal-size", "256KiB", "--piece-size", "1MiB", expect=1)
        made = node.prepare("s", "--preserve-mode", "--preserve-mtime")
        node.weir("retrieve", "s", "-o", folder / "out")
        check((snapshot(folder / "out"), attributes(folder / "out")) == (snapshot(source), attributes(source)), "retrieved")
        node.weir("retrieve", f"s/{latin}/{latin}", "-o", folder / "one")
        check((folder / "one").read_bytes() == b"latin", "a file by its own name")
        check(node.weir("prep", "rescan", "s", "--watch")[0]["index"] == made["index"], "a needless new index")

        gateway = f"{node.process.addresses['gateway']}/ipfs/{made['index']}"
        check(json.loads(fetch(f"{gateway}/d/split")[2])["__size"] == 400_000, "a file's entry on the gateway")
        check(json.loads(fetch(f"{gateway}/d?format=dag-json")[2])["__type"] == "dir", "a folder as DAG-JSON")
        check(fetch(f"{gateway}/d/none")[0] == 404, "a path that is not in the index")

        node.weir("prep", "export", "s", "-o", folder / "cars")
        parts = subprocess.run([WEIR, "car", "extract", folder / "cars", "--all", "-o", folder / "parts"],
                               capture_output=True, timeout=DEADLINE, check=False)  # the long name needs the index
        check(b"d/split is in several CARs" in parts.stderr, f"no warning without the index: {parts.stderr}")
        cars = node.weir("prep", "export", "s", "-o", folder / "cars", "--for-deals", "--force")
        weir(None, "car", "extract", folder / "cars", "--all", "-o", folder / "all")
        joined = folder / "all" / made["index"]
        check((snapshot(joined), attributes(joined)) == (snapshot(source), attributes(source)), "extracted")
        (folder / "cars" / f"{cars[1]['dataCid']}.car").unlink()
        weir(None, "car", "extract", folder / "cars", "--all", "-o", folder / "most", expect=1)
        check(not (folder / "most" / made["index"] / "d/split").exists(), "a file with a missing part was written")

        sized = node.weir("prep", "start", "--name", "sized", "--path", source, "--piece-size", "2MiB", "--watch")[0]
        check({car["pieceSize"] for car in node.weir("prep", "cars", "sized") + sized["indexCars"]} == {2 << 20}, sized)


def modes_are_kept_unless_they_are_turned_off(folder: pathlib.Path) -> None:
    with running(folder) as node:
        source = node.sources / "s"
        write_tree(source, {"keys/id": b"secret"})
        (source / "keys").chmod(0o700)
        (source / "keys/id").chmod(0o600)
        node.prepare("s")
        node.weir("prep", "start", "--name", "bare", "--path", source, "--preserve-mode=false", "--watch")
        write_tree(source, {"keys/later": b"other secret"})
        (source / "keys/later").chmod(0o400)
        for name, modes in (("s", [0o700, 0o600, 0o400]), ("bare", [None] * 3)):
            node.weir("prep", "rescan", name, "--watch")
            found = node.api.everything(f"/api/v1/datasets/{name}/files", recursive=1)
            check([entry.get("mode") for entry in found] == modes, found)
        node.weir("get", "s", "-o", folder / "out")
        check((folder / "out/keys/id").stat().st_mode & 0o777 == 0o600, "the key has another mode")


def a_private_data_set_is_read_from_several_providers(folder: pathlib.Path) -> None:
    """The first version is with a Curio provider and what the rescan adds with a Boost provider."""
    with standalone_devnet(folder) as chain:
        devnet = Api(chain.addresses["control"])
        with running(folder, "--chain", chain.addresses["rpc"]) as node:
            devnet.post("/devnet/fund", {"address": node.weir("wallet", "new")[0]["addr"], "amount": "100 FIL"})

            def replicated(total: int) -> None:
                advance_until("the deals", lambda: node.weir("rep", "status", "s")[0]["completed"] == total, devnet)

            write_tree(node.sources / "s", {"a": b"first"})
            node.prepare("s")
            node.weir("rep", "start", "--dataset-id", "s", "--min-replicas", 1, "--criteria", "provider == f01001")
            replicated(2)
            node.weir("rep", "update", "s", "--criteria", "provider == f01006")
            write_tree(node.sources / "s", {"b": b"second"})
            link = "/ipfs/" + node.weir("prep", "rescan", "s", "--watch")[0]["index"]
            replicated(3)
            check("of 0 active" not in weir(node.api, "piece", "ls", json_lines=False), "the piece of the earlier index")
        shutil.rmtree(node.data)
        options = ("--chain", chain.addresses["rpc"], "--private-providers", "--provider", "f01006")
        weir(None, "retrieve", link, "-o", folder / "some", *options, expect=1)
        check(snapshot(folder / "some") == {"b": b"second"}, "from Boost alone")
        weir(None, "retrieve", link, "-o", folder / "all", *options, "--provider", "f0999999,f01001")
        check(snapshot(folder / "all") == snapshot(node.sources / "s"), "from both")


def s3_redirects_throttles_and_expires_tokens(folder: pathlib.Path) -> None:
    credentials, bucket = folder / "credentials", s3_handler({"a": b"a" * 1000, "b": b"b"})
    refusals = [(503, "SlowDown")] * 3 + [(400, "ExpiredToken"), (429, "")]
    tokens = []

    def write_credentials(token: str) -> None:
        credentials.write_text("[default]\naws_access_key_id = OTHER\naws_secret_access_key = x\n\n[archive]\n"
                               f"aws_access_key_id = KEY\naws_secret_access_key = se/cret\naws_session_token = {token}\n")

    def regional(method: str, path: str, query: dict[str, str], headers: Any, body: bytes) -> Answer:
        signature = headers["Authorization"]
        if not all(part in signature for part in ("Credential=KEY/", "/eu-west-1/s3/", ";x-amz-security-token")):
            return 403, {}, b"<Error><Code>SignatureDoesNotMatch</Code></Error>"
        tokens.append(headers["x-amz-security-token"])
        if not refusals:
            return bucket(method, path, query, headers, body)
        status, code = refusals.pop(0)
        if code == "ExpiredToken":
            write_credentials("new==")
        return status, {}, f"<Error><Code>{code}</Code></Error>".encode()

    write_credentials("old==")
    with serving(regional) as home:
        moved = f"<Error><Code>PermanentRedirect</Code><Endpoint>{home.removeprefix('http://')}</Endpoint></Error>".encode()
        with serving(lambda *_: (301, {"x-amz-bucket-region": "eu-west-1"}, moved)) as first, running(folder, *config(
                folder, f'[dataset_s3]\nurl = "{first}"\ncredentials_file = "{credentials}"\nprofile = "archive"')) as node:
            node.weir("prep", "start", "--name", "s", "--path", "s3://bucket", "--deal-size", "256KiB", "--watch")
            check(node.retrieved("s") == {"a": b"a" * 1000, "b": b"b"}, "the objects differ")
            check(tokens[:4] == ["old=="] * 4 and set(tokens[4:]) == {"new=="}, tokens)
            check("cret" not in node.process.log.read_text(), "the secret is in the log")


def long_listener_names_are_set_apart_from_their_addresses(folder: pathlib.Path) -> None:
    node = Node(folder, *config(folder, '[deal_preparation_service]\nbind = "127.0.0.1"\nport = 0'))
    with subprocess.Popen(node.process.arguments, stdout=subprocess.PIPE, stderr=subprocess.DEVNULL,
                          text=True) as process:
        line = next((line for line in process.stdout if line.startswith(("prep", "ready"))), "")
        process.terminate()
    check(line.startswith("preparation http://"), line)


if __name__ == "__main__":
    run_tests([attributes_and_names_come_back_through_the_node_and_from_the_cars,
               modes_are_kept_unless_they_are_turned_off,
               a_private_data_set_is_read_from_several_providers, s3_redirects_throttles_and_expires_tokens,
               long_listener_names_are_set_apart_from_their_addresses])
