"""What the home node sends and rents. The figures come from the devnet and its providers' disks, and never from the node."""
import pathlib
import subprocess

from support.contents.encryption import export_identities
from support.model.copies import commitment_of, decrypt, raw_blocks
from support.model.home_setup import Home
from support.model.lasting_ways import COPIES
from support.values import MIB

RUN_OVERHEAD = 64 << 10  # the name lists, the block offsets and a part of the catalog
CATALOG_BASE = 256 << 10
FRAMING = 1 / 32
MAX_UNUSED = MIB // 2  # the bytes that a piece may keep rented, however little of it is in use
DESTROYED = b"\xff" * 8  # the start of a file after a silent loss
ZSTD_MAGIC = b"\x28\xb5\x2f\xfd"


def in_mib(size: float) -> str:
    return f"{size / MIB:.2f} MiB"


class Costs:
    def __init__(self, home: Home) -> None:
        self.home, self.warm = home, home.network.warm
        self.identities = home.cluster.folder / "identities.txt"
        self.identities.write_text(export_identities(home.api))
        self.sizes: dict[bytes, int] = {}  # of each piece that a provider ever had, by its commitment
        self.allowed, self.stored_before, self.uploaded_before = CATALOG_BASE, 0, 0
        self.may_upload_again = False  # a fault has cut off transfers, or copies are replaced
        self.used: dict[str, int] = {}  # by piece; a run checks the rent for only one set of files

    def provider_files(self) -> dict[tuple[str, bytes], pathlib.Path]:
        return {(path.parts[-3], commitment_of(path.name)): path for path in self.home.cluster.devnet.folder.glob("devnet/warm/*/pieces/b*")
                if not path.suffix}

    def rented(self) -> dict[bytes, list[pathlib.Path]]:
        """The providers' files of each piece that is paid for."""
        files, found = self.provider_files(), {}
        for data_set in self.home.network.live_sets():
            for piece in data_set["pieces"]:
                if (key := (data_set["provider"], commitment_of(piece["cid"]))) in files and not piece["removalScheduled"]:
                    found.setdefault(key[1], []).append(files[key])
        return found

    # The bytes of a night

    def note_pieces(self) -> None:
        self.sizes |= {piece: paths[0].stat().st_size for piece, paths in self.rented().items() if piece not in self.sizes}

    def allow(self, size: int) -> None:
        self.allowed += int(size * (1 + FRAMING)) + RUN_OVERHEAD

    def close_account(self) -> tuple[str, bool]:
        """Compares the bytes since the last call with what was allowed. Returns the figures, and whether they fit."""
        self.note_pieces()
        stored = sum(self.sizes.values()) - self.stored_before
        uploaded = sum(int(provider["bytesReceived"]) for provider in self.warm.state()["providers"]) - self.uploaded_before
        fits = stored <= self.allowed and (self.may_upload_again or uploaded <= COPIES * self.allowed)
        figures = f"{in_mib(stored)} in new pieces and {in_mib(uploaded)} uploaded, for changes of at most {in_mib(self.allowed)}"
        self.stored_before, self.uploaded_before = self.stored_before + stored, self.uploaded_before + uploaded
        self.allowed, self.may_upload_again = CATALOG_BASE, False
        return figures, fits

    # The rent

    def used_bytes(self, path: pathlib.Path, files: list[bytes]) -> int:
        """Decrypts a piece, and counts the leaves that are in one of the files."""
        if path.name not in self.used:
            if (stored := path.read_bytes()).startswith(DESTROYED):
                return 0
            plain = decrypt(stored, self.identities)
            if plain.startswith(ZSTD_MAGIC):
                plain = subprocess.run(["zstd", "-d"], input=plain, capture_output=True, check=True).stdout
            self.used[path.name] = sum(len(block) for block in raw_blocks(plain) if any(block[:64] in data for data in files))
        return self.used[path.name]

    def needless_rent(self, files: list[bytes]) -> list[str]:
        """`files` are all that the user still wants. At least half of the rent is for them, and an eighth of each piece's."""
        rented, found = self.rented(), []
        total = sum(path.stat().st_size for paths in rented.values() for path in paths) / COPIES
        if total > 2 * (wanted := sum(map(len, set(files)))) + MAX_UNUSED:
            return [f"each copy rents {in_mib(total)} for files of {in_mib(wanted)}"]
        for paths in rented.values():
            if len(paths) > COPIES:
                found.append(f"{paths[0].name} has {len(paths)} copies")
            if (size := paths[0].stat().st_size) > MAX_UNUSED:
                used = max(self.used_bytes(path, files) for path in paths)
                if size - used > MAX_UNUSED and 8 * used < size:
                    found.append(f"{paths[0].name} rents {in_mib(size)} for {in_mib(used)}")
        return found
