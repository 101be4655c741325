#!/usr/bin/env python3
"""A collection that its owner lets colleagues read or write. tests/rpc/authorization_test.cpp walks all its routes."""
import contextlib
import io
import json
import pathlib
import stat
import zipfile
from collections.abc import Iterator

from support.accounts.users import PASSWORD, As, Browser, create, login
from support.checks import refused, same
from support.cluster.fixture import Cluster
from support.harness import Api, Process, check, devnet_node, run_tests, same_trees, weir, write_tree
from support.node.faults import run_weir
from support.node.s3 import LARGE, S3_LISTENER, s3_client
from support.polling import eventually
from support.recovery.steps import ARCHIVE_OPTIONS, are_deals_settled, await_catalog, recover, run_recover, seed_words
from support.values import Json, data_of


def run(user: As, *words: object, expect: int = 0) -> list[Json]:
    return weir(user, *words, "--token", user.token, expect=expect)


def put(user: Api, route: str, path: str, data: bytes) -> Json:
    return user.request("PUT", f"/api/v1{route}/data?overwrite=true&path={path}", data)


def plans_of(ann: As) -> str:
    route = "/collections/" + ann.post("/api/v1/collections", {"name": "plans", "versions": True})["id"]
    put(ann, route, "a.txt", b"first")
    return route


@contextlib.contextmanager
def colleagues(folder: pathlib.Path) -> Iterator[tuple[Process, Api, As, As, str]]:
    with devnet_node(folder, *S3_LISTENER) as (node, api, _w):
        ann, bob = create(api, "ann"), create(api, "bob")
        yield node, api, ann, bob, plans_of(ann)


def a_writer_syncs_into_the_owners_collection(folder: pathlib.Path) -> None:
    with colleagues(folder) as (_, api, ann, bob, route):
        write_tree(folder / "mine", {"a.txt": b"second", "film": data_of("film", 20 << 20), "sub/b": b"b"})
        run(bob, "sync", folder / "mine", "plans", "--owner", "ann", expect=1)
        run(ann, "collection", "grant", "plans", "bob", "--read")
        run(bob, "sync", folder / "mine", "plans", "--owner", "ann", expect=1)
        run(ann, "collection", "grant", "plans", "bob", "--write")
        run(bob, "sync", folder / "mine", "plans", "--owner", "ann")
        same([(c["name"], c["owner"], c["access"]) for c in run(bob, "collection", "ls")], [("plans", "ann", "write")])
        check("--owner ann" in run_weir("ls", "plans", "--api", api.base, "--token", bob.token).stderr, "no hint")
        same([v.get("writer") for v in ann.get(f"/api/v1{route}/versions", path="a.txt", exact=1)["items"]], ["bob", None])
        used = {user["name"]: user["usedBytes"] for user in weir(api, "user", "ls")}
        check(used["bob"] == 0 and used["ann"] > 20 << 20, used)
        run(bob, "get", "plans", "--owner", "ann", "-o", folder / "back")
        check(same_trees(folder / "mine", folder / "back"), "the files came back changed")
        for words in (["status"], ["status", "plans", "--owner", "ann"], ["explain", "plans", "--owner", "ann"], ["ls"],
                      ["snapshots", "plans", "--owner", "ann"], ["find", "film"]):
            run(bob, *words)

        run(bob, "collection", "rm", "plans", "a.txt", "--owner", "ann")
        versions = ann.get(f"/api/v1{route}/versions", path="a.txt", exact=1)["items"]
        same([(v.get("deleteMarker", False), v.get("writer")) for v in versions], [(True, "bob"), (False, "bob"), (False, None)])
        refused(403, bob, "DELETE", f"{route}/versions?path=a.txt&version={versions[-1]['version']}")
        weir(api, "user", "set", "ann", "--quota", f"{used['ann'] + 1000}B")
        refused(507, bob, "PUT", f"{route}/data?path=more", data_of("more", 100_000))
        ann.request("PATCH", "/api/v1" + route, {"versions": False})
        refused(403, bob, "PUT", f"{route}/data?overwrite=true&path=sub/b", b"erases the file")

        run(ann, "collection", "revoke", "plans", "bob")
        same((run(bob, "collection", "ls"), run(ann, "collection", "grants", "plans")), ([], []))
        check("needs versions" in refused(409, ann, "PUT", f"{route}/grants/bob", {"access": "write"})["detail"], "no reason")


def a_grantee_reaches_nothing_else_of_the_owner(folder: pathlib.Path) -> None:
    with colleagues(folder) as (_, api, ann, bob, route):
        diary = ann.post("/api/v1/collections", {"name": "diary", "versions": True})["id"]
        secret = put(ann, f"/collections/{diary}", "secret", b"not for Bob")
        run(ann, "collection", "grant", "plans", "bob", "--write")
        granted = bob.get(f"/api/v1{route}/entry", path="a.txt")["content"]
        same(bob.request("GET", f"/api/v1/contents/{granted}/data/", raw=True), b"first")
        for path in (f"/collections/{diary}", "/collections/diary", "/collections/plans", f"/contents/{secret['content']}/data/",
                     f"/contents/{secret['cid']}/data/", f"/blocks/{secret['cid']}", f"/archive?collection={diary}",
                     "/resolve?name=diary&owner=ann", f"/contents/{granted}"):
            refused(404, bob, "GET", path)
        for path, body in (("entries", {"path": "x", "content": secret["content"]}),
                           ("link-many", {"entries": [{"path": "x", "content": secret["content"]}]}),
                           ("copy-one", {"path": "x", "source": "secret", "sourceCollection": diary}),
                           ("copy-one", {"path": "x", "source": "secret", "sourceCollection": "diary"}),
                           ("copy", {"from": "a.txt", "to": "x", "into": diary}), ("move", {"from": "a.txt", "to": "x", "into": "diary"})):
            with contextlib.suppress(OSError):
                bob.post(f"/api/v1{route}/{path}", body)
            same([[e["path"] for e in ann.get(f"/api/v1{each}/entries")["items"]] for each in (route, "/collections/diary")],
                 [["a.txt"], ["secret"]])
        refused(403, bob, "POST", f"{route}/shares", {"path": "a.txt"})
        ann.post(f"/api/v1/collections/{diary}/copy", {"from": "secret", "to": "template", "into": route.split("/")[-1]})
        copied = bob.get(f"/api/v1{route}/entry", path="template")["content"]
        same((copied, bob.get(f"/api/v1/contents/{copied}/files")["name"]), (secret["content"], "template"))
        check(b"secret" not in bob.request("GET", f"/api/v1/archive?content={copied}", raw=True), "the archive has the private path")
        events = [event for t in bob.everything("/api/v1/events") for event in t["events"]]
        same({event["kind"] for event in events if event["owner"] == "ann"}, {"grant.changed"})

        own = bob.post("/api/v1/collections", {"name": "plans"})["id"]
        first = bob.get("/api/v1/collections", limit=1)
        second = bob.get("/api/v1/collections", limit=1, after=first["next"])
        same([page["items"][0]["id"] for page in (first, second)] + [second["next"]], [own, route.split("/")[-1], None])
        same([each["uuid"] for each in bob.get("/collections")], [own])  # Estuary's API has no grants
        weir(api, "user", "disable", "ann")
        refused(403, bob, "GET", f"{route}/data?path=a.txt")


def an_s3_key_for_the_collection_ends_with_the_grant(folder: pathlib.Path) -> None:
    with colleagues(folder) as (node, _, ann, bob, route):
        ann.post("/api/v1/collections", {"name": "diary"})
        run(bob, "s3", "key", "new", "--bucket", "plans", "--owner", "ann", expect=1)
        run(ann, "collection", "grant", "plans", "bob", "--write")
        s3 = s3_client(node, run(bob, "s3", "key", "new", "--bucket", "plans", "--owner", "ann")[0])
        same(s3("GET", "/").expect(200).texts("Buckets/Bucket/Name"), ["plans"])
        s3("PUT", "/plans/large", LARGE).expect(200)
        same((s3("GET", "/plans/a.txt").expect(200).body, ann.get(f"/api/v1{route}/entry", path="large")["writer"]), (b"first", "bob"))
        check(s3("GET", "/diary").status in (403, 404) and s3("PUT", "/other").status != 200, "the key reaches another bucket")
        s3_client(node, run(bob, "s3", "key", "new")[0])("GET", "/plans/a.txt").expect(404)
        run(ann, "collection", "grant", "plans", "bob", "--read")
        s3("PUT", "/plans/b", b"b").expect(403)
        run(ann, "collection", "revoke", "plans", "bob")
        run(ann, "collection", "grant", "plans", "bob", "--write")
        s3("GET", "/plans/a.txt").expect(403, "InvalidAccessKeyId")


def a_folder_comes_as_a_zip_archive(folder: pathlib.Path) -> None:
    with colleagues(folder) as (_, _a, ann, bob, route):
        files = {"empty": b"", "Übung/large": LARGE, "back\\slash": b"x", "run.sh": b"true"}
        write_tree(folder / "mine", files)
        (folder / "mine/run.sh").chmod(0o750)
        (folder / "mine/hollow").mkdir()
        (folder / "mine/link").symlink_to("run.sh")
        run(ann, "sync", folder / "mine", "plans", "--delete")
        run(ann, "collection", "grant", "plans", "bob", "--read")
        archive = zipfile.ZipFile(io.BytesIO(bob.request("GET", f"/api/v1/archive?format=zip&collection={route.split('/')[-1]}", raw=True)))
        same({name: archive.read(name) for name in archive.namelist() if not name.endswith("/")},
             {"plans/" + name.replace("\\", "_"): data for name, data in {**files, "link": b"run.sh"}.items()})
        script, link, hollow = (archive.getinfo(f"plans/{name}").external_attr >> 16 for name in ("run.sh", "link", "hollow/"))
        same((stat.filemode(script), stat.S_ISLNK(link), stat.S_ISDIR(hollow)), ("-rwxr-x---", True, True))


def grants_come_back_in_a_recovery_that_names_the_operators_tokens(folder: pathlib.Path) -> None:
    with Cluster(folder, 0) as cluster:
        api = (node := cluster.node("node", *ARCHIVE_OPTIONS).restart()).api
        cluster.control.post("/devnet/fund", {"address": api.post("/api/v1/wallets", {"name": "default"})["addr"], "amount": "1000FIL"})
        ann, bob = create(api, "ann"), create(api, "bob")
        route = plans_of(ann)
        eventually(lambda: weir(api, "bucket", "ls") and weir(api, "bucket", "ls")[0]["count"], "the bucket")
        weir(api, "bucket", "close", "global")
        run(ann, "collection", "grant", "plans", "bob", "--write")
        api.post("/api/v1/tokens", {"name": "old-server", "admin": True})
        words = seed_words(api)
        await_catalog(cluster, api, words, "mark")
        node.kill()
        report = recover(cluster, words, "--data", folder / "new")
        same([each["command"] for each in report["operatorCredentials"]], ["weir token rm old-server"])
        bob = As(cluster.node("new").restart().api, bob.token)
        put(bob, route, "b", b"after")
        same(bob.get(f"/api/v1{route}/entry", path="b")["writer"], "bob")


def a_revocation_reaches_the_catalog_long_before_its_interval(folder: pathlib.Path) -> None:
    with Cluster(folder, 0) as cluster:
        api = (node := cluster.node("node", "--encrypt", "--catalog", "--catalog-interval", "300d").restart()).api
        cluster.control.post("/devnet/fund", {"address": api.post("/api/v1/wallets", {"name": "default"})["addr"], "amount": "1000FIL"})
        ann, bob, words = create(api, "ann", password=PASSWORD), create(api, "bob"), seed_words(api)
        stolen = As(api, api.post("/api/v1/tokens", {"name": "laptop", "admin": True})["token"])
        session, browser = login(api, "ann"), Browser(api, ann.token)
        plans_of(ann)
        eventually(lambda: weir(api, "bucket", "ls") and weir(api, "bucket", "ls")[0]["count"], "the bucket")
        weir(api, "bucket", "close", "global")
        eventually(lambda: list(api.everything("/api/v1/pieces")), "the piece")
        weir(api, "catalog", "write")

        def recovers(names: list[str]) -> bool:
            cluster.control.post("/devnet/advance", {"epochs": 21})
            eventually(lambda: are_deals_settled(api), "the deals")
            done = run_recover(cluster, words, "--dry-run")
            return done.returncode == 0 and [each["name"] for each in json.loads(done.stdout).get("operatorCredentials", [])] == names

        eventually(lambda: recovers(["laptop"]), "the first catalog")
        weir(api, "token", "rm", "laptop")
        weir(api, "user", "disable", "bob")
        node.kill()  # the journal, not the node's memory, says that a revocation waits
        api = node.restart().api
        eventually(lambda: recovers([]), "a catalog without the token")
        node.kill()
        recover(cluster, words, "--data", folder / "new")
        api = cluster.node("new").restart().api
        for each in (stolen, bob, session):
            refused(401, As(api, each.token), "GET", "/session")
        refused(401, As(api, browser.cookie.partition("=")[2]), "GET", "/session")
        same(As(api, ann.token).get("/api/v1/session")["owner"], "ann")


if __name__ == "__main__":
    run_tests([a_writer_syncs_into_the_owners_collection, a_grantee_reaches_nothing_else_of_the_owner,
               an_s3_key_for_the_collection_ends_with_the_grant, a_folder_comes_as_a_zip_archive,
               grants_come_back_in_a_recovery_that_names_the_operators_tokens,
               a_revocation_reaches_the_catalog_long_before_its_interval])
