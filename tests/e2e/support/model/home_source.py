"""The home user's folder in the model of the home node: its changes, and the bytes that each may cost."""
import dataclasses
import hashlib
import itertools
import pathlib
import random
import shutil
from collections.abc import Callable

from support.values import MIB

LARGE = 8 * MIB  # the smallest file that reuses pieces
MAX_LARGE_FILES = 3
PAGE = 4096
LEAVES_AROUND_A_CHANGE = MIB  # two of the largest size
DRAINED_SHARE = 1 / 3  # of a changed file: pieces of which it needs little are stored again


@dataclasses.dataclass(frozen=True)
class File:
    digest: bytes
    size: int

    @staticmethod
    def of(data: bytes) -> File:
        return File(hashlib.sha256(data).digest(), len(data))


Tree = dict[str, File | None]  # None is a folder


def tree_of(top: pathlib.Path) -> Tree:
    return {path.relative_to(top).as_posix(): None if path.is_dir() else File.of(path.read_bytes()) for path in top.rglob("*")}


def differences(found: Tree, expected: Tree) -> list[str]:
    return sorted([*(f"extra {path}" for path in found.keys() - expected.keys()),
                   *(f"missing {path}" for path in expected.keys() - found.keys()),
                   *(f"other bytes in {path}" for path in found.keys() & expected.keys() if found[path] != expected[path])])


class Source:
    """Large files are named `large-N`, and one is always there. A night changes each at most once. All others are small files."""

    def __init__(self, top: pathlib.Path, chance: random.Random) -> None:
        self.top, self.random, self.numbers = top, chance, itertools.count()
        self.former: list[tuple[pathlib.Path, bytes]] = []
        self.changes: list[str] = []  # since the last run, like the next two
        self.touched: set[pathlib.Path] = set()
        self.edit_costs: dict[File, int] = {}  # of the large files that can build on their earlier bytes
        top.mkdir()
        for change in (self.add_file, self.add_folder, self.add_folder, self.add_file):
            change()

    def cost(self, tree: Tree, before: Tree) -> int:
        """The most bytes that one copy of `tree` may add to `before`. Moved and copied files add none."""
        known = set(before.values())
        return sum(self.edit_costs.get(file, file.size) for file in tree.values() if file and file not in known)

    def begin_day(self) -> None:
        self.changes, self.touched, self.edit_costs = [], set(), {}

    # Small files

    def files(self) -> list[pathlib.Path]:
        return sorted(path for path in self.top.rglob("*") if path.is_file() and not path.name.startswith("large"))

    def folders(self) -> list[pathlib.Path]:
        return sorted(path for path in self.top.rglob("*") if path.is_dir())

    def new_path(self, parent: pathlib.Path | None = None) -> pathlib.Path:
        return (parent or self.random.choice([self.top, *self.folders()])) / f"{self.random.choice(('a', 'z', 'é '))}{next(self.numbers)}"

    def new_bytes(self) -> bytes:
        """The largest spans two of the smallest pieces. Some can be compressed."""
        data = self.random.randbytes(self.random.choices((0, 200, 5000, 150_000, 2 * MIB + 9000), (2, 8, 8, 3, 1))[0])
        return data[::2].hex().encode() if self.random.random() < 0.3 else data

    def give_up_file(self) -> pathlib.Path:
        path = self.random.choice(self.files())
        self.former.append((path.relative_to(self.top), path.read_bytes()))
        return path

    def add_file(self) -> None:
        self.new_path().write_bytes(self.new_bytes())

    def add_folder(self) -> None:
        (folder := self.new_path()).mkdir()
        for _ in range(self.random.choice((0, 1, 3, 12))):
            self.new_path(folder).write_bytes(self.random.randbytes(300))

    def edit(self) -> None:
        self.give_up_file().write_bytes(self.new_bytes())

    def undo(self) -> None:
        """A path gets bytes that only an old version has."""
        if self.former:
            path, data = self.random.choice(self.former)
            (self.top / path).parent.mkdir(parents=True, exist_ok=True)
            (self.top / path).write_bytes(data)

    def copy(self) -> None:
        self.random.choice((shutil.copy, shutil.copy2))(self.random.choice(self.files()), self.new_path())

    def move(self) -> None:
        self.give_up_file().rename(self.new_path() if self.random.random() < 0.8 else self.give_up_file())

    def move_folder(self) -> None:
        if folders := self.folders():
            self.random.choice(folders).rename(self.new_path(self.top))

    def delete(self) -> None:
        if len(self.files()) > 1:
            self.give_up_file().unlink()

    def delete_folder(self) -> None:
        files = self.files()
        if folders := [folder for folder in self.folders() if not all(path.is_relative_to(folder) for path in files)]:
            shutil.rmtree(self.random.choice(folders))

    def download(self) -> None:
        """These files fill the piece of the night's other changes, until `delete_downloads`."""
        self.changes.append("download")
        for _ in range(3):
            (self.top / f"download-{next(self.numbers)}").write_bytes(self.random.randbytes(MIB))

    def delete_downloads(self) -> None:
        self.changes.append("delete_downloads")
        self.add_file()
        for path in self.top.glob("download-*"):
            path.unlink()

    def change_small_files(self) -> None:
        """Half of the runs have no new bytes."""
        moves, deletions = [self.move, self.move_folder], [self.delete, self.delete_folder]
        anything = [self.add_file, self.add_folder, self.edit, self.edit, self.undo, self.copy, *moves, *deletions]
        kinds, count = self.random.choice([*4 * [(anything, 5)], (moves, 2), (deletions, 1), ([self.copy, self.undo], 2), (anything, 0)])
        for change in self.random.choices(kinds, k=count):
            self.changes.append(change.__name__)
            change()

    # Large files

    def large_files(self) -> list[pathlib.Path]:
        return sorted(self.top.glob("large-*"))

    def new_large_path(self) -> pathlib.Path:
        self.touched.add(path := self.top / f"large-{next(self.numbers)}")
        return path

    def add_large(self, size: int) -> None:
        (path := self.new_large_path()).write_bytes(self.random.randbytes(size))
        self.changes.append(f"add {path.name} of {size}")

    def splice(self, path: pathlib.Path, at: int, removed: int, added: int) -> None:
        self.changes.append(f"{path.name} at {at} -{removed} +{added}")
        self.touched.add(path)
        before = path.read_bytes()
        path.write_bytes(after := before[:at] + self.random.randbytes(added) + before[at + removed:])
        if min(len(before), len(after)) >= LARGE:
            self.edit_costs[File.of(after)] = added + LEAVES_AROUND_A_CHANGE + int(DRAINED_SHARE * len(after))

    def edit_page(self, path: pathlib.Path) -> None:
        self.splice(path, self.random.randrange(path.stat().st_size - PAGE), PAGE, PAGE)

    def splice_somehow(self, path: pathlib.Path) -> None:
        """A cut rarely takes a file below `LARGE`."""
        size, some = path.stat().st_size, self.random.choice((1, 5000, 5000, MIB, 3 * MIB))
        at, added = self.random.randrange(size), min(some, MIB)
        cut = min(some, max(size - self.random.choice((LARGE, LARGE, LARGE, LARGE - MIB)), 0))
        edit, insert, append, truncate = (at, some, some), (at, 0, added), (size, 0, added), (size - cut, cut, 0)
        self.splice(path, *self.random.choice((edit, edit, insert, append, truncate, (at, cut, 0))))

    def rename_large(self, path: pathlib.Path) -> pathlib.Path:
        self.changes.append(f"rename {path.name} to {(target := self.new_large_path()).name}")
        return path.rename(target)

    def rename_and_edit(self, path: pathlib.Path) -> None:
        self.edit_page(self.rename_large(path))

    def rotate(self, path: pathlib.Path) -> None:
        """A log grows, and is renamed. A short one takes its path until it is rotated away too."""
        self.splice(path, path.stat().st_size, 0, 300_000)
        self.rename_large(path)
        self.changes.append("and rotate")
        path.write_bytes(self.random.randbytes(5000))

    def copy_large(self, path: pathlib.Path) -> None:
        if len(self.large_files()) < MAX_LARGE_FILES:
            self.changes.append(f"copy {path.name} to {shutil.copy(path, self.new_large_path()).name}")

    def delete_large(self, path: pathlib.Path) -> None:
        if any(other != path and other.stat().st_size >= LARGE for other in self.large_files()):
            self.changes.append(f"delete {path.name}")
            path.unlink()

    def change_large_file(self) -> None:
        for short in [path for path in self.large_files() if path.stat().st_size < MIB and path not in self.touched]:
            short.rename(self.new_path())
        changes: list[Callable[[pathlib.Path], object]] = [*6 * [self.splice_somehow], self.rename_large, self.rename_and_edit,
                                                           self.rotate, self.copy_large, self.delete_large]
        if untouched := [path for path in self.large_files() if path not in self.touched]:
            self.touched.add(path := self.random.choice(untouched))
            self.random.choice(changes)(path)

    def change(self) -> None:
        self.change_small_files()
        for _ in range(self.random.choice((0, 0, 1, 1, 2))):
            self.change_large_file()
