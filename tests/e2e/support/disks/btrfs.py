"""A real Btrfs disk."""
import contextlib
import os
import pathlib
import shutil
import subprocess
from collections.abc import Iterator

from support.harness import Skipped


@contextlib.contextmanager
def real_btrfs(folder: pathlib.Path) -> Iterator[pathlib.Path]:
    """Yields its top. It needs root, a loop device and btrfs-progs."""
    image, disk = folder / "btrfs.img", folder / "btrfs"
    if os.geteuid() != 0 or not shutil.which("mkfs.btrfs"):
        raise Skipped("real Btrfs needs root and btrfs-progs")
    disk.mkdir()
    with image.open("wb") as file:
        file.truncate(128 << 20)
    subprocess.run(["mkfs.btrfs", "-q", image], capture_output=True, check=True)
    if subprocess.run(["mount", "-o", "loop", image, disk], capture_output=True, check=False).returncode:
        raise Skipped("this machine cannot mount Btrfs")
    try:
        yield disk
    finally:
        subprocess.run(["umount", "--lazy", "--recursive", disk], check=True)
