#!/usr/bin/env python3
"""No commit's result is discarded.

The compiler refuses an unused task and an unused named parameter. This rule refuses the ways around that: a cast to
void, std::ignore, and a callback whose parameter has no name, whether it is written in the call or declared before it.
"""
import re

from common import cpp_code, finish, relative, tracked

COMMIT = re.compile(r"\bcommit(?:_for|_steps)?(?:<[^<>()]*>)?\((?!\))")
DISCARD = re.compile(r"(\(void\)|static_cast<void>\(|std::ignore\s*[=,])\s*([\w:]+(\(\))?\s*(\.|->))*$")
IGNORES = r"\[[^\]]*\]\s*\(\s*(\[\[maybe_unused\]\][^()]*|(const )?(status|auto|result<[^()]*>) ?&*\s*)\)"


def arguments_at(code: str, start: int) -> tuple[list[str], int]:
    """The arguments of the call whose parenthesis ends at `start`, and the position after the call."""
    arguments, depth = [], 0
    for at in range(start, len(code)):
        if depth == 0 and code[at] in ",)":
            arguments.append(code[start:at].strip())
            start = at + 1
            if code[at] == ")":
                break
        depth += (code[at] in "([{") - (code[at] in ")]}")
    return arguments, start


def ignores_result(callback: str, before: str) -> bool:
    named = re.fullmatch(r"(?:std::move\()?(\w+)\)?", callback)
    if named and (declarations := list(re.finditer(rf"\b{named[1]}(\s*=\s*|[,)] )", before))):
        callback = before[declarations[-1].end():]
    return re.match(IGNORES, callback) is not None


def discards(code: str, call: re.Match[str]) -> bool:
    before = code[:call.start()]
    arguments, end = arguments_at(code, call.end())
    # The function that builds the transaction comes first, or after the actor or the caller.
    callbacks = arguments[2 if arguments[0].startswith("self") or call[0].startswith("commit_for") else 1:]
    if then := re.match(r"\s*\.then\(", code[end:]):
        callbacks += arguments_at(code, end + then.end())[0]
    return DISCARD.search(before[-200:]) is not None or any(ignores_result(one, before) for one in callbacks)


complaints = []
for path in tracked(".hpp", ".cpp"):
    if relative(path).startswith(("actors/", "node/")):
        source = cpp_code(path)
        lines = [source.count("\n", 0, call.start()) + 1 for call in COMMIT.finditer(source) if discards(source, call)]
        complaints += [f"{relative(path)}:{line} discards the result of a commit: handle or report it" for line in lines]
finish("commit_results", complaints)
