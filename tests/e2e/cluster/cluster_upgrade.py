#!/usr/bin/env python3
"""Upgrades a cluster of the previous release, one member at a time and under load. Usage: cluster_upgrade.py OLD_WEIR"""
import itertools
import sys
import threading
import urllib.error

from support import harness
from support.accounts.users import create
from support.cluster.contents import await_six_deals, upload
from support.cluster.fixture import Cluster
from support.cluster.records import check_equal_records, check_refused, write, written
from support.harness import WEIR, Failure, check, run_tests, weir
from support.polling import eventually

OLD = sys.argv.pop(1)
OLD_LEVEL, LEVEL = 9, 10
# The harness remembers one API description for each address, and here the program behind an address changes.
harness.not_as_described = lambda *_: None


class Load:
    """Writes and uploads through every member that is up, and remembers what was acknowledged."""

    def __init__(self, members):
        self.names, self.files, self.errors = set(), {}, []
        self.counts = {member.name: 0 for member in members}
        self.stopped = threading.Event()
        self.threads = [threading.Thread(target=self.run, args=[member], daemon=True) for member in members]
        for thread in self.threads:
            thread.start()

    def run(self, member):
        for number in itertools.count():
            name = f"{member.name}-{number}"
            try:
                self.names.add(member.api.post("/api/v1/collections", {"name": name})["name"])
                self.files[member.api.upload(name, {"file": name.encode() * 100})["cid"]] = name * 100
                self.counts[member.name] += 1
            except urllib.error.HTTPError as refusal:
                self.errors.append(refusal.read().decode())
            except OSError as failure:  # the member is being restarted
                self.errors.append(repr(failure))
            if self.stopped.wait(0.05):
                return

    def wait_for_progress(self):
        before = dict(self.counts)
        try:
            eventually(lambda: all(self.counts[name] >= count + 3 for name, count in before.items()), "writes")
        except Failure as failure:
            raise Failure(f"no progress from {before} to {self.counts}: {self.errors[-3:]}") from failure

    def stop(self):
        self.stopped.set()
        for thread in self.threads:
            thread.join()


def old_node(cluster, name, *first_start):
    node = cluster.node(name, first_start=first_start)
    node.arguments[0] = OLD
    return node


def upgrade(member):
    check(member.stop() == 0, member.tail())
    member.arguments[0] = str(WEIR)
    member.restart()


def level(member):
    return member.api.get("/api/v1/cluster/digest")["featureLevel"]


def a_cluster_is_upgraded_one_member_at_a_time(folder):
    with Cluster(folder, 0) as cluster:
        for name in "abc":
            first_start = ["--join", cluster.invite()] if cluster.members else ["--cluster"]
            cluster.members.append(old_node(cluster, name, *first_start).restart())
        a, b, c = cluster.members
        cluster.fund()
        load = Load(cluster.members)
        load.wait_for_progress()
        for upgraded in (a, b):
            upgrade(upgraded)
            for leader in (c, upgraded):  # each version leads the other
                weir(upgraded.api, "cluster", "transfer", leader.id)
                load.wait_for_progress()
            check(level(upgraded) == OLD_LEVEL, "the level has risen with an old member")
        create(a.api, "ann", admin=True, password="correct horse").post("/api/v1/s3/keys", {})
        grant = f"/api/v1/collections/{a.api.post('/api/v1/collections', {'name': 'common'})['id']}/grants/ann"
        a.api.request("PUT", grant, {"access": "read"})

        # An old member joins a new leader, and a new one an old leader.
        cluster.members.append(old_node(cluster, "d", "--join", cluster.invite()).restart())
        weir(a.api, "cluster", "transfer", c.id)
        cluster.add()
        load.wait_for_progress()
        upgrade(c)
        load.wait_for_progress()
        check(level(c) == OLD_LEVEL, "the level has risen with an old member")
        upgrade(cluster.members[3])
        eventually(lambda: all(level(member) == LEVEL for member in cluster.members), "the new level")
        load.wait_for_progress()
        load.stop()

        check_refused(old_node(cluster, "late", "--join", cluster.invite()), "Upgrade this node")
        write(a, "end")
        check_equal_records(cluster.members)
        check(load.names <= written(a), f"acknowledged writes are lost: {load.names - written(a)}")
        for cid, text in load.files.items():
            check(weir(a.api, "cat", f"{cid}/file", json_lines=False) == text, f"{cid} is damaged")
        for member in cluster.members:
            log = member.log.read_text()
            check("cannot be decoded" not in log and "newer version" not in log and "differ" not in log, member.tail())


def new_dataset(member, name):
    source = member.folder.parent / "sources" / name
    harness.write_tree(source, {"file": name.encode() * 100})
    return member.api.post("/api/v1/datasets", {"name": name, "path": str(source)})["id"]


def forward_operations(follower, name, content):
    dataset = new_dataset(follower, name)
    made = follower.api.post("/api/v1/replications", {"datasetId": dataset, "minReplicas": 2, "maxPending": 7})
    check((made["datasetId"], made["minReplicas"], made["maxPending"]) == (dataset, 2, 7), f"the replication is {made}")
    offloaded = follower.api.post(f"/api/v1/contents/{content['id']}/offload", {"force": True})
    check(offloaded["cid"] == content["cid"] and not offloaded["local"], f"the content is {offloaded}")
    estimate = follower.api.get("/api/v1/estimate", size=1000, storage="warm")
    account = follower.api.get("/api/v1/warm", refresh="true")
    check(int(estimate["warm"]["rent"]) > int(account["setPrice"]) > 0, f"{estimate} {account}")


def members_of_both_versions_forward_requests_to_each_other(folder):
    (folder / "sources").mkdir()
    with Cluster(folder, 0, "--reference-root", folder / "sources") as cluster:
        old = old_node(cluster, "a", "--cluster").restart()
        cluster.members.append(old)
        new = cluster.add()
        cluster.fund()
        content, _ = upload(new, folder, 1)
        await_six_deals(new, content)
        forward_operations(new, "to-old", content)
        weir(new.api, "cluster", "transfer", new.id)
        forward_operations(old, "to-new", content)

        upgrade(old)
        eventually(lambda: level(old) == level(new) == LEVEL, "the new level")
        forward_operations(cluster.followers()[0], "upgraded", content)


def a_setting_that_the_old_version_cannot_store_waits_for_the_upgrade(folder):
    with Cluster(folder, 0) as cluster:
        old = old_node(cluster, "a", "--cluster").restart()
        cluster.members.append(old)
        new = cluster.add("--no-catalog")
        eventually(lambda: "needs a feature" in new.log.read_text(), "the refusal")
        write(new, "mixed")
        watch = harness.Watch()
        watch.attach(new.api)
        upgrade(old)
        eventually(lambda: any(event["kind"] == "archive.changed" and event["subject"] == "catalog" for _, event in watch.events()),
                   "the stored setting")
        watch.close()


run_tests([members_of_both_versions_forward_requests_to_each_other, a_setting_that_the_old_version_cannot_store_waits_for_the_upgrade,
           a_cluster_is_upgraded_one_member_at_a_time])
