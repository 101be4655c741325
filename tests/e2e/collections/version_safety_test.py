#!/usr/bin/env python3
"""What must not remove a version: an old name, an ambiguous rule, a wrong clock, or a successor that is less safe."""
import pathlib
from typing import Any

from support.checks import refused, same
from support.contents.versions import DAY, DAY_MS, Files, await_chain, prune, restart
from support.harness import check, devnet_node, run_tests, weir, write_tree
from support.node.faults import run_weir
from support.polling import eventually


def rm_refuses_a_former_path_and_lists_what_goes(folder: pathlib.Path) -> None:
    with devnet_node(folder) as (_, api, _):
        files = Files(api, versions=True)
        renamed, deleted = files.put("scan", b"contract"), files.put("draft", b"draft")
        files.put("current", b"current")
        weir(api, "collection", "mv", "files", "scan", "contract")
        files.delete("draft")
        for words in (("rm", "scan"), ("rm", "draft"), ("rm", "scan", "--dry-run"), ("api", "contents.remove", "scan", "--yes")):
            done = run_weir(*words, "--api", api.base)
            check(done.returncode == 1 and "not a current path" in done.stderr, f"{words}: {done}")
        for name in (renamed["content"], renamed["cid"]):
            listed = weir(api, "rm", name, "--dry-run", json_lines=False)
            check("files/contract" in listed and f"files/scan (old version {renamed['version']})" in listed, listed)
        [planned] = weir(api, "rm", renamed["content"], "--dry-run")
        same([[each["path"] for each in planned[kind]] for kind in ("paths", "oldVersions")], [["contract"], ["scan"]])
        same((files.read("contract"), files.history("draft")), (b"contract", [None, b"draft"]))
        weir(api, "rm", "current", renamed["cid"], deleted["content"])
        same([each for each in files.versions() if not each["deleteMarker"]], [])


def a_bare_m_is_refused_and_means_months_in_a_file(folder: pathlib.Path) -> None:
    write_tree(folder, {"weir.toml": b'keep-within = "6m"\n'})
    with devnet_node(folder, "--config", folder / "weir.toml") as (node, api, watch):
        watch.wait_for(lambda event: event["kind"] == "archive.changed")
        eventually(lambda: "unit-unclear" in [each["code"] for each in api.get("/api/v1/conditions")["items"]], "the condition")
        done = run_weir("collection", "create", "flag", "--keep-within", "1h2m", "--api", api.base)
        check(done.returncode == 2 and "62min or 62d" in done.stderr, done)
        refused(400, api, "POST", "/collections", {"name": "api", "keepWithin": "2 m"})
        same(weir(api, "collection", "create", "files")[0]["keepWithin"], 186 * DAY_MS // 1000)
        for body in (b"old", b"new"):
            Files(api).put("a", body)
        api = restart(node, "30d")
        files = Files(api)
        [planned] = weir(api, "collection", "change", "files", "--keep-within", "6min", "--dry-run")
        same((planned["wouldRemove"]["versions"], prune(files)["versions"], files.history("a")), (1, 0, [b"new", b"old"]))
        check("would remove 1 old version" in weir(api, "collection", "change", "files", "--keep-within", "1d", "--dry-run",
                                                   json_lines=False), "the dry run does not count")
        same(files.change(keepWithin="6min")["keepWithin"], 360)
        eventually(lambda: files.history("a") == [b"new"], "the restated rule")


def a_clock_that_is_ahead_removes_nothing(folder: pathlib.Path) -> None:
    with devnet_node(folder) as (node, api, _):
        await_chain(api)
        files = Files(api, keepWithin="30d", lifecycle=[{"prefix": "log", "expireDays": 30}])
        locked = Files(api, "locked", objectLock=True, lockMode="compliance", lockDays=30)
        evidence = locked.put("a", b"evidence")
        files.put("log", b"log")
        files.put("diary", b"sunday")
        files.put("diary", b"monday")
        check(files.versions(path="diary", exact=1)[1]["replacedEpoch"] >= 0, "the epoch is not recorded")

        files.api = api = restart(node, error="2y")
        outcome = prune(files)
        same((outcome["versions"], outcome["expired"], outcome["held"]), (0, 0, 2))
        refused(403, api, "DELETE", f"/contents/{evidence['content']}")
        refused(403, api, "DELETE", f"{locked.route}?force=1")
        refused(403, api, "PATCH", f"{locked.route}/entry", {"path": "a", "lockMode": "none"})
        tuesday = files.put("diary", b"tuesday")

        files.api = api = restart(node, "1d")
        wednesday = files.put("diary", b"wednesday")
        check(wednesday["modified"] < tuesday["modified"] - 700 * DAY_MS, "the wrong time was passed on")
        files.api = api = restart(node, "2d")
        files.put("diary", b"mistake")
        same(files.read("diary", f"&asOf={wednesday['modified']}"), b"wednesday")
        check("clock was ahead" in api.get(files.base)["warning"], "misdated versions are not reported")

        files.api = api = restart(node, "33d")
        eventually(lambda: files.history("diary") == [b"mistake", b"monday"] and files.paths() == ["diary"], "the rules")
        weir(api, "rm", evidence["content"])


def the_chain_releases_what_the_clock_alone_could_not(folder: pathlib.Path) -> None:
    with devnet_node(folder) as (node, api, _):
        await_chain(api)
        files = Files(api, keepWithin="2d")
        files.put("a", b"old")
        files.delete("a")
        files.api = api = restart(node, error="3d")
        held = eventually(lambda: [each for each in api.get("/api/v1/store/held")["items"] if "chain's" in each["reason"]], "the list")
        same([(each["kind"], each["subject"]) for each in held], [("version", api.get(files.base)["id"])])
        api.post("/api/v1/devnet/advance", {"epochs": 2 * DAY // 30 + 10})
        eventually(lambda: not files.versions() and not api.get("/api/v1/store/held")["items"], "the release")


def a_clock_that_was_behind_shortens_nothing(folder: pathlib.Path) -> None:
    with devnet_node(folder) as (node, api, _):
        true_time = Files(api, "earlier", versions=True).put("a", b"first")["modified"]
        api = restart(node, error="-60d")
        same(Files(api, "earlier").put("a", b"second")["modified"], true_time)
        files = Files(api, keepWithin="30d")
        plain = Files(api, "plain", lifecycle=[{"expireDays": 30}])
        locked = Files(api, "locked", objectLock=True, lockMode="compliance", lockDays=30).put("a", b"evidence")
        check(plain.put("a", b"a")["modified"] < true_time - 59 * DAY_MS, "the clock is not behind")
        files.put("a", b"old")
        files.put("a", b"new")
        files.api = plain.api = api = restart(node, "20d")
        same((prune(files)["versions"], prune(plain)["expired"], len(files.versions()), plain.paths()), (0, 0, 2, ["a"]))
        refused(403, api, "DELETE", f"/contents/{locked['content']}")
        files.api = plain.api = restart(node, "32d")
        eventually(lambda: len(files.versions()) == 1 and not plain.paths(), "the rules")


def a_version_stays_until_its_successor_is_as_safe(folder: pathlib.Path) -> None:
    with devnet_node(folder) as (_, api, watch):
        def store(*versions: dict[str, Any]) -> None:
            ids = {each["content"] for each in versions}
            eventually(lambda: all(api.get(f"/api/v1/contents/{each}")["bucket"] for each in ids), "the bucket")
            weir(api, "bucket", "close", "global")
            watch.wait_for(lambda event: event["kind"] == "content.active" and event["subject"] in ids)

        files = Files(api, versions=True)
        store(files.put("a", b"with deals"), files.put("deleted", b"also with deals"))
        files.put("a", b"without deals")
        newest = files.put("a", b"newest")
        files.put("deleted", b"last")
        files.delete("deleted")
        files.change(keepLast=1)
        eventually(lambda: [each for each in api.get("/api/v1/store/held")["items"] if "as safe" in each["reason"]], "the list")
        same(prune(files)["held"], 1)
        same((files.history("a"), files.history("deleted")), ([b"newest", b"with deals"], [None, b"last"]))
        store(newest)
        eventually(lambda: len(files.versions(path="a", exact=1)) == 1, "the old version to go")


def an_undisturbed_version_outlives_the_busy_ones_after_it(folder: pathlib.Path) -> None:
    with devnet_node(folder) as (node, api, watch):
        def store(version: dict[str, Any]) -> None:
            eventually(lambda: api.get(f"/api/v1/contents/{version['content']}")["bucket"], "the bucket")
            weir(api, "bucket", "close", "global")
            watch.wait_for(lambda event: event["kind"] == "content.active" and event["subject"] == version["content"])

        files, timed = Files(api, versions=True), Files(api, "timed", versions=True, keepWithin="2d")
        for each in (files, timed):
            each.put("db", b"older")
            each.put("db", b"undisturbed")
        timed.put("db", b"busy", "&changeStamp=busy")
        store([files.put("db", b"busy", "&changeStamp=busy") for _ in range(20)][-1])
        files.change(keepLast=18)
        eventually(lambda: prune(files) and len(files.versions()) <= 19, "the rule")
        same(files.history("db"), [b"busy"] * 18 + [b"undisturbed"])
        newest = files.put("db", b"closed")
        prune(files)
        same(files.history("db")[-1], b"undisturbed")
        store(newest)
        eventually(lambda: prune(files) and len(files.versions()) == 18, "the undisturbed version to go")

        timed.api = restart(node, "3d")
        eventually(lambda: len(timed.versions()) < 3, "the rule")
        timed.delete("db")
        prune(timed)
        same(timed.history("db"), [None, b"busy", b"undisturbed"])
        timed.api = restart(node, "6d")
        eventually(lambda: not timed.versions(), "the deletion to expire")


def the_entries_of_a_data_set_go_with_it(folder: pathlib.Path) -> None:
    write_tree(folder / "data", {"a": b"a" * 200_000})
    with devnet_node(folder, "--reference-root", str(folder / "data")) as (_, api, _):
        weir(api, "prep", "start", "--name", "survey", "--path", folder / "data", "--deal-size", "2MiB", "--watch")
        parts = list(api.everything("/api/v1/contents"))
        files = Files(api, versions=True)
        for path in ("current", "old"):
            weir(api, "collection", "link", "files", parts[0]["id"], path)
        files.put("old", b"note")
        weir(api, "prep", "remove", "survey")
        eventually(lambda: files.paths() == ["old"], "the entry to go")
        same(files.history("old"), [b"note"])
        check(api.get(files.base)["verdict"] != "lost", "the collection is lost")


if __name__ == "__main__":
    run_tests([rm_refuses_a_former_path_and_lists_what_goes, a_bare_m_is_refused_and_means_months_in_a_file,
               a_clock_that_is_ahead_removes_nothing, the_chain_releases_what_the_clock_alone_could_not,
               a_clock_that_was_behind_shortens_nothing, a_version_stays_until_its_successor_is_as_safe,
               an_undisturbed_version_outlives_the_busy_ones_after_it, the_entries_of_a_data_set_go_with_it])
