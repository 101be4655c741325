#!/usr/bin/env python3
"""The leader's pin queue, when the blocks are on other members."""
import json
import random

from support.accounts.users import As, create
from support.cluster.fixture import Cluster
from support.harness import check, run_tests
from support.ipfs import ipld
from support.polling import eventually


def pin(user, cid):
    return json.loads(user.request("POST", "/pinning/pins", {"cid": cid}, raw=True))["requestid"]


def outcome(user, request):
    def finished():
        status = json.loads(user.request("GET", f"/pinning/pins/{request}", raw=True))["status"]
        return status in ("pinned", "failed") and status
    return eventually(finished, "the end of the pin")


def a_pin_takes_only_its_owners_blocks_from_a_follower(folder):
    with Cluster(folder, 2, "--replication", 1, "--ack-replicas", 1, "--fetch-timeout", 2, chain=False) as cluster:
        leader, [follower] = cluster.leader(), cluster.followers()
        alice, bob = create(follower.api, "alice"), create(follower.api, "bob")
        hers, his = ipld.block(ipld.RAW, b"block of alice"), ipld.block(ipld.RAW, b"block of bob")
        own, linking = ipld.directory({b"his": his}), ipld.directory({b"hers": hers, b"his": his})
        check(alice.request("POST", "/api/v1/blocks", hers[1])["cid"] == ipld.text(hers[0]), "the block has another CID")
        bob.request("POST", "/api/v1/blocks/car", ipld.car([own[0]], [own, linking, his]))
        uploaded = alice.upload("large", {"": random.Random(1).randbytes(3 << 20)})["cid"]

        for request in [pin(bob, cid) for cid in (ipld.text(hers[0]), ipld.text(linking[0]), uploaded)]:
            check(outcome(bob, request) == "failed", "a user pinned the blocks of another")
        for user, cid in ((alice, ipld.text(hers[0])), (bob, ipld.text(own[0])), (alice, uploaded)):
            check(outcome(user, pin(user, cid)) == "pinned", f"{cid} is not pinned")
        check(As(leader.api, bob.token).request("GET", f"/api/v1/blocks/{ipld.text(his[0])}", raw=True) == his[1], "other bytes")


if __name__ == "__main__":
    run_tests([a_pin_takes_only_its_owners_blocks_from_a_follower])
