#!/usr/bin/env python3
"""`weir sync` and folder jobs on folders that are in use, with excludes as people type them, and through outages."""
import http.server
import json
import os
import pathlib
import subprocess

from support.checks import same
from support.harness import DEADLINE, WEIR, Api, check, devnet_node, run_tests, same_trees, weir, write_tree
from support.node.jobs import run_job
from support.polling import eventually_strict
from support.servers.push_monitor import await_doctor, push_monitor
from support.servers.told_node import ID, command, node_that, say

FILES = "/api/v1/collections/files"
ROUTE = f"/collections/{ID}"
EMPTY_COLLECTION = {("GET", f"{ROUTE}/entries"): say({"items": []}), ("GET", "/collections/files"): say({"id": ID})}


def paths(api: Api) -> list[str]:
    return [entry["path"] for entry in api.everything(f"{FILES}/entries", recursive=1)]


def sync_in(cwd: pathlib.Path, api: Api, *words: object) -> subprocess.CompletedProcess[str]:
    return subprocess.run([WEIR, "sync", *words, "--api", api.base], cwd=cwd, env={**os.environ, "HOME": str(cwd)},
                          capture_output=True, text=True, timeout=DEADLINE, check=False)


def unpack(path: pathlib.Path, content: bytes) -> None:
    """Replaces the file as an archive with fixed dates does."""
    new = path.parent.parent / "unpacked"
    new.write_bytes(content)
    os.utime(new, (5, 5))
    new.rename(path)


def the_change_time_finds_other_bytes_and_makes_no_version_of_the_same(folder: pathlib.Path) -> None:
    (source := folder / "source").mkdir()
    unpack(source / "a", b"1")
    with devnet_node(folder) as (_, api, _):
        def sync(*options: str) -> tuple[int, int]:
            return weir(api, "sync", source, "files", *options)[0]["bytes"], api.get(FILES)["oldVersions"]

        api.post("/api/v1/collections", {"name": "files", "versions": True})
        api.request("PUT", f"{FILES}/data?path=a&mtime=5.000000000&mode={(source / 'a').stat().st_mode & 0o777}", b"1")
        for _round in range(2):  # the first has the entry of an earlier release
            same(sync(), (0, 0))
            stamp = api.get(f"{FILES}/entry", path="a")["metadata"]["x-amz-meta-weir-change"]
            check(stamp.endswith(f"/{(source / 'a').stat().st_ino}"), "the next run reads the file again")
            unpack(source / "a", b"1")
        sync()
        unpack(source / "a", b"2")
        same((sync("--ignore-ctime"), sync()), ((0, 0), (1, 1)))


def a_failed_path_spares_only_itself(folder: pathlib.Path) -> None:
    source = folder / "source"
    write_tree(source, dict.fromkeys(("disk/photo", "gone", "gone.d/x", "pipe", os.fsdecode(b"caf\xe9/\xff")), b"1"))
    with devnet_node(folder) as (_, api, _):
        weir(api, "sync", source, "files")
        weir(api, "get", "files", "-o", folder / "back")
        check(same_trees(source, folder / "back"), "a name that is not UTF-8 has changed")
        os.mkfifo(folder / "back/agent")
        same({row["difference"] for row in weir(api, "verify", "files", folder / "back", expect=1) if "difference" in row}, {"unsafe"})
        escaped = paths(api)[0]
        for name in ("disk/photo", "gone", "gone.d/x", "pipe"):
            (source / name).unlink()
        (source / "gone.d").rmdir()
        os.mkfifo(source / "pipe")
        write_tree(source, {"/".join(["d" * 250] * 5): b"too long"})
        [done] = weir(api, "sync", source, "files", "--delete", expect=1)
        same((done["deleted"], len(done["failed"]), paths(api)), (3, 2, [escaped, "disk/", "disk/photo"]))


def excludes_work_as_people_type_them(folder: pathlib.Path) -> None:
    private = "privé [1]"
    write_tree(folder, {f"src/{private}/tax": b"1", "src/.env": b"2", "rclone": b"# list\r\n- priv*/**\r\n- priv*/\r\n",
                        "latin": "privé*\n".encode("latin-1"), "plus": b"+ *.jpg\n- *\n"})
    (folder / "alias").symlink_to("src")
    starts = (f"{folder}/src", f"{folder}/alias", "src", "./src", ".", "~/src")
    with devnet_node(folder) as (_, api, _):
        for words in (*(("--exclude", f"{start}/{private}/") for start in starts), ("--exclude", "/priv*"),
                      ("--ignore-file", "rclone"), ("--ignore-file", "latin")):
            same((words, sync_in(folder, api, "src", "files", "-n", *words).stdout.splitlines()[:-1]), (words, [".env"]))
        said = sync_in(folder, api, "src", "files", "-n", "--exclude", "/tax", "--exclude", "./priv*").stderr
        check("matched nothing: /tax\n" in said and "secrets" in said, said)
        check("rclone" in sync_in(folder, api, "src", "files", "--ignore-file", "plus").stderr, "an inclusion is ignored")
        weir(api, "sync", folder / "src", "files", "--encrypt")
        check("secrets" not in sync_in(folder, api, "src", "files").stderr, "an encrypted collection gets the warning")


def a_file_is_stored_if_it_only_grows(folder: pathlib.Path) -> None:
    size = 12 * (8 << 20)  # more parts than the sync reads before the first has its answer
    for offset, sent, last in ((size, 1, "POST"), (0, 0, "DELETE")):
        def write_meanwhile(request: http.server.BaseHTTPRequestHandler, offset: int = offset) -> None:
            with open(folder / "source/log", "r+b") as log:
                for at in (offset, size + 1) if os.pread(log.fileno(), 1, size + 1) != b"x" else ():
                    os.pwrite(log.fileno(), b"x", at)
            request.say(201, {})

        write_tree(folder, {"source/log": bytes(size)})
        with node_that({**EMPTY_COLLECTION, ("GET", f"{ROUTE}/uploads"): say({"items": []}), ("PUT", ROUTE): write_meanwhile,
                        ("POST", f"{ROUTE}/uploads"): say({"id": "u"}), ("POST", f"{ROUTE}/copy-one"): say({})}) as node:
            out, said = command(node, "sync", folder / "source", "files", "--json").communicate(timeout=DEADLINE)
        verbs = [verb for verb, path in node.asked if "/uploads" in path]
        same((json.loads(out)["files"], json.loads(out)["bytes"] == size, verbs[-1], "grew" in said),
             (sent, bool(sent), last, bool(sent)))


def an_outage_repeats_only_the_files_without_an_answer(folder: pathlib.Path) -> None:
    write_tree(folder / "source", {"a": b"a", "b": b"b"})
    answers = [(503, {"code": "shutting-down"}), (200, {"items": [{"code": "none"}, {"code": "outcome-unknown"}]}),
               (200, {"items": [{"code": "none"}]}), (503, {"code": "no-quorum"})]
    with node_that({**EMPTY_COLLECTION, ("PUT", f"{ROUTE}/batch"): lambda request: request.say(*answers.pop(0))}) as node:
        out, _ = command(node, "sync", folder / "source", "files", "--json").communicate(timeout=DEADLINE)
        same(json.loads(out), {"files": 2, "bytes": 2, "unchanged": 0})
        _, said = command(node, "sync", folder / "source", "files", "--retry-for", "0s").communicate(timeout=DEADLINE)
        check("no-quorum" in said, said)


def a_job_has_the_settings_of_sync(folder: pathlib.Path) -> None:
    source = folder / "source"
    write_tree(source, {"gone": b"g", "cache/x": b"x", "a,b.tmp": b"t"})
    unpack(source / "a", b"1")
    (source / "link").symlink_to("a")
    (source / "hollow").mkdir()
    (folder / "weir.toml").write_text(f'[jobs.mirror]\nkind = "folder"\nsource = "{source}"\ntarget = "files"\n'
                                      'exclude = ["./cache", "a,b.*"]\nlinks = true\nfolders = true\ndelete = true\n')
    with devnet_node(folder, "--config", folder / "weir.toml") as (_, api, watch):
        weir(api, "queue", "set", "plain", "--kind", "folder", "--source", source, "--target", "plain", "--exclude", "*.tmp")
        for job in ("mirror", "plain"):
            watch.wait_for(lambda e, job=job: e["kind"] == "queue.done" and e["subject"] == job)
        same(paths(api), ["a", "gone", "hollow/", "link"])
        (source / "gone").unlink()
        eventually_strict(lambda: paths(api) == ["a", "hollow/", "link"], "the job deletes the file")
        unpack(source / "a", b"2")
        eventually_strict(lambda: api.request("GET", "/api/v1/collections/plain/data?path=a", raw=True) == b"2",
                          "the change time is noticed")
        same([entry["path"] for entry in api.everything("/api/v1/collections/plain/entries", recursive=1)],
             ["a", "cache/x", "gone", "hollow/", "link"])
        same(next((run["state"], run["files"]) for run in weir(api, "snapshots", "files")), ("complete", 4))
        too_long = folder / "deep" / "/".join(["n" * 250] * 5)
        too_long.mkdir(parents=True)
        os.link(source / "a", too_long / "a")
        (folder / "deep").rename(source / "deep")
        (source / "a").unlink()
        (source / "link").unlink()
        eventually_strict(lambda: "link" not in paths(api), "the job deletes the link")
        check("a" in paths(api), "a moved file that cannot be stored has lost its old path")


def a_job_that_keeps_failing_alerts_and_stops_the_heartbeat(folder: pathlib.Path) -> None:
    with push_monitor() as monitor, devnet_node(folder, *monitor.options()) as (_, api, watch):
        weir(api, "queue", "set", "inbox", "--kind", "folder", "--source", folder / "inbox", "--target", "files", "--retries", 1)
        watch.wait_for(lambda e: e["kind"] == "risk.raised" and e["subject"] == "job/inbox")
        same([(item["code"], item["severity"]) for item in api.get("/api/v1/conditions")["items"]], [("source-absent", "notice")])
        for _ in range(4):
            run_job(api, "inbox")
        await_doctor(api, "warning", "inbox keeps failing")
        same([item["subject"] for item in api.get("/api/v1/summary")["attention"] if item["kind"] == "job"], ["inbox"])
        (folder / "inbox").mkdir()
        watch.wait_for(lambda e: e["kind"] == "risk.cleared" and e["subject"] == "job/inbox")
        monitor.await_beats()


if __name__ == "__main__":
    run_tests([the_change_time_finds_other_bytes_and_makes_no_version_of_the_same, a_failed_path_spares_only_itself,
               excludes_work_as_people_type_them, a_file_is_stored_if_it_only_grows,
               an_outage_repeats_only_the_files_without_an_answer, a_job_has_the_settings_of_sync,
               a_job_that_keeps_failing_alerts_and_stops_the_heartbeat])
