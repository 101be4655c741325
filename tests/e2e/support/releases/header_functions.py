#!/usr/bin/env python3
"""Lists the public functions that a tree of installed headers declares, by Clang's syntax tree.

usage: header_functions.py INCLUDE_FOLDER > tests/data/released/NAME/functions.txt

A line has a function's name, its result, its parameters and its qualifiers, separated by tabs. A parameter that has a
default value ends in "=". A friend is listed in its namespace, where argument-dependent lookup finds it.
"""
import json
import pathlib
import re
import subprocess
import sys
from collections.abc import Iterator
from typing import Any, NamedTuple

CLANG = "clang++-19"
# Cap'n Proto 0.9 relies on a reversed operator== that GCC 12 finds and Clang 19 does not.
PRELUDE = "#include <kj/string.h>\nnamespace kj { bool operator==(const char*, const StringPtr&); }\n"
FUNCTIONS = ("FunctionDecl", "CXXMethodDecl", "CXXConstructorDecl", "CXXConversionDecl")
TEMPLATES = ("FunctionTemplateDecl", "ClassTemplateDecl")
# The compiler rewrites each of these operators to the other one.
REWRITTEN = {"operator!=": "operator==", **{f"operator{sign}": "operator<=>" for sign in ("<", ">", "<=", ">=")}}
# The generated code of the schema has a test of its own.
SKIPPED_SCOPES = ("weir::wire",)
# The ordinal file fixes these calls, and the syntax tree of their schema would take gigabytes.
SKIPPED_HEADERS = ("operations.hpp", "operation_session.hpp")


class Function(NamedTuple):
    name: str
    result: str
    parameters: tuple[str, ...]
    qualifiers: str

    @staticmethod
    def parse(line: str) -> "Function":
        name, result, parameters, qualifiers = line.split("\t")
        return Function(name, result, tuple(parameters.split("; ")) if parameters else (), qualifiers.strip("[]"))

    def line(self) -> str:
        return "\t".join([self.name, self.result, "; ".join(self.parameters), f"[{self.qualifiers}]"])

    def serves_callers_of(self, old: "Function") -> bool:
        """A function may gain parameters with defaults, defaults, and `const`."""
        kept, added = self.parameters[:len(old.parameters)], self.parameters[len(old.parameters):]
        return (self.result == old.result and len(kept) == len(old.parameters)
                and all(new in (was, was + "=") for new, was in zip(kept, old.parameters, strict=True))
                and all(new.endswith("=") for new in added)
                and (self.qualifiers == old.qualifiers or not old.qualifiers))


def plain_type(text: str) -> str:
    """Leaves out what does not matter to a caller: our namespace, and passing by value or by constant reference."""
    text = re.sub(r"\bweir::", "", text).strip()
    return re.sub(r"^const ([^*]*) &$", r"\1", text)


def function_of(node: dict[str, Any], scope: str) -> Function:
    signature = node["type"]["qualType"]
    parameters = tuple(plain_type(inner["type"]["qualType"]) + ("=" if "init" in inner else "")
                       for inner in node.get("inner", ()) if inner["kind"] == "ParmVarDecl")
    is_const = re.search(r"\) const( &+)?( noexcept)?( -> .*)?$", signature)
    qualifiers = "static" if node.get("storageClass") == "static" else "const" if is_const else ""
    # Whether `auto` has been deduced yet depends on what the other headers use.
    result = "ordering" if node["name"] == "operator<=>" else plain_type(signature.partition("(")[0])
    return Function(f"{scope}::{node['name']}", result, parameters, qualifiers)


def is_callable(node: dict[str, Any]) -> bool:
    """A defaulted function is deleted if a member lacks the operation. A defaulted <=> implicitly declares ==."""
    is_deleted = node.get("explicitlyDeleted") or node.get("explicitlyDefaulted") == "deleted"
    return not is_deleted and (not node.get("isImplicit") or node["name"] == "operator==")


def friends_in(node: dict[str, Any], namespace: str) -> Iterator[Function]:
    first = next((inner for inner in node.get("inner", ()) if inner["kind"] in ("FunctionDecl", "FunctionTemplateDecl")), None)
    if first and first["kind"] == "FunctionTemplateDecl":
        yield from friends_in(first, namespace)
    elif first and is_callable(first):
        yield function_of(first, namespace)


def declared_in(node: dict[str, Any], scope: str, namespace: str = "") -> Iterator[Function]:
    kind, name = node.get("kind"), node.get("name", "")
    if scope in SKIPPED_SCOPES:
        return
    if kind in FUNCTIONS:
        if is_callable(node) and "parentDeclContextId" not in node:  # that marks a definition outside of its class
            yield function_of(node, scope)
    elif kind in TEMPLATES:  # the declarations after the first one are instantiations
        first = next((inner for inner in node.get("inner", ()) if inner["kind"] in (*FUNCTIONS, "CXXRecordDecl")), {})
        yield from declared_in(first, scope, namespace)
    elif kind in ("NamespaceDecl", "CXXRecordDecl") and name not in ("", "detail") and not node.get("isImplicit"):
        scope = f"{scope}::{name}".removeprefix("::")
        namespace = scope if kind == "NamespaceDecl" else namespace
        is_private = node.get("tagUsed") == "class"
        for inner in node.get("inner", ()):
            if inner["kind"] == "AccessSpecDecl":
                is_private = inner["access"] == "private"
            elif inner["kind"] == "FriendDecl":  # access does not apply to it
                yield from friends_in(inner, namespace)
            elif not is_private:
                yield from declared_in(inner, scope, namespace)


def functions_of(include: pathlib.Path) -> set[Function]:
    headers = [path for path in sorted(include.rglob("*.hpp")) if path.name not in SKIPPED_HEADERS]
    source = PRELUDE + "".join(f'#include "{path.relative_to(include)}"\n' for path in headers)
    done = subprocess.run([CLANG, "-std=c++20", "-w", "-fsyntax-only", "-I.", "-Xclang", "-ast-dump=json",
                           "-Xclang", "-ast-dump-filter=weir", "-x", "c++", "-"],
                          input=source, cwd=include, capture_output=True, text=True, check=False)
    if done.returncode != 0:
        raise OSError(f"the headers do not compile: {done.stderr[:3000]}")
    found: set[Function] = set()
    for start in re.finditer(r"^\{", done.stdout, re.MULTILINE):
        node = json.JSONDecoder().raw_decode(done.stdout, start.start())[0]
        if node.get("name") == "weir":
            found.update(declared_in(node, ""))
    return found


def lost_functions(released: list[Function], current: set[Function]) -> list[str]:
    by_name: dict[str, list[Function]] = {}
    for function in current:
        by_name.setdefault(function.name, []).append(function)

    def is_served(old: Function) -> bool:
        scope, _, name = old.name.rpartition("::")
        rewritten = by_name.get(f"{scope}::{REWRITTEN[name]}", ()) if name in REWRITTEN else ()
        return (any(new.serves_callers_of(old) for new in by_name.get(old.name, ()))
                or any(new._replace(result=old.result).serves_callers_of(old) for new in rewritten))

    return [old.line() for old in released if not is_served(old)]


if __name__ == "__main__":
    print(*sorted(function.line() for function in functions_of(pathlib.Path(sys.argv[1]))), sep="\n")
