#!/usr/bin/env python3
"""A restore of any run of `weir sync` equals the folder of that time. WEIR_SEED chooses other trees."""
import contextlib
import hashlib
import os
import pathlib
import random
import shutil
import stat
import struct
import subprocess

from support.contents.small_files import archive_node
from support.harness import DEADLINE, WEIR, Api, Skipped, check, run_tests, weir, write_tree
from support.polling import eventually

NAMES = ["a", "b c", "ü", "-x", "%41", "\ufffd%E9", os.fsdecode(b"caf\xe9"), os.fsdecode(b"\xff\xfe")]
ANY = 0xFFFFFFFF
# The owner and user 1234 may read and write, and the group may not, although the mode shows 660.
ACL = struct.pack("<I" + "HHI" * 5, 2, 1, 6, ANY, 2, 6, 1234, 4, 0, ANY, 16, 6, ANY, 32, 0, ANY)


def paths_in(top: pathlib.Path) -> list[pathlib.Path]:
    return [top, *sorted(pathlib.Path(at, name) for at, folders, files in os.walk(top) for name in folders + files)]


def describe(top: pathlib.Path, *, extra: bool = True) -> dict:
    """What `rsync -aHAX --checksum` compares, and whether a file has holes."""
    found, first_names = {}, {}
    for path in paths_in(top):
        about, name = path.lstat(), str(path.relative_to(top))
        if stat.S_ISFIFO(about.st_mode) or stat.S_ISSOCK(about.st_mode):
            continue
        is_file = stat.S_ISREG(about.st_mode)
        data = hashlib.sha256(path.read_bytes()).hexdigest() if is_file else path.is_symlink() and os.readlink(path)
        found[name] = [data, about.st_mtime_ns, oct(about.st_mode if extra else about.st_mode & ~0o6000)]
        if extra:
            found[name] += [about.st_uid, about.st_gid, first_names.setdefault(about.st_ino, name),
                            is_file and about.st_blocks * 1024 < about.st_size - 100_000,
                            {key: os.getxattr(path, key, follow_symlinks=False) for key in os.listxattr(path, follow_symlinks=False)}]
    return found


def check_equal(found: dict, expected: dict) -> None:
    differences = {name: (found.get(name), expected.get(name)) for name in found | expected if found.get(name) != expected.get(name)}
    check(not differences, ascii(differences))


def add_path(top: pathlib.Path, source: random.Random, kind: str) -> None:
    paths = paths_in(top)
    parent = source.choice([path for path in paths if stat.S_ISDIR(path.lstat().st_mode)])
    new = parent / f"{source.choice(NAMES)}{source.randrange(4)}"
    files = [path for path in paths if stat.S_ISREG(path.lstat().st_mode) or path.is_symlink()]
    if os.path.lexists(new):
        shutil.rmtree(new) if stat.S_ISDIR(new.lstat().st_mode) else new.unlink()
        files = [path for path in files if os.path.lexists(path)]
    if kind == "folder":
        new.mkdir()
    elif kind == "symlink":
        new.symlink_to(source.choice([*NAMES, "../missing"]))
    elif kind == "hard link" and files:
        os.link(source.choice(files), new, follow_symlinks=False)
    elif kind == "move" and files:
        source.choice(files).rename(new)
    elif kind == "special":
        os.mknod(parent / f"special{source.getrandbits(40)}", source.choice([stat.S_IFIFO, stat.S_IFSOCK]))
    elif kind == "sparse":
        with new.open("wb") as file:
            file.seek(source.randrange(300_000))
            file.write(source.randbytes(5000))
            file.truncate(source.choice([400_000, 1_100_000]))
    else:
        new.write_bytes(source.randbytes(source.choice([0, 1, 3000, 70_000])))


def change_path(top: pathlib.Path, source: random.Random, kind: str) -> None:
    path = source.choice(paths_in(top))
    about = path.lstat()
    is_file, is_folder = stat.S_ISREG(about.st_mode), stat.S_ISDIR(about.st_mode)
    if kind == "owner" and os.geteuid() == 0:
        os.lchown(path, source.randrange(3000), source.randrange(3000))
    elif kind == "delete" and not is_folder:
        path.unlink()
    elif kind == "mode" and (is_file or is_folder):
        path.chmod(source.choice([0o700, 0o1777, 0o2775] if is_folder else [0o600, 0o666, 0o4755, 0o2750]))
    elif kind == "xattr" and (is_file or is_folder):
        with contextlib.suppress(OSError):  # not every file system has them
            os.setxattr(path, "user." + source.choice(NAMES), source.randbytes(source.choice([0, 40])))
    elif kind == "acl" and is_file:
        with contextlib.suppress(OSError):
            os.setxattr(path, "system.posix_acl_access", ACL)
    elif kind == "same size and time" and is_file:
        with path.open("r+b") as file:
            file.write(source.randbytes(min(about.st_size, 8)))
        os.utime(path, ns=(about.st_atime_ns, about.st_mtime_ns))


def sync_changes(api: Api, top: pathlib.Path, source: random.Random) -> str:
    """Returns the name that selects the run."""
    top.mkdir(0o750, exist_ok=True)
    for _ in range(3):
        for kind in ("folder", "file", "file", "sparse", "symlink", "hard link", "move", "special"):
            add_path(top, source, kind)
        for kind in ("owner", "delete", "mode", "xattr", "acl", "same size and time") * 2:
            change_path(top, source, kind)
    weir(api, "sync", top, "files", "--versions", "--delete", "--allow-empty")
    return "files@" + weir(api, "snapshots", "files")[-1]["time"]


def every_run_is_restored_from_providers(folder: pathlib.Path) -> None:
    source, top = random.Random(int(os.environ.get("WEIR_SEED", "1"))), folder / "source"
    with archive_node(folder) as node:
        api = node.api
        runs = {sync_changes(api, top, source): describe(top) for _ in range(4)}
        check(len(runs) == 4, "runs share a time")
        eventually(lambda: not api.get("/api/v1/summary")["byState"]["stored"]["count"], "the files to join a bucket")
        weir(api, "bucket", "close", "global")
        for number, (name, expected) in enumerate(runs.items()):
            weir(api, "status", name, "--wait")
            weir(api, "get", name, "-o", folder / str(number), "--from", "provider", "--all-attributes")
            check_equal(describe(folder / str(number)), expected)


def a_plain_restore_grants_nothing_and_reports_what_it_drops(folder: pathlib.Path) -> None:
    top, back = folder / "source", folder / "back"
    write_tree(top, {"program": b"1", "shared": b"2", "drop/a": b"3"})
    try:
        os.setxattr(top / "shared", "system.posix_acl_access", ACL)
        os.setxattr(top / "program", "user.note", b"kept")
    except OSError as error:
        raise Skipped("the file system has no extended attributes") from error
    os.link(top / "drop/a", top / "b")
    for name, mode in {"program": 0o4555, "drop": 0o1777, "": 0o700}.items():
        (top / name).chmod(mode)
    with archive_node(folder) as node:
        weir(node.api, "sync", top, "files")
        said = subprocess.run([WEIR, "get", "files", "-o", back, "--api", node.api.base], capture_output=True, text=True,
                              timeout=DEADLINE, check=True).stderr
        check("set-id bits" in said and "ACLs" in said, said)
        modes = [stat.S_IMODE((back / name).stat().st_mode) for name in ("", "drop", "program", "shared")]
        check(modes == [0o700, 0o1777, 0o555, 0o600], list(map(oct, modes)))
        check(os.getxattr(back / "program", "user.note") == b"kept", "the attribute differs")

        write_tree(folder, {"outside": b"untouched"})
        for name in ("b", "drop/a"):
            (back / name).unlink()
            (back / name).symlink_to(folder / "outside")
        weir(node.api, "get", "files", "-o", back, "--force")
        check((folder / "outside").read_bytes() == b"untouched", "it wrote through a link")
        for name in ("b", "drop/a"):
            (back / name).unlink()
            weir(node.api, "get", "files", "-o", back, "--continue")
            check((back / "b").lstat().st_ino == (back / "drop/a").lstat().st_ino, f"{name} is not linked again")


def an_earlier_run_is_mounted(folder: pathlib.Path) -> None:
    source, top, mount = random.Random(2), folder / "source", folder / "mnt"
    mount.mkdir()
    with archive_node(folder) as node:
        name, expected = sync_changes(node.api, top, source), describe(top, extra=False)
        sync_changes(node.api, top, source)
        for end in (subprocess.Popen.kill, subprocess.Popen.terminate):  # the second finds the dead mount of the first
            with subprocess.Popen([WEIR, "mount", name, mount, "--api", node.api.base, "--json"], text=True,
                                  stdout=subprocess.PIPE, stderr=subprocess.PIPE) as process:
                try:
                    if "mounted" not in process.stdout.readline():
                        why = process.stderr.read()
                        check("FUSE could not mount" in why, why)
                        raise Skipped("this machine does not allow FUSE mounts")
                    check_equal(describe(mount, extra=False), expected)
                    check(os.statvfs(mount).f_flag & os.ST_RDONLY, "not read-only")
                finally:
                    end(process)


def a_terminal_shows_a_collection_as_one_row(folder: pathlib.Path) -> None:
    write_tree(folder, {"source/inner": b"1", "single": b"2"})
    with archive_node(folder) as node:
        weir(node.api, "sync", folder / "source", "photos")
        weir(node.api, "add", folder / "single")
        screen, terminal = os.openpty()
        subprocess.run([WEIR, "ls", "--api", node.api.base], stdout=terminal, timeout=DEADLINE, check=True)
        os.close(terminal)
        shown = b""
        with contextlib.suppress(OSError), open(screen, "rb", buffering=0) as output:  # a terminal ends with EIO
            while part := output.read(4096):
                shown += part
        check(b"photos" in shown and b"single" in shown and b"inner" not in shown, shown)
        check("inner" in weir(node.api, "ls", json_lines=False), "a script gets fewer rows than before")


if __name__ == "__main__":
    run_tests([every_run_is_restored_from_providers, a_plain_restore_grants_nothing_and_reports_what_it_drops,
               an_earlier_run_is_mounted, a_terminal_shows_a_collection_as_one_row])
