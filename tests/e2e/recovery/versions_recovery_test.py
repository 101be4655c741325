#!/usr/bin/env python3
"""A user's versions, rules, locks, limits and keys come back from a backup, and from the seed words alone."""
import pathlib
import subprocess
from typing import Any

from support.accounts.users import As, create, key_of
from support.checks import refused, same
from support.cluster.fixture import Cluster
from support.contents.versions import Files
from support.harness import DEADLINE, WEIR, Api, check, run_tests, weir
from support.polling import eventually
from support.recovery.steps import ARCHIVE_OPTIONS, are_deals_settled, await_catalog, lose, recover, seed_words, start_recovered


def describe(files: Files) -> list[Any]:
    settings = files.api.get(files.base)
    fields = ("path", "version", "deleteMarker", "modified", "replaced", "lockMode", "lockedUntil", "legalHold", "tags")
    return [[settings[name] for name in ("versioning", "keepYearly", "objectLock", "lockDays", "oldVersions", "oldVersionsSize")],
            *([row[name] for name in fields] for row in files.versions())]


def check_archive(api: Api, token: str, expected: list[Any]) -> None:
    files = Files(As(api, token))
    same(describe(files), expected)
    same((files.history("a"), files.history("gone")), ([b"second", b"first"], [None, b"gone"]))
    oldest = files.versions(path="a", exact=1)[-1]
    for route in (f"/contents/{oldest['content']}", "/users/ann"):
        refused(403, api, "DELETE", route)
    refused(403, files.api, "PATCH", files.route, {"description": "by an append-only key"})
    same((api.get("/api/v1/users/ann")["maxCopies"], api.get("/api/v1/s3/keys")["items"][0]["appendOnly"]), (2, True))
    newest = files.put("a", b"third")
    same((newest["lockMode"], files.history("a")), ("compliance", [b"third", b"second", b"first"]))


def versions_and_locks_survive_the_loss_of_the_node(folder: pathlib.Path) -> None:
    with Cluster(folder, 0, *ARCHIVE_OPTIONS) as cluster:
        node = cluster.node("old").restart()
        cluster.members.append(node)
        wallet = node.api.post("/api/v1/wallets", {"name": "default"})["addr"]
        cluster.control.post("/devnet/fund", {"address": wallet, "amount": "1000FIL"})
        ann = create(node.api, "ann", maxCopies=2)
        appender = key_of(ann, level="append")
        ann.post("/api/v1/s3/keys", {"appendOnly": True})
        files = Files(ann, objectLock=True, lockMode="compliance", lockDays=30, keepYearly=3, copies=2)
        written = [files.put(path, body) for path, body in (("a", b"first"), ("a", b"second"), ("gone", b"gone"))]
        ann.request("PATCH", f"{files.base}/entry", {"path": "gone", "legalHold": True, "tags": [{"name": "case", "value": "7"}]})
        files.delete("gone")
        eventually(lambda: all(files.state_of(each) == "in_bucket" for each in written), "the bucket")
        weir(node.api, "bucket", "close", "global")
        eventually(lambda: all(files.state_of(each) == "active" for each in written) and are_deals_settled(node.api), "the deals")
        expected, words = describe(files), seed_words(node.api)
        await_catalog(cluster, node.api, words, "mark")
        weir(node.api, "queue", "set", "backup", "--target", folder / "backups")
        weir(node.api, "queue", "run", "backup")
        backup = eventually(lambda: next(folder.glob("backups/backup.2*"), None), "the backup")
        lose(cluster)

        report = recover(cluster, words, "--data", folder / "recovered")
        check(not report["lost"], str(report))
        check_archive(start_recovered(cluster, "recovered").api, appender.token, expected)
        lose(cluster)

        weir(None, "store", "restore", backup, "--data", folder / "restored")
        api = start_recovered(cluster, "restored").api
        subprocess.run([WEIR, "wallet", "restore", "--api", api.base], input=words, text=True, capture_output=True, timeout=DEADLINE,
                       check=True)
        check_archive(api, appender.token, expected)


if __name__ == "__main__":
    run_tests([versions_and_locks_survive_the_loss_of_the_node])
