"""The ways in which a disk damages a file, and the environment of a process on such a disk."""
import dataclasses
import os
import pathlib
import random
import re
import subprocess

PAGE, SECTOR = 4096, 512
BIT, KEY_BIT, ZEROED, UNREADABLE, TRUNCATED, DELETED = DAMAGES = ("bit", "key-bit", "zeroed", "unreadable", "truncated", "deleted")


def build_shim(folder: pathlib.Path) -> pathlib.Path:
    library = folder / "disk-shim.so"
    subprocess.run(["cc", "-shared", "-fPIC", "-O1", "-o", library, pathlib.Path(__file__).with_name("shim.c")], check=True)
    return library


def read_only_environment(folder: pathlib.Path, data: pathlib.Path, flag: pathlib.Path) -> dict[str, str]:
    """`data` is read-only while the file `flag` exists."""
    return {"LD_PRELOAD": str(build_shim(folder)), "SHIM_FOLDER": str(data), "SHIM_READ_ONLY": str(flag)}


def read_varint(data: bytes, at: int) -> tuple[int, int]:
    """Returns the number and the offset after it."""
    value = shift = 0
    while True:
        value, shift, at = value | (data[at] & 0x7F) << shift, shift + 7, at + 1
        if data[at - 1] < 0x80:
            return value, at


def block_entries(table: bytes, handle_at: int) -> list[tuple[range, int]]:
    """The offsets of each key's own bytes and of its value, in the uncompressed LevelDB block that the handle names."""
    at, after = read_varint(table, handle_at)
    end = at + read_varint(table, after)[0]
    end -= 4 * (int.from_bytes(table[end - 4:end], "little") + 1)
    entries = []
    while at < end:
        key_size, at = read_varint(table, read_varint(table, at)[1])
        value_size, at = read_varint(table, at)
        entries.append((range(at, at + key_size), at + key_size))
        at += key_size + value_size
    return entries


def key_offsets(table: bytes) -> list[int]:
    """The offsets of all bytes of the keys in a LevelDB table."""
    index_handle = read_varint(table, read_varint(table, len(table) - 48)[1])[1]
    return [at for _, handle in block_entries(table, index_handle) for key, _ in block_entries(table, handle) for at in key]


def kind_of(path: pathlib.PurePath) -> str:
    """The path in the data folder without its numbers and hashes. The node reads no backup, so those files are one kind."""
    if path.parts[0] == "backups":
        return "backups/*"
    text = re.sub(r"^blocks/\w\w/", "blocks/*/", path.as_posix())
    return re.sub(r"(?<=seed-)\w+|\w{30,}|\d+", "*", text)


def damages_of(path: pathlib.Path) -> list[str]:
    if path.stat().st_size == 0:
        return [DELETED]
    return [damage for damage in DAMAGES if damage != KEY_BIT or path.suffix == ".ldb"]


@dataclasses.dataclass
class Fault:
    """`destroyed` has the offsets whose bytes are gone. Every process that uses the file needs `environment`."""
    destroyed: range
    environment: dict[str, str] = dataclasses.field(default_factory=dict)


def apply_damage(path: pathlib.Path, damage: str, source: random.Random, shim: pathlib.Path, link: pathlib.Path) -> Fault:
    """`link` is a free name on the same disk. It keeps the inode of an unreadable file from being used again."""
    data = bytearray(path.read_bytes())
    if damage == DELETED:
        path.unlink()
        return Fault(range(len(data)))
    # Most of a piece file can be padding, so a byte that is zero gets a second draw.
    at = source.choice(key_offsets(data)) if damage == KEY_BIT else source.randrange(len(data))
    if data[at] == 0 and damage != KEY_BIT:
        at = source.randrange(len(data))
    if damage == UNREADABLE:
        os.link(path, link)
        at -= at % PAGE
        return Fault(range(at, at + PAGE), {"LD_PRELOAD": str(shim), "SHIM_BAD_FILE": str(link), "SHIM_BAD_OFFSET": str(at)})
    if damage == TRUNCATED:
        destroyed = range(at, len(data))
        del data[at:]
    elif damage == ZEROED:
        destroyed = range(at - at % SECTOR, min(at - at % SECTOR + SECTOR, len(data)))
        data[destroyed.start:destroyed.stop] = bytes(len(destroyed))
    else:
        destroyed = range(at, at + 1)
        data[at] ^= 1 << source.randrange(8)
    path.write_bytes(data)
    return Fault(destroyed)
