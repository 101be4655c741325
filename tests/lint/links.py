#!/usr/bin/env python3
"""Relative links in Markdown lead to a file and a heading, and pages that sources name exist."""
import functools
import re

from common import ROOT, finish, relative, tracked

FENCED = re.compile(r"^ *```.*?^ *```", re.DOTALL | re.MULTILINE)
LINK = re.compile(r"\]\(([^)\s]+)\)")
PAGE = re.compile(r"(?<![\w/.-])(?:docs|tests)/[\w/-]+\.md\b")
DECISION = re.compile(r"\bdecisions?[ /](\d{4})\b")
SOURCES = (".hpp", ".cpp", ".capnp", ".py", ".sh", ".ts", ".tsx", ".mjs", ".cmake", ".txt", ".toml", ".service", ".in")


def prose(path):
    """The text of a page with its code blocks blanked, so that line numbers stay the same."""
    return FENCED.sub(lambda block: "\n" * block[0].count("\n"), path.read_text())


@functools.cache
def anchors(path):
    """The anchors that GitHub derives from the headings of a page."""
    headings = re.findall(r"^#+ +(.+)$", prose(path), re.MULTILINE)
    return {re.sub(r"[^\w -]", "", heading.lower()).replace(" ", "-") for heading in headings}


def broken_links(path):
    for number, line in enumerate(prose(path).splitlines(), 1):
        for link in LINK.findall(re.sub(r"`[^`]*`", "", line)):
            if re.match(r"[a-z]+:", link):
                continue
            name, _, anchor = link.partition("#")
            target = (path.parent / name).resolve() if name else path
            if not target.exists():
                yield f"{relative(path)}:{number} links to {link}, which does not exist"
            elif anchor and target.suffix == ".md" and anchor not in anchors(target):
                yield f"{relative(path)}:{number} links to {link}, but the page has no such heading"


def broken_mentions(path):
    for number, line in enumerate(path.read_text(errors="replace").splitlines(), 1):
        for page in PAGE.findall(line):
            if not (ROOT / page).exists():
                yield f"{relative(path)}:{number} names {page}, which does not exist"
        for decision in DECISION.findall(line):
            if not any((ROOT / "docs/decisions").glob(f"{decision}-*.md")):
                yield f"{relative(path)}:{number} names decision {decision}, which does not exist"


complaints = [complaint for path in tracked(".md") for complaint in broken_links(path)]
for source in tracked(".md", *SOURCES):
    if not relative(source).startswith("tests/data/"):
        complaints += broken_mentions(source)
finish("links", complaints)
