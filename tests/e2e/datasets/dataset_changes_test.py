#!/usr/bin/env python3
"""A data set whose source changes: small changes wait, stored bytes are not bought again, and paths can be dropped."""
import concurrent.futures
import os
import pathlib
import shutil

from support.checks import same
from support.datasets.nights import Survey, replicated_survey
from support.datasets.node import Node, running, snapshot, survey
from support.datasets.services import advance_until, config, control, s3_handler, serving
from support.harness import check, run_tests, weir, write_tree
from support.polling import eventually
from support.recovery.steps import lose, recover, seed_words, start_recovered
from support.values import data_of


def from_provider(s: Survey, path: str) -> bytes:
    return s.api.request("GET", f"/api/v1/datasets/survey/data/{path}?from=provider", raw=True)


def small_changes_wait_and_are_bought_together(folder: pathlib.Path) -> None:
    with replicated_survey(folder) as s:
        s.define_job()
        before, first_index, ends = s.bought(), s.status()["index"], set()
        check("waiting" not in s.rescan(), "a night without changes")
        for night in range(3):
            write_tree(s.source, {f"logs/{night}": data_of(str(night), 1000)})
            found = s.rescan()
            same((found["verdict"], found["waiting"]["files"], found["waiting"]["bytes"]), ("in-progress", night + 1, 1000 * (night + 1)))
            same(found["earlierIndexes"], [first_index])
            ends.add((found["waiting"]["until"], found["waiting"]["untilEpoch"]))
            s.check_files()
            s.pass_days(4)
        same((len(ends), s.bought(), s.rescan()["index"]), (1, before, found["index"]))
        eventually(lambda: s.api.get("/api/v1/summary")["verdict"] == "in-progress", "the node's totals to count them as in progress")
        same([c for c in s.api.get("/api/v1/conditions")["items"] if c["severity"] != "notice"], [])
        eventually(lambda: any(item["kind"] == "index" for item in s.api.get("/api/v1/store/held")["items"]), "the hold of the old index")

        s.api = s.cluster.members[0].restart().api
        s.pass_days(2)
        same((s.bought(), from_provider(s, "logs/0")), (before + 2, data_of("0", 1000)))
        check("waiting" not in s.rescan(), "the padding of the new CAR counts as a change")

        write_tree(s.source, {"large": data_of("large", 1_100_000)})
        same(s.rescan()["waiting"]["files"], 0)  # more than half a piece is bought at once, and only its index waits
        s.advance_until(lambda: s.bought() == before + 3, "the deal of the large CAR")


def wait_with(s: Survey, *command: str) -> None:
    with concurrent.futures.ThreadPoolExecutor() as pool:
        waiting = pool.submit(weir, s.api, *command)
        eventually(lambda: "waiting" not in s.status(), "the end of the wait")
        s.settle()
        waiting.result()


def commands_and_the_clock_end_the_wait(folder: pathlib.Path) -> None:
    with replicated_survey(folder, files=1) as s:
        s.define_job()
        for number, end in enumerate((lambda: weir(s.api, "prep", "rescan", "survey", "--watch"),
                                      lambda: weir(s.api, "prep", "flush", "survey"),
                                      lambda: wait_with(s, "status", "survey", "--wait"),
                                      lambda: wait_with(s, "rep", "status", "survey", "--watch"),
                                      lambda: (s.define_job("--max-wait", "0"), s.rescan()))):
            before = s.bought()
            write_tree(s.source, {f"new-{number}": data_of(str(number), 100)})
            check("waiting" in s.rescan(), "nothing waits")
            end()
            eventually(lambda: "waiting" not in s.status(), "the end of the wait")
            s.settle()
            same(s.bought(), before + 2)

        s.define_job("--max-wait", "1h")
        write_tree(s.source, {"last": b"last"})
        check("waiting" in s.rescan(), "nothing waits")
        s.api = s.cluster.members[0].restart(WEIR_DEVNET_CLOCK_OFFSET="2h").api
        eventually(lambda: "waiting" not in s.status(), "the end of the wait by the clock")


def waiting_files_change_and_vanish(folder: pathlib.Path) -> None:
    with replicated_survey(folder, prepare=("--no-store", "--encrypt"), files=1) as s:
        s.define_job()
        before = s.bought()
        write_tree(s.source, {"new/gone": b"gone", "new/changed": b"first", "new/moved": b"moved away", "leaf/below": b"below"})
        s.rescan()
        (s.source / "new/gone").unlink()
        (s.source / "new/moved").rename(s.source / "there")
        shutil.rmtree(s.source / "leaf")
        write_tree(s.source, {"new/changed": b"the second", "leaf": b"a file"})
        same(s.rescan()["skipped"], 0)
        write_tree(s.source, {"new/changed": b"after the last rescan"})
        s.pass_days(14)
        same([from_provider(s, path) for path in ("new/gone", "new/changed", "new/moved", "there", "leaf")],
             [b"gone", b"the second", b"moved away", b"moved away", b"a file"])
        same(s.bought(), before + 2)


def a_rescan_finds_the_moved_files_of_a_car_without_deals(folder: pathlib.Path) -> None:
    with running(folder, "--devnet") as node:
        source = node.sources / "s"
        write_tree(source, {f"old/{number}": data_of(str(number), 60_000) for number in range(3)})
        made = node.prepare("s", "--no-store")
        (source / "old").rename(source / "new")
        node.weir("rep", "start", "--dataset-id", "s", "--min-replicas", 1, "--allow-padding")

        def status() -> dict:
            return node.api.get("/api/v1/datasets/s")
        advance_until("the repair scan", lambda: (status()["scan"], status()["state"]) == (2, "completed"), control(node))
        same(rescan(node)["generations"], made["generations"])
        advance_until("safety", lambda: status()["verdict"] == "safe", control(node))


def a_new_leader_ends_the_wait(folder: pathlib.Path) -> None:
    with replicated_survey(folder, members=3, files=1) as s:
        s.define_job("--delete")
        before = s.bought()
        for night in range(4):
            s.change(night)
            s.rescan()
        s.cluster.leader().kill()
        s.api = s.cluster.leader().api
        s.pass_days(14)
        s.check_files()
        same(s.bought(), before + 2)


def changed_nights_come_back(folder: pathlib.Path, *options: str) -> None:
    with replicated_survey(folder, *options, files=3) as s:
        words = seed_words(s.api)
        s.define_job("--delete")
        for night in range(4):
            s.change(night)
            s.rescan()
            if options and night == 1:  # this part names a CAR and an index that are never bought
                s.write_catalog()
        s.pass_days(14)
        shutil.rmtree(s.source / "logs")  # the newest index needs fewer CARs than the one before it
        s.rescan()
        s.pass_days(14)
        lose(s.cluster)
        recover(s.cluster, words, "--data", folder / "new")
        s.api = start_recovered(s.cluster, "new").api
        found, = s.api.everything("/api/v1/datasets")
        s.check_files(found["name"])
        check(found["verdict"] != "lost", found)
        check(s.api.get(f"/api/v1/datasets/{found['id']}")["preserveMode"], "rescans would drop the modes")
        if options:
            again = weir(s.api, "prep", "rescan", "survey", "--watch")[0]
            same(again["generations"], found["generations"])
            s.check_files()


def the_index_alone_brings_back_moved_and_dropped_paths(folder: pathlib.Path) -> None:
    changed_nights_come_back(folder)


def the_catalog_brings_back_moved_and_dropped_paths(folder: pathlib.Path) -> None:
    changed_nights_come_back(folder, "--encrypt", "--catalog")


def rescan(node: Node, *options: str, expect: int = 0) -> dict:
    return node.weir("prep", "rescan", "s", "--watch", *options, expect=expect)[0]


def stored_bytes_get_no_new_car(folder: pathlib.Path) -> None:
    with running(folder) as node:
        source = node.sources / "s"
        survey(source / "old")
        write_tree(source / "old", {f"equal sizes/{number}": data_of(str(number), 170_000) for number in range(4)})
        write_tree(source / "old", {"empty": b"", "twin": b"1"})
        made = node.prepare("s", "--no-store")
        for path in (source / "old").rglob("*"):
            os.utime(path, (1, 1), follow_symlinks=False)
        same(rescan(node)["index"], made["index"])

        (source / "old").rename(source / "new")
        for number in range(4):  # neither the name nor the time is that of the stored file
            (source / f"new/equal sizes/{number}").rename(source / f"new/equal sizes/copy-{number}")
            os.utime(source / f"new/equal sizes/copy-{number}", (2, 2))
        check(node.start(WEIR_CRASH_AT="dataset.compared"), "no start")
        node.weir("prep", "rescan", "s", "--delete")
        check(node.process.wait_exit(60) is not None and node.start(), "no crash")
        moved = node.weir("prep", "status", "s", "--watch")[0]
        same((moved["generations"], moved["skipped"], node.retrieved("s")), (made["generations"], 0, snapshot(source)))
        for outlines in node.data.glob("datasets/*/outlines"):  # so the export generates each CAR
            shutil.rmtree(outlines)
        same(len(node.weir("prep", "export", "s", "-o", folder / "cars")), made["generations"])

        write_tree(source, {"new/one": b"2", "other": data_of("other", 170_000)})
        check(rescan(node)["generations"] > made["generations"], "other bytes of a stored size were not stored")
        same(node.retrieved("s"), snapshot(source))


def a_moved_object_gets_no_new_car(folder: pathlib.Path) -> None:
    objects = {"in/a": data_of("a", 300_000), "in/b": b"b"}
    with serving(s3_handler(objects)) as server, running(folder, *config(folder, f'[dataset_s3]\nurl = "{server}"')) as node:
        made = node.weir("prep", "start", "--name", "s", "--path", "s3://bucket", "--deal-size", "256KiB", "--no-store", "--watch")[0]
        for name in "ab":
            objects[f"out/{name}"] = objects.pop(f"in/{name}")
        same(rescan(node, "--delete")["generations"], made["generations"])
        same(node.retrieved("s"), {"out": None, **objects})


def deletions_have_the_guards_of_sync(folder: pathlib.Path) -> None:
    with running(folder) as node:
        source = node.sources / "s"
        write_tree(source, {"disk/deep/a": data_of("a", 200_000), "gone/b": data_of("b", 200_000), "kept": b"kept", "pipe": b"a file"})
        node.prepare("s", "--skip-unreadable")
        cars = node.weir("prep", "cars", "s")
        shutil.rmtree(source / "gone")
        shutil.rmtree(source / "disk/deep")
        (source / "pipe").unlink()
        os.mkfifo(source / "pipe")
        same(rescan(node)["files"], 4)
        rescan(node, "--delete")
        same(sorted(node.retrieved("s")), ["disk", "disk/deep", "disk/deep/a", "kept", "pipe"])
        same([each["path"] for each in node.weir("prep", "skipped", "s")], ["disk", "pipe"])

        (source / "pipe").unlink()
        (source / "kept").rename(folder / "kept")
        check("--allow-empty" in rescan(node, "--delete", expect=1)["problem"]["message"], "an empty source")
        (folder / "kept").rename(source / "kept")
        rescan(node, "--delete", "--allow-empty")
        same(node.retrieved("s"), snapshot(source))

        write_tree(source, {"gone/b": data_of("b", 200_000)})
        rescan(node)
        same((node.retrieved("s"), node.weir("prep", "cars", "s")), (snapshot(source), cars))


if __name__ == "__main__":
    run_tests([small_changes_wait_and_are_bought_together, commands_and_the_clock_end_the_wait, waiting_files_change_and_vanish,
               a_new_leader_ends_the_wait, the_index_alone_brings_back_moved_and_dropped_paths,
               the_catalog_brings_back_moved_and_dropped_paths, stored_bytes_get_no_new_car, a_moved_object_gets_no_new_car,
               a_rescan_finds_the_moved_files_of_a_car_without_deals, deletions_have_the_guards_of_sync])
