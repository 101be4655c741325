#!/usr/bin/env python3
"""Naming the runs of a collection, seeing what its history stores, and removing paths from it."""
import calendar
import os
import pathlib
import re
import time

from support.checks import failure, same
from support.clients.s3 import Signer
from support.contents.versions import Files
from support.harness import Api, check, devnet_node, run_tests, weir, write_tree
from support.node.faults import refused, run_weir
from support.node.s3 import node_with_bucket


def a_run_has_a_name_that_get_takes(folder: pathlib.Path) -> None:
    with devnet_node(folder) as (_, api, _):
        for text in (b"first", b"second", b"third"):
            write_tree(folder, {"source/a": text})
            weir(api, "sync", folder / "source", "home", "--versions")
            if text == b"first":
                refused(api, "not-found", "cat", "home@previous/a", words=["weir snapshots home"])
        names = re.findall(r"home@\S+", weir(api, "snapshots", "home", json_lines=False))
        same([run["name"] for run in weir(api, "snapshots", "home")], names)
        same([weir(api, "cat", f"{name}/a", json_lines=False) for name in (*names, "home@previous")],
             ["first", "second", "third", "second"])
        weir(api, "sync", folder / "missing", "home", expect=1)
        same(weir(api, "cat", "home@Previous/a", json_lines=False), "third")
        refused(api, "invalid-argument", "sync", folder / "source", "home@previous")

        weir(api, "sync", folder / "source", "plain")
        weir(api, "sync", folder / "source", "plain")
        check("does not keep versions" in run_weir("cat", "plain@previous/a", "--api", api.base).stderr, "no warning")


def a_date_is_a_day_in_the_users_time_zone(folder: pathlib.Path) -> None:
    """The runs are at 17:30 UTC, which is 02:30 of the next day in Tokyo."""
    now = time.gmtime()

    def clock(hours: float) -> dict[str, str]:
        return {"WEIR_DEVNET_CLOCK_OFFSET": f"{int(hours * 3600) - now.tm_hour * 3600 - now.tm_min * 60}s"}

    for text, hours in ((b"good", 41.5), (b"spoilt", 65.5)):
        with devnet_node(folder, **clock(hours)) as (_, api, _):
            write_tree(folder, {"source/a": text})
            weir(api, "sync", folder / "source", "home", "--versions")
    with devnet_node(folder, **clock(82)) as (_, api, _):
        def cat(name: str, zone: str) -> tuple[str, str]:
            done = run_weir("cat", name, "--api", api.base, env={**os.environ, "TZ": zone, **clock(82)})
            check(done.returncode == 0, done)
            return done.stdout, done.stderr

        date = weir(api, "snapshots", "home")[-1]["time"][:10]
        for day in (date, "yesterday"):
            text, said = cat(f"home@{day}/a", "PST8")
            check(text == "spoilt" and re.search(rf"using the run that ended at {date} 09:3\d PST", said), said)
            text, said = cat(f"home@{day}/a", "JST-9")
            check(text == "good" and re.search(rf"using the run that ended at {date} 02:3\d JST", said), said)
        same(cat(f"home@{date}T23:59:59Z/a", "JST-9")[0], "spoilt")
        same(cat(f"home@{date}/a", "UTC0")[0], "spoilt")

        # In an option, a date is the start of the day. The second run ends on the day before only in UTC.
        tomorrow = time.strftime("%F", time.gmtime(calendar.timegm(time.strptime(date, "%Y-%m-%d")) + 86_400))
        for zone, text in (("JST-9", "good"), ("UTC0", "spoilt")):
            done = run_weir("api", "entries.download", "home", "--path", "a", "--as-of", tomorrow, "--api", api.base,
                            env={**os.environ, "TZ": zone})
            same(done.stdout, text)


def rows(usage: list[dict]) -> list[tuple]:
    return [(row["path"], row["files"], row["size"], row["oldVersions"], row["oldVersionsSize"]) for row in usage]


def du_lists_the_largest_with_their_old_versions(folder: pathlib.Path) -> None:
    with devnet_node(folder) as (_, api, _):
        files = Files(api, versions=True)
        for path, size in (("db", 500), ("db", 400), ("db", 1), ("a/deep/film", 700), ("a/b", 3), ("a.txt", 2),
                           ("ab/gone", 800), ("z/y", 5)):
            files.put(path, bytes(size))
        files.delete("ab/gone")
        [usage] = weir(api, "du", "files", "--limit", 2)
        same(rows([usage["total"]]), [("", 5, 711, 3, 1700)])
        same(rows(usage["folders"]), [("ab/", 0, 0, 1, 800), ("a/", 2, 703, 0, 0)])
        same(rows(usage["files"]), [("db", 1, 1, 2, 900), ("ab/gone", 0, 0, 1, 800)])
        [usage] = weir(api, "du", "files/a")
        same((rows(usage["folders"]), usage["total"]["size"]), ([("a/deep/", 1, 700, 0, 0)], 703))
        same(rows(weir(api, "du", "files/db")[0]["files"]), [("db", 1, 1, 2, 900)])
        check("files/ab/gone  (deleted)" in weir(api, "du", "files", json_lines=False), "the table")
        refused(api, "not-found", "du", "files/nothing")
        refused(api, "usage", "du", "files@latest", status=2)


def du_and_forget_go_through_many_versions(folder: pathlib.Path) -> None:
    count = 600  # more than one read of `du`, and one transaction of `forget`
    write_tree(folder / "source", {"kept": b"k", **{f"many/{number}": b"%04d" % number for number in range(count)}})
    with devnet_node(folder) as (_, api, _):
        weir(api, "sync", folder / "source", "files", "--versions")
        weir(api, "collection", "rm", "files", "many", "--recursive")
        Files(api).put("many/599", b"again")
        same(rows(weir(api, "du", "files")[0]["folders"]), [("many/", 1, 5, count, 4 * count)])
        same(weir(api, "forget", "files/many")[0]["oldVersions"], count)
        same([version["path"] for version in Files(api).versions()], ["kept"])


def forget_removes_a_path_from_all_history(folder: pathlib.Path) -> None:
    with devnet_node(folder) as (_, api, _):
        files = Files(api, versions=True, objectLock=True)
        first = files.put("secret/key", b"one")
        for path, data in (("secret/key", b"two"), ("secret/gone", b"gone"), ("secrets", b"other"), ("secret/locked", b"locked")):
            files.put(path, data)
        files.delete("secret/gone")
        weir(api, "collection", "cp", "files", "secret/key", "copy")
        weir(api, "collection", "lock", "files", "secret/locked", "--legal-hold")
        before = files.versions()
        refused(api, "forbidden", "forget", "files/secret", words=["legal hold"])
        weir(api, "collection", "lock", "files", "secret/locked", "--no-legal-hold")
        refused(api, "invalid-argument", "forget", "files")
        refused(api, "not-found", "forget", "files/sec")
        [planned] = weir(api, "forget", "files/secret", "--dry-run")
        same(planned, {"files": 2, "oldVersions": 2, "size": 16, "otherPaths": ["files/copy"], "dryRun": True})
        same(len(files.versions()), len(before))
        same(weir(api, "forget", "files/secret/"), [planned | {"dryRun": False}])
        same(([version["path"] for version in files.versions()], files.read("copy")), (["copy", "secrets"], b"two"))
        same(failure(api.get, f"/api/v1/contents/{first['content']}/data")[0], 404)


def sync_with_copy(api: Api, source: pathlib.Path, name: str, *options: str) -> Files:
    for path in (f"{name}/scan", f"{name}/copy", f"{name}/third"):
        write_tree(source / name, {path: name.encode() * 2000})
        weir(api, "sync", source / name, name + "-files", *options)
    return Files(api, name + "-files")


def rm_of_a_path_leaves_its_copies(folder: pathlib.Path) -> None:
    with devnet_node(folder) as (_, api, _):
        for name, options in (("kept", ("--versions",)), ("plain", ())):
            files = sync_with_copy(api, folder, name, *options)
            same(len({version["content"] for version in files.versions() if version["size"]}), 1)
            refused(api, "precondition", "api", "contents.remove", f"{name}/scan", "--yes")
            weir(api, "rm", f"{name}/scan", "--dry-run")
            same(len(files.history(f"{name}/scan")), 1)
            weir(api, "rm", f"{name}/scan", f"{name}/third")
            same([files.history(f"{name}/{path}") for path in ("scan", "copy", "third")], [[], [name.encode() * 2000], []])

        files = Files(api, versions=True)
        files.put("draft", b"earlier")
        weir(api, "collection", "mv", "files", "draft", "report")
        files.put("final", b"final")
        weir(api, "collection", "cp", "files", "final", "report", "--overwrite")
        weir(api, "rm", "report")
        same((files.history("report"), files.read("final")), ([None, b"earlier"], b"final"))
        files.put("final", b"edited")
        weir(api, "rm", "final")
        same(files.history("final"), [None, b"final"])


def an_s3_write_drops_what_weir_derived_from_other_bytes(folder: pathlib.Path) -> None:
    write_tree(folder / "source", dict.fromkeys(("put", "parts", "copied"), b"price: 100"))
    with node_with_bucket(folder) as (_, api, _, s3):
        def metadata(key: str) -> dict[str, str]:
            fields = s3("HEAD", f"/bucket/{key}").headers.items()
            return {name.lower(): value for name, value in fields if name.lower().startswith("x-amz-meta-")}

        weir(api, "sync", folder / "source", "bucket")
        before = metadata("put")
        check("x-amz-meta-weir-change" in before, before)
        s3("PUT", "/bucket/temporary", b"price: 999", metadata("copied")).expect(200)
        s3("PUT", "/bucket/copied", headers={"x-amz-copy-source": "bucket/temporary"}).expect(200)
        s3("PUT", "/bucket/put", b"price: 999", before).expect(200)
        [upload] = s3("POST", "/bucket/parts", headers=metadata("parts"), uploads="").texts("UploadId")
        etag = s3("PUT", "/bucket/parts", b"price: 999", partNumber=1, uploadId=upload).headers["etag"]
        parts = f"<CompleteMultipartUpload><Part><PartNumber>1</PartNumber><ETag>{etag}</ETag></Part></CompleteMultipartUpload>"
        s3("POST", "/bucket/parts", parts.encode(), uploadId=upload).expect(200)
        for key in ("put", "parts", "copied"):
            after = metadata(key)
            same((after["x-amz-meta-cid"], after.get("x-amz-meta-weir-change")), (s3("HEAD", f"/bucket/{key}").headers["weir-cid"], None))
            check(after["x-amz-meta-cid"] != before["x-amz-meta-cid"] and "x-amz-meta-mtime" in after, after)
        same(weir(api, "sync", folder / "source", "bucket")[0]["files"], 3)
        for data in (b"1", b"2"):
            s3("PUT", "/bucket/own", data, {"x-amz-meta-cid": before["x-amz-meta-cid"]}).expect(200)
            same(metadata("own")["x-amz-meta-cid"], before["x-amz-meta-cid"])


def a_second_content_encoding_field_leaves_no_comma(folder: pathlib.Path) -> None:
    with node_with_bucket(folder) as (_, _, _, s3):
        signer = Signer(s3.secret)
        headers = s3.signed(signer, "PUT", "/bucket/k", {}, {"x-amz-content-sha256": "STREAMING-AWS4-HMAC-SHA256-PAYLOAD",
                                                             "content-encoding": "gzip,aws-chunked", "x-amz-decoded-content-length": "1"})
        fields = headers | {"content-encoding": "gzip", "Content-Encoding": "aws-chunked"}  # as the AWS SDK for Java sends them
        s3.send("PUT", "/bucket/k", signer.chunked([b"x"]), fields).expect(200)
        same(s3("HEAD", "/bucket/k").headers["content-encoding"], "gzip")


if __name__ == "__main__":
    run_tests([a_run_has_a_name_that_get_takes, a_date_is_a_day_in_the_users_time_zone,
               du_lists_the_largest_with_their_old_versions, du_and_forget_go_through_many_versions,
               forget_removes_a_path_from_all_history, rm_of_a_path_leaves_its_copies,
               an_s3_write_drops_what_weir_derived_from_other_bytes, a_second_content_encoding_field_leaves_no_comma])
