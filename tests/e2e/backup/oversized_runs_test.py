#!/usr/bin/env python3
"""What else happens to a backup while it stores a file that is larger than the node's disk."""
import itertools
import pathlib

from support.checks import same
from support.harness import check, run_tests
from support.polling import eventually
from support.values import MIB
from support.warm.small_laptop import SIZE, SmallLaptop, small_laptop

CONTINUED = "The next run continues it."


def set_offline(laptop: SmallLaptop, value: str) -> None:
    for provider in laptop.net.state()["providers"]:
        laptop.net.set(provider["id"], offline=value)


def an_unwanted_file_is_no_longer_sent(folder: pathlib.Path) -> None:
    with small_laptop(folder) as laptop:
        set_offline(laptop, "on")
        ignored = laptop.home / "ignored"
        endings = [(laptop.home / "docs/image").unlink, lambda: ignored.write_text("image\n"),
                   lambda: laptop.run("backup", laptop.home / "docs", "docs", "--add-exclude", "image")]
        for end in endings:
            ignored.write_text("")
            laptop.begin_image("--exclude", "", "--ignore-file", ignored, "--reread-ignore-file")
            end()
            eventually(laptop.is_resting, "the end of the run")
            same((laptop.stretches(), laptop.runs()[-1]["state"]), ([], "done"))
            same(laptop.get("/collections/docs/last-runs").get("incompleteRun"), None)
        laptop.begin_image("--exclude", "")
        laptop.run("queue", "rm", "docs")
        set_offline(laptop, "off")
        laptop.run("bucket", "flush")
        laptop.await_safe()
        same((laptop.paths(), laptop.stretches()), (["letter"], []))
        check(laptop.sent() < MIB, f"{laptop.sent()} bytes were sent")


def a_paused_moved_or_replaced_file_continues(folder: pathlib.Path) -> None:
    with small_laptop(folder) as laptop:
        laptop.begin_image()
        laptop.work_until(lambda: laptop.sent() > 4 * MIB, "the first stretches")
        laptop.run("queue", "pause", "docs")
        eventually(laptop.is_resting, "the end of the run")
        check(laptop.runs()[-1]["state"] == "done" and "docs/image: It is larger" in laptop.runs()[-1]["message"], laptop.runs())
        count = len(laptop.stretches())
        laptop.work_until(lambda: laptop.get("/collections/docs/safe-run").get("safe"), "the run to be safe")
        same((laptop.get("/collections/docs/safe-run")["safe"]["failed"], len(laptop.stretches())), (1, count))

        laptop.run("queue", "resume", "docs")
        eventually(lambda: len(laptop.stretches()) > count, "the file to be continued")
        laptop.await_full_disk()
        for change in (lambda: laptop.write("docs/image", SIZE), lambda: (laptop.home / "docs/image").rename(laptop.home / "docs/moved")):
            runs = len(laptop.runs())
            change()
            eventually(lambda runs=runs: len(laptop.runs()) > runs and laptop.get("/queue/jobs/docs")["progress"]["bytes"], "the next run",
                       retried=TypeError)
            laptop.await_idle()
            check(CONTINUED in laptop.runs()[runs - 1]["message"], laptop.runs())
            same(laptop.get("/collections/docs/last-runs")["lastCompleteRun"], None)
        laptop.work_until(laptop.is_resting, "the end of the last run")
        same((laptop.paths(), laptop.stretches()), (["letter", "moved"], []))
        laptop.await_safe()
        check(laptop.sent() < SIZE + 2 * MIB, f"{laptop.sent()} bytes were sent")
        laptop.check_restore()


def other_runs_pass_the_file(folder: pathlib.Path) -> None:
    with small_laptop(folder) as laptop:
        known = set(laptop.warnings())
        laptop.begin_image()
        (laptop.home / "docs/letter").unlink()
        for name in ("first", "second", "third"):  # these are small enough for a full disk
            laptop.write(f"docs/{name}", 100)
            laptop.run("backup", laptop.home / "docs", "docs")
            eventually(lambda name=name: name in laptop.paths(), "a later run to store its file")
        same(laptop.paths(), ["first", "second", "third"])
        check(all(run["state"] == "done" and CONTINUED in run["message"] for run in laptop.runs()[:3]), laptop.runs())
        *_, partial = laptop.api.everything("/api/v1/collections/docs/runs")
        same((partial["state"], [each["path"] for each in partial["failures"]]), ("partial", [f"{laptop.home}/docs/image"]))

        laptop.write("photos/film", 5 * MIB)
        laptop.run("backup", laptop.home / "photos", "photos")
        laptop.work_until(lambda: (laptop.get("/queue/jobs/photos")["lastRun"] or {}).get("state") == "done", "the other backup")
        check(0 < sum(int(each["size"]) for each in laptop.stretches()) < SIZE * 3 // 4, "the other backup has waited for the large file")
        check(set(laptop.warnings()) <= known, laptop.warnings())
        laptop.work_until(laptop.is_resting, "the end of the last run")
        laptop.await_safe()
        check(laptop.sent() < SIZE + 7 * MIB, f"{laptop.sent()} bytes were sent")
        added = sum(int(run["addedSize"] or 0) for run in laptop.api.get("/api/v1/collections/docs/run-additions")["runs"])
        check(SIZE <= added < SIZE + MIB, f"the runs have added {added} bytes")
        laptop.check_restore()


def frequent_runs_do_not_starve_the_file(folder: pathlib.Path) -> None:
    with small_laptop(folder) as laptop:
        known = set(laptop.warnings())
        laptop.write("docs/image", SIZE)
        laptop.run("queue", "set", "docs", "--kind", "folder", "--source", laptop.home / "docs", "--target", "docs", "--no-watch",
                   "--every", "1s")
        laptop.await_full_disk()
        laptop.write("docs/note", 100_000)
        laptop.work_until(lambda: "note" in laptop.paths(), "a scheduled run")
        check("image" not in laptop.paths(), "the scheduled run has waited for the whole file")

        def is_stored() -> bool:
            check(set(laptop.warnings()) <= known, laptop.warnings())
            return "image" in laptop.paths()
        laptop.work_until(is_stored, "the large file")
        check(laptop.sent() < SIZE + 2 * MIB, f"{laptop.sent()} bytes were sent")


def a_file_that_changes_too_fast_fails_and_its_rent_is_limited(folder: pathlib.Path) -> None:
    size, seeds = SIZE // 2, itertools.count(1)
    with small_laptop(folder) as laptop:
        laptop.write("docs/letter", 1000)
        laptop.write("docs/image", size)
        laptop.run("backup", laptop.home / "docs", "docs")
        laptop.await_full_disk()
        replaced_at = 0

        def has_failed_twice() -> bool:
            nonlocal replaced_at
            stretches = laptop.stretches()
            if (newest := max(each["created"] for each in stretches)) != replaced_at:
                replaced_at = newest
                laptop.write("docs/image", size, next(seeds))
            check(sum(int(each["size"]) for each in stretches) < 3 * size, "the stretches are not limited")
            return sum("changes faster than it is sent" in run["message"] and run["state"] == "failed" for run in laptop.runs()) >= 2
        laptop.work_until(has_failed_twice, "the failures")
        laptop.work_until(lambda: "image" in laptop.paths(), "the file, once it is left alone")
        same(laptop.stretches(), [])


if __name__ == "__main__":
    run_tests([an_unwanted_file_is_no_longer_sent, a_paused_moved_or_replaced_file_continues, other_runs_pass_the_file,
               frequent_runs_do_not_starve_the_file, a_file_that_changes_too_fast_fails_and_its_rent_is_limited])
