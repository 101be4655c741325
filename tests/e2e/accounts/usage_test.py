#!/usr/bin/env python3
"""One account of usage for every way in, the limits of an owner, and what a deletion leaves."""
import contextlib
import pathlib
import resource
import urllib.error

from support.accounts.usage import LISTENERS, User, crash, fill, restart, stored_blocks, user_on_node
from support.accounts.users import As, create
from support.checks import refused, same
from support.clients.pinning_service import Service
from support.cluster.pins import cluster
from support.harness import check, run_tests, write_tree
from support.ipfs import ipld
from support.ipfs.dags import raw_path
from support.ipfs.swarm import swarm_node
from support.polling import eventually_strict
from support.servers.stubs import gateway
from support.values import MIB, data_of


def open_uploads_and_parts_reserve_the_quota(folder: pathlib.Path) -> None:
    with user_on_node(folder, quota=MIB) as (node, ann):
        first, second = ann.open_upload(), ann.open_upload()
        ann.api.request("PUT", f"/api/v1{first}/files/", data_of(1, 700_000))
        same(ann.used(), 700_000)
        refused(507, ann.api, "PUT", f"{second}/files/", data_of(2, 700_000))
        refused(507, ann.api, "POST", f"{second}/commit", {})
        ann.api.request("DELETE", f"/api/v1{first}")
        same((ann.used(), stored_blocks(node)), (0, 0))

        one, other = ann.begin("/bucket/one"), ann.begin("/bucket/other")
        same([ann.part("/bucket/one", one, data_of(seed, 700_000)) for seed in (3, 4)], [200, 200])  # it replaces itself
        restart(node)
        same((ann.used(), ann.part("/bucket/other", other, data_of(5, 700_000))), (700_000, 403))
        ann.api.post("/api/v1/collections/bucket/uploads/" + one + "/complete?path=one", {"parts": 1})
        same(ann.used(), 700_000)


def a_replacement_counts_its_difference(folder: pathlib.Path) -> None:
    with user_on_node(folder, quota=MIB) as (node, ann):
        for seed in (1, 2):
            ann.s3("PUT", "/bucket/dump", data_of(seed, 900_000)).expect(200)
        ann.s3("PUT", "/bucket/same", data_of(2, 900_000)).expect(200)
        ann.s3("PUT", "/bucket/other", data_of(3, 900_000)).expect(403, "QuotaExceeded")
        ann.s3("DELETE", "/bucket/same").expect(204)
        upload = ann.begin("/bucket/dump")
        same(ann.part("/bucket/dump", upload, data_of(4, 800_000)), 200)
        ann.api.post("/api/v1/collections/bucket/uploads/" + upload + "/complete?path=dump", {"parts": 1, "overwrite": True})
        same(ann.used(), 800_000)
        ann.s3("DELETE", "/bucket/dump").expect(204)

        old, new = (node.api.request("POST", "/api/v1/blocks?public=true", data_of(seed, 900_000))["cid"] for seed in (5, 6))
        ann.kubo("pin/add", old)
        ann.kubo.refused(500, "pin/update", old, new, unpin=False)
        ann.kubo("pin/update", old, new)
        same(ann.used(), 900_000)
        ann.kubo("pin/rm", new)

        service = Service(node)
        service.headers = {"Authorization": f"Bearer {ann.token}"}
        pin = service.finished(service("POST", body={"cid": old}, expect=202))
        same(service.finished(service("POST", body={"cid": new}, expect=202))["status"], "failed")
        same(service.finished(service("POST", "/" + pin["requestid"], {"cid": new}, expect=202))["status"], "pinned")
        same(ann.used(), 900_000)


def unpinned_blocks_count_until_they_are_pinned_or_collected(folder: pathlib.Path) -> None:
    with user_on_node(folder, quota=1_000_000) as (node, ann):
        roots = [ann.kubo("add", files={"f": data_of(seed, 100_000)}, cid_version=1)[0]["Hash"] for seed in range(10)]
        ann.kubo("add", files={"again": data_of(0, 100_000)}, cid_version=1)
        refused(507, ann.api, "POST", "/blocks", b"beyond")
        refused(404, node.api, "GET", "/blocks/" + ipld.text(ipld.block(ipld.RAW, b"beyond")[0]))
        ann.kubo("pin/rm", roots[0])
        same(ann.used(), 1_000_000)
        ann.kubo("repo/gc")
        same(ann.used(), 900_000)
        ann.api.request("POST", "/api/v1/blocks", data_of(10, 60_000))
        ann.s3("PUT", "/bucket/beside", data_of(11, 60_000)).expect(403, "QuotaExceeded")
        node.api.post("/api/v1/store/gc")
        same(ann.used(), 900_000)
        crash(node, "pin.before_claim", lambda: ann.kubo("add", files={"f": data_of(12, 1000)}, cid_version=1))
        eventually_strict(lambda: ann.used() == 901_000, "the pin counts")
        crash(node, "pin.before_unclaim", lambda: ann.kubo("pin/rm", roots[1]))
        eventually_strict(lambda: ann.used() == 801_000, "the pin no longer counts")


def commits_metadata_and_buckets_count_what_they_add(folder: pathlib.Path) -> None:
    with user_on_node(folder, quota=100_000) as (node, ann):
        for seed in range(3):
            ann.s3("PUT", f"/bucket/{seed}", data_of(seed, 30_000)).expect(200)
            ann.api.post("/api/v1/collections/bucket/commit")
        check(90_000 < ann.used() < 91_000, f"the commit makes it {ann.used()}")
        ann.s3("DELETE", "/bucket/0").expect(204)
        check(90_000 < ann.used() < 91_000, f"the commit still has the object, and it is {ann.used()}")
        ann.api.post("/api/v1/collections/bucket/commit")
        check(60_000 < ann.used() < 61_000, f"the next commit makes it {ann.used()}")
        statuses = [ann.s3("PUT", f"/bucket/empty{i}", b"", {"x-amz-meta-note": "x" * 8000}).status for i in range(6)]
        same(statuses, [200] * 5 + [403])

        bob = create(node.api, "bob", quota=100_000)
        taken = 0
        for name in "abcd":
            bob.post("/api/v1/buckets", {"name": name})
            with contextlib.suppress(urllib.error.HTTPError):
                bob.upload("same", {"": data_of(9, 75_000)}, bucket=name)
                taken += 1
        same((taken, node.api.get("/api/v1/users/bob")["usedBytes"]), (2, 75_000))


def busy_users_do_not_block_others(folder: pathlib.Path) -> None:
    with user_on_node(folder) as (node, ann):
        for user in (ann, User(node, "bob")):
            for _ in range(32):
                user.open_upload()
            refused(503, user.api, "POST", "/uploads", {"name": "one more"})
        for api in (node.api, create(node.api, "eve")):
            api.upload("other", {"": b"fits"})


def deleting_an_owner_or_a_bucket_leaves_nothing(folder: pathlib.Path) -> None:
    write_tree(folder / "source", {"file": data_of(1, 50_000)})
    with user_on_node(folder, "--devnet", "--reference-root", folder / "source", admin=True) as (node, ann):
        fill(ann, 2)
        ann.api.request("PUT", f"/api/v1{ann.open_upload()}/files/", data_of(4, 1000))
        node("--token", ann.token, "prep", "start", "--name", "set", "--path", folder / "source", "--deal-size", "256KiB", "--watch")
        ann.api.post("/api/v1/replications", {"datasetId": "set"})
        made = node.api.post("/api/v1/ffs/instances", {"name": "tenant"})
        tenant = As(node.api, made["token"])
        tenant.post("/api/v1/collections", {"name": "own"})
        upload = tenant.post("/api/v1/collections/own/uploads", {"path": "parts"})["id"]
        tenant.request("PUT", f"/api/v1/collections/own/uploads/{upload}/parts/1?path=parts", data_of(5, 1000))
        tenant.request("PUT", f"/api/v1/uploads/{tenant.post('/api/v1/uploads', {'name': 'open'})['id']}/files/", data_of(6, 1000))

        node.api.request("DELETE", "/api/v1/users/ann")
        node.api.request("DELETE", f"/api/v1/ffs/instances/{made['id']}")
        node.watch.wait_for(lambda e: e["kind"] == "user.deleted")
        same([item for name in ("datasets", "replications", "contents") for item in node.api.everything(f"/api/v1/{name}")], [])
        same(node.api.get("/api/v1/collections", owner=f"ffs/{made['id']}")["items"], [])
        eventually_strict(lambda: stored_blocks(node) == 0, "the blocks are gone")

        bob = User(node, "bob")
        bob.part("/bucket/parts", bob.begin("/bucket/parts"), data_of(7, 1000))
        bob.s3("DELETE", "/bucket").expect(204)
        eventually_strict(lambda: stored_blocks(node) == 0 and bob.used() == 0, "the parts are gone")


def a_deletion_continues_after_a_crash(folder: pathlib.Path) -> None:
    with swarm_node(folder / "node", *LISTENERS) as node:
        for number, point in enumerate(("user.before_unpinned", "user.deletion_step", "multipart.orphaned", "multipart.rows_deleted")):
            name = f"user{number}"
            user = User(node, name)
            fill(user, 2 * number)
            user.api.upload("diary", {"": data_of(100 + number, 1000)})
            crash(node, point, lambda name=name: node.api.request("DELETE", f"/api/v1/users/{name}"))
            eventually_strict(lambda: stored_blocks(node) == 0 and not node.api.get("/api/v1/users")["items"],
                              f"nothing is left after {point}")


def an_accepted_pin_waits_for_room_on_the_disk(folder: pathlib.Path) -> None:
    block = ipld.block(ipld.RAW, data_of(1, 900_000))
    with gateway({raw_path(block): block[1]}) as (url, asked), swarm_node(folder / "node", "--fetch-gateways", url) as node:
        pid = node.process.child.pid
        before = resource.prlimit(pid, resource.RLIMIT_FSIZE)
        resource.prlimit(pid, resource.RLIMIT_FSIZE, (500_000, before[1]))
        [fetch] = node("pin", "add", ipld.text(block[0]), "--fetch")
        eventually_strict(lambda: asked.count(raw_path(block)) > 1
                          or any(event["kind"] == "fetch.failed" for _, event in node.watch.events()),
                          "the fetch was tried again or has failed")
        resource.prlimit(pid, resource.RLIMIT_FSIZE, before)
        same(node.ended(fetch)["state"], "done")


def every_member_has_the_account(folder: pathlib.Path) -> None:
    with cluster(folder, 1) as c:
        [a] = c.members
        ann = create(a.api, "ann", quota=100_000)
        ann.upload("before the second member", {"": data_of(1, 40_000)})
        b = c.add()
        through_b = As(b.api, ann.token)
        through_b.post("/api/v1/pins", {"cid": through_b.request("POST", "/api/v1/blocks", data_of(2, 40_000))["cid"]})
        for member in (a, b):
            eventually_strict(lambda m=member: m.api.get("/api/v1/users/ann")["usedBytes"] == 80_000, "the member has the usage")
            refused(507, As(member.api, ann.token), "POST", "/blocks", data_of(3, 40_000))


if __name__ == "__main__":
    run_tests([open_uploads_and_parts_reserve_the_quota, a_replacement_counts_its_difference,
               unpinned_blocks_count_until_they_are_pinned_or_collected, commits_metadata_and_buckets_count_what_they_add,
               busy_users_do_not_block_others, deleting_an_owner_or_a_bucket_leaves_nothing, a_deletion_continues_after_a_crash,
               an_accepted_pin_waits_for_room_on_the_disk, every_member_has_the_account])
