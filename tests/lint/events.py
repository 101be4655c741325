#!/usr/bin/env python3
"""Every kind of event has its row in docs/reference/events.md, with its meaning and the fields that the code gives it."""
import re

from common import ROOT, finish, relative, tracked

CATALOGUE, TABLE = "messages/types/event.cpp", "docs/reference/events.md"


def call(text, begin):
    """From the "(" at `begin` to the one that closes it."""
    depth = 0
    for at in range(begin, len(text)):
        depth += {"(": 1, ")": -1}.get(text[at], 0)
        if depth == 0:
            return text[begin:at]
    return text[begin:]


kinds = {kind: (name, meaning) for kind, name, meaning in
         re.findall(r'event_info\{(\w+), "([\w.]+)",\s*"([^"]+)"\}', (ROOT / CATALOGUE).read_text())}
rows = {}
complaints = []
for line in (ROOT / TABLE).read_text().splitlines():
    if found := re.match(r"\| `([\w.]+)` \| [^|]+ \| ([^|]*) \| ([^|]+) \|$", line):
        name, fields, meaning = found.groups()
        if name in rows:
            complaints.append(f"{TABLE}: '{name}' has two rows")
        rows[name] = ({field.rstrip("?") for field in fields.split()}, meaning.strip())
names = {name for name, _ in kinds.values()}
complaints += [f"{TABLE}: '{name}' is no event of {CATALOGUE}" for name in rows if name not in names]
for name, meaning in kinds.values():
    if name not in rows:
        complaints.append(f"{TABLE}: '{name}' has no row")
    elif rows[name][1] != meaning:
        complaints.append(f"{TABLE}: '{name}' means \"{meaning}\" in {CATALOGUE}")
for path in tracked(".cpp", ".hpp"):
    if relative(path).startswith("tests/"):
        continue
    text = path.read_text()
    for said in re.finditer(r"\bsay(\()\s*event_kind::(\w+)", text):
        name = kinds[said[2]][0]
        for field in re.findall(r'fact\("(\w+)"', call(text, said.start(1))):
            if name in rows and field not in rows[name][0]:
                complaints.append(f"{TABLE}: '{name}' has a field '{field}' ({relative(path)})")
finish("events", complaints)
