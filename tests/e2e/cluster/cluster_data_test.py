#!/usr/bin/env python3
"""Contents, pieces and deals in a cluster: copies, reads on any member, and failovers."""
import random

from support.cluster.contents import await_six_deals, content_of, pieces_of, upload
from support.cluster.fixture import Cluster
from support.harness import CRASHED, check, run_tests, same_trees, test_tree, weir, write_tree
from support.polling import eventually


def holders(member, cid):
    return set(weir(member.api, "cluster", "status", cid)[0]["holders"])


def check_readable(member, content, source, *options):
    copy = source.parent / f"copy-{len(list(source.parent.iterdir()))}"
    weir(member.api, "get", content["cid"], "-o", copy, *options)
    check(same_trees(source, copy), f"{member.name} returns other bytes")


def an_acknowledged_upload_outlives_its_member(folder):
    with Cluster(folder, 3, "--replication", 2, "--failure-grace", "2s", "--metric-interval", "200ms",
                 chain=False) as cluster:
        receiver = cluster.followers()[0]
        content, source = upload(receiver, folder, 1, bucket=False)
        first = holders(receiver, content["cid"])
        check(len(first) == 2 and receiver.id in first, f"at the acknowledgement the holders are {first}")
        cluster.sync()
        [other] = [member for member in cluster.members if member.id not in first]
        check_readable(other, content, source, "--from", "local")
        check(weir(other.api, "store", "check")[0]["whole"], "a member misses a content that it need not have")
        weir(other.api, "pin", "add", content["cid"])
        weir(other.api, "pin", "rm", content["cid"])

        receiver.kill()
        survivors = {member.id for member in cluster.running()}
        eventually(lambda: holders(other, content["cid"]) == survivors, "the repair")
        check_readable(other, content, source)
        receiver.restart()
        weir(other.api, "rm", content["id"])
        for member in cluster.members:
            eventually(lambda m=member: not list((m.folder / "blocks").rglob("*.data")), f"{member.name} to delete it")


def pieces_are_replicated_repaired_and_offloaded(folder):
    with Cluster(folder, 3, "--replication", 2) as cluster:
        uploader = cluster.add("--role", "api")
        cluster.fund()
        content, source = upload(uploader, folder, 2)
        await_six_deals(uploader, content)
        eventually(lambda: {m.id for m in cluster.members if pieces_of(m)} == holders(uploader, content["cid"])
                   and not list((uploader.folder / "blocks").rglob("*.data")), "pieces to replace the blocks")
        holding = [member for member in cluster.members if pieces_of(member)]
        check(len(holding) == 2 and uploader not in holding, f"the piece is on {[m.name for m in holding]}")
        check_readable(uploader, content, source, "--from", "local")

        [lost] = pieces_of(holding[0])
        holding[0].kill()
        lost.unlink()
        holding[0].restart()
        eventually(lambda: sum(len(pieces_of(m)) for m in cluster.members) == 2, "the piece to be copied again")
        check(content_of(uploader, content)["local"], "one lost file made the content remote")

        weir(uploader.api, "offload", content["cid"])
        eventually(lambda: not any(map(pieces_of, cluster.members)), "the piece files to go")
        for member in cluster.members:
            check_readable(member, content, source, "--from", "provider")
        weir(uploader.api, "restore", content["cid"])
        eventually(lambda: len(holders(uploader, content["cid"])) == 2, "two copies of the restored piece")


def outlast_dead_downloads(cluster, member, content):
    """A proposal can get out just before the crash, with the dead leader's URL. The next leader gives it up after one to six
    hours, but the devnet's clock does not run for a download."""
    steps = iter([20] * 50)

    def is_active():
        log = (cluster.folder / "devnet.log").read_text()
        dead = [deal for deal in member.api.get("/api/v1/deals", state="proposed")["items"] if deal["uuid"] in log]
        if dead and (epochs := next(steps, 0)):
            cluster.control.post("/devnet/advance", {"epochs": epochs})
        return content_of(member, content)["state"] == "active"
    cluster.leader(cluster.members[1:])
    eventually(is_active, "the replacement of deals with the dead leader's URL")


def deals_survive_the_leader_at(point):
    def test(folder):
        with Cluster(folder, 0) as cluster:
            leader = cluster.add(environment={"WEIR_CRASH_AT": point})
            cluster.add()
            receiver = cluster.add()
            check(cluster.leader() is leader, "the first member does not lead")
            cluster.fund()
            [first] = weir(receiver.api, "bucket", "create", "b", "--count", 2)
            (folder / "first").write_bytes(random.Random(3).randbytes(200_000))
            content = weir(receiver.api, "add", folder / "first", "--bucket", "b")[-1]
            weir(receiver.api, "bucket", "close", "b")
            check(leader.wait_exit() == CRASHED, f"the leader did not reach {point}")
            if point == "piece.after_record":  # only the dead leader has the piece, so the content is packed again
                again = eventually(lambda: {content_of(receiver, content).get("bucket")} - {first["id"], None, ""}, "a bucket")
                receiver.api.post(f"/api/v1/buckets/{again.pop()}/close")
            if point == "deal.sent":
                outlast_dead_downloads(cluster, receiver, content)
            await_six_deals(receiver, content)
            weir(receiver.api, "get", content["cid"], "-o", folder / "copy", "--from", "provider")
            check((folder / "copy").read_bytes() == (folder / "first").read_bytes(), "a provider has other bytes")
    test.__name__ = "deals_survive_the_leader_at_" + point.replace(".", "_")
    return test


def an_ffs_job_finishes_under_the_next_leader(folder):
    with Cluster(folder, 0, "--replication", 2) as cluster:
        leader = cluster.add(environment={"WEIR_CRASH_AT": "ffs.hot_done"})
        cluster.add()
        receiver = cluster.add()
        cluster.fund()
        instance = ["--instance", weir(receiver.api, "ffs", "create", "team")[0]["id"]]
        write_tree(folder / "tree", test_tree(4))
        cid = weir(receiver.api, "ffs", "stage", folder / "tree", *instance)[-1]["cid"]
        weir(receiver.api, "ffs", "push", cid, "--set", "cold.repFactor=2", *instance)
        check(leader.wait_exit() == CRASHED, "the leader did not reach the end of the hot step")
        eventually(lambda: weir(receiver.api, "ffs", "jobs", *instance)[0]["state"] == "done", "the job")
        deals = [deal["state"] for deal in receiver.api.everything("/api/v1/deals")]
        check(deals == ["active"] * 2, f"the deals are {deals}")


if __name__ == "__main__":
    run_tests([an_acknowledged_upload_outlives_its_member, pieces_are_replicated_repaired_and_offloaded,
               *map(deals_survive_the_leader_at, ["piece.after_record", "message.pushed", "deal.intended", "deal.sent",
                                                  "tracker.published"]),
               an_ffs_job_finishes_under_the_next_leader])
