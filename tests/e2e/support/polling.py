"""Waiting for a state that has no event."""
import functools
import time

from support.harness import DEADLINE, Failure


def eventually(probe, what, seconds=DEADLINE, *, interval=0.02, retried=OSError):
    """Returns the first true result of `probe`. By default the probe may fail to connect, or be refused, meanwhile."""
    end = time.monotonic() + seconds
    last = None
    while time.monotonic() < end:
        try:
            if last := probe():
                return last
        except retried as error:
            last = error
        time.sleep(interval)
    raise Failure(f"timed out waiting for: {what}; last: {last!r}")


# For nodes that must answer throughout: a failed request fails the test at once.
eventually_strict = functools.partial(eventually, interval=0.05, retried=())
