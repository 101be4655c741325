#!/usr/bin/env python3
"""The manual's recovery steps on the members of a cluster."""
import shutil

from support.clients.ffs_tenant import Tenant
from support.cluster.fixture import Cluster
from support.cluster.records import check_equal_records, check_refused, start_together, write, written
from support.harness import check, run_tests, weir
from support.polling import eventually


def restore(backup, member):
    member.kill()
    shutil.rmtree(member.folder / "records")
    shutil.copytree(backup, member.folder / "records")


def a_backup_is_restored_with_and_without_the_other_members(folder):
    with Cluster(folder, 2, chain=False) as cluster:
        a, b = cluster.members
        write(a, "in-the-backup")
        weir(a.api, "queue", "run", "backup")
        backup = eventually(lambda: next(a.folder.glob("backups/backup.2*"), None), "the backup")
        write(a, "later")
        restore(backup, a)
        write(a.restart(), "restored")
        check_equal_records([a, b])

        b.kill()
        restore(backup, a)
        weir(None, "cluster", "recover-majority", "--data", a.folder, "--yes")
        check(written(a.restart()) == {"in-the-backup", "later", "restored"}, "the Raft log was not applied")

        restore(backup, a)  # the recovery has begun a new log
        check_refused(a, "older than the Raft log")
        weir(None, "cluster", "recover-majority", "--data", a.folder, "--yes")
        check(written(a.restart()) == {"in-the-backup"}, f"{written(a)}")
        [digest] = weir(a.api, "cluster", "digest", "--at", a.revision())
        check("collections" in [table["table"] for table in digest["tables"]], f"{digest}")
        check_equal_records([a, cluster.add()])


def a_member_continues_without_its_journal(folder):
    with Cluster(folder, 2, chain=False) as cluster:
        a, b = cluster.members
        write(b, "before")
        b.stop()
        shutil.rmtree(b.folder / "records/journal")
        weir(None, "store", "check", "--data", b.folder, "--repair")
        write(b.restart(), "after")
        check_equal_records([a, b])


def a_lost_key_folder_comes_back_from_the_others_or_from_the_seed(folder):
    def lose_keys(member):
        member.kill()
        shutil.rmtree(member.folder / "keys")

    def key_on(member):
        weir(member.api, "cluster", "transfer", member.id)
        return eventually(lambda: member.api.post(f"/api/v1/wallets/{address}/export", {"yes": True}), "the key")

    with Cluster(folder, 2) as cluster:
        a, b = cluster.members
        address = cluster.fund()
        key = key_on(a)
        words = a.api.post("/api/v1/wallets/seed/show", {"yes": True})["words"]
        lose_keys(b)
        check(key_on(b.restart()) == key, "the member has another key")

        a.kill()
        lose_keys(b)
        check_refused(b, "recover-majority")
        weir(None, "cluster", "recover-majority", "--data", b.folder, "--yes")
        b.restart()
        eventually(lambda: b.api.post("/api/v1/wallets/restore", {"words": words, "addresses": 1}), "the seed")
        check(key_on(cluster.add()) == key, "a new member does not get the restored key")


def members_find_each_other_after_all_addresses_have_changed(folder):
    with Cluster(folder, 2, chain=False) as cluster:
        a, b = cluster.members
        for member in (a, b):
            member.kill()
            member.arguments[member.arguments.index("--swarm") + 1] = "/ip4/127.0.0.2/tcp/0"
        start_together([a, b])
        weir(a.api, "store", "check")
        weir(a.api, "swarm", "connect", b.addresses["swarm"][0])
        write(b, "moved")


def erasing_an_instance_leaves_no_keys_in_the_journal(folder):
    def names_the_key(member):
        return any(hook.encode() in path.read_bytes() for path in (member.folder / "records/journal").iterdir())

    with Cluster(folder, 2, chain=False) as cluster:
        tenant = Tenant(cluster.leader().api)
        hook = tenant.api.request("POST", f"{tenant.base}/webhooks", {"url": "https://example.com/"}, tenant.head)["id"]
        cluster.sync()
        check(all(map(names_the_key, cluster.members)), "the journal never had the key")
        cluster.leader().api.request("DELETE", f"/api/v1/ffs/instances/{tenant.made['id']}")
        eventually(lambda: not any(map(names_the_key, cluster.members)), "the erasure")
        cluster.add()
        check_equal_records(cluster.members)


run_tests([a_backup_is_restored_with_and_without_the_other_members, a_member_continues_without_its_journal,
           a_lost_key_folder_comes_back_from_the_others_or_from_the_seed,
           members_find_each_other_after_all_addresses_have_changed, erasing_an_instance_leaves_no_keys_in_the_journal])
