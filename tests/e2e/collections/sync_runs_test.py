#!/usr/bin/env python3
"""The record of each sync: snapshots, diff, the status, and the guard against another source."""
from support.accounts.users import As, create
from support.checks import problem_of, refused, same
from support.harness import check, devnet_node, run_tests, weir, write_tree
from support.recovery.world import CATALOG, world

FILES = "/api/v1/collections/files"


def each_run_selects_its_files(folder):
    source = folder / "source"
    write_tree(source, {"kept": b"1", "changed": b"2", "sub/gone": b"3", "sub/private": b"4"})
    with devnet_node(folder) as (_, api, _):
        weir(api, "sync", source, "files", "--versions")
        write_tree(source, {"changed": b"22", "new": b"5"})
        (source / "sub/gone").unlink()
        (source / "sub/private").chmod(0o400)
        weir(api, "sync", source, "files", "--delete", "--dry-run")
        weir(api, "sync", source, "files", "--delete")
        runs = weir(api, "snapshots", "files")
        same([(r["state"], r["files"], r["deleted"]) for r in runs], [("complete", 4, 0), ("complete", 2, 1)])
        same(runs[0]["source"], str(source.resolve()))
        first, second = (f"files@{run['time']}" for run in runs)
        check(runs[0]["time"] in weir(api, "snapshots", "files", json_lines=False), "the table lacks the time")
        same(weir(api, "cat", f"{first}/changed", json_lines=False), "2")
        same({c["path"]: c["change"] for c in weir(api, "diff", first, second)},
             {"changed": "modified", "new": "added", "sub/gone": "removed", "sub/private": "metadata"})
        same([c["path"] for c in weir(api, "diff", f"{first}/sub", "files/sub")], ["gone", "private"])
        same(weir(api, "diff", second, "files"), [])


def the_status_warns_until_the_folder_has_a_complete_run(folder):
    write_tree(folder / "source", {"a": b"1"})
    with devnet_node(folder) as (_, api, _):
        weir(api, "sync", folder / "source", "files", "--to", "one")
        killed = api.post(f"{FILES}/runs", {"source": "/home", "folder": "one"})
        weir(api, "sync", folder / "source", "files", "--to", "two")
        check("did not finish" in weir(api, "status", "files", json_lines=False), "no warning")
        same(api.get(FILES)["incompleteRun"], killed)
        same(weir(api, "status", "files/two")[0]["incompleteRun"], None)
        weir(api, "sync", folder / "source", "files", "--to", "one")
        status = weir(api, "status", "files")[0]
        same((status["incompleteRun"], status["lastCompleteRun"]["number"]), (None, 4))


def another_source_cannot_delete_most_files(folder):
    write_tree(folder, {"right/a": b"1", "right/b": b"2", "right/c": b"3", "wrong/x": b"4"})
    with devnet_node(folder) as (_, api, _):
        weir(api, "sync", folder / "right", "files")
        for _attempt in range(2):
            weir(api, "sync", folder / "wrong", "files", "--delete", expect=1)
        weir(api, "sync", folder / "wrong", "files")
        weir(api, "sync", folder / "wrong", "files", "--delete", expect=1)
        same(api.get(FILES)["entries"], 4)
        same(weir(api, "sync", folder / "wrong", "files", "--delete", "--force")[0]["deleted"], 3)
        (folder / "wrong/x").rename(folder / "wrong/y")
        same(weir(api, "sync", folder / "wrong", "files", "--delete")[0]["deleted"], 1)


def runs_are_bounded_and_an_append_only_key_cannot_rewrite_them(folder):
    with devnet_node(folder) as (_, api, _):
        made = api.post("/api/v1/collections", {"name": "files", "versions": True})
        key = As(api, api.post("/api/v1/tokens", {"name": "backup", "owner": "local", "appendOnly": True})["token"])
        same([api.post(f"{FILES}/runs", {"key": name})["number"] for name in "aab"], [1, 1, 2])
        refused(403, key, "POST", "/collections/files/end-run", {"run": 1})
        refused(404, create(api, "bob"), "GET", f"/collections/{made['id']}/runs")
        partial = api.post(f"{FILES}/end-run", {"run": 1, "failures": [{"path": "é" * 999, "message": "no"}] * 20})
        same((partial["state"], partial["failed"], len(partial["failures"])), ("partial", 20, 10))
        check(len(partial["failures"][0]["path"].encode()) <= 256, partial)
        same(api.post(f"{FILES}/end-run", {"run": 1}), partial)
        complete = api.post(f"{FILES}/end-run", {"run": 2})
        for _number in range(1010):
            key.post(f"{FILES}/runs", {})
        runs = list(api.everything(f"{FILES}/runs"))
        same((len(runs), runs[99]["number"], runs[-2], runs[-1]["failures"]), (1000, 913, complete, []))
        api.request("DELETE", FILES)


def runs_are_recovered_and_need_no_catalog_part_of_their_own(folder):
    write_tree(folder / "source", {"sub/a": bytes(range(256)) * 600})
    with world(folder, *CATALOG) as w:
        weir(w.api, "sync", folder / "source", "files", "--versions", "--delete")
        w.settle()
        w.write_catalog()
        w.until(lambda: w.api.get(FILES)["runs"]["safe"], "a safe run")
        recorded = weir(w.api, "snapshots", "files")
        weir(w.api, "sync", folder / "source", "files", "--versions", "--delete")
        same(len(weir(w.api, "snapshots", "files")), 2)
        check(w.api.get("/api/v1/catalog")["upToDate"], "an unchanged sync has outdated the catalog")
        w.come_back()
        w.until(lambda: w.api.get(FILES)["runs"]["safe"], "the checks of the recovered node")
        same(weir(w.api, "snapshots", "files"), recorded)


def large_runs_count_in_the_quota(folder):
    with devnet_node(folder) as (_, api, _):
        bob = As(api, api.post("/api/v1/users", {"name": "bob", "quota": 1000})["token"])
        bob.post("/api/v1/collections", {"name": "files"})
        refusal = problem_of(lambda: [bob.post(f"{FILES}/runs", {"attributes": "x" * 6000}) for _number in range(60)])
        same(refusal["code"], "disk-full")
        run = bob.post(f"{FILES}/runs", {})["number"]
        same(bob.post(f"{FILES}/end-run", {"run": run, "failures": [{"path": "p" * 250, "message": "m" * 250}] * 10})["failed"], 10)


def a_synced_folder_without_a_run_is_restored_privately(folder):
    with devnet_node(folder) as (_, api, _):
        api.post("/api/v1/collections", {"name": "files"})
        api.request("PUT", f"{FILES}/data?path=a&attributes=u0%20g0", b"a")
        weir(api, "get", "files", "-o", folder / "out")
        same((folder / "out").stat().st_mode & 0o777, 0o700)


if __name__ == "__main__":
    run_tests([each_run_selects_its_files, the_status_warns_until_the_folder_has_a_complete_run,
               another_source_cannot_delete_most_files, runs_are_bounded_and_an_append_only_key_cannot_rewrite_them,
               runs_are_recovered_and_need_no_catalog_part_of_their_own, large_runs_count_in_the_quota,
               a_synced_folder_without_a_run_is_restored_privately])
