#!/usr/bin/env python3
"""The team rehearsal with a cluster: the manual's commands, from `weir init` to the replacement of the first member.

The named network gets the URL of a devnet with the profile `public`, in a network namespace that has only loopback.
WEIR_SHOTS names a folder for screenshots.
"""
import contextlib
import json
import pathlib
import re
import shutil
import sys
import urllib.request
from collections.abc import Callable
from typing import NamedTuple

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parent.parent / "e2e"))
from isolation import enter_own_namespace
from support.accounts.users import PASSWORD, As
from support.checks import same
from support.clients.s3 import S3
from support.cluster.public import PublicCluster
from support.harness import DEADLINE, Api, check, run_tests, same_trees, write_tree
from support.node.faults import answer
from support.polling import eventually
from support.values import Json, data_of
from team_cluster import ANY_PORT, API_URL, S3_URL, Machine, Team
from team_site import install_browser_driver

DAY = 86400
USDFC = 10**18
REPORT = "The report of the quarter"
POLICY = {"budget": "1attoFIL/30d", "warm-budget": "5 USDFC", "ffs-first-funds": "0FIL", "auto-deposit": "true", "require-token": "true"}


class Colleague(NamedTuple):
    link: str  # shares REPORT
    key: dict[str, str]  # the AWS_ variables

    def s3(self, team: Team) -> S3:
        return S3(S3_URL, self.key["AWS_ACCESS_KEY_ID"], self.key["AWS_SECRET_ACCESS_KEY"], age=-team.elapsed)


def policy_of(server: Machine) -> dict[str, str]:
    return {row["name"]: row["value"] for row in server.rows("cluster", "policy")[0]["items"] if row["value"]}


def await_on_chain(team: Team, probe: Callable[[], object], what: str, seconds: int = 1800) -> None:
    eventually(lambda: team.pass_time(seconds) or probe(), what, interval=0.5)


def sends_usdfc(team: Team, address: str, total: int) -> None:
    """Sends 20 USDFC. Nobody runs `weir wallet deposit`, and `total` counts all that was sent."""
    team.chain.fund(address, "20USDFC")
    await_on_chain(team, lambda: int(team.servers[0].rows("warm")[0]["funds"]) > (total - 5) * USDFC, f"a deposit of {total} USDFC")


def founds_the_cluster(team: Team) -> str:
    """Returns the wallet's address. The budget in FIL allows no market deal."""
    address = team.init("first", "--budget", "5USDFC", "--auto-deposit", "--set", f"budget={POLICY['budget']}",
                        "--set", f"swarm={ANY_PORT}", "--set", "cluster=true")["address"]
    (first,) = team.servers
    first.start()
    first.stop()
    text, count = re.subn(rf"(?m)^({'|'.join(POLICY)}) = .*\n", "", first.config.read_text())  # as docs/cluster.md advises
    same(count, 4)
    first.config.write_text(text)
    first.start()
    for name in ("second", "third"):
        team.join(name)
    team.restart_nginx()
    same([policy_of(server) for server in team.servers], [POLICY] * 3)
    team.chain.fund(address, "100FIL")
    sends_usdfc(team, address, 20)
    return address


def sign_in_link(team: Team) -> str:
    link = team.servers[-1].run("dashboard").stdout.strip()
    check(link.startswith(f"{API_URL}/#/signin?token="), "the link does not lead to the proxy")
    return link


def link_and_key_work(team: Team, ann: Colleague) -> None:
    same((ann.link.startswith(API_URL), ann.key["AWS_ENDPOINT_URL"]), (True, S3_URL))
    with urllib.request.urlopen(ann.link, timeout=DEADLINE) as response:
        same(response.read().decode(), REPORT)
    same(ann.s3(team)("GET", "/my-files/report.txt").expect(200).body.decode(), REPORT)


def ann_on(server: Machine) -> Json:
    return next(user for user in server.rows("user", "ls") if user["name"] == "ann")


def await_safe(team: Team) -> None:
    operator = team.servers[0]
    operator.run("bucket", "flush")
    await_on_chain(team, lambda: ann_on(operator)["verdict"] == "safe", "Ann's data is safe", 7200)


def laptop_backs_up(team: Team) -> Machine:
    laptop = team.machine("laptop")
    write_tree(laptop.home, {"password": PASSWORD.encode(), **{f"Pictures/{n}.jpg": data_of(n, 50_000) for n in range(5)}})
    laptop.run("user", "login", "ann", "--save", "--password-file", "password", "--api", API_URL)
    same((laptop.home / ".config/weir/login.json").stat().st_mode & 0o777, 0o600)
    laptop.run("backup", "Pictures", "laptop", "--from-here", "--at", "12:30")
    check(re.search(r"--user enable .*weir-backup-\S+\.timer", (laptop.home / "calls").read_text()), "no timer was enabled")
    await_safe(team)
    write_tree(laptop.home, {"Pictures/later.jpg": data_of("later", 50_000)})
    laptop.fire_timer()
    ann = ann_on(team.servers[0])
    check(ann["collections"] == 2 and int(ann["rent"]) > 0 and ann["lastWrite"] > 0, f"{ann}")
    same(laptop.conditions("source-stopped"), [])
    return laptop


def s3_upload(s3: S3, path: str, data: bytes) -> None:
    size = 5 << 20
    (upload,) = s3("POST", path, uploads="").expect(200).texts("UploadId")
    tags = [s3("PUT", path, data[start:start + size], partNumber=n, uploadId=upload).expect(200).headers["etag"]
            for n, start in enumerate(range(0, len(data), size), 1)]
    parts = "".join(f"<Part><PartNumber>{n}</PartNumber><ETag>{tag}</ETag></Part>" for n, tag in enumerate(tags, 1))
    s3("POST", path, f"<CompleteMultipartUpload>{parts}</CompleteMultipartUpload>".encode(), uploadId=upload).expect(200)
    check(s3("GET", path).expect(200).body == data, f"{path} came back changed")


def uploads_while_each_member_is_down(team: Team, laptop: Machine, ann: Colleague) -> None:
    """The session of the browser is older than each failure."""
    signed_in = urllib.request.build_opener(urllib.request.HTTPCookieProcessor())
    token = json.loads((laptop.home / ".config/weir/login.json").read_text())["token"]
    signed_in.open(urllib.request.Request(f"{API_URL}/api/v1/session", json.dumps({"token": token}).encode(),
                                          {"Content-Type": "application/json"}), timeout=DEADLINE).close()
    for server in team.servers:
        server.node.kill()
        eventually(lambda name=server.name: laptop.run("collection", "create", name, expect=None).returncode == 0, "a leader", interval=0.5)
        film = data_of(server.name, 20 << 20)
        write_tree(laptop.home, {f"{server.name}/film": film})
        laptop.run("sync", server.name, server.name, "--retry-for", "30s")
        laptop.run("add", server.name, "--name", f"added-{server.name}")
        s3_upload(ann.s3(team), f"/{server.name}/object", film[::-1])
        with signed_in.open(f"{API_URL}/api/v1/collections/{server.name}/data?path=film", timeout=DEADLINE) as response:
            check(response.read() == film, "the file came back changed")
        server.start()
        team.await_members()


def stopped_laptop_is_reported(team: Team, laptop: Machine) -> None:
    for machine in (laptop, *team.servers):
        (found,) = eventually(lambda at=machine: at.conditions("source-stopped"), f"the report on {machine.name}", interval=0.5)
        same((found["owner"], found["severity"]), ("ann", "serious" if machine is laptop else "warning"))
        check("source-stopped" in machine.run("status").stdout, f"the status on {machine.name} lacks it")
    team.browse("stopped", sign_in_link(team), PASSWORD)


def replaces_the_first_member(team: Team) -> None:
    team.join("fourth")
    first, second = team.servers[:2]
    team.restart_nginx()
    own = As(Api(API_URL), (first.node.folder / "admin-token").read_text().strip())
    await_on_chain(team, lambda: not any(deal["state"] in ("intended", "proposed", "published") for deal in second.rows("deal", "ls")),
                   "the pending copies, for which a member keeps its file")
    second.run("cluster", "drain", "first", "--wait")
    second.run("cluster", "remove", "first")
    check(first.node.wait_exit() == 0 and "was removed" in first.node.tail(), first.node.tail())
    same(answer(own, "GET", "/api/v1/wallets")[0], 401)  # nginx still names the first member
    shutil.rmtree(first.node.folder)
    team.servers.remove(first)
    team.await_members()


def the_policy_holds(team: Team, address: str) -> None:
    for server in team.servers:
        same((policy_of(server), server.conditions("policy-differs")), (POLICY, []))
        same(answer(server.anonymous(), "GET", "/api/v1/wallets")[0], 401)
    sends_usdfc(team, address, 40)

    operator = team.servers[0]
    write_tree(operator.home, {"archive/a": data_of("archive", 50_000)})
    operator.run("bucket", "create", "sealed", "--storage", "market", "--count", "1")
    operator.run("add", "archive", "--bucket", "sealed")
    eventually(lambda: operator.conditions("data-blocked:over-budget"), "the budget holds the deals back", interval=0.5)
    same({deal["kind"] for deal in operator.rows("deal", "ls")}, {"warm"})


def laptop_resumes(team: Team, laptop: Machine) -> None:
    write_tree(laptop.home, {"Pictures/holiday.jpg": data_of("holiday", 50_000)})
    laptop.fire_timer()
    eventually(lambda: not laptop.conditions("source-stopped"), "the end of the report", interval=0.5)
    await_safe(team)
    operator = team.servers[-1]
    operator.run("get", "laptop", "--owner", "ann", "-o", "back")
    check(same_trees(laptop.home / "Pictures", operator.home / "back"), "the files came back changed")


def a_team_outlasts_its_first_member(folder: pathlib.Path) -> None:
    with PublicCluster(folder) as network, contextlib.ExitStack() as cleanup:
        team = Team(network)
        cleanup.callback(team.stop_nginx)
        address = founds_the_cluster(team)
        ann = Colleague(**team.browse("join", sign_in_link(team), PASSWORD, REPORT))
        link_and_key_work(team, ann)
        laptop = laptop_backs_up(team)
        uploads_while_each_member_is_down(team, laptop, ann)

        # A token of one day shows that the time has passed for credentials too.
        brief = As(Api(API_URL), team.servers[0].rows("token", "new", "brief", "--admin", "--expires", "1d")[0]["token"])
        brief.get("/api/v1/wallets")
        team.pass_time(3 * DAY)
        same(answer(brief, "GET", "/api/v1/wallets")[0], 401)
        link_and_key_work(team, ann)
        team.pass_time(DAY)  # the default rhythm is three days, and half a day of delay is allowed
        stopped_laptop_is_reported(team, laptop)

        replaces_the_first_member(team)
        link_and_key_work(team, ann)
        laptop_resumes(team, laptop)
        the_policy_holds(team, address)


if __name__ == "__main__":
    install_browser_driver()
    enter_own_namespace()
    run_tests([a_team_outlasts_its_first_member])
