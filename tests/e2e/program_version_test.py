#!/usr/bin/env python3
"""`weir version`, and how the build finds the commit that it prints."""
import os
import re
import shutil
import subprocess
import tarfile

from support.harness import ROOT, check, run_tests, weir, write_tree

SCRIPT = "cmake/write_commit.cmake"
# Leaves out the user's git settings, and the variables that name another repository when a git hook runs the test.
ENVIRONMENT = {"PATH": os.environ["PATH"], "GIT_CONFIG_NOSYSTEM": "1"}


def git(checkout, *words):
    return subprocess.run(["git", "-C", checkout, "-c", "user.name=Test", "-c", "user.email=test@example.org", *words],
                          capture_output=True, text=True, check=True, env=ENVIRONMENT).stdout.strip()


def new_checkout(path):
    write_tree(path, {name: (ROOT / name).read_bytes() for name in (SCRIPT, ".gitattributes")} | {"file": b"1"})
    git(path, "init")
    git(path, "add", ".")
    git(path, "commit", "-m", "first")
    return path


def commit_of(source, output, **environment):
    subprocess.run([shutil.which("cmake"), f"-DSOURCE={source}", f"-DOUTPUT={output}", "-P", source / SCRIPT], check=True,
                   env=ENVIRONMENT | environment)
    return re.search(r'return "(.*)";', output.read_text())[1]


def the_command_prints_the_version_and_the_commit(_folder):
    number = re.search(r"project\(weir VERSION (\S+)", (ROOT / "CMakeLists.txt").read_text())[1]
    [shown] = weir(None, "version")
    check(shown["version"] == number and re.fullmatch(r"[0-9a-f]{40}(-dirty)?|unknown", shown["commit"]), shown)
    text = weir(None, "version", json_lines=False)
    check(text == f"weir {number}\ncommit {shown['commit']}\n", text)


def the_commit_follows_the_checkout(folder):
    source, output = new_checkout(folder / "checkout"), folder / "commit.cpp"
    first = git(source, "rev-parse", "HEAD")
    check(commit_of(source, output) == first, output.read_text())
    os.utime(output, (1, 1))
    (source / "untracked").touch()
    check(commit_of(source, output) == first and output.stat().st_mtime == 1, "the same commit was written again")
    (source / "file").write_text("22")
    check(commit_of(source, output) == f"{first}-dirty", output.read_text())
    git(source, "commit", "-am", "second")
    check(commit_of(source, output) == git(source, "rev-parse", "HEAD") != first, output.read_text())


def only_an_archive_has_a_commit_without_git(folder):
    source, output = new_checkout(folder / "checkout"), folder / "commit.cpp"
    git(source, "archive", "--output", folder / "source.tar", "HEAD")
    with tarfile.open(folder / "source.tar") as archive:
        write_tree(folder / "unpacked", {SCRIPT: archive.extractfile(SCRIPT).read()})
    check(commit_of(folder / "unpacked", output, PATH="") == git(source, "rev-parse", "HEAD"), output.read_text())
    check(commit_of(source, output, PATH="") == "unknown", output.read_text())
    shutil.copytree(source / "cmake", source / "copy/cmake")
    check(commit_of(source / "copy", output) == "unknown", "a copy has the commit of the repository around it")


if __name__ == "__main__":
    run_tests([the_command_prints_the_version_and_the_commit, the_commit_follows_the_checkout,
               only_an_archive_has_a_commit_without_git])
