"""Starting a process, and reading what it has used."""
import contextlib
import pathlib
import re

from support.harness import Process, check

LISTENERS = ["--api", "127.0.0.1:0", "--gateway", "127.0.0.1:0", "--pieces", "127.0.0.1:0"]


@contextlib.contextmanager
def started(folder, name, *arguments):
    process = Process(name, folder / name, [*arguments, "--data", folder / name]).start()
    try:
        check(process.wait_ready(), f"{name} ended: {process.tail()}")
        yield process.addresses
    finally:
        process.kill()


def peak_memory(pid: int) -> int:
    return int(re.search(r"VmHWM:\s*(\d+)", pathlib.Path(f"/proc/{pid}/status").read_text())[1]) << 10


def bytes_read_by(process: Process) -> int:
    """Includes what it has sent from files."""
    return int(pathlib.Path(f"/proc/{process.child.pid}/io").read_text().split()[1])
