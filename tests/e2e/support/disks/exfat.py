"""An exFAT disk at FOLDER/disk. Each function yields the environment of a command that writes to it."""
import contextlib
import os
import pathlib
import shutil
import subprocess
from collections.abc import Iterator

from support.harness import Skipped


@contextlib.contextmanager
def real_exfat(folder: pathlib.Path) -> Iterator[dict[str, str]]:
    """Through FUSE. It needs root, a loop device and the programs of exfat-fuse and exfatprogs."""
    image, disk = folder / "disk.img", folder / "disk"
    if os.geteuid() != 0 or not all(map(shutil.which, ("mkfs.exfat", "mount.exfat-fuse", "losetup"))):
        raise Skipped("real exFAT needs root, exfat-fuse and exfatprogs")
    disk.mkdir()
    with image.open("wb") as file:
        file.truncate(64 << 20)
    subprocess.run(["mkfs.exfat", image], capture_output=True, check=True)
    loop = subprocess.run(["losetup", "--find", "--show", image], capture_output=True, text=True, check=False).stdout.strip()
    if not loop:
        raise Skipped("this machine has no free loop device")
    is_mounted = subprocess.run(["mount.exfat-fuse", loop, disk], capture_output=True, check=False).returncode == 0
    subprocess.run(["losetup", "--detach", loop], check=True)  # it goes when the disk is unmounted
    if not is_mounted:
        raise Skipped("this machine allows no FUSE mounts")
    try:
        yield dict(os.environ)
    finally:
        subprocess.run(["umount", "--lazy", disk], check=True)


@contextlib.contextmanager
def exfat_stand_in(folder: pathlib.Path) -> Iterator[dict[str, str]]:
    """See exfat_shim.c."""
    library = folder / "exfat-shim.so"
    subprocess.run(["cc", "-shared", "-fPIC", "-o", library, pathlib.Path(__file__).with_name("exfat_shim.c")], check=True)
    (folder / "disk").mkdir()
    yield {**os.environ, "LD_PRELOAD": str(library)}
