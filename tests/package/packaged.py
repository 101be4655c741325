"""Finds what `./dev package` built, and runs it with a folder as its root. `./dev test package` sets the environment."""
import os
import pathlib
import shutil
import subprocess
from collections.abc import Sequence

from support.harness import DEADLINE, ROOT, check

ARCHITECTURE = os.environ["WEIR_ARCHITECTURE"]
MACHINE = {"amd64": "x86_64", "arm64": "aarch64"}[ARCHITECTURE]
IS_EMULATED = MACHINE != os.uname().machine
EMULATOR = ROOT / f"build/qemu/usr/bin/qemu-{MACHINE}-static"
PROGRAM = "/opt/weir/bin/weir"
# The mounts end with the command, which is process 1. Only /tmp and /data can be written.
ENTER = """
root=$1 user=$2
shift 2
mkdir -p "$root"/{dev,proc,data}
mount --bind "$root" "$root"
for folder in tmp data; do mount --bind "$root/$folder" "$root/$folder"; done
mount -t proc proc "$root/proc"
for device in null urandom; do touch "$root/dev/$device"; mount --bind "/dev/$device" "$root/dev/$device"; done
mount -o remount,bind,ro "$root"
variables=()
while [[ $1 == *=* ]]; do variables+=("$1"); shift; done
exec env -i "${variables[@]}" "$(command -v chroot)" --userspec "$user" --groups '' "$root" "$@"
"""


def newest(suffix: str) -> pathlib.Path:
    found = list(ROOT.glob(f"build/weir-*-linux-{MACHINE}{suffix}"))
    check(found, f"build/ has no {suffix} file for {ARCHITECTURE}")
    return max(found, key=os.path.getmtime)


def unpack_archive(target: pathlib.Path) -> pathlib.Path:
    """Returns the path of the program."""
    target.mkdir(parents=True)
    output_of(["tar", "-C", target, "--strip-components", "1", "-xzf", newest(".tar.gz")])
    return target / "bin/weir"


def in_root(root: pathlib.Path, words: Sequence[str], user: str = "1234:1234", variables: Sequence[str] = ()) -> list[str]:
    """Returns the command that runs `words` below `root`."""
    if IS_EMULATED:
        if not (root / "qemu").exists():
            shutil.copy(EMULATOR, root / "qemu")
        words = ["/qemu", "-cpu", "cortex-a53", *words]
    return ["unshare", "--mount", "--pid", "--kill-child", "bash", "-ec", ENTER, "bash", str(root), user, *variables, *words]


def run(command: Sequence[str | pathlib.Path]) -> subprocess.CompletedProcess[str]:
    return subprocess.run(command, stdin=subprocess.DEVNULL, capture_output=True, text=True, timeout=DEADLINE, check=False)


def output_of(command: Sequence[str | pathlib.Path]) -> str:
    done = run(command)
    check(done.returncode == 0, f"{command[-4:]} ended with {done.returncode}: {done.stdout}{done.stderr}")
    return done.stdout
