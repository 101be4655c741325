#!/usr/bin/env python3
"""`weir backup`: its settings, its schedule and its names."""
import datetime
import os
import pathlib
import re
import zoneinfo

from support.checks import same
from support.disks.mounts import enter_mount_namespace, mounted
from support.harness import check, devnet_node, run_tests, weir, write_tree
from support.node.faults import run_weir
from support.node.jobs import ended
from support.polling import eventually
from support.warm.site import Site

ZONE = "Asia/Kathmandu"


def a_backup_mirrors_into_versions_once_a_day(folder: pathlib.Path) -> None:
    home = folder / "ann"
    write_tree(home, {"notes": b"1", "Downloads/setup": b"s", ".cache/x": b"x", "VMs/disk": b"d"})
    (home / "link").symlink_to("notes")
    os.environ.update(HOME=str(home), TZ=ZONE)
    with devnet_node(folder) as (_, api, watch), mounted(home / "nas"), open(home / "open.log", "wb", buffering=0) as log:
        log.write(b"in use")
        done = run_weir("backup", home, "--at", "02:00", "--exclude", "$HOME/VMs", "--api", api.base)
        check(done.returncode == 0 and f"{home}/nas is another file system" in done.stderr, done)
        ended(watch, "home", 1)
        entries = "/api/v1/collections/home/entries"
        same([e["path"] for e in api.everything(entries, recursive=1)], ["Downloads/", "Downloads/setup", "link", "notes", "open.log"])
        (home / "Downloads/setup").unlink()
        weir(api, "queue", "set", "watching", "--kind", "folder", "--source", home, "--target", "other", "--exclude", "*.log")
        ended(watch, "watching", 1)
        job = api.get("/api/v1/queue/jobs/home")
        due = datetime.datetime.fromtimestamp(job["due"] / 1000, zoneinfo.ZoneInfo(ZONE))
        same((job["noWatch"], due.hour, due.minute), (True, 2, 0))
        [again] = weir(api, "backup", home)
        same((again["name"], again["at"], again["exclude"]), ("home", "02:00", [f"{home}/VMs"]))
        check("Deleted 1" in ended(watch, "home", 2), "the emptied folder is not mirrored")
        same([run["trigger"] for run in weir(api, "queue", "log", "home")], ["request", "request"])
        first = weir(api, "snapshots", "home")[0]["time"]
        same(weir(api, "cat", f"home@{first}/Downloads/setup", json_lines=False), "s")


def a_backup_takes_over_nothing_by_accident(folder: pathlib.Path) -> None:
    write_tree(folder, {"a/docs/x": b"x", "b/docs/y": b"y", "backup/z": b"z"})
    with devnet_node(folder) as (_, api, _):
        weir(api, "sync", folder / "a/docs", "docs")
        for words, text in (((folder / "b/docs",), "another source"), ((folder / "missing",), "cannot read"),
                            ((folder / "a/docs/x",), "cannot read"), ((folder / "a/docs", "--at", "24:00"), "HH:MM")):
            done = run_weir("backup", *words, "--api", api.base)
            check(done.returncode != 0 and text in done.stderr, done)
        same(weir(api, "backup", folder / "a/docs")[0]["target"], "docs")
        same(api.get("/api/v1/collections/docs")["versioning"], "on")
        check("--allow-deletions" in run_weir("backup", folder / "b/docs", "docs", "--api", api.base).stderr, "two folders share it")
        same(weir(api, "backup", folder / "backup")[0]["name"], "backup-2")


def status_waits_for_the_first_run(folder: pathlib.Path) -> None:
    write_tree(folder / "docs", {f"{number}/file": b"%d" % number for number in range(300)})
    with devnet_node(folder, "--storage", "warm", "--warm-wait", "5m") as (_, api, _):
        Site(api).deposit()
        weir(api, "backup", folder / "docs")
        [status] = weir(api, "status", "docs", "--wait")
        same((status["verdict"], status["summary"]["files"], status["lastCompleteRun"]["number"]), ("safe", 300, 1))


def a_failing_backup_says_what_failed_and_what_to_do(folder: pathlib.Path) -> None:
    write_tree(folder / "docs", {"inner/small": b"s", "other": b"l"})
    with devnet_node(folder) as (_, api, watch):
        weir(api, "collection", "create", "new")
        check(re.search(r"^new +empty", weir(api, "status", json_lines=False), re.MULTILINE), "no data is called safe")
        deep = os.open(folder / "docs", os.O_RDONLY)
        for _ in range(20):  # not even root can store so long a path
            os.mkdir("d" * 250, dir_fd=deep)
            deep = os.open("d" * 250, os.O_RDONLY, dir_fd=deep)
        weir(api, "queue", "set", "docs", "--kind", "folder", "--source", folder / "docs", "--target", "docs", "--retries", 0)
        check(re.match(r"\d+ paths? w\w+ not stored", message := ended(watch, "docs", 1, "failed")), message)
        for run in (2, 3):
            weir(api, "queue", "run", "docs")
            ended(watch, "docs", run, "failed")
        eventually(lambda: "`weir status docs` lists the paths" in weir(api, "status", json_lines=False), "the remedy")
        check("with 2 files" in weir(api, "collection", "delete", "docs", "--force", json_lines=False), "folders count as files")


def queue_set_says_that_a_folder_is_watched(folder: pathlib.Path) -> None:
    with devnet_node(folder) as (_, api, _):
        words = ("queue", "set", "night", "--kind", "folder", "--source", folder / "in", "--target", "in", "--every", "1d")
        same(["every change" in run_weir(*words, *more, "--api", api.base).stderr for more in ((), ("--no-watch",))], [True, False])


if __name__ == "__main__":
    enter_mount_namespace()
    run_tests([a_backup_mirrors_into_versions_once_a_day, a_backup_takes_over_nothing_by_accident, status_waits_for_the_first_run,
               a_failing_backup_says_what_failed_and_what_to_do, queue_set_says_that_a_folder_is_watched])
