#!/usr/bin/env python3
"""Append-only keys. tests/rpc/authorization.hpp has the operations that they cannot call at all."""
import datetime
import pathlib

from support.accounts.users import As, create, key_of
from support.checks import refused, same
from support.contents.versions import DAY, Files, prune, restart
from support.harness import devnet_node, run_tests, same_trees, weir, write_tree
from support.node.s3 import S3_LISTENER, s3_client


def it_adds_and_removes_no_version(folder: pathlib.Path) -> None:
    with devnet_node(folder, *S3_LISTENER) as (node, api, _):
        ann = create(api, "ann")
        key, s3 = key_of(ann, level="append"), s3_client(node, weir(api, "s3", "key", "new", "--append-only", "--owner", "ann")[0])
        refused(400, api, "POST", "/s3/keys", {"appendOnly": True, "bypassGovernance": True})
        refused(400, api, "POST", "/tokens", {"name": "x", "appendOnly": True, "admin": True})
        for setting in ({"versions": False}, {"keepLast": 1}, {"copies": 1}, {"lifecycle": [{"expireDays": 1}]}, {"encryption": "off"},
                        {"storage": "warm"}, {"allowDuplicateName": True}, {"providers": ["f01001"]}):
            refused(403, key, "POST", "/collections", {"name": "files", **setting})
        s3("PUT", "/files").expect(200)
        files = Files(key)
        files.put("a", b"first")
        s3("PUT", "/files/a", b"second").expect(200)
        s3("DELETE", "/files/a").expect(204)
        for version in (each["version"] for each in files.versions()):
            s3("DELETE", "/files/a", versionId=version).expect(403, "AccessDenied")
            same(key.post(f"{files.base}/remove-many", {"entries": [{"path": "a", "version": version}]})["items"][0]["code"], "forbidden")
        same(files.history("a"), [None, b"second", b"first"])


def it_writes_only_while_versions_are_on(folder: pathlib.Path) -> None:
    with devnet_node(folder, *S3_LISTENER) as (node, api, _):
        ann = create(api, "ann")
        key, s3 = key_of(ann, level="append"), s3_client(node, ann.post("/api/v1/s3/keys", {"appendOnly": True}))
        content = Files(ann, "kept", versions=True).put("a", b"other")["content"]
        plain, suspended = Files(ann, "plain", versions=False), Files(ann, "suspended", versions=True)
        upload = f"{suspended.route}/uploads/{key.post(f'{suspended.base}/uploads', {'path': 'a'})['id']}"
        key.request("PUT", f"/api/v1{upload}/parts/1?path=a", b"part")
        suspended.change(versions=False)
        refused(403, key, "POST", f"{upload}/complete?path=a", {"parts": 1, "overwrite": True})
        write_tree(folder / "source", {"a": b"synced", "b": b"synced"})
        for name, files in (("plain", plain), ("suspended", suspended)):
            files.put("a", b"original")
            for path in ("a", "new", "a/below"):
                refused(403, key, "PUT", f"{files.route}/data?path={path}&overwrite=1&displace=1", b"x")
                s3("PUT", f"/{name}/{path}", b"x").expect(403)
            s3("PUT", f"/{name}/a", b"", {"x-amz-copy-source": "kept/a"}).expect(403)
            s3("DELETE", f"/{name}/a").expect(403)
            refused(403, key, "DELETE", f"{files.route}/entries?all=1")
            refused(403, key, "POST", f"{files.route}/entries", {"path": "a", "content": content, "overwrite": True})
            refused(403, key, "POST", f"{files.route}/move", {"from": "a", "to": "b", "into": "kept"})
            refused(403, key, "POST", "/collections/kept/copy", {"from": "a", "to": "a", "into": name, "overwrite": True})
            weir(api, "sync", folder / "source", name, "--token", key.token, expect=1)
            same((files.paths(), files.history("a")), (["a"], [b"original"]))


def no_rule_prunes_what_it_replaced_for_30_days(folder: pathlib.Path) -> None:
    with devnet_node(folder, *S3_LISTENER) as (node, api, _):
        key = As(api, weir(api, "token", "new", "backup", "--owner", "local", "--append-only")[0]["token"])
        s3 = s3_client(node, api.post("/api/v1/s3/keys", {"appendOnly": True}))
        rules = {"counted": {"keepLast": 1}, "timed": {"keepWithin": "1h"}, "lifecycle": {"lifecycle": [{"noncurrentDays": 1}]}}
        paths = ("put", "s3", "large", "deleted", "moved", "synced", "by-owner")
        write_tree(folder / "source", {"synced": b"new", "added": b"new"})
        for name, rule in rules.items():
            files = Files(api, name, versions=True, **rule)
            for path in paths:
                files.put(path, b"original")
            files.put("by-owner", b"new")
            Files(key, name).put("put", b"new")
            s3("PUT", f"/{name}/s3", b"new").expect(200)
            s3("PUT", f"/{name}/large", bytes(300_000)).expect(200)
            s3("DELETE", f"/{name}/deleted").expect(204)
            key.post(f"{files.base}/move", {"from": "moved", "to": "elsewhere"})
            for path in ("deleted", "moved"):
                Files(key, name).put(path, b"new")
            weir(api, "sync", folder / "source", name, "--token", key.token)
        for offset, error, kept in (("29d", "0", paths[:-1]), ("29d", "1y", paths[:-1]), ("31d", "0", ())):
            api = restart(node, offset, error)
            for files in (Files(api, name) for name in rules):
                prune(files)
                same((files.route, tuple(path for path in paths if b"original" in files.history(path))), (files.route, kept))


def an_expiry_does_not_overwrite_a_protected_null_version(folder: pathlib.Path) -> None:
    with devnet_node(folder) as (node, api, _):
        key = As(api, api.post("/api/v1/tokens", {"name": "backup", "owner": "local", "appendOnly": True})["token"])
        files = Files(api, versions=False)
        files.put("a", b"original")
        files.change(versions=True)
        Files(key).put("a", b"new")
        files.change(versions=False, lifecycle=[{"expireDays": 1}])
        for offset, history in (("29d", [b"new", b"original"]), ("31d", [None, b"new"])):
            files.api = restart(node, offset)
            prune(files)
            same(files.history("a"), history)


def it_sets_no_lock_beyond_the_default(folder: pathlib.Path) -> None:
    def retention(mode: str, days: int) -> dict[str, str]:
        until = datetime.datetime.fromtimestamp(now / 1000 + days * DAY, datetime.UTC)
        return {"x-amz-object-lock-mode": mode, "x-amz-object-lock-retain-until-date": f"{until:%Y-%m-%dT%H:%M:%SZ}"}

    with devnet_node(folder, *S3_LISTENER) as (node, api, _):
        ann = create(api, "ann")
        plain, trusted, full = (s3_client(node, api.post("/api/v1/s3/keys", {"owner": "ann", **rights}))
                                for rights in ({"appendOnly": True}, {"appendOnly": True, "allowLocks": True}, {}))
        refused(403, ann, "POST", "/s3/keys", {"appendOnly": True, "allowLocks": True})
        refused(400, api, "POST", "/s3/keys", {"allowLocks": True})
        files = Files(ann, objectLock=True, lockMode="governance", lockDays=30)
        now = files.put("a", b"original")["modified"]
        plain("PUT", "/made-up", headers={"x-amz-bucket-object-lock-enabled": "true"}).expect(200)
        for path, lock in (("/made-up/b", retention("GOVERNANCE", 1)), ("/files/b", retention("GOVERNANCE", 31)),
                           ("/files/b", retention("COMPLIANCE", 1)), ("/files/b", {"x-amz-object-lock-legal-hold": "ON"})):
            for key, status in ((plain, 403), (trusted, 200)):
                key("PUT", path, b"new", lock).expect(status)
                key("PUT", path, headers={**lock, "x-amz-copy-source": "files/a"}).expect(status)
                key("POST", path, headers=lock, uploads="").expect(status)
        for lock in ({}, retention("GOVERNANCE", 29)):
            plain("PUT", "/files/c", b"new", lock).expect(200)
            same(plain("HEAD", "/files/c").headers["x-amz-object-lock-mode"], "GOVERNANCE")

        # The rule also holds for a lock that is not in the request which stores the version.
        [upload] = full("POST", "/files/d", headers=retention("COMPLIANCE", 365), uploads="").texts("UploadId")
        etag = plain("PUT", "/files/d", b"part", partNumber=1, uploadId=upload).expect(200).headers["ETag"]
        parts = f"<CompleteMultipartUpload><Part><PartNumber>1</PartNumber><ETag>{etag}</ETag></Part></CompleteMultipartUpload>"
        same(plain("POST", "/files/d", parts.encode(), uploadId=upload).texts("Code"), ["AccessDenied"])


def sync_works_with_it(folder: pathlib.Path) -> None:
    with devnet_node(folder) as (_, api, _):
        key, source = key_of(create(api, "ann"), level="append"), folder / "source"
        write_tree(source, {"changed": b"first", "gone": b"gone", "becomes-folder": b"file", "large": bytes(3 << 20), "mode": b"mode"})
        weir(api, "sync", source, "files", "--versions", "--token", key.token)
        for name in ("gone", "becomes-folder"):
            (source / name).unlink()
        (source / "mode").chmod(0o700)
        write_tree(source, {"changed": b"second", "becomes-folder/file": b"below"})
        weir(api, "sync", source, "files", "--delete", "--token", key.token)
        weir(api, "get", "files", "-o", folder / "back", "--token", key.token)
        same((same_trees(source, folder / "back"), Files(key).history("changed"), Files(key).history("gone")),
             (True, [b"second", b"first"], [None, b"gone"]))


if __name__ == "__main__":
    run_tests([it_adds_and_removes_no_version, it_writes_only_while_versions_are_on, no_rule_prunes_what_it_replaced_for_30_days,
               an_expiry_does_not_overwrite_a_protected_null_version, it_sets_no_lock_beyond_the_default, sync_works_with_it])
