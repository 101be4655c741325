#!/usr/bin/env python3
"""`weir get` onto disks that refuse some paths, and into a home folder."""
import os
import pathlib
import re
import resource
import signal

from support.checks import same
from support.disks.exfat import exfat_stand_in, real_exfat
from support.harness import check, devnet_node, run_tests, weir, write_tree
from support.node.faults import run_weir

PLAIN = {f"{folder}/{number}.txt": f"{folder} {number}".encode() for folder in ("Documents", "Videos") for number in range(12)}
REFUSED = {"Mail/Re: holiday/note.txt": b"in a folder", os.fsdecode(b"Mail/latin\xff"): b"bytes",
           **{f"Music/Why {number}?.mp3": b"song %d" % number for number in range(9)}}
FIRST, SECOND = {"Makefile": b"upper", "SRC/main": b"first main"}, {"makefile": b"lower", "src/main": b"second main"}
OTHERS = {"src/only": b"in the second folder", "Music/Why 0%3F.mp3": b"looks renamed"}


def contents(top: pathlib.Path) -> dict[str, bytes]:
    return {path.relative_to(top).as_posix(): path.read_bytes() for path in top.rglob("*") if path.is_file()}


def lower(files: dict[str, bytes]) -> dict[str, bytes]:
    return {path.lower(): data for path, data in files.items()}


def check_restores(folder: pathlib.Path, env: dict[str, str]) -> None:
    source = folder / "source"
    write_tree(source, PLAIN | REFUSED | FIRST | SECOND | OTHERS)
    (source / "link").symlink_to("Documents")
    (source / "hard").hardlink_to(source / "Videos/0.txt")
    expected = PLAIN | FIRST | OTHERS | {"hard": PLAIN["Videos/0.txt"]}
    with devnet_node(folder) as (_, api, _):
        weir(api, "sync", source, "home", "--versions")

        def get(out: str, *options: str, status: int = 1) -> str:
            done = run_weir("get", "home", "-o", folder / "disk" / out, *options, "--api", api.base, env=env)
            check(done.returncode == status, done)
            return done.stderr

        for options in ((), ("--force",), ("--continue",), ("--continue", "--force")):
            said = get("out", *options)
            named = re.findall(r"^not written: (.*?): The", said, re.MULTILINE)
            same(sorted(named), sorted(path.replace("\udcff", r"\xff") for path in (*REFUSED, *SECOND, "Mail/Re: holiday", "link")))
            check("same name as Makefile" in said and "--rename-refused" in said and "verified" not in said, said)
            same(lower(contents(folder / "disk/out")), lower(expected))

        for options in ((), ("--continue",)):
            said = get("renamed", "--rename-refused", "--exclude", "link", *options, status=0)
            found = lower(contents(folder / "disk/renamed"))
            same(sorted(found.values()), sorted((expected | REFUSED | SECOND).values()))
            listed = dict(re.findall(r"^renamed: (.*) -> (.*)$", said, re.MULTILINE))
            same((listed["Mail/Re: holiday"], len(listed)), ("Mail/Re%3A holiday", len(REFUSED) + 2))
            same((found[listed["makefile"]], found[listed["src"] + "/main"], found["makefile"]), (b"lower", b"second main", b"upper"))
        check("0 files, verified" in said, said)
        check(not list((folder / "disk").rglob(".weir-*")), "temporary files are left")

        done = run_weir("get", "home/Music/Why 1?.mp3", "-o", f"{folder}/disk/", "--rename-refused", "--api", api.base, env=env)
        check(done.returncode == 0 and lower(contents(folder / "disk"))["why 1%3f.mp3"] == b"song 1", done)
        done = run_weir("get", "home/Music/Why 1?.mp3", "-o", f"{folder}/disk/why?", "--api", api.base, env=env)
        check(done.returncode == 1 and "does not take this name" in done.stderr, done)


def real_exfat_gets_all_that_it_can_take(folder: pathlib.Path) -> None:
    with real_exfat(folder) as env:
        check_restores(folder, env)


def a_stand_in_for_exfat_gets_all_that_it_can_take(folder: pathlib.Path) -> None:
    with exfat_stand_in(folder) as env:
        check_restores(folder, env)


def only_a_disk_that_is_gone_ends_a_restore(folder: pathlib.Path) -> None:
    write_tree(folder / "source", PLAIN | {"Archive": bytes(range(256)) * 400})
    write_tree(folder / "occupied", {"Documents": b"a file", "Videos/0.txt/inner": b"a folder"})

    def limit_file_size() -> None:
        signal.signal(signal.SIGXFSZ, signal.SIG_IGN)
        resource.setrlimit(resource.RLIMIT_FSIZE, (65_536, 65_536))

    with devnet_node(folder) as (_, api, _), exfat_stand_in(folder) as env:
        weir(api, "sync", folder / "source", "home")
        done = run_weir("get", "home", "-o", folder / "fat", "--api", api.base, preexec_fn=limit_file_size)
        check(done.returncode == 1 and "not written: Archive: " in done.stderr, done)
        same(contents(folder / "fat"), PLAIN)

        done = run_weir("get", "home", "-o", folder / "occupied", "--api", api.base)
        check(done.returncode == 1 and "not written: Videos/0.txt: A folder is in the way" in done.stderr, done)
        same(((folder / "occupied/Documents").read_bytes(), (folder / "occupied/Videos/9.txt").read_bytes()), (b"a file", b"Videos 9"))

        done = run_weir("get", "home", "-o", folder / "disk/out", "--api", api.base, env=env | {"EXFAT_GONE_AFTER": "3"})
        check(done.returncode == 1 and "takes no more files" in done.stderr and "not written" not in done.stderr, done)


def get_leaves_out_what_is_excluded(folder: pathlib.Path) -> None:
    source = folder / "source"
    write_tree(source, {"a.txt": b"a", "a.iso": b"i", "Videos/deep/film": b"f", "Work/Videos": b"w"})
    with devnet_node(folder) as (_, api, _):
        weir(api, "sync", source, "home")
        weir(api, "add", source, "--name", "whole")
        for number, (name, pattern) in enumerate((("home", "Videos/"), ("whole", "/Videos"), ("home", source / "Videos"),
                                                  ("home", folder / "3/Videos"))):
            done = run_weir("get", name, "-o", folder / str(number), "--exclude", "*.iso", "--exclude", pattern, "--exclude", "typo",
                            "--api", api.base)
            check(done.returncode == 0 and "matched nothing: typo" in done.stderr and " B of " not in done.stderr, done)
            same(sorted(os.listdir(folder / str(number))), ["Work", "a.txt"])
            same(sorted(contents(folder / str(number))), ["Work/Videos", "a.txt"])


def a_home_folder_keeps_its_node_and_names_what_differs(folder: pathlib.Path) -> None:
    own = {".ssh/id": b"key", ".config/editor/rc": b"rc", "letter": b"letter"}
    node = (".config/weir/config.toml", ".config/systemd/user/weir.service", "node/version")
    write_tree(folder / "first", own | dict.fromkeys((*node, ".bashrc", ".config/weir/login.json"), b"first"))
    home = folder / "second"
    write_tree(home, dict.fromkeys((*node, ".bashrc", "node/records/x", "node/keys/x", "node/blocks/x"), b"second"))
    before = contents(home)
    env = {name: value for name, value in os.environ.items() if not name.startswith("XDG_")} | {"HOME": str(home)}
    with devnet_node(folder) as (_, api, _):
        weir(api, "sync", folder / "first", "home")

        def get(name: str, *options: str, status: int) -> str:
            done = run_weir("get", name, "--home", *options, "--api", api.base, env=env)
            check(done.returncode == status, done)
            return done.stderr

        get("home/.ssh/id", status=0)
        same(contents(home), before | {".ssh/id": b"key"})
        said = get("home", status=1)
        same(re.findall(r"^not written: (.*?): The local file differs", said, re.MULTILINE), [".bashrc"])
        check(".config/systemd/user/weir.service, .config/weir, node" in said, said)
        same(contents(home), before | own)
        get("home", "--force", status=0)
        get("home/.config", "--force", status=0)
        get("home/.config/weir/config.toml", "--force", status=1)
        get("home", "-o", "elsewhere", status=2)
        same(contents(home), before | own | {".bashrc": b"first"})
        check("`weir get home/letter -o letter` writes it" in run_weir("restore", "home/letter", "--api", api.base).stderr, "no hint")


if __name__ == "__main__":
    run_tests([real_exfat_gets_all_that_it_can_take, a_stand_in_for_exfat_gets_all_that_it_can_take,
               only_a_disk_that_is_gone_ends_a_restore, get_leaves_out_what_is_excluded,
               a_home_folder_keeps_its_node_and_names_what_differs])
