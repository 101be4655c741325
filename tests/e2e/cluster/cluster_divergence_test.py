#!/usr/bin/env python3
"""Members whose folders were salvaged, rolled back, duplicated or left behind by a recovery."""
import shutil

from support.checks import problem_of
from support.cluster.fixture import Cluster
from support.cluster.records import check_equal_records, check_refused, start_together, write, written
from support.harness import check, run_tests, weir
from support.polling import eventually


def copy_folder(source, target):
    shutil.rmtree(target, ignore_errors=True)
    shutil.copytree(source, target, ignore=shutil.ignore_patterns("*.sock", "reserve"))


def diverged(member):
    lines = member.api.request("GET", "/metrics", raw=True).decode().splitlines()
    return next(int(line.split()[1]) for line in lines if line.startswith("weir_cluster_diverged "))


def records_check(member):
    return next(one for one in member.api.get("/api/v1/doctor")["checks"] if one["name"] == "cluster-records")


def roll_back_the_witness(cluster):
    """Leaves all members down. Only a has the write "lost", which c had acknowledged before it was rolled back."""
    a, b, c = cluster.members
    b.kill()
    c.kill()
    copy_folder(c.folder, cluster.folder / "copy")
    write(c.restart(), "lost")
    eventually(lambda: "lost" in written(a), "the write on a")
    a.kill()
    c.kill()
    copy_folder(cluster.folder / "copy", c.folder)


def a_salvaged_member_copies_the_records(folder):
    with Cluster(folder, 3, chain=False) as cluster:
        a, _, c = cluster.members
        for name in ("before", "in-the-damaged-entry", "after"):
            write(a, name)
            cluster.sync()  # or c may append two in one write, and damage in the last write counts as an interrupted one
        c.kill()
        journal = max((c.folder / "records/journal").iterdir())
        journal.write_bytes(journal.read_bytes().replace(b"in-the-damaged-entry", b"?" * 20))
        weir(None, "store", "check", "--data", c.folder, "--salvage", expect=1)
        check("in-the-damaged-entry" in written(c.restart()), "the member lacks the transaction")
        check_equal_records(cluster.members)


def a_restored_folder_does_not_vote_an_acknowledged_write_away(folder):
    with Cluster(folder, 3, chain=False) as cluster:
        a, b, c = cluster.members
        roll_back_the_witness(cluster)
        start_together([b, c])
        refusal = problem_of(lambda: b.api.post("/api/v1/collections", {"name": "fork"}))
        check(refusal["code"] == "no-quorum" and "copied or restored" in c.tail(), f"{refusal}")
        write(a.restart(), "later")
        check_equal_records(cluster.members)
        check(written(c) == {"lost", "later"}, f"{written(c)}")


def a_member_that_differs_is_reported_and_copies_the_records(folder):
    with Cluster(folder, 3, chain=False) as cluster:
        a, b, c = cluster.members
        roll_back_the_witness(cluster)
        (c.folder / "cluster/origin").unlink()  # a rollback of the file system leaves no trace either
        start_together([b, c])
        write(b, "fork")
        cluster.sync()

        # With one member on each side, neither may be replaced.
        b.kill()
        c.kill()
        start_together([a, b])
        eventually(lambda: diverged(a) == diverged(b) == 1, "the metric")
        [follower] = cluster.followers()
        refusal = problem_of(lambda: follower.api.post("/api/v1/collections", {"name": "refused"}))
        check("differ" in refusal["detail"], f"{refusal}")
        check(records_check(follower)["status"] == "failed", f"{records_check(follower)}")
        check(follower.name in cluster.leader().api.get("/api/v1/summary")["attention"][0]["problem"]["message"], "no item")
        check("lost" in written(a) and written(b) == {"fork"}, "a member was replaced without a majority")

        c.restart()
        eventually(lambda: written(a) == {"fork"}, "the copy")
        write(a, "again")
        check_equal_records(cluster.members)
        alerts = [e for t in b.api.get("/api/v1/events", **{"from": 0}, kind="alerts")["items"] for e in t["events"]]
        check(("member.diverged", a.id) in [(e["kind"], e["subject"]) for e in alerts], f"{alerts}")
        eventually(lambda: [diverged(member) for member in cluster.members] == [0, 0, 0], "the end of the alert")
        check(records_check(a)["status"] == "warning" and (a.folder / "records.diverged").is_dir(), "nothing is kept")


def a_copy_of_a_running_member_does_not_start(folder):
    with Cluster(folder, 2, chain=False) as cluster:
        _, b = cluster.members
        b.kill()
        copy_folder(b.folder, folder / "twin")
        b.restart()
        check_refused(cluster.node("twin"), "Another process is running as this member")
        write(b, "by-the-original")


def old_members_stop_when_they_meet_the_recovered_cluster(folder):
    with Cluster(folder, 3, chain=False) as cluster:
        a, b, c = cluster.members
        c.kill()
        weir(None, "cluster", "recover-majority", "--data", c.folder, "--yes")
        b.kill()
        c.restart()
        check(a.wait_exit() == 1 and "recovered without this member" in a.tail(), a.tail())
        check_refused(b, "recovered without this member")
        c.kill()
        check_refused(a, "recovered without this member")


def a_member_copies_a_journal_from_which_an_instance_was_erased(folder):
    with Cluster(folder, 1) as cluster:
        a = cluster.members[0]
        cluster.fund()
        weir(a.api, "ffs", "create", "tenant")
        for number in range(300):  # the first page of the journal ends while the instance exists
            a.api.post("/api/v1/collections", {"name": f"c{number}", "description": "x" * 4000})
        a.api.request("DELETE", "/api/v1/ffs/instances/" + a.api.get("/api/v1/ffs/instances")["items"][0]["id"])
        b = cluster.add()
        write(b, "after")
        check_equal_records([a, b])
        check(diverged(a) == diverged(b) == 0, f"{a.tail()}\n{b.tail()}")


run_tests([a_member_copies_a_journal_from_which_an_instance_was_erased, a_salvaged_member_copies_the_records,
           a_restored_folder_does_not_vote_an_acknowledged_write_away,
           a_member_that_differs_is_reported_and_copies_the_records, a_copy_of_a_running_member_does_not_start,
           old_members_stop_when_they_meet_the_recovered_cluster])
