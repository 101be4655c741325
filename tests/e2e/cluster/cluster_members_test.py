#!/usr/bin/env python3
"""Forming a cluster, losing members, and getting them back."""
import json
import shutil

from support.checks import problem_of
from support.cluster.fixture import Cluster
from support.cluster.records import check_refused, written
from support.harness import check, run_tests, weir
from support.polling import eventually


def write(member, name):
    return member.api.post("/api/v1/collections", {"name": name})


def journal(member, upto):
    return [t for t in member.api.get("/api/v1/events", **{"from": 0}, limit=500)["items"] if t["revision"] <= upto]


def a_folder_becomes_a_cluster_that_survives_its_leader(folder):
    with Cluster(folder, 0, chain=False) as cluster:
        alone = cluster.node("a").restart()
        write(alone, "before")
        check(problem_of(alone.peers)["code"] == "precondition", "a node that is alone has peers")
        alone.stop()
        a, b, c = cluster.add(), cluster.add("--member-tags", "rack=2"), cluster.add()
        peers = weir(c.api, "cluster", "peers")
        check([(p["id"], p["name"], p["voter"]) for p in peers] == [(m.id, m.name, True) for m in (a, b, c)], f"{peers}")
        check(peers[1]["tags"] == {"rack": "2"}, f"{peers}")
        for member in (a, b, c):
            write(member, member.name)
            check(member.name in written(member), "a member does not read its own write")

        first = cluster.leader()
        first.kill()
        write(cluster.followers()[0], "after")
        second = cluster.leader()
        second.kill()
        [last] = cluster.running()
        check(problem_of(lambda: write(last, "unsure"))["code"] in ("no-quorum", "outcome-unknown"), "a minority wrote")
        check(problem_of(lambda: write(last, "refused"))["code"] == "no-quorum", "a minority does not refuse")
        check({"before", "after"} <= written(last.restart()), "a minority does not serve what it holds")

        first.restart()
        second.restart()
        cluster.leader()
        write(first, "again")
        head = cluster.sync()
        for member in (a, b, c):
            check(written(member) - {"unsure"} == {"before", "a", "b", "c", "after", "again"}, f"{written(member)}")
            check(journal(member, head) == journal(a, head), f"the journal of {member.name} differs")
        for member in (a, b, c):
            check(member.stop() == 0, member.tail())


def joining_needs_a_fresh_invitation_and_a_new_folder(folder):
    with Cluster(folder, 1, chain=False) as cluster:
        token = weir(cluster.members[0].api, "cluster", "invite", json_lines=False).strip()
        wrong = token[:20] + ("A" if token[20] != "A" else "B") + token[21:]
        check_refused(cluster.node("wrong", "--join", wrong), "unknown or has expired")
        check_refused(cluster.node("cut", "--join", token[:30]), "malformed")
        cluster.node("used").restart().stop()
        check_refused(cluster.node("used", "--join", token), "already has data")
        check_refused(cluster.node("own-chain", "--join", token, "--devnet"), "a chain of its own")
        other = cluster.node("devnet", "--devnet").restart()
        check_refused(cluster.node("chain", "--join", token, "--chain", other.addresses["rpc"]), "another chain")
        for flag in ("--gateway", "--rpc"):
            check_refused(cluster.node("wrong", "--join", token, flag, other.addresses["capnp"]), "already listening")
            check(len(cluster.members[0].peers()["items"]) == 1, "a node that cannot start has joined")

        (folder / "token").write_text(token + "\n")
        joiner = cluster.node("wrong", "--join-file", folder / "token").restart()
        check(len(joiner.peers()["items"]) == 2, "the refusals have used up the invitation")
        check_refused(cluster.node("second", "--join", token), "already used")
        check(len(joiner.restart().peers()["items"]) == 2, "the same command line does not start it again")
        check(all(token not in log.read_text() for log in folder.glob("*.log")), "the token is in a log")


def members_are_transferred_removed_and_replaced(folder):
    with Cluster(folder, 3, chain=False) as cluster:
        a, b, c = cluster.members
        check(weir(c.api, "cluster", "transfer", "b")[0]["leader"] == b.id, "the transfer has failed")
        check(weir(a.api, "cluster", "drain", "b")[0]["draining"], "it does not drain")
        weir(a.api, "cluster", "remove", "b")
        cluster.leader([a, c])
        write(c, "without-b")
        check(b.wait_exit() == 0 and "was removed from its cluster" in b.tail(), f"b does not say why it stops: {b.tail()}")
        check_refused(b, "was removed from its cluster")

        c.stop()
        shutil.rmtree(c.folder / "records")
        check("without-b" in written(c.restart()), "a member does not copy the records that it has lost")
        c.stop()
        shutil.rmtree(c.folder / "cluster" / "raft")
        check_refused(c, "Raft log of this member is missing")


def the_only_copy_is_drained_before_its_member_is_removed(folder):
    with Cluster(folder, 2, "--replication", "1", "--metric-interval", "200ms", chain=False) as cluster:
        a, b = cluster.members
        cid = b.api.upload("data", {"file": b"only here" * 1000})["cid"]
        [holder] = weir(a.api, "cluster", "status", cid)[0]["holders"]
        leaving, staying = (a, b) if holder == a.id else (b, a)
        refusal = problem_of(lambda: staying.api.request("DELETE", f"/api/v1/cluster/peers/{holder}"))
        check("only copy" in refusal["detail"], f"{refusal}")
        check(weir(staying.api, "cluster", "drain", holder, "--wait")[0]["remaining"] == 0, "it is not empty")
        weir(staying.api, "cluster", "remove", holder)
        leaving.kill()
        check(weir(staying.api, "cat", f"{cid}/file", json_lines=False) == "only here" * 1000, "the content is lost")
        write(staying, "alone")


def a_survivor_is_recovered_and_exported(folder):
    with Cluster(folder, 3) as cluster:
        address = cluster.fund()
        write(cluster.leader(), "kept")
        cluster.sync()
        survivor = cluster.followers()[0]
        for member in cluster.members:
            member.kill()
        weir(None, "cluster", "recover-majority", "--data", survivor.folder, expect=2)
        [report] = weir(None, "cluster", "recover-majority", "--data", survivor.folder, "--yes")
        check(len(report["removed"]) == 2, f"{report}")

        def check_pauses_then_pays(member):
            check(member.peers()["paymentsPaused"] and "kept" in written(member), "the state is not back")
            payment = (f"/api/v1/wallets/{address}/send", {"to": address, "amount": "1FIL"})
            eventually(lambda: member.api.get("/api/v1/node")["chain"]["connected"], "the chain")
            check("paused" in problem_of(lambda: member.api.post(*payment))["detail"], "it pays")
            weir(member.api, "resume")
            member.api.post(*payment)

        check_pauses_then_pays(survivor.restart())
        cluster.add(name="d")
        survivor.stop()
        export = folder / "state.weir"
        weir(None, "cluster", "export", export, "--data", survivor.folder)
        (folder / "cut.weir").write_bytes(export.read_bytes()[:-1])
        weir(None, "cluster", "import", folder / "cut.weir", "--data", folder / "imported", expect=1)
        weir(None, "cluster", "import", export, "--data", survivor.folder, expect=1)
        weir(None, "cluster", "import", export, "--data", folder / "imported")
        imported = cluster.node("imported").restart()
        check([p["name"] for p in imported.peers()["items"]] == ["imported"], json.dumps(imported.peers()))
        check_pauses_then_pays(imported)


run_tests([a_folder_becomes_a_cluster_that_survives_its_leader, joining_needs_a_fresh_invitation_and_a_new_folder,
           members_are_transferred_removed_and_replaced, the_only_copy_is_drained_before_its_member_is_removed,
           a_survivor_is_recovered_and_exported])
