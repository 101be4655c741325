#!/usr/bin/env python3
"""`weir backup` when its folder or its name is not what it seems: refusals, a missing disk, and excludes on another machine."""
import pathlib
import shutil
import subprocess

from support.checks import refused, same
from support.cluster.fixture import Cluster
from support.disks.mounts import enter_mount_namespace, mounted
from support.harness import DEADLINE, WEIR, Api, check, devnet_node, run_tests, weir, write_tree
from support.node.faults import run_weir
from support.node.jobs import back_up, ended
from support.polling import eventually
from support.recovery.steps import ARCHIVE_OPTIONS, await_catalog, lose, recover, seed_words, start_recovered

HOUR_MS = 3_600_000


def files_of(api: Api, name: str) -> list[str]:
    return [e["path"] for e in api.everything(f"/api/v1/collections/{name}/entries", recursive=1) if not e["path"].endswith("/")]


def refusal(api: Api, *words: object, cwd: pathlib.Path | None = None) -> str:
    def settings() -> object:
        return weir(api, "queue", "ls"), [(each["name"], each["versioning"], each["entries"]) for each in weir(api, "collection", "ls")]
    before = settings()
    done = run_weir("backup", *words, "--api", api.base, cwd=cwd)
    check(done.returncode != 0, done)
    same(settings(), before)
    return done.stderr


def an_archive_becomes_a_mirror_only_on_request(folder: pathlib.Path) -> None:
    source = folder / "photos"
    write_tree(source, dict.fromkeys(("kept", "caf\udce9", "old/a", "old/b", "linked/c"), b"x"))
    with devnet_node(folder) as (_, api, watch):
        weir(api, "sync", source, "photos")
        weir(api, "queue", "set", "inbox", "--kind", "folder", "--source", source, "--target", "inbox", "--no-watch")
        ended(watch, "inbox", 1)
        shutil.rmtree(source / "old")
        (source / "linked").symlink_to((source / "linked").rename(folder / "elsewhere"))
        for name in ((), ("photos",), ("inbox",)):
            text = refusal(api, source, *name)
            check("lacks 3 of" in text and "--allow-deletions" in text, text)
        back_up(api, source, "inbox", "--exclude", "old", "--exclude", "linked")
        same(len(files_of(api, "inbox")), 5)
        back_up(api, source, "photos", "--allow-deletions")
        (source / "kept").unlink()
        back_up(api, source, "photos")  # it is a mirror already
        same(files_of(api, "photos")[1:], ["linked"])


def allowed_deletions_also_replace_another_source(folder: pathlib.Path) -> None:
    write_tree(folder, {"first/a": b"a", "first/b": b"b", "second/c": b"c"})
    with devnet_node(folder) as (_, api, _):
        weir(api, "sync", folder / "first", "papers")
        back_up(api, folder / "second", "papers", "--allow-deletions")
        same(files_of(api, "papers"), ["c"])


def a_stray_word_does_not_become_a_name(folder: pathlib.Path) -> None:
    write_tree(folder, {"Documents/a": b"a", "Pictures/b": b"b", "ignored": b"*.o"})
    with devnet_node(folder) as (_, api, _):
        for words in (("Pictures",), ("Pictures/",), (folder / "Pictures",), ("./unplugged",), ("~/Music",), ("--at", "9:00", "PM"),
                      ("--at", "09:00", "21:00"), ("--at", "09:00", "CEST"), ("--exclude", "build", "target"),
                      ("--exclude=build", "target"), ("--ignore-file", "ignored", "more")):
            check("--allow-name" in refusal(api, "Documents", *words, cwd=folder), words)
        for name, words in (("work/2026", ("work/2026", "--exclude", "build")), ("papers", ("--at", "02:00", "papers")), ("pm", ("pm",)),
                            ("Documents", ("Documents",)), ("Pictures", ("Pictures", "--allow-name")), ("Pictures", ("Pictures",))):
            same(weir(api, "backup", "Documents", *words, cwd=folder)[0]["target"], name)


def the_nodes_folder_is_not_taken_for_the_callers(folder: pathlib.Path) -> None:
    with mounted(folder / "home"), devnet_node(folder) as (_, api, watch):
        write_tree(folder / "home", {"ann/profile": b"of the server"})

        def with_other_home(*words: object) -> subprocess.CompletedProcess[str]:
            return subprocess.run(["unshare", "--mount", "sh", "-ec", 'mount -t tmpfs none "$0"; exec "$@"', folder / "home",
                                   WEIR, "backup", *words, "--api", api.base], capture_output=True, text=True, timeout=DEADLINE)
        for source in ("home", "home/ann"):
            done = with_other_home(folder / source)
            check(done.returncode != 0 and "--on-node" in done.stderr, done)
        about = (folder / "home").stat()  # the clones of one disk image have equal inodes
        refused(409, api, "POST", "/queue/backups", {"source": f"{folder}/home", "callerFolder": f"other:{about.st_dev}:{about.st_ino}:"})
        same(weir(api, "collection", "ls"), [])
        same(with_other_home(folder / "home/ann", "--on-node").returncode, 0)
        ended(watch, "ann", 1)
        same(files_of(api, "ann"), ["profile"])


def a_missing_disk_is_tried_hourly(folder: pathlib.Path) -> None:
    disk = folder / "disk"
    write_tree(disk, {"old": b"o"})

    def hours_after_run(api: Api, trigger: str) -> float:
        job = api.get("/api/v1/queue/jobs/disk")
        same(job["lastRun"]["trigger"], trigger)
        return (job["due"] - job["lastRun"]["finished"]) / HOUR_MS

    with devnet_node(folder) as (_, api, watch):
        weir(api, "queue", "set", "disk", "--kind", "folder", "--source", disk, "--target", "disk", "--no-watch", "--retries", 1)
        ended(watch, "disk", 1)
        back_up(api, disk)
        disk.rename(folder / "drawer")
        weir(api, "queue", "run", "disk")
        ended(watch, "disk", 4, "failed")
        same(hours_after_run(api, "retry"), 1)
        recorded = len(weir(api, "snapshots", "disk"))
    disk.mkdir()  # its mount point
    with devnet_node(folder, WEIR_DEVNET_CLOCK_OFFSET="1h") as (_, api, watch):
        ended(watch, "disk", 5, "failed")
        same((hours_after_run(api, "source"), len(weir(api, "snapshots", "disk"))), (1, recorded))
    write_tree((folder / "drawer").rename(disk), {"new": b"n"})
    with devnet_node(folder, WEIR_DEVNET_CLOCK_OFFSET="2h") as (_, api, watch):
        ended(watch, "disk", 6)
        same((hours_after_run(api, "source"), files_of(api, "disk")), (24, ["new", "old"]))


def excludes_follow_a_recovered_backup(folder: pathlib.Path) -> None:
    first, second = folder / "ann", folder / "anna"
    kept, excluded = ["a", "b", "logs/kept.log"], ["VMs/disk", "Videos/film", "Music/song", "logs/x.log", "top", "x.o"]
    write_tree(first, {name: name.encode() for name in (*kept, *excluded)})
    (folder / "link").symlink_to(first)
    patterns = (f"{first}/VMs/", f"{folder}/link/Videos", f"{first}/./Music", f"{first}/logs/*", f"!{first}/logs/kept.log", "/top", "*.o")
    with Cluster(folder, 0, *ARCHIVE_OPTIONS) as cluster:
        cluster.members.append(cluster.node("lost").restart())
        api = cluster.members[0].api
        cluster.control.post("/devnet/fund", {"address": api.post("/api/v1/wallets", {"name": "default"})["addr"], "amount": "1000FIL"})
        back_up(api, folder / "link", "home", *(f"--exclude={pattern}" for pattern in patterns))
        same(files_of(api, "home"), kept)
        eventually(lambda: all(content["bucket"] for content in api.everything("/api/v1/contents")), "the bucket")
        weir(api, "bucket", "close", "global")
        weir(api, "status", "home", "--wait")
        await_catalog(cluster, api, words := seed_words(api), "mark")
        lose(cluster)
        (folder / "link").unlink()
        recover(cluster, words, "--data", folder / "new")
        api = start_recovered(cluster, "new").api
        weir(api, "resume")
        second.mkdir()
        check("--allow-deletions" in refusal(api, second, "home"), "a folder that is not restored is mirrored")
        (first.rename(second) / "a").unlink()
        same(back_up(api, second, "home")["missingFiles"], 1)
        same(files_of(api, "home"), kept[1:])


def excluded_files_are_deleted_on_request(folder: pathlib.Path) -> None:
    source = folder / "papers"
    write_tree(source, {"a": b"a", "VMs/disk": b"d"})
    with devnet_node(folder) as (_, api, _):
        back_up(api, source)
        back_up(api, source, "--exclude", source / "VMs")
        same(files_of(api, "papers"), ["VMs/disk", "a"])
        options = (("--delete-excluded",), (), ("--delete-excluded=false",))
        same([back_up(api, *words, source)["deleteExcluded"] for words in options], [True, True, False])
        same((files_of(api, "papers"), [match["state"] for match in weir(api, "find", "disk")]), (["a"], ["deleted"]))


if __name__ == "__main__":
    enter_mount_namespace()
    run_tests([an_archive_becomes_a_mirror_only_on_request, allowed_deletions_also_replace_another_source,
               a_stray_word_does_not_become_a_name, the_nodes_folder_is_not_taken_for_the_callers, a_missing_disk_is_tried_hourly,
               excludes_follow_a_recovered_backup, excluded_files_are_deleted_on_request])
