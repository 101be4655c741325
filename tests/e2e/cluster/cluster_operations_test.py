#!/usr/bin/env python3
"""What the operator of a cluster sees, and where its jobs run."""
import pathlib
import re

from support.checks import problem_of
from support.cluster.blocks import block_of, damage, files_with, pin
from support.cluster.pins import Member, cluster
from support.harness import ROOT, check, run_tests
from support.polling import eventually_strict

QUICK = ("--metric-interval", "200ms")


def metrics_text(member: Member) -> str:
    return member.api.request("GET", "/metrics", raw=True).decode()


def metrics(member: Member) -> dict[str, int]:
    return {name: int(value) for name, value in re.findall(r"^weir_cluster_(\S+) (\d+)$", metrics_text(member), re.M)}


def doctor(member: Member) -> dict[str, str]:
    return {one["name"]: one["status"] for one in member.api.get("/api/v1/doctor")["checks"]}


def attention(member: Member) -> set[str]:
    return {item["subject"] for item in member.api.get("/api/v1/summary")["attention"] if item["kind"] == "cluster"}


def monitoring_shows_members_copies_and_the_majority(folder: pathlib.Path) -> None:
    with cluster(folder, 3, *QUICK, "--failure-grace", "1s") as c:
        a, b, third = c.members
        pin(a, 1)
        only = pin(third, 2, "--replication", 1, "--member", "c")
        eventually_strict(lambda: not attention(a) and metrics(a)['objects{state="replicated"}'] == 2, "all is well")
        check(b.api.get("/ready/cluster") == {"status": "ready"}, "a follower is not ready")
        rules = set(re.findall(r"weir_\w+", (ROOT / "cmake/packaging/prometheus-rules.yml").read_text()))
        missing = rules - set(re.findall(r"^weir_\w+", metrics_text(a), re.M))

        third.process.kill()
        a.watch.wait_for(lambda e: e["kind"] == "member.failed")
        alerts = [e["kind"] for t in a.api.get("/api/v1/events", kind="alerts")["items"] for e in t["events"]]
        check("member.failed" in alerts, f"the alerts are {alerts}")
        eventually_strict(lambda: metrics(a)["lost_objects"] == 1 and a.status(only)["holders"] == [], "the loss is counted")
        seen = metrics(a)
        check(seen['members{state="failed"}'] == seen['objects{state="degraded"}'] == seen["majority"] == 1
              and seen['lag_revisions{member="c"}'] > 0, f"the metrics are {seen}")
        check(attention(a) == {"members", "copies"}, f"the summary has {attention(a)}")
        check([doctor(a)[name] for name in ("majority", "members", "copies")] == ["ok", "failed", "failed"], f"{doctor(a)}")

        b.process.kill()
        eventually_strict(lambda: metrics(a)["majority"] == 0, "the majority is gone")
        check(problem_of(lambda: a.api.get("/ready/cluster"))["status"] == 503, "it is ready without a majority")
        check(a.api.get("/ready") == {"status": "ready"}, "/ready changed its meaning")
        check("majority" in attention(a) and doctor(a)["majority"] == "failed", "the lost majority is not reported")
        check(not missing, f"the sample rules use unknown metrics: {missing}")


def last_run(member: Member, job: str) -> dict:
    def ended() -> dict:
        run = member.api.get(f"/api/v1/queue/jobs/{job}")["lastRun"]
        return run if run and run["state"] != "running" else {}
    return eventually_strict(ended, f"{job} has run")


def the_check_job_covers_every_member(folder: pathlib.Path) -> None:
    with cluster(folder, 2, *QUICK) as c:
        a, b, core = *c.members, c.add("--role", "core")
        pin(a, 1)
        damage(core, block_of(1))
        a("queue", "set", "check", "--retries", 0)
        check(b("queue", "run", "check")[0]["runsOn"] == "all", "the job does not say where it runs")
        run = last_run(a, "check")
        check(run["state"] == "failed" and run["message"].startswith("Member c:") and "Member b: Verified" in run["message"],
              f"the run is {run}")
        eventually_strict(lambda: files_with(core, block_of(1)), "the copy is repaired")


def jobs_stay_with_their_member(folder: pathlib.Path) -> None:
    config, inbox = folder / "weir.toml", folder / "inbox"
    config.write_text('[jobs.nightly]\nkind = "backup"\nevery = "1d"\n')
    inbox.mkdir()
    with cluster(folder, 0, *QUICK) as c:
        a, b, _ = c.add("--config", config), c.add(), c.add()
        job = a("queue", "set", "inbox", "--kind", "folder", "--source", inbox, "--target", "inbox", "--member", "b")[0]
        check((job["runsOn"], job["member"], job["origin"]) == ("member", b.id, "api"), f"the job is {job}")
        a("cluster", "transfer", "c")
        b("queue", "run", "nightly")
        check(last_run(b, "nightly")["message"].startswith("Member c:"), "the new leader did not run the configured job")
        check("configuration" in problem_of(lambda: b.api.request("DELETE", "/api/v1/queue/jobs/nightly"))["detail"],
              "a configured job was removed")
        (inbox / "new").write_text("new")
        b.watch.wait_for(lambda e: e["kind"] == "entry.stored")
        stored = next(o for o in b.objects() if o["kind"] == "content")
        check(stored["master"] == b.id, "another member read the folder")

        a.process.stop()
        config.write_text("")
        a.start()
        eventually_strict(lambda: "nightly" not in {one["name"] for one in b("queue", "ls")}, "the job is removed")


if __name__ == "__main__":
    run_tests([monitoring_shows_members_copies_and_the_majority, the_check_job_covers_every_member,
               jobs_stay_with_their_member])
