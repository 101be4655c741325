#!/usr/bin/env python3
"""The job queue: every kind, its triggers, retries, pause, cancel and restarts."""
import pathlib
import random
import shutil

from support.accounts.users import create
from support.checks import refused
from support.harness import check, devnet_node, run_tests, weir
from support.ipfs.swarm import swarm_node
from support.node.jobs import ended


def put(api, name, **settings):
    return api.request("PUT", f"/api/v1/queue/jobs/{name}", settings)


def runs(api, name):
    return api.get(f"/api/v1/queue/jobs/{name}/runs")["items"]


def built_in_jobs_run_on_request_and_a_backup_restores(folder):
    with devnet_node(folder) as (_, api, watch):
        check([job["name"] for job in weir(api, "queue", "ls")] == ["backup", "check", "gc"], "the built-in jobs")
        kept = api.upload("kept", {"": b"before the backup"})
        weir(api, "queue", "run", "check")
        check(ended(watch, "check", 1).startswith("Verified 1 blocks"), "the check")
        weir(api, "queue", "run", "gc")
        check(ended(watch, "gc", 1).startswith("Deleted"), "the collection")
        weir(api, "queue", "set", "backup", "--keep", 2)
        for run in (1, 2, 3):
            weir(api, "queue", "run", "backup")
            backup = pathlib.Path(ended(watch, "backup", run).rpartition(" to ")[2])
        check(sorted(backup.parent.iterdir())[1:] == [backup], "two backups are kept")
        check("request" in weir(api, "queue", "log", "backup", json_lines=False), "the history")
        check("done: Copied" in weir(api, "queue", "ls", json_lines=False), "the list")
        refused(409, api, "DELETE", "/queue/jobs/gc")
        api.upload("lost", {"": b"after the backup"})
    shutil.rmtree(folder / "node/records")
    shutil.copytree(backup, folder / "node/records")
    weir(None, "store", "check", "--data", folder / "node")
    with devnet_node(folder) as (_, api, _):
        check([c["name"] for c in api.get("/api/v1/contents")["items"]] == ["kept"], "the restored contents")
        check(api.request("GET", f"/api/v1/contents/{kept['id']}/data/", raw=True) == b"before the backup", "the bytes")
        api.upload("later", {"": b"after the restore"})


def jobs_of_the_configuration_follow_it(folder):
    config = folder / "weir.toml"
    config.write_text('[jobs.often]\nkind = "gc"\nevery = "1s"\n[jobs.check]\non = "user.created"\n')
    with devnet_node(folder, "--config", config) as (_, api, watch):
        ended(watch, "often", 2)
        check(runs(api, "often")[-1]["trigger"] == "schedule", runs(api, "often"))
        refused(409, api, "PUT", "/queue/jobs/often", {"kind": "check"})
        weir(api, "queue", "pause", "check")
        create(api, "alice")
        watch.wait_for(lambda e: e["kind"] == "queue.changed" and api.get("/api/v1/queue/jobs/check")["due"] != 0)
        check(not runs(api, "check"), "a paused job ran")
        weir(api, "queue", "resume", "check")
        ended(watch, "check", 1)
        check(runs(api, "check")[0]["trigger"] == "user.created", runs(api, "check"))
    with devnet_node(folder) as (_, api, watch):
        watch.wait_for(lambda e: e["subject"] == "often" and e["fields"].get("removed") == "true")
        check([job["origin"] for job in weir(api, "queue", "ls")] == ["built-in"] * 3, "the jobs without the file")
    config.write_text('[jobs.site]\nkind = "pin"\n')
    weir(None, "node", "--data", folder / "node", "--config", config, expect=2, json_lines=False)


def a_user_offloads_own_contents_after_an_event(folder):
    with devnet_node(folder) as (_, api, watch):
        alice, bob = create(api, "alice"), create(api, "bob")
        for settings, status in (({"kind": "gc"}, 403), ({"kind": "folder", "source": "/", "target": "x"}, 403),
                                 ({"kind": "pin"}, 400), ({"kind": "offload", "on": "queue.done"}, 400),
                                 ({"kind": "offload", "every": 1}, 400), ({"kind": "offload", "keep": 1}, 400)):
            refused(status, alice, "PUT", "/queue/jobs/bad", settings)
        put(alice, "tidy", kind="offload", on="content.active", minSize=1000)
        refused(404, bob, "POST", "/queue/jobs/tidy/run?owner=alice")
        check(not bob.get("/api/v1/queue/jobs")["items"], "another user's job is listed")
        made = [who.upload("file", {"": random.Random(size).randbytes(size)}, copies=2)
                for who, size in ((alice, 200_000), (alice, 10), (bob, 300_000))]
        bucket = watch.wait_for(lambda e: e["kind"] == "content.assigned" and e["subject"] == made[2]["id"])
        api.post(f"/api/v1/buckets/{bucket['fields']['bucket']}/close")
        check(ended(watch, "tidy", 1) == "Offloaded 1 contents of 200000 bytes. 200000 bytes stay on disk, in pieces that "
              "local contents still need.", "the run")
        check([api.get(f"/api/v1/contents/{c['id']}")["local"] for c in made] == [False, True, True], "what is local")
        check([c["id"] for c in bob.get("/api/v1/offload-candidates")["items"]] == [made[2]["id"]], "the candidates")


def a_watched_folder_is_stored_and_a_failure_is_retried(folder):
    source = folder / "inbox"
    with devnet_node(folder) as (_, api, watch):
        weir(api, "queue", "set", "inbox", "--kind", "folder", "--source", source, "--target", "files", "--retries", 10)
        check("Cannot read the folder" in ended(watch, "inbox", 1, "failed"), "a folder that is missing")
        watch.wait_for(lambda e: e["kind"] == "queue.started" and e["fields"]["trigger"] == "retry")
        weir(api, "queue", "rm", "inbox")
        (source / "sub").mkdir(parents=True)
        large = random.Random(2).randbytes(3_000_000)
        (source / "sub/large").write_bytes(large)
        (source / "link").symlink_to(folder / "node/version")

        def stored(path, times=1):
            watch.wait_for(lambda _: sum(e["kind"] == "entry.stored" and e["fields"]["path"] == path
                                         for _, e in watch.events()) >= times)
            return api.request("GET", f"/api/v1/collections/files/data?path={path}", raw=True)

        put(api, "watch", kind="folder", source=str(source), target="files")
        check(stored("sub/large") == large, "a file that was there")
        check(stored("link") == bytes(folder / "node/version"), "a link is stored, and not followed")
        (folder / "new").mkdir()
        (folder / "new/note").write_bytes(b"first")
        (folder / "new").rename(source / "new")
        check(stored("new/note") == b"first", "a new folder")
        (folder / "note").write_bytes(b"other")
        (folder / "note").rename(source / "new/note")
        check(stored("new/note", 2) == b"other", "a changed file")
        paths = sorted(e["fields"]["path"] for _, e in watch.events() if e["kind"] == "entry.stored")
        check(paths == ["link", "new/note", "new/note", "sub/large"], f"each version is stored once: {paths}")


def a_name_is_pinned_across_a_cancel_and_a_kill(folder):
    with swarm_node(folder / "site") as site, swarm_node(folder / "node") as node:
        def publish(text):
            cid = site.api.upload("site", {"": text})["cid"]
            site.api.post("/api/v1/public-roots", {"cid": cid})
            return cid, node("name", "publish", cid)[0]["name"]

        first, name = publish(b"first")
        put(node.api, "site", kind="pin", source=name)
        node.watch.wait_for(lambda e: e["kind"] == "fetch.started")  # it finds no peer yet
        node("queue", "cancel", "site")
        ended(node.watch, "site", 1, "cancelled")
        node("queue", "run", "site")
        node.watch.wait_for(lambda e: e["kind"] == "queue.started" and e["fields"]["run"] == "2")
        node.api.post("/api/v1/peering", {"address": site.address})
        node.process.kill()
        node.start()
        node.watch.wait_for(lambda e: e["kind"] == "queue.done" and first in e["fields"]["message"])
        second, _ = publish(b"second")
        node("queue", "run", "site")
        node.watch.wait_for(lambda e: e["kind"] == "queue.done" and e["fields"]["message"] == "Pinned " + second)
        check([c["cid"] for c in node.api.get("/api/v1/contents")["items"]] == [second], "the old version is removed")


if __name__ == "__main__":
    run_tests([built_in_jobs_run_on_request_and_a_backup_restores, jobs_of_the_configuration_follow_it,
               a_user_offloads_own_contents_after_an_event, a_watched_folder_is_stored_and_a_failure_is_retried,
               a_name_is_pinned_across_a_cancel_and_a_kill])
