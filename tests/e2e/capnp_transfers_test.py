#!/usr/bin/env python3
"""Bytes over Cap'n Proto: the manual's programs that download, and the memory that uploads may hold."""
import asyncio
import contextlib
import importlib
import pathlib
import random
import subprocess
import sys
from typing import Any

from support.checks import same
from support.clients.capnp_client import capnp, finish
from support.clients.ffs_tenant import sealing
from support.contents.versions import Files
from support.harness import DEADLINE, ROOT, Api, Process, check, devnet_node, run_tests, weir, write_tree
from support.values import MIB

SCHEMAS = ROOT / "messages/rpc"
base, ops = (capnp.load(str(SCHEMAS / f"{name}.capnp"), imports=[capnp.__path__[0] + "/.."]) for name in ("weir", "operations"))


def the_manuals_program_downloads_over_tls(folder: pathlib.Path) -> None:
    def download(authority: str) -> subprocess.CompletedProcess[str]:
        return subprocess.run([sys.executable, folder / "download.py", SCHEMAS, *node.addresses["capnp"].split(":"), folder / authority,
                               token, "files", "large", folder / "out"], capture_output=True, text=True, timeout=DEADLINE, check=False)

    (folder / "download.py").write_text(importlib.import_module("document").lines_of("python3"))
    for name in ("node", "other"):
        subprocess.run(["openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:prime256v1", "-nodes",
                        "-keyout", folder / f"{name}.key", "-out", folder / f"{name}.pem", "-subj", f"/CN={name}",
                        "-addext", "subjectAltName=IP:127.0.0.1"], check=True, capture_output=True)
    with devnet_node(folder, "--rpc", "127.0.0.1:0", "--rpc-cert", folder / "node.pem", "--rpc-key", folder / "node.key") as (node, api, _):
        data = random.Random(1).randbytes(3 * MIB + 5)
        Files(api, versions=False).put("large", data)
        token = weir(api, "token", "new", "reader", "--owner", "local")[0]["token"]
        done = download("node.pem")
        check(done.stdout == f"{len(data)} bytes\n" and (folder / "out").read_bytes() == data, f"{done}")
        check("CERTIFICATE_VERIFY_FAILED" in download("other.pem").stderr, "it trusted another certificate")


async def connect(node: Process) -> tuple[Any, Any]:
    """The connection must outlive the capabilities."""
    connection = capnp.TwoPartyClient(await capnp.AsyncIoStream.create_unix_connection(node.addresses["socket"]))
    return connection, (await connection.bootstrap().cast_as(ops.Bootstrap).open("")).api


def unfinished_messages_keep_further_ones_waiting(folder: pathlib.Path) -> None:
    async def begin_message() -> asyncio.StreamWriter:
        """Authenticates through a relay, which then sends a part of a message of nearly 8 MiB on the same connection."""
        from_node, to_node = await asyncio.open_unix_connection(node.addresses["socket"])

        async def copy(source: asyncio.StreamReader, to: asyncio.StreamWriter) -> None:
            while data := await source.read(1 << 16):
                to.write(data)

        def relay(from_client: asyncio.StreamReader, to_client: asyncio.StreamWriter) -> None:
            copies.extend(asyncio.ensure_future(copy(*ends)) for ends in ((from_client, to_node), (from_node, to_client)))

        copies: list[asyncio.Future[None]] = []
        with contextlib.closing(await asyncio.start_unix_server(relay, folder / "relay")):  # `async with` would wait for the client
            connection = capnp.TwoPartyClient(await capnp.AsyncIoStream.create_unix_connection(str(folder / "relay")))
            await connection.bootstrap().cast_as(ops.Bootstrap).open("")
            for each in copies:
                each.cancel()
        to_node.write(bytes(4) + (MIB - 1).to_bytes(4, "little") + bytes(2 * MIB))
        await to_node.drain()  # the node has begun to read it
        return to_node

    async def calls() -> None:
        held = [await begin_message() for _ in range(4)]
        (_first, waits), (_second, other) = await connect(node), await connect(node)
        put = asyncio.ensure_future(waits.entries.put({"id": "files", "path": "large"}, body=bytes(100_000)))
        for number in range(3):
            await other.entries.put({"id": "files", "path": f"small{number}"}, body=b"needs no room")
        check(not put.done(), "a message beyond the budget was read")
        held[0].transport.abort()
        same((await put).size, 100_000)

    with devnet_node(folder) as (node, api, _):
        Files(api, versions=False)
        finish(calls())


def open_sinks_are_limited(folder: pathlib.Path) -> None:
    async def calls() -> None:
        async def written(name: object) -> Any:
            sink = (await upload.file(str(name))).sink
            await sink.write(bytes(200_000))
            return sink

        _connection, operator = await connect(node)
        upload = (await operator.session.storing.upload({"name": "many"})).upload
        sinks = [await written(number) for number in range(32)]
        try:
            await (await written("refused")).close()
            check(False, "a file beyond the budget was stored")
        except capnp.KjException as problem:
            check("overloaded" in problem.description, problem.description)
        await sinks[0].close()
        same((await (await written("last")).close()).size, 200_000)

    with devnet_node(folder) as (node, _api, _):
        finish(calls())


def an_oversized_write_names_the_limit(folder: pathlib.Path) -> None:
    async def calls() -> None:
        _connection, operator = await connect(node)
        upload = (await operator.session.storing.upload({"name": "large"})).upload
        sink = (await upload.file("")).sink
        try:
            await sink.write(bytes(20_000_000))
            await sink.close()  # a streaming call can return before its answer, and then the next call has its error
            check(False, "a message beyond the limit was accepted")
        except capnp.KjException as problem:
            check("too-large: A message must not exceed 8 MiB" in problem.description, problem.description)

    with devnet_node(folder) as (node, _api, _):
        finish(calls())


def the_manuals_ffs_program_survives_a_restart(folder: pathlib.Path) -> None:
    data = random.Random(2).randbytes(300_000)
    write_tree(folder, {"store.py": importlib.import_module("document").lines_of("python").encode(), "file": data})
    with devnet_node(folder) as (node, api, _):
        token = api.post("/api/v1/ffs/instances", {"name": "north"})["token"]
        sealing(api, False)
        words = [sys.executable, folder / "store.py", SCHEMAS / "weir.capnp", node.addresses["socket"], token, "file", "copy"]
        with subprocess.Popen(words, cwd=folder, stdout=subprocess.PIPE, stderr=subprocess.PIPE, text=True) as program:
            try:
                first = program.stdout.readline()
                check(first.endswith((" queued\n", " inProgress\n")), f"the program does not watch its job: {first!r}")
                node.stop()
                node.start()
                check(node.wait_ready(), f"the node ended: {node.tail()}")
                sealing(Api(node.addresses["api"]), True)
                printed = first + "".join(program.communicate(timeout=DEADLINE))
            finally:
                program.kill()
    check(program.returncode == 0 and (folder / "copy").read_bytes() == data, printed)


if __name__ == "__main__":
    run_tests([the_manuals_program_downloads_over_tls, unfinished_messages_keep_further_ones_waiting, open_sinks_are_limited,
               an_oversized_write_names_the_limit, the_manuals_ffs_program_survives_a_restart])
