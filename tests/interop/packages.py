"""Python and Node.js packages that interoperability tests run, each installed into its own environment under build/."""
import fcntl
import filecmp
import shutil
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


def node_project(name):
    """A copy of tests/interop/NAME with the packages of its package.json. Skips the test if they cannot be installed."""
    source, place = ROOT / "tests/interop" / name, ROOT / "build/interop" / name
    if not shutil.which("npm"):
        skip("Node is not installed")
    shutil.copytree(source, place, dirs_exist_ok=True)
    installed = place / "installed.json"
    if not (installed.exists() and filecmp.cmp(source / "package.json", installed)):
        done = subprocess.run(["npm", "install", "--ignore-scripts", "--no-audit", "--no-fund"],
                              cwd=place, capture_output=True, text=True, check=False)
        if done.returncode != 0:
            skip(f"cannot install the packages of {name}: {done.stderr.strip()[-200:]}")
        shutil.copy(source / "package.json", installed)
    return place
