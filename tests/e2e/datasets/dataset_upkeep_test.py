#!/usr/bin/env python3
"""Keeping a data set equal to its source: the job that rescans it, and `verify` against S3."""
import os
import pathlib
import shutil

from support.datasets.node import running, survey
from support.datasets.replications import complete
from support.datasets.services import config, s3_handler, serving
from support.harness import check, devnet_node, run_tests, weir, write_tree
from support.node.faults import refused
from support.node.jobs import ended


def a_job_rescans_a_data_set(folder: pathlib.Path) -> None:
    source = folder / "sources" / "set"
    write_tree(source, {"a": b"a"})
    with devnet_node(folder, "--reference-root", source.parent) as (_, api, watch):
        define = ("queue", "set", "nightly", "--kind", "rescan", "--source", "set", "--every", "1d", "--retries", 0)
        refused(api, "not-found", *define)
        weir(api, "prep", "start", "--name", "set", "--path", source, "--deal-size", "256KiB", "--watch")
        refused(api, "invalid-argument", *define, "--on", "dataset.completed")
        weir(api, *define)
        check(ended(watch, "nightly", 1) == "Found nothing new.", "an unchanged source")

        def run(number: int, outcome: str) -> str:
            weir(api, "queue", "run", "nightly")
            return ended(watch, "nightly", number, outcome)

        write_tree(source, {"b": b"new"})
        check(run(2, "done").startswith("The data set now has 2 files"), "the message")
        check(api.request("GET", "/api/v1/datasets/set/data/b", raw=True) == b"new", "the run ended before the index")
        os.mkfifo(source / "pipe")
        check("pipe" in run(3, "failed"), "a failed preparation")
        (source / "pipe").unlink()
        run(4, "done")
        shutil.rmtree(source)
        source.mkdir()
        check("mounted" in run(5, "failed"), "an empty mount point")


def verify_compares_with_an_s3_source(folder: pathlib.Path) -> None:
    objects = {f"data/{path}": data for path, data in survey(folder / "files").items()}
    objects |= {"data/empty folder/": b"", "datax": b"outside"}
    with serving(s3_handler(objects)) as server, running(folder, "--devnet", *config(folder, f'[dataset_s3]\nurl = "{server}"')) as node:
        def differences(name: str, source: str, *options: str) -> dict[str, str]:
            return {line["path"]: line["difference"] for line in node.weir("verify", name, source, *options, expect=1)[:-1]}

        made = node.weir("prep", "start", "--name", "set", "--path", "s3://bucket/data", "--deal-size", "1MiB", "--watch")[0]
        check(differences("set/odd", "s3://bucket/data/odd") == {"a\nb %41?#\u00e9": "unsafe"}, "before the deals")
        node.weir("rep", "start", "--dataset-id", "set", "--min-replicas", 1)
        complete(node)
        check(node.weir("verify", "set", "s3://bucket/data")[-1]["files"] == made["files"], "the equal files")

        large = objects["data/2024/large.bin"]
        objects |= {"data/2024/large.bin": large[:-1] + bytes([large[-1] ^ 1]), "data/one": b"longer", "data/new/file": b"n",
                    "data/void/": b"", "data/2024-x/y": b"y", "data/skipped/a": b"a"}
        del objects["data/.hidden"]
        found = differences("set", "s3://bucket/data/", "--exclude", "skipped")
        check(found == {"2024/large.bin": "differs", "one": "differs", "new/file": "not-stored", "void/": "not-stored",
                        ".hidden": "only-stored", "2024-x": "only-stored", "2024-x/y": "not-stored"}, found)
        refused(node.api, "NoSuchBucket", "verify", "set", "s3://nothing")


if __name__ == "__main__":
    run_tests([a_job_rescans_a_data_set, verify_compares_with_an_s3_source])
