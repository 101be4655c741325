#!/usr/bin/env python3
"""Data that does not arrive raises the same conditions for every way in, and a provider's outage raises none."""
import os
import pathlib
import shutil

from support.accounts.users import As
from support.checks import problem_of, same
from support.contents.versions import Files
from support.harness import check, run_tests, write_tree
from support.node.jobs import run_job
from support.node.s3 import s3_client
from support.node.signals import DAY, TOO_LONG, Rig, signal_rig
from support.polling import eventually


def loud(rig: Rig, token: str = "") -> dict[str, str]:
    return {key: item["severity"] for key, item in rig.conditions(token).items() if item["severity"] != "notice"}


def refusals_of_every_way_in_warn_the_owner_and_the_operator_across_a_restart(folder: pathlib.Path) -> None:
    with signal_rig(folder) as rig:
        rig.start("--s3", "127.0.0.1:0")
        token = rig.weir("user", "create", "bob", "--quota", "1MiB")[0]["token"]
        key, dump = rig.weir("s3", "key", "new", "--owner", "bob")[0], bytes(2 << 20)
        s3_client(rig.node, key)("PUT", "/by-s3").expect(200)
        Files(As(rig.api, token), "by-api", description="")
        for night in range(4):
            same(loud(rig), {})
            rig.pass_days(1)
            s3, bob = s3_client(rig.node, key), As(rig.api, token)
            s3("PUT", f"/by-s3/dump{night}", dump).expect(403)
            s3_client(rig.node, key)("PUT", f"/by-s3/lock{night}", b"lock").expect(200)
            problem_of(lambda b=bob, n=night: Files(b, "by-api").put(f"dump{n}", dump[:(1 << 20) + 1]))
            problem_of(lambda b=bob: b.upload("dump", {"": dump}))
            rig.conditions()  # it is answered after the service has heard of the refusals
            if night == 1:
                rig.restart()
        wanted = {f"uploads-refused:bob/{name}": "warning" for name in ("by-s3", "by-api", "uploads")}
        same((loud(rig), loud(rig, token)), (wanted, wanted))
        check("4 uploads were refused" in rig.conditions()["uploads-refused:bob/by-s3"]["problem"]["message"], f"{rig.conditions()}")
        rig.await_agreement()
        rig.weir("user", "set", "bob", "--quota", "100MiB")
        s3_client(rig.node, key)("PUT", "/by-s3/next", dump).expect(200)
        Files(As(rig.api, token), "by-api").put("next", dump)
        As(rig.api, token).upload("dump", {"": dump})
        eventually(lambda: not [key for key in loud(rig) if key.startswith("uploads")], "the end")


def a_mute_of_a_path_does_not_hide_a_backup_without_its_source(folder: pathlib.Path) -> None:
    with signal_rig(folder, chain=False) as rig:
        rig.start()
        write_tree(source := folder / "disk/work", {"a": b"a", "b": b"b", "c": b"c", TOO_LONG: b"d"})
        rig.weir("backup", source)
        run_job(rig.api, "work")
        same(loud(rig), {})
        run_job(rig.api, "work")
        same(loud(rig), {"paths-left-out:work": "warning"})
        rig.weir("mute", "paths-left-out")
        source.parent.rename(folder / "elsewhere")
        for _ in range(3):
            run_job(rig.api, "work")
            same(rig.severity("source-absent"), "notice")
            rig.weir("status", "--check")
        run_job(rig.api, "work")
        same([(item["id"], item["muted"], item["count"]) for item in rig.conditions().values()],
             [("job-failing:work", False, 3), ("paths-left-out:work", True, 1)])
        rig.weir("status", "--check", expect=1)
        rig.await_agreement()


def removing_the_job_of_a_source_that_is_gone_ends_its_conditions(folder: pathlib.Path) -> None:
    with signal_rig(folder, chain=False) as rig:
        rig.start()
        write_tree(source := folder / "disk/work", {"a": b"a"})
        rig.weir("backup", source)
        source.parent.rename(folder / "elsewhere")
        for _ in range(4):
            run_job(rig.api, "work")
        same(loud(rig), {"job-failing:work": "serious"})
        rig.weir("queue", "rm", "work")
        same([item["id"] for item in rig.conditions().values() if item["name"] == "work"], [])
        rig.restart()
        same([item["id"] for item in rig.conditions().values() if item["name"] == "work"], [])


def a_disk_may_be_away_for_its_stated_rhythm(folder: pathlib.Path) -> None:
    with signal_rig(folder) as rig:
        rig.start()
        write_tree(source := folder / "disk/photos", {"a": b"a"})
        rig.weir("backup", source, "--expect-every", "7", expect=1)
        rig.weir("collection", "create", "photos", "--copies", 0)
        rig.weir("backup", source, "photos", "--expect-every", "10d")
        same(rig.api.get("/api/v1/collections/photos/settings")["expectEvery"], "10d")
        run_job(rig.api, "photos")
        source.parent.rename(folder / "elsewhere")
        for _ in range(4):
            run_job(rig.api, "photos")
        rig.pass_days(5)
        same((loud(rig), rig.severity("source-absent")), ({}, "notice"))
        rig.pass_days(6)
        same(loud(rig), {"source-stopped:photos": "serious"})
        check("Connect or mount" in rig.conditions()["source-stopped:photos"]["remedy"], f"{rig.conditions()}")
        (folder / "elsewhere").rename(source.parent)
        run_job(rig.api, "photos")
        same(loud(rig), {})


def a_rhythm_is_at_least_the_schedule_of_its_job(folder: pathlib.Path) -> None:
    with signal_rig(folder) as rig:
        rig.start()
        write_tree(source := folder / "disk/photos", {"a": b"a"})
        rig.weir("collection", "create", "photos", "--copies", 0)
        rig.weir("queue", "set", "photos", "--kind", "folder", "--source", source, "--target", "photos", "--every", "7d",
                 "--expect-every", "12h")
        run_job(rig.api, "photos")
        rig.pass_days(2)
        same(loud(rig), {})


def a_rescan_reports_what_it_skips_and_its_absent_source(folder: pathlib.Path) -> None:
    with signal_rig(folder) as rig:
        write_tree(source := folder / "source/survey", {"a": b"a" * 5000})
        rig.start("--reference-root", source.parent)
        rig.weir("prep", "start", "--name", "survey", "--path", source, "--deal-size", "1MiB", "--skip-unreadable", "--watch")
        rig.weir("queue", "set", "survey", "--kind", "rescan", "--source", "survey", "--at", "02:00")
        run_job(rig.api, "survey")
        for name in "xy":
            os.mkfifo(source / name)
        for _ in range(3):
            same(loud(rig), {})
            run_job(rig.api, "survey")
        eventually(lambda: loud(rig) == {"paths-left-out:survey": "warning"}, "the warning")
        same(rig.conditions()["paths-left-out:survey"]["count"], 2)
        rig.weir("mute", "paths-left-out")
        (source / "a").unlink()  # only what cannot be read is left
        run_job(rig.api, "survey")
        same(rig.severity("source-absent"), "notice")
        rig.weir("unmute", "paths-left-out")
        shutil.rmtree(source)
        run_job(rig.api, "survey")
        same(rig.severity("source-absent"), "notice")
        rig.pass_days(4)
        same(loud(rig), {"job-failing:survey": "serious", "paths-left-out:survey": "warning"})


def the_outage_of_one_provider_is_a_notice_until_the_other_fails_too(folder: pathlib.Path) -> None:
    with signal_rig(folder) as rig:
        rig.start()
        content = rig.add_safe("film", copies=2)
        first, second = (deal["provider"] for deal in content["deals"])
        rig.set_providers([first], faulty="on")
        rig.until(lambda: "data-at-risk:outage" in rig.conditions(), "the outage", DAY // 4)
        rig.pass_days(3)
        same(rig.content(content)["verdict"], "at-risk")
        check(first in rig.conditions()["data-at-risk:outage"]["problem"]["message"], f"{rig.conditions()}")
        rig.await_agreement()
        rig.check_quiet()
        rig.set_providers([second], faulty="on")
        rig.until(lambda: rig.severity("data-at-risk") == "serious", "the alarm", DAY // 8)
        check(not any(deal["writtenOff"] for deal in rig.content(content)["deals"]), "only the write-off has raised it")


if __name__ == "__main__":
    run_tests([a_rhythm_is_at_least_the_schedule_of_its_job,
               removing_the_job_of_a_source_that_is_gone_ends_its_conditions,
               refusals_of_every_way_in_warn_the_owner_and_the_operator_across_a_restart,
               a_mute_of_a_path_does_not_hide_a_backup_without_its_source, a_disk_may_be_away_for_its_stated_rhythm,
               a_rescan_reports_what_it_skips_and_its_absent_source, the_outage_of_one_provider_is_a_notice_until_the_other_fails_too])
