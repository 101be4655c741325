#!/usr/bin/env python3
"""Upgrades a cluster of the previous release, one member at a time and under load. Usage: cluster_upgrade.py OLD_WEIR"""
import itertools
import sys
import threading
import urllib.error

from support import harness
from support.accounts.users import create
from support.checks import problem_of
from support.cluster.contents import await_six_deals, upload
from support.cluster.fixture import Cluster
from support.cluster.records import check_equal_records, check_refused, write, written
from support.harness import WEIR, Failure, check, run_tests, weir
from support.polling import eventually
from support.recovery.steps import advance_to

OLD = sys.argv.pop(1)
LEVEL = 9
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
    try:
        return member.api.get("/api/v1/cluster/digest")["featureLevel"]
    except urllib.error.HTTPError as refusal:
        if refusal.code == 404 and member.arguments[0] == OLD:  # version 0.2 lacks the route
            return 1
        raise


def a_cluster_is_upgraded_one_member_at_a_time(folder):
    with Cluster(folder, 0) as cluster:
        for name in "abc":
            first_start = ["--join", cluster.invite()] if cluster.members else ["--cluster"]
            cluster.members.append(old_node(cluster, name, *first_start).restart())
        a, b, c = cluster.members
        cluster.fund()
        old_level = level(a)
        load = Load(cluster.members)
        load.wait_for_progress()
        for upgraded in (a, b):
            upgrade(upgraded)
            for leader in (c, upgraded):  # each version leads the other
                weir(upgraded.api, "cluster", "transfer", leader.id)
                load.wait_for_progress()
            check(level(upgraded) == old_level, "the level has risen with an old member")
        create(a.api, "ann", admin=True, password="correct horse").post("/api/v1/s3/keys", {})
        grant = f"/api/v1/collections/{a.api.post('/api/v1/collections', {'name': 'common'})['id']}/grants/ann"
        check(problem_of(lambda: a.api.request("PUT", grant, {"access": "read"}))["code"] == "no-quorum", "an old member got a grant")

        # An old member joins a new leader, and a new one an old leader.
        cluster.members.append(old_node(cluster, "d", "--join", cluster.invite()).restart())
        weir(a.api, "cluster", "transfer", c.id)
        cluster.add()
        load.wait_for_progress()
        upgrade(c)
        load.wait_for_progress()
        check(level(c) == old_level, "the level has risen with an old member")
        upgrade(cluster.members[3])
        eventually(lambda: all(level(member) == LEVEL for member in cluster.members), "the new level")
        load.wait_for_progress()
        load.stop()
        b.api.request("PUT", grant, {"access": "read"})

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


def forward_changed_operations(follower, name, content):
    """The request or the response of each has more fields than in the old version."""
    dataset = new_dataset(follower, name)
    made = follower.api.post("/api/v1/replications", {"datasetId": dataset, "minReplicas": 2, "maxPending": 7})
    check((made["datasetId"], made["minReplicas"], made["maxPending"]) == (dataset, 2, 7), f"the replication is {made}")
    offloaded = follower.api.post(f"/api/v1/contents/{content['id']}/offload", {"force": True})
    check(offloaded["cid"] == content["cid"] and not offloaded["local"], f"the content is {offloaded}")
    if level(follower) > 1:
        estimate = follower.api.get("/api/v1/estimate", size=1000, storage="warm")
        account = follower.api.get("/api/v1/warm", refresh="true")
        check(int(estimate["warm"]["rent"]) > int(account["setPrice"]) > 0, f"{estimate} {account}")


def check_encryption_is_refused(member, content):
    """A choice that an old member would not see must not be dropped, however deep in the request it is."""
    on, instance = {"encryption": "on"}, member.api.post("/api/v1/ffs/instances", {})["id"]
    requests = [("POST", path, {"name": "secret", **on}) for path in ("uploads", "buckets", "collections")]
    requests.append(("PUT", f"ffs/instances/{instance}/cids/{content['cid']}", {"config": {"cold": on}}))
    for verb, path, body in requests:
        refusal = problem_of(lambda verb=verb, path=path, body=body: member.api.request(verb, f"/api/v1/{path}", body))
        check("Upgrade all members" in refusal["detail"], f"the refusal of {path} is {refusal}")
    check(member.api.post("/api/v1/buckets", {"name": instance})["encryption"] == "inherit", "a plain bucket is refused")


def check_versions_are_refused(member):
    """An old member would delete a replaced file, and would not see a lock."""
    member.api.post("/api/v1/collections", {"name": "plain", "versions": False})
    for settings in ({"versions": True}, {"objectLock": True}, {"copies": 2}):
        refusal = problem_of(lambda settings=settings: member.api.request("PATCH", "/api/v1/collections/plain", settings))
        check("Upgrade all members" in refusal["detail"], f"the refusal of {settings} is {refusal}")
    for body in (b"first", b"second"):
        member.api.request("PUT", "/api/v1/collections/plain/data?path=a&overwrite=1&mode=420", body)
    member.api.request("DELETE", "/api/v1/collections/plain?force=1")


def check_level_1_refusals(member, content, dataset):
    for path, body in (("replications", {"datasetId": dataset, "maxDeals": 1}), ("invitations", {})):
        refusal = problem_of(lambda path=path, body=body: member.api.post(f"/api/v1/{path}", body))
        check("Upgrade all members" in refusal["detail"], f"the refusal of {path} is {refusal}")
    check_encryption_is_refused(member, content)
    check_versions_are_refused(member)


def check_level_2_retention(member):
    """An old member would prune by minutes."""
    member.api.post("/api/v1/collections", {"name": "kept", "keepWithin": "30d"})
    refusal = problem_of(lambda: member.api.request("PATCH", "/api/v1/collections/kept", {"keepWithin": "6min"}))
    check("Upgrade all members" in refusal["detail"], f"the refusal is {refusal}")
    for body in (b"first", b"second"):
        member.api.request("PUT", "/api/v1/collections/kept/data?path=a&overwrite=1", body)


def newer_requests(old_level, dataset):
    """An old member would ignore these limits and rights, and could not run the job."""
    requests = ((5, "POST", "users", {"name": "limited", "maxCopies": 2}), (5, "POST", "tokens", {"name": "backup", "appendOnly": True}),
                (5, "POST", "s3/keys", {"appendOnly": True}), (6, "POST", "s3/keys", {"appendOnly": True, "allowLocks": True}),
                (6, "PUT", "queue/jobs/nightly", {"kind": "rescan", "source": dataset}),
                (7, "PUT", "queue/jobs/mirror", {"kind": "folder", "source": "/absent", "target": "mirror", "delete": True,
                                                 "deleteExcluded": True}))
    return [(verb, f"/api/v1/{path}", body) for needed, verb, path, body in requests if needed > old_level]


def check_requests_are_refused(member, requests):
    for request in requests:
        refusal = problem_of(lambda request=request: member.api.request(*request))
        check("Upgrade all members" in refusal["detail"], f"the refusal of {request} is {refusal}")


def members_of_both_versions_forward_requests_to_each_other(folder):
    (folder / "sources").mkdir()
    with Cluster(folder, 0, "--reference-root", folder / "sources") as cluster:
        old = old_node(cluster, "a", "--cluster").restart()
        cluster.members.append(old)
        new = cluster.add()
        cluster.fund()
        content, _ = upload(new, folder, 1)
        await_six_deals(new, content)
        forward_changed_operations(new, "to-old", content)
        dataset = new_dataset(new, "limited")
        refused = newer_requests(level(new), dataset)
        check_requests_are_refused(new, refused)
        new.api.post("/api/v1/users", {"name": "unlimited"})
        new.api.post("/api/v1/s3/keys")
        if level(new) == 1:
            check_level_1_refusals(new, content, dataset)
        elif level(new) == 2:
            check_level_2_retention(new)
            eventually(lambda: len(old.api.get("/api/v1/collections/kept/versions", path="a", exact=1)["items"]) == 2, "the versions")
        weir(new.api, "cluster", "transfer", new.id)
        forward_changed_operations(old, "to-new", content)
        check_requests_are_refused(new, refused)
        if level(new) == 1:
            check_encryption_is_refused(new, content)

        upgrade(old)
        eventually(lambda: level(old) == level(new) == LEVEL, "the new level")
        follower = cluster.followers()[0]
        made = follower.api.post("/api/v1/replications", {"datasetId": dataset, "maxDeals": 1})
        check(made["maxDeals"] == 1, f"the replication is {made}")
        check(follower.api.post("/api/v1/invitations", {})["code"], "there is no invitation")
        for request in refused:
            follower.api.request(*request)


def a_risk_waits_for_the_upgrade_without_an_error(folder):
    with Cluster(folder, 0) as cluster:
        old = old_node(cluster, "a", "--cluster").restart()
        cluster.members.append(old)
        new = cluster.add()
        cluster.fund()
        weir(new.api, "cluster", "transfer", new.id)
        content, _ = upload(new, folder, 1)
        await_six_deals(new, content)
        end = min(deal["end"] for deal in new.api.everything("/api/v1/deals", state="active"))
        for provider in cluster.control.get("/devnet/providers"):
            cluster.control.post(f"/devnet/providers/{provider['id']}", {"offline": "on"})
        advance_to(cluster, end - 2880)
        eventually(lambda: new.api.get(f"/api/v1/contents/{content['id']}")["verdict"] == "at-risk", "the verdict")
        check("needs a feature" not in new.log.read_text(), new.tail())

        def is_alerted():
            cluster.control.post("/devnet/advance", {"epochs": 1})
            return any(event["kind"] == "risk.raised" for _, event in watch.events())
        upgrade(old)
        watch = harness.Watch()
        watch.attach(new.api)
        eventually(is_alerted, "the alert")
        watch.close()


def an_upgrade_stores_the_strictest_limits(folder):
    with Cluster(folder, 0, chain=False) as cluster:
        for name, options in (("a", ["--budget", "9FIL/30d", "--max-fee", "1FIL"]), ("b", ["--budget", "5FIL/30d"]), ("c", [])):
            node = old_node(cluster, name, *(["--join", cluster.invite()] if cluster.members else ["--cluster"]))
            node.arguments += options
            cluster.members.append(node.restart())
        a, b, c = cluster.members
        if level(a) >= 8:
            raise harness.Skipped("the old version has a policy already")
        for member in (a, c):
            upgrade(member)
        check(not a.api.get("/api/v1/cluster/policy")["stored"], "the policy is stored without the values of an old member")
        upgrade(b)
        eventually(lambda: c.api.get("/api/v1/cluster/policy")["stored"], "the policy")
        found = {item["name"]: (item["value"], [own["member"] for own in item["overrides"]])
                 for item in c.api.get("/api/v1/cluster/policy")["items"] if item["value"]}
        check(found == {"budget": ("5FIL/30d", ["a"]), "max-fee": ("1FIL", [])}, f"{found}")


run_tests([an_upgrade_stores_the_strictest_limits, members_of_both_versions_forward_requests_to_each_other,
           a_risk_waits_for_the_upgrade_without_an_error,
           a_cluster_is_upgraded_one_member_at_a_time])
