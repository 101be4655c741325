#!/usr/bin/env python3
"""Ranges of the CARs of data sets without stored CARs: what they cost, and that they are never wrong."""
import json
import pathlib
import random
import shutil
from collections.abc import Callable
from typing import Any

from support.cluster.fixture import Cluster
from support.datasets.node import Node, fetch, running, snapshot, survey
from support.datasets.services import Answer, config, s3_handler, serving
from support.harness import Api, check, run_tests, weir, write_tree
from support.node.faults import refused
from support.node.files import flip_bits

MIB = 1 << 20
FILES = {f"f{i}": random.Random(i).randbytes(3 * MIB + 1000) for i in range(4)}


def prepare(api: Api, path: object, *options: str) -> list[dict]:
    """The CARs have about 4.5 MiB each, so files are split."""
    weir(api, "prep", "start", "--name", "set", "--path", path, "--deal-size", "8MiB", "--min-size", "4500KiB", "--max-size", "5MiB",
         "--no-store", "--watch", *options)
    return weir(api, "prep", "cars", "set")


def get_range(api: Api, car: dict, first: int, size: int) -> tuple[int, bytes]:
    status, _, body = fetch(f"{api.base}/api/v1/datasets/set/cars/{car['pieceCid']}", Range=f"bytes={first}-{first + size - 1}")
    return status, body


def exported(api: Api, out: pathlib.Path) -> list[bytes]:
    """The command compares each CAR with its piece CID."""
    return [(out / f"{car['dataCid']}.car").read_bytes() for car in weir(api, "prep", "export", "set", "-o", out)]


def check_ranges_side_by_side(node: Node, cars: list[dict], bytes_read: Callable[[], int]) -> None:
    check(len(cars) == 3, f"three CARs were expected: {cars}")
    before, step = bytes_read(), 300_000
    parts = [[get_range(node.api, car, first, step)[1] for car in cars] for first in range(0, 2 * MIB, step)]
    served, read = len(parts) * len(cars) * step, bytes_read() - before
    check(read < 1.6 * served, f"{read} bytes were read to serve {served}")
    for number, whole in enumerate(exported(node.api, node.data.parent / "cars")):
        check(b"".join(part[number] for part in parts) == whole[:len(parts) * step], f"the ranges of CAR {number} differ")
    check(not list(node.data.glob("datasets/cache/*")), "a whole CAR was generated")


def ranges_of_a_folder_cost_their_own_bytes(folder: pathlib.Path) -> None:
    with running(folder) as node:
        def bytes_read() -> int:
            return int(pathlib.Path(f"/proc/{node.process.child.pid}/io").read_text().split()[1])

        write_tree(node.sources / "set", FILES)
        cars = prepare(node.api, node.sources / "set")
        check(node.start(), node.process.tail())
        check_ranges_side_by_side(node, cars, bytes_read)


def ranges_of_an_encrypted_s3_source_cost_their_own_bytes(folder: pathlib.Path) -> None:
    objects, sent = dict(FILES), []

    def counting(*request: Any) -> Answer:
        answer = s3_handler(objects)(*request)
        sent.append(len(answer[2]))
        return answer

    with serving(counting) as server, running(folder, "--devnet", *config(folder, f'[dataset_s3]\nurl = "{server}"')) as node:
        cars = prepare(node.api, "s3://bucket", "--encrypt")
        check_ranges_side_by_side(node, cars, lambda: sum(sent))
        whole = exported(node.api, folder / "cars")[0]
        for path in node.data.glob("datasets/*/outlines/*"):
            flip_bits(path, 20)
        check(node.start(), node.process.tail())
        check(get_range(node.api, cars[0], MIB, 100) == (206, whole[MIB:MIB + 100]), "after damage to the list of outer blocks")
        objects["f0"] = objects["f0"][::-1]
        check(get_range(node.api, cars[0], 2 * MIB + 200_000, 100)[0] == 409, "a changed object was encrypted")


def a_changed_source_fails_only_the_ranges_that_need_it(folder: pathlib.Path) -> None:
    with running(folder) as node:
        source = node.sources / "set"
        write_tree(source, FILES)
        car = prepare(node.api, source)[0]
        whole = exported(node.api, folder / "cars")[0]
        check(node.start(), node.process.tail())
        flip_bits(source / "f0", 2 * MIB + 500_000)
        status, body = get_range(node.api, car, 2 * MIB + 1000, 100)
        check(status == 409 and json.loads(body)["code"] == "changed", f"the changed leaf gives {status}")
        check(get_range(node.api, car, 0, MIB) == (206, whole[:MIB]), "an unchanged leaf")
        refused(node.api, "changed", "prep", "export", "set", "-o", folder / "cut")
        check(node.api.request("GET", "/api/v1/datasets/set/data/f1", raw=True) == FILES["f1"], "another file of that CAR")
        write_tree(source, FILES)
        check(exported(node.api, folder / "again")[0] == whole, "after the source was restored")


def missing_and_damaged_outlines_are_written_again(folder: pathlib.Path) -> None:
    """A data set of an earlier release has none. The small files fill several pages of the outline."""
    with running(folder) as node:
        source = node.sources / "set"
        survey(source)
        write_tree(source, {f"many/{'n' * 200}{i}": b"x" * (i % 3) for i in range(600)})
        car = prepare(node.api, source)[0]
        whole = exported(node.api, folder / "cars")[0]
        outline, = node.data.glob("datasets/*/outlines/*")
        intact = outline.read_bytes()
        check(len(intact) > 3 << 16, "the outline has only one page")

        shutil.rmtree(outline.parent)
        check(get_range(node.api, car, 700_000, 100) == (206, whole[700_000:700_100]), "without an outline")
        check(outline.read_bytes() == intact and not list(node.data.glob("datasets/cache/*")), "the CAR was kept instead")
        flip_bits(outline, len(intact) - 50)
        check(get_range(node.api, car, 0, 100) == (206, whole[:100]), "with a damaged table")
        flip_bits(outline, 10)
        check(get_range(node.api, car, 0, 100)[0] >= 500, "a damaged page was used")
        check(node.retrieved("set") == snapshot(source) and outline.read_bytes() == intact, "the page was not repaired")

        write_tree(source, {path: b"changed" for path in snapshot(source) if (source / path).is_file()})
        node.weir("prep", "rescan", "set", "--forget-lost", "--watch")
        check(not outline.exists(), "the outline of a dropped CAR is kept")


def a_member_copies_the_outlines_that_it_lacks(folder: pathlib.Path) -> None:
    source = folder / "sources" / "set"
    write_tree(source, FILES)
    with Cluster(folder, 2, "--reference-root", folder / "sources") as cluster:
        cluster.fund()
        cars = prepare(cluster.members[0].api, source, "--encrypt")
        cluster.sync()
        for name in FILES:  # no CAR can be generated as a whole any more
            flip_bits(source / name, 3 * MIB + 999)
        for car in cars:
            answers = {get_range(member.api, car, 0, 100_000) for member in cluster.members}
            check([status for status, _ in answers] == [206], f"the members differ: {[a[0] for a in answers]}")


if __name__ == "__main__":
    run_tests([ranges_of_a_folder_cost_their_own_bytes, ranges_of_an_encrypted_s3_source_cost_their_own_bytes,
               a_changed_source_fails_only_the_ranges_that_need_it, missing_and_damaged_outlines_are_written_again,
               a_member_copies_the_outlines_that_it_lacks])
