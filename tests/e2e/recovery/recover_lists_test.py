#!/usr/bin/env python3
"""What is newer than the catalog comes back from the name lists of its pieces and the indexes of its data sets."""
import contextlib
import pathlib
from collections.abc import Iterator

from support.accounts.users import As, create, key_of
from support.checks import refused, same
from support.contents.versions import Files
from support.harness import Api, check, run_tests, same_trees, weir, write_tree
from support.recovery.steps import recover, start_recovered, warnings
from support.recovery.world import CATALOG, World, world
from support.values import Json, data_of
from support.warm.site import WARM


def describe(api: Api) -> Json:
    """Every collection with its settings, totals, versions and bytes."""
    found = {}
    for each in api.everything("/api/v1/collections"):
        files = Files(api, each["id"])
        settings = api.get(files.base)
        found[each["id"]] = [[settings[name] for name in ("owner", "name", "entries", "size", "versioning", "objectLock", "copies",
                                                          "oldVersions", "oldVersionsSize")]]
        for row in files.versions():
            fields = ("path", "content", "version", "etag", "modified", "replaced", "lockMode", "lockedUntil", "legalHold", "tags")
            found[each["id"]].append([*(row[name] for name in fields),
                                      row["deleteMarker"] or hash(files.read(row["path"], f"&version={row['version']}"))])
    return found


def move(files: Files, source: str, target: str) -> None:
    files.api.post(f"{files.base}/move", {"from": source, "to": target})


def check_newer_files(w: World) -> None:
    kept, plain = Files(w.api, "kept", copies=2), Files(w.api, "plain", copies=2)
    kept.put("a", b"before versions")
    kept.change(versions=True)
    for files, path in ((kept, "b"), (kept, "back"), (plain, "removed")):
        files.put(path, data_of(path, 2000))
    w.settle()
    kept.delete("back")
    plain.delete("removed")
    w.write_catalog()

    ann = create(w.api, "ann", admin=True)
    locked = Files(ann, objectLock=True, lockMode="compliance", lockDays=30, copies=2)
    for number, (files, path) in enumerate(((kept, "a"), (kept, "a"), (kept, "b"), (kept, "back"), (locked, "a"), (locked, "gone"))):
        files.put(path, data_of(str(number), 2000))
    ann.request("PATCH", f"{locked.base}/entry", {"path": "gone", "legalHold": True, "tags": [{"name": "case", "value": "7"}]})
    locked.delete("gone")
    plain.put("split", data_of("split", 2_500_000))
    w.settle()
    kept.put("a", b"in a later piece")
    w.add("named", copies=2)
    w.settle()
    expected, usage = describe(w.api), w.api.get("/api/v1/users/ann")["usedBytes"]
    contents = sorted((c["id"], c["owner"], c["name"], c["copies"]) for c in w.contents())

    report = w.come_back()
    same((report["listedContents"], report["lost"], report["unknownPieces"], warnings(report)), (9, [], [], {"recovered-users"}))
    w.settle()
    same(describe(w.api), expected)
    same(sorted((c["id"], c["owner"], c["name"], c["copies"]) for c in w.contents()), contents)
    same([w.api.get("/api/v1/users/ann")[field] for field in ("usedBytes", "admin")], [usage, False])
    refused(401, As(w.api, ann.token), "GET", "/contents")
    refused(403, w.api, "DELETE", f"/contents/{Files(key_of(w.api, 'ann')).versions()[0]['content']}")


def what_an_append_only_key_replaced_stays_protected(folder: pathlib.Path) -> None:
    with world(folder, "--encrypt") as w:
        key = As(w.api, w.api.post("/api/v1/tokens", {"name": "backup", "owner": "local", "appendOnly": True})["token"])
        files = Files(w.api, versions=True, copies=2)
        for writer, body in ((files, b"first"), (files, b"second"), (Files(key), b"third")):
            writer.put("a", body)
            w.settle()
        w.come_back()
        w.settle()
        weir(w.api, "resume")
        files.api = w.api
        files.change(keepLast=1)
        w.api.post(f"/api/v1/contents/{files.versions()[0]['content']}/restore")
        w.until(lambda: w.api.post(f"{files.base}/prune") and len(files.versions()) < 3, "the rule")
        same(files.history("a"), [b"third", b"second"])


def newer_files_come_back_with_versions_locks_and_owners(folder: pathlib.Path) -> None:
    with world(folder, *CATALOG, "--max-piece", "2MiB") as w:
        check_newer_files(w)


def newer_warm_files_survive_two_recoveries(folder: pathlib.Path) -> None:
    with world(folder, *CATALOG, *WARM, "--max-piece", "2MiB") as w:
        check_newer_files(w)
        weir(w.api, "resume")
        w.write_catalog()
        Files(w.api, "kept").put("a", b"after the recovery")
        w.settle()
        w.check_no_piece_twice()
        expected = describe(w.api)
        report = w.come_back("third")
        same((report["listedContents"], report["lost"], warnings(report)), (1, [], set()))
        w.settle()
        same(describe(w.api), expected)


def names_survive_two_recoveries_without_a_catalog(folder: pathlib.Path) -> None:
    with world(folder, "--encrypt") as w:
        Files(w.api, versions=True, copies=2)
        for name in ("second", "third"):
            Files(w.api).put("a", data_of(name))
            w.settle()
            expected = describe(w.api)
            report = w.come_back(name)
            same((describe(w.api), report["unknownPieces"], warnings(report)), (expected, [], {"no-catalog"}))
            weir(w.api, "resume")


def a_path_goes_only_to_a_whole_file_and_its_last_file_is_kept(folder: pathlib.Path) -> None:
    with world(folder, *CATALOG, "--max-piece", "2MiB") as w:
        files = Files(w.api, copies=2)
        rotated = files.put("log", b"monday")
        files.put("large", b"still small")
        w.settle()
        files.put("draft", b"renamed before it is packed")
        w.write_catalog()
        move(files, "draft", "final")
        move(files, "log", "log.1")
        files.put("log", b"tuesday")
        w.settle()
        large = files.put("large", data_of("large", 2_500_000))
        w.settle()
        w.destroy(w.content({"id": large["content"]})["pieces"][1])

        report = w.come_back()
        files = Files(w.api)
        same({path: files.read(path) for path in files.paths()},
             {"final": b"renamed before it is packed", "large": b"still small", "log": b"tuesday"})
        same([lost["id"] for lost in report["lost"]], [large["content"]])
        check("replaced-files" in warnings(report), str(report))
        same(w.read_from_provider({"id": rotated["content"]}), b"monday")


def lists_fill_a_missing_part_and_later_removals_stay(folder: pathlib.Path) -> None:
    with world(folder, *CATALOG, ballast=60) as w:
        files, dropped = Files(w.api, copies=2), Files(w.api, "dropped", copies=2)
        w.write_catalog()
        kept = Files(w.api, "kept", versions=True, copies=2)
        bobs = Files(create(w.api, "bob"), copies=2)
        for each, path in ((files, "stays"), (files, "removed"), (files, "moved"), (kept, "a"), (dropped, "b"), (bobs, "c")):
            each.put(path, data_of(path, 2000))
        w.settle()
        missing = w.write_catalog()
        files.delete("removed")
        move(files, "moved", "elsewhere")
        kept.put("a", b"second")
        w.api.request("DELETE", f"{dropped.base}?force=1")
        w.settle()
        w.write_catalog()
        expected = describe(w.api)
        w.destroy(*missing)

        report = w.come_back()
        same((set(report["missingParts"]), report["lost"]), (missing, []))
        same(describe(w.api), expected)


def the_lists_of_another_history_are_not_used(folder: pathlib.Path) -> None:
    with world(folder, *CATALOG) as w:
        old = Files(w.api, copies=2)
        w.write_catalog()
        recover(w.cluster, w.words, "--data", folder / "second")
        second = start_recovered(w.cluster, "second").api
        w.api = second
        weir(second, "resume")
        w.write_catalog()
        w.api = old.api
        theirs = old.put("theirs", data_of("theirs"))
        w.settle()
        w.api = second
        Files(second).put("ours", data_of("ours"))
        w.settle()

        report = w.come_back()
        check("unused-name-lists" in warnings(report) and len(report["unknownPieces"]) == 1, str(report))
        same(Files(w.api).paths(), ["ours"])
        check(theirs["cid"] in {c["name"] for c in w.contents()}, "the other history's file was not kept")


def prepare(w: World, files: dict[str, bytes], *options: str) -> None:
    write_tree(w.folder / "source", files)
    weir(w.api, "prep", *options, "--watch")


def replicate(w: World) -> None:
    weir(w.api, "rep", "start", "--dataset-id", "survey", "--min-replicas", "2", "--allow-padding")
    w.settle()


def check_dataset(w: World, copy: str) -> Json:
    found, = w.api.everything("/api/v1/datasets")
    w.until(lambda: weir(w.api, "rep", "status", found["id"])[0]["state"] == "completed", "the replication")
    weir(w.api, "get", found["id"], "-o", w.folder / copy)
    check(same_trees(w.folder / "source", w.folder / copy), "the files of the data set differ")
    return found


@contextlib.contextmanager
def dataset_world(folder: pathlib.Path, *options: str, small_files: int = 3, ballast: int = 0) -> Iterator[World]:
    (folder / "source").mkdir()
    with world(folder, "--reference-root", str(folder / "source"), *options, ballast=ballast) as w:
        files = {f"many/{number:0200}": b"%d" % number for number in range(small_files)}
        prepare(w, {**files, "a/empty": b"", "large": data_of("large", 300_000)}, "start", "--name", "survey", "--path",
                str(folder / "source"), "--deal-size", "256KiB", "--preserve-mtime")
        yield w


def each_piece_of_an_index_is_placed_when_its_last_one_is(folder: pathlib.Path) -> None:
    with dataset_world(folder, *CATALOG, small_files=500) as w:
        weir(w.api, "rep", "start", "--dataset-id", "survey", "--min-replicas", "1", "--allow-padding", "--max-pending", "1",
             "--criteria", "provider in (f01000)")
        w.settle()
        index = next(content for content in w.contents() if content["name"] == "survey/index")
        same([w.api.get(f"/api/v1/pieces/{piece}")["state"] for piece in w.content(index)["pieces"]], ["placed", "placed"])


def a_rebuilt_data_set_and_a_listed_file_are_renewed(folder: pathlib.Path) -> None:
    with dataset_world(folder, *CATALOG, small_files=500) as w:
        Files(w.api, copies=2).put("listed", data_of("listed"))
        replicate(w)
        before, = w.api.everything("/api/v1/datasets")
        check(len(w.content(next(c for c in w.contents() if c["cid"] == before["index"]))["pieces"]) > 1, "the index has one CAR")
        report = w.come_back()
        found = check_dataset(w, "copy")
        same((report["rebuiltDatasets"], report["unknownPieces"], warnings(report)), ([found["name"]], [], {"rebuilt-dataset"}))
        same(*([each[field] for field in ("index", "files", "bytes", "generated", "owner")] for each in (found, before)))
        w.check_renewal()


def the_newest_index_of_a_plain_warm_data_set_is_used(folder: pathlib.Path) -> None:
    with dataset_world(folder, *WARM) as w:
        replicate(w)
        prepare(w, {"large": b"changed", "added": b"added"}, "rescan", "survey")
        w.until(lambda: weir(w.api, "rep", "status", "survey")[0]["state"] == "completed", "the replication")
        w.come_back()
        weir(w.api, "resume")
        found = check_dataset(w, "copy")
        refused(409, w.api, "POST", f"/datasets/{found['id']}/rescan", {})
        weir(w.api, "restore", found["name"])
        w.until(lambda: all(c["local"] for c in w.contents() if c["name"].endswith(".car")), "the restored CARs")
        w.check_no_piece_twice()


def a_known_data_set_gets_its_later_replication_and_scan(folder: pathlib.Path) -> None:
    with dataset_world(folder, *CATALOG) as w:
        w.write_catalog()
        replicate(w)
        same(warnings(w.come_back()), {"rebuilt-dataset"})
        weir(w.api, "resume")
        w.write_catalog()
        prepare(w, {"added": data_of("added", 300_000)}, "rescan", "survey")
        w.settle()
        report = w.come_back("third")
        same((report["rebuiltDatasets"], report["unknownPieces"], warnings(report)), (["survey"], [], set()))
        found = check_dataset(w, "copy")
        prepare(w, {}, "rescan", "survey")  # the rebuilt manifests give the same index
        same(w.api.get("/api/v1/datasets/survey")["index"], found["index"])


def a_data_set_of_a_missing_part_keeps_the_deals_of_a_later_one(folder: pathlib.Path) -> None:
    with dataset_world(folder, *CATALOG, ballast=60) as w:
        missing = w.write_catalog()
        replicate(w)
        w.write_catalog()
        w.destroy(*missing)
        same(w.come_back()["lost"], [])
        same(check_dataset(w, "copy")["name"], "survey")


if __name__ == "__main__":
    run_tests([each_piece_of_an_index_is_placed_when_its_last_one_is, what_an_append_only_key_replaced_stays_protected,
               newer_files_come_back_with_versions_locks_and_owners, newer_warm_files_survive_two_recoveries,
               names_survive_two_recoveries_without_a_catalog, a_path_goes_only_to_a_whole_file_and_its_last_file_is_kept,
               lists_fill_a_missing_part_and_later_removals_stay, the_lists_of_another_history_are_not_used,
               a_rebuilt_data_set_and_a_listed_file_are_renewed, the_newest_index_of_a_plain_warm_data_set_is_used,
               a_known_data_set_gets_its_later_replication_and_scan, a_data_set_of_a_missing_part_keeps_the_deals_of_a_later_one])
