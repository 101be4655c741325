"""The test program libp2p_peer as a process."""
import contextlib
import os
import pathlib
import subprocess
import sys
from collections.abc import Iterator

from gobuild import ROOT
from kubo_daemon import TIMEOUT

sys.path.insert(0, str(ROOT / "tests/e2e"))
from support.harness import check  # noqa: E402

PEER = os.environ.get("WEIR_LIBP2P_PEER", str(ROOT / "build/release/libp2p_peer"))


class Peer:
    """A running libp2p_peer.cpp."""

    def __init__(self, process: subprocess.Popen[str]) -> None:
        self.process, self.pid = process, process.pid
        self.address = process.stdout.readline().strip()
        self.id = self.address.rpartition("/")[2]

    def __call__(self, *words: object) -> list[str]:
        print(*words, file=self.process.stdin, flush=True)
        answer = self.process.stdout.readline().split()
        check(answer[:1] == ["ok"], f"{words} failed: {' '.join(answer)}")
        return answer[1:]


@contextlib.contextmanager
def peer(folder: pathlib.Path, *options: str) -> Iterator[Peer]:
    folder.mkdir()
    with subprocess.Popen([PEER, folder, *options], stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True) as process:
        try:
            yield Peer(process)
            process.stdin.close()
            check(process.wait(TIMEOUT) == 0, f"the peer exited with {process.returncode}")
        finally:
            process.kill()
