#!/usr/bin/env python3
"""Versions of a collection: their history, the rules that remove them, and the locks that every removal respects."""
import pathlib
from typing import Any

from support.accounts.usage import crash, stored_blocks, user_on_node
from support.accounts.users import As, create, key_of
from support.checks import refused, same
from support.clients.estuary import Estuary
from support.cluster.fixture import Cluster
from support.contents.versions import DAY, DAY_MS, Files
from support.harness import Api, check, devnet_node, run_tests, weir, write_tree
from support.polling import eventually
from support.values import MIB, data_of


def restart_later(node: Any, days: float) -> Api:
    """Starts the node again with its clock `days` ahead of the real one."""
    node.stop()
    check(node.start(WEIR_DEVNET_CLOCK_OFFSET=str(int(days * DAY))).wait_ready(), node.tail())
    return Api(node.addresses["api"])


def replaced_and_deleted_files_are_kept(folder: pathlib.Path) -> None:
    with devnet_node(folder) as (node, api, _):
        files = Files(api, versions=False)
        files.put("a", b"before versions")
        same(weir(api, "collection", "change", "files", "--versions")[0]["versioning"], "on")
        first = files.put("a", b"first", "&mode=416&mtime=1000.5")
        same((first["mode"], first["mtime"], first["metadata"]["x-amz-meta-mode"]), (0o640, "1000.5", "100640"))
        files.put("old/b", b"b")
        api = files.api = restart_later(node, 1)
        files.put("a", b"second")
        files.delete("old/b")
        files.put("new", b"new")
        same((files.history("a"), files.history("old/b")), ([b"second", b"first", b"before versions"], [None, b"b"]))
        yesterday = first["modified"] + DAY_MS // 2
        same((files.paths(), files.paths(asOf=yesterday)), (["a", "new"], ["a", "old/"]))
        same(files.read("a", f"&asOf={yesterday}"), b"first")
        refused(404, api, "GET", f"{files.route}/data?path=new&asOf={yesterday}")
        refused(400, api, "GET", f"{files.route}/data?path=a&version=nonsense")
        same([(row["files"], row["size"]) for row in api.get(f"{files.base}/entries", asOf=yesterday, totals=1)["items"]],
             [(0, 5), (1, 1)])
        same(api.get(f"{files.base}/summary")["files"], 2)
        same((api.get(files.base)["oldVersions"], api.get(files.base)["oldVersionsSize"]), (4, 21))
        same([row["version"] for row in weir(api, "collection", "versions", "files", "a")][1:], [first["version"], "null"])
        check("deleted" in weir(api, "collection", "versions", "files", "old", json_lines=False), "no marker is shown")

        same(weir(api, "collection", "revert", "files", "a", first["version"])[0]["mode"], 0o640)
        weir(api, "collection", "rm-version", "files", "a", first["version"])
        same((files.history("a"), files.state_of(first) != "removed"), ([b"first", b"second", b"before versions"], True))
        files.erase(files.versions(path="a", exact=1)[0])
        same((files.read("a"), files.state_of(first)), (b"second", "removed"))
        files.erase(files.versions(path="old/b", exact=1)[0])
        same(files.read("old/b"), b"b")

        same(weir(api, "collection", "change", "files", "--no-versions")[0]["versioning"], "suspended")
        for body in (b"third", b"fourth"):
            same(files.put("a", body)["version"], "null")
        same(files.history("a"), [b"fourth", b"second"])
        weir(api, "rm", files.versions(path="a", exact=1)[0]["content"])
        same(files.history("a"), [None, b"second"])
        node.stop()
        check(weir(None, "store", "check", "--data", node.folder)[0]["whole"], "the records are not consistent")


def old_versions_count_in_the_quota(folder: pathlib.Path) -> None:
    with user_on_node(folder, quota=MIB) as (node, ann):
        files = Files(ann.api, versions=True)
        first = files.put("dump", data_of(1, 600_000))
        refused(507, ann.api, "PUT", f"{files.route}/data?path=dump&overwrite=1", data_of(2, 600_000))
        files.delete("dump")
        same(ann.used(), 600_000)
        refused(409, ann.api, "DELETE", files.route)
        files.erase(first)
        files.put("dump", data_of(2, 600_000))
        ann.api.request("DELETE", f"{files.base}?force=1")
        same(ann.used(), 0)
        eventually(lambda: stored_blocks(node) == 0, "the blocks to be released")


def no_way_of_deleting_passes_a_lock(folder: pathlib.Path) -> None:
    with devnet_node(folder) as (node, api, _):
        ann = create(api, "ann")
        files = Files(ann, objectLock=True, lockMode="compliance", lockDays=10, keepLast=1)
        estuary, uuid = Estuary(api.base, ann.token), ann.get(files.base)["id"]
        number = estuary.add("a", b"evidence", f"coluuid={uuid}")["estuaryId"]
        [locked] = files.versions()
        same((locked["lockMode"], locked["lockedUntil"] - locked["modified"]), ("compliance", 10 * DAY_MS))
        for _ in ("while it is current", "when it is an old version"):
            for who, route in ((ann, f"/contents/{locked['content']}"), (api, f"/contents/{locked['content']}"),
                               (api, f"/collections/{uuid}?force=1&bypassGovernance=1"), (api, "/users/ann"),
                               (api, f"/collections/{uuid}/versions?path=a&version={locked['version']}&bypassGovernance=1")):
                check("compliance" in refused(403, who, "DELETE", route)["detail"], route)
            estuary(f"DELETE /collections/{uuid}", status=403)
            estuary(f"DELETE /pinning/pins/{number}", status=403)
            [outcome] = ann.post(f"{files.base}/remove-many", {"entries": [{"path": "a", "version": locked["version"]}]})["items"]
            same(outcome["code"], "forbidden")
            for weaker in ({"lockMode": "none"}, {"lockedUntil": locked["lockedUntil"] - 1}):
                refused(403, api, "PATCH", f"/collections/{uuid}/entry",
                        {"path": "a", "version": locked["version"], "bypassGovernance": True, **weaker})
            refused(409, ann, "PATCH", files.route, {"versions": False})
            same(ann.post(f"{files.base}/prune")["versions"], 0)
            same(files.read("a", f"&version={locked['version']}"), b"evidence")
            held = files.put("a", b"newer")
        ann.request("PATCH", f"{files.base}/entry", {"path": "a", "legalHold": True})
        files.put("a", b"newest")

        api = restart_later(node, 11)
        files.api = As(api, ann.token)
        eventually(lambda: len(files.versions()) == 2, "the rule to remove the versions whose locks have ended")
        same(files.state_of(locked), "removed")
        refused(403, api, "DELETE", "/users/ann")
        weir(api, "collection", "lock", uuid, "a", "--version", held["version"], "--no-legal-hold")
        api.request("DELETE", "/api/v1/users/ann")


def only_the_operator_weakens_a_lock(folder: pathlib.Path) -> None:
    with devnet_node(folder) as (_, api, _):
        ann = create(api, "ann")
        refused(409, ann, "PATCH", Files(ann, "plain", versions=True).route, {"lockMode": "governance", "lockDays": 1})
        files = Files(ann, objectLock=True, lockMode="governance", lockYears=1)
        operator = Files(api, ann.get(files.base)["id"])
        version = files.put("a", b"a")
        ann.request("PATCH", f"{files.base}/entry", {"path": "a", "legalHold": True, "lockedUntil": version["lockedUntil"] + 1})
        erase = f"{operator.route}/versions?path=a&version={version['version']}"
        refused(403, ann, "PATCH", f"{files.route}/entry", {"path": "a", "legalHold": False})
        refused(403, ann, "PATCH", files.route, {"lockMode": "none"})
        refused(403, api, "DELETE", f"{erase}&bypassGovernance=1")
        api.request("PATCH", f"{operator.base}/entry", {"path": "a", "legalHold": False})
        for who in (ann, key_of(ann)):
            refused(403, who, "DELETE", f"{erase}&bypassGovernance=1")
            refused(403, who, "DELETE", f"{files.route}?force=1&bypassGovernance=1")
            refused(403, who, "POST", "/s3/keys", {"bypassGovernance": True})
        refused(403, api, "DELETE", erase)
        operator.erase(version, "&bypassGovernance=1")
        same(files.versions(), [])


def a_locked_version_keeps_its_copies(folder: pathlib.Path) -> None:
    with devnet_node(folder) as (_, api, watch):
        ann = create(api, "ann")
        key = key_of(ann, level="user")
        files = Files(ann, objectLock=True, copies=3)
        locked, free = (f"/contents/{files.put(path, path.encode())['content']}" for path in ("locked", "free"))
        ann.request("PATCH", f"{files.base}/entry", {"path": "locked", "legalHold": True})
        files.delete("locked")
        for who in (key, ann, api):
            check("legal hold" in refused(403, who, "PATCH", locked, {"copies": 2})["detail"], "the reason is missing")
        for change in ({"copies": 1}, {"providers": ["f01001", "f01002", "f01003"]}, {"storage": "market"}):
            refused(403, key, "PATCH", files.route, change)
        key.request("PATCH", files.base, {"description": "still allowed", "copies": 3})
        Files(api, ann.get(files.base)["id"]).change(copies=2)
        same([ann.get(f"/api/v1{each}")["copies"] for each in (locked, free)], [3, 2])
        files.change(copies=4)
        same([ann.get(f"/api/v1{each}")["copies"] for each in (locked, free)], [4, 4])

        eventually(lambda: all(ann.get(f"/api/v1{each}")["bucket"] for each in (locked, free)), "the bucket")
        weir(api, "bucket", "close", "global")
        for each in (locked, free):
            watch.wait_for(lambda event, each=each: event["kind"] == "content.active" and each.endswith(event["subject"]))
        refused(403, api, "POST", f"{locked}/offload", {"force": True})
        same(key.post(f"/api/v1{free}/offload", {"force": True})["local"], False)
        same(key.post(f"/api/v1{locked}/offload")["local"], False)


def lifecycle_rules_expire_files_and_uploads(folder: pathlib.Path) -> None:
    with devnet_node(folder) as (node, api, _):
        rules = [{"id": "logs", "prefix": "logs/", "expireDays": 1, "noncurrentDays": 5, "abortUploadDays": 1},
                 {"id": "tagged", "tags": [{"name": "Class", "value": "scratch"}], "expireDays": 1}]
        files = Files(api, versions=True, lifecycle=rules)
        refused(400, api, "PATCH", files.route, {"lifecycle": [{"id": "idle"}]})
        for path in ("keep", "logs/a", "tagged"):
            files.put(path, path.encode())
            api.post(f"{files.base}/uploads", {"path": path})
        api.request("PATCH", f"{files.base}/entry", {"path": "tagged", "tags": rules[1]["tags"]})
        planned = weir(api, "collection", "prune", "files", "--dry-run")[0]
        check(planned["expired"] == 0 and planned["next"] % DAY_MS == 0 < planned["next"], f"{planned}")

        api = files.api = restart_later(node, 3)
        eventually(lambda: files.paths(recursive=1) == ["keep"], "the files to expire")
        eventually(lambda: [each["path"] for each in api.everything(f"{files.base}/uploads")] == ["keep", "tagged"], "the abort")
        same(files.history("logs/a"), [None, b"logs/a"])
        files.api = restart_later(node, 10)
        eventually(lambda: [each["path"] for each in files.versions()] == ["keep", "tagged", "tagged"], "the old version to go")


def a_rule_is_applied_when_it_becomes_due(folder: pathlib.Path) -> None:
    with devnet_node(folder) as (node, api, _):
        files = Files(api, keepWithin="1d")
        files.put("a", b"old")
        now = files.put("a", b"new")["modified"]
        due = -(-api.post(f"{files.base}/prune")["next"] // 3_600_000) * 3_600_000
        files.api = restart_later(node, (due - now - 5000) / DAY_MS)
        eventually(lambda: len(files.versions()) == 1, "the due time")
        same(files.history("a"), [b"new"])


def pruning_continues_after_a_crash(folder: pathlib.Path) -> None:
    with user_on_node(folder, "--no-versions") as (node, ann):
        files = Files(ann.api, versions=True)
        content = files.put("seed", b"shared")["content"]
        entries = [{"path": f"f{number}", "content": content} for number in range(600)]
        for _ in range(2):
            ann.api.post(f"{files.base}/link-many", {"entries": entries, "overwrite": True})
        same(ann.api.get(files.base)["oldVersions"], 600)
        crash(node, "versions.pruned", lambda: ann.api.request("PATCH", files.base, {"keepLast": 1}))
        eventually(lambda: ann.api.get(files.base)["oldVersions"] == 0, "the rest to be pruned")
        same(ann.api.get(files.base)["entries"], 601)


def a_file_becomes_a_folder_and_back(folder: pathlib.Path) -> None:
    with devnet_node(folder) as (_, api, _):
        files = Files(api, versions=True)
        files.put("a", b"file")
        files.put("a/b/c", b"below", "&displace=1")
        files.put("link", b"a/b/c", "&symlink=1")
        write_tree(folder / "tree", {"a/b/c": b"below"})
        (folder / "tree/link").symlink_to("a/b/c")
        same(api.post(f"{files.base}/commit")["cid"], weir(api, "add", folder / "tree")[-1]["cid"])
        files.put("a", b"again", "&displace=1")
        same((files.paths(recursive=1), files.history("a")), (["a", "link"], [b"again", None, b"file"]))
        weir(api, "queue", "set", "inbox", "--kind", "folder", "--source", folder / "tree", "--target", "files")
        eventually(lambda: files.paths(recursive=1) == ["a/", "a/b/", "a/b/c", "link"], "the folder job to replace the file")


def a_collection_has_its_own_copies_and_starts_from_the_default(folder: pathlib.Path) -> None:
    with devnet_node(folder, "--versions", "--keep-daily", "7") as (_, api, watch):
        watch.wait_for(lambda event: event["kind"] == "archive.changed")
        providers = ["f01001", "f01002", "f01003"]
        [made] = weir(api, "collection", "create", "files", "--copies", 2, "--providers", ",".join(providers), "--keep-within", "2d")
        same((made["versioning"], made["keepDaily"], made["keepWithin"]), ("on", 7, 2 * DAY))
        same(weir(api, "collection", "create", "plain", "--no-versions")[0]["versioning"], "off")
        files = Files(api)
        contents = [f"/api/v1/contents/{files.put('a', body)['content']}" for body in (b"old", b"new")]
        same([(api.get(each)["copies"], api.get(each)["providers"]) for each in contents], [(2, providers)] * 2)
        refused(400, api, "PATCH", files.route, {"copies": 4})
        same(weir(api, "collection", "change", "files", "--copies", 4, "--any-provider")[0]["providers"], [])
        same([api.get(each)["copies"] for each in contents], [4, 4])


def a_new_leader_applies_the_rules(folder: pathlib.Path) -> None:
    with Cluster(folder, 3, "--no-versions", chain=False) as cluster:
        follower = cluster.followers()[0]
        files = Files(follower.api, versions=True)
        for body in (b"1", b"2", b"3"):
            files.put("a", body)
        cluster.leader().kill()
        cluster.leader()
        eventually(lambda: files.change(keepLast=2), "the new rule")
        for member in cluster.running():
            eventually(lambda member=member: len(Files(member.api).versions()) == 2, "the oldest version to go")
        same(files.history("a"), [b"3", b"2"])


if __name__ == "__main__":
    run_tests([replaced_and_deleted_files_are_kept, old_versions_count_in_the_quota, no_way_of_deleting_passes_a_lock,
               only_the_operator_weakens_a_lock, a_locked_version_keeps_its_copies,
               lifecycle_rules_expire_files_and_uploads,
               a_rule_is_applied_when_it_becomes_due, pruning_continues_after_a_crash, a_file_becomes_a_folder_and_back,
               a_collection_has_its_own_copies_and_starts_from_the_default, a_new_leader_applies_the_rules])
