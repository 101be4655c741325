"""The ground truth of the model test: where the bytes of each file are. It reads the disks and the devnet, and never asks a node."""
import base64
import contextlib
import dataclasses
import math
import pathlib
import subprocess
from collections.abc import Iterable, Iterator
from typing import Any

from support.disks.faults import PAGE, read_varint
from support.harness import check
from support.ipfs.ipld import RAW
from support.model.site import Site
from support.model.timeline import DAY
from support.model.ways import Item
from support.warm.devnet import WarmDevnet

LOCKED_RENT = 30 * DAY
AGE_HEADER = b"age-encryption.org/v1\n"


@dataclasses.dataclass(frozen=True)
class Copy:
    kind: str  # local, source, market or warm
    holder: str
    piece: str = ""
    number: int = 0  # of the deal, or of the warm data set
    start: int = 0
    end: float = dataclasses.field(default=math.inf, compare=False)  # the epoch until which it is paid for
    has_notice: bool = dataclasses.field(default=False, compare=False)  # its warm data set was terminated

    def __repr__(self) -> str:
        return f"{self.kind} {self.holder}" + (f" #{self.number} of {self.piece} until day {self.end / DAY:.1f}" if self.is_remote else "")

    @property
    def is_remote(self) -> bool:
        return self.kind in ("market", "warm")


def commitment_of(piece: str) -> bytes:
    """Both versions of a piece CID end with the commitment."""
    return base64.b32decode(piece[1:].upper() + "=" * (-len(piece[1:]) % 8))[-32:]


def raw_blocks(car: bytes) -> Iterator[bytes]:
    """For the CARs of an encrypted piece, where the CID of every raw block has 36 bytes."""
    at = sum(read_varint(car, 0))
    while at < len(car) and car[at]:
        size, at = read_varint(car, at)
        if car[at + 1:at + 2] == bytes([RAW]):
            yield car[at + 36:at + size]
        at += size


def decrypt(content: bytes, identities: pathlib.Path | None) -> bytes:
    """The plain CAR of an encrypted piece. Any other file stays as it is."""
    if not identities or AGE_HEADER not in content[:256]:
        return content
    done = subprocess.run(["age", "-d", "-i", identities], input=b"".join(raw_blocks(content)), capture_output=True, check=False)
    check(done.returncode == 0 or b"no identity matched" not in done.stderr, "a piece is encrypted for another key")
    return done.stdout


class Copies:
    """The nodes must run with `--small-block 0`, because a pack keeps the bytes of deleted blocks."""

    def __init__(self, site: Site) -> None:
        self.site, self.warm = site, WarmDevnet(site.devnet, "")
        self.devnet_folder = site.cluster.devnet.folder / "devnet"
        self.folders = {provider["id"]: provider["name"] for provider in site.devnet.get("/devnet/providers")}
        self.marks: dict[str, tuple[bytes, bytes]] = {}
        self.cache: dict[tuple[pathlib.Path, int, int | None], frozenset[str]] = {}
        self.deals: dict[int, dict[str, Any]] = {}
        self.deals_at = -1
        self.failing: dict[str, dict[str, str]] = {}  # the providers that serve nothing, with the settings that heal them
        self.identities: pathlib.Path | None = None  # the file with the age identities, if pieces are encrypted
        self.bad_sectors: dict[tuple[int, int], int] = {}  # the offset of each, by its file's device and inode

    def track(self, item: Item) -> None:
        if any(data == item.data for _, data in self.marks.values()):
            self.cache.clear()
        self.marks[item.name] = (item.data[:64], item.data)

    def names_in(self, path: pathlib.Path) -> frozenset[str]:
        """The tracked files whose intact bytes are in this file."""
        with contextlib.suppress(FileNotFoundError):
            status = path.stat()
            bad = self.bad_sectors.get((status.st_dev, status.st_ino))
            key = (path, status.st_mtime_ns, bad)
            if key not in self.cache:
                content = decrypt(path.read_bytes(), self.identities)
                if bad is not None:
                    content = content[:bad] + bytes(PAGE) + content[bad + PAGE:]
                self.cache[key] = frozenset(name for name, (head, data) in self.marks.items() if head in content and data in content)
            return self.cache[key]
        return frozenset()

    def local_files(self) -> Iterator[tuple[str, pathlib.Path]]:
        for member in self.site.cluster.members:
            yield from ((member.name, path) for path in self.site.data_files(member))

    def path_of(self, copy: Copy) -> pathlib.Path:
        """The provider's file."""
        return self.devnet_folder / (f"warm/{copy.holder}" if copy.kind == "warm" else self.folders[copy.holder]) / "pieces" / copy.piece

    def damage(self, copy: Copy, offset: int) -> None:
        """Overwrites one page at the provider. The copy still counts for all its files, so the caller must outlast it."""
        names = self.names_in(path := self.path_of(copy))
        with open(path, "r+b") as file:
            file.seek(offset)
            file.write(b"\xff" * PAGE)
        self.cache[path, path.stat().st_mtime_ns, None] = names

    def remote(self, now: int) -> Iterator[tuple[Copy, frozenset[str]]]:
        """Each copy that a provider is paid for, with the files in it."""
        if now != self.deals_at:  # so the model can also look while the chain is unreachable
            self.deals, self.deals_at = self.site.live_deals(), now
        for number, deal in self.deals.items():
            provider, piece = deal["Provider"], deal["PieceCID"]["/"]
            if deal["EndEpoch"] > now:
                copy = Copy("market", provider, piece, number, deal["StartEpoch"], deal["EndEpoch"])
                yield copy, self.names_in(self.path_of(copy))
        state = self.warm.state()
        funded_until = {account["address"]: account["fundedUntil"] for account in state["accounts"]}
        for data_set in state["sets"]:
            funded = funded_until[data_set["payer"]]
            end = data_set["end"] or (math.inf if funded is None else funded + LOCKED_RENT)
            files = {commitment_of(path.name): path for path in (self.devnet_folder / "warm" / data_set["provider"] / "pieces").iterdir()}
            for piece in data_set["pieces"]:
                if (path := files.get(commitment_of(piece["cid"]))) and not piece["removalScheduled"]:
                    if not data_set["end"] or end > now:
                        yield (Copy("warm", data_set["provider"], path.name, data_set["id"], end=end, has_notice=bool(data_set["end"])),
                               self.names_in(path))

    def find(self, now: int) -> dict[str, set[Copy]]:
        found: dict[str, set[Copy]] = {name: set() for name in self.marks}
        places = [(Copy("local", member), self.names_in(path)) for member, path in self.local_files()]
        places += [(Copy("source", ""), self.names_in(path)) for path in self.site.source.parent.glob("*/*")]
        for copy, names in (*places, *self.remote(now)):
            for name in names:
                found[name].add(copy)
        return found

    def readable(self, copies: Iterable[Copy]) -> set[Copy]:
        return {copy for copy in copies if copy.holder not in self.failing}
