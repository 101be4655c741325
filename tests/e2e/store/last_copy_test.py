#!/usr/bin/env python3
"""Copies that turn out to be the last readable one: a duplicate that its owner removes, and a block beside its damaged piece."""
import os
import pathlib

from support.disks.faults import PAGE, build_shim
from support.harness import check, run_tests
from support.node.faults import run_weir
from support.node.signals import Rig, signal_rig
from support.polling import eventually
from support.values import Json, data_of
from support.warm.site import DAY


def add_unreadable(rig: Rig) -> Json:
    """Returns an offloaded file whose providers keep their deals, and serve nothing."""
    rig.start()
    content = rig.add_safe("film", copies=2)
    rig.weir("offload", content["id"])
    rig.until(lambda: not any(piece["local"] for piece in rig.api.everything("/api/v1/pieces")), "the offload")
    rig.set_providers([deal["provider"] for deal in content["deals"]], unsealed="off", refuse="full")
    rig.weir("get", content["id"], "-o", rig.folder / "first", expect=1)
    eventually(lambda: any(alert for alert in rig.api.everything("/api/v1/events", kind="risk.raised")), "the failed checks")
    return content


def await_repair(rig: Rig, content: Json) -> None:
    def is_repaired() -> bool:
        if rig.content(content)["state"] == "in_bucket":
            rig.weir("bucket", "close", "global")
        return rig.content(content)["verdict"] == "safe"

    rig.until(is_repaired, "the new copies", DAY // 4)
    rig.weir("get", content["id"], "-o", rig.folder / "second")
    check((rig.folder / "second").read_bytes() == (rig.folder / "film").read_bytes(), "the file has other bytes")


def a_duplicate_that_is_removed_at_once_repairs_the_file(folder: pathlib.Path) -> None:
    with signal_rig(folder) as rig:
        content = add_unreadable(rig)
        rig.weir("rm", rig.weir("add", folder / "film", "--copies", 2)[0]["id"])
        eventually(lambda: rig.weir("store", "held"), "the gate to hold the duplicate")
        await_repair(rig, content)
        rig.until(lambda: not rig.weir("store", "held"), "the release of the duplicate", DAY // 4)


def a_duplicate_that_is_removed_after_the_write_off_repairs_the_file(folder: pathlib.Path) -> None:
    with signal_rig(folder) as rig:
        content = add_unreadable(rig)
        rig.until(lambda: "deal making is postponed" in rig.node.log.read_text(), "the failed repair", DAY // 4)
        rig.weir("rm", rig.weir("add", folder / "film", "--copies", 2)[0]["id"])
        await_repair(rig, content)


def a_removed_duplicate_outlasts_a_long_shutdown(folder: pathlib.Path) -> None:
    with signal_rig(folder) as rig:
        content = add_unreadable(rig)
        unrelated = rig.api.upload("other", {"": data_of("other")})["id"]
        rig.weir("rm", rig.weir("add", folder / "film", "--copies", 2)[0]["id"], unrelated)
        eventually(lambda: rig.weir("store", "held"), "the gate to hold the duplicate")
        rig.restart(off_for=100)
        rig.until(lambda: run_weir("api", "contents.get", unrelated, "--api", rig.api.base).stderr.count("not-found"), "a record to expire")
        rig.restart()
        eventually(lambda: rig.weir("store", "held"), "the gate to hold it again")
        await_repair(rig, content)


def the_deals_of_a_removed_duplicate_repair_the_file(folder: pathlib.Path) -> None:
    with signal_rig(folder) as rig:
        content = add_unreadable(rig)
        rig.until(lambda: all(deal["checkFailedFor"] for deal in rig.api.everything("/api/v1/deals")), "the second checks", DAY // 24)
        duplicate = rig.api.upload("again", {"": (folder / "film").read_bytes()}, copies=2)
        rig.api.upload("other", {"": data_of("other")}, copies=2)  # so that the piece is a new one
        eventually(lambda: all(each["bucket"] for each in rig.api.everything("/api/v1/contents")), "the bucket")
        rig.weir("bucket", "close", "global")
        rig.until(lambda: rig.content(duplicate)["verdict"] == "safe", "the copies of the duplicate")
        rig.until(lambda: all(deal["checkedAt"] for deal in rig.content(duplicate)["deals"]), "their checks")
        for each in list(rig.api.everything("/api/v1/contents")):
            if each["id"] != content["id"]:
                rig.weir("offload", each["id"])
        rig.until(lambda: not any(piece["local"] for piece in rig.api.everything("/api/v1/pieces")), "the offload")
        for each in list(rig.api.everything("/api/v1/contents")):
            if each["id"] != content["id"]:
                rig.weir("rm", each["id"])
        await_repair(rig, content)


def a_forced_offload_does_not_excuse_a_later_release(folder: pathlib.Path) -> None:
    """The other content keeps the piece's file at first. When that is removed, the providers return nothing."""
    with signal_rig(folder) as rig:
        rig.start()
        other = rig.api.upload("other", {"": data_of("other", 500_000)}, copies=2)
        content = rig.add_safe("film", copies=2)
        [piece] = content["pieces"]
        check(rig.content(other)["pieces"] == [piece], "the contents do not share a piece")
        rig.weir("offload", "--force", content["id"])
        rig.set_providers([deal["provider"] for deal in content["deals"]], unsealed="off")
        rig.pass_days(1)
        rig.weir("rm", other["id"])

        def is_local() -> bool:
            return rig.api.get(f"/api/v1/pieces/{piece}")["local"]
        rig.until(lambda: rig.weir("store", "held") or not is_local(), "the gate's decision")
        check(is_local(), "the last readable copy was deleted")


def a_sector_that_a_rewrite_does_not_heal_gets_a_new_file(folder: pathlib.Path) -> None:
    """Otherwise the node takes the file for repaired, and gives up the block that it has fetched."""
    with signal_rig(folder) as rig:
        link = folder / "bad"
        rig.start()
        rig.node.environment |= {"LD_PRELOAD": str(build_shim(folder)), "SHIM_BAD_FILE": str(link), "SHIM_BAD_OFFSET": str(9 * PAGE)}
        content = rig.add_safe("film")  # its only block ends in the tenth page
        rig.node.stop()
        os.link(next((folder / "node/pieces").glob("*.piece")), link)
        rig.restart()
        rig.weir("get", content["id"], "-o", folder / "out")
        eventually(lambda: link.stat().st_nlink == 1, "another file of the piece")


if __name__ == "__main__":
    run_tests([a_duplicate_that_is_removed_at_once_repairs_the_file, the_deals_of_a_removed_duplicate_repair_the_file,
               a_duplicate_that_is_removed_after_the_write_off_repairs_the_file, a_removed_duplicate_outlasts_a_long_shutdown,
               a_forced_offload_does_not_excuse_a_later_release, a_sector_that_a_rewrite_does_not_heal_gets_a_new_file])
