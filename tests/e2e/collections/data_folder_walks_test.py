#!/usr/bin/env python3
"""No command or job that walks a folder stores the data folder of a node."""
import pathlib
import subprocess

from support.datasets.node import Node, running, snapshot
from support.harness import DEADLINE, WEIR, Watch, check, run_tests, write_tree
from support.node.jobs import ended

NOTE = "is the data folder of a node"


def cli(node: Node | None, *words: object, expect: int = 0) -> subprocess.CompletedProcess[str]:
    command = [str(word) for word in (WEIR, *words, *(("--api", node.api.base) if node else ()))]
    done = subprocess.run(command, capture_output=True, text=True, timeout=DEADLINE, stdin=subprocess.DEVNULL, check=False)
    check(done.returncode == expect, f"{done}")
    return done


def home_with_another_node(node: Node) -> pathlib.Path:
    """It has the data folder `share/node`, a link to that, and a folder that only resembles one."""
    home = node.sources / "home"
    (home / "share").mkdir(parents=True)
    with running(home / "share"):
        pass
    (home / "share/node.log").unlink()
    (home / "share/sources").rmdir()
    write_tree(home, {"a": b"a", "share/b": b"b", "music/records/c": b"c", "music/version": b"1"})
    (home / "link").symlink_to("share/node")
    return home


def paths(node: Node, collection: str) -> set[str]:
    return {entry["path"] for entry in node.api.everything(f"/api/v1/collections/{collection}/entries", recursive=1)}


def check_stored(stored: object) -> None:
    names = set(stored)
    check({"a", "share/b", "music/records/c"} <= names and not any(name.startswith("share/node") for name in names), sorted(names))


def commands_leave_out_a_data_folder_and_say_so(folder: pathlib.Path) -> None:
    with running(folder) as node:
        home = home_with_another_node(node)
        for number, options in enumerate(([], ["--preserve-mode"], ["--reference"])):
            check(NOTE in cli(node, "add", home, "--name", f"home{number}", *options).stderr, f"no note with {options}")
            cli(node, "get", f"home{number}", "-o", folder / f"out{number}")
            check_stored(snapshot(folder / f"out{number}"))
        check(NOTE in cli(node, "sync", home, "home").stderr, "sync has no note")
        check_stored(paths(node, "home"))
        check(NOTE not in cli(node, "sync", home, "home", "--exclude", "node/").stderr, "an excluded folder is reported twice")
        check(NOTE in cli(None, "car", "create", home, "-o", folder / "home.car").stderr, "car create has no note")
        check(b"keys.key" not in (folder / "home.car").read_bytes(), "the CAR has the keys")
        check(cli(None, "cid", home).stdout.split()[0] == node.weir("add", home)[0]["cid"], "`cid` and `add` disagree")


def a_source_inside_a_data_folder_is_refused(folder: pathlib.Path) -> None:
    with running(folder) as node:
        home = home_with_another_node(node)
        (folder / "own").symlink_to(node.data)
        for source in (node.data, folder / "own/keys", home / "link", home / "link/records/journal"):
            for words in (["add", source], ["sync", source, "refused"]):
                check("holds its keys" in cli(node, *words, expect=1).stderr, words)
        check("holds its keys" in cli(node, "add", home / "link/keys.key", expect=1).stderr, "one file")
        check("holds its keys" in cli(None, "car", "create", home / "link", "-o", folder / "a.car", expect=1).stderr, "a CAR")
        check("holds its keys" in cli(node, "prep", "start", "--name", "x", "--path", home / "link/keys", expect=1).stderr, "a data set")
        upload = node.api.post("/api/v1/uploads", {"name": "reference"})["id"]
        refused = cli(node, "api", "uploads.reference", upload, "--path", "key", "--file", home / "share/node/keys.key", expect=1)
        check("holds its keys" in refused.stderr, refused.stderr)
        check(not list(node.api.everything("/api/v1/contents")) and not node.weir("collection", "ls"), "a refusal left something")

        watch = Watch()
        watch.attach(node.api)
        node.weir("queue", "run", "backup")
        ended(watch, "backup", 1)
        watch.close()
        cli(node, "sync", node.data / "backups", "backups")
        check(paths(node, "backups"), "the backups are not stored")


def sync_keeps_what_was_stored_at_the_path_of_a_data_folder(folder: pathlib.Path) -> None:
    with running(folder) as node:
        home = home_with_another_node(node)
        write_tree(folder / "earlier", {"share/node/keys.key": b"key", "share/gone": b"gone"})
        cli(node, "sync", folder / "earlier", "home")
        warning = cli(node, "sync", home, "home", "--delete").stderr
        check("share/node/keys.key" in warning and "weir forget" in warning, warning)
        left = {path for path in paths(node, "home") if path.startswith("share/")}
        check(left == {"share/", "share/b", "share/node/", "share/node/keys.key"}, left)


def jobs_and_data_sets_leave_out_a_data_folder(folder: pathlib.Path) -> None:
    with running(folder) as node:
        home = home_with_another_node(node)
        watch = Watch()
        watch.attach(node.api)
        node.weir("queue", "set", "home", "--kind", "folder", "--source", home, "--target", "home")
        check(NOTE in ended(watch, "home", 1), "the run has no note")
        check_stored(paths(node, "home"))
        (folder / "own").symlink_to(node.data)
        node.weir("queue", "set", "own", "--kind", "folder", "--source", folder / "own", "--target", "own")
        check("holds its keys" in ended(watch, "own", 1, "failed") and not paths(node, "own"), "the node stored itself")
        watch.close()

        made = node.prepare("home")
        check([(row["path"], NOTE in row["reason"]) for row in node.weir("prep", "skipped", "home")] == [("share/node", True)], made)
        check_stored(node.retrieved(f"/ipfs/{made['index']}"))


if __name__ == "__main__":
    run_tests([commands_leave_out_a_data_folder_and_say_so, a_source_inside_a_data_folder_is_refused,
               sync_keeps_what_was_stored_at_the_path_of_a_data_folder, jobs_and_data_sets_leave_out_a_data_folder])
