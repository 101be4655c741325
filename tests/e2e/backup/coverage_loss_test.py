#!/usr/bin/env python3
"""A run that covers less than the one before is a warning, and retention spares the run before it."""
import contextlib
import os
import pathlib
import re
import shutil
import subprocess
from collections.abc import Iterator

from support.accounts.users import As, create
from support.checks import problem_of, same
from support.cluster.fixture import Cluster, Member
from support.harness import DEADLINE, WEIR, Skipped, check, run_tests, weir, write_tree
from support.node.jobs import back_up
from support.node.set_up import with_fake_systemd
from support.polling import eventually
from support.values import Json


def generation(name: str, count: int = 30, folder: str = "docs") -> dict[str, bytes]:
    return {f"{folder}/{number}": f"{name} {folder} {number}".encode() for number in range(count)}


class Backup:
    def __init__(self, folder: pathlib.Path, node: Member) -> None:
        self.folder, self.node, self.source = folder, node, folder / "home"

    def run(self, files: dict[str, bytes] | None = None, *options: str) -> str:
        """Returns the message of the warning, if there is one."""
        write_tree(self.source, files or {})
        back_up(self.node.api, self.source, "home", *options)
        return self.warning()

    def conditions(self) -> list[Json]:
        return self.node.api.get("/api/v1/conditions")["items"]

    def warning(self) -> str:
        found = [each for each in self.conditions() if each["code"] == "backup-covers-less"]
        check(all(each["severity"] == "warning" for each in found), f"{found}")
        return found[0]["problem"]["message"] if found else ""

    def move_out(self, name: str) -> None:
        (self.source / name).rename(self.folder / name)
        (self.source / name).symlink_to(self.folder / name)

    def prune(self) -> Json:
        weir(self.node.api, "collection", "set", "home", "--keep-last", "1",
             "--keep-within", "0", "--keep-monthly", "0", "--keep-yearly", "0")
        return self.node.api.post("/api/v1/collections/home/prune", {})


@contextlib.contextmanager
def backup_in(folder: pathlib.Path, *options: str) -> Iterator[Backup]:
    with Cluster(folder, 0, *options, chain=False) as cluster:
        backup = Backup(folder, cluster.node("node").restart())
        same(backup.run(generation("first") | generation("photo", 3, "Pictures")), "")
        yield backup


def a_folder_that_became_a_link_warns_until_it_is_back(folder: pathlib.Path) -> None:
    with backup_in(folder) as b:
        b.move_out("Pictures")
        check("Pictures has become a link" in b.run(), b.warning())
        b.node.stop()
        b.node.restart()
        check(b.run({"docs/0": b"later"}), "a later run has ended it")
        (b.source / "Pictures").unlink()
        check(b.run({"Pictures/new": b"new"}), "a new folder of that name has ended it")
        shutil.copytree(folder / "Pictures", b.source / "Pictures", dirs_exist_ok=True)
        same(b.run(), "")


def the_run_before_the_first_loss_is_spared_until_it_is_acknowledged(folder: pathlib.Path) -> None:
    with backup_in(folder, "--no-catalog") as b:  # with it, these runs are also spared until a later one is safe
        check("overwritten 30 of 33 files" in b.run(generation("encrypted")), b.warning())
        b.move_out("Pictures")
        message = b.run(generation("again"))
        check("acknowledge" in str(b.prune()), "nothing is held")
        weir(b.node.api, "get", re.search(r"`weir get (\S+) -o", message)[1], "-o", folder / "back")
        same(((folder / "back/docs/7").read_bytes(), len(os.listdir(folder / "back/Pictures"))), (b"first docs 7", 3))
        other = As(b.node.api, create(b.node.api, "bob").token)
        same(problem_of(lambda: other.post("/api/v1/collections/home/acknowledge", {}))["status"], 404)
        weir(b.node.api, "collection", "acknowledge", "home")
        same(b.warning(), "")
        eventually(lambda: weir(b.node.api, "snapshots", "home")[0]["thinned"], "the first run to be pruned")
        same(b.run(), "")
        spared = re.search(r"`weir get (\S+) -o", message)[1]
        thinned = subprocess.run([WEIR, "get", spared, "-o", folder / "rest", "--api", b.node.api.base],
                                 capture_output=True, text=True, timeout=DEADLINE, check=False)
        check("has removed some versions of that run" in thinned.stderr, f"{thinned}")


def a_second_loss_has_its_own_warning_until_nearly_all_is_back(folder: pathlib.Path) -> None:
    with backup_in(folder) as b:
        def warnings() -> list[str]:
            return [each["id"] for each in b.conditions() if each["code"] == "backup-covers-less"]
        b.move_out("Pictures")
        b.run()
        of_link = warnings()
        b.run(generation("encrypted"))
        check(len(of_link) == 1 and set(of_link) < set(warnings()), f"{warnings()}")
        (b.source / "Pictures").unlink()
        shutil.copytree(folder / "Pictures", b.source / "Pictures")
        check("overwritten 30" in b.run(generation("first", 20)), "a third of the files is still overwritten")
        same(b.run(generation("first", 28)), "")


def the_command_of_the_warning_restores_the_files_and_that_ends_it(folder: pathlib.Path) -> None:
    with backup_in(folder) as b:
        for number in range(20):
            (b.source / f"docs/{number}").unlink()
        weir(b.node.api, "get", re.search(r"`weir get (\S+) -o", b.run())[1], "-o", folder / "back")
        shutil.copytree(folder / "back", b.source, dirs_exist_ok=True)
        same((len(os.listdir(b.source / "docs")), b.run()), (30, ""))
        check(b.run(generation("encrypted")), "the next loss counts as usual")
        same(b.run(generation("first")), "")


def moves_excludes_and_allowed_deletions_do_not_count(folder: pathlib.Path) -> None:
    with backup_in(folder) as b:
        (b.source / "docs").rename(b.source / "papers")
        (b.source / "docs").symlink_to("papers")
        same(b.run(), "")
        for each in (b.source / "papers").iterdir():
            each.chmod(0o600)
        same(b.run(), "")
        same(b.run(generation("second", 16, "papers")), "")
        same(b.run(generation("third", 30, "papers"), "--allow-deletions"), "")
        same(b.run({}, "--add-exclude", "papers", "--delete-excluded"), "")
        same(b.run(generation("few", 3, "Pictures")), "")


def a_folder_that_always_changes_warns_once(folder: pathlib.Path) -> None:
    with backup_in(folder) as b:
        check(b.run(generation("dump 1")), "there is no warning")
        weir(b.node.api, "collection", "acknowledge", "home")
        same([b.run(files) for files in (generation("dump 2"), {}, generation("dump 3"))], [""] * 3)


def a_run_that_was_interrupted_hides_nothing(folder: pathlib.Path) -> None:
    with backup_in(folder) as b:
        b.node.api.post("/api/v1/collections/home/runs", {})
        write_tree(b.source, generation("encrypted"))
        weir(b.node.api, "sync", b.source, "home")
        check(b.run(), "there is no warning")


def a_folder_that_became_a_mount_point_warns(folder: pathlib.Path) -> None:
    unshare = ["unshare", "--mount", *([] if os.geteuid() == 0 else ["--map-root-user"])]
    if subprocess.run([*unshare, "true"], capture_output=True, check=False).returncode != 0:
        raise Skipped("this user cannot create a mount namespace")
    with Cluster(folder, 0, chain=False) as cluster:
        b, environment = Backup(folder, cluster.node("node").restart()), with_fake_systemd(folder)
        write_tree(b.source, generation("photo", 3, "Pictures") | {"letter": b"letter"})
        (b.source / "media").mkdir()

        def run(mount_point: str) -> str:
            command = [*unshare, "sh", "-ec", 'mount -t tmpfs none "$0"; exec "$@"', b.source / mount_point,
                       WEIR, "backup", b.source, "home", "--from-here", "--api", b.node.api.base]
            done = subprocess.run(command, env=environment, capture_output=True, text=True, timeout=DEADLINE, check=False)
            check(done.returncode == 0, f"{done}")
            return b.warning()
        same((run("media"), run("media")), ("", ""))
        check("Pictures has become a mount point" in run("Pictures"), b.warning())
        same(run("media"), "")
        check(run("Pictures"), "it warns only once")
        weir(b.node.api, "collection", "acknowledge", "home")
        same(run("Pictures"), "")


if __name__ == "__main__":
    run_tests([a_folder_that_became_a_link_warns_until_it_is_back, the_run_before_the_first_loss_is_spared_until_it_is_acknowledged,
               the_command_of_the_warning_restores_the_files_and_that_ends_it, moves_excludes_and_allowed_deletions_do_not_count,
               a_folder_that_always_changes_warns_once, a_run_that_was_interrupted_hides_nothing,
               a_folder_that_became_a_mount_point_warns, a_second_loss_has_its_own_warning_until_nearly_all_is_back])
