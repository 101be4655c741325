#!/usr/bin/env python3
"""A vault in a bucket that has a lock, a policy, versions or a cap. The stand-in refuses as the services are documented to."""
import contextlib
import pathlib
import random
import threading
from collections.abc import Iterator
from typing import Any

from support.checks import same
from support.harness import DEADLINE, check, run_tests, write_tree
from support.node.journal import shifted_clock
from support.polling import eventually
from support.recovery.vaults import NAME, Computer, computer, recovered, tree_of, worries
from support.servers.s3_bucket import SERVICES, Bucket, Service, refusal, served
from support.values import MIB

PLACE = "s3://bucket/my vault"


@contextlib.contextmanager
def home_with_bucket(folder: pathlib.Path, service: Service, *options: str, **server: Any) -> Iterator[tuple[Computer, Bucket]]:
    with served(Bucket(service), **server) as bucket, computer(folder) as home:
        home.init("--vault", PLACE, "--keep-free", "none", "--set", f"dataset_s3.url={bucket.url}",
                  "--set", f"dataset_s3.credentials_file={bucket.key_file(folder)}", *options)
        home.start()
        add_run(home, folder, "letter")
        same(home.run("status", NAME, "--wait")["verdict"], "safe")
        yield home, bucket


def add_run(home: Computer, folder: pathlib.Path, name: str, size: int = 3000) -> int:
    write_tree(folder / "source", {name: random.Random(name).randbytes(size)})
    return home.back_up(folder / "source")


def source_of(folder: pathlib.Path, bucket: Bucket) -> tuple[object, ...]:
    return "--vault", PLACE, "--vault-url", bucket.url, "--vault-credentials-file", bucket.key_file(folder)


def add_vault(home: Computer, name: str, bucket: Bucket, folder: pathlib.Path) -> str:
    return home.run("vault", "add", name, PLACE, "--url", bucket.url, "--credentials-file", bucket.key_file(folder))["protection"]


def refuse_reads(bucket: Bucket, part_of_key: str, code: str) -> None:
    bucket.refuses = lambda method, key, _: refusal(403, code) if method == "GET" and key and part_of_key in key else None


def codes_of(report: dict) -> list[str]:
    return [warning["code"] for warning in worries(report)]


def a_locked_bucket_takes_every_run(folder: pathlib.Path) -> None:
    service = Service(lock=(409, "ObjectLockedByBucketPolicy"), conditional_writes="required", range_status=200)
    with home_with_bucket(folder, service) as (home, bucket):
        home.run("offload", NAME)
        eventually(lambda: not home.get("/pieces")["items"][0]["local"], "the offload")
        home.run("vault", "prune", "main")
        check(any(method == "DELETE" and "/catalog/" in key for method, key, _ in bucket.requests), "no deletion was tried")
        add_run(home, folder, "later", 17 * MIB)  # goes in parts
        same(home.sync()["runs"][0]["run"], 2)
        with recovered(folder, home.words, *source_of(folder, bucket)) as (new, report):
            same((worries(report), new.download()), ([], tree_of(folder / "source")))


def a_refusal_is_not_damage(folder: pathlib.Path) -> None:
    with home_with_bucket(folder, Service()) as (home, bucket):
        refuse_reads(bucket, "/pieces/", "CapExceeded")
        found = home.run("vault", "check", expect=1)
        check(found["damaged"] == 0 and "CapExceeded" in found["problem"]["message"], f"{found}")
        same(home.run("status", NAME)["verdict"], "safe")
        with computer(folder) as new:
            done = new.call("recover", *source_of(folder, bucket), typed=home.words)
            check(done.returncode == 1 and "CapExceeded" in (text := done.stdout + done.stderr) and "damaged" not in text, f"{done}")
        refuse_reads(bucket, "/catalog/", "AccessDenied")
        home.refuses("AccessDenied", "recover", "--dry-run", *source_of(folder, bucket), typed=home.words)
        refuse_reads(bucket, "nothing", "")
        same(home.run("vault", "check")["damaged"], 0)

        home.sync()  # a new base follows the refused catalog
        bucket.versions.clear()
        check("emptied" in home.sync(expect=1)["problem"]["message"], "an emptied bucket is called absent")
        same(home.conditions()["vault-failing:main"]["severity"], "warning")


def a_bucket_that_is_emptied_during_a_sync_warns(folder: pathlib.Path) -> None:
    with home_with_bucket(folder, Service()) as (home, bucket):
        def empty_once_the_vault_was_recognized(_: str, key: str, query: object) -> None:
            if not key and "pieces" in str(query):
                bucket.refuses = lambda *_: None
                bucket.versions.clear()

        home.sync()
        bucket.refuses = empty_once_the_vault_was_recognized
        check("emptied" in home.sync(expect=1)["problem"]["message"], "it was filled again without a word")


def a_refusal_holds_back_nothing_else(folder: pathlib.Path) -> None:
    with home_with_bucket(folder, Service()) as (home, bucket):
        archived = next(key for key in bucket.objects() if "/pieces/" in key)
        refuse_reads(bucket, "", "AccessDenied")  # a download cap
        home.await_run(add_run(home, folder, "later"))
        found = home.sync(expect=1)
        check(found["upToDate"] and found["damaged"] == 0 and "AccessDenied" in found["problem"]["message"], f"{found}")

        refuse_reads(bucket, archived, "InvalidObjectState")
        other, data = next((key, data) for key, data in bucket.objects().items() if "/pieces/" in key and key != archived)
        bucket.put(other, data[::-1])
        found = home.run("vault", "check", expect=1)
        check(found["damaged"] == 1 and "InvalidObjectState" in found["problem"]["message"], f"{found}")
        refuse_reads(bucket, "nothing", "")
        same((home.sync()["state"], bucket.objects()[other]), ("ready", data))


def each_service_has_its_own_endpoint_and_key(folder: pathlib.Path) -> None:
    said = {"amazon": "locked for 30 days", "b2": "not against ransomware. Deletions free no room", "wasabi": "cannot delete",
            "r2": "neither delete nor overwrite", "google": "RetentionPolicyNotMet", "nas": "Deletions free room"}
    with contextlib.ExitStack() as stack, computer(folder) as home:
        buckets = {name: stack.enter_context(served(Bucket(SERVICES.get(name, Service()), f"hunter2{name}", "/v1/s3" * (name == "nas"))))
                   for name in said}
        amazon, nas = buckets["amazon"], buckets["nas"]
        amazon.url = amazon.url.replace("127.0.0.1", "{bucket}.localhost")
        home.init("--set", f"dataset_s3.url={nas.url}", "--set", f"dataset_s3.credentials_file={nas.key_file(folder)}")
        home.start()
        for text, *options in (("SignatureDoesNotMatch", "--url", nas.url),  # it does not get the key of dataset_s3
                               ("not the secret itself", "--credentials-file", "access:hunter2"),
                               ("without a password", "--url", "http://access:hunter2@127.0.0.1")):
            done = home.call("vault", "add", "a", PLACE, *options)
            check(text in done.stderr and "hunter2" not in done.stderr, f"{done}")
        home.refuses("Only an S3 vault", "vault", "add", "a", folder / "usb", "--url", nas.url)
        refuse_reads(nas, "", "AccessDenied")
        home.refuses("does not return a range", "vault", "add", "a", PLACE)
        refuse_reads(nas, "nothing", "")
        same(nas.objects(), {})
        for name, bucket in buckets.items():
            check(said[name] in (protection := add_vault(home, name, bucket, folder)), protection)
        add_run(home, folder, "letter")
        for name, bucket in buckets.items():
            home.sync(name)
            same(worries(home.run("recover", "--dry-run", *source_of(folder, bucket), typed=home.words)), [])

        nas.secret = "hunter2new"
        same(home.run("vault", "add", "nas", PLACE, "--credentials-file", nas.key_file(folder))["url"], nas.url)
        home.sync("nas")
        home.node.stop()
        stored = [home.node.log.read_bytes(), *tree_of(home.node.folder).values()]
        check(not any(b"hunter2" in data for data in stored), "a secret is stored")
        amazon.secret = "another"
        with recovered(folder, home.words, *source_of(folder, amazon)) as (new, _):
            same(new.vault("amazon")["url"], amazon.url)
            same(new.run("vault", "check", "amazon")["damaged"], 0)


def versions_survive_ransomware(folder: pathlib.Path) -> None:
    with home_with_bucket(folder, SERVICES["wasabi"]) as (home, bucket), served(Bucket()) as spare:
        first, at = tree_of(folder / "source"), home.sync()["written"]
        (folder / "source/letter").unlink()
        home.run("forget", f"{NAME}/letter")
        add_run(home, folder, "later")
        home.sync()
        home.run("vault", "prune", "main")
        check(any("/pieces/" in key for key in bucket.versions.keys() - bucket.objects().keys()), "no piece was deleted")
        bucket.refuses = lambda _, __, query: refusal(403, "InvalidObjectState") if "versionId" in query else None
        same(worries(home.run("recover", "--dry-run", "--vault", PLACE, typed=home.words)), [])  # it needs no version
        refuse_reads(bucket, "nothing", "")
        home.node.stop()
        for index, (key, data) in enumerate(sorted(bucket.objects().items())):
            bucket.versions[key].insert(0, ("expired", b"ransom"))  # the oldest version need not be the right one
            bucket.put(key, data[::-1])
            if index % 2:
                bucket.put(key, None)
        with recovered(folder, home.words, *source_of(folder, bucket), "--at", at) as (new, _):
            same(new.download(), first)
        with recovered(folder, home.words, *source_of(folder, bucket)) as (new, report):
            same((codes_of(report), new.download()), (["earlier-versions"], tree_of(folder / "source")))
            new.run("resume")
            add_vault(new, "spare", spare, folder)
            new.sync("spare")
            check("deleted or overwritten" in new.vault()["problem"]["message"], f"{new.vault()}")
            same(new.conditions()["vault-failing:main"]["severity"], "warning")
            new.run("vault", "rm", "main")
            same(new.download(), tree_of(folder / "source"))


def a_bucket_that_was_filled_again_gives_its_newest_run(folder: pathlib.Path) -> None:
    with home_with_bucket(folder, SERVICES["b2"]) as (home, bucket):
        add_run(home, folder, "second")
        home.sync()
        for key in bucket.objects():
            bucket.put(key, None)
        home.sync(expect=1)
        add_run(home, folder, "third")
        home.run("vault", "add", "main", PLACE)
        home.sync()
        key, data = next((key, data) for key, data in bucket.objects().items() if "/pieces/" in key)
        bucket.versions[key] = [("overwritten", data[::-1]), ("repaired", data)]  # the original has expired
        with recovered(folder, home.words, *source_of(folder, bucket)) as (new, report):
            same((worries(report), new.download()), ([], tree_of(folder / "source")))


def the_daily_check_reads_ranges(folder: pathlib.Path) -> None:
    with home_with_bucket(folder, Service()) as (home, bucket):
        home.await_run(add_run(home, folder, "large", 4 * MIB))
        small, data = min(((key, data) for key, data in bucket.objects().items() if "/pieces/" in key), key=lambda each: len(each[1]))
        home.node.stop()
        bucket.put(small, data[::-1])
        bucket.requests.clear()
        home.clock = shifted_clock(folder, 25 * 3600)
        home.start()
        eventually(lambda: home.vault()["checked"] > 0 and bucket.objects()[small] == data, "the repair")
        read = sum(size for _, key, size in bucket.requests if "/pieces/" in key and key != small)
        check(0 < read < MIB, f"{read} bytes were read")


def the_upload_limit_holds_within_a_request(folder: pathlib.Path) -> None:
    has_begun = threading.Event()

    def read_body(stream: Any, size: int) -> bytes:
        if size > MIB:
            has_begun.set()
        return stream.read(size)

    with home_with_bucket(folder, Service(), "--set", "upload-limit=32KiB/s", read_body=read_body) as (home, _):
        add_run(home, folder, "large", 15 * MIB)  # one request of eight minutes
        check(has_begun.wait(DEADLINE), "the node waits before the request instead of during it")
        same(home.named_run(), 1)
        home.node.stop()


if __name__ == "__main__":
    run_tests([a_locked_bucket_takes_every_run, a_refusal_is_not_damage, a_refusal_holds_back_nothing_else,
               a_bucket_that_is_emptied_during_a_sync_warns,
               each_service_has_its_own_endpoint_and_key, versions_survive_ransomware, a_bucket_that_was_filled_again_gives_its_newest_run,
               the_daily_check_reads_ranges, the_upload_limit_holds_within_a_request])
