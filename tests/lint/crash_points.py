#!/usr/bin/env python3
"""The crash points that the files crash_points.txt declare are those that the program passes, outside its tests."""
import re

from common import finish, relative, tracked

declared = {name: relative(path) for path in tracked(".txt") if path.name == "crash_points.txt"
            for name in re.findall(r"^[a-z_.]+", path.read_text(), re.M)}
passed = {name: relative(path) for path in tracked(".hpp", ".cpp") if not relative(path).startswith("tests/")
          for name in re.findall(r'crash_point\(\s*"([^"]*)"', path.read_text())}
finish("crash_points", [f"{path}: no source passes '{name}'" for name, path in declared.items() if name not in passed]
       + [f"{path}: no crash_points.txt declares '{name}'" for name, path in passed.items() if name not in declared])
