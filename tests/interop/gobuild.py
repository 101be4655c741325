"""Our own Go programs in the folders beside this file, built into build/interop.
The programs of other projects come from installed.py."""
import pathlib
import shutil
import subprocess
import sys

from installed import skip

ROOT = pathlib.Path(__file__).resolve().parent.parent.parent
CACHE = ROOT / "build/interop"


def built(name):
    """Path of the program. Ends the test as skipped where there is no Go that can."""
    go = shutil.which("go")
    if not go:
        skip("there is no Go here")
    CACHE.mkdir(parents=True, exist_ok=True)
    done = subprocess.run([go, "build", "-o", CACHE / name, "."], cwd=ROOT / "tests/interop" / name,
                          capture_output=True, text=True)
    if done.returncode != 0:
        if "requires go" in done.stderr or "toolchain" in done.stderr:
            skip(f"this Go is too old: {done.stderr.strip().splitlines()[0]}")
        sys.exit(f"{name} does not build: {done.stderr}")
    return CACHE / name


def run(*words, **more):
    """Standard output of a program that has to succeed."""
    done = subprocess.run([str(w) for w in words], capture_output=True, **more)
    if done.returncode != 0:
        sys.exit(f"{' '.join(map(str, words))}\nfailed: {done.stderr.decode()}")
    return done.stdout
