#!/usr/bin/env python3
"""A header is installed only if it was released, if the manual names it, or if such a header includes it.

Every installed function must keep working in all later versions, so an internal header stays out.
"""
import re

from common import ROOT, finish, git, relative, tracked

LIST = "cmake/packaging/installed_headers.txt"
# This release installed all headers in these places. Later ones install the list.
RELEASE = "3a313111"
PLACES = ["messages/types", "storage", "adapters/libp2p", "adapters/loop/uv_loop.hpp", "adapters/rpc/client", "adapters/rpc/errors.hpp"]
INCLUDE = re.compile(r'^\s*#\s*include\s*"([^"]+\.hpp)"', re.M)


def with_includes(headers: set[str]) -> set[str]:
    found: set[str] = set()
    while pending := {name for name in headers - found if (ROOT / name).is_file()}:
        found |= pending
        headers = {name for header in pending for name in INCLUDE.findall((ROOT / header).read_text())}
    return found


installed = {line for line in (ROOT / LIST).read_text().splitlines() if not line.startswith("#")}
released = {name for name in git("ls-tree", "-r", "--name-only", RELEASE, "--", *PLACES) if name.endswith(".hpp")}
manual = [path for path in tracked(".md", ".cpp") if re.match(r"README|docs/(?!internals/|decisions/)", relative(path))]
named = {name for path in manual for name in re.findall(r"[\w/]+\.hpp", path.read_text())}
examples = {name for path in manual for name in INCLUDE.findall(path.read_text())}
required = released | with_includes(released | examples | installed & named)
finish("installed_headers", [
    *(f"{LIST} lacks {name}, which was released, or which an example or an installed header includes"
      for name in sorted(required - installed)),
    *(f"{LIST} has {name}, which was not released and is not in the manual" for name in sorted(installed - required))])
