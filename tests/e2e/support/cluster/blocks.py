"""Pinned blocks in a cluster, and their copies on the disks of its members."""
import pathlib
import random

from support.cluster.pins import Member
from support.polling import eventually_strict

SIZE = 100_000  # such a block has a file of its own


def block_of(seed: int) -> bytes:
    return random.Random(seed).randbytes(SIZE)


def files_with(member: Member, data: bytes) -> list[pathlib.Path]:
    def has(path: pathlib.Path) -> bool:
        try:
            return data in path.read_bytes()
        except FileNotFoundError:
            return False
    folder = member.process.folder
    return [path for path in (*folder.glob("blocks/*/*.data"), *folder.glob("pieces/*.piece"), *folder.glob("pieces/*.plain")) if has(path)]


def damage(member: Member, data: bytes) -> None:
    [path] = files_with(member, data)
    stored = bytearray(path.read_bytes())
    stored[stored.index(data) + 10] ^= 1
    path.chmod(0o600)
    with path.open("r+b") as file:
        file.write(stored)


def pin(member: Member, seed: int, *options: object) -> str:
    cid = member.put(seed, SIZE)
    member("cluster", "pin", "add", cid, "--wait", *options)
    member.api.request("DELETE", "/api/v1/blocks")  # only the pin keeps the block now
    return cid


def pin_blocks(member: Member, count: int, size: int = 1000, first: int = 0) -> list[str]:
    cids = [member.put(first + i, size) for i in range(count)]
    for cid in cids:
        member.api.post("/api/v1/cluster/pins", {"cid": cid})
    settled(member)
    member.api.request("DELETE", "/api/v1/blocks")  # only the pins keep the blocks now
    return cids


def settled(member: Member, without: str = "") -> list[dict]:
    """Waits until every object has exactly its allocated copies, none of them on `without`."""
    def look() -> list[dict]:
        objects = member.objects()
        done = all(o["state"] == "replicated" and without not in o["allocations"]
                   and {c["member"] for c in o["copies"]} - {without} == set(o["allocations"]) for o in objects)
        return objects if done else []
    return eventually_strict(look, "the copies are where they belong")
