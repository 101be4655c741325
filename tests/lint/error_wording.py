#!/usr/bin/env python3
"""No decision depends on the wording of Weir's own errors. Use the code, or pass the fact separately.

Some outside systems have only text. A comment on the line or above it names them: "// wording of Lotus". Comparing two
messages, to see whether a problem has changed, is allowed.
"""
import re

from common import finish, relative, tracked

TEXT = (r'(?:(?:\.|->)(?:message|because)\b\}?|\["(?:detail|message)"\]\.(?:text|string\(\))'
        r"|\bto_string\((?:e|why|[\w.]+\.error\(\))\))")
SEARCH = r"\.(?:r?find|starts_with|ends_with|contains|compare)\("
# A literal, a constant, or the message of an error that was made only for the comparison.
FIXED = r'(?:"[^"\n]+"|[\w:]+(?![\w:.(\[-])|(?!std::)[\w:]+\([^()]*\)\.message)'
FORBIDDEN = re.compile("|".join([
    rf"{TEXT}\s*{SEARCH}(?!')",
    rf"{TEXT}\s*[=!]=\s*{FIXED}",
    rf'"\s*[=!]=\s*[\w.()>-]+{TEXT}',
    rf"\b(?:regex_search|regex_match|ranges::search|contains|strstr)\([\w.()>-]+{TEXT}",
    rf'\b(?:message|reason|why|value){SEARCH}"[^"\n]*\w \w',
    rf"""(?:\be|\bwhy|error\(\))\.value{SEARCH}(?!'|"/|\w+::)""",  # a path or a shared constant is no wording
    r'[=!]=\s*"(?:[Tt]he|[Aa]n?) \w',
]))

complaints = []
for path in tracked(".hpp", ".cpp"):
    name = relative(path)
    if name.startswith(("tests/", "docs/")):
        continue
    lines = path.read_text().splitlines()
    code = "\n".join(re.sub(r"(^|\s)//.*", "", line) for line in lines)
    for found in FORBIDDEN.finditer(code):
        index = code.count("\n", 0, found.start())
        if not any(re.search(r"//.*wording of \w", line) for line in lines[max(index - 1, 0):index + 1]):
            complaints.append(f"{name}:{index + 1} decides by the text of an error: use its code")
finish("error_wording", complaints)
