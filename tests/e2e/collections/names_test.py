#!/usr/bin/env python3
"""One kind of name for contents, collections, data sets and FFS CIDs, and `weir verify`."""
import json
import pathlib
import random
import urllib.parse

from support.clients.ffs_tenant import HOT, Tenant
from support.datasets.node import running, snapshot
from support.harness import Api, check, devnet_node, run_tests, weir, write_tree
from support.node.faults import event, refused, run_weir

PICTURES = {"2026/a.jpg": random.Random(1).randbytes(200_000), "2026/b.jpg": b"b" * 1000, "notes.txt": b"summer\n"}


def text(api: Api, *words: object, expect: int = 0) -> str:
    return weir(api, *words, expect=expect, json_lines=False)


def differences(api: Api, *words: object) -> dict[str, str]:
    lines = weir(api, "verify", *words, expect=1)
    return {line["path"]: line["difference"] for line in lines[:-1]}


def a_collection_takes_every_verb(folder: pathlib.Path) -> None:
    source = folder / "source"
    write_tree(source, PICTURES)
    with devnet_node(folder) as (_, api, watch):
        weir(api, "sync", source, "s3://photos")
        check([line.split()[-1] for line in text(api, "ls", "photos").splitlines()] == ["NAME", "2026/", "notes.txt"], "ls")
        check(text(api, "cat", "photos/notes.txt") == "summer\n", "cat")
        check(weir(api, "estimate", "photos/2026")[0]["size"] == 201_000, "estimate")
        check("is waiting in the global bucket" in (said := text(api, "explain", "photos")) and "16.0 GiB" in said, said)
        check(differences(api, "photos", source) == dict.fromkeys(PICTURES, "unsafe"), "files without deals are verified")
        weir(api, "offload", "photos", expect=1)

        weir(api, "bucket", "close", "global")
        summary = weir(api, "status", "photos", "--wait")[0]["summary"]
        deals = [api.get(f"/api/v1/deals/{deal['uuid']}") for deal in api.everything("/api/v1/deals")]
        price = sum(int(deal["pricePerEpoch"]) * (deal["end"] - deal["start"]) for deal in deals)
        check((summary["verdict"], summary["files"], summary["activeDeals"], int(summary["cost"])) == ("safe", 3, 6, price), summary)
        check(0 < int(weir(api, "status", "photos/notes.txt")[0]["summary"]["cost"]) < price / 100, "a file's share")
        refused(api, "not-found", "status", "photos/nothing")
        refused(api, "not-found", "rm", "photos", words=["weir collection delete"])

        check(weir(api, "offload", "photos", "-n")[0]["contents"] == 3 and all(c["local"] for c in weir(api, "ls")), "dry run")
        check(weir(api, "offload", "photos/2026")[0]["contents"] == 2, "a folder is offloaded")
        check(weir(api, "offload", "photos")[0]["unchanged"] == 2, "the rest is offloaded")
        watch.wait_until_offloaded(folder)
        weir(api, "get", "photos/2026", "-o", folder / "back")
        check(snapshot(folder / "back") == snapshot(source / "2026"), "get")
        weir(api, "retrieve", "photos", "-o", folder)
        check(snapshot(folder / "photos") == snapshot(source), "retrieve")
        check(weir(api, "verify", "photos", source, "--from", "provider")[-1]["files"] == 3, "verify from providers")
        providers = [deal["provider"] for deal in deals]
        check(weir(api, "restore", "photos/notes.txt")[0]["contents"] == 1, "restore")
        watch.wait_for(event("content.restored"))

        for provider in providers:
            weir(api, "devnet", "set", provider, "corrupt-retrieval=on")
        found = differences(api, "photos/notes.txt", source / "notes.txt", "--from", "provider")
        check(found == {"": "unreadable"}, f"damaged copies at the providers: {found}")


def a_node_without_its_seed_verifies_nothing(folder: pathlib.Path) -> None:
    source = folder / "source"
    with devnet_node(folder, "--encrypt") as (_, api, _watch):
        for piece in (PICTURES, {"later": b"in another piece"}):
            write_tree(source, piece)
            weir(api, "sync", source, "photos")
            weir(api, "bucket", "close", "global")
            weir(api, "status", "photos", "--wait")
        weir(api, "verify", "photos", source)
    (folder / "node/keys").rename(folder / "lost-keys")
    with devnet_node(folder) as (_, api, _watch):
        check([item["code"] for item in api.get("/api/v1/conditions")["items"] if item["severity"] == "serious"] == ["seed-unreadable"],
              "the missing seed is no condition")
        found = differences(api, "photos", source)
        check(found == dict.fromkeys([*PICTURES, "later"], "unsafe"), f"a file is safe without the seed: {found}")


def verify_lists_every_difference(folder: pathlib.Path) -> None:
    source = folder / "source"
    write_tree(source, PICTURES)
    (source / "link").symlink_to("notes.txt")
    with devnet_node(folder) as (_, api, _watch):
        weir(api, "sync", source, "photos")
        weir(api, "add", source, "--name", "whole", "--profile", "unixfs-v0-2015")
        weir(api, "bucket", "close", "global")
        for name in ("photos", "whole"):
            weir(api, "status", name, "--wait")
            check(weir(api, "verify", name, source) == [{"verified": True, "files": 4, "differences": 0}], name)
        (source / "2026/b.jpg").unlink()
        done = run_weir("verify", "photos", source, "--one-way", "--api", api.base)
        check(done.returncode == 0 and "simulation" in done.stderr, f"{done}")
        write_tree(source, {"notes.txt": b"winter\n", "new": b""})
        (source / "link").unlink()
        (source / "link").symlink_to("new")
        expected = {"2026/b.jpg": "only-stored", "notes.txt": "differs", "link": "differs", "new": "not-stored"}
        for name in ("photos", "whole"):
            check((found := differences(api, name, source)) == expected, f"{name}: {found}")
        weir(api, "verify", "photos", source, "--exclude", "n*", "--exclude", "link", "--exclude", "b.jpg")
        (folder / "unmounted").mkdir()
        refused(api, "precondition", "verify", "photos", folder / "unmounted", "--one-way")
        refused(api, "precondition", "verify", "photos", source, "--exclude", "*")
        refused(api, "not-found", "verify", "photos", folder / "missing")


def names_keep_their_meaning_and_their_owner(folder: pathlib.Path) -> None:
    write_tree(folder / "source", {"a": b"in the collection"})
    with devnet_node(folder) as (_, api, _watch):
        first, second = (api.upload("monthly", {"a": data}) for data in (b"first", b"second"))
        said = refused(api, "invalid-argument", "cat", "monthly/a", words=[first["id"], second["id"], "NAME@TIME"])
        check(said.count("(content, 20") == 2, f"no dates: {said}")
        check(text(api, "cat", f"monthly@{first['created']}/a") == "first", "a time selects the older content")
        check(text(api, "cat", "monthly@2999-01-01/a") == "second", "a date selects the newest content")
        refused(api, "not-found", "ls", "monthly@2001-01-01")
        refused(api, "invalid-argument", "ls", "monthly@someday")
        refused(api, "not-found", "get", "nothing", "-o", folder / "out")
        refused(api, "not-found", "rm", "nothing")
        api.upload("me@2001-01-01", {"a": b"literal"})
        check(text(api, "cat", "me@2001-01-01/a") == "literal", "a name with @ is split")

        api.upload("both", {"a": b"in the content"})
        weir(api, "sync", folder / "source", "both")
        collection = weir(api, "collection", "show", "both")[0]["id"]
        done = run_weir("cat", "both/a", "--api", api.base)
        check(done.stdout == "in the content" and collection in done.stderr, f"{done}")
        for name in (collection, "s3://both"):
            check(text(api, "cat", f"{name}/a") == "in the collection", name)
        listed = {c["name"]: c["paths"] for c in weir(api, "ls")}
        check(listed["a"] == [{"collection": collection, "name": "both", "path": "a"}] and listed["both"] == [], listed)
        check({c["name"] for c in weir(api, "ls", "--standalone")} == set(listed) - {"a"}, "--standalone lists an object")

        token = weir(api, "token", "new", "ann")[0]["token"]
        for name in ("both", collection, first["id"], first["id"][:8], "s3://both"):
            refused(api, "not-found", "ls", name, "--token", token)
        query = urllib.parse.urlencode({"name": first["cid"], "owner": "local", "summary": 1})
        seen = api.request("GET", f"/api/v1/resolve?{query}", headers={"Authorization": f"Bearer {token}"})
        check((seen["kind"], seen["name"], seen["summary"]["size"]) == ("cid", "", 0), f"another owner's content: {seen}")
        weir(api, "add", folder / "source", "--name", "photos", "--token", token)
        refused(api, "not-found", "restore", "photos")
        check(weir(api, "status", "photos")[0]["name"] == "photos", "the operator does not find a user's content")
        weir(api, "collection", "new", "photos")
        check(weir(api, "status", "photos")[0]["kind"] == "collection", "a user's content hides the operator's collection")


def a_file_does_not_hide_another_collection(folder: pathlib.Path) -> None:
    write_tree(folder, {"home/docs/tax": b"old", "home/docs/other": b"other", "home/backup": b"script", "new/tax": b"only copy"})
    with devnet_node(folder) as (_, api, _watch):
        for source, name in (("home", "home"), ("new", "docs"), ("new", "backup")):
            weir(api, "sync", folder / source, name, "--versions")
        for name in ("docs/tax", "docs/", "backup", "backup@2999-01-01"):
            shown = weir(api, "status", name)[0]
            check(shown.get("kind") == "collection" and shown["summary"]["size"] == 9, f"{name} is a file of home: {shown}")
        for name in ("docs/tax", "backup"):
            refused(api, "invalid-argument", "rm", name, words=["weir collection rm"])
        check(text(api, "cat", "backup/tax", "home/backup", "home/docs/tax") == "only copyscriptold", "cat")
        done = run_weir("status", "docs/other", "--api", api.base)
        check(done.returncode == 0 and "using the content" in done.stderr, f"a path that only home has: {done}")
        weir(api, "rm", "docs/other")


def a_time_that_is_not_kept_gets_a_warning(folder: pathlib.Path) -> None:
    write_tree(folder / "source", {"a": b"first", "b": b"stays"})
    with devnet_node(folder) as (_, api, _watch):
        weir(api, "collection", "new", "files", "--keep-within", "30d")
        weir(api, "sync", folder / "source", "files")
        then = max(version["modified"] for version in weir(api, "ls", "files", "--versions"))
        write_tree(folder / "source", {"a": b"second"})
        weir(api, "sync", folder / "source", "files")
        done = run_weir("get", f"files@{then}", "-o", folder / "whole", "--api", api.base)
        check(snapshot(folder / "whole") == {"a": b"first", "b": b"stays"} and "warning" not in done.stderr, f"{done}")
        weir(api, "collection", "change", "files", "--keep-within", "0s", "--keep-last", "1")
        weir(api, "collection", "prune", "files")
        for words in (("get", "-o", folder / "partial"), ("status",)):
            done = run_weir(*words, f"files@{then}", "--api", api.base)
            check("may be missing" in done.stderr, f"no warning: {done}")
        check(snapshot(folder / "partial") == {"b": b"stays"}, "the old version was not removed")


def a_data_set_takes_every_verb(folder: pathlib.Path) -> None:
    with running(folder, "--devnet") as node:
        api, source = node.api, node.sources / "survey"
        write_tree(source, PICTURES)
        node.prepare("survey")
        check([row["path"] for row in node.weir("ls", "survey/2026")] == ["2026/a.jpg", "2026/b.jpg"], "ls")
        check(text(api, "cat", "survey/notes.txt") == "summer\n" and not node.weir("ls", "--standalone"), "cat")
        check(node.weir("status", "survey", "--wait", expect=1)[0]["verdict"] == "unprotected", "status")
        check("weir rep start" in text(api, "explain", "survey"), "explain")
        check(node.weir("estimate", "survey")[0]["size"] == 201_007, "estimate")
        check(set(differences(api, "survey", source, "--from", "provider").values()) == {"unreadable"}, "a local CAR is read")

        before = max(content["created"] for content in node.weir("ls"))
        write_tree(source, {"notes.txt": b"autumn!\n"})
        node.weir("prep", "rescan", "survey", "--watch")
        check(text(api, "cat", f"survey@{before}/notes.txt", "survey/notes.txt") == "summer\nautumn!\n", "an earlier index")

        node.weir("rep", "new", "--dataset-id", "survey", "--min-replicas", "2")
        node.weir("status", "survey", "--wait")
        check(node.weir("offload", "survey")[0]["contents"] >= 2, "offload")
        node.weir("verify", "survey", source, "--from", "provider")
        node.weir("verify", "survey/2026", source / "2026")
        node.weir("get", "survey", "-o", folder / "back")
        check(snapshot(folder / "back") == snapshot(source), "get")
        check(node.weir("restore", "survey")[0]["contents"] >= 2, "restore")


def an_ffs_cid_takes_the_reading_verbs(folder: pathlib.Path) -> None:
    with devnet_node(folder) as (_, api, watch):
        made = weir(api, "ffs", "new", "team")[0]
        tenant, mine = Tenant(api, made=made), ("--token", made["token"])
        cid = tenant.stage(b"kept hot")
        watch.wait_for(event("job.done", tenant.push(cid, HOT)))
        for content in weir(api, "ls", *mine):
            weir(api, "rm", content["id"], *mine)
        for name in (cid, cid[:20]):
            shown = weir(api, "status", name, *mine)[0]
            check((shown["kind"], shown["verdict"]) == ("ffs", "unprotected"), json.dumps(shown))
            check(text(api, "cat", name, *mine) == "kept hot", "cat")
        check(weir(api, "explain", cid)[0]["state"] == "pinned", "the operator does not see the hot copy")


if __name__ == "__main__":
    run_tests([a_collection_takes_every_verb, verify_lists_every_difference, names_keep_their_meaning_and_their_owner,
               a_file_does_not_hide_another_collection, a_time_that_is_not_kept_gets_a_warning,
               a_node_without_its_seed_verifies_nothing, a_data_set_takes_every_verb, an_ffs_cid_takes_the_reading_verbs])
