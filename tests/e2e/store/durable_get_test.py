#!/usr/bin/env python3
"""Restored files are on the disk when a command succeeds, and `--continue` repairs what a power cut has left."""
import os
import pathlib
import random
import subprocess

from support.datasets.node import running, snapshot
from support.harness import check, devnet_node, run_tests, weir, write_tree
from support.node.faults import refused, run_weir


def each_command_syncs_once_and_fails_if_that_fails(folder: pathlib.Path) -> None:
    library, log = folder / "shim.so", folder / "syncs"
    subprocess.run(["cc", "-shared", "-fPIC", "-o", library, pathlib.Path(__file__).parents[1] / "shim.c", "-ldl"], check=True)
    environment = dict(os.environ, LD_PRELOAD=str(library), SHIM_SYNCS=str(log))
    write_tree(folder / "source", {"a": b"1", "b": b"2", "d/c": b"3"})
    (folder / "source/link").symlink_to("a")
    weir(None, "car", "create", folder / "source", "-o", folder / "source.car")
    with devnet_node(folder) as (_, api, _watch):
        weir(api, "sync", folder / "source", "files")

        def check_syncs(out: pathlib.Path, *words: object) -> None:
            log.write_text("")
            done = run_weir(*words, "-o", out, "--api", api.base, env=environment)
            check(done.returncode == 0 and log.read_text() == "syncfs\n", f"{words}: {log.read_text().split()} {done.stderr}")

        commands = [("get", "files"), ("get", "files/a"), ("get", "files/link"), ("retrieve", "files"),
                    ("car", "extract", folder / "source.car"), ("car", "extract", folder / "source.car", "--all")]
        for number, words in enumerate(commands):
            check_syncs(folder / f"out{number}", *words)
            done = run_weir(*words, "-o", folder / f"failed{number}", "--api", api.base, env=environment | {"SHIM_SYNC_FAILS": "1"})
            check(done.returncode == 1 and "could not be synced" in done.stderr and "verified" not in done.stderr, f"{words}: {done}")
        for number, words in enumerate(commands[:2]):  # the earlier command may have been killed before its sync
            check_syncs(folder / f"out{number}", *words, "--continue")


def continue_trusts_no_file_that_a_power_cut_has_damaged(folder: pathlib.Path) -> None:
    source, out = folder / "source", folder / "out"
    write_tree(source, {name: random.Random(name).randbytes(20_000) for name in ("empty", "short", "holes", "edited", "shortened")})
    os.link(source / "empty", source / "second name")

    def truncate(name: str, *sizes: int) -> None:
        before = (out / name).stat()
        for size in sizes:
            os.truncate(out / name, size)
        os.utime(out / name, ns=(before.st_atime_ns, before.st_mtime_ns))

    with devnet_node(folder) as (_, api, _watch):
        weir(api, "sync", source, "files")
        weir(api, "get", "files", "-o", out)
        truncate("empty", 0)
        truncate("short", 4096)
        weir(api, "get", "files", "-o", out, "--continue")
        check(snapshot(out) == snapshot(source) and (out / "empty").samefile(out / "second name"), "the files differ")

        truncate("holes", 0, 20_000)
        (out / "edited").write_bytes(b"the user's text")
        os.utime(out / "edited", ns=(0, (source / "edited").stat().st_mtime_ns))
        os.truncate(out / "shortened", 4096)  # by the user, so it has another time
        before = snapshot(out)
        refused(api, "3 paths", "get", "files", "-o", out, "--continue", words=["holes: ", "edited: ", "shortened: "])
        check(snapshot(out) == before, "a file was replaced without --force")
        weir(api, "get", "files", "-o", out, "--continue", "--force")
        check(snapshot(out) == snapshot(source), "the files differ after --force")


def continue_compares_the_bytes_of_every_source(folder: pathlib.Path) -> None:
    with running(folder) as node:
        source = node.sources / "s"
        write_tree(source, {"small": b"right", "split": random.Random(1).randbytes(400_000)})
        node.prepare("s")
        node.weir("prep", "start", "--name", "timed", "--path", source, "--preserve-mtime", "--watch")
        node.weir("sync", source, "files")
        node.weir("add", source, "--name", "content", "--preserve-mtime")
        for name in ("s", "timed", "files", "content"):
            out = folder / name
            node.weir("get", name, "-o", out)
            for path in out.iterdir():
                before = path.stat()
                path.write_bytes(path.read_bytes()[:-1] + b"?")
                os.utime(path, ns=(before.st_atime_ns, before.st_mtime_ns))
            refused(node.api, "2 paths", "get", name, "-o", out, "--continue", words=["small: ", "split: "])
            node.weir("get", name, "-o", out, "--continue", "--force")
            check(snapshot(out) == snapshot(source), f"{name} has kept other bytes")
        # No provider has the data set, so this passes only if nothing is downloaded.
        done = node.weir("retrieve", "s/split", "-o", folder / "s/split", "--continue", "--provider", "f01000")[0]
        check(done["skipped"] == 1, done)


if __name__ == "__main__":
    run_tests([each_command_syncs_once_and_fails_if_that_fails, continue_trusts_no_file_that_a_power_cut_has_damaged,
               continue_compares_the_bytes_of_every_source])
