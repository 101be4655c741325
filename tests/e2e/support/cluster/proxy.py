"""`weir proxy` in front of the members of a cluster."""
import contextlib
import json
import subprocess
from collections.abc import Iterator

from support.harness import DEADLINE, WEIR, Api, check


@contextlib.contextmanager
def proxy(*arguments: str) -> Iterator[tuple[Api, int]]:
    with subprocess.Popen([WEIR, "proxy", "--listen", "127.0.0.1:0", "--json", *arguments], stdout=subprocess.PIPE,
                          stderr=subprocess.DEVNULL, text=True) as child:
        try:
            yield Api(json.loads(child.stdout.readline())["proxy"]), child.pid
            child.terminate()
            check(child.wait(DEADLINE) == 0, "the proxy did not stop cleanly")
        finally:
            child.kill()
