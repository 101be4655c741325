#!/usr/bin/env python3
"""No file in node/api or node/operations builds or commits a transaction. That is the job of the owning service."""
import re

from common import finish, relative, tracked

FORBIDDEN = [
    (re.compile(r"\b(transaction_builder|build_transaction)\b"), "builds a transaction"),
    # A commit of records takes arguments. `commit()` makes blocks durable, and `commit_v` to another actor ends an upload.
    (re.compile(r"(\.|->)commit(<.*>)?\((?!\))|\b(commit_batcher|record_store_actor)\b|\bcommits\.store\b"),
     "commits a transaction"),
]

complaints = []
for path in tracked(".hpp", ".cpp"):
    name = relative(path)
    if not name.startswith(("node/api/", "node/operations/")):
        continue
    for number, line in enumerate(path.read_text().splitlines(), 1):
        code = line.partition("//")[0]
        complaints += [f"{name}:{number} {what}: send a request to the service that owns the records"
                       for pattern, what in FORBIDDEN if pattern.search(code)]
finish("no_commits", complaints)
