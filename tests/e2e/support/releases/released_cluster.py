"""Records the folders of a cluster of three, and opens them again.

usage: PYTHONPATH=tests/e2e python3 -m support.releases.released_cluster ARCHIVE FOLDER

The members' records name each other's ports, so opening runs in a network namespace of its own, where they are free.
"""
import fcntl
import json
import pathlib
import socket
import struct
import sys
import tarfile

from support.cluster.fixture import Cluster
from support.harness import check, test_tree, weir
from support.node.faults import six_with_six
from support.polling import eventually
from support.releases import released_features

MEMBERS = "abc"
OPTIONS = ("--journal", "0d", "--metric-interval", "200ms")


def holders_of(api, cid):
    return api.get(f"/api/v1/cluster/status/{cid}")["holders"]


def fill_cluster(folder):
    """Returns the recording. The members are killed, so their newest entries are only in the logs."""
    with Cluster(folder, len(MEMBERS), *OPTIONS, *released_features.options(folder)) as cluster:
        cluster.fund()
        member = cluster.leader()
        known = released_features.fill_features(folder, member.addresses, member.api)
        known["pin"] = member.api.request("POST", "/api/v1/blocks", b"on every member")["cid"]
        weir(member.api, "cluster", "pin", "add", known["pin"], "--replication", len(MEMBERS), "--wait")
        known["member"] = member.name
        cluster.sync()
        cluster.devnet.stop()
    (folder / "cluster.json").write_text(json.dumps(known))
    return ["cluster.json", "devnet", *MEMBERS]


def check_cluster(folder):
    known = json.loads((folder / "cluster.json").read_text())
    with Cluster(folder, 0, *OPTIONS, *released_features.options(folder)) as cluster:
        cluster.members = [cluster.node(name).start() for name in MEMBERS]
        for member in cluster.members:
            check(member.await_start(), f"{member.name} ended: {member.tail()}")
        cluster.leader()
        cluster.sync()
        eventually(lambda: cluster.leader().api.get("/api/v1/cluster/digest")["featureLevel"] > 9, "the new feature level")
        first = next(member for member in cluster.members if member.name == known["member"])
        released_features.check_features(first.addresses, first.api, known)
        check(len(holders_of(first.api, known["pin"])) == len(MEMBERS), "the cluster's pin has lost a copy")
        cluster.leader().kill()
        api = cluster.leader().api
        released_features.check_credentials(api, known)
        weir(api, "bucket", "create", "new", "--count", "1")
        content = api.upload("new", test_tree("new", files=2, size=300), bucket="new")["id"]
        eventually(lambda: api.get(f"/api/v1/contents/{content}")["state"] == "active", "new deals")
        six_with_six(api, content)


def enable_loopback():
    set_interface_flags, up = 0x8914, 1
    with socket.socket() as control:
        fcntl.ioctl(control, set_interface_flags, struct.pack("16sH22x", b"lo", up))


if __name__ == "__main__":
    check(len(sys.argv) == 3, __doc__)
    enable_loopback()
    with tarfile.open(sys.argv[1]) as tar:
        tar.extractall(sys.argv[2])
    check_cluster(pathlib.Path(sys.argv[2]))
