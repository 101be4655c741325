#!/usr/bin/env python3
"""The installed headers are those that the manual's libraries name, and what these include. There are at most 120."""
import re

from common import ROOT, finish, relative, tracked

LIST = "cmake/packaging/installed_headers.txt"
MAX_HEADERS = 120
PAGE = ROOT / "docs/libraries.md"
INCLUDE = re.compile(r'^\s*#\s*include\s*"([^"]+\.hpp)"', re.M)


def with_includes(headers: set[str]) -> set[str]:
    found: set[str] = set()
    while pending := {name for name in headers - found if (ROOT / name).is_file()}:
        found |= pending
        headers = {name for header in pending for name in INCLUDE.findall((ROOT / header).read_text())}
    return found


installed = {line for line in (ROOT / LIST).read_text().splitlines() if not line.startswith("#")}
manual = [path for path in tracked(".md", ".cpp") if re.match(r"README|docs/(?!internals/|decisions/)", relative(path))]
named = set(re.findall(r"`([\w/]+\.hpp)`", PAGE.read_text())) | {name for path in manual for name in INCLUDE.findall(path.read_text())}
required = named | with_includes(named)
finish("installed_headers", [
    *(f"the manual names {name}, which does not exist" for name in sorted(named) if not (ROOT / name).is_file()),
    *(f"{LIST} lacks {name}, which the manual names or an installed header includes" for name in sorted(required - installed)),
    *(f"{LIST} has {name}, which the manual's libraries do not need" for name in sorted(installed - required)),
    *([f"{LIST} has {len(installed)} headers; the limit is {MAX_HEADERS}"] if len(installed) > MAX_HEADERS else [])])
