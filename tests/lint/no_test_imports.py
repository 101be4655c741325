#!/usr/bin/env python3
"""No file in tests/ imports a *_test module. Code that tests share belongs in tests/e2e/support."""
import ast

from common import finish, relative, tracked


def imported_modules(node):
    """The dotted names that a statement, or a call with a literal name, may import."""
    if isinstance(node, ast.Import):
        return [alias.name for alias in node.names]
    if isinstance(node, ast.ImportFrom):
        # The names count only if a test program has one, because a function's name may also end in _test.
        return [node.module or "", *(alias.name for alias in node.names if alias.name in programs)]
    if isinstance(node, ast.Call) and getattr(node.func, "attr", getattr(node.func, "id", "")) in ("import_module", "__import__"):
        return [str(argument.value) for argument in node.args[:1] if isinstance(argument, ast.Constant)]
    return []


files = [path for path in tracked(".py") if relative(path).startswith("tests/")]
programs = {path.stem for path in files if path.stem.endswith("_test")}
finish("no_test_imports", [f"{relative(path)}:{node.lineno} imports {name}: move the shared code to tests/e2e/support"
                           for path in files for node in ast.walk(ast.parse(path.read_text(), path))
                           for name in imported_modules(node) if name.endswith("_test")])
