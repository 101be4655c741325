#!/usr/bin/env python3
"""Reads from a member that is behind, or that does not lead."""
import http.client
import json
import signal

from support.clients.ffs_tenant import HOT, Tenant
from support.clients.s3 import S3
from support.cluster.fixture import Cluster
from support.harness import DEADLINE, check, run_tests, weir


class ResumingConnection(http.client.HTTPConnection):
    """Its request is in the socket of a stopped member before that member can apply anything."""

    def __init__(self, member, listener):
        super().__init__(member.addresses[listener].removeprefix("http://"), timeout=DEADLINE)
        self.member = member

    def getresponse(self):
        self.member.child.send_signal(signal.SIGCONT)
        return super().getresponse()


def ask(member, listener, method, path, headers):
    connection = ResumingConnection(member, listener)
    connection.request(method, path, headers=headers)
    response = connection.getresponse()
    return response.status, json.loads(response.read())


def other_systems_apis_see_the_writes_of_other_members(folder):
    with Cluster(folder, 3, "--s3", "127.0.0.1:0", "--kubo-api", "127.0.0.1:0", chain=False) as cluster:
        leader, (behind, _) = cluster.leader(), cluster.followers()
        key = weir(leader.api, "s3", "key", "new")[0]
        writer, reader = (S3(member.addresses["s3"], key["accessKey"], key["secretKey"]) for member in (leader, behind))
        reader.connection = ResumingConnection(behind, "s3")
        for number in range(3):
            behind.child.send_signal(signal.SIGSTOP)
            writer("PUT", f"/bucket{number}").expect(200)
            reader("PUT", f"/bucket{number}/key", b"data").expect(200)

            for listener, method, path in (("kuboApi", "POST", "/api/v0/pin/ls"), ("api", "GET", "/viewer")):
                behind.child.send_signal(signal.SIGSTOP)
                token = leader.api.post("/api/v1/users", {"name": f"{listener.lower()}{number}"})["token"]
                status, body = ask(behind, listener, method, path, {"Authorization": f"Bearer {token}"})
                check(status == 200, f"{path} does not know the new user: {status} {body}")


def a_follower_reads_from_an_external_hot_layer(folder):
    with Cluster(folder, 0) as cluster:
        kubo = cluster.node("kubo", "--kubo-api", "127.0.0.1:0").restart().addresses["kuboApi"]
        config = folder / "weir.toml"
        config.write_text(f"[hot-layers.kubo]\nkind = 'ipfs'\nurl = '{kubo}'\n[schedulers.far]\nhot = 'kubo'\n")
        leader, follower = cluster.add("--config", config), cluster.add("--config", config)
        made = leader.api.post("/api/v1/ffs/instances", {"name": "team", "scheduler": "far"})
        tenant, data = Tenant(leader.api, made=made), b"kept in Kubo" * 9000
        cid = tenant.stage(data)
        tenant.done(tenant.push(cid, HOT))
        check(tenant.cid(cid)["hot"]["layer"] == "kubo", "the hot layer does not have it")
        cluster.sync()
        check(Tenant(follower.api, made=made).data(cid) == data, "other bytes came back")


run_tests([other_systems_apis_see_the_writes_of_other_members, a_follower_reads_from_an_external_hot_layer])
