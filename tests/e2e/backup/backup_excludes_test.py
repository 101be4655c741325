#!/usr/bin/env python3
"""What a backup leaves out: its patterns and ignore files, its dry run, and how `weir verify` shows them."""
import os
import pathlib

from support.checks import same
from support.harness import Api, check, devnet_node, run_tests, weir, write_tree
from support.node.faults import refused, run_weir
from support.node.jobs import back_up, ended
from support.warm.site import Site


def stored(api: Api) -> list[str]:
    return [entry["path"] for entry in api.everything("/api/v1/collections/ann/entries", recursive=1) if not entry["path"].endswith("/")]


def absolute_and_borg_patterns_match(folder: pathlib.Path) -> None:
    home = folder / "home/ann"
    paths = ["Downloads/film", "a[1]/x", "code/Downloads/y", "code/z.pyc", "etc/fstab"]
    write_tree(home, dict.fromkeys(paths, b"x"))
    (folder / "linked").symlink_to("home")
    bare = str(folder).lstrip("/")
    cases = {f"{folder}/home/*/Downloads": [0], f"{folder}/h?me/a*/Downloads/": [0], f"{folder}/home/**/Downloads": [0, 2],
             f"- {folder}/home/*/Downloads": [0], f"{folder}/home/*/code/*\n!{folder}/home/*/code/z.pyc": [2],
             f"{folder}/home/bob*/Downloads": [], "/*" * len(home.parts[1:]) + "/Downloads": [], "/*/Downloads": [2],
             f"sh:{folder}/home/*/Downloads": [0], f"sh:{bare}/home/*/Downloads/": [0], "sh:**/*.pyc": [3], "sh:~/code/**/y": [2],
             "- sh:**/ann/Downloads": [0], "sh:Downloads": [0], "sh:*.pyc": [], f"pp:{home}/Downloads": [0],
             f"pp:{str(home)[1:]}/a[1]/": [1], f"pp:{home}/Down": [], f"pp:{home}/D*": [], "pp:/etc": [], "pp:code": [2, 3]}
    with devnet_node(folder) as (_, api, _):
        for source, lines in [*((home, lines) for lines in cases), (folder / "linked/ann", f"{folder}/home/*/Downloads")]:
            (folder / "ignore").write_text(lines + "\n")
            done = run_weir("sync", source, "ann", "-n", "--ignore-file", folder / "ignore", "--api", api.base,
                            env={**os.environ, "HOME": str(home)})
            left_out = [number for number, path in enumerate(paths) if path not in done.stdout.splitlines()]
            same((lines, done.returncode, left_out, "matched nothing" in done.stderr), (lines, 0, cases[lines], not left_out))


def excludes_change_one_at_a_time_and_a_dry_run_changes_nothing(folder: pathlib.Path) -> None:
    home = folder / "ann"
    write_tree(home, {"a": b"a", "b": b"b", "c": b"c", "d/x": b"d", ".cache/x": b"x"})
    with devnet_node(folder) as (_, api, _):
        def planned(*options: object) -> list[str]:
            return weir(api, "backup", home, "--dry-run", *options, json_lines=False).splitlines()[:-1]

        same(planned("--exclude", "a"), ["b", "c", "d/x"])
        same((weir(api, "collection", "ls"), [job for job in weir(api, "queue", "ls") if job["kind"] == "folder"]), ([], []))
        back_up(api, home, "--exclude", "a")
        same(back_up(api, home, "--add-exclude", home / "d", "--add-exclude", "a")["exclude"], [f"{home}/d", "a"])
        refused(api, "not-found", "backup", home, "--remove-exclude", "typo")
        (home / "b").unlink()
        job = api.get("/api/v1/queue/jobs/ann")
        same(planned(), ["delete b"])
        same(planned("--remove-exclude", "a", "--delete-excluded"), ["a", "delete b", "delete d/x"])
        same((api.get("/api/v1/queue/jobs/ann"), stored(api)), (job, ["b", "c", "d/x"]))
        same(back_up(api, home, "--remove-exclude", "a", "--delete-excluded")["exclude"], [f"{home}/d"])
        same(stored(api), ["a", "c"])
        check(f"no longer apply: {home}/d" in run_weir("backup", home, "--exclude", "c", "--api", api.base).stderr, "no warning")

        write_tree(folder / "other", {"new": b"n"})
        weir(api, "sync", home / "d", "taken")
        done = run_weir("backup", folder / "other", "taken", "-n", "--api", api.base)
        check(done.stdout.splitlines()[:-1] == ["new", "delete x"] and "would be refused" in done.stderr, done)
        done = run_weir("backup", home, "remote", "--from-here", "-n", "--add-exclude", "a", "--api", api.base,
                        env={**os.environ, "XDG_CONFIG_HOME": str(folder / "config")})
        check(done.stdout.splitlines()[:-1] == ["c", "d/x"] and not (folder / "config").exists(), done)


def an_ignore_file_is_read_for_each_run(folder: pathlib.Path) -> None:
    home, many = folder / "ann", "# comment\n" + "".join(f"*.type{number}\n" for number in range(4095))
    write_tree(home, {"a": b"a", "b": b"b", "x.type4094": b"x", "ignore": (many + "a\n").encode()})
    with devnet_node(folder) as (_, api, watch):
        same(len(back_up(api, home, "--ignore-file", home / "ignore")["exclude"]), 4096)
        back_up(api, home, "--ignore-file", home / "ignore", "--reread-ignore-file", "--delete-excluded")
        same(stored(api), ["b", "ignore"])
        (home / "ignore").write_text(many + "b\n")
        weir(api, "queue", "run", "ann")
        ended(watch, "ann", 3)
        same(stored(api), ["a", "ignore"])

        weir(api, "queue", "pause", "ann")
        home = home.rename(folder / "moved")
        same(back_up(api, home, "ann")["exclude"], [f"#ignore-file:{home}/ignore"])
        (home / "ignore").write_text(many + "a\nb\n")
        refused(api, "invalid-argument", "backup", home, words=["4096"])
        (home / "ignore").unlink()
        weir(api, "queue", "run", "ann")
        check(f"{home}/ignore cannot be used" in ended(watch, "ann", 5, "failed"), "the run does not name the file")
        same(stored(api), ["a", "ignore"])
        same(weir(api, "backup", home, "--remove-exclude", home / "ignore")[0]["exclude"], [])


def verify_lists_excluded_paths_apart(folder: pathlib.Path) -> None:
    home = folder / "ann"
    write_tree(home, {"code/letter": b"l", "code/a.iso": b"i", "Downloads/1": b"1", "Downloads/2": b"2", ".cache/x": b"x"})
    with devnet_node(folder, "--storage", "warm", "--warm-wait", "5m") as (_, api, _):
        Site(api).deposit()
        back_up(api, home, "--exclude", home / "Downloads", "--exclude", "/code/*.iso")
        weir(api, "status", "ann", "--wait")
        same(weir(api, "verify", "ann", home, expect=1, json_lines=False).splitlines(),
             ["excluded     .cache/  (1 path)", "excluded     Downloads/  (2 paths)", "excluded     code/a.iso  (1 path)",
              "1 file equal and safe; 4 excluded"])
        same(weir(api, "verify", "ann/code", home / "code", expect=1)[0],
             {"path": "a.iso", "difference": "not-stored", "detail": "", "excludedBy": "a.iso"})
        *listed, total = weir(api, "verify", "ann", home, "--accept-excluded")
        same(([each["path"] for each in listed], total["verified"]), ([".cache/", "Downloads/", "code/a.iso"], True))
        (home / "new").write_text("n")
        same(weir(api, "verify", "ann", home, "--accept-excluded", expect=1)[0]["path"], "new")


if __name__ == "__main__":
    run_tests([absolute_and_borg_patterns_match, excludes_change_one_at_a_time_and_a_dry_run_changes_nothing,
               an_ignore_file_is_read_for_each_run, verify_lists_excluded_paths_apart])
