#!/usr/bin/env python3
"""mypy passes in strict mode on new Python files outside tests/. It is installed into build/ on first use."""
import subprocess
import sys

from common import ROOT, new_files, python_tool, relative

files = [path for path in new_files(".py") if not relative(path).startswith("tests/")]
sys.exit(subprocess.call([python_tool("mypy", "2.5.0"), "--strict", "--no-error-summary",
                          "--cache-dir", "build/mypy-cache", *files], cwd=ROOT))
