"""A sample tree of blocks, and the command line for the tests of the CAR tools."""
import subprocess

from support.harness import DEADLINE, WEIR, check
from support.ipfs.ipld import RAW, block, directory

A, B, Z = (block(RAW, letter * 300) for letter in (b"a", b"b", b"z"))
SUB = directory({b"b.txt": B})
TOP = directory({b"a.txt": A, b"sub": SUB, b"z.txt": Z})
TREE = [TOP, A, SUB, B, Z]
STRAY = block(RAW, b"stray")


def run(*arguments, expect=0, piped=b""):
    """Returns standard output and standard error."""
    done = subprocess.run([WEIR, *arguments], input=piped, capture_output=True, timeout=DEADLINE, check=False)
    out, err = done.stdout.decode(errors="replace"), done.stderr.decode()
    check(done.returncode == expect, f"{arguments} ended with {done.returncode}: {out}{err}")
    return out, err


def save(path, data):
    path.write_bytes(data)
    return path
