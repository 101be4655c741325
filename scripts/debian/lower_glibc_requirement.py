#!/usr/bin/env python3
"""lower_glibc_requirement.py LIBRARY FROM TO: makes a library require the glibc version TO instead of FROM.

The loader checks every version that a library lists, even if no symbol has it, and patchelf cannot change that list.
No symbol may have the version FROM, and the library must require TO already.
"""
import pathlib
import re
import subprocess
import sys

HASH_AND_NAME = (0, 8)  # offsets of the 4-byte fields vna_hash and vna_name in Elf64_Vernaux


def readelf(option: str, library: pathlib.Path) -> str:
    return subprocess.check_output(["env", "LC_ALL=C", "readelf", "--wide", option, library], text=True)


def requirement_offset(library: pathlib.Path, version: str) -> int:
    """Returns the file offset of the entry that requires this version of libc.so.6."""
    section = readelf("--version-info", library).partition("Version needs section")[2]
    entries = section.partition("File: libc.so.6")[2].partition("File:")[0]
    start = re.search(r"Offset: (\w+)", section)
    entry = re.search(rf"(\w+): +Name: {re.escape(version)} ", entries)
    if not start or not entry:
        sys.exit(f"{library} does not require {version}.")
    return int(start[1], 16) + int(entry[1], 16)


def lower_requirement(library: pathlib.Path, newer: str, older: str) -> None:
    if symbols := re.findall(rf"(\w+)@{re.escape(newer)} ", readelf("--dyn-syms", library)):
        sys.exit(f"{library} needs {newer} for {', '.join(symbols)}.")
    target, source = requirement_offset(library, newer), requirement_offset(library, older)
    content = bytearray(library.read_bytes())
    for field in HASH_AND_NAME:
        content[target + field:target + field + 4] = content[source + field:source + field + 4]
    library.write_bytes(content)


if __name__ == "__main__":
    lower_requirement(pathlib.Path(sys.argv[1]), sys.argv[2], sys.argv[3])
