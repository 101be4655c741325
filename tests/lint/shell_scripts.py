#!/usr/bin/env python3
"""shellcheck passes on new shell scripts, with or without a .sh suffix."""
import re
import subprocess
import sys

from common import ROOT, new_files

scripts = [path for path in new_files(".sh", "") if path.suffix or re.match(rb"#!.*\b(ba)?sh\n", path.read_bytes())]
sys.exit(subprocess.call(["shellcheck", *scripts], cwd=ROOT))
