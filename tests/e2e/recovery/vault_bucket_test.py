#!/usr/bin/env python3
"""A vault in a bucket that has a lock, a policy or a cap. The stand-in refuses as those services are documented to."""
import base64
import contextlib
import hashlib
import pathlib
from collections.abc import Iterator
from typing import Any

from support.checks import same
from support.datasets.services import Answer, s3_handler, serving
from support.harness import check, run_tests, write_tree
from support.polling import eventually
from support.recovery.vaults import NAME, Computer, computer, recovered, tree_of, worries

PLACE = "s3://bucket/vault"


def refusal(status: int, code: str) -> Answer:
    return status, {}, f"<Error><Code>{code}</Code><Message>Refused.</Message></Error>".encode()


class Bucket:
    """It has a default retention, and a policy against overwrites. Like rclone, it answers a range with the status 200."""

    def __init__(self) -> None:
        self.objects: dict[str, bytes] = {}
        self.capped_folder, self.refused_deletions = "", 0

    def handle(self, method: str, path: str, query: dict[str, str], headers: Any, body: bytes) -> Answer:
        if method == "PUT" and headers.get("Content-MD5") != base64.b64encode(hashlib.md5(body).digest()).decode():
            return refusal(400, "InvalidRequest")
        if method == "PUT" and headers.get("If-None-Match") != "*":
            return refusal(403, "AccessDenied")
        if method == "PUT" and path.removeprefix("/bucket/") in self.objects:
            return refusal(412, "PreconditionFailed")
        if method == "DELETE":
            self.refused_deletions += 1
            return refusal(409, "ObjectLockedByBucketPolicy")
        if method == "GET" and self.capped_folder and f"/{self.capped_folder}/" in path:
            return refusal(403, "AccessDenied" if self.capped_folder == "catalog" else "CapExceeded")
        status, fields, content = s3_handler(self.objects)(method, path, query, headers, body)
        return 200 if status == 206 else status, fields, content


@contextlib.contextmanager
def home_with_bucket(folder: pathlib.Path) -> Iterator[tuple[Computer, Bucket, str]]:
    bucket = Bucket()
    with serving(bucket.handle) as url, computer(folder) as home:
        home.init("--vault", PLACE, "--keep-free", "none", "--set", f"dataset_s3.url={url}")
        home.start()
        write_tree(folder / "source", {"letter": b"Dear Bo"})
        home.back_up(folder / "source")
        same(home.run("status", NAME, "--wait")["verdict"], "safe")
        yield home, bucket, url


def a_locked_bucket_takes_every_run(folder: pathlib.Path) -> None:
    with home_with_bucket(folder) as (home, bucket, url):
        home.run("offload", NAME)
        eventually(lambda: not home.get("/pieces")["items"][0]["local"], "the offload")
        home.run("vault", "prune", "main")
        check(bucket.refused_deletions > 0, "no deletion was tried")
        write_tree(folder / "source", {"later": b"later"})
        home.back_up(folder / "source")
        same(home.sync()["runs"][0]["run"], 2)
        with recovered(folder, home.words, "--vault", PLACE, "--vault-url", url) as (new, report):
            same((worries(report), new.download()), ([], tree_of(folder / "source")))


def a_refusal_is_not_damage(folder: pathlib.Path) -> None:
    with home_with_bucket(folder) as (home, bucket, url):
        bucket.capped_folder = "pieces"
        found = home.run("vault", "check", expect=1)
        check(found["damaged"] == 0 and "CapExceeded" in found["problem"]["message"], f"{found}")
        same(home.run("status", NAME)["verdict"], "safe")
        bucket.capped_folder = "catalog"
        home.refuses("AccessDenied", "recover", "--dry-run", "--vault", PLACE, "--vault-url", url, typed=home.words)
        bucket.capped_folder = ""
        same(home.run("vault", "check")["damaged"], 0)

        bucket.objects.clear()
        check("emptied" in home.sync(expect=1)["problem"]["message"], "an emptied bucket is called absent")
        same(home.conditions()["vault-failing:main"]["severity"], "warning")


if __name__ == "__main__":
    run_tests([a_locked_bucket_takes_every_run, a_refusal_is_not_damage])
