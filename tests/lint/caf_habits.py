#!/usr/bin/env python3
"""Habits that CAF 0.17.6 punishes the lack of.

No infinite timeouts (but where the line says why: "// infinite: ..."), no default captures by copy, no blocking actors, no CAF
streams or groups, no <caf/all.hpp> (it costs a second in every file).

No actor_cast to a typed handle, because the compiler does not check it: compose the handle with `extend_with`, or convert
with `handle{self}`. Weak pointers and relays have no type, so a cast may say why on its line or the one above: "// cast: ...".

Only the macros of task.hpp may write co_await, so that no temporary lives across a wait.
"""
import re

from common import finish, relative, tracked

FORBIDDEN = [
    (re.compile(r"\bcaf::infinite\b|\brequest\([^;]*\binfinite\b"), "uses an infinite timeout"),
    (re.compile(r"\[=\s*[\],]"), "captures everything by copy"),
    (re.compile(r"\bblocking_actor\b"), "uses a blocking actor"),
    (re.compile(r"<caf/all\.hpp>"), "includes all of CAF"),
    (re.compile(r"\bcaf::group\b|\bcaf::stream\b"), "uses a group or a stream of CAF"),
]
AWAIT, TASK_HEADER = re.compile(r"(?<!operator )\bco_await\b"), "actors/support/service/task.hpp"
TYPED_CAST = re.compile(r"\bactor_cast<(?!caf::(actor|actor_addr|strong_actor_ptr|weak_actor_ptr|abstract_actor\*)>)")
complaints = []
for path in tracked(".hpp", ".cpp"):
    name = relative(path)
    lines = path.read_text().splitlines()
    for number, (above, line) in enumerate(zip(["", *lines], lines, strict=False), 1):
        code, _, comment = line.partition("//")
        if AWAIT.search(code) and name != TASK_HEADER:
            complaints.append(f"{name}:{number} writes co_await: use WEIR_AWAIT")
        if name.startswith("tests/") or comment.startswith(" infinite: "):
            continue
        if TYPED_CAST.search(code) and "// cast: " not in above + line:
            complaints.append(f"{name}:{number} casts to a typed handle: declare the interface in the handle's type")
        for pattern, what in FORBIDDEN:
            if pattern.search(code):
                complaints.append(f"{name}:{number} {what}")
finish("caf_habits", complaints)
