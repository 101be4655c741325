#!/usr/bin/env python3
"""The policy that all members of a cluster inherit, and members that join."""
import pathlib
import tomllib

from support.checks import same
from support.cluster.contents import await_six_deals, upload
from support.cluster.fixture import Cluster, Member
from support.cluster.records import check_refused
from support.harness import Api, Process, check, devnet_node, run_tests, weir
from support.node.faults import answer, refused, run_weir
from support.node.set_up import FREE_PORTS, home_in, with_fake_systemd
from support.polling import eventually
from support.recovery.archive import archive
from support.recovery.steps import ARCHIVE_OPTIONS, await_catalog, lose, recover, start_recovered
from support.warm.devnet import WarmDevnet

ANY_PORT = "/ip4/127.0.0.1/tcp/0"


def policy_of(member: Member) -> dict[str, str]:
    return {item["name"]: item["value"] for item in member.api.get("/api/v1/cluster/policy")["items"] if item["value"]}


def in_force(api: Api, name: str) -> str:
    return api.get("/api/v1/node")["config"][name]


def differences(member: Member) -> list[str]:
    return [item["problem"]["message"] for item in member.api.get("/api/v1/conditions")["items"] if item["code"] == "policy-differs"]


def hand_over(cluster: Cluster, to: Member) -> None:
    eventually(lambda: run_weir("cluster", "transfer", to.id, "--api", to.api.base).returncode == 0, f"{to.name} leads")
    check(cluster.leader() is to, "another member leads")


def a_new_leader_follows_the_policy_and_its_changes(folder: pathlib.Path) -> None:
    with Cluster(folder, 0) as cluster:
        a = cluster.add("--budget", "1attoFIL/30d", "--exclude-providers", "f01000")
        b = cluster.add()
        cluster.fund()
        founded = {"budget": "1attoFIL/30d", "exclude-providers": "f01000"}
        hand_over(cluster, b)
        same(policy_of(b), founded)
        content, _ = upload(b, folder, 1)
        eventually(lambda: any((piece["problem"] or {}).get("code") == "over-budget" for piece in b.api.everything("/api/v1/pieces")),
                   "the budget holds the deals back")
        same(list(b.api.everything("/api/v1/deals")), [])

        weir(a.api, "cluster", "policy", "set", "exclude-providers", "f01001")
        changed = weir(a.api, "cluster", "policy", "clear", "budget")[0]
        same(changed, {"name": "budget", "value": None, "overrides": [{"member": "a", "value": "1attoFIL/30d"}]})
        check(all(deal["provider"][1:] != "01001" for deal in await_six_deals(b, content)), "an excluded provider has a deal")


def a_new_leader_deposits_what_arrives(folder: pathlib.Path) -> None:
    with Cluster(folder, 0) as cluster:
        a, b = cluster.add("--storage", "warm", "--warm-wait", "5m", "--auto-deposit"), cluster.add()
        cluster.fund()
        weir(a.api, "cluster", "policy", "set", "warm-budget", "5USDFC")
        hand_over(cluster, b)
        net, address = WarmDevnet(cluster.control, ""), b.api.get("/api/v1/warm")["ethAddress"]
        net.fund(address, "1FIL")
        net.fund(address, "10USDFC")
        eventually(lambda: net.advance(5) or int(b.api.get("/api/v1/warm")["funds"]) > 0, "the deposit")


def a_recovery_brings_the_policy_back(folder: pathlib.Path) -> None:
    with archive(folder, *ARCHIVE_OPTIONS) as a:
        cluster, founder = a.cluster, a.cluster.members[0]
        founder.arguments += ["--cluster", "--budget", "900FIL/30d"]
        founder.restart()
        policy = {"budget": "700FIL/30d", "max-fee": "1FIL", "auto-deposit": "true"}
        for name, value in policy.items():
            weir(a.api, "cluster", "policy", "set", name, value)
        a.store("file")
        same(await_catalog(cluster, a.api, a.words, "mark")["limits"], policy)
        lose(cluster)
        recover(cluster, a.words, "--data", folder / "new")
        member = start_recovered(cluster, "new", "--cluster")
        same(policy_of(member), policy)
        weir(member.api, "cluster", "policy", "clear", "budget")
        same(in_force(member.restart().api, "budget"), "none")


def only_the_command_changes_the_policy(folder: pathlib.Path) -> None:
    with Cluster(folder, 0, chain=False) as cluster:
        a = cluster.add("--budget", "1FIL/1d")
        b = cluster.add("--budget", "1000milliFIL/24h", "--max-fee", "1FIL")
        hand_over(cluster, b)
        [message] = eventually(lambda: differences(a), "the condition")
        check("member b" in message and "max-fee" in message and "budget" not in message, message)
        same([in_force(member.api, "max-fee") for member in (a, b)], ["0.07 FIL", "1 FIL"])
        a.arguments = [word for word in a.arguments if word not in ("--budget", "1FIL/1d")]
        a.restart()
        cluster.leader()
        same(policy_of(a), {"budget": "1FIL/1d"})
        same(in_force(a.api, "budget"), in_force(b.api, "budget"))

        for name, value, words in (("budget", "much", "AMOUNT/DURATION"), ("keep-free", "1GiB", "own configuration"),
                                   ("colour", "red", "no such setting"), ("warm-budget", "5FIL", "USDFC")):
            refused(a.api, "invalid-argument", "cluster", "policy", "set", name, value, words=[words])
        weir(a.api, "cluster", "policy", "set", "max-fee", "1FIL")
        weir(a.api, "cluster", "policy", "set", "warm-budget", "5USDFC")
        same(policy_of(a), {"budget": "1FIL/1d", "max-fee": "1FIL", "warm-budget": "5 USDFC"})
        eventually(lambda: not differences(a), "the end of the condition")


def a_single_node_follows_only_its_configuration(folder: pathlib.Path) -> None:
    with devnet_node(folder, "--catalog", "--budget", "1FIL/1d", "--auto-deposit") as (_, api, _watch):
        refused(api, "precondition", "cluster", "policy", "set", "budget", "2FIL/1d", words=["configuration"])
    with devnet_node(folder) as (_, api, _watch):
        same([in_force(api, "budget"), in_force(api, "auto-deposit")], ["1 FIL/2880epochs", "false"])  # only `none` lifts a cap


def every_member_requires_a_token_and_has_one(folder: pathlib.Path) -> None:
    def await_own_token(member: Member) -> list[str]:
        def accepted() -> list[str]:
            file = member.folder / "admin-token"
            words = ["--api", member.api.base, "--token", file.read_text().strip() if file.exists() else "none"]
            return words if run_weir("cluster", "peers", *words).returncode == 0 else []
        words = eventually(accepted, f"the token of {member.name}")
        same(answer(member.api, "GET", "/api/v1/wallets")[0], 401)
        return words

    (folder / "open.toml").write_text("require-token = false\n")
    with Cluster(folder, 1, chain=False) as cluster:
        a, b = cluster.members[0], cluster.add("--config", folder / "open.toml")
        weir(a.api, "cluster", "policy", "set", "require-token", "true")
        as_operator = await_own_token(a)
        await_own_token(b)
        c = cluster.node("c", first_start=["--join", weir(None, "cluster", "invite", *as_operator)[0]["token"]]).restart()
        await_own_token(c)
        weir(None, "cluster", "policy", "clear", "require-token", *as_operator)
        same(policy_of(a), {})

        proxied = cluster.node("d", "--tls-in-front", "--api-url", "https://weir.example.org/",
                               first_start=["--join", a.api.post("/api/v1/cluster/invitations")["token"]]).restart()
        on_server = await_own_token(proxied)
        (folder / "source").mkdir()
        (folder / "source/file").write_text("text")
        weir(None, "sync", folder / "source", "docs", *on_server)
        for words in (["collection", "share", "docs", "file"], ["dashboard"]):
            link = weir(None, *words, *on_server, json_lines=False)
            check(link.startswith("https://weir.example.org/") and "org//" not in link, link)


def a_start_that_fails_after_the_join_leaves_the_majority(folder: pathlib.Path) -> None:
    with Cluster(folder, 1, chain=False) as cluster:
        a, missing = cluster.members[0], folder / "missing.pem"
        b = cluster.node("b", "--rpc-cert", missing, "--rpc-key", missing, first_start=["--join", cluster.invite()])
        check_refused(b, "certificate")
        eventually(lambda: [(peer["voter"], peer["alive"]) for peer in a.peers()["items"]] == [(True, True), (False, False)],
                   "a member that is down and has no vote")
        a.api.upload("after", {"file": b"acknowledged by one member"})
        a.api.get("/ready/cluster")
        b.arguments = [word for word in b.arguments if word not in ("--rpc-cert", "--rpc-key", str(missing))]
        b.restart()
        eventually(lambda: all(peer["voter"] for peer in a.peers()["items"]), "the vote of the second member")


def init_sets_up_a_member(folder: pathlib.Path) -> None:
    with Cluster(folder, 1) as cluster:
        a, home = cluster.members[0], folder / "home"
        home.mkdir()
        (token := folder / "token").write_text(cluster.invite() + "\n")
        weir(a.api, "cluster", "policy", "set", "budget", "3FIL/30d")
        weir(a.api, "cluster", "policy", "set", "require-token", "true")
        words = ["init", "--network", "calibration", "--chain", cluster.devnet.addresses["rpc"], "--swarm", ANY_PORT, *FREE_PORTS]
        config = home / ".config/weir/config.toml"
        for wrong in (["--join", "weir_join_x"], ["--join-file", token, "--budget", "5USDFC"], ["--budget", "5USDFC"]):
            done = run_weir(*words, *wrong, env=home_in(home))
            check(done.returncode != 0 and not config.exists(), f"{done}")
        done = run_weir(*words, "--join-file", token, "--set", "notify-desktop=false", "--service", env=with_fake_systemd(home))
        check(done.returncode == 0 and "weir.service" in (home / "calls").read_text(), f"{done}")
        written = tomllib.loads(config.read_text())
        check({"keep-free", "min-free", "offload-early", "member-name", "swarm"} <= set(written), f"{written}")
        check(not {"budget", "require-token", "storage", "encrypt", "join", "join-file"} & set(written), f"{written}")

        cluster.others.append(b := Process("b", home / ".local/share/weir", ["node"], home_in(home)).start())
        check(b.wait_ready(), b.tail())
        same(answer(Api(b.addresses["api"]), "GET", "/api/v1/wallets")[0], 401)
        done = run_weir("cluster", "policy", env=home_in(home))
        check("3FIL/30d" in done.stdout, f"the owner's command does not find the token: {done}")


if __name__ == "__main__":
    run_tests([a_new_leader_follows_the_policy_and_its_changes, a_new_leader_deposits_what_arrives,
               a_recovery_brings_the_policy_back, only_the_command_changes_the_policy,
               a_single_node_follows_only_its_configuration, every_member_requires_a_token_and_has_one,
               a_start_that_fails_after_the_join_leaves_the_majority, init_sets_up_a_member])
