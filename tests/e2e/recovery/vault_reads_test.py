#!/usr/bin/env python3
"""Reading a vault without a node: `get`, `cat`, `ls` and `snapshots` with --vault, and rescue.py on a damaged piece."""
import contextlib
import json
import pathlib
import random
import shutil
import subprocess
from collections.abc import Iterator

from support.checks import same
from support.harness import DEADLINE, Skipped, check, run_tests, write_tree
from support.recovery.vaults import NAME, Computer, Tree, computer, digests_of, flip_byte, largest_piece, other_disk, tree_of

DEBIAN_PYTHON = "/usr/bin/python3"  # has the package `cryptography`


def texts(count: int) -> Tree:
    return {f"texts/{number:03}": random.Random(number).randbytes(30_000).hex().encode() for number in range(count)}


@contextlib.contextmanager
def backed_up(folder: pathlib.Path, vault: pathlib.Path, files: Tree, *options: object) -> Iterator[Computer]:
    write_tree(folder / "source", files)
    with computer(folder) as home:
        home.init("--vault", vault, *options)
        home.start()
        home.await_run(home.back_up(folder / "source"))
        yield home


class Reader:
    """A new machine, which has only the words."""

    def __init__(self, folder: pathlib.Path, vault: pathlib.Path, words: str) -> None:
        self.machine, self.vault, self.words, self.out = Computer(folder / "new"), vault, words, folder / "out"

    def call(self, *words: object, expect: int = 0) -> subprocess.CompletedProcess[str]:
        done = self.machine.call(*words, "--vault", self.vault, typed=self.words)
        check(done.returncode == expect, f"{done}")
        return done

    def rows(self, *words: object) -> list[dict]:
        return [json.loads(line) for line in self.call(*words, "--json").stdout.splitlines()]

    def get(self, name: str, expect: int = 0) -> Tree:
        shutil.rmtree(self.out, ignore_errors=True)
        self.errors = self.call("get", name, "-o", self.out, expect=expect).stderr
        return tree_of(self.out)


def every_run_and_upload_can_be_read_with_only_the_words(folder: pathlib.Path) -> None:
    large = random.Random(1).randbytes(9 << 20)
    first = {**texts(20), "large": large, "empty": b"", "twin": b"one", "letter": b"one", "gone": b"x"}
    source, upload = folder / "source", folder / "upload"
    with other_disk() as vault:
        with backed_up(folder, vault, first) as home:
            write_tree(source, {"letter": b"two", "large": large[:5000] + b"more" + large[5000:]})
            (source / "gone").unlink()
            (source / "link").symlink_to("letter")
            (source / "letter").chmod(0o640)
            home.await_run(home.back_up(source))
            write_tree(upload, {"a": b"first", "sub/b": large[:2_000_000]})
            home.run("add", upload)
            home.run("collection", "create", "linked")
            home.run("api", "entries.link", "linked", "--path", "tree", "--content", home.get("/resolve?name=upload")["id"])
            home.run("add", upload / "a")
            home.sync()
        before, new = digests_of(vault), Reader(folder, vault, home.words)
        same(new.get(NAME), tree_of(source))
        check((new.out / "link").is_symlink() and (new.out / "letter").stat().st_mode & 0o777 == 0o640, "an attribute is lost")
        same(new.get(f"{NAME}@whole"), tree_of(source))
        runs = new.rows("snapshots", NAME)
        same([run["number"] for run in runs], [1, 2])
        same(new.get(runs[0]["name"]), first)
        same(new.call("cat", f"{NAME}@previous/letter", f"{NAME}/letter", "a").stdout, "onetwofirst")
        same([row["path"] for row in new.rows("ls", NAME)], ["empty", "large", "letter", "link", "texts/", "twin"])
        same(len(new.rows("ls", f"{NAME}/letter", "--versions")), 2)
        same(sorted(row["name"] for row in new.rows("ls")), ["a", NAME, "linked"])
        same(new.get("upload"), tree_of(upload))
        same(new.get("linked/tree"), tree_of(upload))
        same(digests_of(vault), before)
        same(list(new.machine.home.iterdir()), [])
        new.machine.refuses("do not open the vault", "ls", "--vault", vault, typed="zoo " * 23 + "vote")
        new.machine.refuses("has no vault", "ls", "--vault", source, typed=home.words)
        new.machine.refuses("cannot be combined with --from", "cat", "a", "--vault", vault, "--from", "local", typed=home.words)
        new.machine.refuses("needs --vault", "ls", "--vault-region", "eu")


def plain_pieces_can_be_read(folder: pathlib.Path) -> None:
    write_tree(folder / "source", texts(20))
    with other_disk() as vault, computer(folder) as home:
        home.init("--set", "encrypt=false")
        home.start()
        home.run("vault", "add", "main", vault, "--allow-plain")
        home.await_run(home.back_up(folder / "source"))
        check(texts(1)["texts/000"] in largest_piece(vault).read_bytes(), "the piece is encrypted")
        same(Reader(folder, vault, home.words).get(NAME), texts(20))


def damage_costs_only_the_files_that_it_touches(folder: pathlib.Path) -> None:
    files = texts(60)
    with other_disk() as vault:
        with backed_up(folder, vault, files) as home:
            old_pieces = set((vault / "pieces").iterdir())
            write_tree(folder / "source", {"later": b"later"})
            home.await_run(home.back_up(folder / "source"))
        new = Reader(folder, vault, home.words)
        for piece in set((vault / "pieces").iterdir()) - old_pieces:
            piece.unlink()
        same(new.get(f"{NAME}@whole"), files)
        flip_byte(largest_piece(vault))
        found = new.get(NAME, expect=new.machine.call("cat", f"{NAME}/later", "--vault", vault, typed=home.words).returncode)
        check(found.items() < files.items() and len(found) >= 48, f"{len(found)} files came back")
        check("later: The vault lacks a piece" in new.errors and "is damaged" in new.errors, new.errors)


def rescue_returns_the_rest_of_a_damaged_piece_and_joins_parts(folder: pathlib.Path) -> None:
    if not shutil.which("age") or subprocess.run([DEBIAN_PYTHON, "-c", "import cryptography"], check=False).returncode:
        raise Skipped("age or python3-cryptography is not installed")
    noise = {name: random.Random(name).randbytes(len(data)) for name, data in texts(60).items()}
    for kind, files in (("compressed", texts(60)), ("uncompressed", noise)):
        (place := folder / kind).mkdir()
        with backed_up(place, place / "vault", files) as home:
            piece = largest_piece(place / "vault")
        data = bytearray(piece.read_bytes())
        data[500_000:640_000] = bytes(140_000)  # with the prefixes of two frames
        piece.write_bytes(data[:1 << 20])
        piece.with_name(piece.name + ".part2").write_bytes(data[1 << 20:])
        done = subprocess.run([DEBIAN_PYTHON, "-I", "rescue.py", "pieces", place / "out"], input=home.words, text=True,
                              capture_output=True, cwd=place / "vault", timeout=DEADLINE, check=False)
        check(done.returncode == 1 and "It is damaged" in done.stderr and "Traceback" not in done.stderr, f"{done}")
        found = tree_of(place / f"out/local/collections/{NAME}")
        check(found.items() < files.items() and len(found) >= 45, f"{len(found)} files of the {kind} piece came back")


if __name__ == "__main__":
    run_tests([every_run_and_upload_can_be_read_with_only_the_words, plain_pieces_can_be_read,
               damage_costs_only_the_files_that_it_touches, rescue_returns_the_rest_of_a_damaged_piece_and_joins_parts])
