#!/usr/bin/env python3
"""Preparing, searching and retrieving data sets, through the command line and Singularity's routes."""
import contextlib
import json
import os
import pathlib
import resource
import shutil

from support.datasets.node import Node, fetch, running, snapshot, survey, until
from support.harness import CRASHED, check, run_tests, weir, write_tree
from support.node.faults import as_ordinary_user


def check_cars(node: Node, folder: pathlib.Path, made: dict) -> None:
    cars = node.weir("prep", "export", "survey", "-o", folder / "cars")
    check(len(cars) == made["generations"] > 3, f"CARs: {cars}")
    check(all(made["minSize"] <= car["carSize"] <= made["maxSize"] for car in cars[:-1]), f"sizes: {cars}")
    car = cars[1]
    file = folder / "cars" / f"{car['dataCid']}.car"
    weir(None, "car", "verify", file)
    check(car["pieceCid"] in weir(None, "commp", file, json_lines=False), "the commP differs")
    url = f"{node.process.addresses['pieces']}/{car['dataCid']}.car"
    status, head, body = fetch(url)
    check((status, body) == (200, file.read_bytes()), f"hosting: {status}")
    check(fetch(url, Range="bytes=10-19")[::2] == (206, body[10:20]), "a range of the CAR")
    check(fetch(url, If_None_Match=head["ETag"])[0] == 304, "the ETag")
    check(fetch(url.replace(car["dataCid"], car["pieceCid"]), "HEAD")[1]["Content-Length"] == str(len(body)), "HEAD")
    refusal = fetch(f"{node.api.base}/api/v1/contents/{car['content']}", "DELETE")
    check(b"weir prep remove" in refusal[2], f"the content of a CAR was removed: {refusal}")


def check_singularity_routes(node: Node, made: dict) -> None:
    listed = node.api.get("/preparations")[0]
    check((listed["dealSize"], listed["scanningStatus"], listed["generationCompleted"], listed["indexCid"])
          == ("256 KiB", "completed", made["generations"], made["index"]), f"list: {listed}")
    parts = []
    for request in node.api.get(f"/preparation/{made['id']}")["generationRequests"]:
        shown = node.api.get(f"/generation/{request['id']}")
        check((shown["state"], shown["pieceCid"]) == ("completed", request["pieceCid"]), f"generation: {shown}")
        parts += [(file["start"], file["end"]) for file in shown["fileList"] if file["name"] == "large.bin"]
    check(len(parts) > 2 and [0] + [end for _, end in parts] == [start for start, _ in parts] + [500_000], f"{parts}")


def a_folder_is_prepared_searched_retrieved_and_rescanned(folder: pathlib.Path) -> None:
    with running(folder) as node:
        source = node.sources / "survey"
        files = survey(source)
        made = node.prepare("survey", "--public")
        check((made["files"], made["bytes"]) == (len(files), sum(map(len, files.values()))), f"totals: {made}")
        check(f"/ipfs/{made['index']}" in weir(node.api, "preparation", "status", "survey", json_lines=False), "link")
        check_cars(node, folder, made)
        check_singularity_routes(node, made)

        found = [entry["path"] for entry in node.weir("search", "survey", "*.FITS")]
        check(found == sorted(path for path in files if path.endswith(".fits")), f"search: {found}")
        paged = [entry["path"] for entry in node.api.everything("/api/v1/datasets/survey/files", q="__")]
        check(paged == ["___size", "___size/__source", "__type"], f"reserved names: {paged}")
        status, _, body = fetch(f"{node.process.addresses['gateway']}/ipfs/{made['index']}/odd/", Accept="text/html")
        check(status == 200 and b"__source" in body and b"loop" in body, f"gateway: {status} {body[:200]}")

        check(node.retrieved(f"/ipfs/{made['index']}") == snapshot(source), "the whole data set differs")
        node.weir("retrieve", "survey/2024/large.bin", "-o", folder, "--offset", 1000, "--length", 400_000)
        check((folder / "large.bin").read_bytes() == files["2024/large.bin"][1000:401_000], "the range differs")
        node.weir("retrieve", "survey/2024/large.bin", "-o", folder, expect=1)
        node.weir("retrieve", "survey/nothing", "-o", folder, expect=1)

        shutil.rmtree(source / "odd")
        write_tree(source, {"one": b"changed", "2024/new": b"new", "odd": b"a file now"})
        again = node.weir("prep", "rescan", "survey", "--watch")[0]
        added = [file["path"] for file in node.weir("prep", "files", "survey", made["generations"])]
        check(again["generations"] == made["generations"] + 1 and added == ["2024/new", "odd", "one"], f"{added}")
        check(node.retrieved("survey") == snapshot(source), "the data set differs after the rescan")
        check(node.weir("prep", "rescan", "survey", "--watch")[0]["index"] == again["index"], "a needless new index")

        user = "Bearer " + node.api.post("/api/v1/tokens", {"name": "user"})["token"]
        check(fetch(f"{node.api.base}/api/v1/datasets/survey/data/one", Authorization=user)[0] == 404, "a stranger")

        piece = node.data / "pieces" / f"{node.weir('prep', 'cars', 'survey')[-1]['pieceCid']}.piece"
        piece.write_bytes(piece.read_bytes().replace(b"changed", b"chAnged"))
        check(fetch(f"{node.api.base}/api/v1/datasets/survey/data/one")[0] >= 500, "damaged bytes were served")

        node.api.post(f"/preparation/{made['id']}", {"state": "removed"})
        check(node.api.get("/preparations") == [], "the data set is still listed")
        until("empty folders", lambda: not any(any((node.data / f).iterdir()) for f in ("pieces", "datasets")), node)


def a_killed_preparation_continues(folder: pathlib.Path) -> None:
    with running(folder) as node:
        survey(node.sources / "survey")
        expected = node.prepare("survey")
        car = node.weir("prep", "cars", "survey")[0]
        check(fetch(f"{node.process.addresses['pieces']}/{car['dataCid']}.car")[0] == 401, "a private CAR is hosted")

        def killed_at(point: str, *request: object) -> None:
            if node.start(WEIR_CRASH_AT=point) and request:
                with contextlib.suppress(OSError):
                    node.api.request(*request)
            check(node.process.wait_exit() == CRASHED, f"{point}: {node.process.tail()}")

        killed_at("dataset.removing", "DELETE", "/api/v1/datasets/survey")
        killed_at("dataset.planned", "POST", "/preparation",
                  {"name": "survey", "path": str(node.sources / "survey"), "dealSize": "256 KiB"})
        for point in ("dataset.committed:2", "piece.written", "dataset.generated:3", "dataset.indexed"):
            killed_at(point)
        shutil.rmtree(node.sources / "survey")  # finished CARs are not read again
        node.start()
        made = node.weir("prep", "status", "survey", "--watch")[0]
        check(made["index"] == expected["index"] and made["id"] != expected["id"], f"{made} is not {expected}")
        survey(node.sources / "survey")
        check(node.retrieved("survey") == snapshot(node.sources / "survey"), "the data set differs")
        check(not list((node.data / "pieces").glob("*.part")), "an unfinished CAR is left")


def a_source_that_changes_or_vanishes_stops_the_preparation(folder: pathlib.Path) -> None:
    with running(folder, WEIR_CRASH_AT="dataset.committed") as node:
        source = node.sources / "s"
        write_tree(source, {"a": b"a" * 400_000, "b": b"before"})
        with contextlib.suppress(OSError):
            node.api.post("/preparation", {"name": "s", "path": str(source), "dealSize": "256 KiB"})
        check(node.process.wait_exit() == CRASHED, "the node was not killed after the scan")
        write_tree(source, {"a": b"A" * 400_000, "b": b"after!"})  # only a file that is split between CARs cannot be taken as it is
        source.rename(folder / "away")
        node.start()
        problem = node.weir("prep", "status", "s", "--watch", expect=1)[0]["problem"]["message"]
        check("source folder cannot be opened" in problem, problem)
        (folder / "away").rename(source)
        until("idle workers", lambda: all(w["step"] == "idle" for w in node.weir("prep", "workers")), node)
        problem = node.weir("prep", "resume", "s", "--watch", expect=1)[0]["problem"]["message"]
        check(f"{source}/a: The file changed" in problem and "rescan" in problem, problem)
        node.weir("prep", "rescan", "s", "--watch")
        check(node.retrieved("s") == snapshot(source), "the data set differs")


def bad_requests_and_paths_get_clear_errors(folder: pathlib.Path) -> None:
    with running(folder) as node:
        source = node.sources / "s"
        write_tree(source, {"good": b"good"})
        os.mkfifo(source / os.fsdecode(b"latin\xe9"))
        os.mkfifo(source / "pipe")
        (node.sources / "out").symlink_to(folder)
        for change, words in (({"dealSize": "32 GB"}, "power of two"), ({"maxSize": "32 GiB"}, "127/128"),
                              ({"minSize": "2GiB", "maxSize": "1GiB"}, "must not exceed"), ({"name": "a/b"}, "slash"),
                              ({"path": str(node.sources / "out")}, "--reference-root"), ({"path": "s"}, "absolute"),
                              ({"path": str(source / "none")}, "does not exist"),
                              ({"path": str(source / "good")}, "must be a folder")):
            request = json.dumps({"name": "s", "path": str(source)} | change).encode()
            status, _, body = fetch(f"{node.api.base}/preparation", "POST", request, Content_Type="application/json")
            check(400 <= status < 500 and words in body.decode(), f"{change}: {status} {body}")
        problem = node.prepare("s", expect=1)["problem"]["message"]
        check("latin\\xe9: The path is a socket" in problem, problem)
        node.weir("prep", "resume", "s", "--skip-unreadable", "--watch")
        check([s["path"] for s in node.weir("prep", "skipped", "s")] == ["latin\\xe9", "pipe"], "the report")
        check(node.retrieved("s") == {"good": b"good"}, "the data set differs")
        node.weir("prep", "start", "--name", "s", "--path", source, expect=1)
        (node.sources / "empty").mkdir()
        check("nothing to store" in node.prepare("empty", expect=1)["problem"]["message"], "an empty source")


def a_sparse_terabyte_is_planned_paused_and_stopped_by_a_full_disk(folder: pathlib.Path) -> None:
    with running(folder) as node:
        write_tree(node.sources / "s", {"sparse": b""})
        os.truncate(node.sources / "s/sparse", 1 << 40)
        node.api.post("/preparation", {"name": "s", "path": str(node.sources / "s"), "dealSize": "8 GiB"})

        def workers() -> list[dict]:
            return node.api.get("/api/v1/preparation-workers")["items"]

        until("a busy worker", lambda: node.api.get("/api/v1/datasets/s")["scanned"]
              and any(w["bytes"] for w in workers()), node)
        paused = node.weir("prep", "pause", "s")[0]
        check((paused["bytes"], paused["generations"]) == (1 << 40, 213), f"plan: {paused}")
        until("idle workers", lambda: all(w["step"] == "idle" for w in workers()), node)
        check(not list((node.data / "pieces").iterdir()), "a paused worker left its CAR")
        resource.prlimit(node.process.child.pid, resource.RLIMIT_FSIZE, (8 << 20, 8 << 20))
        problem = node.weir("prep", "resume", "s", "--watch", expect=1)[0]["problem"]
        check(problem["code"] == "disk-full" and "Free space" in problem["message"], f"{problem}")


def unreadable_files_fail_or_are_reported(folder: pathlib.Path) -> None:
    with running(folder) as node:
        source = node.sources / "s"
        write_tree(source, {"a": b"a", "locked": b"secret"})
        (source / "locked").chmod(0)
        node.process.stop()
        node.process.arguments[:0] = as_ordinary_user(folder)
        check(node.start(), f"the node ended: {node.process.tail()}")
        problem = node.prepare("s", expect=1)["problem"]["message"]
        check("locked: The node has no permission" in problem and "--skip-unreadable" in problem, problem)
        check(node.weir("prep", "resume", "s", "--skip-unreadable", "--watch")[0]["skipped"] == 1, "nothing skipped")
        (source / "locked").chmod(0o600)
        check(node.weir("prep", "rescan", "s", "--watch")[0]["skipped"] == 0, "the report is out of date")
        check(node.retrieved("s") == snapshot(source), "the data set differs")


if __name__ == "__main__":
    run_tests([a_folder_is_prepared_searched_retrieved_and_rescanned, a_killed_preparation_continues,
               a_source_that_changes_or_vanishes_stops_the_preparation, bad_requests_and_paths_get_clear_errors,
               a_sparse_terabyte_is_planned_paused_and_stopped_by_a_full_disk, unreadable_files_fail_or_are_reported])
