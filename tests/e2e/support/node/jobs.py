"""The runs of the jobs in a node's queue."""
from support.harness import check


def ended(watch, name, run, kind="done"):
    """Waits for the end of a run, and returns its message."""
    event = watch.wait_for(lambda e: e["kind"] in ("queue.done", "queue.failed", "queue.cancelled")
                           and e["subject"] == name and e["fields"]["run"] == str(run))
    check(event["kind"] == "queue." + kind, event)
    return event["fields"]["message"]
