#!/usr/bin/env python3
"""Every verb reads a name in the same way: new names, searches, times, repairs in place and thinned runs."""
import os
import pathlib

from support.checks import same
from support.harness import check, devnet_node, run_tests, weir, write_tree
from support.node.faults import run_weir


def a_new_name_cannot_hide_a_part_of_a_collection(folder: pathlib.Path) -> None:
    source = folder / "source"
    write_tree(source, {"Pictures/a": b"old"})
    with devnet_node(folder) as (_, api, _):
        weir(api, "sync", source, "home")
        for name in ("home/Pictures", "home/", "home/new/deep", "home@latest"):
            for words in (("sync", source, name), ("backup", source, name),
                          ("queue", "set", "job", "--kind", "folder", "--source", source, "--target", name)):
                done = run_weir(*words, "--api", api.base)
                check(done.returncode != 0 and "would hide" in done.stderr, done)
        for name in ("home@laptop", "work/2026"):
            weir(api, "sync", source, name)
            same(weir(api, "cat", f"{name}/Pictures/a", json_lines=False), "old")

        api.post("/api/v1/collections", {"name": "home/Pictures"})  # as an earlier release has created it
        write_tree(source, {"Pictures/a": b"new"})
        weir(api, "sync", source / "Pictures", "home/Pictures")
        weir(api, "get", "home/Pictures", "-o", folder / "back")
        same(((folder / "back/a").read_text(), weir(api, "cat", "home/Pictures@latest/a", json_lines=False)), ("new", "new"))


def a_file_is_found_by_every_path_that_it_had(folder: pathlib.Path) -> None:
    source = folder / "source"
    write_tree(source, {"IMG_1.jpg": b"1", "old/IMG_2.JPG": b"2", "IMG_3 [a].jpg": b"3", "notes": b"n"})
    os.link(source / "IMG_3 [a].jpg", source / "copy.jpg")
    with devnet_node(folder) as (_, api, _):
        def find(*words: str) -> list[tuple[str, str, str]]:
            return [(m["path"], m["state"], m.get("renamedTo", "")) for m in weir(api, "find", *words)]

        weir(api, "sync", source, "home", "--versions")
        weir(api, "sync", source, "plain")
        (source / "IMG_1.jpg").rename(source / "wedding.jpg")
        for gone in ("old/IMG_2.JPG", "copy.jpg"):
            (source / gone).unlink()
        for name in ("home", "plain"):
            weir(api, "sync", source, name, "--delete", "--allow-empty")
        renamed = ("IMG_1.jpg", "renamed", "wedding.jpg")
        same(find("*.jpg", "home"), [renamed, ("IMG_3 [a].jpg", "present", ""), ("copy.jpg", "deleted", ""),
                                     ("old/IMG_2.JPG", "deleted", ""), ("wedding.jpg", "present", "")])
        same((find("img_1"), len(find("3 [a]")), len(find("img", "home/old"))), ([renamed, renamed], 2, 1))
        name = weir(api, "find", "IMG_2", json_lines=False).split()[-1]
        same(weir(api, "cat", name, json_lines=False), "2")
        check("home/wedding.jpg" in weir(api, "ls", "--search", "WEDD", json_lines=False), "ls does not find the present path")


def a_search_ignores_case_and_composition_in_every_script(folder: pathlib.Path) -> None:
    searches = {"Ärzte.pdf": ("ärzte", "a\u0308RZ", "?rzte.*", "[äö]*"), "ΟΔΟΣ": ("οδος", "οδ??"), "Straße": ("STRASSE", "stra?e"),
                "re\u0301sume\u0301": ("RÉSUMÉ", "r?sum?"), "İzmir": ("izmir",)}
    write_tree(folder / "source", {name: name.encode() for name in searches})
    with devnet_node(folder) as (_, api, _):
        weir(api, "sync", folder / "source", "home")
        for name, patterns in searches.items():
            for pattern in patterns:
                same((pattern, [match["path"] for match in weir(api, "find", pattern)]), (pattern, [name]))
            same([content["name"] for content in weir(api, "ls", "--search", patterns[0])], [name])
            same([entry["path"] for entry in api.everything("/api/v1/collections/home/entries", q=patterns[0])], [name])
        same(weir(api, "find", "arzte"), [])


def each_of_many_equal_files_is_found_at_its_new_path(folder: pathlib.Path) -> None:
    source, names = folder / "source", [f"{number}/LICENSE" for number in range(150)]
    write_tree(source / "old", dict.fromkeys(names, b"equal"))
    for number, name in enumerate(names):
        os.utime(source / "old" / name, (1_700_000_000, 1_700_000_000 + max(number, 20)))
    with devnet_node(folder) as (_, api, _):
        weir(api, "sync", source, "home", "--versions")
        (source / "old").rename(source / "new")
        weir(api, "sync", source, "home", "--delete")
        same({m["path"]: m.get("renamedTo") for m in weir(api, "find", "old/")}, {f"old/{name}": f"new/{name}" for name in names})


def latest_and_yesterday_are_times(folder: pathlib.Path) -> None:
    write_tree(folder / "source", {"a": b"1"})
    with devnet_node(folder) as (_, api, _):
        weir(api, "sync", folder / "source", "home")
        done = run_weir("cat", "home@latest/a", "--api", api.base)
        same((done.stdout, done.stderr), ("1", ""))
        check("It is newer" in run_weir("cat", "home@yesterday/a", "--api", api.base).stderr, "it is no time")


def a_restore_repairs_attributes(folder: pathlib.Path) -> None:
    source, back = folder / "source", folder / "back"
    write_tree(source, {"private": b"p", "touched": b"t", "right": b"r"})
    (source / "private").chmod(0o600)
    (source / "link").symlink_to("right")
    with devnet_node(folder) as (_, api, _):
        weir(api, "sync", source, "home")
        weir(api, "get", "home", "-o", back)
        untouched = (back / "right").stat().st_ctime_ns
        for options in ((), ("--force",)):
            (back / "private").chmod(0o777)
            for name in ("touched", "link"):
                os.utime(back / name, (5, 5), follow_symlinks=False)
            weir(api, "get", "home", "-o", back, "--continue", *options)
            for name in ("private", "touched", "link"):
                same(*((name, (top / name).lstat().st_mode, (top / name).lstat().st_mtime_ns) for top in (back, source)))
        same((back / "right").stat().st_ctime_ns, untouched)


def a_thinned_run_says_so(folder: pathlib.Path) -> None:
    with devnet_node(folder) as (_, api, _):
        api.post("/api/v1/collections", {"name": "home", "versions": True, "copies": 1})
        for files in ({"a": b"1"}, {"b": b"2"}, {"b": b"33"}):
            write_tree(folder / "source", files)
            weir(api, "sync", folder / "source", "home")
        weir(api, "collection", "change", "home", "--keep-last", 1)
        api.post("/api/v1/collections/home/prune", {})
        same([run["state"] for run in weir(api, "snapshots", "home")], ["complete", "thinned", "complete"])
        check("retention" in run_weir("snapshots", "home", "--api", api.base).stderr, "the word is not explained")


if __name__ == "__main__":
    run_tests([a_new_name_cannot_hide_a_part_of_a_collection, a_file_is_found_by_every_path_that_it_had, latest_and_yesterday_are_times,
               a_restore_repairs_attributes, a_thinned_run_says_so,
               a_search_ignores_case_and_composition_in_every_script, each_of_many_equal_files_is_found_at_its_new_path])
