#!/usr/bin/env python3
"""Many files are rolled up, offloaded, restored and regrouped together, and the others are left alone."""
import json
import random
import tarfile

from support.harness import Process, check, devnet_node, run_tests, same_trees, weir, write_tree
from support.node.faults import event
from support.polling import eventually
from support.releases.recording import PASSPHRASE, RELEASES, open_node, stored_records

FILES = 40
CONTENTS = FILES + 2  # each folder has one too


def sync(api, folder, name, size=2000):
    source = random.Random(f"{name}{size}")
    write_tree(folder / name, {f"{part}/{n}": source.randbytes(size) for part in ("a", "ab") for n in range(FILES // 2)})
    weir(api, "sync", folder / name, name, "--versions", json_lines=False)


def make_safe(api, *names):
    eventually(lambda: not api.get("/api/v1/summary")["byState"]["stored"]["count"], "the files to join a bucket")
    weir(api, "bucket", "close", "global")
    for name in names:
        weir(api, "status", name, "--wait", json_lines=False)


def offloaded(api, name, path=""):
    return api.get(f"/api/v1/collections/{name}/summary", path=path)["offloaded"]


def counts(api, *arguments, expect=0):
    report = weir(api, *arguments, expect=expect)[-1]
    return report["contents"], report["unchanged"], report["failed"]


def transactions_with(watch, kind, count):
    """Waits for that many events of distinct contents."""
    def found():
        return [(revision, e["subject"]) for revision, e in watch.events() if e["kind"] == kind]
    eventually(lambda: len(found()) >= count, f"{count} of {kind}")
    check(len(found()) == len({subject for _, subject in found()}) == count, f"{kind} came {len(found())} times")
    return len({revision for revision, _ in found()})


def piece_files(folder):
    return list((folder / "node" / "pieces").glob("*.piece"))


def a_folder_or_a_collection_is_offloaded_alone_in_one_transaction(folder):
    with devnet_node(folder) as (_, api, watch):
        sync(api, folder, "photos")
        sync(api, folder, "letters")
        check(counts(api, "offload", "photos", expect=1) == (0, 0, CONTENTS), "files without deals were offloaded")
        make_safe(api, "photos", "letters")
        check(transactions_with(watch, "content.active", 2 * CONTENTS) == 1, "the rollup took several transactions")
        check(counts(api, "offload", "photos", "--dry-run") == (CONTENTS, 0, 0), "the dry run miscounts")
        check(counts(api, "offload", "photos/a") == (CONTENTS // 2, 0, 0), "the folder is miscounted")
        check(counts(api, "offload", "photos/ab/1") == (1, 0, 0), "the file is miscounted")
        check((offloaded(api, "photos", "a"), offloaded(api, "photos", "ab")) == (FILES // 2, 1), "other files went")
        check(counts(api, "offload", "photos") == (CONTENTS // 2 - 1, CONTENTS // 2 + 1, 0), "the rest is miscounted")
        check(offloaded(api, "letters") == 0 and piece_files(folder), "the other collection lost its copy")
        weir(api, "offload", "letters")
        check(transactions_with(watch, "content.offloaded", 2 * CONTENTS) == 4, "an offload took several transactions")
        watch.wait_until_offloaded(folder)
        check(counts(api, "restore", "photos") == (CONTENTS, 0, 0), "the restore miscounts")
        check(transactions_with(watch, "content.restored", CONTENTS) == 1, "the restore took several transactions")
        check((offloaded(api, "photos"), offloaded(api, "letters")) == (0, FILES), "other files came back")
        for name in ("photos", "letters"):
            weir(api, "get", name, "-o", folder / f"{name}-again", json_lines=False)
            check(same_trees(folder / name, folder / f"{name}-again"), f"{name} differs")
        check(weir(api, "store", "check")[0]["whole"], "a local file lacks blocks")


def a_group_keeps_its_blocks_when_its_sparse_piece_goes(folder):
    with devnet_node(folder) as (_, api, watch):
        sync(api, folder, "films", 30_000)
        sync(api, folder, "films", 31_000)
        sync(api, folder, "letters")
        make_safe(api, "films", "letters")
        check(counts(api, "offload", "films") == (CONTENTS + FILES, 0, 0), "the old versions stay")
        watch.wait_until_offloaded(folder)
    with devnet_node(folder) as (_, api, watch):
        weir(api, "store", "gc")
        check(offloaded(api, "letters") == 0 and weir(api, "store", "check")[0]["whole"], "the letters lost blocks")
        weir(api, "offload", "letters")
        eventually(lambda: api.get("/api/v1/store")["packed"]["blocks"] == 0, "the blocks of the letters to go")


def doctor_names_a_failing_eviction_until_it_succeeds(folder):
    with devnet_node(folder) as (_, api, watch):
        def is_named():
            return "The service local_store is retrying" in json.dumps(api.get("/api/v1/doctor"))

        sync(api, folder, "photos")
        make_safe(api, "photos")
        obstacle = piece_files(folder)[0].with_suffix(".cids")
        write_tree(obstacle, {"file": b""})
        weir(api, "offload", "photos")
        watch.wait_for(event("piece.offloaded"))
        eventually(is_named, "the doctor to name the evictor")
        obstacle.rename(folder / "moved")
        eventually(lambda: not is_named(), "the retry to succeed")


def the_regrouping_of_a_released_folder_survives_a_kill(folder):
    release = RELEASES / "50fba5fa"
    with tarfile.open(release / "node.tar.gz") as tar:
        tar.extractall(folder)
    recorded = json.loads((release / "node.json").read_text())
    arguments = ["node", "--data", folder / "node", "--devnet", "--api", "127.0.0.1:0", "--gateway", "127.0.0.1:0",
                 "--pieces", "127.0.0.1:0"]
    dying = Process("dying", folder, arguments, {"WEIR_WALLET_PASSPHRASE": PASSPHRASE})
    dying.start(WEIR_CRASH_AT="regroup.committed")
    try:
        dying.wait_exit()
        check("crash point regroup.committed" in dying.tail(), f"the node ended before it had regrouped anything: {dying.tail()}")
    finally:
        dying.kill()
    with open_node(folder) as (_, api, watch):
        check(stored_records(api) == recorded["records"], "the records read differently")
        watch.check_gapless(api)
    check(weir(None, "store", "check", "--data", folder / "node")[0]["whole"], "store check finds damage")


if __name__ == "__main__":
    run_tests([a_folder_or_a_collection_is_offloaded_alone_in_one_transaction, a_group_keeps_its_blocks_when_its_sparse_piece_goes,
               doctor_names_a_failing_eviction_until_it_succeeds, the_regrouping_of_a_released_folder_survives_a_kill])
