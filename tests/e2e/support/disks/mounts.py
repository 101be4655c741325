"""File systems that a test mounts in a namespace of its own."""
import contextlib
import os
import pathlib
import subprocess
import sys
from collections.abc import Iterator

from support.harness import Skipped

MARK = "WEIR_TEST_OWN_MOUNTS"


def enter_mount_namespace() -> None:
    """Starts the test program again in its own mount namespace, if the system allows that."""
    unshare = ["unshare", "--map-root-user", "--mount"]
    if MARK not in os.environ and subprocess.run([*unshare, "true"], capture_output=True, check=False).returncode == 0:
        os.execvpe(unshare[0], [*unshare, sys.executable, *sys.argv], {**os.environ, MARK: "1"})


@contextlib.contextmanager
def mounted(at: pathlib.Path, *what: object) -> Iterator[None]:
    """Mounts an empty file system, unless `what` has other arguments for `mount`."""
    if MARK not in os.environ:
        raise Skipped("this machine allows no mount namespaces")
    at.mkdir(parents=True, exist_ok=True)
    subprocess.run(["mount", *map(str, what or ("-t", "tmpfs", "none")), at], check=True)
    try:
        yield
    finally:
        subprocess.run(["umount", "--lazy", at], check=True)
