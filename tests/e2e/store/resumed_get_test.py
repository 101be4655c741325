#!/usr/bin/env python3
"""`weir get --continue` resumes inside a large file, and uses only kept bytes that are intact."""
import contextlib
import hashlib
import http.server
import os
import pathlib
import random
import signal
import subprocess
from collections.abc import Iterator

from support.harness import DEADLINE, WEIR, check, run_tests
from support.polling import eventually
from support.servers.told_node import CID, command, node_that, say
from support.values import MIB

DATA = random.Random(1).randbytes(6 * MIB + 5)
SENT = 3 * MIB + 100


class LargeFile:
    """A node with a collection of one file. Until `stop` is None, it sends only that many bytes."""

    def __init__(self, out: pathlib.Path) -> None:
        self.out, self.data, self.offsets = out, DATA, []
        self.stop: int | None = SENT
        self.hangs = False
        self.answers: list[bytes] = []  # each replaces `data` at the next request
        self.entry = {"path": "large", "content": "id", "cid": CID, "size": len(DATA), "etag": hashlib.md5(DATA).hexdigest()}
        self.entries = [self.entry]

    def send(self, request: http.server.BaseHTTPRequestHandler) -> None:
        offset = int(request.headers.get("Range", "bytes=0-")[6:-1])
        self.offsets.append(offset)
        self.data = self.answers.pop(0) if self.answers else self.data
        if offset == self.stop:
            return request.say(404, {"code": "not-found", "detail": "The block was not found."})
        request.send_response(206 if offset else 200)
        request.send_header("Accept-Ranges", "bytes")
        request.send_header("Content-Length", str(len(self.data) - offset))
        request.end_headers()
        request.wfile.write(self.data[offset:self.stop])
        request.close_connection = True
        return self.node.closed.wait() if self.hangs else None

    def get(self, *options: str, expect: int = 0, name: str = "c") -> str:
        self.offsets.clear()
        child = command(self.node, "get", name, "-o", self.out, *options)
        said = child.communicate(timeout=DEADLINE)[1]
        check(child.returncode == expect, said)
        return said

    def kept(self, suffix: str = "kept") -> pathlib.Path:
        return next(self.out.glob(f".weir-*.{suffix}"))

    def check_completed_from(self, offset: int, *options: str) -> None:
        self.stop, self.hangs = None, False
        self.get(*options)
        check(self.offsets == [offset], f"it asked from {self.offsets}, and not from {offset}")
        check(os.listdir(self.out) == ["large"] and (self.out / "large").read_bytes() == self.data, f"{os.listdir(self.out)}")


@contextlib.contextmanager
def large_file(out: pathlib.Path) -> Iterator[LargeFile]:
    file = LargeFile(out)
    with node_that({("GET", "/resolve"): say({"kind": "collection", "id": "c", "name": "c", "path": ""}), ("GET", "/node"): say({}),
                    ("GET", "/collections/c/entries"): say({"items": file.entries}), ("GET", "/contents/"): file.send}) as file.node:
        yield file


def a_failed_download_is_resumed_as_often_as_needed(folder: pathlib.Path) -> None:
    with large_file(folder / "out") as file:
        said = file.get(expect=1)
        check("are kept" in said and not (file.out / "large").exists(), said)
        file.stop = 5 * MIB
        file.get("--continue", expect=1)
        check(file.offsets[0] == 3 * MIB, f"{file.offsets}")
        file.check_completed_from(5 * MIB, "--continue")


def an_interrupted_or_killed_download_is_resumed(folder: pathlib.Path) -> None:
    for number in (signal.SIGINT, signal.SIGKILL):
        with large_file(folder / str(number)) as file:
            file.hangs = True
            child = command(file.node, "get", "c", "-o", file.out)
            eventually(lambda file=file: [path.stat().st_size for path in file.out.glob("*.sums")] == [12], "three checksums")
            child.send_signal(number)
            child.communicate(timeout=DEADLINE)
            file.check_completed_from(3 * MIB, "--continue")


def damaged_kept_bytes_are_downloaded_again(folder: pathlib.Path) -> None:
    def zero_a_sector(file: LargeFile) -> None:
        with file.kept().open("r+b") as kept:
            kept.seek(MIB + 4096)
            kept.write(bytes(512))

    damages = [(MIB, zero_a_sector), (2 * MIB, lambda file: os.truncate(file.kept(), 3 * MIB - 1)),
               (MIB, lambda file: os.truncate(file.kept("sums"), 7)), (0, lambda file: file.kept("sums").unlink()),
               (0, lambda file: file.kept().unlink())]
    for number, (offset, damage) in enumerate(damages):
        with large_file(folder / str(number)) as file:
            file.get(expect=1)
            damage(file)
            file.check_completed_from(offset, "--continue")


def the_checksum_of_the_file_covers_the_kept_bytes(folder: pathlib.Path) -> None:
    with large_file(folder / "out") as file:
        file.data = b"x" + DATA[1:]
        file.get(expect=1)
        file.data, file.stop = DATA, None
        check("checksum" in file.get("--continue", expect=1) and not os.listdir(file.out), "the wrong bytes stay")


def a_file_is_checked_by_its_cid_and_else_by_its_md5(folder: pathlib.Path) -> None:
    def cid_of(data: bytes) -> str:
        (folder / "file").write_bytes(data)
        return subprocess.run([WEIR, "cid", folder / "file"], capture_output=True, text=True, check=True).stdout.split()[0]

    wrong = DATA[:-1] + b"x"
    cases = [(DATA, [DATA], 0), (DATA[1:], [DATA, DATA], 0), (DATA, [wrong, wrong], 1), (DATA, [wrong, DATA], 1)]
    for number, (named, answers, status) in enumerate(cases):
        with large_file(folder / str(number)) as file:
            file.entry["cid"], file.stop, file.answers = cid_of(named), None, answers
            said = file.get(expect=status)
            check(not file.answers and len(file.offsets) == (2 if number else 1), f"case {number} asked from {file.offsets}")
            check("checksum" in said and not os.listdir(file.out) if status else (file.out / "large").read_bytes() == DATA, said)


def kept_bytes_serve_only_their_own_version(folder: pathlib.Path) -> None:
    with large_file(folder / "changed") as file:
        file.get(expect=1)
        file.data = DATA[::-1]
        file.entry |= {"cid": CID.replace("zjut", "aaaa"), "etag": ""}
        file.check_completed_from(0, "--continue")
    with large_file(folder / "again") as file:
        file.get(expect=1)
        file.check_completed_from(0)
    with large_file(folder / "removed") as file:
        file.get(expect=1)
        file.entries[0] = {"path": "other", "content": "id", "size": 0}
        file.get("--continue")
        check(os.listdir(file.out) == ["other"], f"{os.listdir(file.out)}")


def a_link_in_place_of_the_kept_bytes_is_not_followed(folder: pathlib.Path) -> None:
    (folder / "outside").write_bytes(b"untouched")
    with large_file(folder / "out") as file:
        file.get(expect=1)
        kept = file.kept()
        kept.unlink()
        kept.symlink_to(folder / "outside")
        file.stop = None
        file.get("--continue")
        check((file.out / "large").read_bytes() == DATA and (folder / "outside").read_bytes() == b"untouched", "it used the link")


def a_sparse_file_is_resumed(folder: pathlib.Path) -> None:
    with large_file(folder / "out") as file:
        file.data = DATA[:2 * MIB] + bytes(2 * MIB) + DATA[4 * MIB:]
        file.entry |= {"etag": hashlib.md5(file.data).hexdigest(), "metadata": {"x-amz-meta-weir-attributes": "s"}}
        file.get(expect=1)
        file.check_completed_from(3 * MIB, "--continue")
        check((file.out / "large").stat().st_blocks * 512 < 5 * MIB, "the file has no hole")


if __name__ == "__main__":
    run_tests([a_failed_download_is_resumed_as_often_as_needed, an_interrupted_or_killed_download_is_resumed,
               damaged_kept_bytes_are_downloaded_again, the_checksum_of_the_file_covers_the_kept_bytes,
               a_file_is_checked_by_its_cid_and_else_by_its_md5,
               kept_bytes_serve_only_their_own_version, a_link_in_place_of_the_kept_bytes_is_not_followed, a_sparse_file_is_resumed])
