#!/usr/bin/env python3
"""Files that are larger than the disk, but consist mostly of holes or zeros."""
import hashlib
import pathlib
import random
from collections.abc import Callable

from support.checks import same
from support.disks.small_node import small_node
from support.harness import Api, check, run_tests, weir
from support.node.jobs import back_up
from support.polling import eventually
from support.values import MIB

SIZE = 96 * MIB


def write_image(path: pathlib.Path, seed: int, *, has_holes: bool = True) -> bytes:
    """Writes an image with 2 MiB of data, and returns its digest."""
    path.parent.mkdir(exist_ok=True)
    with path.open("wb") as file:
        file.truncate(SIZE) if has_holes else file.write(bytes(SIZE))
        for at in (0, 41 * MIB + 500):
            file.seek(at)
            file.write(random.Random(seed + at).randbytes(MIB))
    return hashlib.sha256(path.read_bytes()).digest()


def stored_digest(api: Api, route: str) -> bytes:
    return hashlib.sha256(api.request("GET", f"/api/v1/{route}", raw=True)).digest()


def check_way_in(folder: pathlib.Path, store: Callable[[Api, pathlib.Path], str]) -> None:
    """`store` returns the route of the file's bytes."""
    with small_node(folder, mib=96) as (_, api):
        for seed, has_holes in enumerate((True, False)):
            image = folder / f"source{seed}/image{seed}"
            digest = write_image(image, seed, has_holes=has_holes)
            same(stored_digest(api, store(api, image)), digest)


def a_backup_stores_them(folder: pathlib.Path) -> None:
    def store(api: Api, image: pathlib.Path) -> str:
        return f"collections/{back_up(api, image.parent)['target']}/data?path={image.name}"
    check_way_in(folder, store)


def sync_stores_them(folder: pathlib.Path) -> None:
    def store(api: Api, image: pathlib.Path) -> str:
        weir(api, "sync", image.parent, "photos")
        return f"collections/photos/data?path={image.name}"
    check_way_in(folder, store)


def add_stores_them(folder: pathlib.Path) -> None:
    check_way_in(folder, lambda api, image: f"contents/{weir(api, 'add', image)[0]['id']}/data/")


def a_file_whose_samples_are_zeros_is_refused_alone(folder: pathlib.Path) -> None:
    source = folder / "source"
    source.mkdir()
    (source / "a-image").write_bytes(b"".join(bytes(MIB // 2) + random.Random(i).randbytes(MIB // 2) for i in range(64)))
    (source / "letter").write_bytes(random.Random(0).randbytes(200_000))
    with small_node(folder) as (_, api):
        weir(api, "backup", source, "files")
        run = eventually(lambda: next((run for run in weir(api, "snapshots", "files") if run["state"] != "unfinished"), None), "the run")
        check(len(run["failures"]) == 1 and "a-image" in str(run["failures"]) and "disk is too full" in str(run["failures"]), run)
        same([entry["path"] for entry in api.everything("/api/v1/collections/files/entries")], ["letter"])


if __name__ == "__main__":
    run_tests([a_backup_stores_them, sync_stores_them, add_stores_them, a_file_whose_samples_are_zeros_is_refused_alone])
