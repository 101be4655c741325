#!/usr/bin/env python3
"""--heartbeat, against a push monitor on loopback."""
import json
import pathlib
import subprocess

from support.cluster.fixture import Cluster
from support.datasets.node import Node, running
from support.datasets.services import advance_until, control
from support.datasets.sleeping_node import funded_node
from support.harness import DEADLINE, WEIR, check, run_tests
from support.polling import eventually
from support.servers.push_monitor import SECRET, Monitor, await_doctor, push_monitor


def check_silent(monitor: Monitor, name: str, folder: pathlib.Path) -> None:
    """Another node's heartbeats measure the time."""
    before = monitor.count(name)
    (clock := folder / f"clock-{len(monitor.requests)}-{len(list(folder.iterdir()))}").mkdir()
    with running(clock, *monitor.options("clock")):
        monitor.await_beats("clock")
    check(monitor.count(name) == before, f"{name} still sends heartbeats")


def verdict(node: Node) -> str:
    return node.api.get("/api/v1/summary")["verdict"]


def store(node: Node) -> None:
    content = node.api.upload("file", {"": b"a" * 100_000}, copies=2)
    eventually(lambda: node.api.get(f"/api/v1/contents/{content['id']}")["bucket"], "the bucket")
    node.weir("bucket", "close", "global")
    advance_until("the deals", lambda: verdict(node) == "safe", control(node))


def a_failing_monitor_is_reported_and_the_url_stays_secret(folder: pathlib.Path) -> None:
    with push_monitor() as monitor, running(folder, *monitor.options(), "--log-level", "trace") as node:
        node.process.show_words()
        monitor.await_beats()
        check(monitor.requests[0] == ("GET", f"/node/{SECRET}", {"status": "up", "ping": ""}), monitor.requests[0])
        shown = []
        for answer, text in (((404, {}, SECRET.encode()), "answered 404"), ((200, {}, b"OK (not found)"), "does not know"),
                             ((302, {"Location": monitor.url + "/elsewhere"}, b""), "answered 302"), ((99, {}, b""), "request failed")):
            monitor.answer = answer
            await_doctor(node.api, "failed", text)
            shown += [node.api.get(f"/api/v1/{route}") for route in ("summary", "doctor", "node")]
            check([item["subject"] for item in shown[-3]["attention"]] == ["heartbeat"], shown[-3])
        monitor.answer = (200, {}, b'{"ok":true}')
        await_doctor(node.api, "ok", "accepted")
        check(not node.api.get("/api/v1/summary")["attention"], "the problem stays")
        log = node.process.log.read_text()
        check(log.count("answered 404") == 1 and SECRET not in log + json.dumps(shown), "the URL is shown, or the log repeats itself")
    for wrong in (f"ftp://monitor.invalid/{SECRET}", f"monitor.invalid/{SECRET}"):
        (folder / "weir.toml").write_text(f'heartbeat = "{wrong}"')
        for words in (["--heartbeat", wrong], ["--config", folder / "weir.toml"]):
            done = subprocess.run([WEIR, "node", "--data", folder / "unused", *words], capture_output=True, text=True, timeout=DEADLINE,
                                  check=False)
            check(done.returncode != 0 and "push monitor" in done.stderr and SECRET not in done.stderr, f"{done}")


def it_stops_while_data_is_at_risk(folder: pathlib.Path) -> None:
    with push_monitor() as monitor, funded_node(folder, "--providers", "f01000,f01001", *monitor.options()) as node:
        devnet = control(node)
        store(node)
        monitor.await_beats()

        for provider in ("f01000", "f01001"):
            devnet.post(f"/devnet/providers/{provider}", {"refuse": "not today"})
        node.sleep_until(node.first_end() - 10 * 2880)
        advance_until("the overdue renewal", lambda: verdict(node) == "at-risk", devnet, 120)
        await_doctor(node.api, "warning", "at risk")
        check_silent(monitor, "node", folder)
        before = monitor.count()
        check(node.start(), node.process.tail())
        await_doctor(node.api, "warning", "at risk")
        check(monitor.count() == before, "a start sent a heartbeat")

        for provider in ("f01000", "f01001"):
            devnet.post(f"/devnet/providers/{provider}", {"refuse": ""})
        advance_until("the renewal", lambda: verdict(node) == "safe", devnet, 120)
        monitor.await_beats()


def it_waits_for_the_chain_after_a_start(folder: pathlib.Path) -> None:
    with push_monitor() as monitor, funded_node(folder, *monitor.options()) as node:
        store(node)
        monitor.await_beats()
        node.process.stop()
        node.devnet.stop()
        before = monitor.count()
        check(node.start(), node.process.tail())
        eventually(lambda: "withheld. The node has not seen a current head" in node.process.tail(), "the warning")
        check_silent(monitor, "node", folder)
        check(monitor.count() == before, "a start sent a heartbeat")


def each_member_beats_while_it_has_a_majority(folder: pathlib.Path) -> None:
    with push_monitor() as monitor, Cluster(folder, 0, "--failure-grace", "1s", "--metric-interval", "100ms", chain=False) as cluster:
        a, b, c = (cluster.add(*monitor.options(name)) for name in "abc")
        for name in "abc":
            monitor.await_beats(name)
        a.kill()
        eventually(lambda: ("members", "failed") in {(row["name"], row["status"]) for row in b.api.get("/api/v1/doctor")["checks"]},
                   "the failure")
        for name in "bc":
            monitor.await_beats(name)
        b.kill()
        await_doctor(c.api, "warning", "majority")
        check_silent(monitor, "c", folder)


if __name__ == "__main__":
    run_tests([a_failing_monitor_is_reported_and_the_url_stays_secret, it_stops_while_data_is_at_risk, it_waits_for_the_chain_after_a_start,
               each_member_beats_while_it_has_a_majority])
