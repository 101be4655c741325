"""The way of a folder of small files from `weir sync` until it is offloaded, for the test and the benchmark of its cost."""
import contextlib
import pathlib
import random
from collections.abc import Iterator

from support.cluster.fixture import Cluster, Member
from support.harness import Api, check, weir, write_tree
from support.polling import eventually

ARCHIVE = ("--encrypt", "--catalog")


def write_small_files(folder: pathlib.Path, count: int) -> None:
    """Of 1 to 7 KB, a hundred in each folder."""
    source = random.Random(1)
    for number in range(count):
        write_tree(folder, {f"album-{number // 100}/photo-{number}.jpg": source.randbytes(source.randint(1000, 7000))})


@contextlib.contextmanager
def archive_node(folder: pathlib.Path, **environment: str) -> Iterator[Member]:
    """Its devnet is another process, so that the providers' work does not count as the node's."""
    with Cluster(folder, 0, *ARCHIVE) as cluster:
        node = cluster.node("node", environment=environment).restart()
        address = node.api.post("/api/v1/wallets", {"name": "default"})["addr"]
        cluster.control.post("/devnet/fund", {"address": address, "amount": "1000FIL"})
        yield node


def sync(api: Api, source: pathlib.Path) -> None:
    weir(api, "sync", source, "files", "--versions", json_lines=False)
    eventually(lambda: not api.get("/api/v1/summary")["byState"]["stored"]["count"], "the files to join a bucket")


def make_safe(api: Api) -> None:
    weir(api, "bucket", "close", "global")
    weir(api, "status", "files", "--wait", json_lines=False)


def offload(api: Api) -> None:
    weir(api, "offload", "files", json_lines=False)
    eventually(lambda: not max(api.everything("/api/v1/pieces"), key=lambda piece: piece["contents"])["local"], "the piece to go")


def check_readable(api: Api, source: pathlib.Path) -> None:
    path = "album-0/photo-7.jpg"
    check(api.request("GET", f"/api/v1/collections/files/data?path={path}", raw=True) == (source / path).read_bytes(), "other bytes")
