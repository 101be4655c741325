#!/usr/bin/env python3
"""clang-tidy passes on new C++ files. Usage: clang_tidy.py [--all] [BUILD_FOLDER [PATH_PREFIX...]]

It checks the files that differ from the commit in clang_tidy_passed.txt, on which all of them passed. With --all, or after
a change of the checks, it checks every file. If that succeeds on a tree without uncommitted changes, it records that commit.

Parsing CAF or GoogleTest costs far more than parsing a source file, so the new files of neighbouring folders are checked
as one unity batch with the flags of the build. A batch whose folders clash in their file-local names is split. Results
are cached under the hash of the preprocessed batch.
"""
import collections
import concurrent.futures
import hashlib
import json
import os
import pathlib
import re
import shlex
import subprocess
import sys

from common import ROOT, finish, git, new_files, relative

CLANG, TIDY = "clang++-22", "clang-tidy-22"  # earlier versions also check system headers, which doubles the time
MAX_BATCH = 100  # files; a larger folder is a batch of its own
ARGUMENTS = [word for word in sys.argv[1:] if word != "--all"]
BUILD = ROOT / (ARGUMENTS[0] if ARGUMENTS else "build/release")
PREFIXES = tuple(ARGUMENTS[1:])
PASSED = ROOT / "tests/lint/clang_tidy_passed.txt"
CAPNP_SHIM = ROOT / "cmake/capnp_0_9.hpp"
CACHE = pathlib.Path(os.environ.get("XDG_CACHE_HOME", pathlib.Path.home() / ".cache")) / "weir/clang-tidy"
HUGE_PAGES = {"GLIBC_TUNABLES": "glibc.malloc.hugetlb=1", **os.environ}  # a third of the time goes to page faults without them
SETUP = subprocess.run([TIDY, "--version"], capture_output=True, check=True).stdout + (ROOT / ".clang-tidy").read_bytes()


def build_flags():
    """Maps each compiled source to its macros and include paths."""
    flags = {}
    for entry in json.loads((BUILD / "compile_commands.json").read_text()):
        command = entry["command"].replace("-isystem ", "-isystem")
        kept = tuple(word for word in shlex.split(command) if word.startswith(("-D", "-I", "-isystem", "--gcc-install-dir")))
        source = pathlib.Path(entry["file"])
        members = re.findall(r'#include "(.+)"', source.read_text()) if source.parent.name.endswith("_batches") else []
        flags.update({path.resolve(): kept for path in [source, *(ROOT / member for member in members)]})
    return flags


def make_batches(files):
    """Returns (flags, folders) pairs. A file that the build does not compile gets the flags of its nearest neighbour."""
    flags = build_flags()
    batches = collections.defaultdict(list)
    for path in files:
        neighbour = path if path in flags else max(flags, key=lambda other: len(os.path.commonpath([path, other])))
        is_program = re.search(r"\b(main|LLVMFuzzerTestOneInput)\(", path.read_text())
        batches[flags[neighbour], path if is_program else path.parent].append(path)
    merged = collections.defaultdict(list)
    for (own_flags, place), members in sorted(batches.items()):
        open_batches = merged[own_flags, place if place.is_file() else relative(place).split("/")[0]]
        if not open_batches or sum(map(len, open_batches[-1])) + len(members) > MAX_BATCH:
            open_batches.append([])
        open_batches[-1].append(members)
    return [(key[0], folders) for key, group in merged.items() for folders in group]


def findings(number, flags, folders):
    def by_halves():
        half = len(folders) // 2
        return "".join(findings(number, flags, part) for part in (folders[:half], folders[half:]))

    files = [path for folder in folders for path in folder]
    names = [relative(path) for path in files]
    batch = BUILD / f"lint/batch_{number}.cpp"
    batch.write_text("".join(f'#include "{name}" // NOLINT(bugprone-suspicious-include)\n' for name in names))
    options = ["-std=c++23", "-w", "-ferror-limit=1", *flags]
    text = subprocess.run([CLANG, *options, "-E", "-P", batch], capture_output=True, check=False).stdout
    sources = b"".join(path.read_bytes() for path in files)  # NOLINT comments are not in the preprocessed text
    passed = CACHE / hashlib.sha256(SETUP + sources + text.replace(bytes(ROOT), b"")).hexdigest()
    if passed.exists():
        return ""
    clashes = passed.with_suffix(".clashes")
    if clashes.exists():
        return by_halves()
    if b"namespace capnp" in text:
        options += ["-include", CAPNP_SHIM]
    only_these = "/(" + "|".join(map(re.escape, names)) + ")$"
    done = subprocess.run([TIDY, "--quiet", f"--config-file={ROOT}/.clang-tidy", f"--header-filter={only_these}", batch,
                           "--", *options], capture_output=True, text=True, check=False, env=HUGE_PAGES)
    if len(folders) > 1 and "[clang-diagnostic-error]" in done.stdout:
        clashes.touch()
        return by_halves()
    if done.returncode != 0:
        return done.stdout or done.stderr
    passed.touch()
    return ""


def changed_since_pass():
    """The names of the files that differ from the recorded commit, or None if that commit vouches for nothing."""
    commit, _, tool = PASSED.read_text().strip().partition(" ")
    is_known = subprocess.run(["git", "cat-file", "-e", commit], cwd=ROOT, capture_output=True, check=False).returncode == 0
    if "--all" in sys.argv or tool != TIDY or not is_known:
        return None
    changed = {*git("diff", "--name-only", "--no-renames", commit), *git("ls-files", "--others", "--exclude-standard")}
    return None if ".clang-tidy" in changed else changed


CACHE.mkdir(parents=True, exist_ok=True)
(BUILD / "lint").mkdir(exist_ok=True)
changed = changed_since_pass()
clean_commit = None if git("status", "--porcelain") else git("rev-parse", "HEAD")[0]
selected = [path for path in new_files(".cpp", ".hpp")
            if relative(path).startswith(PREFIXES or "") and (changed is None or relative(path) in changed)]
largest_first = sorted(make_batches(selected), key=lambda batch: -sum(map(len, batch[1])))
with concurrent.futures.ThreadPoolExecutor(os.cpu_count()) as pool:
    results = [pool.submit(findings, number, *batch) for number, batch in enumerate(largest_first)]
complaints = [result.result() for result in results if result.result()]
if changed is None and clean_commit and not PREFIXES and not complaints:
    PASSED.write_text(f"{clean_commit} {TIDY}\n")
    print(f"clang-tidy: all files pass. Commit {relative(PASSED)}, so that later runs check only what changes.")
finish("clang-tidy", complaints)
