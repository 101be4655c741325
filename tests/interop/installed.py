#!/usr/bin/env python3
"""Finds the programs of other projects that tests and benchmarks run. They are never built here.

Each comes from its environment variable, else from PATH, else from conda-forge, which micromamba installs under build/ once.
As a script, this prints the path of Kubo.
"""
import hashlib
import os
import pathlib
import shutil
import subprocess
import sys
from typing import NamedTuple, NoReturn

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parent.parent / "e2e"))
from support.harness import ROOT, SKIPPED, Skipped, check  # noqa: E402


class CondaPackage(NamedTuple):
    name: str
    build: str
    program_sha256: str


KUBO = CondaPackage("kubo", "0.40.1=hfc2019e_0", "1601266f4374aed82578c8c4c986959f5b4f742fcc0a6155476c94e18c56d926")
MINIO = CondaPackage("minio-server", "2025.01.20.14.49.07=hbcca054_1",
                     "4796c8444a65301727494bf2be4dadf18edaf5078e6018089bcf42cbbbfce6cf")
RCLONE = CondaPackage("rclone", "1.73.3=h519d9b9_0", "abc51ffe154898416ab54bf766c14f2b81f3e0fc282a6daca4f16e9feddaf6fe")
RESTIC = CondaPackage("restic", "0.18.1=ha8f183a_0", "47daa03e0cca13bfe1e2fc215c394c8cb1f068a0059d90fd7098a3b7bea28e30")


class Unavailable(Skipped, SystemExit):
    """Skips one case inside `run_tests`. Anywhere else it ends the script with the exit status of a skipped test."""


def skip(reason: str) -> NoReturn:
    print(f"skipped: {reason}", file=sys.stderr, flush=True)
    problem = Unavailable(reason)
    problem.code = SKIPPED
    raise problem


def from_conda_forge(name: str, package: CondaPackage) -> str | None:
    """Returns the path of the program, or None if it is not installed yet and there is no micromamba."""
    prefix = ROOT / "build" / package.name
    program = prefix / "bin" / name

    def is_installed() -> bool:
        return program.exists() and hashlib.sha256(program.read_bytes()).hexdigest() == package.program_sha256

    if not is_installed():
        if not shutil.which("micromamba"):
            return None
        shutil.rmtree(prefix, ignore_errors=True)
        done = subprocess.run(["micromamba", "create", "--yes", "--quiet", "--prefix", prefix, "--override-channels", "--channel",
                               "conda-forge", f"{package.name}={package.build}"], capture_output=True, text=True, check=False)
        if done.returncode != 0:
            skip(f"put `{name}` on PATH; micromamba cannot install {package.name}: {' '.join(done.stderr.split())[-200:]}")
        check(is_installed(), f"{program} does not have the pinned checksum")
    return str(program)


def find(name: str, variable: str, project: str, package: CondaPackage | None = None) -> str:
    """Returns the program's path and stores it in `variable`, for later calls and for child processes without a network."""
    if given := os.environ.get(variable):
        path = shutil.which(given)
        check(path, f"{variable} names {given}, which is not an executable file")
    else:
        path = shutil.which(name) or (package and from_conda_forge(name, package))
    if not path:
        skip(f"install {project} and put `{name}` on PATH or name it in {variable}" + (", or install micromamba" if package else ""))
    os.environ[variable] = os.path.abspath(path)
    return os.environ[variable]


def kubo_binary() -> str:
    return find("ipfs", "KUBO_BINARY", "Kubo", KUBO)


def minio_binary() -> str:
    return find("minio", "MINIO_BINARY", "MinIO", MINIO)


def restic_binary() -> str:
    """Debian 12's restic on PATH is too old to stand for today's, so conda-forge's goes first."""
    if "RESTIC_BINARY" not in os.environ and (path := from_conda_forge("restic", RESTIC)):
        return path
    return find("restic", "RESTIC_BINARY", "restic 0.18")


def rclone_binary() -> str:
    """Debian 12's rclone on PATH has no `serve s3`, so conda-forge's goes first."""
    if "RCLONE_BINARY" not in os.environ and (path := from_conda_forge("rclone", RCLONE)):
        return path
    return find("rclone", "RCLONE_BINARY", "rclone 1.73")


def cluster_binary() -> str:
    return find("ipfs-cluster-service", "CLUSTER_BINARY", "ipfs-cluster 1.1")


def cluster_ctl_binary() -> str:
    return find("ipfs-cluster-ctl", "CLUSTER_CTL_BINARY", "ipfs-cluster 1.1")


if __name__ == "__main__":
    print(kubo_binary())
