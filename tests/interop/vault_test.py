#!/usr/bin/env python3
"""A vault in a real MinIO and in `rclone serve s3`: a node and a cluster fill it, and the seed words bring the files back."""
import base64
import contextlib
import hashlib
import os
import pathlib
import random
import re
import socket
import subprocess
import sys
from collections.abc import Iterator

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "e2e"))
from installed import minio_binary, rclone_binary  # noqa: E402
from support.checks import same  # noqa: E402
from support.clients.s3 import S3  # noqa: E402
from support.cluster.fixture import Cluster  # noqa: E402
from support.harness import Api, check, run_tests, weir, write_tree  # noqa: E402
from support.polling import eventually  # noqa: E402
from support.recovery.steps import seed_words  # noqa: E402
from support.recovery.vaults import NAME, Computer, computer, recovered, tree_of, worries  # noqa: E402

PLACE = "s3://bucket/my vault"


@contextlib.contextmanager
def minio(folder: pathlib.Path, bucket_headers: dict[str, str] | None = None) -> Iterator[tuple[S3, str]]:
    """Yields a client and the URL. The credentials are in the file `credentials`."""
    binary = minio_binary()
    with socket.create_server(("127.0.0.1", 0)) as probe:
        address = f"127.0.0.1:{probe.getsockname()[1]}"
    secrets = {"MINIO_ROOT_USER": "minio-user", "MINIO_ROOT_PASSWORD": "minio-secret", "MINIO_BROWSER": "off", "MINIO_UPDATE": "off",
               "MINIO_DOMAIN": "s3.localhost"}
    (folder / "credentials").write_text("minio-user:minio-secret\n")
    with subprocess.Popen([binary, "server", folder / "minio", "--address", address, "--quiet"], env=os.environ | secrets,
                          stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL) as server:
        try:
            eventually(lambda: Api(f"http://{address}").request("GET", "/minio/health/cluster", raw=True) is not None, "MinIO")
            s3 = S3(f"http://{address}", "minio-user", "minio-secret")
            s3("PUT", "/bucket", headers=bucket_headers).expect(200)
            yield s3, f"http://{address}"
        finally:
            server.kill()


def vault_options(folder: pathlib.Path, url: str) -> tuple[object, ...]:
    return "--vault", PLACE, "--vault-url", url, "--vault-credentials-file", folder / "credentials"


def a_node_fills_minio_and_is_recovered_from_it(folder: pathlib.Path) -> None:
    source = folder / "source"
    with minio(folder) as (s3, url):
        with computer(folder) as home:
            home.init("--vault", PLACE, "--set", f"dataset_s3.url={url}", "--set", f"dataset_s3.credentials_file={folder / 'credentials'}")
            home.start()
            for night, size in enumerate((17 << 20, 1000)):  # the first piece is uploaded in parts
                write_tree(source, {f"night{night}": random.Random(night).randbytes(size)})
                home.await_run(home.back_up(source))
            home.refuses("NoSuchBucket", "vault", "add", "other", "s3://no-such-bucket")
            listing = s3("GET", "/bucket", list_type="2", prefix="my vault/pieces/").expect(200).body.decode()
            path = "/bucket/" + listing.partition("<Key>")[2].partition("</Key>")[0]
            s3("PUT", path, s3("GET", path).expect(200).body[::-1]).expect(200)
            same(home.run("vault", "check")["damaged"], 1)
            same(home.run("vault", "check")["damaged"], 0)
            same(worries(home.run("recover", "--dry-run", "--vault", PLACE, typed=home.words)), [])
        with recovered(folder, home.words, *vault_options(folder, url)) as (new, report):
            same(worries(report), [])
            same(new.download(), tree_of(source))


def add_and_fill(home: Computer, folder: pathlib.Path, url: str) -> tuple[str, dict[str, bytes], int]:
    """Returns what `vault add` says of the bucket, and the files and the time of the first of two runs."""
    home.init()
    home.start()
    added = home.run("vault", "add", "main", PLACE, "--url", url, "--credentials-file", folder / "credentials")
    write_tree(folder / "source", {"large": random.Random(1).randbytes(17 << 20), "letter": b"Dear Bo"})
    home.back_up(folder / "source")
    first = tree_of(folder / "source"), home.sync()["written"]
    write_tree(folder / "source", {"letter": b"Dear Cy"})
    home.back_up(folder / "source")
    home.sync()
    same(home.run("vault", "check")["damaged"], 0)
    return added["protection"], *first


def a_lock_keeps_the_vault_from_its_own_key(folder: pathlib.Path) -> None:
    lock = (b"<ObjectLockConfiguration><ObjectLockEnabled>Enabled</ObjectLockEnabled><Rule><DefaultRetention><Mode>COMPLIANCE</Mode>"
            b"<Days>30</Days></DefaultRetention></Rule></ObjectLockConfiguration>")
    with minio(folder, {"x-amz-bucket-object-lock-enabled": "true"}) as (s3, url), computer(folder) as home:
        url = url.replace("127.0.0.1", "{bucket}.s3.localhost")
        s3("PUT", "/bucket", lock, {"content-md5": base64.b64encode(hashlib.md5(lock).digest()).decode()}, object_lock="").expect(200)
        protection, first, at = add_and_fill(home, folder, url)
        check("this key cannot delete" in protection and "30 days in the mode COMPLIANCE" in protection, protection)
        for key in s3("GET", "/bucket", list_type="2").expect(200).texts("Contents/Key"):
            stored = s3("GET", f"/bucket/{key}").expect(200)
            s3("PUT", f"/bucket/{key}", random.Random(key).randbytes(len(stored.body))).expect(200)
            s3("DELETE", f"/bucket/{key}").expect(204)
            s3("DELETE", f"/bucket/{key}", versionId=stored.headers["x-amz-version-id"]).expect(400)
        check("emptied" in home.sync(expect=1)["problem"]["message"], "the node does not see the attack")
        for options, files in (((), tree_of(folder / "source")), (("--at", at), first)):
            with recovered(folder, home.words, *vault_options(folder, url), *options) as (new, report):
                same([warning["code"] for warning in worries(report)], ["earlier-versions"])
                same(new.download(), files)


def a_node_fills_rclone(folder: pathlib.Path) -> None:
    (folder / "served/bucket").mkdir(parents=True)
    (folder / "credentials").write_text("user:secret\n")
    words = ["serve", "s3", folder / "served", "--addr", "127.0.0.1:0", "--auth-key", "user,secret", "--config", "",
             "--cache-dir", folder / "cache"]
    with subprocess.Popen([rclone_binary(), *words, "--log-file", folder / "rclone.log"]) as server, computer(folder) as home:
        try:
            log = folder / "rclone.log"
            url = eventually(lambda: log.exists() and re.search(r"http://127\.0\.0\.1:\d+", log.read_text()), "rclone")[0]
            check("Deletions free room" in (protection := add_and_fill(home, folder, url)[0]), protection)
            with recovered(folder, home.words, *vault_options(folder, url)) as (new, report):
                same((worries(report), new.download()), ([], tree_of(folder / "source")))
        finally:
            server.kill()


def a_cluster_fills_minio_through_a_change_of_leader(folder: pathlib.Path) -> None:
    source = folder / "source"
    with minio(folder) as (_, url):
        (folder / "s3.toml").write_text(f'[dataset_s3]\nurl = "{url}"\ncredentials_file = "{folder / "credentials"}"\n')
        with Cluster(folder, 3, "--encrypt", "--catalog", "--config", folder / "s3.toml") as cluster:
            api = cluster.members[0].api
            api.post("/api/v1/wallets", {"name": "default"})
            words = seed_words(api)
            weir(api, "vault", "add", "usb", folder / "usb", expect=1)
            weir(api, "vault", "add", "main", PLACE)
            for night, member in enumerate(cluster.members[1:], 1):
                write_tree(source, {f"night{night}": random.Random(night).randbytes(300_000)})
                weir(member.api, "sync", source, NAME)
                same(weir(member.api, "vault", "sync", "main", "--wait")[0]["runs"][0]["run"], night)
                if night == 1:
                    weir(api, "cluster", "transfer", member.name)
                    eventually(lambda member=member: weir(member.api, "vault", "ls") and cluster.leader() is member, "the new leader")
        with recovered(folder, words, *vault_options(folder, url)) as (new, _):
            same(new.download(), tree_of(source))


if __name__ == "__main__":
    run_tests([a_node_fills_minio_and_is_recovered_from_it, a_lock_keeps_the_vault_from_its_own_key, a_node_fills_rclone,
               a_cluster_fills_minio_through_a_change_of_leader])
