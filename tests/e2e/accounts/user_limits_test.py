#!/usr/bin/env python3
"""The limits of a user, what a lock can bind, and how settings and deletions meet a quota."""
import pathlib

from support.accounts.users import PASSWORD, As, create
from support.checks import refused, same
from support.clients.estuary import Estuary
from support.contents.versions import DAY, DAY_MS, Files
from support.harness import check, devnet_node, run_tests, weir, write_tree
from support.ipfs.swarm import swarm_node
from support.node.s3 import S3_LISTENER, s3_client
from support.polling import eventually

LIMITS = ("maxCopies", "maxLock", "lockModes", "storageKinds")


def limits_of(user: As) -> list[object]:
    account = user.get("/api/v1/users/me")
    return [account[name] for name in LIMITS]


def retention(mode: str, year: int) -> dict[str, str]:
    return {"x-amz-object-lock-mode": mode, "x-amz-object-lock-retain-until-date": f"{year}-01-01T00:00:00Z"}


def only_the_operator_sets_limits(folder: pathlib.Path) -> None:
    with devnet_node(folder) as (_, api, _):
        ann = create(api, "ann")
        same(limits_of(ann), [0, 0, ["governance", "compliance", "legal-hold"], ["market", "warm"]])
        flags = ("--max-copies", 3, "--max-lock", "30d", "--lock-modes", "governance,legal-hold", "--storage-kinds", "market")
        weir(api, "user", "set", "ann", *flags)
        code = weir(api, "user", "invite", "new", *flags)[0]["code"]
        bob = As(api, api.post("/api/v1/register", {"name": "bob", "password": PASSWORD, "invitation": code})["token"])
        for change in ({"maxCopies": 0}, {"maxLock": 0}, {"lockModes": ["compliance"]}, {"storageKinds": ["warm"]}):
            refused(403, ann, "PATCH", "/users/me", change)
        for change in ({"maxCopies": 101}, {"maxLock": "101y"}, {"lockModes": "governance,"}, {"storageKinds": []}):
            refused(400, api, "PATCH", "/users/ann", change)
        weir(api, "user", "set", "ann", "--quota", "1MiB")
        for user in (ann, bob):
            same(limits_of(user), [3, 30 * DAY, ["governance", "legal-hold"], ["market"]])
        same(weir(api, "user", "set", "ann", "--lock-modes", "none")[0]["lockModes"], [])


def every_way_in_keeps_to_the_copies_and_the_storage(folder: pathlib.Path) -> None:
    write_tree(folder / "source", {"file": b"data set"})
    with devnet_node(folder, *S3_LISTENER, "--storage", "warm", "--warm-wait", "5m", "--swarm", "/ip4/127.0.0.1/tcp/0",
                     "--reference-root", folder / "source") as (
            node, api, _):
        ann = create(api, "ann")
        files = Files(ann, copies=5, storage="warm")
        begun = ann.post("/api/v1/uploads", {"name": "begun", "copies": 9})["id"]
        ann.request("PUT", f"/api/v1/uploads/{begun}/files/a", b"begun")
        api.request("PATCH", "/api/v1/users/ann", {"maxCopies": 3, "storageKinds": ["market"]})
        estuary, s3 = Estuary(api.base, ann.token), s3_client(node, ann.post("/api/v1/s3/keys"))
        cid = ann.request("POST", "/api/v1/blocks", b"block")["cid"]
        dataset = api.post("/api/v1/datasets", {"name": "set", "path": str(folder / "source"), "owner": "ann"})["id"]

        for beyond in ({"copies": 4}, {"storage": "warm"}):
            for route in ("/uploads", "/collections"):
                refused(403, ann, "POST", route, {"name": "x", **beyond})
            refused(403, ann, "POST", "/fetches", {"cid": cid, "content": {"name": "x", **beyond}})
            refused(403, ann, "PATCH", Files(ann, next(iter(beyond)), versions=True).route, beyond)
        for beyond in ({"minReplicas": 4}, {"storage": "warm"}):
            refused(403, ann, "POST", "/replications", {"datasetId": dataset, **beyond})
        refused(403, ann, "POST", "/buckets", {"name": "x", "storage": "warm"})
        estuary.add("x", b"x", "replication=4", status=403)
        replication = ann.post("/api/v1/replications", {"datasetId": dataset})
        same(replication["minReplicas"], 3)  # warm storage would have 2
        refused(403, ann, "PATCH", f"/replications/{replication['id']}", {"minReplicas": 4})

        ann.post(f"/api/v1/uploads/{begun}/commit")
        refused(403, ann, "PATCH", f"/contents/{ann.upload('upload', {'': b'upload'})['id']}", {"copies": 4})
        files.put("entry", b"entry")
        s3("PUT", "/files/object", b"object").expect(200)
        estuary.add("estuary", b"estuary", f"coluuid={ann.get(files.base)['id']}")
        estuary("POST /pinning/pins", {"cid": cid, "name": "pin"}, status=202)
        write_tree(folder / "synced", {"one": b"1", "two": b"2"})
        weir(api, "sync", folder / "synced", "files", "--token", ann.token)
        for name in ("begun", "upload", "entry", "object", "estuary", "pin", "one", "two"):
            made = eventually(lambda name=name: next((c for c in ann.everything("/api/v1/contents")
                                                      if c["name"] == name and c["bucket"]), None), name)
            same((name, made["copies"], made["storage"]), (name, 3, "market"))


def a_pin_job_keeps_to_the_limits(folder: pathlib.Path) -> None:
    with swarm_node(folder / "node") as node:
        ann = create(node.api, "ann", maxCopies=1, storageKinds="warm")
        cid = ann.request("POST", "/api/v1/blocks", b"block")["cid"]
        ann.request("PUT", "/api/v1/queue/jobs/site", {"kind": "pin", "source": node("name", "publish", cid)[0]["name"]})
        [made] = eventually(lambda: ann.get("/api/v1/contents")["items"], "the job's content")
        same((made["copies"], made["storage"]), (1, "warm"))


def locks_keep_to_their_length_and_modes(folder: pathlib.Path) -> None:
    with devnet_node(folder, *S3_LISTENER) as (node, api, _):
        ann = create(api, "ann")
        files, s3 = Files(ann, objectLock=True), s3_client(node, ann.post("/api/v1/s3/keys"))
        service = As(api, api.post("/api/v1/tokens", {"name": "service"})["token"])
        for owner in (ann, service):
            refused(403, owner, "POST", "/collections", {"name": "long", "objectLock": True, "lockMode": "compliance", "lockDays": 401})
            Files(owner, "year", objectLock=True, lockMode="compliance", lockDays=400).put("a", b"a")
        weir(api, "user", "set", "ann", "--max-lock", "100y")
        century = Files(ann, "century", objectLock=True, lockMode="compliance", lockYears=100)
        century.put("a", b"a")
        now, entry = files.put("a", b"a")["modified"], f"/collections/{ann.get(files.base)['id']}/entry"
        year = 1970 + now // (365 * DAY_MS)

        def refused_over_s3(status: int, headers: dict[str, str]) -> None:
            s3("PUT", "/files/b", b"b", headers).expect(status)
            s3("PUT", "/files/b", b"", {**headers, "x-amz-copy-source": "files/a"}).expect(status)
            s3("POST", "/files/b", b"", headers, uploads="").expect(status)

        refused_over_s3(400, retention("GOVERNANCE", year + 102))
        for who in (ann, api):
            refused(400, who, "PATCH", entry, {"path": "a", "lockMode": "compliance", "lockedUntil": now + 36_530 * DAY_MS})

        api.request("PATCH", "/api/v1/users/ann", {"maxLock": "3y", "lockModes": ["governance"]})
        for headers in (retention("GOVERNANCE", year + 5), retention("COMPLIANCE", year + 2), {"x-amz-object-lock-legal-hold": "ON"}):
            refused_over_s3(403, headers)
        for mode, years in (("governance", 4), ("compliance", 1)):
            refused(403, ann, "PATCH", files.route, {"lockMode": mode, "lockYears": years})
            refused(403, ann, "PATCH", entry, {"path": "a", "lockMode": mode, "lockedUntil": now + years * 365 * DAY_MS})
        refused(403, ann, "PATCH", entry, {"path": "a", "legalHold": True})
        check("default retention" in refused(403, ann, "PUT", f"{century.route}/data?path=b", b"b")["detail"], "the reason")
        s3("PUT", "/files/b", b"b", retention("GOVERNANCE", year + 2)).expect(200)
        files.change(lockMode="governance", lockYears=3)
        same(files.put("c", b"c")["lockMode"], "governance")


def a_lock_protects_the_copies_of_its_time(folder: pathlib.Path) -> None:
    with devnet_node(folder) as (_, api, _):
        ann = create(api, "ann")
        files = Files(ann, objectLock=True, lockMode="compliance", lockDays=10, copies=2)
        old, current = (f"/contents/{files.put('a', body)['content']}" for body in (b"old", b"current"))
        ann.request("PATCH", f"/api/v1{old}", {"copies": 5})
        files.change(copies=9)
        until = files.versions()[0]["lockedUntil"]
        ann.request("PATCH", f"{files.base}/entry", {"path": "a", "lockedUntil": until + 1, "legalHold": True})
        later = f"/contents/{files.put('b', b'later')['content']}"
        api.request("PATCH", f"/api/v1{old}", {"copies": 3})
        refused(403, api, "PATCH", old, {"copies": 1})
        Files(api, ann.get(files.base)["id"]).change(copies=1)
        same([ann.get(f"/api/v1{each}")["copies"] for each in (old, current, later)], [2, 2, 9])


def a_default_retention_keeps_its_name(folder: pathlib.Path) -> None:
    with devnet_node(folder, *S3_LISTENER) as (node, api, _):
        ann = create(api, "ann")
        files = Files(ann, objectLock=True, lockMode="governance", lockDays=1)
        uuid = files.change(name="files", description="no rename")["id"]
        refused(403, ann, "PATCH", files.route, {"name": "aside"})
        refused(403, ann, "POST", "/collections", {"name": "files", "allowDuplicateName": True})
        for route in (files.route, f"{files.route}?force=1", "/users/me"):
            refused(403, ann, "DELETE", route)
        Estuary(api.base, ann.token)(f"DELETE /collections/{uuid}", status=403)
        s3_client(node, ann.post("/api/v1/s3/keys"))("DELETE", "/files").expect(403, "AccessDenied")
        Files(api, uuid).change(name="aside")
        api.request("DELETE", f"/api/v1/collections/{uuid}")


def settings_count_beyond_their_allowance(folder: pathlib.Path) -> None:
    with devnet_node(folder, "--swarm", "/ip4/127.0.0.1/tcp/0") as (_, api, _):
        ann = create(api, "ann", quota=40_000)
        files = Files(ann, versions=True)
        for number in range(5):
            same(ann.get("/api/v1/users/me")["usedBytes"], 0)
            ann.post(f"{files.base}/documents", {"name": f"d{number}", "text": "x" * 60_000})
        account = ann.get("/api/v1/users/me")
        check(37_000 < account["usedBytes"] == account["settingsBytes"], str(account))
        text = "x" * 4000
        refused(507, ann, "POST", f"{files.route}/documents", {"name": "more", "text": text})
        refused(507, ann, "PATCH", files.route, {"description": text})
        refused(507, ann, "PATCH", files.route, {"lifecycle": [{"prefix": text[:1000], "expireDays": 1}] * 4})
        refused(507, ann, "POST", "/collections", {"name": "more", "description": text})
        refused(507, ann, "POST", "/pin-objects", {"cid": "bafkqaaa", "meta": {"a": text}})
        api.request("PATCH", "/api/v1/users/ann", {"quota": 1})
        ann.post(f"{files.base}/documents", {"name": "d0", "text": "x" * 59_000})
        ann.request("DELETE", files.base)
        same(ann.get("/api/v1/users/me")["usedBytes"], 0)


def a_full_quota_refuses_no_deletion(folder: pathlib.Path) -> None:
    with devnet_node(folder, *S3_LISTENER) as (node, api, _):
        ann = create(api, "ann")
        files, s3 = Files(ann, versions=True), s3_client(node, ann.post("/api/v1/s3/keys"))
        a, b, c, absent = ("/".join([letter * 200] * 5) for letter in "abcd")
        written = [files.put(path, bytes([number]) * 10_240) for number, path in enumerate((a, b, c, c))]
        ann.post(f"{files.base}/commit")
        api.request("PATCH", "/api/v1/users/ann", {"quota": 100})
        files.erase(written[-1])
        files.delete(a)
        for path in (b, absent):
            s3("DELETE", f"/files/{path}").expect(204)
        ann.request("DELETE", f"{files.base}/entries?all=1")
        same((files.paths(), files.history(absent)), ([], []))
        same(ann.get("/api/v1/users/me")["oldVersionsSize"], 30_720)
        for words in (("collection", "ls"), ("user", "show", "me")):
            shown = weir(api, *words, "--token", ann.token, json_lines=False)
            check("30.0 KiB" in shown, shown)
        check("Old versions" in refused(507, ann, "PUT", f"{files.route}/data?path=new", b"new")["detail"], "the hint")


if __name__ == "__main__":
    run_tests([only_the_operator_sets_limits, every_way_in_keeps_to_the_copies_and_the_storage, a_pin_job_keeps_to_the_limits,
               locks_keep_to_their_length_and_modes, a_lock_protects_the_copies_of_its_time, a_default_retention_keeps_its_name,
               settings_count_beyond_their_allowance, a_full_quota_refuses_no_deletion])
