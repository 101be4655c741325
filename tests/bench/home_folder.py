"""The folder of `./dev bench home`: its files, a day's changes, and the comparison with a restored copy."""
import os
import pathlib
import random
import shutil
import stat
from collections.abc import Iterator
from typing import NamedTuple

from support.harness import check
from support.values import MIB

REAL_FOLDERS = ("/usr", "/opt")
MAX_REAL_SHARE = 0.85  # of the bytes; the rest is for the generated files that complete the count
FILES_IN_FOLDER, MIN_PHOTO_SIZE, TEXT_WORDS = 40, 256 << 10, 2_000_000
EDITED, REMOVED, RENAMED, ADDED = 0.01, 0.002, 0.002, 0.005  # a day's changes, as shares of the files


class Amount(NamedTuple):
    files: int
    size: int


def public_folders() -> Iterator[tuple[str, list[os.DirEntry]]]:
    """Yields the folders that every user may read, each with its links and public files. Cache tags would exclude their folders."""
    pending = [top for top in REAL_FOLDERS if os.path.isdir(top)]
    while pending:
        folder, entries = pending.pop(), []
        for entry in sorted(os.scandir(folder), key=lambda entry: entry.name):
            mode = entry.stat(follow_symlinks=False).st_mode
            if stat.S_ISDIR(mode) and mode & stat.S_IROTH and mode & stat.S_IXOTH:
                pending.append(entry.path)
            elif stat.S_ISLNK(mode) or (stat.S_ISREG(mode) and mode & stat.S_IROTH and entry.name != "CACHEDIR.TAG"):
                entries.append(entry)
        yield folder, entries


def copy_real_files(target: pathlib.Path, limit: Amount) -> Amount:
    """Copies a random sample of whole folders if the machine has more than `limit`."""
    sizes = [entry.stat().st_size for _, entries in public_folders() for entry in entries if not entry.is_symlink()]
    share = min(limit.files / max(len(sizes), 1), limit.size / max(sum(sizes), 1))
    draw, files, size = random.Random(1), 0, 0
    for folder, entries in public_folders():
        if draw.random() >= share:
            continue
        os.makedirs(f"{target}{folder}", exist_ok=True)
        for entry in entries:
            copy, found = f"{target}{entry.path}", entry.stat(follow_symlinks=False)
            if entry.is_symlink():
                os.symlink(os.readlink(entry), copy)
            elif files < limit.files and size + found.st_size <= limit.size:
                shutil.copyfile(entry, copy)
                os.chmod(copy, found.st_mode & 0o777 | stat.S_IWUSR)
                os.utime(copy, ns=(found.st_atime_ns, found.st_mtime_ns))
                files, size = files + 1, size + found.st_size
    return Amount(files, size)


def generate_files(target: pathlib.Path, amount: Amount) -> None:
    """Sizes are log-normal. Large files are incompressible, and small ones are text, of which a fifth share one mail folder."""
    draw = random.Random(target.name)
    words = ["".join(draw.choices("eeettaaooinnsshrdlcumwfgypbvk", k=draw.randint(2, 10))) for _ in range(20_000)]
    text = " ".join(draw.choices(words, [1 / rank for rank in range(1, len(words) + 1)], k=TEXT_WORDS)).encode()
    weights = [draw.lognormvariate(0, 2) for _ in range(amount.files)]
    total = sum(weights)
    for number, weight in enumerate(weights):
        size, group = int(amount.size * weight / total), number // FILES_IN_FOLDER
        if size >= MIN_PHOTO_SIZE:
            path, data = target / f"Pictures/{group // 100}/IMG_{number}.jpg", draw.randbytes(size)
        else:
            name = f"Mail/cur/{number}.eml" if number % 5 == 0 else f"Documents/{group // 50}/Büro {group}/note {number}.txt"
            start = draw.randrange(len(text) - size)
            path, data = target / name, text[start:start + size]
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_bytes(data)
        path.chmod(draw.choice((0o644, 0o644, 0o600, 0o664)))
        os.utime(path, ns=(modified := draw.randrange(14 * 10**17, 17 * 10**17), modified))


def fill(source: pathlib.Path, amount: Amount) -> Amount:
    """Returns the part that is real."""
    real = copy_real_files(source / "real", Amount(amount.files, int(amount.size * MAX_REAL_SHARE)))
    generate_files(source / "generated", Amount(amount.files - real.files, amount.size - real.size))
    return real


def change(source: pathlib.Path, amount: Amount) -> None:
    """An edit inserts 200 bytes at a random place."""
    draw = random.Random(2)
    for folder, folders, names in os.walk(source):
        folders.sort()
        for name in sorted(names):
            lot = draw.random()
            if lot >= EDITED + REMOVED + RENAMED or (path := pathlib.Path(folder, name)).is_symlink():
                continue
            if lot < EDITED:
                data = path.read_bytes()
                at = draw.randint(0, len(data))
                path.write_bytes(data[:at] + draw.randbytes(100).hex().encode() + data[at:])
            elif lot < EDITED + REMOVED:
                path.unlink()
            else:
                path.rename(f"{path}.old")
    generate_files(source / "added", Amount(int(amount.files * ADDED), int(amount.size * ADDED)))


def read_all(source: pathlib.Path) -> None:
    """Each program then finds the page cache in the same state."""
    for path in source.rglob("*"):
        if not path.is_symlink() and path.is_file():
            with open(path, "rb", buffering=0) as file:
                while file.read(MIB):
                    pass


def same_bytes(first: str, second: str) -> bool:
    with open(first, "rb", buffering=0) as one, open(second, "rb", buffering=0) as other:
        while block := one.read(MIB):
            if block != other.read(MIB):
                return False
        return not other.read(1)


def differences(original: str, restored: str) -> Iterator[str]:
    before, after = os.lstat(original), os.lstat(restored)
    if before.st_mode != after.st_mode:
        yield f"{restored} has the mode {after.st_mode:o}, not {before.st_mode:o}"
        return
    if before.st_mtime_ns != after.st_mtime_ns:
        yield f"{restored} has the time {after.st_mtime_ns}, not {before.st_mtime_ns}"
    if stat.S_ISDIR(before.st_mode):
        expected, found = set(os.listdir(original)), set(os.listdir(restored))
        yield from (f"{restored}/{name} is {'missing' if name in expected else 'surplus'}" for name in expected ^ found)
        for name in expected & found:
            yield from differences(f"{original}/{name}", f"{restored}/{name}")
    elif stat.S_ISLNK(before.st_mode):
        if os.readlink(original) != os.readlink(restored):
            yield f"{restored} has another target"
    elif not same_bytes(original, restored):
        yield f"{restored} has other contents"


def check_restored(source: pathlib.Path, restored: pathlib.Path) -> None:
    found = list(differences(str(source), str(restored)))
    check(not found, f"the restored folder has {len(found)} differences from the source: {found[:10]}")
