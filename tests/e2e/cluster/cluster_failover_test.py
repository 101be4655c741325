#!/usr/bin/env python3
"""The leader-only actors in a cluster: forwarding, shared keys, and what a new leader continues."""
import collections
import signal

from support.checks import problem_of
from support.clients.estuary import Estuary
from support.clients.ffs_tenant import HOT, Tenant
from support.cluster.fixture import Cluster
from support.harness import Api, Watch, check, run_tests, test_tree, weir
from support.polling import eventually
from support.servers.webhook_receiver import Receiver


def payments_and_keys_continue_on_a_new_leader(folder):
    with Cluster(folder, 3) as cluster:
        first, (one, other) = cluster.leader(), cluster.followers()
        own = cluster.fund()
        target = one.api.post("/api/v1/wallets", {"name": "target"})["addr"]
        key = one.api.post("/api/v1/name-keys", {"label": "site"})["name"]
        watch = Watch()
        watch.attach(first.api)

        def pay(member, idempotency_key, amount="1FIL"):
            return member.api.request("POST", f"/api/v1/wallets/{own}/send", {"to": target, "amount": amount},
                                      {"Idempotency-Key": idempotency_key})

        paid = pay(one, "rent")
        check(pay(other, "rent") == paid, "another member does not repeat the response")
        check("another request" in problem_of(lambda: pay(first, "rent", "2FIL"))["detail"], "a key serves two requests")
        first.kill()
        watch.attach(one.api)
        check(pay(other, "rent") == paid, "the response is lost with the leader")
        pay(one, "second")
        eventually(lambda: other.api.get(f"/api/v1/wallets/{target}")["balance"] == str(2 * 10**18), "both payments")
        third = other.api.post("/api/v1/wallets", {"name": "third"})["addr"]
        check(third not in (own, target), "the new leader derives a key again")
        for member in (one, other):
            [published] = weir(member.api, "name", "publish", "/ipfs/bafkqaaa", "--key", "site")
            check(published["name"] == key, f"{published}")

        watch.wait_for(lambda event: event["kind"] == "name.published")
        watch.check_gapless(other.api)
        watch.close()
        check(sum(event["kind"] == "message.intended" for _, event in watch.events()) == 2, "a payment was made twice")
        secret = one.api.post(f"/api/v1/wallets/{own}/export", {"yes": True})
        files = [path for member in cluster.members for path in member.folder.rglob("*") if path.is_file()]
        key_bytes = (one.folder / "ipns" / f"{key}.key").read_bytes()
        check(secret and [path.parent.name for path in files if key_bytes in path.read_bytes()] == ["ipns"] * 3,
              "a private key is in a log or a record")


def deals_are_not_duplicated_by_a_paused_leader(folder):
    with Cluster(folder, 3) as cluster:
        cluster.fund()
        first, (one, other) = cluster.leader(), cluster.followers()
        watch = Watch()
        watch.attach(one.api)
        content = first.api.upload("data", test_tree(1))
        bucket = eventually(lambda: one.api.get(f"/api/v1/contents/{content['id']}")["bucket"], "a bucket")
        one.api.post(f"/api/v1/buckets/{bucket}/close", {"allowPadding": True})
        watch.wait_for(lambda event: event["kind"] == "deal.intended")
        first.child.send_signal(signal.SIGSTOP)
        cluster.leader([one, other])
        first.child.send_signal(signal.SIGCONT)

        def states():
            return collections.Counter(deal["state"] for deal in other.api.everything("/api/v1/deals"))
        eventually(lambda: states()["active"] >= 6, "six active deals")
        check(states() == {"active": 6}, f"{states()}")
        watch.close()


def jobs_and_webhooks_continue_on_a_new_leader(folder):
    receiver = Receiver()
    with Cluster(folder, 3, "--private-webhooks", chain=False) as cluster:
        first, (one, other) = cluster.leader(), cluster.followers()
        tenant = Tenant(one.api)
        tenant.call("POST", f"{tenant.base}/webhooks", {"url": receiver.url, "events": ["job.done"]})
        receiver.status = 503
        cid = Tenant(first.api, made=tenant.made).stage(b"kept hot" * 500)
        job = tenant.push(cid, HOT)
        check(tenant.job(job)["cid"] == cid, "a follower does not read what it has forwarded")
        tenant.done(job)
        _, refused, _ = receiver.next()
        first.kill()
        receiver.status = 200
        head, _, _ = receiver.until("job.done")[-1]
        check(head["webhook-id"] == refused["webhook-id"], "the new leader sends another delivery")
        second = cluster.leader()
        forwarding = Tenant((other if second is one else one).api, made=tenant.made)
        forwarding.done(forwarding.push(Tenant(second.api, made=tenant.made).stage(b"later" * 500), HOT))
        receiver.until("job.done")


def a_deleted_instance_is_erased_on_every_member(folder):
    with Cluster(folder, 3, chain=False) as cluster:
        leader, (_, absent) = cluster.leader(), cluster.followers()
        tenant = Tenant(leader.api, "forget-this-name")
        tenant.api.request("POST", f"{tenant.base}/webhooks", {"url": "https://example.com/forget-this-url"}, tenant.head)
        cluster.sync()
        absent.kill()
        leader.api.request("DELETE", f"/api/v1/ffs/instances/{tenant.made['id']}")

        def is_erased(member):
            return not any(b"forget-this" in path.read_bytes() for path in (member.folder / "records/journal").iterdir())
        eventually(lambda: is_erased(leader), "the leader's erasure")
        joiner = cluster.add()
        for member in (absent.restart(), *cluster.members):
            eventually(lambda m=member: is_erased(m), f"the erasure by {member.name}")
        Tenant(joiner.api, "next")
        cluster.sync()
        check(all(len(member.api.get("/api/v1/ffs/instances")["items"]) == 1 for member in cluster.members), "they differ")


def a_follower_fetches_foreign_blocks_and_answers_estuary(folder):
    with Cluster(folder, 2, "--kubo-api", "127.0.0.1:0") as cluster:
        address, [follower] = cluster.fund(), cluster.followers()
        outside = cluster.node("outside", "--share", "all").restart()
        cid = outside.api.upload("file", {"": b"a foreign block"})["cid"]
        weir(follower.api, "swarm", "connect", outside.addresses["swarm"][0])
        block = Api(follower.addresses["kuboApi"]).request("POST", f"/api/v0/block/get?arg={cid}", raw=True)
        check(b"a foreign block" in block, f"{block}")

        admin = Estuary(follower.api.base, follower.api.post("/api/v1/users", {"name": "ada", "admin": True})["token"])
        shuttles = {shuttle["handle"]: shuttle["addrInfo"]["ID"] for shuttle in admin("GET /admin/shuttle/list")}
        check(shuttles == {member.name: member.id for member in cluster.members}, f"{shuttles}")
        check(admin("GET /admin/fil-address") == address, "a follower does not know the default address")


def an_api_member_does_not_lead(folder):
    with Cluster(folder, 0, chain=False) as cluster:
        api_only, both = cluster.add("--role", "api"), cluster.add()
        eventually(lambda: api_only.peers()["leader"] == both.id, "the handover")
        check(api_only.api.post("/api/v1/buckets", {"name": "made"})["name"] == "made", "it does not forward")
        weir(both.api, "cluster", "transfer", "a", expect=1)


run_tests([payments_and_keys_continue_on_a_new_leader, deals_are_not_duplicated_by_a_paused_leader,
           jobs_and_webhooks_continue_on_a_new_leader, a_deleted_instance_is_erased_on_every_member,
           a_follower_fetches_foreign_blocks_and_answers_estuary, an_api_member_does_not_lead])
