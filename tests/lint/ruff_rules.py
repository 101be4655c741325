#!/usr/bin/env python3
"""ruff passes on new Python files. It is installed into build/ on first use; the rules are in ruff.toml."""
import subprocess
import sys

from common import ROOT, new_files, python_tool

files = new_files(".py")
sys.exit(subprocess.call([python_tool("ruff", "0.17.9"), "check", "--quiet", "--no-cache", *files], cwd=ROOT))
