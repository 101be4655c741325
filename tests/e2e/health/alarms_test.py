#!/usr/bin/env python3
"""What raises no alarm, whose alarm it is, mutes, and the one screen of `weir status`."""
import json
import pathlib
import socket

from support.checks import problem_of, same
from support.harness import check, run_tests, write_tree
from support.node.signals import DAY, TOO_LONG, Rig, refusing_writes, signal_rig
from support.polling import eventually
from support.servers.push_monitor import SECRET
from support.warm.devnet import WarmDevnet
from support.warm.site import Site


def fail_syncs(rig: Rig, name: str, *options: str) -> None:
    write_tree(rig.folder / "source", {TOO_LONG: b"b"})
    for _ in range(3):
        rig.weir("sync", rig.folder / "source", name, *options, expect=1)


def an_ordinary_week_with_a_long_weekend_off_raises_nothing(folder: pathlib.Path) -> None:
    with signal_rig(folder) as rig:
        rig.start()
        for day in range(4):
            rig.add_safe(f"day{day}")
            rig.advance(DAY)
        rig.set_providers(queued="on")
        friday = rig.add("friday")
        eventually(lambda: rig.content(friday)["state"] == "proposed", "the proposal")
        rig.api.upload("unpacked", {"": b"unpacked"}, copies=1)
        rig.restart(off_for=4)
        rig.check_quiet()
        rig.set_providers(queued="")
        rig.until(lambda: rig.api.get("/api/v1/summary")["verdict"] == "safe", "the copies", 100)
        rig.check_quiet()


def a_node_without_a_chain_raises_nothing(folder: pathlib.Path) -> None:
    with signal_rig(folder, chain=False) as rig:
        rig.start()
        content = rig.add("photo")
        eventually(lambda: rig.content(content)["state"] == "packed", "the piece")
        rig.check_quiet()
        rig.await_agreement()
        same(rig.weir("status", "--check")[0]["nextStep"]["code"], "chain")


def a_users_own_budget_and_syncs_do_not_stop_the_heartbeat(folder: pathlib.Path) -> None:
    with signal_rig(folder) as rig:
        rig.start()
        ann, bob = (rig.weir("user", "create", name)[0]["token"] for name in ("ann", "bob"))
        rig.weir("user", "set", "ann", "--budget", "1attoFIL/30d")
        rig.add("thesis", "--token", ann)
        eventually(lambda: rig.severity("data-blocked"), "the block")
        fail_syncs(rig, "papers", "--token", ann)
        rig.restart(off_for=4)
        for token, severity in (("", "warning"), (ann, "serious")):
            found = rig.conditions(token)
            same({found[name]["severity"] for name in ("data-blocked:over-budget:user", "sync-failing:ann/papers")}, {severity})
        same(rig.conditions(bob), {})
        rig.await_agreement()
        rig.weir("status", "--check")
        rig.weir("status", "--check", "--token", ann, expect=1)
        rig.weir("mute", "sync-failing", "--token", ann, expect=1)


def a_muted_loss_does_not_hide_the_next(folder: pathlib.Path) -> None:
    with signal_rig(folder) as rig:
        rig.start()
        first, second = (rig.add_safe(name, "--providers", provider) for name, provider in (("one", "f01000"), ("two", "f01001")))
        rig.lose(first)
        eventually(lambda: rig.alerts("data-lost"), "the alert")
        check(rig.weir("mute", "data-lost", "--for", "30d")[0]["muted"], "it is not muted")
        rig.restart()
        rig.monitor.await_beats()
        rig.await_agreement()
        rig.lose(second)
        eventually(lambda: [(a["event"], a["count"]) for a in rig.alerts("data-lost")] == [("began", 1), ("worsened", 2)],
                   "the second alert")
        rig.weir("status", "--check", expect=1)
        rig.await_agreement()


def a_mute_ends_with_its_time_or_on_request(folder: pathlib.Path) -> None:
    with signal_rig(folder) as rig:
        rig.start()
        fail_syncs(rig, "papers")
        fail_syncs(rig, "scans")
        rig.weir("mute", "sync-failing", expect=1)
        rig.weir("mute", "data-lost", expect=1)
        rig.weir("mute", "sync-failing:papers", "--for", "1d")
        rig.weir("status", "--check", expect=1)
        with refusing_writes(rig.node):
            rig.weir("mute", "sync-failing:scans")
        eventually(lambda: rig.exit_status("status", "--check")[0] == 0, "the disk")
        rig.restart(off_for=2)
        same([rig.conditions()[f"sync-failing:{name}"]["muted"] for name in ("papers", "scans")], [False, True])
        check(not rig.weir("unmute", "sync-failing:scans")[0]["muted"], "it stays muted")


def an_alert_has_names_as_text_and_survives_a_restart(folder: pathlib.Path) -> None:
    name = '<!channel> & "papers"'
    with signal_rig(folder, chain=False) as rig:
        rig.start("--log-level", "trace")
        rig.receiver.status = 500
        fail_syncs(rig, name)
        eventually(lambda: rig.receiver.refused > 1, "a retry")
        shown = json.dumps([rig.api.get(f"/api/v1/{route}") for route in ("status", "doctor", "node")])
        check(rig.node.stop() == 0, "the stop")
        rig.receiver.status = 200
        rig.node.restart()
        [alert] = eventually(rig.alerts, "the alert")
        same((alert["event"], alert["code"], alert["collection"]), ("began", "sync-failing", name))
        check('&lt;!channel&gt; &amp; "papers"' in alert["text"] and "ddd" not in json.dumps(alert), f"{alert}")
        check(SECRET not in shown + rig.node.log.read_text(), "the URL is shown")
        rig.weir("mute", "sync-failing")
        rig.monitor.await_beats()
        same(len(rig.alerts()), 1)


def a_follower_dates_its_verdict_by_the_leader(folder: pathlib.Path) -> None:
    """A core member with a chain would take the leadership over."""
    with signal_rig(folder) as rig, socket.socket() as closed:
        closed.bind(("127.0.0.1", 0))
        leader, follower = *rig.start_cluster(1), rig.cluster.add("--role", "api")
        rig.cluster.fund()
        content = rig.add_safe("report")
        for member in (follower, leader):
            member.arguments[member.arguments.index("--swarm") + 1] = member.addresses["swarm"][0].split("/p2p")[0]
            member.stop()
        rig.advance(10 * DAY)
        chain_at = leader.arguments.index("--chain") + 1
        chain, leader.arguments[chain_at] = leader.arguments[chain_at], f"http://127.0.0.1:{closed.getsockname()[1]}/rpc/v1"
        for member in (leader, follower):
            member.start()
        check(leader.await_start() and follower.await_start() and rig.cluster.leader() is leader, "the same member must lead")
        rig.node = follower
        eventually(lambda: rig.severity("deals-not-followed") == "serious", "the condition")
        found = rig.content(content)
        check(found["verdict"] == "at-risk" and found["asOf"] - content["asOf"] < 86_400_000, f"{found}")
        leader.stop()
        leader.arguments[chain_at] = chain
        leader.restart()
        eventually(lambda: rig.content(content)["verdict"] == "safe", "the leader's new view")


def the_screen_has_the_runs_the_bill_and_the_next_step(folder: pathlib.Path) -> None:
    with signal_rig(folder) as rig:
        rig.node = rig.cluster.node("node", "--storage", "warm", "--warm-wait", "5m", "--encrypt").restart()
        site, steps = Site(rig.api, WarmDevnet(rig.cluster.control, "")), []
        write_tree(folder / "source", {"2026/a": b"a" * 5000, "2026/may/b": b"b"})
        for action in (site.deposit, lambda: rig.weir("sync", folder / "source", "photos")):
            steps.append(rig.weir("status")[0]["nextStep"]["code"])
            action()
        same(steps, ["funds", "data"])
        rig.weir("bucket", "close", "global")
        site.until(lambda: rig.api.get("/api/v1/summary")["verdict"] == "safe", "the copies")
        account, status = site.account(), rig.weir("status", "--check")[0]
        check(status["bill"]["warm"] == account["monthlyCost"] != "0" and status["encrypted"] and status["dataKeptUntil"] > 0, f"{status}")
        check(rig.api.get("/api/v1/catalog").keys() <= status.keys() and status["nextStep"] is None, f"{status}")
        same([(each["name"], each["files"], each["lastCompleteRun"]["files"]) for each in status["collections"]], [("photos", 2, 2)])
        screen = rig.exit_status("status")[1]
        check(all(words in screen for words in ("verdict     safe", "kept until  20", "USDFC a month", "encryption  on", "photos")), screen)
        rig.weir("status", "photos", "--check", expect=2)


def a_token_for_metrics_reads_nothing_else(folder: pathlib.Path) -> None:
    with signal_rig(folder, chain=False) as rig:
        rig.start()
        rig.api.upload("file", {"": b"file"})
        rig.weir("token", "new", "both", "--metrics", "--admin", expect=1)
        headers = {"Authorization": "Bearer " + rig.weir("token", "new", "local", "--metrics")[0]["token"]}
        metrics = rig.api.request("GET", "/metrics", headers=headers, raw=True).decode()
        check('weir_verdicts{verdict="in-progress"} 1' in metrics, "no metrics")
        for method, path in (("GET", "session"), ("GET", "summary"), ("GET", "contents"), ("GET", "wallets"), ("POST", "uploads")):
            refusal = problem_of(lambda m=method, p=path: rig.api.request(m, f"/api/v1/{p}", {} if m == "POST" else None, headers))
            same(refusal["status"], 403)
        rig.weir("token", "rm", "local")
        same(problem_of(lambda: rig.api.request("GET", "/metrics", headers=headers))["status"], 401)


if __name__ == "__main__":
    run_tests([an_ordinary_week_with_a_long_weekend_off_raises_nothing, a_node_without_a_chain_raises_nothing,
               a_users_own_budget_and_syncs_do_not_stop_the_heartbeat, a_muted_loss_does_not_hide_the_next,
               a_mute_ends_with_its_time_or_on_request, an_alert_has_names_as_text_and_survives_a_restart,
               a_follower_dates_its_verdict_by_the_leader, the_screen_has_the_runs_the_bill_and_the_next_step,
               a_token_for_metrics_reads_nothing_else])
