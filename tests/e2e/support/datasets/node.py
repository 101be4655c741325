"""What the tests of data sets share."""
import contextlib
import os
import pathlib
import random
import time
import urllib.error
import urllib.request
from collections.abc import Callable, Iterator
from typing import Any

from support.harness import DEADLINE, Api, Process, check, weir, write_tree


def survey(source: pathlib.Path) -> dict[str, bytes]:
    """A tree in which a file and a folder must be split for deals of 256 KiB, with names that are easy to get wrong."""
    noise = random.Random(1)
    files = {f"2024/night {i:03}.fits": noise.randbytes(i * 37) for i in range(120)}
    files |= {"2024/large.bin": noise.randbytes(500_000), ".hidden": b"h", "one": b"1", "__type": b"t",
              "___size/__source": b"s", "odd/a\nb %41?#\u00e9": b"odd", "2024-x": b"after the folder"}
    write_tree(source, files)
    (source / "empty folder").mkdir()
    (source / "odd/loop").symlink_to("..")
    return files


def snapshot(top: pathlib.Path) -> dict[str, bytes | str | None]:
    found: dict[str, bytes | str | None] = {}
    for folder, folders, files in os.walk(top):
        for path in (pathlib.Path(folder, name) for name in folders + files):
            content = os.readlink(path) if path.is_symlink() else None if path.is_dir() else path.read_bytes()
            found[str(path.relative_to(top))] = content
    return found


class Node:
    """A node without a chain, unless `options` name one, that may read FOLDER/sources. It encrypts only with --encrypt."""

    def __init__(self, folder: pathlib.Path, *options: str) -> None:
        self.data, self.sources = folder / "node", folder / "sources"
        self.data.mkdir()
        self.sources.mkdir(exist_ok=True)
        plain = () if {"--devnet", "--chain", "--encrypt"} & set(options) else ("--no-encrypt", "--no-catalog")  # the tests read its CARs
        self.process = Process("node", self.data, [
            "node", "--data", self.data, "--reference-root", self.sources, "--api", "127.0.0.1:0",
            "--gateway", "127.0.0.1:0", "--pieces", "127.0.0.1:0", *plain, *options])
        self.api = Api("")

    def start(self, **environment: str) -> bool:
        self.process.stop()
        ready = self.process.start(**environment).wait_ready()
        self.api = Api(self.process.addresses["api"] if ready else "")
        return ready

    def weir(self, *arguments: object, expect: int = 0) -> list[Any]:
        return weir(self.api, *arguments, expect=expect)

    def prepare(self, name: str, *options: str, expect: int = 0) -> dict[str, Any]:
        return self.weir("prep", "start", "--name", name, "--path", self.sources / name, "--deal-size", "256KiB",
                         "--watch", *options, expect=expect)[0]

    def retrieved(self, location: str, *options: str) -> dict[str, bytes | str | None]:
        out = self.data.parent / f"out-{len(list(self.data.parent.iterdir()))}"
        self.weir("retrieve", location, "--output", out, *options)
        return snapshot(out)


@contextlib.contextmanager
def running(folder: pathlib.Path, *options: str, **environment: str) -> Iterator[Node]:
    node = Node(folder, *options)
    try:
        check(node.start(**environment), f"the node ended: {node.process.tail()}")
        yield node
        check(node.process.stop() == 0, f"the node did not stop cleanly: {node.process.tail()}")
    finally:
        node.process.kill()


def until(what: str, holds: Callable[[], object], node: Node) -> None:
    """For what has no event."""
    end = time.monotonic() + DEADLINE
    while not holds():
        check(time.monotonic() < end and node.process.wait_exit(0.02) is None, f"not seen: {what}")


def fetch(url: str, method: str = "GET", body: bytes | None = None, **headers: str) -> tuple[int, Any, bytes]:
    request = urllib.request.Request(url, body, {name.replace("_", "-"): text for name, text in headers.items()},
                                     method=method)
    try:
        with urllib.request.urlopen(request, timeout=DEADLINE) as reply:
            return reply.status, reply.headers, reply.read()
    except urllib.error.HTTPError as refusal:
        return refusal.code, refusal.headers, refusal.read()
