#!/usr/bin/env python3
"""Members that die at the cluster's crash points, or restart."""
import contextlib
import http.client
import json
import random

from support.cluster.fixture import Cluster, Member
from support.cluster.records import check_equal_records, write
from support.harness import CRASHED, Api, check, run_tests, weir
from support.ipfs.dags import raw_cid
from support.polling import eventually

QUICK = ("--metric-interval", "200ms")
DATA = random.Random(1).randbytes(1000)
CID = raw_cid(DATA)
PIN = f"/api/v1/cluster/pins/{CID}"


def crash_at(member: Member, point: str, method: str, path: str, body=None, *, headers=None) -> None:
    """Restarts the member with the crash point, sends the request that leads there, and restarts it again."""
    member.restart(WEIR_CRASH_AT=f"cluster.{point}")
    with contextlib.suppress(OSError, http.client.HTTPException):
        member.api.request(method, path, body, headers)
    check(member.wait_exit() == CRASHED, f"{member.name} did not reach {point}: {member.tail()}")
    member.restart()


def holders(member: Member) -> set[str]:
    return set(member.api.get(f"/api/v1/cluster/status/{CID}")["holders"])


def has_block(member: Member) -> bool:
    member.api.post("/api/v1/store/gc")
    store = member.api.get("/api/v1/store")
    return store["loose"]["blocks"] + store["packed"]["blocks"] > 0


def await_healthy(cluster: Cluster) -> None:
    eventually(lambda: all(m["state"] in ("healthy", "draining") for member in cluster.members
                           for m in member.api.get("/api/v1/cluster/health")["members"]), "healthy members")


def a_copy_survives_a_crash_at_each_step_of_its_move(folder):
    with Cluster(folder, 3, *QUICK, chain=False) as cluster:
        a, b, c = cluster.members
        a.api.request("POST", "/api/v1/blocks", DATA)
        weir(a.api, "cluster", "pin", "add", CID, "--replication", 1, "--member", "a", "--wait")
        for point, dying, source, target in (("replica_fetched", b, a, b), ("replica_releasing", b, b, c),
                                             ("replica_deleted", c, c, a)):
            dying.restart(WEIR_CRASH_AT=f"cluster.{point}")
            await_healthy(cluster)
            a.api.post("/api/v1/cluster/pins", {"cid": CID, "replication": 2, "members": [source.id, target.id]})
            if dying is source:
                eventually(lambda t=target: t.id in holders(a), "the second copy")
                a.api.post("/api/v1/cluster/pins", {"cid": CID, "replication": 1, "members": [target.id]})
            check(dying.wait_exit() == CRASHED, f"{dying.name} did not reach {point}: {dying.tail()}")
            dying.restart()
            await_healthy(cluster)
            weir(a.api, "cluster", "pin", "add", CID, "--replication", 1, "--member", target.id, "--wait")
            eventually(lambda s=source, t=target: holders(a) == {t.id} and not has_block(s), f"the move after {point}")
            check(has_block(target), f"the block was lost at {point}")

        b.restart(WEIR_CRASH_AT="cluster.reallocated")
        await_healthy(cluster)
        weir(c.api, "cluster", "transfer", b.id)  # the leader gives the pins of a draining master to another member
        with contextlib.suppress(OSError, http.client.HTTPException):
            b.api.post("/api/v1/cluster/peers/a/drain", {})
        check(b.wait_exit() == CRASHED, f"b did not reach reallocated: {b.tail()}")
        b.restart()
        check(weir(b.api, "cluster", "drain", "a", "--wait")[0]["remaining"] == 0, "a is not drained")
        check(not has_block(a) and (has_block(b) or has_block(c)), "the drain did not move the block")

        crash_at(b, "member_removed", "DELETE", "/api/v1/cluster/peers/a")
        check({m["name"] for m in b.peers()["items"]} == {"b", "c"}, f"the members are {b.peers()}")
        check(a.wait_exit() == 0 and not (a.folder / "cluster" / "raft").exists(), f"a has kept its Raft log: {a.tail()}")
        check(not a.try_start() and "was removed" in a.tail(), f"a removed node serves again: {a.tail()}")


def a_request_that_was_committed_before_a_crash_has_taken_effect(folder):
    with Cluster(folder, 1, "--cluster-api", "127.0.0.1:0", chain=False) as cluster:
        a = cluster.members[0]
        a.api.request("POST", "/api/v1/blocks", DATA)
        crash_at(a, "pinned", "POST", "/api/v1/cluster/pins", {"cid": CID})
        eventually(lambda: holders(a) == {a.id}, "the copy")
        for path in (f"/pins/{CID}", "/pins"):
            local = json.loads(Api(a.addresses["clusterApi"]).request("GET", f"{path}?local=true", raw=True))
            check(local["peer_map"][a.id]["status"] == "pinned", f"the local status is {local}")
        crash_at(a, "unpinned", "DELETE", PIN)
        eventually(lambda: not has_block(a), "the release")

        key = {"Idempotency-Key": "once"}
        crash_at(a, "key_claimed", "POST", "/api/v1/collections", {"name": "once"}, headers=key)
        made = [a.api.request("POST", "/api/v1/collections", {"name": "once"}, key) for _ in range(2)]
        check(made[0] == made[1], f"the retries were answered with {made}")

        crash_at(a, "invited", "POST", "/api/v1/cluster/invitations", {})
        b = cluster.add()
        crash_at(a, "draining", "POST", "/api/v1/cluster/peers/b/drain", {})
        check([m["id"] for m in a.peers()["items"] if m["draining"]] == [b.id], f"the members are {a.peers()}")


def the_digest_is_equal_after_a_member_restarted(folder):
    with Cluster(folder, 3, chain=False) as cluster:
        a, b, _ = cluster.members
        for name in ("first", "second"):
            a.api.upload(name, {"file": name.encode()})
        check(b.stop() == 0, b.tail())
        write(a, "while-b-was-down")
        b.restart().api.upload("third", {"file": b"third"})
        check_equal_records(cluster.members)
        head = cluster.sync()
        digests = {weir(member.api, "cluster", "digest", "--at", head)[0]["digest"] for member in cluster.members}
        check(len(digests) == 1, f"the digests are {digests}")


if __name__ == "__main__":
    run_tests([a_copy_survives_a_crash_at_each_step_of_its_move,
               a_request_that_was_committed_before_a_crash_has_taken_effect, the_digest_is_equal_after_a_member_restarted])
