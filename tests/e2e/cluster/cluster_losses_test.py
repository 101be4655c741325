#!/usr/bin/env python3
"""A cluster that loses files, a member or all its disks, and one that frees a piece."""
import random

from support.cluster.fixture import Cluster
from support.contents.site_backup import DATA, take_backup
from support.harness import CRASHED, check, run_tests, weir, write_tree
from support.model.site import Site
from support.polling import eventually


def content_of(member, content):
    return member.api.get(f"/api/v1/contents/{content}")


def read(member, content, source=""):
    return member.api.request("GET", f"/api/v1/contents/{content}/data/a{source}", raw=True)


def pack(site, contents):
    eventually(lambda: all(content_of(site, c)["state"] == "in_bucket" for c in contents), "the bucket")
    weir(site.api, "bucket", "close", "global")


def holders(member, kind):
    return [item["holders"] for item in member.api.everything("/api/v1/cluster/status") if item["kind"] == kind]


def a_backup_starts_a_cluster_on_a_new_disk(folder):
    with Cluster(folder, 0) as cluster:
        site = Site(cluster, 2)
        safe = site.api.upload("safe", {"a": DATA}, copies=2)["id"]
        pack(site, [safe])
        eventually(lambda: content_of(site, safe)["verdict"] == "safe", "the deals")
        waiting = site.api.upload("waiting", {"a": DATA[::-1]})["id"]
        site.node = cluster.leader()
        backup = take_backup(site)
        for member in cluster.members:
            member.kill()
        new = cluster.node("new")
        weir(None, "store", "restore", backup, "--data", new.folder)
        weir(None, "cluster", "recover-majority", "--data", new.folder, "--yes")
        new.restart()
        check(eventually(lambda: read(new, safe), "the read") == DATA, "the bytes differ")
        eventually(lambda: content_of(new, waiting)["verdict"] == "lost", "the verdict")


def what_only_a_removed_member_had_is_lost(folder):
    with Cluster(folder, 0, "--replication", "1", "--ack-replicas", "1") as cluster:
        site = Site(cluster, 3)
        leader = cluster.leader()
        gone = next(member for member in cluster.members if member is not leader)
        content = gone.api.upload("only", {"a": DATA})["id"]
        check(holders(gone, "content") == [[gone.id]], holders(gone, "content"))
        gone.kill()
        weir(leader.api, "cluster", "remove", gone.id, "--force")
        site.node = leader
        eventually(lambda: content_of(site, content)["verdict"] == "lost", "the verdict")


def a_sparse_piece_is_freed_on_every_member(folder):
    with Cluster(folder, 0, "--replication", "2") as cluster:
        site = Site(cluster, 3)
        large = site.api.upload("large", {"a": random.Random(2).randbytes(2 << 20)}, copies=2)["id"]
        small = site.api.upload("small", {"a": DATA}, copies=2)["id"]
        pack(site, [large, small])
        eventually(lambda: content_of(site, small)["verdict"] == "safe" and not holders(site, "content"), "the deals")
        weir(site.api, "offload", large)
        eventually(lambda: not [f for m in cluster.members for f in m.folder.glob("pieces/*.piece")], "the files to go")
        names = eventually(lambda: next((h for h in holders(site, "content") if len(h) == 2), None), "two copies")
        for member in cluster.members:
            if member.id in names:
                check(read(member, small, "?from=local") == DATA, f"the copy of {member.name} differs")


def a_car_has_a_holder_from_its_first_transaction(folder):
    write_tree(folder / "sources/survey", {"a": DATA})
    with Cluster(folder, 2, "--metric-interval", "200ms", chain=False) as cluster:
        reader = cluster.add("--reference-root", folder / "sources", environment={"WEIR_CRASH_AT": "dataset.committed:2"})
        weir(reader.api, "prep", "start", "--name", "survey", "--path", folder / "sources/survey")
        check(reader.wait_exit() == CRASHED, reader.tail())
        leader = cluster.leader()
        eventually(lambda: leader.api.get("/api/v1/datasets/survey")["generated"] == 1, "the CAR's record")
        check(any(reader.id in names for names in holders(leader, "piece")), "no member holds the CAR")


def has_only_manifests(cluster, count):
    lists = [{path.name for path in member.folder.glob("datasets/*/*.list")} for member in cluster.members]
    return all(names == lists[0] for names in lists) and len(lists[0]) == count


def any_member_exports_checks_and_repairs_a_data_set(folder):
    with Cluster(folder, 0, "--replication", "2") as cluster:
        site = Site(cluster, 3)
        noise = random.Random(3)
        write_tree(site.source, {f"night {i}": noise.randbytes(300_000) for i in range(12)})
        weir(site.api, "prep", "start", "--name", "survey", "--path", site.source, "--deal-size", "1MiB", "--watch")
        eventually(lambda: all(len(names) == 2 for names in holders(site, "piece")), "two copies of each CAR")
        cars = list(site.api.everything("/api/v1/datasets/survey/generations"))
        eventually(lambda: has_only_manifests(cluster, len(cars)), "every member to keep one file list for each CAR")
        for member in cluster.members:
            weir(member.api, "prep", "export", "survey", "--for-deals", "-o", folder / f"export-{member.name}")
            check(len(list((folder / f"export-{member.name}").glob("*.car"))) > len(cars), f"{member.name} exported too few")

        status = next(s for s in site.api.everything("/api/v1/cluster/status") if s["cid"] == cars[0]["pieceCid"])
        member = next(m for m in cluster.members if m.id == status["holders"][0])
        file_list = min(member.folder.glob("datasets/*/*.list"))
        intact = file_list.read_bytes()
        file_list.chmod(0o600)
        file_list.write_bytes(intact[:-3] + bytes([intact[-3] ^ 1]) + intact[-2:])
        car = member.folder / "pieces" / f"{cars[0]['pieceCid']}.piece"
        car.unlink()
        check(member.api.post("/api/v1/store/check", {})["missing"], "the check misses the deleted CAR")
        check(member.api.post("/api/v1/store/check", {"repair": True})["whole"], "the repair fails")
        check(car.exists() and file_list.read_bytes() == intact, "the files are not back")


if __name__ == "__main__":
    run_tests([a_backup_starts_a_cluster_on_a_new_disk, what_only_a_removed_member_had_is_lost,
               a_sparse_piece_is_freed_on_every_member, a_car_has_a_holder_from_its_first_transaction,
               any_member_exports_checks_and_repairs_a_data_set])
