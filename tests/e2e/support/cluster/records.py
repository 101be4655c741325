"""Writes to a cluster, and compares its members' shared records."""
import urllib.error

from support.harness import check
from support.polling import eventually


def write(member, name):
    """Repeats the write until the member has a majority."""
    def attempt():
        try:
            return member.api.post("/api/v1/collections", {"name": name})
        except urllib.error.HTTPError:
            return name in written(member)
    return eventually(attempt, f"the write of {name} through {member.name}")


def written(member):
    return {item["name"] for item in member.api.everything("/api/v1/collections")}


def check_equal_records(members):
    """Compares every table at the newest revision that one of the members has."""
    head = max(member.revision() for member in members)
    eventually(lambda: all(member.revision() >= head for member in members), f"revision {head}")
    first, *others = [member.api.get("/api/v1/cluster/digest", at=head) for member in members]
    check(first["tables"] and first["revision"] == head, f"{first}")
    for member, other in zip(members[1:], others, strict=True):
        check(other == first, f"{member.name} differs in {[t['table'] for t in other['tables'] if t not in first['tables']]}")


def check_refused(node, words):
    check(not node.try_start(), f"{node.name} has started")
    check(words in node.tail(), f"no '{words}' in: {node.tail()}")


def start_together(members):
    """A member that is started alone waits some seconds for a majority."""
    for member in members:
        member.start()
    for member in members:
        check(member.wait_ready(), f"{member.name} ended: {member.tail()}")
        member.api.base = member.addresses["api"]
