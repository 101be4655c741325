"""Python packages that interoperability tests run, each installed into its own environment under build/."""
import fcntl
import subprocess
import sys

from support.harness import ROOT
from installed import skip


def python_with(requirement):
    """The interpreter of an environment that has `requirement`. Skips the test if it cannot be installed."""
    place = ROOT / "build/interop" / requirement.replace("==", "-")
    python, installed = place / "bin/python", place / "installed"
    place.parent.mkdir(parents=True, exist_ok=True)
    with open(f"{place}.lock", "w") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)  # several tests may need the same package at once
        if not installed.exists():
            for command in ([sys.executable, "-m", "venv", place], [python, "-m", "pip", "install", "-q", requirement]):
                done = subprocess.run(command, capture_output=True, text=True, check=False)
                if done.returncode != 0:
                    skip(f"cannot install {requirement}: {(done.stderr or done.stdout).strip()[-200:]}")
            installed.touch()
    return python
