#!/usr/bin/env python3
"""The arm64 build under qemu-user: its storage tests, and a data folder that the x86-64 build wrote."""
import os
import pathlib
import shlex
from concurrent.futures import ThreadPoolExecutor
from unittest import mock

from packaged import EMULATOR, output_of, unpack_archive
from support import harness
from support.harness import ROOT, check, devnet_node, run_tests, same_trees, test_tree, weir, write_tree

NOT_EMULATED = [
    "batch_reading.the_files_after_the_first_miss_come_from_the_disk",  # qemu-user has no io_setup
    "import/memory_hazards.what_is_hashed_lies_on_huge_pages/*",  # and ignores MADV_HUGEPAGE
]
SYSROOT = ROOT / "build/sysroot-arm64"
# qemu's option -L would also redirect "/", from which Weir opens a source folder.
EMULATE = [str(EMULATOR), "-cpu", "cortex-a53", f"{SYSROOT}/lib/ld-linux-aarch64.so.1",
           "--library-path", f"{SYSROOT}/lib/aarch64-linux-gnu:{SYSROOT}/usr/lib/aarch64-linux-gnu"]


def emulated_program(folder: pathlib.Path) -> pathlib.Path:
    script = folder / "weir"
    script.write_text(f'#!/bin/sh\nexec {shlex.join([*EMULATE, str(unpack_archive(folder / "archive"))])} "$@"\n')
    script.chmod(0o755)
    return script


def the_storage_tests_pass(_folder: pathlib.Path) -> None:
    shards = len(os.sched_getaffinity(0))
    commands = [["env", f"GTEST_TOTAL_SHARDS={shards}", f"GTEST_SHARD_INDEX={shard}", *EMULATE, ROOT / "build/arm64/storage_test",
                 "--gtest_filter=-" + ":".join(NOT_EMULATED)] for shard in range(shards)]
    with ThreadPoolExecutor(shards) as pool:
        outputs = list(pool.map(output_of, commands))
    check("OK ] kernels/each_kernel.hashes_nodes_as_openssl/armv8" in "".join(outputs), "the ARMv8 kernel was not tested")
    for output in outputs:
        print(output[output.rindex("[==========]"):], end="")


def a_folder_moves_to_arm64_and_back(folder: pathlib.Path) -> None:
    """Each program reads what the earlier ones stored, from its disk and from a provider, and adds a content."""
    sources: list[pathlib.Path] = []
    for step, program in enumerate([harness.WEIR, emulated_program(folder), harness.WEIR]):
        sources.append(folder / f"source{step}")
        write_tree(sources[-1], test_tree(step) | {"größer/日本.bin": bytes(range(step, 251)) * 12_000})
        with mock.patch.object(harness, "WEIR", program):
            with devnet_node(folder, "--encrypt") as (_, api, _watch):
                weir(api, "bucket", "create", f"bucket{step}", "--count", "1")
                weir(api, "add", sources[-1], "--bucket", f"bucket{step}", "--wait", "active")
                for source in sources:
                    for origin in ("local", "provider"):
                        copy = folder / f"{source.name}-{origin}-{step}"
                        weir(api, "get", source.name, "-o", copy, "--from", origin)
                        check(same_trees(source, copy), f"{copy.name} differs")
            check(weir(None, "store", "check", "--data", folder / "node")[0]["whole"], "store check finds damage")


if __name__ == "__main__":
    run_tests([the_storage_tests_pass, a_folder_moves_to_arm64_and_back])
