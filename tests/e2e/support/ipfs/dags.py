"""Small DAGs, and their import into a node."""
import pathlib

from support.ipfs import ipld
from support.ipfs.swarm import SwarmNode

Block = tuple[bytes, bytes]
NOWHERE = ipld.text(ipld.block(ipld.RAW, b"nobody has this")[0])


def import_dag(node: SwarmNode, file: pathlib.Path, blocks: list[Block], *options: str) -> str:
    file.write_bytes(ipld.car([blocks[0][0]], blocks))
    node("dag", "import", file, *options)
    return ipld.text(blocks[0][0])


def small_dag(seed: str) -> list[Block]:
    """A folder with a file and a subfolder, in depth-first order."""
    first, second = (ipld.block(ipld.RAW, f"{seed} {n}".encode()) for n in (1, 2))
    inner = ipld.directory({b"second": second})
    return [ipld.directory({b"first": first, b"inner": inner}), first, inner, second]


def raw_path(block: Block) -> str:
    return f"/ipfs/{ipld.text(block[0])}?format=raw"


def raw_cid(data: bytes) -> str:
    return ipld.text(ipld.block(ipld.RAW, data)[0])
