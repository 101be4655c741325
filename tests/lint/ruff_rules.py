#!/usr/bin/env python3
"""ruff passes on new Python files. It is installed into build/ on first use; the rules are in ruff.toml."""
import subprocess
import sys

from common import ROOT, new_files

VERSION = "0.17.8"
environment = ROOT / f"build/ruff-{VERSION}"
if not (environment / "bin/ruff").exists():
    subprocess.run([sys.executable, "-m", "venv", environment], check=True)
    subprocess.run([environment / "bin/pip", "install", "-q", "--disable-pip-version-check", f"ruff=={VERSION}"],
                   check=True)
files = new_files(".py")
sys.exit(subprocess.call([environment / "bin/ruff", "check", "--quiet", "--no-cache", *files], cwd=ROOT))
