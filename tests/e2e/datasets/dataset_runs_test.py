#!/usr/bin/env python3
"""A rescan has the rules of a backup run, and the index and the catalog of a data set are only bookkeeping."""
import os
import pathlib
import shutil
import subprocess

from support.checks import refused, same
from support.datasets.nights import Survey, changing, replicated_survey
from support.datasets.node import Node, running, snapshot
from support.datasets.services import config
from support.harness import DEADLINE, WEIR, check, run_tests, weir, write_tree
from support.polling import eventually
from support.recovery.steps import lose, market_deals, providers_by_piece, recover, seed_words, start_recovered
from support.values import Json, data_of


def rescan(node: Node, *options: object) -> Json:
    node.weir("prep", "rescan", "s", "--watch", *options)
    return node.api.get("/api/v1/datasets/s")


def stored_files(node: Node) -> list[str]:
    return sorted(path for path, content in node.retrieved("s").items() if content is not None)


def a_growing_log_is_stored_as_it_was(folder: pathlib.Path) -> None:
    with replicated_survey(folder, prepare=("--no-store", "--encrypt"), files=1) as s:
        s.define_job()
        log, start = s.source / "logs/run.log", data_of("log", 2_000_000)
        write_tree(s.source, {"logs/run.log": start})
        with changing(log, "ab"):
            for night in range(2):
                write_tree(s.source, {f"2025/{night}": data_of(str(night), 1000)})
                same(s.rescan()["skipped"], 0)
            weir(s.api, "prep", "flush", "survey")
            s.settle()
        stored = s.api.request("GET", "/api/v1/datasets/survey/data/logs/run.log?from=provider", raw=True)
        check(stored.startswith(start) and log.read_bytes().startswith(stored), "the stored log is no earlier state of the file")
        s.rescan()
        s.check_files()
        same(s.alarms(), [])


def a_busy_file_keeps_no_other_file_out(folder: pathlib.Path) -> None:
    """One is overwritten all the time, and one grows and is split between CARs. Each is stored or named."""
    with running(folder) as node:
        source = node.sources / "s"
        write_tree(source, {"database": data_of("rows", 100_000), "large.log": data_of("log", 600_000)})
        node.prepare("s")
        for night, (name, mode) in enumerate((("database", "r+b"), ("large.log", "ab"))):
            write_tree(source, {f"a{night}": b"before", f"z{night}": b"after"})
            with changing(source / name, mode):
                same(rescan(node)["state"], "completed")
            stored = node.retrieved("s")
            same((stored[f"a{night}"], stored[f"z{night}"]), (b"before", b"after"))
            check(stored["large.log"] == (source / "large.log").read_bytes()[:len(stored["large.log"])], "the log is torn")
            check({each["path"] for each in node.weir("prep", "skipped", "s")} <= {name}, "another path was skipped")
            same(rescan(node)["skipped"], 0)
            check(node.retrieved("s") == snapshot(source), "a quiet night does not store the file")


def an_edit_that_restores_size_and_time_is_found(folder: pathlib.Path) -> None:
    with running(folder) as node:
        path = node.sources / "s/file"
        write_tree(path.parent, {"file": b"first", "other": b"other"})
        cars = node.prepare("s")["generations"]
        (path.parent / "other").chmod(0o600)
        same(rescan(node)["generations"], cars)
        before = path.stat()
        path.write_bytes(b"again")
        os.utime(path, ns=(before.st_atime_ns, before.st_mtime_ns))
        rescan(node)
        same(node.retrieved("s")["file"], b"again")


def excludes_are_saved_and_replaced(folder: pathlib.Path) -> None:
    with running(folder) as node:
        source = node.sources / "s"
        write_tree(source, {"a.fits": b"a", "a.tmp": b"t", "cache/x": b"x", "logs/run.log": b"log"})
        node.prepare("s", "--exclude", "*.tmp", "--exclude", f"{source}/cache")
        write_tree(source, {"b.fits": b"b", "b.tmp": b"t"})
        rescan(node)
        same(stored_files(node), ["a.fits", "b.fits", "logs/run.log"])
        same(rescan(node, "--exclude", "logs/", "--exclude", "*.tmp", "--delete")["exclude"], ["logs/", "*.tmp"])
        same(stored_files(node), ["a.fits", "b.fits", "cache/x", "logs/run.log"])
        rescan(node, "--delete", "--delete-excluded")
        same(stored_files(node), ["a.fits", "b.fits", "cache/x"])
        same(rescan(node, "--exclude", "")["exclude"], [])
        check(node.retrieved("s") == snapshot(source), "without patterns, a file is missing")


def moves_are_matched_before_the_guard(folder: pathlib.Path) -> None:
    with running(folder) as node:
        source = node.sources / "s"
        write_tree(source, {f"{top}/{number}": data_of(f"{top}{number}", 5000) for top in ("incoming", "disk") for number in range(3)})
        cars = node.prepare("s")["generations"]
        (source / "filed").mkdir()
        for number in range(3):
            (source / f"incoming/{number}").rename(source / f"filed/{number}")
            (source / f"disk/{number}").unlink()
        same(rescan(node, "--delete")["generations"], cars)
        same([each["path"] for each in node.weir("prep", "skipped", "s")], ["disk"])
        same(stored_files(node), [f"{top}/{number}" for top in ("disk", "filed") for number in range(3)])


def the_source_moves(folder: pathlib.Path) -> None:
    with running(folder) as node:
        old, new = node.sources / "s", node.sources / "elsewhere"
        write_tree(old, {"a": data_of("a", 50_000), "cache/x": b"x"})
        cars = node.prepare("s", "--no-store", "--exclude", f"{old}/cache")["generations"]
        shutil.copytree(old, new)
        shutil.rmtree(old)
        for wrong in (folder, node.sources / "missing"):
            node.weir("prep", "move", "s", wrong, expect=1)
        same(node.weir("prep", "move", "s", new)[0]["path"], str(new))
        same(node.retrieved("s")["a"], data_of("a", 50_000))
        same((rescan(node)["generations"], stored_files(node)), (cars, ["a"]))
        refused(404, node.api, "POST", "/api/v1/datasets/unknown/move", {"path": str(new)})


def verify(s: Survey) -> str:
    done = subprocess.run([WEIR, "verify", "survey", s.source, "--api", s.api.base], capture_output=True, text=True, timeout=DEADLINE,
                          check=False)
    return done.stdout + done.stderr if done.returncode else ""


def a_waiting_change_leaves_the_other_paths_safe(folder: pathlib.Path) -> None:
    with replicated_survey(folder, files=3) as s:
        s.define_job("--delete")
        first = s.status()
        same((first["safeScan"]["index"], first["safeScan"]["current"], verify(s)), (first["index"], True, ""))
        write_tree(s.source, {"notes.txt": b"one line"})
        (s.source / "2024/00.fits").rename(s.source / "renamed.fits")
        scan = s.rescan()["safeScan"]
        same((scan["index"], scan["current"]), (first["index"], False))
        check(first["index"] in weir(s.api, "status", "survey", json_lines=False), "the status does not name the safe scan")
        text = verify(s)
        check("notes.txt" in text and "renamed.fits" in text and "01.fits" not in text and "02.fits" not in text, text)
        weir(s.api, "prep", "flush", "survey")
        s.settle()
        same((s.status()["safeScan"]["current"], verify(s)), (True, ""))


def pruned_cars_wait_at_the_gate(folder: pathlib.Path) -> None:
    with replicated_survey(folder, "--encrypt", "--catalog", files=1) as s:
        words = seed_words(s.api)
        for night in range(2):
            s.add_whole_car(night)
            weir(s.api, "prep", "rescan", "survey", "--watch")
        s.settle()
        s.write_catalog()
        weir(s.api, "prep", "prune", "survey", "--watch")
        same((s.status()["generations"], s.status()["prunedCars"]), (3, 0))

        unneeded, needed = (car["pieceCid"] for car in weir(s.api, "prep", "cars", "survey")[1:])
        (s.source / "nights/000.fits").unlink()
        (s.source / "nights/001.fits").rename(s.source / "nights/renamed.fits")
        weir(s.api, "rep", "pause", "survey")
        weir(s.api, "prep", "rescan", "survey", "--delete", "--watch")
        weir(s.api, "prep", "prune", "survey", "--watch")
        same((s.status()["generations"], s.status()["prunedCars"]), (2, 1))
        eventually(lambda: any(item["kind"] == "content" for item in s.api.get("/api/v1/store/held")["items"]), "the hold of the CAR")
        same(s.api.get(f"/api/v1/pieces/{unneeded}")["state"], "placed")

        weir(s.api, "rep", "resume", "survey")
        s.settle()
        s.write_catalog()
        s.advance_until(lambda: s.status()["prunedCars"] == 0, "the release of the CAR")
        eventually(lambda: s.api.get(f"/api/v1/pieces/{unneeded}")["state"] == "retired", "the end of its renewals")
        same(s.api.get(f"/api/v1/pieces/{needed}")["state"], "placed")
        same(s.rescan_by_hand()["generations"], 2)
        s.check_files()

        s.write_catalog()
        lose(s.cluster)
        recover(s.cluster, words, "--data", folder / "new")
        s.api = start_recovered(s.cluster, "new").api
        s.check_files()


def whole_cars_are_bought_at_once_and_their_index_waits(folder: pathlib.Path) -> None:
    with replicated_survey(folder, files=1) as s:
        s.define_job()
        before = s.bought()
        for night in range(3):
            s.add_whole_car(night)
            s.rescan()
            s.await_cars()
            same(s.bought(), before + night + 1)
            s.pass_days()
        s.pass_days(14)
        same((s.bought(), s.status()["verdict"]), (before + 4, "safe"))


def a_replaced_index_is_no_data(folder: pathlib.Path) -> None:
    with replicated_survey(folder, "--encrypt", "--catalog", files=1) as s:
        words, (first,) = seed_words(s.api), s.api.get("/api/v1/contents", cid=s.status()["index"])["items"]
        write_tree(s.source, {"new": b"new"})
        s.rescan_by_hand()
        s.settle()
        s.write_catalog()
        s.advance_until(lambda: s.api.get(f"/api/v1/contents/{first['id']}")["copies"] == 0, "the retirement of the first index")
        s.write_catalog()
        eventually(lambda: s.api.get("/api/v1/summary")["verdict"] == "safe", "a safe node")
        lose(s.cluster)
        recover(s.cluster, words, "--data", folder / "new")
        s.api = start_recovered(s.cluster, "new").api
        s.check_files()
        s.advance_until(lambda: s.api.get("/api/v1/summary")["verdict"] == "safe", "a safe node after the recovery")
        same(s.alarms(), [])


def a_catalog_from_the_start_of_a_rescan_gives_the_scan_before(folder: pathlib.Path) -> None:
    with replicated_survey(folder, "--encrypt", "--catalog", files=1) as s:
        write_tree(s.source, {"2024/00.fits": b"shorter"})
        before, words = s.rescan_by_hand(), seed_words(s.api)
        s.settle()
        node = s.cluster.members[0]
        node.stop()
        node.arguments += config(folder, "[deal_preparation_worker]\nenabled = false")
        s.api = node.restart().api
        weir(s.api, "prep", "rescan", "survey")
        s.write_catalog()
        same(s.status()["state"], "active")
        lose(s.cluster)
        recover(s.cluster, words, "--data", folder / "new")
        s.api = start_recovered(s.cluster, "new").api
        same([s.status()[field] for field in ("state", "files", "bytes", "index")], ["completed", 1, 7, before["index"]])
        s.check_files()


def a_car_that_the_catalog_lacks_is_generated_again_after_a_recovery(folder: pathlib.Path) -> None:
    """The recovery finds its piece with providers, and cannot take a plain index that the catalog does not name."""
    with replicated_survey(folder, "--catalog", files=1) as s:
        words = seed_words(s.api)
        s.write_catalog()
        s.add_whole_car(0)  # it needs no padding, so it gives the same piece at once
        s.rescan_by_hand()
        s.settle()
        lose(s.cluster)
        recover(s.cluster, words, "--data", folder / "new")
        s.api = start_recovered(s.cluster, "new").api
        same(s.status()["files"], 1)
        same(s.rescan_by_hand()["state"], "completed")
        s.check_files()


def the_catalog_takes_the_terms_of_the_data_set(folder: pathlib.Path) -> None:
    """Its piece needs padding, which only the replication has approved."""
    with replicated_survey(folder, "--encrypt", "--catalog", files=1, replicate=("--criteria", "provider in (f01002)")) as s:
        s.write_catalog()
        holders = providers_by_piece(market_deals(s.cluster))
        check(len(holders) > 2 and all(each == ["f01002"] for each in holders.values()), holders)
        same(s.alarms(), [])


if __name__ == "__main__":
    run_tests([a_growing_log_is_stored_as_it_was, a_busy_file_keeps_no_other_file_out, an_edit_that_restores_size_and_time_is_found,
               excludes_are_saved_and_replaced, moves_are_matched_before_the_guard, the_source_moves,
               a_waiting_change_leaves_the_other_paths_safe, pruned_cars_wait_at_the_gate,
               whole_cars_are_bought_at_once_and_their_index_waits, a_replaced_index_is_no_data,
               a_catalog_from_the_start_of_a_rescan_gives_the_scan_before, a_car_that_the_catalog_lacks_is_generated_again_after_a_recovery,
               the_catalog_takes_the_terms_of_the_data_set])
