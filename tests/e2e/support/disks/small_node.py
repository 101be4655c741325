"""A node on a file system that is much smaller than its data."""
import contextlib
import json
import pathlib
import random
import shutil
from collections.abc import Iterator

from support.datasets.services import standalone_devnet
from support.harness import Api, Process, check, weir, write_tree
from support.node.faults import small_disk
from support.values import MIB


@contextlib.contextmanager
def small_node(folder: pathlib.Path, *options: str, clock: tuple[str, ...] = (), mib: int = 64) -> Iterator[tuple[Process, Api]]:
    """The node has about 24 MiB for data. The providers keep theirs on another disk."""
    with standalone_devnet(folder, *clock) as devnet, small_disk(folder, mib) as disk:
        data = disk / "node"
        data.mkdir()
        node = Process("node", data, ["node", "--data", data, "--api", "127.0.0.1:0", "--gateway", "127.0.0.1:0", "--pieces",
                                      "127.0.0.1:0", "--chain", devnet.addresses["rpc"], *options])
        try:
            check(node.start().wait_ready(), node.tail())
            api = Api(node.addresses["api"])
            address = api.post("/api/v1/wallets", {"name": "main"})["addr"]
            Api(devnet.addresses["control"]).post("/devnet/fund", {"address": address, "amount": "100 FIL"})
            weir(api, "collection", "create", "photos", "--copies", 1)
            (disk / "ballast").write_bytes(bytes(shutil.disk_usage(disk).free - 26 * MIB))
            yield node, api
        finally:
            node.kill()


def photos(folder: pathlib.Path, sizes: list[int]) -> pathlib.Path:
    write_tree(folder / "photos", {f"{i:03}": random.Random(i).randbytes(size) for i, size in enumerate(sizes)})
    return folder / "photos"


def devnet_of(folder: pathlib.Path) -> Api:
    return Api(json.loads((folder / "devnet/addresses.json").read_text())["control"])


def leave_free(folder: pathlib.Path, size: int) -> None:
    """Another program takes the rest of the disk."""
    filler = folder / "disk/filler"
    filler.unlink(missing_ok=True)
    (folder / "disk/node/reserve").unlink(missing_ok=True)  # a start would free it
    filler.write_bytes(bytes(shutil.disk_usage(filler.parent).free - size))


def conditions(api: Api) -> list[str]:
    return [item["id"] for item in api.get("/api/v1/conditions")["items"]]
