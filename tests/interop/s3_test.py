#!/usr/bin/env python3
"""boto3, the AWS CLI, restic and rclone against the S3 API of a node. The last two are skipped unless installed."""
import contextlib
import functools
import os
import pathlib
import random
import shutil
import subprocess
import sys

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parent.parent / "e2e"))
from support.harness import ROOT, Skipped, check, devnet_node, run_tests, same_trees, weir, write_tree
from packages import python_with

MIB = 1 << 20
FILES = {"large.bin": random.Random(1).randbytes(20 * MIB + 3), "empty": b"", "a b/ü+&=%.txt": b"odd name",
         **{f"many/{i}": random.Random(i).randbytes(100 * i) for i in range(30)}}


@contextlib.contextmanager
def node_with_key(folder, *key_options):
    """Yields a function that runs a client. It gets only this node's address and key, and nothing of the user's."""
    with devnet_node(folder, "--s3", "127.0.0.1:0") as (node, api, watch):
        key = weir(api, "s3", "key", "new", *key_options)[0]
        environment = {"PATH": os.environ["PATH"], "HOME": str(folder), "LANG": "C.UTF-8", "RESTIC_PASSWORD": "test",
                       "AWS_ACCESS_KEY_ID": key["accessKey"], "AWS_SECRET_ACCESS_KEY": key["secretKey"],
                       "AWS_DEFAULT_REGION": "us-east-1", "AWS_EC2_METADATA_DISABLED": "true"}

        def run(*words, succeeds=True):
            done = subprocess.run([str(word) for word in words], capture_output=True, text=True, timeout=600, check=False,
                                  env=environment, cwd=folder)
            check((done.returncode == 0) == succeeds, f"{words} exited with {done.returncode}: {done.stdout}{done.stderr}")
            return done.stdout

        yield node.addresses["s3"], run, api, watch


def boto3_stores_lists_and_presigns(folder):
    python = python_with("boto3==1.45.15")
    with node_with_key(folder) as (url, run, _, _):
        run(python, ROOT / "tests/interop/clients/s3_boto3.py", url)


def the_aws_cli_syncs_both_ways(folder):
    python = python_with("awscli==1.46.3")
    write_tree(folder / "source", FILES)
    with node_with_key(folder) as (url, run, api, _):
        def aws(*words):
            return run(python, "-m", "awscli", "--endpoint-url", url, "s3", *words)

        aws("mb", "s3://files")
        aws("sync", "source", "s3://files/first")
        check(aws("sync", "source", "s3://files/first") == "", "a second sync sends files again")
        aws("mv", "--recursive", "s3://files/first", "s3://files/second")
        aws("sync", "s3://files/second", "back")
        check(same_trees(folder / "source", folder / "back"), "the files came back changed")
        aws("rb", "--force", "s3://files")
        check(not api.get("/api/v1/contents")["items"], "contents outlive their objects")


def restic_checks_and_restores_also_from_providers(folder):
    if not shutil.which("restic"):
        raise Skipped("restic is not installed")
    write_tree(folder / "source", FILES)
    with node_with_key(folder) as (url, run, api, watch):
        def restic(*words):
            return run("restic", "--no-cache", "--repo", f"s3:{url}/backups", *words)

        def check_and_restore(target):
            restic("check", "--read-data")
            restic("restore", "latest", "--target", target)
            check(same_trees(folder / "source", folder / target / "source"), f"{target}: the files came back changed")

        restic("init")
        restic("backup", "source")
        check_and_restore("local")
        weir(api, "bucket", "close", "global")
        for entry in api.everything("/api/v1/collections/backups/entries", recursive=1):
            watch.wait_for(lambda event, id=entry["content"]: event["kind"] == "content.active" and event["subject"] == id)
            api.post(f"/api/v1/contents/{entry['content']}/offload")
        watch.wait_until_offloaded(folder)
        check_and_restore("offloaded")
        check(any(event["kind"] == "retrieval.done" for _, event in watch.events()), "nothing came from a provider")


def rclone_for(folder, url, run):
    (folder / "rclone.conf").write_text(f"[weir]\ntype = s3\nprovider = Other\nenv_auth = true\nendpoint = {url}\nupload_cutoff = 8M\n")
    return functools.partial(run, "rclone", "--config", "rclone.conf", "--retries", "1")


def rclone_syncs_and_reads_old_versions(folder):
    if not shutil.which("rclone"):
        raise Skipped("rclone is not installed")
    write_tree(folder / "source", FILES)
    with node_with_key(folder) as (url, run, _, _):
        rclone = rclone_for(folder, url, run)
        rclone("mkdir", "weir:files")
        rclone("backend", "versioning", "weir:files", "Enabled")
        rclone("sync", "source", "weir:files")
        (folder / "source/many/1").write_bytes(b"changed")
        (folder / "source/many/2").unlink()
        rclone("sync", "source", "weir:files")
        rclone("check", "source", "weir:files")
        rclone("sync", "weir:files", "back")
        check(same_trees(folder / "source", folder / "back"), "the files came back changed")
        rclone("copy", "--s3-versions", "--include", "{1,2}-v*", "weir:files/many", "old")
        check([path.read_bytes() for path in sorted((folder / "old").iterdir())] == [FILES["many/1"], FILES["many/2"]],
              "the replaced and the deleted file are not kept")
        rclone("purge", "weir:files")
        check(rclone("lsd", "weir:") == "", "the bucket is left")


def restic_erases_nothing_with_an_append_only_key(folder):
    if not shutil.which("restic"):
        raise Skipped("restic is not installed")
    write_tree(folder / "source", FILES)
    with node_with_key(folder, "--append-only") as (url, run, api, _):
        restic = functools.partial(run, "restic", "--no-cache", "--repo", f"s3:{url}/backups")
        restic("init")
        restic("backup", "source")
        backed_up = max(each["modified"] for each in api.everything("/api/v1/collections/backups/versions", recursive=1))
        restic("check", "--read-data")
        restic("forget", "latest", "--prune")
        check(restic("list", "packs") == "", "restic has not deleted its data")
        weir(api, "get", f"backups@{backed_up}", "-o", folder / "repository")
        run("restic", "--no-cache", "--no-lock", "--repo", "repository", "restore", "latest", "--target", "back")
        check(same_trees(folder / "source", folder / "back/source"), "the files came back changed")


def rclone_erases_nothing_with_an_append_only_key(folder):
    if not shutil.which("rclone"):
        raise Skipped("rclone is not installed")
    write_tree(folder / "source", FILES)
    with node_with_key(folder, "--append-only") as (url, run, api, _):
        rclone = rclone_for(folder, url, run)
        rclone("sync", "source", "weir:files")
        (folder / "source/many/1").write_bytes(b"changed")
        (folder / "source/many/2").unlink()
        os.utime(folder / "source/many/3", (1, 1))
        rclone("sync", "source", "weir:files")
        rclone("purge", "weir:files", succeeds=False)
        rclone("backend", "versioning", "weir:files", "Suspended", succeeds=False)
        rclone("sync", "weir:files", "back")
        check(same_trees(folder / "source", folder / "back"), "the files came back changed")
        check(api.get("/api/v1/collections/files")["oldVersionsSize"] == 600, "the three earlier files are not kept")


if __name__ == "__main__":
    run_tests([boto3_stores_lists_and_presigns, the_aws_cli_syncs_both_ways, restic_checks_and_restores_also_from_providers,
               rclone_syncs_and_reads_old_versions, restic_erases_nothing_with_an_append_only_key,
               rclone_erases_nothing_with_an_append_only_key])
