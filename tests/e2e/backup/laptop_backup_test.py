#!/usr/bin/env python3
"""A plain user saves a login, and backs up a folder of another machine from a timer. systemctl is a stand-in."""
import fcntl
import json
import pathlib
import re
import shlex
import shutil
import subprocess

from support.accounts.users import PASSWORD, As, create, key_of
from support.checks import same
from support.harness import Api, check, devnet_node, run_tests, write_tree
from support.node.faults import run_weir
from support.node.s3 import S3_LISTENER, s3_client
from support.node.set_up import with_fake_systemd
from support.polling import eventually


class Laptop:
    def __init__(self, home: pathlib.Path, systemctl: str = "") -> None:
        write_tree(home, {"password": PASSWORD.encode(), "100% mine/a": b"a", "100% mine/b": b"b", "100% mine/c.tmp": b"c",
                          "100% mine/.cache/d": b"d"})
        self.home, self.source, self.environment = home, home / "100% mine", with_fake_systemd(home, systemctl)
        self.login = home / ".config/weir/login.json"

    def run(self, *words: object, expect: int = 0) -> subprocess.CompletedProcess[str]:
        done = run_weir(*words, env=self.environment, cwd=self.home)
        check(done.returncode == expect, f"{done}")
        return done

    def log_in(self, api: Api, name: str) -> As:
        done = self.run("user", "login", name, "--save", "--password-file", "password", "--api", api.base)
        check("weir_" not in done.stdout + done.stderr, "a token was printed")
        return As(api, json.loads(self.login.read_text())["token"])

    def back_up(self, *words: object, expect: int = 0) -> str:
        return self.run("backup", self.source, *words, "--from-here", expect=expect).stderr

    def unit(self, suffix: str) -> str:
        (file,) = (self.home / ".config/systemd/user").glob(f"*.{suffix}")
        return file.read_text()

    def fire_timer(self, expect: int = 0) -> str:
        return self.run(*shlex.split(re.search(r"^ExecStart=(.*)", self.unit("service"), re.M)[1].replace("%%", "%"))[1:],
                        expect=expect).stderr


def paths(api: Api, collection: str) -> list[str]:
    return [entry["path"] for entry in api.get(f"/api/v1/collections/{collection}/entries", recursive=1)["items"]]


def a_saved_login_serves_only_its_address(folder: pathlib.Path) -> None:
    laptop = Laptop(folder / "laptop")
    with devnet_node(folder) as (_, api, _w):
        create(api, "ann", password=PASSWORD)
        bob = create(api, "bob")
        first = laptop.log_in(api, "ann")
        same((laptop.login.stat().st_mode & 0o777, laptop.log_in(api, "ann").token), (0o600, first.token))
        same([(key["expires"], key["session"]) for key in first.get("/api/v1/users/me/keys")["items"]], [(0, False)] * 2)
        refused = run_weir("user", "ls", env=laptop.environment)
        check(refused.returncode != 0 and "used the saved login" in refused.stderr, refused)

        def owner(*options: str) -> str:
            return json.loads(laptop.run("api", "session.get", "--json", *options).stdout)["owner"]

        other_address = api.base.replace("127.0.0.1", "localhost")
        same([owner(), owner("--api", api.base + "/"), owner("--api", other_address), owner("--token", bob.token)],
             ["ann", "ann", "local", "bob"])
        laptop.login.write_text("{")
        check("saved login is damaged" in laptop.run("status", expect=1).stderr, "the command went to another node")
        laptop.log_in(api, "ann")
        same(owner(), "ann")


def a_laptop_backs_up_and_is_reported_when_it_stops(folder: pathlib.Path) -> None:
    laptop = Laptop(folder / "laptop")
    with devnet_node(folder) as (_, api, _w):
        create(api, "bob", password=PASSWORD)
        key = create(api, "ann", password=PASSWORD)
        check("--save" in laptop.back_up("--api", api.base, "--token", key.token, expect=2), "the timer would have no key")
        ann = laptop.log_in(api, "ann")
        check("--from-here" in laptop.run("backup", laptop.source, expect=1).stderr, "no hint")
        laptop.back_up("desk", "--at", "9:30", "--exclude", "*.tmp")
        check("OnCalendar=*-*-* 09:30:00\nPersistent=true" in laptop.unit("timer") and ann.token not in laptop.unit("service"), "units")
        check(re.search(r"enable --quiet \S+\.timer\nsystemctl --user restart", (laptop.home / "calls").read_text()), "no timer")
        desk = ann.get("/api/v1/collections/desk")
        same((desk["owner"], desk["versioning"], desk["expectEvery"], paths(ann, "desk")), ("ann", "on", "3d", ["a", "b"]))

        laptop.back_up("--expect-every", "2d")  # keeps the name, the time and the excludes
        (laptop.source / "a").unlink()
        write_tree(laptop.source, {"e": b"e"})
        with next(laptop.login.parent.glob("backups/*.lock")).open() as lock:
            fcntl.flock(lock, fcntl.LOCK_EX)
            check("under way" in laptop.fire_timer(), "two runs at once")
        laptop.fire_timer()
        same((paths(ann, "desk"), "09:30" in laptop.unit("timer")), (["b", "e"], True))
        same([(run["state"], run["isBackup"]) for run in ann.get("/api/v1/collections/desk/runs")["items"]], [("complete", True)] * 3)
        laptop.log_in(api, "bob")
        check("another login" in laptop.fire_timer(expect=1), "the files went to another account")
    laptop.fire_timer(expect=int(re.search(r"RestartForceExitStatus=(\d+)", laptop.unit("service"))[1]))

    with devnet_node(folder, WEIR_DEVNET_CLOCK_OFFSET="5d") as (_, api, _w):
        eventually(lambda: [c for c in api.get("/api/v1/conditions")["items"] if c["code"] == "source-stopped" and c["owner"] == "ann"],
                   "the report of the laptop")


def a_backup_takes_over_no_files_that_it_would_delete(folder: pathlib.Path) -> None:
    old, new = Laptop(folder / "old"), Laptop(folder / "new", "exit 1")
    with devnet_node(folder) as (_, api, _w):
        ann = create(api, "ann", password=PASSWORD)
        for laptop in (old, new):
            laptop.log_in(api, "ann")
        for wrong in (["--at", "25:00"], ["--expect-every", "often"], ["--once"]):
            old.back_up(*wrong, expect=1)
        same(ann.get("/api/v1/collections")["items"], [])
        old.back_up()
        made = ann.get("/api/v1/collections")["items"][0]
        (new.source / "a").unlink()
        check("Give its name" in new.back_up(expect=1), "another machine took the default name")
        check("lacks 1 of the collection's files, such as a" in new.back_up(made["name"], expect=1), "no refusal")
        shutil.rmtree(old.source)
        old.fire_timer(expect=1)
        same(paths(ann, made["id"]), ["a", "b", "c.tmp"])
        check("Let cron run" in new.back_up(made["name"], "--allow-deletions", expect=1), "the missing timer is not reported")
        same(paths(ann, made["id"]), ["b", "c.tmp"])


def an_append_only_key_is_enough(folder: pathlib.Path) -> None:
    laptop = Laptop(folder / "laptop")
    with devnet_node(folder) as (_, api, _w):
        ann = create(api, "ann")
        key = key_of(ann, level="append").token
        printed = laptop.run("backup", laptop.source, "desk", "--from-here", "--json", "--api", api.base, "--token", key)
        (settings,) = laptop.login.parent.glob("backups/*.json")
        check(settings.stat().st_mode & 0o777 == 0o600 and key not in laptop.unit("service") + printed.stdout + printed.stderr, "it shows")
        (laptop.source / "a").unlink()
        laptop.fire_timer()
        same(paths(ann, "desk"), ["b", "c.tmp"])
        check("cannot change how often" in laptop.back_up("--expect-every", "2d"), "the rhythm is dropped silently")


def a_file_that_is_added_to_a_backup_gets_a_warning_and_is_named(folder: pathlib.Path) -> None:
    laptop = Laptop(folder / "laptop")
    with devnet_node(folder, *S3_LISTENER) as (node, api, _w):
        create(api, "ann", password=PASSWORD)
        ann = laptop.log_in(api, "ann")
        write_tree(laptop.source, {f"kept/{n}": b"k" for n in range(5)})
        laptop.back_up("desk")
        same(ann.get("/api/v1/collections/desk")["backup"]["source"], str(laptop.source))
        check("next run deletes" in ann.request("PUT", "/api/v1/collections/desk/data?path=added", b"x")["warning"], "no warning")
        check("x-weir-warning" in s3_client(node, ann.post("/api/v1/s3/keys", {}))("PUT", "/desk/object", b"y").expect(200).headers, "S3")
        write_tree(laptop.home, {"other/synced": b"z"})
        check("is a backup of" in laptop.run("sync", "other", "desk").stderr, "a sync gets no warning")
        (laptop.source / "a").unlink()
        printed = laptop.fire_timer()
        notes = str(ann.get("/api/v1/collections/desk/runs")["items"][0]["notes"])
        same([sorted(re.findall(r"Deleted (\w+),", text)) for text in (printed, notes)], [["added", "object", "synced"]] * 2)


def a_backup_that_would_delete_most_files_names_its_fix(folder: pathlib.Path) -> None:
    laptop = Laptop(folder / "laptop")
    with devnet_node(folder) as (_, api, _w):
        create(api, "ann", password=PASSWORD)
        ann = laptop.log_in(api, "ann")
        laptop.back_up("desk")
        write_tree(laptop.home, {f"other/{n}": b"z" for n in range(9)})
        laptop.run("sync", "other", "desk")
        for _ in range(3):
            check("--allow-deletions" in laptop.fire_timer(expect=1), "the refusal lacks the backup's option")
        found = eventually(lambda: [each for each in ann.get("/api/v1/conditions")["items"] if "would delete" in str(each)], "a condition")
        same([each["code"] for each in found], ["sync-failing"])

        laptop.run("sync", laptop.source, "desk", "--delete", "--force")
        check("warning" in ann.request("PUT", "/api/v1/collections/desk/data?path=added", b"x"), "the sync has ended the backup")


def a_backup_from_here_follows_a_link_moves_and_skips_no_night(folder: pathlib.Path) -> None:
    laptop = Laptop(folder / "laptop")
    laptop.environment["TZ"] = "Europe/Berlin"
    with devnet_node(folder) as (_, api, _w):
        create(api, "ann", password=PASSWORD)
        ann = laptop.log_in(api, "ann")
        laptop.back_up("desk", "--at", "02:30", "--exclude", "*.tmp")
        check("OnCalendar=2056-03-26 03:30:00" in laptop.unit("timer"), "the night on which summer time begins is skipped")
        shutil.copytree(laptop.source, laptop.home / "day1")
        write_tree(laptop.home, {"day2/next": b"n", "day2/x.tmp": b"x"})
        laptop.source = laptop.home / "current"
        laptop.source.symlink_to("day1")
        check("has moved from" in laptop.back_up("desk") and "02:30" in laptop.unit("timer"), "the backup has not moved")
        laptop.source.unlink()
        laptop.source.symlink_to("day2")
        laptop.fire_timer()
        same(paths(ann, "desk"), ["next"])


if __name__ == "__main__":
    run_tests([a_backup_from_here_follows_a_link_moves_and_skips_no_night,
               a_saved_login_serves_only_its_address, a_laptop_backs_up_and_is_reported_when_it_stops,
               a_backup_takes_over_no_files_that_it_would_delete, an_append_only_key_is_enough,
               a_file_that_is_added_to_a_backup_gets_a_warning_and_is_named, a_backup_that_would_delete_most_files_names_its_fix])
