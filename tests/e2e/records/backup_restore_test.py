#!/usr/bin/env python3
"""`weir store restore`: on the same disk and on an empty one, with and without the block index."""
import random
import shutil

from support.harness import check, devnet_node, run_tests, weir, write_tree
from support.node.backups import restore_onto_an_empty_disk, start_again, take_backup
from support.node.faults import event, run_weir

FILES = {"film": random.Random(1).randbytes((2 << 20) + 5), "note": b"a small one"}


def wait_for_state(api, watch, path, reached):
    if not reached(api.get(path)):
        watch.wait_for(lambda _: reached(api.get(path)))


def offloaded_data_is_read_after_a_restore_onto_an_empty_disk(folder):
    with devnet_node(folder) as (node, api, watch):
        weir(api, "bucket", "create", "one", "--count", "1")
        kept = api.upload("kept", FILES, bucket="one")
        watch.wait_for(event("content.active", kept["id"]))
        weir(api, "offload", kept["id"])
        waiting = api.upload("waiting", {"a": b"in no piece"})["id"]
        weir(api, "queue", "set", "backup", "--target", folder / "backups")
        backup = take_backup(api, watch, folder / "backups")
        watch.close()

        for has_index in (True, False):
            api, watch = restore_onto_an_empty_disk(node, backup, has_index)
            for name, data in FILES.items():
                read = api.request("GET", f"/api/v1/contents/{kept['id']}/data/{name}", raw=True)
                check(read == data, f"{name} differs; with the index: {has_index}")
            wait_for_state(api, watch, f"/api/v1/contents/{waiting}", lambda c: c["verdict"] == "lost")
            said = weir(api, "explain", waiting, json_lines=False)
            check("missing from this node's disk" in said and "waiting in" not in said, f"explain: {said}")
            watch.close()


def a_restore_keeps_every_backup_and_the_previous_records(folder):
    target = folder / "backups"
    with devnet_node(folder) as (node, api, watch):
        check({c["name"]: c["status"] for c in weir(api, "doctor")}["backup"] == "warning", "there is no backup")
        take_backup(api, watch, node.folder / "backups")
        check({c["name"]: c["status"] for c in weir(api, "doctor")}["backup"] == "warning", "it is in the data folder")
        weir(api, "queue", "set", "backup", "--target", target, "--keep", "2")
        api.upload("one", {"a": b"1"})
        first = take_backup(api, watch, target)
        api.upload("two", {"a": b"2"})
        second = take_backup(api, watch, target)
        check({c["name"]: c["status"] for c in weir(api, "doctor")}["backup"] == "ok", "there is a backup")
        check("in use" in run_weir("store", "restore", first, "--data", node.folder).stderr, "the node is running")
        watch.close()
        node.stop()

        damaged = shutil.copytree(second, folder / "damaged")
        for table in damaged.glob("*.ldb"):
            table.write_bytes(bytes(table.stat().st_size))
        for wrong in (damaged, target, node.folder / "records"):
            weir(None, "store", "restore", wrong, "--data", node.folder, expect=1)
        check(not list(node.folder.glob("records.*")), "a refused restore left a folder")

        restored = weir(None, "store", "restore", first, "--data", node.folder)[0]
        check((node.folder / restored["replacedRecords"] / "CURRENT").exists(), f"the previous records: {restored}")
        api, watch = start_again(node)
        check([c["name"] for c in weir(api, "ls")] == ["one"], "the first backup was not restored")
        wait_for_state(api, watch, "/api/v1/queue/jobs/backup", lambda job: not job["running"])
        later = [take_backup(api, watch, target) for _ in range(3)]
        check(sorted(target.iterdir()) == [first, second, *later[1:]], f"backups: {sorted(target.iterdir())}")
        watch.close()


def data_sets_are_retrieved_or_lost_after_a_restore(folder):
    write_tree(folder / "source", {"a": b"a" * 1000})
    with devnet_node(folder, "--reference-root", folder / "source") as (node, api, watch):
        weir(api, "prep", "start", "--name", "set", "--path", folder / "source", "--deal-size", "1MiB", "--watch")
        weir(api, "rep", "start", "--dataset-id", "set", "--min-replicas", "1")
        watch.wait_for(lambda e: e["kind"] == "replication.progress" and e["fields"]["state"] == "completed")
        write_tree(folder / "source" / "other", {"b": b"b" * 1000})
        weir(api, "prep", "start", "--name", "other", "--path", folder / "source" / "other", "--deal-size", "1MiB", "--watch")
        files = weir(api, "prep", "files", "set", "0")
        weir(api, "queue", "set", "backup", "--target", folder / "backups")
        backup = take_backup(api, watch, folder / "backups")
        watch.close()
        for has_index in (True, False):
            api, watch = restore_onto_an_empty_disk(node, backup, has_index)
            if has_index:
                check(files and weir(api, "prep", "files", "set", "0") == files, "the manifest is gone")
            weir(api, "retrieve", "set", "--output", folder / f"out-{has_index}")
            check((folder / f"out-{has_index}" / "a").read_bytes() == b"a" * 1000, "the retrieved file differs")
            wait_for_state(api, watch, "/api/v1/datasets/other", lambda shown: shown["verdict"] == "lost")
            watch.close()


if __name__ == "__main__":
    run_tests([
        offloaded_data_is_read_after_a_restore_onto_an_empty_disk,
        a_restore_keeps_every_backup_and_the_previous_records,
        data_sets_are_retrieved_or_lost_after_a_restore,
    ])
