#!/usr/bin/env python3
"""Members copy and release the small contents of one commit together, and each content still has its own fate."""
import pathlib
import random

from support.checks import problem_of
from support.cluster.pins import Member, cluster
from support.harness import check, run_tests, weir, write_tree
from support.ipfs.dags import raw_cid
from support.polling import eventually_strict

QUICK = ("--metric-interval", "200ms")
FILES = {f"file-{number}": random.Random(number).randbytes(2000) for number in range(20)}
CIDS = {name: raw_cid(data) for name, data in FILES.items()}


def store_batch(member: Member, folder: pathlib.Path) -> str:
    write_tree(folder / "files", FILES)
    weir(member.api, "sync", folder / "files", "files", json_lines=False)
    batches = {o["batch"] for o in member.objects()}
    check(len(batches) == 1 and all(batches), f"the files are not one batch: {batches}")
    return batches.pop()


def check_readable(member: Member, *, without: str = "") -> None:
    for name, data in FILES.items():
        if name != without:
            check(member.api.request("GET", f"/api/v1/collections/files/data?path={name}", raw=True) == data, name)


def packs_with(member: Member, name: str) -> list[pathlib.Path]:
    def has(path: pathlib.Path) -> bool:
        try:
            return FILES[name] in path.read_bytes()
        except (FileNotFoundError, IsADirectoryError):
            return False
    return [path for path in member.process.folder.glob("blocks/**/*") if has(path)]


def damage(member: Member, name: str) -> None:
    [path] = packs_with(member, name)
    path.chmod(0o600)
    with path.open("r+b") as file:
        file.seek(path.read_bytes().index(FILES[name]))
        file.write(b"damaged")


def is_empty(member: Member) -> bool:
    return member.held_blocks() == 0


def a_batch_has_one_record_for_each_member_and_shows_each_content(folder: pathlib.Path) -> None:
    with cluster(folder, 3, *QUICK, "--replication", 2) as c:
        a = c.members[0]
        batch = store_batch(a, folder)
        [shown] = a.status(CIDS["file-7"])["objects"]
        check((shown["cid"], shown["bytes"], len(shown["holders"])) == (CIDS["file-7"], 2000, 2), shown)
        a.watch.wait_for(lambda e: e["kind"] == "replica.stored" and e["fields"]["member"] != a.id)
        stored = [e["subject"] for _, e in a.watch.events() if e["kind"] == "replica.stored"]
        check(stored == [batch, batch], stored)
        check(a.api.get("/api/v1/cluster/health")["replicated"] == len(FILES), "health does not count contents")
        page = a.api.get("/api/v1/cluster/status?limit=7")
        rest = a.api.get(f"/api/v1/cluster/status?after={page['next']}")
        check(len(page["items"]) == 7 and sorted(o["cid"] for o in page["items"] + rest["items"]) == sorted(CIDS.values()), page)
        [other] = [m for m in c.members if m.id not in shown["holders"]]
        eventually_strict(lambda: len(other.objects()) == len(FILES), "the third member has the records")
        check_readable(other)
        a("cluster", "drain", "a", "--wait")
        eventually_strict(lambda: is_empty(a), "the drained member has no blocks")
        check(a.holders(CIDS["file-7"]) == {m.id for m in c.members[1:]}, "the batch did not move")
        check_readable(a)


def removed_contents_leave_their_batch_and_every_disk(folder: pathlib.Path) -> None:
    with cluster(folder, 3, *QUICK, "--no-versions") as c:
        a, _, late = c.members
        batch = store_batch(a, folder)
        eventually_strict(lambda: len(a.holders(CIDS["file-0"])) == 3, "all have it")
        late.process.kill()
        for name in list(FILES)[1:]:
            a.api.request("DELETE", f"/api/v1/collections/files/entries?path={name}")
        eventually_strict(lambda: [(o["cid"], o["batch"]) for o in a.objects()] == [(CIDS["file-0"], batch)], "one content is left")
        late.start()
        for member in c.members:
            eventually_strict(lambda m=member: m.held_blocks() == 1, "only its block is left")
        a.api.request("DELETE", "/api/v1/collections/files/entries?path=file-0")
        a.watch.wait_for(lambda e: e["kind"] == "allocation.removed" and e["subject"] == batch)
        eventually_strict(lambda: all(is_empty(m) for m in c.members), "nothing is left")


def copies_with_different_damage_repair_each_other(folder: pathlib.Path) -> None:
    with cluster(folder, 2, *QUICK) as c:
        a, b = c.members
        store_batch(a, folder)
        damage(a, "file-1")
        damage(b, "file-2")
        a("cluster", "drain", "a", "--wait")
        eventually_strict(lambda: is_empty(a), "the drained member has no blocks")
        check_readable(b)


def a_lost_content_does_not_stop_the_copying_of_its_batch(folder: pathlib.Path) -> None:
    with cluster(folder, 1, *QUICK) as c:
        a = c.members[0]
        store_batch(a, folder)
        damage(a, "file-1")
        b = c.add()
        eventually_strict(lambda: b.id in a.holders(CIDS["file-2"]), "the others are copied")
        check(b.id not in a.holders(CIDS["file-1"]), "a content that never arrived counts as copied")
        check(b.stored_blocks() == len(FILES) - 1, "blocks are missing")
        check_readable(b, without="file-1")


def a_split_batch_keeps_the_replicas_of_what_is_not_packed(folder: pathlib.Path) -> None:
    with cluster(folder, 3, *QUICK, "--replication", 2, "--bucket-size", "29kB", "--no-encrypt") as c:
        a, b, _ = c.members
        write_tree(folder / "files", FILES)
        weir(b.api, "sync", folder / "files", "files", json_lines=False)

        def as_blocks() -> list[dict]:
            return [o for o in a.objects() if o["kind"] == "content"]

        eventually_strict(lambda: len(as_blocks()) == 5, "the packed contents left the batch")
        check(all(o["batch"] and len(o["holders"]) == 2 for o in as_blocks()), as_blocks())
        batch = as_blocks()[0]["batch"]
        a("bucket", "close", "global")
        eventually_strict(lambda: not as_blocks(), "only pieces are replicated")
        for member in c.members:
            eventually_strict(lambda m=member: m.held_blocks() >= 0 and not any(packs_with(m, n) for n in FILES), "the blocks are released")
            check_readable(member)
        changes = a.api.get(f"/api/v1/cluster/audit/{CIDS['file-3']}")["changes"]
        check(sum(change["object"] == batch and change["event"] == "replica.stored" for change in changes) == 2, changes)


def the_drain_of_a_dead_member_ends_or_names_its_only_copies(folder: pathlib.Path) -> None:
    with cluster(folder, 3, *QUICK, "--replication", 2, "--failure-grace", "1s") as c:
        a, b, dead = c.members
        store_batch(dead, folder)
        only = dead.put(1)
        dead("cluster", "pin", "add", only, "--wait", "--replication", 1, "--member", "c")
        dead.process.kill()
        eventually_strict(lambda: a.health()[dead.id]["state"] == "failed", "it has failed")
        refusal = problem_of(lambda: a.api.post("/api/v1/cluster/peers/c/drain", {}))["detail"]
        check("only copy of 1 " in refusal and "--force" in refusal, refusal)
        a("cluster", "pin", "rm", only)
        a("cluster", "drain", "c", "--wait")
        check(a.holders(CIDS["file-0"]) == {a.id, b.id}, "the drain ended before the others had the data")
        a("cluster", "remove", "c")
        check_readable(b)


if __name__ == "__main__":
    run_tests([a_batch_has_one_record_for_each_member_and_shows_each_content, removed_contents_leave_their_batch_and_every_disk,
               copies_with_different_damage_repair_each_other, a_lost_content_does_not_stop_the_copying_of_its_batch,
               a_split_batch_keeps_the_replicas_of_what_is_not_packed, the_drain_of_a_dead_member_ends_or_names_its_only_copies])
