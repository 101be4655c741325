#!/usr/bin/env python3
"""A backup follows its source and its collection: links, moves, renames, snapshots, hard links and unstable inodes."""
import contextlib
import itertools
import os
import pathlib
import random
import shutil
import subprocess
from collections import defaultdict
from collections.abc import Iterator

from support.checks import same
from support.disks.btrfs import real_btrfs
from support.disks.exfat import real_exfat
from support.harness import check, run_tests, write_tree
from support.polling import eventually
from support.recovery.vaults import NAME, Computer, computer, tree_of


@contextlib.contextmanager
def home_node(folder: pathlib.Path) -> Iterator[Computer]:
    with computer(folder) as home:
        home.init("--keep-free", "none", "--set", f"reference-root={folder}")
        home.start()
        yield home


def night(home: Computer) -> None:
    last = home.get(f"/queue/jobs/{NAME}")["lastRun"]["number"]
    home.run("queue", "run", NAME)
    eventually(lambda: (run := home.get(f"/queue/jobs/{NAME}")["lastRun"])["number"] > last and run["state"] != "running", "the run")
    same(home.get(f"/queue/jobs/{NAME}")["lastRun"]["state"], "done")


def bytes_read_by(home: Computer, work) -> int:
    def count() -> int:
        return int(pathlib.Path(f"/proc/{home.node.child.pid}/io").read_text().split()[1])
    before = count()
    work()
    return count() - before


def fetch(home: Computer, *words: object) -> pathlib.Path:
    target = next(path for number in itertools.count() if not (path := home.home / f"out{number}").exists())
    home.run(*words, "--output", target)
    return target


def shape_of(top: pathlib.Path) -> dict[str, object]:
    return {path.relative_to(top).as_posix(): path.readlink() if path.is_symlink() else path.read_bytes() if path.is_file() else None
            for path in top.rglob("*")}


def hard_links_of(top: pathlib.Path) -> set[frozenset[str]]:
    names = defaultdict(set)
    for path in top.rglob("*"):
        names[path.lstat().st_dev, path.lstat().st_ino].add(path.relative_to(top).as_posix())
    return {frozenset(group) for group in names.values() if len(group) > 1}


def a_linked_source_is_resolved_for_each_run(folder: pathlib.Path) -> None:
    link = folder / "current"
    with home_node(folder) as home:
        for day in range(3):
            write_tree(folder / str(day), {f"dump{day}": b"day %d" % day, "tmp/x": b"x"})
            link.unlink(missing_ok=True)
            link.symlink_to(str(day))
            if day == 0:
                home.back_up(link, "--exclude", folder / "0/tmp")
            else:
                night(home)
            same(home.download(NAME), {f"dump{day}": b"day %d" % day})
        same(home.run("backup", folder / "2", "--at", "03:00")["source"], str(link))


def a_job_follows_its_collection(folder: pathlib.Path) -> None:
    write_tree(source := folder / "source", {"a": b"a"})
    write_tree(folder / "uploads", {"b": b"b", "c": b"c"})
    with home_node(folder) as home:
        home.back_up(source)
        home.run("collection", "change", NAME, "--name", "renamed")
        write_tree(source, {"a": b"new"})
        night(home)
        same(([each["name"] for each in home.get("/collections")["items"]], home.download("renamed")), (["renamed"], {"a": b"new"}))

        home.refuses("Choose another name", "queue", "set", NAME, "--kind", "gc")
        home.refuses("Choose another name", "queue", "set", NAME, "--kind", "folder", "--source", folder / "uploads", "--target", "x")
        home.run("collection", "create", "other")
        for name in ("b", "c"):
            home.api.request("PUT", f"/api/v1/collections/other/data?path={name}", name.encode())
        home.run("queue", "set", "mistyped", "--kind", "folder", "--source", source, "--target", "other", "--delete", "--retries", 0)
        eventually(lambda: (home.get("/queue/jobs/mistyped")["lastRun"] or {}).get("state") == "failed", "the refusal")
        same(home.download("other").keys() - {"a"}, {"b", "c"})

        check(f"ends the job {NAME}" in home.call("collection", "delete", "renamed", "--force").stderr, "nothing was said")
        same([job["name"] for job in home.get("/queue/jobs")["items"] if job["kind"] == "folder"], ["mistyped"])


def a_backup_moves_with_its_settings(folder: pathlib.Path) -> None:
    old, new = folder / "old" / NAME, folder / "new" / NAME
    write_tree(old, {"a": b"a", "b": b"b", "c": b"c", "VMs/disk": b"d"})
    write_tree(new, {"a": b"a"})
    with home_node(folder) as home:
        home.back_up(old, "--at", "02:00", "--exclude", old / "VMs")
        home.refuses("Give its name", "backup", new)
        home.refuses("lacks 2 of the collection's 3 files", "backup", new, NAME)
        (folder / "unmounted").mkdir()
        home.refuses("--allow-empty", "backup", folder / "unmounted", NAME, "--allow-deletions")
        same(home.get(f"/queue/jobs/{NAME}")["source"], str(old))
        shutil.copytree(old, new, dirs_exist_ok=True)
        same(home.back_up(new), 2)
        job = home.get(f"/queue/jobs/{NAME}")
        same((job["source"], job["at"], job["exclude"]), (str(new), "02:00", [str(new / "VMs")]))
        for name in "abc":
            (new / name).unlink()
        home.back_up(new, "--allow-empty")
        same((home.get(f"/collections/{NAME}")["files"], home.get(f"/queue/jobs/{NAME}")["allowEmpty"]), (0, False))


def runs_stay_whole_after_forget(folder: pathlib.Path) -> None:
    source = folder / "source"
    with home_node(folder) as home:
        for text in (b"1", b"22"):
            write_tree(source, {"letter": text, "Downloads/x": text * 9, f"Downloads/{len(text)}": b"y"})
            home.back_up(source)
        home.run("forget", f"{NAME}/Downloads")
        same(home.download(), {"letter": b"22"})
        home.run("collection", "rm", NAME, "letter")
        same(home.download(), {"letter": b"22"})


def no_move_breaks_the_tree(folder: pathlib.Path) -> None:
    write_tree(source := folder / "source", {"a": b"a", "dir/b": b"b", "other/b/c": b"c"})
    with home_node(folder) as home:
        home.run("sync", source, NAME)
        for text, *words in (("A folder has this path", "a", "dir"), ("must not be", "a", "../x"), ("A file has the name", "dir/b", "a/b"),
                             ("A file has the name", "dir", "a", "--recursive"), ("A folder has this path", "dir", "other", "--recursive")):
            home.refuses(text, "collection", "mv", NAME, *words)
        same(home.download(NAME), tree_of(source))
        home.run("collection", "mv", NAME, "a", "a/a")
        same(home.download(NAME)["a/a"], b"a")


def hard_links_are_read_once(folder: pathlib.Path) -> None:
    size = 4 << 20
    write_tree(source := folder / "source", {"0": random.Random(1).randbytes(size)})
    for name in range(1, 20):
        (source / str(name)).hardlink_to(source / "0")
    with home_node(folder) as home:
        check(bytes_read_by(home, lambda: home.back_up(source)) < 8 * size, "the first run read each name")
        (source / "new").hardlink_to(source / "0")
        check(bytes_read_by(home, lambda: night(home)) < 8 * size, "a new name made the run read each")
        out = fetch(home, "get", NAME)
        same((hard_links_of(out), (out / "new").read_bytes()), (hard_links_of(source), (source / "0").read_bytes()))


def new_inodes_cost_no_read(folder: pathlib.Path) -> None:
    files = {str(number): random.Random(number).randbytes(1 << 20) for number in range(8)}
    with real_exfat(folder), home_node(folder) as home:
        write_tree(source := folder / "disk/photos", files)
        home.back_up(source)
        inodes = [(source / name).stat().st_ino for name in files]
        subprocess.run(["umount", folder / "disk"], check=True)
        eventually(lambda: not subprocess.check_output(["losetup", "--associated", folder / "disk.img"]), "the driver's last writes")
        loop = subprocess.check_output(["losetup", "--find", "--show", folder / "disk.img"], text=True).strip()
        subprocess.run(["mount.exfat-fuse", loop, folder / "disk"], capture_output=True, check=True)
        subprocess.run(["losetup", "--detach", loop], check=True)
        check([(source / name).stat().st_ino for name in reversed(files)] != inodes[::-1], "the inodes have stayed")
        check(bytes_read_by(home, lambda: night(home)) < 2 << 20, "the night read the files")

        shutil.copytree(source, copy := folder / "copy")
        home.back_up(copy, "--ignore-ctime", "true")
        shutil.rmtree(copy)
        shutil.copytree(source, copy)
        check(bytes_read_by(home, lambda: night(home)) < 2 << 20, "--ignore-ctime read the files")


def snapshots_are_left_out_and_subvolumes_stored(folder: pathlib.Path) -> None:
    def btrfs(*words: object) -> None:
        subprocess.run(["btrfs", "subvolume", *words], capture_output=True, check=True)
    with real_btrfs(folder) as disk, home_node(folder) as home:
        source = disk / "home"
        btrfs("create", source)
        btrfs("create", disk / "projects")
        write_tree(disk, {"home/notes": b"n", "projects/code": b"c"})
        (source / "link").hardlink_to(source / "notes")
        (source / "mounted").mkdir()
        subprocess.run(["mount", "--bind", disk / "projects", source / "mounted"], check=True)
        btrfs("snapshot", source, source / "writable")
        expected = tree_of(source)
        btrfs("snapshot", "-r", source, source / "snapshot")
        home.back_up(source)
        check("1 read-only snapshot: snapshot" in home.call("status", NAME).stdout, "the snapshot is not named")
        out = fetch(home, "get", NAME)
        same((tree_of(out), hard_links_of(out)), (expected, {frozenset({"notes", "link"}), frozenset({"writable/notes", "writable/link"})}))
        check("snapshot/ is a read-only snapshot" in home.call("add", source).stderr, "`add` does not name it")
        same(home.download("home"), expected)
        home.run("sync", source / "snapshot", "itself")
        same(home.download("itself"), tree_of(source / "snapshot"))


def change_at_random(source: pathlib.Path, draw: random.Random) -> None:
    paths = sorted(source.rglob("*"))
    folders = [source] + [path for path in paths if path.is_dir() and not path.is_symlink()]
    files = [path for path in paths if path.is_file() and not path.is_symlink() and not path.name.startswith("kept")]
    new, kind = draw.choice(folders) / f"n{draw.getrandbits(24):x}", draw.randrange(8) if files else 0
    if kind <= 1:
        new.write_bytes(draw.randbytes(draw.choice((0, 10, 70_000, 1_200_000))))
    elif kind == 2:
        new.mkdir()
    elif kind == 3:
        new.symlink_to(draw.choice(files).name)
    elif kind == 4:
        new.hardlink_to(draw.choice(files))
    elif kind == 5 and (moved := draw.choice([path for path in paths if not path.name.startswith("kept")])) not in new.parents:
        moved.rename(new)
    elif kind == 6:
        draw.choice(files).unlink()
    else:  # with its size and time, and under all its names
        old = (path := draw.choice(files)).stat()
        path.write_bytes(draw.randbytes(old.st_size))
        os.utime(path, ns=(old.st_atime_ns, old.st_mtime_ns))


def every_run_and_every_way_in_gives_the_source_as_it_was(folder: pathlib.Path) -> None:
    draw, source, runs = random.Random(126), folder / "mount0", []
    write_tree(source, {f"kept{number}": b"%d" % number for number in range(60)})
    with home_node(folder) as home:
        for number in range(1, 9):
            for _ in range(12):
                change_at_random(source, draw)
            if number % 3 == 0:
                source = source.rename(folder / f"mount{number}")
            home.back_up(source)
            runs.append((home.run("snapshots", NAME)["name"], shape_of(source), hard_links_of(source)))
        check(runs[-1][2], "the source has no hard links")
        for name, shape, links in runs:
            out = fetch(home, "get", name)
            same((shape_of(out), hard_links_of(out)), (shape, links))
        home.run("sync", source, "synced")
        home.run("prep", "start", "--name", "earlier", "--path", source)  # its CAR has the same root as the upload
        home.run("prep", "status", "earlier", "--watch")
        home.run("add", source, "--name", "added")
        home.run("prep", "start", "--name", "prepared", "--path", source)
        home.run("prep", "status", "prepared", "--watch")
        for name in ("synced", "added", "prepared"):
            same(shape_of(fetch(home, "get", name)), shape_of(source))


if __name__ == "__main__":
    run_tests([a_linked_source_is_resolved_for_each_run, a_job_follows_its_collection, a_backup_moves_with_its_settings,
               runs_stay_whole_after_forget, no_move_breaks_the_tree, hard_links_are_read_once, new_inodes_cost_no_read,
               snapshots_are_left_out_and_subvolumes_stored, every_run_and_every_way_in_gives_the_source_as_it_was])
