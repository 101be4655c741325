#!/usr/bin/env python3
"""Rescans that forget nothing, the store check of CARs, and what a preparation reports."""
import contextlib
import http.client
import os
import pathlib
import random
import shutil

from support.datasets.node import Node, fetch, running, snapshot, until
from support.datasets.services import advance_until, config, control, deals_of
from support.harness import check, run_tests, weir, write_tree
from support.polling import eventually


def noise(size: int) -> bytes:
    return random.Random(size).randbytes(size)


def piece_file(node: Node, car: dict) -> pathlib.Path:
    return node.data / "pieces" / f"{car['pieceCid']}.piece"


def flip(file: pathlib.Path, at: int = 5000, keep_mtime: bool = False) -> None:
    times = file.stat()
    with open(file, "r+b") as f:
        os.pwrite(f.fileno(), bytes([os.pread(f.fileno(), 1, at)[0] ^ 1]), at)
    if keep_mtime:
        os.utime(file, ns=(times.st_atime_ns, times.st_mtime_ns))


def paths(node: Node, location: str) -> list[str]:
    return [entry["path"] for entry in node.weir("search", location, "*") if entry["type"] == "file"]


def earlier_indexes_stay_readable_until_the_data_set_is_removed(folder: pathlib.Path) -> None:
    with running(folder, "--devnet") as node:
        source = node.sources / "s"
        write_tree(source, {"old/a": noise(300_000), "b": b"first"})
        before, times = snapshot(source), (source / "old/a").stat()
        first = node.prepare("s")["index"]
        node.weir("rep", "start", "--dataset-id", "s", "--min-replicas", 1, "--watch")
        write_tree(source, {"old/a": noise(300_001), "b": b"second"})
        second = node.weir("prep", "rescan", "s", "--watch")[0]
        check(second["earlierIndexes"] == [first], second)
        check(node.retrieved(f"/ipfs/{first}") == before and node.retrieved("s") == snapshot(source), "the versions")
        eventually(lambda: next(c for c in node.api.everything("/api/v1/contents") if c["cid"] == first)["copies"] == 0,
                   "the retirement of the earlier index")

        write_tree(source, {"old/a": noise(300_000)})
        os.utime(source / "old/a", ns=(times.st_atime_ns, times.st_mtime_ns))
        node.weir("prep", "rescan", "s", "--watch")
        check(node.retrieved("s") == snapshot(source), "a split file that went back to its first version")

        shutil.rmtree(source)
        node.weir("prep", "remove", "s", expect=2)
        node.weir("prep", "remove", "s", "--yes")
        until("no index is left", lambda: all(c["state"] == "removed" for c in node.api.everything("/api/v1/contents")), node)


def a_rescan_without_stored_cars_only_adds(folder: pathlib.Path) -> None:
    with running(folder) as node:
        source = node.sources / "s"
        write_tree(source, {"a": noise(160_000), "b": noise(100_000), "c": noise(60_000), "d": noise(160_001)})
        made = node.prepare("s", "--no-store")
        cars = node.weir("prep", "cars", "s")
        node.weir("prep", "rescan", "s", "--watch")
        check(node.weir("prep", "cars", "s") == cars, "unchanged files were read again")

        (source / "b").unlink()
        write_tree(source, {"d": b"changed"})
        again = node.weir("prep", "rescan", "s", "--watch")[0]
        check(paths(node, "s") == ["a", "b", "c", "d"], "a file left the index")
        check([s["path"] for s in node.weir("prep", "skipped", "s")] == ["b"], "the file without a copy is not named")
        check(again["generations"] == made["generations"], "the CAR of the old `d` is kept, although nothing can produce it")
        node.weir("retrieve", "s/c", "-o", folder / "c")
        check((folder / "c").read_bytes() == noise(60_000), "the other file of the lost CAR")
        check(node.weir("prep", "rescan", "s", "--forget-lost", "--watch")[0]["skipped"] == 0, "still reported")
        check(node.retrieved("s") == snapshot(source), "after --forget-lost")


def damaged_cars_are_found_and_generated_again(folder: pathlib.Path) -> None:
    with running(folder) as node:
        source = node.sources / "s"
        write_tree(source, {"a": noise(500_000)})
        made = node.prepare("s", "--public")
        files = [piece_file(node, car) for car in node.weir("prep", "cars", "s") + made["indexCars"]]
        intact = [file.read_bytes() for file in files]
        node.weir("store", "check")

        flip(files[0], keep_mtime=True)
        flip(files[1], len(intact[1]) - 1)
        files[2].unlink()
        flip(files[-1], 200)
        found = node.weir("store", "check", expect=1)[0]
        check({pathlib.Path(name) for name in found["unreadable"]} == {files[0], files[1], files[-1]}, found)
        check(files[2].stem in [item["cid"] for item in found["missing"]], found)
        node.weir("store", "check", "--repair")
        node.weir("store", "check")
        check([file.read_bytes() for file in files] == intact and node.retrieved("s") == snapshot(source), "the repair")

        node.process.stop()
        flip(files[0])
        weir(None, "store", "check", "--data", node.data, expect=1)
        weir(None, "store", "check", "--data", node.data, "--repair")
        flip(files[1])
        files[2].unlink()
        node.start()
        check(node.weir("prep", "rescan", "s", "--watch")[0]["index"] == made["index"], "the rescan made other CARs")
        check([file.read_bytes() for file in files] == intact, "the rescan did not repair the CARs")
        until("the lost CAR is local again", lambda: all(c["local"] for c in node.api.everything("/api/v1/contents")), node)


def a_read_starts_the_repair_of_a_damaged_car(folder: pathlib.Path) -> None:
    with running(folder) as node:
        write_tree(node.sources / "s", {"a": noise(100_000)})
        node.prepare("s", "--public")
        file = piece_file(node, node.weir("prep", "cars", "s")[0])
        intact = file.read_bytes()
        flip(file, keep_mtime=True)
        with contextlib.suppress(OSError, http.client.IncompleteRead):
            node.api.request("GET", "/api/v1/datasets/s/data/a", raw=True)
        eventually(lambda: file.read_bytes() == intact, "the repair")


def a_damaged_car_is_never_handed_out(folder: pathlib.Path) -> None:
    with running(folder, "--devnet") as node:
        source = node.sources / "s"
        write_tree(source, {"a": noise(100_000)})
        node.prepare("s", "--public")
        car = node.weir("prep", "export", "s", "-o", folder / "good")[0]
        name, url = f"{car['dataCid']}.car", f"{node.process.addresses['pieces']}/{car['dataCid']}.car"
        good = (folder / "good" / name).read_bytes()
        flip(folder / "good" / name)
        node.weir("prep", "export", "s", "-o", folder / "good", expect=1)
        node.weir("prep", "export", "s", "-o", folder / "good", "--force")
        check((folder / "good" / name).read_bytes() == good, "a damaged copy stayed in the folder")

        flip(piece_file(node, car))
        check(fetch(url)[2] == good, "the hosted CAR was not generated again")
        flip(piece_file(node, car))
        node.weir("rep", "start", "--dataset-id", "s", "--min-replicas", 1)
        until("the damage", lambda: node.weir("rep", "status", "s")[0]["problem"]["code"] == "corrupt", node)
        check(car["pieceCid"] not in [deal["piece"] for deal in deals_of(node, "s")], "a damaged CAR was offered")
        node.weir("store", "check", "--repair")
        advance_until("the deals", lambda: node.weir("rep", "status", "s")[0]["state"] == "completed", control(node))
        control(node).post("/devnet/clock", {"mode": "still"})
        shutil.rmtree(source)
        flip(piece_file(node, car), keep_mtime=True)
        node.weir("prep", "export", "s", "-o", folder / "bad", expect=1)
        check(not list((folder / "bad").iterdir()), "a damaged CAR was exported")
        node.weir("store", "check", expect=1)
        check(fetch(url)[0] >= 500, "a damaged CAR is hosted")
        node.weir("store", "check", "--repair")
        check(fetch(url)[2] == good, "the CAR did not come back from the provider")


def skipped_files_are_counted_and_ctime_is_ignored(folder: pathlib.Path) -> None:
    with running(folder) as node:
        source = node.sources / "s"
        write_tree(source, {"a": noise(160_000), "b/large": noise(700_000), "c": noise(160_001), "y": b"y"})
        os.mkfifo(source / "z")
        node.process.arguments += config(folder, "[deal_preparation_worker]\nenabled = false")
        node.start()
        node.weir("prep", "start", "--name", "s", "--path", source, "--deal-size", "256KiB", "--skip-unreadable")
        until("the problem", lambda: "no preparation workers" in node.weir("prep", "status", "s")[0]["problem"]["message"], node)
        config(folder, "")
        node.start(WEIR_CRASH_AT="dataset.committed")
        node.process.wait_exit()
        (source / "b/large").unlink()
        (source / "a").chmod(0o600)
        node.start()
        made = node.weir("prep", "status", "s", "--watch")[0]
        cars = node.weir("prep", "cars", "s")
        check(sorted(s["path"] for s in node.weir("prep", "skipped", "s")) == ["b/large", "z"], "the skipped paths")
        check((made["skipped"], made["problem"]["code"], made["generations"]) == (2, "none", len(cars)), made)
        check(paths(node, "s") == ["a", "c", "y"] and sum(car["files"] for car in cars) == 3, cars)
        check(all(car["bytes"] for car in cars), f"an empty CAR: {cars}")
        check("completed, 2 skipped" in weir(node.api, "prep", "list", json_lines=False), "prep list")
        check(node.api.get("/preparations")[0]["skipped"] == 2, "Singularity's list")


if __name__ == "__main__":
    run_tests([earlier_indexes_stay_readable_until_the_data_set_is_removed, a_rescan_without_stored_cars_only_adds,
               damaged_cars_are_found_and_generated_again, a_read_starts_the_repair_of_a_damaged_car, a_damaged_car_is_never_handed_out,
               skipped_files_are_counted_and_ctime_is_ignored])
