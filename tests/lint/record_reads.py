#!/usr/bin/env python3
"""A read of the records that fails is an error: `value_or` must not turn it into "none".

A read is a method of `records::reader`, or a function that takes a reader or a snapshot and returns a result. The rule
knows those by name, and follows a result into the variable that it is assigned to.
"""
import re

from common import cpp_code, finish, relative, tracked

PRODUCT = ("actors/", "adapters/", "messages/", "node/", "storage/")
DECLARATION = re.compile(r"\b(result|optional)<[^;(){}]*>\s+(?:\w+::)*(\w+)\(([^;{}]*)")
TAKES_READER = re.compile(r"\breader ?[&*>]|\bsnapshot[& ]")
VALUE_OR = re.compile(r"(?:(\w+)|std::move\((\w+)\)|\))\s*\.value_or\(")
CALLEE = re.compile(r"(\.|->|std::)?(?:template )?(\w+)(<[^;()]*>)?$")


def declared(*codes: str) -> tuple[set[str], set[str]]:
    """The names of the reads that the files declare, and of their other functions whose value has `value_or`."""
    reads, others = set(), set()
    for kind, name, parameters in (found for code in codes for found in DECLARATION.findall(code)):
        (reads if kind == "result" and TAKES_READER.search(parameters) else others).add(name)
    return reads, others


def callee(code: str, use: re.Match[str]) -> re.Match[str] | None:
    """The function whose value gets the `value_or`."""
    at, depth = use.start(), 0
    if variable := use[1] or use[2]:
        assignments = list(re.finditer(rf"\b{variable} =\s[^;]*|auto&* {variable},", code[:at]))
        if not assignments or not assignments[-1][0].endswith(")"):
            return None
        at = assignments[-1].end() - 1
    while depth := depth + (code[at] == ")") - (code[at] == "("):
        at -= 1
    return CALLEE.search(code, max(at - 200, 0), at)


def is_read(call: re.Match[str], functions: set[str], methods: set[str]) -> bool:
    access, name, record = call.groups()
    if access in (".", "->"):
        return name in methods or (name in ("find", "get", "list", "keys") and record not in (None, "<int>"))
    return not access and name in functions


sources = {relative(path): cpp_code(path) for path in tracked(".hpp", ".cpp") if relative(path).startswith(PRODUCT)}
shared_reads, shared_others = declared(*(code for path, code in sources.items() if path.endswith(".hpp")))
complaints = []
for path, code in sources.items():
    reads, others = declared(code)
    functions = reads | (shared_reads - others)  # a file's own function hides one of the same name
    methods = (functions - shared_others) | {"find_raw"}  # the class is unknown, so the name must be unambiguous
    for use in VALUE_OR.finditer(code):
        if (call := callee(code, use)) and is_read(call, functions, methods):
            line = code.count("\n", 0, use.end()) + 1
            complaints.append(f"{path}:{line} hides a failed read of the records with value_or: return or report it")
finish("record_reads", complaints)
